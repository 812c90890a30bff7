// A carrier allocates blocks, and numbers from a pool; the authority also reserves them. A
// subscriber's numbers are added in add.js.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	$,
	ask,
	field,
	figure,
	formError,
	html,
	onClick,
	pageHeading,
	present,
	readInteger,
	submitting,
	table,
	wrong,
} from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { takeHanded } from '../base/visit.js';
import { LABELS, patchOf } from '../model/fields.js';
import {
	countIn,
	digitsOf,
	isBlock,
	isRange,
	parseEnds,
	parsePrefix,
	partsOf,
	spell,
	splitNote,
	tel,
	telList,
} from '../model/number-format.js';
import {
	carrierName,
	carriers,
	countryNote,
	me,
	ownOcn,
	pools as allPools,
	readPools,
	registry,
} from '../model/session.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches, reasonFor } from '../ui/batch.js';
import { carrierField, chosenCarrier, numberLink, paragraphs } from '../ui/components.js';
import { addFirstCarrier, firstCarrierField } from '../ui/first-carrier.js';
import { goAhead, objectionList, rehearse } from '../ui/override.js';
import { undoButton } from '../ui/undo.js';
import { changeMany } from './number-list.js';

async function allocateBatch(items, action) {
	const numbers = items.map(item => item.number);
	await api.change('POST', 'numbers', { numbers }, { action }).catch(async problem => {
		const { carrier } =
			problem.status < 500 && items.length === 1 ? await api.getNumber(numbers[0]) : {};
		if (!carrier) throw problem;
		throw new Problem(
			carrier.ocn === me.ocn
				? t('Your carrier uses it already.')
				: t('{carrier} was faster. Choose another one.', {
						carrier: carrierName(carrier.ocn),
					}),
		);
	});
}

// The label and the form of each mode that this key can use. Two modes need an open pool.
function usableModes() {
	const open = allPools.filter(one => one.open);
	return {
		...(open.length && me.ocn && { numbers: [t('Several numbers'), () => singles(open)] }),
		block: [t('A block'), blockForm],
		...(open.length && { blocks: [t('Thousands-blocks'), () => blocks(open)] }),
		...(!me.ocn && { reserve: [t('Reservation'), reservationForm] }),
	};
}

// The ways to add numbers. Without a `current` mode, the page is "Add a number".
export function modeLinks(current) {
	const tab = (mode, label, address) => html`<button aria-pressed=${mode === current}
		@click=${() => (location.hash = address)}>${label}</button>`;
	const modes = Object.entries(usableModes()).map(([mode, [label]]) =>
		tab(mode, label, `#/${me.ocn ? 'allocate' : 'assign'}?mode=${mode}`),
	);
	return html`<div class="kinds" role="group" aria-label=${t('What')}>
		${tab(undefined, t('A number or range'), '#/add')}
		${carriers.size > 0 && tab('list', t('A list'), '#/add?mode=list')}
		${ownOcn() && tab('quote', t('For a quote'), '#/add?mode=quote')}${modes}</div>`;
}

export async function allocate(query) {
	await readPools();
	const modes = usableModes();
	const mode = Object.hasOwn(modes, query.get('mode'))
		? query.get('mode')
		: Object.keys(modes)[0];
	const title = me.ocn ? t('Allocate numbers') : t('Allocate or reserve numbers');
	return html`${pageHeading(title, modeLinks(mode))}${await modes[mode][1](query)}`;
}

// ---- blocks and reservations

const holderFields = () => [
	!ownOcn() && (carriers.size ? carrierField(t('Carrier')) : firstCarrierField()),
	field({
		label: LABELS.route,
		name: 'route',
		hint: t('Optional: it overrides the default route. Example: {example}', {
			example: 'sip:{number}@sbc.example',
		}),
	}),
	field({
		label: LABELS.backup_route,
		name: 'backup_route',
		hint: t('Tried if the route that you type above fails.'),
	}),
];

// The verb, the question and the result
function wordsOf(reserved, names) {
	if (reserved)
		return [t('Reserve'), t('Reserve {numbers}?', names), t('Reserved: {numbers}', names)];
	if (!names.carrier)
		return [t('Allocate'), t('Allocate {numbers}?', names), t('Allocated: {numbers}', names)];
	return [
		t('Allocate'),
		t('Allocate {numbers} to {carrier}?', names),
		t('Allocated to {carrier}: {numbers}', names),
	];
}

