// The line to the registry: who is signed in, names in the zone, questions and changes. Everything
// that the registrar refuses is thrown as a Refusal.
import { Registrar, add, has, pause, readKey, remove } from './dns.js';

// A sentence for the person at the page, and the name of the field that it is about
export class Refusal extends Error {
	name = 'Refusal';
	constructor(message, field, rcode) {
		super(message);
		Object.assign(this, { field, rcode });
	}
}

// The registry has not judged the request: the same request may work later.
export class Outage extends Refusal {}

const unsigned = new Registrar();
let line = unsigned;
export let zone = ''; // with a dot at its end
export let apexDigits = ''; // all numbers of a national zone begin with them
export let me = null; // { role, ocn, key, may, until }
export let pools = []; // { prefix, pool, digits, block, aging, location }, outer ones first
export let carriers = new Map(); // by OCN: { ocn, name, contact, lock }

// The time of the registrar. The clock of this computer may be wrong.
export const now = () => Date.now() + line.ahead * 1000;

// ---- names. A number is its digits; a block is its prefix and an asterisk.

export const isBlock = n => n.endsWith('*');
export const prefixOf = n => n.replace('*', '');

// `part` is "w." for whois data and "h." for the history.
export const nameOf = (n, part = '') =>
	`${[...n.slice(apexDigits.length)].reverse().join('.')}.${part}${zone}`;

export const numberOf = name =>
	apexDigits +
	name
		.slice(0, -zone.length - 1)
		.split('.')
		.reverse()
		.join('');

export const carrierName = ocn => `${ocn}._ocn.${zone}`;

// ---- questions

const KEY_ERRORS = {
	BADKEY: 'This key was revoked, has expired, or is for another registry.',
	BADSIG: 'This key has another secret in the registry.',
};
const BLOCKED = 15; // RFC 8914 4.16
const SILENT = 'The registrar does not answer.';

function explain(failure, more = '') {
	if (failure instanceof RangeError) return new Refusal('This is too long. Make it shorter.');
	if (failure.code in KEY_ERRORS)
		return new Outage(`${KEY_ERRORS[failure.code]} Ask an administrator for a new one.`);
	return new Outage(SILENT + more);
}

async function query(name, type, options, by = options?.pin ? unsigned : line) {
	const { rcode, error, reason, answers } = await by.query(name, type, options).catch(failure => {
		throw explain(failure);
	});
	if (rcode === 'SERVFAIL') throw new Outage('The registrar cannot answer this right now.');
	if (error === BLOCKED)
		throw new Refusal('Too many wrong PINs came from here. Wait some minutes.', 'pin');
	if (rcode !== 'NOERROR' && rcode !== 'NXDOMAIN')
		throw new Refusal(sentence(reason || 'this key may not read that'), undefined, rcode);
	return answers.filter(record => record.type === type);
}

// The records of a type at a name. With a PIN the user of the number asks.
export const read = (name, type, pin) => query(name, type, { pin });

// A transfer that fails before its first message is tried again.
export async function* transfer(name, serial) {
	for (let left = 3; ; left--)
		try {
			for await (const records of line.transfer(name, serial)) {
				left = 0;
				yield records;
			}
			return;
		} catch (failure) {
			if (left === 0 || failure.code in KEY_ERRORS) throw explain(failure);
			await pause(500);
		}
}

// Strings "name=value" as an object
export function fieldsOf(strings) {
	const fields = {};
	for (const text of strings) {
		const at = text.indexOf('=');
		if (at > 0) fields[text.slice(0, at)] ??= text.slice(at + 1);
	}
	return fields;
}

export const textsOf = records => records.map(({ data }) => data[0][0]);

// All values of an attribute that may have several
export const valuesIn = (texts, name) =>
	texts.filter(text => text.startsWith(`${name}=`)).map(text => text.slice(name.length + 1));

