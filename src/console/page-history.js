// The history pages: who held a number, and what was changed on a day. A carrier sees its own part.
import * as api from './api.js';
import { Problem } from './api.js';
import { inBatches } from './batch.js';
import { failures, numberLink, who } from './components.js';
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
	pressing,
	refresh,
	submitting,
	table,
	whenShown,
} from './dom.js';
import { actorOf, inWords, isMove } from './events.js';
import { parseNumber, parseNumberOrBlock, spell, tel } from './number-format.js';
import { carriers, me, readCarriers } from './session.js';

const today = () => isoDay(api.now());
const dayIn = query => (/^2\d{3}-\d\d-\d\d$/.test(query.get('on')) ? query.get('on') : today());

// ---- who held a number

export function holders(query) {
	const asked = query.get('n')?.replace(/\D/g, '');
	const find = submitting(async ({ number: text, on }) => {
		place.replaceChildren();
		const number = await parseNumber(text, 'number');
		if (!on || on > today()) throw new Problem('Choose today or an earlier day.', 'on');
		history.replaceState(null, '', `#/holders?n=${number.slice(1)}&on=${on}`);
		present(place, ...(await answer(number, on)));
	});
	const fields = [
		{
			label: 'Telephone number',
			name: 'number',
			type: 'tel',
			'data-find': true,
			value: asked && spell(`+${asked}`),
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
async function answer(number, on) {
	const [then, now, events] = await Promise.all([
		api.get(`numbers/${number}`, { at: on }).catch(problem => {
			if (problem.status !== 403) throw problem;
			return { holders: [] }; // the carrier did not hold it
		}),
		api.getNumber(number),
		api.getAll('events', { number, order: 'newest' }),
	]);
	const ocns = then.holders.map(one => one.ocn).filter((ocn, i, all) => ocn !== all[i - 1]);
	const subject = ocns.length
		? html`${ocns.map((ocn, i) => html`${i > 0 && ', then '}${who(ocn)}`)} held`
		: `The registry has no record that ${me.ocn ? 'you' : 'anybody'} held`;
	const cells = event => [minute(event.time), tel(event.number), inWords(event)];
	const none = me.ocn
		? 'Your carrier has never held this number.'
		: 'The registry knows no holder of this number.';
	const limit = me.ocn
		? 'A carrier sees its own part of the history. The numbering authority sees all holders.'
		: 'The registry knows nothing of the time before a number came into it.';
	return [
		html`${subject} ${tel(number)} on ${day(on)}`,
		html`${table('Allocations, ports and releases', ['Time', 'Number or block', 'What'], events.filter(isMove), cells, none)}
			<p class="more">Today: ${who(now.carrier?.ocn)}</p>
			<p class="hint">${limit} Times are UTC.</p>
			<p class="buttons">${numberLink(number, 'Open the number', 'button')}
				<button @click=${() => print()}>Print</button></p>`,
	];
}

// ---- changes

// The filter of /v1/events for what a person typed: a number or block, an OCN, or a key
async function filterOf(text) {
	if (carriers.has(text.toUpperCase())) return { carrier: text.toUpperCase() };
	if (/^[\d\s()+.*-]+$/.test(text)) return { number: await parseNumberOrBlock(text, 'q') };
	return { key: text || undefined };
}

const mayUndo = event => event.action_id && (isMove(event) || /changed|locked/.test(event.type));

// Undo actions one after another. Each of `actions` is a body for /v1/undo.
async function undo(actions) {
	const refused = [];
	let undone = 0;
	async function one([{ action_id, number }]) {
		const errors = [];
		const result = await api.stream('undo', { action_id, number }, null, line => {
			if (line.detail) errors.push({ number: line.number, why: api.sentence(line.detail) });
		});
		refused.push(...errors);
		undone += result.added + result.changed + result.removed;
	}
	const { failed } = await inBatches('Undoing', actions, one, { size: 1, lanes: 1 });
	refused.push(...failed);
	refresh(`${count(undone, 'change')} undone.`);
	return failures(`${figure(undone)} undone, ${figure(refused.length)} not`, refused);
}

const askUndo = (what, actions) =>
	ask(
		'Undo?',
		html`<p>${what}.</p>
			<p>A number gets back its earlier values and its earlier carrier. One that was allocated
				is released. A number that has changed since stays as it is.</p>`,
		'Undo',
		() => undo(actions),
	);

export async function changes(query) {
	const on = dayIn(query);
	const text = query.get('q')?.trim() ?? '';
	const period = { since: `${on}T00:00:00Z`, until: `${on}T23:59:59Z`, order: 'newest' };
	const events = [];
	const filter = await filterOf(text);
	let cursor; // null after the last page

	// Read the next page. One that is empty may not be the last.
	async function readMore() {
		for (const n = events.length; cursor !== null && events.length === n;) {
			const page = await api.get('events', {
				...period,
				...filter,
				cursor,
				limit: api.PAGE_MAX,
			});
			events.push(...page.items);
			cursor = page.more ? page.next : null;
		}
	}

	// A block's events are listed with a number, but undoing the number must not touch the block.
	const undoAll = pressing(async () => {
		while (cursor !== null) await readMore();
		const { number } = filter;
		const own = events.filter(event => mayUndo(event) && (!number || event.number === number));
		const actions = [...new Set(own.map(event => event.action_id))];
		askUndo(
			`All ${count(own.length, 'change')} found by “${text}”` +
				(number ? '' : ', each with the rest of its request or import'),
			actions.map(action_id => ({ action_id, number })),
		);
	});

	function cells(event) {
		const { time, number, pool, action_id } = event;
		const undoOne = () =>
			askUndo(`${spell(number)}: ${inWords(event)}`, [{ action_id, number }]);
		return [
			time.slice(11, 19),
			html`<bdi>${actorOf(event)}</bdi>`,
			number ? numberLink(number) : pool && spell(pool),
			inWords(event),
			action_id && html`<bdi class="hint">${action_id}</bdi>`,
			mayUndo(event) &&
				html`<button class="plain" data-write @click=${undoOne}>Undo</button>`,
		];
	}

	function draw() {
		const plain = (name, act, write) =>
			html`<button class="plain" data-write=${write} @click=${act}>${name}</button>`;
		const none = text ? 'No change matches.' : 'No changes on this day.';
		const heads = ['Time (UTC)', 'By', 'Number', 'What', 'Action', ''];
		place.replaceChildren(html`<p class="hint">
				${cursor && 'The latest '}${count(events.length, 'change')} on ${day(on)}.
				${
					cursor &&
					plain(
						'Load more',
						pressing(() => readMore().then(draw)),
					)
				}
				${(filter.key || filter.number) && events.filter(mayUndo).length > 1 && plain('Undo all of them', undoAll, true)}</p>
			${table('Changes', heads, events, cells, none)}`);
	}

	const search = submitting(values => {
		if (values.q.trim()) filterOf(values.q.trim()); // a wrong number is refused at its field
		history.replaceState(null, '', `#/changes?${new URLSearchParams(values)}`);
		refresh();
	});
	const fields = [
		{
			label: 'Find',
			name: 'q',
			type: 'search',
			'data-find': true,
			placeholder: 'Number, OCN or key',
			value: text,
		},
		{ label: 'Day', name: 'on', type: 'date', value: on },
	];
	const page = html`<h1>Changes</h1>
		<form class="row" @submit=${search}>
			${fields.map(field)}<p class="buttons"><button>Show</button></p>
		</form>
		<div id="found"></div>`;
	const place = $('#found', page);
	await Promise.all([readMore(), readCarriers()]);
	draw();
	return page;
}
