// Import of a CSV file: choose it, see what it would change, send. As in e164ctl, an empty cell
// leaves a value and "-" removes it.
import { plainCell, readCsv } from './csv.js';
import { $, count, field, figure, html, present, pressing, submitting, table } from './dom.js';
import * as holdings from './holdings.js';
import { attributesOf, claim } from './orders.js';
import { failures, who } from './parts.js';
import { goPort } from './ports.js';
import * as registry from './registry.js';
import { Refusal } from './registry.js';
import { callRule, routeOf, ruleOf } from './route.js';
import { inSteps } from './steps.js';
import { numberOrBlock, tel } from './tel.js';
import { KINDS, changesOf, isPrivate, readWhois, tryOut } from './values.js';

const COLUMNS = new Map(
	Object.entries({
		cnam: 'cnam',
		naptr_sip: 'route',
		lrn: 'lrn',
		otc: 'otc',
		assignee: 'subscriber',
		zip: 'zip',
		location: 'place',
	}),
);
const GROUPS = {
	new: 'New',
	changed: 'Changed',
	held: 'Held by others',
	refused: 'Refused',
	same: 'Same as now',
};

export function importFile() {
	const read = submitting(async ({ file }, form) => {
		if (!file.name) return;
		form.reset(); // so that the corrected file can be chosen again
		place.replaceChildren();
		await holdings.update();
		const { lines, ignored } = parse(readCsv(await file.arrayBuffer()));
		await validate(lines);
		present(
			place,
			`${file.name}: ${count(lines.length, 'line')}`,
			preview(place, lines, ignored),
		);
	});
	const hint =
		`The first line has the names of the columns: number, ${[...COLUMNS.keys()].join(', ')}. ` +
		'An empty cell leaves a value, and - removes it. Nothing is changed before you confirm.';
	const page = html`<h1>Import numbers</h1>
		<form @change=${read}>
			${field({ label: 'CSV file', name: 'file', type: 'file', accept: '.csv,.txt', hint })}
		</form>
		<div id="preview"></div>`;
	const place = $('#preview', page);
	return page;
}

// Make lines { at, text, n, wanted } of the cells. A line that is wrong by itself has `why`.
function parse(rows) {
	const top = rows.findIndex(cells => cells.length);
	const [first, ...rest] = rows.slice(top);
	const heads = first.map(head => head.toLowerCase());
	if (!heads.includes('number'))
		throw new Refusal('The first line of the file has no column “number”.');
	const seen = new Map();
	const lines = [];
	for (const [i, cells] of rest.entries()) {
		if (!cells.some(Boolean)) continue;
		const cell = head => cells[heads.indexOf(head)] ?? '';
		const line = { at: top + i + 2, text: plainCell(cell('number')), wanted: {} };
		lines.push(line);
		for (const [head, name] of COLUMNS)
			if (cell(head)) line.wanted[name] = cell(head) === '-' ? '' : plainCell(cell(head));
		try {
			line.n = holdings.rowOf(line.text)?.n ?? numberOrBlock(line.text);
			if (cells.slice(heads.length).some(Boolean))
				throw new Refusal('It has more cells than the first line.');
			if (cell('ocn') && cell('ocn') !== registry.me.ocn)
				throw new Refusal(`It names another carrier, ${cell('ocn')}.`);
			const twin = seen.get(line.n);
			if (twin) twin.why = line.why = `Lines ${twin.at} and ${line.at} have the same number.`;
			seen.set(line.n, line);
		} catch (refusal) {
			line.why = refusal.message;
		}
	}
	return {
		lines,
		ignored: heads.filter(
			head => head && !COLUMNS.has(head) && head !== 'number' && head !== 'ocn',
		),
	};
}

