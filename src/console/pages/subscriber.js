// The page of a subscriber, who signs in with number and PIN.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	ask,
	day,
	facts,
	field,
	formError,
	html,
	minute,
	onClick,
	refresh,
	submitting,
} from '../base/dom.js';
import { t } from '../base/text.js';
import { readHistory } from '../model/events.js';
import { LABELS, fieldValue, readLines } from '../model/fields.js';
import { parse, tel } from '../model/number-format.js';
import { carrierName, carriers, countryNote, me, registry, signOut } from '../model/session.js';
import { allows } from '../ports/orders.js';
import { cancelOffer, outlookFor } from '../ports/warning.js';
import {
	askCancelCode,
	carrierField,
	contactLink,
	historyList,
	issueCode,
} from '../ui/components.js';

const WRONG_PIN = t(
	'This PIN is not right for this number. After several wrong ones you have to wait. Your carrier can set a new PIN.',
);

const signIn = (number, pin) =>
	api.post('login', { number, pin }).catch(problem => {
		if (problem.status !== 401) throw problem;
		const n = registry.limits?.subscriber_pin_min;
		const tooShort = t(
			'Here a PIN needs {n} characters or more. Your carrier can set a longer one.',
			{ n },
		);
		throw new Problem(pin.length < n ? tooShort : WRONG_PIN, 'pin');
	});

export const subscriber = () => (me?.role === 'subscriber' ? overview(me.number) : signInForm());

function signInForm() {
	const enter = submitting(async values => {
		const pin = values.pin.replace(/\s/g, '');
		await signIn(values.number, pin);
		scrollTo(0, 0);
		refresh();
	});
	const hint = t('Your carrier gave it to you. It is not the PIN of your SIM card.');
	return html`<div><h1>${t('My number')}</h1>
		<p>${t('Stop a port that you did not ask for, lock your number, or get a code to change carriers.')}</p>
		<form class="mine" @submit=${enter}>
			${field({ label: t('Telephone number'), name: 'number', type: 'tel', autocomplete: 'tel', 'data-find': true })}
			${field({ label: t('PIN'), name: 'pin', type: 'password', hint })}
			${formError()}
			<p class="buttons"><button class="main">${t('Continue')}</button></p>
		</form>
		<p class="hint">${t('A port ends your sign-in. Your new carrier gives you a new PIN.')}</p>
	</div>`;
}

async function overview(number) {
	const [num, history, orders] = await Promise.all([
		api.getNumber(number),
		readHistory(number),
		api.getAll('ports', { state: 'open' }),
	]);
	const { aging_until: until } = num;
	const carrier = carriers.get(num.carrier?.ocn);
	const name = () => html`<bdi>${num.carrier.name ?? num.carrier.ocn}</bdi>`;
	const value = (text, hint) =>
		html`<bdi>${text ?? t('None')}</bdi> <span class="hint">${hint}</span>`;
	const stored = facts([
		[t('Caller name'), value(num.cnam, t('Shown to the people you call'))],
		[
			t('Subscriber'),
			value(num.assignee, t('Only you, your carrier and the authority see it')),
		],
		...['zip', 'location', 'coordinates']
			.filter(name => name in num)
			.map(name => [LABELS[name], value(fieldValue(num[name]))]),
	]);
	const lead = until
		? t('This number was released. Until {day} you can port it to another carrier.', {
				day: day(until),
			})
		: t('{carrier} serves this number.', { carrier: name() });
	const help =
		carrier?.contact?.[0] &&
		html`<p class="hint">${t('Is something wrong? Tell {carrier}: {contact}', { carrier: name(), contact: contactLink(carrier.contact[0]) })}</p>`;
	const warning =
		(orders.some(order => allows(order, 'cancel')) || num.port_code) &&
		html`<p>${t('This can also stop a port that you asked for.')}</p>`;
	const tasks = until ? [portTask] : [lockTask, portTask, pinTask, contactTask];
	if (num.port_code) tasks.unshift(cancelTask);
	return html`<div><h1>${tel(number)}</h1>
		<p>${lead} <button class="plain" @click=${onClick(signOut)}>${t('Sign out')}</button></p>
		${orders.map(openOrder)}${tasks.map(make => make(num, { history, warning, orders }))}${help}
		<h2>${t('What is stored')}</h2>${stored}
		<h2>${t('History')}</h2>${historyList(number, history)}
	</div>`;
}

const patch = (number, values) => api.change('PATCH', `numbers/${number}`, values);

// Without `act` the button is off.
const task = (title, text, button, act) => html`<section class="task">
	<h2>${title}</h2>
	<p>${text}</p>
	${button && html`<button data-write data-off=${!act} @click=${act || null}>${button}</button>`}
</section>`;

function openOrder(order) {
	const values = { carrier: carrierName(order.to.ocn) };
	const cancel = () =>
		ask(
			t('Cancel the port to {carrier}?', values),
			html`<p>${t('This number stays where it is. If the order has other numbers of yours, cancel those too.')}</p>`,
			t('Cancel the port'),
			async () => {
				await api.change('POST', `ports/${order.id}/cancel`, {}).finally(() => refresh());
				const advice = ['pin', 'code'].includes(order.proof)
					? t(
							'If you did not ask for it, somebody may know your PIN. Change it now, and lock your number.',
						)
					: t('If you did not ask for it, lock your number.');
				return html`<p><strong>${t('The port is canceled.')}</strong></p><p>${advice}</p>`;
			},
			'main',
			t('Back'),
		);
	const button = html`<p class="buttons"><button class="main" data-write @click=${cancel}>
		${t('Cancel the port')}</button></p>`;
	return html`<section class="alarm">
		<h2>${t('{carrier} has asked to take over your number', values)}</h2>
		<p>${outlookFor(order)}</p>
		${order.locked && order.state === 'confirmed' && html`<p>${t('The lock does not stop this port: your carrier or the authority has allowed it.')}</p>`}
		${cancelOffer(order, button)}
	</section>`;
}

