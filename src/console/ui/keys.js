// The keys of a carrier or of the authority: their list, and the dialogs that add, rotate and
// revoke.
import * as api from '../base/api.js';
import { ask, day, dayEnd, field, html, isoDay, onClick, refresh, whenShown } from '../base/dom.js';
import { t } from '../base/text.js';
import { carriers, me, readCarriers, registry } from '../model/session.js';
import { carrierAddress, confirmButton, paragraphs, shownKey, state } from './components.js';
import { sortedTable } from './sorted-table.js';

export const EXPIRY_DAYS = 30; // days of warning before a key or certificate expires
const TERM_MIN_DAYS = 90; // the shortest term that a rotation suggests

const RIGHTS = {
	all: t('Everything'),
	port: t('Change and port'),
	change: t('Change'),
	read: t('Read'),
};

const ROLES = { authority: t('Everything'), reader: t('Read'), transfer: t('Transfer the zone') };

export function createKey(label, ocn, values) {
	const owner = ocn && { name: `${label}.${ocn.toLowerCase()}`, role: 'carrier', ocn };
	return api
		.change('POST', 'keys', { name: label, ...owner, ...values })
		.catch(api.atField('label', 'name'));
}

function creator({ created_by: name, ocn }) {
	if (name) return t('by {name}', { name: html`<bdi>${name}</bdi>` });
	return ocn ? t('by the authority') : t('by the operator');
}

// The checkbox for a carrier's `outside_ports`, which only the authority sets
export const outsidePortsBox = isOn => html`<p class="field"><label>
	<input type="checkbox" name="outside_ports" checked=${!!isOn} disabled=${!!me.ocn}>
	${t('Let the carrier record ports to and from carriers outside this registry')}</label></p>`;

// In a registry with one carrier, the authority gives its colleagues keys of that carrier.
const isForColleague = ocn => !!ocn && !me.ocn && ocn === registry.sole_carrier;

function usualRights(ocn) {
	if (!ocn) return 'reader';
	return isForColleague(ocn) ? 'port' : 'change';
}

const addKey = (ocn, { note, rights, expires } = {}) =>
	ask(
		t('Add a key'),
		[
			paragraphs([note]),
			[
				{
					label: t('Name'),
					name: 'label',
					hint: t('Who or what uses it. Example: billing'),
				},
				{
					label: t('Rights'),
					name: 'scope',
					options: Object.entries(ocn ? RIGHTS : ROLES),
					value: rights ?? usualRights(ocn),
					hint:
						ocn &&
						t(
							'Release, the default route and new keys need Everything (the scope “all”).',
						),
				},
				{
					label: t('Expires'),
					name: 'expires',
					type: 'date',
					value: expires,
					hint: t('Optional. The key works until this day ends.'),
				},
				{
					label: t('Single sign-on user'),
					name: 'user',
					hint: t('Optional. Example: jo@example.org'),
				},
			].map(field),
			isForColleague(ocn) && !carriers.get(ocn)?.outside_ports && outsidePortsBox(true),
		],
		t('Add key'),
		async ({ label, scope, expires, user, outside_ports: isGranted }) => {
			// Do this before creating the key, because a failure afterwards would lose its secret.
			if (isGranted && ['port', 'all'].includes(scope)) {
				await api.change('PATCH', `carriers/${ocn}`, { outside_ports: true });
				await readCarriers();
			}
			const key = await createKey(label.trim(), ocn, {
				[ocn ? 'scope' : 'role']: scope,
				user: user.trim() || undefined,
				expires: expires ? dayEnd(expires) : undefined,
			});
			refresh();
			return shownKey(key, t('Anybody who has it can act with its rights.'));
		},
	);

// The last day of a rotated key: the same term again, but not beyond `limit`
function nextExpiry({ created, expires }, limit) {
	if (!expires) return;
	const term = Math.max(Date.parse(expires) - Date.parse(created), TERM_MIN_DAYS * api.DAY_MS);
	// The day ends in the browser's time zone, up to two days after it begins in UTC.
	const end = Math.min(api.now() + term, limit ? Date.parse(limit) - 2 * api.DAY_MS : Infinity);
	if (end > Math.max(Date.parse(expires), api.now())) return isoDay(end);
}

