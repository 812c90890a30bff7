// The client of the registrar's HTTP API (doc/openapi.yaml). Everything that goes wrong is thrown
// as a Problem.
import { groupIn, missingSamples, noteModel } from './grouping.js';
import { FROM_CONSOLE, language, t } from './text.js';
import { day, minute } from './time.js';

// A sentence for the person at the page, and the name of the form field that it is about. If the
// registrar refused, the Problem also has the other members of its answer, such as `status`, `code`,
// `detail`, `number`, `advice` and `obstacle`. `suggestion` is the range that a refused text
// probably means. A form shows the button `offer` after the sentence.
export class Problem extends Error {
	name = 'Problem';
	constructor(message, field, members) {
		super(message);
		Object.assign(this, members, { field });
	}
}

// The request itself is not at fault: it may succeed later.
export class Outage extends Problem {}

// The address in the browser names nothing that this key can open.
export class NoSuchPage extends Problem {}

// Make a `catch` handler that shows a refusal at `field`, if the registrar blames the JSON member
// `member`. Without `member`, it handles the refusals that name no member.
export const atField = (field, member) => problem => {
	if (!(problem instanceof Outage) && problem.field === member) problem.field = field;
	throw problem;
};

// Make a `catch` handler that returns `value` in place of a refusal with this HTTP status.
export const ifStatus = (status, value) => problem => {
	if (problem.status !== status) throw problem;
	return value;
};

const TIMEOUT_MS = 30000; // until the response headers arrive
const READ_PAUSES_MS = [500];
const CHANGE_PAUSES_MS = [500, 1000, 2000, 4000];
const SILENT = t('The registrar does not answer.');
const UNCHANGED = t(
	'Changes are not possible right now, so nothing was changed. Try again in a few minutes.',
);
const UNKNOWN = t('It is not known whether the change was made. It is safe to try again.');

let minSlot = 0; // the latest slot seen: a proxy may send the next call to another registrar
let clockOffset = 0;

// The registrar's time. The clock of this computer may be wrong.
export const now = () => Date.now() + clockOffset;

export const DAY_MS = 24 * 3600 * 1000;

// The Idempotency-Key of each change whose result is unknown, so that the person's own retry uses
// the same key. Once the page shows the current state, the same request is a new change.
const unanswered = new Map();
addEventListener('stale', () => unanswered.clear());

// Turn a message of the registrar into a sentence. `shown` are the number or field that the page
// shows beside it, which the sentence need not repeat.
export function sentence(message, ...shown) {
	let text = message.replace(/\.$/, '').replace(/(?<=aging until )\d{4}-\d\d-\d\d/, day);
	for (const name of shown) if (name) text = text.replace(`${name}: `, '');
	return groupIn(`${text.charAt(0).toUpperCase()}${text.slice(1)}.`);
}

// How many numbers some warnings, lines or parts stand for. Without a `count`, each stands for one.
export const totalOf = items => items.reduce((n, { count = 1 }) => n + count, 0);

const BAD_NUMBER = t('This is not a valid number. Write it with + and country code.');
export const ORDER_CLOSED = t(
	'This order is no longer open. If your number has moved against your will, tell your carrier at once.',
);
// Why a subscriber cannot cancel an order, by the API's `obstacle`
export const OBSTACLES = {
	closed: ORDER_CLOSED,
	porting: t(
		'The port has begun, and can no longer be stopped. If you did not ask for it, tell your carrier at once.',
	),
	'by-authority': t('The numbering authority has ordered this port. Ask it to cancel the port.'),
	recorded: t('To cancel the port, ask your carrier.'),
	'late-pin': t(
		'Your PIN was issued after this order, so it cannot stop the port. Use the link in your warning, or ask your carrier and the one that ordered the port.',
	),
};
// The refusals that a subscriber can get, by error code
const REFUSALS = {
	aging: t('This is not possible for a number that was released.'),
	length: BAD_NUMBER,
	limit: t('This is too long. Shorten it.'),
	locked: t('This is not possible while the number is locked.'),
	'no-order': ORDER_CLOSED,
	'not-a-number': BAD_NUMBER,
	'order-state': t('This is not possible while a port order is open. Ask your carrier.'),
	'pin-invalid': t(
		'Choose a PIN that is harder to guess, without spaces, accents or parts of your number.',
	),
	'pin-locked': t('Too many wrong PINs were tried. Try again later, or ask your carrier.'),
	'unknown-ocn': t('No carrier has this name. Choose one from the list.'),
	unprotected: t('This connection is not encrypted. Open the page with https.'),
};

// The form field for a JSON pointer
const fieldOf = pointer => pointer?.match(/([a-z][\w-]*)[\d/]*$/)?.[1];

let isForSubscriber = true; // until the registrar says that a key has signed in

