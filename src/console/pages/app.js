// Routes each address to its page, draws the header and the notice, and handles the keyboard
// shortcuts. README.md lists the modules.
import { NoSuchPage, Problem, get } from '../base/api.js';
import { $, addressOf, announceShown, ask, html, onClick, readQuery, toast } from '../base/dom.js';
import { LANGUAGES, STAFF_LANGUAGES, chooseLanguage, language, t } from '../base/text.js';
import { isBlock, numberAddress, parse, parsePrefix, spell } from '../model/number-format.js';
import * as session from '../model/session.js';
import { authority, isStaff, me, registry } from '../model/session.js';
import { offerRoute } from '../ui/route-offer.js';
import { cancelLink } from './cancel.js';
import { lookup } from './lookup.js';
import { signIn } from './sign-in.js';
import { subscriber } from './subscriber.js';

// A browser does not fetch a module again that it once failed to get, so only a reload helps then.
let hasLostModule = false;

// The staff's pages are loaded when they are opened.
const lazy =
	(file, name) =>
	(...words) =>
		import(file).then(
			module => module[name](...words),
			() => {
				hasLostModule = true;
				throw new Problem(t('Reload the page.'));
			},
		);
const addNumber = lazy('./add.js', 'addNumber');
const allocate = lazy('./allocate.js', 'allocate');
const carrier = lazy('./carriers.js', 'carrier');
const carriers = lazy('./carriers.js', 'carriers');
const changes = lazy('./history.js', 'changes');
const cluster = lazy('./cluster.js', 'cluster');
const freeBlocks = lazy('./free-blocks.js', 'freeBlocks');
const holders = lazy('./history.js', 'holders');
const labelCounts = lazy('./label-counts.js', 'labelCounts');
const numberList = lazy('./number-list.js', 'numberList');
const numberPage = lazy('./number.js', 'numberPage');
const overview = lazy('./overview.js', 'overview');
const pool = lazy('./pools.js', 'pool');
const pools = lazy('./pools.js', 'pools');
const portReport = lazy('./port-report.js', 'portReport');
const ports = lazy('./ports.js', 'ports');
const routing = lazy('./routing.js', 'routing');
const settings = lazy('./settings.js', 'settings');
const utilization = lazy('./utilization.js', 'utilization');
const sampleLabels = lazy('../model/labels.js', 'sampleLabelsOnce');
const importPage = isSync => () => lazy('./import.js', 'filePage')(isSync);

// address: title, page, who may see it, name in the header. An address that ends in a slash is
// followed by a number or block.
const PAGES = new Map(
	Object.entries({
		'': [t('Who serves this number?'), lookup],
		'my-number': [t('My number'), subscriber],
		cancel: [t('Cancel the port'), cancelLink],
		'sign-in': [t('Sign in'), signIn],
		overview: [t('Overview'), overview, 'staff', t('Overview')],
		'port-report': [t('Port report'), portReport, 'staff'],
		utilization: [t('Utilization by carrier'), utilization, 'staff'],
		'free-blocks': [t('Free blocks'), freeBlocks, 'authority'],
		numbers: [t('Numbers'), numberList, 'staff', t('Numbers')],
		'numbers/': [t('Number'), numberPage, 'staff'],
		counts: [t('Counts by label'), labelCounts, 'staff'],
		add: [t('Add a number'), addNumber, 'staff'],
		import: [t('Import numbers'), importPage(false), 'staff'],
		sync: [t('Sync a list'), importPage(true), 'authority'],
		assign: [t('Allocate or reserve numbers'), allocate, 'authority'],
		allocate: [t('Allocate numbers'), allocate, 'carrier'],
		routing: [t('Routing'), routing, 'staff', t('Routing')],
		ports: [t('Ports'), ports, 'staff', t('Ports')],
		holders: [t('Who held a number?'), holders, 'staff', t('Look up')],
		pools: [t('Pools'), pools, 'authority', t('Pools')],
		'pools/': [t('Pool'), pool, 'authority'],
		carriers: [t('Carriers'), carriers, 'authority', t('Carriers')],
		changes: [t('Changes'), changes, 'staff', t('Changes')],
		carrier: [t('Our carrier'), carrier, 'carrier', t('Carrier')],
		cluster: [t('Cluster'), cluster, 'authority', t('Cluster')],
		settings: [t('Settings'), settings, 'authority', t('Settings')],
	}),
);
const WRITING_PAGES = ['add', 'import', 'sync', 'assign', 'allocate']; // not for a read-only key
const LABEL_PAGES = ['numbers', 'routing', 'import']; // they offer the labels that are in use
const WATCH_MS = 5000;

