// Utilization by carrier: how many numbers each has, and how many of those are in use.
import { day, figure, html, onClick, pageHeading } from '../base/dom.js';
import { t } from '../base/text.js';
import { readReport, saveReport } from '../model/reports.js';
import { carrierName, me, readCarriers } from '../model/session.js';
import { usageBar, who } from '../ui/components.js';
import { sortedTable } from '../ui/sorted-table.js';

const QUERY = { by: 'carrier' };
const COLUMNS = {
	size: t('Numbers'),
	assigned: t('Assigned'),
	ported: t('Ported in or kept'),
	allocated: t('Unassigned'),
	aging: t('Aging'),
	reserved: t('Reserved'),
};
const NAMES = Object.keys(COLUMNS);

// A block whose numbers have no known length has no size.
const figuresOf = row => [
	...NAMES.map(name => (row[name] == null ? t('Not known') : figure(row[name]))),
	row.size ? usageBar(row.assigned, row.size) : '',
];

export async function utilization() {
	const [{ items, totals, date }] = await Promise.all([
		readReport('utilization', QUERY),
		readCarriers(),
	]);
	const list = sortedTable({
		caption: t('Utilization by carrier'),
		heads: [t('Carrier'), ...Object.values(COLUMNS), t('Utilization')],
		items,
		cellsOf: row => [who(row.ocn), ...figuresOf(row)],
		totals: items.length > 1 && figuresOf(totals),
		none: me.ocn ? t('Your carrier holds no number.') : t('No carrier holds a number.'),
		keys: [
			row => carrierName(row.ocn),
			...NAMES.map(name => row => row[name]),
			row => (row.size ? row.assigned / row.size : null),
		],
		column: 0,
	});
	const save = onClick(() => saveReport('utilization', QUERY, `utilization-${date}.csv`));
	const actions = html`<a class="button" href="#/numbers?kind=block">${t('By block')}</a>
		<button @click=${save}>${t('Export')}</button>`;
	return html`${pageHeading(t('Utilization by carrier'), actions)}
		<p class="hint">${t('Counted on {day} (UTC). Assigned includes the numbers that a carrier ported in, or kept when their block was transferred. Each counts for the carrier that serves it now, so these figures can differ from the sum of a carrier’s blocks.', { day: day(date) })}
			${t('Numbers includes the aging ones. Ported in or kept leaves out numbers that have returned to the carrier’s own blocks; the port report counts every port.')}
			${t('The exported file calls the unassigned numbers “allocated”.')}</p>
		${list}`;
}
