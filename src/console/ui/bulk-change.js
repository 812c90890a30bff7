// A change of many numbers is an import that the console writes. Its dry run gives the old and new
// values, which a dialog shows first. An import has no plan id, so Apply repeats the dry run.
// An import has no conditions either, so numbers that must match some are changed by patches.
//
// An *edit* is { row, values }: a Number or an entry, and the texts of the fields that change. An
// empty text clears its field. `typed` may have the same texts without their ranks (routes.js), and
// `subscriber` the answer to the registrar's question about the name (subscriber-change.js).
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { $, formError, html, openDialog, submitting, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { patchOf } from '../model/fields.js';
import { ROUTE_FIELDS, withRoutes } from '../model/routes.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches } from './batch.js';
import { failures, paragraphs } from './components.js';
import { grouped, planCells, runImport } from './preview.js';
import { CHANGED_MEANWHILE, sendGuarded } from './selection.js';
import { askSameSubscriber, isSubscriberQuestion, textsFor } from './subscriber-change.js';

// The registrar lists every line of a file of this size, even if all have the same error.
const PART_ROWS = 1000;

const numberOf = ({ row }) => row.route_prefix ?? row.number;

function cellOf(value) {
	if (value === undefined) return '';
	const text = Array.isArray(value) ? JSON.stringify(value) : (value ?? '-');
	return `"${text.replaceAll('"', '""')}"`;
}

// The cells of a CSV file, with its heading. The edits are all of numbers, or all of entries.
function cellsOf(edits) {
	const keys = edits[0].row.route_prefix ? ['route_prefix', 'ocn'] : ['number'];
	const names = [...new Set(edits.flatMap(edit => Object.keys(edit.values)))];
	const rows = edits.map(({ row, values }) => {
		const patch = patchOf(values);
		return [...keys.map(key => row[key]), ...names.map(name => cellOf(patch[name]))];
	});
	return [[...keys, ...names], ...rows];
}

// The name of the column at the position of an error
function columnAt(cells, { line, column }) {
	let end = 0;
	return cells[0][cells[line - 1]?.findIndex(cell => column <= (end += [...cell].length + 1))];
}

// Entries need a file of their own, and so does each answer. A part keeps its Blob, so a repeat has
// the same Idempotency-Key.
function partsOf(edits) {
	const parts = [];
	const kindOf = edit => edit.subscriber ?? 'route_prefix' in edit.row;
	for (const group of Map.groupBy(edits, kindOf).values())
		for (let at = 0; at < group.length; at += PART_ROWS) {
			const some = group.slice(at, at + PART_ROWS);
			const cells = cellsOf(some);
			const csv = new Blob(
				cells.map(row => `${row.join()}\n`),
				{ type: 'text/csv' },
			);
			const options = { subscriber: some[0].subscriber };
			parts.push({ edits: some, count: some.length, cells, csv, options, isPart: true });
		}
	return parts;
}

// Import edits, or make a dry run. Each line of the result has its `edit`.
async function run(title, edits, isDryRun) {
	const action = api.newToken();
	const { done, failed, isComplete } = await inBatches(
		title,
		partsOf(edits),
		async ([part]) => Object.assign(part, await runImport({ ...part, action }, isDryRun)),
		{ size: 1, lanes: 1 },
	);
	const linesOf = group =>
		done.flatMap(({ lines, edits, cells }) =>
			lines[group].map(line => ({
				...line,
				edit: edits[line.line - 2],
				field: columnAt(cells, line),
			})),
		);
	const refusal = ({ edit, number = edit && numberOf(edit), detail, field }) => ({
		number,
		field,
		why: api.sentence(detail, number, field),
	});
	// Only edits that change something are applied. An import that resumes after an outage finds
	// its earlier rows unchanged, and has the same action id.
	const countOf = ({ changed, added, unchanged }) => changed + added + unchanged;
	const results = done.map(part => part.result).filter(countOf);
	return {
		action,
		isComplete,
		changed: linesOf('changed'),
		questions: linesOf('refused').filter(isSubscriberQuestion),
		failed: [
			...['refused', 'held'].flatMap(linesOf).map(refusal),
			// If the import would add a number, that number was released meanwhile.
			...linesOf('added').map(({ number }) => ({
				number,
				why: t('It is no longer in use.'),
			})),
			...failed.flatMap(({ edits, why }) =>
				edits.map(edit => ({ number: numberOf(edit), why })),
			),
		],
		// The clerk has never seen the file, so its line numbers would mean nothing.
		notes: warningsOf({ warnings: linesOf('warning').map(({ line, ...warning }) => warning) }),
		n: results.reduce((n, result) => n + countOf(result), 0),
		ids: results.map(result => result.action_id),
	};
}

// Make a dry run of edits that change names, and put the registrar's questions to the clerk. Returns
// the edits, with the answer in those that need it; nothing if the clerk cancels.
export async function withSubscriberAnswers(edits, typed) {
	const { isComplete, questions } = await run(t('Checking'), edits, true);
	if (!isComplete) return;
	if (!questions.length) return edits;
	const asked = questions.map(line => ({ ...line, row: line.edit.row }));
	const choice = await askSameSubscriber(asked, typed);
	if (!choice) return;
	const questioned = new Set(questions.map(line => line.edit));
	function answered(edit) {
		const values = textsFor(edit.row, edit.typed, choice);
		return { ...edit, values, subscriber: choice.subscriber };
	}
	return edits.map(edit => (questioned.has(edit) ? answered(edit) : edit));
}

// Apply edits to the numbers that still match their conditions, which `guard` gives for a row. The
// outcome is like that of `run`.
async function runGuarded(title, edits, guard) {
	const action = api.newToken();
	const items = edits.map(({ row, values, subscriber }) => ({
		number: row.number,
		body: { where: guard(row), ...patchOf(values) },
		query: { subscriber },
	}));
	function send(some) {
		const [{ body, query }] = some;
		const numbers = some.map(item => item.number);
		return sendGuarded('PATCH', 'numbers', { numbers, ...body }, { query, action });
	}
	const keyOf = item => JSON.stringify([item.body, item.query]);
	const { done, answers, ...rest } = await inBatches(title, items, send, { lanes: 1, keyOf });
	const ids = answers.map(answer => answer.action_id);
	return { ...rest, action, ids, n: done.length, notes: warningsOf(...answers) };
}

// The registrar names imported routes by their records. Name them as the form does.
function byRole({ route, backup_route, naptr, ...others }, row, typed) {
	const texts = { ...(typed.route === '' && { backup_route: '' }), ...typed };
	const names = ROUTE_FIELDS.filter(name => name in texts && texts[name] !== (row[name] ?? ''));
	const routes = names.map(name => [name, [row[name] ?? null, texts[name] || null]]);
	return { ...Object.fromEntries(routes), ...others };
}

// The registrar reports only stored values, so add the inherited ones as old values.
function withInherited({ number, changes: stored = {}, edit }) {
	const row = withRoutes(edit.row);
	const isHandOver = edit.subscriber === 'new'; // it also ends records that were not edited
	const hasRoles = row.ranked?.length && edit.typed && !isHandOver;
	const changes = hasRoles ? byRole(stored, row, edit.typed) : stored;
	const inherited = name => (row.inherited?.includes(name) ? row[name] : null);
	const pairs = Object.entries(changes).map(([name, [from, to]]) => [
		name,
		[from ?? inherited(name), to],
	]);
	// An inherited backup ends with the inherited route.
	if (changes.route && !changes.backup_route && inherited('backup_route'))
		pairs.push(['backup_route', [row.backup_route, null]]);
	// The changes do not include secrets.
	const detail = isHandOver && t('New subscriber, who gets no PIN or port code');
	return { number, code: 'changed', detail, stored, changes: Object.fromEntries(pairs) };
}

// Whether a line replaces another name than the page shows, so that the guard would refuse it
const hasStaleName = ({ changes, edit }) =>
	!!changes?.assignee && (changes.assignee[0] ?? '') !== (edit.row.assignee ?? '');

// Returns nothing if the user cancels or stops the check.
async function makePlan(prepared) {
	if (!prepared) return;
	const { edits, note, rest, more = [], leftOut = [] } = prepared;
	const { isComplete, notes, ...checked } = await run(t('Checking'), edits, true);
	if (!isComplete) return;
	const changed = checked.changed.filter(line => !hasStaleName(line));
	const stale = checked.changed
		.filter(hasStaleName)
		.map(({ number }) => ({ number, why: CHANGED_MEANWHILE }));
	const failed = [...checked.failed, ...stale, ...leftOut];
	const shown = { lines: changed.map(withInherited), more, failed, notes: [note, ...notes] };
	return { ...shown, rest, id: JSON.stringify(shown), edits: changed.map(line => line.edit) };
}

function previewOf({ lines, more, failed, notes, rest }) {
	const heads = [t('Number'), t('Change')];
	const cells = line => [line.label ?? planCells(line)[0], planCells(line)[1]];
	return html`${paragraphs(notes)}
		${table(t('Changes'), heads, [...more, ...grouped(lines)], cells, t('Nothing would change.'))}
		${failures(plural(failed.length, '{n} is left out', '{n} are left out'), failed)}${rest}`;
}

// Open the dialog of a bulk change.
// - `prepare` gets the values of the `fields`. It returns the `edits`, perhaps a `note`, and
//   perhaps `more` lines for the preview: { label, changes } each, or `grouped` lines of
//   numbers, which `finish` must apply. It returns nothing if the user cancels.
//   Its `rest` is shown below the preview, and so is what it has `leftOut`: { number, why } each.
//   With a `guard` (selection.js), only numbers that still match its conditions are changed.
// - `finish` gets the outcome { n, rows, ids, action, notes, failed, isComplete } and what was
//   prepared. What it returns takes the place of the preview.
export function askBulkChange(title, fields, prepare, finish) {
	const close = () => dialog.close();
	function show(next) {
		$('form', dialog).replaceWith(next);
		dialog.classList.toggle('wide', next !== form);
		$('[tabindex], input', next).focus();
	}
	const step = (body, buttons, act) =>
		html`<form novalidate @submit=${submitting(act)}>
		<div tabindex="-1">${body}</div>${formError()}<p class="buttons">${buttons}</p>
	</form>`.firstElementChild;

	async function apply(values, seen) {
		const prepared = await prepare(values);
		const plan = await makePlan(prepared);
		if (!plan || !dialog.open) return;
		if (plan.id !== seen.id)
			return offer(
				values,
				plan,
				t(
					'The plan has changed since the preview, and was not applied. This is the new one.',
				),
			);
		const outcome = await (prepared.guard
			? runGuarded(t('Changing'), plan.edits, prepared.guard)
			: run(t('Changing'), plan.edits, false));
		const left = new Set(outcome.failed.map(one => one.number));
		const rows = plan.edits.filter(edit => !left.has(numberOf(edit))).map(edit => edit.row);
		const rest = await finish(
			{ ...outcome, rows, failed: [...plan.failed, ...outcome.failed] },
			prepared,
		);
		if (rest) show(step(rest, html`<button class="main">${t('Done')}</button>`, close));
		else close();
	}

	function offer(values, plan, alert) {
		const n = plan.lines.length + plan.more.flatMap(line => line.alike ?? line).length;
		const buttons = html`<button class="main" data-write data-off=${!n}>
				${plural(n, 'Apply {n} change', 'Apply {n} changes')}</button>
			<button type="button" @click=${() => show(form)}>${t('Back')}</button>`;
		const body = html`${alert && html`<p class="wrong">${alert}</p>`}${previewOf(plan)}`;
		show(step(body, buttons, () => apply(values, plan)));
	}

	const check = submitting(async values => {
		const plan = await makePlan(await prepare(values));
		if (!plan) return;
		// A wrong value is refused once, not at every number.
		const [first] = plan.failed;
		if (!plan.lines.length && !plan.more.length && form.elements[first?.field])
			throw new Problem(first.why, first.field);
		offer(values, plan);
	});
	const form = html`<form novalidate @submit=${check}>
		${fields}${formError()}
		<p class="buttons"><button class="main">${t('Preview')}</button>
			<button type="button" @click=${close}>${t('Cancel')}</button></p>
	</form>`.firstElementChild;
	const dialog = openDialog(title, form);
	$('input', form)?.focus(); // otherwise a link in the text above would get the focus
}
