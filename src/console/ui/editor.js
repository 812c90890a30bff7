// The form with the values of one number or block. A field is empty if its value is inherited:
// that value is then its placeholder. Changes collect in a bar until they are saved.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { $, formError, html, refresh, refuse, submitting, whenShown } from '../base/dom.js';
import { readDraft, writeDraft } from '../base/drafts.js';
import { plural, t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import {
	COMMON_FIELDS,
	FORM_FIELDS,
	INHERIT_CHOICES,
	LINE_TYPES,
	NAPTR_HINT,
	isAllowedAt,
	isLabel,
	isPublic,
	labelsOf,
	lineTypeOptions,
	lineTypeText,
	ownValues,
	patchOf,
	routeAdvice,
	sourceField,
	textOf,
} from '../model/fields.js';
import { knownLabels } from '../model/labels.js';
import { isBlock, spell } from '../model/number-format.js';
import { keepRanks, whyReadOnly, withRoutes } from '../model/routes.js';
import { mayChange, me } from '../model/session.js';
import { CERTIFICATE_FILES, certificateFacts, readCertificate } from './certificate.js';
import { report } from './components.js';
import { findConflict } from './conflict.js';
import { exactLink, labelFields } from './label-fields.js';
import { mayOverride, sendOrAsk } from './override.js';
import { reachNote } from './prefix-reach.js';
import { askSameSubscriber, isSubscriberQuestion, textsFor } from './subscriber-change.js';

const HINTS = {
	cnam: t('Telephones show 15 letters'),
	route: t('sip: or sips:'),
	backup_route: t('Tried if the route above fails'),
	lrn: t('LRN, if ported: with + and country code'),
	otc: t('OTC, if another one'),
	contact: t('E-mail or phone for notices; commas between several'),
	coordinates: t('Latitude, longitude'),
	note: t('A port removes it'),
	certificate: t('A PEM file, or a link'),
};
const SAVE_ATTEMPTS = 3;

// `choice` is the answer to "Same subscriber?", if the registrar has asked.
function sendChanges(num, changed, choice, query) {
	const patch = patchOf(textsFor(num, changed, choice, num.values));
	return api.change('PATCH', `numbers/${num.number}`, patch, {
		headers: { 'If-Match': num.etag },
		query: { ...query, subscriber: choice?.subscriber },
	});
}

// Throw a Problem with `isConflict` if a colleague has changed one of the edited fields, or the
// subscriber, for whom the edit was meant. `assignee` is the subscriber that the page shows.
function checkUnchanged(num, { changed, seen }, assignee) {
	const conflict = findConflict(changed, seen, num.values);
	const isHandedOver = num.assignee !== assignee && !('assignee' in changed);
	if (!conflict && !isHandedOver) return;
	const subscriber = { value: num.assignee ?? t('(empty)') };
	const sentences = [
		isHandedOver &&
			t('Somebody else has changed its subscriber to “{value}” meanwhile.', subscriber),
		conflict?.message ?? t('Save again if your change still applies.'),
	];
	throw new Problem(sentences.filter(Boolean).join(' '), conflict?.field ?? 'assignee', {
		isConflict: true,
	});
}

// Save changes, all or none. `seen` has the value that each changed field had when the person began
// to edit it. A conflict stops the save only once: saving again overwrites the colleague's change.
// `send` makes the request for the number as it is then.
async function save(num, { changed, seen }, send) {
	const { assignee } = num;
	for (let left = SAVE_ATTEMPTS; left > 0; left--) {
		checkUnchanged(num, { changed, seen }, assignee);
		try {
			return await send();
		} catch (problem) {
			if (problem.status !== 412) throw problem;
		}
		const fresh = await api.getNumber(num.number);
		if (fresh.carrier?.ocn !== num.carrier.ocn)
			throw new Problem(t('This number was ported or released meanwhile.'));
		Object.assign(
			num,
			{
				assignee: undefined,
				naptr: [],
				call_routes: undefined,
				ranked: undefined,
				port_code: undefined,
			},
			withRoutes(fresh),
			{
				// A label that it no longer has keeps its field.
				values: {
					...Object.fromEntries(labelsOf(num.values).map(name => [name, ''])),
					...ownValues(fresh),
				},
			},
		);
	}
	checkUnchanged(num, { changed, seen }, assignee);
	throw new Problem(t('Somebody else is changing this number. Save again.'));
}

// Return the registrar's question about a new name, if it has one. The dry run has only the name,
// because other edits could hide the question: a list may repeat the last subscriber's items, and
// a value may need force, which counts as "same".
async function findQuestion(num, changed, seen) {
	const send = () => sendChanges(num, { assignee: changed.assignee }, null, { dry_run: true });
	try {
		await save(num, { changed, seen }, send);
	} catch (problem) {
		if (isSubscriberQuestion(problem)) return problem;
		if (!mayOverride(problem)) throw problem;
	}
}

// Save, with the questions that this needs. Returns nothing if the person cancels.
async function askAndSave(num, changed, seen) {
	const question = 'assignee' in changed && (await findQuestion(num, changed, seen));
	const choice = question && (await askSameSubscriber([{ ...question, row: num }], changed));
	if (question && !choice) return;
	return sendOrAsk(
		query => save(num, { changed, seen }, () => sendChanges(num, changed, choice, query)),
		t('Save {number} anyway?', { number: spell(num.number) }),
		t('Save'),
	);
}

// Where the inherited value comes from, or else what to type
function emptyFieldHint(num, name) {
	const entry = num.from_entry?.[sourceField(name)];
	if (!num.defaults[name]) return (mayChange() && HINTS[name]) || '';
	if (num.from_carrier?.includes(name)) return t('The carrier’s default');
	if (entry) return t('From the entry {prefix}', { prefix: spell(entry) });
	if (!num.extension_of) return t('From the routing table');
	return ['route', 'lrn', 'assignee'].includes(sourceField(name))
		? t('From {number}', { number: spell(num.extension_of) })
		: t('Inherited');
}

// An empty field that is rarely used is folded away.
function isFolded(num, name) {
	const { values, defaults } = num;
	if (name === 'naptr') return !['route', 'backup_route'].some(one => whyReadOnly(num, one));
	if (name === 'inherit') return values.inherit === 'table';
	return !COMMON_FIELDS.includes(name) && !isLabel(name) && !values[name] && !defaults[name];
}

function toggleFolded({ target }) {
	target.ariaExpanded = target.form.classList.toggle('unfolded');
	if (target.ariaExpanded === 'true') $('.rare [name]', target.form)?.focus();
}

// What an empty field shows: the inherited value, or a warning if calls have nowhere to go
function placeholderOf({ number, defaults, uri, lrn, naptr }, name) {
	if (defaults[name]) return textOf(defaults[name]);
	const isUnrouted = name === 'route' && !isBlock(number) && !uri && !lrn && !naptr?.length;
	return isUnrouted ? t('No route: calls will fail') : null;
}

// Say who can read the fields.
function audienceNote(number) {
	if (isBlock(number)) return t('Anybody can read these values, except for the labels.');
	return t(
		'Anybody can read the public values. The others are only for the carrier, the authority and, except for the internal note and the labels, the subscriber.',
	);
}

// The `fields` of the form, and `ensureLabel`, which makes the field of a label if it is missing.
// `note` gets a typed value, and `set` one from a file.
function valueFields(num, { source, note, set }) {
	const { number } = num;

	async function onFile({ target }) {
		if (!target.files.length) return;
		try {
			set('certificate', await readCertificate(target.files[0]));
		} catch (problem) {
			refuse(target.form, 'certificate', problem.message);
		}
		target.value = '';
	}

	const chooser = html`<label class="file button">${t('Choose a file')}
		<input type="file" accept=${CERTIFICATE_FILES} @change=${onFile}></label>`;
	const labeled = (
		name,
		control,
	) => html`<div class=${isFolded(num, name) ? 'value rare' : 'value'}>
		<label for=${'v' + name}>${labelOf(name)}
			${!isBlock(number) && name !== 'inherit' && isPublic(name) && html`<small>${t('public')}</small>`}</label>
		<div>${control}<p class="wrong" id=${'e' + name}></p></div>
		<span class="source" id=${'s' + name}>${source(name)}</span>
	</div>`;
	const row = name =>
		labeled(
			name,
			html`<input id=${'v' + name} name=${name} value=${textOf(num.values[name])} dir="auto"
				placeholder=${placeholderOf(num, name)} autocomplete="off" spellcheck="false"
				readonly=${!!whyReadOnly(num, name)} aria-describedby=${`s${name} e${name}`}
				@input=${({ target }) => note(name, target.value.trim())}>
			${name === 'certificate' && mayChange() && chooser}
			${name === 'route' && !isBlock(number) && mayChange() && html`<p class="hint">${routeAdvice(num.carrier.ocn)}</p>`}`,
		);
	const option = (name, [value, text]) =>
		new Option(text, value, value === num.values[name], value === num.values[name]);
	const choiceRow = (name, options) =>
		labeled(
			name,
			html`<select id=${'v' + name} name=${name} aria-describedby=${`s${name} e${name}`}
				@change=${({ target }) => note(name, target.value)}>
				${options.map(one => option(name, one))}</select>`,
		);
	// A note is one line, but it wraps, so that all of it can be read.
	function longRow(name) {
		const read = text => (name === 'note' ? text.replaceAll('\n', ' ') : text).trim();
		const area = html`<textarea id=${'v' + name} name=${name} rows="3" dir="auto"
			aria-describedby=${`s${name} e${name}`}
			@input=${({ target }) => note(name, read(target.value))}></textarea>`;
		area.firstElementChild.append(num.values[name]);
		return labeled(name, area);
	}
	const inheritedType = num.defaults.line_type
		? t('Inherited: {value}', { value: lineTypeText(num.defaults.line_type) })
		: t('Not set here');
	function rowOf(name) {
		if (name === 'line_type')
			return choiceRow(name, lineTypeOptions(num.values[name], inheritedType));
		return name === 'note' ? longRow(name) : row(name);
	}
	const labels = labelFields(
		[...labelsOf(num.values), ...(mayChange() ? knownLabels() : [])],
		name => {
			num.values[name] ??= '';
			return row(name);
		},
	);
	const names = [...new Set([...COMMON_FIELDS, ...FORM_FIELDS])].filter(name =>
		isAllowedAt(name, number),
	);
	const fields = html`${names.map(rowOf)}
		${num.values.naptr && longRow('naptr')}
		${num.values.inherit && choiceRow('inherit', Object.entries(INHERIT_CHOICES))}
		<p class="buttons">
			<button type="button" class="fold" aria-expanded="false" hidden=${!mayChange()}
				@click=${toggleFolded}>${t('More fields')}</button></p>
		${labels.node}
		<p class="hint">${audienceNote(number)}</p>
		${num.certificates?.length > 0 && [html`<h2>${t('Published certificate')}</h2>`, num.certificates.map(certificateFacts)]}`;
	return { fields, ensureLabel: labels.ensure };
}

// Enter moves to the Save button, and Ctrl Enter presses it.
function onKey(event) {
	const saves = event.ctrlKey || event.metaKey;
	const isField = event.target.matches('input[name], textarea:not([name=naptr])');
	if (event.key !== 'Enter' || !(saves || isField)) return;
	event.preventDefault();
	const button = $('.bar .main', event.currentTarget);
	if (saves) button?.click();
	else button?.focus();
}

// `num` is a Number with its own `values` and inherited ones, `defaults`. `notes` stand beside
// the own values. `onPoint` gets the coordinates while they are typed. Returns the form, and a
// function that puts a value into a field.
export function editor(num, notes, onPoint) {
	const { number } = num;
	const holder = num.carrier.ocn;
	const draft = readDraft(number);
	// An edit that was not saved is not for the number's next carrier or subscriber.
	const owner = () => JSON.stringify([holder, num.status, num.last_released, num.assignee]);
	const { changed = {}, seen = {}, conflict } = draft?.owner === owner() ? draft : {};

	// An inherited backup ends with the inherited route.
	const losesBackup = () => changed.route && num.defaults.backup_route;

	function source(name) {
		if (name in changed)
			return html`<button type="button" class="plain"
				@click=${() => set(name, num.values[name]).focus()}>${t('Undo')}</button>`;
		if (name === 'naptr') return NAPTR_HINT;
		if (whyReadOnly(num, name)) return whyReadOnly(num, name);
		if (name === 'backup_route' && losesBackup())
			return t('With its own route, it inherits no backup');
		const value = num.values[name] || num.defaults[name];
		const link =
			value &&
			(isLabel(name) || (name === 'assignee' && num.values[name])) &&
			html` ${exactLink([`${name}=${value}`], holder, t('List all'))}`;
		return html`${num.values[name] ? notes[name] : emptyFieldHint(num, name)}${link}`;
	}

	function note(name, value) {
		refuse(form, name);
		if (!(name in changed)) seen[name] = num.values[name];
		if (value === num.values[name]) delete changed[name];
		else changed[name] = value;
		writeDraft(number, Object.keys(changed).length > 0 && { owner: owner(), changed, seen });
		const { classList } = form.elements[name].closest('.value');
		classList.toggle('changed', name in changed);
		classList.remove('rare');
		$('#s' + name, form).replaceChildren(source(name));
		if (name === 'coordinates') onPoint(value);
		if (name === 'route' && num.defaults.backup_route) {
			form.elements.backup_route.placeholder = losesBackup() ? '' : num.defaults.backup_route;
			$('#sbackup_route', form).replaceChildren(source('backup_route'));
		}
		drawBar();
	}

	function set(name, value) {
		if (isLabel(name)) ensureLabel(name);
		note(name, value);
		return Object.assign(form.elements[name], { value: textOf(value) });
	}

	let reach; // made at the first edit, because counting reads many numbers
	function drawBar() {
		const bar = $('.bar', form);
		bar.hidden = !Object.keys(changed).length;
		if (!bar.hidden && isBlock(number) && num.kind !== 'extension')
			reach ??= reachNote(number, holder);
		bar.replaceChildren(html`${reach}${preview(num, changed, $('details', bar)?.open)}`);
	}

	// Build the page anew, so that its fields and history show the colleague's change. The draft
	// carries the edits and the message over.
	function showConflict(problem) {
		if (!problem.isConflict) throw problem;
		const { field, message } = problem;
		writeDraft(number, { owner: owner(), changed, seen, conflict: { field, message } });
		refresh();
	}

	const submit = submitting(async () => {
		if (!Object.keys(changed).length) return;
		const answer = await askAndSave(num, changed, seen).catch(showConflict).finally(drawBar);
		if (!answer) return;
		writeDraft(number);
		// Whoever writes none needs no warning that it has no route.
		if (changed.route === 'none')
			answer.warnings = answer.warnings?.filter(({ code }) => code !== 'no-route');
		report(
			t('{number} is saved. Public values reach callers within minutes.', {
				number: spell(number),
			}),
			answer,
		);
	});

	function discard(event) {
		event.preventDefault();
		for (const name of Object.keys(changed)) set(name, num.values[name]).focus();
	}

	const { fields, ensureLabel } = valueFields(num, { source, note, set });
	const form = html`<form class="values" novalidate data-needs="change"
		@submit=${submit} @reset=${discard} @keydown=${onKey}>
		${fields}
		${formError()}
		<div class="bar" hidden></div>
	</form>`.firstElementChild;
	for (const [name, value] of Object.entries(changed))
		if ((form.elements[name] || isLabel(name)) && !whyReadOnly(num, name)) set(name, value);
		else delete changed[name]; // the records have changed since the draft
	if (conflict) whenShown(() => refuse(form, conflict.field, conflict.message));
	return { form, set };
}

// The same change as a curl command, for scripts
function curl(num, changed) {
	const { number, etag } = num;
	const quote = text => `'${text.replaceAll("'", "'\\''")}'`;
	return [
		`curl -u ${quote(me.name)} -X PATCH ${quote(`${location.origin}/v1/numbers/${number}`)}`,
		`-H ${quote(`If-Match: ${etag}`)}`,
		`--json ${quote(JSON.stringify(patchOf(keepRanks(num, changed))))}`,
	].join(' \\\n    ');
}

function preview(num, changed, isOpen) {
	const names = Object.keys(changed);
	const fallback = name =>
		isPublic(name) || isLabel(name) ? t('the inherited value, if any') : t('(empty)');
	const choices = { inherit: INHERIT_CHOICES, line_type: LINE_TYPES };
	const shown = (name, value) => choices[name]?.[value] ?? textOf(value);
	const cut = changed.cnam?.length > 15 && changed.cnam.slice(0, 15);
	const item = name => html`<li><span>${labelOf(name)}</span>
		<del><bdi>${shown(name, num.values[name] || num.defaults[name] || t('(empty)'))}</bdi></del> →
		<ins><bdi>${changed[name] ? shown(name, changed[name]) : fallback(name)}</bdi></ins></li>`;
	return html`<ul>${names.map(item)}</ul>
		<p hidden=${!cut}>${t('Many telephones show 15 letters: {name}', { name: cut })}</p>
		<details open=${isOpen}>
			<summary>${t('Show as curl')}</summary><pre tabindex="0">${curl(num, changed)}</pre>
			${'assignee' in changed && html`<p class="hint">${t('To say who the subscriber is, add {same} or {other} to the URL.', { same: '?subscriber=same', other: '?subscriber=new' })}</p>`}
		</details>
		<p class="buttons">
			<button class="main" data-write>
				${plural(names.length, 'Save {n} change', 'Save {n} changes')}</button>
			<button type="reset">${t('Discard')}</button><span class="hint">${t('Ctrl Enter')}</span>
		</p>`;
}
