// The list of a carrier's numbers and blocks, and what can be done with many of them at once.
// The registrar searches and filters; the page loads more rows as they scroll into sight.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	$,
	addressOf,
	ask,
	day,
	field,
	figure,
	html,
	onClick,
	pageHeading,
	refresh,
	saveFile,
	toast,
	whenShown,
	wrong,
} from '../base/dom.js';
import { comparing, plural, t } from '../base/text.js';
import { labelOf, readHistory } from '../model/events.js';
import { LABELS, TEXT_FIELDS, isLabel, shownRoute } from '../model/fields.js';
import { knownLabels, noteLabels } from '../model/labels.js';
import {
	SHORT_RANGE,
	andMore,
	digitsOf,
	follows,
	isBlock,
	isRange,
	numberAddress,
	parse,
	prefixOf,
	rangeOf,
	rangeOffer,
	sizeOf,
	spell,
	tel,
} from '../model/number-format.js';
import {
	carrierName,
	carriers,
	isPortedOut,
	mayChange,
	me,
	nameAndOcn,
	ownOcn,
	portsOutside,
	registry,
} from '../model/session.js';
import { withRoutes } from '../model/routes.js';
import { orderLink, orderSummary } from '../ports/orders.js';
import { askPortOut, portOutNote } from '../ports/outside.js';
import { agingNote } from '../ui/aging.js';
import { inBatches } from '../ui/batch.js';
import { askBulkChange, withSubscriberAnswers } from '../ui/bulk-change.js';
import { bulkFields, bulkPatch, splitPatch } from '../ui/bulk-fields.js';
import { addButton, numberLink, state, usageBar } from '../ui/components.js';
import { filterBar, searchField } from '../ui/filter.js';
import { Grid } from '../ui/grid.js';
import { exactLink } from '../ui/label-fields.js';
import { bulk, conclude, lastEditBar } from '../ui/last-edit.js';
import { goAhead, objectionList, objectionsIn } from '../ui/override.js';
import { reachNote } from '../ui/prefix-reach.js';
import { quoteButtons } from '../ui/quotes.js';
import { askReinstate } from '../ui/reinstate.js';
import {
	countText,
	entriesText,
	guardOf,
	isEntry,
	isPrefix,
	sendGuarded,
	subscriberList,
	withoutFollowers,
} from '../ui/selection.js';
import { askResume, askSuspend, hasOwnSuspension } from '../ui/suspension.js';
import { goPort } from './ports.js';

const FILTERS = {
	all: [t('Any status'), {}],
	block: [t('Blocks'), { only: 'blocks' }],
	assigned: [t('Assigned'), { status: 'assigned' }],
	own: [t('Own route'), { only: 'own-route' }],
	ported: [t('Ported in or kept'), { only: 'ported' }],
	left: [t('Ported out of the registry'), { only: 'ported-out' }],
	locked: [t('Locked'), { only: 'locked' }],
	aging: [t('Aging'), { status: 'aging' }],
	reserved: [t('Reserved'), { status: 'reserved' }],
};
// The registrar lists by number. For any other order the page reads the whole list.
const SORTS = {
	down: [t('Highest first'), comparing(row => row.number, -1)],
	name: [t('By name'), comparing(row => nameOf(row) || null)],
	subscriber: [t('By subscriber'), comparing(row => row.assignee)],
	route: [t('By route'), comparing(row => row.uri ?? shownRoute(row))],
};
const SORT_MAX = 10000; // numbers and blocks
// `where` has one exact condition per line, NAME=VALUE.
const NO_FILTER = { q: '', field: '', kind: 'all', carrier: '', sort: '', where: '' };
const PAGE_ROWS = 80;
const SOURCES_SHOWN = 5; // prefixes
const ORDERS_SHOWN = 2; // above the list
const MEASURED_ROWS = 1000; // their texts decide the widths of the columns
const COLUMN_LETTERS = 45; // a longer text takes a second line, and no more width
const SETTLE_MS = 300; // a row must stay in sight this long before its details are read

// The list is kept while the user looks at a number. `next` is the cursor after the rows in
// `found`. `label` is the one that has a column.
const list = { ...NO_FILTER, label: '', at: 0, top: 0, selected: new Set(), found: [], next: null };

