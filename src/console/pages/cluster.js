// The registrars of the cluster and their health checks, as seen by the registrar that answers.
import * as api from '../base/api.js';
import { html, table } from '../base/dom.js';
import { plural, t } from '../base/text.js';
import { state } from '../ui/components.js';
import { live } from '../ui/live.js';

const REFRESH_MS = 2000;

async function read() {
	const [members, health] = await Promise.all([api.get('members'), api.get('cluster/checks')]);
	return members.items.map(({ name, state: role, leader, address, version, current, lag }) => ({
		...{ name, role, leader, address, version, lag: current ? lag : null, failed: [] },
		...health.items.find(one => one.name === name),
	}));
}

// A lone server has no majority to speak of.
function summary(members) {
	const voters = members.filter(one => one.role === 'voter');
	const counts = {
		up: voters.filter(one => one.status === 'up').length,
		voters: voters.length,
		quorum: Math.floor(voters.length / 2) + 1,
	};
	return (
		voters.length > 1 &&
		html`<p>${t('{up} of {voters} servers are up. Changes need {quorum}.', counts)}</p>`
	);
}

function roleOf({ role, leader, status }) {
	if (leader && status !== 'down') return t('Leader');
	return (
		{ voter: t('Voter'), learner: t('Learner'), invited: t('Invited') }[role] ?? t('Joining')
	);
}

function healthOf({ status, level }) {
	if (!status) return null;
	if (status === 'down') return state('wrongly', t('Down'));
	if (status === 'silent') return state('aging', t('Not reporting'));
	if (level === 0) return state('used', t('Healthy'));
	return level === 1 ? state('aging', t('Warning')) : state('wrongly', t('Critical'));
}

const findings = ({ failed }) =>
	failed.map(({ name, text }) => html`<p class="hint finding"><b>${name}</b>: ${text}</p>`);

// The short form, for the overview. Roles and findings are for the operator, who follows the link.
export function clusterHealth() {
	const item = one => html`<li><b>${one.name}</b>${healthOf(one) ?? roleOf(one)}</li>`;
	return live(
		REFRESH_MS,
		read,
		members => html`${summary(members)}<ul class="lines">${members.map(item)}</ul>`,
	);
}

export function cluster() {
	const heads = [t('Registrar'), t('Role'), t('Health'), t('Address'), t('Version'), t('Lag')];
	const cells = one => [
		one.name,
		roleOf(one),
		[healthOf(one), findings(one)],
		one.address,
		one.version,
		one.lag == null || one.status === 'down'
			? t('Not known')
			: plural(one.lag, '{n} slot', '{n} slots'),
	];
	const show = all => html`${summary(all)}${table(t('Registrars'), heads, all, cells)}`;
	return html`<h1>${t('Cluster')}</h1>
		${live(REFRESH_MS, read, show)}
		<p class="hint more">
			${t('This page refreshes itself. Only the leader knows the lag of all others.')}</p>`;
}
