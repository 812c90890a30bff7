// The dates that an import gives for a change of holder. Not every one counts, for example not one
// before the previous holder's own date. Only the registrar knows, so ask it who held the number then.
import * as api from '../base/api.js';
import { day } from '../base/dom.js';
import { t } from '../base/text.js';
import { inWords } from './events.js';
import { actsFor, carrierName } from './session.js';

export const isDate = ({ type }) => type === 'backdated';

// The events, with `isIgnored` at each date that does not count. A carrier can check only its own.
export const withCheckedDates = events =>
	Promise.all(
		events.map(async event => {
			if (!isDate(event) || !actsFor({ ocn: event.carrier })) return event;
			const { holders } = await api
				.get(`numbers/${event.number}`, { at: event.since })
				.catch(api.ifStatus(403, { holders: [] }));
			return { ...event, isIgnored: !holders.some(({ ocn }) => ocn === event.carrier) };
		}),
	);

// The event with the date that was given for a change of holder, if any
export const dateOf = (move, events) =>
	events.find(one => isDate(one) && one.slot === move.slot && one.number === move.number);

// Like `inWords`, for the events of `withCheckedDates`
export const inCheckedWords = event =>
	event.isIgnored
		? t(
				'The date {day} was given for {carrier}, but does not count: it conflicts with another change of holder',
				{ day: day(event.since), carrier: carrierName(event.carrier) },
			)
		: inWords(event);
