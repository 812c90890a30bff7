// A port order in words (doc/guides/porting.md). The registrar says whether an order is overdue or
// ready, what happens to it next, and why it closed.
import * as api from '../base/api.js';
import { html, minute } from '../base/dom.js';
import { groupIn } from '../base/grouping.js';
import { language, t } from '../base/text.js';
import { reasonOf } from '../model/events.js';
import { shownRoute } from '../model/fields.js';
import { andMore, tel } from '../model/number-format.js';
import { me } from '../model/session.js';
import { state } from '../ui/components.js';

const HOUR_MS = 3600 * 1000;

export const isOpen = order => ['pending', 'confirmed'].includes(order.state);
export const allows = (order, step) => !!order.allowed?.includes(step);

export const STATES = {
	pending: ['none', t('Awaiting approval')],
	confirmed: ['available', t('Confirmed')],
	completed: ['used', t('Completed')],
	rejected: ['wrongly', t('Rejected')],
	canceled: ['none', t('Canceled')],
	expired: ['none', t('Expired')],
	failed: ['wrongly', t('Failed')],
};

// What singles out an open order, by the member that says so
export const MARKS = {
	overdue: ['wrongly', t('Overdue')],
	ready: ['aging', t('Ready to activate')],
	locked: ['locked', t('Locked')],
};

function mainState(order) {
	if (me.ocn && allows(order, 'approve')) return ['aging', t('Needs your answer')];
	return order.ready ? MARKS.ready : STATES[order.state];
}

export const stateOf = order =>
	[mainState(order), order.overdue && MARKS.overdue, order.locked && MARKS.locked]
		.filter(Boolean)
		.map(one => html`<div>${state(...one)}</div>`);

export const titleOf = ({ numbers, count = numbers.length }) => andMore(tel(numbers[0]), count - 1);

export const orderLink = (order, numbers = order) =>
	html`<a href=${`#/ports?id=${order.id}`}>${titleOf(numbers)}</a>`;

export function dueOf({ due, activation }) {
	if (due) return minute(due);
	return activation === 'manual' ? t('Once activated') : t('Once confirmed');
}

// The subscriber on record. The gaining carrier cannot read that, and sees the one that it has named.
export function subscriberOf({ values: [first] = [], subscriber }) {
	return subscriber ?? first?.assignee ?? first?.cnam;
}

// Where calls will go, if this key may see that
export function routeOf({ values: [first] = [] }) {
	if (!first) return;
	const lrn = first.lrn && t('The routing number {lrn}', { lrn: groupIn(first.lrn) });
	return shownRoute(first) ?? lrn ?? t('The inherited route');
}

// The subscriber and the route of an open order, as sentences
export const orderSummary = order => [
	subscriberOf(order) &&
		t('Subscriber: {name}.', { name: html`<bdi>${subscriberOf(order)}</bdi>` }),
	' ',
	routeOf(order) && t('After the port: {route}.', { route: html`<bdi>${routeOf(order)}</bdi>` }),
];

const CAUSES = {
	unanswered: t('the losing carrier did not answer'),
	'not-activated': t('the gaining carrier did not activate it'),
	'by-subscriber': t('the subscriber stopped it'),
	'by-gaining': t('the gaining carrier stopped it'),
	'by-losing': t('the losing carrier stopped it'),
	'by-authority': t('the authority stopped it'),
};

// Why an order ended without a port, or why numbers left an open one, as a sentence
export const causeOf = ({ cause }) =>
	cause && api.sentence(CAUSES[cause] ?? reasonOf({ reason: cause }));

// Which numbers have left an open order, and why; nothing if none has
export const removalOf = order =>
	order.removed &&
	isOpen(order) && [
		t('No longer in this order: {numbers}.', { numbers: titleOf({ numbers: order.removed }) }),
		' ',
		causeOf(order),
	];

// When an open order changes if nobody acts
export const nextTimeOf = ({ next, waiting }) => next?.at ?? waiting?.until;

function fromNow(time) {
	const hours = Math.max(0, Date.parse(time) - api.now()) / HOUR_MS;
	const format = (n, unit) => new Intl.RelativeTimeFormat(language).format(Math.round(n), unit);
	if (hours < 2) return format(Math.max(1, hours * 60), 'minute');
	if (hours < 48) return format(hours, 'hour');
	return format(hours / 24, 'day');
}

// Why the registry does not take an order's next step on time; nothing if it does
export function delayOf({ next, overdue }) {
	if (next?.held_until)
		return t(
			'Held after an outage until {time}, or until the registry’s operator accepts its clock.',
			{ time: minute(next.held_until) },
		);
	return overdue && next?.event === 'port' && t('The registry is late with this port.');
}

function nextInWords({ event, at }) {
	const values = { when: fromNow(at) };
	if (event === 'confirm') return t('Confirmed {when} unless rejected', values);
	return event === 'ready' ? t('Can be activated {when}', values) : t('Ports {when}', values);
}

function waitInWords({ waiting, locked }) {
	if (waiting.for === 'activation') return t('Ports when the gaining carrier activates it');
	return locked
		? t('Waits for approval: silence cannot confirm a locked number')
		: t('Waits for the losing carrier’s approval');
}

// What comes next, or why the order was closed
export function outlookOf(order) {
	const { next, waiting } = order;
	if (!next && !waiting) return causeOf(order);
	const time = minute(nextTimeOf(order));
	const delay = delayOf(order);
	if (delay)
		return html`<div>${delay}
			${next.event === 'confirm' && html`<div class="hint">${t('Silence can confirm it from {time}', { time })}</div>`}</div>`;
	return html`<div>${next ? nextInWords(next) : waitInWords(order)}
		<div class="hint">${next ? time : t('Expires on {time}', { time })}</div></div>`;
}
