// Routes as a caller dials them. The registry keeps a route as a NAPTR rule, with a regular
// expression (RFC 6116). At a number the console shows the rule's result. At a block {number}
// stands for the number that is called, {digits} for the same without +, and {last4} for its last
// four digits.
import { Refusal, isBlock, prefixOf } from './registry.js';
import { lengths } from './tel.js';

const CALLS = /\+(sip|pstn|voice|h323|iax)/i;
const MARK = /\{(number|digits|last(\d+))\}/g;

// The registry makes such a rule of a routing number.
const isOfLrn = rule => rule[1] === 100 && rule[4].includes(';npdi;rn=');

// The rule that callers try first. A rule is the data of a NAPTR record.
export function callRule(rules = []) {
	let best;
	for (const rule of rules)
		if (
			CALLS.test(rule[3]) &&
			!isOfLrn(rule) &&
			(!best || (rule[0] - best[0] || rule[1] - best[1]) < 0)
		)
			best = rule;
	return best;
}

// The result of an expression for a number (RFC 3402 3.2); undefined if it has none
function apply(expression, n) {
	const parts = [''];
	for (const [one] of expression.slice(1).matchAll(/\\?./gs))
		if (one === expression[0]) parts.push('');
		else parts[parts.length - 1] += one;
	try {
		const found = new RegExp(parts[0].replaceAll('[:digit:]', '0-9')).exec(`+${n}`);
		return found
			? parts[1].replace(/\\(.)/g, (_, c) => (/\d/.test(c) ? (found[c] ?? '') : c))
			: undefined;
	} catch {
		return undefined; // POSIX allows patterns that JavaScript does not
	}
}

// The route of a number or block. A rule that no mark can express is shown as it is.
export function routeOf(rule, n) {
	if (!rule) return '';
	if (!isBlock(n)) return apply(rule[4], n) ?? rule[4];
	const samples = ['739', '284'].map(rest => prefixOf(n).padEnd(lengths(n)[1], rest));
	const [first, second] = samples.map(sample => apply(rule[4], sample));
	if (!first || first === second) return first ?? rule[4];
	for (let cut = 0; cut <= samples[0].length; cut++) {
		const [one, other] = samples.map(sample => `+${sample}`.slice(cut));
		if (first.replaceAll(one, other) === second)
			return first.replaceAll(one, ['{number}', '{digits}'][cut] ?? `{last${one.length}}`);
	}
	return rule[4];
}

// Make the rule of a route. It takes the rank of the rule that it replaces.
export function ruleOf(route, [order, preference] = [100, 10]) {
	const service = /^(!.*!)?tel:/.test(route) ? 'E2U+voice:tel' : 'E2U+sip';
	if (route[0] === '!') return [order, preference, 'u', service, route, '.'];
	const uri = route.replaceAll('\\1', '{number}'); // as CSV files have it
	if (!/^(sips?|tel):[!-~]{1,220}$/.test(uri) || /:@|@$/.test(uri))
		throw new Refusal(
			'Write sip:, sips: or tel: and an address, no spaces. Example: sip:{number}@pbx.example',
			'route',
		);
	const [[mark, kind, last] = []] = uri.matchAll(MARK);
	const result = uri.replace(/[!\\]/g, '\\$&').replaceAll(mark ?? '{number}', '\\1');
	if (/[{}]/.test(result) || last > 15)
		throw new Refusal('Use one of {number}, {digits} and {last4}.', 'route');
	const pattern = last
		? `.*(${'.'.repeat(last)})`
		: ({ number: '(.*)', digits: '\\+(.*)' }[kind] ?? '.*');
	return [order, preference, 'u', service, `!^${pattern}$!${result}!`, '.'];
}
