// Makes pages. What is put into a template is set as text, as an attribute or as a listener, never
// read as markup: a caller name of "<script>" is shown as it is.
import { Problem } from './api.js';
import { language, t } from './text.js';

const ATTRIBUTE = /\s[@\w-]+=$/;
const parsed = new WeakMap(); // caches each parsed template

// Under Trusted Types, only this policy may turn text into markup. It gets nothing but the
// templates below.
const markup = globalThis.trustedTypes?.createPolicy('console', { createHTML: text => text }) ?? {
	createHTML: text => text,
};

// The one exception: Leaflet 1.9 writes an empty element when it loads, to test for SVG support.
globalThis.trustedTypes?.createPolicy('default', {
	createHTML: text => (text === '<svg/>' ? text : null),
});

// html`<p class=${c} @click=${f}>${text, node or list}</p>`
export function html(parts, ...values) {
	if (!parsed.has(parts)) {
		const template = document.createElement('template');
		template.innerHTML = markup.createHTML(
			parts.reduce(
				(text, part, i) =>
					text +
					(ATTRIBUTE.test(parts[i - 1]) ? `"§${i - 1}"` : `<!--§${i - 1}-->`) +
					part,
			),
		);
		parsed.set(parts, template.content);
	}
	const made = document.importNode(parsed.get(parts), true),
		nodes = document.createTreeWalker(made, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_COMMENT);
	const slots = [];
	while (nodes.nextNode()) {
		const node = nodes.currentNode;
		if (node.nodeType === Node.COMMENT_NODE) slots.push(node);
		else
			for (const { name, value } of [...node.attributes])
				if (value[0] === '§') attribute(node, name, values[value.slice(1)]);
	}
	for (const slot of slots)
		slot.replaceWith(
			...[values[slot.data.slice(1)]].flat(9).filter(v => v != null && v !== false),
		);
	return made;
}

function attribute(node, name, value) {
	if (name[0] === '@') node.addEventListener(name.slice(1), value);
	if (name.startsWith('aria-') && value != null) node.setAttribute(name, value);
	else if (name[0] === '@' || value == null || value === false) node.removeAttribute(name);
	else node.setAttribute(name, value === true ? '' : value);
}

export const $ = (selector, from = document) => from.querySelector(selector);
export const figure = n => Number(n).toLocaleString(language);

export { day, minute } from './time.js';

// The first and last moment of a date in the browser's time zone, for the API
export const dayStart = date => new Date(`${date}T00:00`).toISOString();
export const dayEnd = date => new Date(new Date(`${date}T24:00`) - 1).toISOString();

// The day in UTC, as the API takes it: 2024-03-03
export const isoDay = time => new Date(time).toISOString().slice(0, 10);

// The address of a page. Unlike in a form's query, + stands for itself, because a number without it
// may be another number.
export function addressOf(page, values) {
	const query = `${new URLSearchParams(values)}`.replaceAll('+', '%20').replaceAll('%2B', '+');
	return `#/${page}${query && '?'}${query}`;
}
export const readQuery = (text = '') => new URLSearchParams(text.replaceAll('+', '%2B'));

// The date and time in the browser's time zone, as a field holds them: 2024-03-03T08:00
export const localTime = time =>
	new Date(new Date(time) - new Date(time).getTimezoneOffset() * 60000)
		.toISOString()
		.slice(0, 16);

// Call `act` once the page or list that is being built is shown.
export const whenShown = act => $('#main').addEventListener('shown', () => act(), { once: true });
export const announceShown = () => $('#main').dispatchEvent(new Event('shown'));

// Refresh the page, and say what was done.
export function refresh(text) {
	dispatchEvent(new CustomEvent('stale', { detail: text }));
}

// ---- forms

let ids = 0;
// A field with its label. `area` is the number of lines of a text area. `options`, [value, text]
// each, make it a choice. The browser offers those `suggestions` that contain what is typed.
export function field({
	label,
	name,
	hint,
	value,
	type = 'text',
	area,
	options,
	suggestions,
	...more
}) {
	const id = `f${++ids}`;
	const textTag = area ? 'textarea' : 'input';
	const input = document.createElement(options ? 'select' : textTag);
	if (options) input.append(...options.map(([one, text]) => new Option(text, one)));
	else Object.assign(input, area ? { rows: area } : { type, autocomplete: 'off' });
	Object.assign(input, { id, name }, value != null && { value });
	input.setAttribute('aria-describedby', `${id}h ${id}e`);
	for (const [key, set] of Object.entries(more)) attribute(input, key, set);
	const list =
		suggestions &&
		html`<datalist id=${id + 'l'}>
		${suggestions.map(text => new Option('', text))}</datalist>`;
	if (list) input.setAttribute('list', id + 'l');
	return html`<div class="field">
		<label for=${id}>${label}</label>
		<p class="hint" id=${id + 'h'}>${hint}</p>
		<p class="wrong" id=${id + 'e'}></p>
		${input}${list}
	</div>`;
}

