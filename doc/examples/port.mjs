// Ports a number. Without a PIN, the order is pending until the holder answers.
// usage: API=URL KEY=NAME:SECRET node port.mjs NUMBER ROUTE [PIN]
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const [number, route, pin] = process.argv.slice(2);
const body = { numbers: [number], pin, set: { route } };
const headers = {
	Authorization: `Basic ${btoa(process.env.KEY)}`,
	'Content-Type': 'application/json',
	'Idempotency-Key': randomUUID(), // makes a retry safe
};
const send = () =>
	fetch(`${process.env.API}/v1/ports`, { method: 'POST', headers, body: JSON.stringify(body) });
let response = await send();
for (let attempts = 1; response.status === 503 && attempts < 60; attempts++) {
	await sleep(1000 * (response.headers.get('Retry-After') ?? 1));
	response = await send();
}
const answer = await response.json();
if (!response.ok) {
	console.error(`${answer.code}: ${answer.detail}`);
	process.exit(1);
}
console.log(answer.id, answer.state);
