// Counts a carrier's numbers by the values of a label. Each value leads to its numbers.
import * as api from '../base/api.js';
import { addressOf, field, figure, html, onClick, pageHeading, saveFile } from '../base/dom.js';
import { t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import { knownLabels, labelNamed, sampleLabels } from '../model/labels.js';
import { carriers, nameAndOcn, ownOcn } from '../model/session.js';
import { filteredList } from '../ui/filter.js';
import { exactLink } from '../ui/label-fields.js';
import { sortedTable } from '../ui/sorted-table.js';

const COLUMNS = {
	assigned: t('Assigned'),
	allocated: t('Free'),
	reserved: t('Reserved'),
	aging: t('Aging'),
};
const ROWS_MAX = 20000; // in one page, because each page would count everything again
const OTHER_VALUES = ['assignee', 'route', 'suspended', 'reserved_for'];

// The query of the report for the values of the filter
const queryOf = ({ by, label = '', carrier }) => ({
	by: labelNamed(label) || by,
	carrier: carrier ?? ownOcn(),
});

const totalOf = (rows, name) =>
	rows.some(row => row[name] === null) ? '' : figure(rows.reduce((n, row) => n + row[name], 0));

async function countTable(values) {
	const query = queryOf(values);
	const { by, carrier } = query;
	const { items: rows, next } = await api.get('reports/utilization', {
		...query,
		limit: ROWS_MAX,
	});
	const valueOf = row => row.values[by] ?? '';
	function cells(row) {
		const text = valueOf(row) ? html`<bdi>${valueOf(row)}</bdi>` : t('(not set)');
		return [
			(by === 'reserved_for' ? valueOf(row) : row.assigned > 0)
				? exactLink([`${by}=${valueOf(row)}`], carrier, text)
				: text,
			...Object.keys(COLUMNS).map(name => (row[name] === null ? '' : figure(row[name]))),
		];
	}
	const list = sortedTable({
		caption: t('Counts'),
		heads: [labelOf(by), ...Object.values(COLUMNS)],
		items: rows,
		cellsOf: cells,
		totals: !next && rows.length > 1 && Object.keys(COLUMNS).map(name => totalOf(rows, name)),
		none: t('There are no numbers yet'),
		keys: [row => valueOf(row) || null, ...Object.keys(COLUMNS).map(name => row => row[name])],
		column: 0,
	});
	return html`${next && html`<p class="wrong">${t('This list is incomplete. Export has all values.')}</p>`}${list}`;
}

// The address has the value to count `by`, or a typed `label`, and the authority's `carrier`.
export async function labelCounts(query) {
	const holders = [...carriers.values()].map(one => [one.ocn, nameAndOcn(one)]);
	const ocn = ownOcn() ?? (query.get('carrier') || holders[0]?.[0]);
	await sampleLabels(ocn);
	const names = new Set([...knownLabels(), ...OTHER_VALUES, query.get('by') || 'assignee']);
	const options = [...names].map(name => [name, labelOf(name)]);
	const [form, list] = await filteredList(
		[
			field({ label: t('Count by'), name: 'by', options, value: query.get('by') || null }),
			field({ label: t('Or by another label'), name: 'label', value: query.get('label') }),
			!ownOcn() &&
				field({ label: t('Carrier'), name: 'carrier', options: holders, value: ocn }),
		],
		values => addressOf('counts', values),
		countTable,
	);
	const save = onClick(async () => {
		const report = queryOf(Object.fromEntries(new FormData(form)));
		saveFile('counts.csv', (await api.getCsv('reports/utilization', report)).pieces);
	});
	return html`<p class="back"><a href="#/numbers">${t('Numbers')}</a></p>
		${pageHeading(t('Counts by label'), html`<button @click=${save}>${t('Export')}</button>`)}
		${form}${list}`;
}
