// The fields of the dialog that edits many numbers. An empty field changes nothing; only the box
// "Clear" removes a value.
import { Problem } from '../base/api.js';
import { field, figure, html } from '../base/dom.js';
import { t } from '../base/text.js';
import {
	COMMON_FIELDS,
	LABELS,
	TEXT_FIELDS,
	audienceOf,
	fieldValue,
	isAllowedAt,
	routeAdvice,
	lineTypeOptions,
	sourceField,
} from '../model/fields.js';
import { keepRanks, withRoutes } from '../model/routes.js';
import { ownOcn } from '../model/session.js';
import { routingAddress } from './components.js';

// Describe the present values of a field in the selected rows.
function currentOf(rows, name) {
	const values = new Set(rows.map(row => fieldValue(row[name])));
	if (values.size > 1) return t('Unchanged: {n} different values', { n: figure(values.size) });
	const [value] = values;
	return value ? t('Unchanged: {value}', { value }) : t('Unchanged');
}

function clearableField(rows, name) {
	const label = LABELS[name];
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
		${field({ label, name, hint, ...control })}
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
			${t('In a route, {variable} is the number that is called.', { variable: '{number}' })}
			${!isOffered('assignee') && t('To change subscriber data, select no block.')}</p>
		${heir && html`<p>${t('Some of them inherit their route.')} <a href=${routingAddress(heir.carrier.ocn)}>${t('Change it for all under Routing')}</a></p>`}
		${ownOcn() && html`<p>${t('Moving to a new server?')} <a href="#/routing">${t('Replace a host under Routing')}</a></p>`}
		${fieldsOf(COMMON_FIELDS)}
		<details>
			<summary>${t('More fields')}</summary>
			${fieldsOf(TEXT_FIELDS.filter(name => !COMMON_FIELDS.includes(name)))}
		</details>`;
}

// The texts of the `bulkFields` that change. A cleared field has an empty text.
export function bulkPatch(values) {
	const changed = TEXT_FIELDS.map(name => [name, values[name]?.trim() ?? '']).filter(
		([name, text]) => text || values[`clear_${name}`],
	);
	if (!changed.length) throw new Problem(t('Fill in a field, or choose one to clear.'));
	return Object.fromEntries(changed);
}

// Divide a patch among the rows. Returns `edits` (bulk-change.js), and the rows that are `leftOut`.
// If +12015550123 inherits a value from the selected block +1201555*, the number does not get that
// value: a copy would hide the block's backup and its next change.
export function splitPatch(rows, patch) {
	const selected = new Set(rows.map(row => row.number));
	const follows = (row, name) =>
		row.inherited?.includes(name) && selected.has(row.from_entry?.[name]);
	const [edits, leftOut] = [[], []];
	for (const row of rows.map(withRoutes)) {
		const names = Object.keys(patch).filter(name => !follows(row, sourceField(name)));
		const part = Object.fromEntries(names.map(name => [name, patch[name]]));
		try {
			if (names.length) edits.push({ row, typed: part, values: keepRanks(row, part) });
		} catch (problem) {
			if (!(problem instanceof Problem)) throw problem;
			leftOut.push({ number: row.number, why: problem.message });
		}
	}
	return { edits, leftOut };
}
