// The steps that people take for port orders, each with its dialog.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { ask, choose, field, html, minute, onClick, refresh } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { REJECTIONS, actorOf, reasonOf } from '../model/events.js';
import { telList } from '../model/number-format.js';
import { inBatches } from '../ui/batch.js';
import { failures, paragraphs } from '../ui/components.js';
import { mayOverride } from '../ui/override.js';
import { mismatchesOf } from './claimant.js';
import { STATES, allows, titleOf } from './orders.js';
import { rangesOf } from './ranges.js';
import { dueField, noteField, readDue } from './terms.js';

const LOCKED_SHOWN = 3; // numbers or ranges in a sentence

// When the numbers of an order move if it is approved now
function effectOfApproval({ due, overdue, activation }) {
	const time = due && !overdue && minute(due);
	if (activation !== 'manual') return time ? t('moves on {time}', { time }) : t('moves now');
	return time
		? t('moves when the gaining carrier activates it, from {time}', { time })
		: t('moves when the gaining carrier activates it');
}

const STEPS = {
	approve: {
		label: t('Approve'),
		title: n => plural(n, 'Approve {n} order?', 'Approve {n} orders?'),
		ports: true,
		effect: effectOfApproval,
		objections: mismatchesOf,
		text: t('You cannot withdraw an approval.'),
		done: n => plural(n, '{n} order approved.', '{n} orders approved.'),
	},
	reject: {
		label: t('Reject'),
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
		title: n => plural(n, 'Activate {n} order?', 'Activate {n} orders?'),
		ports: true,
		text: t('The numbers move now, and calls take the new route.'),
		done: n => plural(n, '{n} order activated.', '{n} orders activated.'),
	},
	postpone: {
		label: t('Postpone'),
		title: n => plural(n, 'Postpone {n} order?', 'Postpone {n} orders?'),
		effect: ({ due }) =>
			due ? t('due at present on {time}', { time: minute(due) }) : t('has no due time yet'),
		text: t('A due time cannot be brought forward again.'),
		input: () => dueField(t('New due time')),
		read: ({ due }) => ({ due: readDue(due) }),
		done: n => plural(n, '{n} order postponed.', '{n} orders postponed.'),
	},
	cancel: {
		label: t('Cancel order'),
		title: n => plural(n, 'Cancel {n} order?', 'Cancel {n} orders?'),
		text: t('The numbers stay where they are. A port code that was used stays spent.'),
		done: n => plural(n, '{n} order canceled.', '{n} orders canceled.'),
	},
};

// Which numbers of an open order their subscriber has locked; nothing if there are none
export function lockNote({ locked = [] }) {
	const ranges = rangesOf(locked);
	const numbers =
		ranges.length > LOCKED_SHOWN ? titleOf({ numbers: locked }) : html`${telList(ranges)}`;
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

// If a step was refused because somebody else has answered or canceled the order, say who.
async function nameEarlierActor(problem, id) {
	if (!['confirmed', 'closed'].includes(problem.obstacle)) return;
	const last = (await api.get(`ports/${id}`)).steps?.findLast(
		({ type, removed }) => /^port-(confirmed|rejected|canceled)$/.test(type) && !removed,
	);
	if (!last) return;
	const state = STATES[last.type.replace('port-', '')][1];
	const values = { state, who: actorOf(last), time: minute(last.time) };
	problem.message += ` ${t('{state} by {who} on {time}.', values)}`;
}

// Take a step for some orders. Returns a table of those for which it failed, if any.
async function takeAll(name, orders, body) {
	const step = STEPS[name];
	const items = orders.map(({ id, numbers }) => ({ id, number: numbers[0] }));
	async function one([item]) {
		const send = query =>
			api
				.change('POST', `ports/${item.id}/${name}`, body, {
					query: { force: item.isForced, ...query },
				})
				.catch(async problem => {
					await nameEarlierActor(problem, item.id);
					throw problem;
				});
		// A failed port closes its order for good, even if the cause is a freeze that will end.
		if (step.ports && !item.isRehearsed) {
			const rehearsal = await send({ dry_run: true });
			if (rehearsal.state === 'failed')
				throw new Problem(
					t('The order stays open, because its port would fail: {reason}.', {
						reason: reasonOf(rehearsal),
					}),
				);
			item.isRehearsed = true;
		}
		const order = await send();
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

async function take(name, orders) {
	const step = STEPS[name];
	const objections = step.objections ? await step.objections(orders) : [];
	const act = values =>
		takeAll(name, orders, { ...step.read?.(values), note: values.note.trim() });
	// Orders on which the step has the same effect share a line.
	function line([effect, alike]) {
		const count = alike.reduce((sum, order) => sum + order.count, 0);
		const numbers = titleOf({ ...alike[0], count });
		return html`<p>${numbers}${effect && html`: <strong>${effect}</strong>`}</p>`;
	}
	const lines = [...Map.groupBy(orders, order => step.effect?.(order))].map(line);
	const body = html`${lines}
		${objections.length > 0 && html`<div class="objections">${paragraphs(objections)}</div>`}
		<p>${step.text}</p>
		${step.input?.()}${noteField()}`;
	ask(step.title(orders.length), body, step.label, act, 'main', t('Back'));
}

// The steps as actions of a pagedTable
export const stepActions = Object.entries(STEPS).map(([name, { label }]) => ({
	label,
	fits: order => allows(order, name),
	act: orders => onClick(() => take(name, orders))(),
}));