function lockTask({ number, locks, frozen }, { warning, orders }) {
	if (frozen)
		return task(
			t('Frozen'),
			t('The numbering authority has frozen this number. Calls still work.'),
		);
	if (locks.port)
		return task(
			t('Locked'),
			t('Nobody can port this number with the PIN. Your carrier unlocks it when you ask.'),
		);
	// A lock would stop the open order, so it is refused for the same reason as a cancellation.
	function explain(problem) {
		const why = problem.code === 'order-state' && api.OBSTACLES[orders[0]?.cancel_obstacle];
		throw why ? new Problem(why) : problem;
	}
	const lock = () =>
		ask(
			t('Lock this number?'),
			html`<p>${t('Then the PIN cannot port it. Only your carrier can unlock it.')}</p>${warning}`,
			t('Lock'),
			() =>
				patch(number, { locks: { port: true } }).then(
					() => refresh(t('The number is locked.')),
					explain,
				),
		);
	return task(
		t('Not locked'),
		t('Anybody with the PIN can port this number. Lock it unless you plan to change carriers.'),
		t('Lock this number'),
		lock,
	);
}

function portTask({ number, carrier: holder, locks, frozen }) {
	const isLocked = locks?.port || frozen;
	const port = () =>
		ask(
			t('Port to another carrier'),
			html`<p>${t('Choose your new carrier. You get a code for it. Give the code to that carrier, and it ports your number.')}</p>
				${carrierField(t('New carrier'), holder?.ocn)}`,
			t('Get the code'),
			({ carrier }) => issueCode(number, holder, carrier),
		);
	return task(
		t('Port to another carrier'),
		isLocked
			? t('You cannot get a code here while the number is locked or frozen.')
			: t('You keep the number.'),
		t('Get a code'),
		!isLocked && port,
	);
}

function cancelTask({ number, port_code: code }) {
	const cancel = () => askCancelCode(number, t('Then no carrier can port your number with it.'));
	return task(
		t('Port code'),
		t('{carrier} can port your number with a code until {time}.', {
			carrier: carrierName(code.for),
			time: minute(code.expires),
		}),
		t('Cancel the code'),
		cancel,
	);
}

function pinTask({ number }, { history, warning }) {
	const last = history.find(one => one.type === 'pin-set');
	const { subscriber_pin_min: min, pin_max: max } = registry.limits;
	const hint = t('{min} to {max} characters, without spaces', { min, max });
	const change = () =>
		ask(
			t('Change PIN'),
			[
				field({ label: t('New PIN'), name: 'pin', type: 'password', hint }),
				field({ label: t('New PIN again'), name: 'twice', type: 'password' }),
				warning,
			],
			t('Change PIN'),
			async ({ pin, twice }) => {
				if (pin.length < min) throw new Problem(t('This PIN is too short.'), 'pin');
				if (pin !== twice) throw new Problem(t('The two PINs differ.'), 'twice');
				// Changing the PIN ends the sign-in, so the retry after a lost answer gets 401.
				const ended = await patch(number, { pin }).catch(problem => {
					if (problem.status !== 401) throw problem;
					return problem;
				});
				await signIn(number, pin).catch(problem => {
					throw ended instanceof Problem ? ended : problem;
				});
				refresh(t('The PIN is changed.'));
			},
		);
	return task(
		t('PIN'),
		last
			? t('Changed on {day}.', { day: day(last.time) })
			: t('It proves that the number is yours.'),
		t('Change PIN'),
		change,
	);
}

// Have the registrar read one line of the contact, in which a telephone number may be national.
// Returns the address to store.
async function readContact(number, line) {
	try {
		const address = /[@\p{L}]/u.test(line) ? line : await parse(line);
		const query = { dry_run: true };
		await api.change('PATCH', `numbers/${number}`, { contact: [address] }, { query });
		return address;
	} catch (problem) {
		// Only a refusal of `parse` has no code.
		const isInvalid = (problem.code ?? 'invalid-value') === 'invalid-value';
		if (problem instanceof api.Outage || !isInvalid) throw problem;
		const advice = t('Write an e-mail address, or a telephone number with + and country code.');
		throw new Problem(`${t('“{line}” was not recognized.', { line })} ${advice}`, 'contact');
	}
}

function contactTask({ number, contact = [] }) {
	const change = () =>
		ask(
			t('Change contact'),
			field({
				label: t('E-mail or telephone, one per line'),
				name: 'contact',
				area: 2,
				autocapitalize: 'off',
				spellcheck: 'false',
				value: contact.join('\n'),
				hint: `${t('For notifications when somebody tries to port your number.')} ${countryNote()}`,
			}),
			t('Change contact'),
			async values => {
				const addresses = [];
				for (const line of readLines(values.contact))
					addresses.push(await readContact(number, line));
				await patch(number, { contact: addresses });
				refresh(t('The contact is changed.'));
			},
		);
	return task(
		t('Contact'),
		contact.length
			? t('Your contact for notifications is {contact}.', {
					contact: html`<bdi>${contact.join(', ')}</bdi>`,
				})
			: t('Nobody is notified when somebody tries to port your number.'),
		t('Change contact'),
		change,
	);
}