// The selection ends when the user turns to other work. Otherwise rows that were selected long ago,
// and have scrolled out of sight, would join the next change.
addEventListener('hashchange', () => {
	if (!/^#\/numbers\b/.test(location.hash)) list.selected.clear();
});

// The position of a number in what was found last, and the numbers before and after it
export function neighbors(number) {
	const found = list.found.flatMap(partsOf);
	const at = found.findIndex(row => row.number === number);
	if (at < 0) return null;
	list.at = list.found.findIndex(row => partsOf(row).includes(found[at]));
	const total = figure(found.length) + (list.next ? '+' : '');
	return { at, total, before: found[at - 1]?.number, after: found[at + 1]?.number };
}

const changedFilters = other => Object.keys(NO_FILTER).filter(name => list[name] !== other[name]);

const conditions = () => list.where.split('\n').filter(Boolean);
const nameAndValue = condition => /^([^=]*)=?(.*)/.exec(condition).slice(1);

// The address of the list with its filter
export const listAddress = () =>
	addressOf(
		'numbers',
		changedFilters(NO_FILTER).flatMap(name =>
			list[name].split('\n').map(value => [name, value]),
		),
	);

// ---- ranges: a row with `parts` stands for consecutive numbers or blocks with equal values

const opened = new Set(); // numbers and blocks that are shown one by one
const partsOf = row => row.parts ?? [row];
const countOf = rows => rows.reduce((n, row) => n + partsOf(row).length, 0);
const withEntries = (text, n) =>
	n ? t('{numbers}, and {entries}', { numbers: text, entries: entriesText(n) }) : text;
const valuesOf = ({ number, formatted, domain, uri, has_pin, latest, allocation, ...values }) =>
	JSON.stringify([values, allocation?.carrier]);

// The list of blocks joins no rows, because it shows how full each block is.
const isBlockList = () => list.kind === 'block';

// Add an item to the rows. A selected row does not grow.
function append(rows, item, selected) {
	const row = rows.at(-1);
	const last = row && partsOf(row).at(-1);
	const joins =
		last &&
		!isBlockList() &&
		partsOf(row).length < registry.limits.numbers_max &&
		!selected?.has(row.number) &&
		!opened.has(last.number) &&
		!opened.has(item.number) &&
		follows(item, last) &&
		valuesOf(item) === valuesOf(last);
	if (!joins) rows.push(item);
	else if (row.parts) row.parts.push(item);
	else rows[rows.length - 1] = { ...row, uri: null, parts: [row, item] };
}

// The number, block or range that the search text is, if any
async function searchedItem() {
	const { field, q } = list;
	if (field || !digitsOf(q)) return;
	return parse(q, 'q').catch(problem => {
		if (!problem.field || problem.suggestion || isRange(q) || isBlock(q)) throw problem;
	});
}

// The filter as parameters of /v1/numbers
async function parameters() {
	const { field, carrier, kind } = list;
	const text = list.q.trim();
	const query = { field, carrier, where: conditions(), ...FILTERS[kind][1] };
	const item = await searchedItem();
	return item && (isRange(item) || isBlock(item))
		? { ...query, range: item }
		: { ...query, q: text };
}

// Never sort an incomplete list: it would pass for the beginning of the whole sorted list.
function sortRows() {
	if (list.sort && list.next === null) list.found.sort(SORTS[list.sort][1]);
}

// The registrar lists a quote's numbers and aging numbers only if asked. The list has them last, and
// the aging ones only in a search, because they are nobody's. The authority's reservations are in
// the list already.
async function readHeldBack(query) {
	const read = status => api.getAll('numbers', { ...query, status });
	const quoted = (await read('reserved')).filter(item => item.reserved_for);
	return query.q || query.range ? [...quoted, ...(await read('aging'))] : quoted;
}

let search = 0; // only the latest search may fill the list

// Read until the list has `wanted` numbers and blocks. A page of a search may be short or empty.
async function readRows(wanted, { isNew, onPage } = {}) {
	const own = ++search;
	const query = isNew || !list.query ? await parameters() : list.query;
	let [rows, cursor] = isNew ? [[], ''] : [list.found, list.next];
	while (cursor !== null && countOf(rows) < wanted) {
		const limit = Math.min(api.PAGE_MAX, Math.max(PAGE_ROWS, wanted - countOf(rows)));
		const page = await api.get('numbers', { ...query, limit, cursor });
		const { items, next = null } = page;
		if (!next && list.kind === 'all' && !list.where) items.push(...(await readHeldBack(query)));
		const isUnlisted = !rows.length && !next && items.every(item => isBlock(item.number));
		const typed = isUnlisted && query.q && (await searchedItem());
		if (own !== search) return;
		noteLabels(items);
		if (!cursor) list.assigned = page.total_assigned ?? 0;
		if (list.sort && list.assigned <= SORT_MAX) wanted = Math.max(wanted, SORT_MAX);
		for (const item of items) append(rows, item, isNew ? null : list.selected);
		Object.assign(list, { query, typed, found: rows, next: (cursor = next) });
		sortRows();
		onPage?.();
	}
}

const inherits = (row, name) => row.inherited?.includes(name);

// A link that lists the numbers with the same value as a row. The row itself takes the keyboard.
function valueLink(row, name, text) {
	if (!row[name] || !row.carrier) return text;
	return exactLink([`${name}=${row[name]}`], row.carrier.ocn, text, -1);
}

function stateOf(row) {
	const { number, digits, parts, aging_until: until, status, ported, allocation } = row;
	if (until && isBlock(number))
		return state('aging', t('Block withdrawn, aging until {day}', { day: day(until) }));
	if (until) return state('aging', t('Aging until {day}', { day: day(until) }));
	if (status === 'reserved' || row.reserved_for) return state('locked', t('Reserved'));
	if (row.suspended) return valueLink(row, 'suspended', state('wrongly', t('Suspended')));
	if (isPortedOut(row)) return t('Ported out');
	if (row.frozen) return state('locked', t('Frozen'));
	if (row.locks?.port) return state('locked', t('Locked'));
	if (isEntry(row)) return entriesText(parts?.length ?? 1);
	if (parts && isBlock(number)) return t('{n} blocks', { n: figure(parts.length) });
	const size = sizeOf({ number, digits });
	if (isBlock(number)) return size ? t('Block of {n}', { n: figure(size) }) : t('Block');
	const from =
		allocation?.carrier &&
		t('In a block of {carrier}', { carrier: carrierName(allocation.carrier.ocn) });
	return [
		parts && t('{n} numbers', { n: figure(parts.length) }),
		ported && (from ?? t('Ported in or kept')),
	]
		.filter(Boolean)
		.join(' · ');
}

const ownBlock = ({ block, carrier }) =>
	carrier && block?.carrier?.ocn === carrier.ocn && block.number;

// Lists have no dates. So the latest event is read for each row that stays in sight. A range has no
// single date.
function changedCell(row) {
	const cell = html`<span role="gridcell" class="when"></span>`.firstElementChild;
	const show = () =>
		(row.latest ??= readHistory(row.number, 1).catch(() => [])).then(
			([event]) => (cell.textContent = event ? day(event.time) : ''),
		);
	if (row.parts) return cell;
	if (row.latest) show();
	else setTimeout(() => cell.checkVisibility() && show(), SETTLE_MS);
	return cell;
}

let usageQueue = Promise.resolve(); // the registrar makes one report at a time for each carrier

// How full a block is. Like the dates, this is read for each row that stays in sight.
function usageCell(row) {
	const cell = html`<span role="gridcell"></span>`.firstElementChild;
	async function read() {
		if (!cell.checkVisibility() || row.kind !== 'allocation') return;
		const query = { prefix: prefixOf(row.number), carrier: row.carrier.ocn, limit: 1 };
		row.usage ??= (await api.get('reports/utilization', { ...query, by: 'block' })).items[0];
		show();
	}
	function show() {
		if (row.usage?.number !== row.number) return;
		const { assigned, size } = row.usage;
		cell.title = t('{n} assigned', { n: figure(assigned) });
		cell.replaceChildren(size ? usageBar(assigned, size) : cell.title);
	}
	if (row.usage) show();
	else setTimeout(() => (usageQueue = usageQueue.then(read).catch(() => {})), SETTLE_MS);
	return cell;
}

function nameOf(row) {
	const { cnam, locality } = row;
	const holder = (row.carrier ?? row.last_carrier)?.ocn;
	const ownName = cnam ?? (isBlock(row.number) ? locality : '');
	return row.reserved ?? (ownOcn() ? ownName : holder && carrierName(holder));
}

const nameText = row => (list.label ? row[list.label] : nameOf(row));

function nameCell(row) {
	const name = list.label || 'cnam';
	const text = nameText(row);
	const isGray = (list.label || ownOcn()) && (!row[name] || inherits(row, name));
	const shown = html`<bdi class=${isGray && 'shared'} title=${text}>${text}</bdi>`;
	return html`<span role="gridcell" class="text">${list.label ? valueLink(row, name, shown) : shown}</span>`;
}

// A reserved number has its quote in place of a subscriber.
function subscriberText(row) {
	const until = row.reserved_until && t('until {day}', { day: day(row.reserved_until) });
	return [row.reserved_for, until, row.assignee, row.zip].filter(Boolean).join(', ');
}

function subscriberCell(row) {
	const text = subscriberText(row);
	const name = row.reserved_for ? 'reserved_for' : 'assignee';
	return html`<span role="gridcell" class="text">${text ? valueLink(row, name, html`<bdi title=${text}>${text}</bdi>`) : null}</span>`;
}

function routeText(row) {
	const route = (row.suspended ? null : row.uri) ?? shownRoute(row);
	if (route && route !== 'none') return route;
	if (isPortedOut(row) && row.lrn) return spell(row.lrn);
	if (row.naptr?.length) return t('No SIP route');
	return row.carrier ? t('No route') : '';
}

function cellsOf(row) {
	const { number, suspended } = row;
	const isOwn = shownRoute(row) && !inherits(withRoutes(row), 'route');
	const target = routeText(row);
	const lines = target.split(/(?=@)/).map((part, i) => [i > 0 && html`<wbr>`, part]);
	const title = row.parts
		? tel(rangeOf(row.parts))
		: html`<a tabindex="-1" href=${numberAddress(number)}>${tel(number, ownBlock(row))}</a>`;
	return html`<span role="gridcell">${title}</span>
		${nameCell(row)}${isBlockList() ? usageCell(row) : subscriberCell(row)}
		<span role="gridcell" class=${isOwn ? 'route' : 'route shared'}
			title=${target}>${suspended ? html`<del>${lines}</del>` : lines}</span>
		<span role="gridcell" class="text">${stateOf(row)}</span>
		${changedCell(row)}`;
}

// Give each column of text a share of the width by its longest text, so that no name is cut beside
// an empty column. The widths are in letters.
function fitColumns(grid) {
	const rows = list.found.slice(0, MEASURED_ROWS);
	const longest = textOf =>
		Math.min(COLUMN_LETTERS, Math.max(1, ...rows.map(row => textOf(row)?.length ?? 0)));
	const widths = {
		name: longest(nameText),
		subscriber: isBlockList() ? 30 : longest(subscriberText),
		route: longest(routeText),
		status: longest(row => html`${stateOf(row)}`.textContent),
	};
	for (const [name, n] of Object.entries(widths)) grid.style.setProperty(`--${name}`, `${n}fr`);
}

export async function numberList(query) {
	const filter = {
		q: query.get('q') ?? '',
		field: TEXT_FIELDS.find(name => name === query.get('field')) ?? '',
		kind: Object.hasOwn(FILTERS, query.get('kind')) ? query.get('kind') : 'all',
		carrier: (!ownOcn() && query.get('carrier')) || '',
		sort: Object.hasOwn(SORTS, query.get('sort')) ? query.get('sort') : '',
		where: query.getAll('where').join('\n'),
	};
	if (changedFilters(filter).length) {
		reset(filter);
		list.label =
			conditions()
				.map(one => nameAndValue(one)[0])
				.find(isLabel) ?? list.label;
	}
	let failure = null;
	// Read again as far as the current row and the selected ones.
	const last = list.found.findLastIndex(row => list.selected.has(row.number));
	const before = selectedNumbers();
	const shown = countOf(list.found.slice(0, Math.max(list.at, last) + 1));
	await readRows(shown + PAGE_ROWS, { isNew: true }).catch(problem => {
		if (!problem.field) throw problem;
		failure = problem; // the user can correct the search text on the page
	});
	const kept = list.found.filter(row => partsOf(row).every(part => before.has(part.number)));
	list.selected = new Set(kept.map(row => row.number));
	return new ListView(failure).page;
}

const nameHead = () => (ownOcn() ? LABELS.cnam : t('Carrier'));
const plain = (name, act) => html`<button class="plain" @click=${act}>${name}</button>`;
const link = (to, name) => html`<a class="button" data-write href=${`#/${to}`}>${name}</a>`;
const optionsOf = table => Object.entries(table).map(([value, [name]]) => [value, name]);
const choice = (name, label, options) => field({ name, label, options });

const statusOptions = () =>
	optionsOf(FILTERS).filter(([kind]) => kind !== 'left' || !me.ocn || portsOutside(me.ocn));

// The open orders that a search finds. A number that is being ported in is in no list yet.
async function foundOrders() {
	const q = list.q.trim();
	if (!q || list.field || list.kind !== 'all') return [];
	const number = await searchedItem().catch(() => {});
	const filter = number ? { number } : { q };
	const query = { ...filter, state: 'open', brief: true };
	const orders = await api.getAll('ports', query);
	const line = order => html`<p class="open-order">
		${t('Open port order: {numbers}.', { numbers: orderLink(order) })} ${orderSummary(order)}</p>`;
	const all = addressOf('ports', number ? { n: number } : { q });
	return [
		orders.slice(0, ORDERS_SHOWN).map(line),
		orders.length > ORDERS_SHOWN &&
			html`<p><a href=${all}>${t('All {n} open orders that match', { n: figure(orders.length) })}</a></p>`,
	];
}

// The button More, and the rarer filters and actions behind it. They start unfolded if one of the
// filters is in use.
function foldedControls() {
	const fields = TEXT_FIELDS.map(name => [name, LABELS[name]]);
	const holders = [...carriers.values()].map(one => [one.ocn, nameAndOcn(one)]);
	const isOpen = !!(list.field || list.carrier || list.sort);
	const panel = html`<div class="folded" hidden=${!isOpen}>
		${choice('field', t('Search in'), [['', t('All fields')], ...fields])}
		${!ownOcn() && choice('carrier', t('Carrier'), [['', t('All carriers')], ...holders])}
		${choice('sort', t('Order'), [['', t('By number')], ...optionsOf(SORTS)])}
		<span class="right">
			${!me.ocn && [link('assign?mode=reserve', t('Reserve')), link('sync', t('Sync'))]}</span>
	</div>`.firstElementChild;
	const toggle = ({ target }) => (target.ariaExpanded = !panel.toggleAttribute('hidden'));
	return html`<button type="button" class="fold" aria-expanded=${isOpen} @click=${toggle}>${t('More')}</button>
		${panel}`;
}

// Shows `list` in `page`, and loads rows as the user searches and scrolls.
class ListView {
	#loading = null; // the promise of the latest load
	#failure; // the Problem of that load
	#filter;
	#nameHead = html`<span></span>`.firstElementChild;
	#labelField = field({
		label: t('Show label'),
		name: 'label',
		options: [],
		'@input': event => this.#showLabel(event),
	}).firstElementChild;
	#exact = html`<p class="tools exact"></p>`.firstElementChild; // the conditions
	#usageHead = html`<span></span>`.firstElementChild; // says Utilization or Subscriber
	#grid;
	#input;
	#choices;
	#sum;
	#orders;

	constructor(failure) {
		const title = ownOcn() ? t('Our numbers') : t('Numbers');
		this.#failure = failure;
		this.#grid = new Grid(list, {
			label: title,
			heads: [
				t('Number'),
				this.#nameHead,
				this.#usageHead,
				LABELS.route,
				t('Status'),
				t('Changed'),
			],
			cellsOf,
			classOf: row => isBlock(row.number) && 'block',
			empty: () => this.#empty(),
			onOpen: row =>
				row.parts ? this.#openRange(row) : (location.hash = numberAddress(row.number)),
			onSelection: () => this.#drawSummary(),
			onSelectAll: () => this.#selectAll(),
			onEnd: () => list.next && !this.#loading && !this.#failure && this.#loadMore(),
		});
		const search = searchField(
			'q',
			t('Number, range, subscriber, postal code, route'),
			list.q,
			{
				'@input': ({ target }) => (list.q = target.value),
				'@keydown': event => this.#onKey(event),
			},
		);
		this.#filter = filterBar(
			[
				search,
				choice('kind', t('Status'), statusOptions()),
				this.#labelField,
				foldedControls(),
			],
			values => this.#setFilter(values),
		);
		const exportButton = html`<button @click=${onClick(() => exportCsv())}>${t('Export')}</button>`;
		const counts =
			carriers.size > 0 &&
			html`<a class="button" href=${addressOf('counts', list.carrier ? { carrier: list.carrier } : {})}>${t('Counts by label')}</a>`;
		const reserve = ownOcn() && link('add?mode=quote', t('Reserve for a quote'));
		this.page = html`${pageHeading(title, [counts, exportButton, link('import', t('Import')), reserve, addButton()])}
			${this.#filter.form}${this.#exact}
			${lastEditBar()}<div id="orders"></div>
			<p class="tools under" id="sum" role="status"></p>
			${this.#grid.node}`;
		this.#input = this.#filter.form.elements.q;
		this.#sum = $('#sum', this.page);
		this.#orders = $('#orders', this.page);
		this.#choices = this.page.querySelectorAll('select');
		this.#showOrders();
		whenShown(() => {
			this.#draw();
			this.#grid.reveal();
			// A phone's keyboard would cover the list.
			const startsInList =
				list.at || list.selected.size || matchMedia('(pointer: coarse)').matches;
			(startsInList ? this.#grid.node : this.#input).focus({ preventScroll: true });
		});
	}

	// If numbers join into ranges, it takes more numbers to fill a page of rows.
	#loadMore() {
		const n = countOf(list.found);
		this.#load(n + (n > 10 * list.found.length ? api.PAGE_MAX : PAGE_ROWS));
	}

	#openRange(row) {
		for (const { number } of row.parts) {
			opened.add(number);
			if (list.selected.has(row.number)) list.selected.add(number);
		}
		list.found.splice(list.found.indexOf(row), 1, ...row.parts);
		sortRows();
		this.#draw();
	}

	#empty() {
		if (this.#loading) return t('Searching …');
		if (this.#failure?.suggestion)
			return html`${SHORT_RANGE} ${rangeOffer(this.#failure.suggestion, q => this.#correctFilter({ q }))}`;
		if (this.#failure) return this.#failure.message;
		if (changedFilters(NO_FILTER).length)
			return html`${t('No number matches.')}
				${list.query?.range && t('Numbers of a larger block are listed only if they are assigned.')}
				${plain(t('Show all'), () => this.#correctFilter(NO_FILTER))}`;
		return mayChange()
			? t('There are no numbers yet. Import a file, or add a number.')
			: t('There are no numbers yet');
	}

	// Returns whether all the wanted rows were loaded.
	async #load(wanted, isNew) {
		const own = (this.#loading = readRows(wanted, { isNew, onPage: () => this.#draw() }));
		this.#failure = null;
		this.#drawSummary();
		await own.catch(problem => own === this.#loading && (this.#failure = problem));
		if (own !== this.#loading) return false;
		this.#loading = null;
		this.#draw();
		return !this.#failure;
	}

	#setFilter(filter) {
		reset(filter);
		history.replaceState(null, '', listAddress());
		this.#load(PAGE_ROWS, true);
		this.#showOrders();
		this.#draw();
	}

	// For a button that disappears with the old filter, and would take the focus with it
	#correctFilter(filter) {
		this.#setFilter(filter);
		this.#input.focus();
	}

	async #showOrders() {
		const address = listAddress();
		this.#orders.replaceChildren();
		const found = await foundOrders().catch(problem => wrong(problem.message));
		if (address === listAddress()) this.#orders.replaceChildren(html`${found}`);
	}

	#draw() {
		if (!this.#input.isConnected) return;
		if (this.#input.value !== list.q) this.#input.value = list.q;
		for (const one of this.#choices) one.value = list[one.name];
		this.#usageHead.textContent = isBlockList() ? t('Utilization') : LABELS.assignee;
		this.#nameHead.textContent = list.label || nameHead();
		this.#labelField.hidden = !knownLabels().length && !list.label;
		$('select', this.#labelField).replaceChildren(
			...[...new Set(['', ...knownLabels(), list.label])].map(
				name => new Option(name || t('None'), name, false, name === list.label),
			),
		);
		this.#exact.replaceChildren(...conditions().map(one => this.#conditionButton(one)));
		this.#drawSummary();
		fitColumns(this.#grid.node);
		this.#grid.show();
	}

	// The column is no filter, so the list and its selection stay.
	#showLabel(event) {
		event.stopPropagation();
		list.label = event.target.value;
		this.#draw();
	}

	#conditionButton(condition) {
		const [name, value] = nameAndValue(condition);
		const values = { name: labelOf(name), value: html`<bdi>${value}</bdi>` };
		const where = conditions()
			.filter(one => one !== condition)
			.join('\n');
		return html`<span>${value ? t('{name}: exactly “{value}”', values) : t('{name}: not set', values)}
			${plain(t('Remove'), () => this.#correctFilter({ where }))}</span>`;
	}

	#select(rows) {
		list.selected = new Set(rows.map(row => row.number));
		this.#draw();
		this.#grid.node.focus();
	}

	async #selectAll() {
		if (await this.#load(Infinity, list.next === '')) this.#select(list.found);
	}

	#drawSummary() {
		const { selected, found, next, typed, assigned, sort } = list;
		if (selected.size)
			return this.#sum.replaceChildren(
				actions(),
				plain(t('Select none'), () => this.#select([])),
			);
		const n = countOf(found);
		const entries = countOf(found.filter(isEntry));
		const total = withEntries(
			next
				? t('The first {n} numbers and blocks', { n: figure(n - entries) })
				: plural(n - entries, '{n} number or block', '{n} numbers and blocks'),
			entries,
		);
		const incomplete =
			this.#failure &&
			!this.#failure.field &&
			html`<span class="wrong">${t('This list is incomplete.')} ${this.#failure.message}
			${plain(t('Try again'), () => refresh())}</span>`;
		this.#sum
			.replaceChildren(html`<span>${(n > 0 || !(this.#loading || this.#failure)) && total}</span>
				${!!next && assigned > 0 && html`<strong>${plural(assigned, '{n} assigned number in all', '{n} assigned numbers in all')}</strong>`}
				${!!(next && sort) && !this.#loading && !this.#failure && wrong(t('Not sorted: narrow the list to {n} numbers or fewer.', { n: figure(SORT_MAX) }))}
				${found.length > 0 && plain(t('Select all'), () => this.#selectAll())}
				${isBlockList() && found.length > 0 && plain(t('Export utilization'), onClick(exportUtilization))}
				${typed && numberLink(typed, t('Open {number}', { number: spell(typed) }))}
				<span class="hint">${this.#loading ? t('Loading …') : incomplete}</span>
				<span class="legend hint">${t('Gray: inherited')}</span>`);
	}

	#onKey(event) {
		if (event.key === 'Escape') this.#setFilter({ q: '' });
		if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
		event.preventDefault();
		this.#filter.flush(); // the rows of the previous search must not get the focus
		this.#grid.node.focus();
	}
}

