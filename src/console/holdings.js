// The numbers and blocks of the carrier that is signed in. The first reading is a transfer of the
// whole list; later ones fetch the differences.
import { eventsAfter, isMove } from './events.js';
import * as registry from './registry.js';
import { isBlock, prefixOf } from './registry.js';
import { callRule } from './route.js';

// A row has what the number answers, so also what comes from its block.
class Row {
	ocn = '';
	cnam = '';
	lrn = '';
	otc = '';
	location = '';
	rules = [];
	isLocked = false;
	isFrozen = false;
	aging = ''; // until this day
	block = undefined; // the row of the innermost block around it
	changed = 0; // time of its last event
	from = ''; // the carrier from which it was ported in
	constructor(n) {
		this.n = n;
	}
	get hasOwnRoute() {
		const rule = callRule(this.rules);
		return !!rule && rule[4] !== callRule(this.block?.rules)?.[4];
	}
	apply({ type, data }, isAdded) {
		if (type === 'NAPTR')
			this.rules = isAdded
				? this.rules.concat([data])
				: this.rules.filter(rule => rule.join() !== data.join());
		if (type !== 'TXT') return;
		const [text] = data[0];
		if (text === 'lock=port') this.isLocked = isAdded;
		if (text === 'lock=all') this.isFrozen = isAdded;
		for (const name of ATTRIBUTES)
			if (text[name.length] === '=' && text.startsWith(name))
				this[name] = isAdded ? text.slice(name.length + 1) : '';
	}
}
const ATTRIBUTES = ['ocn', 'cnam', 'lrn', 'otc', 'location'];

export let rows = []; // in the order of their numbers
let byNumber = new Map();
let serial; // of the zone that the rows show
let slot = 0; // the rows know the events up to this one

export const rowOf = n => byNumber.get(n);

function need(n) {
	let row = byNumber.get(n);
	if (row) return row;
	byNumber.set(n, (row = new Row(n)));
	return row;
}

function arrange() {
	rows = [...byNumber.values()]
		.filter(row => row.ocn || row.aging)
		.sort((a, b) => (a.n < b.n ? -1 : 1));
	const around = []; // the innermost last
	for (const row of rows) {
		while (around.length && !row.n.startsWith(around.at(-1).prefix)) around.pop();
		row.block = around.at(-1)?.row;
		if (isBlock(row.n)) around.push({ row, prefix: prefixOf(row.n) });
	}
}

// RFC 1995 4: after the first SOA comes the whole list, or pairs of an SOA with removed records and
// an SOA with added ones.
async function readList(onFirst) {
	const known = serial;
	const serials = [];
	let isWhole = false;
	let name, row;
	serial = undefined; // after a transfer that breaks off, the next one begins anew
	for await (const records of registry.transfer(registry.carrierName(registry.me.ocn), known)) {
		const wasWhole = isWhole;
		for (const record of records) {
			const isSoa = record.type === 'SOA';
			if (serials.length === 1 && !isWhole && (!isSoa || record.data[2] === serials[0]))
				[isWhole, byNumber, slot] = [true, new Map(), 0];
			if (isSoa) serials.push(record.data[2]);
			if (record.type !== 'TXT' && record.type !== 'NAPTR') continue;
			if (record.name !== name) row = need(registry.numberOf((name = record.name)));
			row.apply(record, serials.length % 2 === 1);
		}
		if (isWhole && !wasWhole && serials.length === 1) {
			arrange();
			onFirst?.();
		}
	}
	serial = serials[0];
}

// Make a function whose calls wait for each other.
function inTurn(act) {
	let last = Promise.resolve();
	return argument => (last = last.catch(() => {}).then(() => act(argument)));
}

// Bring the rows up to date. A long list calls `onFirst` as soon as `rows` has its beginning.
export const update = inTurn(async onFirst => {
	const [, aging] = await Promise.all([readList(onFirst), registry.readTable('aging')]);
	for (const row of rows) row.aging = '';
	for (const { number, until } of aging) need(number).aging = until;
	arrange();
});

// Learn from the carrier's events when each row was changed, and where it came from.
export const updateDates = inTurn(async () => {
	const dated = byNumber;
	let last = slot;
	for await (const events of eventsAfter(slot)) {
		if (dated !== byNumber) return; // the list was read anew
		for (const event of events) {
			last = Number(event.slot);
			if (!event.number || event.event === 'pin-wrong') continue;
			const row = need(event.number);
			row.changed = Date.parse(event.time);
			if (isMove(event)) row.from = event.event === 'ported' ? event.from : '';
		}
	}
	if (dated === byNumber) slot = last;
});
