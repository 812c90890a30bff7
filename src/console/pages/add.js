// "Add a number": one form for a new subscriber's number, range or PBX. A dry run tells whether it
// is free. The registrar refuses a number that is in use, so two clerks who are offered the same
// number cannot overwrite each other. The same form reserves numbers for a quote.
import * as api from '../base/api.js';
import { Outage, Problem } from '../base/api.js';
import {
	$,
	addressOf,
	choose,
	field,
	figure,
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
import { t } from '../base/text.js';
import { handOver } from '../base/visit.js';
import { labelsOf, shownRoute } from '../model/fields.js';
import { knownLabels, sampleLabels } from '../model/labels.js';
import { withRoutes } from '../model/routes.js';
import { freeNumbers, propose, rememberSource } from '../model/free-numbers.js';
import {
	countIn,
	coverageNote,
	followsNote,
	isBlock,
	isRange,
	numbersOf,
	parseEnds,
	parsePrefix,
	partsOf,
	spell,
	splitNote,
	tel,
} from '../model/number-format.js';
import {
	carriers,
	isPortedOut,
	me,
	ownOcn,
	portsOutside,
	readCarriers,
	readPools,
	registry,
} from '../model/session.js';
import { warningsOf } from '../model/warnings.js';
import { inBatches, reasonFor } from '../ui/batch.js';
import {
	callFacts,
	carrierField,
	chosenCarrier,
	failures,
	numberLink,
	paragraphs,
	sheetNote,
} from '../ui/components.js';
import { addFirstCarrier, firstCarrierField } from '../ui/first-carrier.js';
import { exactLink, labelFields } from '../ui/label-fields.js';
import { sendOrAsk } from '../ui/override.js';
import { QUOTE_FIELDS, quoteFields, quoteNote, typedQuote } from '../ui/quotes.js';
import { undoButton } from '../ui/undo.js';
import { isValueField, rememberRoute, typedValues, valueFields } from '../ui/value-fields.js';
import { goList, listForm, looksLikeBlock } from './add-list.js';
import { modeLinks } from './allocate.js';

const TYPING_MS = 300;
const OFFERS = 12; // under "Choose another number"
const RANGE_OFFERS = 4;
const RANGE_USUAL = 10; // numbers

// The address may name the `prefix` to propose from, or the number `n`, and for the authority the
// carrier's `ocn`. With `mode=list`, the page takes a pasted list instead, and with `mode=quote` it
// reserves.
export async function addNumber(query) {
	await Promise.all([readCarriers(), readPools()]);
	const ocn = ownOcn() ?? query.get('ocn');
	const isQuote = !!ocn && query.get('mode') === 'quote';
	if (!isQuote) await sampleLabels(ocn);
	if (query.get('mode') === 'list')
		return html`${pageHeading(t('Add a list of numbers'), modeLinks('list'))}${listForm()}`;
	const proposal = await propose(ocn, query.get('prefix'), isQuote);
	const view = new AddForm(ocn, proposal, isQuote);
	await view.setNumber(query.get('n') ?? proposal.number);
	whenShown(() => view.focus());
	const heading = isQuote
		? pageHeading(t('Reserve for a quote'), modeLinks('quote'))
		: pageHeading(t('Add a number'), modeLinks());
	return html`${heading}${view.node}`;
}

// What the fields name, as from `parseEnds`, with its `parts` and its first Number as `num`
async function lookUp(form) {
	if (!form.elements.number.value.trim()) throw new Problem(t('Write the number.'), 'number');
	const wanted = await parseEnds(form, 'number');
	if (isBlock(wanted.item))
		throw new Problem(
			t(
				'For a subscriber, write the first and the last number. Otherwise choose “A block” above.',
			),
			'number',
		);
	const parts = await partsOf(wanted.item, 'last');
	return { ...wanted, parts, num: await api.getNumber(numbersOf(parts[0])[0]) };
}

// Add numbers, or reserve them if the body has a quote.
function add(part, body, query, action) {
	const method = 'reserved_for' in body ? 'PATCH' : 'POST';
	return api.change(method, 'numbers', { numbers: [part], ...body }, { query, action });
}

const quoteLink = ({ reserved_for: quote, carrier }, text) =>
	exactLink([`reserved_for=${quote}`], carrier.ocn, text);

async function dryRun({ parts }, body) {
	for (const part of parts) await add(part, body, { dry_run: true });
}

// Record in `wanted` why the registrar refuses it, and the Number at fault.
async function noteRefusal(wanted, problem) {
	if (problem instanceof Outage) throw problem;
	wanted.refusal = reasonFor(problem, wanted.item);
	wanted.num = await api.getNumber(problem.number ?? wanted.num.number);
	// The registrar's advice names commands. `nextStepLink` names the buttons.
	if (problem.code === 'reserved' && wanted.num.reserved_for)
		wanted.refusal = t('{number} is not free.', { number: spell(wanted.num.number) });
}

const portLink = (item, text) =>
	html`<a href=${addressOf('ports', { view: 'new', n: item })}>${text}</a>`;

// A link to the next step, such as a port, if the numbers may belong to somebody
function nextStepLink({ item, num }, ocn) {
	const { number, status, carrier, assignee } = num;
	if (status === 'unallocated')
		return (
			portsOutside(ocn) &&
			t('From another carrier? {link}', { link: portLink(item, t('Port it in')) })
		);
	if (isPortedOut(num)) return html`${t('It is ported out.')} ${portLink(item, t('Port it in'))}`;
	if (carrier && ocn && carrier.ocn !== ocn) return portLink(item, t('Order a port'));
	if (num.reserved_for)
		return html`${quoteNote(num, quote => quoteLink(num, quote))}
			${t('Open that quote, select the numbers, and choose “Add for a subscriber” or “End reservation”.')}`;
	if (!['assigned', 'aging', 'reserved'].includes(status)) return null;
	const name = html`<bdi>${assignee}</bdi>`;
	const whose =
		status === 'aging'
			? t('{name} had this number.', { name })
			: t('{name} has this number.', { name });
	return html`${assignee && whose}
		${num.extension_of && followsNote(num, tel)} ${numberLink(number, t('Open the number'))}`;
}

function verdictOn({ item, parts, refusal, isOpenPlan, num: { status, block, allocation } }, ocn) {
	if (refusal) return refusal;
	if (status === 'unallocated')
		return `${t('This is new to the registry. Check its digits.')} ${coverageNote(item, isOpenPlan)}`;
	if (!ocn) return null; // there was no dry run
	if (block?.number !== allocation?.number)
		return t('It lies in {prefix}, which may be a subscriber’s PBX.', {
			prefix: numberLink(block.number),
		});
	if (!isRange(item)) return t('This number is free.');
	const n = figure(numbersOf(item).length);
	return `${t('These {n} numbers are free.', { n })} ${parts.length > 1 ? splitNote() : ''}`;
}

// Ask before a round range is assigned to nobody. Returns whether to assign it. If a block was
// meant, this goes to that form with the `values` that were typed.
async function isRangeMeant({ item, num }, values) {
	const [first, last] = item.split('..').map(end => spell(end));
	const n = figure(countIn(item));
	const hint = num.allocation
		? t('They already lie in the block {block}, and need not be added to be given out.', {
				block: tel(num.allocation.number),
			})
		: t('As a block, they stay free until you give them to subscribers.');
	const choice = await choose(
		t('Did you mean a block?'),
		paragraphs([
			t('{range} has no subscriber. Adding it marks all {n} numbers as in use.', {
				range: tel(item),
				n,
			}),
			hint,
		]),
		{
			...(!num.allocation && { block: t('Enter it as a block') }),
			range: t('Mark {n} numbers as in use', { n }),
		},
	);
	if (choice?.answer === 'block')
		handOver(`#/${me.ocn ? 'allocate' : 'assign'}?mode=block`, { ...values, first, last });
	return choice?.answer === 'range';
}

// A field of one line would join the lines of a pasted list into one long number.
function onPaste(event) {
	const text = event.clipboardData.getData('text').trim();
	if (!text.includes('\n') || !carriers.size) return;
	event.preventDefault();
	goList(text);
}

// `node` shows the form, and afterwards the result.
class AddForm {
	#ocn; // none if the authority has yet to name the carrier
	#isQuote;
	#labels = labelFields(knownLabels());
	#form;
	#fields;
	#typing; // the timer that looks the number up
	#shown; // what the form describes, from `lookUp`
	#warned; // the number whose warning has been shown

	constructor(ocn, { sources, source }, isQuote) {
		const options = sources.map(prefix => [prefix, spell(prefix)]);
		const offer = () => this.#offer();
		const searchField = more =>
			field({
				...more,
				'@input': offer,
				'@keydown': event => event.key === 'Enter' && event.preventDefault(),
			});
		const rangeButton = html`<button type="button" class="plain" @click=${() => this.#offerRanges()}>${t('Find a free range')}</button>`;
		this.#ocn = ocn;
		this.#isQuote = isQuote;
		this.node = html`<div><form novalidate @submit=${submitting(values => this.#send(values))}>
			<div class="number">
				${field({ label: t('Number'), name: 'number', type: 'tel', 'data-find': true, '@input': () => this.#onNumber(), '@paste': onPaste })}
				<p id="about-number" role="status">
					${sources.length > 0 && t('No free number was found. Type one, or choose another.')}</p>
				<details hidden=${!sources.length} @toggle=${({ target }) => target.open && offer()}>
					<summary>${t('Choose another number')}</summary>
					${field({ label: t('Begins with'), name: 'source', options, value: source, '@change': offer })}
					${searchField({ label: t('Or with these digits'), name: 'area', type: 'tel', hint: t('Such as an area code, with + and country code. All your blocks there are searched.') })}
					${searchField({ label: t('How many in a row'), name: 'count', value: 1, inputmode: 'numeric' })}
					${searchField({ label: t('Pattern'), name: 'pattern', hint: t('*00 ends in 00, and *AAA in three equal digits.') })}
					<p class="buttons" id="free"></p>
				</details>
			</div>
			${field({ label: t('Last number'), name: 'last', type: 'tel', hint: [t('Only for a range. A PBX is the range of its extensions, beginning with -00.'), ' ', sources.length > 0 && rangeButton], '@input': () => this.#onNumber() })}
			${!ownOcn() && (carriers.size ? carrierField(t('Carrier')) : firstCarrierField())}
			${isQuote ? quoteFields() : valueFields(this.#labels)}${formError()}
			<p class="buttons"><button class="main" data-write>${this.#verb()}</button></p>
		</form></div>`.firstElementChild;
		this.#form = $('form', this.node);
		this.#fields = this.#form.elements;
		if (this.#fields.carrier) this.#fields.carrier.value = ocn ?? '';
		this.#fields.route?.addEventListener('input', () => this.#drawInherited());
		this.#drawInherited();
	}

	#verb() {
		const isMany = this.#shown && isRange(this.#shown.item);
		if (this.#isQuote) return isMany ? t('Reserve numbers') : t('Reserve number');
		return isMany ? t('Add numbers') : t('Add number');
	}

	focus() {
		const { number, assignee, reserved_for: quote } = this.#fields;
		(number.value ? (assignee ?? quote) : number).focus();
	}

	async setNumber(number) {
		if (!number) return;
		const show = item => {
			const [first, last = ''] = item.split('..');
			this.#fields.number.value = first;
			this.#fields.last.value = last;
		};
		show(number);
		const wanted = await this.#check();
		show(spell(wanted.item));
		refuse(this.#form, 'number');
		this.#describe(wanted);
	}

	async #check() {
		const wanted = await lookUp(this.#form);
		if (this.#ocn)
			await dryRun(wanted, { carrier: this.#ocn }).catch(problem =>
				noteRefusal(wanted, problem),
			);
		return wanted;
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
		const wanted = () =>
			['source', 'area', 'count', 'pattern'].map(name => this.#fields[name].value.trim());
		const asked = wanted();
		const [source, area, text, pattern] = asked;
		const { numbers_max: max } = registry.limits;
		const count = /^\d+$/.test(text) && Number(text);
		let shown = t('Write a count from 1 to {max}.', { max: figure(max) });
		if (count > 0 && count <= max) {
			const search = Promise.resolve(area ? parsePrefix(area) : source).then(prefix =>
				freeNumbers(prefix, this.#ocn, count > 1 ? RANGE_OFFERS : OFFERS, {
					size: count,
					pattern,
				}),
			);
			const none = t('No number is free here.');
			shown = await search.then(
				free => (free.length ? free.map(item => this.#pickButton(item)) : none),
				problem => wrong(problem.message),
			);
		}
		if (wanted().join() === asked.join())
			$('#free', this.#form).replaceChildren(html`${shown}`);
	}

	#offerRanges() {
		const { count } = this.#fields;
		if (count.value === '1') count.value = RANGE_USUAL;
		$('details', this.#form).open = true;
		count.focus();
		count.select();
		this.#offer();
	}

	#onNumber() {
		clearTimeout(this.#typing);
		for (const name of ['number', 'last']) refuse(this.#form, name);
		this.#describe(null);
		const timer = setTimeout(async () => {
			// A refused number may just be incomplete, so show no error, only an offer.
			const found = await this.#check().catch(problem => ({ offer: problem.offer }));
			if (timer === this.#typing) this.#describe(found.item && found, found.offer);
		}, TYPING_MS);
		this.#typing = timer;
	}

	// Say below the field whether the numbers are free.
	#describe(wanted, button) {
		this.#shown = wanted;
		const text = wanted && [verdictOn(wanted, this.#ocn), ' ', nextStepLink(wanted, this.#ocn)];
		$('#about-number', this.#form).replaceChildren(html`${text} ${button}`);
		$('.main', this.#form).textContent = this.#verb();
		this.#drawInherited();
	}

	// The placeholders show what the number inherits. Without a route, the backup field is
	// disabled, but only if it is empty: the form would silently drop its text.
	#drawInherited() {
		if (this.#isQuote) return;
		const { route, backup_route: backup, cnam } = this.#fields;
		const { num, refusal } = this.#shown ?? {};
		const isFree = num && !refusal;
		const defaults = { route: carriers.get(this.#ocn)?.default_route };
		const inherited = (isFree && (num.carrier ? num : defaults)) || {};
		const hasOwnRoute = route.value.trim() !== '';
		route.placeholder = shownRoute(inherited) ?? (isFree ? t('No route: calls will fail') : '');
		cnam.placeholder = inherited.cnam ?? '';
		backup.placeholder = (!hasOwnRoute && withRoutes(inherited).backup_route) || '';
		backup.disabled = !hasOwnRoute && !backup.value;
		for (const name of new Set([
			...labelsOf(inherited),
			...labelsOf(Object.fromEntries(new FormData(this.#form))),
		]))
			this.#labels.ensure(name).placeholder = inherited[name] ?? '';
	}

	async #send(values) {
		this.#typing = clearTimeout(this.#typing);
		if (values.carrier !== undefined) this.#ocn = chosenCarrier(values.carrier);
		const wanted = await lookUp(this.#form).catch(problem => {
			this.#describe(null);
			throw problem;
		});
		if (wanted.warning && this.#warned !== wanted.item) {
			this.#warned = wanted.item;
			this.#describe(wanted);
			throw new Problem(
				`${api.sentence(wanted.warning)} ${t('Submit again to go ahead.')}`,
				'number',
			);
		}
		const mayBeBlock = !this.#isQuote && looksLikeBlock(wanted.item, typedValues(values));
		if (mayBeBlock && !(await isRangeMeant(wanted, values))) return;
		this.#ocn ??= await addFirstCarrier(this.#fields.ocn);
		const body = { carrier: this.#ocn, ...(this.#isQuote ? typedQuote : typedValues)(values) };
		const outcome = await addAll(wanted, body).catch(problem => this.#explain(problem, wanted));
		if (!outcome) return;
		rememberSource(wanted.num);
		rememberRoute(body);
		await showAdded(this.node, wanted.item, outcome, this.#isQuote);
	}

	// Throw a refusal as a Problem of the field concerned, and offer the next free number. The
	// offer does not replace the typed number, which the subscriber may have been told.
	async #explain(problem, wanted) {
		if (isValueField(problem.field) || QUOTE_FIELDS.includes(problem.field)) throw problem;
		await noteRefusal(wanted, problem);
		const { number: next } = isRange(wanted.item)
			? {}
			: await propose(this.#ocn, this.#fields.source.value, this.#isQuote);
		this.#describe(
			wanted,
			next && this.#pickButton(next, t('Use {number}', { number: spell(next) })),
		);
		throw new Problem(
			this.#isQuote ? t('This cannot be reserved.') : t('This cannot be added.'),
			'number',
		);
	}
}

// Returns the parts that are `done`, their `answers`, and the parts that `failed`. A single
// request gets no dry run: if its answer was lost, a dry run would refuse the retry.
// Returns nothing if the person declines to force it. A range is never forced, because force for
// one reserved number would also take those that are aging.
async function addAll(wanted, body) {
	const { item } = wanted;
	if (!isRange(item)) {
		const title = t('Add {number} anyway?', { number: spell(item) });
		const answer = await sendOrAsk(query => add(item, body, query), title, t('Add'));
		return answer && { done: [{ number: item }], answers: [answer], failed: [] };
	}
	const parts = wanted.parts.map(number => ({ number, count: numbersOf(number).length }));
	const send = ([part], action) => add(part.number, body, null, action);
	if (parts.length === 1) return { done: parts, answers: [await send(parts)], failed: [] };
	await dryRun(wanted, body);
	const outcome = await inBatches(t('Adding numbers'), parts, send, { size: 1, lanes: 1 });
	if (!outcome.done.length) throw new Problem(outcome.failed[0].why);
	return outcome;
}

// ---- the result

async function showAdded(place, item, { done, answers, failed }, isQuote) {
	// The numbers have been added, so a failed read must not hide that.
	const explain = problem => html`<p>${wrong(problem.message)}</p>`;
	const quoteFacts = num => html`<p>${quoteNote(num, quote => quoteLink(num, quote))}</p>`;
	const calls = await api
		.getNumber(numbersOf(done[0].number)[0])
		.then(isQuote ? quoteFacts : callFacts, explain);
	const names = { number: tel(item) };
	// The next form must propose a new number.
	history.replaceState(null, '', location.hash.replace(/\b(n|prefix)=[^&]*&?/g, ''));
	const [whole, part, rest] = isQuote
		? [
				t('{number} is reserved', names),
				t('Only a part of {number} is reserved', names),
				t('Not reserved'),
			]
		: [
				t('{number} is added', names),
				t('Only a part of {number} is added', names),
				t('Not added'),
			];
	present(
		place,
		failed.length ? part : whole,
		html`${calls}${paragraphs(warningsOf(...answers))}${failures(rest, failed)}
			<p class="buttons">
				<button class="main" @click=${() => refresh()}>${isQuote ? t('Reserve more') : t('Add another')}</button>
				${!isQuote && numberLink(item, isRange(item) ? t('Show the numbers') : t('Open the number'), 'button')}
				${undoButton(answers.map(answer => answer.action_id))}
			</p>
			${!isQuote && sheetNote()}`,
	);
}
