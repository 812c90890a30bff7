/*
 * A TZif file (RFC 9636 3) has its data twice, with times of 4 and of 8 bytes. A line in the syntax
 * of the variable TZ follows, such as "CET-1CEST,M3.5.0,M10.5.0/3". It applies after the last
 * transition, which in a compact file is the last change of the law.
 */
#include "base/time_zone.h"

#include "base/text.h"

enum {
	HOUR_S = 3600,
	DAY_S = 24 * HOUR_S,
	TYPE_LEN = 6, /* an offset of 4 bytes, the flag for summer time, and the index of a name */
};

/* --- the rule */

static bool
skip(struct reader *r, char c)
{
	struct reader ahead = *r;

	if (reader_left(r) == 0 || read_u8(&ahead) != (uint8_t)c)
		return false;
	*r = ahead;
	return true;
}

/* The next byte, or 0 at the end. */
static uint8_t
peek(struct reader r)
{
	return read_u8(&r);
}

/* Read up to three digits. */
static unsigned
read_number(struct reader *r)
{
	unsigned n = 0;

	r->bad |= !ascii_is_digit(peek(*r));
	for (unsigned i = 0; i < 3 && ascii_is_digit(peek(*r)); i++)
		n = 10 * n + (read_u8(r) - '0');
	return n;
}

/* Read a duration such as "-3:30". */
static int32_t
read_seconds(struct reader *r)
{
	const bool is_negative = !skip(r, '+') && skip(r, '-');
	unsigned seconds = read_number(r) * HOUR_S;

	if (skip(r, ':'))
		seconds += read_number(r) * 60;
	if (skip(r, ':'))
		seconds += read_number(r);
	return is_negative ? -(int32_t)seconds : (int32_t)seconds;
}

/* Skip an abbreviation such as "CET" or "<+0545>". */
static void
skip_name(struct reader *r)
{
	if (skip(r, '<')) {
		while (!r->bad && read_u8(r) != '>')
			continue;
		return;
	}
	while ((peek(*r) | 0x20) >= 'a' && (peek(*r) | 0x20) <= 'z')
		(void)read_u8(r);
}

/* Read a change such as ",M10.5.0/3". The database uses neither of the forms that count days. */
static struct clock_change
read_change(struct reader *r)
{
	struct clock_change change;

	r->bad |= !skip(r, ',') || !skip(r, 'M');
	change.month = read_number(r);
	r->bad |= !skip(r, '.');
	change.week = read_number(r);
	r->bad |= !skip(r, '.');
	change.weekday = read_number(r);
	change.time_s = skip(r, '/') ? read_seconds(r) : 2 * HOUR_S;
	r->bad |= change.month < 1 || change.month > 12 || change.week < 1 || change.week > 5 ||
	    change.weekday > 6;
	return change;
}

static bool
read_rule(struct time_zone *out, struct reader *r)
{
	r->bad |= !skip(r, '\n');
	skip_name(r);
	out->standard_s = out->summer_s = -read_seconds(r); /* TZ counts westward */
	if (skip(r, '\n'))
		return !r->bad;
	skip_name(r);
	out->summer_s = peek(*r) == ',' ? out->standard_s + HOUR_S : -read_seconds(r);
	out->to_summer = read_change(r);
	out->to_standard = read_change(r);
	return skip(r, '\n') && !r->bad;
}

/* Count the days from 1970 to the first of a month. @param month 1 to 13. */
static int64_t
days_before(int64_t year, unsigned month)
{
	/* Let the year begin in March, so that a leap day is its last. */
	const int64_t y = year - (month <= 2);
	const int64_t m = month <= 2 ? month + 9 : month - 3;

	return 365 * y + y / 4 - y / 100 + y / 400 + (153 * m + 2) / 5 - 719468;
}

