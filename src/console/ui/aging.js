// Says what follows a release. The registrar decides that, and tells it in a dry run.
import { t } from '../base/text.js';
import { day } from '../base/time.js';

// The end of a question before a release. `dryRun` is the answer to the release's dry run. If that
// has covered only a part of what will be released, the sentence names no date.
export function agingNote({ aging: { until, exempt }, numbers }, { isPart } = {}) {
	if (isPart || (until && exempt))
		return t(
			'You can reinstate what you release only where an aging period follows, and until it ends.',
		);
	if (!until)
		return t('There is no aging period here: others can allocate at once what you release.');
	const date = day(until);
	return numbers.length === 1
		? t(
				'An aging period follows until {date}. Until it ends, you can reinstate what you release.',
				{ date },
			)
		: t(
				'An aging period follows, at least until {date}. Until it ends, you can reinstate what you release.',
				{ date },
			);
}
