// "Add a number": one form and one request for a new customer. The registrar refuses a number that
// is in use, so two clerks who are offered the same number cannot overwrite each other.
import * as api from '../base/api.js';
import { Outage, Problem } from '../base/api.js';
import {
	$,
	copy,
	day,
	field,
	formError,
	html,
	onClick,
	pageHeading,
	present,
	refresh,
	refuse,
	submitting,
	whenShown,
	wrong,
} from '../base/dom.js';
import { readDraft, readPreference, writeDraft, writePreference } from '../base/drafts.js';
import { t } from '../base/text.js';
import { COMMON_FIELDS, LABELS, audienceOf, patchOf } from '../model/fields.js';
import { freeNumbers, propose, rememberSource } from '../model/free-numbers.js';
import {
	followsNote,
	hasIrregularLength,
	isBlock,
	isRange,
	lengthNote,
	parseWithWarning,
	spell,
	tel,
} from '../model/number-format.js';
import { carriers, me, ownOcn, readCarriers, registry } from '../model/session.js';
import { reasonFor } from '../ui/batch.js';
import {
	callFacts,
	carrierField,
	chosenCarrier,
	contactLink,
	numberLink,
	paragraphs,
	who,
} from '../ui/components.js';
import { undoButton } from '../ui/undo.js';
import { modeLinks } from './allocate.js';

const TYPING_MS = 300;
const OFFERS = 12; // under "Choose another number"
const ROUTE_EXAMPLE = 'sip:{number}@pbx.example';

// The address may name the `prefix` to propose from, or the number `n`, and for the authority the
// carrier's `ocn`.
export async function addNumber(query) {
	await readCarriers();
	const ocn = ownOcn() ?? query.get('ocn');
	const proposal = await propose(ocn, query.get('prefix'));
	const view = new AddForm(ocn, proposal);
	await view.setNumber(query.get('n') ?? proposal.number);
	whenShown(() => view.focus());
	return html`${pageHeading(t('Add a number'), modeLinks())}${view.node}`;
}

// The Number for a typed text, perhaps with the registrar's `warning` about the digits
async function lookUp(text) {
	if (!text.trim()) throw new Problem(t('Write the number.'), 'number');
	const { item, warning } = await parseWithWarning(text, 'number');
	if (isRange(item) || isBlock(item))
		throw new Problem(t('Write one number, or choose “A range or block” above.'), 'number');
	return { ...(await api.getNumber(item)), warning };
}

// Why a number is not free for a carrier, and who can change that; nothing without an obstacle.
function obstacleOf(num, ocn) {
	const { number, status, carrier, extension_of: main } = num;
	const open = numberLink(number, t('Open the number'));
	const contact = contactLink(registry.contact);
	if (hasIrregularLength(num))
		return `${lengthNote(num.digits)} ${t('For a PBX, choose “A range or block” above.')}`;
	if (carrier && ocn && carrier.ocn !== ocn)
		return html`${t('{carrier} holds it.', { carrier: who(carrier.ocn) })}
			<a href=${`#/ports?view=new&n=${main ?? number}`}>${t('Order a port')}</a>`;
	if (main) return html`${followsNote(num, tel)} ${open}`;
	if (status === 'assigned') {
		const name = html`<bdi>${num.assignee ?? t('Another customer')}</bdi>`;
		return html`${t('{name} has this number.', { name })} ${open}`;
	}
	if (status === 'aging')
		return html`${t('Released, and aging until {day}. Until then its last carrier can reinstate it.', { day: day(num.aging_until) })}
			${numberLink(number, t('Open it to reinstate it'))}`;
	if (status === 'reserved')
		return me.ocn
			? t('It is reserved. Only the authority can end that: {contact}', { contact })
			: html`${t('It is reserved.')}
				<a href=${`#/numbers?kind=reserved&q=${number}`}>${t('Find the reservation')}</a>`;
	if (status === 'unallocated' && me.ocn)
		return t('It is outside your blocks. Only the authority can add it: {contact}', {
			contact,
		});
}

// What to say about a Number without an obstacle
function verdictOn({ status, block, allocation }) {
	if (status === 'invalid') return null;
	if (status === 'unallocated') return t('This number is new to the registry. Check its digits.');
	if (block?.number === allocation?.number) return t('This number is free.');
	return t('It lies in {prefix}, which may be a customer’s PBX.', {
		prefix: numberLink(block.number),
	});
}

const HINTS = {
	route: t('Where calls go, such as {example}', { example: ROUTE_EXAMPLE }),
	backup_route: t('Tried if the route that you type above fails.'),
	cnam: t('Telephones show 15 letters.'),
};

