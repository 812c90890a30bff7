// Events (/v1/events) in words.
import * as api from './api.js';
import { count, day, minute } from './dom.js';
import { LABELS, fieldValue } from './fields.js';
import { carrierName } from './session.js';

const HISTORY_MAX = 500; // events

// The latest events of a number and of the blocks around it, the newest first
export const readHistory = async (number, limit = HISTORY_MAX) =>
	(await api.get('events', { number, order: 'newest', limit })).items;

const PROOFS = {
	pin: ' with its PIN',
	code: ' with a port code',
	approval: ' with the holder’s approval',
	timer: ', as the holder did not object in time',
	authority: ' by the authority',
	successor: ', its successor',
	undo: ', to undo a change',
};
const REASONS = {
	'subscriber-declined': 'the subscriber declined',
	'data-mismatch': 'the subscriber’s data do not match',
	'not-in-service': 'the number is not in service',
	superseded: 'another order replaced it',
	'pin-changed': 'the PIN was changed',
	locked: 'a number was locked',
	'not-holder': 'a number has another holder',
	other: 'no reason given',
};
const RECORD_TYPES = { NAPTR: 'route', LOC: 'coordinates', CERT: 'certificate' };

export const labelOf = name =>
	LABELS[name] ??
	{ contact: 'Contact', ocn: 'Entry', pin: 'PIN', code: 'Port code' }[name] ??
	name;

// The names of the values that an event changed
export const changedNames = ({ what = ['ocn'] }) => what.map(name => RECORD_TYPES[name] ?? name);

// The old and new values in an event or in an import's preview: [[name, old, new]]
export const editsOf = ({ changes = {} }) =>
	Object.entries(changes).map(([name, pair]) => [name, ...pair.map(fieldValue)]);

const orderGoesOn = (verb, { to, proof, due }) =>
	`Port to ${carrierName(to)} ${verb}${PROOFS[proof] ?? ''}${due ? `, due ${minute(due)}` : ''}`;
const orderEnds = (verb, { to, reason }) =>
	`Port to ${carrierName(to)} ${verb}` +
	(reason ? `: ${REASONS[reason] ?? reason.replaceAll('-', ' ')}` : '');

const WORDS = {
	allocated: ({ to, by }) => `Allocated ${by === to ? 'by' : 'to'} ${carrierName(to)}`,
	ported: ({ from, to, proof }) =>
		`Ported from ${carrierName(from)} to ${carrierName(to)}${PROOFS[proof] ?? ''}`,
	released: ({ from, aging: until }) =>
		from
			? `Released by ${carrierName(from)}${until ? `, aging until ${day(until)}` : ''}`
			: 'Aging has ended',
	reserved: () => 'Reserved',
	unreserved: () => 'The reservation has ended',
	backdated: ({ carrier, since }) => `Held by ${carrierName(carrier)} since ${day(since)}`,
	changed: event => `Changed: ${changedNames(event).map(labelOf).join(', ')}`,
	locked: ({ lock }) => (lock === 'all' ? 'Frozen' : 'Locked'),
	unlocked: ({ lock }) => (lock === 'all' ? 'Unfrozen' : 'Unlocked'),
	'port-pending': event => orderGoesOn('ordered', event),
	'port-confirmed': event => orderGoesOn('confirmed', event),
	'port-postponed': event => orderGoesOn('postponed', event),
	'port-rejected': event => orderEnds('rejected', event),
	'port-cancelled': event => orderEnds('cancelled', event),
	'port-expired': event => orderEnds('expired', event),
	'port-failed': event => orderEnds('failed', event),
	'pin-set': () => 'PIN changed',
	'code-given': () => 'Port code created',
	'pin-wrong': ({ attempts }) => count(attempts, 'wrong PIN or code', 'wrong PINs or codes'),
	'key-made': ({ name }) => `Key ${name} created`,
	'key-resealed': ({ name }) => `Key ${name} re-encrypted`,
	'key-revoked': ({ name }) => `Key ${name} revoked`,
	'pool-low': () => 'The pool has few available numbers left',
};
export const inWords = event => WORDS[event.type]?.(event) ?? event.type;

export const actorOf = ({ key, by }) =>
	key ??
	{
		subscriber: 'the subscriber',
		registry: 'the registry',
		anonymous: 'somebody without a key',
	}[by] ??
	carrierName(by);

export const isMove = ({ type }) => ['allocated', 'ported', 'released'].includes(type);
