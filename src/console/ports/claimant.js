// Who claims the numbers of an order, beside the subscribers that their holder has on record.
import * as api from '../base/api.js';
import { facts, figure, html, table, wrong } from '../base/dom.js';
import { t } from '../base/text.js';
import { titleOf } from './orders.js';
import { rangeCell, rangeLinks } from './ranges.js';

export const CLAIMANT = {
	name: t('Claimant'),
	account: t('Account at the losing carrier'),
	zip: t('Postal code'),
};

const shown = (text, none) =>
	text ? html`<bdi>${text}</bdi>` : html`<span class="hint">${none}</span>`;

// Returns nothing if the order has closed since it was read.
const readSubscribers = ({ id }) => api.get(`ports/${id}/subscribers`).catch(api.ifStatus(409));

// A warning for each of these orders whose claimant differs from a subscriber on record
export async function mismatchesOf(orders) {
	const notes = [];
	for (const order of orders.filter(one => one.claimant)) {
		const found = await readSubscribers(order);
		const differs = found?.items.flatMap(item => item.differs ?? []) ?? [];
		const values = { numbers: titleOf(order) };
		if (differs.includes('name'))
			notes.push(t('{numbers}: the claimant’s name differs from the record.', values));
		else if (differs.includes('zip'))
			notes.push(t('{numbers}: the claimant’s postal code differs from the record.', values));
	}
	return notes;
}

// One row for each subscriber, so that a number of somebody else stands out
async function onRecord(order) {
	const found = await readSubscribers(order);
	if (!found) return;
	const compared = (text, differs) => html`<div>${shown(text, t('Not recorded'))}
		${differs && html`<div>${wrong(t('Differs from the request'))}</div>`}</div>`;
	const cells = ({ assignee, zip, ranges, count, differs = [], gone }) => [
		gone
			? wrong(t('The losing carrier no longer holds these'))
			: compared(assignee, differs.includes('name')),
		gone ? '' : compared(zip, differs.includes('zip')),
		rangeCell(ranges, rangeLinks),
		figure(count),
	];
	const heads = [t('Subscriber'), t('Postal code'), t('Numbers'), t('Count')];
	return html`<section><h2>${t('Subscriber on record')}</h2>
		${table(t('Subscribers'), heads, found.items, cells)}</section>`;
}

// `compares`: the order is open, and we may read the subscriber data of its numbers.
export async function claimantOf(order, compares) {
	const { claimant, proof } = order;
	if (!claimant && !compares) return;
	const fact = ([name, label]) => [label, shown(claimant?.[name], t('Not given'))];
	return html`<div class="beside more">
		${(claimant || proof !== 'recorded') && html`<section><h2>${t('Requested by')}</h2>${facts(Object.entries(CLAIMANT).map(fact))}</section>`}
		${compares && (await onRecord(order))}
	</div>`;
}
