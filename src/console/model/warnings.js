// The registrar's warnings in a clerk's words: each kind once, with a count and a few examples.
import { sentence, totalOf } from '../base/api.js';
import { figure } from '../base/dom.js';
import { t } from '../base/text.js';
import { isBlock, spell } from './number-format.js';

const EXAMPLES_MAX = 3;

// These replace the registrar's messages, which speak of records and commands.
const WORDS = {
	'also-reinstated': t(
		'An extension is reinstated with its number, and has its old values. Release it if the subscriber is new.',
	),
	'also-removed': t('An extension is removed with its number.'),
	'hidden-entry': t(
		'Calls to extensions follow their number’s route, and not the entry under Routing.',
	),
	'inner-block': t('A smaller block inside a row is aging or keeps its own route.'),
	'long-value': t('A value, such as a caller name, is longer than telephones show.'),
	'naptr-removed': t('A backup or other route is removed too. Add it again if calls need it.'),
	'no-route': t('Calls may fail for lack of a route.'),
	'old-entry': t('An earlier entry under Routing begins to apply. Check its values.'),
	'soa-kept': t('The registry keeps its own timers for the zone, and not those of the file.'),
	'ttl-lowered': t('The time for which callers may remember an answer is lowered to its limit.'),
	'wildcard-copy': t('A prefix repeats the one around it, and will not follow its changes.'),
};

// The messages of these kinds have a fact that the reader needs, such as a name. So one warning is
// shown as it is, and of several the first serves as the example for these words.
const SUMMARIES = {
	'aging-numbers': t('The old holder can still reinstate numbers that it has released.'),
	'backup-stays': t('The old backup route stays beside the new route.'),
	'carrier-created': t('Unknown carriers are created. Check their codes.'),
	'changed-since': t('What has changed since stays as it is.'),
	forced: t('Rules of the registry are overridden.'),
	'foreign-lrn': t('Routing numbers belong to another carrier.'),
	'foreign-lrn-default': t('Carriers lose the block of their default routing number.'),
	'holder-changed': t('Numbers go to another carrier without a port order.'),
	'not-due': t('Rows wait for their date.'),
	'not-given-back': t('Numbers return without their earlier values.'),
	'numbers-stay': t('Numbers stay with their carrier.'),
	'numbers-withheld': t('New blocks lack some of their numbers.'),
	'order-spoiled': t('Open port orders will fail.'),
	'still-reserved': t('A block around them is still reserved.'),
	'unknown-number': t('Numbers are not known in their country. Check their digits.'),
	unlisted: t('Numbers are in no list, so no sync will remove them.'),
};

// The number that a warning is about, and its line in a file; empty if it has neither
function placeOf({ number, line }) {
	if (!number) return line ? t('line {line}', { line }) : '';
	return line ? t('{number} (line {line})', { number: spell(number), line }) : spell(number);
}

function messageOf({ line, detail }) {
	const message = sentence(detail);
	return line ? t('Line {line}: {problem}', { line, problem: message }) : message;
}

// Say how many numbers the warnings of one kind concern. A block without a `count` counts as one.
// That of a block without a route is its size, although some of its numbers may have their own.
function howMany(warnings, total) {
	const blocks = warnings.filter(({ number = '' }) => isBlock(number));
	const n = figure(total);
	if (!warnings.some(placeOf)) return t('{n} cases', { n });
	if (blocks.some(one => !one.count)) return t('{n} numbers or blocks', { n });
	if (blocks.some(one => one.code === 'no-route')) return t('up to {n} numbers', { n });
	return t('{n} numbers', { n });
}

function describe(code, warnings, total) {
	const places = warnings.map(placeOf).filter(Boolean);
	const [count, list] = [howMany(warnings, total), places.slice(0, EXAMPLES_MAX).join(', ')];
	const extent = total > 1 ? t('This concerns {count}.', { count }) : '';
	if (WORDS[code]) {
		if (!list) return `${WORDS[code]} ${extent}`.trim();
		if (total === 1) return `${WORDS[code]} ${t('This concerns {count}.', { count: list })}`;
		const isAll = places.length <= EXAMPLES_MAX && totalOf(warnings.filter(placeOf)) === total;
		const which = isAll
			? t('This concerns {count}: {list}.', { count, list })
			: t('This concerns {count}, such as {list}.', { count, list });
		return `${WORDS[code]} ${which}`;
	}
	const [first] = warnings;
	if (first && totalOf([first]) === total) return messageOf(first);
	const example = first && t('For example: {message}', { message: messageOf(first) });
	return [SUMMARIES[code] ?? t('The registry has a warning.'), extent, example]
		.filter(Boolean)
		.join(' ');
}

// One text for each kind of warning. `totals` has the count of each code if the registrar has not
// listed all warnings.
export function summarize(warnings, totals = {}) {
	const kinds = Object.groupBy(warnings, warning => warning.code);
	return Object.keys({ ...kinds, ...totals }).map(code => {
		// A number that gets the same kind of warning twice counts once.
		const all = kinds[code] ?? [];
		const once = [...Map.groupBy(all, one => one.number ?? one).values()].map(([one]) => one);
		const unlisted = Math.max((totals[code] ?? 0) - totalOf(all), 0);
		return describe(code, once, totalOf(once) + unlisted);
	});
}

// The warnings in the answers to changes. Those with the code `forced` are left out, because they
// repeat what the person has agreed to (ui/override.js). A bulk change is sent as a file that
// nobody sees, so its line numbers are left out too.
export function warningsOf(...answers) {
	const news = answers.flatMap(one => one.warnings ?? []).filter(({ code }) => code !== 'forced');
	return summarize(news.map(one => ({ ...one, line: undefined })));
}
