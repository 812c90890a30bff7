// The page of one number or block: its values, what can be done with it, and what happened to it.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	addressOf,
	ask,
	day,
	facts,
	field,
	figure,
	html,
	minute,
	onClick,
	refresh,
} from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { dateOf, inCheckedWords, withCheckedDates } from '../model/backdating.js';
import {
	changedNames,
	editInWords,
	editsOf,
	inWords,
	isMove,
	isQuoteEvent,
	labelOf,
	readHistory,
} from '../model/events.js';
import {
	TEXT_FIELDS,
	fieldValue,
	isLabel,
	isPublic,
	lineTypeText,
	ownValues,
	readPoint,
	shownRoute,
	textOf,
} from '../model/fields.js';
import { noteLabels } from '../model/labels.js';
import {
	digitsOf,
	followsNote,
	hasIrregularLength,
	isBlock,
	isShortened,
	lengthNote,
	numberAddress,
	parseNumber,
	prefixOf,
	spell,
	tel,
} from '../model/number-format.js';
import {
	actsFor,
	carrierName,
	isPortedOut,
	may,
	mayChange,
	me,
	ownOcn,
	portsOutside,
	registry,
} from '../model/session.js';
import { ROUTE_FIELDS, withRoutes } from '../model/routes.js';
import { warningsOf } from '../model/warnings.js';
import { orderSummary, titleOf } from '../ports/orders.js';
import { askPortOut, lrnForm, portOutNote } from '../ports/outside.js';
import { agingNote } from '../ui/aging.js';
import {
	askCancelCode,
	blockHolder,
	callFacts,
	carrierField,
	chosenCarrier,
	confirmButton,
	historyList,
	issueCode,
	numberLink,
	paragraphs,
	report,
	shownSecret,
	state,
	who,
} from '../ui/components.js';
import { editor } from '../ui/editor.js';
import { exactLink } from '../ui/label-fields.js';
import { positionMap } from '../ui/map.js';
import { goAhead, objectionList, objectionsIn, rehearse } from '../ui/override.js';
import { quoteButtons, quoteNote } from '../ui/quotes.js';
import { askReinstate } from '../ui/reinstate.js';
import { guardOf, isPrefix, sendGuarded } from '../ui/selection.js';
import { askResume, askSuspend, hasOwnSuspension } from '../ui/suspension.js';
import { undoButton } from '../ui/undo.js';
import { blockUse, listLink } from './block-use.js';
import { listAddress, needsAuthority, neighbors, release } from './number-list.js';

const USAGE_MAX = 500; // numbers of a block that are counted
const EXTENSIONS_MAX = 5; // extensions shown in the summary
const STATUS_WORDS = { allocated: t('Allocated'), assigned: t('Assigned') };