const effectOf = reserved =>
	reserved
		? t('No carrier can allocate them until the reservation ends.')
		: t('The numbers of a block stay unassigned until they are given out.');

// Make the dry run of one request. Force would cover all its blocks, so if one of them needs that,
// check each by itself: a reserved block must not hide that its neighbor is aging.
async function check(numbers, send) {
	const rehearseOf = some =>
		rehearse(query => send(some, query)).catch(problem => {
			if (problem.status !== 409 && problem.code !== 'not-holder') throw problem;
			throw new Problem(
				t('Not all of them are available. {reason} Choose other numbers.', {
					reason: reasonFor(problem),
				}),
			);
		});
	const { warnings, objections } = await rehearseOf(numbers);
	if (!objections || numbers.length === 1) return { warnings, objections };
	for (const one of numbers) objections.push(...((await rehearseOf([one])).objections ?? []));
	return { warnings, objections: [...new Set(objections)] };
}

// Check an allocation or reservation, ask, and make it. Each of the `requests` is a list of
// numbers, ranges or blocks. `what` names them all, and `extent` may say more about them.
async function confirm(requests, what, values, onDone) {
	const { carrier, reserved, digits, warning, extent } = values;
	const ocn = carrier === undefined ? undefined : chosenCarrier(carrier);
	const routes = ['route', 'backup_route'].map(name => [name, values[name]?.trim()]);
	const stored = reserved
		? { reserved }
		: patchOf(Object.fromEntries(routes.filter(([, text]) => text)));
	if (values.ocn !== undefined) await addFirstCarrier($('#main [name=ocn]'));
	const send = (numbers, query, action) =>
		api.change(
			reserved ? 'PATCH' : 'POST',
			'numbers',
			{ numbers, carrier: ocn, digits: digits?.trim() || undefined, ...stored },
			{ query, action },
		);
	const parts = [];
	for (const numbers of requests) parts.push({ numbers, ...(await check(numbers, send)) });
	const objections = parts.flatMap(part => part.objections ?? []);
	const names = { numbers: what, carrier: ocn && carrierName(ocn) };
	const [verb, question, result] = wordsOf(reserved, names);
	const notes = [
		warning && wrong(api.sentence(warning)),
		extent,
		effectOf(reserved),
		me.ocn && t('Only the authority can take a block back.'),
		requests.length > 1 && splitNote(),
		...warningsOf(...parts),
	];
	const button = goAhead(verb, objections);
	const sendPart = ([part], action) => send(part.numbers, { force: !!part.objections }, action);
	ask(question, [objectionList(objections), paragraphs(notes)], button, async () => {
		const { done, failed, answers } = await inBatches(verb, parts, sendPart, {
			size: 1,
			lanes: 1,
		});
		if (!done.length) throw new Problem(failed[0].why);
		const count = some =>
			figure(some.flatMap(part => part.numbers).reduce((n, one) => n + countIn(one), 0));
		const heading = failed.length
			? t('{done} done, {failed} not', { done: count(done), failed: count(failed) })
			: result;
		const cells = ({ numbers, why, warnings }) => [
			numbers.map(one => html`<div>${numberLink(one)}</div>`),
			why ? wrong(why) : html`<div>${t('Done')}${paragraphs(warningsOf({ warnings }))}</div>`,
		];
		present(
			$('#allocated'),
			heading,
			html`${table(heading, [t('Numbers'), t('Result')], parts, cells)}
				${!me.ocn && html`<p class="buttons">${undoButton(answers.map(answer => answer.action_id))}</p>`}`,
		);
		$('#allocated').scrollIntoView({ block: 'nearest' });
		onDone();
	});
}

// `act` gets the values of the `fields`, what they name (parseEnds), and a function that empties
// the form.
function rangeForm(fields, act) {
	const send = submitting(async (values, form) =>
		act(values, await parseEnds(form, 'first'), () => form.reset()),
	);
	return html`<form novalidate @submit=${send}>
			${fields}${formError()}
			<p class="buttons"><button class="main" data-write>${t('Continue')}</button></p>
		</form>
		<div id="allocated"></div>`;
}

const endFields = (firstHint, lastHint) => [
	field({
		label: t('First number'),
		hint: firstHint,
		name: 'first',
		type: 'tel',
		'data-find': true,
	}),
	field({ label: t('Last number'), hint: lastHint, name: 'last', type: 'tel' }),
];

