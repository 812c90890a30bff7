// "A list" on the page Add: gives a pasted list of numbers and ranges to one subscriber. A check
// with dry runs comes first. The registrar refuses a number that is in use, so none is overwritten.
import * as api from '../base/api.js';
import { $, figure, formError, html, onClick, present, submitting, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { handOver, takeHanded } from '../base/visit.js';
import { countIn, coverageNote, isBlock, tel } from '../model/number-format.js';
import { ownOcn } from '../model/session.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches } from '../ui/batch.js';
import { carrierField, chosenCarrier, formPage, paragraphs, sheetNote } from '../ui/components.js';
import { countOf, linesField, readPasted, refusals } from '../ui/pasted-list.js';
import { undoButton } from '../ui/undo.js';
import { isValueField, rememberRoute, typedValues, valueFields } from '../ui/value-fields.js';

// Go to this form with a list.
export const goList = text => handOver('#/add?mode=list', text);

// Whether a range is whole hundreds, and `values` name no subscriber. A regulator writes a block in
// this way, but as a range all its numbers would be in use.
export const looksLikeBlock = (item, { assignee }) => !assignee && /00\.\.\+\d+99$/.test(item);

// Add the items, or make dry runs. Returns those that are `done` and those that `failed`, and the
// registrar's `answers`. A refused value is thrown instead, because it would fail every item.
async function addItems(title, items, body, query) {
	let wrongValue;
	function add(some, action) {
		if (wrongValue) throw wrongValue;
		const numbers = some.map(item => item.number);
		return api
			.change('POST', 'numbers', { numbers, ...body }, { query, action })
			.catch(problem => {
				if (isValueField(problem.field)) wrongValue = problem;
				throw problem;
			});
	}
	const outcome = await inBatches(title, items, add, { lanes: 1 });
	if (wrongValue && !outcome.done.length) throw wrongValue;
	return outcome;
}

const warningsIn = answers => paragraphs(warningsOf(...answers));

// Divide the items of a list into those `wanted`, each only once, and those `unread`.
function splitByValidity(items) {
	const [wanted, unread] = [new Map(), []];
	for (const item of items) {
		if (item.error) unread.push({ ...item, why: item.error });
		else if (isBlock(item.number))
			unread.push({ ...item, why: t('This is a block. Choose “A block” above.') });
		else wanted.set(item.number, { ...item, count: countIn(item.number) });
	}
	return { wanted: [...wanted.values()], unread };
}

function numberTable(caption, items) {
	const cells = ({ number, isOpenPlan, warning }) => [
		tel(number),
		[coverageNote(number, isOpenPlan), ' ', warning && api.sentence(warning, number)],
	];
	return table(caption, [t('Numbers'), t('Covers')], items, cells);
}

export function listForm() {
	async function add(items, body, leftOut) {
		const { done, failed, answers } = await addItems(t('Adding numbers'), items, body);
		const refused = [...failed, ...leftOut];
		rememberRoute(body);
		if (!refused.length) form.reset();
		present(
			place,
			plural(countOf(done), '{n} number added', '{n} numbers added'),
			html`${warningsIn(answers)}${refusals(form, refused)}
				<p class="buttons" hidden=${!done.length}>
					<a class="button" href="#/numbers">${t('Show the numbers')}</a>
					${undoButton(answers.map(answer => answer.action_id))}</p>
				${sheetNote()}`,
		);
	}

	const check = submitting(async values => {
		place.replaceChildren();
		const body = { carrier: ownOcn() ?? chosenCarrier(values.carrier), ...typedValues(values) };
		const { items, hasColumns } = await readPasted(values.lines);
		const { wanted, unread } = splitByValidity(items);
		const { done, failed, answers } = await addItems(t('Checking numbers'), wanted, body, {
			dry_run: true,
		});
		const refused = [...unread, ...failed];
		const n = countOf(done);
		const columnNote = t(
			'The text after the numbers is ignored. To give each number its own subscriber or route, use {link}.',
			{ link: html`<a href="#/import">${t('Import')}</a>` },
		);
		const round = done.find(item => looksLikeBlock(item.number, body));
		const blockNote =
			round &&
			t(
				'{range} has no subscriber, but all its numbers will be in use. If you mean a block, choose “A block” above.',
				{ range: tel(round.number) },
			);
		const counts = { good: figure(n), bad: figure(countOf(refused)) };
		present(place, t('{good} can be added, {bad} not', counts), [
			hasColumns && html`<p><strong>${columnNote}</strong></p>`,
			blockNote && html`<p><strong>${blockNote}</strong></p>`,
			refusals(form, refused),
			n > 0 &&
				html`<div class="more"><p><strong>${t('To be added')}</strong></p>
					${warningsIn(answers)}${numberTable(t('To be added'), done)}</div>
					<p class="buttons"><button class="main" data-write
						@click=${onClick(() => add(done, body, refused))}>
						${plural(n, 'Add {n} number', 'Add {n} numbers')}</button></p>`,
		]);
	});

	// Editing the form discards the result of the check, so that outdated items cannot be added.
	const { page, place } = formPage(
		t('All numbers of the list get the same values. A check adds nothing.'),
		html`<form novalidate @submit=${check} @input=${() => place.replaceChildren()}>
			${linesField(takeHanded())}${!ownOcn() && carrierField(t('Carrier'))}
			${valueFields()}${formError()}
			<p class="buttons"><button class="main" data-write>${t('Check numbers')}</button></p>
		</form>`,
	);
	const form = $('form', page);
	return page;
}
