// Port in with PINs or codes, and port out by giving codes.
import * as api from './api.js';
import { Problem } from './api.js';
import { inBatches } from './batch.js';
import { carrierField, chosenCarrier, failures, grouped, numberLink, who } from './components.js';
import {
	$,
	copy,
	count,
	day,
	field,
	figure,
	general,
	html,
	present,
	saveFile,
	submitting,
	table,
	wrong,
} from './dom.js';
import { patchOf } from './fields.js';
import {
	digitsOf,
	isBlock,
	lengths,
	parseNumberOrBlock,
	parseRange,
	spell,
	spellingOf,
	tel,
} from './number-format.js';
import { carrierName, me, readCarriers } from './session.js';

let handed = []; // numbers from another page: there may be too many for an address

// Go to Port in or Port out with these numbers.
export function goPort(direction, numbers) {
	handed = [...numbers];
	location.hash = `#/port-${direction}`;
}

const written = number => (isBlock(number) ? number : spell(number));
const given = query =>
	query
		.get('n')
		?.match(/\d+\*?/g)
		?.map(digits => `+${digits}`) ?? handed.splice(0);
const linesOf = text =>
	text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean);

// Whether the text is a number or range to which no digit can be added
function isComplete(line) {
	const { text, country } = spellingOf(line.split('..').at(-1));
	const digits = digitsOf(text).replace(/^0+/, '');
	const hasCode = /^(\+|00)/.test(text) || text.startsWith(country);
	const number = `+${hasCode ? '' : country}${digits}`;
	return isBlock(text) || lengths(number).every(length => length === number.length - 1);
}

function unlessOutage(problem) {
	if (problem instanceof api.Outage) throw problem;
}

// A number and its secret. The number ends where it is whole, or else before the last word.
function split(line) {
	for (const { index, 0: gap } of line.matchAll(/[\s,;]+|$/g))
		if (/[\t,;]/.test(gap) || isComplete(line.slice(0, index)))
			return { text: line.slice(0, index), secret: line.slice(index + gap.length) };
	const [, text = line, secret = ''] = /^(.*\S)\s+(\S{6,})$/.exec(line) ?? [];
	return { text, secret };
}