// Start over with another filter.
const reset = filter =>
	Object.assign(list, filter, {
		at: 0,
		top: 0,
		selected: new Set(),
		found: [],
		next: '',
		query: null,
		typed: null,
	});

// ---- the selected rows

// In the registrar's order, a block before its numbers, however the list is sorted
const selectedRows = () =>
	list.found
		.filter(row => list.selected.has(row.number))
		.flatMap(partsOf)
		.sort((a, b) => (a.number < b.number ? -1 : 1));
const selectedNumbers = () => new Set(selectedRows().map(row => row.number));

// A carrier neither withdraws nor reinstates a block.
export const needsAuthority = ({ kind, status, number }) =>
	!!me.ocn && (kind === 'allocation' || (status === 'aging' && isBlock(number)));

// The numbers and the carrier for the port-out of some rows; nothing if they cannot leave together.
// Extensions follow their number, and entries stay.
function leaversIn(rows) {
	const mains = rows.filter(row => row.kind !== 'extension' && !isEntry(row));
	const from = mains[0]?.carrier?.ocn;
	if (
		portsOutside(from) &&
		mains.every(row => row.kind === 'assignment' && row.carrier?.ocn === from)
	)
		return [mains.map(row => row.number), from];
}

// How the rows were found: by a search for `text`, and by the exact conditions `where`, which then
// guard each change. A block never matches a guard.
function origin() {
	const where = Object.fromEntries(conditions().map(nameAndValue));
	// The authority could otherwise change a number that has been ported meanwhile.
	if (!me.ocn) where.ocn = list.carrier || ownOcn();
	return { text: list.query?.q, where: list.where && !isBlockList() ? where : undefined };
}

