// Who claims the numbers of an order, beside the subscribers that their holder has on record.
import * as api from '../base/api.js';
import { $, facts, figure, html, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { andMore } from '../model/number-format.js';
import { inBatches } from '../ui/batch.js';
import { failures, numberLink } from '../ui/components.js';

const READ_AT_ONCE = 10; // numbers: each takes a request

export const CLAIMANT = {
	name: t('Claimant'),
	account: t('Account at the losing carrier'),
	zip: t('Postal code'),
};

const shown = (text, none) =>
	text ? html`<bdi>${text}</bdi>` : html`<span class="hint">${none}</span>`;

// One row for each subscriber, so that a number of somebody else stands out
async function subscribersOf(numbers) {
	const { done, failed } = await inBatches(
		t('Reading subscribers'),
		numbers.map(number => ({ number })),
		async ([item]) => Object.assign(item, await api.getNumber(item.number)),
		{ size: 1 },
	);
	const groups = Object.groupBy(done, item => JSON.stringify([item.assignee, item.zip]));
	const cells = ([{ assignee, zip, number }, ...more]) => [
		shown(assignee, t('Not recorded')),
		shown(zip, t('Not recorded')),
		andMore(numberLink(number), more.length),
	];
	const heads = [t('Subscriber'), t('Postal code'), t('Numbers')];
	return html`${table(t('Subscribers'), heads, Object.values(groups), cells)}
		${failures(t('These could not be read'), failed)}`;
}

async function onRecord(numbers) {
	async function readAll() {
		$('div', view).replaceChildren(await subscribersOf(numbers));
		$('h2', view).focus();
	}
	const counts = { some: figure(READ_AT_ONCE), all: figure(numbers.length) };
	const view = html`<section><h2 tabindex="-1">${t('Subscriber on record')}</h2>
		<div>${await subscribersOf(numbers.slice(0, READ_AT_ONCE))}
			<p hidden=${numbers.length <= READ_AT_ONCE}>
				${t('These are only the first {some} of {all} numbers.', counts)}
				<button @click=${readAll}>${t('Compare all')}</button></p>
		</div></section>`.firstElementChild;
	return view;
}

// `compares`: the order is open, and we may read the subscriber data of its numbers.
export async function claimantOf({ claimant, numbers, proof }, compares) {
	if (!claimant && !compares) return;
	const fact = ([name, label]) => [label, shown(claimant?.[name], t('Not given'))];
	return html`<div class="beside more">
		${(claimant || proof !== 'recorded') && html`<section><h2>${t('Requested by')}</h2>${facts(Object.entries(CLAIMANT).map(fact))}</section>`}
		${compares && (await onRecord(numbers))}
	</div>`;
}
