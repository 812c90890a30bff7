// Describes an action that changed several numbers. It says only what is true of all of them: an
// import may give each number another subscriber, and the first one must not stand for the rest.
import * as api from '../base/api.js';
import { html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { changesOf, inWords, isAgreement, isQuoteEvent } from '../model/events.js';
import { prefixOf } from '../model/number-format.js';
import { canonical, hostOf, withHost } from '../model/sip-host.js';
import { happening } from './happening.js';
import { editList } from './preview.js';

const COMPARED_MAX = 100; // numbers; reading a larger action would make the page too heavy
const SETTINGS_MAX = 5; // events without a number that are shown

const descriptions = new Map(); // by action, count and filter: a list is drawn again as it grows
let queue = Promise.resolve(); // a list may have a hundred such actions, so read one at a time

// The number or block that an event is about
export const subjectOf = event => (isQuoteEvent(event) ? prefixOf(event.number) : event.number);

const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

// What happened to one number: its events in `words`, and its old and new values as `changes`
const factsOf = events => ({
	words: events.filter(event => event.type !== 'changed' || isAgreement(event)).map(inWords),
	changes: Object.assign({}, ...events.map(changesOf)),
	call_routes: events.flatMap(event => event.call_routes ?? []),
});

// The old and the new host, if all that the numbers got is another host in their routes
function replacedHost(all) {
	const pairs = all.flatMap(one => Object.values(one.changes));
	const [old, to] = pairs[0]?.map(hostOf) ?? [];
	if (!old || !to || all.some(one => one.words.length > 0)) return null;
	const hosts = { from: canonical(old), to };
	return pairs.every(pair => pair[1] && withHost(pair[0], hosts) === pair[1]) ? hosts : null;
}

// Compare the events of an action. The result has what all numbers share: the `words`, the values
// that changed in the `same` way, and those that only got the same new value, `sameNew`. It has
// `hosts` if the action replaced a host.
function compare(events) {
	const all = [...Map.groupBy(events, subjectOf).values()].map(factsOf);
	const [first] = all;
	const words = first.words.filter(text => all.every(one => one.words.includes(text)));
	const [same, sameNew] = [{}, {}];
	for (const [name, pair] of Object.entries(first.changes)) {
		const pairs = all.map(one => one.changes[name]);
		if (pairs.every(other => isSame(other, pair)) && pair[0] !== null) same[name] = pair;
		else if (pairs.every(other => other && isSame(other[1], pair[1]))) sameNew[name] = pair;
	}
	const nShared = words.length + Object.keys({ ...same, ...sameNew }).length;
	const differs = all.some(one => one.words.length + Object.keys(one.changes).length > nShared);
	const hosts = replacedHost(all);
	// The words of an event say by themselves that it is an undo.
	const isUndoneEdit = !words.length && events.some(event => event.undo);
	const { call_routes } = first;
	return { words, same, sameNew, differs, nShared, hosts, call_routes, isUndoneEdit };
}

function showNumbers({ words, same, sameNew, differs, nShared, hosts, call_routes }) {
	if (hosts && differs) return t('Host {from} replaced by {to}', hosts);
	if (!nShared) return differs ? t('The changes differ from number to number.') : t('Changed');
	return html`${words.map(text => html`<div>${text}</div>`)}
		${editList({ changes: same, call_routes })}${editList({ changes: sameNew, call_routes }, false)}
		${differs && html`<div class="hint">${t('Other changes differ from number to number.')}</div>`}`;
}

// The changes of settings are few, and unlike each other, so they are listed.
function show({ numbers, settings }) {
	const n = settings.length - SETTINGS_MAX;
	return html`${numbers && html`<div>${numbers.isUndoneEdit && html`<div>${t('To undo a change:')}</div>`}${showNumbers(numbers)}</div>`}
		${settings.slice(0, SETTINGS_MAX).map(happening)}
		${n > 0 && html`<div class="hint">${plural(n, 'And {n} more setting.', 'And {n} more settings.')}</div>`}`;
}

// A cell for an action with `count` numbers, or more if it `mayGrow`. The cell is filled once the
// action has been read. Only the events that match the list's `filter` are described.
export function sharedChanges(actionId, count, mayGrow, filter) {
	const cell = html`<div>${t('Several changes')}</div>`.firstElementChild;
	const id = JSON.stringify([actionId, count, filter]);
	async function fill() {
		if (!cell.isConnected) return;
		if (!descriptions.has(id)) {
			const { items, more } = await api.get('events', {
				...filter,
				order: 'oldest',
				action_id: actionId,
				limit: api.PAGE_MAX,
			});
			const events = items.filter(event => event.number);
			const settings = items.filter(event => !event.number);
			descriptions.set(
				id,
				!more && { numbers: events.length > 0 && compare(events), settings },
			);
		}
		if (descriptions.get(id)) cell.replaceChildren(show(descriptions.get(id)));
	}
	// After a failure, the cell keeps its first text, which is true too.
	if (count <= COMPARED_MAX && !mayGrow)
		setTimeout(() => (queue = queue.then(fill).catch(() => {})));
	return cell;
}
