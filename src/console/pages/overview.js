// The start page: of a carrier, of a registry with only one carrier, and of the authority of
// several.
import * as api from '../base/api.js';
import { addressOf, figure, html, isoDay, minute, pageHeading, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { LOCALE } from '../base/time.js';
import { actorOf } from '../model/events.js';
import {
	carriers,
	countryName,
	mayChange,
	me,
	ownOcn,
	pools,
	readCarriers,
	readPools,
	registry,
} from '../model/session.js';
import { barChart, ringChart } from '../ui/chart.js';
import { addButton, numberLink, usageBar, who } from '../ui/components.js';
import { whatHappened } from '../ui/happening.js';
import { live } from '../ui/live.js';
import { heldOf, poolCells, poolHeads } from '../ui/pool-table.js';
import { SUSPICIONS, readSuspects, suspects } from '../ui/suspects.js';
import { attentionList } from './attention.js';
import { clusterHealth } from './cluster.js';

const CHANGES_MS = 30 * 1000;
const REPORT_MS = 5 * 60 * 1000;
const PERIODS = [7, 30, 90]; // days
const SHOWN_MAX = 5;
const POOLS_MAX = 8;
const BLOCKS_MAX = 8;

const card = (title, body, { look = '', to, link } = {}) => html`<section class=${`card ${look}`}>
	<header><h2>${title}</h2>${to && html`<a href=${to}>${link}</a>`}</header>${body}
</section>`;
const nothing = text => html`<p class="empty">${text}</p>`;

// Like `live`, for cards that are hidden while empty.
function liveCards(read, show) {
	const place = live(REPORT_MS, read, result => html`${show(result)}`);
	place.className = 'optional';
	return place;
}

// ---- reports

// The last days as the reports count them, in UTC
const lastDays = n =>
	Array.from({ length: n }, (_, i) => isoDay(api.now() - (n - 1 - i) * api.DAY_MS));
const shortDay = new Intl.DateTimeFormat(LOCALE, {
	day: 'numeric',
	month: 'short',
	timeZone: 'UTC',
});

// The port figures come from the port report, so that they agree with it.
const portsByDay = period => () =>
	api.getAll('reports/ports', { by: 'day', carrier: ownOcn(), since: lastDays(period)[0] });
const utilization = by => () => api.getAll('reports/utilization', { by });

// Whether an order is open, or the port report has a row in the longest period
async function hasPorts() {
	const period = PERIODS.at(-1);
	const hasItems = async (path, query) =>
		(await api.get(path, { ...query, limit: 1 })).items.length > 0;
	return (
		(await hasItems('ports', { state: 'open', brief: true })) ||
		hasItems('reports/ports', { since: lastDays(period)[0] })
	);
}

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
	return card(title, live(REPORT_MS, portsByDay(period), show), {
		look: 'wide',
		to: addressOf('port-report', { since: lastDays(period)[0] }),
		link: t('Port report'),
	});
}