// Give a key a new secret and expiry. If the registrar does not allow that, offer a second key.
async function askRotate(key, suggestion) {
	const rotate = (expires, query) =>
		api.change('POST', 'keys/rotate', { names: [key.name], expires }, { query });
	try {
		await rotate(undefined, { dry_run: true });
	} catch (problem) {
		if (problem.code !== 'not-authorized') throw problem;
		return addKey(key.ocn, {
			note: t(
				'Your key did not create {name}, so it cannot change its secret. Add a key that replaces it, and revoke {name} once the new one is in use.',
				key,
			),
			rights: key.scope ?? key.role,
			expires: suggestion,
		});
	}
	ask(
		t('Rotate {name}?', key),
		[
			paragraphs([
				t(
					'The key gets a new secret, and the old one stops working at once. Its rights and the keys that were created with it stay.',
				),
			]),
			field({
				label: t('Expires'),
				name: 'expires',
				type: 'date',
				value: suggestion,
				hint: t('Leave it empty to keep the expiry.'),
			}),
		],
		t('Rotate'),
		async ({ expires }) => {
			const { items } = await rotate(expires ? dayEnd(expires) : undefined);
			refresh();
			return shownKey(items[0], t('Give it to whoever used the old one.'));
		},
	);
}

const explainRotation = key =>
	ask(
		t('Rotate {name}', key),
		paragraphs([
			t('Your sign-in depends on this key, so you cannot rotate it here.'),
			key.ocn
				? t('Ask its creator or the authority to rotate it.')
				: t('Ask its creator or the operator to replace it.'),
		]),
	);

const rightsOf = key => RIGHTS[key.scope] ?? ROLES[key.role];

function expiryOf({ expires }) {
	if (!expires) return t('Never');
	const left = Date.parse(expires) - api.now();
	if (left >= EXPIRY_DAYS * api.DAY_MS) return day(expires);
	return state(left < 0 ? 'wrongly' : 'aging', day(expires));
}

// The keys of a carrier, or without `ocn` of the authority. The key named `wanted` gets the focus.
export function keyList(keys, ocn, wanted) {
	const descendants = ({ name }) =>
		keys.filter(key => key.created_by === name).flatMap(key => [key.name, ...descendants(key)]);
	const consequence = names =>
		names.length > 0
			? t(
					'It stops working at once, everywhere. So do the keys that were created with it: {names}. This cannot be undone.',
					{ names: names.join(', ') },
				)
			: t('It stops working at once, everywhere. This cannot be undone.');
	const isInUse = key => [key.name, ...descendants(key)].includes(me.name);
	const limit = keys.find(key => key.name === me.name)?.expires;
	function rotate(key) {
		const act = onClick(() =>
			isInUse(key) ? explainRotation(key) : askRotate(key, nextExpiry(key, limit)),
		);
		const button = html`<button class="plain" data-write=${!isInUse(key) && 'all'}
			aria-label=${t('Rotate {name}', key)} @click=${act}>${t('Rotate')}</button>`.firstElementChild;
		if (key.name === wanted) whenShown(() => button.focus());
		return button;
	}
	const lastUse = key => (key.last_used ? day(key.last_used) : t('Not known'));
	const revoke = key =>
		!isInUse(key) &&
		confirmButton({
			verb: t('Revoke'),
			object: key.name,
			kind: 'danger',
			needs: 'all',
			text: consequence(descendants(key)),
			act: () => api.change('DELETE', `keys/${key.name}`),
			done: t('{name} is revoked.', key),
		});
	const cells = key => [
		html`<bdi>${key.name}</bdi><div class="hint"><bdi>${key.user}</bdi></div>`,
		rightsOf(key),
		expiryOf(key),
		html`${day(key.created)}<div class="hint">${creator(key)}</div>`,
		key.name === me.name ? t('Now, by you') : lastUse(key),
		html`<div class="key-actions">${(key.expires || !isInUse(key)) && rotate(key)}${revoke(key)}</div>`,
	];
	const list = sortedTable({
		caption: t('Keys'),
		heads: [t('Name'), t('Rights'), t('Expires'), t('Created'), t('Last used'), ''],
		items: keys,
		cellsOf: cells,
		none: t('No key yet.'),
		keys: [key => key.name, rightsOf, key => key.expires, key => key.created],
		column: 0,
	});
	return html`<h2>${t('Keys')}</h2>
		<p class="hint">${t('Each administrator and each program has its own key.')}</p>
		${list}
		<p class="buttons"><button data-write="all" @click=${() => addKey(ocn)}>${t('Add a key')}</button>
			${
				!ocn &&
				registry.sole_carrier &&
				html`<button data-write="all" @click=${() => addKey(registry.sole_carrier)}>${t('Add a colleague’s key')}</button>
				<a href=${carrierAddress(registry.sole_carrier)}>${t('Colleagues’ keys')}</a>`
			}</p>`;
}