const main = $('#main');
// A reader's key gets the pages of the authority.
const isFor = readers => isStaff() && ['staff', me.ocn ? 'carrier' : 'authority'].includes(readers);
const searchPage = () => (session.ownOcn() ? '#/numbers' : '#/holders');
let turn = 0; // only the page that was asked for last is shown

// The parts of the browser's address: #/name/argument?query
function readAddress() {
	// A mail program may cut a link short, or add punctuation.
	const token = /^#\/cancel\b\/?([\w-]*)/.exec(location.hash)?.[1];
	if (token !== undefined) return { name: 'cancel', token };
	const [, name, argument, query] = /^#?\/?([^/?]*)\/?([^?]*?)\/?(?:\?(.*))?$/.exec(
		location.hash,
	);
	// Unlike decodeURIComponent, this accepts a stray %.
	const number = readQuery(`n=${argument.replaceAll('&', '%26')}`).get('n') || undefined;
	return { name: name.toLowerCase(), number, query };
}

// The proper address for a number or pool that is not written as in the API. The registrar reads
// it like typed text, and so refuses what is ambiguous.
async function properAddress(name, text) {
	if ((name === 'pools' ? /^\+\d{1,15}$/ : /^\+\d{1,15}\*?$/).test(text)) return null;
	try {
		if (name === 'pools') return `#/pools/${await parsePrefix(text, 'address')}`;
		return numberAddress(await parse(text, 'address'));
	} catch (problem) {
		throw problem.field ? new NoSuchPage(problem.message) : problem;
	}
}

async function show({ isNew = true, news } = {}) {
	const own = ++turn;
	let { name, number, query, token } = readAddress();
	let [title, page, readers] = PAGES.get(number ? `${name}/` : name) ?? [t('Page not found')];
	const slow = setTimeout(() => own === turn && isNew && fill('page', loading(title)), 120);
	let look, body;
	main.inert = true;
	try {
		await session.renew();
		// Without a connection, a reload would replace the console with the browser's error page.
		if (hasLostModule) return await get('registry').then(() => location.reload());
		if (own !== turn) return;
		if (isStaff() && page === signIn) return location.replace('#/overview');
		// Keep the address, so that its page appears after signing in.
		if (readers && !isStaff())
			[name, title, page, readers, number] = ['sign-in', t('Sign in'), signIn];
		look = `page ${number ? 'one' : name || 'home'}${readers ? '' : ' public'}`;
		header(name, isStaff() && page !== numberList);
		watch();
		if (!page) throw new NoSuchPage();
		if (readers && !isFor(readers))
			throw new NoSuchPage(
				me.ocn
					? t('This page needs a key of the authority.')
					: t('This page needs a carrier’s key.'),
			);
		if (WRITING_PAGES.includes(name) && !session.mayChange())
			throw new NoSuchPage(t('This page needs a key that may make changes.'));
		const proper = number && (await properAddress(name, number));
		if (own !== turn) return;
		if (proper) return location.replace(proper);
		setTitle(number ? spell(number) : title);
		// The whole list begins with the numbers that the sample would read.
		const isWholeList = page === numberList && !query;
		if (LABEL_PAGES.includes(name) && !isWholeList) await sampleLabels(session.ownOcn());
		body = await page(readQuery(query), number ?? token);
	} catch (error) {
		if (!(error instanceof Problem)) reportError(error);
		look = 'page';
		body = error instanceof NoSuchPage ? notFound(error) : failed(title, error);
		if (error instanceof NoSuchPage && own === turn) setTitle(t('Page not found'));
	} finally {
		clearTimeout(slow);
	}
	if (own !== turn) return;
	fill(look, body);
	if (own > 1) main.focus({ preventScroll: true });
	announceShown();
	if (news) toast(news);
}

function fill(className, body) {
	Object.assign(main, { className, inert: false }).replaceChildren(body);
}

