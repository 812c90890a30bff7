// New port orders: a pasted list is checked, grouped into orders, and then ordered. Wrong PINs
// and codes count against the carrier, so the check sends none.
import * as api from '../base/api.js';
import { Outage, Problem } from '../base/api.js';
import {
	$,
	choose,
	field,
	figure,
	formError,
	html,
	present,
	submitting,
	table,
	wrong,
} from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { readVisit, writeVisit } from '../base/visit.js';
import { LABELS, patchOf } from '../model/fields.js';
import { coverageNote, numbersOf, spell, splitNote, tel } from '../model/number-format.js';
import {
	OTHER,
	carrierName,
	carriers,
	me,
	ownOcn,
	portsOutside,
	registry,
} from '../model/session.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches } from '../ui/batch.js';
import {
	carrierField,
	chosenCarrier,
	formPage,
	paragraphs,
	sheetNote,
	who,
} from '../ui/components.js';
import { countOf, linesField, readPasted, refusals } from '../ui/pasted-list.js';
import { undoButton } from '../ui/undo.js';
import { CLAIMANT } from './claimant.js';
import { orderLink, outlookOf, stateOf } from './orders.js';
import { switchNeeded, switchOffer } from './outside-switch.js';
import { proofsOf } from './proofs.js';
import { rangeCell, rangesOf } from './ranges.js';
import { fillIn, keptValues, otherValuesOf, whatIsLost } from './repeat.js';
import { lockNote } from './steps.js';
import { noteField, readDue, whenFields } from './terms.js';

const WRONG_PINS_MAX = 3; // in a row; then the column probably holds something else
const COLUMNS = [2, 3, 4, 5, 6]; // the columns that may hold PINs or codes

// Why an order's secret was refused, for each way to read it. The text is the same whether a PIN
// fits some of the numbers or none.
function wrongSecret({ secret, numbers }) {
	const wrongPin =
		numbers.length > 1
			? t(
					'At least one of these numbers does not have this PIN. Use a port code for all of them, or order without a PIN. After several wrong ones you have to wait.',
				)
			: t(
					'The PIN is wrong, or the number has none. After several wrong ones you have to wait.',
				);
	const reasons = proofsOf(secret).map(({ code }) =>
		code ? t('The code is wrong, used, replaced, expired, or for another carrier.') : wrongPin,
	);
	return [...new Set(reasons)].join(' ');
}

// Note in an item what a dry run of its order says.
async function dryRun(item, terms) {
	const body = { numbers: [item.number], from: item.from, to: item.to, ...terms };
	const order = await api.change('POST', 'ports', body, { query: { dry_run: true } });
	item.from = order.from.ocn;
	item.isPending = !item.secret && order.state === 'pending';
	item.locked = order.locked ?? [];
	item.losesRoute = order.warnings?.some(({ code }) => code === 'no-route');
	item.warnings = order.warnings?.filter(({ code }) => code === 'order-spoiled');
}