/* Return the local time of a change in a year, in seconds since 1970. */
static int64_t
change_time_s(const struct clock_change *change, int64_t year)
{
	const int64_t first = days_before(year, change->month);
	/* 1 January 1970 was a Thursday, which is weekday 4. */
	int64_t day = first + (change->weekday + 7 - (first + 4) % 7) % 7;

	day += INT64_C(7) * (change->week - 1);
	if (day >= days_before(year, change->month + 1))
		day -= 7;
	return day * DAY_S + change->time_s;
}

static int32_t
offset_by_rule(const struct time_zone *zone, int64_t time_s)
{
	int64_t year = 1970 + time_s / DAY_S / 366;

	if (zone->summer_s == zone->standard_s)
		return zone->standard_s;
	while (days_before(year + 1, 1) * DAY_S <= time_s)
		year++;
	const int64_t begin_s = change_time_s(&zone->to_summer, year) - zone->standard_s;
	const int64_t end_s = change_time_s(&zone->to_standard, year) - zone->summer_s;
	/* In the southern hemisphere, summer time ends before it begins. */
	const bool is_summer = ((time_s >= begin_s) == (time_s < end_s)) == (begin_s < end_s);
	return is_summer ? zone->summer_s : zone->standard_s;
}

/* --- the file */

/* Read a header and its data. @param time_len the bytes of a time. */
static bool
read_block(struct time_zone *out, struct reader *r, size_t time_len)
{
	const struct blob head = read_blob(r, 20);
	const size_t n_universal = read_u32(r);
	const size_t n_standard = read_u32(r);
	const size_t n_leaps = read_u32(r);
	const size_t n_transitions = read_u32(r);
	const size_t n_types = read_u32(r);
	const size_t names_len = read_u32(r);

	if (r->bad || !blob_begins_with(head, "TZif") || head.data[4] < '2' || n_types == 0 ||
	    (n_leaps | n_transitions | n_types) > reader_left(r) * 2)
		return false;
	out->n_transitions = n_transitions;
	out->times = read_blob(r, n_transitions * time_len).data;
	out->type_of = read_blob(r, n_transitions).data;
	out->types = read_blob(r, n_types * TYPE_LEN).data;
	(void)read_blob(r, names_len + n_leaps * (time_len + 4) + n_standard + n_universal);
	for (size_t i = 0; i < n_transitions && !r->bad; i++)
		r->bad = out->type_of[i] >= n_types;
	return !r->bad;
}

bool
time_zone_read(struct time_zone *out, struct blob file)
{
	struct reader r = reader_make(file.data, file.len);

	*out = (struct time_zone){ .n_transitions = 0 };
	return read_block(out, &r, 4) && read_block(out, &r, 8) && read_rule(out, &r);
}

static int32_t
offset_at(const struct time_zone *zone, int64_t time_s)
{
	size_t n_past = 0;

	for (size_t high = zone->n_transitions; n_past < high;) {
		const size_t middle = n_past + (high - n_past) / 2;
		if ((int64_t)get_u64(zone->times + 8 * middle) <= time_s)
			n_past = middle + 1;
		else
			high = middle;
	}
	if (n_past == zone->n_transitions)
		return offset_by_rule(zone, time_s);
	const size_t type = n_past > 0 ? zone->type_of[n_past - 1] : 0;
	return (int32_t)get_u32(zone->types + TYPE_LEN * type);
}

uint64_t
time_zone_local_ms(const struct time_zone *zone, uint64_t time_ms)
{
	/* Times can come from a peer. One beyond the year 9999 has no date anyway. */
	if (time_ms / DAY_MS >= (uint64_t)days_before(10000, 1))
		return time_ms;
	const int64_t local_ms =
	    (int64_t)time_ms + INT64_C(1000) * offset_at(zone, (int64_t)(time_ms / 1000));
	return local_ms > 0 ? (uint64_t)local_ms : 0;
}

bool
time_zone_is_utc(const struct time_zone *zone)
{
	return zone->n_transitions == 0 && zone->standard_s == 0 && zone->summer_s == 0;
}
