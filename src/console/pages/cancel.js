// The page behind the link in a warning. Mail scanners open links, so only its button changes
// anything. The token is all that it needs: no sign-in, and no public data of the registry.
import * as api from '../base/api.js';
import { html, onClick, refresh } from '../base/dom.js';
import { t } from '../base/text.js';
import { nameAndOcn } from '../model/session.js';
import { causeOf, isOpen } from '../ports/orders.js';
import { cancelOffer, outlookFor } from '../ports/warning.js';

const ENDS = {
	canceled: t('The port is canceled.'),
	rejected: t('The port was rejected.'),
	expired: t('The port order has expired.'),
	failed: t('The port has failed.'),
};

// A link stands for the numbers that have its contact, and the order goes on for any others.
const scopeNote = () =>
	html`<p>${t('This link covers only the numbers shown. If the order has other numbers of yours, ask your carrier to stop it for those too.')}</p>`;

export async function cancelLink(_, token) {
	const order = await api
		.get('cancellation', null, { 'E164-Link': token })
		.catch(api.ifStatus(404));
	if (!order)
		return html`<div><h1>${t('This link does not work')}</h1>
			<p>${t('It is incomplete or has expired. To stop a port, tell your carrier at once.')}</p>
		</div>`;
	const numbers = html`<ul class="ordered" tabindex="0">${order.formatted.map(text => html`<li><span class="tel" dir="ltr">${text}</span></li>`)}</ul>`;
	if (order.state === 'completed')
		return html`<div><h1>${t('Your number has moved')}</h1>
			<p>${t('If that happened against your will, tell your carrier at once.')}</p>${numbers}
		</div>`;
	if (!isOpen(order))
		return html`<div><h1>${ENDS[order.state]}</h1>
			${order.cause && html`<p>${causeOf(order)}</p>`}
			<p>${t('This order will not move your number, but a newer one could: look for a later warning. If you did not ask for it, ask your carrier to lock the number and to replace any PIN.')}</p>
			${numbers}
			${order.state === 'canceled' && scopeNote()}
		</div>`;

	const carrier = order.to ? nameAndOcn(order.to) : t('Another carrier');
	const cancel = () => api.post('cancellation', { token }).finally(() => refresh());
	const button = html`<p class="buttons">
		<button class="main" @click=${onClick(cancel)}>${t('Cancel the port')}</button></p>`;
	return html`<div><h1>${t('Did you ask to change carriers?')}</h1>
		<section class="alarm">
			<h2>${t('{carrier} has asked to take over your number', { carrier })}</h2>
			${numbers}
			<p>${outlookFor(order)}</p>
			${cancelOffer(order, button)}
		</section>
	</div>`;
}