// A prefix routes other subscribers' numbers too. So it changes only if it is the one selected row,
// or in the list of blocks.
const withoutPrefixes = rows =>
	isBlockList() || rows.length === 1 ? rows : rows.filter(row => !isPrefix(row));

// The buttons for numbers that are in use, or for the rows of the list of blocks
function changeButtons(selected) {
	const rows = withoutPrefixes(selected);
	if (!rows.length)
		return html`<span>${t('To change several prefixes, choose the status “Blocks”.')}</span>`;
	const leavers = leaversIn(rows);
	const areAssigned = rows.every(row => row.status === 'assigned');
	const numbers = rows.map(row => row.number);
	return [
		button(t('Change'), 'change', () =>
			changeMany(rows, { ...origin(), selected, isBlocks: isBlockList() }),
		),
		areAssigned && button(t('Suspend'), 'change', () => askSuspend(rows, origin())),
		rows.some(hasOwnSuspension) &&
			button(t('Resume'), 'change', () => askResume(rows, origin())),
		me.ocn &&
			!registry.sole_carrier &&
			areAssigned &&
			button(t('Port codes'), 'port', () => goPort('out', numbers)),
		leavers && button(t('Port out'), 'port', () => askPortOut(...leavers)),
		!rows.some(needsAuthority) &&
			(isBlockList() || !rows.some(isPrefix)) &&
			button(
				t('Release'),
				'all',
				onClick(() => releaseMany(selected, origin())),
			),
	];
}

