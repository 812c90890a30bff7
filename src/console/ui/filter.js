// The filter above a list. All lists have the same kind: labeled fields in a row, and no button,
// because the list follows what is typed or chosen.
import { DAY_MS, Problem } from '../base/api.js';
import { announceShown, field, html } from '../base/dom.js';
import { t } from '../base/text.js';

const TYPING_MS = 200;

// The field for a search text, which the shortcut / reaches
export const searchField = (name, placeholder, value, more) =>
	field({
		label: t('Search'),
		name,
		type: 'search',
		placeholder,
		value,
		'data-find': true,
		...more,
	});

// The date in a part of the address; empty if it has none that is valid
export const dayIn = (query, name) =>
	/^\d{4}-\d\d-\d\d$/.test(query.get(name)) && Date.parse(query.get(name)) > DAY_MS
		? query.get(name)
		: '';

// Make the form with these fields. `apply` gets their values after a choice, after Enter, and when
// the typing pauses. `flush` calls `apply` at once if it is waiting for such a pause.
export function filterBar(fields, apply) {
	let typing; // the timer
	function applyNow() {
		typing = clearTimeout(typing);
		if (form.isConnected) apply(Object.fromEntries(new FormData(form)));
	}
	function onInput({ target }) {
		clearTimeout(typing);
		typing = setTimeout(applyNow, target.matches('select') ? 0 : TYPING_MS);
	}
	const flush = () => typing && applyNow();
	const form = html`<form class="filter" role="search" aria-label=${t('Filter')} novalidate
		@input=${onInput} @keydown=${({ key }) => key === 'Enter' && flush()}>${fields}</form>`
		.firstElementChild;
	return { form, flush };
}

// A filter with its list. `makeList` gets the values of the fields, and `addressOf` makes the
// page's address from them, so that a reload shows the same list. If the values are refused, the
// reason takes the place of the list.
export async function filteredList(fields, addressOf, makeList) {
	const place = html`<div class="found"></div>`.firstElementChild;
	const explain = problem => html`<p class="empty" role="status">${problem.message}</p>`;
	let turn = 0; // only the latest filter may fill the list

	async function apply(values) {
		const own = ++turn;
		history.replaceState(null, '', addressOf(values));
		place.inert = true;
		const list = await makeList(values).catch(problem => {
			if (!(problem instanceof Problem)) reportError(problem);
			return explain(problem);
		});
		if (own !== turn) return;
		Object.assign(place, { inert: false }).replaceChildren(list);
		announceShown();
	}

	const { form } = filterBar(fields, apply);
	place.append(
		await makeList(Object.fromEntries(new FormData(form))).catch(problem => {
			if (!problem.field) throw problem;
			return explain(problem);
		}),
	);
	return [form, place];
}
