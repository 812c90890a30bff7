// Reads as much of an X.509 certificate (RFC 5280) as a person needs to see that it is the right
// one. Callers verify it; the console does not.
import { day } from './dom.js';
import { Refusal, isBlock, prefixOf } from './registry.js';

// Object identifiers, as the bytes of their DER form
const COMMON_NAME = '85,4,3';
const ORGANISATION = '85,4,10';
const ALT_NAMES = '85,29,17';
const TN_AUTH_LIST = '43,6,1,5,5,7,1,26'; // RFC 8226 9

const text = ({ bytes }) => new TextDecoder().decode(bytes);
const integer = bytes => bytes.reduce((sum, byte) => sum * 256 + byte, 0);

// The elements inside a DER element: [{ tag, bytes }]
function inside({ bytes }) {
	const elements = [];
	for (let at = 0; at < bytes.length;) {
		const [tag, size] = [bytes[at], bytes[at + 1]];
		const start = at + 2 + (size > 127 ? size - 128 : 0);
		at = start + (size > 127 ? integer(bytes.subarray(at + 2, start)) : size);
		if (!(at <= bytes.length)) throw new RangeError('an element is cut off');
		elements.push({ tag, bytes: bytes.subarray(start, at) });
	}
	return elements;
}

function timeOf(element) {
	const short = text(element);
	const whole = element.tag === 0x17 ? (short < '50' ? '20' : '19') + short : short;
	return Date.parse(whole.replace(/(....)(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:'));
}

function parse(der) {
	const fields = inside(inside(inside({ bytes: der })[0])[0]);
	const [, , , validity, subject] = fields.slice(fields[0].tag === 0xa0 ? 1 : 0);
	const byId = pairs =>
		new Map(pairs.map(inside).map(pair => [pair[0].bytes.join(), pair.at(-1)]));
	const listIn = element => (element ? inside(inside(element)[0]) : []);
	const names = byId(inside(subject).flatMap(inside));
	const extensions = byId(listIn(fields.find(one => one.tag === 0xa3)));
	const ocns = [];
	const ranges = [];
	for (const entry of listIn(extensions.get(TN_AUTH_LIST))) {
		const [value] = inside(entry);
		const [first, size] = entry.tag === 0xa1 ? inside(value) : [value, { bytes: [1] }];
		if (entry.tag === 0xa0) ocns.push(text(value));
		else ranges.push([text(first), String(Number(text(first)) + integer(size.bytes) - 1)]);
	}
	const titles = [COMMON_NAME, ORGANISATION].map(id => names.get(id)).filter(Boolean);
	for (const name of [...titles, ...listIn(extensions.get(ALT_NAMES))]) {
		const [, n] = /^(?:tel:|sips?:)?\+(\d+)(@|$)/.exec(text(name)) ?? [];
		if (n) ranges.push([n, n]);
	}
	return {
		der,
		subject: titles.map(text).join(', ') || 'No name',
		until: timeOf(inside(validity)[1]),
		ocns,
		ranges,
	};
}

// Read PEM or DER: { der, subject, until, ocns, ranges: [[first, last]] }; null if it is neither
export function readCertificate(bytes) {
	try {
		const [, pem] = /-BEGIN CERTIFICATE-+([^-]+)/.exec(text({ bytes })) ?? [];
		return parse(pem ? Uint8Array.from(atob(pem), c => c.charCodeAt(0)) : bytes);
	} catch {
		return null;
	}
}

export const titleOf = certificate =>
	certificate
		? `${certificate.subject}, until ${day(certificate.until)}`
		: 'A certificate of another kind';

// Refuse a certificate that cannot speak for a number or block.
export function checkCertificate(certificate, { n, ocn }, now) {
	const refusal = why => new Refusal(`${why} Choose another file.`, 'certificate');
	if (!certificate) throw refusal('This is not a certificate in the form PEM or DER.');
	const edge = (digit, { length }) => Number(isBlock(n) ? prefixOf(n).padEnd(length, digit) : n);
	const covers = ([first, last]) => first <= edge('0', first) && edge('9', first) <= last;
	if (!certificate.ocns.includes(ocn) && !certificate.ranges.some(covers))
		throw refusal(
			`“${certificate.subject}” names neither this number nor its carrier, ${ocn}.`,
		);
	if (!(certificate.until > now))
		throw refusal(`This certificate expired on ${day(certificate.until)}.`);
}
