// DNS for the browser: messages, TSIG (RFC 8945), UPDATE (RFC 2136) and transfers, sent to e164-web
// over HTTPS (RFC 8484). A name is text that ends in a dot. The data of a record is the list of its
// fields.

// Number and fields of each type. 1 2 4 6: a number of that many bytes; n: name; s: string; t:
// strings, to the end; u: text, to the end; b: bytes behind their length; x: bytes, to the end.
// Other types have x (RFC 3597).
const TYPES = {
	SOA: [6, 'nn44444'],
	TXT: [16, 't'],
	LOC: [29, '1111444'],
	NAPTR: [35, '22sssn'],
	CERT: [37, '221x'],
	OPT: [41, 'x'],
	TSIG: [250, 'n62b22b'],
	IXFR: [251, 'x'],
	AXFR: [252, 'x'],
	ANY: [255, 'x'],
	URI: [256, '22u'],
};
const TYPE_NAMES = new Map(Object.entries(TYPES).map(([name, [number]]) => [number, name]));
const typeNumber = type => TYPES[type]?.[0] ?? Number(/^TYPE(\d+)$/.exec(type)[1]);
const typeName = number => TYPE_NAMES.get(number) ?? `TYPE${number}`;
const fieldsOf = type => TYPES[type]?.[1] ?? 'x';

const RCODES = [
	'NOERROR',
	'FORMERR',
	'SERVFAIL',
	'NXDOMAIN',
	'NOTIMP',
	'REFUSED',
	'YXDOMAIN',
	'YXRRSET',
	'NXRRSET',
	'NOTAUTH',
	'NOTZONE',
];
const IN = 1,
	CHAOS = 3,
	NONE = 254,
	ANY = 255,
	QUERY = 0,
	UPDATE = 5 << 11;
const PIN_OPTION = 65164; // EDNS: the PIN with which a user reads (doc/reading.md)
const ATTEMPTS = 5; // twice as many if the registrar says that it is busy

const dnsError = (text, code) => Object.assign(new Error(text), { code });

// Text. DNS has bytes: one that is not UTF-8 becomes U+DC80 to U+DCFF, and the same byte again when
// it is written.
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const latin = new TextDecoder('latin1');

function textOf(bytes) {
	try {
		return utf8.decode(bytes);
	} catch {
		return Array.from(bytes, b => String.fromCharCode(b < 128 ? b : 0xdc00 + b)).join('');
	}
}

function bytesOf(text) {
	if (/^[ -~]*$/.test(text)) return Array.from(text, c => c.charCodeAt(0));
	return Array.from(text).flatMap(c =>
		/^[\udc80-\udcff]$/.test(c) ? c.charCodeAt(0) - 0xdc00 : [...new TextEncoder().encode(c)],
	);
}

function joined(parts) {
	const all = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
	parts.reduce((at, part) => (all.set(part, at), at + part.length), 0);
	return all;
}

class Writer {
	bytes = [];
	fields(kinds, values) {
		Array.from(kinds, (kind, i) => this.field(kind, values[i]));
		return this;
	}
	field(kind, value) {
		switch (kind) {
			case 'n':
				return this.name(value);
			case 's':
				return this.counted(bytesOf(value), 1);
			case 't':
				return value.forEach(text => this.counted(bytesOf(text), 1));
			case 'u':
				return this.raw(bytesOf(value));
			case 'b':
				return this.counted(value, 2);
			case 'x':
				return this.raw(value);
			default:
				return this.number(value, Number(kind));
		}
	}
	raw(bytes) {
		bytes.forEach(b => this.number(b, 1));
	}
	number(value, size) {
		if (!(value >= 0 && value < 256 ** size)) throw new RangeError(`${value} does not fit`);
		for (let i = size - 1; i >= 0; i--) this.bytes.push(Math.floor(value / 256 ** i) % 256);
	}
	counted(bytes, size) {
		if (bytes.length >= 256 ** size) throw new RangeError('longer than DNS allows');
		this.number(bytes.length, size);
		this.raw(bytes);
	}
	name(text) {
		const start = this.bytes.length;
		for (const label of text.match(/(\\\d{3}|\\.|[^\\.])+/gs) ?? []) {
			const bytes = label
				.match(/\\\d{3}|\\?./gsu)
				.flatMap(c =>
					c.length === 4 ? Number(c.slice(1)) : bytesOf(c.replace(/^\\/, '')),
				);
			if (bytes.length > 63) throw new RangeError(`a label of ${text} is too long`);
			this.counted(bytes, 1);
		}
		this.number(0, 1);
		if (this.bytes.length - start > 255) throw new RangeError(`${text} is too long`);
	}
	record({ name, type, class: of = IN, ttl = 0, data }) {
		const inner = data ? new Writer().fields(fieldsOf(type), data).bytes : [];
		return this.fields('n224b', [name, typeNumber(type), of, ttl, inner]);
	}
}

