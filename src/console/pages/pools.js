// The authority's pools: how full they are, and who holds their numbers.
import * as api from '../base/api.js';
import {
	addressOf,
	ask,
	facts,
	field,
	figure,
	html,
	pageHeading,
	readInteger,
	refresh,
} from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { day } from '../base/time.js';
import { parsePrefix, sizeOf, spell, tel } from '../model/number-format.js';
import * as session from '../model/session.js';
import { usageBar, who } from '../ui/components.js';
import { exhaustion, heldOf, poolCells, poolHeads } from '../ui/pool-table.js';
import { sortedTable } from '../ui/sorted-table.js';

const patch = (prefix, values) => api.change('PATCH', `pools/${prefix}`, values);
const utilization = query => api.getAll('reports/utilization', query);

const settingFields = pool =>
	[
		{
			label: t('Locality'),
			name: 'locality',
			hint: t('Optional. The town or area of its numbers'),
		},
		{
			label: t('Aging period, in days'),
			name: 'aging_days',
			inputmode: 'numeric',
			hint: t(
				'How long a released number ages before another carrier can allocate it. If empty: as in the pool around it, or {default_aging_days}',
				session.registry.limits,
			),
		},
		{
			label: t('Consent period, in hours'),
			name: 'consent_hours',
			inputmode: 'numeric',
			hint: t(
				'An unanswered port order counts as approved after this time. If empty: as in the pool around it, or never',
			),
		},
		{
			label: t('Days off'),
			name: 'days_off',
			hint: t(
				'The consent period skips them. Examples: sat,sun or none. If empty: as in the pool around it',
			),
		},
		{
			label: t('Holidays'),
			name: 'holidays',
			area: 3,
			value: pool.holidays?.join(', '),
			hint: t('Examples: 2027-12-24, 2027-12-31 or none. If empty: as in the pool around it'),
		},
		{
			label: t('UTC offset'),
			name: 'utc_offset',
			hint: t(
				'When days begin. Examples: +01:00 or -05:00. If empty: as in the pool around it',
			),
		},
	].map(one => field({ value: pool[one.name], ...one }));

// The items of a typed list; null if there are none
const itemsOf = text => text.toLowerCase().match(/[^\s,]+/g);

// A date may have blanks and a comma, as in "December 24, 2027", so it runs at least to its year.
const datesOf = text => text.toLowerCase().match(/(?=[^\s,]).*?\d{4}[^\s,]*|[^\s,]+/g);

const settingsOf = values => ({
	locality: values.locality.trim() || null,
	aging_days: readInteger(values, 'aging_days'),
	consent_hours: readInteger(values, 'consent_hours'),
	days_off: itemsOf(values.days_off)?.join() ?? null,
	holidays: datesOf(values.holidays),
	utc_offset: values.utc_offset.trim() || null,
});

// Send only the settings that differ from those that the form began with.
const changedSettings = (values, old) =>
	Object.fromEntries(
		Object.entries(settingsOf(values)).filter(
			([name, value]) => JSON.stringify(value) !== JSON.stringify(old[name] ?? null),
		),
	);

const openPool = () =>
	ask(
		t('Open a pool'),
		[
			html`<p>${t('If the pool exists, an empty field leaves its setting as it is.')}</p>`,
			field({
				label: t('Prefix'),
				name: 'prefix',
				type: 'tel',
				hint: `${t('The first digits of its numbers, such as an area code.')} ${session.countryNote()}`,
			}),
			field({
				label: t('Digits of a number'),
				name: 'digits',
				hint: t(
					'With the country code. Examples: 11, or 9-12. Optional if the country has one length',
				),
			}),
			settingFields({}),
		],
		t('Open pool'),
		async values => {
			const prefix = await parsePrefix(values.prefix, 'prefix');
			await patch(prefix, {
				open: true,
				digits: values.digits || undefined,
				...changedSettings(values, {}),
			});
			refresh(t('Pool {prefix} is open.', { prefix: spell(prefix) }));
		},
	);

function editPool(pool) {
	const title = t('Settings of pool {prefix}', { prefix: spell(pool.prefix) });
	ask(title, settingFields(pool), t('Save settings'), async values => {
		await patch(pool.prefix, changedSettings(values, pool));
		refresh(t('The settings are saved.'));
	});
}

function toggleButton(pool) {
	const prefix = spell(pool.prefix);
	const [verb, title, text, done] = pool.open
		? [
				t('Close pool'),
				t('Close pool {prefix}', { prefix }),
				t(
					'Carriers keep their numbers. Only the authority can allocate new ones, unless a larger pool is open.',
				),
				t('The pool is closed.'),
			]
		: [
				t('Open'),
				t('Open pool {prefix}', { prefix }),
				t('Every carrier can allocate numbers from it.'),
				t('The pool is open.'),
			];
	const act = () => patch(pool.prefix, { open: !pool.open }).then(() => refresh(done));
	return html`<button class="plain" data-write aria-label=${title}
		@click=${() => ask(title, html`<p>${text}</p>`, verb, act)}>${verb}</button>`;
}