const valueField = name =>
	field({
		label: LABELS[name],
		name,
		hint: [`${audienceOf(name)}.`, ' ', HINTS[name]],
		dir: 'auto',
		spellcheck: 'false',
		suggestions: name === 'route' && readDraft('last-route') && [readDraft('last-route')],
		disabled: name === 'backup_route',
	});

const firstCarrierField = () =>
	field({
		label: t('Your carrier code (OCN)'),
		name: 'ocn',
		value: 'LOCAL',
		hint: t('Asked only once. If you have none, leave it as it is.'),
	});

// Create the first carrier of a new registry, because a number needs a holder. Returns the OCN.
async function addFirstCarrier(input) {
	const ocn = input.value.trim().toUpperCase();
	if (!ocn) throw new Problem(t('Write the code of the carrier.'), 'ocn');
	await api
		.change('POST', `carriers/${encodeURIComponent(ocn)}`, { name: ocn })
		.catch(api.atField('ocn'));
	input.disabled = true;
	await readCarriers();
	return ocn;
}

// `node` shows the form, and afterwards the result.
class AddForm {
	#ocn; // none if the authority has yet to name the carrier
	#form;
	#fields;
	#typing; // the timer that looks the number up
	#shown; // the Number that the form describes
	#warned; // the number whose warning has been shown

