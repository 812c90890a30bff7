// Sign in with a key's name and secret, with its file, or by single sign-on.
import { Problem } from '../base/api.js';
import { $, field, formError, html, openDialog, refresh, refuse, toast } from '../base/dom.js';
import { t } from '../base/text.js';
import * as session from '../model/session.js';
import { authority, isStaff, me } from '../model/session.js';
import { contactLink } from '../ui/components.js';

// The forms do not use `submitting`, which would ignore them while another action is running.
function forms(done, keyName = me?.name) {
	async function attempt(form, readKey) {
		for (const one of form.parentNode.querySelectorAll('form')) refuse(one);
		try {
			await session.signIn(await readKey());
			await done();
		} catch (problem) {
			if (!(problem instanceof Problem)) throw problem;
			refuse(form, null, problem.message);
		}
	}
	function useSecret({ currentTarget: form }) {
		const { username, secret } = form.elements;
		attempt(form, () => ({ name: username.value.trim(), secret: secret.value.trim() }));
	}
	function useFile({ currentTarget: form, dataTransfer }) {
		const [file] = (dataTransfer ?? form.elements.key).files;
		form.reset(); // so that the same file can be chosen again
		if (file) attempt(form, () => session.readKeyFile(file));
	}
	function drag(event) {
		event.preventDefault();
		event.currentTarget.classList.toggle('over', event.type === 'dragover');
		if (event.type === 'drop') useFile(event);
	}
	const [name, secret, file] = [
		{
			label: t('Key name'),
			name: 'username',
			value: keyName,
			autocomplete: 'username',
			autocapitalize: 'none',
			spellcheck: 'false',
			required: true,
		},
		{
			label: t('Secret'),
			name: 'secret',
			type: 'password',
			autocomplete: 'current-password',
			required: true,
		},
		{
			label: t('Or use a key file'),
			name: 'key',
			type: 'file',
			hint: t('Choose the file, or drop it here.'),
		},
	].map(field);
	return html`<form method="post" @submit=${useSecret}>
			${name}${secret}${formError()}
			<p class="buttons"><button class="main">${t('Sign in')}</button></p>
		</form>
		<form class="key" @change=${useFile} @dragover=${drag} @dragleave=${drag} @drop=${drag}>
			${file}
		</form>`;
}

const signOn = target =>
	authority.sign_on_url &&
	html`<p class="buttons sign-on"><a class="button" href=${authority.sign_on_url} target=${target}>${t('Use single sign-on')}</a></p>`;

export function signIn() {
	const { contact } = session.registry;
	return html`<h1>${t('Sign in')}</h1>
		<p>${t('For carriers and the numbering authority.')}</p>
		${signOn()}${forms(refresh)}
		<p class="hint">${t('You stay signed in until you sign out or your session expires.')}</p>
		<h2>${t('Get a key')}</h2>
		<p>${t('Ask an administrator of your carrier. The first key of a carrier comes from the numbering authority.')}
			${contact && contactLink(contact)}</p>`;
}

// The page needs another key. Signing in with it reloads the page at the same address.
addEventListener('other-key', () => {
	const dialog = openDialog(
		t('Sign in'),
		html`${forms(() => location.reload(), '')}
			<p class="buttons"><button @click=${() => dialog.close()}>${t('Close')}</button></p>`,
	);
});

// A call was refused because the sign-in has ended. The page stays, with all that was typed.
addEventListener('signed-out', () => {
	if (!isStaff() || $('dialog .key')) return;
	async function resume() {
		await session.renew();
		dialog.close();
		toast(t('You are signed in again, and can continue.'));
	}
	const dialog = openDialog(
		t('Your sign-in has ended'),
		html`<p>${t('Sign in again to continue. Nothing that you typed is lost.')}</p>
			${signOn('_blank')}${forms(resume)}
			<p class="buttons"><button @click=${() => dialog.close()}>${t('Close')}</button></p>`,
	);
});
