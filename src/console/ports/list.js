// A pasted list of numbers, which may have a column of PINs and port codes.
import { sentence } from '../base/api.js';
import { registry } from '../model/session.js';

// The items for a line of `parseList`: one for each part of a range, or one with `error`. `column`
// has the secrets, and counts from 1; without a column, the secret is `typed`, if any.
export function itemsOf({ text, error, parts, cells, open_plan: isOpenPlan }, column, typed) {
	if (error) return [{ text, error: sentence(error) }];
	const secret = (column ? cells[column - 2] : typed)?.replace(/\s/g, '');
	return parts.map(number => ({ number, secret, isOpenPlan, isPart: parts.length > 1 }));
}

// The ways to read a secret, as members of a port order. People write the registry's codes in
// groups and in small letters. A stale list of codes must not count as many wrong PINs.
export function proofsOf(secret) {
	const { code_length: length, code_min: min } = registry.limits;
	const code = secret.replaceAll('-', '').toUpperCase();
	const isCode = code.length === length && /^[0-9A-Z]+$/.test(code);
	return [
		isCode && code !== secret && { code },
		secret.length >= min && { code: secret },
		!(isCode && secret === secret.toUpperCase()) && { pin: secret },
	].filter(Boolean);
}
