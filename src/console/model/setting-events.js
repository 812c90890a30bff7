// The events without a number in words: those of keys, carriers, pools and the registry itself.
// Only the staff sees them.
import { figure } from '../base/dom.js';
import { t } from '../base/text.js';
import { spell } from './number-format.js';
import { carrierName, nameAndOcn } from './session.js';

const LABELS = {
	name: t('Name'),
	contact: t('Contacts'),
	URI: t('Website'),
	CERT: t('Certificates'),
	frozen: t('Frozen'),
	default_route: t('Default route'),
	default_lrn: t('Default routing number'),
	line_type: t('Line type'),
	mcc: t('Mobile country code'),
	mnc: t('Mobile network code'),
	outside_ports: t('Outside ports'),
	aging_days: t('Aging period, in days'),
	pending_limit: t('Limit of numbers ordered without proof'),
	quota_percent: t('Quota, in percent'),
	pin_attempts_per_day: t('Wrong PINs allowed a day'),
	open: t('Open'),
	digits: t('Digits of a number'),
	block_digits: t('Digits of a block'),
	locality: t('Locality'),
	consent_hours: t('Consent period, in hours'),
	days_off: t('Days off'),
	holidays: t('Holidays'),
	utc_offset: t('UTC offset'),
};

// The values of the page Settings, by the first labels of the name that stores each
const OWN_NAMES = {
	_country: t('Country'),
	'name._console': t('Name of the registry'),
	'logo._console': t('Logo'),
	'help_url._console': t('Link for help'),
	'sign_on_url._console': t('Link for single sign-on'),
	'sign_out_url._console': t('Link for signing out'),
};
const ownName = ({ type, name }) =>
	type === 'zone-changed' && Object.keys(OWN_NAMES).find(one => name.startsWith(`${one}.`));

// The words for an event whose values are no longer known, or do not say more
const withNames = (text, { what, changes }) =>
	changes ? text : `${text} (${what.map(name => LABELS[name] ?? name).join(', ')})`;

// A removed carrier has no name any more, except in the event itself.
function carrierWords(event) {
	const { act, carrier: ocn, changes, what } = event;
	const names = { carrier: carrierName(ocn) };
	const named = side => ({ carrier: nameAndOcn({ ocn, name: changes?.name?.[side] }) });
	if (act === 'added') return t('Carrier {carrier} added', named(1));
	if (act === 'removed') return t('Carrier {carrier} removed', named(0));
	if (!act && what.includes('name'))
		return t('Carrier {carrier} added, renamed or removed', names);
	if (!changes?.frozen) return withNames(t('Carrier {carrier} changed', names), event);
	return changes.frozen[1]
		? t('Carrier {carrier} frozen', names)
		: t('Carrier {carrier} unfrozen', names);
}

function poolWords(event) {
	const [wasOpen, isOpen] = event.changes?.open ?? [];
	if (isOpen) return t('Pool opened');
	return wasOpen ? t('Pool closed') : withNames(t('Pool changed'), event);
}

function zoneWords(event) {
	const own = ownName(event);
	if (!own) return withNames(t('DNS records of {name} changed', event), event);
	const names = { setting: OWN_NAMES[own] };
	if (!event.changes?.TXT) return t('{setting} changed', names);
	if (!event.changes.TXT[1]) return t('{setting} removed', names);
	return own === 'logo._console' ? t('New logo') : ''; // settingEdits tells the new value
}

const KEY_WORDS = {
	added: e => t('Key {name} created', e),
	rotated: e => t('Key {name} rotated: it has a new secret', e),
};
const MEMBER_WORDS = {
	invited: e => t('Registrar {name} invited', e),
	learner: e => t('Registrar {name} is a member without a vote', e),
	voter: e => t('Registrar {name} is a voting member', e),
	removed: e => t('Registrar {name} removed', e),
	address: e => t('The address of registrar {name} changed', e),
};
const REGISTRY_WORDS = {
	dnssec: () => t('DNSSEC changed'),
	secrets: () => t('The cluster’s secrets changed'),
	'backup-key': () => t('The backup key changed'),
	version: () => t('The cluster version changed'),
	'list-ended': e => t('List {name} ended', e),
	'list-resumed': e => t('List {name} resumed', e),
};

// An event has its `act` and `changes` only until the retention period ends. After that, the words
// must be true of everything that the event can stand for.
const WORDS = {
	'key-created': e => KEY_WORDS[e.act]?.(e) ?? t('Key {name} created or rotated', e),
	'key-resealed': e => t('Key {name} re-encrypted; it works as before', e),
	'key-revoked': e => t('Key {name} revoked', e),
	'pool-low': e =>
		t('Pool {prefix} is running out: {n} available', {
			prefix: spell(e.pool),
			n: figure(e.available),
		}),
	'carrier-changed': carrierWords,
	'pool-changed': poolWords,
	'zone-changed': zoneWords,
	'member-changed': e => MEMBER_WORDS[e.what[0]]?.(e) ?? t('Registrar {name} changed', e),
	'registry-changed': e => REGISTRY_WORDS[e.what[0]]?.(e) ?? t('Registry changed'),
};

export const settingInWords = event => WORDS[event.type]?.(event) ?? event.type;

function textOf(value) {
	if (typeof value === 'boolean') return value ? t('Yes') : t('No');
	return [value ?? ''].flat().join(', ');
}

// The values that settingInWords does not tell: [[label, old, new]]. A certificate is too long to
// show, so it has only its label.
export function settingEdits(event) {
	const { act, changes = {} } = event;
	const own = ownName(event);
	if (act === 'removed' || own === 'logo._console' || (own && !changes.TXT?.[1])) return [];
	const told = ['frozen', 'open', act === 'added' && 'name'];
	const unquoted = text => text.replace(/^"(\w+)"$|^\d+ \d+ "(.*)"$/, '$1$2');
	return Object.entries(changes)
		.filter(([name]) => !told.includes(name))
		.map(([name, pair]) => [
			OWN_NAMES[own] ?? LABELS[name] ?? name,
			...(name === 'CERT' ? [] : pair.map(textOf).map(unquoted)),
		]);
}
