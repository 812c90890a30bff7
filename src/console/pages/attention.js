// The part of the overview that lists what somebody should act on. The registrar decides what that
// is, and in which order.
import * as api from '../base/api.js';
import { addressOf, day, figure, html, minute } from '../base/dom.js';
import { t } from '../base/text.js';
import { prefixOf, tel } from '../model/number-format.js';
import { OTHER, carrierName, me, ownOcn } from '../model/session.js';
import {
	MARKS,
	causeOf,
	delayOf,
	isOpen,
	nextTimeOf,
	orderLink,
	removalOf,
} from '../ports/orders.js';
import { subjectOf } from '../ui/certificate.js';
import { carrierAddress, numberLink, state } from '../ui/components.js';
import { live } from '../ui/live.js';

const REFRESH_MS = 30 * 1000;
const SHOWN_MAX = 5; // items of one kind

// ---- rows: a state, what it is about, when, and perhaps why

// `numbers` are those to name, if not all of the order's.
function aboutOrder(order, numbers) {
	const values = {
		numbers: orderLink(order, numbers),
		from: carrierName(order.from.ocn),
		to: carrierName(order.to.ocn),
	};
	if (order.to.ocn === ownOcn()) return t('{numbers} from {from}', values);
	if (order.from.ocn !== ownOcn()) return t('{numbers} from {from} to {to}', values);
	return order.state === 'pending' && !numbers
		? t('{to} asks for {numbers}', values)
		: t('{numbers} to {to}', values);
}

function nextOf(order) {
	const time = minute(nextTimeOf(order));
	if (order.next?.held_until) return t('Silence can confirm it from {time}', { time });
	return order.next
		? t('Counts as approved on {time}', { time })
		: t('Expires on {time}', { time });
}

const overdueRow = order => [
	MARKS.overdue,
	aboutOrder(order),
	t('Was due on {time}', { time: minute(order.due) }),
	order.locked
		? t('A number is locked, so it needs an approval.')
		: delayOf(order) || nextOf(order),
];

const readyRow = order => [
	MARKS.ready,
	aboutOrder(order),
	nextOf(order),
	order.from.ocn === me.ocn &&
		order.to.ocn !== OTHER &&
		t('You need do nothing: {carrier} activates it.', { carrier: carrierName(order.to.ocn) }),
];

const lockedRow = order => [
	['locked', t('Locked number')],
	aboutOrder(order),
	nextOf(order),
	t('A number is locked, so it needs an approval.'),
];

const requestRow = order => [
	['aging', t('Port-out request')],
	aboutOrder(order),
	nextOf(order),
	removalOf(order),
];

// The subscriber may have stopped only some numbers of an order that goes on.
function stoppedRow(order) {
	const isPart = (isOpen(order) || order.state === 'completed') && order.removed;
	return [
		['wrongly', t('Port stopped')],
		aboutOrder(order, isPart ? { numbers: order.removed } : undefined),
		isPart ? t('Only these left the order') : minute(order.closed),
		causeOf(order),
	];
}

const FAILURES = {
	rejected: t('Port rejected'),
	expired: t('Port expired'),
	canceled: t('Port canceled'),
	failed: t('Port failed'),
};

const failedRow = order => [
	['wrongly', FAILURES[order.state]],
	aboutOrder(order),
	minute(order.closed),
	causeOf(order),
];

// The authority's own keys have no OCN.
const keyAddress = ({ ocn, name: key }) =>
	ocn ? carrierAddress(ocn, { key }) : addressOf('settings', { key });

const keyRow = key => [
	key.expired ? ['wrongly', t('Key expired')] : ['aging', t('Key expires')],
	html`<a href=${keyAddress(key)}>${key.name}</a>`,
	day(key.expires),
];

const certificateRow = certificate => [
	certificate.expired
		? ['wrongly', t('Certificate expired')]
		: ['aging', t('Certificate expires')],
	html`<a href=${carrierAddress(certificate.ocn)}><bdi>${subjectOf(certificate)}</bdi></a>`,
	day(certificate.expires),
];