export async function numberPage(query, number) {
	const [num, history, notes, ...orders] = await Promise.all([
		readNumber(number),
		historyWithQuotes(number).then(withCheckedDates),
		usageNotes(number),
		...['pending', 'confirmed'].map(state => api.getAll('ports', { number, state })),
	]);
	const holder = num.carrier ?? num.last_carrier;
	const isOurs = !!holder && actsFor(holder) && !isPortedOut(num);
	const use = isBlock(number) && num.carrier && isOurs && (await blockUse(num));
	const hasEditor = !!num.carrier && isOurs && !isOnlyDialed(num) && !num.reserved_for;
	const calls = !isBlock(number) && isOurs && (await summary(num, hasEditor));
	const makeEditor = isBlock(number) ? editor : editorWithMap;
	const mayRedirect = isPortedOut(num) && isPortable(num) && (!me.ocn || portsOutside(me.ocn));
	const {
		form = mayRedirect && lrnForm(num),
		set,
		map,
	} = hasEditor ? makeEditor(num, notes) : {};
	const word = isPortedOut(num) ? t('Ported out') : STATUS_WORDS[num.status];
	const lastCode = num.port_code && history.find(one => one.type === 'port-code-issued');
	const earlier = new Set(eventsOfOthers(history, number));
	const detailOf = event =>
		event === lastCode
			? { button: cancelButton(num.port_code) }
			: valuesIn(event, num, !earlier.has(event) && set);
	return html`${navigation(number)}
		<div class="tools">
			<h1>${tel(number, num.parent)}</h1>
			${num.reserved_for ? state('locked', t('Reserved')) : word && state('used', word)}
			${num.suspended && state('wrongly', t('Suspended'))}
			${num.locks?.port && state('locked', t('Locked'))}
			${num.frozen && state('locked', t('Frozen'))}
			<span class="right">${isOurs ? actions(num) : [portInButton(num), unreserveButton(num)]}</span>
		</div>
		${calls}
		<p class="lead">${about(num, isOurs, history)} ${lookupFacts(num, isOurs)} ${!calls && !form && routeNote(num)}</p>
		${num.suspended && suspensionNotice(num)}${orders.flat().map(order => orderNotice(order, isBlock(number)))}${use}
		<div class=${form && 'two'}>
			${form}
			<div class="aside">
				${map}<h2>${t('History')}</h2>${historyList(number, history, detailOf)}
			</div>
		</div>`;
}

// The history of a number or block. That of a number includes its carrier's reservations.
async function historyWithQuotes(number) {
	const prefix = `${number}*`;
	const [events, atPrefix = []] = await Promise.all(
		(isBlock(number) ? [number] : [number, prefix]).map(one => readHistory(one)),
	);
	const quotes = atPrefix
		.filter(event => event.number === prefix && isQuoteEvent(event))
		.map(event => ({ ...event, number }));
	return [...events, ...quotes].sort((a, b) => b.slot - a.slot);
}

// The facts above the form. The subscriber and the route are here only if no form shows them.
async function summary(num, hasEditor) {
	const extensions = await extensionsOf(num);
	if (!hasEditor) return callFacts({ assignee: num.defaults.assignee, ...num }, extensions);
	return extensions && html`<div class="calls">${facts([extensions])}</div>`;
}

// A row for `facts`: the number takes more digits, and which extensions have their own values
async function extensionsOf({ number, extension_digits: n }) {
	if (!n) return null;
	const { items, next } = await api.get('numbers', { prefix: number, limit: EXTENSIONS_MAX + 1 });
	const own = items.filter(one => one.number !== number);
	const line = one =>
		html`<div>${numberLink(one.number)} <bdi>${one.uri ?? shownRoute(one)}</bdi></div>`;
	return [
		t('Extensions'),
		html`${plural(n, 'Calls with {n} more digit follow this number.', 'Calls with up to {n} more digits follow this number.')}
			${own.length > 0 && t('These have values of their own:')}${own.map(line)}
			${next && html`<a href=${addressOf('numbers', { q: `${number}*` })}>${t('All extensions')}</a>`}`,
	];
}

// Describe a route that no field shows, because the number has no holder or is ported out.
function routeNote(num) {
	const route = (!num.carrier || isPortedOut(num)) && (num.uri ?? shownRoute(num));
	return (
		route && route !== 'none' && t('Calls go to {route}', { route: html`<bdi>${route}</bdi>` })
	);
}

// The facts of a public look-up that the form does not show
function lookupFacts({ number, carrier, line_type: type, allocation }, isOurs) {
	const locality = (!isOurs || !isBlock(number)) && allocation?.locality;
	return [
		type && !isOurs && t('Line type: {type}.', { type: lineTypeText(type) }),
		carrier?.mcc && carrier.mnc && t('Mobile network: MCC {mcc}, MNC {mnc}.', carrier),
		locality && t('Locality: {locality}.', { locality: html`<bdi>${locality}</bdi>` }),
	].map(sentence => [sentence, ' ']);
}

