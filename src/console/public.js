// Pages for everybody: who serves a number, and signing in with a key.
import { $, count, day, facts, field, html, refresh, say, submitting, whenShown } from './dom.js';
import { attributesOf, availableNumbers, readCarrier } from './orders.js';
import { authorityLink, contactLink, state } from './parts.js';
import * as registry from './registry.js';
import { spell, tel, wholeNumber } from './tel.js';
import { blocksAround } from './values.js';

export function home(query) {
	const asked = query.get('q')?.replace(/\D/g, '');
	const find = submitting(async ({ number }) => {
		place.replaceChildren();
		const n = wholeNumber(number);
		history.replaceState(null, '', `#/?q=${n}`);
		place.replaceChildren(await answer(n));
	});
	const input = field({
		label: 'Telephone number',
		name: 'number',
		type: 'tel',
		value: asked && spell(asked),
		hint: 'With area code, in any spelling. Example: (201) 555-0123',
		'data-find': true,
		autofocus: !asked,
	});
	const page = html`<h1>Who serves this number?</h1>
		<form class="find" @submit=${find}>${input}<button class="main">Find</button></form>
		<div id="answer" aria-live="polite"></div>
		<p class="ways"><a href="#/my-number">My number</a>
			<span>See what is stored about your number, lock it, or move it to another
				carrier.</span></p>
		<p class="ways" hidden=${!!registry.me}><a href="#/sign-in">Sign in</a>
			<span>For carriers and the numbering authority.</span></p>`;
	const [form, place] = [$('form', page), $('#answer', page)];
	if (asked) whenShown(() => form.requestSubmit());
	return page;
}

async function stateOf(n, { ocn, aging }) {
	if (ocn) return ['used', 'In use'];
	if (aging) return ['aging', 'Aging', `It was given back. It rests until ${day(aging)}.`];
	if ((await availableNumbers(n)).includes(n))
		return ['available', 'Free', 'A telephone company can take it.'];
	return ['none', 'Not listed', 'No carrier has it here, and it is in no open pool.'];
}

async function answer(n) {
	const [found, blocks] = await Promise.all([attributesOf(n), blocksAround(n)]);
	const [look, word, more] = await stateOf(n, found);
	const { name, contacts, site } = found.ocn ? await readCarrier(found.ocn) : {};
	const place = blocks.findLast(block => block.location)?.location;
	const block = blocks.findLast(one => one.ocn);
	const nobody =
		look === 'none' ? 'This registry does not know this number' : 'Nobody has this number';
	const list = facts([
		contacts?.length && ['Contact', contacts.map(one => html`<div>${contactLink(one)}</div>`)],
		site && ['Website', html`<a href=${site[2]} rel="noreferrer"><bdi>${site[2]}</bdi></a>`],
		found.ocn && ['Carrier code', found.ocn],
		['Place', html`<bdi>${place ?? 'Not known'}</bdi>`],
		block && ['Block', tel(block.number)],
		registry.me && ['Earlier', html`<a href=${`#/held?n=${n}`}>Who held this number?</a>`],
	]);
	return html`<h2><bdi>${name ?? nobody}</bdi></h2>
		<p>${tel(n)} ${state(look, word)}</p>
		${more && html`<p>${more}</p>`}${list}`;
}

function clockNote() {
	const minutes = Math.round((registry.now() - Date.now()) / 60000);
	const error = `${count(Math.abs(minutes), 'minute')} ${minutes > 0 ? 'slow' : 'fast'}`;
	return minutes && `The clock of this computer is ${error}. The console uses the registry's.`;
}

export async function signIn() {
	const useKey = submitting(async ({ key }, form) => {
		if (!key.name) return;
		form.reset(); // so that the same file can be chosen again
		await registry.signIn(key);
		const note = clockNote();
		if (note) say(note);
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
		['Carrier', 'Change the numbers of the carrier, take free numbers, add and revoke keys'],
		['Authority', 'Open pools, make the first key of a carrier, freeze and undo'],
	]);
	return html`<h1>Sign in</h1>
		<p>You sign in with the key file of your carrier. There is no account and no password.</p>
		<form class="key" @change=${useKey} @dragover=${over} @dragleave=${over} @drop=${drop}>
			${input}
		</form>
		<p class="hint">The key stays in the memory of this window. It is gone when you close the
			window, load the page anew or sign out.</p>
		<h2>What a key may do</h2>${roles}
		<h2>Get a key</h2>
		<p>Ask another administrator of your carrier. The first key of a carrier comes from the
			numbering authority: ${await authorityLink()}</p>`;
}
