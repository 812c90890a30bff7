// Notices that a colleague has changed the values that a person is about to save. The person is told
// of all of them at once, so that saving again works.
import { Problem } from '../base/api.js';
import { t } from '../base/text.js';
import { labelOf } from '../model/events.js';
import { textOf } from '../model/fields.js';

// Return a Problem if a field in `changed` no longer has the text that was `seen`, but another one
// in `current`. Those texts then count as seen, so that saving again replaces them.
export function findConflict(changed, seen, current) {
	const now = name => current[name] ?? '';
	const lost = Object.keys(changed).filter(
		name => ![seen[name] ?? '', changed[name]].includes(now(name)),
	);
	if (!lost.length) return null;
	for (const name of lost) seen[name] = now(name);
	const shown = name => textOf(now(name)) || t('(empty)');
	const change = name => t('{name} to “{value}”', { name: labelOf(name), value: shown(name) });
	const message =
		lost.length === 1
			? t(
					'Somebody else has changed this to “{value}” meanwhile. Save again to replace it.',
					{
						value: shown(lost[0]),
					},
				)
			: t('Somebody else has changed {changes} meanwhile. Save again to replace them.', {
					changes: lost.map(change).join(', '),
				});
	return new Problem(message, lost[0]);
}
