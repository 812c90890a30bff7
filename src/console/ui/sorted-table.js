// A table of a complete list: it shows the total, and the heads of its columns sort it.
import { $, figure, html, table } from '../base/dom.js';
import { comparing, t } from '../base/text.js';

const orders = new Map(); // sort orders by a table's heads; they survive a refresh

// `keys` has a function for each column that can be sorted, which gives an item's text or number.
// `column` sorts the table at first; without it the items keep their order. A head sorts upward,
// then downward, and then restores the first order.
export function sortedTable({ caption, heads, items, cellsOf, none, keys, column }) {
	if (!items.length) return table(caption, heads, items, cellsOf, none);
	const view = html`<div class="sorted"></div>`.firstElementChild;
	const id = heads.join();
	const order = () => orders.get(id) ?? { by: column, sign: 1 };

	function sortBy(by) {
		if (order().by !== by) orders.set(id, { by, sign: 1 });
		else if (order().sign > 0) orders.set(id, { by, sign: -1 });
		else orders.delete(id);
		draw();
		$(`th:nth-child(${by + 1}) button`, view).focus();
	}

	function draw() {
		const { by, sign } = order();
		const sorted = keys[by] ? items.toSorted(comparing(keys[by], sign)) : items;
		view.replaceChildren(html`<p class="hint">${t('Total: {n}', { n: figure(items.length) })}</p>
			${table(caption, heads, sorted, cellsOf)}`);
		view.querySelectorAll('th').forEach((head, i) => {
			if (!keys[i]) return;
			if (i === by) head.ariaSort = sign > 0 ? 'ascending' : 'descending';
			head.replaceChildren(html`<button type="button" @click=${() => sortBy(i)}
				aria-label=${t('Sort by {column}', { column: heads[i] })}>${heads[i]}</button>`);
		});
	}

	draw();
	return view;
}
