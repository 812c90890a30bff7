// The first carrier of a new registry. A number needs a holder, so the forms that add numbers ask
// for its code instead of sending the person to the page Carriers.
import * as api from '../base/api.js';
import { field } from '../base/dom.js';
import { t } from '../base/text.js';
import { LOCAL, readCarriers } from '../model/session.js';

export const firstCarrierField = () =>
	field({
		label: t('Your carrier code (OCN)'),
		name: 'ocn',
		hint: t('Asked only once. If you have none, leave it empty.'),
	});

// The OCN for what was typed into that field
export const firstOcn = text => text.trim().toUpperCase() || LOCAL;

// Create the carrier that the field names, and take the field out of its form. Returns the OCN.
export async function addFirstCarrier(input) {
	const ocn = firstOcn(input.value);
	await api
		.change('POST', `carriers/${encodeURIComponent(ocn)}`, { name: ocn })
		.catch(api.atField('ocn'));
	input.closest('.field').remove();
	await readCarriers();
	return ocn;
}