// An item for each number or block of a line. port() reports what cannot be read.
async function itemsOf(line) {
	const { text, secret } = split(line.replace(/(?<=\d) *\.\. *(?=[+(\d])/, '..'));
	const parts = text.includes('..') && (await parseRange(text).catch(unlessOutage));
	return (parts || [text]).map(text => ({ text, secret }));
}

// Read lines, a few at a time, and join the lists that result.
async function readLines(lines, read) {
	const all = [];
	for (let at = 0; at < lines.length; at += 6)
		all.push(...(await Promise.all(lines.slice(at, at + 6).map(read))));
	return all.flat();
}

const CODE_MIN = 16; // characters; a PIN may have as many

// The ways to read a secret, as members of a port order. The registry's codes have 20 capitals and
// digits; people write them in groups and in small letters. A stale list of codes must not count
// as many wrong PINs.
function proofsOf(secret) {
	const code = secret.replaceAll('-', '').toUpperCase();
	const isCode = /^[0-9A-Z]{20}$/.test(code);
	return [
		isCode && code !== secret && { code },
		secret.length >= CODE_MIN && { code: secret },
		!/^([0-9A-Z]-?){20}$/.test(secret) && { pin: secret },
	].filter(Boolean);
}

// Port a number to this carrier. One that is ours already counts as done, so a list can be sent
// again; it gets the values only if it has no route.
async function port(item, set) {
	const number = (item.number = await parseNumberOrBlock(item.text));
	const { status, carrier, uri, properties } = await api.getNumber(number);
	const hadRoute = carrier?.ocn === me.ocn && !!(uri ?? properties.route);
	item.wasOurs = carrier?.ocn === me.ocn;
	item.hasRoute = hadRoute || !!set.properties;
	if (item.wasOurs)
		return !hadRoute && set.properties && api.change('PATCH', `numbers/${number}`, set);
	if (!carrier && status !== 'aging')
		throw new Problem('No carrier holds this number. Check its digits.');
	if (!item.secret) throw new Problem('Write the PIN or port code after the number.');
	const proofs = proofsOf(item.secret.replace(/\s/g, ''));
	for (const proof of proofs)
		try {
			return await api.change('POST', 'ports', { numbers: [number], ...proof, set });
		} catch (problem) {
			if (problem.code !== 'pin-wrong') throw problem;
		}
	throw new Problem(
		proofs[0].pin
			? 'The PIN is wrong, or the number has none. After 5 wrong ones you have to wait.'
			: 'The code is wrong, used, replaced, expired, or for another carrier.',
	);
}

// Both pages keep their lists and results while one looks at other pages.
const kept = {};

export function portIn(query) {
	const numbers = given(query);
	if (kept.in && !numbers.length) return kept.in;
	let ported = [];
	let isWarned = false;

	function readValues() {
		const pairs = ['route', 'lrn']
			.map(name => [name, form.elements[name].value.trim()])
			.filter(pair => pair[1]);
		if (!pairs.length && !isWarned) {
			isWarned = true;
			throw new Problem(
				'Without a route, calls to these numbers fail. Write one, or port again without.',
				'route',
			);
		}
		return patchOf(Object.fromEntries(pairs));
	}

	async function run(items) {
		const values = readValues();
		const one = ([item]) => port(item, values);
		// One number a request: in a list that is halved, a wrong PIN would count many times.
		const { done, failed } = await inBatches('Porting in', items, one, { size: 1, lanes: 6 });
		ported = ported.concat(done);
		const cells = ({ number, wasOurs, hasRoute }) => [
			tel(number),
			[
				numberLink(number, wasOurs ? 'Was yours already' : 'Yours'),
				!hasRoute && wrong(' Calls fail until you set a route.'),
			],
		];
		present(
			place,
			`${figure(ported.length)} ported, ${figure(failed.length)} not`,
			html`${failed.length > 0 && retry(failed)}
				<div class=${failed.length > 0 && 'more'}>
					${ported.length > 0 && table('Ported', ['Number', 'Result'], ported, cells)}
				</div>`,
		);
	}

	function retry(failed) {
		const cells = item => [
			item.number ? tel(item.number) : html`<bdi>${item.text}</bdi>`,
			wrong(item.why),
			html`<input name="secret" value=${item.secret} autocomplete="off"
				aria-label=${`PIN or code of ${item.text}`}
				@input=${({ target }) => (item.secret = target.value.trim())}>`,
		];
		return html`<form @submit=${submitting(() => run(failed))}>
			${table('Not ported', ['Number', 'Reason', 'PIN or code'], failed, cells)}${general()}
			<p class="buttons"><button data-write="all">
				Try ${failed.length === 1 ? 'it' : `these ${figure(failed.length)}`} again
			</button></p>
		</form>`;
	}

	const send = submitting(async ({ lines }) => {
		const items = await readLines([...new Set(linesOf(lines))].filter(digitsOf), itemsOf);
		if (!items.length)
			throw new Problem('Write at least one number with its PIN or port code.', 'lines');
		ported = [];
		return run(items);
	});
	const fields = [
		{
			label: 'Numbers',
			name: 'lines',
			area: 7,
			'data-find': true,
			spellcheck: 'false',
			value: numbers.map(n => `${written(n)} `).join('\n'),
			hint: 'One number or range a line, then its PIN or code. You can paste two columns of a spreadsheet.',
		},
		{
			label: 'Route',
			name: 'route',
			spellcheck: 'false',
			hint: 'A port removes the route of the old carrier. Example: sip:{number}@pbx.example',
		},
		{ label: 'Routing number', name: 'lrn', hint: 'LRN: with + and country code, or national' },
	];
	const page = html`<div><h1>Port in</h1>
		<p>Port numbers from other carriers to yours. Their subscribers give you a PIN or a port code.</p>
		<div class="beside">
			<form class="port" @submit=${send}>
				${fields.map(field)}${general()}
				<p class="buttons"><button class="main" data-write="all">Port in</button></p>
				<p class="hint">You can send a list again: numbers that are yours keep
					their route.</p>
			</form>
			<div id="result"></div>
		</div>
	</div>`.firstElementChild;
	const [form, place] = [$('form', page), $('#result', page)];
	return (kept.in = page);
}

// One code covers all the numbers of a batch.
async function createCode(items, ocn, locked) {
	const numbers = items.map(item => item.number);
	if (numbers.some(number => locked.has(number)))
		throw new Problem('It is locked. If the subscriber agrees, create the code on its page.');
	const made = await api
		.change('POST', 'port-codes', { numbers, for: ocn })
		.catch(async problem => {
			const { carrier } =
				problem.status === 403 && items.length === 1 ? await api.getNumber(numbers[0]) : {};
			if (!carrier || carrier.ocn === me.ocn) throw problem;
			throw new Problem(`${carrierName(carrier.ocn)} holds this number.`);
		});
	for (const item of items) Object.assign(item, made);
}

export async function portOut(query) {
	const numbers = given(query);
	if (kept.out && !numbers.length) return kept.out;
	await readCarriers();
	const read = line =>
		parseRange(line).catch(problem => {
			throw new Problem(`${line}: ${problem.message}`, 'lines');
		});
	const make = submitting(async ({ lines, carrier }) => {
		const all = new Set(await readLines(linesOf(lines.replace(/[,;]/g, '\n')), read));
		if (!all.size) throw new Problem('Write at least one number.', 'lines');
		const ocn = chosenCarrier(carrier, me.ocn);
		const locked = new Set(
			(await api.getAll('numbers', { only: 'locked' })).map(one => one.number),
		);
		const items = [...all].map(number => ({ number }));
		const { done, failed } = await inBatches('Creating codes', items, some =>
			createCode(some, ocn, locked),
		);
		present(
			place,
			html`${who(ocn)} can port ${count(done.length, 'number')}`,
			html`${done.length > 0 && codes(done)}
				<div class="more">${failures('These got no code', failed)}</div>`,
		);
	});
	const lines = field({
		label: 'Numbers',
		name: 'lines',
		area: 5,
		'data-find': true,
		hint: 'One number a line, or a range: FIRST..LAST',
		value: numbers.map(written).join('\n'),
	});
	const page = html`<div><h1>Port out</h1>
		<p>Create codes with which another carrier ports numbers from yours.</p>
		<div class="beside">
			<form class="port" @submit=${make}>
				${lines}${carrierField('New carrier', me.ocn)}${general()}
				<p class="buttons"><button class="main" data-write="all">Create codes</button></p>
				<p class="hint">A number has one code: a new one replaces an earlier one. You can
					revoke a code in the history of its number.</p>
			</form>
			<div id="result"></div>
		</div>
	</div>`.firstElementChild;
	const place = $('#result', page);
	return (kept.out = page);
}

function codes(items) {
	const cells = ({ number, code }) => [tel(number), html`<code>${grouped(code)}</code>`];
	const all = () => copy(items.map(({ number, code }) => `${number}\t${code}`).join('\n'));
	const save = () =>
		saveFile('port-codes.csv', items.map(({ number, code }) => `${number},${code}\n`).join(''));
	return html`<p>Give them to the other carrier. A number stays yours until that carrier ports it
			in. A code works once for each of its numbers, until ${day(items[0].expires)}. Reloading
			this page clears them.</p>
		${table('Port codes', ['Number', 'Code'], items, cells)}
		<p class="buttons">
			<button @click=${all}>Copy all</button>
			<button @click=${save}>Save as a file</button>
			<button @click=${() => print()}>Print</button>
		</p>`;
}
