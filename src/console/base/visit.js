// A visit lasts from opening a page until leaving it, and outlasts a refresh, a reload and an
// expired sign-in. What a person has typed, and a result with its Undo, belong to their visit,
// because on the next one they would be taken for the next subscriber's.
//
// So a page builds its forms anew each time it is called, and keeps neither a form nor its values in
// a variable of its module. What must outlast a refresh or a reload is written to the visit.
import { readDraft, writeDraft } from './drafts.js';

const VISIT = 'visit';
const firstAddress = location.hash;
let values; // of this visit, by name
let offered; // for the next visit
let handed; // by the previous visit

// A reload keeps the address. At any other address, the stored values are of a visit that has ended.
function currentValues() {
	const stored = readDraft(VISIT);
	return (values ??= stored?.address === firstAddress ? stored.values : {});
}

const store = () => writeDraft(VISIT, { address: location.hash, values: currentValues() });

addEventListener('hashchange', () => {
	[values, handed, offered] = [{}, offered, undefined];
	if (readDraft(VISIT)) writeDraft(VISIT);
});
// A page may have changed its address without being left, as a list does for its filter.
addEventListener('pagehide', () => readDraft(VISIT) && store());

export const readVisit = name => currentValues()[name];

// Keep a value until the visit ends. Without a value, this deletes it. The browser stores it, so it
// must not be a PIN or another secret.
export function writeVisit(name, value) {
	if (!value && !readVisit(name)) return;
	currentValues()[name] = value || undefined;
	store();
}

// Go to another page, and hand it a value that does not fit into its address.
export function handOver(address, value) {
	offered = address === location.hash ? undefined : value;
	location.hash = address;
}

// What the previous page has handed over. Only the first call gets it, so that a form is empty
// again after its work is done.
export function takeHanded() {
	const value = handed;
	handed = undefined;
	return value;
}

// Keep what is typed into a form until the visit ends, so that saving another form of the page does
// not discard it. The form must hold no secret. Once it is saved, call writeVisit(name).
export function keepEdits(name, form) {
	const member = input => (input.type === 'checkbox' ? 'checked' : 'value');
	for (const [field, value] of Object.entries(readVisit(name) ?? {})) {
		const input = form.elements[field];
		if (input) input[member(input)] = value;
	}
	form.addEventListener('input', ({ target: input }) => {
		if (input.type !== 'file')
			writeVisit(name, { ...readVisit(name), [input.name]: input[member(input)] });
	});
	return form;
}
