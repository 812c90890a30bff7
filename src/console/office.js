// Pages that look at the registry as a whole: who held a number, what was changed, how the
// registrars are. A carrier sees its own part of the first two.
import {
	$,
	ask,
	count,
	day,
	field,
	figure,
	html,
	isoDay,
	minute,
	present,
	refresh,
	submitting,
	table,
	whenShown,
} from './dom.js';
import {
	actorOf,
	canUndo,
	eventsSince,
	holdersOf,
	holdersOn,
	inWords,
	readHistory,
} from './events.js';
import * as orders from './orders.js';
import { failures, numberLink, state, who } from './parts.js';
import * as registry from './registry.js';
import { inSteps } from './steps.js';
import { spell, tel, wholeNumber } from './tel.js';

const today = () => isoDay(registry.now());
const dayIn = query => (/^2\d{3}-\d\d-\d\d$/.test(query.get('on')) ? query.get('on') : today());

// ---- who held a number

export function held(query) {
	const asked = query.get('n')?.replace(/\D/g, '');
	const find = submitting(async ({ number, on }) => {
		place.replaceChildren();
		const n = wholeNumber(number, 'number');
		if (!on || on > today())
			throw new registry.Refusal('Choose today or an earlier day.', 'on');
		history.replaceState(null, '', `#/held?n=${n}&on=${on}`);
		const [events, { ocn }] = await Promise.all([readHistory(n), orders.attributesOf(n)]);
		present(place, ...holders(n, on, holdersOf(events), ocn));
	});
	const fields = [
		{
			label: 'Telephone number',
			name: 'number',
			type: 'tel',
			'data-find': true,
			value: asked && spell(asked),
		},
		{ label: 'Day', name: 'on', type: 'date', value: dayIn(query) },
	];
	const page = html`<h1>Who held a number?</h1>
		<form class="held row" novalidate @submit=${find}>
			${fields.map(field)}<p class="buttons"><button class="main">Find</button></p>
		</form>
		<div id="answer"></div>`;
	const [form, place] = [$('form', page), $('#answer', page)];
	if (asked) whenShown(() => form.requestSubmit());
	return page;
}

// Heading and body of the answer
function holders(n, on, spans, ocnNow) {
	const own = registry.me.ocn;
	const isSure = span => !own || span.ocn === own;
	const requester = { own, ocnNow };
	const isThen = span => holdersOn(on, [span], requester).includes(span.ocn);
	const ocns = holdersOn(on, spans, requester);
	if (on === today() && ocnNow && ocns.at(-1) !== ocnNow) ocns.push(ocnNow);
	const names = ocns.map((ocn, i) => html`${i > 0 && ', then '}${who(ocn)}`);
	const subject = names.length
		? html`${names} held`
		: own
			? 'The registry has no record that you held'
			: 'Nobody held';
	const isBefore = !own && !names.length && !(spans[0]?.from.slice(0, 10) <= on);
	const cells = span => [
		minute(span.from),
		!isSure(span) ? 'Not known' : span.to ? minute(span.to) : 'today',
		html`${who(span.ocn)} ${isThen(span) && state('used', `on ${day(on)}`)}`,
		inWords(span.event) +
			(span.event.number === n ? '' : `, in the block ${spell(span.event.number)}`),
	];
	const none = own
		? 'Your carrier has never held this number.'
		: 'The registry knows no holder of this number.';
	const limit = own
		? 'A carrier sees its own part of the history. The numbering authority sees all holders.'
		: 'The registry knows nothing of the time before a number came into it.';
	return [
		html`${isBefore ? 'The registry has no record of' : subject} ${tel(n)} on ${day(on)}`,
		html`${table('All holders', ['From', 'To', 'Holder', 'How'], spans.reverse(), cells, none)}
			<p class="more">Today: ${who(ocnNow)}</p>
			<p class="hint">${limit} Times are UTC.</p>
			<p class="buttons"><a class="button" href=${'#/numbers/' + n}>Open the number</a>
				<button @click=${() => print()}>Print</button></p>`,
	];
}

// ---- changes

const CHANGES_MAX = 100000; // that the page keeps

const plainOf = event =>
	`${event.number} ${inWords(event)} ${actorOf(event)} ${event.by} ${event.slot}`.toLowerCase();

function matcher(text) {
	const words = /^[\d\s()+.-]+$/.test(text)
		? [text.replace(/\D/g, '')]
		: text.toLowerCase().split(/\s+/);
	return event => words.every(word => (event.plain ??= plainOf(event)).includes(word));
}

