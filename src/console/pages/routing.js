// The page Routing: a carrier's defaults and routing table, and the dialogs that change entries.
import * as api from '../base/api.js';
import { NoSuchPage, Problem } from '../base/api.js';
import {
	$,
	addressOf,
	ask,
	field,
	formError,
	html,
	onClick,
	pageHeading,
	submitting,
	whenShown,
} from '../base/dom.js';
import { t } from '../base/text.js';
import { keepEdits, writeVisit } from '../base/visit.js';
import {
	FORM_LABELS,
	LABELS,
	NAPTR_HINT,
	fieldValue,
	isLabel,
	labelsOf,
	lineTypeOptions,
	patchOf,
	shownRoute,
	textOf,
} from '../model/fields.js';
import { knownLabels, noteLabels } from '../model/labels.js';
import { parsePrefix, prefixOf, spell, tel } from '../model/number-format.js';
import { ROUTE_FIELDS, keepRanks, routeIn, whyReadOnly, withRoutes } from '../model/routes.js';
import { carriers, ownOcn, readCarriers } from '../model/session.js';
import { warningsOf } from '../model/warnings.js';
import { paragraphs, report, routingAddress, state, who } from '../ui/components.js';
import { findConflict } from '../ui/conflict.js';
import { filteredList, searchField } from '../ui/filter.js';
import { exactLink, labelField, labelFields } from '../ui/label-fields.js';
import { pagedTable } from '../ui/paged-table.js';
import { reachNote } from '../ui/prefix-reach.js';
import { replaceHost } from './replace-host.js';

// The form's fields, each with its hint
const HINTS = {
	route: t('Example: {route}', { route: 'sip:{number}@gw.example' }),
	backup_route: t('Tried if this entry’s own route fails'),
	lrn: t('With + and country code'),
	cnam: t('Telephones show 15 letters'),
	otc: t('OTC, if another one'),
	line_type: '',
};
// The members of an item that no request changes
const READ_ONLY = [
	'route_prefix',
	'ocn',
	'holder',
	'unused',
	'foreign_lrn',
	'call_routes',
	'status_label',
];

const valueNames = entry => Object.keys(entry).filter(name => !READ_ONLY.includes(name));

const write = (entry, changed, query) =>
	api.change(
		'PATCH',
		'numbers',
		{ numbers: [entry.route_prefix], carrier: entry.ocn, ...patchOf(changed) },
		{ query },
	);

// A carrier's entries sort by their digits, so the first one under a prefix is that of the prefix.
async function readEntry({ route_prefix: prefix, ocn }) {
	const { items } = await api.get('routes', { carrier: ocn, prefix: prefixOf(prefix), limit: 1 });
	return items.find(one => one.route_prefix === prefix);
}

// ---- dialogs

const valueFields = entry =>
	Object.entries(HINTS).map(([name, hint]) =>
		field({
			label: LABELS[name],
			name,
			hint: whyReadOnly(entry, name) ?? hint,
			value: entry[name],
			readonly: !!whyReadOnly(entry, name),
			spellcheck: 'false',
			options: name === 'line_type' ? lineTypeOptions(entry[name], t('Not set')) : undefined,
		}),
	);

// `seen` is the Number of the prefix, which also has the labels that the entry inherits.
function entryLabels(entry, seen = {}) {
	const source = name => seen.inherited?.includes(name) && seen.from_entry?.[name];
	const fieldOf = name =>
		labelField(name, {
			value: entry[name],
			placeholder: source(name) && seen[name],
			hint: source(name) && t('From the entry {prefix}', { prefix: spell(source(name)) }),
		});
	return labelFields([...knownLabels(), ...labelsOf(entry), ...labelsOf(seen)], fieldOf).node;
}

// The field for raw records. It is folded away unless a route can be edited only there.
const rawField = entry =>
	entry.naptr &&
	html`<details open=${ROUTE_FIELDS.some(name => whyReadOnly(entry, name))}>
		<summary>${t('More fields')}</summary>
		${field({ label: FORM_LABELS.naptr, name: 'naptr', hint: NAPTR_HINT, area: 4, value: entry.naptr.join('\n'), spellcheck: 'false' })}
	</details>`;

// Only the fields that were edited are sent, so a colleague's change of another one stays.
const editedValues = (values, shown) =>
	Object.fromEntries(
		Object.entries(values)
			.map(([name, text]) => [name, text.trim()])
			.filter(([name, text]) => text !== (shown[name] ?? '')),
	);

