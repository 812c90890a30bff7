// The part of a block's page for its holder and the authority: how full the block is, and the next
// free number.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { addressOf, figure, html, wrong } from '../base/dom.js';
import { t } from '../base/text.js';
import { freeNumbers } from '../model/free-numbers.js';
import { prefixOf, sizeOf, tel } from '../model/number-format.js';
import { usageBar } from '../ui/components.js';

export const listLink = block =>
	html`<a href=${addressOf('numbers', { q: block })}>${t('List its numbers')}</a>`;

// `num` is the Number of a block, or of a prefix in one. Only a block has a row in the report. If
// a part cannot be read, the rest of the page still works.
export async function blockUse(num) {
	const query = { prefix: prefixOf(num.number), carrier: num.carrier.ocn, limit: 1 };
	const explain = problem => html`<p>${wrong(problem.message)}</p>`;
	const [figures, next] = await Promise.all([
		num.kind === 'allocation' && utilization(num, query).catch(explain),
		nextFree(query).catch(explain),
	]);
	return html`<div class="block-use">
		<section>
			<h2>${figures ? t('Utilization') : t('Numbers')}</h2>
			${figures || html`<p>${t('They count toward the utilization of their block.')}</p>`}
			<p>${listLink(num.number)}</p>
		</section>
		<section><h2>${t('Next free number')}</h2>${next}</section>
	</div>`;
}

async function utilization({ number, digits }, query) {
	const { items } = await api.get('reports/utilization', { ...query, by: 'block' });
	const row = items.find(one => one.number === number);
	if (!row) throw new Problem(t('This block was transferred or released meanwhile.'));
	const { size, assigned, ported, aging, reserved } = row;
	const [least, most] = digits?.split('-') ?? [];
	const counts = [
		size
			? t('{n} of {total} assigned', { n: figure(assigned), total: figure(size) })
			: t('{n} assigned', { n: figure(assigned) }),
		ported > 0 && t('{n} of them served by other carriers', { n: figure(ported) }),
		aging > 0 && t('{n} aging', { n: figure(aging) }),
		reserved > 0 && t('{n} reserved', { n: figure(reserved) }),
	];
	return html`${size > 0 && usageBar(assigned, size)}
		<p>${counts.filter(Boolean).join(', ')}</p>
		${size !== null && size < sizeOf({ number, digits }) && html`<p class="hint">${t('The blocks inside it are counted separately.')}</p>`}
		${most && html`<p class="hint">${t('Free numbers are counted with {n} digits.', { n: least })}</p>`}`;
}

async function nextFree({ prefix, carrier }) {
	const [number] = await freeNumbers(prefix, carrier, 1);
	if (!number)
		return html`<p>${t('No number is free here.')}</p>
			<p class="hint">${t('A part that has its own values is not offered. To assign from it, open its prefix.')}</p>`;
	// The form gets exactly the number shown, which a subscriber may already have been told.
	const form = addressOf('add', { n: number, prefix, ocn: carrier });
	return html`<p class="next">${tel(number)}
		<a class="button main" data-write href=${form}>${t('Add this number')}</a></p>`;
}
