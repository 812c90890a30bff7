// What the fields Route and Backup route stand for: the records that callers try first and second.
// A rank is a NAPTR's order and preference. The API shows only the ranks 100 10 and 100 20 as
// `route` and `backup_route`. An imported zone may use any others, which are raw records in
// `naptr`. The registrar then lists all routes in `call_routes`, so the console parses no record.
import { Problem } from '../base/api.js';
import { t } from '../base/text.js';

export const ROUTE_FIELDS = ['route', 'backup_route'];
const PREFERENCES = { route: 10, backup_route: 20 }; // of the order 100
const BACKUP_STEP = 10;

// The call route that an element of `naptr` stands for; nothing for a record of another service.
// `row` is the Number, entry or event that has the record.
export const routeIn = (row, record) => row.call_routes?.find(one => one.naptr === record);

const rankOf = name => ({ order: 100, preference: PREFERENCES[name] });
const compare = (a, b) => a.order - b.order || a.preference - b.preference;

// `inherited` names `naptr` only if all records are inherited, so check the route's source too.
const inheritsRecords = ({ inherited, from_entry: entries, number }) =>
	inherited?.includes('naptr') || (!!entries?.route && entries.route !== number);

// A Number or entry whose `route` and `backup_route` are those that get the calls. If it has raw
// call routes of its own, `ranked` lists all its call routes in the order in which they ring.
export function withRoutes(row) {
	const all = row.call_routes;
	if (!all || row.ranked) return row;
	const isInherited = inheritsRecords(row);
	const inherited = [
		...(row.inherited ?? []).filter(name => !ROUTE_FIELDS.includes(name)),
		...ROUTE_FIELDS.slice(0, isInherited ? all.length : 0),
	];
	const [route, backup] = all.map(one => one.route);
	return { ...row, route, backup_route: backup, inherited, ranked: isInherited ? [] : all };
}

const isShared = (ranked, rank) => ranked.filter(one => !compare(one, rank)).length > 1;
const whyShared = () => t('Several routes share its calls. Edit its raw records.');

// Why a field cannot be edited; nothing if it can
export function whyReadOnly(row, name) {
	const { ranked = [] } = withRoutes(row);
	const own = ranked[ROUTE_FIELDS.indexOf(name)];
	if (own?.custom) return t('It has a pattern of its own. Edit its raw records.');
	if (own && isShared(ranked, own)) return whyShared();
}

// The registrar replaces only the record of this rank. Without a text, it removes that record.
const atRank = ({ order, preference }, text) => `rank ${order} ${preference} ${text}`.trim();

// The texts to send for changed fields, so that each route keeps its rank
export function keepRanks(row, changed) {
	const [first, second] = withRoutes(row).ranked ?? [];
	const names = ROUTE_FIELDS.filter(name => name in changed);
	for (const name of names)
		if (whyReadOnly(row, name)) throw new Problem(whyReadOnly(row, name), name);
	// Removing the route also removes its backups.
	if (!first || ['', 'none'].includes(changed.route)) return changed;
	const isEarly = compare(first, rankOf('backup_route')) < 0;
	const ranks = {
		route: first,
		backup_route:
			second ??
			(isEarly
				? rankOf('backup_route')
				: { ...first, preference: first.preference + BACKUP_STEP }),
	};
	const ranked = names.map(name => [name, atRank(ranks[name], changed[name])]);
	return { ...changed, ...Object.fromEntries(ranked) };
}

// The texts to send so that each of a row's own SIP URIs becomes what `replace` returns for it, if
// that is anything. Ranks and patterns stay. It throws a Problem if another route would be deleted.
export function replaceUris(row, replace) {
	const { ranked = [] } = withRoutes(row);
	const changed = {};
	for (const name of ROUTE_FIELDS) {
		const next = row[name] && !row.inherited?.includes(name) && replace(row[name]);
		if (!next) continue;
		if (isShared(ranked, rankOf(name))) throw new Problem(whyShared());
		changed[name] = ranked.length ? atRank(rankOf(name), next) : next;
	}
	const isOwn = record => !routeIn(row, record) || !inheritsRecords(row);
	const records = row.inherited?.includes('naptr') ? [] : (row.naptr?.filter(isOwn) ?? []);
	const naptr = records.map(one => one.replace(/(?<=!)sips?:[^!]*/i, uri => replace(uri) ?? uri));
	if (naptr.some((record, i) => record !== records[i])) changed.naptr = naptr.join('\n');
	return changed;
}
