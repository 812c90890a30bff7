// Reads as much of an X.509 certificate (RFC 5280) as a person needs to see that it is the right
// one. Callers verify it; the console does not.
import { Problem } from './api.js';
import { day } from './dom.js';
import { isBlock, prefixOf } from './number-format.js';
import { t } from './text.js';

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
	const lines = btoa(String.fromCharCode(...der)).replace(/.{1,64}/g, '$&\n');
	return {
		pem: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`,
		subject: titles.map(text).join(', ') || t('No name'),
		until: timeOf(inside(validity)[1]),
		ocns,
		ranges,
	};
}

// Read PEM or DER: { pem, subject, until, ocns, ranges: [[first, last]] }; null if it is neither
export function readCertificate(bytes) {
	try {
		const [, pem] = /-BEGIN CERTIFICATE-+([^-]+)/.exec(text({ bytes })) ?? [];
		return parse(pem ? Uint8Array.from(atob(pem), c => c.charCodeAt(0)) : bytes);
	} catch {
		return null;
	}
}

export function certificateTitle(pem) {
	const { subject, until } = readCertificate(new TextEncoder().encode(pem)) ?? {};
	return subject
		? t('{subject}, until {day}', { subject, day: day(until) })
		: t('A certificate of another kind');
}

// Refuse a certificate that cannot speak for a number or block.
export function checkCertificate(certificate, number, ocn, now) {
	const problem = why => new Problem(`${why} ${t('Choose another file.')}`, 'certificate');
	if (!certificate) throw problem(t('This is not a certificate in PEM or DER format.'));
	const edge = (digit, { length }) =>
		Number(isBlock(number) ? prefixOf(number).padEnd(length + 1, digit) : number);
	const covers = ([first, last]) => first <= edge('0', first) && edge('9', first) <= last;
	if (!certificate.ocns.includes(ocn) && !certificate.ranges.some(covers))
		throw problem(
			t('“{subject}” names neither this number nor its carrier, {ocn}.', {
				subject: certificate.subject,
				ocn,
			}),
		);
	if (!(certificate.until > now))
		throw problem(t('This certificate expired on {day}.', { day: day(certificate.until) }));
}