// Give an item its losing carrier and proof, or throw why it cannot be ported.
async function check(item, to) {
	const { number, error } = item;
	if (error) throw new Problem(error);
	const found = await api.getNumber(numbersOf(number)[0]);
	const { status } = found;
	item.isNew = ['unallocated', 'available'].includes(status) && portsOutside(to);
	const carrier = item.isNew ? { ocn: OTHER } : (found.carrier ?? found.last_carrier);
	if (carrier?.ocn === OTHER) item.secret = ''; // only that carrier could check it
	if (status !== 'aging' && !carrier)
		throw new Problem(t('No carrier holds this number. Check its digits.'));
	if (carrier?.ocn === to)
		throw new Problem(t('{carrier} already has this number.', { carrier: carrierName(to) }));
	const [proof] = item.secret ? proofsOf(item.secret) : [{}];
	Object.assign(item, { from: carrier?.ocn, to, proof, isPending: false, locked: [] });
	await dryRun(item).catch(async problem => {
		if (item.from === OTHER && problem.code === 'invalid-value') {
			// The order may only lack the route that the next step asks for.
			await dryRun(item, { set: { route: 'none' } });
			item.losesRoute = item.needsRoute = true;
			return;
		}
		// The losing carrier is the holder of the first number, so another number differs.
		if (problem.code === 'not-holder' && numbersOf(number).length > 1)
			throw new Problem(t('This range has more than one holder. Write a line for each.'));
		if (!item.secret || problem instanceof Outage) throw problem;
		// The proof may overcome this refusal.
		item.doubt = problem.message;
		item.losesRoute = !carriers.get(to)?.default_route;
		if (found.locks?.port) item.locked = [found.number];
	});
	// Locks are public, so this refusal says nothing about the PIN.
	if (item.locked.length && proof.pin && me.ocn)
		throw new Problem(
			t(
				'A PIN cannot port a locked number, such as {number}. Use a port code from the losing carrier, or order without a PIN.',
				{ number: spell(item.locked[0]) },
			),
		);
}

// Whether a routing number alone would leave some of these items without a route. Only the
// registrar knows whether the carrier needs SIP routes for numbers from outside.
async function needsSipRoute(items, lrn) {
	const sample = { ...items.find(item => item.from === OTHER) };
	if (!sample.number) return false;
	await dryRun(sample, { set: { lrn } });
	return sample.losesRoute;
}

// Try a line's code before ordering, so that one stale line does not fail the order of many. A
// secret that is not a code may still be a long PIN.
async function tryCode(item) {
	for (item.proof of proofsOf(item.secret))
		try {
			if (item.proof.code) await dryRun(item, item.proof);
			return;
		} catch (problem) {
			if (problem instanceof Outage) throw problem;
			if (problem.code !== 'pin-wrong') break;
		}
	item.isRefused = true;
}

const needsTrial = (item, items) =>
	item.proof.code &&
	(proofsOf(item.secret).length > 1 ||
		items.some(
			other =>
				other !== item &&
				(other.proof.code === item.proof.code || other.number === item.number),
		));

// Place orders with the same terms. Each gets `placed`, or else `why` and perhaps `problem`.
function placeAll(orders, terms) {
	let wrongPins = 0;
	async function place([order]) {
		const { numbers, from, to, proof } = order;
		if (proof.pin && wrongPins >= WRONG_PINS_MAX)
			throw new Problem(t('Not sent, because several PINs in a row were wrong.'));
		try {
			order.placed = await api.change('POST', 'ports', {
				numbers,
				from,
				to,
				...proof,
				...terms,
			});
			if (proof.pin) wrongPins = 0;
		} catch (problem) {
			if (problem.code !== 'pin-wrong') throw problem;
			if (proof.pin) wrongPins++;
			throw new Problem(wrongSecret(order));
		}
	}
	const lanes = orders.some(order => order.proof.pin) ? 1 : 4;
	return inBatches(t('Placing orders'), orders, place, { size: 1, lanes });
}

// An order has one losing carrier and one proof, and a PIN proves one line. A range stays in one
// order. Of a number that is listed twice, the line with a proof counts.
function ordersOf(items) {
	const orders = [];
	const latest = new Map(); // by carrier and proof
	const seen = new Set();
	for (const item of items.toSorted((a, b) => a.isPending - b.isPending)) {
		const numbers = numbersOf(item.number).filter(number => !seen.has(number));
		if (!numbers.length) continue;
		for (const number of numbers) seen.add(number);
		const key = [item.from, item.proof.code, item.proof.pin && item.number].join();
		const order = latest.get(key);
		if (order && order.numbers.length + numbers.length <= registry.limits.numbers_max) {
			order.numbers.push(...numbers);
			order.losesRoute ||= item.losesRoute;
			order.doubt ??= item.doubt;
			order.locked = [...order.locked, ...item.locked];
		} else {
			orders.push({ ...item, numbers });
			latest.set(key, orders.at(-1));
		}
	}
	return orders.sort((a, b) =>
		carrierName(a.from ?? '').localeCompare(carrierName(b.from ?? '')),
	);
}