const setTitle = text => (document.title = `${text} – ${authority.name ?? registry.zone}`);

const notFound = ({ message }) => html`<h1>${t('Page not found')}</h1>
	<p>${message || t('There is no page at this address. Check it for a typing mistake.')}</p>
	<p class="buttons">
		<a class="button" href=${isStaff() ? searchPage() : '#/'}>${t('Find a number')}</a></p>`;

const failed = (title, error) => html`<h1>${title}</h1>
	<div class="empty">
		<p><strong>${t('This page could not be loaded.')}</strong> ${error.message}</p>
		<p>${t('Try again, or use the console of another registrar of the cluster.')}</p>
		<p><button @click=${() => show()}>${t('Try again')}</button></p>
	</div>`;

const loading = title => html`<h1>${title}</h1>
	<p class="hint" role="status">${t('Loading …')}</p>
	<div class="wait" aria-hidden="true">${Array.from({ length: 8 }, () => html`<i></i>`)}</div>`;

// ---- the header

function rights() {
	const all = me.ocn
		? [
				t('Read the numbers of the carrier'),
				t('Change them, and allocate available numbers'),
				t('Order and answer ports, issue PINs and port codes'),
				t('Release and unlock numbers, add and revoke keys'),
			]
		: [
				t('Read every number and its history'),
				t('Change every number'),
				t('Open pools, create keys, freeze and undo'),
			];
	const granted = all.slice(0, session.mayChange() ? { change: 2, port: 3 }[me.scope] : 1);
	ask(
		t('Key {name}', me),
		html`<p>${t('With this key you may:')}</p>
			<ul class="may">${granted.map(what => html`<li>${what}</li>`)}</ul>`,
	);
}

// A complete number opens its page. Any other text goes to the page Numbers, which has its own
// search field.
function searchForm() {
	const find = onClick(async () => {
		const q = $('#top [name=find]').value.trim();
		const item = /^\P{L}+$/u.test(q) && (await parse(q).catch(() => {}));
		const isNumber = item && !isBlock(item);
		location.hash = isNumber ? numberAddress(item) : addressOf('numbers', { q });
	});
	return html`<form role="search" aria-label=${t('Whole registry')} @submit=${find}>
		<input name="find" type="search" autocomplete="off" aria-label=${t('Number or subscriber')}
			placeholder=${t('Number or subscriber')}></form>`;
}

function header(name, hasSearch) {
	const links = [...PAGES]
		.filter(([, page]) => isFor(page[2]) && page[3])
		// The authority of several carriers reaches Routing through Carriers.
		.filter(([to]) => to !== 'routing' || session.ownOcn())
		.map(
			([to, page]) =>
				html`<a href=${'#/' + to} aria-current=${to === name && 'page'}>${page[3]}</a>`,
		);
	const party = me?.ocn ? session.carrierName(me.ocn) : t('Numbering authority');
	// Only the proxy can end a single sign-on.
	const corner = isStaff()
		? html`<button class="who" @click=${rights}>
				<bdi>${me.name}</bdi>
				${party !== me.ocn && html`<bdi class="hint">${party}</bdi>`}</button>
			<button class="plain" hidden=${!!me.single_sign_on && !authority.sign_out_url}
				@click=${onClick(session.signOut)}>${t('Sign out')}</button>`
		: html`<a href="#/my-number">${t('My number')}</a><a href="#/sign-in">${t('Sign in')}</a>`;
	const top = $('#top');
	const toggle = ({ target }) => (target.ariaExpanded = top.classList.toggle('open'));
	const { logo, help_url: helpUrl } = authority;
	top.classList.remove('open');
	top.replaceChildren(html`<a class="zone" href="#/">
			${logo ? html`<img src=${logo} alt="">` : html`<b aria-hidden="true">+</b>`}
			<bdi>${authority.name ?? registry.zone}</bdi></a>
		${languageChooser(isStaff() ? STAFF_LANGUAGES : Object.keys(LANGUAGES))}
		<button class="menu" aria-expanded="false" @click=${toggle}>${t('Menu')}</button>
		${isStaff() && html`<nav aria-label=${t('Pages')}>${links}</nav>`}
		${hasSearch && searchForm()}
		<div class="me">
			${helpUrl && html`<a href=${helpUrl} target="_blank">${t('Help')}</a>`}${corner}
		</div>`);
}

