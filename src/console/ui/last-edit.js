// Runs a bulk edit, and keeps the note of the latest one: what the edit did, its warnings, and the
// ids of its actions. The note lasts for the visit. The next change removes it, because Undo would
// seem to refer to that change.
import { figure, html, refresh } from '../base/dom.js';
import { t } from '../base/text.js';
import { readVisit, writeVisit } from '../base/visit.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches } from './batch.js';
import { failures } from './components.js';
import { undoButton } from './undo.js';

const LAST_EDIT = 'last-edit';
addEventListener('changed', ({ detail: body }) => {
	if (!readVisit(LAST_EDIT)?.ids.includes(body?.action_id)) writeVisit(LAST_EDIT);
});

// Remove the note of the bulk edit once all its actions are undone.
addEventListener('undone', ({ detail: id }) => {
	const lastEdit = readVisit(LAST_EDIT);
	const ids = lastEdit?.ids.filter(one => one !== id);
	writeVisit(LAST_EDIT, ids?.length > 0 && { ...lastEdit, ids });
});

export function lastEditBar() {
	const lastEdit = readVisit(LAST_EDIT);
	if (!lastEdit) return null;
	function dismiss() {
		writeVisit(LAST_EDIT);
		bar.remove();
	}
	const bar =
		html`<p class="tools last-edit"><strong>${lastEdit.text}</strong> ${lastEdit.notes.join(' ')}
		${undoButton(lastEdit.ids)}
		<button class="plain" @click=${dismiss}>${t('Dismiss')}</button></p>`.firstElementChild;
	return bar;
}

// Say what a bulk edit did, and offer to undo it. Returns a table of what has failed, if any.
export function conclude(text, { n, ids, notes, failed }) {
	if (ids.length) writeVisit(LAST_EDIT, { text, notes, ids });
	refresh([text, ...notes].join(' '));
	const counts = { done: figure(n), failed: figure(failed.length) };
	return failures(t('{done} done, {failed} not', counts), failed);
}

// Send one request for each batch of the rows. `request` gets their numbers, the token of the
// action, and the first of the rows. `resultOf` says what was done, given its rows. The `options`
// are those of inBatches.
export async function bulk(rows, title, resultOf, request, options) {
	const items = rows.map(row => ({ ...row }));
	const act = (some, action) =>
		request(
			some.map(item => item.number),
			action,
			some[0],
		);
	const { done, failed, answers } = await inBatches(title, items, act, options);
	return conclude(resultOf(done), {
		n: done.length,
		ids: answers.map(answer => answer.action_id),
		notes: warningsOf(...answers),
		failed,
	});
}
