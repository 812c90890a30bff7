// Shows telephone numbers, and has the registrar read those that people type. Everywhere else a
// number is written as in the API: +12015550123, +1201555* for a block, or
// +12015550100..+12015550149 for a range. The registrar can parse all that `spell` writes.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { figure, html, refuse } from '../base/dom.js';
import { SAMPLES_MAX, group, missingSample } from '../base/grouping.js';
import { plural, t } from '../base/text.js';
import { registry } from './session.js';

export const isBlock = number => number.endsWith('*');
export const prefixOf = number => number.replace('*', '');
export const isRange = number => number.includes('..');

// The numbers of a range; any other item stands for itself
export function numbersOf(item) {
	if (!isRange(item)) return [item];
	const [first, last] = item.split('..').map(Number);
	return Array.from({ length: last - first + 1 }, (_, i) => `+${first + i}`);
}

// How many numbers a range has; 1 for any other item
export function countIn(item) {
	const [first, last = first] = item.split('..').map(end => Number(digitsOf(end)));
	return last - first + 1;
}

// How many numbers a block has, given the API's `digits`; 0 unless they have one known length
export const sizeOf = ({ number, digits }) => 10 ** (digits - digitsOf(number).length) || 0;

export const digitsOf = text => text.replace(/\D/g, '');

const readSpelling = (text, field) =>
	api.get('parse', { text }).catch(problem => {
		if (problem instanceof api.Outage) throw problem;
		throw new Problem(problem.message, field, { suggestion: problem.suggestion });
	});

// Have the registrar read a number, block or range, or refuse the text at a field.
export const parse = async (text, field) => (await readSpelling(text, field)).numbers[0];

// The button that accepts the full range for a short one, such as 0100-0129. Only a click on it
// turns the registrar's guess into input. `accept` gets the range as `spell` writes it.
export function rangeOffer(range, accept) {
	const [first, last] = range.split('..').map(end => tel(end));
	const words = t('Use {first} to {last} ({n} numbers)', {
		first,
		last,
		n: figure(countIn(range)),
	});
	return html`<button type="button" class="offer" @click=${() => accept(spell(range))}>${words}</button>`
		.firstElementChild;
}

export const SHORT_RANGE = t('This looks like a range.');
const NUMBER_OR_RANGE = t('This may be one number or a range. Write one number without the dash.');

// Read a number, block or range that is to be stored, from a form's field `name` and its optional
// field `last`. The result has the `item`, `isOpenPlan`, and for a range the `blocks` that it
// consists of. It may also have a `warning` to show first. A text that may abbreviate a range,
// such as 089 444400-29, is refused with the offer of that range.
export async function parseEnds(form, name) {
	const [first, last] = [form.elements[name], form.elements.last];
	function accept(range) {
		[first.value, last.value] = range.split('..');
		for (const one of [name, 'last']) refuse(form, one);
		last.dispatchEvent(new Event('input', { bubbles: true }));
		last.focus();
	}
	async function read(text, field) {
		const answer = await readSpelling(text, field).catch(problem => {
			if (!problem.suggestion) throw problem;
			throw new Problem(SHORT_RANGE, field, {
				offer: rangeOffer(problem.suggestion, accept),
			});
		});
		if (answer.ambiguity) throw new Problem(api.sentence(answer.ambiguity), field);
		return answer;
	}
	let answer = await read(first.value, name);
	if (last.value.trim()) answer = await read(`${first.value}..${last.value}`, 'last');
	const { numbers, blocks, warning, suggestion, open_plan: isOpenPlan } = answer;
	if (suggestion)
		throw new Problem(NUMBER_OR_RANGE, name, { offer: rangeOffer(suggestion, accept) });
	return { item: numbers[0], blocks, isOpenPlan, warning };
}

// Divide a number or range into parts that each fit one request, or refuse it at a field.
export async function partsOf(item, field) {
	if (!isRange(item)) return [item];
	const [{ parts, error }] = await parseList(item);
	if (error) throw new Problem(api.sentence(error), field);
	return parts;
}

// The first digits of numbers, with or without a star
export const parsePrefix = (text, field) =>
	parse(text.replace(/\*?\s*$/, '*'), field).then(prefixOf);

const LIST_PIECE = /[^]{1,12000}[^\n]*/g; // whole lines for one request

// Have the registrar read a list; `layout` has more members of the request. Each item has its
// `text` and the further `cells` of its line. It also has either `number` and the `parts` that each
// fit one request, or else `error` and perhaps the `suggestion` of a range.
export async function parseList(list, layout) {
	const all = [];
	for (const [text] of list.matchAll(LIST_PIECE))
		all.push(...(await api.post('parse', { text, ...layout })).items);
	return all.map(item => {
		const { line, text, cells, suggestion } = item;
		let error = item.ambiguity ?? item.error;
		if (suggestion) error = error ? SHORT_RANGE : NUMBER_OR_RANGE;
		return error ? { line, text, cells, error, suggestion } : item;
	});
}