// The check has not tried the secret, so it cannot promise that the order needs no approval.
function approvalOf({ isPending, secret }) {
	if (isPending) return t('The carrier is asked');
	return secret ? t('Not needed if the PIN or code is accepted') : t('Not needed');
}

function plan(orders) {
	const cells = ({ from, numbers, isPending, secret, proof, doubt, locked }) => [
		from && who(from),
		rangeCell(rangesOf(numbers)),
		secret
			? html`<code>${secret}</code>
			${proof.pin && numbers.length > 1 && html`<div class="hint">${t('Each of these numbers must have this PIN. Otherwise use a port code.')}</div>`}
			${doubt && html`<div>${wrong(t('Refused without it: {reason}', { reason: doubt }))}</div>`}`
			: '',
		html`<div>${approvalOf({ isPending, secret })}
			${locked.length > 0 && html`<div>${wrong(lockNote({ locked }))}</div>`}</div>`,
	];
	const heads = [t('Losing carrier'), t('Numbers'), t('PIN or code'), t('Approval')];
	return table(t('Orders'), heads, orders, cells);
}

// No block checks the length of a number that is new to the registry, so say what each covers.
function coverage(items) {
	const cells = ({ number, isOpenPlan }) => [tel(number), coverageNote(number, isOpenPlan)];
	const heading = t('These are new to the registry. Check their digits.');
	return (
		items.length > 0 &&
		html`<div class="more"><p><strong>${heading}</strong></p>
			${table(heading, [t('Numbers'), t('Covers')], items, cells)}</div>`
	);
}

function termsFields() {
	const fields = [
		{
			label: t('Activation'),
			name: 'activation',
			options: [
				['automatic', t('Automatic: the registry ports when it is due')],
				['manual', t('Manual: you press Activate')],
			],
		},
		{
			label: LABELS.assignee,
			name: 'assignee',
			dir: 'auto',
		},
		{
			label: LABELS.route,
			name: 'route',
			spellcheck: 'false',
			hint: t(
				'If it is empty, the number inherits a route of its new carrier, if one applies. Example: {route}',
				{
					route: 'sip:{number}@pbx.example',
				},
			),
		},
		{
			label: LABELS.backup_route,
			name: 'backup_route',
			spellcheck: 'false',
			hint: t('Tried if the route that you type above fails.'),
		},
		{ label: LABELS.lrn, name: 'lrn', hint: t('LRN: with + and country code') },
		{
			label: t('Reference'),
			name: 'reference',
			hint: t('Optional. Both carriers see it.'),
		},
		{ label: CLAIMANT.account, name: 'account' },
		{ label: CLAIMANT.zip, name: 'zip' },
		{ label: t('Name at the losing carrier'), name: 'name', dir: 'auto' },
		{
			label: LABELS.contact,
			name: 'contact',
			hint: t(
				'Optional: e-mail, or telephone with +. Gets future warnings for all of these numbers. A port removes the old contact.',
			),
		},
	];
	const named = names => names.map(name => field(fields.find(one => one.name === name)));
	return html`${whenFields(t('As soon as it is confirmed'))}
		${named(['assignee'])}
		<div class="claimant">${named(['account', 'zip'])}
			<details class="field"><summary>${t('The losing carrier has another name on record')}</summary>
				${named(['name'])}</details></div>
		${named(['route'])}
		<details class="rare"><summary>${t('More fields')}</summary>
			${named(['activation', 'backup_route', 'lrn', 'contact', 'reference'])}${noteField()}
		</details>`;
}