const askAdd = ocn =>
	ask(
		t('Add an entry'),
		[
			field({
				label: t('Prefix'),
				name: 'prefix',
				type: 'tel',
				hint: t('The first digits of the numbers'),
			}),
			valueFields({}),
			entryLabels({}),
		],
		t('Add entry'),
		async ({ prefix, ...values }) => {
			const entry = { route_prefix: `${await parsePrefix(prefix, 'prefix')}*`, ocn };
			const changed = editedValues(values, entry);
			const names = { prefix: spell(entry.route_prefix) };
			if (await readEntry(entry))
				throw new Problem(t('{prefix} has an entry. Change that one.', names), 'prefix');
			if (!Object.keys(changed).length)
				throw new Problem(t('Write a route or another value.'), 'route');
			report(t('The entry {prefix} is added.', names), await write(entry, changed));
		},
	);

// The texts of an entry's fields
const textsOf = entry => ({ ...withRoutes(entry), naptr: entry.naptr?.join('\n') });

async function askChange(stored) {
	const entry = withRoutes(stored);
	const shown = textsOf(entry);
	const seen = await api.getNumber(entry.route_prefix);
	const names = { prefix: spell(entry.route_prefix) };
	ask(
		t('Change the entry {prefix}', names),
		html`${reachNote(entry.route_prefix, entry.ocn)}
			<p>${t('Where a field is empty, an entry with a shorter prefix or the default applies.')}</p>
			${valueFields(entry)}${entryLabels(entry, seen.carrier?.ocn === entry.ocn ? seen : {})}
			${rawField(entry)}`,
		t('Save'),
		async values => {
			const changed = editedValues(values, shown);
			if (!Object.keys(changed).length) return;
			const current = (await readEntry(entry)) ?? entry; // the page may be old
			const conflict = findConflict(changed, shown, textsOf(current));
			if (conflict) throw conflict;
			report(
				t('The entry {prefix} is saved.', names),
				await write(current, keepRanks(current, changed)),
			);
		},
	);
}

async function askDelete(shown) {
	const names = { prefix: spell(shown.route_prefix) };
	const entry = (await readEntry(shown)) ?? shown; // the page may be old
	const removals = Object.fromEntries(valueNames(entry).map(name => [name, '']));
	const effects = [
		entry.unused
			? t('It serves no number, so no call changes.')
			: t('Its numbers then follow an entry with a shorter prefix, or the defaults.'),
		...warningsOf(await write(entry, removals, { dry_run: true })),
	];
	ask(
		t('Delete the entry {prefix}?', names),
		[reachNote(entry.route_prefix, entry.ocn), paragraphs(effects)],
		t('Delete'),
		async () =>
			report(t('The entry {prefix} is deleted.', names), await write(entry, removals)),
		'danger',
	);
}

// ---- the table

function stateOf({ ocn, holder, unused, foreign_lrn: hasForeignLrn }) {
	if (unused) return state('aging', t('Serves no number'));
	if (hasForeignLrn) return state('wrongly', t('Routing number is outside its blocks'));
	if (!holder || holder === ocn) return t('In use');
	return t('In use, in a block of {carrier}', { carrier: who(holder) });
}

function cellsOf(entry) {
	noteLabels([entry]);
	const prefix = spell(entry.route_prefix);
	const { route, backup_route: backup, ranked = [] } = withRoutes(entry);
	const values = { ...entry, naptr: entry.naptr?.filter(record => !routeIn(entry, record)) };
	const line = (name, value) => html`<div>${FORM_LABELS[name] ?? name}:
		<bdi>${textOf(fieldValue(value))}</bdi></div>`;
	const other = name =>
		isLabel(name)
			? html`<div>${name}: ${exactLink([`${name}=${entry[name]}`], entry.ocn, html`<bdi>${entry[name]}</bdi>`)}</div>`
			: line(name, values[name]);
	const backups = [backup, ...ranked.slice(2).map(one => one.route)].filter(Boolean);
	const routes = [
		route && html`<div>${route}</div>`,
		...backups.map(text => line('backup_route', text)),
	].filter(Boolean);
	const others = valueNames(entry).filter(
		name => ![...ROUTE_FIELDS, 'lrn'].includes(name) && fieldValue(values[name]),
	);
	return [
		tel(entry.route_prefix),
		routes.length > 0 && html`<div class="entry-value">${routes}</div>`,
		entry.lrn?.startsWith('+') ? tel(entry.lrn) : entry.lrn,
		others.length > 0 && html`<div class="entry-value">${others.map(other)}</div>`,
		stateOf(entry),
		html`<button type="button" class="plain" data-write aria-label=${t('Change {prefix}', { prefix })}
				@click=${onClick(() => askChange(entry))}>${t('Change')}</button>
			<button type="button" class="plain" data-write aria-label=${t('Delete {prefix}', { prefix })}
				@click=${onClick(() => askDelete(entry))}>${t('Delete')}</button>`,
	];
}

