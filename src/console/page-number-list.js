// The list of the carrier's numbers and blocks, and what can be done with many of them at once.
// The registrar searches and filters; the page loads more rows as they scroll into sight.
import * as api from './api.js';
import { Problem } from './api.js';
import { inBatches } from './batch.js';
import { failures, numberLink, state } from './components.js';
import {
	$,
	ask,
	count,
	day,
	field,
	figure,
	html,
	pressing,
	refresh,
	saveFile,
	say,
	whenShown,
} from './dom.js';
import { readHistory } from './events.js';
import { LABELS, patchOf } from './fields.js';
import { Grid } from './grid.js';
import {
	follows,
	isBlock,
	numberAddress,
	parseNumber,
	sizeOf,
	spell,
	spellRange,
	tel,
} from './number-format.js';
import { goPort } from './page-ports.js';
import { agingDays, carrierName, me } from './session.js';

const FILTERS = {
	all: ['All', {}],
	block: ['Blocks', { only: 'blocks' }],
	own: ['Own route', { only: 'own-route' }],
	ported: ['Ported in', { only: 'ported' }],
	locked: ['Locked', { only: 'locked' }],
	aging: ['Aging', { status: 'aging' }],
};
const PAGE_ROWS = 250;
const TYPING_MS = 150;
const SETTLE_MS = 300; // of scrolling

// It is kept while one looks at a number. `next` is the cursor after the rows in `found`.
const list = { q: '', kind: 'all', at: 0, top: 0, selected: new Set(), found: [], next: null };

// The position of a number in what was found last, and the numbers before and after it
export function neighbors(number) {
	const { found, next } = list;
	const at = found.findIndex(row => row.number === number);
	if (at < 0) return null;
	list.at = at;
	const total = figure(found.length) + (next ? '+' : '');
	return { at, total, before: found[at - 1]?.number, after: found[at + 1]?.number };
}

// The address of the list with its filter
export function listAddress() {
	const query = new URLSearchParams({
		...(list.q && { q: list.q }),
		...(list.kind !== 'all' && { kind: list.kind }),
	});
	return `#/numbers${query.size ? '?' : ''}${query}`;
}

const isDigits = text => /^[\s()+.-]*\d[\d\s()+.-]*$/.test(text);

// ---- ranges: a row with `parts` stands for a block and its equal neighbors

const opened = new Set(); // numbers and blocks that are shown one by one
const partsOf = row => row.parts ?? [row];
const valuesOf = ({ number, formatted, uri, has_pin, ...values }) => JSON.stringify(values);

function joined(rows) {
	const runs = [];
	for (const row of rows) {
		const last = runs.at(-1)?.at(-1);
		if (last && follows(row.number, last.number) && valuesOf(row) === valuesOf(last))
			runs.at(-1).push(row);
		else runs.push([row]);
	}
	const isRange = run =>
		run.length > 1 &&
		run.some(row => isBlock(row.number)) &&
		!run.some(row => opened.has(row.number));
	return runs.flatMap(run => (isRange(run) ? { ...run[0], uri: null, parts: run } : run));
}

// The filter as parameters of /v1/numbers
function parameters() {
	const q = isDigits(list.q)
		? list.q.replace(/\D/g, '').replace(/^0+(?=\d{7})/, '')
		: list.q.trim();
	return { q, status: 'assigned', ...FILTERS[list.kind][1] };
}

let search = 0; // only the latest search may fill the list

// Read rows until the list has so many. A page of a search may be short or empty.
async function readRows(wanted, { isNew, onPage } = {}) {
	const own = ++search;
	const query = parameters();
	let [rows, cursor] = isNew ? [[], ''] : [list.found, list.next];
	while (cursor !== null && rows.length < wanted) {
		const limit = Math.min(api.PAGE_MAX, Math.max(PAGE_ROWS, wanted - rows.length));
		const { items, next = null } = await api.get('numbers', { ...query, limit, cursor });
		const isEmpty = !rows.length && !items.length && !next;
		const typed = isEmpty && isDigits(list.q) && (await parseNumber(list.q).catch(() => {}));
		if (own !== search) return;
		rows.push(...joined(items));
		Object.assign(list, { typed, found: rows, next: (cursor = next) });
		onPage?.();
	}
}