function editorWithMap(num, notes) {
	const { element, show } = positionMap(point => set('coordinates', fieldValue(point)));
	show(readPoint(num.values.coordinates));
	const { form, set } = editor(num, notes, text => show(readPoint(text)));
	return { form, set, map: (mayChange() || num.values.coordinates) && element };
}

function suspensionNotice(num) {
	if (num.status === 'aging')
		return html`<p class="open-order">${t('If it is reinstated, it is still suspended.')}</p>`;
	return html`<p class="open-order"><strong>${
		num.suspended === 'yes'
			? t('It is suspended, and calls to it fail.')
			: t('It is suspended, and calls go to {route}.', {
					route: html`<bdi>${num.uri ?? num.suspended}</bdi>`,
				})
	}</strong>
		${t('Its route applies again when it is resumed.')}
		${
			hasOwnSuspension(num)
				? html`<button class="plain" data-write="change" @click=${() => askSuspend([num])}>${t('Change the announcement')}</button>`
				: t('Resume {number} for that.', { number: numberLink(num.extension_of) })
		}</p>`;
}

// On the page of a block, say which of its numbers the order is for.
function orderNotice(order, namesNumbers) {
	const { id, state, to, due } = order;
	const carrier = who(to.ocn);
	const news =
		state === 'pending'
			? t('A port to {carrier} is waiting for approval.', { carrier })
			: t('A port to {carrier} is confirmed.', { carrier });
	return html`<p class="open-order">${namesNumbers && html`<strong>${titleOf(order)}</strong>:`} ${news} ${orderSummary(order)}
		${due && t('It is due {time}.', { time: minute(due) })}
		<a href=${`#/ports?id=${encodeURIComponent(id)}`}>${t('Open the port order')}</a></p>`;
}

// A Number with its own `values`, the `defaults` that apply where it has none, and the block of
// the same carrier around it, `parent`
async function readNumber(number) {
	const found = withRoutes(await api.getNumber(number, { last_ported: true }));
	const { carrier, block } = found;
	noteLabels([found]);
	const parent = carrier && block?.carrier?.ocn === carrier.ocn ? block.number : undefined;
	const values = ownValues(found);
	const defaults = Object.fromEntries(
		Object.entries(found).filter(([name]) => found.inherited?.includes(name)),
	);
	// An extension without a subscriber of its own shows that of the main number.
	if (found.extension_of) defaults.assignee = (await api.getNumber(found.extension_of)).assignee;
	return { ...found, values, parent, defaults };
}

// For a block of the carrier: how many of its assigned numbers have a value of their own
async function usageNotes(block) {
	if (!isBlock(block) || !ownOcn()) return {};
	const query = { prefix: prefixOf(block), status: 'assigned', limit: USAGE_MAX };
	const { items, next } = await api.get('numbers', query);
	const inside = items.filter(one => !isBlock(one.number)).map(ownValues);
	function note(name) {
		const n = inside.filter(values => values[name]).length;
		return n > 0 ? plural(n, '{n} number has its own', '{n} numbers have their own') : '';
	}
	const names = next ? [] : TEXT_FIELDS.filter(isPublic);
	return Object.fromEntries(names.map(name => [name, note(name)]));
}

const isUnassigned = num => !isBlock(num.number) && num.status === 'allocated';
const isPortable = num => !isBlock(num.number) && !num.extension_of && !hasIrregularLength(num);
// Whether a number gets calls although nothing can be stored at it
const isOnlyDialed = num => isShortened(num) || hasIrregularLength(num);
// Whether a number or prefix was not released itself, so that only its block can be reinstated
const agesWithBlock = ({ aging_until: until, stored, allocation }) =>
	!!until && !stored && !!allocation && !allocation.carrier;

