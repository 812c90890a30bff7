// The part of a bulk change that replaces subscribers' names. An import could neither remove a PIN
// nor force only the name, so these numbers are changed by patches instead (subscriber-change.js).
import * as api from '../base/api.js';
import { t } from '../base/text.js';
import { ownValues } from '../model/fields.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches } from './batch.js';
import { guardOf, sendGuarded } from './selection.js';
import { lossesOf, renamingOf, sendRenaming } from './subscriber-change.js';

// A line for the preview
function lineOf({ row, typed }, choice) {
	const own = ownValues(row);
	const removed = Object.entries(lossesOf(row, typed, choice)).map(([name, text]) => [
		name,
		[text, null],
	]);
	const edited = Object.keys(typed)
		.filter(name => typed[name] !== (own[name] ?? ''))
		.map(name => [name, [own[name] || null, typed[name] || null]]);
	return {
		number: row.number,
		code: 'changed',
		changes: Object.fromEntries([...edited, ...removed]),
	};
}

// Apply `edits` (bulk-change.js), or make a dry run. The outcome has the `edits` that pass and
// their `lines` for a preview, those that `failed`, the `ids` of the actions, and the warnings as
// `notes`. A refused value is thrown instead, because it would fail every number. The numbers must
// match the conditions `where`, if there are any, and still have the names that the rows show.
export async function renameMany(edits, choice, where, isDryRun, action = api.newToken()) {
	const guard = guardOf(
		edits.map(edit => edit.row),
		where,
	);
	const items = edits.map(edit => ({
		...edit,
		where: guard(edit.row),
		number: edit.row.number,
		patch: renamingOf(edit.row, edit.typed, choice),
	}));
	const answers = [];
	let wrongValue;
	async function rename(some) {
		if (wrongValue) throw wrongValue;
		const numbers = some.map(item => item.number);
		const send = (patch, query) =>
			sendGuarded(
				'PATCH',
				'numbers',
				{ numbers, where: some[0].where, ...patch },
				{ query, action },
			);
		const renaming = { rows: some.map(item => item.row), patch: some[0].patch, choice };
		const answer = await sendRenaming(send, renaming, { dry_run: isDryRun }).catch(problem => {
			if (problem.code === 'invalid-value' && problem.field in some[0].patch)
				wrongValue = problem;
			throw problem;
		});
		answers.push(answer);
	}
	const title = isDryRun ? t('Checking') : t('Changing');
	let isComplete = true;
	for (const alike of Map.groupBy(items, item =>
		JSON.stringify([item.patch, item.where]),
	).values())
		if (isComplete) ({ isComplete } = await inBatches(title, alike, rename, { lanes: 1 }));
		else for (const item of alike) item.why = t('You stopped before this one was done.');
	const done = items.filter(item => !item.why);
	if (wrongValue && isDryRun && !done.length) throw wrongValue;
	return {
		isComplete,
		edits: done,
		lines: done.map(item => lineOf(item, choice)),
		failed: items.filter(item => item.why).map(({ number, why }) => ({ number, why })),
		ids: answers.map(answer => answer.action_id),
		notes: warningsOf(...answers),
	};
}
