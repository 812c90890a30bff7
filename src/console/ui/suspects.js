// The carriers that may obstruct ports, or port numbers without consent (doc/guides/porting.md).
import * as api from '../base/api.js';
import { figure, html, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { who } from './components.js';

const SHOWN_MAX = 5;
// A mistyped account number gets one order rejected, and perhaps its repetition too. That must not
// make suspects of two carriers, however many numbers the order had.
const SUSPECT_ORDERS_MIN = 3;

// The first two columns rank the carriers. `blames` gets a row of the detailed report, and returns
// the carrier that its orders count against, if any.
export const SUSPICIONS = [
	{
		title: t('Possible obstruction'),
		columns: { stopped: t('Stopped'), refused: t('Refused'), ported_out: t('Ported out') },
		blames: row =>
			!['completed', 'undone'].includes(row.outcome) &&
			!['gaining', 'authority'].includes(row.ended_by) &&
			row.losing,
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
