// Shows the first rows of a file, and asks which column is which. The registrar reads the rows
// and suggests the obvious answers. The answers go back to it as the import's parameter `column`.
import { Problem } from '../base/api.js';
import { html, table } from '../base/dom.js';
import { readPreference, writePreference } from '../base/drafts.js';
import { plural, t } from '../base/text.js';
import { COMMON_FIELDS, LABELS, TEXT_FIELDS, isLabel, isPublic } from '../model/fields.js';
import { knownLabels, labelNamed } from '../model/labels.js';
import { me } from '../model/session.js';

const CELLS_SHOWN = 3;
const PREFERENCE = 'column-answers';
const LAYOUTS_KEPT = 10;
const IGNORE = 'ignore';
const NUMBER_COLUMNS = ['number', 'block_first', 'route_prefix'];

const isHost = cell => /^[a-z\d-]+(\.[a-z\d-]+)+(:\d+)?$/i.test(cell);
const hasOnlyHosts = cells => cells.some(isHost) && !cells.some(cell => cell.includes('@'));

// The label of each name that a column can be given
function choices() {
	const label = name =>
		isPublic(name) ? t('{label} (public)', { label: LABELS[name] }) : LABELS[name];
	const values = [...new Set([...COMMON_FIELDS, ...TEXT_FIELDS])];
	return {
		[IGNORE]: t('Ignore this column'),
		number: t('Number, or start of a range'),
		number_last: t('Last number of a range'),
		...Object.fromEntries(values.map(name => [name, label(name)])),
		route_host: t('Server of the route, such as pbx.example'),
		block_first: t('First number of a block'),
		block_last: t('Last number of a block'),
		...(!me.ocn && {
			ocn: t('Carrier code (OCN)'),
			carrier: t('Name of a new carrier'),
			digits: t('Length of the numbers, with country code'),
			since: t('Date from which the row applies'),
			reserved: t('Reason for reserving it'),
		}),
	};
}

const headingsOf = columns => JSON.stringify(columns.map(column => column.heading));

// A hash of the headings. They are not stored, because a first row may be a subscriber's.
const layoutOf = columns =>
	[...headingsOf(columns)].reduce(
		(hash, one) => (Math.imul(hash, 31) + one.codePointAt()) | 0,
		0,
	);

// The answers for the latest imported files, as { layout, names }
const remembered = () => readPreference(PREFERENCE) ?? [];

// Offer these answers again for the next file with the same headings.
export function rememberAnswers(columns) {
	if (!columns.some(column => column.heading)) return;
	const latest = { layout: layoutOf(columns), names: columns.map(column => column.chosen) };
	const older = remembered().filter(one => one.layout !== latest.layout);
	writePreference(PREFERENCE, [latest, ...older].slice(0, LAYOUTS_KEPT));
}

// Give each column its `chosen` name. If the `earlier` columns have the same headings, as they do
// when a file was corrected, then the answers for those stay. Otherwise remembered ones apply.
export function withAnswers(columns, earlier = []) {
	const names =
		headingsOf(columns) === headingsOf(earlier)
			? earlier.map(column => column.chosen)
			: remembered().find(one => one.layout === layoutOf(columns))?.names;
	return columns.map((column, i) => ({ ...column, chosen: names?.[i] ?? column.name ?? IGNORE }));
}

const isBlank = ({ heading, cells }) => !heading && !cells.length;

// A column needs no decision if its heading is the name that it is imported as, as in an export. Nor
// does one that is empty, including its heading.
const isSettled = column =>
	column.heading.toLowerCase().replaceAll(' ', '_') === column.chosen || isBlank(column);

// The table with the questions, and the settled columns folded away below it. An answer changes the
// `chosen` name of its column.
export function columnTable(columns) {
	function cells(column) {
		const position = columns.indexOf(column) + 1;
		const heading = column.heading || t('Column {n}', { n: position });
		const labels = choices();
		for (const name of [
			...knownLabels(),
			labelNamed(heading),
			column.name,
			column.chosen,
		].filter(Boolean))
			labels[name] ??= isLabel(name) ? t('Label {name}', { name }) : name;
		const option = ([name, label]) => new Option(label, name, false, name === column.chosen);
		const sample = column.cells.slice(0, CELLS_SHOWN);
		return [
			html`<strong><bdi>${heading}</bdi></strong>`,
			html`<div class="sample">${sample.map(cell => html`<bdi>${cell}</bdi>`)}</div>`,
			html`<select name=${`column${position}`} aria-label=${t('Import {heading} as', { heading })}
				@change=${({ target }) => (column.chosen = target.value)}>
				${Object.entries(labels).map(option)}</select>`,
		];
	}
	const heads = [t('Column'), t('First values'), t('Import as')];
	const { open, settled } = Object.groupBy(columns, one => (isSettled(one) ? 'settled' : 'open'));
	const title =
		settled && plural(settled.length, '{n} column is recognized', '{n} columns are recognized');
	return html`${open && table(t('Columns'), heads, open, cells)}
		${settled && html`<details><summary>${title}</summary>${table(title, heads, settled, cells)}</details>`}`;
}

// The answers as the parameter `column`. It throws a Problem if they cannot be right.
export function columnMap(columns) {
	const names = columns.map(column => column.chosen).filter(name => name !== IGNORE);
	const repeated = names.find((name, i) => names.indexOf(name) !== i);
	if (!names.some(name => NUMBER_COLUMNS.includes(name)))
		throw new Problem(t('Choose the column that has the numbers.'));
	if (repeated)
		throw new Problem(
			t('Two columns are imported as “{label}”. Change one of them.', {
				label: choices()[repeated] ?? repeated,
			}),
		);
	const hosts = columns.find(({ chosen, cells }) => chosen === 'route' && hasOnlyHosts(cells));
	if (hosts)
		throw new Problem(
			t('“{host}” is only a server. Import its column as “{label}”.', {
				host: hosts.cells.find(isHost),
				label: choices().route_host,
			}),
		);
	return columns.map(({ chosen }, i) => `${i + 1}=${chosen}`).join();
}

// A sentence that names the ignored columns, unless they are meant as comments. One that has a
// heading is named even if it looks empty, because its values may begin after the sample.
export function ignoredNote(columns) {
	const names = columns
		.filter(one => one.chosen === IGNORE && one.heading[0] !== '#' && !isBlank(one))
		.map(one => one.heading || t('Column {n}', { n: columns.indexOf(one) + 1 }));
	return (
		names.length > 0 && t('These columns are ignored: {names}.', { names: names.join(', ') })
	);
}
