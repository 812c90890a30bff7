// Import a CSV file: choose it, preview what it would change, confirm. The registrar reads and
// checks the file; the preview is its dry run.
import * as api from './api.js';
import { $, count, field, figure, html, present, pressing, say, submitting, table } from './dom.js';
import { editsOf, labelOf } from './events.js';
import { textOf } from './fields.js';
import { tel } from './number-format.js';
import { goPort } from './page-ports.js';

const GROUPS = {
	added: 'New',
	changed: 'Changed',
	removed: 'Released',
	held: 'Held by others',
	refused: 'Refused',
};

export function importFile() {
	const check = submitting(async ({ file }, form) => {
		if (!file.name) return;
		form.reset(); // so that the corrected file can be chosen again
		place.replaceChildren();
		const csv = await readFile(file);
		present(place, file.name, preview(place, csv, await run(csv, true)));
	});
	const hint =
		'The first line names the columns, as in an export: number, route, lrn, cnam, assignee and ' +
		'so on. Put # before the name of a column to ignore it. An empty cell leaves a value, and - ' +
		'removes it. The word delete in a column named action releases the number. Nothing is ' +
		'changed before you confirm.';
	const page = html`<h1>Import numbers</h1>
		<form @change=${check}>
			${field({ label: 'CSV file', name: 'file', type: 'file', accept: '.csv,.txt', hint })}
		</form>
		<div id="preview"></div>`;
	const place = $('#preview', page);
	return page;
}

// A copy of the file, so that what is imported is what was previewed. Excel may write UTF-16, which
// the registrar does not read.
async function readFile(file) {
	const bytes = await file.arrayBuffer();
	const wide = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[
		new Uint8Array(bytes.slice(0, 2))
	];
	return new Blob([wide ? new TextDecoder(wide).decode(bytes) : bytes], { type: 'text/csv' });
}

// Import, or make a dry run. Returns the result, and the reported lines by group.
async function run(csv, isDryRun) {
	const lines = { added: [], changed: [], removed: [], held: [], refused: [], warning: [] };
	const query = { keep_going: true, dry_run: isDryRun };
	const result = await api
		.stream('imports', csv, query, line => {
			const { type, code, done, total } = line;
			if (type === 'progress') say(`${figure(done)} of ${count(total, 'number')} …`);
			else if (type === 'error') lines[code === 'not-holder' ? 'held' : 'refused'].push(line);
			else lines[type === 'difference' ? code : type]?.push(line);
		})
		.finally(() => say(''));
	lines.refused.sort((a, b) => a.line - b.line);
	return { result, lines };
}

const problemOf = ({ line, detail }) => (line ? `Line ${line}: ` : '') + api.sentence(detail);

function describe(line) {
	if (line.type !== 'difference') return problemOf(line);
	if (line.code === 'removed') return 'Will be released.';
	return editsOf(line).map(
		([name, from, to]) => html`<div>${labelOf(name)}:
			${line.code === 'changed' && html`<del><bdi>${textOf(from) || 'none'}</bdi></del> →`}
			<ins><bdi>${textOf(to) || 'none'}</bdi></ins></div>`,
	);
}

const lineTable = (caption, lines, none) =>
	table(
		caption,
		['Number', 'Details'],
		lines,
		line => [line.number && tel(line.number), describe(line)],
		none,
	);

function preview(place, csv, { result, lines }) {
	const held = lines.held.map(line => line.number);
	// The registrar counts all lines, but lists only the first thousands.
	const counts = { ...result, held: held.length, refused: result.refused - held.length };
	const groups = Object.entries(GROUPS).filter(([group]) => group !== 'removed' || result.removed);
	const releases = result.removed > 0 ? ` and release ${figure(result.removed)}` : '';
	const toDo = result.added + result.changed;
	function show(group) {
		for (const button of $('.kinds', part).children)
			button.ariaPressed = button.value === group;
		$('.shown', part).replaceChildren(
			lineTable(GROUPS[group], lines[group], 'The file has no such line.'),
		);
	}
	const portButton = () =>
		held.length > 0 &&
		html`<button @click=${() => goPort('in', held)}>
			Port in ${figure(held.length)} held by others</button>`;
	const confirm = pressing(async () => {
		const { result, lines } = await run(csv, false);
		const failed = [...lines.refused, ...lines.held];
		present(
			place,
			`${count(result.added + result.changed, 'number')} imported` +
				(result.removed > 0 ? `, ${figure(result.removed)} released` : ''),
			html`${failed.length > 0 && [html`<p><strong>Not imported</strong></p>`, lineTable('Not imported', failed)]}
				<p class="buttons">
					<a class="button" href="#/numbers">Our numbers</a>${portButton()}</p>`,
		);
	});
	const groupButton = ([group, name]) => html`<button value=${group} @click=${() => show(group)}>
		${name} <b>${figure(counts[group])}</b></button>`;
	const part = html`<div>
		${lines.warning.slice(0, 10).map(line => html`<p>${problemOf(line)}</p>`)}
		<p>${count(result.unchanged, 'number is', 'numbers are')} unchanged.</p>
		<div class="kinds" role="group" aria-label="Show lines">
			${groups.map(groupButton)}</div>
		<div class="shown"></div>
		<p class="buttons">
			<button class="main" data-write data-off=${!toDo && !releases} @click=${confirm}>
				Import ${count(toDo, 'number')}${releases}</button>${portButton()}
		</p>
		<p class="hint">Refused lines are skipped. Correct them in the file and import it again:
			unchanged lines do nothing.</p>
	</div>`.firstElementChild;
	show(Object.keys(GROUPS).find(group => counts[group]) ?? 'added');
	return part;
}