// Say how many numbers a range has, and which blocks it becomes.
function extentOf(range, blocks) {
	const numbers = figure(countIn(range));
	const list = telList(blocks);
	return plural(
		blocks.length,
		'That is {numbers} numbers, in {n} block: {list}.',
		'That is {numbers} numbers, in {n} blocks: {list}.',
		{ numbers, list },
	);
}

// A range becomes its blocks, whose numbers are as long as its ends. Only the authority sets a
// length: a carrier's block has that of its pool, and the registrar has checked the ends against
// it.
function allocateBlocks(values, { item, blocks, warning }, onDone) {
	if (isBlock(item)) return confirm([[item]], spell(item), { ...values, warning }, onDone);
	if (!isRange(item))
		throw new Problem(
			t(
				'Write the last number of the block. For a single number, choose “A number or range” above.',
			),
			'last',
		);
	const length = !me.ocn && String(digitsOf(item.split('..')[0]).length);
	const digits = values.digits?.trim() || length || undefined;
	const extent = extentOf(item, blocks);
	return confirm([blocks], spell(item), { ...values, digits, warning, extent }, onDone);
}

const digitsField = () => html`<details><summary>${t('More fields')}</summary>
	${field({
		label: t('Digits'),
		name: 'digits',
		hint: t(
			'Only for an open numbering plan: the lengths of the numbers with the country code, such as 11-15',
		),
	})}</details>`;

// The address may name the `first` and `last` number, and "Add a number" may hand over what was
// typed there.
function blockForm(query) {
	const page = rangeForm(
		[
			me.ocn &&
				html`<p class="field">${t('Your key takes blocks from an open pool. To enter any other block, sign in with the authority’s key.')}</p>`,
			endFields(
				countryNote(),
				t('If the range is more than one block, you get all of them.'),
			),
			holderFields(),
			!me.ocn && digitsField(),
		],
		allocateBlocks,
	);
	const ends = { first: query.get('first') ?? '', last: query.get('last') ?? '' };
	for (const [name, value] of Object.entries(takeHanded() ?? ends)) {
		const input = $('form', page).elements[name];
		if (input) input.value = value;
	}
	return page;
}

async function reserve(values, { item, warning }, onDone) {
	if (!values.reserved.trim())
		throw new Problem(t('Say why these numbers are reserved.'), 'reserved');
	const requests = (await partsOf(item, 'last')).map(part => [part]);
	return confirm(requests, spell(item), { ...values, warning }, onDone);
}

const reservationForm = () =>
	rangeForm(
		[
			endFields(
				t('For a whole block, write +, its first digits and *'),
				t('Leave it empty for one number or block.'),
			),
			field({ label: t('Reason'), name: 'reserved', hint: t('Everybody can read it.') }),
		],
		reserve,
	);

// ---- available numbers and blocks

const OFFERS_MIN = 40; // the list asks for at least this many

async function readOffers(values, size, isCurrent) {
	const count = readInteger(values, 'count') ?? 0;
	const max = registry.limits.numbers_max;
	if (count > max) throw new Problem(t('Allocate at most {n} at a time.', { n: figure(max) }));
	const end = values.end?.replace(/\s/g, '');
	const query = { prefix: await parsePrefix(values.begin), pattern: end && `*${end}`, size };
	const wanted = Math.max(count, OFFERS_MIN);
	const items = [];
	let page = {};
	do {
		const limit = Math.min(wanted - items.length, api.PAGE_MAX);
		page = await api.get('available', { ...query, limit, cursor: page.next });
		items.push(...page.items);
	} while (page.next && items.length < Math.max(count, 1) && isCurrent());
	return { ...page, items, count };
}

function summaryOf({ items, count, next, note }) {
	const n = figure(items.length);
	if (!items.length)
		return `${t('Nothing is available here.')} ${note ? api.sentence(note) : ''}`;
	if (items.length < count) return wrong(t('Only {n} available.', { n }));
	if (next) return t('The first {n} available. Type more digits to see others.', { n });
	return t('{n} available.', { n });
}

const offerFields = (pools, size) => [
	{
		label: t('Pool'),
		name: 'pool',
		options: pools.map(one => [one.prefix, `${spell(one.prefix)} ${one.locality ?? ''}`]),
	},
	{
		label: t('Begins with'),
		name: 'begin',
		type: 'tel',
		size: 14,
		value: spell(pools[0].prefix),
		'data-find': true,
	},
	!size && { label: t('Ends in'), name: 'end', size: 10, placeholder: t('00 or 7?7?') },
	{ label: t('How many'), name: 'count', size: 6, inputmode: 'numeric' },
];

