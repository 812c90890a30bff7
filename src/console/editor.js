// The form with the values of one number or block. A field is empty if its value comes from the
// block: that value is then its placeholder. Changes collect in a bar until they are sent.
import { checkCertificate, readCertificate, titleOf } from './certificate.js';
import { $, ask, day, facts, field, general, html, refresh, refuse, submitting } from './dom.js';
import { who } from './parts.js';
import * as registry from './registry.js';
import { digits, spell } from './tel.js';
import { KINDS, change, isPrivate, nsupdate } from './values.js';

const HINTS = {
	cnam: 'Telephones show 15 letters',
	route: 'sip:, sips: or tel:',
	lrn: 'LRN, if ported',
	otc: 'OTC, if another one',
	point: 'Latitude, longitude',
	certificate: 'A link, or a file',
};

const unsent = new Map(); // changes that are not sent, by number: they outlive the page

const textOf = value => (value.der ? titleOf(value) : value);

// `notes` stand beside the number's own values. `onPoint` gets the map point while it is typed.
// Returns the form, and a function that puts a value into a field.
export function editor(num, notes, onPoint) {
	const { n } = num;
	const changed = unsent.get(n) ?? {};
	unsent.set(n, changed);

	function source(name) {
		if (name in changed)
			return html`<button type="button" class="plain"
				@click=${() => set(name, num.values[name]).focus()}>Undo</button>`;
		if (num.values[name]) return notes[name] ?? '';
		if (name === 'place' && num.inherited.place) return 'From the block, and public';
		return num.inherited[name]
			? `From block ${spell(registry.prefixOf(num.block))}`
			: (HINTS[name] ?? '');
	}

	function note(name, value) {
		refuse(form, name);
		if (value === num.values[name]) delete changed[name];
		else changed[name] = value;
		form.elements[name].closest('.value').classList.toggle('changed', name in changed);
		$('#s' + name, form).replaceChildren(source(name));
		if (name === 'point') onPoint(value || num.inherited.point);
		drawBar();
	}

	function set(name, value) {
		note(name, value);
		return Object.assign(form.elements[name], { value: textOf(value) });
	}

	function drawBar() {
		const bar = $('.bar', form);
		bar.hidden = !Object.keys(changed).length;
		bar.replaceChildren(preview(num, changed, $('details', bar)?.open));
	}

	const send = submitting(async () => {
		if (!Object.keys(changed).length) return;
		await change(num, changed).finally(drawBar);
		unsent.delete(n);
		refresh(`${spell(n)} is changed. Callers notice it within minutes.`);
	});

	function discard(event) {
		event.preventDefault();
		for (const name of Object.keys(changed)) set(name, num.values[name]).focus();
	}

	function onKey(event) {
		if (event.key !== 'Enter' || !event.target.matches('input[name]')) return;
		event.preventDefault();
		if (event.ctrlKey || event.metaKey) $('.bar .main', form)?.click();
		else $('.bar .main', form)?.focus();
	}

	async function onFile({ target }) {
		if (!target.files.length) return;
		const certificate = readCertificate(
			new Uint8Array(await target.files[0].slice(0, 65536).arrayBuffer()),
		);
		target.value = '';
		refuse(form, 'certificate');
		try {
			checkCertificate(certificate, num, registry.now());
			offer(certificate, value => set('certificate', value));
		} catch (refusal) {
			refuse(form, 'certificate', refusal.message);
		}
	}

	const chooser = html`<label class="file button">Choose a file
		<input type="file" accept=".pem,.crt,.cer,.der" @change=${onFile}></label>`;
	const row = name => html`<div class="value">
		<label for=${'v' + name}>${KINDS[name].label}</label>
		<div>
			<input id=${'v' + name} name=${name} value=${num.values[name]} dir="auto"
				placeholder=${num.inherited[name] || null} autocomplete="off" spellcheck="false"
				aria-describedby=${`s${name} e${name}`}
				@input=${({ target }) => note(name, target.value.trim())}>
			${name === 'certificate' && chooser}
			<p class="wrong" id=${'e' + name}></p>
		</div>
		<span class="source" id=${'s' + name}>${source(name)}</span>
	</div>`;
	const names = Object.keys(KINDS);
	const form = html`<form class="values" novalidate
		@submit=${send} @reset=${discard} @keydown=${onKey}>
		<h2>Everybody sees</h2>
		${names.filter(name => !isPrivate(name, n)).map(row)}
		<h2>Only ${registry.me.ocn ? 'you' : 'its carrier'}, its user and the authority see</h2>
		${names.filter(name => isPrivate(name, n)).map(row)}
		${general()}
		<div class="bar" hidden></div>
	</form>`.firstElementChild;
	for (const [name, value] of Object.entries(changed)) set(name, value);
	return { form, set };
}

function preview(num, changed, isOpen) {
	const names = Object.keys(changed);
	const fallback = name =>
		num.inherited[name] ? `as the block: ${num.inherited[name]}` : 'none';
	const after = name => (name === 'lrn' ? spell(digits(changed.lrn)) : textOf(changed[name]));
	const cut = changed.cnam?.length > 15 && changed.cnam.slice(0, 15);
	const item = name => html`<li><span>${KINDS[name].label}</span>
		<del><bdi>${num.values[name] || num.inherited[name] || 'none'}</bdi></del> →
		<ins><bdi>${changed[name] ? after(name) : fallback(name)}</bdi></ins></li>`;
	let lines;
	try {
		lines = nsupdate(num, changed);
	} catch (refusal) {
		lines = `; ${refusal.message}`;
	}
	const losesRoute = changed.lrn && num.inherited.route && !(changed.route ?? num.values.route);
	return html`<ul>${names.map(item)}</ul>
		<p hidden=${!losesRoute}>With a routing number of its own, calls no longer follow the route
			of the block.</p>
		<p hidden=${!cut}>Many telephones show 15 letters: ${cut}</p>
		<details open=${isOpen}>
			<summary>Show as nsupdate</summary><pre tabindex="0">${lines}</pre>
		</details>
		<p class="buttons">
			<button class="main" data-write>
				Send ${names.length === 1 ? 'this change' : `these ${names.length} changes`}</button>
			<button type="reset">Discard</button><span class="hint">Ctrl Enter</span>
		</p>`;
}

// Show a chosen certificate. `use` gets it, or a link to it.
function offer(certificate, use) {
	const { subject, until, ocns, ranges } = certificate;
	const range = ([first, last]) =>
		html`<div>${spell(first)}${first !== last && ` to ${spell(last)}`}</div>`;
	ask(
		'Use this certificate?',
		[
			facts([
				['Subject', html`<bdi>${subject}</bdi>`],
				['Expires', day(until)],
				[
					'It is for',
					[
						ocns.map(ocn => html`<div>All numbers of ${who(ocn)}</div>`),
						ranges.map(range),
					],
				],
			]),
			field({
				label: 'Link to it, if you publish it',
				name: 'link',
				type: 'url',
				hint: 'The registry then stores the link. Without one it stores the certificate.',
			}),
		],
		'Use certificate',
		({ link }) => {
			use(link.trim() || certificate);
		},
	);
}
