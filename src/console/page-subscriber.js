// The page of a subscriber, who signs in with number and PIN.
import * as api from './api.js';
import { Problem } from './api.js';
import { carrierField, chosenCarrier, contactLink, historyList, shownCode } from './components.js';
import { ask, day, facts, field, general, html, pressing, refresh, submitting } from './dom.js';
import { readHistory } from './events.js';
import { readContacts } from './fields.js';
import { spellingOf, tel } from './number-format.js';
import { carriers, me, signOut } from './session.js';

const PIN_MIN = 10; // characters: strangers could guess a shorter one
const WRONG_PIN =
	'This PIN is not right for this number. After 5 wrong ones you wait a minute, then longer. ' +
	'Your carrier can set a new PIN.';

const signIn = (number, pin, country) =>
	api.post('login', { number, pin }, { country }).catch(problem => {
		throw problem.status === 401 ? new Problem(WRONG_PIN, 'pin') : problem;
	});

export const subscriber = () => (me?.role === 'subscriber' ? overview(me.number) : signInForm());

function signInForm() {
	const enter = submitting(async values => {
		const pin = values.pin.replace(/\s/g, '');
		const { text, country } = spellingOf(values.number);
		if (pin.length < PIN_MIN)
			throw new Problem(
				`Here a PIN needs ${PIN_MIN} characters or more. Your carrier can set a longer one.`,
				'pin',
			);
		await signIn(text, pin, country);
		scrollTo(0, 0);
		refresh();
	});
	const hint = 'Your carrier gave it to you. It is not the PIN of your SIM card.';
	return html`<div><h1>My number</h1>
		<p>See what is stored about your number. Lock it, or get a code to port it to another
			carrier.</p>
		<form class="mine" @submit=${enter}>
			${field({ label: 'Telephone number', name: 'number', type: 'tel', 'data-find': true })}
			${field({ label: 'PIN', name: 'pin', type: 'password', hint })}
			${general()}
			<p class="buttons"><button class="main">Continue</button></p>
		</form>
	</div>`;
}

async function overview(number) {
	const [num, history] = await Promise.all([api.getNumber(number), readHistory(number)]);
	const { properties = {}, subscriber = {}, aging_until: until } = num;
	const carrier = carriers.get(num.carrier?.ocn);
	const name = () => html`<bdi>${num.carrier.name ?? num.carrier.ocn}</bdi>`;
	const value = (text, hint) =>
		html`<bdi>${text ?? 'None'}</bdi> <span class="hint">${hint}</span>`;
	const stored = facts([
		['Caller name', value(properties.cnam, 'Shown to the people you call')],
		[
			'Subscriber',
			value(subscriber.assignee, 'Only you, your carrier and the authority see it'),
		],
		['ZIP code', value(subscriber.zip)],
		['Location', value(subscriber.location)],
	]);
	const lead = until
		? `This number was released. Until ${day(until)} you can port it to another carrier.`
		: html`${name()} serves this number.`;
	const help =
		carrier?.contact?.[0] &&
		html`<p class="hint">Is something wrong? Tell ${name()}:
			${contactLink(carrier.contact[0])}</p>`;
	const tasks = until ? [portTask] : [lockTask, portTask, pinTask, contactTask];
	if (num.port_code) tasks.push(cancelTask);
	return html`<div><h1>${tel(number)}</h1>
		<p>${lead} <button class="plain" @click=${pressing(signOut)}>Sign out</button></p>
		${tasks.map(make => make(num, history))}
		<h2>What is stored</h2>${stored}${help}
		<h2>History</h2>${historyList(number, history)}
	</div>`;
}

const patch = (number, values) => api.change('PATCH', `numbers/${number}`, values);

// Without `act` the button is off.
const task = (title, text, button, act) => html`<section class="task">
	<h2>${title}</h2>
	<p>${text}</p>
	${button && html`<button data-write data-off=${!act} @click=${act || null}>${button}</button>`}
</section>`;

