// The routing table on a carrier's page: its entries, and the dialogs that change them.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { $, addressOf, ask, field, html, onClick, submitting, whenShown } from '../base/dom.js';
import { t } from '../base/text.js';
import { LABELS, fieldValue, lineTypeOptions, patchOf, textOf } from '../model/fields.js';
import { parsePrefix, prefixOf, spell, tel } from '../model/number-format.js';
import { me } from '../model/session.js';
import { paragraphs, report, state, who } from '../ui/components.js';
import { pagedTable } from '../ui/paged-table.js';

// The values that the form has
const HINTS = {
	route: t('Example: {route}', { route: 'sip:{number}@gw.example' }),
	backup_route: t('Tried if this entry’s own route fails'),
	lrn: t('With + and country code'),
	cnam: t('Telephones show 15 letters'),
	otc: t('OTC, if another one'),
	line_type: '',
};
// The members of an item that no request changes
const READ_ONLY = ['route_prefix', 'ocn', 'holder', 'unused', 'foreign_lrn', 'status_label'];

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
			hint,
			value: entry[name],
			spellcheck: 'false',
			options: name === 'line_type' ? lineTypeOptions(entry[name], t('Not set')) : undefined,
		}),
	);

// Only the fields that were edited are sent, so a colleague's change of another one stays.
const editedValues = (values, entry) =>
	Object.fromEntries(
		Object.keys(HINTS)
			.map(name => [name, values[name].trim()])
			.filter(([name, text]) => text !== (entry[name] ?? '')),
	);

const askAdd = ocn =>
	ask(
		t('Add an entry'),
		[
			field({
				label: t('Prefix'),
				name: 'prefix',
				type: 'tel',
				hint: t('The first digits of the numbers, with + and country code'),
			}),
			valueFields({}),
		],
		t('Add entry'),
		async values => {
			const entry = { route_prefix: `${await parsePrefix(values.prefix, 'prefix')}*`, ocn };
			const changed = editedValues(values, entry);
			const names = { prefix: spell(entry.route_prefix) };
			if (await readEntry(entry))
				throw new Problem(t('{prefix} has an entry. Change that one.', names), 'prefix');
			if (!Object.keys(changed).length)
				throw new Problem(t('Write a route or another value.'), 'route');
			report(t('The entry {prefix} is added.', names), await write(entry, changed));
		},
	);

function askChange(entry) {
	const names = { prefix: spell(entry.route_prefix) };
	ask(
		t('Change the entry {prefix}', names),
		html`<p>${t('Where a field is empty, an entry with a shorter prefix or the default applies.')}</p>
			${valueFields(entry)}`,
		t('Save'),
		async values => {
			const changed = editedValues(values, entry);
			if (!Object.keys(changed).length) return;
			const current = (await readEntry(entry)) ?? entry; // the page may be old
			report(t('The entry {prefix} is saved.', names), await write(current, changed));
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
		...api.warningsOf(await write(entry, removals, { dry_run: true })),
	];
	ask(
		t('Delete the entry {prefix}?', names),
		paragraphs(effects),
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
	const prefix = spell(entry.route_prefix);
	const other = name => html`<div>${LABELS[name] ?? name}:
		<bdi>${textOf(fieldValue(entry[name]))}</bdi></div>`;
	const routes = [
		entry.route && html`<div>${entry.route}</div>`,
		entry.backup_route && other('backup_route'),
	].filter(Boolean);
	const others = valueNames(entry).filter(
		name => !['route', 'backup_route', 'lrn'].includes(name),
	);
	return [
		tel(entry.route_prefix),
		routes.length > 0 && html`<div class="entry-value">${routes}</div>`,
		entry.lrn && html`<span class="tel" dir="ltr">${entry.lrn}</span>`,
		others.length > 0 && html`<div class="entry-value">${others.map(other)}</div>`,
		stateOf(entry),
		html`<button type="button" class="plain" data-write aria-label=${t('Change {prefix}', { prefix })}
				@click=${() => askChange(entry)}>${t('Change')}</button>
			<button type="button" class="plain" data-write aria-label=${t('Delete {prefix}', { prefix })}
				@click=${onClick(() => askDelete(entry))}>${t('Delete')}</button>`,
	];
}

// `query` may have the `prefix` and `only` of /v1/routes. They stay in the address, so that the
// same entries are shown after a change.
export async function routingTable(ocn, query) {
	const filter = { prefix: query.get('prefix') ?? '', only: query.get('only') ?? '' };
	const isFiltered = filter.prefix || filter.only;
	const list = await pagedTable({
		path: 'routes',
		query: { carrier: ocn, ...filter },
		caption: t('Routing table'),
		none: isFiltered ? t('No entry matches.') : t('No entry yet.'),
		heads: [t('Prefix'), LABELS.route, LABELS.lrn, t('Other values'), t('State'), ''],
		cellsOf,
		keys: [
			one => prefixOf(one.route_prefix).padEnd(16, '0'),
			one => one.route ?? '',
			one => one.lrn ?? '',
		],
	});
	const find = submitting(async ({ begin, only }) => {
		const prefix = begin.trim() && (await parsePrefix(begin, 'begin'));
		location.hash = me.ocn
			? addressOf('carrier', { prefix, only })
			: addressOf('carriers', { ocn, prefix, only });
	});
	const states = [
		['', t('All entries')],
		['unused', t('Serves no number')],
		['foreign-lrn', t('Routing number is outside its blocks')],
	];
	if (query.has('prefix') || query.has('only')) whenShown(() => $('#routing-table').focus());
	return html`<section class="routing-table more">
		<div class="tools">
			<h2 id="routing-table" tabindex="-1">${t('Routing table')}</h2>
			<div class="right">
				<button data-write @click=${() => askAdd(ocn)}>${t('Add an entry')}</button>
			</div>
		</div>
		<p class="hint">${t('A number gets each value that it lacks from the entry with the longest prefix, or else from the defaults. Numbers that were ported in normally skip this table.')}</p>
		<form class="tools" novalidate @submit=${find}>
			${field({ label: t('Prefix begins with'), name: 'begin', type: 'tel', value: filter.prefix })}
			${field({ label: t('State'), name: 'only', options: states, value: filter.only })}
			<button>${t('Find')}</button>
		</form>
		${list}
	</section>`;
}
