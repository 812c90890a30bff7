// Allocates any available number with a prefix, and prints it with its new PIN.
// usage: API=URL KEY=NAME:SECRET node allocate.mjs PREFIX ROUTE
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const [prefix, route] = process.argv.slice(2);
const body = { prefix, count: 1, route, pin: 'random' };
const headers = {
	Authorization: `Basic ${btoa(process.env.KEY)}`,
	'Content-Type': 'application/json',
	'Idempotency-Key': randomUUID(), // makes a retry safe
};
const send = () =>
	fetch(`${process.env.API}/v1/numbers`, { method: 'POST', headers, body: JSON.stringify(body) });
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
for (const number of answer.numbers) console.log(number, answer.pins[number]);
