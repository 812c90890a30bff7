// The page of a number's user, who has its PIN and no key. The PIN is forgotten with the page.
import { remove } from './dns.js';
import { $, ask, day, facts, field, general, html, refresh, say, submitting } from './dom.js';
import { readHistory } from './events.js';
import * as orders from './orders.js';
import { chosenCarrier, carrierField, contactLink, historyList, shownCode } from './parts.js';
import * as registry from './registry.js';
import { Refusal, nameOf } from './registry.js';
import { tel, wholeNumber } from './tel.js';
import { readWhois } from './values.js';

const WRONG_PIN =
	'This PIN is not right for this number. After 5 wrong ones you wait a minute, then longer. ' +
	'Your telephone company can set a new PIN.';

export function mine() {
	const enter = submitting(async ({ number, pin: typed }) => {
		const pin = typed.replace(/\s/g, '');
		const n = wholeNumber(number, 'number');
		if (pin.length < orders.SUBSCRIBER_PIN_MIN)
			throw new Refusal(
				`Here a PIN needs ${orders.SUBSCRIBER_PIN_MIN} characters or more. ` +
					'Your telephone company can set a longer one.',
				'pin',
			);
		await show(page, n, pin);
		scrollTo(0, 0);
	});
	const hint = 'Your telephone company gave it to you. It is not the PIN of your SIM card.';
	const page = html`<div><h1>My number</h1>
		<p>See what is stored about your number. Lock it, or get a code to move it to another
			carrier.</p>
		<form class="mine" @submit=${enter}>
			${field({ label: 'Telephone number', name: 'number', type: 'tel', 'data-find': true })}
			${field({ label: 'PIN', name: 'pin', type: 'password', hint })}
			${general()}
			<p class="buttons"><button class="main">Continue</button></p>
		</form>
	</div>`.firstElementChild;
	return page;
}

async function read(n, pin) {
	// One question with the PIN at a time: the registrar counts each wrong one.
	const whois = await readWhois(n, pin).catch(refusal => {
		throw refusal.rcode === 'REFUSED' ? new Refusal(WRONG_PIN, 'pin') : refusal;
	});
	const [history, found] = await Promise.all([
		readHistory(n, pin),
		orders.attributesOf(n),
		registry.readCarriers(),
	]);
	return {
		...found,
		...registry.fieldsOf(whois),
		n,
		history,
		contacts: registry.valuesIn(whois, 'contact'),
		carrier: registry.carriers.get(found.ocn),
	};
}

async function show(page, n, pin) {
	const num = await read(n, pin);
	const { carrier, aging } = num;
	const send = (changes, name) =>
		registry
			.send(changes, [registry.hasText(`_pin.${nameOf(n)}`, pin)], {
				isSubscriber: true,
				field: name,
			})
			.catch(refusal => {
				throw refusal.rcode === 'NXRRSET' ? new Refusal(WRONG_PIN) : refusal;
			});
	const again = (news, next = pin) => show(page, n, next).then(() => say(news));
	const name = () => html`<bdi>${carrier?.name ?? num.ocn}</bdi>`;
	const value = (text, hint) =>
		html`<bdi>${text ?? 'None'}</bdi> <span class="hint">${hint}</span>`;
	const stored = facts([
		['Caller name', value(num.cnam, 'Shown to the people you call')],
		['User', value(num.assignee, 'Only you, your carrier and the authority see it')],
		['ZIP code', value(num.zip)],
		['Place', value(num.location)],
	]);
	const lead = aging
		? `This number was given back. Until ${day(aging)} you can move it to another carrier.`
		: html`${name()} serves this number.`;
	const help =
		carrier?.contact &&
		html`<p class="hint">Something is wrong? Tell ${name()}:
			${contactLink(carrier.contact)}</p>`;
	const tasks = aging ? [moveTask] : [lockTask, moveTask, pinTask, contactTask];
	if (num.history.some(one => one.event === 'code-given')) tasks.push(cancelTask);
	page.replaceChildren(html`<h1 tabindex="-1">${tel(n)}</h1>
			<p>${lead} <button class="plain" @click=${() => refresh()}>Sign out</button></p>
			${tasks.map(make => make(num, send, again))}
			<h2>What is stored</h2>${stored}${help}
			<h2>History</h2>${historyList(n, num.history)}`);
	$('h1', page).focus({ preventScroll: true });
}

