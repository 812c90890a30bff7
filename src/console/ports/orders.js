// Port orders: lists, an order's page, and the steps that people take (doc/guides/porting.md).
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	addressOf,
	ask,
	choose,
	copy,
	facts,
	field,
	html,
	minute,
	refresh,
	table,
} from '../base/dom.js';
import { language, plural, t } from '../base/text.js';
import { PROOFS, REJECTIONS, actorOf, reasonOf } from '../model/events.js';
import { LABELS, TEXT_FIELDS, fieldValue, labelsOf, shownRoute } from '../model/fields.js';
import { andMore, spell, tel, telList } from '../model/number-format.js';
import { withRoutes } from '../model/routes.js';
import { OTHER, actsFor, carrierName, carriers, may, me, ownOcn } from '../model/session.js';
import { inBatches } from '../ui/batch.js';
import { contactLink, failures, numberLink, paragraphs, state, who } from '../ui/components.js';
import { mayOverride } from '../ui/override.js';
import { pagedTable } from '../ui/paged-table.js';
import { claimantOf } from './claimant.js';
import { dueField, noteField, readDue } from './terms.js';

const HOUR_MS = 3600 * 1000;
const LOCKED_SHOWN = 3; // numbers in a sentence

const isOpen = order => ['pending', 'confirmed'].includes(order.state);
const mayAnswer = order => order.state === 'pending' && actsFor(order.from);
// The gaining carrier steers an order, unless the losing one has recorded it.
const isOwn = order => actsFor(order.to) || (order.proof === 'recorded' && actsFor(order.from));
const maySteer = order => isOpen(order) && isOwn(order);
const isReady = ({ state, activation, due }) =>
	state === 'confirmed' && activation === 'manual' && !(Date.parse(due) > api.now());
const mayActivate = order => isReady(order) && isOwn(order);
const sizeOf = order => order.count ?? order.numbers.length;

export const STATES = {
	pending: ['none', t('Awaiting approval')],
	confirmed: ['available', t('Confirmed')],
	completed: ['used', t('Completed')],
	rejected: ['wrongly', t('Rejected')],
	canceled: ['none', t('Canceled')],
	expired: ['none', t('Expired')],
	failed: ['wrongly', t('Failed')],
};

export function stateOf(order) {
	if (me.ocn && mayAnswer(order)) return state('aging', t('Needs your answer'));
	return mayActivate(order)
		? state('aging', t('Ready to activate'))
		: state(...STATES[order.state]);
}

const titleOf = order => andMore(tel(order.numbers[0]), sizeOf(order) - 1);

export const orderLink = order => html`<a href=${`#/ports?id=${order.id}`}>${titleOf(order)}</a>`;

// The gaining carrier sees the subscriber that it has named, and the losing one its own.
function subscriberOf({ values: [first] = [], subscriber, claimant }) {
	return first?.assignee ?? first?.cnam ?? subscriber ?? claimant?.name;
}

// Where calls will go, if this key may see that
function routeOf({ values: [first] = [] }) {
	if (!first) return;
	const lrn = first.lrn && t('The routing number {lrn}', first);
	return shownRoute(first) ?? lrn ?? t('The inherited route');
}

// The subscriber and the route of an open order, as sentences
export const orderSummary = order => [
	subscriberOf(order) &&
		t('Subscriber: {name}.', { name: html`<bdi>${subscriberOf(order)}</bdi>` }),
	' ',
	routeOf(order) && t('After the port: {route}.', { route: html`<bdi>${routeOf(order)}</bdi>` }),
];

// When the next thing happens to an open order by itself; 0 if nothing does
export function deadlineOf(order) {
	if (order.state === 'pending') return Date.parse(order.consent_at ?? order.expires);
	return isReady(order) ? 0 : Date.parse(order.due) || api.now();
}

function fromNow(time) {
	const hours = Math.max(0, time - api.now()) / HOUR_MS;
	const format = (n, unit) => new Intl.RelativeTimeFormat(language).format(Math.round(n), unit);
	if (hours < 2) return format(hours * 60, 'minute');
	if (hours < 48) return format(hours, 'hour');
	return format(hours / 24, 'day');
}

