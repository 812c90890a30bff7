// Prints past events, then new ones as they happen. To resume, pass the last id.
// usage: API=URL KEY=NAME:SECRET node follow.mjs [ID]
import { setTimeout as sleep } from 'node:timers/promises';

const headers = { Authorization: `Basic ${btoa(process.env.KEY)}` };
let cursor = process.argv[2] ?? '1-0';
while (true) {
	const url = `${process.env.API}/v1/events?wait=30&cursor=${cursor}`;
	const response = await fetch(url, { headers });
	if (response.status === 503) {
		console.error('retrying:', (await response.text()).trim());
		await sleep(1000 * (response.headers.get('Retry-After') ?? 1));
		continue;
	}
	const answer = await response.json();
	if (!response.ok) {
		console.error(`${answer.code}: ${answer.detail}`);
		process.exit(1);
	}
	for (const event of answer.items) {
		console.log(event.id, event.time, event.type, event.number ?? '');
	}
	cursor = answer.next;
}