function about(num, isOurs, history) {
	const { number, carrier, reserved, aging_until: until, parent } = num;
	if (num.status === 'invalid')
		return `${t('No number here has this length')}. ${lengthNote(num.digits)}`;
	if (hasIrregularLength(num))
		return html`${t('Calls go to {carrier}, but it cannot be assigned or ported.', { carrier: who(carrier.ocn) })}
			${lengthNote(num.digits)}`;
	if (agesWithBlock(num))
		return t('Its block {block} was withdrawn, and is aging until {day}.', {
			block: numberLink(num.allocation.number),
			day: day(until),
		});
	if (until && isBlock(number))
		return t(
			'Withdrawn, and aging until {day}. Until then the authority can reinstate it. Assigned numbers in it keep their carriers.',
			{ day: day(until) },
		);
	if (until)
		return isOurs && me.ocn
			? t('Released, and aging until {day}. Until then you can reinstate it.', {
					day: day(until),
				})
			: t('Released, and aging until {day}. Until then its last carrier can reinstate it.', {
					day: day(until),
				});
	if (reserved)
		return t('Reserved by the authority: {reason}', { reason: html`<bdi>${reserved}</bdi>` });
	if (num.reserved_for)
		return quoteNote(num, quote =>
			exactLink([`reserved_for=${num.reserved_for}`], carrier.ocn, quote),
		);
	if (!carrier && isBlock(number))
		return html`${t('This prefix is in no carrier’s block.')} ${listLink(number)}`;
	if (!carrier) return t('No carrier holds this number.');
	const portDay = num.last_ported && day(num.last_ported);
	const lastPort = portDay && t('Last ported on {day}.', { day: portDay });
	if (isPortedOut(num))
		return html`${t('A carrier outside this registry serves it.')} ${lastPort}
			${num.extension_of && followsNote(num, numberLink)}`;
	if (!isOurs)
		return html`${t('{carrier} holds it.', { carrier: who(carrier.ocn) })} ${lastPort}
			${blockHolder(num)}`;
	// The history also has the moves of the blocks around a number, which a ported one does not follow.
	const latest = history.find(one => isMove(one) && (one.number === number || !num.ported));
	const move = latest?.to === carrier.ocn && latest;
	// An imported change may be older than its event.
	const date = move && dateOf(move, history);
	const since = move && day(date && !date.isIgnored ? date.since : move.time);
	const values = { carrier: who(carrier.ocn), day: since };
	const yours = move ? t('Yours since {day}.', values) : t('Yours.');
	const theirs = move
		? t('Held by {carrier} since {day}.', values)
		: t('Held by {carrier}.', values);
	// The day of the last port is that of UTC, so the local day of its event may differ.
	const isPortTold =
		move?.type === 'ported' &&
		(portDay === since || move.time.startsWith(num.last_ported) || date?.isIgnored);
	return [
		me.ocn === carrier.ocn ? yours : theirs,
		move?.type === 'ported' && t('Ported in from {carrier}.', { carrier: who(move.from) }),
		!isPortTold && lastPort,
		parent && t('In the block {block}.', { block: numberLink(parent) }),
		num.ported && blockHolder(num),
		num.extension_of && followsNote(num, numberLink),
		isUnassigned(num) &&
			t(
				'It is not assigned, so it moves with its block. A PIN or any value but a label assigns it.',
			),
		isBlock(number) && lengthNote(num.digits),
		isPrefix(num) &&
			t(
				'The values below are its carrier’s entry for this prefix. They apply to the numbers that have none of their own.',
			),
		isBlock(number) &&
			t('In a route, {variable} is the number that is called.', { variable: '{number}' }),
	].map(sentence => [sentence, ' ']);
}

// The events whose old values may belong to an earlier subscriber, and so must not be put back
function eventsOfOthers(history, number) {
	const at = history.findIndex(
		event =>
			event.number === number && (isMove(event) || changedNames(event).includes('assignee')),
	);
	return at < 0 ? [] : history.slice(at);
}

