// The page of one number or block: its values, what can be done with it, and what happened to it.
import { ask, count, day, field, figure, html, pressing, refresh } from './dom.js';
import { editor } from './editor.js';
import { holdersOf, inWords, isMove, readHistory } from './events.js';
import * as holdings from './holdings.js';
import { map } from './map.js';
import { listAddress, near, agingNote } from './numbers.js';
import * as orders from './orders.js';
import {
	chosenCarrier,
	carrierField,
	historyList,
	numberLink,
	shownCode,
	shownSecret,
	state,
	sure,
	who,
} from './parts.js';
import * as registry from './registry.js';
import { Refusal, isBlock, prefixOf } from './registry.js';
import { digits, spell, tel } from './tel.js';
import { KINDS, readEdits, readNumber, readPoint } from './values.js';

export async function number(query, n) {
	if (!n.startsWith(registry.apexDigits))
		throw new Refusal('This registry does not keep that number.');
	const [num, history, edits, notes] = await Promise.all([
		readNumber(n),
		readHistory(n),
		readEdits(n),
		usesOf(n),
	]);
	const place = html`<div></div>`.firstElementChild;
	async function showPoint(text = '') {
		const point = readPoint(text);
		place.replaceChildren(point ? html`<h2>Map point</h2>${await map(point)}` : '');
	}
	await showPoint(num.values.point || num.inherited.point);
	const { form, set } = num.ocn && num.isOurs ? editor(num, notes, showPoint) : {};
	// A code that the user has made is not the carrier's to withdraw.
	const last = history.findLast(
		one => one.number === n && (one.event === 'code-given' || isMove(one)),
	);
	const detailOf = event =>
		event === last && !isMove(last) && last.by !== 'subscriber'
			? { button: canceller(n) }
			: valuesIn(event, num, edits, set);
	return html`${way(n)}
		<div class="tools">
			<h1>${tel(n, num.block)}</h1>
			${num.locks.map(lock => state('locked', lock === 'all' ? 'Frozen' : 'Locked'))}
			<span class="right">${num.isOurs && actions(num)}</span>
		</div>
		<p class="lead">${about(num, history)}</p>
		<div class=${form && 'two'}>
			${form}
			<div class="aside">
				${place}<h2>History</h2>${historyList(n, history, detailOf)}
			</div>
		</div>`;
}

// For a block of the carrier: how many of its numbers do not use a value
async function usesOf(n) {
	if (!isBlock(n) || !registry.me.ocn) return {};
	await holdings.update();
	const inside = holdings.rows.filter(row => row.ocn && row.block?.n === n);
	function note(differs) {
		const others = inside.filter(differs).length;
		return others ? `All but ${count(others, 'number')} use it` : 'All its numbers use it';
	}
	const ofAttribute = name => [name, note(row => row[name] !== row.block[name])];
	return {
		route: note(row => row.hasOwnRoute),
		...Object.fromEntries(['cnam', 'lrn', 'otc'].map(ofAttribute)),
	};
}

function about({ n, ocn, aging, block, isOurs }, history) {
	const lastHolder = isOurs && registry.me.ocn ? 'you' : 'its last carrier';
	if (aging)
		return `Released. It rests until ${day(aging)}. Until then ${lastHolder} can take it back.`;
	if (!ocn) return 'Nobody has this number.';
	if (!isOurs)
		return html`${who(ocn)} has it. With its PIN or a port code you can
			<a href=${`#/port-in?n=${n}`}>port it in</a>.`;
	const span = holdersOf(history).at(-1);
	const since = span?.ocn === ocn && ` since ${day(span.from)}`;
	const from =
		since && span.event.event === 'ported' && html`, ported in from ${who(span.event.from)}`;
	const rule =
		'What stands here answers for every number of the block that has no value of its own. ' +
		'In a route, {number} is the number that is called.';
	return html`${registry.me.ocn === ocn ? 'Yours' : who(ocn)}${since}${from}.
		${block && html`In the block ${numberLink(block)}.`} ${isBlock(n) && rule}`;
}

// An event with its old and new values, if the registrar still has them. An old value that is put
// back is a change that is not sent yet.
function valuesIn(event, num, edits, set) {
	const own = edits.filter(edit => edit.slot === event.slot);
	if (event.event !== 'changed' || event.number !== num.n || !own.length) return {};
	const words = own.map(
		({ name, from, to }) => html`${KINDS[name].label}:
			<del><bdi>${from || 'none'}</bdi></del> → <ins><bdi>${to || 'none'}</bdi></ins><br>`,
	);
	const isTold = what =>
		what === 'ocn' ||
		own.some(({ name }) => (KINDS[name].attribute ?? KINDS[name].type) === what);
	const others = event.what.split(',').filter(what => !isTold(what));
	if (others.length) words.push(inWords({ ...event, what: others.join() }));
	const putBack = () => own.forEach(({ name, from }) => set(name, from).focus());
	const differs = set && own.some(({ name, from }) => from !== num.values[name]);
	return {
		words,
		button: differs && html`<button class="plain" @click=${putBack}>Put back</button>`,
	};
}

