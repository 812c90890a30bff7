// A carrier's program on a client that is generated from doc/openapi.yaml: the
// compiler checks its paths, bodies and answers. test_generated_client.py runs it.
import createClient from 'openapi-fetch';
import type { paths } from './schema.js';

declare const process: { argv: string[] };
const [baseUrl, firstKey, secondKey, number] = process.argv.slice(2);

const connect = (key: string) =>
	createClient<paths>({ baseUrl, headers: { Authorization: `Basic ${btoa(key)}` } });
const first = connect(firstKey);
const second = connect(secondKey);

// After 503 the result is not known, so repeat the call with the same Idempotency-Key.
async function decided<T>(
	call: (params: { header: { 'Idempotency-Key': string } }) => Promise<{
		data?: T;
		error?: { status: number; detail: string };
	}>,
) {
	const params = { header: { 'Idempotency-Key': String(Math.random()) } };
	for (;;) {
		const { data, error } = await call(params);
		if (data) return data;
		if (error?.status !== 503) throw new Error(error?.detail);
	}
}

const { numbers, pins } = await decided(params =>
	first.POST('/v1/numbers', {
		params,
		body: {
			numbers: [number],
			route: 'sip:{number}@first.example',
			pin: 'random',
		},
	}),
);
const port = await decided(params =>
	second.POST('/v1/ports', {
		params,
		body: {
			numbers,
			pin: pins?.[number],
			set: { route: 'sip:{digits}@second.example' },
		},
	}),
);
const { data } = await first.GET('/v1/numbers/{number}', { params: { path: { number } } });
console.log(port.state, port.from.ocn, port.to.ocn, data?.carrier?.ocn, data?.uri);
