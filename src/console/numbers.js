// The list of the carrier's numbers and blocks, and what can be done with many of them at once.
import { writeCsv } from './csv.js';
import {
	$,
	ask,
	count,
	day,
	field,
	figure,
	html,
	refresh,
	saveFile,
	say,
	whenShown,
} from './dom.js';
import { GRID_MAX, Grid } from './grid.js';
import * as holdings from './holdings.js';
import * as orders from './orders.js';
import { failures, numberLink, state } from './parts.js';
import { goPort } from './ports.js';
import * as registry from './registry.js';
import { Refusal, isBlock } from './registry.js';
import { callRule, routeOf } from './route.js';
import { inSteps } from './steps.js';
import { digits, lengths, sizeOf, spell, tel } from './tel.js';
import { KINDS, changesOf } from './values.js';

const FILTERS = {
	all: ['All', () => true],
	block: ['Blocks', row => isBlock(row.n)],
	own: ['Own route', row => !isBlock(row.n) && row.hasOwnRoute],
	ported: ['Ported in', row => row.from],
	locked: ['Locked', row => row.isLocked || row.isFrozen],
	aging: ['Aging', row => row.aging],
};

// It is kept while one looks at a number.
const list = { q: '', kind: 'all', isByChange: false, at: 0, top: 0, chosen: new Set(), found: [] };

// The numbers before and after one in what was found last
export function near(n) {
	const at = list.found.findIndex(row => row.n === n);
	if (at < 0) return null;
	list.at = at;
	return {
		at,
		of: list.found.length,
		before: list.found[at - 1]?.n,
		after: list.found[at + 1]?.n,
	};
}

const isDigits = text => /^[\s()+.-]*\d[\d\s()+.-]*$/.test(text);

// Make the test whether a row fits what was typed: digits of its number, or a part of its name.
function finder(text) {
	if (!text) return () => true;
	if (isDigits(text)) {
		const part = text.replace(/\D/g, '');
		const whole = digits(text);
		return ({ n }) => n.includes(part) || n === whole;
	}
	const words = new RegExp(text.replace(/[^\w\s]/g, '\\$&'), 'i');
	return row => words.test(row.cnam) || (isBlock(row.n) && words.test(row.location));
}

function stateOf(row) {
	if (row.aging) return state('aging', `Rests until ${day(row.aging)}`);
	if (row.isFrozen || row.isLocked) return state('locked', row.isFrozen ? 'Frozen' : 'Locked');
	if (isBlock(row.n)) return sizeOf(row.n) ? `Block of ${figure(sizeOf(row.n))}` : 'Block';
	return row.from && html`From <bdi>${registry.nameOfCarrier(row.from)}</bdi>`;
}

const ownValue = (row, name) => (row[name] === row.block?.[name] ? '' : row[name]);

function cellsOf(row) {
	const route = routeOf(callRule(row.rules), row.n) || (row.aging || row.lrn ? '' : 'No route');
	const name = row.cnam || (isBlock(row.n) ? row.location : '');
	return html`<span role="gridcell">
			<a tabindex="-1" href=${'#/numbers/' + row.n}>${tel(row.n, row.block?.n)}</a></span>
		<span role="gridcell">
			<bdi class=${!ownValue(row, 'cnam') && 'shared'} title=${name}>${name}</bdi></span>
		<span role="gridcell" class=${row.hasOwnRoute ? 'route' : 'route shared'} title=${route}>
			${route}</span>
		<span role="gridcell">${stateOf(row)}</span>
		<span role="gridcell" class="when">${row.changed > 0 && day(row.changed)}</span>`;
}

