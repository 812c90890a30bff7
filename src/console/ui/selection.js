// What keeps a change of many numbers to those that were meant. An exact filter goes along with each
// request, so the registrar refuses a number that no longer matches. A text search has no such
// guard, and also finds similar names, so the clerk confirms each subscriber that it has found.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { figure, html, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { LABELS, labelsOf } from '../model/fields.js';
import { isBlock, prefixOf, sizeOf } from '../model/number-format.js';
import { me } from '../model/session.js';
import { exactLink } from './label-fields.js';

// Each set of conditions takes a request of its own.
const GUARDS_MAX = 200;

// An entry of the routing table is listed like a block, but it has no numbers of its own.
export const isEntry = row => row.kind === 'entry';
export const isPrefix = row => isBlock(row.number) && row.kind !== 'extension';
export const entriesText = n => plural(n, '{n} entry', '{n} entries');

// "2 blocks (1,100 numbers)". A block inside another one adds no numbers.
function blocksText(blocks) {
	const count = plural(blocks.length, '{n} block', '{n} blocks');
	if (!blocks.every(sizeOf)) return count;
	let [n, outer] = [0];
	for (const block of blocks.toSorted((a, b) => (a.number < b.number ? -1 : 1))) {
		if (outer && block.number.startsWith(outer)) continue;
		outer = prefixOf(block.number);
		n += sizeOf(block);
	}
	return plural(n, '{count} ({n} number)', '{count} ({n} numbers)', { count });
}

// Say what some Numbers are: "11 numbers, 1 block (1,000 numbers) and 1 entry"
export function countText(rows) {
	const kindOf = row => (isEntry(row) && 'entries') || (isPrefix(row) ? 'blocks' : 'numbers');
	const { numbers = [], blocks, entries } = Object.groupBy(rows, kindOf);
	const parts = [
		(numbers.length || !rows.length) && plural(numbers.length, '{n} number', '{n} numbers'),
		blocks && blocksText(blocks),
		entries && entriesText(entries.length),
	].filter(Boolean);
	const last = parts.pop();
	return parts.length ? t('{first} and {last}', { first: parts.join(', '), last }) : last;
}

// Make the function that gives the conditions for a change of one of the `rows`. They are those of
// the filter, `where`, and the values `names` as the page shows them. So a clerk does not suspend
// or release a number that a colleague has given to another subscriber meanwhile. A change for
// very many subscribers is not about any one of them, and has only the filter's conditions.
export function guardOf(rows, where, names = ['assignee']) {
	function conditionsOf(row) {
		if (row.status !== 'assigned' || isPrefix(row)) return where;
		const own = names.filter(name => !row.inherited?.includes(name));
		const shown = Object.fromEntries(own.map(name => [name, row[name] ?? '']));
		return { ...shown, ...(!me.ocn && { ocn: row.carrier.ocn }), ...where };
	}
	const all = new Set(rows.map(row => JSON.stringify(conditionsOf(row))));
	return all.size <= GUARDS_MAX ? conditionsOf : () => where;
}

export const CHANGED_MEANWHILE = t(
	'It has changed meanwhile, so it stays as it is. Check it again.',
);

// Send a change of numbers. `body.where` has the conditions by name, if there are any.
export const sendGuarded = (method, path, body, options) =>
	api.change(method, path, body, options).catch(problem => {
		if (problem.status !== 412) throw problem;
		throw new Problem(CHANGED_MEANWHILE, undefined, { status: problem.status });
	});

// Leave out the extensions that follow one of these numbers anyway.
export function withoutFollowers(rows) {
	const numbers = new Set(rows.map(row => row.number));
	return rows.filter(row => !numbers.has(row.extension_of));
}

// The conditions that tell a row's subscriber from others. A search for the account C12 also finds
// C120, and both may lack a name, so the labels that have the search text count too.
function identityOf(row, text) {
	const hasText = name => row[name].toLowerCase().includes(text.toLowerCase());
	const names = ['assignee', ...labelsOf(row).filter(name => text && hasText(name))];
	return names.map(name => [name, row[name] ?? '']);
}

// The subscribers of the rows, for a question. If a search for `text` has found several, each has a
// box. Returns the `node`, and `check`, which gets the form's values and throws unless all boxes
// are ticked.
export function subscriberList(rows, text) {
	const groups = [...Map.groupBy(rows, row => JSON.stringify(identityOf(row, text))).values()];
	function nameOf([first]) {
		const identity = identityOf(first, text);
		const words = identity.map(([name, value]) =>
			name === 'assignee' ? value || t('No name') : `${name}: ${value}`,
		);
		const conditions = identity.map(pair => pair.join('='));
		return { words: html`<bdi>${words.join(', ')}</bdi>`, conditions };
	}
	if (!text || groups.length < 2) {
		const cells = group => [nameOf(group).words, figure(group.length)];
		const heads = [LABELS.assignee, t('Numbers')];
		return { node: table(t('Subscribers'), heads, groups, cells), check() {} };
	}
	function line(group, i) {
		const { words, conditions } = nameOf(group);
		return html`<li><label><input type="checkbox" name=${`subscriber${i}`}> ${words}
				<span class="hint">${plural(group.length, '{n} number', '{n} numbers')}</span></label>
			${exactLink(conditions, group[0].carrier?.ocn, t('List only these'))}</li>`;
	}
	return {
		node: html`<p><strong>${t('The search has found {n} subscribers. Tick each one to go ahead.', { n: figure(groups.length) })}</strong></p>
			<ul class="ticks">${groups.map(line)}</ul>`,
		check(values) {
			if (!groups.every((_, i) => values[`subscriber${i}`]))
				throw new Problem(t('Tick each subscriber, or list only the one that you mean.'));
		},
	};
}