export const lengthNote = digits =>
	digits ? t('A number here has {digits} digits.', { digits: digits.replace('-', '–') }) : '';

// Whether a Number is too short or too long to be assigned, although its block takes its calls
export function hasIrregularLength({ number, status, digits }) {
	if (status !== 'allocated' || isBlock(number) || !digits) return false;
	const [least, greatest = least] = digits.split('-').map(Number);
	return digitsOf(number).length < least || digitsOf(number).length > greatest;
}

// Whether a Number's calls go to a longer number, such as from a switchboard's -0 to -00
export const isShortened = num =>
	!isBlock(num.number) && num.extension_of?.length > num.number.length;

// Say which assigned number a Number follows. `show` formats that one.
export function followsNote(num, show) {
	const values = { number: show(num.extension_of) };
	return isShortened(num)
		? t('Short for {number}.', values)
		: t('An extension of {number}.', values);
}

// Say which dialed numbers a number or range covers.
export function coverageNote(item, isOpenPlan) {
	const n = countIn(item);
	return isOpenPlan
		? plural(
				n,
				'{n} number, and every longer one that begins with it. If a digit is missing, that takes the neighbors’ calls.',
				'{n} numbers, and every longer one that begins with them.',
			)
		: plural(n, 'Exactly {n} number.', 'Exactly {n} numbers.');
}

export const splitNote = () =>
	t(
		'A range of more than {n} numbers is split into parts. Each part succeeds or fails as a whole.',
		{ n: figure(registry.limits.numbers_max) },
	);

export async function parseNumberOrBlock(text, field) {
	const item = await parse(text, field);
	if (isRange(item)) throw new Problem(t('Write one number of this range.'), field);
	return item;
}

export async function parseNumber(text, field) {
	const number = await parseNumberOrBlock(text, field);
	if (isBlock(number)) throw new Problem(t('Write one number of this block.'), field);
	return number;
}

let batch; // the numbers whose grouping is about to be asked for, and the promise of that

// An answer brings the groupings of its numbers along. This is for other numbers, such as the end
// of a range of blocks. Returns a promise, or nothing if there is no need to ask.
function learnGrouping(number) {
	if (!missingSample(number)) return;
	async function ask() {
		const { numbers } = batch;
		batch = null;
		for (let at = 0; at < numbers.length; at += SAMPLES_MAX)
			await api.learnGroupings(numbers.slice(at, at + SAMPLES_MAX));
	}
	batch ??= { numbers: [], done: Promise.resolve().then(ask) };
	batch.numbers.push(number);
	return batch.done;
}

// The first or last number of an item of the API. A block of unknown size has none.
function edge(item, digit) {
	if (!isBlock(item.number)) return item.number;
	if (sizeOf(item)) return prefixOf(item.number).padEnd(Number(item.digits) + 1, digit);
}

// Whether one item begins where another ends
export const follows = (next, item) => Number(edge(next, '0')) === Number(edge(item, '9')) + 1;

// The range of consecutive items
export const rangeOf = items => `${edge(items[0], '0')}..${edge(items.at(-1), '9')}`;

// +1 201 555 0123, +1 201 555* or +1 201 555 0130..+1 201 555 0152
export const spell = number => number.split('..').map(group).join('..');

// A number, block or range. The digits that a number shares with its block are grey.
export function tel(number, block) {
	if (isRange(number)) {
		const [first, last] = number.split('..').map(end => tel(end));
		return html`<span class="tel range" dir="ltr">${first}..<wbr>${last}</span>`
			.firstElementChild;
	}
	const node = html`<span class="tel" dir="ltr"></span>`.firstElementChild;
	function draw() {
		const text = spell(number);
		const start = block && !isBlock(number) && `^(\\D*\\d){${digitsOf(block).length}}`;
		const at = (start && text.match(start)?.[0].length) || 0;
		const shared = at > 0 && html`<span class="shared">${text.slice(0, at)}</span>`;
		node.replaceChildren(html`${shared}${text.slice(at)}`);
	}
	learnGrouping(number)?.then(draw);
	draw();
	return node;
}

// Several numbers or blocks, with commas between them
export const telList = numbers => numbers.map((number, i) => [i > 0 && ', ', tel(number)]);

// A `number` that is ready to be shown, and that stands for `n` others too
export const andMore = (number, n) =>
	n ? plural(n, '{number} and {n} more', '{number} and {n} more', { number }) : number;

// The address of a number's page, or of the list of a range
export const numberAddress = number =>
	isRange(number) ? `#/numbers?q=${number}` : `#/numbers/${number}`;