const button = (name, needs, act) =>
	html`<button data-write=${needs} @click=${act}>${name}</button>`;

function actions() {
	const selected = selectedRows();
	// A search also finds aging numbers, which can only be reinstated.
	const active = selected.filter(row => row.status !== 'aging');
	// A quote's numbers have their own buttons, unless other numbers are selected too.
	const { quoted = [], rows = [] } = Object.groupBy(active.length ? active : selected, row =>
		row.reserved_for ? 'quoted' : 'rows',
	);
	const isQuote = quoted.length > 0 && rows.every(isPrefix);
	let buttons;
	if (!active.length) {
		const reinstate = onClick(() => reinstateMany(withoutFollowers(rows), origin()));
		buttons = !rows.some(needsAuthority) && button(t('Reinstate'), 'change', reinstate);
	} else if (isQuote) {
		buttons = quoteButtons(quoted);
	} else if (rows.every(row => row.status === 'reserved')) {
		buttons = !me.ocn && button(t('End reservation'), 'all', () => unreserveMany(rows));
	} else {
		buttons = changeButtons(rows);
	}
	return html`<strong>${t('{count} selected', { count: countText(selected) })}</strong>
		${buttons}${!isQuote && html`<button @click=${onClick(() => exportCsv(selectedNumbers()))}>${t('Export')}</button>`}`;
}

