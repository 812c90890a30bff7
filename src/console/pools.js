// The authority's pools: how full they are, and who has their numbers.
import { DAY_MS, ask, day, field, figure, html, isoDay, refresh, table } from './dom.js';
import { eventsSince } from './events.js';
import { state, sure, who } from './parts.js';
import * as registry from './registry.js';
import { Refusal, addText, removeText } from './registry.js';
import { sizeOf, spell, tel } from './tel.js';

const TTL = 3600;
const TREND_DAYS = 30;
const TREND_EVENTS_MAX = 100000; // in a busy registry fewer days are enough

const poolName = prefix => `${prefix}._pool.${registry.zone}`;

function usageBar(part, size) {
	if (!size) return figure(part);
	const percent = Math.round((part / size) * 100);
	const bar = html`<span class="use"><i></i>${percent} %</span>`.firstElementChild;
	bar.style.setProperty('--part', `${percent}%`);
	return bar;
}

// How many numbers a day carriers have lately taken from each pool, less those they released
async function trends(all) {
	const begin = registry.now() - TREND_DAYS * DAY_MS;
	const allocated = new Map(all.map(one => [one.prefix, 0]));
	let [seen, end] = [0, registry.now()];
	for await (const events of eventsSince(isoDay(begin))) {
		for (const { event, number, by, from, to } of events) {
			const sign =
				event === 'allocated' && by === to
					? 1
					: event === 'released' && by === from
						? -1
						: 0;
			for (let length = 1; sign && length <= number.length; length++) {
				const prefix = number.slice(0, length);
				if (allocated.has(prefix))
					allocated.set(prefix, allocated.get(prefix) + sign * sizeOf(number));
			}
		}
		if ((seen += events.length) < TREND_EVENTS_MAX) continue;
		end = Date.parse(events.at(-1).time);
		break;
	}
	return prefix => allocated.get(prefix) / Math.max(1, (end - begin) / DAY_MS);
}

function forecast(available, perDay) {
	if (available === '0') return state('wrongly', 'Now');
	const days = available / perDay;
	if (!(days > 0 && days < Infinity)) return '';
	return days > 3650
		? 'Not in 10 years'
		: `About ${day(registry.now() + days * DAY_MS).slice(-8)}`;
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
				value: registry.pools[0]?.digits ?? '11',
				hint: 'With the country code. Examples: 11, or 10-13',
			},
			{
				label: 'Days of rest',
				name: 'aging',
				type: 'number',
				value: 45,
				hint: 'How long a released number rests before another carrier can take it',
			},
		].map(field),
		'Open pool',
		async ({ digits, aging, prefix: text }) => {
			const prefix = text.replace(/\D/g, '');
			if (!/^[1-9]\d{0,13}$/.test(prefix))
				throw new Refusal('Write the first digits, with the country code.', 'prefix');
			if (!/^\d+(-\d+)?$/.test(digits) || parseInt(digits) <= prefix.length)
				throw new Refusal(`Write a length from ${prefix.length + 1} to 15.`, 'digits');
			if (!/^\d+$/.test(aging))
				throw new Refusal('Write a number of days. 0 is no rest.', 'aging');
			await registry.send(
				['pool=open', `digits=${digits}`, `aging=${aging}`].map(one =>
					addText(poolName(prefix), one, TTL),
				),
			);
			refresh(`Pool ${spell(prefix)} is open.`);
		},
	);

const switcher = (prefix, isOpen) =>
	sure({
		verb: isOpen ? 'Close' : 'Open',
		object: `pool ${spell(prefix)}`,
		text: isOpen
			? 'Carriers keep their numbers. Nobody can take new ones, unless a larger pool is open.'
			: 'Every carrier can take numbers from it.',
		act: () =>
			registry.send([(isOpen ? removeText : addText)(poolName(prefix), 'pool=open', TTL)]),
		done: `The pool is ${isOpen ? 'closed' : 'open'}.`,
	});

// The figures of one pool, and of the carriers in it. The registrar sums up open pools only.
async function utilizationOf(prefix) {
	const rows = await registry.readTable(`${prefix}.utilization`);
	const holders = rows.filter(row => row.ocn);
	const [used, aging] = ['used', 'aging'].map(name =>
		holders.reduce((sum, row) => sum + Number(row[name]), 0),
	);
	const size = sizeOf(`${prefix}*`) || undefined;
	const available = size && String(size - used - aging);
	return { size, used, aging, available, ...rows.find(row => row.prefix === prefix), holders };
}

export async function pools() {
	const all = await registry.readPools();
	const [rows, perDay] = await Promise.all([registry.readTable('utilization'), trends(all)]);
	const utilization = new Map(rows.map(row => [row.prefix, row]));
	for (const { prefix } of all)
		if (!utilization.has(prefix)) utilization.set(prefix, await utilizationOf(prefix));
	function cells({ prefix, location, pool: word }) {
		const { size, used, aging, available } = utilization.get(prefix);
		const isOpen = word === 'open';
		return [
			html`<a href=${'#/pools/' + prefix}>${tel(prefix)}</a>`,
			html`<bdi>${location}</bdi>`,
			usageBar(used, size),
			available ? figure(available) : 'Not known',
			figure(aging),
			isOpen && forecast(available, perDay(prefix)),
			isOpen ? 'Open' : 'Closed',
			switcher(prefix, isOpen),
		];
	}
	const heads = ['Prefix', 'Place', 'In use', 'Free', 'Aging', 'Full', 'State', ''];
	const none = 'No pool yet. Carriers take numbers from pools: open the first one.';
	return html`<div class="tools"><h1>Pools</h1>
			<button class="main" data-write @click=${openPool}>Open a pool</button>
		</div>
		${table('Pools', heads, all, cells, none)}
		<p class="hint more" hidden=${!all.length}>
			“Full” assumes that carriers go on as in the last ${TREND_DAYS} days.</p>`;
}

export async function pool(query, prefix) {
	const { size, available, aging, holders } = await utilizationOf(prefix);
	holders.sort((a, b) => b.used - a.used);
	const place = registry.poolRule(prefix, 'location');
	const cells = ({ ocn, used }) => [who(ocn), figure(used), size && usageBar(used, size)];
	const heads = ['Holder', 'Numbers', 'Share'];
	return html`<p class="back"><a href="#/pools">Pools</a></p>
		<h1>${tel(`${prefix}*`)}</h1>
		<p class="hint">${place && html`<bdi>${place}</bdi>.`}
			${available && `${figure(available)} free,`} ${figure(aging)} aging.
			Released numbers rest for ${registry.agingDays(prefix)} days.</p>
		${table('Who has the numbers', heads, holders, cells, 'No carrier has a number here yet.')}`;
}
