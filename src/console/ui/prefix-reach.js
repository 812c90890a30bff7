// Says how many numbers a prefix routes. In a list, a prefix looks much like one subscriber's
// number, but a new route there moves the calls of all who follow it.
import * as api from '../base/api.js';
import { figure, html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { prefixOf } from '../model/number-format.js';

const COUNTED_MAX = 10000; // numbers

async function describe(entry, carrier) {
	const query = { prefix: prefixOf(entry), carrier, status: 'assigned', limit: api.PAGE_MAX };
	let [routed, total, cursor] = [0, 0];
	do {
		const { items, next } = await api.get('numbers', { ...query, cursor });
		routed += items.filter(item => item.from_entry?.route === entry).length;
		total += items.length;
		cursor = next;
	} while (cursor && total < COUNTED_MAX);
	const values = { routed: figure(routed), n: figure(total) };
	if (cursor)
		return t(
			'This prefix routes {routed} of its first {n} assigned numbers, and it has more.',
			values,
		);
	return plural(
		total,
		'This prefix routes {routed} of its {n} assigned number.',
		'This prefix routes {routed} of its {n} assigned numbers.',
		values,
	);
}

// A paragraph that is filled once the numbers of the `entry`, PREFIX*, have been read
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