async function entryList(ocn, { prefix: text, only }) {
	const prefix = text.trim() && (await parsePrefix(text, 'prefix'));
	return pagedTable({
		path: 'routes',
		query: { carrier: ocn, prefix, only },
		caption: t('Routing table'),
		none: prefix || only ? t('No entry matches.') : t('No entry yet.'),
		heads: [t('Prefix'), LABELS.route, LABELS.lrn, t('Other values'), t('State'), ''],
		cellsOf,
		keys: [
			one => prefixOf(one.route_prefix).padEnd(16, '0'),
			one => shownRoute(one) ?? '',
			one => one.lrn ?? '',
		],
	});
}

// `query` may have the `prefix` and `only` of /v1/routes. They stay in the address, so that the
// same entries are shown after a change.
async function routingTable(ocn, query) {
	const states = [
		['', t('All entries')],
		['unused', t('Serves no number')],
		['foreign-lrn', t('Routing number is outside its blocks')],
	];
	const list = await filteredList(
		[
			searchField('prefix', t('First digits'), query.get('prefix')),
			field({ label: t('State'), name: 'only', options: states, value: query.get('only') }),
		],
		values => routingAddress(ocn, values),
		values => entryList(ocn, values),
	);
	if (query.has('prefix') || query.has('only')) whenShown(() => $('#routing-table').focus());
	return html`<section class="routing-table more">
		<div class="tools">
			<h2 id="routing-table" tabindex="-1">${t('Routing table')}</h2>
			<div class="right">
				<button data-write @click=${() => askAdd(ocn)}>${t('Add an entry')}</button>
			</div>
		</div>
		<p class="hint">${t('Each entry serves the numbers that begin with its prefix, and the longest prefix wins. Numbers that were ported in normally skip this table.')}</p>
		${list}
	</section>`;
}

// ---- the page

const DEFAULTS = [
	{
		label: t('Default route'),
		name: 'default_route',
		spellcheck: 'false',
		hint: HINTS.route,
	},
	{
		label: t('Default routing number'),
		name: 'default_lrn',
		type: 'tel',
		hint: t('LRN of ported numbers, and of blocks inside another carrier’s'),
	},
];

function defaultsForm(carrier) {
	const save = submitting(async values => {
		const changed = editedValues(values, carrier);
		if (!Object.keys(changed).length) return;
		const send = (some, query) =>
			api.change('PATCH', `carriers/${carrier.ocn}`, patchOf(some), { query });
		// A refusal of a carrier's values names no field, so try each value in a dry run.
		for (const [name, text] of Object.entries(changed))
			await send({ [name]: text }, { dry_run: true }).catch(api.atField(name));
		const answer = await send(changed);
		writeVisit('defaults');
		report(
			t(
				'The defaults are saved. Numbers with a route of their own or from the table did not move.',
			),
			answer,
		);
	});
	const form = html`<form novalidate @submit=${save}>
		<div class="row defaults">
			${DEFAULTS.map(one => field({ ...one, value: carrier[one.name] }))}
			<p class="buttons"><button class="main" data-write="all">${t('Save defaults')}</button></p>
		</div>
		${formError()}
	</form>`.firstElementChild;
	return keepEdits('defaults', form);
}

// If there are several carriers, the authority selects a carrier by `ocn` in the address.
export async function routing(query) {
	await readCarriers();
	const ocn = ownOcn() ?? query.get('ocn')?.toUpperCase();
	if (!carriers.has(ocn))
		throw new NoSuchPage(t('Each carrier has its own routing. Choose one under Carriers.'));
	const replace = html`<button data-write @click=${() => replaceHost(ocn)}>${t('Replace a host')}</button>`;
	const heading = ownOcn()
		? pageHeading(t('Routing'), replace)
		: html`<p class="back"><a href="#/carriers">${t('Carriers')}</a></p>
			${pageHeading(t('Routing of {name}', { name: who(ocn) }), replace)}`;
	const exceptions = addressOf('numbers', { kind: 'own', carrier: ocn });
	return html`${heading}
		<p>${t('A call takes the number’s own route, or else the one in the table, or else the default.')}
			<a href=${exceptions}>${t('List the numbers with their own route')}</a></p>
		${defaultsForm(carriers.get(ocn))}${await routingTable(ocn, query)}`;
}
