// The public home page: who serves a number.
import * as api from './api.js';
import { contactLink, state } from './components.js';
import { $, day, facts, field, html, submitting, whenShown } from './dom.js';
import { parseNumber, spell, tel } from './number-format.js';
import { isStaff, poolRule } from './session.js';

export function lookup(query) {
	const asked = query.get('q')?.replace(/\D/g, '');
	const find = submitting(async values => {
		place.replaceChildren();
		const number = await parseNumber(values.number);
		history.replaceState(null, '', `#/?q=${number.slice(1)}`);
		place.replaceChildren(await answer(number));
	});
	const input = field({
		label: 'Telephone number',
		name: 'number',
		type: 'tel',
		value: asked && spell(`+${asked}`),
		hint: 'With area code, in any spelling. Example: (201) 555-0123',
		'data-find': true,
		autofocus: !asked,
	});
	const page = html`<h1>Who serves this number?</h1>
		<form class="find" @submit=${find}>${input}<button class="main">Find</button></form>
		<div id="answer" aria-live="polite"></div>
		<p class="ways"><a href="#/my-number">My number</a>
			<span>See what is stored about your number, lock it, or port it to another
				carrier.</span></p>
		<p class="ways" hidden=${isStaff()}><a href="#/sign-in">Sign in</a>
			<span>For carriers and the numbering authority.</span></p>`;
	const [form, place] = [$('form', page), $('#answer', page)];
	if (asked) whenShown(() => form.requestSubmit());
	return page;
}

// By status: look, word, heading if no carrier holds the number, explanation
const STATES = {
	assigned: ['used', 'Assigned'],
	aging: ['aging', 'Aging', 'No carrier holds this number'],
	reserved: ['locked', 'Reserved', 'No carrier holds this number'],
	available: [
		'available',
		'Available',
		'No carrier holds this number',
		'A carrier can allocate it.',
	],
	other: [
		'none',
		'Unallocated',
		'This registry does not know this number',
		'No carrier holds it here, and it is in no open pool.',
	],
};

async function answer(number) {
	const { status, carrier, block, reserved, aging_until: until } = await api.getNumber(number);
	const [
		look,
		word,
		nobody,
		note = until && `It was released, and is aging until ${day(until)}.`,
	] = STATES[status] ?? STATES.other;
	const {
		name = carrier?.ocn,
		contact,
		website,
	} = carrier ? await api.get(`carriers/${carrier.ocn}`) : {};
	const around = block && (await api.getNumber(block.number));
	const location =
		(around?.properties ?? around?.published)?.location ?? poolRule(number, 'location');
	const list = facts([
		contact?.length && ['Contact', contact.map(one => html`<div>${contactLink(one)}</div>`)],
		/^https?:\/\//.test(website) && [
			'Website',
			html`<a href=${website} rel="noreferrer"><bdi>${website}</bdi></a>`,
		],
		reserved && ['Reason', html`<bdi>${reserved}</bdi>`],
		carrier && ['Carrier code', carrier.ocn],
		['Location', html`<bdi>${location ?? 'Not known'}</bdi>`],
		block?.carrier && ['Block', tel(block.number)],
		isStaff() && [
			'Earlier',
			html`<a href=${`#/holders?n=${number.slice(1)}`}>Who held this number?</a>`,
		],
	]);
	return html`<h2><bdi>${name ?? nobody}</bdi></h2>
		<p>${tel(number)} ${state(look, word)}</p>
		${note && html`<p>${note}</p>`}${list}`;
}
