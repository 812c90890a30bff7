// The report of ports (doc/guides/porting.md): who may obstruct or slam, and the rows of one
// carrier.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	addressOf,
	field,
	figure,
	html,
	isoDay,
	onClick,
	pageHeading,
	saveFile,
} from '../base/dom.js';
import { t } from '../base/text.js';
import { PROOFS, reasonOf } from '../model/events.js';
import { carrierName, carriers, nameAndOcn, ownOcn } from '../model/session.js';
import { STATES } from '../ports/orders.js';
import { state, who } from '../ui/components.js';
import { dayIn, filteredList } from '../ui/filter.js';
import { sortedTable } from '../ui/sorted-table.js';

export { SUSPICIONS, readSuspects, suspects } from '../ui/suspects.js';

const USUAL_DAYS = 30;
const OUTCOMES = { ...STATES, refused: ['wrongly', t('Refused')], undone: ['none', t('Undone')] };
const PARTIES = {
	gaining: t('Gaining carrier'),
	losing: t('Losing carrier'),
	subscriber: t('Whoever had the PIN or link'),
	authority: t('Authority'),
	registry: t('Registry'),
	rival: t('A third carrier'),
};
const CAUSES = {
	...PROOFS,
	imported: t('by an import, without an order'),
	unanswered: t('the holder did not answer'),
	'not-activated': t('it was not activated'),
};

const cellsOf = row => [
	who(row.losing),
	who(row.gaining),
	state(...OUTCOMES[row.outcome]),
	PARTIES[row.ended_by] ?? '',
	CAUSES[row.reason] ?? reasonOf(row) ?? '',
	...[row.orders, row.numbers, row.unassigned].map(n => figure(n)),
];

// The query of the report for the values of the filter
function reportQuery({ carrier, since, until }) {
	if (until && until < since) throw new Problem(t('The period ends before it begins.'), 'until');
	if (!since) throw new Problem(t('Choose the first day.'), 'since');
	return { carrier, since, until };
}

async function reportTable(values) {
	const rows = await api.getAll('reports/ports', reportQuery(values));
	const heads = [
		PARTIES.losing,
		PARTIES.gaining,
		t('Outcome'),
		t('Ended by'),
		t('Reason'),
		t('Orders'),
		t('Numbers'),
		t('Unassigned'),
	];
	const keys = [
		row => carrierName(row.losing),
		row => carrierName(row.gaining),
		row => OUTCOMES[row.outcome][1],
		row => PARTIES[row.ended_by],
		null,
		row => row.orders,
		row => row.numbers,
		row => row.unassigned,
	];
	rows.sort((a, b) => b.numbers - a.numbers);
	const [caption, none] = [t('Port report'), t('None in this period.')];
	return sortedTable({ caption, heads, items: rows, cellsOf, keys, none });
}

export async function portReport(query) {
	const since = dayIn(query, 'since') || isoDay(api.now() - (USUAL_DAYS - 1) * api.DAY_MS);
	const holders = [...carriers.values()].map(one => [one.ocn, nameAndOcn(one)]);
	const fields = [
		!ownOcn() && {
			label: t('Carrier'),
			name: 'carrier',
			options: [['', t('All carriers')], ...holders],
			value: query.get('carrier') ?? '',
		},
		{ label: t('From'), name: 'since', type: 'date', value: since },
		{ label: t('Until'), name: 'until', type: 'date', value: dayIn(query, 'until') },
	];
	const [form, list] = await filteredList(
		fields.filter(Boolean).map(field),
		values => addressOf('port-report', values),
		reportTable,
	);
	const save = onClick(async () => {
		const filter = reportQuery(Object.fromEntries(new FormData(form)));
		saveFile('port-report.csv', (await api.getCsv('reports/ports', filter)).pieces);
	});
	return html`${pageHeading(t('Port report'), html`<button @click=${save}>${t('Export')}</button>`)}
		<p class="hint">${t('The orders that ended in this period, and the ports that were imported or undone, by days in UTC.')}
			${t('Unassigned numbers are counted only where silence ported them.')}</p>
		${form}${list}`;
}
