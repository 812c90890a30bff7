// The values of a number or block, and the records that stand for them.
import { readCertificate, titleOf } from './certificate.js';
import { add, has, lacks, remove } from './dns.js';
import * as registry from './registry.js';
import { Refusal, addText, hasText, isBlock, nameOf, removeText } from './registry.js';
import { callRule, routeOf, ruleOf } from './route.js';
import { wholeNumber } from './tel.js';

// A value is an attribute with at most so many bytes, or a record of a type.
export const KINDS = {
	cnam: { label: 'Caller name', attribute: 'cnam', max: 64, isAscii: true },
	route: { label: 'Calls go to', type: 'NAPTR' },
	lrn: { label: 'Routing number', attribute: 'lrn', max: 30 },
	otc: { label: 'Operating company', attribute: 'otc', max: 16, isAscii: true },
	point: { label: 'Map point', type: 'LOC' },
	certificate: { label: 'Certificate', type: 'CERT' },
	subscriber: { label: 'User', attribute: 'assignee', max: 200 },
	zip: { label: 'ZIP code', attribute: 'zip', max: 16, isAscii: true },
	place: { label: 'Place', attribute: 'location', max: 200 },
};
const TYPES = ['TXT', 'NAPTR', 'LOC', 'CERT'];
const DEGREE = 3600000; // LOC counts thousandths of a second of arc, from 2^31 (RFC 1876)
const MIDDLE = 2 ** 31;
const PKIX = 1; // CERT holds a certificate (RFC 4398)
const IPKIX = 4; // or a link to it

// Whether a value is whois data. The place of a block is public.
export const isPrivate = (name, n) =>
	name === 'subscriber' || name === 'zip' || (name === 'place' && !isBlock(n));

// ---- reading

// The texts of a number's whois data
export const readWhois = async (n, pin) =>
	registry.textsOf(await registry.read(nameOf(n, 'w.'), 'TXT', pin));

// The data of the records that a number answers, by type, and its whois data
async function readRecords(n) {
	const whois = readWhois(n).catch(refusal => {
		if (refusal.rcode !== 'REFUSED') throw refusal;
		return null; // it is another carrier's
	});
	const ofType = async type => [
		type,
		(await registry.read(nameOf(n), type)).map(one => one.data),
	];
	return Object.fromEntries(
		await Promise.all([whois.then(texts => ['whois', texts]), ...TYPES.map(ofType)]),
	);
}

const pointOf = data =>
	data ? [4, 5].map(i => Number(((data[i] - MIDDLE) / DEGREE).toFixed(5))).join(', ') : '';

function valuesOf({ TXT, NAPTR, LOC, CERT: [cert], whois }, n) {
	const attributes = registry.fieldsOf(
		isBlock(n) ? [...TXT.flat(2), ...(whois ?? [])] : [...(whois ?? []), ...TXT.flat(2)],
	);
	const values = {};
	for (const name in KINDS) values[name] = attributes[KINDS[name].attribute] ?? '';
	values.route = routeOf(callRule(NAPTR), n);
	values.point = pointOf(LOC[0]);
	if (cert)
		values.certificate =
			cert[0] === IPKIX
				? new TextDecoder().decode(cert[3])
				: titleOf(readCertificate(cert[3]));
	return values;
}

// The blocks around a number or block, the innermost last: [{ number, ocn, location }]
export const blocksAround = async n =>
	(await registry.readTable(`${registry.prefixOf(n)}.blocks`)).filter(one => one.number !== n);

// A number or block with all that the key may see. `values` are its own; `inherited` are its
// block's.
export async function readNumber(n) {
	const [records, blocks] = await Promise.all([readRecords(n), blocksAround(n)]);
	const texts = records.TXT.flat(2);
	const { ocn, 'aging-until': aging, route } = registry.fieldsOf(texts);
	const around = blocks.at(-1);
	const block = ocn && around?.ocn === ocn ? around.number : undefined;
	const inherited = block ? valuesOf(await readRecords(block), n) : {};
	const values = valuesOf(records, n);
	for (const name in inherited)
		if (!values[name] || (name === 'route' && route)) inherited[name] = '';
		else if (values[name] === inherited[name]) values[name] = '';
	return {
		n,
		ocn,
		aging,
		block,
		records,
		values,
		inherited,
		rules: records.NAPTR,
		locks: registry.valuesIn(texts, 'lock'),
		isOurs: records.whois !== null,
	};
}

// The values before and after the last changes of a number: [{ slot, name, from, to }]
export async function readEdits(n) {
	const edits = new Map();
	for (const { slot, order, preference, service, removed, added } of await registry.readTable(
		`${n}.values`,
	)) {
		const text = removed ?? added ?? '';
		const rule = service && callRule([[Number(order), Number(preference), 'u', service, text]]);
		const name = rule
			? 'route'
			: Object.keys(KINDS).find(one => text.startsWith(`${KINDS[one].attribute}=`));
		if (!name) continue;
		const edit = edits.get(slot + name) ?? { slot, name, from: '', to: '' };
		edit[removed ? 'from' : 'to'] = rule ? routeOf(rule, n) : text.slice(text.indexOf('=') + 1);
		edits.set(slot + name, edit);
	}
	return [...edits.values()].filter(edit => edit.from !== edit.to);
}

// ---- writing