function statuses([row]) {
	if (!row) return nothing(t('Nothing here yet.'));
	return ringChart(t('Numbers by status'), [
		[t('Assigned, not ported'), row.assigned - row.ported],
		[t('Aging'), row.aging],
		[t('Ported in or kept'), row.ported],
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
		stopped: t('Most numbers stopped'),
	};
	return html`<div class="full"><div class="cards">${Object.entries(titles).map(ranking)}</div></div>`;
}

// The rankings of the carriers, and those that stand out
function carrierFigures(period) {
	function cardOf(suspicion, found) {
		const body = suspects(suspicion, found);
		return body && card(suspicion.title, body, { look: 'full' });
	}
	return liveCards(
		() => readSuspects(lastDays(period)[0]),
		found => [rankings(found.totals), SUSPICIONS.map(one => cardOf(one, found))],
	);
}

// ---- the numbers of a lone carrier

function blocksCard({ items, next }) {
	if (!items.length) return null;
	const heads = [t('Block'), t('Utilization'), t('Assigned'), t('Unassigned')];
	const cells = ({ number, size, assigned, allocated }) => [
		numberLink(number),
		size === null ? t('Not known') : usageBar(assigned, size),
		figure(assigned),
		size === null ? t('Not known') : figure(allocated),
	];
	const title = next ? t('The first {n} blocks', { n: BLOCKS_MAX }) : t('Blocks');
	return card(title, table(title, heads, items, cells), {
		look: 'wide',
		to: '#/numbers?kind=block',
		link: t('All blocks'),
	});
}

const readBlocks = () =>
	api.get('reports/utilization', { by: 'block', carrier: ownOcn(), limit: BLOCKS_MAX });

function changesCard() {
	const read = () => api.get('events', { order: 'newest', limit: SHOWN_MAX });
	const line = event => html`<li>
		<span>${event.number && numberLink(event.number)}</span>
		<div>${whatHappened(event)}</div>
		<span class="hint">${minute(event.time)}<br><bdi>${actorOf(event)}</bdi></span></li>`;
	const show = ({ items }) => html`<ol class="lines attention">${items.map(line)}</ol>`;
	return card(t('Latest changes'), live(CHANGES_MS, read, show), {
		look: 'wide',
		to: '#/changes',
		link: t('All changes'),
	});
}

// ---- the page

const way = (page, link, text) =>
	html`<p class="ways"><a href=${`#/${page}`}>${link}</a><span>${text}</span></p>`;

const countryWay = () =>
	way(
		'settings',
		t('Set the country'),
		registry.country
			? t('Done: {country}.', { country: countryName() })
			: t('Then you can type numbers as they are dialed there, without +.'),
	);

const carrierSteps = () => [
	!me.ocn && !registry.country && countryWay(),
	way('import', t('Import a file'), t('Load your numbers from an Excel workbook or a CSV file.')),
	way('add', t('Add a number'), t('Enter one subscriber, and where the calls go.')),
	!me.ocn &&
		way(
			'assign?mode=block',
			t('Add a block'),
			t('Enter a range that your regulator has allocated to you.'),
		),
];

function regulatorSteps() {
	const nOpen = pools.filter(pool => pool.open).length;
	return [
		countryWay(),
		way(
			'carriers',
			t('Add the carriers'),
			carriers.size
				? plural(carriers.size, 'So far: {n} carrier.', 'So far: {n} carriers.')
				: t('Each gets a key, with which it signs in.'),
		),
		way(
			'pools',
			t('Open a pool'),
			nOpen
				? plural(nOpen, 'So far: {n} open pool.', 'So far: {n} open pools.')
				: t('Carriers then take numbers and blocks from it themselves.'),
		),
		way(
			'sync',
			t('Load your plan'),
			t('If blocks are allocated already, load their list from a file.'),
		),
	];
}

// The authority's key of an empty registry may belong to a carrier or to a regulator.
const beginCards = () => [
	card(t('There are no numbers yet'), carrierSteps(), { look: 'full' }),
	!me.ocn && card(t('If you are a regulator'), regulatorSteps(), { look: 'full' }),
];

const statusCard = () =>
	card(t('Numbers by status'), live(REPORT_MS, utilization('carrier'), statuses), {
		to: '#/numbers',
		link: t('All numbers'),
	});

const registrarsCard = () =>
	card(t('Servers'), clusterHealth(), { to: '#/cluster', link: t('Details') });

const poolsCard = () =>
	pools.some(pool => pool.open) &&
	card(t('Pools'), live(REPORT_MS, utilization('pool'), fullestPools), {
		look: 'full',
		to: '#/pools',
		link: t('All pools'),
	});

// `ifPorts` takes a function that makes cards, and calls that function only if there were ports.
const carrierCards = (period, ifPorts, isEmpty) => [
	!isEmpty && statusCard(),
	registry.sole_carrier && liveCards(readBlocks, blocksCard),
	registry.sole_carrier && changesCard(),
	!me.ocn && [registrarsCard(), poolsCard()],
	ifPorts(() => portsCard(period, { ported_in: t('Ported in'), ported_out: t('Ported out') })),
];

const authorityCards = (period, ifPorts) => [
	ifPorts(() => portsCard(period, { ported_in: t('Ported'), stopped: t('Stopped') })),
	registrarsCard(),
	poolsCard(),
	ifPorts(() => carrierFigures(period)),
];

export async function overview(query) {
	// The registrars' health must be shown even if these calls fail.
	const [{ value: first }] = await Promise.allSettled([
		api.get('numbers', { limit: 1 }),
		readCarriers(),
		readPools(),
	]);
	const isEmpty = first?.items.length === 0 && !first.next;
	const period = PERIODS.find(n => n === Number(query.get('days'))) ?? 30;
	const button = n => html`<button aria-pressed=${n === period}
		@click=${() => (location.hash = `#/overview?days=${n}`)}>
		${plural(n, '{n} day', '{n} days')}</button>`;
	const periods = html`<div class="kinds" role="group" aria-label=${t('Period')} hidden>
		${PERIODS.map(button)}</div>`.firstElementChild;
	const ifPorts = makeCards =>
		liveCards(hasPorts, isShown => {
			periods.hidden = !isShown;
			return isShown && makeCards();
		});
	const utilizationLink =
		!isEmpty && html`<a class="button" href="#/utilization">${t('Utilization')}</a>`;
	const cards = ownOcn()
		? carrierCards(period, ifPorts, isEmpty)
		: authorityCards(period, ifPorts);
	return html`${pageHeading(t('Overview'), [periods, utilizationLink, addButton()])}
		<div class="cards">${isEmpty && mayChange() && beginCards()}
			${card(t('Needs attention'), attentionList(), { look: 'full' })}${cards}</div>`;
}
