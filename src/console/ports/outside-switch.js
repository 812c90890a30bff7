// The switch that lets the keys of a lone carrier port numbers in and out, where those ports begin.
// The authority's key can always port, and only it can turn the switch on.
import * as api from '../base/api.js';
import { $, html, onClick, toast } from '../base/dom.js';
import { t } from '../base/text.js';
import { carriers, me, readCarriers, registry } from '../model/session.js';
import { outsidePortsBox } from '../ui/keys.js';

const isOff = () => !!registry.sole_carrier && !carriers.get(registry.sole_carrier)?.outside_ports;

// What a carrier's key gets in place of a form that it could not send; nothing if it can
export const switchNeeded = () =>
	isOff() &&
	!!me.ocn &&
	html`<div class="outside-switch">
		<p>${t('Your key can port numbers in and out once this setting is on:')}</p>
		${outsidePortsBox(false)}
		<p>${t('The authority’s key turns it on, here or in the carrier’s settings.')}</p>
		<p><button type="button" @click=${() => dispatchEvent(new Event('other-key'))}>
			${t('Sign in with the authority’s key')}</button></p>
	</div>`;

// The switch for the authority, while it is off. A click saves it.
export function switchOffer() {
	if (!isOff() || me.ocn) return;
	const view = html`<div class="outside-switch more">
		<p class="hint">${t('Your key can port numbers in and out. Your colleagues’ keys need this setting:')}</p>
		${outsidePortsBox(false)}</div>`.firstElementChild;
	const box = $('input', view);
	async function save(isOn) {
		await api.change('PATCH', `carriers/${registry.sole_carrier}`, { outside_ports: isOn });
		await readCarriers();
		toast(isOn ? t('The setting is on.') : t('The setting is off.'));
	}
	box.addEventListener('change', async () => {
		await onClick(() => save(box.checked))();
		box.checked = !isOff();
	});
	return view;
}
