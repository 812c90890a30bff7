// Finds numbers that a carrier can give to a new subscriber.
import * as api from '../base/api.js';
import { readPreference, writePreference } from '../base/drafts.js';
import { digitsOf, prefixOf } from './number-format.js';
import { pools, readPools } from './session.js';

const LISTED_MAX = 200; // blocks and entries that are read
const SEARCHED_MAX = 8; // blocks searched for one proposal, and as many pools
const PAGES_MAX = 20; // pages read in one search

const lastSource = () => readPreference('last-source') ?? {};

// Remember the length and the block or pool of a Number that was free.
export function rememberSource({ number, allocation }) {
	const pool = pools.findLast(one => one.open && number.startsWith(one.prefix));
	const prefix = allocation ? prefixOf(allocation.number) : pool?.prefix;
	if (prefix) writePreference('last-source', { prefix, digits: digitsOf(number).length });
}

// The lowest free numbers of a block or pool. Where lengths vary, the numbers are as long as the
// number that was taken there last, or else as short as possible. With `size`, the result has
// prefixes that each cover `size` free numbers.
export async function freeNumbers(prefix, carrier, limit, size) {
	const digits = lastSource().prefix === prefix && lastSource().digits;
	let page = {};
	for (let n = 0; n < PAGES_MAX; n++) {
		page = await api.get('available', {
			prefix,
			carrier,
			digits,
			size,
			limit,
			cursor: page.next,
		});
		if (page.items.length || !page.next) break;
	}
	return page.items;
}

// The lowest free ranges of `count` numbers. A range's first number ends in as many zeros as
// possible, as a PBX needs and a subscriber likes.
export async function freeRanges(prefix, carrier, limit, count) {
	for (let size = 10 ** Math.ceil(Math.log10(count)); size >= 1; size /= 10) {
		const n = Math.ceil(count / size);
		const free = await freeNumbers(prefix, carrier, n > 1 ? api.PAGE_MAX : limit, size);
		const starts = free.map(item => Number(prefixOf(item)) * size);
		const ranges = [];
		for (let at = 0; at + n <= starts.length && ranges.length < limit; at++) {
			if (starts[at + n - 1] !== starts[at] + (n - 1) * size) continue;
			ranges.push(`+${starts[at]}..+${starts[at] + count - 1}`);
			at += n - 1;
		}
		if (ranges.length) return ranges;
	}
	return [];
}

// Propose a number from the `wanted` prefix, or else from the block or pool that was used last, the
// carrier's first blocks, or the first open pools. Returns the prefixes to choose from as
// `sources`, and the `number` and `source` of a free number, if any.
export async function propose(carrier, wanted) {
	const [listed] = await Promise.all([
		carrier && api.get('numbers', { carrier, only: 'blocks', limit: LISTED_MAX }),
		readPools(),
	]);
	// Large blocks come first, because a small one may be a subscriber's PBX.
	const blocks = (listed?.items ?? [])
		.filter(item => item.kind === 'allocation' && !item.frozen)
		.map(item => prefixOf(item.number))
		.sort((a, b) => a.length - b.length);
	const open = pools.filter(pool => pool.open).map(pool => pool.prefix);
	const firstOnes = [blocks, open].flatMap(list => list.slice(0, SEARCHED_MAX));
	const distinct = (...prefixes) => [...new Set(prefixes.flat().filter(Boolean))];
	for (const source of distinct(wanted, lastSource().prefix, firstOnes)) {
		const [number] = await freeNumbers(source, carrier, 1);
		if (number) return { number, source, sources: distinct(blocks, open, source) };
	}
	return { sources: distinct(blocks, open) };
}
