// A carrier allocates numbers, ranges and blocks; the authority also reserves them. For single
// numbers, ten thousand are a square of hundreds, and a hundred is a square of numbers.
import * as api from './api.js';
import { Problem } from './api.js';
import { inBatches, reasonFor } from './batch.js';
import { carrierField, chosenCarrier, contactLink, numberLink, paragraphs } from './components.js';
import {
	$,
	arrows,
	ask,
	field,
	figure,
	general,
	html,
	present,
	pressing,
	say,
	submitting,
	table,
	wrong,
} from './dom.js';
import { LABELS } from './fields.js';
import {
	isBlock,
	numbersOf,
	parse,
	parseList,
	parsePrefix,
	spell,
	splitNote,
	tel,
} from './number-format.js';
import { changeMany } from './page-number-list.js';
import { carrierName, me, poolRule, readPools, registry } from './session.js';
import { plural, t } from './text.js';

const HUNDRED = Array.from({ length: 100 }, (_, i) => String(i).padStart(2, '0'));

// Find ten thousand numbers that begin with some digits, and of which some are available. Returns
// the digits that they share, and the available ones.
async function readSquare(begin) {
	const { items } = await api.get('available', { prefix: begin, limit: 1 });
	const sample = items[0] ?? begin.padEnd(parseInt(poolRule(begin, 'digits')) + 1, '0');
	const prefix = sample.slice(0, -4);
	const search = {
		prefix: begin.length > prefix.length ? begin : prefix,
		digits: sample.length - 1,
	};
	// Whole hundreds need not be listed number by number. A pool may allow no such blocks.
	const hundreds = await api.getAll('available', { ...search, size: 100 }).catch(() => []);
	const all = hundreds.flatMap(block =>
		HUNDRED.map(last => block.slice(0, prefix.length + 2) + last),
	);
	const rest =
		search.prefix === prefix
			? [...'0123456789']
					.map(digit => prefix + digit)
					.filter(one => hundreds.filter(block => block.startsWith(one)).length < 10)
			: [search.prefix];
	const found = await Promise.all(
		rest.map(one => api.getAll('available', { ...search, prefix: one })),
	);
	all.push(...found.flat());
	return { prefix, available: new Set(all.filter(n => n.length === sample.length)) };
}

