// "Replace a host": the move to a new session border controller. It rewrites the host in the routes
// and backups that are stored at numbers and entries, in the announcements of suspended numbers,
// and in the default route.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { $, addressOf, field, figure, html, refresh, table, toast } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import { isBlock } from '../model/number-format.js';
import { ROUTE_FIELDS, replaceUris, routeIn } from '../model/routes.js';
import { me, ownOcn } from '../model/session.js';
import { canonical, withHost } from '../model/sip-host.js';
import { orderLink } from '../ports/orders.js';
import { inBatches } from '../ui/batch.js';
import { askBulkChange } from '../ui/bulk-change.js';
import { failures, numberLink, paragraphs, sheetNote } from '../ui/components.js';
import { grouped } from '../ui/preview.js';
import { sendGuarded } from '../ui/selection.js';
import { hasOwnSuspension } from '../ui/suspension.js';
import { undoButton } from '../ui/undo.js';

function readHost(values, name) {
	const host = values[name].trim();
	if (/^([\w.-]+|\[[\da-f:.]+\])$/i.test(host)) return host;
	throw new Problem(
		t(
			'Write only a host name or an IP address, without sip: or a port. An IPv6 address needs brackets.',
		),
		name,
	);
}

const ownNames = (row, names) => names.filter(name => row[name] && !row.inherited?.includes(name));

// The carrier's default route, and the numbers and entries that may have a host
async function readRoutes(ocn, host) {
	const progress = n => toast(t('{n} numbers read …', { n: figure(n) }));
	const [numbers, entries, carrier] = await Promise.all([
		// For the authority of a sole carrier, also find routes without a holder.
		api.getAll('numbers', { q: host, carrier: !ownOcn() && ocn }, progress),
		api.getAll('routes', { carrier: ocn }),
		api.get(`carriers/${ocn}`),
	]).finally(() => toast(''));
	const showsEntry = row => isBlock(row.number) && row.carrier && row.kind !== 'extension';
	return {
		rows: [...entries, ...numbers.filter(row => !showsEntry(row))],
		usual: carrier.default_route,
	};
}

const setDefault = (ocn, route, options) =>
	api.change('PATCH', `carriers/${ocn}`, { default_route: route }, options);

// Change the default route as a part of `action`, and return the ids to undo. The answer has none.
async function moveDefault(ocn, route, action) {
	await setDefault(ocn, route, { action });
	const query = {
		type: 'carrier-changed',
		carrier: ocn,
		key: me.name,
		order: 'newest',
		limit: 1,
	};
	const { items } = await api.get('events', query).catch(() => ({ items: [] }));
	return items.filter(one => one.changes?.default_route?.[1] === route).map(one => one.action_id);
}

// The lines of the preview for the announcements that have the old host
const announcementLines = (rows, hosts) =>
	rows.filter(hasOwnSuspension).flatMap(({ number, suspended }) => {
		const next = withHost(suspended, hosts);
		return next ? [{ number, code: 'changed', changes: { suspended: [suspended, next] } }] : [];
	});

// An import cannot change a suspension. The condition keeps a resumed number in service.
function moveAnnouncements(lines, action) {
	function send(some) {
		const [old, suspended] = some[0].changes.suspended;
		const numbers = some.map(line => line.number);
		const body = { numbers, where: { suspended: old }, suspended };
		return sendGuarded('PATCH', 'numbers', body, { action });
	}
	const keyOf = line => line.changes.suspended[0];
	return inBatches(t('Changing'), lines, send, { lanes: 1, keyOf });
}

async function prepare(ocn, values) {
	const hosts = { from: canonical(readHost(values, 'from')), to: readHost(values, 'to') };
	if (hosts.from === canonical(hosts.to)) throw new Problem(t('This is the old host.'), 'to');
	const { rows, usual } = await readRoutes(ocn, hosts.from);
	const [edits, leftOut] = [[], []];
	for (const row of rows)
		try {
			const values = replaceUris(row, uri => withHost(uri, hosts));
			if (Object.keys(values).length) edits.push({ row, values });
		} catch (problem) {
			if (!(problem instanceof Problem)) throw problem;
			leftOut.push({ number: row.route_prefix ?? row.number, why: problem.message });
		}
	const announcements = announcementLines(rows, hosts);
	const more = grouped(announcements);
	const prepared = { edits, leftOut, announcements, more, host: hosts.from };
	const isIdle = !edits.length && !more.length;
	const next = withHost(usual, hosts);
	if (!next) return { ...prepared, rest: isIdle && (await remainder(ocn, hosts.from)) };
	try {
		await setDefault(ocn, next, { query: { dry_run: true } });
		return {
			...prepared,
			nextDefault: next,
			more: [{ label: t('Default route'), changes: { route: [usual, next] } }, ...more],
		};
	} catch (problem) {
		if (problem instanceof api.Outage) throw problem;
		return {
			...prepared,
			note: t('The default route stays. {reason}', { reason: problem.message }),
		};
	}
}

