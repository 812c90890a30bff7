// The names of labels (my-account). The registrar keeps no list of them, so the console remembers
// those that it has seen in this session, and offers them in its forms.
import * as api from '../base/api.js';
import { readDraft, writeDraft } from '../base/drafts.js';
import { labelsOf } from './fields.js';

const DRAFT = 'label-names';
const SAMPLED = 100; // numbers

export const knownLabels = () => readDraft(DRAFT) ?? [];

// Remember the labels of some Numbers or entries.
export function noteLabels(rows) {
	const names = new Set([...knownLabels(), ...rows.flatMap(labelsOf)]);
	if (names.size > knownLabels().length) writeDraft(DRAFT, [...names].sort());
}

// Look at a carrier's first numbers, unless the session has seen a label already.
export async function sampleLabels(carrier) {
	if (carrier && !knownLabels().length)
		noteLabels((await api.get('numbers', { carrier, limit: SAMPLED })).items);
}

// The label that a person means by a text, such as my-cost-center by "Cost center"; empty if the
// text has no words. The registrar decides whether the name is valid.
export function labelNamed(text) {
	const words = text.toLowerCase().match(/[\p{L}\p{N}_-]+/gu) ?? [];
	const name = words.join('-').replace(/^my[-_]/, '');
	return name && `my-${name}`;
}
