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

const sampled = new Set(); // OCNs

// Look at a carrier's first numbers, unless that has been done and a label is known.
export async function sampleLabels(carrier) {
	if (!carrier || (sampled.has(carrier) && knownLabels().length)) return;
	noteLabels((await api.get('numbers', { carrier, limit: SAMPLED })).items);
	sampled.add(carrier);
}

// Like sampleLabels, but only once: for pages that are opened often, and work without labels.
export const sampleLabelsOnce = carrier =>
	sampled.has(carrier) || sampleLabels(carrier).catch(() => {});

// The label that a person means by a text, such as my-cost-center by "Cost center"; empty if the
// text has no words. The registrar decides whether the name is valid.
export function labelNamed(text) {
	const words = text.toLowerCase().match(/[\p{L}\p{N}_-]+/gu) ?? [];
	const name = words.join('-').replace(/^my[-_]/, '');
	return name && `my-${name}`;
}
