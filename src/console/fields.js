// The values of a number or block as form fields. A field has the name of its member in the API.
import { Problem } from './api.js';
import { certificateTitle } from './certificate.js';
import { isBlock } from './number-format.js';
import { t } from './text.js';

export const LABELS = {
	cnam: t('Caller name'),
	route: t('Route'),
	lrn: t('Routing number'),
	otc: t('Operating company'),
	certificate: t('Certificate'),
	assignee: t('Subscriber'),
	contact: t('Contact'),
	zip: t('Postal code'),
	location: t('Location'),
	coordinates: t('Coordinates'),
};

// The location of a block is a property; that of a number is subscriber data.
const groupOf = (name, number) =>
	['assignee', 'contact', 'zip', 'coordinates'].includes(name) ||
	(name === 'location' && !isBlock(number))
		? 'subscriber'
		: 'properties';

export const isPublic = (name, number) => groupOf(name, number) === 'properties';

// A value of the API as a field holds it, and as a person reads it
export const fieldValue = value => [value ?? ''].flat().join(', ');
export const textOf = value => (value.startsWith('-----BEGIN') ? certificateTitle(value) : value);

// The values that a Number has itself, by field
export const ownValues = found =>
	Object.fromEntries(
		Object.keys(LABELS).map(name => [
			name,
			fieldValue(
				found.inherited?.includes(name) && isPublic(name, found.number)
					? ''
					: found[groupOf(name, found.number)]?.[name],
			),
		]),
	);

// Latitude and longitude; null if the text is no point
export function readPoint(text) {
	const point = /^(-?[\d.]+)[, ]+(-?[\d.]+)$/.exec(text.trim())?.slice(1).map(Number);
	return point && Math.abs(point[0]) <= 90 && Math.abs(point[1]) <= 180 ? point : null;
}

function apiValue(name, text) {
	if (!text) return null;
	if (name === 'lrn') return text.replace(/[\s().-]/g, '');
	if (name === 'contact') return readContacts(text.replace(/[,;]/g, '\n'));
	if (name !== 'coordinates') return text;
	if (readPoint(text)) return readPoint(text);
	throw new Problem(
		t('Write latitude and longitude in degrees. Example: 40.8615, -73.9882'),
		name,
	);
}

// The merge patch for changed fields. An empty field brings the inherited value back.
export function patchOf(changed, number = '') {
	const patch = {};
	for (const [name, text] of Object.entries(changed))
		(patch[groupOf(name, number)] ??= {})[name] = apiValue(name, text);
	return patch;
}

// The list of contacts in a text, one per line
export const readContacts = text =>
	text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean);
