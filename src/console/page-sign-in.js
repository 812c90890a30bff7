// Sign in with a key file.
import { contactLink } from './components.js';
import { facts, field, html, refresh, submitting } from './dom.js';
import * as session from './session.js';

export function signIn() {
	const useKey = submitting(async ({ key }, form) => {
		if (!key.name) return;
		form.reset(); // so that the same file can be chosen again
		await session.signIn(key);
		refresh();
	});
	function over(event) {
		event.preventDefault();
		event.currentTarget.classList.toggle('over', event.type === 'dragover');
	}
	function drop(event) {
		over(event);
		event.currentTarget.elements.key.files = event.dataTransfer.files;
		useKey(event);
	}
	const input = field({
		label: 'Key file',
		name: 'key',
		type: 'file',
		hint: 'Choose the file, or drop it here. Example: admin.1510.key',
	});
	const roles = facts([
		[
			'Carrier',
			'Change the numbers of the carrier, allocate available numbers, add and revoke keys',
		],
		['Authority', 'Open pools, create the first key of a carrier, freeze and undo'],
	]);
	return html`<h1>Sign in</h1>
		<p>You sign in with the key file of your carrier. There is no account and no password.</p>
		<form class="key" @change=${useKey} @dragover=${over} @dragleave=${over} @drop=${drop}>
			${input}
		</form>
		<p class="hint">The browser does not keep the key. You stay signed in until you sign out or
			are idle for 30 minutes, and for 12 hours at most.</p>
		<h2>What a key may do</h2>${roles}
		<h2>Get a key</h2>
		<p>Ask another administrator of your carrier. The first key of a carrier comes from the
			numbering authority: ${contactLink(session.registry.contact ?? '')}</p>`;
}
