// Undoing actions: from the history, or right after a bulk edit or an import.
import * as api from '../base/api.js';
import { ask, figure, html, onClick, refresh } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { inBatches } from './batch.js';
import { failures } from './components.js';

// Undo `actions`, { action_id, number? } each, in their order. Returns a table of what stays.
// `onDone` is called if the registrar has handled them all. The event 'undone' announces each whole
// action, so that other pages stop offering to undo it.
export async function undo(actions, onDone) {
	const refused = [];
	let [undone, kept] = [0, 0];
	async function one([{ action_id, number }]) {
		const errors = [];
		const result = await api.stream('undo', { action_id, number }, null, line => {
			if (line.detail)
				errors.push({ number: line.number, why: api.sentence(line.detail, line.number) });
		});
		if (!number) dispatchEvent(new CustomEvent('undone', { detail: action_id }));
		refused.push(...errors);
		undone += result.added + result.changed + result.removed;
		kept += result.refused;
	}
	const { failed } = await inBatches(t('Undoing'), actions, one, { size: 1, lanes: 1 });
	if (!failed.length) await onDone?.();
	refresh(plural(undone, '{n} change undone.', '{n} changes undone.'));
	const counts = { done: figure(undone), failed: figure(kept + failed.length) };
	return failures(t('{done} undone, {failed} not', counts), [...refused, ...failed]);
}

// A button that undoes the actions with these ids, the last one first. `number` limits that to one
// number.
export function undoButton(ids, onDone, number) {
	const act = onClick(async () => {
		const rest = await undo(
			[...new Set(ids)].reverse().map(action_id => ({ action_id, number })),
			onDone,
		);
		if (rest) ask(t('Not everything was undone'), rest);
	});
	return html`<button type="button" class=${number && 'plain'} data-write @click=${act}>${t('Undo')}</button>`;
}
