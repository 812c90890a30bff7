// The question before a reinstatement. A number gets its own values back, but the entry that routed
// it may have been deleted or changed. So a dry run first shows where its calls will go.
import * as api from '../base/api.js';
import { ask, html, table } from '../base/dom.js';
import { t } from '../base/text.js';
import { andMore, tel } from '../model/number-format.js';
import { withRoutes } from '../model/routes.js';
import { inBatches } from './batch.js';
import { destinationOf, failures } from './components.js';
import { countText } from './selection.js';

function routeTable(routes) {
	// The routes of a suspended number get no calls.
	const served = routes.map(route =>
		route.suspended ? { number: route.number, suspended: route.suspended } : route,
	);
	const groups = Map.groupBy(served, route => JSON.stringify({ ...route, number: null }));
	function cells([first, ...more]) {
		const { backup_route: backup } = withRoutes(first);
		return [
			andMore(tel(first.number), more.length),
			[
				destinationOf(first),
				backup && html`<div>${t('If that fails')}: <bdi>${backup}</bdi></div>`,
			],
		];
	}
	return table(t('Routes'), [t('Numbers'), t('Calls will go to')], [...groups.values()], cells);
}

// `rows` are Numbers, which `act` reinstates. What it returns takes the place of the question.
export async function askReinstate(rows, act) {
	const routes = [];
	async function check(some) {
		const body = { numbers: some.map(item => item.number) };
		const query = { dry_run: true };
		routes.push(...(await api.change('POST', 'numbers/reinstate', body, { query })).routes);
	}
	const items = rows.map(({ number }) => ({ number }));
	const { done, failed, isComplete } = await inBatches(t('Checking'), items, check, { lanes: 1 });
	if (!isComplete) return;
	ask(
		t('Reinstate {count}?', { count: countText(rows) }),
		html`${routes.length > 0 && routeTable(routes)}
			${failures(t('These cannot be reinstated'), failed)}`,
		t('Reinstate'),
		done.length > 0 && act,
	);
}