function attributeOf(name, value) {
	const { label, attribute, max, isAscii } = KINDS[name];
	const strange = isAscii && value.match(/[^ -~]/u);
	const { length } = new TextEncoder().encode(value);
	if (strange)
		throw new Refusal(`${label} cannot have “${strange}”. Use A to Z, digits and signs.`, name);
	if (length > max)
		throw new Refusal(`${label} has at most ${max} characters. This one has ${length}.`, name);
	return `${attribute}=${name === 'lrn' ? wholeNumber(value, name) : value}`;
}

// Latitude and longitude; null if the text is no point
export function readPoint(text) {
	const point = /^(-?[\d.]+)[, ]+(-?[\d.]+)$/.exec(text.trim())?.slice(1).map(Number);
	return point && Math.abs(point[0]) <= 90 && Math.abs(point[1]) <= 180 ? point : null;
}

function locOf(text) {
	const point = readPoint(text);
	if (!point)
		throw new Refusal(
			'Write latitude and longitude in degrees. Example: 40.8615, -73.9882',
			'point',
		);
	// size, precisions and altitude are the defaults of RFC 1876 3
	return [
		0,
		0x12,
		0x16,
		0x13,
		...point.map(part => Math.round(part * DEGREE) + MIDDLE),
		10000000,
	];
}

function certOf(value) {
	if (value.der) return [PKIX, 0, 0, value.der];
	if (!/^https?:\/\/[!-~]+$/.test(value))
		throw new Refusal(
			'Write a link that begins with https://, or choose a file.',
			'certificate',
		);
	return [IPKIX, 0, 0, new TextEncoder().encode(value)];
}

// The lines of an UPDATE that set values. An empty value brings the block's back.
export function changesOf({ n, rules, values = {} }, changed) {
	return Object.entries(changed)
		.flatMap(([name, value]) => {
			const { type, attribute } = KINDS[name];
			const owner = nameOf(n, isPrivate(name, n) ? 'w.' : '');
			if (name === 'route') {
				const old = callRule(rules); // rules for other services stay
				return [
					old && remove(owner, type, old),
					value && add(owner, type, ruleOf(value, old)),
				];
			}
			if (type)
				return [
					remove(owner, type),
					value && add(owner, type, (name === 'point' ? locOf : certOf)(value)),
				];
			if (value) return addText(owner, attributeOf(name, value));
			if (values[name]) return removeText(owner, `${attribute}=${values[name]}`);
			// A delete has to name the value. So replace the unknown one first.
			return [addText(owner, `${attribute}=100`), removeText(owner, `${attribute}=100`)];
		})
		.filter(Boolean);
}

// The number still has its holder, and the public records that change are still those that were
// read.
function conditionsOf({ n, ocn, records }, changed) {
	const owner = nameOf(n);
	const types = new Set(
		Object.keys(changed)
			.filter(name => !isPrivate(name, n))
			.map(name => KINDS[name].type ?? 'TXT'),
	);
	const same = type =>
		records[type].length
			? records[type].map(data => has(owner, type, data))
			: lacks(owner, type);
	return [hasText(`_has.${owner}`, `ocn=${ocn}`), ...[...types].flatMap(same)];
}

// Change values of a number, all or none. If somebody else was faster, the refusal stands at that
// field, and `num` has the new values.
export async function change(num, changed) {
	const names = Object.keys(changed);
	const shown = num.values;
	const fresh = await readNumber(num.n);
	if (fresh.ocn !== num.ocn) throw new Refusal('This number was moved or released meanwhile.');
	Object.assign(num, fresh);
	const lost = names.find(name => ![shown[name], changed[name]].includes(num.values[name]));
	if (lost)
		throw new Refusal(
			`Somebody else has changed this to “${num.values[lost] || 'none'}” meanwhile. ` +
				'Send again to replace it.',
			lost,
		);
	try {
		await registry.send(changesOf(num, changed), conditionsOf(num, changed));
	} catch (refusal) {
		if (/XRRSET/.test(refusal.rcode))
			throw new Refusal('Somebody else is changing this number. Send again.');
		if (refusal.rcode) refusal.field = await culprit(num, changed);
		throw refusal;
	}
}

// Have the registrar judge changes without making them.
export const tryOut = (changes, conditions = []) =>
	registry.send(changes, [hasText(`_dryrun.${registry.zone}`, '1'), ...conditions]);

// The first value that the registrar refuses
async function culprit(num, changed) {
	for (const [name, value] of Object.entries(changed))
		if (await tryOut(changesOf(num, { [name]: value })).catch(() => true)) return name;
}

// ---- the same for nsupdate

const quote = text => `"${text.replace(/["\\]/g, '\\$&')}"`;
const hex = (value, i) => value.toString(16).padStart(i < 4 ? 2 : 8, '0');
const SPELLINGS = {
	TXT: ([strings]) => strings.map(quote),
	NAPTR: data => data.map((one, i) => (i >= 2 && i <= 4 ? quote(one) : one)),
	LOC: data => ['\\# 16', ...data.map(hex)], // RFC 3597: exact, as a condition has to be
	CERT: data => [...data.slice(0, 3), btoa(String.fromCharCode(...data[3]))],
};

export function nsupdate(num, changed) {
	const line = (verb, { name, ttl, type, data }) =>
		[verb, name, ttl ?? [], type, data ? SPELLINGS[type](data) : []].flat().join(' ');
	return [
		`zone ${registry.zone}`,
		...conditionsOf(num, changed).map(one =>
			line(one.data ? 'prereq yxrrset' : 'prereq nxrrset', one),
		),
		...changesOf(num, changed).map(one =>
			line(one.class ? 'update delete' : 'update add', one),
		),
		'send',
	].join('\n');
}
