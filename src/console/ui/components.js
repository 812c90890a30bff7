// UI components that several pages share: carriers, secrets, confirmations, histories.
import { Problem, change } from '../base/api.js';
import {
	addressOf,
	ask,
	copy,
	facts,
	field,
	figure,
	html,
	minute,
	refresh,
	saveFile,
	table,
	wrong,
} from '../base/dom.js';
import { t } from '../base/text.js';
import { actorOf, inWords } from '../model/events.js';
import { LABELS, shownRoute } from '../model/fields.js';
import { withRoutes } from '../model/routes.js';
import { numberAddress, spell, tel } from '../model/number-format.js';
import {
	carrierName,
	carriers,
	isStaff,
	mayChange,
	me,
	nameAndOcn,
	ownOcn,
	registry,
	showsOcn,
} from '../model/session.js';
import { warningsOf } from '../model/warnings.js';

export function who(ocn) {
	if (!ocn) return t('Nobody');
	const name = html`<bdi>${carrierName(ocn)}</bdi>`;
	return showsOcn(carriers.get(ocn) ?? { ocn })
		? html`${name} <span class="code">${ocn}</span>`
		: name;
}

export const state = (look, word) => html`<span class=${`state ${look}`}>${word}</span>`;

// The percentage as a bar; only the count if the size is not known
export function usageBar(part, size) {
	if (!size) return figure(part);
	const percent = Math.floor((part * 100) / size);
	const bar = html`<span class="use"><i></i>${part && !percent ? '<1' : percent} %</span>`
		.firstElementChild;
	bar.style.setProperty('--part', `${percent}%`);
	return bar;
}

export const paragraphs = texts => texts.filter(Boolean).map(text => html`<p>${text}</p>`);

export const numberLink = (number, text = tel(number), look) =>
	html`<a class=${look} href=${numberAddress(number)}>${text}</a>`;

// Say which carrier holds the block of a Number. After a port, that is not the number's own
// carrier.
export const blockHolder = ({ number, allocation }) =>
	allocation?.carrier &&
	allocation.number !== number &&
	t('Its block {block} is allocated to {carrier}.', {
		block: tel(allocation.number),
		carrier: who(allocation.carrier.ocn),
	});

// The addresses of a carrier's profile and routing, with the values of a query
export const carrierAddress = (ocn, values) =>
	me.ocn ? addressOf('carrier', values) : addressOf('carriers', { ocn, ...values });
export const routingAddress = (ocn, values) =>
	addressOf('routing', ownOcn() ? values : { ocn, ...values });

// The main button of Overview and Numbers. The authority of several carriers allocates instead.
export function addButton() {
	if (!mayChange()) return null;
	return ownOcn() || !carriers.size
		? html`<a class="button main" href="#/add">${t('Add a number')}</a>`
		: html`<a class="button main" href="#/assign">${t('Allocate')}</a>`;
}

// Where the calls of a Number go
export function destinationOf(num) {
	const { status, uri, lrn, naptr } = num;
	const route = shownRoute(num);
	if (status === 'aging') return wrong(t('Nowhere: it is released'));
	if (num.suspended === 'yes') return wrong(t('Nowhere: it is suspended'));
	if (num.suspended)
		return t('The announcement {route}', { route: html`<bdi>${uri ?? num.suspended}</bdi>` });
	if (uri) return html`<bdi>${uri}</bdi>`;
	if (route && route !== 'none') return html`<bdi>${route}</bdi>`;
	if (lrn) return t('The routing number {lrn}', { lrn: spell(lrn) });
	return naptr?.length ? t('No SIP route') : wrong(t('Nowhere: it has no route'));
}

// The subscriber of a Number, the destination of calls, and `more` facts
export function callFacts(num, ...more) {
	const { backup_route: backup } = withRoutes(num);
	return html`<div class="calls">${facts([
		[LABELS.assignee, num.assignee ? html`<bdi>${num.assignee}</bdi>` : t('Not recorded')],
		[t('Calls go to'), destinationOf(num)],
		backup && [t('If that fails'), html`<bdi>${backup}</bdi>`],
		...more,
	])}</div>`;
}

export function contactLink(contact) {
	if (/^\+\d+$/.test(contact)) return html`<a href=${`tel:${contact}`}>${spell(contact)}</a>`;
	if (/^[^\s?]+@[^\s?]+$/.test(contact))
		return html`<a href=${`mailto:${contact}`}><bdi>${contact}</bdi></a>`;
	return html`<bdi>${contact}</bdi>`;
}

const carrierText = ocn => nameAndOcn(carriers.get(ocn));

// A field that suggests all carriers but one while a person types. chosenCarrier reads it.
export function carrierField(label, except) {
	const suggestions = [...carriers.keys()].filter(ocn => ocn !== except).map(carrierText);
	return field({
		label,
		name: 'carrier',
		hint: isStaff() ? t('Type a part of its name, or its OCN') : t('Type a part of its name'),
		suggestions,
	});
}