// The events of a day, the newest first. If they are too many, those that fit are kept, and of
// these the newest.
async function readDay(on, fits) {
	let all = [];
	let isCut = false;
	for await (const events of eventsSince(on)) {
		all.push(...events.filter(event => event.time.startsWith(on)));
		if (all.length > CHANGES_MAX)
			[all, isCut] = [all.filter(fits).slice(-CHANGES_MAX / 2), true];
		if (events.at(-1)?.time.slice(0, 10) > on) break;
	}
	return { all: all.reverse(), isCut };
}

const mayUndo = event => canUndo(event) && (!registry.me.ocn || event.key === registry.me.key);

function undoButton(name, events, what) {
	async function undo() {
		// one request may make several events at a number
		const items = [
			...new Map(
				events.map(one => [`${one.number} ${one.slot}`, { ...one, n: one.number }]),
			).values(),
		];
		const { done, failed } = await inSteps('Undoing', items, ([one]) => orders.undo(one), {
			size: 1,
			lanes: 1,
		});
		refresh(`${count(done.length, 'change')} undone.`);
		return failures(`${figure(done.length)} undone, ${figure(failed.length)} not`, failed);
	}
	const question = () =>
		ask(
			`Undo ${count(events.length, 'change')}?`,
			html`<p>${what}.</p>
				<p>A number gets back its earlier values and its earlier carrier. One that was taken
					is released. A number that has changed since stays as it is.</p>`,
			'Undo',
			undo,
		);
	return html`<button class="plain" data-write @click=${question}>${name}</button>`;
}

export async function changes(query) {
	const on = dayIn(query);
	const [{ all, isCut }] = await Promise.all([
		readDay(on, matcher(query.get('q') ?? '')),
		registry.readCarriers(),
	]);
	const cells = event => [
		event.time.slice(11, 19),
		html`<bdi>${actorOf(event)}</bdi>`,
		event.number ? numberLink(event.number) : event.pool && spell(event.pool),
		inWords(event),
		event.slot,
		mayUndo(event) && undoButton('Undo', [event], `${spell(event.number)}: ${inWords(event)}`),
	];
	function filter() {
		const text = form.elements.q.value.trim();
		const found = all.filter(matcher(text));
		const open = text ? found.filter(mayUndo) : [];
		const undoAll =
			open.length > 1 &&
			undoButton('Undo all of them', open, `All changes found by “${text}”`);
		const none = all.length ? 'No change fits.' : 'No changes on this day.';
		const heads = ['Time (UTC)', 'By', 'Number', 'What', 'Change no.', ''];
		const cut = isCut && 'This day has more. Write what you look for, and press Show.';
		place.replaceChildren(html`<p class="hint">${count(found.length, 'change')} on ${day(on)}.
				${cut} ${undoAll}</p>
				${table('Changes', heads, found, cells, none)}`);
	}
	function onInput({ target }) {
		history.replaceState(null, '', `#/changes?${new URLSearchParams(new FormData(form))}`);
		if (target.name === 'q') filter();
	}
	const fields = [
		{
			label: 'Find',
			name: 'q',
			type: 'search',
			'data-find': true,
			placeholder: 'Number, key or word',
			value: query.get('q'),
		},
		{ label: 'Day', name: 'on', type: 'date', value: on },
	];
	const page = html`<h1>Changes</h1>
		<form class="row" @input=${onInput} @submit=${() => refresh()}>
			${fields.map(field)}<p class="buttons"><button>Show</button></p>
		</form>
		<div id="found"></div>`;
	const [form, place] = [$('form', page), $('#found', page)];
	filter();
	return page;
}

// ---- registrars

const ROLES = { voter: 'Decides', learner: 'Keeps a copy' };

export async function registrars() {
	const [all, [cluster]] = await Promise.all(
		['registrars', 'cluster'].map(name => registry.readTable(name)),
	);
	const near = all.filter(one => one.state === 'voter' && one.connected === 'yes').length;
	const cells = one => [
		one.name,
		ROLES[one.state] ?? 'Joins',
		one.connected !== 'yes'
			? state('wrongly', 'Does not answer')
			: one.name === cluster.leader
				? 'Leads'
				: 'In reach',
		one.lag === undefined ? 'Not known' : one.lag > 0 ? count(Number(one.lag), 'change') : 'No',
	];
	return html`<div class="tools"><h1>Registrars</h1>
			<button @click=${() => refresh()}>Read again</button>
		</div>
		<p>${near} of ${cluster.voters} answer. Changes need ${cluster.quorum}.</p>
		${table('Registrars', ['Name', 'Task', 'State', 'Behind'], all, cells)}
		<p class="hint more">As ${cluster.registrar} saw it on ${minute(registry.now())} UTC.
			Only the registrar that leads knows how far all others are.</p>`;
}
