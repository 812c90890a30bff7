// The page of one number or block: its values, what can be done with it, and what happened to it.
import * as api from './api.js';
import { Problem } from './api.js';
import {
	carrierField,
	chosenCarrier,
	confirmButton,
	historyList,
	numberLink,
	shownCode,
	shownSecret,
	state,
	who,
} from './components.js';
import { ask, count, day, field, figure, html, pressing, refresh } from './dom.js';
import { editor } from './editor.js';
import { changedNames, editsOf, inWords, isMove, labelOf, readHistory } from './events.js';
import { LABELS, fieldValue, ownValues, readPoint, textOf } from './fields.js';
import { map } from './map.js';
import {
	digitsOf,
	isBlock,
	numberAddress,
	parseNumber,
	prefixOf,
	spell,
	tel,
} from './number-format.js';
import { agingNote, listAddress, neighbors } from './page-number-list.js';
import { agingDays, me } from './session.js';

const USAGE_MAX = 500; // numbers of a block that are counted

export async function numberPage(query, number) {
	const [num, history, notes] = await Promise.all([
		readNumber(number),
		readHistory(number),
		usageNotes(number),
	]);
	const place = html`<div></div>`.firstElementChild;
	async function showPoint(text = '') {
		const point = readPoint(text);
		place.replaceChildren(point ? html`<h2>Map</h2>${await map(point)}` : '');
	}
	await showPoint(num.values.coordinates || num.defaults.coordinates);
	const { form, set } = num.carrier && num.subscriber ? editor(num, notes, showPoint) : {};
	const lastCode = num.port_code && history.find(one => one.type === 'code-given');
	const detailOf = event =>
		event === lastCode ? { button: cancelButton(num.port_code) } : valuesIn(event, num, set);
	const isOurs = !!num.subscriber; // only those who may change a number get that
	return html`${navigation(number)}
		<div class="tools">
			<h1>${tel(number, num.parent)}</h1>
			${num.locks?.port && state('locked', 'Locked')}
			${num.locks?.all && state('locked', 'Frozen')}
			<span class="right">${isOurs && actions(num)}</span>
		</div>
		<p class="lead">${about(num, isOurs, history)}</p>
		<div class=${form && 'two'}>
			${form}
			<div class="aside">
				${place}<h2>History</h2>${historyList(number, history, detailOf)}
			</div>
		</div>`;
}

// A Number with its own `values`, the block from which it inherits, `parent`, and the `defaults`
// that apply where it has no value
async function readNumber(number) {
	const found = await api.getNumber(number);
	const { carrier, block } = found;
	const parent = carrier && block?.carrier?.ocn === carrier.ocn ? block.number : undefined;
	const { properties } = parent ? await api.getNumber(parent) : {};
	const defaults = { ...properties, coordinates: fieldValue(found.properties?.coordinates) };
	return { ...found, values: ownValues(found), parent, defaults };
}

// For a block of the carrier: how many of its numbers override each value
async function usageNotes(block) {
	if (!isBlock(block) || !me.ocn) return {};
	const { items, next } = await api.get('numbers', { prefix: prefixOf(block), limit: USAGE_MAX });
	const inside = items.filter(one => one.block?.number === block);
	function note(name) {
		const others = inside.filter(one => !one.inherited?.includes(name)).length;
		return others ? `All but ${count(others, 'number')} use it` : 'All its numbers use it';
	}
	const names = next ? [] : ['route', 'cnam', 'lrn', 'otc'];
	return Object.fromEntries(names.map(name => [name, note(name)]));
}

function about({ number, carrier, reserved, aging_until: until, parent }, isOurs, history) {
	const lastHolder = isOurs && me.ocn ? 'you' : 'its last carrier';
	if (until)
		return `Released, and aging until ${day(until)}. Until then ${lastHolder} can reinstate it.`;
	if (reserved) return html`Reserved by the authority: <bdi>${reserved}</bdi>`;
	if (!carrier) return 'No carrier holds this number.';
	if (!isOurs)
		return html`${who(carrier.ocn)} holds it. With its PIN or a port code you can
			<a href=${`#/port-in?n=${number.slice(1)}`}>port it in</a>.`;
	const move = history.find(one => isMove(one) && one.to === carrier.ocn);
	const since = move && ` since ${day(move.time)}`;
	const from = move?.type === 'ported' && html`, ported in from ${who(move.from)}`;
	const rule =
		'These values apply to every number of the block that has none of its own. ' +
		'In a route, {number} is the number that is called.';
	return html`${me.ocn === carrier.ocn ? 'Yours' : who(carrier.ocn)}${since}${from}.
		${parent && html`In the block ${numberLink(parent)}.`} ${isBlock(number) && rule}`;
}

// An event with its old and new values, while the registrar retains them. Restoring puts the old
// values into the form, unsaved.
function valuesIn(event, num, set) {
	const edits = editsOf(event);
	if (event.type !== 'changed' || event.number !== num.number || !edits.length) return {};
	const words = edits.map(
		([name, from, to]) => html`${labelOf(name)}: <del><bdi>${textOf(from) || 'none'}</bdi></del>
			→ <ins><bdi>${textOf(to) || 'none'}</bdi></ins><br>`,
	);
	const others = changedNames(event).filter(name => name !== 'ocn' && !(name in event.changes));
	if (others.length) words.push(inWords({ ...event, what: others }));
	const older = edits.filter(([name, from]) => name in LABELS && from !== num.values[name]);
	const restore = () => older.forEach(([name, from]) => set(name, from).focus());
	const button = html`<button class="plain" @click=${restore}>Restore</button>`;
	return { words, button: set && older.length > 0 && button };
}

