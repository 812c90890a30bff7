// The start page of a carrier and that of the authority.
import * as api from '../base/api.js';
import { addressOf, day, figure, html, minute, pageHeading, table } from '../base/dom.js';
import { language, plural, t } from '../base/text.js';
import { prefixOf, spell } from '../model/number-format.js';
import { carrierName, me } from '../model/session.js';
import { deadlineOf } from '../ports/orders.js';
import { subjectOf } from '../ui/certificate.js';
import { barChart, ringChart } from '../ui/chart.js';
import { numberLink, state, who } from '../ui/components.js';
import { EXPIRY_DAYS } from '../ui/keys.js';
import { live } from '../ui/live.js';
import { clusterHealth } from './cluster.js';
import { heldOf, poolCells, poolHeads } from './pools.js';
import { SUSPICIONS, suspects } from './port-report.js';

const DAY_MS = 24 * 3600 * 1000;
const ATTENTION_MS = 30 * 1000;
const REPORT_MS = 5 * 60 * 1000;
const PERIODS = [7, 30, 90]; // days
const RECENT_DAYS = 7; // for failed ports and wrong PINs
const READ_MAX = 200; // items of one kind
const SHOWN_MAX = 5;
const POOLS_MAX = 8;

const card = (title, body, { look = '', to, link } = {}) => html`<section class=${`card ${look}`}>
	<header><h2>${title}</h2>${to && html`<a href=${to}>${link}</a>`}</header>${body}
</section>`;
const nothing = text => html`<p class="empty">${text}</p>`;

// ---- what needs a carrier's attention

// The first items of a list, and whether it has more
async function readSome(path, query) {
	const items = [];
	for (let cursor; ;) {
		const page = await api.get(path, { ...query, limit: READ_MAX - items.length, cursor });
		const isCut = page.more ?? !!page.next;
		if (items.push(...page.items) >= READ_MAX || !isCut) return { items, isCut };
		cursor = page.next;
	}
}

function readAttention() {
	const since = new Date(api.now() - RECENT_DAYS * DAY_MS).toISOString().slice(0, 19) + 'Z';
	return Promise.all([
		readSome('ports', { direction: 'out', state: 'pending', brief: true }),
		api.getAll('keys').catch(problem => {
			if (problem.status !== 403) throw problem;
			return [me];
		}),
		api.get(`carriers/${me.ocn}`).catch(problem => {
			if (problem.status !== 404) throw problem;
			return {};
		}),
		...['foreign-lrn', 'unused'].map(only => readSome('routes', { only })),
		...['pin-wrong', 'port-failed', 'port-rejected', 'port-expired'].map(type =>
			readSome('events', { type, since, order: 'newest' }),
		),
	]);
}

const groups = (items, name) => [...Map.groupBy(items, item => item[name]).values()];