// A search with the list of what is available, in blocks of `size` numbers. "How many" selects the
// first ones. `onSelection` gets the selected numbers or blocks.
function offerList(pools, size, onSelection) {
	let search = 0; // only the latest search may fill the list

	async function find() {
		const own = ++search;
		offers.inert = true;
		onSelection([]);
		const values = Object.fromEntries(new FormData(form));
		const found = await readOffers(values, size, () => own === search).catch(problem => ({
			items: [],
			problem,
		}));
		if (own !== search) return;
		const box = (item, i) => html`<label>
			<input type="checkbox" value=${item} checked=${i < found.count}> ${tel(item)}</label>`;
		offers.replaceChildren(...found.items.map(box));
		offers.inert = false;
		const pool = pools.findLast(one => found.items[0]?.startsWith(one.prefix));
		if (pool && !form.elements.pool.matches(':focus')) form.elements.pool.value = pool.prefix;
		summary.replaceChildren(found.problem ? wrong(found.problem.message) : summaryOf(found));
		onSelection(selected());
	}

	const selected = () => [...offers.querySelectorAll(':checked')].map(box => box.value);

	function onTick() {
		form.elements.count.value = selected().length || '';
		onSelection(selected());
	}

	function onInput({ target }) {
		if (target.name === 'pool') form.elements.begin.value = spell(target.value);
		find();
	}

	// Enter skips the rest of the list, which may have a thousand tab stops.
	function onKey(event) {
		if (event.key !== 'Enter' || !event.target.matches('input')) return;
		event.preventDefault();
		$('input, button', offers.nextElementSibling).focus();
	}

	// Search again, with nothing selected.
	function reload() {
		form.elements.count.value = '';
		return find();
	}

	const view = html`<form class="row" @input=${onInput} @keydown=${onKey}>
			${offerFields(pools, size).filter(Boolean).map(field)}</form>
		<p class="hint" id="left" role="status"></p>
		<div class="offers" role="group" aria-label=${t('Available')}
			@change=${onTick} @keydown=${onKey}></div>`;
	const [form, summary, offers] = view.children;
	return { view, reload };
}

async function blocks(pools) {
	let numbers;
	const { view, reload } = offerList(pools, 1000, selected => (numbers = selected));
	const send = submitting(values => {
		if (!numbers.length) throw new Problem(t('Select at least one block.'));
		const what = plural(numbers.length, '{n} thousands-block', '{n} thousands-blocks');
		return confirm([numbers], what, values, reload);
	});
	await reload();
	return html`${view}
		<form novalidate @submit=${send}>
			${holderFields()}
			${formError()}<p class="buttons"><button class="main" data-write>${t('Continue')}</button></p>
		</form>
		<div id="allocated"></div>`;
}

async function singles(pools) {
	const rest = html`<div class="basket buttons"></div><div id="allocated"></div>`;
	const [basket, result] = rest.children;
	const { view, reload } = offerList(pools, undefined, drawBasket);

	function drawBasket(numbers) {
		const n = numbers.length;
		const send = onClick(async () => {
			const items = numbers.map(number => ({ number }));
			const { done } = await inBatches(t('Allocating numbers'), items, allocateBatch);
			await reload();
			showAllocated(result, items, done);
		});
		basket.replaceChildren(html`<button class="main" data-write data-off=${!n} @click=${send}>
				${n ? plural(n, 'Allocate {n} number', 'Allocate {n} numbers') : t('Allocate numbers')}</button>
			<span class="hint" hidden=${n > 0}>${t('Say how many you need, or select them.')}</span>`);
	}

	await reload();
	return [view, rest];
}

function showAllocated(place, items, done) {
	const cells = ({ number, why }) => [
		tel(number),
		why ? wrong(why) : numberLink(number, t('Yours. Set its name and route')),
	];
	present(
		place,
		plural(done.length, '{n} number allocated', '{n} numbers allocated'),
		html`<p hidden=${done.length < 2}>${t('They have no route of their own yet.')}
				<button class="plain" data-write @click=${() => changeMany(done)}>
					${t('Set it for all of them')}</button></p>
			${table(t('Allocated numbers'), [t('Number'), t('Result')], items, cells)}`,
	);
	place.scrollIntoView({ block: 'nearest' });
}