// Find the values of a line that differ from those that its number has now.
async function compare(line) {
	const { n, wanted } = line;
	const row = holdings.rowOf(n);
	if (!row?.ocn) return Object.assign(line, { kind: 'new', changed: wanted, values: {} });
	const names = Object.keys(wanted);
	const whois = names.some(name => isPrivate(name, n))
		? registry.fieldsOf(await readWhois(n))
		: {};
	Object.assign(line, { rules: row.rules, values: {}, changed: {} });
	for (const name of names) {
		const valueIn = source =>
			name === 'route'
				? routeOf(callRule(source?.rules), n)
				: (source?.[KINDS[name].attribute] ?? '');
		const now = valueIn(isPrivate(name, n) ? whois : row);
		const next =
			name === 'route' && wanted.route ? routeOf(ruleOf(wanted.route), n) : wanted[name];
		if (now === next || (!next && now === valueIn(row.block))) continue;
		[line.values[name], line.changed[name]] = [now, wanted[name]];
	}
	line.kind = Object.keys(line.changed).length ? 'changed' : 'same';
}

const isToDo = line => line.kind === 'new' || line.kind === 'changed';
const changesOfLine = line => [
	...(line.kind === 'new' ? [claim(line.n)] : []),
	...changesOf(line, line.changed),
];

// Give each line its kind. The registrar judges the changes without making them.
async function validate(lines) {
	await inSteps(
		'Checking the file',
		lines.filter(line => !line.why),
		async some => {
			for (const line of some) if (!line.kind) await compare(line);
			try {
				if (some.some(isToDo)) await tryOut(some.filter(isToDo).flatMap(changesOfLine));
			} catch (refusal) {
				if (some.length > 1 || !refusal.rcode) throw refusal;
				const { ocn } = await attributesOf(some[0].n);
				if (!ocn || ocn === registry.me.ocn) throw refusal;
				Object.assign(some[0], { kind: 'held', ocn });
			}
		},
	);
	for (const line of lines) if (line.why) line.kind = 'refused';
}

function describe({ kind, at, why, ocn, changed, values }) {
	if (kind === 'refused') return `Line ${at}: ${why}`;
	if (kind === 'held') return html`Held by ${who(ocn)}. Port it in with its PIN.`;
	return Object.entries(changed).map(
		([name, value]) => html`<div>${KINDS[name].label}:
			${kind === 'changed' && html`<del><bdi>${values[name] || 'none'}</bdi></del> →`}
			<ins><bdi>${value || 'none'}</bdi></ins></div>`,
	);
}

function preview(place, lines, ignored) {
	const of = kind => lines.filter(line => line.kind === kind);
	const toDo = lines.filter(isToDo);
	const held = of('held').map(line => line.n);
	function show(kind) {
		for (const button of $('.kinds', part).children) button.ariaPressed = button.value === kind;
		$('.shown', part).replaceChildren(
			table(
				GROUPS[kind],
				['Number', kind === 'refused' ? 'Reason' : 'What'],
				of(kind),
				line => [line.n ? tel(line.n) : html`<bdi>${line.text}</bdi>`, describe(line)],
				'The file has no such line.',
			),
		);
	}
	const port = () =>
		held.length > 0 &&
		html`<button @click=${() => goPort('in', held)}>
			Port in ${figure(held.length)} held by others</button>`;
	const send = pressing(async () => {
		const { done, failed } = await inSteps(
			'Importing',
			toDo,
			some => registry.send(some.flatMap(changesOfLine)),
			{ lanes: 1 },
		);
		present(
			place,
			`${count(done.length, 'number')} imported`,
			html`${failures('Not imported', failed)}
				<p class="buttons"><a class="button" href="#/numbers">Our numbers</a>${port()}</p>`,
		);
	});
	const group = ([kind, name]) => html`<button value=${kind} @click=${() => show(kind)}>
		${name} <b>${figure(of(kind).length)}</b></button>`;
	const part = html`<div>
		${ignored.length > 0 && html`<p>These columns are left out: ${ignored.join(', ')}.</p>`}
		<div class="kinds" role="group" aria-label="Show lines">
			${Object.entries(GROUPS).map(group)}</div>
		<div class="shown"></div>
		<p class="buttons">
			<button class="main" data-write data-off=${!toDo.length} @click=${send}>
				Import ${count(toDo.length, 'number')}</button>${port()}
		</p>
		<p class="hint">Refused lines are left out. Correct them in the file and import it again:
			lines that are the same change nothing.</p>
	</div>`.firstElementChild;
	show(Object.keys(GROUPS).find(kind => of(kind).length) ?? 'new');
	return part;
}