// Without `act` the button is off.
const task = (title, text, button, act) => html`<section class="task">
	<h2>${title}</h2>
	<p>${text}</p>
	${button && html`<button data-write data-off=${!act} @click=${act || null}>${button}</button>`}
</section>`;

function lockTask({ n, locks }, send, again) {
	if (locks.includes('all'))
		return task('Frozen', 'The numbering authority has frozen this number. Calls go on.');
	if (locks.length)
		return task(
			'Locked',
			'Nobody can move this number with the PIN. Your telephone company unlocks it when you ask.',
		);
	const lock = () =>
		ask(
			'Lock this number?',
			html`<p>Then the PIN does not move it. Only your telephone company can unlock it.</p>`,
			'Lock',
			async () => {
				await send([registry.addText(nameOf(n), 'lock=port')]);
				await again('The number is locked.');
			},
		);
	return task(
		'Not locked',
		'Anybody with the PIN can move this number. Lock it when you do not plan to move it.',
		'Lock this number',
		lock,
	);
}

function moveTask(num, send) {
	const move = () =>
		ask(
			'Move to another carrier',
			html`<p>Choose your new telephone company. You get a code for it. Give the code to
				that carrier, and it moves your number.</p>
				${carrierField('New carrier', num.ocn)}`,
			'Get the code',
			async ({ carrier }) => {
				const ocn = chosenCarrier(carrier, num.ocn);
				const code = orders.newCode();
				await send([orders.codeChange(num.n, ocn, code)]);
				return shownCode(code, ocn);
			},
		);
	return task(
		'Move to another carrier',
		num.locks.length
			? 'This is not possible while the number is locked.'
			: 'You keep the number.',
		'Get a code',
		!num.locks.length && move,
	);
}

function cancelTask({ n, history }, send, again) {
	const last = history.findLast(one => one.event === 'code-given');
	const cancel = () =>
		ask(
			'Cancel the code?',
			html`<p>Then no carrier can move your number with it.</p>`,
			'Void the code',
			async () => {
				await send([remove(`_code.${nameOf(n)}`, 'TXT')]);
				await again('The code is cancelled.');
			},
		);
	return task('Port code', `The last one was made on ${day(last.time)}.`, 'Cancel the code', cancel);
}

function pinTask({ n, history }, send, again) {
	const last = history.findLast(one => one.event === 'pin-set');
	const hint = `${orders.SUBSCRIBER_PIN_MIN} to 64 characters, without spaces`;
	const change = () =>
		ask(
			'Change PIN',
			[
				field({ label: 'New PIN', name: 'pin', type: 'password', hint }),
				field({ label: 'New PIN again', name: 'twice', type: 'password' }),
			],
			'Change PIN',
			async ({ pin, twice }) => {
				const line = orders.pinChange(n, pin, orders.SUBSCRIBER_PIN_MIN);
				if (pin !== twice) throw new Refusal('The two PINs differ.', 'twice');
				await send([line], 'pin').catch(refusal => {
					// If an answer was lost, the second try finds the old PIN gone.
					if (refusal.message !== WRONG_PIN) throw refusal;
				});
				await again('The PIN is changed.', pin);
			},
		);
	return task(
		'PIN',
		last ? `Changed on ${day(last.time)}.` : 'It proves that the number is yours.',
		'Change PIN',
		change,
	);
}

function contactTask({ n, contacts }, send, again) {
	const change = () =>
		ask(
			'Change contact',
			field({
				label: 'E-mail or telephone',
				name: 'contacts',
				value: contacts[0],
				hint: 'For messages when somebody tries to move your number.',
			}),
			'Change contact',
			async values => {
				const changes = orders.contactChanges(nameOf(n, 'w.'), contacts, values.contacts);
				if (changes.length) await send(changes, 'contacts');
				await again('The contact is changed.');
			},
		);
	return task(
		'Contact',
		html`Warnings about your number go to: <bdi>${contacts.join(', ') || 'nobody yet'}</bdi>`,
		'Change contact',
		change,
	);
}
