// The list of port orders.
import { html, minute } from '../base/dom.js';
import { comparing, t } from '../base/text.js';
import { LABELS } from '../model/fields.js';
import { spell } from '../model/number-format.js';
import { OTHER, carrierName, me, ownOcn } from '../model/session.js';
import { who } from '../ui/components.js';
import { pagedTable } from '../ui/paged-table.js';
import {
	STATES,
	allows,
	dueOf,
	isOpen,
	nextTimeOf,
	orderLink,
	outlookOf,
	routeOf,
	stateOf,
	subscriberOf,
} from './orders.js';
import { stepActions } from './steps.js';

function partiesOf({ from, to }) {
	if (!ownOcn()) return [who(from.ocn), who(to.ocn)];
	if ([from.ocn, to.ocn].includes(OTHER)) return [to.ocn === OTHER ? t('Out') : t('In')];
	return [
		to.ocn === ownOcn()
			? t('In from {carrier}', { carrier: who(from.ocn) })
			: t('Out to {carrier}', { carrier: who(to.ocn) }),
	];
}

// The claimant and the route are labeled, so that nobody takes them for the subscriber. A closed
// order's number may have got another subscriber since.
function subscriberCell(order) {
	const [name, route] = [subscriberOf(order), routeOf(order)];
	const claimed = order.claimant?.name;
	return html`<div><bdi>${name ?? (route && t('Not given'))}</bdi>
			${name && !isOpen(order) && html`<span class="hint">${t('(at present)')}</span>`}</div>
		<div class="hint">${claimed && claimed !== name && t('Claimant: {name}.', { name: html`<bdi>${claimed}</bdi>` })}</div>
		<div class="hint">${route && t('After the port: {route}.', { route: html`<bdi>${route}</bdi>` })}</div>`;
}

const needsUs = order => allows(order, 'approve') || allows(order, 'activate');
const byUrgency = (a, b) =>
	needsUs(b) - needsUs(a) || !!b.overdue - !!a.overdue || comparing(nextTimeOf)(a, b);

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
			subscriberCell(order),
			...partiesOf(order),
			html`<div>${stateOf(order)}</div>`,
			outlookOf(order),
			areOpen ? dueOf(order) : minute(order.created),
		],
		keys: [
			order => order.numbers[0],
			order => subscriberOf(order) ?? order.claimant?.name ?? '',
			...(ownOcn()
				? [order => order.to.ocn !== ownOcn()]
				: [order => carrierName(order.from.ocn), order => carrierName(order.to.ocn)]),
			order => STATES[order.state][1],
			areOpen && nextTimeOf,
			order => (areOpen ? order.due : order.created),
		],
		nameOf: order => spell(order.numbers[0]),
		compare: areOpen && me.ocn && byUrgency,
		actions: stepActions,
	});
