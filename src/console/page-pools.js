// The authority's pools: how full they are, and who holds their numbers.
import * as api from './api.js';
import { Problem } from './api.js';
import { confirmButton, state, who } from './components.js';
import { ask, day, field, figure, html, refresh, table } from './dom.js';
import { sizeOf, spell, tel } from './number-format.js';
import * as session from './session.js';

const patch = (prefix, values) => api.change('PATCH', `pools/${prefix}`, values);
const utilization = query => api.getAll('reports/utilization', query);

function usageBar(part, size) {
	if (!size) return figure(part);
	const percent = Math.round((part / size) * 100);
	const bar = html`<span class="use"><i></i>${percent} %</span>`.firstElementChild;
	bar.style.setProperty('--part', `${percent}%`);
	return bar;
}

function exhaustion({ available, exhaust_date: date }) {
	if (available === 0) return state('wrongly', 'Now');
	return date && `About ${day(date).slice(-8)}`;
}

const openPool = () =>
	ask(
		'Open a pool',
		[
			{
				label: 'Prefix',
				name: 'prefix',
				type: 'tel',
				hint: 'All numbers that begin with it. Example: +1 201 557',
			},
			{
				label: 'Digits of a number',
				name: 'digits',
				hint: 'With the country code. Examples: 11, or 10-13. Optional if the country has one length',
			},
			{
				label: 'Aging period, in days',
				name: 'aging_days',
				type: 'number',
				value: 45,
				hint: 'How long a released number ages before another carrier can allocate it',
			},
		].map(field),
		'Open pool',
		async ({ digits, aging_days: days, prefix: text }) => {
			const prefix = `+${text.replace(/\D/g, '')}`;
			if (!/^\+[1-9]\d{0,13}$/.test(prefix))
				throw new Problem('Write the first digits, with the country code.', 'prefix');
			if (!/^\d+$/.test(days))
				throw new Problem('Write a number of days. 0 means no aging.', 'aging_days');
			await patch(prefix, {
				open: true,
				digits: digits || undefined,
				aging_days: Number(days),
			});
			refresh(`Pool ${spell(prefix)} is open.`);
		},
	);

const toggleButton = (prefix, isOpen) =>
	confirmButton({
		verb: isOpen ? 'Close' : 'Open',
		object: `pool ${spell(prefix)}`,
		text: isOpen
			? 'Carriers keep their numbers. Nobody can allocate new ones, unless a larger pool is open.'
			: 'Every carrier can allocate numbers from it.',
		act: () => patch(prefix, { open: !isOpen }),
		done: `The pool is ${isOpen ? 'closed' : 'open'}.`,
	});

// The figures of one pool, and its holders. The report has no row for a closed pool.
async function utilizationOf(prefix) {
	const rows = await utilization({ prefix });
	const holders = rows.filter(row => row.kind === 'carrier');
	const sum = name => holders.reduce((total, row) => total + row[name], 0);
	const own = rows.find(row => row.number === prefix);
	return {
		size: sizeOf(`${prefix}*`),
		assigned: sum('assigned'),
		aging: sum('aging'),
		...own,
		holders,
	};
}

export async function pools() {
	const [all, rows] = await Promise.all([session.readPools(), utilization({ by: 'pool' })]);
	const byPrefix = new Map(rows.map(row => [row.number, row]));
	for (const { prefix } of all)
		if (!byPrefix.has(prefix)) byPrefix.set(prefix, await utilizationOf(prefix));
	function cells({ prefix, location, open }) {
		const row = byPrefix.get(prefix);
		return [
			html`<a href=${'#/pools/' + prefix.slice(1)}>${tel(prefix)}</a>`,
			html`<bdi>${location}</bdi>`,
			usageBar(row.assigned, row.size),
			row.available != null ? figure(row.available) : open ? 'Not known' : '0',
			figure(row.aging),
			open && exhaustion(row),
			open ? 'Open' : 'Closed',
			toggleButton(prefix, open),
		];
	}
	const heads = [
		'Prefix',
		'Location',
		'Assigned',
		'Available',
		'Aging',
		'Exhausted',
		'State',
		'',
	];
	const none = 'No pool yet. Carriers allocate numbers from pools: open the first one.';
	return html`<div class="tools"><h1>Pools</h1>
			<button class="main" data-write @click=${openPool}>Open a pool</button>
		</div>
		${table('Pools', heads, all, cells, none)}
		<p class="hint more" hidden=${!all.length}>
			“Exhausted” assumes that carriers keep allocating at their recent rate.</p>`;
}

export async function pool(query, prefix) {
	const { size, available, aging, reserved, holders } = await utilizationOf(prefix);
	holders.sort((a, b) => b.assigned - a.assigned);
	const location = session.poolRule(prefix, 'location');
	const cells = ({ ocn, assigned }) => [
		who(ocn),
		figure(assigned),
		size > 0 && usageBar(assigned, size),
	];
	const heads = ['Holder', 'Numbers', 'Utilization'];
	return html`<p class="back"><a href="#/pools">Pools</a></p>
		<h1>${tel(`${prefix}*`)}</h1>
		<p class="hint">${location && html`<bdi>${location}</bdi>.`}
			${available != null && `${figure(available)} available,`}
			${reserved > 0 && `${figure(reserved)} reserved,`} ${figure(aging)} aging.
			Released numbers age for ${session.agingDays(prefix)} days.</p>
		${table('Holders', heads, holders, cells, 'No carrier holds a number here yet.')}`;
}