// Back to the list, and on to its next number
function navigation(number) {
	if (!me.ocn) return html`<p class="back"><a href="#/holders">Look up</a></p>`;
	const { at, total, before, after } = neighbors(number) ?? {};
	return html`<p class="back">
		<a href=${listAddress()}>Our numbers</a>
		${(before || after) && html`<span class="hint">${figure(at + 1)} of ${total}</span>`}
		${before && html`<a data-key="k" href=${numberAddress(before)}>Previous</a>`}
		${after && html`<a data-key="j" href=${numberAddress(after)}>Next</a>`}
	</p>`;
}

// ---- the buttons beside the number

const patch = (number, values) => api.change('PATCH', `numbers/${number}`, values);

function actions(num) {
	const { number, locks = {} } = num;
	const button = (name, act, needs, look) => html`<button class=${look} data-write=${needs}
		data-off=${!!(locks.all && me.ocn)} @click=${() => act(num)}>${name}</button>`;
	const code = button('Port code', askCode, 'all');
	const reinstate = pressing(async () => {
		await api.change('POST', 'numbers/reinstate', { numbers: [number] });
		refresh(`${spell(number)} is reinstated.`);
	});
	if (num.status === 'aging') return [code, button('Reinstate', reinstate, 'change', 'main')];
	return [
		locks.port &&
			confirmButton({
				verb: 'Unlock',
				object: spell(number),
				look: '',
				needs: 'all',
				text: 'Do this only if the subscriber has asked. Then the PIN can port it again.',
				act: () => patch(number, { locks: { port: false } }),
				done: 'Unlocked.',
			}),
		code,
		!isBlock(number) && button('Set PIN', askPin, 'change'),
		!me.ocn &&
			confirmButton({
				verb: locks.all ? 'Unfreeze' : 'Freeze',
				object: spell(number),
				look: '',
				text: locks.all
					? 'Its carrier can change, port and release it again.'
					: 'Nobody else can change, port or release it until you unfreeze it. Calls still work.',
				act: () => freeze(number, !locks.all),
				done: `${spell(number)} is ${locks.all ? 'unfrozen' : 'frozen'}.`,
			}),
		button('Release', askRelease, 'all', 'danger'),
	];
}

async function freeze(number, isOn) {
	await patch(number, { locks: { all: isOn } });
	if (!isOn && (await api.getNumber(number)).locks?.all)
		throw new Problem('Its whole block is frozen. Open the block, and unfreeze that.');
}

const cancelButton = ({ number }) =>
	confirmButton({
		verb: 'Revoke',
		object: 'the port code',
		needs: 'all',
		text: 'The code stops working.',
		act: () => api.change('DELETE', `port-codes/${number}`),
		done: 'The number has no port code now.',
	});

const askCode = ({ number, carrier: holder, locks }) =>
	ask(
		'Port code for another carrier',
		html`<p>With it the other carrier can port ${tel(number)}, once.
				It replaces an earlier code.</p>
			<p class="wrong" hidden=${!locks?.port}>The subscriber has locked this number.
				A code ports it all the same: ask the subscriber first.</p>
			${carrierField('Carrier', holder?.ocn)}`,
		'Create code',
		async ({ carrier }) => {
			const ocn = chosenCarrier(carrier, holder?.ocn);
			const made = await api.change('POST', 'port-codes', { numbers: [number], for: ocn });
			refresh();
			return shownCode(made, ocn);
		},
	);

const askPin = ({ number }) =>
	ask(
		'Set a new PIN',
		field({
			label: 'New PIN',
			name: 'pin',
			hint: 'Leave it empty for a random one, or write 6 to 64 characters. “My number” needs 10 or more.',
		}),
		'Set PIN',
		async ({ pin }) => {
			const { pins } = await patch(number, { pin: pin || 'random' });
			refresh();
			return shownSecret(
				pins?.[number] ?? pin,
				'The PIN is set, and the old one is void. Give it to the subscriber.',
			);
		},
	);

function askRelease({ number, parent }) {
	const wanted = spell(prefixOf(number));
	const loss =
		isBlock(number) && parent
			? 'Its numbers get the values of the larger block.'
			: `Calls to it end. ${agingNote(agingDays(number))}`;
	ask(
		`Release ${spell(number)}?`,
		html`<p>${loss}</p>
			${field({ label: `Type ${wanted} to confirm`, name: 'again', type: 'tel' })}`,
		'Release',
		async ({ again }) => {
			if (
				digitsOf(again) !== digitsOf(number) &&
				(await parseNumber(again).catch(() => {})) !== number
			)
				throw new Problem(`This is another number. Type ${wanted}.`, 'again');
			await api.change('POST', 'numbers/release', { numbers: [number], force: true });
			refresh(`${spell(number)} is released.`);
		},
		'danger',
	);
}
