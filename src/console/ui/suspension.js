// The questions before numbers are suspended or resumed. `rows` are Numbers, and `filter` says how
// they were found: by the exact conditions `where`, or by a search for `text`.
import { ask, field, html } from '../base/dom.js';
import { readDraft, writeDraft } from '../base/drafts.js';
import { plural, t } from '../base/text.js';
import { bulk } from './last-edit.js';
import { guardOf, sendGuarded, subscriberList, withoutFollowers } from './selection.js';

const LAST_ANNOUNCEMENT = 'last-announcement';

// An extension may only share the suspension of its number.
export const hasOwnSuspension = row => !!row.suspended && !row.inherited?.includes('suspended');

function send(rows, { where }, suspended, title, resultOf) {
	const guard = guardOf(rows, where, ['assignee', 'suspended']);
	return bulk(
		rows,
		title,
		resultOf,
		(numbers, action, row) =>
			sendGuarded('PATCH', 'numbers', { numbers, where: guard(row), suspended }, { action }),
		{ lanes: 1, fields: ['suspended'], keyOf: row => JSON.stringify(guard(row)) },
	);
}

export function askSuspend(selected, filter = {}) {
	const rows = withoutFollowers(selected);
	const subscribers = subscriberList(rows, filter.text);
	const last = readDraft(LAST_ANNOUNCEMENT);
	ask(
		plural(rows.length, 'Suspend {n} number?', 'Suspend {n} numbers?'),
		html`<p>${t('Calls no longer reach the subscriber. The routes are kept, and apply again when you resume.')}</p>
			${subscribers.node}
			${field({
				label: t('Announcement'),
				name: 'suspended',
				hint: t('Where calls go meanwhile, such as {example}. Without it they fail.', {
					example: 'sip:barred@media.example',
				}),
				spellcheck: 'false',
				suggestions: last && [last],
			})}`,
		t('Suspend'),
		async values => {
			subscribers.check(values);
			const announcement = values.suspended.trim();
			const rest = await send(rows, filter, announcement || 'yes', t('Suspending'), done =>
				plural(done.length, '{n} number suspended.', '{n} numbers suspended.'),
			);
			if (announcement) writeDraft(LAST_ANNOUNCEMENT, announcement);
			return rest;
		},
		'danger',
	);
}

export function askResume(selected, filter = {}) {
	const rows = selected.filter(hasOwnSuspension);
	ask(
		plural(rows.length, 'Resume {n} number?', 'Resume {n} numbers?'),
		html`<p>${t('Calls take the routes again.')}</p>${subscriberList(rows).node}`,
		t('Resume'),
		() =>
			send(rows, filter, null, t('Resuming'), done =>
				plural(done.length, '{n} number resumed.', '{n} numbers resumed.'),
			),
	);
}