class Reader {
	names = new Map();
	at = 0;
	constructor(bytes) {
		this.bytes = bytes;
		this.ascii = latin.decode(bytes); // one character a byte: slices of it are cheap
	}
	fields(kinds, end = this.bytes.length) {
		const values = [];
		for (const kind of kinds) values.push(this.field(kind, end));
		return values;
	}
	field(kind, end) {
		switch (kind) {
			case 'n':
				return this.name();
			case 's':
				return this.text(this.number(1));
			case 't': {
				const texts = [];
				while (this.at < end) texts.push(this.text(this.number(1)));
				return texts;
			}
			case 'u':
				return this.text(end - this.at);
			case 'b':
				return this.advance(this.number(2));
			case 'x':
				return this.advance(end - this.at);
			default:
				return this.number(Number(kind));
		}
	}
	// Pass some bytes, and return where they begin.
	pass(length) {
		this.at += length;
		if (length < 0 || this.at > this.bytes.length)
			throw new RangeError('the message is cut off');
		return this.at - length;
	}
	advance(length) {
		return this.bytes.subarray(this.pass(length), this.at);
	}
	text(length) {
		const start = this.pass(length);
		for (let i = start; i < this.at; i++)
			if (this.bytes[i] > 127) return textOf(this.bytes.subarray(start, this.at));
		return this.ascii.slice(start, this.at);
	}
	number(size) {
		let value = 0;
		for (let i = this.pass(size); i < this.at; i++) value = value * 256 + this.bytes[i];
		return value;
	}
	name() {
		const { text, end } = this.nameAt(this.at, 0);
		this.at = end;
		return text || '.';
	}
	// A name is its first label and the name behind that, which is often known already.
	nameAt(at, depth) {
		const known = this.names.get(at);
		if (known) return known;
		const length = this.bytes[at],
			isPointer = length >= 192;
		const next = isPointer ? (length - 192) * 256 + this.bytes[at + 1] : at + 1 + length;
		if (depth > 128 || !(isPointer ? next < at : length < 64 && next <= this.bytes.length))
			throw new RangeError('a name is wrong');
		const rest = length ? this.nameAt(next, depth + 1) : { text: '', end: next };
		const label = length && !isPointer ? `${this.label(at + 1, next)}.` : '';
		const found = { text: label + rest.text, end: isPointer ? at + 2 : rest.end };
		if (!isPointer) this.names.set(at, found);
		return found;
	}
	label(at, end) {
		const first = this.ascii[at];
		if (end === at + 1 && first >= '0' && first <= '9') return first;
		const escaped = c =>
			c === '.' || c === '\\' ? `\\${c}` : `\\${String(c.charCodeAt(0)).padStart(3, '0')}`;
		return String.fromCharCode(...this.bytes.subarray(at, end)).replace(
			/[^!-~]|[.\\]/g,
			escaped,
		);
	}
	record() {
		const start = this.at;
		const name = this.name();
		const type = typeName(this.number(2));
		const of = this.number(2);
		const ttl = this.number(4);
		const length = this.number(2);
		const end = this.at + length;
		const data = length ? this.fields(fieldsOf(type), end) : [];
		if (this.at !== end) throw new RangeError(`a record of ${name} has a wrong length`);
		return { name, type, class: of, ttl, data, start };
	}
}

let lastId = crypto.getRandomValues(new Uint16Array(1))[0];

// Makes a message. In an UPDATE the answers are the conditions and the authorities are the changes.
function build(flags, { name, type, class: of = IN, pin }, answers = [], authorities = []) {
	const writer = new Writer();
	// The same UPDATE twice in a second has to be two messages, or the second one is not done.
	lastId = (lastId + 1) % 65536;
	writer.fields('222222', [lastId, flags, 1, answers.length, authorities.length, 1]);
	writer.fields('n22', [name, typeNumber(type), of]);
	const options = pin ? new Writer().fields('2b', [PIN_OPTION, bytesOf(pin)]).bytes : [];
	const edns = { name: '.', type: 'OPT', class: 65535, data: [options] }; // asks for reasons, too
	for (const record of [...answers, ...authorities, edns]) writer.record(record);
	if (writer.bytes.length > 65000) throw new RangeError('too much for one message');
	return Uint8Array.from(writer.bytes);
}