// The registrar speaks English, and gives times in UTC. Other languages have their own sentences.
function explain({ status, code, number, field, detail, time, obstacle }, path) {
	if ((isForSubscriber || path === 'cancellation') && OBSTACLES[obstacle])
		return OBSTACLES[obstacle];
	if (language === 'en')
		return sentence(time ? detail.replace(time, minute(time)) : detail, number, fieldOf(field));
	if (REFUSALS[code]) return REFUSALS[code];
	if (status === 429 || status >= 500)
		return t('This is not possible right now. Try again later.');
	if (status === 401) return t('You have to sign in for this.');
	if (field === '/number' || (path === 'parse' && status === 400)) return BAD_NUMBER;
	return t('The registry has refused this ({code}). Ask your carrier.', { code });
}

async function attempt(method, url, body, headers) {
	const abort = new AbortController();
	const timer = body instanceof Blob ? 0 : setTimeout(() => abort.abort(), TIMEOUT_MS);
	const response = await fetch(url, {
		method,
		body,
		headers: { ...FROM_CONSOLE, ...(minSlot && { 'E164-Min-Slot': minSlot }), ...headers },
		cache: 'no-store',
		signal: abort.signal,
	}).catch(() => null);
	clearTimeout(timer);
	if (!response) return null;
	minSlot = Math.max(minSlot, response.headers.get('E164-Slot'));
	clockOffset = Date.parse(response.headers.get('Date')) - Date.now() || 0;
	return response;
}

// Whether an attempt that got a status of 500 or more, or no answer, has certainly changed nothing
const isWithoutEffect = problem => problem?.unchanged || problem?.code === 'busy';

// Say what became of a change that no registrar has confirmed. `cause` explains the last attempt's
// `problem`. It is left out where it speaks of the outcome too, as an earlier attempt may have had
// another one.
function outcomeOf(problem, cause, isInDoubt) {
	if (!isInDoubt) return UNCHANGED;
	return ['not-decided', 'busy'].includes(problem?.code) ? UNKNOWN : `${cause} ${UNKNOWN}`;
}

// Make a call, and repeat it while no registrar answers. Returns the successful Response.
// `isInDoubt` says that an earlier call may have made the same change. An Outage has that member too.
// The event `no-answer` announces a repetition, with a sentence as its detail.
async function call(method, path, query, body, headers, pauses, isInDoubt = false) {
	// The parameter `where` is repeated for each condition. Other lists are joined by commas.
	const given = Object.entries(query ?? {})
		.filter(([, value]) => value)
		.flatMap(([name, value]) => (name === 'where' ? value : [value]).map(one => [name, one]));
	const url = `/v1/${path}${given.length ? '?' : ''}${new URLSearchParams(given)}`;
	if (body) headers = { 'Content-Type': body.type ?? 'application/json', ...headers };
	let response, problem;
	for (const ms of [0, ...pauses]) {
		if (ms && !problem) dispatchEvent(new CustomEvent('no-answer', { detail: SILENT }));
		if (ms) await new Promise(resolve => setTimeout(resolve, ms));
		response = await attempt(method, url, body, headers);
		if (response?.ok) return response;
		problem = await response?.json().catch(() => null);
		if (!response || response.status >= 500) isInDoubt ||= !isWithoutEffect(problem);
		if (response?.status < 502) break;
	}
	if (response?.status < 500) await learnGroupings(problem);
	const message = problem?.detail ? explain(problem, path) : SILENT;
	if (!problem || response.status >= 500) {
		const isChange = headers?.['Idempotency-Key'];
		const text = isChange ? outcomeOf(problem, message, isInDoubt) : message;
		throw new Outage(text, undefined, { isInDoubt });
	}
	if (response.status === 401 && path !== 'login') {
		// Ask for a new sign-in only if a person waits for this call.
		if (method !== 'GET' || document.body.ariaBusy) dispatchEvent(new Event('signed-out'));
		throw new Outage(t('Your sign-in has ended. Sign in again.'), undefined, {
			...problem,
			isInDoubt,
		});
	}
	throw new Problem(message, fieldOf(problem.field) ?? problem.parameter, problem);
}

const BROKE_OFF = t('The answer of the registrar broke off.');
const whole = body =>
	body.catch(() => {
		throw new Outage(BROKE_OFF);
	});

// Have the registrar group the numbers in an answer (grouping.js), and return that answer. If this
// fails, the numbers are only harder to read.
export async function learnGroupings(answer) {
	const numbers = missingSamples(answer);
	if (!numbers.length) return answer;
	const response = await attempt('GET', `/v1/parse?${new URLSearchParams({ numbers })}`);
	(await response?.json().catch(() => null))?.formatted?.forEach(noteModel);
	return answer;
}

const jsonOf = response =>
	response.status === 204 ? null : whole(response.json()).then(learnGroupings);

// ---- reading

const read = (path, query, headers) => call('GET', path, query, null, headers, READ_PAUSES_MS);