// An event with its old and new values, while the registrar retains them. Its button puts the old
// values into the form, unsaved.
function valuesIn(event, num, set) {
	if (event.isIgnored) return { words: inCheckedWords(event) };
	const edits = editsOf(event);
	if (!edits.length) return {};
	const shown = value => html`<bdi>${textOf(value) || t('(empty)')}</bdi>`;
	const old = value => (value || event.type === 'changed') && html`<del>${shown(value)}</del> →`;
	const words = edits.map(
		([name, from, to]) =>
			html`${editInWords(name, to) ?? html`${labelOf(name)}: ${old(from)} <ins>${shown(to)}</ins>`}<br>`,
	);
	if (event.type !== 'changed') return { words: html`${inWords(event)}<br>${words}` };
	const others = changedNames(event).filter(name => name !== 'ocn' && !(name in event.changes));
	if (others.length) words.push(inWords({ ...event, what: others }));
	const older = edits.filter(
		([name, from]) =>
			(name in num.values || isLabel(name)) && from !== (num.values[name] ?? ''),
	);
	const putBack = () => older.forEach(([name, from]) => set(name, from).focus());
	if (!set || event.number !== num.number) return { words };
	// An event has only the records that differ, and not their places among the others. Only the
	// registrar can put them back.
	const isRanked = num.ranked?.length > 0 && ROUTE_FIELDS.some(name => name in event.changes);
	if (isRanked || 'naptr' in event.changes)
		return {
			words,
			button: event.action_id && undoButton([event.action_id], null, num.number),
		};
	const button = html`<button class="plain" data-write @click=${putBack}>${t('Put back')}</button>`;
	return { words, button: older.length > 0 && button };
}

// Back to the list, and on to its next number
function navigation(number) {
	const { at, total, before, after } = neighbors(number) ?? {};
	return html`<p class="back">
		<a href=${listAddress()}>${ownOcn() ? t('Our numbers') : t('Numbers')}</a>
		${(before || after) && html`<span class="hint">${t('{n} of {total}', { n: figure(at + 1), total })}</span>`}
		${before && html`<a data-key="k" href=${numberAddress(before)}>${t('Previous')}</a>`}
		${after && html`<a data-key="j" href=${numberAddress(after)}>${t('Next')}</a>`}
	</p>`;
}

// ---- the buttons beside the number

// The page may be old, and a change is meant for the subscriber whom it shows. `send` gets the
// conditions for that. If they fail, the page behind the dialog shows what is so now.
const forSubscriber = (num, send) =>
	send(guardOf([num])(num)).catch(problem => {
		if (problem.status === 412) refresh();
		throw problem;
	});

const patchForSubscriber = (num, values) =>
	forSubscriber(num, where =>
		sendGuarded('PATCH', 'numbers', { numbers: [num.number], where, ...values }),
	);

const portInButton = num =>
	(num.carrier || (num.status === 'unallocated' && portsOutside(ownOcn()))) &&
	isPortable(num) &&
	html`<a class="button" data-write="port" href=${`#/ports?view=new&n=${num.number}`}>${t('Port it in')}</a>`;

const unreserveButton = ({ number, reserved, stored }) =>
	!!reserved &&
	stored &&
	!me.ocn &&
	confirmButton({
		verb: t('End reservation'),
		object: spell(number),
		look: '',
		needs: 'all',
		text: t('In an open pool, carriers can allocate these numbers at once.'),
		act: () => api.change('PATCH', 'numbers', { numbers: [number], reserved: null }),
		done: t('The reservation has ended'),
	});

const mayPortOut = num => isPortable(num) && portsOutside(num.carrier.ocn);

