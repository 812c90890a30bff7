/*
 * GET /v1/reports/{report}: utilization, activity and ports. Each call has a
 * thread.
 *
 * Utilization takes a walk over the whole zone, so the last report is cached.
 * It is reused until the next slot, and in a large zone for a minute. A carrier
 * gets its rows from that report, and thus cannot cause more walks.
 */
#include "api/routes.h"

#include "api/csv/csv_write.h"
#include "api/http/fields.h"
#include "api/number_lookup.h"
#include "api/port_tally.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "model/port_order.h"
#include "replica/service/utilization.h"

#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum {
	CACHE_MS = 60 * 1000,
	CACHE_RECORDS = 100000, /* a zone with more is large */
	WINDOW_DAYS = 30,       /* without `since` */
	FORECAST_DAYS = 36500,  /* the latest exhaust_date */
	TOP_CARRIERS = 5,       /* in each column, with by=top */
	KEY_TEXT = DATE_TEXT + PORT_TALLY_KEY_TEXT,
};

static const char *const utilization_columns[] = { "kind", "number", "ocn",
	"size", "assigned", "allocated", "aging", "reserved", "available",
	"ported", "utilization", "exhaust_date", NULL };
static const char *const activity_columns[] = { "day", "ocn", "allocated",
	"released", "ported_in", "ported_out", "by_timer", "rejected",
	"stopped", NULL };
static const char *const port_total_columns[] = { "ocn", "ported_out",
	"stopped", "refused", "ported_in", "disputed", "by_timer", "unassigned",
	NULL };
static const char *const port_columns[] = { "losing", "gaining", "outcome",
	"ended_by", "reason", "orders", "numbers", "unassigned", NULL };

/* The answer. Rows arrive in the order of their keys, which are the cursors. */
struct report {
	struct http_call *call;
	const char *const *columns; /* the last one is NULL */
	char carrier[OCN_TEXT];
	struct tn prefix;
	uint64_t since_ms;
	const char *cursor;
	size_t limit;
	FILE *csv; /* NULL: JSON */
	json_t *items;
	char last[KEY_TEXT]; /* the key of the last item */
	bool has_more;
	struct reason reason; /* of a failure */
};

static bool
is_wanted(const struct report *report, const char *key, const char *ocn)
{
	return strcmp(key, report->cursor) > 0 &&
	    (report->carrier[0] == '\0' || strcmp(ocn, report->carrier) == 0);
}

/* Name the columns of CSV, before the first row. */
static void
set_columns(struct report *report, const char *const *columns)
{
	report->columns = columns;
	if (report->csv != NULL)
		csv_write_header(report->csv, columns);
}

/* Add a row, which is consumed. */
static void
add_row(struct report *report, const char *key, json_t *row)
{
	if (report->csv != NULL)
		csv_write_object(report->csv, report->columns, row);
	report->has_more = json_array_size(report->items) == report->limit;
	if (report->csv == NULL && !report->has_more) {
		json_array_append(report->items, row);
		snprintf(report->last, sizeof report->last, "%s", key);
	}
	json_decref(row);
}

/* --- utilization */

struct tally {
	struct http_call *call; /* that is counting */
	struct utilization_row *rows;
	size_t n;
	uint64_t slot;    /* 0: there are no rows */
	uint64_t made_ms; /* monotonic */
};

static pthread_mutex_t cache_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct tally cache; /* of the whole zone; under the mutex */

static enum status
keep_row(void *arg, const struct utilization_row *row)
{
	struct tally *tally = arg;

	if ((tally->n & (tally->n - 1)) == 0)
		tally->rows = xrealloc(tally->rows,
		    (2 * tally->n + 1) * sizeof *row);
	tally->rows[tally->n++] = *row;
	return OK;
}

/* A tally is finished even if its client has left, because a retry uses it. */
static bool
is_cancelled(void *arg)
{
	return http_is_stopping(((const struct tally *)arg)->call);
}