async function allocateBatch(items) {
	const numbers = items.map(item => item.number);
	await api.change('POST', 'numbers', { numbers }).catch(async problem => {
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

export async function allocate(query) {
	const pools = (await readPools()).filter(one => one.open);
	const modes = {
		...(me.ocn && { numbers: [t('Single numbers'), squares] }),
		range: [t('A range'), () => rangeForm(false)],
		blocks: [t('Thousands-blocks'), blocks],
		...(!me.ocn && { reserve: [t('Reservation'), () => rangeForm(true)] }),
	};
	const mode = Object.hasOwn(modes, query.get('mode'))
		? query.get('mode')
		: Object.keys(modes)[0];
	const tab = ([name, [label]]) => html`<button aria-pressed=${name === mode}
		@click=${() => (location.hash = `#/${me.ocn ? 'allocate' : 'assign'}?mode=${name}`)}>${label}</button>`;
	const body =
		!pools.length && ['numbers', 'blocks'].includes(mode)
			? html`<p class="empty">${t('No pool is open. The authority opens pools: {contact}', { contact: contactLink(registry.contact) })}</p>`
			: await modes[mode][1](pools);
	return html`<div class="tools"><h1>${me.ocn ? t('Allocate numbers') : t('Allocate or reserve numbers')}</h1>
			<div class="kinds" role="group" aria-label=${t('What')}>${Object.entries(modes).map(tab)}</div>
		</div>${body}`;
}

// ---- ranges and blocks

const poolOptions = pools =>
	pools.map(one => [one.prefix, `${spell(one.prefix)} ${one.location ?? ''}`]);

const holderFields = () => [
	!me.ocn && carrierField(t('Carrier')),
	field({
		label: LABELS.route,
		name: 'route',
		hint: t('Optional: it overrides the default route. Example: {example}', {
			example: 'sip:{number}@sbc.example',
		}),
	}),
];

// Check an allocation or reservation, ask, and make it. Each of the `requests` is a list of numbers,
// ranges or blocks. `what` names them all.
async function confirm(requests, what, { carrier, route, reserved, digits }, onDone) {
	const ocn = carrier === undefined ? undefined : chosenCarrier(carrier);
	const set = reserved
		? { reserved }
		: route.trim()
			? { properties: { route: route.trim() } }
			: undefined;
	const send = (numbers, query) =>
		api.change(
			reserved ? 'PATCH' : 'POST',
			'numbers',
			{ numbers, carrier: ocn, digits: digits?.trim() || undefined, set },
			{ query },
		);
	const check = numbers =>
		send(numbers, { dry_run: true }).catch(problem => {
			if (problem.status !== 409 && problem.code !== 'not-holder') throw problem;
			throw new Problem(
				t('Not all of them are available. {reason} Choose other numbers.', {
					reason: reasonFor(problem),
				}),
			);
		});
	const warnings = [];
	for (const numbers of requests) warnings.push(...((await check(numbers)).warnings ?? []));
	const names = { numbers: what, carrier: ocn && carrierName(ocn) };
	const [verb, question, result] = reserved
		? [t('Reserve'), t('Reserve {numbers}?', names), t('Reserved: {numbers}', names)]
		: ocn
			? [
					t('Allocate'),
					t('Allocate {numbers} to {carrier}?', names),
					t('Allocated to {carrier}: {numbers}', names),
				]
			: [t('Allocate'), t('Allocate {numbers}?', names), t('Allocated: {numbers}', names)];
	const notes = [
		reserved
			? t('No carrier can allocate them until the reservation ends.')
			: isBlock(requests[0][0])
				? t('The numbers of a block stay unassigned until they are given out.')
				: t('Each number is assigned: it counts as in use.'),
		requests.length > 1 && splitNote(),
		...api.warningsOf({ warnings }),
	];
	ask(question, paragraphs(notes), verb, async () => {
		const parts = requests.map(numbers => ({ numbers }));
		const { done, failed } = await inBatches(verb, parts, ([part]) => send(part.numbers), {
			size: 1,
			lanes: 1,
		});
		if (!done.length) throw new Problem(failed[0].why);
		const count = some => figure(some.flatMap(part => part.numbers.flatMap(numbersOf)).length);
		const heading = failed.length
			? t('{done} done, {failed} not', { done: count(done), failed: count(failed) })
			: result;
		const cells = ({ numbers, why }) => [
			numbers.map(one => html`<div>${numberLink(one)}</div>`),
			why ? wrong(why) : t('Done'),
		];
		present(
			$('#allocated'),
			heading,
			table(heading, [t('Numbers'), t('Result')], parts, cells),
		);
		$('#allocated').scrollIntoView({ block: 'nearest' });
		onDone();
	});
}

function rangeForm(reserves) {
	const send = submitting(async (values, form) => {
		const { first, last } = values;
		if (reserves && !values.reserved.trim())
			throw new Problem(t('Say why these numbers are reserved.'), 'reserved');
		let item = await parse(first, 'first');
		if (last.trim()) item = await parse(`${first} to ${last.trim()}`, 'last');
		const [{ parts, error }] = isBlock(item) ? [{ parts: [item] }] : await parseList(item);
		if (error) throw new Problem(api.sentence(error), 'last');
		await confirm(
			parts.map(part => [part]),
			spell(item),
			values,
			() => form.reset(),
		);
	});
	return html`<form novalidate @submit=${send}>
			${field({ label: t('First number'), name: 'first', type: 'tel', 'data-find': true, hint: t('For a whole block, write its first digits and *') })}
			${field({ label: t('Last number'), name: 'last', type: 'tel', hint: t('Its last digits are enough. Leave it empty for one number or block.') })}
			${reserves ? field({ label: t('Reason'), name: 'reserved', hint: t('Everybody can read it.') }) : holderFields()}
			${!reserves && !me.ocn && field({ label: t('Digits'), name: 'digits', hint: t('Optional: the length of a block’s numbers with the country code, such as 11 or 10-13') })}
			${general()}<p class="buttons"><button class="main" data-write>${t('Continue')}</button></p>
		</form>
		<div id="allocated"></div>`;
}

const BLOCKS_SHOWN = 40;

async function blocks(pools) {
	let latest; // the prefix that was asked for last
	async function find(text) {
		const prefix = (latest = text);
		let [items, next, note] = [[], ''];
		while (!items.length && next !== undefined)
			({ items, next, note } = await api
				.get('available', { prefix, size: 1000, limit: BLOCKS_SHOWN, cursor: next })
				.catch(problem => ({ items: [], note: problem.message })));
		if (prefix !== latest) return;
		const box = block =>
			html`<label><input type="checkbox" value=${block}> ${tel(block)}</label>`;
		$('.offers', page).replaceChildren(...items.map(box));
		$('#left', page).textContent = !items.length
			? `${t('No whole thousand is available here.')} ${note ? api.sentence(note) : ''}`
			: next
				? t('These are the first available blocks. Type more digits to see others.')
				: plural(items.length, '{n} block is available.', '{n} blocks are available.');
	}
	const send = submitting((values, form) => {
		const numbers = [...form.querySelectorAll('.offers :checked')].map(box => box.value);
		if (!numbers.length) throw new Problem(t('Select at least one block.'));
		const what = plural(numbers.length, '{n} thousands-block', '{n} thousands-blocks');
		return confirm([numbers], what, values, () => find(latest));
	});
	const onPool = ({ target }) => find(($('[name=begin]', page).value = spell(target.value)));
	const page = html`<div>
		<div class="row">
			${field({ label: t('Pool'), name: 'pool', options: poolOptions(pools), '@change': onPool })}
			${field({ label: t('Begins with'), name: 'begin', type: 'tel', value: spell(pools[0].prefix), '@input': ({ target }) => find(target.value) })}
		</div>
		<form novalidate @submit=${send}>
			<p class="hint" id="left" role="status"></p>
			<div class="offers" role="group" aria-label=${t('Available blocks')}></div>
			${holderFields()}
			${general()}<p class="buttons"><button class="main" data-write>${t('Continue')}</button></p>
		</form>
		<div id="allocated"></div>
	</div>`.firstElementChild;
	await find(pools[0].prefix);
	return page;
}

// ---- single numbers

async function squares(pools) {
	const selected = new Set();
	let { prefix, available } = await readSquare(pools[0].prefix);
	let at; // the hundred that is open

	function availableIn(hundred) {
		const like = new RegExp(
			form.elements.end.value.replace(/[^\d?]/g, '').replaceAll('?', '.') + '$',
		);
		return HUNDRED.map(last => prefix + hundred + last).filter(
			n => available.has(n) && like.test(n),
		);
	}

	function drawHundreds() {
		const left = HUNDRED.map(hundred => availableIn(hundred).length);
		if (!left[Number(at)]) at = HUNDRED[Math.max(0, left.findIndex(Boolean))];
		const cell = (hundred, i) => html`${i % 10 === 0 && html`<span>${hundred}00</span>`}
			<button value=${hundred} aria-pressed=${hundred === at} disabled=${!left[i]}
				data-available=${Math.ceil(left[i] / 25)}
				aria-label=${t('{prefix}: {n} available', { prefix: spell(prefix + hundred), n: left[i] })}>
				${left[i] || '·'}</button>`;
		const heads = HUNDRED.slice(0, 10).map(hundred => html`<span>${hundred * 100}</span>`);
		const total = left.reduce((a, b) => a + b);
		$('.hundreds', page).replaceChildren(html`<span></span>`, ...heads, ...HUNDRED.map(cell));
		$('#left', page).textContent = plural(
			total,
			'{n} number available in {block}, by hundreds.',
			'{n} numbers available in {block}, by hundreds.',
			{ block: spell(prefix + '*') },
		);
		arrows($('.hundreds', page));
		drawSingles();
	}

	function drawSingles() {
		const open = availableIn(at);
		const cell = n => html`<button value=${n} aria-pressed=${selected.has(n)}
			disabled=${!open.includes(n)} aria-label=${spell(n)}>${n.slice(-4)}</button>`;
		$('#which', page).replaceChildren(tel(`${prefix}${at}*`));
		$('.singles', page).replaceChildren(...HUNDRED.map(last => cell(prefix + at + last)));
		arrows($('.singles', page));
		drawBasket();
	}

	function drawBasket() {
		const first = [...selected].slice(0, 4).map(spell).join(', ');
		const more = selected.size > 4 && ', …';
		const hint = t('Select numbers, or allocate a hundred in which all are available.');
		$('.basket', page)
			.replaceChildren(html`<button class="main" data-write data-off=${!selected.size}
				@click=${allocator([...selected])}>
					${selected.size ? plural(selected.size, 'Allocate {n} number', 'Allocate {n} numbers') : t('Allocate numbers')}</button>
				<button data-write data-off=${availableIn(at).length < 100}
					@click=${allocator(availableIn(at))}>
					${t('Allocate the whole hundred')}</button>
				<span class="hint">${first || hint}${more}</span>`);
	}

	const allocator = all =>
		pressing(async () => {
			const items = all.sort().map(number => ({ number }));
			const { done } = await inBatches(t('Allocating numbers'), items, allocateBatch);
			for (const gone of all) {
				available.delete(gone);
				selected.delete(gone);
			}
			drawHundreds();
			showAllocated($('#allocated', page), items, done);
		});

	const move = submitting(async values => {
		const begin = await parsePrefix(values.begin, 'begin');
		const pool = pools.findLast(one => begin.startsWith(one.prefix));
		if (!pool)
			throw new Problem(
				t('No open pool has these. Example: {prefix}', { prefix: spell(values.pool) }),
				'begin',
			);
		form.elements.pool.value = pool.prefix;
		({ prefix, available } = await readSquare(begin));
		drawHundreds();
	});

	function onPool({ target }) {
		form.elements.begin.value = spell(target.value);
		form.requestSubmit();
	}

	function onHundred({ detail: clicks, target, currentTarget }) {
		if (!target.value) return;
		at = target.value;
		for (const button of currentTarget.querySelectorAll('button'))
			button.ariaPressed = button === target;
		drawSingles();
		if (clicks) $('#which', page).scrollIntoView({ block: 'nearest' });
	}

	function onSingle({ target }) {
		if (!target.value) return;
		if (!selected.delete(target.value)) selected.add(target.value);
		target.ariaPressed = selected.has(target.value);
		drawBasket();
	}

	function selectTen() {
		const next = HUNDRED.slice(Number(at))
			.flatMap(availableIn)
			.filter(n => !selected.has(n));
		const first = next.findIndex((n, i) => n.slice(-2) <= 90 && next[i + 9] - n === 9);
		if (first < 0) return say(t('From this hundred on, no ten in a row are available.'));
		for (const n of next.slice(first, first + 10)) selected.add(n);
		at = next[first].slice(-4, -2);
		drawHundreds();
	}

	const fields = [
		{
			label: t('Pool'),
			name: 'pool',
			options: poolOptions(pools),
			'@change': onPool,
		},
		{
			label: t('Begins with'),
			name: 'begin',
			type: 'tel',
			size: 14,
			value: spell(pools[0].prefix),
			'@change': () => form.requestSubmit(),
		},
		{
			label: t('Ends in'),
			name: 'end',
			size: 6,
			maxlength: 4,
			placeholder: t('any'),
			'data-find': true,
			'@input': drawHundreds,
		},
	];
	const page = html`<div>
		<form class="row" @submit=${move}>
			${fields.map(field)}<p class="hint">${t('A question mark stands for any digit: 7?7?')}</p>
		</form>
		<div class="squares">
			<section><h2>${t('Hundreds')}</h2><p class="hint" id="left" role="status"></p>
				<div class="hundreds" role="group" aria-label=${t('Hundreds')} @click=${onHundred}></div>
			</section>
			<section><h2 id="which"></h2>
				<p class="hint">${t('Select the numbers that you want.')}
					<button class="plain" @click=${selectTen}>${t('Select ten in a row')}</button></p>
				<div class="singles" role="group" aria-label=${t('Numbers')} @click=${onSingle}></div>
			</section>
		</div>
		<div class="basket buttons"></div>
		<div id="allocated"></div>
	</div>`.firstElementChild;
	const form = $('form', page);
	drawHundreds();
	return page;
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
