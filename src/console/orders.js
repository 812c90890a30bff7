// Questions and changes that pages share: who serves a number, ports, PINs, codes, locks, keys.
// doc/update.md has the same for nsupdate.
import { lacks, remove } from './dns.js';
import { DAY_MS, day } from './dom.js';
import * as registry from './registry.js';
import { Refusal, addText, hasText, isBlock, nameOf, removeText, send } from './registry.js';
import { changesOf } from './values.js';

// The public attributes of a number, with all its locks
export async function attributesOf(n) {
	const texts = registry.textsOf(await registry.read(nameOf(n), 'TXT'));
	const { 'aging-until': aging, ...others } = registry.fieldsOf(texts);
	return { ...others, aging, locks: registry.valuesIn(texts, 'lock') };
}

export async function readCarrier(ocn) {
	const [records, links] = await Promise.all(
		['TXT', 'URI'].map(type => registry.read(registry.carrierName(ocn), type)),
	);
	const texts = registry.textsOf(records);
	return {
		ocn,
		name: registry.fieldsOf(texts).name ?? ocn,
		contacts: registry.valuesIn(texts, 'contact'),
		site: links.map(one => one.data).find(data => /^https?:\/\//.test(data[2])),
	};
}

// The lines that replace the contacts at a name by those of a text, one a line
export function contactChanges(owner, before, text, ttl) {
	const wanted = text
		.split('\n')
		.map(line => line.trim())
		.filter(Boolean)
		.map(line => (line[0] === '+' ? line.replace(/[\s().-]/g, '') : line));
	const odd = wanted.find(one => !before.includes(one) && !/^(\+\d{7,15}|\S+@\S+)$/.test(one));
	if (odd)
		throw new Refusal(
			`“${odd}” is no e-mail address, and no number that begins with +.`,
			'contacts',
		);
	return [
		...before
			.filter(one => !wanted.includes(one))
			.map(one => removeText(owner, `contact=${one}`)),
		...wanted.map(one => addText(owner, `contact=${one}`, ttl)),
	];
}

// Free numbers that begin with some digits, at most 1,000
export const availableNumbers = async prefix =>
	registry
		.textsOf(await registry.read(`${prefix}.free.${registry.zone}`, 'TXT'))
		.filter(text => text !== 'more');

// ---- numbers come and go

export const claim = n => addText(nameOf(n), `ocn=${registry.me.ocn}`);

export async function allocate(all) {
	try {
		await send(
			all.map(claim),
			all.map(n => lacks(nameOf(n))),
		);
	} catch (refusal) {
		if (all.length > 1 || refusal.rcode !== 'YXDOMAIN') throw refusal;
		const { ocn } = await attributesOf(all[0]);
		throw new Refusal(
			ocn === registry.me.ocn
				? 'Your carrier has it already.'
				: `${registry.nameOfCarrier(ocn) ?? 'Somebody'} was faster. Choose another one.`,
		);
	}
}

// A block that routes calls needs _force: the page has asked before.
export const release = (all, ocn) =>
	send(
		all.map(n => addText(nameOf(n), 'status=released')),
		[
			...all.map(n => hasText(`_has.${nameOf(n)}`, `ocn=${ocn}`)),
			...(all.some(isBlock) ? [hasText(`_force.${registry.zone}`, '1')] : []),
		],
	);

export const reinstate = n => send([addText(nameOf(n), 'status=reinstated')]);
export const undo = ({ number, slot }) => send([addText(`_undo.${nameOf(number)}`, slot, 0)]);
export const unlock = n => send([removeText(nameOf(n), 'lock=port')]);

// Freeze or unfreeze the number, block or carrier at a name.
export const freeze = (owner, isOn) => send([(isOn ? addText : removeText)(owner, 'lock=all')]);

const CODE_MIN = 16; // characters; a PIN may have as many

// The ways to read a secret: [kind, text]. The codes of this page and of e164ctl have 20 capitals
// and digits; people write them in groups and in small letters.
function readingsOf(secret) {
	const code = secret.replaceAll('-', '').toUpperCase();
	const readings = code !== secret && /^[0-9A-Z]{20}$/.test(code) ? [['code', code]] : [];
	if (!/^[!-~]{6,64}$/.test(secret)) return readings;
	return [...readings, ...(secret.length >= CODE_MIN ? [['code', secret]] : []), ['pin', secret]];
}

// Move a number to this carrier, with values. One that is here already counts as done, so a list
// can be sent again; it gets the values only if it has no route. Returns whether it was here.
export async function port({ n, secret }, values) {
	const { ocn, aging, locks } = await attributesOf(n);
	const changes = changesOf({ n }, values);
	if (ocn === registry.me.ocn) {
		if (changes.length && !(await hasRoute(n))) await send(changes);
		return true;
	}
	if (!ocn && !aging) throw new Refusal('No carrier has this number. Check its digits.');
	if (!secret) throw new Refusal('Write the PIN or port code after the number.');
	const readings = readingsOf(secret.replace(/\s/g, ''));
	if (!readings.length) throw new Refusal('A PIN has 6 to 64 letters, digits or signs.');
	const isPin = readings[0][0] === 'pin';
	if (isPin && locks.includes('port'))
		throw new Refusal(
			'Its user has locked the number. Only a port code of its carrier moves it.',
		);
	for (const [kind, text] of readings)
		try {
			// A stale list of codes must not count as many wrong PINs.
			if (kind === 'pin' && /^([0-9A-Z]-?){20}$/.test(text)) break;
			await send([claim(n), ...changes], [hasText(`_${kind}.${nameOf(n)}`, text)]);
			return false;
		} catch (refusal) {
			if (refusal.rcode !== 'NXRRSET') throw refusal;
		}
	throw new Refusal(
		isPin
			? 'The PIN is wrong, or the number has none. After 5 wrong ones you have to wait.'
			: 'The code is wrong, used, replaced, too old, or for another carrier.',
	);
}

export const hasRoute = async n => (await registry.read(nameOf(n), 'NAPTR')).length > 0;

// ---- secrets

const random = (letters, length) =>
	Array.from(
		crypto.getRandomValues(new Uint32Array(length)),
		one => letters[one % letters.length],
	).join('');

export const SUBSCRIBER_PIN_MIN = 10; // characters: strangers could guess a shorter one
export const newPin = () => random('0123456789', SUBSCRIBER_PIN_MIN);

export function pinChange(n, pin, min) {
	if (!/^[!-~]*$/.test(pin) || pin.length < min || pin.length > 64)
		throw new Refusal(
			`A PIN has ${min} to 64 letters, digits or signs, without spaces.`,
			'pin',
		);
	return addText(`_pin.${nameOf(n)}`, pin, 0);
}

const CODE_MS = 7 * DAY_MS;

// A code is read aloud, so it has no letters that look like others.
export const newCode = () => random('23456789ABCDEFGHJKMNPQRSTVWXYZ', 20);
export const codesEnd = () => day(registry.now() + CODE_MS);

export function codeChange(n, ocn, code) {
	return addText(`_code.${nameOf(n)}`, `${ocn}:${code}`, CODE_MS / 1000);
}

export const cancelCode = n => send([remove(`_code.${nameOf(n)}`, 'TXT')]);

const keyOwner = (name, ocn) => `${name}._key.${registry.carrierName(ocn)}`;

// Make a key for a carrier, together with other changes. Returns name and text of its file.
export async function addKey({ label, may, until }, ocn, changes = [], conditions = []) {
	if (!/^[a-z0-9-]{1,63}$/.test(label))
		throw new Refusal('Use small letters, digits and hyphens.', 'label');
	const name = `${label}.${ocn.toLowerCase()}`;
	const secret = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))));
	const texts = [`hmac-sha256:${secret}`, may && `may=${may}`, until && `until=${until}`];
	const added = texts.filter(Boolean).map(text => addText(keyOwner(name, ocn), text, 0));
	await send([...changes, ...added], conditions, { field: 'label' });
	return {
		file: `${name}.key`,
		text: `key "${name}." {\n\talgorithm hmac-sha256;\n\tsecret "${secret}";\n};\n`,
	};
}

export const revokeKey = ({ name, ocn }) => send([remove(keyOwner(name, ocn))]);
