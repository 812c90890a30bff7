// Telephone numbers as people write and read them.
import { html } from './dom.js';
import { Refusal, apexDigits, isBlock, poolRule, prefixOf } from './registry.js';

// The least and the most digits of the numbers that begin so
export function lengths(n) {
	const [min, max = min] = (poolRule(n, 'digits') ?? (n[0] === '1' ? '11' : '7-15'))
		.split('-')
		.map(Number);
	return [min, max];
}

// How many numbers a block has; 0 if they differ in length
export function sizeOf(n) {
	const [min, max] = lengths(n);
	if (!isBlock(n)) return 1;
	return min === max ? 10 ** (max - prefixOf(n).length) : 0;
}

// The digits of a number in any spelling: (201) 555-0123, 00 1 201 ..., +49 (0)30 ...,
// sip:+1201...@host. Without a country code it is of the zone's country, or North American.
export function digits(text) {
	const only = text.replace(/@.*|\(0\)/g, '').replace(/\D/g, '');
	if (text.includes('+')) return only;
	if (only.startsWith('00')) return only.slice(2);
	if (!only.startsWith(apexDigits))
		return apexDigits + (KEEPS_ZERO.includes(apexDigits) ? only : only.replace(/^0/, ''));
	const isAmerican = !apexDigits && /^[2-9]\d{9}$/.test(only) && !poolRule(only, 'digits');
	return isAmerican ? '1' + only : only.replace(/^011/, '');
}

// Refuse what digits() would misread: an extension, a spreadsheet's 4.93E+10, a doubtful 0.
function checkSpelling(text, field) {
	const bare = text.replace(/^\s*(sips?|tel):|@.*/gi, '');
	if (/\p{L}/u.test(bare))
		throw new Refusal('This is not a whole number. Write it without letters.', field);
	const [, code, zero] = /^\s*(?:\+|00)\s*(\d+)[\s./-]*(\(0\)|\(0|\b0)/.exec(bare) ?? [];
	const isCountry = code && code === COUNTRY.exec(code + '00')[0];
	if (isCountry && KEEPS_ZERO.includes(code) === (zero === '(0)'))
		throw new Refusal('It is not clear whether the 0 belongs to the number.', field);
}

// Read a whole number, or refuse the text at a field.
export function wholeNumber(text, field) {
	checkSpelling(text, field);
	const n = digits(text);
	const [min, max] = lengths(n);
	if (!n.startsWith(apexDigits))
		throw new Refusal(`This registry keeps numbers that begin with +${apexDigits}.`, field);
	// A mistyped national number must not pass for one of another country.
	const hasCountry =
		apexDigits ||
		n[0] === '1' ||
		/\+|^(00|011|\d{11,15}$)/.test(text.trim()) ||
		poolRule(n, 'prefix');
	if (n[0] === '0' || !hasCountry)
		throw new Refusal(
			'This is not a whole number. Write it with its area code, or with + and its country.',
			field,
		);
	if (n.length < min)
		throw new Refusal('This is not a whole number. Write it with its area code.', field);
	if (n.length > max)
		throw new Refusal(
			`A number here has at most ${max} digits. This one has ${n.length}.`,
			field,
		);
	return n;
}

// The same, but a prefix with an asterisk is a block.
export function numberOrBlock(text, field) {
	if (!isBlock(text.trim())) return wholeNumber(text, field);
	checkSpelling(text, field);
	const prefix = digits(/^\s*0/.test(text) ? text : `+${text}`);
	if (/^[1-9]\d{0,13}$/.test(prefix) && prefix.startsWith(apexDigits)) return `${prefix}*`;
	throw new Refusal('This is not a block here. Write it with + and its country.', field);
}

// Country codes have three digits, except for these (ITU-T E.164).
const COUNTRY = /^([17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{0,3})/;
// In these countries a number may begin with 0. src/dns/tn.c has the same list.
const KEEPS_ZERO = ['39', '378', '225', '226', '229', '241', '242', '881', '992'];
const GROUPS = new RegExp(`${COUNTRY.source}(\\d{0,3})(\\d{0,3})(.*)`);

// +1 201 555 0123; a block as a range: +1 201 555 0000 – 9999
export function spell(n) {
	if (!isBlock(n)) return '+' + GROUPS.exec(n).slice(1).filter(Boolean).join(' ');
	const prefix = prefixOf(n);
	const [length, max] = lengths(n);
	if (length !== max || length - prefix.length > 4) return `${spell(prefix)} …`;
	return `${spell(prefix.padEnd(length, '0'))} – ${prefix.padEnd(length, '9').slice(-4)}`;
}

// A number or block. The digits that a number shares with its block stand back.
export function tel(n, block) {
	const text = spell(n);
	const at = block && !isBlock(n) ? spell(prefixOf(block)).length : 0;
	const shared = at > 0 && html`<span class="shared">${text.slice(0, at)}</span>`;
	return html`<span class="tel" dir="ltr">${shared}${text.slice(at)}</span>`;
}
