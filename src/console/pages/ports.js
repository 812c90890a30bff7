// Ports. `id` in the address is one order; `again` repeats one; `view` is new, codes or new-codes;
// `state`, `direction`, `n` and `q` filter the list of orders.
import * as api from '../base/api.js';
import { NoSuchPage } from '../base/api.js';
import { addressOf, field, html, pageHeading } from '../base/dom.js';
import { t } from '../base/text.js';
import { handOver, takeHanded } from '../base/visit.js';
import { parse, parseNumberOrBlock, spell } from '../model/number-format.js';
import { may, me, readCarriers, registry } from '../model/session.js';
import { codeForm, openCodes } from '../ports/codes.js';
import { orderForm } from '../ports/form.js';
import { STATES, orderLink, orderList, orderPage } from '../ports/orders.js';
import { filteredList, searchField } from '../ui/filter.js';

// Go to the form that ports these numbers 'in', or creates codes to port them 'out'.
export const goPort = (direction, numbers) =>
	handOver(`#/ports?view=${direction === 'in' ? 'new' : 'new-codes'}`, [...numbers]);

// A port code is for another carrier in the registry.
const hasCodes = () => !!me.ocn && !registry.sole_carrier;
const orderTitle = () => (registry.sole_carrier ? t('Port in') : t('New port order'));
const back = () => html`<p class="back"><a href="#/ports">${t('All port orders')}</a></p>`;

function requirePortRight() {
	if (!may('port')) throw new NoSuchPage(t('Your key may not do this.'));
}

function formPage(title, make, numbers = takeHanded() ?? []) {
	requirePortRight();
	return html`${back()}<h1>${title}</h1>${make(numbers.map(spell).join('\n'))}`;
}

async function againPage(id) {
	requirePortRight();
	const [earlier] = await Promise.all([
		api.get(`ports/${encodeURIComponent(id)}`),
		readCarriers(),
	]);
	return html`${back()}<h1>${t('Order again')}</h1>
		<p>${t('The new order gets the terms of the order for {numbers}. Check the numbers, and then correct what was wrong.', { numbers: orderLink(earlier) })}</p>
		${orderForm(earlier.numbers.map(spell).join('\n'), earlier)}`;
}

function head(current) {
	const tab = (name, query, text) =>
		html`<a href=${`#/ports${query}`} aria-current=${name === current && 'page'}>${text}</a>`;
	const actions = html`<a class="button" hidden=${!hasCodes()} href="#/ports?view=new-codes">${t('Create port codes')}</a>
		<button class="main" data-write="port" @click=${() => goPort('in', [])}>${orderTitle()}</button>`;
	return html`${pageHeading(t('Ports'), may('port') && actions)}
		${registry.sole_carrier && html`<p>${t('To port numbers out, select them under {numbers}.', { numbers: html`<a href="#/numbers">${t('Numbers')}</a>` })}</p>`}
		<nav class="port-tabs" aria-label=${t('Ports')}>
			${tab('open', '', t('Open orders'))}${tab('closed', '?state=closed', t('Closed orders'))}
			${hasCodes() && tab('codes', '?view=codes', t('Port codes'))}
			<a href="#/port-report">${t('Port report')}</a>
		</nav>`;
}

async function listPage(query, number) {
	const state = query.get('state') ?? 'open';
	const direction = me.ocn && query.get('direction');
	const q = query.get('q');
	const isOpen = name => ['open', 'pending', 'confirmed'].includes(name);
	const tab = isOpen(state) ? 'open' : 'closed';
	async function makeList({ q: text, ...values }) {
		const search = /\p{L}/u.test(text)
			? { q: text.trim() }
			: { number: text.trim() && (await parseNumberOrBlock(text, 'q')) };
		return orderList({ ...values, ...search }, isOpen(state));
	}
	const states = Object.entries(STATES)
		.filter(([name]) => isOpen(name) === isOpen(state))
		.map(([name, [, word]]) => [name, word]);
	const directions = [
		['', t('In and out')],
		['in', t('In')],
		['out', t('Out')],
	];
	const fields = [
		searchField('q', t('Number or subscriber'), number ? spell(number) : q),
		field({
			label: t('Status'),
			name: 'state',
			value: state,
			options: [[tab, t('All')], ...states],
		}),
		me.ocn &&
			field({
				label: t('Direction'),
				name: 'direction',
				value: direction,
				options: directions,
			}),
	];
	return html`${head(tab)}${await filteredList(fields, values => addressOf('ports', values), makeList)}`;
}

export async function ports(query) {
	const typed = query.get('n')?.split(',').filter(Boolean);
	const numbers = typed && (await Promise.all(typed.map(text => parse(text))));
	const view = query.get('view');
	if (query.get('id')) return html`${back()}${await orderPage(query.get('id'))}`;
	if (query.get('again')) return againPage(query.get('again'));
	if (view?.startsWith('new')) await readCarriers();
	if (view === 'new') return formPage(orderTitle(), orderForm, numbers);
	if (view === 'new-codes' && me.ocn) return formPage(t('Create port codes'), codeForm, numbers);
	if (view === 'codes' && me.ocn) return html`${head(view)}${await openCodes()}`;
	if (view) throw new NoSuchPage();
	return listPage(query, numbers?.[0]);
}
