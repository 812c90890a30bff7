// Ports. `id` in the address is one order; `again` repeats one; `view` is new, codes or new-codes;
// `state`, `direction`, `n` and `q` filter the list of orders. `state` may also be overdue or ready.
import * as api from '../base/api.js';
import { NoSuchPage } from '../base/api.js';
import { addressOf, field, html, onClick, pageHeading, saveFile } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { handOver, takeHanded } from '../base/visit.js';
import { parse, spell } from '../model/number-format.js';
import { may, me, readCarriers, registry } from '../model/session.js';
import { codeForm, openCodes } from '../ports/codes.js';
import { orderForm } from '../ports/form.js';
import { orderList } from '../ports/order-list.js';
import { orderPage } from '../ports/order-page.js';
import { MARKS, STATES, orderLink } from '../ports/orders.js';
import { state as stateMark } from '../ui/components.js';
import { filteredList, searchField } from '../ui/filter.js';

// The marks by which the registrar counts and filters open orders
const COUNTS = {
	overdue: n => plural(n, '{n} order is overdue', '{n} orders are overdue'),
	ready: n => plural(n, '{n} order is ready to activate', '{n} orders are ready to activate'),
};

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

// `save` exports the list, if it has a file.
function head(current, save) {
	const tab = (name, query, text) =>
		html`<a href=${`#/ports${query}`} aria-current=${name === current && 'page'}>${text}</a>`;
	const actions = html`<a class="button" hidden=${!hasCodes()} href="#/ports?view=new-codes">${t('Create port codes')}</a>
		<button class="main" data-write="port" @click=${() => goPort('in', [])}>${orderTitle()}</button>`;
	return html`${pageHeading(t('Ports'), [save && html`<button @click=${save}>${t('Export')}</button>`, may('port') && actions])}
		${registry.sole_carrier && html`<p>${t('To port numbers out, select them under {numbers}.', { numbers: html`<a href="#/numbers">${t('Numbers')}</a>` })}</p>`}
		<nav class="port-tabs" aria-label=${t('Ports')}>
			${tab('open', '', t('Open orders'))}${tab('closed', '?state=closed', t('Closed orders'))}
			${hasCodes() && tab('codes', '?view=codes', t('Port codes'))}
			<a href="#/port-report">${t('Port report')}</a>
		</nav>`;
}

// The query of GET /v1/ports for the values of the filter. The registrar searches for whatever was
// typed, but a range or block finds the orders with any of its numbers.
async function ordersQuery({ q, state, direction }) {
	const text = q.trim();
	const isSpan = /\.\.|\*$/.test(text) && !/\p{L}/u.test(text);
	return {
		direction,
		...(Object.hasOwn(COUNTS, state) ? { state: 'open', only: state } : { state }),
		...(isSpan ? { number: await parse(text, 'q') } : { q: text }),
	};
}

// How many orders have each mark, as links to their lists
async function markCounts() {
	const { kinds } = await api.get('attention', { limit: 1 });
	const links = Object.entries(COUNTS).flatMap(([mark, inWords]) => {
		const { count, more } = kinds.find(({ kind }) => kind === `port-${mark}`) ?? {};
		if (!count) return [];
		const text = more ? t('At least {orders}', { orders: inWords(count) }) : inWords(count);
		return html`<a href=${addressOf('ports', { state: mark })}>${stateMark(MARKS[mark][0], text)}</a>`;
	});
	return links.length > 0 && html`<p class="buttons">${links}</p>`;
}

async function listPage(query, number) {
	const state = query.get('state') ?? 'open';
	const direction = me.ocn && query.get('direction');
	const q = query.get('q');
	const isOpen = name => ['open', 'pending', 'confirmed', ...Object.keys(COUNTS)].includes(name);
	const tab = isOpen(state) ? 'open' : 'closed';
	const makeList = async values => orderList(await ordersQuery(values), isOpen(state));
	const states = [...Object.keys(STATES), ...Object.keys(COUNTS)]
		.filter(name => isOpen(name) === isOpen(state))
		.map(name => [name, (STATES[name] ?? MARKS[name])[1]]);
	const directions = [
		['', t('In and out')],
		['in', t('In')],
		['out', t('Out')],
	];
	const fields = [
		searchField('q', t('Number, subscriber or reference'), number ? spell(number) : q),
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
	const [[form, list], counts] = await Promise.all([
		filteredList(fields, values => addressOf('ports', values), makeList),
		isOpen(state) && markCounts(),
	]);
	const save = onClick(async () => {
		const filter = await ordersQuery(Object.fromEntries(new FormData(form)));
		saveFile(`${tab}-orders.csv`, (await api.getCsv('ports', filter)).pieces);
	});
	return html`${head(tab, save)}${counts}${form}${list}`;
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
