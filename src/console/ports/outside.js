// Numbers that leave for a carrier outside the registry (doc/guides/outside-ports.md).
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { ask, field, formError, html, minute, submitting } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { LABELS } from '../model/fields.js';
import { parseNumber, tel } from '../model/number-format.js';
import { OTHER, me, readCarriers } from '../model/session.js';
import { reasonFor } from '../ui/batch.js';
import { report } from '../ui/components.js';
import { switchNeeded, switchOffer } from './outside-switch.js';
import { readDue, whenFields } from './terms.js';

const lrnField = value =>
	field({
		label: LABELS.lrn,
		name: 'lrn',
		value,
		hint: t('The LRN or routing prefix of the new carrier. Your switch sends the calls there.'),
	});

function readLrn({ lrn }) {
	if (!lrn.trim()) throw new Problem(t('Write the new carrier’s routing number.'), 'lrn');
	return { lrn: lrn.trim() };
}

// Record the port of some numbers of the carrier `from`, in one order.
export async function askPortOut(numbers, from) {
	const n = numbers.length;
	const title = plural(n, 'Port out {n} number', 'Port out {n} numbers');
	// The authority may have turned the switch on since the carriers were read.
	if (switchNeeded()) await readCarriers().catch(() => {});
	if (switchNeeded()) return ask(title, switchNeeded());
	const which =
		n > 1
			? t('The first is {first}, and the last {last}.', {
					first: tel(numbers[0]),
					last: tel(numbers.at(-1)),
				})
			: t('Only {number} leaves. For a range or PBX, select all its rows under Numbers.', {
					number: tel(numbers[0]),
				});
	async function send(values) {
		const due = values.when === 'later' ? readDue(values.due) : undefined;
		const body = {
			numbers,
			from,
			to: OTHER,
			due,
			reference: values.reference,
			set: readLrn(values),
		};
		const order = await api.change('POST', 'ports', body).catch(problem => {
			throw new Problem(reasonFor(problem, n === 1 && numbers[0]), problem.field);
		});
		report(
			order.state === 'completed'
				? plural(n, '{n} number is ported out.', '{n} numbers are ported out.')
				: t('The port is due {time}.', { time: minute(order.due ?? api.now()) }),
			order,
		);
	}
	ask(
		title,
		html`<p>${which}</p>
			<p>${t('The port removes the route and the subscriber. A ported-out number is not offered to new subscribers.')}</p>
			${lrnField()}${whenFields(t('Now'))}
			${field({ label: t('Reference'), name: 'reference', hint: t('Optional') })}
			${switchOffer()}`,
		t('Port out'),
		send,
	);
}

// Offer a port-out in the question before a release, which would give the numbers to new
// subscribers.
export function portOutNote(numbers, from) {
	function instead({ target }) {
		target.closest('dialog').close();
		askPortOut(numbers, from);
	}
	return html`<p><strong>${t('Is the subscriber moving to another carrier?')}</strong>
		<button type="button" class="plain" data-write="port" @click=${instead}>${t('Port out instead')}</button></p>`;
}

async function setLrn(number, values) {
	const last = values.last?.trim() && (await parseNumber(values.last, 'last'));
	const numbers = [last ? `${number}..${last}` : number];
	const answer = await api
		.change('PATCH', 'numbers', { numbers, ...readLrn(values) })
		.catch(problem => {
			throw new Problem(reasonFor(problem, number), problem.field);
		});
	report(t('The routing number is saved.'), answer);
}

// The form for the routing number, the only value of a ported-out Number. It changes when the
// number is ported again. The authority gets no field for a range, because its request would also
// reach numbers that have not left. It uses the list instead.
export const lrnForm = ({ number, lrn }) =>
	switchNeeded() ||
	html`<form novalidate @submit=${submitting(values => setLrn(number, values))}>
		${lrnField(lrn)}
		${me.ocn && field({ label: t('Last number'), name: 'last', type: 'tel', hint: t('Optional, if a range moves on that begins with this number') })}
		${formError()}
		<p class="buttons"><button class="main" data-write="port">${t('Save')}</button></p>
	</form>`;
