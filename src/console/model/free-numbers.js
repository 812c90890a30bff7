// Finds numbers that a carrier can give to a new subscriber.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { readPreference, writePreference } from '../base/drafts.js';
import { t } from '../base/text.js';
import { digitsOf, isBlock, prefixOf } from './number-format.js';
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

// The registrar refuses a search. If it accepts the same one for single numbers, the size is at fault.
async function explainSize(problem, query) {
	if (problem.status !== 400 || !(query.size > 1)) throw problem;
	await api.get('available', { ...query, size: 1, limit: 1 });
	throw new Problem(
		t(
			'In a pool, the search finds only ranges of 10, 100 or 1,000 numbers. Search for the next larger one, or type the first and last number.',
		),
	);
}

// The lowest free numbers under a prefix, or with `size` the lowest ranges of that many. Where
// lengths vary, the numbers are as long as the number that was taken there last, or else as short
// as possible. A search for a range or pattern does not try everything, so if it finds nothing, it
// may throw a Problem that says what was not tried.
export async function freeNumbers(prefix, carrier, limit, { size, pattern } = {}) {
	const digits = lastSource().prefix === prefix && lastSource().digits;
	const query = { prefix, carrier, digits, size, pattern, limit };
	let page = {};
	for (let n = 0; n < PAGES_MAX; n++) {
		page = await api
			.get('available', { ...query, cursor: page.next })
			.catch(problem => explainSize(problem, query));
		if (page.items.length || !page.next) break;
	}
	if (!page.items.length && page.next && (pattern || size > 1))
		throw new Problem(t('The search stopped before it found any. Search a smaller area.'));
	if (!page.items.length && size > 1)
		throw new Problem(
			t(
				'No such range that begins at a round number is free here. To take any other, type its first and last number.',
			),
		);
	// The registrar writes a range of 10, 100 or 1,000 numbers as their prefix.
	const end = (block, digit) => prefixOf(block) + digit.repeat(Math.log10(size));
	return page.items.map(item => (isBlock(item) ? `${end(item, '0')}..${end(item, '9')}` : item));
}

// Propose a number from the `wanted` prefix, or else from the block or pool that was used last, the
// carrier's first blocks, or the first open pools. Returns the prefixes to choose from as
// `sources`, and the `number` and `source` of a free number, if any. With `skipsPools`, only the
// carrier's blocks count.
export async function propose(carrier, wanted, skipsPools) {
	const [listed] = await Promise.all([
		carrier && api.get('numbers', { carrier, only: 'blocks', limit: LISTED_MAX }),
		readPools(),
	]);
	// Large blocks come first, because a small one may be a subscriber's PBX.
	const blocks = (listed?.items ?? [])
		.filter(item => item.kind === 'allocation' && !item.frozen)
		.map(item => prefixOf(item.number))
		.sort((a, b) => a.length - b.length);
	const open = pools.filter(pool => pool.open && !skipsPools).map(pool => pool.prefix);
	const firstOnes = [blocks, open].flatMap(list => list.slice(0, SEARCHED_MAX));
	const distinct = (...prefixes) => [...new Set(prefixes.flat().filter(Boolean))];
	const last = lastSource().prefix;
	for (const source of distinct(
		wanted,
		(!skipsPools || blocks.includes(last)) && last,
		firstOnes,
	)) {
		const [number] = await freeNumbers(source, carrier, 1);
		if (number) return { number, source, sources: distinct(blocks, open, source) };
	}
	return { sources: distinct(blocks, open) };
}