/* Count the zone, unless the tally is recent enough. */
static enum status
tally_update(struct tally *tally, struct http_call *call,
    const struct utilization_query *query, struct reason *reason)
{
	const struct image_version *version = http_version_acquire(call);
	const struct utilization_sink sink = { tally, keep_row, is_cancelled };
	enum status status = version == NULL ? ERR_BUSY : OK;

	if (status == OK && tally->slot != image_slot(version) &&
	    (tally->slot == 0 || image_records(version) < CACHE_RECORDS ||
		clock_mono_ms() - tally->made_ms > CACHE_MS)) {
		tally->call = call;
		tally->n = 0;
		tally->made_ms = clock_mono_ms();
		status = utilization_report(call->service, version, query,
		    &sink, reason);
		tally->slot = status == OK ? image_slot(version) : 0;
	}
	http_version_release(call);
	return status;
}

static json_t *
count_of(uint64_t count)
{
	return count == UTILIZATION_UNKNOWN ? json_null() :
					      json_integer((json_int_t)count);
}

/* When a pool runs out if carriers go on as they did since `since`. */
static json_t *
exhaust_date(const struct report *report, const struct utilization_row *row)
{
	const uint64_t left = row->counts[NUMBER_AVAILABLE];
	const uint64_t now_ms = clock_wall_ms();
	char date[DATE_TEXT];

	if (row->kind > UTILIZATION_RANGE || left == UTILIZATION_UNKNOWN ||
	    (left > 0 && (row->growth <= 0 || report->since_ms >= now_ms)))
		return json_null();
	const double left_ms = left == 0 ? 0 :
					   (double)left / (double)row->growth *
		(double)(now_ms - report->since_ms);
	return left_ms > (double)(FORECAST_DAYS * DAY_MS) ?
	    json_null() :
	    json_string(date_format(date, now_ms + (uint64_t)left_ms));
}

/* The percentage of the numbers that is assigned, rounded down. */
static json_t *
assigned_percent(const struct utilization_row *row)
{
	if (row->size == 0 || row->size == UTILIZATION_UNKNOWN)
		return json_null();
	return count_of(row->counts[NUMBER_ASSIGNED] * 100 / row->size);
}

static json_t *
describe_utilization(const struct report *report,
    const struct utilization_row *row)
{
	static const char *const kinds[] = { "pool", "range", "block",
		"carrier" };
	const uint64_t *counts = row->counts;
	const bool is_carrier = row->kind == UTILIZATION_CARRIER;
	const struct subject subject = { row->prefix,
		row->kind == UTILIZATION_BLOCK };

	return json_pack("{ss,so*,ss*,so,so,so,so,so,so,so,so,so}", "kind",
	    kinds[row->kind], "number",
	    is_carrier ? NULL : number_string(subject), "ocn",
	    row->ocn[0] == '\0' ? NULL : row->ocn, "size", count_of(row->size),
	    "assigned", count_of(counts[NUMBER_ASSIGNED]), "allocated",
	    count_of(counts[NUMBER_ALLOCATED]), "aging",
	    count_of(counts[NUMBER_AGING]), "reserved",
	    count_of(counts[NUMBER_RESERVED]), "available",
	    count_of(counts[NUMBER_AVAILABLE]), "ported",
	    count_of(row->n_ported), "utilization", assigned_percent(row),
	    "exhaust_date", exhaust_date(report, row));
}

