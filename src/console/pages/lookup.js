// The public home page: who serves a number.
import * as api from '../base/api.js';
import { $, day, facts, field, html, submitting, whenShown } from '../base/dom.js';
import { t } from '../base/text.js';
import { LABELS, lineTypeText } from '../model/fields.js';
import { lengthNote, parseNumber, tel } from '../model/number-format.js';
import {
	carrierName,
	countryNote,
	isPortedOut,
	isStaff,
	poolRule,
	pools,
	showsOcn,
} from '../model/session.js';
import { contactLink, state } from '../ui/components.js';

export function lookup(query) {
	const asked = query.get('q');
	const find = submitting(async values => {
		place.replaceChildren();
		const number = await parseNumber(values.number);
		history.replaceState(null, '', `#/?q=${number}`);
		place.replaceChildren(await answer(number));
	});
	const input = field({
		label: t('Telephone number'),
		name: 'number',
		type: 'tel',
		value: asked,
		hint: [
			countryNote(),
			' ',
			pools[0] && t('Example: {number}', { number: pools[0].example }),
		],
		'data-find': true,
		autofocus: !asked,
	});
	const page = html`<h1>${t('Who serves this number?')}</h1>
		<form class="find" @submit=${find}>${input}<button class="main">${t('Find')}</button></form>
		<div id="answer" aria-live="polite"></div>
		<p class="ways"><a href="#/my-number">${t('My number')}</a>
			<span>${t('See what is stored about your number, lock it, or port it to another carrier.')}</span></p>
		<p class="ways" hidden=${isStaff()}><a href="#/sign-in">${t('Sign in')}</a>
			<span>${t('For carriers and the numbering authority.')}</span></p>`;
	const [form, place] = [$('form', page), $('#answer', page)];
	if (asked) whenShown(() => form.requestSubmit());
	return page;
}

// By status: look, word, heading if no carrier holds the number, explanation
const STATES = {
	assigned: ['used', t('Assigned')],
	allocated: [
		'used',
		t('Allocated'),
		null,
		t('It is in a block of this carrier. The registry does not know whether it is in use.'),
	],
	aging: ['aging', t('Aging'), t('No carrier holds this number')],
	reserved: ['locked', t('Reserved'), t('No carrier holds this number')],
	available: [
		'available',
		t('Available'),
		t('No carrier holds this number'),
		t('A carrier can allocate it.'),
	],
	invalid: ['none', t('Invalid'), t('No number here has this length')],
	unallocated: [
		'none',
		t('Unallocated'),
		t('This registry does not know this number'),
		t('No carrier holds it here, and it is in no open pool.'),
	],
};

async function answer(number) {
	const {
		status,
		carrier,
		block,
		reserved,
		digits,
		allocation,
		line_type: lineType,
		aging_until: until,
	} = await api.getNumber(number);
	const [
		look,
		word,
		nobody,
		note = until && t('It was released, and is aging until {day}.', { day: day(until) }),
	] = STATES[status];
	const isOutside = isPortedOut({ carrier });
	const name = carrier && carrierName(carrier.ocn, carrier.name);
	const { contact, website } =
		carrier && !isOutside ? await api.get(`carriers/${carrier.ocn}`) : {};
	const around = block && (await api.getNumber(block.number));
	const locality = (around?.published ?? around)?.locality ?? poolRule(number, 'locality');
	const list = facts([
		contact?.length && [t('Contact'), contact.map(one => html`<div>${contactLink(one)}</div>`)],
		/^https?:\/\//.test(website) && [
			t('Website'),
			html`<a href=${website} rel="noreferrer"><bdi>${website}</bdi></a>`,
		],
		reserved && [t('Reason'), html`<bdi>${reserved}</bdi>`],
		carrier && showsOcn(carrier) && [t('Carrier code'), carrier.ocn],
		carrier?.mcc && ['MCC', carrier.mcc],
		carrier?.mnc && ['MNC', carrier.mnc],
		lineType && [LABELS.line_type, lineTypeText(lineType)],
		[t('Locality'), html`<bdi>${locality ?? t('Not known')}</bdi>`],
		block?.carrier && [t('Block'), tel(block.number)],
		allocation?.carrier && [
			t('Allocated to'),
			html`<bdi>${carrierName(allocation.carrier.ocn, allocation.carrier.name)}</bdi>`,
		],
		isStaff() && [
			t('Earlier'),
			html`<a href=${`#/holders?n=${number}`}>${t('Who held this number?')}</a>`,
		],
	]);
	return html`<h2><bdi>${name ?? nobody}</bdi></h2>
		<p>${tel(number)} ${state(look, word)}</p>
		${note && html`<p>${note}</p>`}${status === 'invalid' && html`<p>${lengthNote(digits)}</p>`}${list}`;
}