const reinstateMany = (rows, { where }) =>
	askReinstate(rows, () =>
		bulk(
			rows,
			t('Reinstating'),
			done => t('{count} reinstated.', { count: countText(done) }),
			(numbers, action) =>
				sendGuarded('POST', 'numbers/reinstate', { numbers, where }, { action }),
			{ lanes: 1 },
		),
	);

const unreserveMany = rows =>
	ask(
		plural(rows.length, 'End {n} reservation?', 'End {n} reservations?'),
		html`<p>${t('In an open pool, carriers can allocate these numbers at once.')}</p>`,
		t('End reservation'),
		() =>
			bulk(
				rows,
				t('Ending reservations'),
				done => plural(done.length, '{n} reservation ended.', '{n} reservations ended.'),
				(numbers, action) =>
					api.change('PATCH', 'numbers', { numbers, reserved: null }, { action }),
			),
	);

// Say that the prefixes among the selected rows are left out.
function prefixNote(selected) {
	const n = selected.length - withoutPrefixes(selected).length;
	return (
		n > 0 &&
		html`<p><strong>${plural(n, 'The selected prefix stays as it is.', 'The {n} selected prefixes stay as they are.')}</strong></p>`
	);
}

// Say where to change the value that the `heirs` of splitPatch go on inheriting.
function heirNote(heirs) {
	const sources = [...new Set(heirs)].map(source => (source ? spell(source) : t('the defaults')));
	const shown = sources.slice(0, SOURCES_SHOWN).join(', ');
	return plural(
		heirs.length,
		'{n} number only inherits the value, from {sources}. To change it, change that.',
		'{n} numbers only inherit the value, from {sources}. To change it, change that.',
		{ sources: andMore(shown, Math.max(0, sources.length - SOURCES_SHOWN)) },
	);
}

