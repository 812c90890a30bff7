// A part of a page that loads by itself and stays current, so that a slow or failed call holds up
// nothing else.
import { Problem } from '../base/api.js';
import { html } from '../base/dom.js';
import { t } from '../base/text.js';

const RETRY_MS = 5000;
const PATIENCE_MS = 5000; // how long a read may exceed the interval before a warning

// Calls `read` every `ms` while the part can be seen, and `show` with each result that differs from
// the last. An error replaces the content: an old "healthy" would be a lie.
export function live(ms, read, show) {
	const place = html`<div><p class="hint">${t('Loading …')}</p></div>`.firstElementChild;
	let shown;
	function put(value, make) {
		const key = JSON.stringify(value);
		if (key === shown) return;
		// Somebody who works by keyboard stays at the same link, if it is still there.
		const { href } = place.contains(document.activeElement) ? document.activeElement : {};
		place.replaceChildren(make(value));
		[...place.querySelectorAll('a')].find(link => link.href === href)?.focus();
		shown = key;
	}
	const warn = text => put(text, () => html`<p class="wrong" role="alert">${text}</p>`);
	async function update() {
		const late = setTimeout(warn, ms + PATIENCE_MS, t('The registrar does not answer.'));
		try {
			put(await read(), show);
			setTimeout(next, ms);
		} catch (error) {
			if (!(error instanceof Problem)) reportError(error);
			warn(error.message);
			setTimeout(next, Math.min(ms, RETRY_MS));
		}
		clearTimeout(late);
	}
	function next() {
		if (document.hidden) document.addEventListener('visibilitychange', next, { once: true });
		else if (place.isConnected) update();
	}
	update();
	return place;
}
