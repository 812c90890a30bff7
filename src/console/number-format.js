// Telephone numbers as people write and read them. Everywhere else a number is written as in the
// API: +12015550123, or +1201555* for a block.
import { Problem } from './api.js';
import { html } from './dom.js';
import { poolRule, registry } from './session.js';

export const isBlock = number => number.endsWith('*');
export const prefixOf = number => number.replace('*', '');

// The least and the most digits of the numbers that begin so
export function lengths(number) {
	const [min, max = min] = (poolRule(number, 'digits') ?? (number[1] === '1' ? '11' : '7-15'))
		.split('-')
		.map(Number);
	return [min, max];
}

// How many numbers a block has; 0 if they differ in length
export function sizeOf(block) {
	const [min, max] = lengths(block);
	return min === max ? 10 ** (max + 2 - block.length) : 0;
}

// Read a number in any spelling: (201) 555-0123, 00 1 201 ..., +49 (0)30 ..., sip:+1201...@host.
// Without a country code it is of the zone's country, or North American.
export function normalize(text) {
	const only = text.replace(/@.*|\(0\)/g, '').replace(/\D/g, '');
	const country = registry.prefix?.slice(1) ?? '';
	if (text.includes('+')) return `+${only}`;
	if (only.startsWith('00')) return `+${only.slice(2)}`;
	if (!only.startsWith(country))
		return `+${country}${KEEPS_ZERO.includes(country) ? only : only.replace(/^0/, '')}`;
	const isAmerican = !country && /^[2-9]\d{9}$/.test(only) && !poolRule(`+${only}`, 'digits');
	return isAmerican ? `+1${only}` : `+${only.replace(/^011/, '')}`;
}

// Refuse what normalize() would misread: an extension, a spreadsheet's 4.93E+10, a doubtful 0.
function checkSpelling(text, field) {
	const bare = text.replace(/^\s*(sips?|tel):|@.*/gi, '');
	if (/\p{L}/u.test(bare))
		throw new Problem('This is not a complete number. Write it without letters.', field);
	const [, code, zero] = /^\s*(?:\+|00)\s*(\d+)[\s./-]*(\(0\)|\(0|\b0)/.exec(bare) ?? [];
	const isCountry = code && code === COUNTRY.exec(code + '00')[0];
	if (isCountry && KEEPS_ZERO.includes(code) === (zero === '(0)'))
		throw new Problem('It is not clear whether the 0 belongs to the number.', field);
}

// Read a complete number, or refuse the text at a field.
export function parseNumber(text, field) {
	checkSpelling(text, field);
	const number = normalize(text);
	const [min, max] = lengths(number);
	const length = number.length - 1;
	if (!number.startsWith(registry.prefix ?? ''))
		throw new Problem(`This registry has numbers that begin with ${registry.prefix}.`, field);
	// A mistyped national number must not pass for one of another country.
	const hasCountry =
		registry.prefix ||
		number[1] === '1' ||
		/\+|^(00|011|\d{11,15}$)/.test(text.trim()) ||
		poolRule(number, 'prefix');
	if (number[1] === '0' || !hasCountry || length < min)
		throw new Problem(
			'This is not a complete number. Write it with its area code, or with + and its country code.',
			field,
		);
	if (length > max)
		throw new Problem(
			`A number here has at most ${max} digits. This one has ${length}.`,
			field,
		);
	return number;
}

// The same, but a prefix with an asterisk is a block.
export function parseNumberOrBlock(text, field) {
	if (!isBlock(text.trim())) return parseNumber(text, field);
	checkSpelling(text, field);
	const prefix = normalize(/^\s*0/.test(text) ? text : `+${text}`);
	if (/^\+[1-9]\d{0,13}$/.test(prefix)) return `${prefix}*`;
	throw new Problem('This is not a block. Write it with + and its country code.', field);
}

// Country codes have three digits, except for these (ITU-T E.164).
const COUNTRY = /([17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{0,3})/;
// In these countries a number may begin with 0. src/dns/tn.c has the same list.
const KEEPS_ZERO = ['39', '378', '225', '226', '229', '241', '242', '881', '992'];
const GROUPS = new RegExp(`^\\+${COUNTRY.source}(\\d{0,3})(\\d{0,3})(.*)`);

// +1 201 555 0123; a block as a range: +1 201 555 0000 – 9999
export function spell(number) {
	if (!isBlock(number)) return '+' + GROUPS.exec(number).slice(1).filter(Boolean).join(' ');
	const prefix = prefixOf(number);
	const size = sizeOf(number);
	if (!size || size > 10000) return `${spell(prefix)} …`;
	const edge = digit => prefix.padEnd(lengths(number)[0] + 1, digit);
	return `${spell(edge('0'))} – ${edge('9').slice(-4)}`;
}

// A number or block. The digits that a number shares with its block are grey.
export function tel(number, block) {
	const text = spell(number);
	const at = block && !isBlock(number) ? spell(prefixOf(block)).length : 0;
	const shared = at > 0 && html`<span class="shared">${text.slice(0, at)}</span>`;
	return html`<span class="tel" dir="ltr">${shared}${text.slice(at)}</span>`;
}

// The address of a number's page
export const numberAddress = number => `#/numbers/${number.slice(1)}`;