	constructor(ocn, { sources, source }) {
		const options = sources.map(prefix => [prefix, spell(prefix)]);
		const offer = onClick(() => this.#offer());
		this.#ocn = ocn;
		this.node = html`<div><form novalidate @submit=${submitting(values => this.#send(values))}>
			<div class="number">
				${field({ label: t('Number'), name: 'number', type: 'tel', 'data-find': true, '@input': () => this.#onNumber() })}
				<p id="about-number" role="status">
					${sources.length > 0 && t('No free number was found. Type one, or choose another.')}</p>
				<details hidden=${!sources.length} @toggle=${({ target }) => target.open && offer()}>
					<summary>${t('Choose another number')}</summary>
					${field({ label: t('Begins with'), name: 'source', options, value: source, '@change': offer })}
					<p class="buttons" id="free"></p>
				</details>
			</div>
			${!ownOcn() && (carriers.size ? carrierField(t('Carrier')) : firstCarrierField())}
			${COMMON_FIELDS.map(valueField)}${formError()}
			<p class="buttons"><button class="main" data-write>${t('Add number')}</button></p>
		</form></div>`.firstElementChild;
		this.#form = $('form', this.node);
		this.#fields = this.#form.elements;
		if (this.#fields.carrier) this.#fields.carrier.value = ocn ?? '';
		this.#fields.route.addEventListener('input', () => this.#drawRoutes());
	}

	focus() {
		this.#fields[this.#fields.number.value ? 'assignee' : 'number'].focus();
	}

	async setNumber(number) {
		if (!number) return;
		const num = await lookUp(number);
		this.#fields.number.value = spell(num.number);
		refuse(this.#form, 'number');
		this.#describe(num);
	}

	#pickButton(number, text = tel(number)) {
		const pick = onClick(async () => {
			await this.setNumber(number);
			$('details', this.#form).open = false;
			this.focus();
		});
		return html`<button type="button" @click=${pick}>${text}</button>`;
	}

	async #offer() {
		const { value: source } = this.#fields.source;
		const numbers = await freeNumbers(source, this.#ocn, OFFERS);
		if (source !== this.#fields.source.value) return this.#offer();
		const buttons = numbers.map(number => this.#pickButton(number));
		$('#free', this.#form).replaceChildren(
			html`${buttons.length ? buttons : t('No number is free here.')}`,
		);
	}

	#onNumber() {
		const { value } = this.#fields.number;
		clearTimeout(this.#typing);
		refuse(this.#form, 'number');
		this.#describe(null);
		this.#typing = setTimeout(async () => {
			// the number may be incomplete
			const num = await lookUp(value).catch(() => null);
			if (value === this.#fields.number.value) this.#describe(num);
		}, TYPING_MS);
	}

	// Say below the field whether a Number is free.
	#describe(num, button) {
		this.#shown = num;
		const text = num && (obstacleOf(num, this.#ocn) ?? verdictOn(num));
		$('#about-number', this.#form).replaceChildren(html`${text} ${button}`);
		this.#drawRoutes();
	}

	// The placeholders show what the number inherits. A backup belongs to a route, but a typed
	// backup stays editable: a disabled field would be dropped unseen.
	#drawRoutes() {
		const { route, backup_route: backup, cnam } = this.#fields;
		const num = this.#shown;
		const isFree = num && !obstacleOf(num, this.#ocn);
		const defaults = { route: carriers.get(this.#ocn)?.default_route };
		const inherited = (isFree && (num.carrier ? num : defaults)) || {};
		const hasOwnRoute = route.value.trim() !== '';
		route.placeholder = inherited.route ?? (isFree ? t('No route: calls will fail') : '');
		cnam.placeholder = inherited.cnam ?? '';
		backup.placeholder = (!hasOwnRoute && inherited.backup_route) || '';
		backup.disabled = !hasOwnRoute && !backup.value;
	}

	async #send(values) {
		clearTimeout(this.#typing);
		if (values.carrier !== undefined) this.#ocn = chosenCarrier(values.carrier);
		const num = await lookUp(values.number);
		const { number, warning } = num;
		this.#describe(num);
		// The authority could override an obstacle, so check here. An assigned number is
		// left to the registrar, because this form may have made the assignment and lost
		// the answer.
		if (num.status !== 'assigned') await this.#requireFree(num);
		if (warning && this.#warned !== number) {
			this.#warned = number;
			throw new Problem(
				`${api.sentence(warning)} ${t('Submit again to go ahead.')}`,
				'number',
			);
		}
		this.#ocn ??= await addFirstCarrier(this.#fields.ocn);
		const typed = COMMON_FIELDS.map(name => [name, values[name]?.trim()]);
		const body = {
			numbers: [number],
			carrier: this.#ocn,
			...patchOf(Object.fromEntries(typed.filter(([, text]) => text))),
		};
		const answer = await api
			.change('POST', 'numbers', body)
			.catch(problem => this.#explain(problem, number));
		rememberSource(num);
		if (body.route) writeDraft('last-route', body.route);
		await showAdded(this.node, number, answer);
	}

	// Throw a refusal as a Problem of the field concerned.
	async #explain(problem, number) {
		if (problem instanceof Outage || this.#fields[problem.field]) throw problem;
		await this.#requireFree(await api.getNumber(number));
		this.#describe(null);
		throw new Problem(reasonFor(problem, number), 'number');
	}

	// Refuse a Number that is not free, and offer the next free number. The offer does not
	// replace the typed number, which the customer may have been told.
	async #requireFree(num) {
		if (!obstacleOf(num, this.#ocn)) return;
		const { number: next } = await propose(this.#ocn, this.#fields.source.value);
		this.#describe(
			num,
			next && this.#pickButton(next, t('Use {number}', { number: spell(next) })),
		);
		throw new Problem(t('This number cannot be added.'), 'number');
	}
}

// ---- the result

async function showAdded(place, number, answer) {
	// The number is added, even if a later call fails.
	const explain = problem => html`<p>${wrong(problem.message)}</p>`;
	const [calls, row] = await Promise.all([
		api.getNumber(number).then(callFacts, explain),
		registry.sole_carrier && sheetRow(number).catch(explain),
	]);
	// The next form must propose a new number.
	history.replaceState(null, '', location.hash.replace(/\b(n|prefix)=[^&]*&?/g, ''));
	present(
		place,
		t('{number} is added', { number: tel(number) }),
		html`${calls}${paragraphs(api.warningsOf(answer))}
			<p class="buttons">
				<button class="main" @click=${() => refresh()}>${t('Add another')}</button>
				${numberLink(number, t('Open the number'), 'button')}${undoButton([answer.action_id])}
			</p>
			${registry.sole_carrier && sheetNote(row)}`,
	);
}

const sheetNote = row => html`<section class="more">
	<h2>${t('If you keep your numbers in a spreadsheet')}</h2>
	<p>${t('The next import of your sheet releases this number unless the sheet has its row.')}</p>
	${row}
</section>`;

// The row of a number, in the columns and with the separator of the sheet. The registrar does not
// know the sheet, but an export supplies cells that are quoted and safe from formulas.
async function sheetRow(number) {
	const { pieces } = await api.getCsv('numbers', { range: number });
	const cellsOf = line => line.match(/(?<=^|,)(?:"(?:[^"]|"")*"|[^,]*)/g);
	const [names, cells = []] = pieces.join('').split('\n', 2).map(cellsOf);
	const row = html`<pre tabindex="0"></pre>`.firstElementChild;
	function draw(head) {
		const [separator = ','] = head.match(/[\t;,]/) ?? [];
		row.textContent = head
			.split(separator)
			.map(name => cells[names.indexOf(name.replaceAll('"', '').trim().toLowerCase())] ?? '')
			.map(cell => (cell.includes(separator) && cell[0] !== '"' ? `"${cell}"` : cell))
			.join(separator);
	}
	function onInput({ target: { value } }) {
		writePreference('sheet-columns', value);
		draw(value);
	}
	const value = readPreference('sheet-columns') || ['number', ...COMMON_FIELDS].join();
	const hint = t('Paste it here once, so that each value lands in the right column.');
	draw(value);
	return html`${field({ label: t('First line of your sheet'), name: 'columns', hint, value, '@input': onInput })}
		${row}
		<p class="buttons"><button @click=${() => copy(row.textContent)}>${t('Copy the row')}</button></p>`;
}