const inherits = (row, name) => row.inherited?.includes(name);

function stateOf({
	number,
	parts,
	aging_until: until,
	locks,
	ported,
	block,
	donor = block?.carrier,
}) {
	if (until) return state('aging', `Aging until ${day(until)}`);
	if (locks?.all || locks?.port) return state('locked', locks.all ? 'Frozen' : 'Locked');
	if (parts) return `Range in ${figure(parts.length)} parts`;
	if (isBlock(number)) return sizeOf(number) ? `Block of ${figure(sizeOf(number))}` : 'Block';
	return ported && (donor ? html`From <bdi>${carrierName(donor.ocn)}</bdi>` : 'Ported in');
}

const ownBlock = ({ block }) => block?.carrier?.ocn === me.ocn && block.number;

// Lists have no dates. So the latest event is read for each row that stays in sight.
function changedCell(row) {
	const cell = html`<span role="gridcell" class="when"></span>`.firstElementChild;
	const show = () =>
		(row.latest ??= readHistory(row.number, 1).catch(() => [])).then(
			([event]) => (cell.textContent = event ? day(event.time) : ''),
		);
	if (row.latest) show();
	else setTimeout(() => cell.checkVisibility() && show(), SETTLE_MS);
	return cell;
}

function cellsOf(row) {
	const { number, uri, properties: { cnam, location, route } = {} } = row;
	const target = uri ?? route ?? (row.aging_until ? '' : 'No route');
	const name = cnam ?? (isBlock(number) ? location : '');
	const title = row.parts
		? html`<span class="tel" dir="ltr">${spellRange(number, row.parts.at(-1).number)}</span>`
		: html`<a tabindex="-1" href=${numberAddress(number)}>${tel(number, ownBlock(row))}</a>`;
	return html`<span role="gridcell">${title}</span>
		<span role="gridcell">
			<bdi class=${(!cnam || inherits(row, 'cnam')) && 'shared'} title=${name}>${name}</bdi></span>
		<span role="gridcell" class=${route && !inherits(row, 'route') ? 'route' : 'route shared'}
			title=${target}>${target}</span>
		<span role="gridcell">${stateOf(row)}</span>
		${changedCell(row)}`;
}

