// Telephone numbers as people write and read them. Everywhere else a number is written as in the
// API: +12015550123, +1201555* for a block, or +12015550100..+12015550149 for a range.
import * as api from './api.js';
import { Problem } from './api.js';
import { figure, html } from './dom.js';
import { poolRule, pools, registry } from './session.js';
import { t } from './text.js';

const INCOMPLETE = t('This is not a complete number.');

export const isBlock = number => number.endsWith('*');
export const prefixOf = number => number.replace('*', '');

const PARTS_MAX = 1000; // requests for one range

export const isRange = number => number.includes('..');

// The numbers of a range; any other item stands for itself
export function numbersOf(item) {
	if (!isRange(item)) return [item];
	const [first, last] = item.split('..').map(Number);
	return Array.from({ length: last - first + 1 }, (_, i) => `+${first + i}`);
}

// The likely least and greatest length of the numbers that begin so. It serves to read and show
// them; the registrar decides what is valid.
export function lengths(number) {
	const digits = api.knownDigits(number) ?? poolRule(number, 'digits');
	const [min, max = min] = (digits ?? (number[1] === '1' ? '11' : '7-15')).split('-').map(Number);
	return [min, max];
}

// How many numbers a block has; 0 if they differ in length
export function sizeOf(block) {
	const [min, max] = lengths(block);
	return min === max ? 10 ** (max + 2 - block.length) : 0;
}

export const digitsOf = text => text.replace(/\D/g, '');
const bare = text => text.replace(/^\s*(sips?|tel):|@.*/gi, '').trim();

// The country code of the zone, or of all pools; otherwise empty, and numbers need their own
function homeCountry() {
	const codes = new Set(pools.map(pool => /^\+(\d+) /.exec(pool.example)?.[1]));
	return registry.country ?? ((codes.size === 1 && [...codes][0]) || '');
}

// What the registrar needs to read a text. People leave out the + also before a country code.
export function spellingOf(typed) {
	const text = bare(typed)
		.replace(/\s/g, ' ')
		.replace(/\p{Pd}/gu, '-')
		.replace(/\p{Cf}/gu, '');
	const number = `+${digitsOf(text.split('..')[0])}`;
	const country = homeCountry();
	const hasCode =
		isBlock(text) ||
		(poolRule(number, 'digits') && isWhole(number)) ||
		(country === '1' && /^\d{11,15}$/.test(text));
	return { text, country: hasCode && number[1] !== '0' ? '' : country };
}

function isWhole(number) {
	const [min, max] = lengths(number);
	return number.length > min && number.length <= max + 1;
}

// Have the registrar read a number, block or range in any spelling, or refuse the text at a field.
// Returns it as `item`. A range, or a block of one length, also has `first`, `last` and `count`.
export async function parse(text, field) {
	// What the console has written itself needs no call.
	const own = `+${digitsOf(text)}`;
	const {
		numbers: [item],
		...extent
	} =
		/^\+[1-9]\d*( [1-9].*)?$/.test(text) && [own, group(own)].includes(text)
			? { numbers: [own] }
			: await api.get('spelling', spellingOf(text)).catch(problem => {
					if (problem.status !== 400) throw problem;
					throw new Problem(`${INCOMPLETE} ${problem.message}`, field);
				});
	if (!item.startsWith(registry.prefix ?? ''))
		throw new Problem(
			t('This registry has numbers that begin with {prefix}.', registry),
			field,
		);
	if (!isBlock(item) && !isRange(item) && !isWhole(item)) {
		const { status, digits } = await api.getNumber(item);
		if (status === 'invalid') throw new Problem(`${INCOMPLETE} ${lengthNote(digits)}`, field);
	}
	return { item, ...extent };
}

export const lengthNote = digits =>
	digits ? t('A number here has {digits} digits.', { digits: digits.replace('-', '–') }) : '';

// The numbers of a result of `parse`, in ranges that each fit one request
export function splitRange({ item, first, last, count }, field) {
	if (!count) return [item];
	if (count > PARTS_MAX * registry.limits.numbers_max)
		throw new Problem(
			t('These are {n} numbers. Write a shorter range.', { n: figure(count) }),
			field,
		);
	const parts = [];
	for (let from = Number(first); from <= Number(last); from += registry.limits.numbers_max) {
		const to = Math.min(from + registry.limits.numbers_max - 1, Number(last));
		parts.push(from === to ? `+${from}` : `+${from}..+${to}`);
	}
	return parts;
}

export const splitNote = () =>
	t(
		'A range of more than {n} numbers is split into parts. Each part succeeds or fails as a whole.',
		{ n: figure(registry.limits.numbers_max) },
	);

