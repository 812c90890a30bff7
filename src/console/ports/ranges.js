// Shows the numbers of an order as ranges, so that a PBX of 300 numbers takes one line.
import { html } from '../base/dom.js';
import { plural } from '../base/text.js';
import { countIn, follows, isBlock, rangeOf, tel } from '../model/number-format.js';
import { numberLink } from '../ui/components.js';

const LINES_MAX = 3; // in a cell that is not folded

// Join consecutive numbers into ranges. Blocks stay as they are.
export function rangesOf(numbers) {
	const runs = [];
	for (const number of numbers.toSorted((a, b) => a.length - b.length || a.localeCompare(b))) {
		const [item, last] = [{ number }, runs.at(-1)?.at(-1)];
		if (last && !isBlock(number) && !isBlock(last.number) && follows(item, last))
			runs.at(-1).push(item);
		else runs.push([item]);
	}
	return runs.map(run => (run.length > 1 ? rangeOf(run) : run[0].number));
}

// A number or range whose ends lead to their pages. The list of a range would show a carrier only
// the numbers that it holds.
export function rangeLinks(range) {
	const [first, last] = range.split('..').map(end => numberLink(end));
	return html`<span dir="ltr">${first}${last && html`..<wbr>${last}`}</span>`;
}

// Ranges for a table's cell, one in each line. `show` formats one.
export function rangeCell(ranges, show = range => tel(range)) {
	const lines = ranges.map(range => html`<div>${show(range)}</div>`);
	if (ranges.length <= LINES_MAX) return html`<div>${lines}</div>`;
	const n = ranges.reduce((sum, range) => sum + countIn(range), 0);
	return html`<details><summary>${plural(n, '{n} number', '{n} numbers')}</summary>${lines}</details>`;
}
