// A carrier's own page, and the authority's list of all carriers.
import { add, lacks, remove } from './dns.js';
import { $, ask, day, field, figure, general, html, refresh, submitting, table } from './dom.js';
import * as orders from './orders.js';
import { contactLink, shownKey, state, sure } from './parts.js';
import * as registry from './registry.js';
import { Refusal, addText, carrierName } from './registry.js';

const TTL = 3600;
const RIGHTS = { all: 'Everything', change: 'Change', read: 'Read' };

function nameChange(ocn, name) {
	if (!name.trim()) throw new Refusal('Write the name of the carrier.', 'name');
	return addText(carrierName(ocn), `name=${name.trim()}`, TTL);
}

// The keys of a carrier, with buttons that revoke and add
function keyList(ocn, keys) {
	const descendants = ({ name }) =>
		keys.filter(key => key.creator === name).flatMap(key => [key.name, ...descendants(key)]);
	const also = key =>
		descendants(key).length > 0
			? ` So do the keys that were made with it: ${descendants(key).join(', ')}.`
			: '';
	const revoke = key =>
		!descendants(key).includes(registry.me.key) &&
		sure({
			verb: 'Revoke',
			object: key.name,
			kind: 'danger',
			needs: 'all',
			text: `It stops working at once, everywhere.${also(key)} You cannot take this back.`,
			act: () => orders.revokeKey(key),
			done: `${key.name} is revoked.`,
		});
	const cells = key => [
		html`<bdi>${key.name}</bdi>`,
		RIGHTS[key.may] + (key.until ? `, until ${day(key.until)}` : ''),
		html`${day(key.made)}${key.creator && html` by <bdi>${key.creator}</bdi>`}`,
		...(key.name === registry.me.key
			? ['Now, by you', '']
			: [key.used ? day(key.used) : 'Not known', revoke(key)]),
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
				{ label: 'Expires', name: 'until', type: 'date', hint: 'Optional' },
			].map(field)}`,
			'Add key',
			async values => {
				const key = await orders.addKey({ ...values, label: values.label.trim() }, ocn);
				refresh();
				return shownKey(key, 'Anybody who has it can act for the carrier.');
			},
		);
	return html`<h2>Keys</h2>
		<p class="hint">Each administrator and each program has its own key.</p>
		${table('Keys', ['Name', 'May', 'Made', 'Last used', ''], keys, cells, 'No key yet.')}
		<p class="buttons"><button data-write="all" @click=${addKey}>Add a key</button></p>`;
}

async function carrierPage(ocn, heading) {
	const [{ name, contacts, site }, keys] = await Promise.all([
		orders.readCarrier(ocn),
		registry.readTable('keys'),
	]);
	const owner = carrierName(ocn);
	const save = submitting(async values => {
		const link = values.site.trim();
		if (link && !/^https?:\/\/[!-~]+$/.test(link))
			throw new Refusal('Begin with https://, without spaces.', 'site');
		await registry.send(
			[
				nameChange(ocn, values.name),
				...orders.contactChanges(owner, contacts, values.contacts, TTL),
				site && remove(owner, 'URI', site),
				link && add(owner, 'URI', [10, 1, link], TTL),
			].filter(Boolean),
		);
		await registry.readCarriers();
		refresh('Saved. Everybody sees it now.');
	});
	const fields = [
		{ label: 'Name', name: 'name', value: name, dir: 'auto' },
		{
			label: 'Contacts',
			name: 'contacts',
			area: 3,
			value: contacts.join('\n'),
			hint: 'One a line: e-mail or telephone',
		},
		{ label: 'Website', name: 'site', type: 'url', value: site?.[2] },
	];
	const own = keys.filter(key => key.ocn === ocn);
	return html`${heading}
		<div class="two even">
			<form novalidate @submit=${save}>
				<h2>What everybody sees</h2>
				${fields.map(field)}${general()}
				<p class="buttons"><button class="main" data-write>Save</button></p>
			</form>
			<section>${keyList(ocn, own)}</section>
		</div>`;
}

export const carrier = () => carrierPage(registry.me.ocn, html`<h1>Our carrier</h1>`);

// ---- the authority

const addCarrier = () =>
	ask(
		'Add a carrier',
		[
			field({
				label: 'OCN',
				name: 'ocn',
				maxlength: 4,
				hint: 'Carrier code: 4 digits or capital letters. Example: 5678',
			}),
			field({ label: 'Name', name: 'name', dir: 'auto' }),
		],
		'Add and make its first key',
		async values => {
			const ocn = values.ocn.toUpperCase();
			if (!/^[0-9A-Z]{4}$/.test(ocn))
				throw new Refusal('An OCN has 4 digits or capital letters.', 'ocn');
			if (registry.carriers.has(ocn))
				throw new Refusal(`${registry.nameOfCarrier(ocn)} has this OCN.`, 'ocn');
			const key = await orders.addKey(
				{ label: 'admin' },
				ocn,
				[nameChange(ocn, values.name)],
				[lacks(carrierName(ocn))],
			);
			refresh();
			return shownKey(key, 'The carrier signs in with it: send it in a safe way.');
		},
	);

const freezer = ({ ocn, name = ocn, lock }) =>
	sure({
		verb: lock ? 'Unfreeze' : 'Freeze',
		object: name,
		kind: lock ? 'main' : 'danger',
		text: lock
			? 'The carrier can change its numbers again.'
			: 'Its keys change nothing any more, and its numbers cannot move. Calls go on.',
		act: () => orders.freeze(carrierName(ocn), !lock),
		done: `${name} is ${lock ? 'unfrozen' : 'frozen'}.`,
	});

// The size of a block is not known unless a pool says how long its numbers are.
const countOf = ({ used, size }) =>
	size ? figure(used) : used > 0 ? `${figure(used)} and blocks` : 'Blocks';

export async function carriers(query) {
	const all = await registry.readCarriers();
	const one = registry.carriers.get(query.get('ocn'));
	if (one)
		return carrierPage(
			one.ocn,
			html`<p class="back"><a href="#/carriers">Carriers</a></p>
				<h1><bdi>${one.name}</bdi> <span class="code">${one.ocn}</span></h1>`,
		);
	const used = new Map((await registry.readTable('utilization')).map(row => [row.ocn, countOf(row)]));
	const cells = row => [
		html`<span class="code">${row.ocn}</span>`,
		html`<bdi>${row.name}</bdi>`,
		row.contact && contactLink(row.contact),
		used.get(row.ocn) ?? '0',
		row.lock ? state('locked', 'Frozen') : 'Active',
		html`<a href=${`#/carriers?ocn=${row.ocn}`} aria-label=${`Keys of ${row.name}`}>Keys</a>
			${freezer(row)}`,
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
				all.length ? 'No carrier fits.' : 'No carrier yet.',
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
