// The registrars of the cluster, as the one that serves this page sees them.
import * as api from './api.js';
import { state } from './components.js';
import { count, html, minute, refresh, table } from './dom.js';

const ROLES = { voter: 'Voter', learner: 'Learner' };

export async function cluster() {
	const [status, { items: members }] = await Promise.all([api.get('status'), api.get('members')]);
	const up = members.filter(one => one.state === 'voter' && one.connected).length;
	const cells = ({ name, state: role, connected, current, lag }) => [
		name,
		ROLES[role] ?? 'Joining',
		!connected ? state('wrongly', 'Down') : name === status.leader ? 'Leader' : 'Up',
		!connected || !current ? 'Not known' : lag > 0 ? count(lag, 'slot') : 'None',
	];
	return html`<div class="tools"><h1>Cluster</h1>
			<button @click=${() => refresh()}>Refresh</button>
		</div>
		<p>${up} of ${status.voters} voters are up. Changes need ${status.quorum}.</p>
		${table('Registrars', ['Registrar', 'Role', 'State', 'Lag'], members, cells)}
		<p class="hint more">As ${status.registrar} saw it on ${minute(api.now())} UTC.
			Only the leader knows the lag of all others.</p>`;
}
