// Runs an import, and shows what its dry run reports: for a file, and for a bulk change.
import * as api from '../base/api.js';
import { figure, html, table, toast } from '../base/dom.js';
import { t } from '../base/text.js';
import { editInWords, editsOf, labelOf } from '../model/events.js';
import { textOf } from '../model/fields.js';
import { isBlock, tel } from '../model/number-format.js';
import { carrierName, nameAndOcn } from '../model/session.js';
import { summarize } from '../model/warnings.js';
import { paragraphs } from './components.js';

const GROUP_LINES = 5; // lines shown before "Show more"

// A preview opens on the first group that has lines, so what can do harm comes before what is new.
export const GROUPS = {
	refused: t('Refused'),
	held: t('Held by others'),
	removed: t('Removed'),
	ported: t('New holder'),
	relabeled: t('Relabeled'),
	changed: t('Changed'),
	added: t('New'),
	kept: t('Kept as they are'),
	unlisted: t('Ported, but in no list'),
};

// The names of the options that the registrar may advise, by their parameters
export const OPTION_NAMES = {
	force: t('Override refusals'),
	take_over: t('Take over'),
	subscriber: t('Changed names'),
};

// The parameters that the page of every import has a field for
const OFFERED = ['take_over', 'subscriber', 'charset', 'dates', 'country'];

const CARRIER_LABELS = { ocn: t('Carrier'), origin: t('Original carrier') };

// The old and new values in an event, or in a line of an import's preview
export const editList = (event, showsOld = true) =>
	editsOf(event).map(([name, from, to]) => {
		const words = editInWords(name, to);
		if (words) return html`<div>${words}</div>`;
		const label = { ...CARRIER_LABELS, reserved: t('Reserved') }[name] ?? labelOf(name);
		const shown = value =>
			html`<bdi>${(name in CARRIER_LABELS ? carrierName(value) : textOf(value)) || t('(empty)')}</bdi>`;
		return html`<div>${label}: ${showsOld && html`<del>${shown(from)}</del> →`}
			<ins>${shown(to)}</ins></div>`;
	});

// A sync or sheet is all or nothing: with skipped rows the registry would not match the file.
export const isWhole = ({ sync, sheet }) => !!sync || sheet;

// Import, or make a dry run. Returns the result, and the reported lines by group. `ranges` are the
// lines that were refused because they need the option `assignments`. `unconfirmed` is the
// registrar's reason why the plan needs a confirmation. If the file `isPart` of the work, the
// caller shows the progress.
export async function runImport({ csv, options, isPart, action }, isDryRun, consent) {
	const lines = Object.fromEntries([...Object.keys(GROUPS), 'warning'].map(group => [group, []]));
	const ranges = [];
	const heldGroups = new Set(); // the line that sums up a group's unlisted errors has another code
	let unconfirmed;
	const query = { ...options, ...consent, keep_going: !isWhole(options), dry_run: isDryRun };
	const offered = [options.sheet ? 'ocn' : 'force', ...OFFERED];
	function onLine(line) {
		const { type, code, done, total, group } = line;
		if (code === 'not-holder' && group !== undefined) heldGroups.add(group);
		const isHeld = code === 'not-holder' || (line.omitted && heldGroups.has(group));
		if (line.advice?.parameter === 'assignments') ranges.push(line);
		if (!offered.includes(line.advice?.parameter)) delete line.advice;
		if (type === 'progress' && !isPart)
			toast(t('{done} of {total} …', { done: figure(done), total: figure(total) }));
		else if (type === 'error' && code === 'unconfirmed') unconfirmed = line.detail;
		else if (type === 'error') lines[isHeld ? 'held' : 'refused'].push(line);
		else lines[type === 'difference' ? code : type]?.push(line);
	}
	const result = await api.stream('imports', csv, query, onLine, action).finally(() => toast(''));
	lines.refused.sort((a, b) => a.line - b.line);
	return { result, lines, ranges, unconfirmed };
}

