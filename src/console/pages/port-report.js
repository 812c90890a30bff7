// The report of ports (doc/guides/porting.md): each carrier's totals, and how the orders ended.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { addressOf, day, field, figure, html, isoDay, onClick, pageHeading } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { PROOFS, reasonOf } from '../model/events.js';
import { readReport, saveReport } from '../model/reports.js';
import { carrierName, carriers, nameAndOcn, ownOcn } from '../model/session.js';
import { STATES } from '../ports/orders.js';
import { state, who } from '../ui/components.js';
import { dayIn, filteredList } from '../ui/filter.js';
import { sortedTable } from '../ui/sorted-table.js';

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
const CARRIER_COLUMNS = {
	ported_in: t('Ported in'),
	ported_out: t('Ported out'),
	stopped: t('Stopped'),
	refused: t('Refused'),
	disputed: t('Disputed'),
	by_timer: t('By silence'),
};

function carrierTable({ items, totals }) {
	const names = Object.keys(CARRIER_COLUMNS);
	const figuresOf = row => names.map(name => figure(row[name]));
	return sortedTable({
		caption: t('Ports by carrier'),
		heads: [t('Carrier'), ...Object.values(CARRIER_COLUMNS)],
		items,
		cellsOf: row => [who(row.ocn), ...figuresOf(row)],
		totals: items.length > 1 && figuresOf(totals),
		keys: [row => carrierName(row.ocn), ...names.map(name => row => row[name])],
		column: 0,
	});
}

function outcomeTable({ items, totals }) {
	const figuresOf = row => [row.orders, row.numbers, row.unassigned].map(n => figure(n));
	return sortedTable({
		caption: t('Outcomes'),
		heads: [
			PARTIES.losing,
			PARTIES.gaining,
			t('Outcome'),
			t('Ended by'),
			t('Reason'),
			t('Orders'),
			t('Numbers'),
			t('Unassigned'),
		],
		items: items.sort((a, b) => b.numbers - a.numbers),
		cellsOf: row => [
			who(row.losing),
			who(row.gaining),
			state(...OUTCOMES[row.outcome]),
			PARTIES[row.ended_by] ?? '',
			CAUSES[row.reason] ?? reasonOf(row) ?? '',
			...figuresOf(row),
		],
		totals: items.length > 1 && ['', '', '', '', ...figuresOf(totals)],
		keys: [
			row => carrierName(row.losing),
			row => carrierName(row.gaining),
			row => OUTCOMES[row.outcome][1],
			row => PARTIES[row.ended_by],
			null,
			row => row.orders,
			row => row.numbers,
			row => row.unassigned,
		],
	});
}

// The query of the report for the values of the filter
function reportQuery({ carrier, since, until, tz }) {
	if (until && until < since) throw new Problem(t('The period ends before it begins.'), 'until');
	if (!since) throw new Problem(t('Choose the first day.'), 'since');
	return { carrier, since, until, tz };
}

async function reportTables(values) {
	const query = reportQuery(values);
	const [byCarrier, outcomes] = await Promise.all([
		readReport('ports', { ...query, by: 'carrier' }),
		readReport('ports', query),
	]);
	const { since, until, tz, totals, items } = outcomes;
	const period = { since: day(since), until: day(until), tz: zoneName(tz) };
	const summary =
		(values.carrier ?? ownOcn())
			? plural(
					totals.ported,
					'{n} number ported in or out between {since} and {until}, by days in {tz}.',
					'{n} numbers ported in or out between {since} and {until}, by days in {tz}.',
					period,
				)
			: plural(
					totals.ported,
					'{n} number ported between {since} and {until}, by days in {tz}.',
					'{n} numbers ported between {since} and {until}, by days in {tz}.',
					period,
				);
	if (!items.length)
		return html`<p role="status">${summary}</p><p class="empty">${t('None in this period.')}</p>`;
	return html`<p role="status"><strong>${summary}</strong></p>
		<h2 class="more">${t('Numbers by carrier')}</h2>
		<p class="hint">${t('Ported in and out include imported ports, less those that were undone. An undone port-in of a number that was new to the registry still counts. A number that moved twice counts twice.')}</p>
		<p class="hint">${t('Stopped and Refused count the carrier’s numbers that others asked for in vain. Stopped: the order was rejected, left to expire, canceled by the subscriber, or replaced by a third carrier’s. Refused: no order could be placed, for example because of a lock or a wrong PIN.')}</p>
		<p class="hint">${t('Disputed and By silence count numbers that the carrier ordered. Disputed: the order was rejected, or canceled by the subscriber. By silence: it went through because the holder did not answer.')}</p>
		${carrierTable(byCarrier)}
		<h2 class="more">${t('How the orders ended')}</h2>
		<p class="hint">${t('This also has the ports that were imported or undone. Unassigned numbers are counted only where silence ported them.')}</p>
		${outcomeTable(outcomes)}`;
}

const zoneName = zone => zone.replaceAll('_', ' ');

// UTC comes first, because the Overview counts in it. The reader's own zone follows.
function zoneField(chosen) {
	const own = new Intl.DateTimeFormat().resolvedOptions().timeZone;
	const zones = new Set(['UTC', own, chosen, ...Intl.supportedValuesOf('timeZone')]);
	const options = [...zones].map(zone => [zone, zoneName(zone)]);
	return { label: t('Time zone'), name: 'tz', options, value: chosen };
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
		zoneField(query.get('tz') || 'UTC'),
	];
	const [form, list] = await filteredList(
		fields.filter(Boolean).map(field),
		values => addressOf('port-report', values),
		reportTables,
	);
	const save = (file, by) =>
		onClick(() => {
			const filter = reportQuery(Object.fromEntries(new FormData(form)));
			return saveReport('ports', { ...filter, by }, file);
		});
	const actions = html`<button @click=${save('port-report.csv')}>${t('Export outcomes')}</button>
		<button @click=${save('ports-by-carrier.csv', 'carrier')}>${t('Export by carrier')}</button>`;
	return html`${pageHeading(t('Port report'), actions)}${form}${list}`;
}
