// Chooses the page for the address, draws the head and the notice, and knows the keys that work
// everywhere. doc/web.md lists the modules.
import { carriers, carrier } from './carriers.js';
import { $, ask, day, html, say } from './dom.js';
import { get } from './get.js';
import { importFile } from './import.js';
import { mine } from './mine.js';
import { number } from './number.js';
import { numbers } from './numbers.js';
import { changes, held, registrars } from './office.js';
import { who } from './parts.js';
import { pool, pools } from './pools.js';
import { portIn, portOut } from './ports.js';
import { home, signIn } from './public.js';
import * as registry from './registry.js';
import { spell } from './tel.js';

// address: title, page, who may see it, name in the head. An address that ends in a slash is
// followed by digits.
const PAGES = new Map(
	Object.entries({
		'': ['Who serves a number?', home],
		'my-number': ['My number', mine],
		'sign-in': ['Sign in', signIn],
		numbers: ['Our numbers', numbers, 'carrier', 'Numbers'],
		'numbers/': ['Number', number, 'staff'],
		import: ['Import numbers', importFile, 'carrier'],
		get: ['Get numbers', get, 'carrier', 'Get numbers'],
		'port-in': ['Port in', portIn, 'carrier', 'Port in'],
		'port-out': ['Port out', portOut, 'carrier', 'Port out'],
		held: ['Who held a number?', held, 'staff', 'Look up'],
		pools: ['Pools', pools, 'authority', 'Pools'],
		'pools/': ['Pool', pool, 'authority'],
		carriers: ['Carriers', carriers, 'authority', 'Carriers'],
		changes: ['Changes', changes, 'staff', 'Changes'],
		carrier: ['Our carrier', carrier, 'carrier', 'Carrier'],
		registrars: ['Registrars', registrars, 'authority', 'Registrars'],
	}),
);
const WATCH_MS = 5000;

const main = $('#main');
const isFor = readers => registry.me && ['staff', registry.me.role].includes(readers);
const start = () => (registry.me.ocn ? '#/numbers' : '#/held');
let turn = 0; // only the page that was asked for last is shown

async function show({ isNew = true, news } = {}) {
	const own = ++turn;
	let [, name = '', n, query] =
		/^#\/([a-z-]*)(?:\/(\d{1,15}\*?))?(?:\?(.*))?$/.exec(location.hash) ?? [];
	if (!PAGES.has(n ? `${name}/` : name)) [name, n] = [''];
	let [title, page, readers] = PAGES.get(n ? `${name}/` : name);
	if (registry.me && (page === signIn || (readers && !isFor(readers))))
		return location.replace(start());
	// The address stays, so its page comes after signing in.
	if (readers && !registry.me) [name, title, page, readers, n] = ['sign-in', 'Sign in', signIn];
	const slow = setTimeout(() => own === turn && isNew && fill('page', loading(title)), 120);
	let look = `page ${n ? 'one' : name || 'home'}${readers ? '' : ' public'}`;
	let body;
	main.inert = true;
	try {
		if (!registry.zone) await registry.begin();
		head(name);
		watch();
		document.title = `${n ? spell(n) : title} – ${registry.zone.slice(0, -1)}`;
		body = await page(new URLSearchParams(query), n);
	} catch (error) {
		if (!(error instanceof registry.Refusal)) reportError(error);
		[look, body] = ['page', failed(title, error)];
	}
	clearTimeout(slow);
	if (own !== turn) return;
	fill(look, body);
	if (own > 1) main.focus({ preventScroll: true });
	main.dispatchEvent(new Event('shown'));
	if (news) say(news);
}

function fill(className, body) {
	Object.assign(main, { className, inert: false }).replaceChildren(body);
}

const failed = (title, error) => html`<h1>${title}</h1>
	<div class="empty">
		<p><strong>This page could not be read.</strong> ${error.message}</p>
		<p>Try again, or use the console of another registrar of the cluster.</p>
		<p><button @click=${() => show()}>Try again</button></p>
	</div>`;

const loading = title => html`<h1>${title}</h1>
	<p class="hint" role="status">Reading from the registry …</p>
	<div class="wait" aria-hidden="true">${Array.from({ length: 8 }, () => html`<i></i>`)}</div>`;

// ---- the head