function actions(num) {
	if (needsAuthority(num) || isOnlyDialed(num) || agesWithBlock(num)) return [];
	if (num.reserved_for) return quoteButtons([num]);
	const { number, frozen, locks = {} } = num;
	const button = (name, act, needs, look) => html`<button class=${look} data-write=${needs}
		data-off=${!!(frozen && me.ocn)} @click=${() => act(num)}>${name}</button>`;
	const code =
		isPortable(num) && !registry.sole_carrier && button(t('Port code'), askCode, 'port');
	const reinstate = onClick(() =>
		askReinstate([num], async () =>
			report(
				t('{number} is reinstated.', { number: spell(number) }),
				await api.change('POST', 'numbers/reinstate', { numbers: [number] }),
			),
		),
	);
	if (num.status === 'aging') return [code, button(t('Reinstate'), reinstate, 'change', 'main')];
	return [
		locks.port &&
			confirmButton({
				verb: t('Unlock'),
				object: spell(number),
				look: '',
				needs: 'all',
				text: t(
					'Do this only if the subscriber has asked. Then the PIN can port it again.',
				),
				act: () => patchForSubscriber(num, { locks: { port: false } }),
				done: t('Unlocked.'),
			}),
		code,
		isPortable(num) && button(t('Set PIN'), askPin, 'port'),
		!me.ocn && num.kind === 'allocation' && button(t('Transfer'), askTransfer, 'all'),
		!me.ocn &&
			confirmButton({
				verb: frozen ? t('Unfreeze') : t('Freeze'),
				object: spell(number),
				look: '',
				text: frozen
					? t('Its carrier can change, port and release it again.')
					: t(
							'Nobody else can change, port or release it until you unfreeze it. Calls still follow its carrier’s routing table and default route, which the carrier can change. To keep them where they go now, also set its own route.',
						),
				act: () => freeze(number, !frozen),
				done: frozen
					? t('{number} is unfrozen.', { number: spell(number) })
					: t('{number} is frozen.', { number: spell(number) }),
			}),
		hasOwnSuspension(num) && button(t('Resume'), () => askResume([num]), 'change', 'main'),
		num.status === 'assigned' &&
			!num.suspended &&
			button(t('Suspend'), () => askSuspend([num]), 'change'),
		mayPortOut(num) &&
			button(t('Port out'), () => askPortOut([number], num.carrier.ocn), 'port'),
		button(
			releaseVerb(num),
			onClick(() => askRelease(num)),
			'all',
			'danger',
		),
		mayChange() &&
			!may('all') &&
			html`<span class="hint">${t('Releasing needs a key that may do everything.')}</span>`,
	];
}

async function freeze(number, isOn) {
	await api.change('PATCH', `numbers/${number}`, { frozen: isOn });
	if (!isOn && (await api.getNumber(number)).frozen)
		throw new Problem(t('Its whole block is frozen. Open the block, and unfreeze that.'));
}

function cancelButton({ number }) {
	const question = () => askCancelCode(number, t('The code stops working.'));
	return html`<button type="button" class="plain" data-write="port" @click=${question}>${t('Cancel the code')}</button>`;
}

const askCode = ({ number, carrier: holder, locks }) =>
	ask(
		t('Port code for another carrier'),
		html`<p>${t('With it the other carrier can port {number}, once, unless a confirmed order is open.', { number: tel(number) })}
				${t('It replaces an earlier code.')}</p>
			<p class="wrong" hidden=${!locks?.port}>${t('The subscriber has locked this number.')}
				${t('A code ports it all the same: ask the subscriber first.')}</p>
			${carrierField(t('Carrier'), holder?.ocn)}`,
		t('Create code'),
		({ carrier }) => issueCode(number, holder, carrier),
	);

const askPin = num =>
	ask(
		t('Set a new PIN'),
		field({
			label: t('New PIN'),
			name: 'pin',
			hint: t(
				'Leave it empty for a random one, or write {pin_min} to {pin_max} characters. “My number” needs {subscriber_pin_min} or more.',
				registry.limits,
			),
		}),
		t('Set PIN'),
		async ({ pin }) => {
			const { pins } = await patchForSubscriber(num, { pin: pin || 'random' });
			refresh();
			return shownSecret(
				pins?.[num.number] ?? pin,
				num.has_pin
					? t('The PIN is set, and the old one is void. Give it to the subscriber.')
					: t('The PIN is set. Give it to the subscriber.'),
			);
		},
	);