const orderLink = (id, first, count) =>
	html`<a href=${`#/ports?id=${encodeURIComponent(id)}`}>${
		count > 1
			? t('{number} and {n} more', { number: spell(first), n: figure(count - 1) })
			: spell(first)
	}</a>`;

function requestRow(order) {
	const time = minute(deadlineOf(order));
	return [
		state('aging', t('Port-out request')),
		t('{carrier} asks for {numbers}', {
			carrier: carrierName(order.to.ocn),
			numbers: orderLink(order.id, order.numbers[0], order.count),
		}),
		order.consent_at
			? t('Counts as approved on {time}', { time })
			: t('Expires on {time}', { time }),
	];
}

function failureRow(events) {
	const [{ type, port, from, time }] = events;
	const word = { 'port-rejected': t('Port rejected'), 'port-expired': t('Port expired') }[type];
	const numbers = orderLink(port, events.map(event => event.number).sort()[0], events.length);
	return [
		state('wrongly', word ?? t('Port failed')),
		t('{numbers} from {carrier}', { numbers, carrier: carrierName(from) }),
		minute(time),
	];
}

const keyRow = ({ name, expires }) => [
	Date.parse(expires) < api.now()
		? state('wrongly', t('Key expired'))
		: state('aging', t('Key expires')),
	html`<a href=${`#/carrier?key=${encodeURIComponent(name)}`}>${name}</a>`,
	day(expires),
];

const certificateRow = certificate => [
	Date.parse(certificate.expires) < api.now()
		? state('wrongly', t('Certificate expired'))
		: state('aging', t('Certificate expires')),
	html`<a href="#/carrier"><bdi>${subjectOf(certificate)}</bdi></a>`,
	day(certificate.expires),
];

// Whether a certificate ends soon, or has ended, and no other takes over in time
function needsRenewal({ expires }, all) {
	const end = Date.parse(expires);
	const takesOver = next =>
		Date.parse(next.expires) > end && Date.parse(next.not_before) <= Math.max(end, api.now());
	return end - api.now() < EXPIRY_DAYS * DAY_MS && !all.some(takesOver);
}

const pinRow = ([{ number, time }]) => [
	state('aging', t('Wrong PIN')),
	numberLink(number),
	minute(time),
];

const lrnRow = lrn => [
	state('wrongly', t('Routing number')),
	html`<a href="#/carrier">${t('Your default {lrn} is outside your blocks', { lrn })}</a>`,
	t('Calls may not reach you'),
];

const entryLink = ({ route_prefix: prefix }, text) =>
	html`<a href=${addressOf('carrier', { prefix: prefixOf(prefix) })}>${text}</a>`;

const entryLrnRow = entry => [
	state('wrongly', t('Routing number')),
	entryLink(
		entry,
		t('{lrn} of the entry {prefix} is outside your blocks', {
			lrn: entry.lrn,
			prefix: spell(entry.route_prefix),
		}),
	),
	t('Calls may not reach you'),
];

const unusedRow = entry => [
	state('aging', t('Unused entry')),
	entryLink(entry, t('{prefix} serves no number', { prefix: spell(entry.route_prefix) })),
	t('It applies again if you get a block there'),
];

function attention([requests, keys, carrier, lostLrns, unused, pins, ...failures]) {
	const { certificates = [] } = carrier;
	const row = ([kind, what, when]) => html`<li>
		${kind}<span>${what}</span><span class="hint">${when}</span></li>`;
	const some = (items, rowOf, isCut, to, link) => [
		items.slice(0, SHOWN_MAX).map(rowOf).map(row),
		isCut || items.length > SHOWN_MAX ? html`<li><a href=${to}>${link}</a></li>` : [],
	];
	const urgent = requests.items.toSorted((a, b) => deadlineOf(a) - deadlineOf(b));
	const failed = failures
		.flatMap(list => list.items)
		.filter(event => event.to === me.ocn)
		.sort((a, b) => b.slot - a.slot);
	const expiring = keys
		.filter(key => Math.abs(Date.parse(key.expires) - api.now()) < EXPIRY_DAYS * DAY_MS)
		.sort((a, b) => a.expires.localeCompare(b.expires));
	const guessed = pins.items.filter(event => event.by !== me.ocn);
	const n = urgent.length;
	const rows = [
		some(carrier.foreign_lrn ? [carrier.default_lrn] : [], lrnRow),
		some(
			lostLrns.items,
			entryLrnRow,
			lostLrns.isCut,
			'#/carrier?only=foreign-lrn',
			t('More routing numbers outside your blocks'),
		),
		// The list has the newest first, so a part of it lacks the nearest deadlines.
		requests.isCut
			? some(
					[],
					requestRow,
					true,
					'#/ports?state=pending&direction=out',
					t('More than {n} port-out requests need an answer', { n }),
				)
			: some(
					urgent,
					requestRow,
					false,
					'#/ports?state=pending&direction=out',
					t('All {n} port-out requests', { n }),
				),
		some(
			groups(failed, 'port'),
			failureRow,
			failures.some(list => list.isCut),
			'#/ports?state=closed',
			t('More failed ports'),
		),
		some(
			certificates.filter(one => needsRenewal(one, certificates)),
			certificateRow,
		),
		some(expiring, keyRow, false, '#/carrier', t('More expiring keys')),
		some(
			groups(guessed, 'number'),
			pinRow,
			pins.isCut,
			'#/changes?type=pin-wrong',
			t('More wrong PINs'),
		),
		some(
			unused.items,
			unusedRow,
			unused.isCut,
			'#/carrier?only=unused',
			t('More unused entries'),
		),
	].flat(2);
	return rows.length
		? html`<ul class="lines attention">${rows}</ul>`
		: html`<p>${state('used', t('Nothing needs your attention.'))}</p>`;
}

// ---- reports

// The last days as the reports count them, in UTC
const lastDays = n =>
	Array.from({ length: n }, (_, i) =>
		new Date(api.now() - (n - 1 - i) * DAY_MS).toISOString().slice(0, 10),
	);
const shortDay = new Intl.DateTimeFormat(language, {
	day: 'numeric',
	month: 'short',
	timeZone: 'UTC',
});

const activity = (by, period) => () =>
	api.getAll('reports/activity', { by, since: lastDays(period)[0] });
const utilization = by => () => api.getAll('reports/utilization', { by });

// `names` has the name of each column that is drawn.
function portsCard(period, names) {
	const title = t('Ports by day (UTC)');
	function show(rows) {
		const days = lastDays(period);
		const series = Object.entries(names).map(([column, name]) => [
			name,
			days.map(one => rows.find(row => row.day === one)?.[column] ?? 0),
		]);
		const labels = days.map(one => shortDay.format(new Date(one)));
		return series.some(([, values]) => values.some(Boolean))
			? barChart(title, labels, series)
			: nothing(t('No ports in this period.'));
	}
	return card(title, live(REPORT_MS, activity('day', period), show), {
		look: 'wide',
		to: `#/port-report?since=${lastDays(period)[0]}`,
		link: t('Port report'),
	});
}