export async function get(path, query, headers) {
	const answer = await jsonOf(await read(path, query, headers));
	if (path === 'login') isForSubscriber = answer.role === 'subscriber';
	return answer;
}

// Read a whole list as `pieces` of whole lines, because it may be too long for one string. `keep`
// gets each row and the header, and selects the `n` rows. `skipped` counts the records that have no
// column, and `defaults` the rows that rely on defaults or entries that the file lacks. A proxy can
// hide a truncation, so only the end line shows that the list is complete.
export async function getCsv(path, query, keep = () => true) {
	const response = await read(path, { ...query, end: true }, { Accept: 'text/csv' });
	const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
	const pieces = [];
	for (let rest = '', n = 0, end; ;) {
		const { value, done } = await whole(reader.read());
		if (done && (!end || rest)) throw new Outage(BROKE_OFF);
		if (done) return { pieces, n, skipped: Number(end[1]), defaults: Number(end[2]) };
		const lines = (rest + value).split('\n');
		rest = lines.pop();
		end = lines.at(-1)?.match(/^#end skipped=(\d+) defaults=(\d+)$/);
		if (end) lines.pop();
		if (lines.length && !pieces.length) pieces.push(`${lines.shift()}\n`);
		const rows = lines.filter(line => keep(line, pieces[0]));
		if (rows.length) pieces.push(`${rows.join('\n')}\n`);
		n += rows.length;
	}
}

// A number or block, with its ETag as `etag`
export async function getNumber(number, query) {
	const response = await read(`numbers/${number}`, { formatted: true, ...query });
	return { ...(await jsonOf(response)), etag: response.headers.get('ETag') };
}

export const PAGE_MAX = 1000; // items

// All items of a list. Events always have `next`, and say whether there are `more`. `onPage` gets
// the count so far, if more follow.
export async function getAll(path, query, onPage) {
	const all = [];
	for (let cursor; ;) {
		const {
			items,
			next,
			more = !!next,
		} = await get(path, { ...query, limit: PAGE_MAX, cursor });
		all.push(...items);
		if (!more) return all;
		onPage?.(all.length);
		cursor = next;
	}
}

// ---- changing

const encode = body => (body instanceof Blob ? body : body && JSON.stringify(body));

// Sign-ins, cancel links and dry runs have no Idempotency-Key.
export const post = (path, body, query) =>
	call('POST', path, query, encode(body), null, []).then(jsonOf);
// No retry: even a failed call removes the cookie, so a retry would hide the failure.
export const signOut = () => call('DELETE', 'login', null, null, null, []);

// An Idempotency-Key, or the token that makes several changes one action
export const newToken = () => crypto.getRandomValues(new Uint32Array(4)).join('-').padEnd(16, '-');

// `consume` reads the Response. Until it has, the result counts as unknown.
async function submit(method, path, body, { query, headers, action }, consume) {
	const data = encode(body);
	if (query?.dry_run)
		return consume(await call(method, path, query, data, headers, READ_PAUSES_MS));
	const id = body instanceof Blob ? body : `${method} ${path} ${query?.subscriber} ${data}`;
	const key = unanswered.get(id) ?? newToken();
	const isInDoubt = unanswered.delete(id);
	try {
		headers = { ...headers, 'Idempotency-Key': key, ...(action && { 'E164-Action': action }) };
		const response = await call(
			method,
			path,
			query,
			data,
			headers,
			CHANGE_PAUSES_MS,
			isInDoubt,
		);
		dispatchEvent(new CustomEvent('changed', { detail: body }));
		return await consume(response);
	} catch (problem) {
		if (problem instanceof Outage && problem.isInDoubt !== false) unanswered.set(id, key);
		throw problem;
	}
}

// `options` may have `query`, `headers`, and the token of an `action`.
export const change = (method, path, body, options = {}) =>
	submit(method, path, body, options, async response => {
		try {
			return await jsonOf(response);
		} catch (problem) {
			if (options.query?.dry_run) throw problem;
			throw new Outage(
				t('The change was made, but its answer broke off. Try again to see it.'),
			);
		}
	});

// Start an import or undo. `onLine` gets each line of its progress. Returns the result once
// the stream has ended, since the registrar refuses a carrier's next import until then.
export const stream = (path, body, query, onLine, action) =>
	submit('POST', path, body, { query, action }, async response => {
		const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
		for (let rest = '', result; ;) {
			const { value } = await reader.read().catch(() => ({}));
			if (value === undefined && result) return result;
			if (value === undefined) throw new Outage(t('The work was interrupted. Try again.'));
			const lines = (rest + value).split('\n');
			rest = lines.pop();
			for (const line of await learnGroupings(lines.map(text => JSON.parse(text)))) {
				if (line.type === 'result') result = line;
				else onLine(line);
			}
		}
	});
