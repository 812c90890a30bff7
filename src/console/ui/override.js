// Going ahead in spite of a refusal. The registrar says which refusals this key may override with
// the parameter `force`. For the authority that overrides every rule at once, so a request is never
// forced before it has been refused, and the person first reads all that a forced dry run reports.
//
// Each `send` below makes the request, with the query that it is given.
import { sentence } from '../base/api.js';
import { choose, html } from '../base/dom.js';
import { t } from '../base/text.js';

const CONFLICT = 409; // an invalid value can be forced too, but it should be corrected instead

export const mayOverride = ({ status, advice }) =>
	status === CONFLICT && advice?.parameter === 'force';

// What the answer to a forced dry run has overridden, as sentences
export const objectionsIn = ({ warnings = [] }) =>
	warnings.filter(({ code }) => code === 'forced').map(({ detail }) => sentence(detail));

async function rehearseForced(send, refusal) {
	if (!mayOverride(refusal)) throw refusal;
	const answer = await send({ dry_run: true, force: true });
	const objections = new Set([sentence(refusal.detail), ...objectionsIn(answer)]);
	return { ...answer, objections: [...objections] };
}

// Make a dry run. If the request needs force, the answer has the sentences `objections`, which the
// caller must show before it sends that. Any other refusal is thrown.
export const rehearse = send =>
	send({ dry_run: true }).catch(refusal => rehearseForced(send, refusal));

// Show objections in the question before a request. They take the focus, so that a second Enter
// does not go ahead unread.
export const objectionList = objections =>
	objections?.length > 0 &&
	html`<div class="objections" tabindex="-1" autofocus>
		<p><strong>${t('The registry advises against this:')}</strong></p>
		${objections.map(text => html`<p>${text}</p>`)}
	</div>`;

// The button of such a question
export const goAhead = (verb, objections) =>
	objections?.length ? t('{verb} anyway', { verb }) : verb;

// Make a request. If it needs force, ask first: `title` is the question, and `verb` the button that
// goes ahead. Returns the registrar's answer, or nothing if the person declines.
export const sendOrAsk = (send, title, verb) =>
	send({}).catch(async refusal => {
		const { objections } = await rehearseForced(send, refusal);
		const choice = await choose(
			title,
			objectionList(objections),
			{ force: goAhead(verb, objections) },
			'danger',
		);
		return choice && send({ force: true });
	});