// Whether one carrier of this registry loses all the items. Only then is it told who claims them.
const hasOneLoser = items => items.every(({ from }) => from === items[0].from && from !== OTHER);

// Make the form for what all orders share, which keeps its values from check to check. Its function
// `ready` returns the form for checked items and their gaining carrier, and `isFilled` tells whether
// it has any term. `earlier` is the closed order that this one repeats, if any.
function termsForm(earlier, onDone) {
	let items, isWarned, areCodesTried;
	let lost = earlier && whatIsLost(earlier); // the form asks about this only once
	const send = submitting(async ({ when, due, activation, reference, note, ...more }) => {
		const { name, account, zip, ...rest } = more;
		const given = Object.keys(CLAIMANT).find(one => more[one]);
		if (given && !hasOneLoser(items))
			throw new Problem(
				t('Several losing carriers would read this. Order from each one separately.'),
				given,
			);
		const values = Object.entries(rest)
			.map(([name, text]) => [name, text.trim()])
			.filter(pair => pair[1]);
		const terms = {
			due: when === 'later' ? readDue(due) : undefined,
			activation,
			reference,
			claimant: hasOneLoser(items)
				? { name: name || rest.assignee, account, zip }
				: undefined,
			note,
			set: { ...otherValuesOf(earlier), ...patchOf(Object.fromEntries(values)) },
		};
		const { route, lrn } = terms.set;
		if (lost && (earlier.values || !(route || lrn))) {
			const question = new Problem(lost, 'route');
			lost = undefined;
			throw question;
		}
		const unrouted = items.filter(item => item.losesRoute && !route && !terms.set.naptr);
		if (!lrn && unrouted.some(item => item.needsRoute))
			throw new Problem(
				t('Without a route, calls to these numbers fail. Write one, or "none".'),
				'route',
			);
		if (!isWarned && (lrn ? await needsSipRoute(unrouted, lrn) : unrouted.length)) {
			isWarned = true;
			throw new Problem(
				t(
					'Without a route, calls to these numbers fail. Write one, or order again without.',
				),
				'route',
			);
		}
		// Send one line per request. Halving a refused list would count a wrong code many times.
		areCodesTried ||= (
			await inBatches(
				t('Placing orders'),
				items.filter(item => needsTrial(item, items)),
				([item]) => tryCode(item),
				{ size: 1, lanes: 6 },
			)
		).isComplete;
		if (!areCodesTried) return;
		// Order a refused line anyway, by itself, so that the port report counts the refusal.
		const orders = [
			...items.filter(item => item.isRefused).flatMap(item => ordersOf([item])),
			...ordersOf(items.filter(item => !item.isRefused)),
		];
		const { done, failed } = await placeAll(orders, terms);
		const atField = failed.find(({ problem }) => form.elements[problem?.field]);
		if (atField && !done.length) throw atField.problem;
		const left = failed.flatMap(({ numbers, why, isInDoubt }) =>
			rangesOf(numbers).map(number => ({ number, why, isInDoubt })),
		);
		onDone(done, left);
	});
	const form = html`<form class="port more" novalidate @submit=${send}>
		${termsFields()}${keptValues(earlier)}${formError()}
		<p class="buttons"><button class="main" data-write="port"></button></p>
	</form>`.firstElementChild;
	const contents = () => [...form.elements].map(one => [one.value, one.checked]).join();
	const blank = contents();
	if (earlier) fillIn(form, earlier);
	function ready(checked, { default_route: route, default_lrn: lrn } = {}) {
		[items, isWarned, areCodesTried] = [checked, false, false];
		const none = items.some(item => item.losesRoute) ? t('No route: calls will fail') : '';
		form.elements.route.placeholder = route ?? none;
		form.elements.lrn.placeholder = lrn ?? '';
		// A carrier outside the registry reads no claimant, and its ports need few fields.
		const isOutside = items.every(item => item.from === OTHER);
		$('.claimant', form).hidden = isOutside;
		for (const name of Object.keys(CLAIMANT)) form.elements[name].disabled = isOutside;
		$('.rare', form).open ||= !isOutside || !!earlier;
		$('.hint', form.elements.assignee.parentNode).textContent = hasOneLoser(items)
			? t(
					'Optional. It is stored with all of these numbers, and the losing carrier compares it with its records.',
				)
			: t('Optional. It is stored with all of these numbers.');
		$('button', form).textContent = plural(
			ordersOf(items).length,
			'Place {n} order',
			'Place {n} orders',
		);
		return form;
	}
	return { ready, isFilled: () => contents() !== blank };
}