// What comes next, or why the order was closed
export function outlookOf(order) {
	if (!isOpen(order)) return order.reason && api.sentence(reasonOf(order));
	const time = deadlineOf(order);
	if (!time) return t('Ports when the gaining carrier activates it');
	const values = { when: fromNow(time) };
	const pending = order.consent_at
		? t('Confirmed {when} unless rejected', values)
		: t('Expires {when} unless approved', values);
	const confirmed =
		order.activation === 'manual'
			? t('Can be activated {when}', values)
			: t('Ports {when}', values);
	return html`${order.state === 'pending' ? pending : confirmed}
		<div class="hint">${minute(time)}</div>`;
}

// ---- steps

// When the numbers of an order move if it is approved now
function effectOfApproval({ due, activation }) {
	const time = Date.parse(due) > api.now() && minute(due);
	if (activation !== 'manual') return time ? t('moves on {time}', { time }) : t('moves now');
	return time
		? t('moves when the gaining carrier activates it, from {time}', { time })
		: t('moves when the gaining carrier activates it');
}

const STEPS = {
	approve: {
		label: t('Approve'),
		fits: mayAnswer,
		title: n => plural(n, 'Approve {n} order?', 'Approve {n} orders?'),
		effect: effectOfApproval,
		text: t('You cannot withdraw an approval.'),
		done: n => plural(n, '{n} order approved.', '{n} orders approved.'),
	},
	reject: {
		label: t('Reject'),
		fits: mayAnswer,
		title: n => plural(n, 'Reject {n} order?', 'Reject {n} orders?'),
		text: t('The gaining carrier and the authority see the reason.'),
		input: () =>
			field({
				label: t('Reason'),
				name: 'reason',
				options: [['', ''], ...Object.entries(REJECTIONS)],
			}),
		read({ reason }) {
			if (!reason) throw new Problem(t('Choose a reason.'), 'reason');
			return { reason };
		},
		done: n => plural(n, '{n} order rejected.', '{n} orders rejected.'),
	},
	activate: {
		label: t('Activate'),
		fits: mayActivate,
		title: n => plural(n, 'Activate {n} order?', 'Activate {n} orders?'),
		text: t('The numbers move now, and calls take the new route.'),
		done: n => plural(n, '{n} order activated.', '{n} orders activated.'),
	},
	postpone: {
		label: t('Postpone'),
		fits: maySteer,
		title: n => plural(n, 'Postpone {n} order?', 'Postpone {n} orders?'),
		text: t('A due time cannot be brought forward again.'),
		input: () => dueField(t('New due time')),
		read: ({ due }) => ({ due: readDue(due) }),
		done: n => plural(n, '{n} order postponed.', '{n} orders postponed.'),
	},
	cancel: {
		label: t('Cancel order'),
		fits: maySteer,
		title: n => plural(n, 'Cancel {n} order?', 'Cancel {n} orders?'),
		text: t('The numbers stay where they are. A port code that was used stays spent.'),
		done: n => plural(n, '{n} order canceled.', '{n} orders canceled.'),
	},
};

// Which numbers of an open order their subscriber has locked; nothing if there are none
function lockNote({ locked = [] }) {
	const numbers =
		locked.length > LOCKED_SHOWN ? titleOf({ numbers: locked }) : html`${telList(locked)}`;
	return (
		locked.length > 0 && t('The subscriber has locked {numbers} against ports.', { numbers })
	);
}

// Ask whether to approve the orders that were refused because of a lock.
async function confirmLocked(items) {
	const orders = await Promise.all(items.map(({ id }) => api.get(`ports/${id}`)));
	const notes = orders.map((order, i) => lockNote(order) || items[i].why);
	return choose(
		t('Has the subscriber agreed?'),
		html`<div class="objections">${paragraphs(notes)}</div>
			<p>${t('A lock guards against somebody who poses as the subscriber. Ask the subscriber, by the contact in your own records, before you approve.')}</p>
			<p>${plural(orders.length, 'If you cancel, the order keeps waiting for your answer.', 'If you cancel, these {n} orders keep waiting for your answer.')}</p>`,
		{ force: t('The subscriber has agreed: approve') },
		'danger',
	);
}

