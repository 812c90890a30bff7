// A list of numbers that somebody pastes into a form's field `lines`, to add or to port them.
import { Problem, sentence } from '../base/api.js';
import { field, html, table, wrong } from '../base/dom.js';
import { t } from '../base/text.js';
import { countIn, digitsOf, parseList, rangeOffer, tel } from '../model/number-format.js';

const BULLETS = /^ *[•·*–-] +/gm; // list bullets, as pasted from an e-mail
const DATE = /^(\d{4}-\d\d-\d\d|\d\d[.-]\d\d[.-]\d{4})\b/;
const NUMBER_DIGITS_MIN = 9;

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

// Whether the text after a line's number begins with another one. That may be the next number, the
// end of a range or a contact, and ignoring it would use only a part of what was meant. A date or a
// short account number does not count.
function hasSecondNumber({ text, cells: [next = ''] }) {
	const [start = ''] = next.match(/^[+(\d][\d ().-]*/) ?? [];
	const enough = Math.min(NUMBER_DIGITS_MIN, digitsOf(text).length);
	return digitsOf(start).length >= enough && !DATE.test(start);
}

// Have the registrar read the list. Each line gives an item for each part of its range, or one item
// with `error`. An item has the further `cells` of its line, and `hasColumns` says if any are
// filled. With `hasSecrets`, the cells have PINs, which may look like numbers.
export async function readPasted(text, { hasSecrets } = {}) {
	const lines = await parseList(text.replace(BULLETS, ''), { table: true });
	function itemsOf({ text, error, suggestion, parts, cells, warning, open_plan: isOpenPlan }) {
		if (error) return [{ text, error: sentence(error), suggestion }];
		if (!hasSecrets && hasSecondNumber({ text, cells }))
			return [
				{
					text,
					error: t('Its line has another number. Write one number or range per line.'),
				},
			];
		const isPart = parts.length > 1;
		return parts.map(number => ({ number, cells, warning, isOpenPlan, isPart }));
	}
	// Skip lines without digits, such as a heading.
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
		<p><strong>${refused.some(item => item.isInDoubt) ? t('These may be left out.') : t('These are left out. Correct the list and check it again.')}</strong></p>
		${table(t('Left out'), [t('Number'), t('Reason')], refused, cells)}</div>`
	);
}
