// The columns of a table of pools, for the pages Pools and Overview.
import * as api from '../base/api.js';
import { figure, html } from '../base/dom.js';
import { language, t } from '../base/text.js';
import { tel } from '../model/number-format.js';
import { poolRule } from '../model/session.js';
import { state, usageBar } from './components.js';

// How many numbers of a report's row have a holder
export const heldOf = row => row.assigned + row.allocated;

const month = new Intl.DateTimeFormat(language, {
	month: 'short',
	year: 'numeric',
	timeZone: 'UTC',
});
const SOON_MS = 365 * api.DAY_MS;

export function exhaustion({ available, exhaust_date: date }) {
	if (available === 0) return state('wrongly', t('Now'));
	if (!date) return t('No estimate');
	const text = t('About {month}', { month: month.format(new Date(date)) });
	return Date.parse(date) - api.now() < SOON_MS ? state('aging', text) : text;
}

// The columns for a row of the utilization report
export const poolHeads = () => [
	t('Prefix'),
	t('Locality'),
	t('Held'),
	t('Available'),
	t('Aging'),
	t('Exhaust date'),
];
export const poolCells = ({ open = true, ...row }) => [
	html`<a href=${'#/pools/' + row.number}>${tel(row.number)}</a>`,
	html`<bdi>${poolRule(row.number, 'locality')}</bdi>`,
	usageBar(heldOf(row), row.size),
	open && row.available == null ? t('Not known') : figure(row.available ?? 0),
	figure(row.aging),
	open && exhaustion(row),
];