// A range as the API writes it. Its end may have only the last digits: +1 201 555 0130 – 0152.
export async function rangeBetween(firstText, lastText) {
	const first = await parseNumber(firstText, 'first');
	const end = digitsOf(lastText);
	const last = /^\s*(\d\s*){1,6}$/.test(lastText)
		? first.slice(0, -end.length) + end
		: await parseNumber(lastText, 'last');
	if (last.length !== first.length || last < first)
		throw new Problem(
			t('The last number must be as long as the first, and not lower.'),
			'last',
		);
	return `${first}..${last}`;
}

export async function parseNumberOrBlock(text, field) {
	const { item } = await parse(text, field);
	if (isRange(item)) throw new Problem(t('Write one number of this range.'), field);
	return item;
}

export async function parseNumber(text, field) {
	const number = await parseNumberOrBlock(text, field);
	if (isBlock(number)) throw new Problem(t('Write one number of this block.'), field);
	return number;
}

// Countries group a number by its first digits and its length. Only the registrar knows how.
const shapeOf = number => `${digitsOf(number).slice(0, 7)}/${digitsOf(number).length}`;
const models = new Map(); // by shape: a number as the registrar has grouped it
const asked = new Map(); // by shape: the promise of that
const GROUPED_MAX = 100; // numbers in one call
let batch; // the call that has not left yet

// Learn how a number is grouped. Returns a promise, or nothing if that is known.
function learnGrouping(number) {
	const shape = shapeOf(number);
	const seen = api.groupingOf(digitsOf(number));
	if (seen && shapeOf(seen) === shape) models.set(shape, seen);
	if (models.has(shape) || !/^\+[1-9]\d{6,14}$/.test(number)) return;
	if (asked.has(shape)) return asked.get(shape);
	if (!batch || batch.numbers.length === GROUPED_MAX) {
		const numbers = [];
		const send = async () => {
			batch = null;
			const { formatted = [] } = await api.get('spelling', { numbers }).catch(() => ({}));
			for (const text of formatted) if (text.includes(' ')) models.set(shapeOf(text), text);
		};
		batch = { numbers, done: Promise.resolve().then(send) };
	}
	batch.numbers.push(number);
	asked.set(shape, batch.done);
	return batch.done;
}

// Group digits as the registrar has grouped the most similar number.
function group(number) {
	const digits = [...digitsOf(number)];
	const model = models.get(shapeOf(number)) ?? api.groupingOf(digitsOf(number)) ?? '+';
	return (
		prefixOf(model)
			.replace(/\d/g, () => digits.shift() ?? '')
			.trim() + digits.join('')
	);
}

// The first or last number of a block
const edge = (number, digit) =>
	isBlock(number) ? prefixOf(number).padEnd(lengths(number)[0] + 1, digit) : number;

// Whether one number or block begins where another ends
export const follows = (next, number) => Number(edge(next, '0')) === Number(edge(number, '9')) + 1;

// From one number or block to another: +1 201 555 0130 – 0152
function spellRange(from, to) {
	const [first, last] = [group(edge(from, '0')), group(edge(to, '9'))];
	const differs = [...first].findIndex((c, i) => c !== last[i]);
	return `${first} – ${last.slice(last.lastIndexOf(' ', differs) + 1)}`;
}

// +1 201 555 0123; a block as a range: +1 201 555 0000 – 9999
export function spell(number) {
	if (isRange(number)) return spellRange(...number.split('..'));
	if (!isBlock(number)) return group(number);
	const size = sizeOf(number);
	if (size === 1) return `${group(number)}*`;
	return !size || size > 10000 ? `${group(number)} …` : spellRange(number, number);
}

// A number, block or range. The digits that a number shares with its block are grey.
export function tel(number, block) {
	const node = html`<span class="tel" dir="ltr"></span>`.firstElementChild;
	function draw() {
		const text = spell(number);
		const at = block && !isBlock(number) ? spell(prefixOf(block)).length : 0;
		const shared = at > 0 && html`<span class="shared">${text.slice(0, at)}</span>`;
		node.replaceChildren(html`${shared}${text.slice(at)}`);
	}
	const [first] = number.split('..');
	if (isBlock(first) || isWhole(first)) learnGrouping(edge(first, '0'))?.then(draw);
	draw();
	return node;
}

// The address of a number's page, or of the list of a range
export const numberAddress = number =>
	isRange(number) ? `#/numbers?q=${encodeURIComponent(number)}` : `#/numbers/${number.slice(1)}`;