// Take a step for some orders. Returns a table of those for which it failed, if any.
async function takeAll(name, orders, body) {
	const step = STEPS[name];
	const items = orders.map(({ id, numbers }) => ({ id, number: numbers[0] }));
	async function one([item]) {
		const query = { force: item.isForced };
		const order = await api.change('POST', `ports/${item.id}/${name}`, body, { query });
		if (order.state === 'failed')
			throw new Problem(t('The port failed: {reason}.', { reason: reasonOf(order) }));
	}
	const { done, failed, isComplete } = await inBatches(step.label, items, one, { size: 1 });
	const wrongField = failed.find(({ problem }) => problem?.field)?.problem;
	if (wrongField && !done.length) throw wrongField;
	const locked = failed.filter(
		({ problem }) => problem?.code === 'locked' && mayOverride(problem),
	);
	if (isComplete && locked.length && (await confirmLocked(locked))) {
		for (const item of locked) item.isForced = true;
		await inBatches(step.label, locked, one, { size: 1 });
	}
	const left = items.filter(item => item.why);
	refresh(step.done(items.length - left.length));
	return failures(t('These did not succeed'), left);
}

function take(name, orders) {
	const step = STEPS[name];
	const act = values =>
		takeAll(name, orders, { ...step.read?.(values), note: values.note.trim() });
	// Orders on which the step has the same effect share a line.
	function line([effect, alike]) {
		const count = alike.reduce((sum, order) => sum + sizeOf(order), 0);
		const numbers = titleOf({ ...alike[0], count });
		return html`<p>${numbers}${effect && html`: <strong>${effect}</strong>`}</p>`;
	}
	const lines = [...Map.groupBy(orders, order => step.effect?.(order))].map(line);
	const body = html`${lines}<p>${step.text}</p>
		${step.input?.()}${noteField()}`;
	ask(step.title(orders.length), body, step.label, act, 'main', t('Back'));
}

const actions = () =>
	Object.entries(may('port') ? STEPS : {}).map(([name, step]) => ({
		...step,
		act: orders => take(name, orders),
	}));

// ---- pages

function partiesOf({ from, to }) {
	if (!ownOcn()) return [who(from.ocn), who(to.ocn)];
	if ([from.ocn, to.ocn].includes(OTHER)) return [to.ocn === OTHER ? t('Out') : t('In')];
	return [
		to.ocn === ownOcn()
			? t('In from {carrier}', { carrier: who(from.ocn) })
			: t('Out to {carrier}', { carrier: who(to.ocn) }),
	];
}

const needsUs = order => mayAnswer(order) || mayActivate(order);
const byUrgency = (a, b) => needsUs(b) - needsUs(a) || deadlineOf(a) - deadlineOf(b);

// `query` is that of GET /v1/ports.
export const orderList = (query, areOpen) =>
	pagedTable({
		path: 'ports',
		query: { ...query, brief: true },
		caption: t('Port orders'),
		none: areOpen ? t('No open orders found.') : t('No closed orders found.'),
		heads: [
			t('Numbers'),
			LABELS.assignee,
			...(ownOcn() ? [t('Direction')] : [t('From'), t('To')]),
			t('Status'),
			areOpen ? t('Next') : t('Reason'),
			areOpen ? t('Due') : t('Ordered'),
		],
		cellsOf: order => [
			html`${orderLink(order)}<div class="hint"><bdi>${order.reference}</bdi></div>`,
			html`<div><bdi>${subscriberOf(order)}</bdi></div>
				<div class="hint"><bdi>${routeOf(order)}</bdi></div>`,
			...partiesOf(order),
			html`${stateOf(order)}${order.locked?.length > 0 && html`<div>${state('locked', t('Locked'))}</div>`}`,
			outlookOf(order),
			areOpen ? dueOf(order) : minute(order.created),
		],
		keys: [
			order => order.numbers[0],
			order => subscriberOf(order) ?? '',
			...(ownOcn()
				? [order => order.to.ocn !== ownOcn()]
				: [order => carrierName(order.from.ocn), order => carrierName(order.to.ocn)]),
			order => STATES[order.state][1],
			areOpen && deadlineOf,
			order => (areOpen ? order.due : order.created),
		],
		nameOf: order => spell(order.numbers[0]),
		compare: areOpen && me.ocn && byUrgency,
		actions: actions(),
	});

const dueOf = ({ due }) => (due ? minute(due) : t('Once confirmed'));

