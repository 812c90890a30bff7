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
	table,
} from '../base/dom.js';
import { t } from '../base/text.js';
import { PROOFS, reasonOf } from '../model/events.js';
import { carrierName, carriers, nameAndOcn, ownOcn } from '../model/session.js';
import { STATES } from '../ports/orders.js';
import { state, who } from '../ui/components.js';
import { dayIn, filteredList } from '../ui/filter.js';
import { sortedTable } from '../ui/sorted-table.js';

const SHOWN_MAX = 5;
// A mistyped account number gets one order rejected, and perhaps its repetition too. That must not
// make suspects of two carriers, however many numbers the order had.
const SUSPECT_ORDERS_MIN = 3;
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
	'pin-wrong': t('the PIN or code was wrong or void'),
	'order-open': t('another order was open'),
	aging: t('the number was released'),
	overlap: t('the number is an extension'),
};

// The first two columns rank the carriers. `blames` gets a row of the detailed report, and returns
// the carrier that its orders count against, if any.
export const SUSPICIONS = [
	{
		title: t('Possible obstruction'),
		columns: { stopped: t('Stopped'), refused: t('Refused'), ported_out: t('Ported out') },
		blames: row => row.outcome !== 'completed' && row.ended_by !== 'gaining' && row.losing,
		hint: t(
			'Numbers that others asked for in vain. Stopped: rejected, unanswered, displaced, or canceled in the subscriber’s name. Refused: a lock, a wrong PIN or the like prevented the order.',
		),
	},
	{
		title: t('Possible slamming'),
		columns: {
			disputed: t('Disputed'),
			by_timer: t('By silence'),
			unassigned: t('Of these, unassigned'),
			ported_in: t('Ported in'),
		},
		blames: row =>
			(row.outcome === 'rejected' ||
				row.ended_by === 'subscriber' ||
				row.reason === 'timer') &&
			row.gaining,
		hint: t(
			'Numbers that the carrier ordered. Disputed: rejected, or canceled in the subscriber’s name. By silence: ported because the holder did not answer.',
		),
	},
];

// Read what `suspects` needs.
export async function readSuspects(since) {
	const [totals, details] = await Promise.all([
		api.getAll('reports/ports', { by: 'carrier', since }),
		api.getAll('reports/ports', { since }),
	]);
	return { totals, details, since };
}

// The carriers with the highest totals for one of SUSPICIONS; nothing if no carrier stands out
export function suspects({ title, columns, blames, hint }, { totals, details, since }) {
	const blamed = Map.groupBy(details, blames);
	const ordersOf = ({ ocn }) => (blamed.get(ocn) ?? []).reduce((n, row) => n + row.orders, 0);
	const names = Object.keys(columns);
	const score = row => row[names[0]] + row[names[1]];
	const first = totals
		.filter(row => score(row) && ordersOf(row) >= SUSPECT_ORDERS_MIN)
		.sort((a, b) => score(b) - score(a))
		.slice(0, SHOWN_MAX);
	const cells = row => [
		html`<a href=${`#/port-report?carrier=${row.ocn}&since=${since}`}>${who(row.ocn)}</a>`,
		...names.map(name => figure(row[name])),
	];
	const heads = [t('Carrier'), ...Object.values(columns)];
	const note = t('A carrier is listed from {n} such orders.', { n: SUSPECT_ORDERS_MIN });
	return (
		first.length > 0 &&
		html`${table(title, heads, first, cells)}<p class="hint">${hint} ${note}</p>`
	);
}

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
