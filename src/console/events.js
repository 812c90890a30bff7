// Events (doc/reading.md): reading them, saying them in words, and the holders that follow from
// them.
import { count, day } from './dom.js';
import * as registry from './registry.js';
import { isBlock, nameOfCarrier } from './registry.js';
import { KINDS } from './values.js';

const eventsIn = records =>
	records.filter(one => one.type === 'TXT').map(one => registry.fieldsOf(one.data[0]));

// The events of a number and of the blocks around it, the oldest first
export const readHistory = async (n, pin) =>
	eventsIn(await registry.read(registry.nameOf(n, 'h.'), 'TXT', pin));

// The events after a slot that the key may see, a list at a time
export async function* eventsAfter(slot) {
	// A history waits until the registrar has stored the latest events. A transfer does not.
	await readHistory(`${registry.apexDigits}0`);
	const name = `${registry.me.ocn ?? 'all'}.h.${registry.zone}`;
	for await (const records of registry.transfer(name, slot % 2 ** 32)) yield eventsIn(records);
}

// The same from the beginning of a day on
export async function* eventsSince(isoDay) {
	const [{ slot }] = await registry.readTable(`${isoDay}.slot`);
	yield* eventsAfter(Number(slot));
}

const PROOFS = {
	pin: ' with its PIN',
	code: ' with a port code',
	authority: ' by the authority',
	successor: ', its successor',
	undo: ', to undo a change',
};
const labelOf = what =>
	Object.values(KINDS).find(kind => (kind.attribute ?? kind.type) === what)?.label ??
	{ contact: 'Contact', ocn: 'Entry' }[what] ??
	what;

const WORDS = {
	allocated: ({ to, by }) => `${by === to ? 'Taken by' : 'Given to'} ${nameOfCarrier(to)}`,
	ported: ({ from, to, proof }) =>
		`Ported from ${nameOfCarrier(from)} to ${nameOfCarrier(to)}${PROOFS[proof] ?? ''}`,
	released: ({ from, aging }) =>
		from
			? `Released by ${nameOfCarrier(from)}${aging ? `, to rest until ${day(aging)}` : ''}`
			: 'Its rest is over',
	changed: ({ what = 'ocn' }) => `Changed: ${what.split(',').map(labelOf).join(', ')}`,
	locked: ({ lock }) => (lock === 'all' ? 'Frozen' : 'Locked'),
	unlocked: ({ lock }) => (lock === 'all' ? 'Unfrozen' : 'Unlocked'),
	'pin-set': () => 'PIN changed',
	'code-given': () => 'Port code made',
	'pin-wrong': ({ attempts }) =>
		count(Number(attempts), 'wrong PIN or code', 'wrong PINs or codes'),
	'key-made': ({ name }) => `Key ${name} made`,
	'key-resealed': ({ name }) => `Key ${name} encrypted again`,
	'key-revoked': ({ name }) => `Key ${name} revoked`,
	'pool-low': () => 'The pool has few free numbers left',
};
export const inWords = event => WORDS[event.event]?.(event) ?? event.event;

export const actorOf = ({ key, by }) =>
	key ?? { subscriber: 'its user', outside: 'somebody without a key' }[by] ?? nameOfCarrier(by);

export const isMove = ({ event }) => ['allocated', 'ported', 'released'].includes(event);
export const canUndo = event => isMove(event) || /changed|locked/.test(event.event);

// The holders of a number, the oldest first: [{ ocn, from, to, event }]. The number's own holder
// counts, else that of the innermost block. Nobody holds a number that rests.
export function holdersOf(history) {
	const latest = new Map(); // event by number or block
	const depth = ({ number }) => (isBlock(number) ? number.length : Infinity);
	const spans = [];
	for (const event of history.filter(isMove)) {
		latest.set(event.number, event);
		const [innermost = event] = [...latest.values()]
			.filter(one => one.event !== 'released' || one.aging > event.time)
			.sort((a, b) => depth(b) - depth(a));
		const ocn = innermost.aging ? undefined : innermost.to;
		const last = spans.at(-1);
		if (last && last.ocn === ocn) continue;
		if (last) last.to = event.time;
		spans.push({ ocn, from: event.time, event });
	}
	return spans;
}

// The carriers that held a number on a day, in order. `own` is the carrier that asks, or nothing
// for the authority. A carrier does not see a number move between others. So it is sure of its own
// times, and of the other carrier of a port on the day of that port.
export function holdersOn(on, spans, { own, ocnNow }) {
	const ocns = [];
	const add = ocn => ocn && ocn !== ocns.at(-1) && ocns.push(ocn);
	for (const { ocn, from, to, event } of spans) {
		const begins = from.startsWith(on);
		if (from.slice(0, 10) > on || to?.slice(0, 10) < on) continue;
		// The carrier got a block, but this number had left the block before.
		if (own && ocn === own && !to && isBlock(event.number) && ocnNow !== own) continue;
		if (own && begins && !isBlock(event.number)) add(event.from);
		if (!own || ocn === own || begins) add(ocn);
	}
	return ocns;
}
