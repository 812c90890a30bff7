// Certificates that sign calls (RFC 8226). The registrar reads and checks them.
import { Problem } from '../base/api.js';
import * as api from '../base/api.js';
import { facts, figure, html, minute, readText, table, wrong } from '../base/dom.js';
import { t } from '../base/text.js';
import { spell } from '../model/number-format.js';
import { who } from './components.js';

const FILE_MAX = 65536; // bytes that are searched
const PEM = /-----BEGIN CERTIFICATE-----[\s\w+/=]+-----END CERTIFICATE-----/;

export const CERTIFICATE_FILES = '.pem,.crt,.cer';

// The first certificate in a file, which in a chain is the signer's. The rest of the file must not
// leave the browser: it may hold the private key.
export async function readCertificate(file) {
	const [pem] = PEM.exec(await readText(file.slice(0, FILE_MAX))) ?? [];
	if (!pem)
		throw new Problem(t('Choose a file with a certificate in PEM format.'), 'certificate');
	return `${pem.replaceAll('\r', '')}\n`;
}

export const subjectOf = ({ subject }) => subject || t('No name');

function scopeText({ carrier, number, count }) {
	if (carrier) return t('All numbers of {carrier}', { carrier: who(carrier) });
	if (count > 1)
		return t('{n} numbers from {number}', { n: figure(count), number: spell(number) });
	return spell(number);
}

const HEADS = [t('Subject'), t('Scope'), t('Expires')];

function cells(certificate) {
	const { scope, not_before: start, expires } = certificate;
	const time = minute(expires);
	return [
		html`<bdi>${subjectOf(certificate)}</bdi>`,
		html`<div>${scope.map(one => html`<div>${scopeText(one)}</div>`)}</div>`,
		[
			Date.parse(expires) < api.now() ? wrong(t('Expired on {time}', { time })) : time,
			Date.parse(start) > api.now() &&
				html`<div class="hint">${t('Not valid before {time}', { time: minute(start) })}</div>`,
		],
	];
}

// Describe one Certificate of the API, or several with a button for each.
export const certificateFacts = one => facts(cells(one).map((cell, i) => [HEADS[i], cell]));
export const certificateTable = (all, buttonOf) =>
	table(
		t('Certificates'),
		[...HEADS, ''],
		all,
		one => [...cells(one), buttonOf(one)],
		t('No certificate yet.'),
	);