const pinRow = ({ number, time }) => [['aging', t('Wrong PIN')], numberLink(number), minute(time)];

const lrnRow = ({ lrn }) => [
	['wrongly', t('Routing number')],
	html`<a href="#/routing">${t('Your default {lrn} is outside your blocks', { lrn: tel(lrn) })}</a>`,
	t('Calls may not reach you'),
];

const entryLink = ({ route_prefix: prefix }, text) =>
	html`<a href=${addressOf('routing', { prefix: prefixOf(prefix) })}>${text}</a>`;

const entryLrnRow = entry => [
	['wrongly', t('Routing number')],
	entryLink(
		entry,
		t('{lrn} of the entry {prefix} is outside your blocks', {
			lrn: tel(entry.lrn),
			prefix: tel(entry.route_prefix),
		}),
	),
	t('Calls may not reach you'),
];

const unusedRow = entry => [
	['aging', t('Unused entry')],
	entryLink(entry, t('{prefix} serves no number', { prefix: tel(entry.route_prefix) })),
	t('It applies again if you get a block there'),
];

// ---- the list

// By kind: its row, its name, and the address of its other items, given the first of them
const KINDS = {
	'default-lrn': [lrnRow],
	'entry-lrn': [
		entryLrnRow,
		t('Routing numbers outside your blocks'),
		() => '#/routing?only=foreign-lrn',
	],
	'port-overdue': [overdueRow, t('Overdue orders'), () => '#/ports?state=overdue'],
	'port-ready': [readyRow, t('Orders that are ready to activate'), () => '#/ports?state=ready'],
	'port-locked': [lockedRow, t('Orders with locked numbers'), () => '#/ports?state=pending'],
	'port-request': [
		requestRow,
		t('Port-out requests'),
		() => '#/ports?state=pending&direction=out',
	],
	'port-stopped': [stoppedRow, t('Stopped ports'), () => '#/ports?state=canceled'],
	'port-failed': [failedRow, t('Failed ports'), () => '#/ports?state=closed'],
	certificate: [certificateRow, t('Expiring certificates'), () => carrierAddress(ownOcn())],
	key: [keyRow, t('Expiring keys'), keyAddress],
	'pin-wrong': [pinRow, t('Wrong PINs'), () => '#/changes?type=pin-wrong'],
	'entry-unused': [unusedRow, t('Unused entries'), () => '#/routing?only=unused'],
};

const line = ([mark, what, when, why]) => html`<li>${state(...mark)}
	<div>${what}${why && html`<div class="hint">${why}</div>`}</div>
	<span class="hint">${when}</span></li>`;

function linesOf({ kind, count, more, items }) {
	// A newer registrar behind the same proxy may know more kinds.
	if (!KINDS[kind]) return [];
	const [rowOf, name, addressOfRest] = KINDS[kind];
	const lines = items.slice(0, SHOWN_MAX).map(item => line(rowOf(item)));
	const rest = count - lines.length;
	if (!rest) return lines;
	const values = { name, n: figure(rest) };
	const text = more ? t('{name}: at least {n} more', values) : t('{name}: {n} more', values);
	return [...lines, html`<li><a href=${addressOfRest(items[SHOWN_MAX])}>${text}</a></li>`];
}

function attention({ kinds, incomplete }) {
	const isCut = incomplete || kinds.some(({ more }) => more);
	if (!kinds.length && !isCut)
		return html`<p>${state('used', t('Nothing needs your attention here.'))}</p>
			${!me.ocn && html`<p class="hint">${t('Warnings about the servers are in the card Servers.')}</p>`}`;
	return html`${kinds.length > 0 && html`<ul class="lines attention">${kinds.map(linesOf)}</ul>`}
		${isCut && html`<p class="hint">${t('There was too much to search, so this list may lack something.')}</p>`}`;
}

// One more item than is shown says where the others are.
export const attentionList = () =>
	live(REFRESH_MS, () => api.get('attention', { limit: SHOWN_MAX + 1 }), attention);
