// The page of one port order.
import * as api from '../base/api.js';
import { addressOf, copy, facts, figure, html, minute, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { PROOFS, actorOf, reasonOf } from '../model/events.js';
import { LABELS, TEXT_FIELDS, fieldValue, labelsOf } from '../model/fields.js';
import { countIn, tel, telList } from '../model/number-format.js';
import { withRoutes } from '../model/routes.js';
import { OTHER, actsFor, carriers, ownOcn } from '../model/session.js';
import { contactLink, paragraphs, state, who } from '../ui/components.js';
import { claimantOf } from './claimant.js';
import {
	MARKS,
	STATES,
	causeOf,
	dueOf,
	isOpen,
	outlookOf,
	removalOf,
	stateOf,
	titleOf,
} from './orders.js';
import { rangeLinks, rangesOf } from './ranges.js';
import { lockNote, stepActions } from './steps.js';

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
			${step.removed && html`<div>${t('Only {numbers}', { numbers: html`${telList(rangesOf(step.removed))}` })}</div>`}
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

// What a clerk must know before taking a step
function objections(order) {
	const { overdue, due } = order;
	const notes = [
		overdue &&
			order.state === 'pending' &&
			t('It was due on {time}, and is not approved yet.', { time: minute(due) }),
		lockNote(order),
		removalOf(order),
	];
	return notes.some(Boolean) && html`<div class="objections">${paragraphs(notes)}</div>`;
}

// The locked numbers come first, in ranges of their own.
function numberTable({ numbers, locked = [] }) {
	const lockedRanges = rangesOf(locked);
	const ranges = [...lockedRanges, ...rangesOf(numbers.filter(one => !locked.includes(one)))];
	const cells = range => [
		html`<div>${rangeLinks(range)} ${lockedRanges.includes(range) && state(...MARKS.locked)}</div>`,
		figure(countIn(range)),
	];
	return table(t('Numbers'), [t('Numbers'), t('Count')], ranges, cells);
}

export async function orderPage(id) {
	const order = await api.get(`ports/${encodeURIComponent(id)}`).catch(api.ifStatus(404));
	if (!order)
		return html`<h1>${t('No such order')}</h1>
		<p>${t('The link is incomplete, or the order is between other carriers.')}</p>`;
	const steps = stepActions.filter(step => step.fits(order));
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
		!isOpen(order) && order.cause && [t('Reason'), causeOf(order)],
		order.ported && [t('Ported'), titleOf({ numbers: order.ported })],
		order.reference && [t('Reference'), html`<bdi>${order.reference}</bdi>`],
		[t('Order ID'), html`<code><bdi>${order.id}</bdi></code>`],
	]);
	return html`<div class="tools"><h1>${t('Port of {numbers}', { numbers: titleOf(order) })}</h1>
			${stateOf(order)}<span class="right">${steps.map(button)}</span></div>
		${objections(order)}
		${await claimantOf(order, isOpen(order) && order.from.ocn !== OTHER && actsFor(order.from))}
		${valuesOf(order)}
		<div class="beside more">
			<section><h2>${t('Timeline')}</h2>${timeline(order)}</section>
			<section><h2>${t('Order')}</h2>${terms}
				<div class="more">${numberTable(order)}</div>
				<p class="buttons"><button @click=${() => copy(order.numbers.join('\n'))}>
					${t('Copy the numbers')}</button></p>
			</section>
		</div>`;
}
