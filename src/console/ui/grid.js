// A long list that draws only the rows in sight: an ARIA grid with one tab stop.
import { $, html } from '../base/dom.js';
import { t } from '../base/text.js';

const MARGIN = 4; // rows drawn above and below those in sight
const GRID_MAX = 300000; // rows: browsers limit the height of an element

export class Grid {
	#first = -1; // the row that is drawn first
	#anchor = 0; // the row at which a selection of several began

	// `list` outlives the grid: { found: rows, selected: a set of their numbers, at: index, top:
	// pixels }. `page` has label, heads, cellsOf(row), classOf(row), empty(), onOpen(row),
	// onSelection(), onSelectAll(), and onEnd(), which is called when the last row is in sight.
	constructor(list, page) {
		Object.assign(this, { list, page });
		this.node = html`<div class="list" role="grid" tabindex="0" aria-label=${page.label}
			aria-multiselectable="true" @scroll=${() => this.#draw()}
			@keydown=${event => this.#onKey(event)} @click=${event => this.#onClick(event)}>
			<div role="rowgroup" class="heads"><div role="row">
				<span role="columnheader" class="pick"><span class="away">${t('Selected')}</span></span>
				${page.heads.map(head => html`<span role="columnheader">${head}</span>`)}
			</div></div>
			<div role="rowgroup" class="rows"></div>
		</div>`.firstElementChild;
		this.body = $('.rows', this.node);
		new ResizeObserver(() => this.show()).observe(this.node);
	}

	get #length() {
		return Math.min(this.list.found.length, GRID_MAX);
	}

	get #rowHeight() {
		const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
		return getComputedStyle(this.node).getPropertyValue('--row') * rem;
	}

	// Draw anew, after `list` has changed.
	show() {
		if (!this.node.isConnected) return;
		this.list.at = Math.max(0, Math.min(this.list.at, this.#length - 1));
		this.body.style.height = `${this.#length * this.#rowHeight}px`;
		this.node.scrollTop = this.list.top;
		this.node.setAttribute('aria-rowcount', this.#length + 1);
		this.#first = -1;
		this.#draw();
	}

	// Scroll so that the current row is in sight.
	reveal() {
		const top = this.list.at * this.#rowHeight;
		const min = top - this.node.clientHeight + 2 * this.#rowHeight;
		this.list.top = Math.min(top, Math.max(this.list.top, min));
		this.show();
	}

	#draw() {
		const { node, list } = this;
		const height = this.#rowHeight;
		const first = Math.max(0, Math.floor(node.scrollTop / height) - MARGIN);
		list.top = node.scrollTop;
		if (first === this.#first) return;
		this.#first = first;
		const end = Math.min(
			this.#length,
			first + Math.ceil(Math.min(innerHeight, node.clientHeight) / height) + 2 * MARGIN,
		);
		this.body.replaceChildren(
			...list.found.slice(first, end).map((row, i) => this.#line(row, first + i, height)),
		);
		if (!this.#length)
			this.body.append(html`<div role="row" class="empty">
				<span role="gridcell">${this.page.empty()}</span>
			</div>`);
		if (end === list.found.length) this.page.onEnd();
		node.setAttribute('aria-activedescendant', $('.at', node)?.id ?? '');
	}

	#line(row, i, height) {
		const line = html`<div role="row" id=${'r' + i} aria-rowindex=${i + 2}
			aria-selected=${this.list.selected.has(row.number)} class=${this.page.classOf(row)}>
			<span role="gridcell" class="pick"><i></i></span>${this.page.cellsOf(row)}
		</div>`.firstElementChild;
		line.classList.toggle('at', i === this.list.at);
		line.style.top = `${i * height}px`;
		return line;
	}

	#toggle(i) {
		const { selected, found } = this.list;
		if (!selected.delete(found[i].number)) selected.add(found[i].number);
		this.#anchor = i;
	}

	#selectBetween(a, b) {
		for (const row of this.list.found.slice(Math.min(a, b), Math.max(a, b) + 1))
			this.list.selected.add(row.number);
	}

	#onClick({ target, shiftKey, ctrlKey, metaKey }) {
		const line = target.closest('[aria-selected]');
		if (!line || target.closest('a')) return;
		const i = (this.list.at = Number(line.id.slice(1)));
		if (shiftKey) this.#selectBetween(this.#anchor, i);
		else if (target.closest('.pick') || ctrlKey || metaKey) this.#toggle(i);
		else return this.page.onOpen(this.list.found[i]);
		this.show();
		this.page.onSelection();
	}

	#onKey(event) {
		const { list } = this;
		const full = Math.floor(this.node.clientHeight / this.#rowHeight) - 2;
		const step = {
			ArrowDown: 1,
			ArrowUp: -1,
			PageDown: full,
			PageUp: -full,
			Home: -Infinity,
			End: Infinity,
		}[event.key];
		if (!this.#length || event.target !== this.node) return;
		if (step) {
			const to = Math.max(0, Math.min(this.#length - 1, list.at + step));
			if (event.shiftKey) this.#selectBetween(list.at, to);
			list.at = to;
		} else if (event.key === 'Enter') this.page.onOpen(list.found[list.at]);
		else if (event.key === ' ') this.#toggle(list.at);
		else if (event.key === 'a' && (event.ctrlKey || event.metaKey)) this.page.onSelectAll();
		else if (event.key === 'Escape') list.selected.clear();
		else return;
		event.preventDefault();
		this.reveal();
		this.page.onSelection();
	}
}