// Only the clerk knows whether other numbers are a correction, or those of the next customer.
const askSameTerms = () =>
	choose(
		t('Same subscriber?'),
		html`<p>${t('The form still has the details that you entered for other numbers, such as a name, PIN, route or date.')}</p>`,
		{ same: t('Keep the details'), other: t('Empty the form') },
	);

function placedOrders(done) {
	const cells = ({ placed }) => [
		orderLink(placed),
		who(placed.from.ocn),
		html`<div>${stateOf(placed)}${outlookOf(placed)}</div>`,
	];
	// Offer an undo, which unlike a release does not make a mistyped number age.
	const ids = done
		.filter(order => order.from === OTHER)
		.map(order => order.placed.action_id)
		.filter(Boolean);
	return html`${table(t('Orders'), [t('Numbers'), t('Losing carrier'), t('Status')], done, cells)}
		${ids.length === done.length && html`<p class="buttons">${undoButton(ids)}</p>`}`;
}

// Read the list, and give each item its `secret`: the one that was typed, or else that in `column`,
// which counts from 1.
async function readLines(text, column, typed) {
	const { items, lines, hasColumns } = await readPasted(text, { hasSecrets: !!column });
	if (typed && (lines.length > 1 || column))
		throw new Problem(
			t('This field is for one number or range. For a list, empty it and use a column.'),
			'secret',
		);
	for (const item of items)
		item.secret = (column ? item.cells?.[column - 2] : typed)?.replace(/\s/g, '');
	// `isPlain` means that the registrar found only numbers, so the list has no secrets.
	return { items, hasColumns, isPlain: !hasColumns && !lines.some(line => line.error) };
}

function listFields(text) {
	const lines = linesField(text || readVisit('port-order'));
	const secret = field({
		label: t('PIN or port code'),
		name: 'secret',
		spellcheck: 'false',
		hint: t('Optional. The subscriber gets it from the losing carrier.'),
	});
	const column = field({
		label: t('PINs or port codes'),
		name: 'column',
		options: [['', t('Not in the list')], ...COLUMNS.map(n => [n, t('In column {n}', { n })])],
	});
	return [lines, secret, column];
}

// A single number has a field for the secret, and a list has a column. A filled field is never
// hidden.
function showProofField({ elements: { lines, secret, column } }, hasColumns) {
	const isList = hasColumns || /[\n\t,;]/.test(lines.value.trim());
	const isAlone = !!registry.sole_carrier;
	secret.closest('.field').hidden = (isList || isAlone) && !secret.value;
	column.closest('.field').hidden = (!isList || isAlone) && !column.value;
}

