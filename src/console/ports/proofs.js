// Tells port codes from PINs, which people type into the same field or column.
import { registry } from '../model/session.js';

// The ways to read a secret, as members of a port order. People write the registry's codes in
// groups and in small letters. What looks like a code in capitals is never tried as a PIN, or a
// stale list of codes would count as wrong PINs.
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