// What the dry run of a transfer or withdrawal says
function consequences({ warnings = [] }) {
	const { stay = [], other } = Object.groupBy(warnings, ({ code }) =>
		code === 'numbers-stay' ? 'stay' : 'other',
	);
	const n = api.totalOf(stay);
	const behind = n
		? plural(
				n,
				'{n} assigned number stays behind with the old carrier.',
				'{n} assigned numbers stay behind with the old carrier.',
			)
		: t('No assigned number stays behind with the old carrier.');
	return [
		html`<strong>${behind}</strong>`,
		...(n
			? [
					t(
						'In a merger, nothing needs to move: rename the old carrier instead. A port would replace the numbers’ routes.',
					),
				]
			: []),
		t(
			'If it uses other numbers of the block, it must assign them first. Numbers that were ported out are not affected.',
		),
		...warningsOf({ warnings: other }),
	];
}

function askTransfer({ number, carrier: { ocn: from } }) {
	const block = spell(number);
	ask(
		t('Transfer {block}', { block }),
		carrierField(t('New carrier'), from),
		t('Continue'),
		async ({ carrier }) => {
			const ocn = chosenCarrier(carrier, from);
			const names = { block, carrier: carrierName(ocn) };
			const send = query =>
				api.change('POST', 'transfers', { numbers: [number], from, to: ocn }, { query });
			const { objections, ...dryRun } = await rehearse(send);
			ask(
				t('Transfer {block} to {carrier}?', names),
				[
					objectionList(objections),
					paragraphs([
						t(
							'Its unassigned numbers move, and then follow the new carrier’s routing table.',
						),
						...consequences(dryRun),
					]),
				],
				goAhead(t('Transfer'), objections),
				async () =>
					report(
						t('{block} is transferred to {carrier}.', names),
						await send({ force: !!objections }),
					),
				'danger',
			);
		},
	);
}

const releaseVerb = ({ kind }) => (kind === 'allocation' ? t('Withdraw') : t('Release'));

function effectsOfRelease({ kind }, dryRun) {
	if (kind === 'allocation')
		return [
			t(
				'Its unassigned numbers follow the block around it. If there is none, calls to them end.',
			),
			...consequences(dryRun),
		];
	const effect = ['entry', 'extension'].includes(kind)
		? t('Its own values are removed, and the inherited ones apply.')
		: `${dryRun.aging.until ? t('Calls to it end.') : t('Its own routes end.')} ${agingNote(dryRun)}`;
	return [effect, ...warningsOf(dryRun)];
}

function releaseResult({ number, kind }) {
	const names = { number: spell(number) };
	if (kind === 'allocation') return t('{number} is withdrawn.', names);
	return ['entry', 'extension'].includes(kind)
		? t('The own values of {number} are removed.', names)
		: t('{number} is released.', names);
}

async function askRelease(num) {
	const { number } = num;
	const [verb, wanted] = [releaseVerb(num), spell(prefixOf(number))];
	const numbers = [number];
	const dryRun = await release(numbers, { dry_run: true });
	const objections = objectionsIn(dryRun);
	ask(
		t('{verb} {object}?', { verb, object: spell(number) }),
		html`${objectionList(objections)}${paragraphs(effectsOfRelease(num, dryRun))}
			${mayPortOut(num) && portOutNote(numbers, num.carrier.ocn)}
			${field({ label: t('Type {number} to confirm', { number: wanted }), name: 'again', type: 'tel', autofocus: true })}`,
		goAhead(verb, objections),
		async ({ again }) => {
			if (
				digitsOf(again) !== digitsOf(number) &&
				(await parseNumber(again).catch(() => {})) !== number
			)
				throw new Problem(
					t('This is another number. Type {number}.', { number: wanted }),
					'again',
				);
			report(
				releaseResult(num),
				await forSubscriber(num, where => release(numbers, null, null, where)),
			);
		},
		'danger',
	);
}