function timeline(order) {
	const words = {
		'port-pending': t('Ordered'),
		'port-postponed': t('Postponed'),
		ported: t('Ported'),
	};
	function item(step, index) {
		const word = words[step.type] ?? STATES[step.type.replace('port-', '')]?.[1];
		const isFirst = index === 0 && step.type === 'port-confirmed';
		return html`<li><strong>${isFirst ? t('Ordered and confirmed') : word}</strong>
			${step.reason && `(${reasonOf(step)})`}
			${step.removed && html`<div>${t('Only {numbers}', { numbers: step.removed.map(one => spell(one)).join(', ') })}</div>`}
			${step.note && html`<div><q><bdi>${step.note}</bdi></q></div>`}
			<div class="hint">${minute(step.time)} · <bdi>${actorOf(step)}</bdi></div></li>`;
	}
	return html`<ol class="timeline">${order.steps?.map(item)}
		${isOpen(order) && html`<li class="ahead">${outlookOf(order)}</li>`}</ol>`;
}

// What an order will store, or would have stored. The first item stands for all numbers without one
// of their own.
function valuesOf(order) {
	const { values = [] } = order;
	const usual = isOpen(order) ? t('After the port') : t('Was to apply after the port');
	function section(item, index) {
		const row = withRoutes(item);
		const names = [...new Set(['assignee', ...TEXT_FIELDS, ...labelsOf(row)])].filter(
			name => row[name],
		);
		const fact = name => [LABELS[name] ?? name, html`<bdi>${fieldValue(row[name])}</bdi>`];
		const heading = index ? t('Only for {number}', { number: tel(item.number) }) : usual;
		const inherits = !row.route && !row.lrn && [LABELS.route, t('Inherited')];
		return html`<section><h2>${heading}</h2>${facts([...names.map(fact), inherits])}</section>`;
	}
	return values.length > 0 && html`<div class="beside more">${values.map(section)}</div>`;
}

export async function orderPage(id) {
	const order = await api.get(`ports/${encodeURIComponent(id)}`).catch(api.ifStatus(404));
	if (!order)
		return html`<h1>${t('No such order')}</h1>
		<p>${t('The link is incomplete, or the order is between other carriers.')}</p>`;
	const steps = actions().filter(step => step.fits(order));
	if (!isOpen(order) && order.state !== 'completed' && order.to.ocn === ownOcn())
		steps.push({
			label: t('Order again'),
			act: () => (location.hash = addressOf('ports', { again: id })),
		});
	const button = ({ label, act }) =>
		html`<button data-write="port" @click=${() => act([order])}>${label}</button>`;
	const party = ({ ocn }) => [
		who(ocn),
		carriers.get(ocn)?.contact?.map(one => html`<span class="hint">${contactLink(one)}</span>`),
	];
	const terms = facts([
		[t('From'), party(order.from)],
		[t('To'), party(order.to)],
		[t('Due'), dueOf(order)],
		[t('Activation'), order.activation === 'manual' ? t('Manual') : t('Automatic')],
		order.proof && [t('Confirmed'), PROOFS[order.proof]],
		order.ported && [t('Ported'), titleOf({ numbers: order.ported })],
		order.reference && [t('Reference'), html`<bdi>${order.reference}</bdi>`],
		[t('Order ID'), html`<code><bdi>${order.id}</bdi></code>`],
	]);
	return html`<div class="tools"><h1>${t('Port of {numbers}', { numbers: titleOf(order) })}</h1>
			${stateOf(order)}<span class="right">${steps.map(button)}</span></div>
		${lockNote(order) && html`<p class="objections">${lockNote(order)}</p>`}
		${await claimantOf(order, isOpen(order) && order.from.ocn !== OTHER && actsFor(order.from))}
		${valuesOf(order)}
		<div class="beside more">
			<section><h2>${t('Timeline')}</h2>${timeline(order)}</section>
			<section><h2>${t('Order')}</h2>${terms}
				<div class="more">${table(t('Numbers'), [t('Number')], order.numbers, one => [html`<div>${numberLink(one)} ${order.locked?.includes(one) && state('locked', t('Locked'))}</div>`])}</div>
				<p class="buttons"><button @click=${() => copy(order.numbers.join('\n'))}>
					${t('Copy the numbers')}</button></p>
			</section>
		</div>`;
}
