// The fields for a due time and a note, which new orders and their steps share.
import { Problem } from '../base/api.js';
import { $, field, html } from '../base/dom.js';
import { t } from '../base/text.js';
import { registry } from '../model/session.js';

export const dueField = label =>
	field({
		label,
		name: 'due',
		type: 'datetime-local',
		hint: t('In your time zone, {zone}. At most {days} days after the order.', {
			days: registry.limits.due_days_max,
			zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
		}),
	});

// The choice between `soon`, the text for a port without a due time, and a due time
export function whenFields(soon) {
	const when = field({
		label: t('When'),
		name: 'when',
		options: [
			['now', soon],
			['later', t('At a due time')],
		],
		'@change': ({ target }) => ($('.due', target.form).hidden = target.value === 'now'),
	});
	return html`${when}<div class="due" hidden>${dueField(t('Due time'))}</div>`;
}

export const noteField = () =>
	field({
		label: t('Note'),
		name: 'note',
		hint: t('Optional. Both carriers and the authority see it.'),
	});

// Convert the value of a dueField for the API. A half-filled field has an empty value.
export function readDue(text) {
	const time = new Date(text);
	if (isNaN(time)) throw new Problem(t('Choose a day and a time in the future.'), 'due');
	return time.toISOString().replace('.000', '');
}
