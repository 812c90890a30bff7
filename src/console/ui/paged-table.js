// A list of the API as a table that grows page by page, with actions on the selected rows.
import * as api from '../base/api.js';
import { $, figure, html, onClick, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { sortedTable } from './sorted-table.js';

const PAGE = 100; // items

// An action is { label, fits(item), act(items) }. With `compare` the list is sorted, so its other
// pages are loaded by themselves once the first is shown. Only a complete list has a total, and
// can be sorted by `keys` (sorted-table.js).
export async function pagedTable({
	path,
	query,
	caption,
	none,
	heads,
	cellsOf,
	nameOf,
	keys,
	compare,
	actions = [],
}) {
	const view = html`<div class="paged"></div>`.firstElementChild;
	const items = [];
	const selected = new Set();
	const isSelectable = item => actions.some(action => action.fits(item));
	let cursor;

	// A page of a search may be short or empty.
	async function load(wanted) {
		const goal = items.length + wanted;
		do {
			const limit = Math.min(goal - items.length, api.PAGE_MAX);
			const page = await api.get(path, { ...query, limit, cursor });
			items.push(...page.items);
			cursor = page.next;
		} while (cursor && items.length < goal);
		if (compare) items.sort(compare);
	}

	function button({ label, fits, act }) {
		const some = [...selected].filter(fits);
		return (
			items.some(fits) &&
			html`<button data-write="port" data-off=${!some.length}
			@click=${() => act(some)}>${label}${some.length > 0 && ` (${figure(some.length)})`}</button>`
		);
	}

	function select(some, isOn) {
		for (const item of some) selected[isOn ? 'add' : 'delete'](item);
		const checked = selected.size === items.filter(isSelectable).length;
		Object.assign($('[name=all]', view), {
			checked,
			indeterminate: !checked && selected.size > 0,
		});
		$('.actions', view).replaceChildren(html`${actions.map(button)}`);
	}

	function selectAll({ target: { checked } }) {
		select(items.filter(isSelectable), checked);
		for (const box of view.querySelectorAll('td input')) box.checked = checked;
	}

	function row(item) {
		const [first, ...rest] = cellsOf(item);
		const box =
			isSelectable(item) &&
			html`<input type="checkbox" checked=${selected.has(item)}
			aria-label=${t('Select {name}', { name: nameOf(item) })}
			@change=${({ target }) => select([item], target.checked)}>`;
		return [html`<div class="choice">${box}<div>${first}</div></div>`, ...rest];
	}

	// The focus goes to the first new row, because its button is replaced.
	const more = onClick(async () => {
		const shown = items.length;
		await load(compare ? Infinity : PAGE);
		draw({ rows: items.length });
		$(`tbody tr:nth-child(${shown + 1}) :is(a, input, button)`, view)?.focus();
	});

	function draw({ isLoading, rows = 0 } = {}) {
		const list = cursor
			? table(caption, heads, items, row, none)
			: sortedTable({ caption, heads, items, cellsOf: row, none, keys });
		view.replaceChildren(html`<div class="tools" hidden=${!items.some(isSelectable)}>
				<label class="choice"><input type="checkbox" name="all" @change=${selectAll}>
					${t('Select all')}</label>
				<span class="actions"></span>
				<span class="hint" hidden=${!cursor}>${t('The list is not complete yet.')}</span>
			</div>
			${list}
			<p class="buttons" hidden=${!cursor || !!isLoading}>
				<button @click=${more}>${t('Load more')}</button></p>`);
		while ($('tbody', view)?.rows.length < rows) $('[data-more]', view).click();
		select([]);
	}

	await load(PAGE);
	const isLoading = compare && cursor;
	draw({ isLoading });
	// Ignore a failure: "Load more" then appears, and a click on it retries.
	if (isLoading)
		load(Infinity)
			.catch(() => {})
			.then(() => draw());
	return view;
}
