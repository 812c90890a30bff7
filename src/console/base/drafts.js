// What a tab remembers until the sign-out. It is in the session storage, so it survives a reload and
// an expired sign-in. A draft also outlasts its page, so it is only for suggestions, and for edits
// that are tied to their number; a form's values go into visit.js. Never store a PIN or another secret.

const ITEM = 'drafts';
const otherTabs = new BroadcastChannel(ITEM);
let owner; // the name of the key whose drafts these are
let drafts = {};

function store() {
	try {
		sessionStorage.removeItem(ITEM);
		if (Object.keys(drafts).length)
			sessionStorage.setItem(ITEM, JSON.stringify({ owner, drafts }));
	} catch {
		// The storage is full or forbidden: drafts then last until a reload.
	}
}

// Load the drafts of the key that is signed in, and delete those of any other.
export function claimDrafts(key) {
	if (key === owner) return;
	[owner, drafts] = [key, {}];
	try {
		const stored = JSON.parse(sessionStorage.getItem(ITEM));
		if (stored?.owner === key) drafts = { ...stored.drafts };
	} catch {
		// The storage is forbidden or its content is malformed: start without drafts.
	}
	store();
}

export const readDraft = name => drafts[name];

// Without a value, this deletes the draft.
export function writeDraft(name, value) {
	if (value) drafts[name] = value;
	else delete drafts[name];
	store();
}

function forget() {
	drafts = {};
	store();
}
otherTabs.onmessage = forget;

// Delete the drafts of all tabs, since they share the sign-in.
export function forgetDrafts() {
	forget();
	otherTabs.postMessage('forget');
}

// ---- preferences of the signed-in key, which outlast the session and so hold no personal data

export function readPreference(name) {
	try {
		return JSON.parse(localStorage.getItem(`${name} ${owner}`));
	} catch {
		return null; // the storage is forbidden
	}
}

export function writePreference(name, value) {
	try {
		localStorage.setItem(`${name} ${owner}`, JSON.stringify(value));
	} catch {
		// The storage is full or forbidden: the default applies again next time.
	}
}
