// The values of a number or block as form fields. A field has the name of its member in the API.
import { t } from '../base/text.js';
import { isBlock } from './number-format.js';
import { withRoutes } from './routes.js';
import { carriers, me, registry } from './session.js';

export const LABELS = {
	cnam: t('Caller name'),
	route: t('Route'),
	backup_route: t('Backup route'),
	lrn: t('Routing number'),
	otc: t('Operating company'),
	line_type: t('Line type'),
	certificate: t('Certificate'),
	locality: t('Locality'),
	assignee: t('Subscriber'),
	contact: t('Contact'),
	zip: t('Postal code'),
	location: t('Location'),
	coordinates: t('Coordinates'),
	note: t('Internal note'),
	suspended: t('Suspended'),
};

// The values that have a field in every form. A suspension has its own buttons instead.
export const FORM_FIELDS = Object.keys(LABELS).filter(name => name !== 'suspended');

// A label is a private value whose name the carrier chooses. Its field shows that name.
export const isLabel = name => name.startsWith('my-');
export const labelsOf = row => Object.keys(row).filter(isLabel).sort();

// The fields of an ordinary subscriber. Forms fold the other fields away.
export const COMMON_FIELDS = ['assignee', 'route', 'backup_route', 'cnam', 'note'];

// An assigned number also has the setting `inherit`. The raw records are shown where there are any.
export const FORM_LABELS = { ...LABELS, inherit: t('Inherits from'), naptr: t('Raw records') };
export const NAPTR_HINT = t('NAPTR records as in a zone file, one per line');
export const INHERIT_CHOICES = {
	table: t('Routing table, then defaults'),
	defaults: t('Defaults only'),
};

// The line types that the console offers. The registry may know more.
export const LINE_TYPES = {
	fixed: t('Fixed line'),
	mobile: t('Mobile'),
	voip: t('VoIP'),
	'toll-free': t('Toll-free'),
	premium: t('Premium rate'),
	other: t('Other'),
};
export const lineTypeText = type => LINE_TYPES[type] ?? type;

// The options of a line type. `empty` says what applies without one.
export const lineTypeOptions = (current, empty) => [
	['', empty],
	...[...new Set([...Object.keys(LINE_TYPES), current || 'other'])].map(type => [
		type,
		lineTypeText(type),
	]),
];

export const isPublic = name => registry.fields[isLabel(name) ? 'my-' : name].public;

// Who can read a value
export function audienceOf(name) {
	if (isPublic(name)) return t('Public');
	if (name === 'note' || isLabel(name))
		return me.ocn
			? t('Only for you and the authority')
			: t('Only for its carrier and the authority');
	return me.ocn
		? t('Only for you, the subscriber and the authority')
		: t('Only for its carrier, the subscriber and the authority');
}

// Say how to divert a number. A call to a mobile leaves through the carrier's own
// server, which is probably the host of its default route.
export function routeAdvice(ocn) {
	const host = /@([^;?]+)/.exec(carriers.get(ocn)?.default_route)?.[1];
	return t(
		'To divert calls to a mobile or another number, write {divert}, where NUMBER begins with the country code.',
		{ divert: `sip:+NUMBER@${host ?? t('your-gateway')}` },
	);
}

// Whether a number or block can have a value of its own
export const isAllowedAt = (name, number) =>
	isBlock(number) ? isPublic(name) : !registry.fields[name].blocks_only;

// The fields that hold plain text, which lists search and change
export const TEXT_FIELDS = [...new Set(['route', ...FORM_FIELDS])].filter(
	name => !['certificate', 'coordinates'].includes(name),
);

// A value of the API as a field holds it, and as a person reads it
export const fieldValue = value => [value ?? ''].flat().join(', ');
export function textOf(value) {
	if (!value.startsWith('-----BEGIN')) return value;
	// The end of its signature tells one certificate from another.
	return t('PEM ending in {end}', { end: value.replace(/-----END.*|[\s=]/g, '').slice(-6) });
}

// The route to display for a Number or entry, whatever its rank and even without a holder
export const shownRoute = row => withRoutes({ ...row.published, ...row }).route;

// The values that a Number has itself, by field
export function ownValues(row) {
	const found = withRoutes(row);
	const own = name => (found.inherited?.includes(name) ? '' : fieldValue(found[name]));
	const names = [...FORM_FIELDS, ...labelsOf(found)];
	const values = Object.fromEntries(names.map(name => [name, own(name)]));
	if (own('naptr')) values.naptr = found.naptr.join('\n');
	return found.kind === 'assignment' ? { ...values, inherit: found.inherit } : values;
}

// Latitude and longitude for the map; null if the text is no point
export function readPoint(text) {
	const point = /^([-+]?[\d.]+)[, ]+([-+]?[\d.]+)$/.exec(text.trim())?.slice(1).map(Number);
	return point && Math.abs(point[0]) <= 90 && Math.abs(point[1]) <= 180 ? point : null;
}

// Convert a field's text for the API. Malformed text is passed on, for the registrar to refuse.
function apiValue(name, text) {
	if (name === 'coordinates') return readPoint(text) ?? text;
	if (name !== 'naptr' && name !== 'contact') return text;
	const items = readList(name, text);
	return items.length ? items : text;
}

// The items in the field `contact` or `naptr`
export const readList = (name, text) =>
	readLines(name === 'contact' ? text.replace(/[,;]/g, '\n') : text);

// The merge patch for changed fields. An empty field brings the inherited value back.
export const patchOf = changed =>
	Object.fromEntries(
		Object.entries(changed).map(([name, text]) => [name, text ? apiValue(name, text) : null]),
	);

// The field whose source (entry or default) also supplies `name`. A backup comes with its route.
export const sourceField = name => (name === 'backup_route' ? 'route' : name);

// The items of a list that has one per line
export const readLines = text =>
	text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean);
