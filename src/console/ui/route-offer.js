// People type only a host, or user@host, into a route's field. When the registrar refuses that,
// this offers the SIP address that they probably mean, in whichever form it happens.
import { html, refuse } from '../base/dom.js';
import { t } from '../base/text.js';

const ROUTE_INPUTS = ['route', 'backup_route', 'default_route'];
const WITHOUT_SCHEME = /^([^\s@:]+@)?[a-z\d-]+(\.[a-z\d-]+)+(:\d+)?$/i;

// The listener for the event 'refused' of a field
export function offerRoute({ target: input, detail: place }) {
	const typed = input.value.trim();
	const isAddress =
		WITHOUT_SCHEME.test(typed) && (/[a-z]/i.test(typed) || /^(\d+\.){3}\d+(:|$)/.test(typed));
	if (!ROUTE_INPUTS.includes(input.name) || !isAddress) return;
	const route = typed.includes('@') ? `sip:${typed}` : `sip:{number}@${typed}`;
	function accept() {
		input.value = route;
		refuse(input.form, input.name);
		input.dispatchEvent(new Event('input', { bubbles: true }));
		input.focus();
	}
	place.append(
		' ',
		html`<button type="button" class="offer" @click=${accept}>${t('Use {route}', { route })}</button>`,
	);
}
