// A new name at a number is either a correction or another person, and only the clerk knows which.
// The same subscriber keeps everything. A new one must get nothing of the last one: with the old
// PIN, for example, the last subscriber could read the new address and port the number away.
//
// A `row` is a Number, and `typed` has the texts of the fields that change.
import * as api from '../base/api.js';
import { choose, html } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import { FORM_FIELDS, isPublic, labelsOf, ownValues, patchOf, readLines } from '../model/fields.js';
import { tel } from '../model/number-format.js';
import { keepRanks, routeIn, withRoutes } from '../model/routes.js';
import { may } from '../model/session.js';

export const isRenamed = (row, { assignee }) =>
	!!row.assignee && !!assignee && assignee !== row.assignee;

const personalFields = row => [
	...FORM_FIELDS.filter(name => !isPublic(name)),
	...[...labelsOf(row), 'suspended'].filter(name => row[name] && !row.inherited?.includes(name)),
	'cnam',
	'backup_route',
];

// Whether the number's own route may be the last subscriber's. A clerk who edits its backup or its
// raw records builds on that route.
const hasOldRoute = (row, typed) =>
	!!ownValues(row).route && !['route', 'backup_route', 'naptr'].some(name => typed[name]);

// The merge patch that gives a number to a new subscriber
function handOver(row, typed, { removesRoute }) {
	const [first, ...backups] = withRoutes(row).ranked ?? [];
	const emptied = Object.fromEntries(personalFields(row).map(name => [name, '']));
	if (removesRoute && hasOldRoute(row, typed)) emptied.route = '';
	const keepsRoute = !('route' in { ...emptied, ...typed });
	// An imported route is a raw record, like its backups and the subscriber's other services.
	const records = readLines(typed.naptr ?? ((keepsRoute && first?.naptr) || ''));
	const naptr = records.filter(record => !backups.some(one => one.naptr === record)).join('\n');
	const texts = keepsRoute || typed.naptr ? keepRanks(row, typed) : typed;
	// The registrar lets a new subscriber keep a route only if the patch repeats it.
	const { route } = ownValues(row);
	const repeated = keepsRoute && route && !first?.naptr && { route };
	return {
		...patchOf({ ...emptied, ...repeated, ...texts, naptr }),
		// The row may be old, so remove these unseen if the key has the right to.
		...((row.has_pin || may('port')) && { pin: null }),
		...((row.locks?.port || may('all')) && { locks: { port: false } }),
	};
}

// The merge patch for a number whose name changes. `choice` is from `askSameSubscriber`.
export const renamingOf = (row, typed, choice) =>
	choice.isSame ? patchOf(keepRanks(row, typed)) : handOver(row, typed, choice);

// The values that a new subscriber does not get, although the clerk has not edited them:
// { name: old value }. That of a PIN, port code or lock only says that there is one.
export function lossesOf(row, typed, choice) {
	if (choice.isSame) return {};
	const own = { ...ownValues(row), suspended: row.suspended };
	const { route } = handOver(row, typed, choice);
	const otherRecords = readLines(own.naptr ?? '').filter(record => !routeIn(row, record));
	own.naptr = otherRecords.length > 0 && otherRecords;
	const names = [route === null && 'route', ...personalFields(row), 'naptr'];
	const flags = { pin: row.has_pin, code: row.port_code, lock: row.locks?.port };
	return Object.fromEntries([
		...Object.keys(flags).flatMap(name => (flags[name] ? [[name, t('Set')]] : [])),
		...names.filter(name => own[name] && !(name in typed)).map(name => [name, own[name]]),
	]);
}

function whoIsRenamed(rows, { assignee }) {
	const names = new Set(rows.map(row => row.assignee));
	const values = {
		number: tel(rows[0].number),
		from: html`<bdi>${rows[0].assignee}</bdi>`,
		to: html`<bdi>${assignee}</bdi>`,
	};
	if (names.size > 1)
		return t('{n} numbers of {names} subscribers get the name “{to}”.', {
			...values,
			n: rows.length,
			names: names.size,
		});
	return plural(
		rows.length,
		'The name at {number} changes from “{from}” to “{to}”.',
		'The name at {n} numbers changes from “{from}” to “{to}”.',
		values,
	);
}

// An own route may lead to the last subscriber's PBX, or to an SBC that all subscribers share.
function routeQuestion(rows) {
	const fact = plural(
		rows.length,
		'The number has its own route, {route}.',
		'{n} numbers have their own routes, such as {route}.',
		{ route: html`<bdi>${ownValues(rows[0]).route}</bdi>` },
	);
	return html`<p>${fact}
		${t('Keep a route to your own SBC, and remove one to the last subscriber. Calls then follow the block or your default route, and fail if there is none.')}</p>`;
}

// Ask about the rows that are renamed. Returns the choice, or nothing if the clerk cancels.
export async function askSameSubscriber(rows, typed) {
	const lost = new Set(rows.flatMap(row => Object.keys(lossesOf(row, typed, {}))));
	const routed = rows.filter(row => hasOldRoute(row, typed));
	const removal = lost.size
		? t('This is somebody else. These are removed: {names}.', {
				names: [...lost].map(labelOf).join(', '),
			})
		: t('This is somebody else. No PIN or personal data of the last subscriber remains.');
	const newAnswers = routed.length
		? {
				new: t('New subscriber, keep the route'),
				unrouted: t('New subscriber, remove the route'),
			}
		: { new: t('New subscriber') };
	const chosen = await choose(
		t('Same subscriber?'),
		html`<p>${whoIsRenamed(rows, typed)}</p>
			<p><strong>${t('Same subscriber:')}</strong>
				${t('Only the name is new. The PIN and all other values stay.')}</p>
			<p><strong>${t('New subscriber:')}</strong> ${removal}
				${(lost.has('pin') || lost.has('code')) && t('Undo brings back no PIN or port code.')}</p>
			${routed.length > 0 && routeQuestion(routed)}`,
		{ same: t('Same subscriber'), ...newAnswers },
	);
	return (
		chosen && { isSame: chosen.answer === 'same', removesRoute: chosen.answer === 'unrouted' }
	);
}

// The registrar's refusal of a name that looks like somebody else's hides any later refusal. So
// make a dry run of the other values, and throw unless the name was the only obstacle.
async function checkWithoutName(problem, send, { assignee, ...others }, query) {
	if (problem.code !== 'in-use') throw problem;
	return Object.keys(others).length ? send(others, { ...query, dry_run: true }) : {};
}

// Force only the name: the other values must pass without force.
const sendForSame = (send, patch, query) =>
	send(patch, query).catch(async problem => {
		await checkWithoutName(problem, send, patch, query);
		return send(patch, { ...query, force: true });
	});

// No patch can cancel a port code, so cancel the codes first, once a dry run has found no other
// obstacle than them.
async function sendForNew(send, patch, query, rows) {
	const coded = rows.filter(row => row.port_code);
	if (!coded.length) return send(patch, query);
	const rehearsal = await send(patch, { ...query, dry_run: true }).catch(problem =>
		checkWithoutName(problem, send, patch, query),
	);
	for (const { number } of coded)
		await api.change('DELETE', `port-codes/${number}`, null, {
			query: { dry_run: query.dry_run },
		});
	return query.dry_run ? rehearsal : send(patch, query);
}

// Send the `patch` from `renamingOf` for some rows. `send` makes a request for a patch and a query.
export const sendRenaming = (send, { rows, patch, choice }, query) =>
	(choice.isSame ? sendForSame : sendForNew)(send, patch, query, rows);