// The figures of one pool, and its holders. The report has no row for a closed pool.
async function utilizationOf(prefix) {
	const [rows, holders] = await Promise.all(
		['pool', 'carrier'].map(by => utilization({ prefix, by })),
	);
	const sum = name => holders.reduce((total, row) => total + row[name], 0);
	const own = rows.find(row => row.number === prefix);
	return {
		number: prefix,
		size: sizeOf({ number: prefix, digits: session.poolRule(prefix, 'digits') }),
		assigned: sum('assigned'),
		allocated: sum('allocated'),
		aging: sum('aging'),
		...own,
		holders,
	};
}

const freeBlocksLink = values =>
	html`<a class="button" href=${addressOf('free-blocks', values)}>${t('Free blocks')}</a>`;

export async function pools() {
	const [all, rows] = await Promise.all([session.readPools(), utilization({ by: 'pool' })]);
	const byPrefix = new Map(rows.map(row => [row.number, row]));
	for (const { prefix } of all)
		if (!byPrefix.has(prefix)) byPrefix.set(prefix, await utilizationOf(prefix));
	const list = sortedTable({
		caption: t('Pools'),
		heads: [...poolHeads(), t('State'), ''],
		items: all.map(({ prefix, open }) => ({ ...byPrefix.get(prefix), prefix, open })),
		cellsOf: row => [...poolCells(row), row.open ? t('Open') : t('Closed'), toggleButton(row)],
		none: t('No pool yet. Carriers allocate numbers from pools: open the first one.'),
		keys: [
			row => row.prefix,
			row => session.poolRule(row.prefix, 'locality'),
			row => (row.size ? heldOf(row) / row.size : null),
			row => (row.open ? row.available : 0),
			row => row.aging,
			row => (row.available === 0 ? '' : row.exhaust_date),
			row => !row.open,
		],
		column: 0,
	});
	const open = html`<button class="main" data-write @click=${openPool}>${t('Open a pool')}</button>`;
	return html`${pageHeading(t('Pools'), [freeBlocksLink(), open])}
		${list}
		<p class="hint more" hidden=${!all.length}>
			${t('The exhaust date assumes that carriers keep allocating at their recent rate.')}</p>`;
}

const HOLIDAYS_SHOWN = 3;

// Only the next holidays are shown, so that a list that has run out is noticed.
function calendarFacts(prefix) {
	const daysOff = session.poolRule(prefix, 'days_off') ?? 'none';
	const offset = session.poolRule(prefix, 'utc_offset');
	const next = (session.poolRule(prefix, 'holidays') ?? [])
		.filter(date => Date.parse(`${date}T23:59:59${offset ?? 'Z'}`) >= api.now())
		.sort()
		.slice(0, HOLIDAYS_SHOWN)
		.map(date => html`<div>${day(date)}</div>`);
	return [
		[t('Days off'), daysOff === 'none' ? t('None') : daysOff.replaceAll(',', ', ')],
		[t('Next holidays'), next.length ? html`${next}` : t('None')],
		offset && [t('UTC offset'), offset],
	];
}

export async function pool(query, prefix) {
	const [all, row] = await Promise.all([session.readPools(), utilizationOf(prefix)]);
	const own = all.find(one => one.prefix === prefix);
	const { size, available, aging, reserved, holders } = row;
	holders.sort((a, b) => heldOf(b) - heldOf(a));
	const locality = session.poolRule(prefix, 'locality');
	const days =
		session.poolRule(prefix, 'aging_days') ?? session.registry.limits.default_aging_days;
	const hours = session.poolRule(prefix, 'consent_hours');
	const holderTable = sortedTable({
		caption: t('Holders'),
		heads: [t('Holder'), t('Numbers'), t('Utilization')],
		items: holders,
		totals: false,
		cellsOf: one => [who(one.ocn), figure(heldOf(one)), usageBar(one.assigned, one.size)],
		none: t('No carrier holds a number here yet.'),
		keys: [
			one => session.carrierName(one.ocn),
			heldOf,
			one => (one.size ? one.assigned / one.size : null),
		],
	});
	const list = [
		locality && [t('Locality'), html`<bdi>${locality}</bdi>`],
		[t('Held'), usageBar(heldOf(row), size)],
		[t('Assigned'), usageBar(row.assigned, size)],
		available != null && [t('Available'), figure(available)],
		reserved > 0 && [t('Reserved'), figure(reserved)],
		[t('Aging'), figure(aging)],
		own?.open && [t('Exhaust date'), exhaustion(row)],
		[t('Aging period'), plural(days, '{n} day', '{n} days')],
		[
			t('Consent period'),
			hours ? plural(hours, '{n} hour', '{n} hours') : t('None: silence approves no port'),
		],
		...calendarFacts(prefix),
	];
	const edit =
		own &&
		html`<button class="main" data-write @click=${() => editPool(own)}>${t('Change settings')}</button>`;
	return html`<p class="back"><a href="#/pools">${t('Pools')}</a></p>
		${pageHeading(tel(`${prefix}*`), [freeBlocksLink({ prefix }), edit])}
		<div class="beside">${facts(list)}<div>${holderTable}</div></div>`;
}