function parse(bytes) {
	const reader = new Reader(bytes);
	const [id, flags, questions, ...counts] = reader.fields('222222');
	for (let i = 0; i < questions; i++) reader.fields('n22');
	const [answers, authorities, additional] = counts.map(count =>
		Array.from({ length: count }, () => reader.record()),
	);
	const tsig = additional.at(-1)?.type === 'TSIG' ? additional.at(-1) : null;
	return {
		id,
		flags,
		rcode: RCODES[flags % 16] ?? `RCODE${flags % 16}`,
		...errorOf(additional),
		answers,
		authorities,
		additional,
		tsig,
	};
}

// Code and text of an extended error (RFC 8914).
function errorOf(additional) {
	const options = new Reader(
		additional.find(record => record.type === 'OPT')?.data[0] ?? new Uint8Array(),
	);
	while (options.at < options.bytes.length) {
		const [code, value] = options.fields('2b');
		if (code === 15)
			return { error: value[0] * 256 + value[1], reason: textOf(value.subarray(2)) };
	}
	return {};
}

// Reads a key file as tsig-keygen writes it. The secret goes into WebCrypto, and no script gets it
// out again.
export async function readKey(text) {
	const form =
		/key\s+"?([^\s"{]+)"?\s*\{\s*algorithm\s+"?hmac-sha(256|384|512)"?\s*;\s*secret\s+"?([\w+/=]+)"?\s*;\s*\}/i;
	const [, name, bits, secret] = form.exec(text) ?? [];
	if (!name) throw dnsError('this is not a key file', 'NOKEY');
	const bytes = Uint8Array.from(atob(secret), c => c.charCodeAt(0));
	const hmac = await crypto.subtle.importKey(
		'raw',
		bytes,
		{ name: 'HMAC', hash: `SHA-${bits}` },
		false,
		['sign', 'verify'],
	);
	return {
		name: `${name.replace(/\.$/, '')}.`.toLowerCase(),
		algorithm: `hmac-sha${bits}.`,
		hmac,
	};
}

// The bytes that a signature covers: the signature before it, the message, and what the TSIG says;
// later in a stream only its time.
function covered(key, macBefore, message, [, time, fudge, , , error, other], isLater) {
	const before = macBefore ? new Writer().fields('b', [macBefore]).bytes : [];
	const after = isLater
		? new Writer().fields('62', [time, fudge])
		: new Writer().fields('n24n622b', [
				key.name,
				ANY,
				0,
				key.algorithm,
				time,
				fudge,
				error,
				other,
			]);
	return joined([before, message, after.bytes]);
}

async function sign(message, key, time) {
	const data = [key.algorithm, time, 300, [], message[0] * 256 + message[1], 0, []];
	const mac = (data[3] = new Uint8Array(
		await crypto.subtle.sign('HMAC', key.hmac, covered(key, null, message, data)),
	));
	const bytes = joined([
		message,
		new Writer().record({ name: key.name, type: 'TSIG', class: ANY, data }).bytes,
	]);
	bytes[11]++; // the number of additional records, which was 1
	return { bytes, mac };
}

// Checks the signature of an answer and returns it: the next message of a stream continues it.
// Registrars sign every message.
async function verify(bytes, { tsig }, key, macBefore, now, isLater = false) {
	if (!tsig) throw dnsError('the answer is not signed', 'UNSIGNED');
	const [algorithm, time, fudge, mac, id, error, other] = tsig.data;
	if (error === 16 || error === 17)
		throw error === 17
			? dnsError('the registrar does not know this key', 'BADKEY')
			: dnsError('the registrar has another secret for this key', 'BADSIG');
	const message = bytes.slice(0, tsig.start);
	message.set([id >> 8, id & 255]);
	message[11]--; // the TSIG is not counted
	const isOurs =
		tsig.name.toLowerCase() === key.name && algorithm.toLowerCase() === key.algorithm;
	if (
		!isOurs ||
		!(await crypto.subtle.verify(
			'HMAC',
			key.hmac,
			mac,
			covered(key, macBefore, message, tsig.data, isLater),
		))
	)
		throw dnsError('the signature of the answer is wrong', 'BADSIG');
	if (error === 18)
		throw Object.assign(dnsError('this clock is wrong', 'BADTIME'), {
			time: new Reader(other).number(6),
		});
	if (Math.abs(now - time) > fudge) throw dnsError('the answer is old', 'OLD');
	return mac;
}