// Back to the list, and on to its next number
function way(n) {
	if (!registry.me.ocn) return html`<p class="back"><a href="#/held">Look up</a></p>`;
	const { at, of, before, after } = near(n) ?? {};
	return html`<p class="back">
		<a href=${listAddress()}>Our numbers</a>
		${of > 1 && html`<span class="hint">${figure(at + 1)} of ${figure(of)}</span>`}
		${before && html`<a data-key="k" href=${'#/numbers/' + before}>Previous</a>`}
		${after && html`<a data-key="j" href=${'#/numbers/' + after}>Next</a>`}
	</p>`;
}

// ---- the buttons beside the number

function actions(num) {
	const { n, locks } = num;
	const isAuthority = !registry.me.ocn;
	const isFrozen = locks.includes('all');
	const button = (name, act, needs, look) => html`<button class=${look} data-write=${needs}
		data-off=${isFrozen && !isAuthority} @click=${() => act(num)}>${name}</button>`;
	const code = button('Port code', askCode, 'all');
	const reinstate = pressing(() =>
		orders.reinstate(n).then(() => refresh(`${spell(n)} is back as it was.`)),
	);
	if (num.aging) return [code, button('Take it back', reinstate, 'change', 'main')];
	return (
		num.ocn && [
			locks.includes('port') &&
				sure({
					verb: 'Unlock',
					object: spell(n),
					look: '',
					text: 'Do this only if its user has asked. Then the PIN moves it again.',
					act: () => orders.unlock(n),
					done: 'Unlocked.',
				}),
			code,
			!isBlock(n) && button('Set PIN', askPin, 'change'),
			isAuthority &&
				sure({
					verb: isFrozen ? 'Unfreeze' : 'Freeze',
					object: spell(n),
					look: '',
					text: isFrozen
						? 'Its carrier can change, move and release it again.'
						: 'Nobody else can change, move or release it until you unfreeze it. Calls go on.',
					act: () => freeze(n, !isFrozen),
					done: `${spell(n)} is ${isFrozen ? 'unfrozen' : 'frozen'}.`,
				}),
			button('Release', askRelease, 'all', 'danger'),
		]
	);
}

async function freeze(n, isOn) {
	await orders.freeze(registry.nameOf(n), isOn);
	if (!isOn && (await orders.attributesOf(n)).locks.includes('all'))
		throw new Refusal('Its whole block is frozen. Open the block, and unfreeze that.');
}

const canceller = n =>
	sure({
		verb: 'Withdraw',
		object: 'the port code',
		needs: 'all',
		text: 'If the code is still open, it stops working.',
		act: () => orders.cancelCode(n),
		done: 'The number has no port code now.',
	});

const askCode = num =>
	ask(
		'Port code for another carrier',
		html`<p>With it the other carrier moves ${tel(num.n)} to itself, once.
				An earlier code becomes void.</p>
			<p class="wrong" hidden=${!num.locks.includes('port')}>Its user has locked this number.
				A code moves it all the same: ask the user first.</p>
			${carrierField('Carrier', num.ocn)}`,
		'Make the code',
		async ({ carrier }) => {
			const ocn = chosenCarrier(carrier, num.ocn);
			const code = orders.newCode();
			await registry.send([orders.codeChange(num.n, ocn, code)]);
			refresh();
			return shownCode(code, ocn);
		},
	);

const askPin = ({ n }) =>
	ask(
		'Set a new PIN',
		field({
			label: 'New PIN',
			name: 'pin',
			value: orders.newPin(),
			hint: 'Keep this random one, or write 6 to 64 characters. “My number” needs 10 or more.',
		}),
		'Set PIN',
		async ({ pin }) => {
			await registry.send([orders.pinChange(n, pin, 6)], [], { field: 'pin' });
			refresh();
			return shownSecret(
				pin,
				'The PIN is set, and the old one is void. Give it to the user.',
			);
		},
	);

function askRelease({ n, ocn, block }) {
	const wanted = spell(prefixOf(n));
	const loss =
		isBlock(n) && block
			? 'Its numbers get the values of the larger block.'
			: `Calls to it end. ${agingNote(registry.agingDays(n))}`;
	ask(
		`Release ${spell(n)}?`,
		html`<p>${loss}</p>
			${field({ label: `Type ${wanted} to confirm`, name: 'again', type: 'tel' })}`,
		'Release',
		async ({ again }) => {
			if (digits(again) !== prefixOf(n))
				throw new Refusal(`This is another number. Type ${wanted}.`, 'again');
			await orders.release([n], ocn);
			refresh(`${spell(n)} is released.`);
		},
		'danger',
	);
}
