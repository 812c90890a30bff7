// One event as the staff sees it: in words, with the values that it changed.
import { html } from '../base/dom.js';
import { t } from '../base/text.js';
import { inWords, isAcquisition } from '../model/events.js';
import { settingEdits, settingInWords } from '../model/setting-events.js';
import { editList } from './preview.js';

function settingLine([label, from, to]) {
	if (from === undefined) return html`<div>${label}</div>`;
	return html`<div>${label}: ${from && html`<del><bdi>${from}</bdi></del> →`}
		<ins><bdi>${to || t('(empty)')}</bdi></ins></div>`;
}

export function whatHappened(event) {
	if (!event.number) return [settingInWords(event), settingEdits(event).map(settingLine)];
	const edits = editList(event, !isAcquisition(event));
	const areEnough = event.type === 'changed' && edits.length >= (event.what?.length ?? 1);
	if (!areEnough) return [inWords(event), edits];
	return [event.undo && t('To undo a change:'), edits];
}

export const happening = event => html`<div>${whatHappened(event)}</div>`;
