// Shows dates and times in the reader's language and time zone.
import { language } from './text.js';

export const LOCALE = language === 'en' ? 'en-GB' : language;
const DAY = { day: 'numeric', month: 'short', year: 'numeric' };
const localDays = new Intl.DateTimeFormat(LOCALE, DAY);
const utcDays = new Intl.DateTimeFormat(LOCALE, { ...DAY, timeZone: 'UTC' });
const clock = new Intl.DateTimeFormat(LOCALE, { timeStyle: 'short' });
const zones = new Intl.DateTimeFormat(undefined, { timeZoneName: 'short' });
const zone = date => zones.formatToParts(date).find(part => part.type === 'timeZoneName').value;

// In the browser's time zone: 3 Mar 2024; 3 Mar 2024, 08:00 EST. A date without a time is the same
// everywhere.
export const day = time =>
	(/^\d{4}-\d\d-\d\d$/.test(time) ? utcDays : localDays).format(new Date(time));
export const minute = time =>
	`${day(time)}, ${clock.format(new Date(time))} ${zone(new Date(time))}`;
