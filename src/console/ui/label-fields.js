// The fields for labels in a form, and the links that list the numbers with a value.
import { addressOf, field, html } from '../base/dom.js';
import { t } from '../base/text.js';
import { audienceOf } from '../model/fields.js';
import { knownLabels, labelNamed } from '../model/labels.js';
import { mayChange, ownOcn } from '../model/session.js';

// A link to the numbers of the carrier `ocn` that have exactly these values, NAME=VALUE each
export function exactLink(conditions, ocn, text, tabindex) {
	const query = conditions.map(condition => ['where', condition]);
	if (!ownOcn() && ocn) query.push(['carrier', ocn]);
	return html`<a tabindex=${tabindex} href=${addressOf('numbers', query)}>${text}</a>`;
}

// The usual field of a label. `more` has its value, or the inherited one as its placeholder.
export const labelField = (name, more) =>
	field({ label: name, name, dir: 'auto', spellcheck: 'false', ...more });

// A field for each of the `names`, and a control that adds one. `makeField` gets a name. Returns
// the `node`, and `ensure`, which returns the input of a label and makes it if it is missing.
export function labelFields(names, makeField = labelField) {
	function ensure(name) {
		const find = () => list.querySelector(`[name="${CSS.escape(name)}"]`);
		if (!find()) list.append(makeField(name));
		return find();
	}
	function add(event) {
		event.preventDefault();
		event.stopPropagation();
		const input = node.querySelector('[name=new_label]');
		const name = labelNamed(input.value);
		input.value = '';
		(name ? ensure(name) : input).focus();
	}
	// Its attribute `form` names no form, so it is not among the values that are sent.
	const nameField = field({
		label: t('Another label'),
		name: 'new_label',
		form: 'none',
		placeholder: t('Its name, such as account'),
		suggestions: knownLabels().filter(name => !names.includes(name)),
		'@keydown': event => event.key === 'Enter' && add(event),
	});
	const node = html`<fieldset class="labels" hidden=${!names.length && !mayChange()}>
		<legend>${t('Labels')} <span class="hint">${audienceOf('my-')}</span></legend>
		<div>${[...new Set(names)].sort().map(name => makeField(name))}</div>
		${mayChange() && html`<div class="clearable">${nameField}<button type="button" @click=${add}>${t('Add label')}</button></div>`}
	</fieldset>`.firstElementChild;
	const list = node.children[1];
	return { node, ensure };
}