// A search for a number that is not assigned finds its block, which is easily taken for the number.
function blockNote(block) {
	const { typed } = list;
	return html`${reachNote(block.number, block.carrier.ocn)}
		${typed && html`<p>${t('To change only {number}, open that number.', { number: numberLink(typed) })}</p>`}`;
}

// Ask for new values, and give them to the `rows`. If they are from the list, `selected` also has
// the prefixes that stay as they are, and `isBlocks` says whether it is the list of blocks.
export function changeMany(rows, { where, selected, isBlocks } = {}) {
	const title = t('Change {count}', { count: countText(rows) });
	const answered = new WeakMap(); // the edits by `values`, so that Apply does not ask again
	async function prepare(values) {
		const patch = bulkPatch(values);
		const { edits, leftOut, heirs } = splitPatch(rows, patch, {
			selected: new Set((selected ?? rows).map(row => row.number)),
			where,
		});
		// In the list of blocks, the source of a value changes along with its heirs.
		const note = heirs.length && !isBlocks ? heirNote(heirs) : '';
		if (!('assignee' in patch)) return { edits, leftOut, note, guard: where && (() => where) };
		const named = answered.get(values) ?? (await withSubscriberAnswers(edits, patch));
		answered.set(values, named);
		return named && { edits: named, leftOut, note, guard: guardOf(rows, where) };
	}
	function finish(outcome, { note }) {
		const count = countText(outcome.rows);
		return conclude(`${t('{count} changed.', { count })} ${note}`.trim(), outcome);
	}
	const isOnePrefix = rows.length === 1 && isPrefix(rows[0]);
	const notes = selected && (isOnePrefix ? blockNote(rows[0]) : prefixNote(selected));
	askBulkChange(title, [notes, bulkFields(rows)], prepare, finish);
}

export const release = (numbers, query, action, where) =>
	sendGuarded(
		'POST',
		'numbers/release',
		{ numbers, where },
		{ query: { ...query, force: true }, action },
	);