// The whole number in a field, for JSON; null if it is empty
export function readInteger(values, name) {
	const digits = values[name].replace(/\s|,(?=\d{3})/g, '');
	if (/\D/.test(digits)) throw new Problem(t('Write a whole number.'), name);
	return digits ? Number(digits) : null;
}

// The element for problems that are about no field
export const formError = () => html`<p class="wrong form-error" role="alert"></p>`;

// Show a problem at its field, or else in the form's formError. An empty text clears it. `offer`
// is a button that corrects the problem. The field gets the event 'refused', with the element that
// shows the text.
export function refuse(form, name, text = '', offer) {
	const input = (name && form.elements[name]) || (!$('.form-error', form) && form.elements[0]);
	const place = input
		? '#' + input.getAttribute('aria-describedby').split(' ').pop()
		: '.form-error';
	$(place, form).replaceChildren(...(offer ? [text, ' ', offer] : [text].filter(Boolean)));
	// The form's buttons may float above the text.
	if (!input && text) $(place, form).scrollIntoView({ block: 'nearest' });
	if (!input) return;
	input.setAttribute('aria-invalid', !!text);
	if (!text) return;
	input.dispatchEvent(new CustomEvent('refused', { bubbles: true, detail: $(place, form) }));
	input.closest('details')?.setAttribute('open', '');
	input.focus();
}

document.documentElement.style.setProperty('--working', JSON.stringify(t('Working …')));

// Run one action at a time, so that a second click does not repeat a request.
async function runExclusive(act, onProblem) {
	if (document.body.ariaBusy) return;
	document.body.ariaBusy = true;
	try {
		await act();
	} catch (problem) {
		if (problem.name !== 'Problem') reportError(problem);
		onProblem(problem);
	} finally {
		document.body.ariaBusy = null;
	}
}

// Make the listener of a form. `act` gets the values of the fields; the form shows what it throws.
export const submitting =
	act =>
	({ currentTarget: form }) =>
		runExclusive(
			() => {
				for (const { name } of form.querySelectorAll('[aria-invalid=true]'))
					refuse(form, name);
				refuse(form);
				return act(Object.fromEntries(new FormData(form)), form);
			},
			problem => refuse(form, problem.field, problem.message, problem.offer),
		);

// Make the listener of a button. A dialog shows what `act` throws.
export const onClick = act => () =>
	runExclusive(act, problem => ask(t('This was not done'), html`<p>${problem.message}</p>`));

// ---- parts that all pages use

// The title of a page, with its actions at the right. The main action comes last.
export const pageHeading = (title, actions) =>
	html`<div class="tools"><h1>${title}</h1><div class="right">${actions}</div></div>`;

const TABLE_MAX = 200; // rows that a table shows at first

// A table that becomes a list on a narrow screen. `cellsOf` makes the cells of an item, text or
// nodes. Columns of figures are flush right.
export function table(caption, heads, items, cellsOf, none = t('Nothing here yet.')) {
	if (!items.length) return html`<p class="empty">${none}</p>`;
	const first = items.slice(0, TABLE_MAX).map(cellsOf);
	const kinds = heads.map(
		(_, i) => first.every(cells => /^-?[\d,]+$/.test(cells[i])) && 'figures',
	);
	const head = (name, i) => html`<th scope="col" class=${kinds[i]}>
		${name || html`<span class="away">${t('Actions')}</span>`}</th>`;
	const cell = (content, i) => html`<td data-head=${heads[i]} class=${kinds[i]}>${content}</td>`;
	const row = cells => html`<tr>${cells.map(cell)}</tr>`;
	function more({ target }) {
		const shown = body.rows.length;
		body.append(
			...items
				.slice(shown, shown + 5 * TABLE_MAX)
				.map(cellsOf)
				.map(row),
		);
		target.hidden = body.rows.length === items.length;
	}
	const made = html`<table>
			<caption>${caption}</caption>
			<thead><tr>${heads.map(head)}</tr></thead>
			<tbody>${first.map(row)}</tbody>
		</table>
		<p class="buttons" hidden=${items.length <= TABLE_MAX}>
			<button type="button" data-more @click=${more}>
				${t('Show more of {total}', { total: figure(items.length) })}</button>
		</p>`;
	const body = $('tbody', made);
	return made;
}

