// Work on many numbers, with a dialog that shows the progress. If the registry fails or is busy
// meanwhile, the work resumes by itself.
import { Outage, Problem, newToken, totalOf } from '../base/api.js';
import { $, figure, html, openDialog } from '../base/dom.js';
import { t } from '../base/text.js';
import { spell } from '../model/number-format.js';

const SHOW_AFTER_MS = 400;
const RETRY_MS = 2000;

// The message of a Problem, with its number unless that is `shown` beside it
export const reasonFor = ({ message, number }, shown) =>
	number && number !== shown ? `${spell(number)}: ${message}` : message;

// Before the cluster is finalized, a value may be unknown to it.
const isWrongValue = ({ field, code }, fields) =>
	code === 'unknown-attribute' || (code === 'invalid-value' && fields.includes(field));

// The dialog opens only if the work takes a while, or with a warning.
function progressDialog(title, total, onClose) {
	let finished = 0;
	let dialog;
	const count = () => t('{done} of {total}', { done: figure(finished), total: figure(total) });
	const view = html`<div>
		<p><progress max=${total} value="0" aria-label=${title}></progress></p>
		<p class="done">${count()}</p>
		<p class="wrong" role="alert"></p>
		<p class="buttons">
			<button @click=${() => dialog.close()}>${t('Stop')}</button>
		</p>
	</div>`.firstElementChild;

	function show() {
		if (dialog) return;
		dialog = openDialog(title, view);
		dialog.className = 'batch';
		dialog.addEventListener('close', onClose);
	}

	function warn(cause) {
		show();
		$('.wrong', view).textContent = `${cause} ${t('The work resumes by itself.')}`;
	}

	const timer = setTimeout(show, SHOW_AFTER_MS);
	// A call is repeated for several seconds before it fails, so do not wait for its Outage.
	const onNoAnswer = ({ detail }) => warn(detail);
	addEventListener('no-answer', onNoAnswer);
	return {
		advance(n) {
			$('progress', view).value = finished += n;
			$('.done', view).textContent = count();
			$('.wrong', view).textContent = '';
		},
		warn,
		close() {
			removeEventListener('no-answer', onNoAnswer);
			clearTimeout(timer);
			dialog?.close();
		},
	};
}

// Call `act` with lists of at most `size` items, `lanes` calls at a time. The registrar refuses a
// list as a whole, so a refused list is halved until the items at fault are found. Afterwards each
// item has `why`, which is empty if it was done, and a refused one has its `problem`. If the user
// stops during an outage, an item `isInDoubt` if it may have been done all the same. The result has
// the `answers` of the calls that succeeded, and `isComplete` unless the user stopped. An item that
// stands for several numbers has their `count`. `act` also gets the token `action`, with which its
// changes become one action.
//
// The items of a list have the same result of `keyOf`. An invalid value in one of the `fields`
// would fail every item, so it ends the work, and is thrown if nothing has been done.
export async function inBatches(
	title,
	items,
	act,
	{ size = 100, lanes = 4, keyOf = () => '', fields = [] } = {},
) {
	const action = newToken();
	const waiting = []; // a stack: the last list is sent next
	for (const alike of Map.groupBy(items, keyOf).values())
		for (let at = 0; at < alike.length; at += size) waiting.push(alike.slice(at, at + size));
	waiting.reverse();
	for (const item of items) item.why = t('You stopped before this one was done.');
	const answers = [];
	let isStopped = false;
	let outage, wake;
	const progress = progressDialog(title, totalOf(items), () => {
		isStopped = true;
		wake?.();
	});

	function finish(list, problem) {
		const why = problem ? reasonFor(problem, list[0].number) : '';
		for (const item of list) Object.assign(item, { why, problem, isInDoubt: false });
		progress.advance(totalOf(list));
	}

	async function lane() {
		while (waiting.length && !outage && !isStopped) {
			const list = waiting.pop();
			try {
				answers.push(await act(list, action));
				finish(list);
			} catch (problem) {
				if (!(problem instanceof Problem)) throw problem;
				if (problem instanceof Outage || problem.code === 'busy') {
					outage = problem;
					for (const item of list)
						Object.assign(item, { why: problem.message, isInDoubt: problem.isInDoubt });
					waiting.push(list);
				} else if (isWrongValue(problem, fields)) {
					if (!answers.length) throw problem;
					finish([list, ...waiting.splice(0)].flat(), problem);
				} else if (list.length === 1) finish(list, problem);
				else waiting.push(list.slice(list.length >> 1), list.slice(0, list.length >> 1));
			}
		}
	}

	async function pause() {
		progress.warn(outage.message);
		await new Promise(resolve => setTimeout((wake = resolve), RETRY_MS));
		outage = null;
	}

	try {
		while (waiting.length && !isStopped) {
			if (outage) await pause();
			await Promise.all(Array.from({ length: lanes }, lane));
		}
	} finally {
		isStopped = true;
		progress.close();
	}
	return {
		done: items.filter(item => !item.why),
		failed: items.filter(item => item.why),
		answers,
		isComplete: !waiting.length,
	};
}