function rights() {
	const { key, ocn, may, until } = registry.me;
	const all = ocn
		? [
				'Read the numbers of the carrier',
				'Change them, and take free numbers',
				'Port and release numbers, add and revoke keys',
			]
		: [
				'Read every number and its history',
				'Change every number',
				'Open pools, make keys, freeze and undo',
			];
	const items = all.slice(0, { read: 1, change: 2 }[may]).map(what => html`<li>${what}</li>`);
	ask(
		`Key ${key}`,
		html`<p>With this key you may${until && `, until ${day(until)}`}:</p>
			<ul class="may">${items}</ul>`,
	);
}

// Loading the page anew forgets the key, and all that was read with it.
const signOut = () => location.replace(location.pathname);

function head(name) {
	const { me } = registry;
	const links = [...PAGES]
		.filter(([, page]) => isFor(page[2]) && page[3])
		.map(
			([to, page]) =>
				html`<a href=${'#/' + to} aria-current=${to === name && 'page'}>${page[3]}</a>`,
		);
	const corner = me
		? html`<button class="who" @click=${rights}>
				${me.ocn ? who(me.ocn) : html`<bdi>Numbering authority</bdi>`}</button>
			<button class="plain" @click=${signOut}>Sign out</button>`
		: html`<a href="#/my-number">My number</a><a href="#/sign-in">Sign in</a>`;
	const zone = registry.zone.slice(0, -1);
	$('#top').replaceChildren(html`<a class="zone" href="#/"><b aria-hidden="true">+</b>${zone}</a>
			${me && html`<nav aria-label="Pages">${links}</nav>`}
			<div class="me">${corner}</div>`);
}

// ---- the notice says once why nothing can be changed, and turns off the buttons that would

let isWatching = false;

async function watch() {
	if (isWatching || document.hidden) return;
	isWatching = true;
	const mayChange = registry.me || location.hash.startsWith('#/my-number');
	const why = mayChange ? await registry.obstacle().catch(error => error.message) : '';
	isWatching = false;
	if (why !== $('#notice').textContent) $('#notice').textContent = why;
}

// data-write marks a button that changes something; "all" if it needs a key with all rights. With
// data-off it has a reason of its own to be off.
function guardButtons() {
	const isClosed = $('#notice').textContent !== '';
	for (const button of document.querySelectorAll('[data-write]')) {
		const lacksRight = button.dataset.write === 'all' && registry.me?.may === 'change';
		button.disabled = isClosed || lacksRight || 'off' in button.dataset;
		if (lacksRight) button.title = 'Your key may not do this.';
	}
}

// ---- keys

const KEYS = [
	['/', 'Find'],
	['↑ ↓', 'Move in a list'],
	['Space', 'Choose a row'],
	['Shift ↑ ↓', 'Choose several'],
	['Ctrl A', 'Choose all that were found'],
	['S', 'Sort by number or by change'],
	['Enter', 'Open'],
	['J, K', 'Next or previous number'],
	['Ctrl Enter', 'Send the changes'],
	['Esc', 'Close, or discard the filter'],
	['?', 'This list'],
];
let hasShortcuts = true; // speech input sets them off by accident (WCAG 2.1.4)

function help() {
	const row = ([key, does]) => html`<div><dt><kbd>${key}</kbd></dt><dd>${does}</dd></div>`;
	ask(
		'Keys',
		html`<dl class="keys">${KEYS.map(row)}</dl>
			<p><label><input type="checkbox" checked @change=${() => (hasShortcuts = !hasShortcuts)}>
				Use the keys /, ?, J and K</label></p>`,
	);
}

addEventListener('keydown', event => {
	if (!hasShortcuts || event.ctrlKey || event.metaKey || event.altKey) return;
	if (event.target.closest('input, textarea, select, dialog')) return;
	if (event.key === '/') {
		event.preventDefault();
		if ($('[data-find]')) $('[data-find]').focus();
		else location.hash = registry.me ? start() : '#/';
	}
	if (event.key === '?') help();
	$(`[data-key="${CSS.escape(event.key.toLowerCase())}"]`)?.click();
});
$('.skip').addEventListener('click', event => {
	event.preventDefault();
	main.focus();
});
addEventListener('submit', event => event.preventDefault(), true); // no form leaves the page
addEventListener('beforeunload', event => $('dialog.steps') && event.preventDefault());
addEventListener('stale', ({ detail }) => show({ isNew: false, news: detail }));
addEventListener('hashchange', () => {
	for (const dialog of document.querySelectorAll('dialog')) dialog.close();
	scrollTo(0, 0);
	show();
});
new MutationObserver(guardButtons).observe(document.body, { childList: true, subtree: true });
setInterval(watch, WATCH_MS);
show();
