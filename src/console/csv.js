// CSV files (RFC 4180) as spreadsheets write and read them. A cell that a spreadsheet would take
// for a formula has an apostrophe in front.
import { Refusal } from './registry.js';

function writeCell(value) {
	const text = /^'*[=+\-@\t]/.test(value) ? `'${value}` : value;
	return /[",;\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const writeCsv = lines => lines.map(cells => cells.map(writeCell).join(',') + '\n').join('');

export const plainCell = cell => cell.replace(/^'(?='*[=+\-@\t])/, '');

function decode(bytes) {
	const wide = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[new Uint8Array(bytes.slice(0, 2))];
	if (wide) return new TextDecoder(wide).decode(bytes);
	try {
		return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
	} catch {
		return new TextDecoder('latin1').decode(bytes);
	}
}

// The cells of each line. The first line shows whether commas, semicolons or tabs part them.
// Excel's line "sep=;" before it has no cells.
export function readCsv(bytes) {
	const whole = decode(bytes).replace(/\r\n?/g, '\n') + '\n';
	const text = whole.replace(/^"?sep=.*\n/, '');
	const [, mark = ','] = /^[^\n]*?([,;\t])/.exec(text) ?? [];
	const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|(?!")([^${mark}\n]*))([${mark}\n])`, 'y');
	const lines = text === whole ? [[]] : [[], []];
	while (cell.lastIndex < text.length) {
		const [, quoted, bare, end] = cell.exec(text) ?? [];
		if (!end)
			throw new Refusal(`Line ${lines.length} has a quotation mark without its partner.`);
		lines.at(-1).push((bare ?? quoted.replaceAll('""', '"')).trim());
		if (end === '\n') lines.push([]);
	}
	return lines;
}