function problemOf({ line, number, detail, advice }) {
	const name = OPTION_NAMES[advice?.parameter];
	const option = name
		? t('To {purpose}, use the option above: “{name}”.', { ...advice, name })
		: advice && t('To {purpose}, use the option above.', advice);
	const problem = [api.sentence(detail, line && number), option].filter(Boolean).join(' ');
	return line ? t('Line {line}: {problem}', { line, problem }) : problem;
}

export function warnings({ warning_counts: counts, new_carriers: added }, lines) {
	const names = added.map(nameAndOcn).join(', ');
	// The list of the new carriers says what this warning would.
	const { 'carrier-created': _, ...totals } = counts ?? {};
	const others = lines.warning.filter(({ code }) => code !== 'carrier-created');
	return html`${names && html`<p>${t('New carriers: {names}', { names })}</p>`}
		${paragraphs(summarize(others, totals))}`;
}

// Say who loses a number or block, and who gets it. A carrier's own lines name no carrier.
function describeRemoval({ number, changes }) {
	const [from, to] = changes?.ocn?.map(ocn => ocn && carrierName(ocn)) ?? [];
	if (!from) return t('Release or removal');
	if (to) return t('Goes from {from} to {to}', { from, to });
	return isBlock(number)
		? t('Withdrawn from {from}', { from })
		: t('No longer held by {from}', { from });
}

function describe(line) {
	if (line.code === 'removed') return describeRemoval(line);
	const { 'aging-until': aging, ...changes } = line.changes ?? {};
	if (aging && !aging[1]) {
		const note = t(
			'Its aging ends early. It starts empty, but may get the last subscriber’s calls.',
		);
		return html`<div class="wrong">${note}</div>${editList({ ...line, changes }, false)}`;
	}
	const edits = editList(line, line.code !== 'added');
	return edits.length ? edits : problemOf(line);
}

// A line of a sheet's plan. It has no text where its code and values say it all.
function describePlanned(line) {
	const { detail, loses, objection } = line;
	const edits = editList(line, line.code !== 'added');
	const text = detail ? problemOf({ ...line, line: 0 }) : !edits.length && GROUPS[line.code];
	return html`${text && html`<div>${text}</div>`}${edits}
		${loses && html`<div class="wrong">${t('Loses: {data}', { data: loses.join(', ') })}</div>`}
		${objection && html`<div class="wrong">${api.sentence(objection)}</div>`}`;
}

function whereOf({ number, count, line }) {
	const many = isBlock(number ?? '')
		? t('{n} blocks', { n: figure(count) })
		: t('{n} numbers', { n: figure(count) });
	const notes = [count && many, line && t('line {line}', { line })].filter(Boolean);
	return html`<div>${number && tel(number)}<div class="hint">${notes.join(', ')}</div></div>`;
}

// Group the lines that make the same change. Small groups come first, so an odd change stands out.
export function grouped(lines) {
	const keyOf = line => JSON.stringify([line.detail, line.changes, line.loses, line.objection]);
	return [...Map.groupBy(lines, keyOf).values()]
		.sort((a, b) => api.totalOf(a) - api.totalOf(b))
		.map(alike => ({ ...alike[0], alike }));
}

// The numbers of a group, a page at a time
function pagedNumbers(alike) {
	const shown = html`<div>${alike.slice(0, GROUP_LINES).map(whereOf)}</div>`.firstElementChild;
	function more({ target }) {
		const n = shown.children.length;
		shown.append(...alike.slice(n, n * GROUP_LINES).map(whereOf));
		target.hidden = shown.children.length === alike.length;
	}
	return html`<div>${shown}
		<button type="button" data-more hidden=${alike.length <= GROUP_LINES} @click=${more}>
			${t('Show more of {total}', { total: figure(api.totalOf(alike)) })}</button></div>`;
}

// The lines of a plan, which may be `grouped`
export const planCells = line => [
	pagedNumbers(line.alike ?? [line]),
	html`<div>${describePlanned(line)}</div>`,
];

export const lineTable = (job, caption, lines, none) =>
	table(
		caption,
		[t('Number'), t('Details')],
		lines,
		line =>
			job.options.sheet && line.type === 'difference'
				? planCells(line)
				: [line.number && tel(line.number), describe(line)],
		none,
	);
