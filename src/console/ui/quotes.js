// A carrier's reservations for a quote: their fields, and what can be done with reserved numbers.
// Each request names the quote, so it cannot touch a number that was reserved anew for another.
import { Problem } from '../base/api.js';
import { ask, day, dayEnd, field, html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { bulk } from './last-edit.js';
import { sendGuarded } from './selection.js';
import { isValueField, typedValues, valueFields } from './value-fields.js';

export const QUOTE_FIELDS = ['reserved_for', 'reserved_until'];

const untilField = () =>
	field({
		label: t('Until'),
		name: 'reserved_until',
		type: 'date',
		hint: t('It lapses at the end of this day. Without a day, it stays until you cancel it.'),
	});

export const quoteFields = () => [
	field({
		label: t('Reserved for'),
		name: 'reserved_for',
		hint: t(
			'The quote or prospect, such as Q-1042. Only your carrier and the authority see it.',
		),
		dir: 'auto',
	}),
	untilField(),
];

// A date that is only partly typed has no value, and must not pass for "never".
function readUntil({ reserved_until: date }) {
	if (document.querySelector('[name=reserved_until]').validity.badInput)
		throw new Problem(t('Write a whole date, or none.'), 'reserved_until');
	return date ? dayEnd(date).replace(/\.\d+/, '') : undefined;
}

// The `quoteFields` as members of a request
export const typedQuote = values => ({
	reserved_for: values.reserved_for.trim(),
	reserved_until: readUntil(values),
});

// Say for what and how long a Number is reserved. `show` formats the quote.
export function quoteNote({ reserved_for: text, reserved_until: until }, show = quote => quote) {
	const quote = show(html`<bdi>${text}</bdi>`);
	return until
		? t('Reserved for {quote} until {day}.', { quote, day: day(until) })
		: t('Reserved for {quote}.', { quote });
}

// `bodyOf` gets the quote, and returns the other members of a request.
const send = (rows, method, bodyOf, title, resultOf, fields) =>
	bulk(
		rows,
		title,
		resultOf,
		(numbers, action, { reserved_for: quote, carrier }) => {
			const body = { numbers, carrier: carrier.ocn, where: { reserved_for: quote } };
			return sendGuarded(method, 'numbers', { ...body, ...bodyOf(quote) }, { action });
		},
		{ lanes: 1, fields, keyOf: row => `${row.carrier.ocn} ${row.reserved_for}` },
	);

const quotesOf = rows => [...new Set(rows.map(row => row.reserved_for))];
const quoteLine = rows => html`<p>${quoteNote({ reserved_for: quotesOf(rows).join(', ') })}</p>`;

const askTake = rows =>
	ask(
		plural(rows.length, 'Add {n} reserved number', 'Add {n} reserved numbers'),
		[quoteLine(rows), valueFields()],
		t('Add'),
		values =>
			send(
				rows,
				'POST',
				quote => ({ reserved_for: quote, ...typedValues(values) }),
				t('Adding numbers'),
				done => plural(done.length, '{n} number added.', '{n} numbers added.'),
				Object.keys(values).filter(isValueField),
			),
	);

const askExtend = rows =>
	ask(
		plural(rows.length, 'Extend {n} reservation', 'Extend {n} reservations'),
		[quoteLine(rows), untilField()],
		t('Extend'),
		values => {
			const until = readUntil(values);
			return send(
				rows,
				'PATCH',
				quote => ({ reserved_for: quote, reserved_until: until }),
				t('Changing'),
				done =>
					plural(done.length, '{n} reservation extended.', '{n} reservations extended.'),
				QUOTE_FIELDS,
			);
		},
	);

const askCancel = rows =>
	ask(
		plural(rows.length, 'End {n} reservation?', 'End {n} reservations?'),
		[quoteLine(rows), html`<p>${t('The numbers are offered as free again.')}</p>`],
		t('End reservation'),
		() =>
			send(
				rows,
				'PATCH',
				() => ({ reserved_for: null }),
				t('Ending reservations'),
				done => plural(done.length, '{n} reservation ended.', '{n} reservations ended.'),
			),
	);

// The buttons for Numbers that their carrier has reserved. A subscriber takes one quote.
export function quoteButtons(rows) {
	const button = (name, act) =>
		html`<button data-write="change" @click=${() => act(rows)}>${name}</button>`;
	return [
		quotesOf(rows).length === 1 && button(t('Add for a subscriber'), askTake),
		button(t('Extend'), askExtend),
		button(t('End reservation'), askCancel),
	];
}
