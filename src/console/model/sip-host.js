// The host in a SIP URI.

// What precedes the host, and the host (RFC 3261 19.1.1)
const SIP_HOST = /^(sips?:(?:[^@]*@)?)(\[[^\]]*\]|[^:;?]*)/i;

export const canonical = host => host.toLowerCase().replace(/\.$/, '');

// The host of a route; nothing if the route is no SIP URI
export const hostOf = route => SIP_HOST.exec(route)?.[2];

// The route with the new host; nothing if the route does not have the old host, which is canonical
export function withHost(route, { from, to }) {
	const [head, user, host] = SIP_HOST.exec(route) ?? [];
	if (head && canonical(host) === from) return user + to + route.slice(head.length);
}
