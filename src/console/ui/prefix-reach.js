// Says how many numbers a prefix routes. In a list, a prefix looks much like one subscriber's
// number, but a new route there moves the calls of all who follow it.
import * as api from '../base/api.js';
import { figure, html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { prefixOf } from '../model/number-format.js';

const ROWS_MAX = 20000; // in one page, because each page would count everything again

// The report has a row for each entry that routes numbers here, and one for all other numbers.
async function describe(entry, carrier) {
	const rows = [];
	const query = { prefix: prefixOf(entry), carrier, by: 'route_entry' };
	let cursor;
	do {
		const page = await api.get('reports/utilization', { ...query, limit: ROWS_MAX, cursor });
		rows.push(...page.items);
		cursor = page.next;
	} while (cursor);
	const total = rows.reduce((n, row) => n + row.assigned, 0);
	const { assigned, allocated, reserved } =
		rows.find(row => row.values.route_entry === entry) ?? {};
	const free = allocated && allocated + reserved; // not known if the numbers have no fixed length
	const sentences = [
		total
			? plural(
					total,
					'This prefix routes {routed} of its {n} assigned number.',
					'This prefix routes {routed} of its {n} assigned numbers.',
					{ routed: figure(assigned ?? 0) },
				)
			: t('This prefix has no assigned numbers.'),
		free &&
			plural(free, 'It routes {n} unassigned number.', 'It routes {n} unassigned numbers.'),
	];
	return sentences.filter(Boolean).join(' ');
}

// A paragraph that is filled once the registrar has counted the numbers of the `entry`, PREFIX*
export function reachNote(entry, carrier) {
	const note = html`<p class="reach" role="status">${t('Counting its numbers …')}</p>`
		.firstElementChild;
	describe(entry, carrier)
		.catch(problem =>
			t('Its numbers could not be counted. {reason}', { reason: problem.message }),
		)
		.then(text => (note.textContent = text));
	return note;
}
