// Port in with PINs or codes, and port out by giving codes.
import { writeCsv } from './csv.js';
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
import * as orders from './orders.js';
import { companyField, failures, numberLink, who } from './parts.js';
import * as registry from './registry.js';
import { Refusal } from './registry.js';
import { ruleOf } from './route.js';
import { inSteps } from './steps.js';
import { numberOrBlock, spell, tel } from './tel.js';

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

// A number and its secret, with blanks, a comma or a tab between them
function split(line) {
	const [, text = line, secret = ''] = /^([\d ()+.*-]{8,})[\s,;]+(\S{6,})$/.exec(line) ?? [];
	return { text, secret };
}

export function portIn(query) {
	let ported = [];

	async function run(items) {
		const route = form.elements.route.value.trim();
		if (route) ruleOf(route); // a wrong route is refused before any number moves
		// One number a message: in a list that is halved, a wrong PIN would count many times.
		const { done, failed } = await inSteps(
			'Porting in',
			items,
			([item]) => {
				item.n = numberOrBlock(item.text);
				return orders.port(item, route);
			},
			{ size: 1, lanes: 6 },
		);
		ported = ported.concat(done);
		const cells = ({ n }) => [tel(n), numberLink(n, route ? 'Yours' : 'Yours. Set its route')];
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
			value: given(query)
				.map(n => `${written(n)} `)
				.join('\n'),
			hint: 'One number a line, then its PIN or code. You can paste two columns of a spreadsheet.',
		},
		{
			label: 'Calls go to',
			name: 'route',
			spellcheck: 'false',
			hint:
				'A port ends the route of the old company. Set yours now, or later. ' +
				'Example: sip:{number}@pbx.example',
		},
	];
	const page = html`<h1>Port in</h1>
		<p>Move numbers of other companies to yours. Their users give you a PIN or a port code.</p>
		<div class="beside">
			<form class="port" @submit=${send}>
				${fields.map(field)}${general()}
				<p class="buttons"><button class="main" data-write="all">Port in</button></p>
				<p class="hint">You can send a list again: numbers that are yours stay as they are.</p>
			</form>
			<div id="result"></div>
		</div>`;
	const [form, place] = [$('form', page), $('#result', page)];
	return page;
}

export async function portOut(query) {
	await registry.readCompanies();
	function read(line) {
		try {
			return numberOrBlock(line);
		} catch (refusal) {
			throw new Refusal(`${line}: ${refusal.message}`, 'lines');
		}
	}
	const make = submitting(async ({ lines, ocn }) => {
		const numbers = new Set(linesOf(lines.replace(/[,;]/g, '\n')).map(read));
		if (!numbers.size) throw new Refusal('Write at least one number.', 'lines');
		orders.checkCompany(ocn);
		const items = [...numbers].map(n => ({ n, code: orders.newCode() }));
		const { done, failed } = await inSteps('Making codes', items, some =>
			registry.send(some.map(({ n, code }) => orders.codeChange(n, ocn, code))),
		);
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
		value: given(query).map(written).join('\n'),
	});
	const page = html`<h1>Port out</h1>
		<p>Make codes with which another company moves numbers from yours.</p>
		<div class="beside">
			<form class="port" @submit=${make}>
				${lines}${companyField('New company', registry.me.ocn)}${general()}
				<p class="buttons"><button class="main" data-write="all">Make codes</button></p>
			</form>
			<div id="result"></div>
		</div>`;
	const place = $('#result', page);
	return page;
}

function codes(items) {
	const cells = ({ n, code }) => [tel(n), html`<code>${code}</code>`];
	const all = () => copy(items.map(({ n, code }) => `+${n}\t${code}`).join('\n'));
	const save = () => saveFile('port-codes.csv', writeCsv(items.map(({ n, code }) => [n, code])));
	return html`<p>Give them to the other company. A number stays yours until that company ports it
			in. Each code works once, until ${orders.codesEnd()}. They are not shown again.</p>
		${table('Port codes', ['Number', 'Code'], items, cells)}
		<p class="buttons">
			<button @click=${all}>Copy all</button>
			<button @click=${save}>Save as a file</button>
			<button @click=${() => print()}>Print</button>
		</p>`;
}