export async function numberList(query) {
	const q = query.get('q') ?? '';
	const kind = Object.hasOwn(FILTERS, query.get('kind')) ? query.get('kind') : 'all';
	if (q !== list.q || kind !== list.kind) reset({ q, kind });
	// Read again as far as the current row and the selected ones.
	const last = list.found.findLastIndex(row => list.selected.has(row.number));
	const before = selectedNumbers();
	await readRows(Math.max(list.at, last) + PAGE_ROWS, { isNew: true });
	const kept = list.found.filter(row => partsOf(row).every(part => before.has(part.number)));
	list.selected = new Set(kept.map(row => row.number));
	let loading = null; // the promise of the latest load
	let failure = null;
	let typing;

	const plain = (name, act) => html`<button class="plain" @click=${act}>${name}</button>`;
	const grid = new Grid(list, {
		label: 'Our numbers',
		heads: ['Number', LABELS.cnam, LABELS.route, 'State', 'Changed'],
		cellsOf,
		classOf: row => isBlock(row.number) && 'block',
		empty,
		onOpen: row => (row.parts ? openRange(row) : (location.hash = numberAddress(row.number))),
		onSelection: summary,
		onSelectAll: selectAll,
		onEnd: () => list.next && !loading && !failure && load(list.found.length + PAGE_ROWS),
	});

	function openRange(row) {
		for (const { number } of row.parts) {
			opened.add(number);
			if (list.selected.has(row.number)) list.selected.add(number);
		}
		list.found.splice(list.found.indexOf(row), 1, ...row.parts);
		draw();
	}

	function empty() {
		const number = list.typed;
		if (loading) return 'Searching …';
		// A number of a block has no row until it has a value of its own.
		if (number)
			return html`This number has no row of its own. It may be in one of your blocks, or another
				carrier may hold it. ${numberLink(number, `Open ${spell(number)}`)}`;
		if (list.q || list.kind !== 'all')
			return html`No number matches. ${plain('Show all', () => set({ q: '', kind: 'all' }))}`;
		return html`Your carrier has no numbers yet. <a href="#/allocate">Allocate numbers</a> or
			<a href="#/port-in">port some in</a>.`;
	}

	// Returns whether all that was wanted is there.
	async function load(wanted, isNew) {
		const own = (loading = readRows(wanted, { isNew, onPage: draw }));
		failure = null;
		summary();
		await own.catch(problem => own === loading && (failure = problem));
		if (own !== loading) return false;
		loading = null;
		draw();
		return !failure;
	}

	function set(filter) {
		typing = clearTimeout(typing);
		reset(filter);
		history.replaceState(null, '', listAddress());
		load(PAGE_ROWS, true);
		draw();
	}

	function draw() {
		if (!input.isConnected) return;
		if (input.value !== list.q) input.value = list.q;
		for (const button of kinds.children) button.ariaPressed = button.value === list.kind;
		summary();
		grid.show();
	}

	function select(rows) {
		list.selected = new Set(rows.map(row => row.number));
		draw();
		grid.node.focus();
	}

	async function selectAll() {
		if (await load(Infinity, list.next === '')) select(list.found);
	}

	function summary() {
		const { selected, found, next } = list;
		if (selected.size)
			return sum.replaceChildren(
				actions(),
				plain('Select none', () => select([])),
			);
		const total = count(found.flatMap(partsOf).length, 'number or block', 'numbers and blocks');
		const incomplete =
			failure &&
			html`<span class="wrong">This list is incomplete. ${failure.message}
			${plain('Try again', () => refresh())}</span>`;
		sum.replaceChildren(html`<span>${next && 'The first '}${total}</span>
				${found.length > 0 && plain('Select all', selectAll)}
				<span class="hint">${loading ? 'Loading …' : incomplete}</span>
				<span class="legend hint">Grey: inherited from the block</span>`);
	}

	function onInput() {
		list.q = input.value;
		clearTimeout(typing);
		typing = setTimeout(() => input.isConnected && set({}), TYPING_MS);
	}

	function onKey(event) {
		if (event.key === 'Escape') set({ q: '' });
		if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
		event.preventDefault();
		if (typing) set({}); // the rows of the previous search must not get the focus
		grid.node.focus();
	}

	const kindButton = ([value, [name]]) =>
		html`<button value=${value} @click=${() => set({ kind: value })}>${name}</button>`;
	const page = html`<div class="tools">
			<h1>Our numbers</h1>
			<input id="q" name="q" type="search" aria-label="Find by number or name" data-find
				placeholder="Number or name" autocomplete="off" @input=${onInput} @keydown=${onKey}>
			<div class="kinds" role="group" aria-label="Show">
				${Object.entries(FILTERS).map(kindButton)}</div>
			<span class="right"><a class="button" href="#/import">Import</a>
				<button @click=${pressing(() => exportCsv())}>Export</button></span>
		</div>
		<p class="tools under" id="sum" role="status"></p>
		${grid.node}`;
	const [input, kinds, sum] = ['#q', '.kinds', '#sum'].map(selector => $(selector, page));
	whenShown(() => {
		draw();
		grid.reveal();
		(list.at ? grid.node : input).focus({ preventScroll: true });
	});
	return page;
}

// Start over with another filter.
const reset = filter =>
	Object.assign(list, filter, { at: 0, top: 0, selected: new Set(), found: [], next: '' });

// ---- the selected rows

const selectedRows = () => list.found.filter(row => list.selected.has(row.number)).flatMap(partsOf);
const selectedNumbers = () => new Set(selectedRows().map(row => row.number));

