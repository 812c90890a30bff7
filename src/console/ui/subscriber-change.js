// The question "Same subscriber?". A new name at a number is either a correction or another person,
// and only the clerk knows which. The registrar decides when to ask, and what ends with the last
// subscriber. Its *question* is a refusal, or a line of an import, that advises `subscriber`.
//
// A `row` is a Number, and `typed` has the texts of the fields that change.
import { sentence } from '../base/api.js';
import { choose, figure, html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { ownValues, readLines, readList } from '../model/fields.js';
import { andMore, tel } from '../model/number-format.js';
import { keepRanks, withRoutes } from '../model/routes.js';
import { paragraphs } from './components.js';

const QUESTIONS_SHOWN = 3;

export const isSubscriberQuestion = ({ advice }) => advice?.parameter === 'subscriber';

// The values of the parameter `subscriber` that one of the questions allows
export const answersTo = questions => new Set(questions.flatMap(({ advice }) => advice.values));

// The texts that repeat the number's own route; nothing if it has none, or the clerk replaces it.
// An imported route is a raw record.
function ownRoute(row, typed) {
	const { route } = ownValues(row);
	const naptr = withRoutes(row).ranked?.[0]?.naptr;
	if (!route || 'route' in typed) return;
	if (!naptr) return { route };
	return readLines(typed.naptr ?? naptr).includes(naptr) ? { naptr } : undefined;
}

// Leave out the items of lists that the form has `prefilled`, which are the last subscriber's.
function withoutPrefilled(typed, prefilled) {
	const texts = { ...typed };
	for (const name of ['contact', 'naptr'].filter(name => typed[name])) {
		const old = readList(name, prefilled[name] ?? '');
		const added = readList(name, typed[name]).filter(item => !old.includes(item));
		texts[name] = added.join('\n');
	}
	return texts;
}

// The texts to send with `choice`, which is from `askSameSubscriber` if the registrar has asked. A
// new subscriber gets only what the request sets, so a route that stays is repeated.
export function textsFor(row, typed, choice, prefilled = {}) {
	if (choice?.subscriber !== 'new') return keepRanks(row, typed);
	const texts = withoutPrefilled(typed, prefilled);
	const kept = ownRoute(row, typed);
	if (!kept) return keepRanks(row, texts);
	if (!choice.keepsRoute) return { ...texts, route: '' };
	const naptr = [kept.naptr, texts.naptr].filter(Boolean).join('\n');
	return { ...keepRanks(row, texts), ...kept, ...(naptr && { naptr }) };
}

function whoIsRenamed(rows, { assignee }) {
	const quoted = name =>
		name ? t('“{name}”', { name: html`<bdi>${name}</bdi>` }) : t('no name');
	const values = {
		number: tel(rows[0].number),
		from: quoted(rows[0].assignee),
		to: quoted(assignee),
	};
	if (rows.some(row => row.assignee !== rows[0].assignee))
		return t('The name at {n} numbers changes to {to}. They have different names now.', {
			...values,
			n: figure(rows.length),
		});
	return plural(
		rows.length,
		'The name at {number} changes from {from} to {to}.',
		'The name at {n} numbers changes from {from} to {to}.',
		values,
	);
}

// Say what would be left behind, in the registrar's words. Numbers with the same text share a line.
function whatIsLeft(asked) {
	const groups = [...Map.groupBy(asked, ({ row, detail }) => sentence(detail, row.number))];
	const line = ([text, [{ row }, ...more]]) =>
		asked.length > 1 ? [andMore(tel(row.number), more.length), ': ', text] : text;
	const rest = groups.slice(QUESTIONS_SHOWN).flatMap(([, alike]) => alike).length;
	return paragraphs([
		...groups.slice(0, QUESTIONS_SHOWN).map(line),
		rest > 0 &&
			plural(
				rest,
				'{n} more number has other values.',
				'{n} more numbers have other values.',
			),
	]);
}

// An own route may lead to the last subscriber's PBX, or to an SBC that all subscribers share.
function routeQuestion(rows) {
	const fact = plural(
		rows.length,
		'The number has its own route, {route}.',
		'{n} numbers have their own routes, such as {route}.',
		{ route: html`<bdi>${ownValues(rows[0]).route}</bdi>` },
	);
	return html`<p>${fact}
		${t('Keep a route to your own SBC, and remove one to the last subscriber. Calls then follow the block or your default route, and fail if there is none.')}</p>`;
}

// The explanation and the buttons of the answer "new"
function newSubscriberOffer(rows, typed) {
	const name = typed.assignee ? t('New subscriber') : t('Subscriber has left');
	const routed = rows.filter(row => ownRoute(row, typed));
	// A backup needs the route beside it.
	const mayRemove = routed.length > 0 && !typed.backup_route;
	const text = html`<p><strong>${name}:</strong>
			${t('Everything of the last subscriber ends, and only what you have typed applies. Undo brings back no PIN or port code.')}</p>
		${mayRemove && routeQuestion(routed)}`;
	const buttons = {
		new: routed.length ? t('{answer}, keep the route', { answer: name }) : name,
		...(mayRemove && { unrouted: t('{answer}, remove the route', { answer: name }) }),
	};
	return { text, buttons };
}

// Put the registrar's questions to the clerk. Each of `asked` has its `row`, `detail` and `advice`.
// Returns the choice: the parameter `subscriber`, and `keepsRoute`; nothing if the clerk cancels.
export async function askSameSubscriber(asked, typed) {
	const rows = asked.map(({ row }) => row);
	const { text, buttons } = answersTo(asked).has('new') ? newSubscriberOffer(rows, typed) : {};
	const chosen = await choose(
		t('Same subscriber?'),
		html`<p>${whoIsRenamed(rows, typed)}</p>${whatIsLeft(asked)}
			<p><strong>${t('Same subscriber')}:</strong>
				${t('The PIN and all other values stay.')}</p>${text}`,
		{ same: t('Same subscriber'), ...buttons },
	);
	if (!chosen) return;
	const subscriber = chosen.answer === 'same' ? 'same' : 'new';
	return { subscriber, keepsRoute: chosen.answer === 'new' };
}