// The routes of a Number, entry or order that have a host, as { name, text }
function routesWith(host, row) {
	const hasHost = text =>
		text
			.match(/\[[^\]]*\]|[\w.-]+/g)
			?.map(canonical)
			.includes(host);
	const shown = (name, text) => {
		const route = name === 'naptr' && routeIn(row, text);
		return route ? { name: 'route', text: route.route } : { name, text };
	};
	return ownNames(row, [...ROUTE_FIELDS, 'naptr', 'suspended']).flatMap(name =>
		[row[name]]
			.flat()
			.filter(hasHost)
			.map(text => shown(name, text)),
	);
}

// What still has the old host, and what this key cannot check
async function remainder(ocn, host) {
	const seesAll = !me.ocn && !!ownOcn();
	const [{ rows, usual }, leavers, aging, orders] = await Promise.all([
		readRoutes(ocn, host),
		seesAll ? [] : api.getAll('numbers', { q: host, carrier: ocn, only: 'ported-out' }),
		api.getAll('numbers', { carrier: ocn, status: 'aging' }),
		api.getAll('ports', { state: 'open', brief: true, direction: me.ocn && 'in' }),
	]);
	const incoming = orders.filter(order => order.to.ocn === ocn);
	// A brief item has only the values of its first number.
	const read = order => (order.count > 1 && order.values ? api.get(`ports/${order.id}`) : order);
	const found = (row, where) => routesWith(host, row).map(route => ({ ...route, where }));
	const left = [
		...found({ route: usual }, () => t('Default route')),
		...[...rows, ...leavers].flatMap(row =>
			found({ ...row, ...row.published }, () => numberLink(row.route_prefix ?? row.number)),
		),
	];
	for (const order of incoming)
		for (const values of (await read(order)).values ?? [])
			left.push(
				...found(values, () => t('Port of {numbers}', { numbers: orderLink(order) })),
			);
	const cells = ({ where, name, text }) => [
		where(),
		html`<div>${labelOf(name)}: <bdi>${text}</bdi></div>`,
	];
	const heading = t('These still have {host}', { host });
	const clear = seesAll
		? t('No route in use has {host} now.', { host })
		: t('None of this carrier’s numbers and entries has {host} now.', { host });
	const unseen = incoming.filter(order => !order.values).length;
	const link = (page, query, text) => html`<a href=${addressOf(page, query)}>${text}</a>`;
	return html`<p><strong>${left.length ? heading : clear}</strong></p>
		${left.length > 0 && table(heading, [t('Number'), t('Value')], left, cells)}
		${paragraphs([
			incoming.length > 0 &&
				t('An open port order keeps its route. Replace the host again after its port.'),
			unseen > 0 &&
				t('{orders} of the authority may still have it.', {
					orders: link('ports', {}, plural(unseen, '{n} port order', '{n} port orders')),
				}),
			!seesAll &&
				t(
					'Routes without a holder, such as those to gateways, and other carriers’ routes were not checked. Have the authority search for the host before you turn it off.',
				),
			aging.length > 0 &&
				t('{numbers} may still have it. Reinstate shows the route first.', {
					numbers: link(
						'numbers',
						{ kind: 'aging', carrier: ocn },
						plural(aging.length, '{n} aging number', '{n} aging numbers'),
					),
				}),
		])}`;
}

// The announcements and the default route join the action of the other routes, so that one undo
// reverts them all.
async function finish(ocn, outcome, { host, announcements, nextDefault }) {
	const { action, notes } = outcome;
	const played = await moveAnnouncements(outcome.isComplete ? announcements : [], action);
	const n = outcome.n + played.done.length;
	const ids = [...outcome.ids, ...played.answers.map(answer => answer.action_id)];
	const failed = [...outcome.failed, ...played.failed];
	const next = outcome.isComplete && played.isComplete && nextDefault;
	const moved =
		next &&
		(await moveDefault(ocn, next, action).catch(problem => {
			notes.push(t('The default route stays. {reason}', { reason: problem.message }));
		}));
	const undone = [...ids, ...(moved || [])];
	const onUndone = () => $('dialog.wide')?.close();
	const rest = await remainder(ocn, host).catch(problem => paragraphs([problem.message]));
	const total = n + (moved ? 1 : 0);
	refresh();
	return html`<p class="tools"><strong>${plural(total, '{n} change applied.', '{n} changes applied.')}</strong>
			${undone.length > 0 && undoButton(undone, onUndone)}</p>
		${paragraphs(notes)}${failures(t('These did not succeed'), failed)}${rest}${sheetNote()}`;
}

export const replaceHost = ocn =>
	askBulkChange(
		t('Replace a host'),
		html`<p>${t('This moves the routes and backup routes of all numbers and entries, the announcements of suspended numbers, and the default route. Their users, ports and parameters stay.')}</p>
			${field({ label: t('Old host'), name: 'from', spellcheck: 'false', hint: t('Example: {host}', { host: 'sbc1.example' }) })}
			${field({ label: t('New host'), name: 'to', spellcheck: 'false' })}`,
		values => prepare(ocn, values),
		(outcome, prepared) => finish(ocn, outcome, prepared),
	);
