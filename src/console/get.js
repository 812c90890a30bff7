// Get numbers. Ten thousand numbers of a pool are a square of hundreds, and a hundred is a square
// of numbers: any free number in two clicks.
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
import { changeMany } from './numbers.js';
import * as orders from './orders.js';
import { authorityLink, numberLink } from './parts.js';
import * as registry from './registry.js';
import { Refusal } from './registry.js';
import { inSteps } from './steps.js';
import { lengths, spell, tel } from './tel.js';

const HUNDRED = Array.from({ length: 100 }, (_, i) => String(i).padStart(2, '0'));

// Find ten thousand numbers that begin with some digits, and of which some are free. Returns the
// digits that they share, and the free ones.
async function readSquare(begin) {
	const sample =
		(await orders.availableNumbers(begin)).sort()[0] ?? begin.padEnd(lengths(begin)[0], '0');
	const prefix = sample.slice(0, -4);
	const thousands =
		begin.length > prefix.length ? [begin] : [...'0123456789'].map(digit => prefix + digit);
	const available = (await Promise.all(thousands.map(orders.availableNumbers))).flat();
	return { prefix, available: new Set(available.filter(n => n.length === sample.length)) };
}

export async function get() {
	const pools = (await registry.readPools()).filter(one => one.pool === 'open');
	if (!pools.length)
		return html`<h1>Get numbers</h1>
			<p class="empty">No pool is open. The authority opens pools: ${await authorityLink()}</p>`;
	const chosen = new Set();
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
				aria-label=${`${spell(prefix + hundred)}: ${left[i]} free`}>
				${left[i] || '·'}</button>`;
		const heads = HUNDRED.slice(0, 10).map(hundred => html`<span>${hundred * 100}</span>`);
		const total = count(
			left.reduce((a, b) => a + b),
			'number',
		);
		$('.hundreds', page).replaceChildren(html`<span></span>`, ...heads, ...HUNDRED.map(cell));
		$('#left', page).textContent = `${total} free in ${spell(prefix + '*')}, by hundreds.`;
		arrows($('.hundreds', page));
		drawSingles();
	}

	function drawSingles() {
		const open = availableIn(at);
		const cell = n => html`<button value=${n} aria-pressed=${chosen.has(n)}
			disabled=${!open.includes(n)} aria-label=${spell(n)}>${n.slice(-4)}</button>`;
		$('#which', page).replaceChildren(tel(`${prefix}${at}*`));
		$('.singles', page).replaceChildren(...HUNDRED.map(last => cell(prefix + at + last)));
		arrows($('.singles', page));
		drawBasket();
	}

	function drawBasket() {
		const first = [...chosen].slice(0, 4).map(spell).join(', ');
		const more = chosen.size > 4 && ` and ${chosen.size - 4} more`;
		const hint = 'Choose numbers, or take a hundred in which all are free.';
		const mayBeBlock = prefix.length + 2 >= (registry.poolRule(prefix + at, 'block') ?? 7);
		const hundred = mayBeBlock ? [`${prefix}${at}*`] : availableIn(at);
		$('.basket', page)
			.replaceChildren(html`<button class="main" data-write data-off=${!chosen.size}
				@click=${allocate([...chosen])}>
					Take ${chosen.size ? count(chosen.size, 'number') : 'numbers'}</button>
				<button data-write data-off=${availableIn(at).length < 100}
					@click=${allocate(hundred)}>
					Take the whole hundred</button>
				<span class="hint">${first || hint}${more}</span>`);
	}

	const allocate = all =>
		pressing(async () => {
			const items = all.sort().map(n => ({ n }));
			const { done } = await inSteps('Taking numbers', items, some =>
				orders.allocate(some.map(one => one.n)),
			);
			for (const n of all)
				for (const gone of registry.isBlock(n) ? availableIn(at) : [n]) {
					available.delete(gone);
					chosen.delete(gone);
				}
			drawHundreds();
			showAllocated($('#allocated', page), items, done);
		});

	const move = submitting(async values => {
		const begin = values.begin.replace(/\D/g, '').slice(0, 15);
		const pool = pools.findLast(one => begin.startsWith(one.prefix));
		if (!pool)
			throw new Refusal(`No open pool has these. Example: ${spell(values.pool)}`, 'begin');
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
		if (!chosen.delete(target.value)) chosen.add(target.value);
		target.ariaPressed = chosen.has(target.value);
		drawBasket();
	}

	function chooseTen() {
		const next = HUNDRED.slice(Number(at))
			.flatMap(availableIn)
			.filter(n => !chosen.has(n));
		const first = next.findIndex((n, i) => n.slice(-2) <= 90 && next[i + 9] - n === 9);
		if (first < 0) return say('From this hundred on, no ten in a row are free.');
		for (const n of next.slice(first, first + 10)) chosen.add(n);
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
	const page = html`<div><h1>Get numbers</h1>
		<form class="row" @submit=${move}>
			${fields.map(field)}<p class="hint">A question mark stands for any digit: 7?7?</p>
		</form>
		<div class="squares">
			<section><h2>Hundreds</h2><p class="hint" id="left" role="status"></p>
				<div class="hundreds" role="group" aria-label="Hundreds" @click=${onHundred}></div>
			</section>
			<section><h2 id="which"></h2>
				<p class="hint">Choose the numbers that you want.
					<button class="plain" @click=${chooseTen}>Choose ten in a row</button></p>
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
	const cells = ({ n, why }) => [
		tel(n),
		why ? wrong(why) : numberLink(n, 'Yours. Set its name and route'),
	];
	present(
		place,
		`${count(done.length, registry.isBlock(items[0].n) ? 'block' : 'number')} taken`,
		html`<p hidden=${done.length < 2}>Calls reach them once they have a route.
				<button class="plain" data-write @click=${() => changeMany(done)}>
					Set it for all of them</button></p>
			${table('Numbers that you took', ['Number', 'Result'], items, cells)}`,
	);
	place.scrollIntoView({ block: 'nearest' });
}