// What the withdrawal of these blocks would override; nothing if the user stops the check
async function objectionsTo(blocks) {
	const check = some =>
		release(
			some.map(item => item.number),
			{ dry_run: true },
		);
	const items = blocks.map(({ number }) => ({ number }));
	const { isComplete, answers } = await inBatches(t('Checking'), items, check, { lanes: 1 });
	return isComplete && answers.flatMap(objectionsIn);
}

// What follows the release of some Numbers. If the registrar would refuse one of them, the
// result of the release says so.
async function agingOf(rows) {
	const some = rows.slice(0, registry.limits.numbers_max).map(row => row.number);
	const dryRun = await release(some, { dry_run: true }).catch(problem => {
		if (problem instanceof api.Outage) throw problem;
	});
	return dryRun && agingNote(dryRun, { isPart: some.length < rows.length });
}

async function releaseMany(selected, { text, where }) {
	const rows = withoutFollowers(withoutPrefixes(selected));
	const subscribers = !isBlockList() && subscriberList(rows, text);
	const blocks = rows.filter(row => row.kind === 'allocation');
	const objections = await objectionsTo(blocks);
	if (!objections) return;
	const numbers = rows.filter(row => !isEntry(row));
	const entries = rows.length - numbers.length;
	const n = numbers.length || entries;
	const aging = numbers.length > 0 && (await agingOf(numbers));
	const leavers = leaversIn(rows);
	const guard = guardOf(rows, where);
	const again = field({
		label: t('Type {n} to confirm', { n }),
		name: 'again',
		autofocus: true,
		inputmode: 'numeric',
	});
	ask(
		t('Release {count}?', { count: countText(rows) }),
		html`${objectionList(objections)}<p>${
			blocks.length > 0 &&
			html`<strong>${plural(blocks.length, 'You selected {n} whole block.', 'You selected {n} whole blocks.')}</strong>
			${t('Assigned numbers stay unless you selected them too.')}`
		}
			${numbers.length > 0 && [t('Calls to released numbers end.'), ' ', aging]}</p>
			${entries > 0 && html`<p>${plural(entries, 'The selected entry is deleted at once.', 'The {n} selected entries are deleted at once.')}</p>`}
			${prefixNote(selected)}${leavers && portOutNote(...leavers)}${subscribers.node}${again}`,
		goAhead(t('Release'), objections),
		values => {
			subscribers.check?.(values);
			if (values.again.replace(/\D/g, '') !== String(n))
				throw new Problem(t('Type {n} to confirm the release.', { n }), 'again');
			// A block is released after what is in it.
			return bulk(
				rows.toReversed(),
				t('Releasing'),
				done => t('{count} released.', { count: countText(done) }),
				(some, action, row) => release(some, null, action, guard(row)),
				{ lanes: 1, keyOf: row => JSON.stringify(guard(row)) },
			);
		},
		'danger',
	);
}

// Save the registrar's CSV of the current filter, or only the lines of the `selected` numbers.
async function exportCsv(selected) {
	if (list.kind === 'aging') throw new Problem(t('Aging numbers cannot be exported.'));
	// A block of one number has `block_first` and `block_last` in place of `number`.
	function numberOf(line, head) {
		const cells = line.replace(/"[^"]*"/g, '').split(',');
		return (cells[0] || `${cells[head.split(',').indexOf('block_first')]}*`).replace("'", '');
	}
	const keep = (line, head) => !selected || selected.has(numberOf(line, head));
	const { pieces, n, skipped, defaults } = await api.getCsv('numbers', await parameters(), keep);
	saveFile('numbers.csv', pieces);
	const saved = plural(n, '{n} line saved in numbers.csv.', '{n} lines saved in numbers.csv.');
	const omitted = t(
		'Default routes and routing numbers are not in the file, nor are entries outside their carrier’s blocks.',
	);
	const hasQuotes = list.found.some(row => row.reserved_for);
	const quotes = t('Numbers that are reserved for a quote are not in the file.');
	toast([saved, defaults && omitted, hasQuotes && quotes].filter(Boolean).join(' '));
	if (skipped)
		ask(
			t('CSV cannot hold every record'),
			html`<p>${plural(skipped, 'The numbers in this list have {n} DNS record for which CSV has no column. It is not in numbers.csv.', 'The numbers in this list have {n} DNS records for which CSV has no column. They are not in numbers.csv.')}</p>
				<p hidden=${!!me.ocn}>${t('A zone file has all public records: {command}', { command: 'e164ctl export --format zone' })}</p>`,
		);
}

// Save the report of utilization for the blocks in the list.
async function exportUtilization() {
	const query = await parameters();
	const isSearch = query.q || query.range || list.where;
	const found = isSearch && new Set((await api.getAll('numbers', query)).map(one => one.number));
	const numberOf = (line, head) => line.split(',')[head.split(',').indexOf('number')];
	const { pieces, n } = await api.getCsv(
		'reports/utilization',
		{ by: 'block', carrier: list.carrier },
		(line, head) => !found || found.has(numberOf(line, head).replace("'", '')),
	);
	saveFile('utilization.csv', pieces);
	toast(plural(n, '{n} block saved in utilization.csv.', '{n} blocks saved in utilization.csv.'));
}