function lockTask({ number, locks }) {
	if (locks.all)
		return task('Frozen', 'The numbering authority has frozen this number. Calls still work.');
	if (locks.port)
		return task(
			'Locked',
			'Nobody can port this number with the PIN. Your carrier unlocks it when you ask.',
		);
	const lock = () =>
		ask(
			'Lock this number?',
			html`<p>Then the PIN cannot port it. Only your carrier can unlock it.</p>`,
			'Lock',
			() =>
				patch(number, { locks: { port: true } }).then(() =>
					refresh('The number is locked.'),
				),
		);
	return task(
		'Not locked',
		'Anybody with the PIN can port this number. Lock it unless you plan to change carriers.',
		'Lock this number',
		lock,
	);
}

function portTask({ number, carrier: holder, locks }) {
	const isLocked = locks?.port || locks?.all;
	const port = () =>
		ask(
			'Port to another carrier',
			html`<p>Choose your new carrier. You get a code for it. Give the code to that carrier,
				and it ports your number.</p>
				${carrierField('New carrier', holder?.ocn)}`,
			'Get the code',
			async ({ carrier }) => {
				const ocn = chosenCarrier(carrier, holder?.ocn);
				const made = await api.change('POST', 'port-codes', {
					numbers: [number],
					for: ocn,
				});
				refresh();
				return shownCode(made, ocn);
			},
		);
	return task(
		'Port to another carrier',
		isLocked ? 'This is not possible while the number is locked.' : 'You keep the number.',
		'Get a code',
		!isLocked && port,
	);
}

function cancelTask({ number, port_code: code }) {
	const revoke = () =>
		ask(
			'Revoke the code?',
			html`<p>Then no carrier can port your number with it.</p>`,
			'Revoke',
			() =>
				api
					.change('DELETE', `port-codes/${number}`)
					.then(() => refresh('The code is revoked.')),
		);
	return task(
		'Port code',
		`A code is valid until ${day(code.expires)}.`,
		'Revoke the code',
		revoke,
	);
}

function pinTask({ number }, history) {
	const last = history.find(one => one.type === 'pin-set');
	const hint = `${PIN_MIN} to 64 characters, without spaces`;
	const change = () =>
		ask(
			'Change PIN',
			[
				field({ label: 'New PIN', name: 'pin', type: 'password', hint }),
				field({ label: 'New PIN again', name: 'twice', type: 'password' }),
			],
			'Change PIN',
			async ({ pin, twice }) => {
				if (pin.length < PIN_MIN) throw new Problem(`A PIN has ${hint}.`, 'pin');
				if (pin !== twice) throw new Problem('The two PINs differ.', 'twice');
				// The sign-in ends with the old PIN. So after a lost answer the repeat gets 401.
				const ended = await patch(number, { pin }).catch(problem => {
					if (problem.status !== 401) throw problem;
					return problem;
				});
				await signIn(number, pin).catch(problem => {
					throw ended instanceof Problem ? ended : problem;
				});
				refresh('The PIN is changed.');
			},
		);
	return task(
		'PIN',
		last ? `Changed on ${day(last.time)}.` : 'It proves that the number is yours.',
		'Change PIN',
		change,
	);
}

function contactTask({ number, subscriber: { contact = [] } }) {
	const change = () =>
		ask(
			'Change contact',
			field({
				label: 'E-mail or telephone',
				name: 'contact',
				value: contact[0],
				hint: 'For notifications when somebody tries to port your number.',
			}),
			'Change contact',
			async values => {
				await patch(number, { subscriber: { contact: readContacts(values.contact) } });
				refresh('The contact is changed.');
			},
		);
	return task(
		'Contact',
		html`Notifications about your number go to: <bdi>${contact.join(', ') || 'nobody yet'}</bdi>`,
		'Change contact',
		change,
	);
}
