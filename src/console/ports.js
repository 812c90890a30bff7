// Port in with PINs or codes, and port out by giving codes.
import {
	$,
	copy,
	count,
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
import * as holdings from './holdings.js';
import * as orders from './orders.js';
import { chosenCarrier, carrierField, failures, grouped, numberLink, who } from './parts.js';
import * as registry from './registry.js';
import { Refusal } from './registry.js';
import { inSteps } from './steps.js';
import { digits, lengths, numberOrBlock, spell, tel } from './tel.js';
import { changesOf } from './values.js';

let handed = []; // numbers from another page: there may be too many for an address

// Go to Port in or Port out with these numbers.
export function goPort(direction, numbers) {
	handed = [...numbers];
	location.hash = `#/port-${direction}`;
}

const written = n => (registry.isBlock(n) ? `+${n}` : spell(n));
const given = query => query.get('n')?.match(/\d+\*?/g) ?? handed.splice(0);
const linesOf = text =>
	text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean);

// Whether the text is a number to which no digit can be added
function isFixedNumber(text) {
	const n = digits(text);
	return lengths(n).every(length => length === n.length);
}

// A number and its secret. The number ends where it is whole, or else before the last word.
function split(line) {
	for (const { index, 0: gap } of line.matchAll(/[\s,;]+|$/g))
		if (/[\t,;]/.test(gap) || isFixedNumber(line.slice(0, index)))
			return { text: line.slice(0, index), secret: line.slice(index + gap.length) };
	const [, text = line, secret = ''] = /^(.*\S)\s+(\S{6,})$/.exec(line) ?? [];
	return { text, secret };
}

// Both pages keep their lists and results while one looks at other pages.
const kept = {};

export function portIn(query) {
	const numbers = given(query);
	if (kept.in && !numbers.length) return kept.in;
	let ported = [];
	let isWarned = false;

	// Wrong values are refused before any number moves.
	function readValues() {
		const pairs = ['route', 'lrn']
			.map(name => [name, form.elements[name].value.trim()])
			.filter(pair => pair[1]);
		if (!pairs.length && !isWarned) {
			isWarned = true;
			throw new Refusal(
				'Without a route, calls to these numbers fail. Write one, or send again without.',
				'route',
			);
		}
		const values = Object.fromEntries(pairs);
		changesOf({ n: registry.apexDigits }, values);
		return values;
	}

	async function run(items) {
		const values = readValues();
		async function one([item]) {
			item.n = numberOrBlock(item.text);
			item.wasOurs = await orders.port(item, values);
			item.hasRoute = values.route || values.lrn || (await orders.hasRoute(item.n));
		}
		// One number a message: in a list that is halved, a wrong PIN would count many times.
		const { done, failed } = await inSteps('Porting in', items, one, { size: 1, lanes: 6 });
		ported = ported.concat(done);
		const cells = ({ n, wasOurs, hasRoute }) => [
			tel(n),
			[
				numberLink(n, wasOurs ? 'Was yours already' : 'Yours'),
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
			item.n ? tel(item.n) : html`<bdi>${item.text}</bdi>`,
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

	const send = submitting(({ lines }) => {
		const items = [...new Set(linesOf(lines))].filter(line => /\d/.test(line)).map(split);
		if (!items.length)
			throw new Refusal('Write at least one number with its PIN or port code.', 'lines');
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
			hint: 'One number a line, then its PIN or code. You can paste two columns of a spreadsheet.',
		},
		{
			label: 'Calls go to',
			name: 'route',
			spellcheck: 'false',
			hint:
				'A port ends the route of the old carrier. ' + 'Example: sip:{number}@pbx.example',
		},
		{ label: 'Routing number', name: 'lrn', type: 'tel', hint: 'LRN, if you use one' },
	];
	const page = html`<div><h1>Port in</h1>
		<p>Move numbers of other carriers to yours. Their users give you a PIN or a port code.</p>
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

const made = {}; // codes by number and carrier: a list that is sent again keeps them

async function setCodes(items, ocn) {
	if (items.some(({ n }) => holdings.rowOf(n)?.isLocked))
		throw new Refusal('Its user has locked it. If the user agrees, make the code on its page.');
	try {
		await registry.send(items.map(({ n, code }) => orders.codeChange(n, ocn, code)));
	} catch (refusal) {
		const holder =
			items.length === 1 && refusal.rcode && (await orders.attributesOf(items[0].n)).ocn;
		if (!holder || holder === registry.me.ocn) throw refusal;
		throw new Refusal(`${registry.nameOfCarrier(holder)} has this number.`);
	}
}

export async function portOut(query) {
	const numbers = given(query);
	if (kept.out && !numbers.length) return kept.out;
	await registry.readCarriers();
	function read(line) {
		try {
			return numberOrBlock(line);
		} catch (refusal) {
			throw new Refusal(`${line}: ${refusal.message}`, 'lines');
		}
	}
	const make = submitting(async ({ lines, carrier }) => {
		const all = new Set(linesOf(lines.replace(/[,;]/g, '\n')).map(read));
		if (!all.size) throw new Refusal('Write at least one number.', 'lines');
		const ocn = chosenCarrier(carrier, registry.me.ocn);
		await holdings.update();
		const items = [...all].map(n => ({ n, code: (made[`${n} ${ocn}`] ??= orders.newCode()) }));
		const { done, failed } = await inSteps('Making codes', items, some => setCodes(some, ocn));
		present(
			place,
			html`${count(done.length, 'code')} for ${who(ocn)}`,
			html`${done.length > 0 && codes(done)}
				<div class="more">${failures('These got no code', failed)}</div>`,
		);
	});
	const lines = field({
		label: 'Numbers',
		name: 'lines',
		area: 5,
		'data-find': true,
		hint: 'One number a line',
		value: numbers.map(written).join('\n'),
	});
	const page = html`<div><h1>Port out</h1>
		<p>Make codes with which another carrier moves numbers from yours.</p>
		<div class="beside">
			<form class="port" @submit=${make}>
				${lines}${carrierField('New carrier', registry.me.ocn)}${general()}
				<p class="buttons"><button class="main" data-write="all">Make codes</button></p>
				<p class="hint">A number has one code: a new one voids an earlier one. You can
					withdraw a code in the history of its number.</p>
			</form>
			<div id="result"></div>
		</div>
	</div>`.firstElementChild;
	const place = $('#result', page);
	return (kept.out = page);
}

function codes(items) {
	const cells = ({ n, code }) => [tel(n), html`<code>${grouped(code)}</code>`];
	const all = () => copy(items.map(({ n, code }) => `+${n}\t${code}`).join('\n'));
	const save = () =>
		saveFile('port-codes.csv', items.map(({ n, code }) => `+${n},${code}\n`).join(''));
	return html`<p>Give them to the other carrier. A number stays yours until that carrier ports it
			in. Each code works once, until ${orders.codesEnd()}. They are gone from this page when
			you sign out.</p>
		${table('Port codes', ['Number', 'Code'], items, cells)}
		<p class="buttons">
			<button @click=${all}>Copy all</button>
			<button @click=${save}>Save as a file</button>
			<button @click=${() => print()}>Print</button>
		</p>`;
}