// Show all rows before printing.
addEventListener('beforeprint', () => {
	for (const button of document.querySelectorAll('[data-more]'))
		while (!button.hidden) button.click();
});

const fact = ([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`;
export const facts = list => html`<dl class="facts">${list.filter(Boolean).map(fact)}</dl>`;

export const wrong = text => html`<span class="wrong">${text}</span>`;

// Put a result into its place, and move the focus to its heading.
export function present(place, heading, body) {
	place.replaceChildren(html`<h2 tabindex="-1">${heading}</h2>${body}`);
	$('h2', place).focus();
}

const toastBox = $('#toast');

// Say at the foot of the window what was done, until the next click or key. The toast moves into an
// open dialog, which would otherwise hide it.
export function toast(text) {
	const parent = $('dialog[open]') ?? document.body;
	if (toastBox.parentNode !== parent) parent.append(toastBox);
	toastBox.replaceChildren(text);
}
for (const type of ['click', 'keydown', 'input'])
	addEventListener(type, () => toastBox.replaceChildren(), true);

export const copy = text =>
	navigator.clipboard.writeText(text).then(
		() => toast(t('Copied.')),
		() => toast(t('The browser does not let this page copy. Select the text and copy it.')),
	);

// The text of a file. A byte order mark wins over `encoding`, whose default is UTF-8.
export const readText = (file, encoding) =>
	new Promise((resolve, reject) => {
		const reader = new FileReader();
		reader.onload = () => resolve(reader.result);
		reader.onerror = () => reject(reader.error);
		reader.readAsText(file, encoding);
	});

// `text` is a string, or an array of its pieces.
export function saveFile(name, text) {
	const pieces = [text].flat();
	// Excel reads CSV as UTF-8 only after a byte order mark.
	if (name.endsWith('.csv') && pieces.some(piece => /[^\n -~]/.test(piece)))
		pieces.unshift('\ufeff');
	const href = URL.createObjectURL(new Blob(pieces, { type: 'application/octet-stream' }));
	Object.assign(document.createElement('a'), { href, download: name }).click();
	setTimeout(() => URL.revokeObjectURL(href), 60000);
}

// Open a dialog. It leaves the page when it is closed.
export function openDialog(title, body) {
	const id = `f${++ids}`;
	const dialog = html`<dialog aria-labelledby=${id}>
		<h2 id=${id}>${title}</h2>${body}
	</dialog>`.firstElementChild;
	dialog.addEventListener('close', () => {
		if (dialog.contains(toastBox)) document.body.append(toastBox);
		dialog.remove();
		// A refresh may have replaced the button that opened the dialog.
		if (document.activeElement === document.body) $('#main').focus({ preventScroll: true });
	});
	document.body.append(dialog);
	dialog.showModal();
	return dialog;
}

// Ask in a dialog. `act` gets the values of the fields. The dialog shows what `act` throws; what
// `act` returns replaces the question. Without `act` the dialog is only a message.
export function ask(title, body, button, act, kind = 'main', no = t('Cancel')) {
	const closer = (name, look) => html`<button type="button" class=${look}
		@click=${() => dialog.close()}>${name}</button>`;
	const send = submitting(async (values, form) => {
		const result = await act(values);
		if (!result) return dialog.close();
		form.replaceChildren(html`${result}<p class="buttons">${closer(t('Done'))}</p>`);
		$('button', form).focus();
	});
	const buttons = act
		? html`<button class=${kind}>${button}</button>${closer(no)}`
		: closer(t('Close'), 'main');
	const dialog = openDialog(
		title,
		html`<form novalidate @submit=${send}>
			${body}${formError()}<p class="buttons">${buttons}</p>
		</form>`,
	);
}

// Ask in the middle of an action. `answers` has the text of each button, by name. Returns the values
// of the fields, with the name of the button as `answer`; nothing if the person cancels. The focus
// begins at Cancel, so that the Enter that started the action cannot also answer.
export async function choose(title, body, answers, kind) {
	let values;
	function onSubmit({ target, submitter }) {
		values = Object.fromEntries(new FormData(target, submitter));
		dialog.close();
	}
	const button = ([name, text]) =>
		html`<button name="answer" value=${name} class=${kind}>${text}</button>`;
	const dialog = openDialog(
		title,
		html`<form novalidate @submit=${onSubmit}>${body}
			<p class="buttons">${Object.entries(answers).map(button)}
				<button type="button" autofocus @click=${() => dialog.close()}>${t('Cancel')}</button></p>
		</form>`,
	);
	const { ariaBusy } = document.body;
	document.body.ariaBusy = null;
	await new Promise(resolve => dialog.addEventListener('close', resolve));
	document.body.ariaBusy = ariaBusy;
	return values;
}
