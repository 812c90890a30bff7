// What a subscriber reads about an open order, under "My number" and behind a cancel link.
import { OBSTACLES } from '../base/api.js';
import { html, minute } from '../base/dom.js';
import { t } from '../base/text.js';
import { allows } from './orders.js';

function nextInWords({ event, at, ports_at: portsAt, held_until: held }) {
	const values = { time: minute(portsAt ?? at) };
	// The operator can end a hold at any time, so its end is no deadline to rely on.
	if (held || event === 'ready') return t('It can move at any moment from {time}.', values);
	if (event === 'port') return t('It moves on {time}.', values);
	return portsAt
		? t('Unless you or your carrier object, it moves by {time}.', values)
		: t('Unless you or your carrier object, the port is confirmed by {time}.', values);
}

// What happens to the number, and what to do if that is wanted. A former contact is not told when.
export function outlookFor({ next, waiting }) {
	if (waiting?.for === 'answer')
		return t(
			'It moves only if your carrier approves. If you asked for this, tell your carrier.',
		);
	const when = next ? nextInWords(next) : waiting && t('It can move at any moment.');
	return [when, ' ', t('If you asked for this, you need not do anything.')];
}

// The button that cancels the order, or else why the subscriber cannot
export const cancelOffer = (order, button) =>
	allows(order, 'cancel')
		? button
		: html`<p><strong>${OBSTACLES[order.cancel_obstacle] ?? t('To cancel the port, ask your carrier.')}</strong></p>`;
