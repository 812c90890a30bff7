// The part of the overview that lists what a carrier should act on.
import * as api from '../base/api.js';
import { addressOf, day, html, minute } from '../base/dom.js';
import { t } from '../base/text.js';
import { andMore, prefixOf, spell } from '../model/number-format.js';
import { carrierName, me, ownOcn } from '../model/session.js';
import { deadlineOf } from '../ports/orders.js';
import { subjectOf } from '../ui/certificate.js';
import { carrierAddress, numberLink, state } from '../ui/components.js';
import { EXPIRY_DAYS } from '../ui/keys.js';
import { live } from '../ui/live.js';

const REFRESH_MS = 30 * 1000;
const RECENT_DAYS = 7; // for failed ports and wrong PINs
const READ_MAX = 200; // items of one kind
const SHOWN_MAX = 5;

// The first items of a list, and whether it has more
async function readSome(path, query) {
	const items = [];
	for (let cursor; ;) {
		const page = await api.get(path, { ...query, limit: READ_MAX - items.length, cursor });
		const isCut = page.more ?? !!page.next;
		if (items.push(...page.items) >= READ_MAX || !isCut) return { items, isCut };
		cursor = page.next;
	}
}

function readAttention() {
	const since = new Date(api.now() - RECENT_DAYS * api.DAY_MS).toISOString().slice(0, 19) + 'Z';
	return Promise.all([
		readSome('ports', { direction: me.ocn && 'out', state: 'pending', brief: true }),
		api.getAll('keys').catch(api.ifStatus(403, [me])),
		api.get(`carriers/${ownOcn()}`).catch(api.ifStatus(404, {})),
		...['foreign-lrn', 'unused'].map(only => readSome('routes', { only })),
		...['pin-wrong', 'port-failed', 'port-rejected', 'port-expired'].map(type =>
			readSome('events', { type, since, order: 'newest' }),
		),
	]);
}

const groups = (items, name) => [...Map.groupBy(items, item => item[name]).values()];

const orderLink = (id, first, count) =>
	html`<a href=${`#/ports?id=${encodeURIComponent(id)}`}>${andMore(spell(first), count - 1)}</a>`;

function requestRow(order) {
	const time = minute(deadlineOf(order));
	return [
		state('aging', t('Port-out request')),
		t('{carrier} asks for {numbers}', {
			carrier: carrierName(order.to.ocn),
			numbers: orderLink(order.id, order.numbers[0], order.count),
		}),
		order.consent_at
			? t('Counts as approved on {time}', { time })
			: t('Expires on {time}', { time }),
	];
}

function failureRow(events) {
	const [{ type, port, from, time }] = events;
	const word = { 'port-rejected': t('Port rejected'), 'port-expired': t('Port expired') }[type];
	const numbers = orderLink(port, events.map(event => event.number).sort()[0], events.length);
	return [
		state('wrongly', word ?? t('Port failed')),
		t('{numbers} from {carrier}', { numbers, carrier: carrierName(from) }),
		minute(time),
	];
}

// The authority's own keys have no OCN.
const keysAddress = (ocn, values) =>
	ocn ? carrierAddress(ocn, values) : addressOf('settings', values);

const keyRow = ({ name, ocn, expires }) => [
	Date.parse(expires) < api.now()
		? state('wrongly', t('Key expired'))
		: state('aging', t('Key expires')),
	html`<a href=${keysAddress(ocn, { key: name })}>${name}</a>`,
	day(expires),
];

const certificateRow = certificate => [
	Date.parse(certificate.expires) < api.now()
		? state('wrongly', t('Certificate expired'))
		: state('aging', t('Certificate expires')),
	html`<a href=${carrierAddress(ownOcn())}><bdi>${subjectOf(certificate)}</bdi></a>`,
	day(certificate.expires),
];

// Whether a certificate ends soon, or has ended, and no other takes over in time
function needsRenewal({ expires }, all) {
	const end = Date.parse(expires);
	const takesOver = next =>
		Date.parse(next.expires) > end && Date.parse(next.not_before) <= Math.max(end, api.now());
	return end - api.now() < EXPIRY_DAYS * api.DAY_MS && !all.some(takesOver);
}

