// The blocks of a prefix that nobody holds. The authority sees them without opening a pool, which
// would let every carrier take them.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { addressOf, field, figure, html, readInteger, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { parsePrefix, prefixOf, spell, tel } from '../model/number-format.js';
import { mayChange } from '../model/session.js';
import { filteredList, searchField } from '../ui/filter.js';

const SIZES = [10000, 1000, 100, 10];
const USUAL_SIZE = 1000;
const LISTED_MAX = 1000; // blocks
const PAGES_MAX = 20; // pages read in one search

// A page of the search may be short or empty.
async function search(query) {
	const items = [];
	let page = {};
	for (let n = 0; n < PAGES_MAX && items.length < LISTED_MAX; n++) {
		const limit = LISTED_MAX - items.length;
		page = await api.get('available', { ...query, closed: true, limit, cursor: page.next });
		items.push(...page.items);
		if (!page.next) break;
	}
	return { ...page, items };
}

function explainLength(problem) {
	if (problem.field !== 'digits') throw problem;
	throw new Problem(
		t('Write under “Digits of a number” how long the numbers are, with the country code.'),
		'digits',
	);
}

function cellsOf(block, size) {
	const [first, last] = ['0', '9'].map(one => prefixOf(block) + one.repeat(Math.log10(size)));
	return [
		tel(block),
		tel(`${first}..${last}`),
		mayChange() &&
			html`<a href=${addressOf('assign', { mode: 'block', first, last })}
				aria-label=${t('Allocate {block}', { block: spell(block) })}>${t('Allocate')}</a>`,
	];
}

async function blockList(values) {
	if (!values.prefix.trim())
		return html`<p class="empty">${t('Type the first digits of the numbers, such as an area code.')}</p>`;
	const prefix = await parsePrefix(values.prefix, 'prefix');
	const query = { prefix, size: values.size, digits: readInteger(values, 'digits') };
	const { items, next, note } = await search(query).catch(explainLength);
	const names = { prefix: spell(prefix), n: figure(items.length) };
	if (!items.length && !next)
		return html`<p class="empty" role="status">${note ? api.sentence(note) : t('No block of this size is free in {prefix}.', names)}</p>`;
	const summary = next
		? t('The search stopped after {n} free blocks. Type more digits to see others.', names)
		: plural(
				items.length,
				'{n} free block in {prefix}.',
				'{n} free blocks in {prefix}.',
				names,
			);
	const heads = [t('Block'), t('Numbers'), ''];
	return html`<p role="status">${summary}</p>
		${items.length > 0 && table(t('Free blocks'), heads, items, one => cellsOf(one, values.size))}`;
}

export async function freeBlocks(query) {
	const fields = [
		searchField('prefix', t('First digits'), query.get('prefix')),
		field({
			label: t('Numbers in a block'),
			name: 'size',
			options: SIZES.map(size => [size, figure(size)]),
			value: SIZES.find(size => size === Number(query.get('size'))) ?? USUAL_SIZE,
		}),
		field({
			label: t('Digits of a number'),
			name: 'digits',
			inputmode: 'numeric',
			size: 4,
			value: query.get('digits'),
		}),
	];
	const list = await filteredList(fields, values => addressOf('free-blocks', values), blockList);
	return html`<p class="back"><a href="#/pools">${t('Pools')}</a></p>
		<h1>${t('Free blocks')}</h1>
		<p class="hint">${t('A block is free if none of its numbers is held, aging or reserved. Carriers can take it only if its pool is open.')}</p>
		${list}`;
}