export async function numbers(query) {
	let reading;
	let isWhole = false;
	let pending = 'Reading the rest …'; // what the list still lacks
	let soon = 0;
	await new Promise((resolve, reject) => {
		reading = holdings.update(resolve).then(() => (isWhole = true));
		reading.then(resolve, reject);
	});
	list.q = query.get('q') ?? '';
	list.kind = Object.hasOwn(FILTERS, query.get('kind')) ? query.get('kind') : 'all';

	const plain = (name, act) => html`<button class="plain" @click=${act}>${name}</button>`;
	const sorter = (name, isByChange) =>
		html`<button tabindex="-1" @click=${() => set({ isByChange })}>${name}</button>`;
	const grid = new Grid(list, {
		label: 'Our numbers',
		heads: [
			sorter('Number', false),
			'Caller name',
			'Calls go to',
			'State',
			sorter('Changed', true),
		],
		cellsOf,
		classOf: row => isBlock(row.n) && 'block',
		empty: () =>
			pending ||
			unlisted() ||
			(holdings.rows.length
				? html`No number fits. ${plain('Show all', () => set({ q: '', kind: 'all' }))}`
				: html`Your carrier has no numbers yet. <a href="#/get">Get numbers</a> or
					<a href="#/port-in">port some in</a>.`),
		onOpen: row => (location.hash = '#/numbers/' + row.n),
		onChoice: summary,
	});
	grid.node.addEventListener('keydown', ({ key, ctrlKey, metaKey }) => {
		if (key === 's' && !ctrlKey && !metaKey) set({ isByChange: !list.isByChange });
	});

	function set(wanted) {
		Object.assign(list, wanted, { at: 0, top: 0 });
		history.replaceState(null, '', listAddress());
		filter();
	}

	function filter() {
		if (!input.isConnected) return;
		const [fits, isOfKind] = [finder(list.q.trim()), FILTERS[list.kind][1]];
		list.found = holdings.rows.filter(row => fits(row) && isOfKind(row));
		if (list.isByChange) list.found.sort((a, b) => b.changed - a.changed);
		if (input.value !== list.q) input.value = list.q;
		for (const button of kinds.children) button.ariaPressed = button.value === list.kind;
		const [, byNumber, , , , byChange] = grid.node.querySelectorAll('[role=columnheader]');
		byNumber.ariaSort = list.isByChange ? 'none' : 'ascending';
		byChange.ariaSort = list.isByChange ? 'descending' : 'none';
		$('.right button').disabled = !isWhole;
		summary();
		grid.show();
	}

	function choose(rows) {
		list.chosen = new Set(rows.map(row => row.n));
		summary();
		grid.show();
		grid.node.focus();
	}

	function summary() {
		const { chosen, found } = list;
		if (chosen.size && isWhole)
			return sum.replaceChildren(
				actions(),
				plain('Choose none', () => choose([])),
			);
		const all = count(holdings.rows.length, 'number or block', 'numbers and blocks');
		const part = found.length < holdings.rows.length && `${figure(found.length)} of `;
		const cut = found.length > GRID_MAX && `The list shows the first ${figure(GRID_MAX)}.`;
		sum.replaceChildren(html`<span>${part}${all}</span>
				${isWhole && found.length > 0 && plain('Choose all', () => choose(found))}
				<span class="hint">${pending || cut}</span>
				<span class="legend hint">Grey: comes from the block</span>`);
	}

	function onInput() {
		list.q = input.value;
		cancelAnimationFrame(soon); // a fast typist waits for the last letter only
		soon = requestAnimationFrame(() => input.isConnected && set({}));
	}

	function onKey(event) {
		if (event.key === 'Escape') set({ q: '' });
		if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
		event.preventDefault();
		grid.node.focus();
	}

	async function readRemaining() {
		try {
			await reading;
			for (const n of list.chosen) if (!holdings.rowOf(n)?.ocn) list.chosen.delete(n);
			pending = 'Reading the days of changes …';
			filter();
			await holdings.updateDates();
			pending = '';
		} catch (refusal) {
			pending = html`<span class="wrong">This list is not whole. ${refusal.message}
				${plain('Try again', () => refresh())}</span>`.firstElementChild;
		}
		filter();
	}

	const kind = ([value, [name]]) =>
		html`<button value=${value} @click=${() => set({ kind: value })}>${name}</button>`;
	const page = html`<div class="tools">
			<h1>Our numbers</h1>
			<input id="q" name="q" type="search" aria-label="Find by number or name" data-find
				placeholder="Number or name" autocomplete="off" @input=${onInput} @keydown=${onKey}>
			<div class="kinds" role="group" aria-label="Show">
				${Object.entries(FILTERS).map(kind)}</div>
			<span class="right"><a class="button" href="#/import">Import</a>
				<button @click=${() => save(list.found)}>Export</button></span>
		</div>
		<p class="tools under" id="sum" role="status"></p>
		${grid.node}`;
	const [input, kinds, sum] = ['#q', '.kinds', '#sum'].map(selector => $(selector, page));
	whenShown(() => {
		filter();
		grid.reveal();
		(list.at ? grid.node : input).focus({ preventScroll: true });
		readRemaining();
	});
	return page;
}

// The address of the list with its filter
export function listAddress() {
	const query = new URLSearchParams({
		...(list.q && { q: list.q }),
		...(list.kind !== 'all' && { kind: list.kind }),
	});
	return `#/numbers${query.size ? '?' : ''}${query}`;
}

