// The report of ports (doc/guides/porting.md): who may obstruct or slam, and the rows of one carrier.
import * as api from '../base/api.js';
import { figure, html, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { PROOFS, reasonOf } from '../model/events.js';
import { carrierName } from '../model/session.js';
import { STATES } from '../ports/orders.js';
import { state, who } from '../ui/components.js';
import { sortedTable } from '../ui/sorted-table.js';

const SHOWN_MAX = 5;
const OUTCOMES = { ...STATES, refused: ['wrongly', t('Refused')] };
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
	unanswered: t('the holder did not answer'),
	'not-activated': t('it was not activated'),
	'pin-wrong': t('the PIN or code was wrong or void'),
	'order-open': t('another order was open'),
	aging: t('the number was released'),
	overlap: t('the number is an extension'),
};

// The first two columns rank the carriers.
export const SUSPICIONS = [
	{
		title: t('Possible obstruction'),
		columns: { stopped: t('Stopped'), refused: t('Refused'), ported_out: t('Ported out') },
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
		hint: t(
			'Numbers that the carrier ordered. Disputed: rejected, or canceled in the subscriber’s name. By silence: ported because the holder did not answer.',
		),
	},
];

// The carriers with the highest totals for one of SUSPICIONS
export function suspects({ title, columns, hint }, totals, since) {
	const names = Object.keys(columns);
	const score = row => row[names[0]] + row[names[1]];
	const first = totals
		.filter(score)
		.sort((a, b) => score(b) - score(a))
		.slice(0, SHOWN_MAX);
	const cells = row => [
		html`<a href=${`#/port-report?carrier=${row.ocn}&since=${since}`}>${who(row.ocn)}</a>`,
		...names.map(name => figure(row[name])),
	];
	const heads = [t('Carrier'), ...Object.values(columns)];
	return html`${table(title, heads, first, cells, t('None in this period.'))}
		${first.length > 0 && html`<p class="hint">${hint}</p>`}`;
}

const cellsOf = row => [
	who(row.losing),
	who(row.gaining),
	state(...OUTCOMES[row.outcome]),
	PARTIES[row.ended_by] ?? '',
	CAUSES[row.reason] ?? reasonOf(row) ?? '',
	...[row.orders, row.numbers, row.unassigned].map(n => figure(n)),
];

export async function portReport(query) {
	const { carrier, since } = Object.fromEntries(query);
	const rows = await api.getAll('reports/ports', { carrier, since });
	const title = carrier
		? t('Port report of {carrier}', { carrier: carrierName(carrier) })
		: t('Port report');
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
	return html`<h1>${title}</h1>
		<p class="hint">${since ? t('Orders that ended since {since} (UTC).', { since }) : t('Orders that ended in the last 30 days.')}
			${t('Unassigned numbers are counted only where silence ported them.')}</p>
		${sortedTable({ caption: title, heads, items: rows, cellsOf, keys, none: t('None in this period.') })}`;
}
