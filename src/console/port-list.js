// Reads a pasted list of numbers, which may have a column of PINs and port codes.
import * as api from './api.js';
import { digitsOf, isBlock, lengths, parse, spellingOf, splitRange } from './number-format.js';
import { registry } from './session.js';

export const linesOf = text =>
	text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean);

// Whether the text is a number or range to which no digit can be added
function isComplete(line) {
	const { text, country } = spellingOf(line.split('..').at(-1));
	const digits = digitsOf(text).replace(/^0+/, '');
	const hasCode = /^(\+|00)/.test(text) || text.startsWith(country);
	const number = `+${hasCode ? '' : country}${digits}`;
	return isBlock(text) || lengths(number).every(length => length === number.length - 1);
}

function unlessOutage(problem) {
	if (problem instanceof api.Outage) throw problem;
}

// A number and the rest of its line. The number ends where it is whole, or else before the last word.
function split(line) {
	for (const { index, 0: gap } of line.matchAll(/[\s,;]+|$/g))
		if (/[\t,;]/.test(gap) || isComplete(line.slice(0, index)))
			return [line.slice(0, index), line.slice(index)];
	return /^(.*\S)(\s+\S{6,})$/.exec(line)?.slice(1) ?? [line, ''];
}

// The columns of a line. The tab, comma or semicolon after the number separates the others too,
// except within quotes. After a space, the rest is one column.
function cellsOf(line) {
	const [number, rest] = split(line.replace(/(?<=\d) *\.\. *(?=[+(\d])/, '..'));
	const [, mark] = /^ *([\t,;])/.exec(rest) ?? [];
	if (!mark) return [number, rest.trim()];
	const cells = rest.matchAll(`${mark} *(?:"((?:[^"]|"")*)"(?=${mark}|$)|([^${mark}]*))`);
	return [
		number,
		...[...cells].map(([, quoted, plain]) => plain ?? quoted.replaceAll('""', '"')),
	];
}

export const hasColumns = text => linesOf(text).some(line => cellsOf(line).slice(1).some(Boolean));

// The item of a line, or one for each part of a long range. The caller reports what cannot be read.
// `column` has the secrets, and counts from 1; without it there are none.
export async function itemsOf(line, column) {
	const cells = cellsOf(line);
	const [text] = cells;
	const secret = column && cells[column - 1]?.replace(/\s/g, '');
	const parts = /\.\.|\*/.test(text) && (await parse(text).then(splitRange).catch(unlessOutage));
	return parts
		? parts.map(number => ({ number, secret, isPart: parts.length > 1 }))
		: [{ text, secret }];
}

// Read lines, a few at a time, and join the lists that result.
export async function readLines(lines, read) {
	const all = [];
	for (let at = 0; at < lines.length; at += 6)
		all.push(...(await Promise.all(lines.slice(at, at + 6).map(read))));
	return all.flat();
}

// The ways to read a secret, as members of a port order. People write the registry's codes in
// groups and in small letters. A stale list of codes must not count as many wrong PINs.
export function proofsOf(secret) {
	const { code_length: length, code_min: min } = registry.limits;
	const code = secret.replaceAll('-', '').toUpperCase();
	const isCode = code.length === length && /^[0-9A-Z]+$/.test(code);
	return [
		isCode && code !== secret && { code },
		secret.length >= min && { code: secret },
		!(isCode && secret === secret.toUpperCase()) && { pin: secret },
	].filter(Boolean);
}
