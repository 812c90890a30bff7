// A carrier's own page, and the authority's list of all carriers.
import * as api from './api.js';
import { Problem } from './api.js';
import { confirmButton, contactLink, shownKey, state } from './components.js';
import { $, ask, day, field, figure, general, html, refresh, submitting, table } from './dom.js';
import { readContacts } from './fields.js';
import * as session from './session.js';
import { carrierName, me, readCarriers } from './session.js';

const RIGHTS = { all: 'Everything', change: 'Change', read: 'Read' };

const patch = (ocn, values) => api.change('PATCH', `carriers/${ocn}`, values);

function readName(text) {
	if (!text.trim()) throw new Problem('Write the name of the carrier.', 'name');
	return text.trim();
}

function createKey(label, ocn, values) {
	if (!/^[a-z0-9-]{1,63}$/.test(label))
		throw new Problem('Use small letters, digits and hyphens.', 'label');
	const name = `${label}.${ocn.toLowerCase()}`;
	return api.change('POST', 'keys', { name, role: 'carrier', ocn, ...values });
}

// The keys of a carrier, with buttons that revoke and add
function keyList(ocn, keys) {
	const descendants = ({ name }) =>
		keys.filter(key => key.made_by === name).flatMap(key => [key.name, ...descendants(key)]);
	const also = key =>
		descendants(key).length > 0
			? ` So do the keys that were created with it: ${descendants(key).join(', ')}.`
			: '';
	const revoke = key =>
		!descendants(key).includes(me.name) &&
		confirmButton({
			verb: 'Revoke',
			object: key.name,
			kind: 'danger',
			needs: 'all',
			text: `It stops working at once, everywhere.${also(key)} This cannot be undone.`,
			act: () => api.change('DELETE', `keys/${key.name}`),
			done: `${key.name} is revoked.`,
		});
	const cells = key => [
		html`<bdi>${key.name}</bdi>`,
		RIGHTS[key.may] + (key.expires ? `, until ${day(key.expires)}` : ''),
		html`${day(key.created)}${key.made_by && html` by <bdi>${key.made_by}</bdi>`}`,
		...(key.name === me.name
			? ['Now, by you', '']
			: [key.last_used ? day(key.last_used) : 'Not known', revoke(key)]),
	];
	const addKey = () =>
		ask(
			'Add a key',
			html`${[
				{ label: 'Name', name: 'label', hint: 'Who or what uses it. Example: billing' },
				{
					label: 'May',
					name: 'may',
					options: Object.entries(RIGHTS),
					value: 'change',
					hint: 'Only Everything ports and releases numbers, and adds keys.',
				},
				{ label: 'Expires', name: 'expires', type: 'date', hint: 'Optional' },
			].map(field)}`,
			'Add key',
			async ({ label, may, expires }) => {
				const key = await createKey(label.trim(), ocn, {
					may,
					expires: expires ? `${expires}T00:00:00Z` : undefined,
				});
				refresh();
				return shownKey(key, 'Anybody who has it can act for the carrier.');
			},
		);
	return html`<h2>Keys</h2>
		<p class="hint">Each administrator and each program has its own key.</p>
		${table('Keys', ['Name', 'May', 'Created', 'Last used', ''], keys, cells, 'No key yet.')}
		<p class="buttons"><button data-write="all" @click=${addKey}>Add a key</button></p>`;
}

async function carrierPage(ocn, heading) {
	const [{ name = ocn, contact = [], website }, keys] = await Promise.all([
		api.get(`carriers/${ocn}`),
		api.getAll('keys'),
	]);
	const save = submitting(async values => {
		await patch(ocn, {
			name: readName(values.name),
			contact: readContacts(values.contact),
			website: values.website.trim() || null,
		});
		await readCarriers();
		refresh('Saved. Everybody sees it now.');
	});
	const fields = [
		{ label: 'Name', name: 'name', value: name, dir: 'auto' },
		{
			label: 'Contacts',
			name: 'contact',
			area: 3,
			value: contact.join('\n'),
			hint: 'One a line: e-mail or telephone',
		},
		{ label: 'Website', name: 'website', type: 'url', value: website },
	];
	const own = keys.filter(key => key.ocn === ocn);
	return html`${heading}
		<div class="two even">
			<form novalidate @submit=${save}>
				<h2>Public profile</h2>
				${fields.map(field)}${general()}
				<p class="buttons"><button class="main" data-write>Save</button></p>
			</form>
			<section>${keyList(ocn, own)}</section>
		</div>`;
}

