// Port codes: create them for another carrier, list the open ones, and cancel them.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import {
	ask,
	copy,
	field,
	formError,
	html,
	minute,
	present,
	refresh,
	saveFile,
	submitting,
	table,
} from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { actorOf } from '../model/events.js';
import { numbersOf, parseList, spell, splitNote, tel } from '../model/number-format.js';
import { carrierName, may, me } from '../model/session.js';
import { inBatches } from '../ui/batch.js';
import {
	carrierField,
	chosenCarrier,
	failures,
	formPage,
	grouped,
	numberLink,
	who,
} from '../ui/components.js';
import { pagedTable } from '../ui/paged-table.js';
import { lineOffer } from '../ui/pasted-list.js';

function cancel(items) {
	const title = plural(items.length, 'Cancel {n} port code?', 'Cancel {n} port codes?');
	ask(
		title,
		html`<p>${t('Orders that were already placed with a code stay open.')}</p>`,
		t('Cancel codes'),
		async () => {
			const one = ([{ number }]) => api.change('DELETE', `port-codes/${number}`);
			const { done, failed } = await inBatches(t('Canceling codes'), items, one, {
				size: 1,
			});
			refresh(plural(done.length, '{n} code canceled.', '{n} codes canceled.'));
			return failures(t('These codes are still open'), failed);
		},
		'danger',
		t('Back'),
	);
}

export const openCodes = () =>
	pagedTable({
		path: 'port-codes',
		caption: t('Open port codes'),
		none: t('None of your numbers has an open port code.'),
		heads: [t('Number'), t('For'), t('Created by'), t('Valid until')],
		cellsOf: code => [
			numberLink(code.number),
			who(code.for),
			actorOf({ by: code.by === 'holder' ? me.ocn : code.by }),
			minute(code.expires),
		],
		keys: [code => code.number, code => carrierName(code.for), null, code => code.expires],
		nameOf: code => spell(code.number),
		actions: [{ label: t('Cancel codes'), fits: () => may('port'), act: cancel }],
	});

// One code covers all the numbers of a batch.
async function createCode(items, ocn, locked) {
	const numbers = items.map(item => item.number);
	if (numbers.flatMap(numbersOf).some(number => locked.has(number)))
		throw new Problem(
			t('It is locked. If the subscriber agrees, create the code on its page.'),
		);
	const made = await api
		.change('POST', 'port-codes', { numbers, for: ocn })
		.catch(async problem => {
			const { carrier } =
				problem.status === 403 && items.length === 1
					? await api.getNumber(numbersOf(numbers[0])[0])
					: {};
			if (!carrier || carrier.ocn === me.ocn) throw problem;
			throw new Problem(
				t('{carrier} holds this number.', { carrier: carrierName(carrier.ocn) }),
			);
		});
	for (const item of items) Object.assign(item, made);
}

export function codeForm(text) {
	const make = submitting(async ({ lines, carrier }, form) => {
		const written = await parseList(lines, { columns: false });
		const bad = written.find(line => line.error);
		if (bad)
			throw new Problem(`${bad.text}: ${api.sentence(bad.error)}`, 'lines', {
				offer: bad.suggestion && lineOffer(form, bad),
			});
		const parts = written.flatMap(line => line.parts);
		const all = new Set(parts);
		const numbers = [...all].flatMap(numbersOf);
		// The second code of a number would replace its first.
		if (new Set(numbers).size < numbers.length)
			throw new Problem(t('A range overlaps another line. Write each number once.'), 'lines');
		if (!all.size) throw new Problem(t('Write at least one number.'), 'lines');
		const ocn = chosenCarrier(carrier, me.ocn);
		const locked = new Set(
			(await api.getAll('numbers', { only: 'locked' })).map(one => one.number),
		);
		const items = [...all].map(number => ({ number }));
		const { done, failed } = await inBatches(t('Creating codes'), items, some =>
			createCode(some, ocn, locked),
		);
		present(
			place,
			plural(
				done.flatMap(item => numbersOf(item.number)).length,
				'{carrier} can port {n} number',
				'{carrier} can port {n} numbers',
				{
					carrier: who(ocn),
				},
			),
			html`<p hidden=${parts.length === written.length}>${splitNote()}</p>
				${done.length > 0 && codes(done)}
				<div class="more">${failures(t('These got no code'), failed)}</div>`,
		);
	});
	const lines = field({
		label: t('Numbers'),
		name: 'lines',
		area: 5,
		'data-find': true,
		hint: t('One number per line, or a range: FIRST..LAST'),
		value: text,
	});
	const { page, place } = formPage(
		t('Create codes with which another carrier ports numbers from yours.'),
		html`<form class="port" @submit=${make}>
			${lines}${carrierField(t('New carrier'), me.ocn)}${formError()}
			<p class="buttons"><button class="main" data-write="port">${t('Create codes')}</button></p>
			<p class="hint">${t('A number has one code: a new one replaces an earlier one.')}</p>
		</form>`,
	);
	return page;
}

function codes(items) {
	const cells = ({ number, code }) => [tel(number), html`<code>${grouped(code)}</code>`];
	const text = items.map(({ number, code }) => `${number}\t${code}`).join('\n');
	const all = () => copy(text);
	const save = () => saveFile('port-codes.txt', `${text}\n`);
	return html`<p>${t('Give them to the other carrier. A code works once for each of its numbers, until {time}. They are not shown again after you leave or reload this page.', { time: minute(items[0].expires) })}</p>
		${table(t('Port codes'), [t('Number'), t('Code')], items, cells)}
		<p class="buttons">
			<button @click=${all}>${t('Copy all')}</button>
			<button @click=${save}>${t('Save as a file')}</button>
			<button @click=${() => print()}>${t('Print')}</button>
		</p>`;
}