// A number of a block has no row until it has a value of its own. Offer its page all the same.
function unlisted() {
	const n = digits(list.q);
	const [min, max] = lengths(n);
	const isNumber = isDigits(list.q) && n.length >= min && n.length <= max;
	return (
		isNumber &&
		html`This number has no row of its own. It may be in one of your blocks, or another
			carrier may have it. ${numberLink(n, `Open ${spell(n)}`)}`
	);
}

// ---- the chosen rows

function actions() {
	const rows = () => holdings.rows.filter(row => list.chosen.has(row.n));
	return html`<strong>${count(list.chosen.size, 'number')} chosen</strong>
		<button data-write @click=${() => changeMany(rows())}>Change</button>
		<button data-write="all" @click=${() => goPort('out', [...list.chosen])}>Port codes</button>
		<button data-write="all" @click=${() => releaseMany(rows())}>Release</button>
		<button @click=${() => save(rows())}>Export</button>`;
}

function report({ done, failed }, verb) {
	refresh(`${count(done.length, 'number')} ${verb}.`);
	return failures(`${figure(done.length)} ${verb}, ${figure(failed.length)} not`, failed);
}

// Ask for a value, and give it to many numbers: [{ n, rules, block }]
export function changeMany(rows) {
	const title = `Change ${count(rows.length, 'number')}`;
	const options = ['route', 'cnam', 'lrn', 'otc', 'subscriber', 'zip'].map(name => [
		name,
		KINDS[name].label,
	]);
	const hint =
		'Leave it empty to use what the block says. ' +
		'A route may have the number that is called: sip:{number}@pbx.example';
	ask(
		title,
		[
			field({ label: 'What', name: 'what', options }),
			field({ label: 'New value', name: 'value', hint, dir: 'auto' }),
		],
		title,
		async ({ what, value }) => {
			if (what === 'route' && !value.trim() && rows.some(row => !callRule(row.block?.rules)))
				throw new Refusal('Write a route. Not all of them get one from a block.', 'value');
			const changes = row => changesOf(row, { [what]: value.trim() });
			try {
				changes(rows[0]);
			} catch (refusal) {
				throw new Refusal(refusal.message, 'value');
			}
			const items = rows.map(({ n, rules }) => ({ n, rules }));
			return report(
				await inSteps('Changing', items, some => registry.send(some.flatMap(changes))),
				'changed',
			);
		},
	);
}

// The end of a question before a release
export const agingNote = days =>
	days > 0
		? `A rest of ${count(days, 'day')} follows. Until its end you can take this back.`
		: 'There is no rest here: others can take at once what you release.';

function releaseMany(rows) {
	const days = rows.reduce((min, { n }) => Math.min(min, registry.agingDays(n)), Infinity);
	const blocks = rows.filter(row => isBlock(row.n)).length;
	const again = field({
		label: `Type ${rows.length} to confirm`,
		name: 'again',
		inputmode: 'numeric',
	});
	ask(
		`Release ${count(rows.length, 'number')}?`,
		html`<p>${blocks > 0 && html`<strong>You chose ${count(blocks, 'whole block')}.</strong>`}
			Calls to them end. ${agingNote(days)}</p>${again}`,
		'Release',
		async values => {
			if (values.again.replace(/\D/g, '') !== String(rows.length))
				throw new Refusal(
					`You chose ${count(rows.length, 'number')}. Type ${rows.length}.`,
					'again',
				);
			const items = rows.map(({ n }) => ({ n })).reverse(); // a block after what is in it
			const release = some =>
				orders.release(
					some.map(one => one.n),
					registry.me.ocn,
				);
			return report(await inSteps('Releasing', items, release, { lanes: 1 }), 'released');
		},
		'danger',
	);
}

// Write the rows' own values in the columns that the import reads, and e164ctl's too.
function save(rows) {
	function route(row) {
		const rule = row.hasOwnRoute && callRule(row.rules);
		if (!rule || !/\+sip/i.test(rule[3])) return '';
		return isBlock(row.n) ? rule[4] : routeOf(rule, row.n);
	}
	const names = ['lrn', 'cnam', 'otc'];
	const lines = rows
		.filter(row => row.ocn)
		.map(row => [row.n, row.ocn, route(row), ...names.map(name => ownValue(row, name))]);
	saveFile('numbers.csv', writeCsv([['number', 'ocn', 'naptr_sip', ...names], ...lines]));
	say(
		`${count(lines.length, 'line')} saved in numbers.csv.` +
			(lines.length < rows.length ? ' Aging numbers are left out.' : ''),
	);
}
