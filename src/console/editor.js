// The form with the values of one number or block. A field is empty if its value comes from the
// block: that value is then its placeholder. Changes collect in a bar until they are saved.
import * as api from './api.js';
import { Problem } from './api.js';
import { checkCertificate, readCertificate } from './certificate.js';
import { who } from './components.js';
import {
	$,
	ask,
	count,
	day,
	facts,
	field,
	general,
	html,
	refresh,
	refuse,
	submitting,
} from './dom.js';
import { LABELS, isPublic, ownValues, patchOf, textOf } from './fields.js';
import { prefixOf, spell } from './number-format.js';
import { me } from './session.js';

const HINTS = {
	cnam: 'Telephones show 15 letters',
	route: 'sip: or sips:',
	lrn: 'LRN, if ported: with + and country code, or national',
	otc: 'OTC, if another one',
	coordinates: 'Latitude, longitude',
	certificate: 'A link, or a file',
};
const SAVE_ATTEMPTS = 3;

const unsaved = new Map(); // changes by number: they outlive the page

// Save changes, all or none. Somebody else's change stops this only if it is at one of the same
// fields; `num` then has the new values, so saving again replaces it.
async function save(num, changed) {
	const names = Object.keys(changed);
	const patch = patchOf(changed, num.number);
	for (let left = SAVE_ATTEMPTS; left > 0; left--) {
		try {
			const headers = { 'If-Match': num.etag };
			return await api.change('PATCH', `numbers/${num.number}`, patch, { headers });
		} catch (problem) {
			if (problem.status !== 412) throw problem;
		}
		const [shown, fresh] = [num.values, await api.getNumber(num.number)];
		if (fresh.carrier?.ocn !== num.carrier.ocn)
			throw new Problem('This number was ported or released meanwhile.');
		Object.assign(num, fresh, { values: ownValues(fresh) });
		const lost = names.find(name => ![shown[name], changed[name]].includes(num.values[name]));
		if (lost)
			throw new Problem(
				`Somebody else has changed this to “${textOf(num.values[lost]) || 'none'}” meanwhile. ` +
					'Save again to replace it.',
				lost,
			);
	}
	throw new Problem('Somebody else is changing this number. Save again.');
}

// `num` is a Number with its own `values` and those of its block, `defaults`. `notes` stand beside
// the own values. `onPoint` gets the coordinates while they are typed. Returns the form, and a
// function that puts a value into a field.
export function editor(num, notes, onPoint) {
	const { number } = num;
	const changed = unsaved.get(number) ?? {};
	unsaved.set(number, changed);

	function source(name) {
		if (name in changed)
			return html`<button type="button" class="plain"
				@click=${() => set(name, num.values[name]).focus()}>Undo</button>`;
		if (num.values[name]) return notes[name] ?? '';
		if (!isPublic(name, number) && num.defaults[name]) return 'The public value';
		return num.defaults[name]
			? `From block ${spell(prefixOf(num.block.number))}`
			: (HINTS[name] ?? '');
	}

	function note(name, value) {
		refuse(form, name);
		if (value === num.values[name]) delete changed[name];
		else changed[name] = value;
		form.elements[name].closest('.value').classList.toggle('changed', name in changed);
		$('#s' + name, form).replaceChildren(source(name));
		if (name === 'coordinates') onPoint(value || num.defaults.coordinates);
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

	const submit = submitting(async () => {
		if (!Object.keys(changed).length) return;
		await save(num, changed).finally(drawBar);
		unsaved.delete(number);
		refresh(`${spell(number)} is saved. Callers see the change within minutes.`);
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
			checkCertificate(certificate, number, num.carrier.ocn, api.now());
			offer(certificate, value => set('certificate', value));
		} catch (problem) {
			refuse(form, 'certificate', problem.message);
		}
	}

	const chooser = html`<label class="file button">Choose a file
		<input type="file" accept=".pem,.crt,.cer,.der" @change=${onFile}></label>`;
	const row = name => html`<div class="value">
		<label for=${'v' + name}>${LABELS[name]}</label>
		<div>
			<input id=${'v' + name} name=${name} value=${textOf(num.values[name])} dir="auto"
				placeholder=${textOf(num.defaults[name] ?? '') || null} autocomplete="off" spellcheck="false"
				aria-describedby=${`s${name} e${name}`}
				@input=${({ target }) => note(name, target.value.trim())}>
			${name === 'certificate' && chooser}
			<p class="wrong" id=${'e' + name}></p>
		</div>
		<span class="source" id=${'s' + name}>${source(name)}</span>
	</div>`;
	const names = Object.keys(LABELS);
	const form = html`<form class="values" novalidate
		@submit=${submit} @reset=${discard} @keydown=${onKey}>
		<h2>Public</h2>
		${names.filter(name => isPublic(name, number)).map(row)}
		<h2>Only for ${me.ocn ? 'you' : 'its carrier'}, the subscriber and the authority</h2>
		${names.filter(name => !isPublic(name, number)).map(row)}
		${general()}
		<div class="bar" hidden></div>
	</form>`.firstElementChild;
	for (const [name, value] of Object.entries(changed)) set(name, value);
	return { form, set };
}

// The same change for a script
function curl({ number, etag }, changed) {
	const quote = text => `'${text.replaceAll("'", "'\\''")}'`;
	return [
		`curl -u ${quote(me.name)} -X PATCH ${quote(`${location.origin}/v1/numbers/${number}`)}`,
		`-H ${quote(`If-Match: ${etag}`)}`,
		`--json ${quote(JSON.stringify(patchOf(changed, number)))}`,
	].join(' \\\n    ');
}

function preview(num, changed, isOpen) {
	const names = Object.keys(changed);
	const fallback = name =>
		num.defaults[name] ? `as the block: ${textOf(num.defaults[name])}` : 'none';
	const cut = changed.cnam?.length > 15 && changed.cnam.slice(0, 15);
	const item = name => html`<li><span>${LABELS[name]}</span>
		<del><bdi>${textOf(num.values[name] || num.defaults[name] || 'none')}</bdi></del> →
		<ins><bdi>${changed[name] ? textOf(changed[name]) : fallback(name)}</bdi></ins></li>`;
	let lines;
	try {
		lines = curl(num, changed);
	} catch (problem) {
		lines = `# ${problem.message}`;
	}
	const losesRoute = changed.lrn && num.defaults.route && !(changed.route ?? num.values.route);
	return html`<ul>${names.map(item)}</ul>
		<p hidden=${!losesRoute}>With a routing number of its own, calls no longer follow the route
			of the block.</p>
		<p hidden=${!cut}>Many telephones show 15 letters: ${cut}</p>
		<details open=${isOpen}>
			<summary>Show as curl</summary><pre tabindex="0">${lines}</pre>
		</details>
		<p class="buttons">
			<button class="main" data-write>
				Save ${count(names.length, 'change')}</button>
			<button type="reset">Discard</button><span class="hint">Ctrl Enter</span>
		</p>`;
}

// Show a chosen certificate. `use` gets it, or a link to it.
function offer(certificate, use) {
	const { subject, until, ocns, ranges } = certificate;
	const range = ([first, last]) =>
		html`<div>${spell(`+${first}`)}${first !== last && ` to ${spell(`+${last}`)}`}</div>`;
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
			use(link.trim() || certificate.pem);
		},
	);
}
