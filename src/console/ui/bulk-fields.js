// The fields of the dialog that edits many numbers. An empty field changes nothing; only the box
// "Clear" removes a value.
import { Problem } from '../base/api.js';
import { field, figure, html } from '../base/dom.js';
import { t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import {
	COMMON_FIELDS,
	TEXT_FIELDS,
	audienceOf,
	fieldValue,
	isAllowedAt,
	isLabel,
	labelsOf,
	routeAdvice,
	lineTypeOptions,
	sourceField,
} from '../model/fields.js';
import { knownLabels } from '../model/labels.js';
import { keepRanks, withRoutes } from '../model/routes.js';
import { ownOcn } from '../model/session.js';
import { routingAddress } from './components.js';
import { labelFields } from './label-fields.js';

// Describe the present values of a field in the selected rows.
function currentOf(rows, name) {
	const values = new Set(rows.map(row => fieldValue(row[name])));
	if (values.size > 1) return t('Unchanged: {n} different values', { n: figure(values.size) });
	const [value] = values;
	if (isLabel(name) && rows.every(row => row.inherited?.includes(name)))
		return t('Unchanged: {value}, inherited', { value });
	return value ? t('Unchanged: {value}', { value }) : t('Unchanged');
}

function clearableField(rows, name) {
	const label = labelOf(name);
	const current = currentOf(rows, name);
	const onClear = ({ target: { form, checked } }) =>
		Object.assign(form.elements[name], {
			disabled: checked,
			placeholder: checked ? '' : current,
		});
	const advice = name === 'route' && routeAdvice(rows[0].carrier?.ocn);
	const hint = advice ? `${audienceOf(name)}. ${advice}` : audienceOf(name);
	const control =
		name === 'line_type'
			? { options: lineTypeOptions('', current) }
			: { placeholder: current, dir: 'auto', spellcheck: 'false' };
	return html`<div class="clearable">
		${field({ label, name, hint: !isLabel(name) && hint, ...control })}
		<label><input type="checkbox" name=${`clear_${name}`} @change=${onClear}
			aria-label=${t('Clear {label}', { label })}> ${t('Clear')}</label>
	</div>`;
}

// `numbers` are Numbers of the API.
export function bulkFields(numbers) {
	const rows = numbers.map(withRoutes);
	const heir = rows.find(row => row.inherited?.includes('route'));
	const isOffered = name => rows.every(row => isAllowedAt(name, row.number));
	const fieldsOf = names => names.filter(isOffered).map(name => clearableField(rows, name));
	return html`<p>${t('Fill in only what should change. A cleared field gets the inherited value, if any.')}
			${t('In a route, {variable} is the number that is called.', { variable: '{number}' })}</p>
		${heir && html`<p>${t('Some of them inherit their route.')} <a href=${routingAddress(heir.carrier.ocn)}>${t('Change it for all under Routing')}</a></p>`}
		${ownOcn() && html`<p>${t('Moving to a new server?')} <a href="#/routing">${t('Replace a host under Routing')}</a></p>`}
		${fieldsOf(COMMON_FIELDS)}
		${labelFields([...knownLabels(), ...rows.flatMap(labelsOf)], name => clearableField(rows, name)).node}
		<details>
			<summary>${t('More fields')}</summary>
			${fieldsOf(TEXT_FIELDS.filter(name => !COMMON_FIELDS.includes(name)))}
		</details>`;
}

// The texts of the `bulkFields` that change. A cleared field has an empty text.
export function bulkPatch(values) {
	const labels = Object.keys(values)
		.map(name => name.replace(/^clear_/, ''))
		.filter(isLabel);
	const changed = [...TEXT_FIELDS, ...labels]
		.map(name => [name, values[name]?.trim() ?? ''])
		.filter(([name, text]) => text || values[`clear_${name}`]);
	if (!changed.length) throw new Problem(t('Fill in a field, or choose one to clear.'));
	return Object.fromEntries(changed);
}

// Divide a patch among the rows. Returns `edits` (bulk-change.js), the rows that are `leftOut`, and
// the `heirs` that go on inheriting a value, each as its source: a prefix, a number or nothing.
//
// A row that merely inherits a value does not get it if its prefix is among the `selected` numbers,
// or if the conditions `where` test that value. A copy would hide the prefix's backup and its next
// change. If the conditions test it, the registrar refuses the whole row.
export function splitPatch(rows, patch, { selected, where = {} }) {
	const inherits = (row, name) => row.inherited?.includes(name);
	const sourceOf = (row, name) => row.from_entry?.[sourceField(name)];
	const heirs = [];
	const [edits, leftOut] = [[], []];
	for (const row of rows.map(withRoutes)) {
		const all = Object.keys(patch);
		const tested = all.find(name => name in where && inherits(row, name));
		const kept = tested
			? [tested]
			: all.filter(
					name => inherits(row, sourceField(name)) && selected.has(sourceOf(row, name)),
				);
		if (kept.length) heirs.push(sourceOf(row, kept[0]) ?? row.extension_of);
		const names = tested ? [] : all.filter(name => !kept.includes(name));
		const part = Object.fromEntries(names.map(name => [name, patch[name]]));
		try {
			if (names.length) edits.push({ row, typed: part, values: keepRanks(row, part) });
		} catch (problem) {
			if (!(problem instanceof Problem)) throw problem;
			leftOut.push({ number: row.number, why: problem.message });
		}
	}
	return { edits, leftOut, heirs };
}
