// What keeps a change of many numbers to those that were meant. An exact filter goes along with each
// request, so the registrar refuses a number that no longer matches. A text search has no such
// guard, and also finds similar names, so the clerk confirms each subscriber that it has found.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { figure, html, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { LABELS, labelsOf } from '../model/fields.js';
import { exactLink } from './label-fields.js';

// Send a change of numbers. `body.where` has the conditions by name, if there are any.
export const sendGuarded = (method, path, body, options) =>
	api.change(method, path, body, options).catch(problem => {
		if (problem.status !== 412) throw problem;
		throw new Problem(t('It has changed meanwhile. Check whether it still belongs here.'));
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