const actions = () => html`<strong>${count(selectedRows().length, 'number')} selected</strong>
	<button data-write @click=${() => changeMany(selectedRows())}>Change</button>
	<button data-write="all" @click=${() => goPort('out', selectedNumbers())}>Port codes</button>
	<button data-write="all" @click=${() => releaseMany(selectedRows())}>Release</button>
	<button @click=${pressing(() => exportCsv(selectedNumbers()))}>Export</button>`;

// Send one request for each batch of the rows, and report the result.
async function bulk(rows, title, verb, request, options) {
	const items = rows.map(({ number }) => ({ number }));
	const act = some => request(some.map(item => item.number));
	const { done, failed } = await inBatches(title, items, act, options);
	refresh(`${count(done.length, 'number')} ${verb}.`);
	return failures(`${figure(done.length)} ${verb}, ${figure(failed.length)} not`, failed);
}

// Ask for a value, and give it to many numbers.
export function changeMany(rows) {
	const title = `Change ${count(rows.length, 'number')}`;
	const options = ['route', 'cnam', 'lrn', 'otc', 'assignee', 'zip'].map(name => [
		name,
		LABELS[name],
	]);
	const hint =
		'Leave it empty to use the value of the block. ' +
		'A route may have the number that is called: sip:{number}@pbx.example';
	ask(
		title,
		[
			field({ label: 'What', name: 'what', options }),
			field({ label: 'New value', name: 'value', hint, dir: 'auto' }),
		],
		title,
		async ({ what, value }) => {
			if (what === 'route' && !value.trim() && !rows.every(ownBlock))
				throw new Problem('Write a route. Not all of them get one from a block.', 'value');
			const request = (numbers, options) =>
				api.change(
					'PATCH',
					'numbers',
					{ numbers, set: patchOf({ [what]: value.trim() }) },
					options,
				);
			// A wrong value is refused once, not at every number.
			try {
				await request([rows[0].number], { query: { dry_run: true } });
			} catch (problem) {
				if (problem.field || problem.status === 422)
					throw new Problem(problem.message, 'value');
			}
			return bulk(rows, 'Changing', 'changed', request);
		},
	);
}

// The end of a question before a release
export const agingNote = days =>
	days > 0
		? `An aging period of ${count(days, 'day')} follows. Until it ends, you can reinstate what you release.`
		: 'There is no aging period here: others can allocate at once what you release.';

function releaseMany(rows) {
	const days = rows.reduce((min, { number }) => Math.min(min, agingDays(number)), Infinity);
	const blocks = rows.filter(row => isBlock(row.number)).length;
	const again = field({
		label: `Type ${rows.length} to confirm`,
		name: 'again',
		inputmode: 'numeric',
	});
	ask(
		`Release ${count(rows.length, 'number')}?`,
		html`<p>${blocks > 0 && html`<strong>You selected ${count(blocks, 'whole block')}.</strong>`}
			Calls to them end. ${agingNote(days)}</p>${again}`,
		'Release',
		values => {
			if (values.again.replace(/\D/g, '') !== String(rows.length))
				throw new Problem(
					`You selected ${count(rows.length, 'number')}. Type ${rows.length}.`,
					'again',
				);
			const request = numbers =>
				api.change('POST', 'numbers/release', { numbers, force: true });
			// A block is released after what is in it.
			return bulk(rows.toReversed(), 'Releasing', 'released', request, { lanes: 1 });
		},
		'danger',
	);
}

// Save the registrar's CSV of the current filter, or only the lines of the `selected` numbers.
async function exportCsv(selected) {
	if (list.kind === 'aging') throw new Problem('Aging numbers cannot be exported.');
	const [head, ...lines] = (await api.getCsv('numbers', parameters())).split(
		/(?<=\n)(?='?\+?\d+\*?,)/,
	);
	const wanted = lines.filter(line => !selected || selected.has(`+${/[\d*]+/.exec(line)}`));
	saveFile('numbers.csv', head + wanted.join(''));
	say(`${count(wanted.length, 'line')} saved in numbers.csv.`);
}