// The OCN of the one carrier that a text names: by its OCN, its name, or a part of that.
export function chosenCarrier(text, except) {
	const plain = text => text.trim().replace(/\s+/g, ' ').toLowerCase();
	const typed = plain(text);
	if (!typed) throw new Problem(t('Choose the carrier that gets the number.'), 'carrier');
	const all = [...carriers.keys()];
	const found =
		[
			ocn => plain(ocn) === typed,
			ocn => plain(carriers.get(ocn).name ?? ocn) === typed,
			ocn => plain(carrierText(ocn)).includes(typed),
		]
			.map(matches => all.filter(matches))
			.find(some => some.length) ?? [];
	if (found.length === 1 && found[0] !== except) return found[0];
	let why = t('This carrier has the number now. Choose the new one.');
	if (!found.length) why = t('No carrier has this name. Choose one from the list.');
	else if (found.length > 1)
		why = t('{n} carriers match. Choose one from the list.', { n: figure(found.length) });
	throw new Problem(why, 'carrier');
}

// A code in groups of four. A copy of it has no spaces.
export const grouped = code =>
	code.match(/.{1,4}/g).map(part => html`<span class="group">${part}</span>`);

export const shownSecret = (
	secret,
	note,
) => html`<p class="secret"><output>${grouped(secret)}</output></p>
	<p>${note} ${t('It is not shown again.')}</p>
	<p><button type="button" @click=${() => copy(secret)}>${t('Copy')}</button></p>`;

// Create the port code of a number for the carrier that `text` names (carrierField), and show it.
export async function issueCode(number, holder, text) {
	const ocn = chosenCarrier(text, holder?.ocn);
	const { code, expires } = await change('POST', 'port-codes', { numbers: [number], for: ocn });
	refresh();
	return shownSecret(
		code,
		t('Give it to {carrier}. It works once, for that carrier only, until {time}.', {
			carrier: who(ocn),
			time: minute(expires),
		}),
	);
}

export function shownKey({ name, algorithm, secret }, note) {
	const file = `${name}.key`;
	const text = `key "${name}." {\n\talgorithm ${algorithm};\n\tsecret "${secret}";\n};\n`;
	return html`<p>${t('Save the key file now, or put its name and secret into a password manager.')}
		${t('It is not shown again.')} ${note}</p>
		<p class="buttons"><button type="button" class="main" @click=${() => saveFile(file, text)}>
			${t('Save {file}', { file })}</button>
			<button type="button" @click=${() => copy(secret)}>${t('Copy the secret')}</button></p>
		<pre tabindex="0">${text}</pre>`;
}

// A button that asks before it acts, and then refreshes the page. `needs` is what the key must be
// allowed: change, port or all.
export function confirmButton({
	verb,
	object,
	text,
	act,
	done,
	look = 'plain',
	kind,
	needs = 'change',
}) {
	const question = () =>
		ask(
			t('{verb} {object}?', { verb, object }),
			html`<p>${text}</p>`,
			verb,
			() => act().then(() => refresh(done)),
			kind,
		);
	return html`<button type="button" class=${look} data-write=${needs}
		aria-label=${t('{verb} {object}', { verb, object })} @click=${question}>${verb}</button>`;
}

// Refresh the page after a change, and say what was done and what the registrar warns of.
export const report = (done, answer) => refresh([done, ...warningsOf(answer)].join(' '));

// Remind a sole carrier that its sheet lacks this change. Only the authority imports sheets.
export const sheetNote = () =>
	registry.sole_carrier &&
	!me.ocn &&
	html`<p class="hint more">${t('If you keep your numbers in a spreadsheet, make this change there too.')}</p>`;

// The items for which inBatches has a reason; nothing if there are none
export const failures = (heading, failed) =>
	failed.length > 0 &&
	html`<p><strong>${heading}</strong></p>
	${table(heading, [t('Number'), t('Reason')], failed, one => [one.number && tel(one.number), wrong(one.why)])}`;

// The history of a number, the newest event first. `detailOf` may give an event a button, and other
// words.
export function historyList(number, history, detailOf = () => ({})) {
	function item(event) {
		const { button, words = inWords(event) } = detailOf(event);
		return html`<li>
			<div class="hint">
				<time>${minute(event.time)}</time>${button}<span><bdi>${actorOf(event)}</bdi></span>
			</div>
			<p>${event.number !== number && t('Block {number}.', { number: spell(event.number) })} ${words}</p>
		</li>`;
	}
	return html`<ol class="history">${history.map(item)}</ol>
		<p class="hint" hidden=${history.length > 0}>${t('No events that you may see.')}</p>`;
}

export const askCancelCode = (number, effect) =>
	ask(
		t('Cancel the code?'),
		html`<p>${effect}</p>`,
		t('Cancel the code'),
		() =>
			change('DELETE', `port-codes/${number}`).then(() =>
				refresh(t('The code is canceled.')),
			),
		'main',
		t('Back'),
	);

// A page with a form, and beside it the place for the form's result
export function formPage(lead, form) {
	const page = html`<div><p>${lead}</p>
		<div class="beside more">${form}<div id="result"></div></div>
	</div>`.firstElementChild;
	return { page, place: page.querySelector('#result') };
}