const languageChooser = offered =>
	offered.length > 1 &&
	html`<select name="language" aria-label=${t('Language')}
		@change=${({ target }) => chooseLanguage(target.value)}>
		${offered.map(one => new Option(LANGUAGES[one], one, false, one === language))}
	</select>`;

// ---- the notice, which says why nothing can be changed and disables the buttons for changes

let isWatching = false;

async function watch() {
	if (isWatching || document.hidden) return;
	isWatching = true;
	// After a sign-in has ended, the buttons must stay on: they lead to signing in again.
	const why = me
		? await session.obstacle().catch(error => (error.status === 401 ? '' : error.message))
		: '';
	isWatching = false;
	if (why !== $('#notice').textContent) $('#notice').textContent = why;
}

// data-write marks a button or link that changes something; "port" or "all" if it needs that right.
// It is hidden from a key without the right, and the fields of its form only show their values.
// data-needs does the same for a form whose button comes later. With data-off, a button has a
// reason of its own to be off.
function guardButtons() {
	const isClosed = $('#notice').textContent !== '';
	for (const one of document.querySelectorAll('[data-write], form[data-needs]')) {
		const isForm = one.matches('form');
		const lacksRight = isStaff() && !session.may(one.dataset.write ?? one.dataset.needs);
		if (!isForm) one.disabled = isClosed || 'off' in one.dataset;
		if (!lacksRight) continue;
		if (!isForm) one.hidden = true;
		const form = isForm ? one : one.type === 'submit' && one.form;
		for (const input of form ? form.querySelectorAll('input, textarea, select') : [])
			input[input.matches('select, [type=file], [type=checkbox]') ? 'disabled' : 'readOnly'] =
				true;
	}
}

// ---- keyboard shortcuts

const KEYS = [
	['/', t('Find')],
	['↑ ↓', t('Move in a list')],
	[t('Space'), t('Select a row')],
	[t('Shift ↑ ↓'), t('Select several')],
	[t('Ctrl A'), t('Select all')],
	[t('Enter'), t('Open')],
	['J, K', t('Next or previous number')],
	[t('Ctrl Enter'), t('Save the changes')],
	[t('Esc'), t('Close, or clear the filter')],
	['?', t('This list')],
];
let hasShortcuts = true; // optional, as speech input triggers them by accident (WCAG 2.1.4)

function help() {
	const row = ([key, does]) => html`<div><dt><kbd>${key}</kbd></dt><dd>${does}</dd></div>`;
	ask(
		t('Keyboard shortcuts'),
		html`<dl class="keys">${KEYS.map(row)}</dl>
			<p><label><input type="checkbox" checked @change=${() => (hasShortcuts = !hasShortcuts)}>${t('Use the keys /, ?, J and K')}</label></p>`,
	);
}

addEventListener('keydown', event => {
	if (event.key === 'Escape') $('#top.open .menu')?.click();
	if (!hasShortcuts || event.ctrlKey || event.metaKey || event.altKey) return;
	if (event.target.closest('input, textarea, select, dialog')) return;
	if (event.key === '/') {
		event.preventDefault();
		const search = $('[data-find]') ?? $('#top [name=find]');
		if (search?.checkVisibility()) search.focus();
		else location.hash = isStaff() ? searchPage() : '#/';
	}
	if (event.key === '?') help();
	$(`[data-key="${CSS.escape(event.key.toLowerCase())}"]`)?.click();
});
$('.skip').textContent = t('Skip to the page');
$('.skip').addEventListener('click', event => {
	event.preventDefault();
	main.focus();
});
addEventListener('submit', event => event.preventDefault(), true); // no form leaves the page
for (const type of ['click', 'keydown']) addEventListener(type, session.keepAlive, true);
addEventListener('beforeunload', event => $('dialog.batch') && event.preventDefault());
addEventListener('refused', offerRoute);
addEventListener('stale', ({ detail }) => show({ isNew: false, news: detail }));
addEventListener('hashchange', () => {
	for (const dialog of document.querySelectorAll('dialog')) dialog.close();
	scrollTo(0, 0);
	show();
});
new MutationObserver(guardButtons).observe(document.body, { childList: true, subtree: true });
setInterval(watch, WATCH_MS);
show();