const pinRow = ([{ number, time }]) => [
	state('aging', t('Wrong PIN')),
	numberLink(number),
	minute(time),
];

const lrnRow = lrn => [
	state('wrongly', t('Routing number')),
	html`<a href="#/routing">${t('Your default {lrn} is outside your blocks', { lrn })}</a>`,
	t('Calls may not reach you'),
];

const entryLink = ({ route_prefix: prefix }, text) =>
	html`<a href=${addressOf('routing', { prefix: prefixOf(prefix) })}>${text}</a>`;

const entryLrnRow = entry => [
	state('wrongly', t('Routing number')),
	entryLink(
		entry,
		t('{lrn} of the entry {prefix} is outside your blocks', {
			lrn: entry.lrn,
			prefix: spell(entry.route_prefix),
		}),
	),
	t('Calls may not reach you'),
];

const unusedRow = entry => [
	state('aging', t('Unused entry')),
	entryLink(entry, t('{prefix} serves no number', { prefix: spell(entry.route_prefix) })),
	t('It applies again if you get a block there'),
];

function attention([requests, keys, carrier, lostLrns, unused, pins, ...failures]) {
	const { certificates = [] } = carrier;
	const row = ([kind, what, when]) => html`<li>
		${kind}<span>${what}</span><span class="hint">${when}</span></li>`;
	const some = (items, rowOf, isCut, to, link) => [
		items.slice(0, SHOWN_MAX).map(rowOf).map(row),
		isCut || items.length > SHOWN_MAX ? html`<li><a href=${to}>${link}</a></li>` : [],
	];
	const urgent = requests.items.toSorted((a, b) => deadlineOf(a) - deadlineOf(b));
	const failed = failures
		.flatMap(list => list.items)
		.filter(event => event.to === ownOcn())
		.sort((a, b) => b.slot - a.slot);
	const expiring = keys
		.filter(key => Math.abs(Date.parse(key.expires) - api.now()) < EXPIRY_DAYS * api.DAY_MS)
		.sort((a, b) => a.expires.localeCompare(b.expires));
	const guessed = pins.items.filter(event => event.by !== ownOcn());
	const n = urgent.length;
	const rows = [
		some(carrier.foreign_lrn ? [carrier.default_lrn] : [], lrnRow),
		some(
			lostLrns.items,
			entryLrnRow,
			lostLrns.isCut,
			'#/routing?only=foreign-lrn',
			t('More routing numbers outside your blocks'),
		),
		// The list has the newest first, so a truncated list lacks the nearest deadlines.
		some(
			requests.isCut ? [] : urgent,
			requestRow,
			requests.isCut,
			'#/ports?state=pending&direction=out',
			requests.isCut
				? t('More than {n} port-out requests need an answer', { n })
				: t('All {n} port-out requests', { n }),
		),
		some(
			groups(failed, 'port'),
			failureRow,
			failures.some(list => list.isCut),
			'#/ports?state=closed',
			t('More failed ports'),
		),
		some(
			certificates.filter(one => needsRenewal(one, certificates)),
			certificateRow,
		),
		some(
			expiring,
			keyRow,
			false,
			keysAddress(expiring[SHOWN_MAX]?.ocn),
			t('More expiring keys'),
		),
		some(
			groups(guessed, 'number'),
			pinRow,
			pins.isCut,
			'#/changes?type=pin-wrong',
			t('More wrong PINs'),
		),
		some(
			unused.items,
			unusedRow,
			unused.isCut,
			'#/routing?only=unused',
			t('More unused entries'),
		),
	].flat(2);
	return rows.length
		? html`<ul class="lines attention">${rows}</ul>`
		: html`<p>${state('used', t('Nothing needs your attention.'))}</p>`;
}

export const attentionList = () => live(REFRESH_MS, readAttention, attention);
