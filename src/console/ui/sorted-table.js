// A table of a complete list: it shows the total, and the heads of its columns sort it.
import { $, figure, html, table } from '../base/dom.js';
import { comparing, t } from '../base/text.js';

const orders = new Map(); // sort orders by a table's heads; they survive a refresh

// The cells are aligned like those of the row `model`.
function totalsRow(heads, totals, model) {
	const cell = (content, i) => html`<td data-head=${i > 0 && content !== '' && heads[i]}
		class=${model.cells[i].className}>${content !== '' && html`<b>${content}</b>`}</td>`;
	return html`<tfoot><tr>${[t('Total'), ...totals].map(cell)}</tr></tfoot>`;
}

// `keys` has a function for each column that can be sorted, which gives an item's text or number.
// `column` sorts the table at first; without it the items keep their order. A head sorts upward,
// then downward, and then restores the first order. `totals` are the cells of a last row, without
// the first; false for none. A table of figures gives them, since a count of its rows would be
// taken for their total.
export function sortedTable({ caption, heads, items, cellsOf, none, keys, column, totals }) {
	if (!items.length) return table(caption, heads, items, cellsOf, none);
	const view = html`<div class="sorted"></div>`.firstElementChild;
	const id = heads.join();
	const order = () => orders.get(id) ?? { by: column, sign: 1 };
	const count = t('Total: {n}', { n: figure(items.length) });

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
		view.replaceChildren(html`${totals === undefined && html`<p class="hint">${count}</p>`}
			${table(caption, heads, sorted, cellsOf)}`);
		if (totals) $('table', view).append(totalsRow(heads, totals, $('tbody tr', view)));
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