// `text` fills the list. `earlier` is a closed order whose terms are to be repeated.
export function orderForm(text, earlier) {
	if (switchNeeded()) return switchNeeded();
	const own = ownOcn();
	let refused = []; // the items that the check refused
	// The numbers and unreadable lines of the last check
	let listed = earlier && new Set(earlier.numbers);
	let lastSecret; // the PIN or code that was typed for that check
	let terms = termsForm(earlier, onPlaced);

	// The terms belong to one subscriber. They stay while a list is corrected, but only on request
	// for one that has nothing in common with the last. Returns false if the clerk cancels.
	async function settleTerms(items) {
		const now = items.flatMap(({ number, text }) => (number ? numbersOf(number) : text));
		const { secret } = listForm.elements;
		const hasOldSecret = !!secret.value && secret.value === lastSecret;
		if (listed && !now.some(one => listed.has(one)) && (terms.isFilled() || hasOldSecret)) {
			const chosen = await askSameTerms();
			if (!chosen) return false;
			if (chosen.answer === 'other') terms = termsForm(undefined, onPlaced);
			if (chosen.answer === 'other' && hasOldSecret) {
				secret.value = '';
				for (const item of items) item.secret = '';
			}
		}
		[listed, lastSecret] = [new Set(now), secret.value];
		return true;
	}

	function onPlaced(done, left) {
		refused = [...left, ...refused];
		if (!refused.length) [terms, lastSecret] = [termsForm(undefined, onPlaced)];
		if (!refused.length && earlier) {
			// The page promises the earlier terms, so it must not offer an empty form next.
			listForm.remove();
		} else if (!refused.length) {
			listForm.reset();
			showProofField(listForm);
			writeVisit('port-order');
		}
		const title = left.some(item => item.isInDoubt)
			? t('Not every order was answered, so look under Ports')
			: plural(done.length, '{n} order placed', '{n} orders placed');
		present(place, title, [
			done.length > 0 && [placedOrders(done), sheetNote()],
			refusals(listForm, refused),
		]);
	}

	const send = submitting(async ({ lines, column, secret, carrier }) => {
		const to = own ?? chosenCarrier(carrier);
		const { items, hasColumns, isPlain } = await readLines(lines, column, secret.trim());
		// A reload keeps a list without secrets. A repeated order is made from its address.
		if (isPlain && !earlier) writeVisit('port-order', lines);
		showProofField(listForm, hasColumns);
		if (!(await settleTerms(items))) return;
		const { done, failed } = await inBatches(
			t('Checking numbers'),
			items,
			([item]) => check(item, to),
			{ size: 1, lanes: 6 },
		);
		const orders = ordersOf(done);
		const good = figure(orders.flatMap(order => order.numbers).length);
		const columnNote =
			!column &&
			hasColumns &&
			html`<p><strong>${t('The text after the numbers is ignored. If it has PINs or port codes, choose their column.')}</strong></p>`;
		refused = failed;
		present(
			place,
			t('{good} can be ported, {bad} not', {
				good,
				bad: figure(countOf(failed)),
			}),
			orders.length
				? [
						items.some(item => item.isPart) && html`<p>${splitNote()}</p>`,
						columnNote,
						paragraphs(warningsOf(...done)),
						orders.some(order => !order.isNew) && plan(orders),
						coverage(done.filter(item => item.isNew)),
						refusals(listForm, refused),
						terms.ready(done, carriers.get(to)),
					]
				: [columnNote, refusals(listForm, refused)],
		);
	});
	// Editing the list removes the order form, so that outdated items cannot be ordered.
	function outdate({ target }) {
		if (target.name === 'lines') showProofField(listForm);
		$('form', place)?.remove();
		writeVisit('port-order');
	}
	const approval = me.ocn
		? t(
				'With a PIN or port code, an order is confirmed at once. Without, the losing carrier is asked.',
			)
		: t('An order of the authority needs no approval.');
	const { page, place } = formPage(
		registry.sole_carrier
			? t('Record a port that you have agreed with the losing carrier.')
			: approval,
		html`<form class="port" @submit=${send} @input=${outdate}>
			${listFields(text)}${!own && carrierField(t('New carrier'))}${formError()}
			<p class="buttons"><button class="main" data-write="port">${t('Check numbers')}</button></p>
			<p class="hint">${t('A check places no order, and sends no PIN or port code.')}</p>
		</form>`,
	);
	const listForm = $('form', page);
	page.append(html`${switchOffer()}`);
	showProofField(listForm);
	return page;
}
