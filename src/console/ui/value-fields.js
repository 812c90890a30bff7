// The fields for the values of numbers that are being added: subscriber, route and so on.
import { field } from '../base/dom.js';
import { readDraft, writeDraft } from '../base/drafts.js';
import { t } from '../base/text.js';
import { COMMON_FIELDS, LABELS, audienceOf, isLabel, patchOf } from '../model/fields.js';
import { knownLabels } from '../model/labels.js';
import { labelFields } from './label-fields.js';

const HINTS = {
	route: t('Where calls go, such as {example}', { example: 'sip:{number}@pbx.example' }),
	backup_route: t('Tried if the route that you type above fails.'),
	cnam: t('Telephones show 15 letters.'),
};

export const isValueField = (name = '') => COMMON_FIELDS.includes(name) || isLabel(name);

const valueField = name =>
	field({
		label: LABELS[name],
		name,
		hint: [`${audienceOf(name)}.`, ' ', HINTS[name]],
		dir: 'auto',
		spellcheck: 'false',
		suggestions: name === 'route' && readDraft('last-route') && [readDraft('last-route')],
	});

// `labels` is from labelFields.
export const valueFields = (labels = labelFields(knownLabels())) => [
	COMMON_FIELDS.map(valueField),
	labels.node,
];

// The fields that are filled in, as members of a request
export function typedValues(values) {
	const typed = Object.keys(values)
		.filter(isValueField)
		.map(name => [name, values[name].trim()]);
	return patchOf(Object.fromEntries(typed.filter(([, text]) => text)));
}

// Suggest the route of these values in the next form.
export const rememberRoute = ({ route }) => route && writeDraft('last-route', route);
