// Allocate numbers. Ten thousand numbers of a pool are a square of hundreds, and a hundred is a
// square of numbers: any available number in two clicks.
import * as api from './api.js';
import { Problem } from './api.js';
import { inBatches } from './batch.js';
import { contactLink, numberLink } from './components.js';
import {
	$,
	arrows,
	count,
	field,
	html,
	present,
	pressing,
	say,
	submitting,
	table,
	wrong,
} from './dom.js';
import { isBlock, lengths, spell, tel } from './number-format.js';
import { changeMany } from './page-number-list.js';
import { carrierName, me, poolRule, readPools, registry } from './session.js';

const HUNDRED = Array.from({ length: 100 }, (_, i) => String(i).padStart(2, '0'));

// Find ten thousand numbers that begin with some digits, and of which some are available. Returns
// the digits that they share, and the available ones.
async function readSquare(begin) {
	const { items } = await api.get('available', { prefix: begin, limit: 1 });
	const sample = items[0] ?? begin.padEnd(lengths(begin)[0] + 1, '0');
	const prefix = sample.slice(0, -4);
	const all = await api.getAll('available', {
		prefix: begin.length > prefix.length ? begin : prefix,
	});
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
				? 'Your carrier holds it already.'
				: `${carrierName(carrier.ocn)} was faster. Choose another one.`,
		);
	});
}

export async function allocate() {
	const pools = (await readPools()).filter(one => one.open);
	if (!pools.length)
		return html`<h1>Allocate numbers</h1>
			<p class="empty">No pool is open. The authority opens pools:
				${contactLink(registry.contact)}</p>`;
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
				aria-label=${`${spell(prefix + hundred)}: ${left[i]} available`}>
				${left[i] || '·'}</button>`;
		const heads = HUNDRED.slice(0, 10).map(hundred => html`<span>${hundred * 100}</span>`);
		const total = count(
			left.reduce((a, b) => a + b),
			'number',
		);
		$('.hundreds', page).replaceChildren(html`<span></span>`, ...heads, ...HUNDRED.map(cell));
		$('#left', page).textContent = `${total} available in ${spell(prefix + '*')}, by hundreds.`;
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
		const more = selected.size > 4 && ` and ${selected.size - 4} more`;
		const hint = 'Select numbers, or allocate a hundred in which all are available.';
		const mayBeBlock = prefix.length + 1 >= (poolRule(prefix + at, 'block_digits') ?? 7);
		const hundred = mayBeBlock ? [`${prefix}${at}*`] : availableIn(at);
		$('.basket', page)
			.replaceChildren(html`<button class="main" data-write data-off=${!selected.size}
				@click=${allocator([...selected])}>
					Allocate ${selected.size ? count(selected.size, 'number') : 'numbers'}</button>
				<button data-write data-off=${availableIn(at).length < 100}
					@click=${allocator(hundred)}>
					Allocate the whole hundred</button>
				<span class="hint">${first || hint}${more}</span>`);
	}

	const allocator = all =>
		pressing(async () => {
			const items = all.sort().map(number => ({ number }));
			const { done } = await inBatches('Allocating numbers', items, allocateBatch);
			for (const n of all)
				for (const gone of isBlock(n) ? availableIn(at) : [n]) {
					available.delete(gone);
					selected.delete(gone);
				}
			drawHundreds();
			showAllocated($('#allocated', page), items, done);
		});

	const move = submitting(async values => {
		const begin = '+' + values.begin.replace(/\D/g, '').slice(0, 15);
		const pool = pools.findLast(one => begin.startsWith(one.prefix));
		if (!pool)
			throw new Problem(`No open pool has these. Example: ${spell(values.pool)}`, 'begin');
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
		if (first < 0) return say('From this hundred on, no ten in a row are available.');
		for (const n of next.slice(first, first + 10)) selected.add(n);
		at = next[first].slice(-4, -2);
		drawHundreds();
	}

	const fields = [
		{
			label: 'Pool',
			name: 'pool',
			options: pools.map(one => [one.prefix, `${spell(one.prefix)} ${one.location ?? ''}`]),
			'@change': onPool,
		},
		{
			label: 'Begins with',
			name: 'begin',
			type: 'tel',
			size: 14,
			value: spell(pools[0].prefix),
			'@change': () => form.requestSubmit(),
		},
		{
			label: 'Ends in',
			name: 'end',
			size: 6,
			maxlength: 4,
			placeholder: 'any',
			'data-find': true,
			'@input': drawHundreds,
		},
	];
	const page = html`<div><h1>Allocate numbers</h1>
		<form class="row" @submit=${move}>
			${fields.map(field)}<p class="hint">A question mark stands for any digit: 7?7?</p>
		</form>
		<div class="squares">
			<section><h2>Hundreds</h2><p class="hint" id="left" role="status"></p>
				<div class="hundreds" role="group" aria-label="Hundreds" @click=${onHundred}></div>
			</section>
			<section><h2 id="which"></h2>
				<p class="hint">Select the numbers that you want.
					<button class="plain" @click=${selectTen}>Select ten in a row</button></p>
				<div class="singles" role="group" aria-label="Numbers" @click=${onSingle}></div>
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
		why ? wrong(why) : numberLink(number, 'Yours. Set its name and route'),
	];
	present(
		place,
		`${count(done.length, isBlock(items[0].number) ? 'block' : 'number')} allocated`,
		html`<p hidden=${done.length < 2}>Calls reach them once they have a route.
				<button class="plain" data-write @click=${() => changeMany(done)}>
					Set it for all of them</button></p>
			${table('Allocated numbers', ['Number', 'Result'], items, cells)}`,
	);
	place.scrollIntoView({ block: 'nearest' });
}