/* @param kinds a bit for each enum utilization_kind. */
static void
add_utilization(struct report *report, const struct tally *tally,
    unsigned kinds)
{
	char key[KEY_TEXT];

	for (size_t i = 0; i < tally->n && !report->has_more; i++) {
		const struct utilization_row *row = &tally->rows[i];
		const bool is_carrier = row->kind == UTILIZATION_CARRIER;
		if ((kinds >> row->kind & 1) == 0 ||
		    (!is_carrier && !tn_is_prefix(report->prefix, row->prefix)))
			continue;
		if (is_carrier)
			snprintf(key, sizeof key, "c%s", row->ocn);
		else
			snprintf(key + tn_digits(key, row->prefix), 3, "-%c",
			    '0' + row->kind);
		if (is_wanted(report, key, row->ocn))
			add_row(report, key, describe_utilization(report, row));
	}
}

static enum status
report_utilization(struct report *report, unsigned by)
{
	static const unsigned kinds[] = { 1 << UTILIZATION_POOL |
		    1 << UTILIZATION_RANGE,
		1 << UTILIZATION_BLOCK, 1 << UTILIZATION_CARRIER, UINT_MAX };
	struct http_call *call = report->call;
	const bool is_cached = call->actor.role != ROLE_AUTHORITY ||
	    (tn_count(report->prefix) == 0 &&
		http_parameter(call, "since") == NULL);
	const struct utilization_query query = {
		.prefix = is_cached ? (struct tn){ 0 } : report->prefix,
		.since_ms = is_cached ? clock_wall_ms() - WINDOW_DAYS * DAY_MS :
					report->since_ms,
	};
	struct tally own = { .n = 0 };
	struct tally *tally = is_cached ? &cache : &own;

	set_columns(report, utilization_columns);
	pthread_mutex_lock(&cache_mutex);
	enum status status = tally_update(tally, call, &query, &report->reason);
	if (status == OK)
		add_utilization(report, tally, kinds[by]);
	pthread_mutex_unlock(&cache_mutex);
	free(own.rows);
	return status;
}

/* --- reports that count events */

/* Visit the history from the first moment of a day. */
static enum status
read_history(struct http_call *call, uint64_t since_ms, history_visit_fn *visit,
    void *arg)
{
	/* carriers together keep at most one processor busy */
	static pthread_mutex_t carriers_mutex = PTHREAD_MUTEX_INITIALIZER;
	const bool is_carrier = call->actor.role != ROLE_AUTHORITY;

	if (is_carrier)
		pthread_mutex_lock(&carriers_mutex);
	enum status status = service_events_since(call->service,
	    since_ms / DAY_MS * DAY_MS, visit, arg);
	if (is_carrier)
		pthread_mutex_unlock(&carriers_mutex);
	return http_is_cancelled(call) ? ERR_CLOSED : status;
}

/* Read the next event within the report's prefix.
 * @return how many numbers it stands for; 0 at the end. */
static size_t
next_events(struct history_event *out, struct event_reader *events,
    const struct report *report)
{
	while (events_next(events, out)) {
		if (tn_count(report->prefix) == 0) {
			const size_t n = 1 + events->n_left;
			events_skip_run(events);
			return n;
		}
		if (tn_is_prefix(report->prefix, out->number))
			return 1;
	}
	return 0;
}

