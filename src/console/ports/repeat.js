// "Order again": carries the terms of an order that came to nothing into the form for a new one. If
// a term were dropped, the numbers could move a week early, or to the wrong server.
import { now } from '../base/api.js';
import { $, facts, html, localTime } from '../base/dom.js';
import { t } from '../base/text.js';
import { FORM_LABELS, fieldValue, textOf } from '../model/fields.js';

// The values that the form has fields for. Its field `note` is the order's, and not the numbers'.
const IN_FORM = ['assignee', 'route', 'backup_route', 'lrn', 'contact'];
const READ_ONLY = ['number', 'call_routes', 'private_x', 'status_label'];

// Put an order's terms into the form. A due time that has passed leaves its field empty, so the
// form asks for a new one and does not port at once.
export function fillIn(form, { due, activation, reference, note, claimant, values: [first] = [] }) {
	const terms = {
		when: due && 'later',
		due: Date.parse(due) > now() && localTime(due),
		activation,
		reference,
		note,
		...claimant,
		name: claimant?.name !== first?.assignee && claimant?.name,
		...Object.fromEntries(IN_FORM.map(name => [name, fieldValue(first?.[name])])),
	};
	for (const [name, value] of Object.entries(terms)) if (value) form.elements[name].value = value;
	$('.due', form).hidden = !due;
	$('.claimant details', form).open = !!terms.name;
}

// The values of an order that have no field, such as a caller name that was set by the API
export const otherValuesOf = order =>
	Object.fromEntries(
		Object.entries(order?.values?.[0] ?? {}).filter(
			([name]) => ![...IN_FORM, ...READ_ONLY].includes(name),
		),
	);

// Show those values, because the new order gets them too.
export function keptValues(order) {
	const list = Object.entries(otherValuesOf(order)).map(([name, value]) => [
		FORM_LABELS[name] ?? name,
		html`<bdi>${textOf(fieldValue(value))}</bdi>`,
	]);
	return (
		list.length > 0 &&
		html`<div class="more"><p>${t('The new order also keeps these values:')}</p>${facts(list)}</div>`
	);
}

// The question about the terms that cannot be repeated; nothing if all can
export function whatIsLost({ values }) {
	if (!values)
		return t(
			'The registry no longer has the route of the earlier order. Write it, or order again without.',
		);
	if (values.length > 1)
		return t(
			'In the earlier order, some numbers had values of their own, which its page shows. Order those separately, or order again to give all numbers the values in this form.',
		);
}