// All rows of a table of the registrar (doc/reading.md)
export async function readTable(name, by = line) {
	const rows = [];
	for (let page = ''; ; page = `after-${rows.length}.`) {
		const records = await query(`${page}${name}.e164d.`, 'TXT', { isChaos: true }, by);
		const hasMore = records.at(-1)?.data[0][0] === 'more';
		if (hasMore) records.pop();
		rows.push(...records.map(({ data }) => fieldsOf(data[0])));
		if (!hasMore) return rows;
	}
}

export async function readPools() {
	pools = (await readTable('pools')).sort((a, b) => (a.prefix < b.prefix ? -1 : 1));
	return pools;
}

export async function readCarriers() {
	carriers = new Map((await readTable('carriers')).map(one => [one.ocn, one]));
	return [...carriers.values()];
}

// A name in another script is isolated, so that it does not turn its sentence around.
export function nameOfCarrier(ocn) {
	const name = carriers.get(ocn)?.name ?? ocn;
	return /[\u0590-\uffff]/.test(name) ? `\u2068${name}\u2069` : name;
}

// A rule for a number: that of the innermost pool that has it
export const poolRule = (n, name) =>
	pools.findLast(pool => n.startsWith(pool.prefix) && pool[name])?.[name];

export const agingDays = n => Number(poolRule(n, 'aging') ?? 45);

// ---- changes

export const addText = (name, text, ttl) => add(name, 'TXT', [[text]], ttl);
export const removeText = (name, text) => remove(name, 'TXT', [[text]]);
export const hasText = (name, text) => has(name, 'TXT', [[text]]);

// A reason of the registrar in the words of the console
function sentence(reason) {
	const text = reason
		.replace(/^(\S+: )+/, '')
		.replace(/^\w{4}(?= holds)/, nameOfCarrier);
	return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

// Send changes, all or none. The user of a number signs nothing.
export async function send(changes, conditions = [], { field, isSubscriber } = {}) {
	const unknown = ' It is not known whether the change was made. Look again in a minute.';
	const { rcode, reason } = await (isSubscriber ? unsigned : line)
		.update(zone, changes, conditions)
		.catch(failure => {
			throw explain(failure, unknown);
		});
	if (rcode === 'SERVFAIL') throw new Outage(`The registrars cannot decide now.${unknown}`);
	if (rcode !== 'NOERROR') throw new Refusal(sentence(reason || rcode), field, rcode);
}

// The reason why nothing can be changed now; empty if changes are possible
export async function obstacle() {
	if (me?.may === 'read') return 'This key reads. It cannot change anything.';
	const [cluster] = await readTable('cluster');
	const closed = 'Changes are not possible right now. Reading works.';
	if (cluster.changes === 'frozen')
		return 'The authority has frozen your carrier. Reading works, and calls go on.';
	if (cluster.changes === 'yes') return '';
	const why =
		cluster.changes === 'paused'
			? 'This registrar cannot store them.'
			: 'Too few registrars answer.';
	return `${closed} ${why} Try again in some minutes.`;
}

// ---- signing in

export async function begin() {
	const [[who]] = await Promise.all([readTable('whoami'), readPools()]);
	[zone, apexDigits] = [who.zone, who.prefix ?? ''];
}

export async function signIn(file) {
	const key = await readKey(await file.slice(0, 4096).text()).catch(() => {
		throw new Refusal(`${file.name} is not a key file. A key file begins with: key "name" {`);
	});
	const signed = new Registrar(key);
	const [{ role, ocn }] = await readTable('whoami', signed);
	if (role === 'transfer')
		throw new Refusal('This key is for servers that copy the registry. Choose another file.');
	const [keys] = await Promise.all([readTable('keys', signed), readCarriers()]);
	const name = key.name.slice(0, -1);
	const { may, until } = keys.find(one => one.name === name) ?? {};
	[line, me] = [signed, { role, ocn, key: name, may, until }];
}