function statuses([row]) {
	if (!row) return nothing(html`<a href="#/allocate">${t('Allocate your first numbers')}</a>`);
	return ringChart(t('Numbers by status'), [
		[t('Assigned, not ported'), row.assigned - row.ported],
		[t('Aging'), row.aging],
		[t('Ported in'), row.ported],
		[t('Unassigned in blocks'), row.allocated],
	]);
}

function fullestPools(rows) {
	const end = row => row.exhaust_date ?? '9999';
	const share = row => (row.size ? heldOf(row) / row.size : 0);
	const first = rows
		.toSorted((a, b) => end(a).localeCompare(end(b)) || share(b) - share(a))
		.slice(0, POOLS_MAX);
	const note = t('The {shown} of {n} open pools that run out first.', {
		shown: POOLS_MAX,
		n: figure(rows.length),
	});
	return html`${table(t('Pools'), poolHeads(), first, poolCells, t('No pool is open.'))}
		${rows.length > POOLS_MAX && html`<p class="hint">${note}</p>`}`;
}

function rankings(rows) {
	function ranking([column, title]) {
		const items = rows
			.filter(row => row[column] > 0)
			.sort((a, b) => b[column] - a[column])
			.slice(0, SHOWN_MAX)
			.map(row => html`<li><span>${who(row.ocn)}</span><b>${figure(row[column])}</b></li>`);
		return card(
			title,
			items.length
				? html`<ol class="lines">${items}</ol>`
				: nothing(t('None in this period.')),
		);
	}
	const titles = {
		ported_in: t('Most numbers gained'),
		ported_out: t('Most numbers lost'),
		rejected: t('Most ports rejected'),
	};
	return html`<div class="cards">${Object.entries(titles).map(ranking)}</div>`;
}

function suspicions(period) {
	const since = () => lastDays(period)[0];
	const read = () => api.getAll('reports/ports', { by: 'carrier', since: since() });
	const cards = totals =>
		SUSPICIONS.map(one => card(one.title, suspects(one, totals, since()), { look: 'full' }));
	return live(REPORT_MS, read, totals => html`<div class="cards">${cards(totals)}</div>`);
}

// ---- the page

const carrierCards = period => [
	card(t('Needs attention'), live(ATTENTION_MS, readAttention, attention), { look: 'full' }),
	portsCard(period, { ported_in: t('Ported in'), ported_out: t('Ported out') }),
	card(t('Numbers by status'), live(REPORT_MS, utilization('carrier'), statuses), {
		to: '#/numbers',
		link: t('All numbers'),
	}),
];

const authorityCards = period => [
	portsCard(period, { ported_in: t('Ported'), rejected: t('Rejected') }),
	card(t('Registrars'), clusterHealth(), { to: '#/cluster', link: t('Details') }),
	card(t('Pools'), live(REPORT_MS, utilization('pool'), fullestPools), {
		look: 'full',
		to: '#/pools',
		link: t('All pools'),
	}),
	html`<div class="full">${live(REPORT_MS, activity('top', period), rankings)}</div>`,
	html`<div class="full">${suspicions(period)}</div>`,
];

export function overview(query) {
	const period = PERIODS.find(n => n === Number(query.get('days'))) ?? 30;
	const button = n => html`<button aria-pressed=${n === period}
		@click=${() => (location.hash = `#/overview?days=${n}`)}>
		${plural(n, '{n} day', '{n} days')}</button>`;
	const periods = html`<div class="kinds" role="group" aria-label=${t('Period')}>${PERIODS.map(button)}</div>`;
	return html`${pageHeading(t('Overview'), periods)}
		<div class="cards">${me.ocn ? carrierCards(period) : authorityCards(period)}</div>`;
}