static int
compare_names(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Move the members of an object to the report, sorted by their names.
 * @param day begins their keys; or "". */
static void
move_rows(struct report *report, const char *day, json_t *rows)
{
	const char **names = xcalloc(json_object_size(rows) + 1, sizeof *names);
	char key[KEY_TEXT];
	size_t n = 0;

	for (void *at = json_object_iter(rows); at != NULL;
	     at = json_object_iter_next(rows, at))
		names[n++] = json_object_iter_key(at);
	qsort(names, n, sizeof *names, compare_names);
	for (size_t i = 0; i < n; i++) {
		snprintf(key, sizeof key, "%s-%s", day, names[i]);
		if (strcmp(key, report->cursor) > 0)
			add_row(report, key,
			    json_incref(json_object_get(rows, names[i])));
	}
	free(names);
	json_object_clear(rows);
}

/* --- activity */

enum activity_by { BY_DAY, BY_CARRIER, BY_TOP, BY_DAY_AND_CARRIER };

struct activity {
	struct report *report;
	enum activity_by by;
	bool has_days;
	char day[DATE_TEXT]; /* "" unless has_days */
	json_t *carriers; /* the rows of that day, by OCN; BY_DAY: one, at "" */
};

static void
count(struct activity *activity, const char *ocn, const char *column, size_t n)
{
	const char *wanted = activity->report->carrier;

	if (ocn[0] == '\0' || (wanted[0] != '\0' && strcmp(ocn, wanted) != 0))
		return;
	if (activity->by == BY_DAY)
		ocn = "";
	json_t *row = json_object_get(activity->carriers, ocn);
	if (row == NULL) {
		row = json_pack("{ss*,ss*,si,si,si,si,si,si,si}", "day",
		    activity->has_days ? activity->day : NULL, "ocn",
		    activity->by == BY_DAY ? NULL : ocn, "allocated", 0,
		    "released", 0, "ported_in", 0, "ported_out", 0, "by_timer",
		    0, "rejected", 0, "stopped", 0);
		json_object_set_new(activity->carriers, ocn, row);
	}
	json_t *value = json_object_get(row, column);
	json_integer_set(value, json_integer_value(value) + (json_int_t)n);
}

static bool
count_entry(void *arg, const struct history_entry *entry)
{
	struct activity *activity = arg;
	const struct report *report = activity->report;
	struct event_reader events;
	struct history_event event;
	struct port_order order;
	char day[DATE_TEXT];

	if (activity->has_days &&
	    strcmp(date_format(day, entry->time_ms), activity->day) > 0) {
		move_rows(activity->report, activity->day, activity->carriers);
		memcpy(activity->day, day, sizeof day);
	}
	events_begin(&events, entry->events);
	for (size_t n; (n = next_events(&event, &events, report)) > 0;) {
		if (event.kind == EVENT_ALLOCATED)
			count(activity, event.to, "allocated", n);
		if (event.kind == EVENT_RELEASED)
			count(activity, event.from, "released", n);
		if (event.kind == EVENT_PORTED) {
			count(activity, event.to, "ported_in", n);
			count(activity, event.from, "ported_out", n);
			if (blob_is(event.detail,
				order_proof_names[ORDER_BY_TIMER]))
				count(activity, event.to, "by_timer", n);
		}
		if (history_event_is_order_step(event.kind) &&
		    order_decode(&order, event.order) &&
		    order.ended_by == PARTY_LOSING)
			count(activity, event.from, "rejected", n);
		if (port_tally_is_stopped(&event))
			count(activity, event.from, "stopped", n);
	}
	return !report->has_more && !http_is_cancelled(report->call);
}

/* Add to `top` the rows that have the most in one column. */
static void
add_top(json_t *top, json_t *carriers, const char *column)
{
	json_t *rest = json_copy(carriers);

	for (unsigned i = 0; i < TOP_CARRIERS; i++) {
		const char *best = NULL;
		json_int_t most = 0;
		for (void *at = json_object_iter(rest); at != NULL;
		     at = json_object_iter_next(rest, at)) {
			const json_t *row = json_object_iter_value(at);
			const json_int_t n =
			    json_integer_value(json_object_get(row, column));
			if (n > most) {
				most = n;
				best = json_object_iter_key(at);
			}
		}
		if (best == NULL)
			break;
		json_object_set(top, best, json_object_get(rest, best));
		json_object_del(rest, best);
	}
	json_decref(rest);
}

static enum status
report_activity(struct report *report, unsigned by)
{
	struct activity activity = { .report = report,
		.by = (enum activity_by)by,
		.has_days = by == BY_DAY || by == BY_DAY_AND_CARRIER,
		.carriers = json_object() };
	uint64_t since_ms = report->since_ms;

	set_columns(report, activity_columns);
	if (strlen(report->cursor) >= DATE_LEN)
		(void)date_parse(&since_ms,
		    (struct blob){ (const uint8_t *)report->cursor, DATE_LEN });
	enum status status = read_history(report->call, since_ms, count_entry,
	    &activity);
	if (by == BY_TOP) {
		json_t *all = activity.carriers;
		activity.carriers = json_object();
		add_top(activity.carriers, all, "ported_in");
		add_top(activity.carriers, all, "ported_out");
		add_top(activity.carriers, all, "rejected");
		json_decref(all);
	}
	move_rows(report, activity.day, activity.carriers);
	json_decref(activity.carriers);
	return status;
}

/* --- ports */

enum { PORTS_BY_CARRIER };

struct ports {
	struct report *report;
	struct port_tally tally;
};

static bool
count_ports(void *arg, const struct history_entry *entry)
{
	struct ports *ports = arg;
	struct event_reader events;
	struct history_event event;

	events_begin(&events, entry->events);
	for (size_t n; (n = next_events(&event, &events, ports->report)) > 0;)
		port_tally_add(&ports->tally, &event, n);
	return !http_is_cancelled(ports->report->call);
}

static enum status
report_ports(struct report *report, unsigned by)
{
	struct ports ports = { report,
		{ report->carrier, json_object(), json_object(),
		    json_object() } };

	enum status status = read_history(report->call, report->since_ms,
	    count_ports, &ports);
	if (by == PORTS_BY_CARRIER) {
		set_columns(report, port_total_columns);
		move_rows(report, "", ports.tally.totals);
	} else {
		set_columns(report, port_columns);
		move_rows(report, "", ports.tally.rows);
	}
	json_decref(ports.tally.rows);
	json_decref(ports.tally.totals);
	json_decref(ports.tally.seen);
	return status;
}

/* --- the route */

static const struct report_kind {
	const char *name;
	const char *by_words;
	enum status (*run)(struct report *report, unsigned by);
} report_kinds[] = {
	{ "utilization", "pool block carrier", report_utilization },
	{ "activity", "day carrier top", report_activity },
	{ "ports", "carrier", report_ports },
	{ NULL, NULL, NULL },
};

/* @return false: the call is refused. */
static bool
report_begin(struct report *report, unsigned *by, const char *by_words)
{
	struct http_call *call = report->call;
	const bool may_read = number_read_carrier(call,
	    http_version_acquire(call), report->carrier);

	http_version_release(call);
	if (!may_read || !http_parameter_limit(call, &report->limit) ||
	    !http_parameter_word(call, "by", by, by_words) ||
	    !http_parameter_prefix(call, "prefix", &report->prefix) ||
	    !http_parameter_since(call, &report->since_ms))
		return false;
	if (http_accepts(call, "text/csv")) {
		if ((report->csv = http_list_open(call, "text/csv")) == NULL)
			return false;
	} else if (http_parameter(call, "cursor") != NULL) {
		report->cursor = http_parameter(call, "cursor");
	}
	return true;
}

void
http_get_report(struct http_call *call)
{
	const struct report_kind *kind = report_kinds;
	struct report report = { .call = call,
		.since_ms = clock_wall_ms() - WINDOW_DAYS * DAY_MS,
		.cursor = "" };
	unsigned by = 3; /* none of the words */

	while (kind->name != NULL && strcmp(kind->name, call->args[0]) != 0)
		kind++;
	if (kind->name == NULL) {
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "the reports are utilization, activity and ports");
		return;
	}
	if (!report_begin(&report, &by, kind->by_words))
		return;
	report.items = json_array();
	enum status status = kind->run(&report, by);
	if (report.csv != NULL)
		http_list_close(call, status, &report.reason);
	else if (status != OK)
		http_fail(call, status, &report.reason);
	else
		http_reply(call, 200,
		    json_pack("{sO,ss*}", "items", report.items, "next",
			report.has_more ? report.last : NULL));
	json_decref(report.items);
}