// Changes and conditions of an UPDATE.
export const add = (name, type, data, ttl = 300) => ({ name, type, data, ttl });
export const remove = (name, type = 'ANY', data = null) => ({
	name,
	type,
	data,
	class: data ? NONE : ANY,
});
export const lacks = (name, type = 'ANY') => ({ name, type, class: NONE });
export const has = (name, type, data) => ({ name, type, data });

export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));

// A registrar behind e164-web. With a key each message is signed, and no other answers are
// believed.
export class Registrar {
	ahead = 0; // seconds that the registrar's clock is ahead of this one
	constructor(key = null) {
		this.key = key;
	}
	#now() {
		return Math.floor(Date.now() / 1000) + this.ahead;
	}
	async #post(path, type, body, signal) {
		const response = await fetch(path, {
			method: 'POST',
			headers: { 'content-type': type },
			body,
			signal,
		});
		if (!response.ok) throw dnsError(await response.text(), response.status);
		return response;
	}
	// Sends the same bytes until there is an answer: the registrar gives them the first result
	// again, and does nothing twice.
	async #ask(message) {
		let signed = this.key ? await sign(message, this.key, this.#now()) : { bytes: message };
		for (let attempt = 1; ; attempt++) {
			try {
				const response = await this.#post(
					'/dns-query',
					'application/dns-message',
					signed.bytes,
					AbortSignal.timeout(10000),
				);
				const bytes = new Uint8Array(await response.arrayBuffer()),
					answer = parse(bytes);
				if (this.key && answer.rcode !== 'SERVFAIL')
					await verify(bytes, answer, this.key, signed.mac, this.#now());
				if (answer.rcode !== 'SERVFAIL' || attempt === 2 * ATTEMPTS) return answer;
			} catch (error) {
				if (error.code === 'BADTIME' && attempt < ATTEMPTS) {
					this.ahead += error.time - this.#now();
					signed = await sign(message, this.key, this.#now());
				} else if (
					attempt >= ATTEMPTS ||
					!(
						error.code >= 500 ||
						error.name === 'TypeError' ||
						error.name === 'TimeoutError'
					)
				) {
					throw error;
				}
			}
			await pause(Math.min(1500, 100 * 2 ** attempt));
		}
	}
	query(name, type, { isChaos, pin } = {}) {
		return this.#ask(build(QUERY, { name, type, class: isChaos ? CHAOS : IN, pin }));
	}
	// Done as a whole or not at all. SERVFAIL: not known. Otherwise rcode tells, and reason says
	// why it was refused.
	update(zone, changes, conditions = []) {
		return this.#ask(build(UPDATE, { name: zone, type: 'SOA' }, conditions, changes));
	}
	// The records of a transfer, a list for each message; the page can go on between them. With a
	// serial it is an IXFR (RFC 1995).
	async *transfer(name, serial) {
		const known =
			serial === undefined ? [] : [add(name, 'SOA', ['.', '.', serial, 0, 0, 0, 0])];
		const question = build(QUERY, { name, type: known.length ? 'IXFR' : 'AXFR' }, [], known);
		let { bytes, mac } = await sign(question, this.key, this.#now());
		const framed = new Uint8Array(new Writer().fields('b', [bytes]).bytes);
		const { body } = await this.#post('/dns-stream', 'application/octet-stream', framed);
		const serials = []; // of the SOA records so far
		let total = 0;
		let paused = 0;
		for await (const bytes of messages(body)) {
			const answer = parse(bytes);
			mac = await verify(bytes, answer, this.key, mac, this.#now(), total > 0);
			if (answer.rcode !== 'NOERROR')
				throw dnsError(answer.reason || answer.rcode, answer.rcode);
			total += answer.answers.length;
			for (const { type, data } of answer.answers) if (type === 'SOA') serials.push(data[2]);
			yield answer.answers;
			if (performance.now() - paused > 40) {
				await pause(0);
				paused = performance.now();
			}
		}
		// A registrar that is killed looks like one that has finished: only the last SOA tells.
		const isCurrent = known.length > 0 && total === 1;
		const isWhole = total > 0 && serials.length % 2 === 0 && serials.at(-1) === serials[0];
		if (!isCurrent && !isWhole) throw dnsError('the transfer was cut off', 'CUTOFF');
	}
}

// The messages of a stream, each behind its length.
async function* messages(stream) {
	const reader = stream.getReader();
	let rest = new Uint8Array(0);
	try {
		for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
			rest = joined([rest, chunk.value]);
			for (
				let length;
				rest.length >= 2 && rest.length >= (length = 2 + rest[0] * 256 + rest[1]);
				rest = rest.subarray(length)
			)
				yield rest.subarray(2, length);
		}
	} finally {
		reader.cancel().catch(() => {});
	}
}
