// A list of numbers that somebody pastes into a form's field `lines`, to add or to port them.
import { Problem, sentence } from '../base/api.js';
import { field, html, table, wrong } from '../base/dom.js';
import { t } from '../base/text.js';
import { countIn, parseList, rangeOffer, tel } from '../model/number-format.js';

const BULLETS = /^ *[•·*–-] +/gm; // of a list in an e-mail

export const linesField = value =>
	field({
		label: t('Numbers'),
		name: 'lines',
		area: 5,
		'data-find': true,
		spellcheck: 'false',
		value,
		hint: t(
			'One number or range (FIRST..LAST) per line. You can paste a spreadsheet whose first column has the numbers.',
		),
	});

// Have the registrar read the list. Each line gives an item for each part of its range, or one item
// with `error`. An item has the further `cells` of its line, and `hasColumns` says if any are filled.
export async function readPasted(text) {
	const lines = await parseList(text.replace(BULLETS, ''), { table: true });
	function itemsOf({ text, error, suggestion, parts, cells, warning, open_plan: isOpenPlan }) {
		if (error) return [{ text, error: sentence(error), suggestion }];
		const isPart = parts.length > 1;
		return parts.map(number => ({ number, cells, warning, isOpenPlan, isPart }));
	}
	// A heading has no digits.
	const items = lines.filter(line => /\p{N}/u.test(line.text)).flatMap(itemsOf);
	if (!items.length) throw new Problem(t('Write at least one number.'), 'lines');
	return { items, lines, hasColumns: lines.some(line => line.cells.some(Boolean)) };
}

// How many numbers some items have. A line that could not be read counts as one.
export const countOf = items => items.reduce((n, item) => n + countIn(item.number ?? ''), 0);

// The button that replaces a short range in the list by the full one, and submits the form again.
// It leaves alone a longer text that merely contains the short range.
export function lineOffer(form, { text, suggestion }) {
	const escaped = text.replace(/[^\w\s]/g, '\\$&');
	return rangeOffer(suggestion, range => {
		const { lines } = form.elements;
		lines.value = lines.value.replace(new RegExp(`(?<!\\d)${escaped}(?!\\d)`), range);
		form.requestSubmit();
	});
}

// The table of the items that cannot be used, each with its reason `why`
export function refusals(form, refused) {
	const cells = item => [
		item.number ? tel(item.number) : html`<bdi>${item.text}</bdi>`,
		html`<div>${wrong(item.why)}<div>${item.suggestion && lineOffer(form, item)}</div></div>`,
	];
	return (
		refused.length > 0 &&
		html`<div class="more">
		<p><strong>${t('These are left out. Correct the list and check it again.')}</strong></p>
		${table(t('Left out'), [t('Number'), t('Reason')], refused, cells)}</div>`
	);
}