export const carrier = () => carrierPage(me.ocn, html`<h1>Our carrier</h1>`);

// ---- the authority

const addCarrier = () =>
	ask(
		'Add a carrier',
		[
			field({
				label: 'OCN',
				name: 'ocn',
				maxlength: 16,
				hint: 'Carrier code: 1 to 16 digits or capital letters. Example: 5678',
			}),
			field({ label: 'Name', name: 'name', dir: 'auto' }),
		],
		'Add and create its first key',
		async values => {
			const ocn = values.ocn.toUpperCase();
			if (!/^[0-9A-Z]{1,16}$/.test(ocn))
				throw new Problem('An OCN has 1 to 16 digits or capital letters.', 'ocn');
			if (session.carriers.has(ocn))
				throw new Problem(`${carrierName(ocn)} has this OCN.`, 'ocn');
			await patch(ocn, { name: readName(values.name) });
			const key = await createKey('admin', ocn, { may: 'all' });
			refresh();
			return shownKey(key, 'The carrier signs in with it: send it securely.');
		},
	);

const freezeButton = ({ ocn, name = ocn, frozen }) =>
	confirmButton({
		verb: frozen ? 'Unfreeze' : 'Freeze',
		object: name,
		kind: frozen ? 'main' : 'danger',
		text: frozen
			? 'The carrier can change its numbers again.'
			: 'Its keys can change nothing, and its numbers cannot be ported. Calls still work.',
		act: () => patch(ocn, { frozen: !frozen }),
		done: `${name} is ${frozen ? 'unfrozen' : 'frozen'}.`,
	});

// The size of a block is not known unless a pool says how long its numbers are.
const countOf = ({ assigned, size }) =>
	size != null ? figure(assigned) : assigned > 0 ? `${figure(assigned)} and blocks` : 'Blocks';

export async function carriers(query) {
	const all = await readCarriers();
	const one = session.carriers.get(query.get('ocn'));
	if (one)
		return carrierPage(
			one.ocn,
			html`<p class="back"><a href="#/carriers">Carriers</a></p>
				<h1><bdi>${one.name}</bdi> <span class="code">${one.ocn}</span></h1>`,
		);
	const report = await api.getAll('reports/utilization', { by: 'carrier' });
	const assigned = new Map(report.map(row => [row.ocn, countOf(row)]));
	const cells = row => [
		html`<span class="code">${row.ocn}</span>`,
		html`<bdi>${row.name}</bdi>`,
		row.contact?.[0] && contactLink(row.contact[0]),
		assigned.get(row.ocn) ?? '0',
		row.frozen ? state('locked', 'Frozen') : 'Active',
		html`<a href=${`#/carriers?ocn=${row.ocn}`} aria-label=${`Keys of ${row.name}`}>Keys</a>
			${freezeButton(row)}`,
	];
	function filter(text) {
		const found = all.filter(row =>
			`${row.ocn} ${row.name}`.toLowerCase().includes(text.trim().toLowerCase()),
		);
		place.replaceChildren(
			table(
				'Carriers',
				['OCN', 'Name', 'Contact', 'Numbers', 'State', ''],
				found,
				cells,
				all.length ? 'No carrier matches.' : 'No carrier yet.',
			),
		);
	}
	function onInput({ target }) {
		history.replaceState(null, '', `#/carriers?q=${encodeURIComponent(target.value)}`);
		filter(target.value);
	}
	const page = html`<div class="tools"><h1>Carriers</h1>
			<input id="q" name="q" type="search" aria-label="Find by name or OCN" data-find
				placeholder="Name or OCN" value=${query.get('q')} @input=${onInput}>
			<button class="main" data-write @click=${addCarrier}>Add a carrier</button>
		</div>
		<div id="found"></div>`;
	const place = $('#found', page);
	filter(query.get('q') ?? '');
	return page;
}
