// Ports. `id` in the address is one order; `view` is new, codes or new-codes; `state`, `direction`,
// `n` and `q` filter the list of orders.
import { NoSuchPage } from '../base/api.js';
import { addressOf, field, html, pageHeading, refresh, submitting } from '../base/dom.js';
import { t } from '../base/text.js';
import { parse, parseNumberOrBlock, spell } from '../model/number-format.js';
import { mayChange, me, ownOcn, readCarriers, registry } from '../model/session.js';
import { codeForm, openCodes } from '../ports/codes.js';
import { orderForm } from '../ports/form.js';
import { STATES, orderList, orderPage } from '../ports/orders.js';

let handed = []; // numbers from another page: there may be too many for an address
const kept = new Map(); // the forms keep their lists and results while one looks at other pages
let keptFor; // the carrier that those forms do not ask for

// Go to the form that ports these numbers 'in', or creates codes to port them 'out'.
export function goPort(direction, numbers) {
	handed = [...numbers];
	location.hash = `#/ports?view=${direction === 'in' ? 'new' : 'new-codes'}`;
}

const orderTitle = () => (registry.sole_carrier ? t('Port in') : t('New port order'));
const back = () => html`<p class="back"><a href="#/ports">${t('All port orders')}</a></p>`;

function formPage(title, make, numbers = handed.splice(0)) {
	if (numbers.length || !kept.has(make)) kept.set(make, make(numbers.map(spell).join('\n')));
	return html`${back()}<h1>${title}</h1>${kept.get(make)}`;
}

function head(current) {
	const tab = (name, query, text) =>
		html`<a href=${`#/ports${query}`} aria-current=${name === current && 'page'}>${text}</a>`;
	const actions = html`<a class="button" hidden=${!me.ocn} href="#/ports?view=new-codes">${t('Create port codes')}</a>
		<button class="main" data-write="port" @click=${() => goPort('in', [])}>${orderTitle()}</button>`;
	return html`${pageHeading(t('Ports'), mayChange() && actions)}
		${registry.sole_carrier && html`<p>${t('To port numbers out, select them under {numbers}.', { numbers: html`<a href="#/numbers">${t('Numbers')}</a>` })}</p>`}
		<nav class="port-tabs" aria-label=${t('Ports')}>
			${tab('open', '', t('Open orders'))}${tab('closed', '?state=closed', t('Closed orders'))}
			${me.ocn && tab('codes', '?view=codes', t('Port codes'))}
		</nav>`;
}

async function listPage(query, number) {
	const state = query.get('state') ?? 'open';
	const direction = me.ocn && query.get('direction');
	const q = query.get('q');
	const isOpen = name => ['open', 'pending', 'confirmed'].includes(name);
	const tab = isOpen(state) ? 'open' : 'closed';
	const find = submitting(async ({ number, ...values }) => {
		if (/\p{L}/u.test(number)) values.q = number.trim();
		else if (number.trim()) values.n = await parseNumberOrBlock(number, 'number');
		history.replaceState(null, '', addressOf('ports', values));
		refresh();
	});
	const states = Object.entries(STATES)
		.filter(([name]) => isOpen(name) === isOpen(state))
		.map(([name, [, word]]) => [name, word]);
	const fields = [
		{
			label: t('Number or customer'),
			name: 'number',
			type: 'search',
			'data-find': true,
			value: number ? spell(number) : q,
		},
		{ label: t('Status'), name: 'state', value: state, options: [[tab, t('All')], ...states] },
		me.ocn && {
			label: t('Direction'),
			name: 'direction',
			value: direction,
			options: [
				['', t('In and out')],
				['in', t('In')],
				['out', t('Out')],
			],
		},
	];
	return html`${head(tab)}
		<form class="row port-filter" @submit=${find}>${fields.filter(Boolean).map(field)}
			<p class="buttons"><button>${t('Find')}</button></p></form>
		${await orderList({ state, direction, number, q }, isOpen(state))}`;
}

export async function ports(query) {
	const typed = query.get('n')?.split(',').filter(Boolean);
	const numbers = typed && (await Promise.all(typed.map(text => parse(text))));
	const view = query.get('view');
	if (query.get('id'))
		return html`${back()}${await orderPage(query.get('id'), again => goPort('in', again))}`;
	if (view?.startsWith('new')) await readCarriers();
	if (keptFor !== ownOcn()) kept.clear();
	keptFor = ownOcn();
	if (view === 'new') return formPage(orderTitle(), orderForm, numbers);
	if (view === 'new-codes' && me.ocn) return formPage(t('Create port codes'), codeForm, numbers);
	if (view === 'codes' && me.ocn) return html`${head(view)}${await openCodes()}`;
	if (view) throw new NoSuchPage();
	return listPage(query, numbers?.[0]);
}
