/*
 * GET /v1/reports/{report}: utilization, activity and ports. Each call runs on a dedicated thread.
 * Utilization comes from the counts that the in-memory zone keeps (zone/tally.h), and the rest from
 * the store's daily counters (storage/store/statistics.h). Utilization by value is left to
 * stock_report.c.
 */
#include "api/routes.h"

#include "api/numbers/number_lookup.h"
#include "api/numbers/private_table.h"
#include "api/registry/report_summary.h"
#include "api/registry/stock_report.h"
#include "api/registry/utilization_json.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "csv/csv_write.h"
#include "http/fields.h"
#include "model/port_order.h"
#include "nameserver/image_states.h"
#include "replica/service/service.h"
#include "replica/service/statistics_read.h"
#include "zone/tally.h"

#include <stdlib.h>
#include <string.h>

enum {
	FORECAST_DAYS = 36500, /* an exhaust_date further ahead than this is omitted */
	TOP_CARRIERS = 5,      /* how many carriers by=top picks for each column */
	NAME_TEXT = 128,       /* bytes for the part of a row's key after the day */
	KEY_TEXT = DATE_TEXT + NAME_TEXT,
};

static const char *const activity_columns[] = { "day", "ocn", "allocated", "released", "ported_in",
	"ported_out", "by_timer", "rejected", "stopped", NULL };
static const char *const port_total_columns[] = { "ocn", "ported_out", "stopped", "refused",
	"ported_in", "disputed", "by_timer", "unassigned", NULL };
static const char *const port_day_columns[] = { "day", "ported_out", "stopped", "refused",
	"ported_in", "disputed", "by_timer", "unassigned", NULL };
static const char *const port_columns[] = { "losing", "gaining", "outcome", "ended_by", "reason",
	"orders", "numbers", "unassigned", NULL };

/* A report that is being written. Rows must be added in the order of their keys, because the keys
 * serve as cursors. */
struct report {
	struct http_call *call;
	const char *const *columns; /* the last one is NULL */
	char carrier[OCN_TEXT];
	struct tn prefix;
	struct report_period period;
	struct report_summary *summary; /* NULL unless the caller wants one */
	const char *cursor;
	size_t limit;
	FILE *csv; /* NULL if the answer is JSON */
	json_t *items;
	char last[KEY_TEXT]; /* the key of the last item */
	bool has_more;
	struct reason reason; /* the error message, if the report has failed */
};

/* Set the columns, and write the header if the answer is CSV. Call this before the first row. */
static void
set_columns(struct report *report, const char *const *columns)
{
	if (report->summary != NULL)
		columns = report_summary_set_columns(report->summary, columns);
	report->columns = columns;
	if (report->csv != NULL)
		csv_write_header(report->csv, columns);
}

/* Add a row, which is consumed. */
static void
add_row(struct report *report, const char *key, json_t *row)
{
	report->has_more = json_array_size(report->items) == report->limit;
	if (report->summary != NULL && !report->has_more)
		report_summary_name(report->summary, row);
	if (report->csv != NULL && report->summary != NULL)
		report_summary_write_row(report->summary, report->csv, row);
	else if (report->csv != NULL)
		csv_write_object(report->csv, report->columns, row);
	if (report->csv == NULL && !report->has_more) {
		json_array_append(report->items, row);
		snprintf(report->last, sizeof report->last, "%s", key);
	}
	json_decref(row);
}

/* Like add_row, for a row that may belong to an earlier page. The totals need it even then. */
static void
offer_row(struct report *report, const char *key, json_t *row)
{
	if (report->summary != NULL)
		report_summary_count(report->summary, row);
	if (strcmp(key, report->cursor) > 0)
		add_row(report, key, row);
	else
		json_decref(row);
}

/* Whether further rows can change the answer. */
static bool
wants_rows(const struct report *report)
{
	return !report->has_more || report->summary != NULL;
}

/* A query for the store's counters, and the sums of the rows that have been read so far. */
struct sums {
	struct report *report;
	struct statistics_query query;
	uint64_t last_day;
	statistics_visit_fn *visit;
	/* For the utilization report: */
	struct utilization_rows carriers;
	uint64_t growth[GROWTH_BLOCK_SPACE + 1];
	bool has_growth;
	/* For the reports of activity and ports: */
	const char *const *columns; /* the names of the table's counters; the last is NULL */
	bool has_days;
	bool has_carriers;
	char day[DATE_TEXT]; /* "" unless has_days */
	json_t *rows;        /* the rows of `day`, indexed by their keys without the day */
};

static struct sums
sums_make(struct report *report, enum statistics_table table)
{
	return (struct sums){ .report = report,
		.query = { table, report->carrier, (uint32_t)(report->period.since_ms / DAY_MS) },
		.last_day = report->period.until_ms / DAY_MS };
}

static bool
is_canceled(void *sums)
{
	struct http_call *call = ((const struct sums *)sums)->report->call;

	return http_is_canceled(call) || http_list_poll(call) != OK;
}

static bool
visit_in_period(void *arg, const struct statistics_row *row)
{
	struct sums *sums = arg;

	return row->key.day < sums->query.first_day || row->key.day > sums->last_day ||
	    sums->visit(sums, row);
}

static enum status
sums_read(struct sums *sums, struct tn prefix, statistics_visit_fn *visit)
{
	const struct statistics_sink sink = { visit_in_period, is_canceled, sums };

	sums->visit = visit;
	return statistics_read(
	    sums->report->call->service, &sums->query, prefix, &sums->report->period.zone, &sink);
}

/* --- utilization */

static bool
add_growth(void *arg, const struct statistics_row *row)
{
	struct sums *sums = arg;

	sums->has_growth = true;
	for (size_t i = 0; i <= GROWTH_BLOCK_SPACE; i++)
		sums->growth[i] += row->counts[i];
	return true;
}

/* Find how many more numbers of a pool the carriers held at `until` than at `since`. */
static enum status
find_growth(double *out, struct report *report, const struct utilization_row *pool)
{
	struct sums sums = sums_make(report, STATISTICS_GROWTH);
	const unsigned n = tn_count(pool->prefix);
	char digits[TN_DIGITS_MAX + 1];

	sums.query.subject = digits;
	(void)tn_digits(digits, pool->prefix);
	digits[GROWTH_DIGITS] = '\0';
	enum status status = sums_read(&sums, (struct tn){ 0 }, add_growth);
	if (status == OK && n > GROWTH_DIGITS && sums.has_growth) {
		memset(sums.growth, 0, sizeof sums.growth);
		(void)tn_digits(digits, pool->prefix);
		status = sums_read(&sums, pool->prefix, add_growth);
	}
	const double share =
	    (double)(int64_t)sums.growth[GROWTH_BLOCK_SPACE] / (double)numbering_space(n);
	*out = (double)(int64_t)sums.growth[GROWTH_NUMBERS] + share * (double)pool->size;
	return status;
}

/* Forecast the day on which a pool runs out, if it keeps growing at the rate that it had from
 * `since` to `until`. @return JSON null if there is no forecast. */
static json_t *
exhaust_date(const struct report *report, const struct utilization_row *row, double growth)
{
	const uint64_t left = row->counts[NUMBER_AVAILABLE];
	const uint64_t now_ms = report->period.now_ms;
	const uint64_t end_ms = report->period.until_ms < now_ms ? report->period.until_ms : now_ms;
	char date[DATE_TEXT];

	if (row->kind != UTILIZATION_POOL || left == UTILIZATION_UNKNOWN ||
	    (left > 0 && (growth <= 0 || report->period.since_ms >= end_ms)))
		return json_null();
	const double left_ms =
	    left == 0 ? 0 : (double)left / growth * (double)(end_ms - report->period.since_ms);
	if (left_ms > (double)(FORECAST_DAYS * DAY_MS))
		return json_null();
	return json_string(date_format(date, now_ms + (uint64_t)left_ms));
}

/* Add the rows of pools, blocks and other prefixes. The key of such a row is its digits, '-' and
 * its enum utilization_kind, such as "1201-0". */
static enum status
add_ranges(struct report *report, struct utilization_rows rows)
{
	enum status status = OK;
	char key[KEY_TEXT];

	for (size_t i = 0; i < rows.n && status == OK; i++) {
		const struct utilization_row *row = &rows.at[i];
		double growth = 0;
		if (row->kind == UTILIZATION_POOL && row->size != UTILIZATION_UNKNOWN)
			status = find_growth(&growth, report, row);
		snprintf(key + tn_digits(key, row->prefix), 3, "-%c", '0' + row->kind);
		if (status == OK)
			add_row(
			    report, key, utilization_json(row, exhaust_date(report, row, growth)));
	}
	return status;
}

static struct subject
range_of_key(const char *key)
{
	struct subject range = { .is_block = false };

	while (*key >= '0' && *key <= '9' && tn_push(&range.tn, (unsigned)(*key - '0')))
		key++;
	range.is_block = key[0] == '-' && key[1] == '0' + UTILIZATION_BLOCK;
	return range;
}

static bool
add_aging(void *arg, const struct statistics_row *row)
{
	struct sums *sums = arg;

	if (row->counts[0] > 0)
		(void)utilization_add(
		    &sums->carriers, row->key.subject, NUMBER_AGING, row->counts[0]);
	return true;
}

/* Count each carrier's aging numbers, and add the carriers' rows to the report. The key of such a
 * row is 'c' and the OCN, such as "c1510". */
static enum status
add_carriers(struct sums *sums, struct tn prefix)
{
	struct report *report = sums->report;
	char key[KEY_TEXT];

	sums->query.first_day = 0;
	sums->last_day = UINT64_MAX;
	enum status status = sums_read(sums, prefix, add_aging);
	for (size_t i = 0; i < sums->carriers.n && status == OK && wants_rows(report); i++) {
		const struct utilization_row *row = &sums->carriers.at[i];
		snprintf(key, sizeof key, "c%s", row->ocn);
		if (report->carrier[0] == '\0' || strcmp(row->ocn, report->carrier) == 0)
			offer_row(report, key, utilization_json(row, json_null()));
	}
	return status;
}

/* Move a number of a row from `allocated` to `reserved`. */
static void
count_as_reserved(struct utilization_row *row)
{
	uint64_t *allocated = &row->counts[NUMBER_ALLOCATED];

	/* Where lengths vary, long reserved numbers may outnumber the free ones of the least
	 * length. */
	if (*allocated == 0)
		return;
	*allocated -= *allocated != UTILIZATION_UNKNOWN;
	row->counts[NUMBER_RESERVED] += row->counts[NUMBER_RESERVED] != UTILIZATION_UNKNOWN;
}

/* Whether a row counts those numbers with its prefix that are in a block, which may be empty. A row
 * with a holder leaves out the blocks inside it. */
static bool
counts_block(const struct utilization_row *row, struct tn block)
{
	return tn_count(block) > 0 && (row->ocn[0] == '\0' || tn_is_prefix(block, row->prefix));
}

/* The zone does not know the carriers' reservations, so correct its counts by the private
 * tables. */
static enum status
count_reservations(struct report *report, const struct image_version *version, struct tn prefix,
    struct utilization_rows ranges, struct utilization_rows *carriers)
{
	struct private_table table;
	struct image_states states;

	const enum status status =
	    private_table_load(&table, report->call, report->carrier, prefix);
	if (status != OK || table.n == 0)
		return status;
	/* For each row of the table whose reservation counts, the block of its number. */
	struct tn *blocks = arena_alloc(&report->call->arena, table.n * sizeof *blocks);
	image_states_init(&states, version);
	for (size_t i = 0; i < table.n; i++) {
		const struct entry_id *id = &table.rows[i].id;
		if (table.rows[i].reserved_for.len == 0 || !tn_is_prefix(prefix, id->prefix))
			continue;
		const struct number_state state =
		    image_states_find(&states, (struct subject){ .tn = id->prefix });
		if (state.status != NUMBER_ALLOCATED || !blob_is(state.holder, id->ocn))
			continue;
		blocks[i] = state.block.tn;
		if (carriers != NULL)
			count_as_reserved(utilization_add(carriers, id->ocn, NUMBER_RESERVED, 0));
	}
	image_states_fini(&states);
	for (size_t r = 0; r < ranges.n; r++) {
		struct utilization_row *row = &ranges.at[r];
		for (size_t i = private_table_seek(&table, row->prefix);
		    i < table.n && tn_is_prefix(row->prefix, table.rows[i].id.prefix); i++) {
			if (counts_block(row, blocks[i]))
				count_as_reserved(row);
		}
	}
	return OK;
}

static enum status
report_utilization(struct report *report, unsigned by)
{
	enum {
		POOLS = 1 << UTILIZATION_POOL | 1 << UTILIZATION_RANGE,
		BLOCKS = 1 << UTILIZATION_BLOCK,
	};
	static const unsigned kinds[] = { POOLS, BLOCKS, 0, POOLS | BLOCKS };
	const struct utilization_query query = { .prefix = report->prefix,
		.after = range_of_key(report->cursor),
		.kinds = kinds[by],
		.ocn = report->carrier,
		.limit = report->csv != NULL ? SIZE_MAX : report->limit + 1 };
	struct sums sums = sums_make(report, STATISTICS_AGING);
	struct utilization_rows ranges = { .n = 0 };
	struct tn prefix = { 0 }; /* the carriers' rows count only numbers with this prefix */

	const struct image_version *version = http_version_acquire(report->call);
	if (version == NULL)
		return ERR_BUSY;
	if (report->call->actor.role == ROLE_AUTHORITY ||
	    http_prefers(report->call, "count-prefix"))
		prefix = report->prefix;
	if (query.kinds != 0 && report->cursor[0] != 'c')
		ranges = utilization_of_ranges(version, &query);
	const bool has_carriers =
	    query.kinds != POOLS && query.kinds != BLOCKS && ranges.n < query.limit;
	if (has_carriers)
		sums.carriers = utilization_of_carriers(version, prefix);
	enum status status = count_reservations(
	    report, version, prefix, ranges, has_carriers ? &sums.carriers : NULL);
	if (tally_is_whole_zone(version, prefix))
		prefix = (struct tn){ 0 };
	http_version_release(report->call);
	set_columns(report, utilization_columns);
	if (status == OK)
		status = add_ranges(report, ranges);
	if (status == OK && has_carriers)
		status = add_carriers(&sums, prefix);
	free(ranges.at);
	free(sums.carriers.at);
	return status;
}

/* --- activity and ports */

static int
compare_names(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Move the rows in the JSON object `rows` to the report, sorted by their names.
 * @param day the first part of their keys; or "". */
static void
move_rows(struct report *report, const char *day, json_t *rows)
{
	const char **names = xcalloc(json_object_size(rows) + 1, sizeof *names);
	char key[KEY_TEXT];
	size_t n = 0;

	for (void *at = json_object_iter(rows); at != NULL; at = json_object_iter_next(rows, at))
		names[n++] = json_object_iter_key(at);
	qsort(names, n, sizeof *names, compare_names);
	for (size_t i = 0; i < n; i++) {
		snprintf(key, sizeof key, "%s-%s", day, names[i]);
		offer_row(report, key, json_incref(json_object_get(rows, names[i])));
	}
	free(names);
	json_object_clear(rows);
}

/* Add counters to a row of the answer. */
static void
add_counts(json_t *row, const char *const *columns, const uint64_t *counts)
{
	for (size_t i = 0; columns[i] != NULL; i++) {
		json_t *value = json_object_get(row, columns[i]);
		const json_int_t sum = json_integer_value(value) + (json_int_t)counts[i];
		if (value != NULL)
			json_integer_set(value, sum);
		else
			json_object_set_new(row, columns[i], json_integer(sum));
	}
}

/* Add the counters of one carrier and day. */
static bool
add_carrier_day(void *arg, const struct statistics_row *counted)
{
	struct sums *sums = arg;
	const char *ocn = sums->has_carriers ? counted->key.subject : "";
	char day[DATE_TEXT];

	if (sums->has_days && strcmp(date_format(day, counted->key.day * DAY_MS), sums->day) > 0) {
		move_rows(sums->report, sums->day, sums->rows);
		memcpy(sums->day, day, sizeof day);
	}
	json_t *row = json_object_get(sums->rows, ocn);
	if (row == NULL) {
		row = json_pack("{ss*,ss*}", "day", sums->has_days ? sums->day : NULL, "ocn",
		    sums->has_carriers ? ocn : NULL);
		json_object_set_new(sums->rows, ocn, row);
	}
	add_counts(row, sums->columns, counted->counts);
	return wants_rows(sums->report);
}

/* Add one day's counters for the ports that had the same two carriers and the same outcome. */
static bool
add_outcome(void *arg, const struct statistics_row *counted)
{
	struct sums *sums = arg;
	const struct statistics_key *key = &counted->key;
	const char *party = order_party_names[key->ended_by];
	const char *outcome = key->outcome == STATISTICS_UNDONE ? "undone" : "refused";
	char name[NAME_TEXT];

	if (key->outcome == STATISTICS_UNDONE && counted->counts[PORTS_NUMBERS] == 0)
		return true; /* these undos were undone in turn */
	if (key->outcome < ORDER_STATES)
		outcome = order_state_names[key->outcome];
	snprintf(name, sizeof name, "%s-%s-%s-%s-%s", key->subject, key->gaining, outcome,
	    party != NULL ? party : "", key->reason);
	json_t *row = json_object_get(sums->rows, name);
	if (row == NULL) {
		row = json_pack("{ss,ss,ss,ss*,ss*}", "losing", key->subject, "gaining",
		    key->gaining, "outcome", outcome, "ended_by", party, "reason",
		    key->reason[0] != '\0' ? key->reason : NULL);
		json_object_set_new(sums->rows, name, row);
	}
	add_counts(row, sums->columns, counted->counts);
	return true;
}

/* Add to `top` the TOP_CARRIERS rows that have the highest values in one column. */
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
			const json_int_t n = json_integer_value(json_object_get(row, column));
			if (n > most ||
			    (n == most && best != NULL &&
				strcmp(json_object_iter_key(at), best) < 0)) {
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
	enum { BY_DAY, BY_CARRIER, BY_TOP, BY_DAY_AND_CARRIER };

	if (strlen(report->cursor) >= DATE_LEN)
		(void)date_parse(&report->period.since_ms,
		    (struct blob){ (const uint8_t *)report->cursor, DATE_LEN });
	struct sums sums = sums_make(report, STATISTICS_ACTIVITY);
	sums.columns = activity_columns + 2; /* after day and ocn */
	sums.has_days = by == BY_DAY || by == BY_DAY_AND_CARRIER;
	sums.has_carriers = by != BY_DAY;
	sums.rows = json_object();
	set_columns(report, activity_columns);
	enum status status = sums_read(&sums, report->prefix, add_carrier_day);
	if (by == BY_TOP) {
		json_t *all = sums.rows;
		sums.rows = json_object();
		add_top(sums.rows, all, "ported_in");
		add_top(sums.rows, all, "ported_out");
		add_top(sums.rows, all, "rejected");
		json_decref(all);
	}
	if (status == OK)
		move_rows(report, sums.day, sums.rows);
	json_decref(sums.rows);
	return status;
}

static enum status
report_ports(struct report *report, unsigned by)
{
	enum { BY_CARRIER, BY_DAY };
	struct sums sums = sums_make(report, STATISTICS_PORTS);
	enum status status;

	sums.rows = json_object();
	if (by == BY_CARRIER || by == BY_DAY) {
		set_columns(report, by == BY_DAY ? port_day_columns : port_total_columns);
		sums.query.table = STATISTICS_PORT_TOTALS;
		sums.columns = port_total_columns + 1; /* after ocn */
		sums.has_carriers = by == BY_CARRIER;
		sums.has_days = by == BY_DAY;
		status = sums_read(&sums, report->prefix, add_carrier_day);
	} else {
		set_columns(report, port_columns);
		sums.columns = port_columns + 5; /* after reason */
		status = sums_read(&sums, report->prefix, add_outcome);
	}
	if (status == OK)
		move_rows(report, sums.day, sums.rows);
	json_decref(sums.rows);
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
	{ "ports", "carrier day", report_ports },
	{ NULL, NULL, NULL },
};

/* @return false: the call is refused. */
static bool
report_begin(struct report *report, unsigned *by, const char *by_words)
{
	struct http_call *call = report->call;
	const bool may_read =
	    number_read_carrier(call, http_version_acquire(call), report->carrier);

	http_version_release(call);
	if (!may_read || !http_parameter_limit(call, &report->limit) ||
	    !http_parameter_word(call, "by", by, by_words) ||
	    !http_parameter_prefix(call, "prefix", &report->prefix) ||
	    !report_period_read(&report->period, call))
		return false;
	if (http_accepts(call, "text/csv")) {
		if ((report->csv = http_list_open(call, "text/csv")) == NULL)
			return false;
	} else if (http_parameter(call, "cursor") != NULL) {
		report->cursor = http_parameter(call, "cursor");
	}
	return true;
}

/* Read the parameter `summary`. Only some reports have rows that add up. For example, a pool's row
 * includes those of its blocks.
 * @return false: the call is refused. */
static bool
read_summary(bool *out, struct http_call *call, const struct report_kind *kind)
{
	const char *by = http_parameter(call, "by");

	if (!http_parameter_flag(call, "summary", out))
		return false;
	if (!*out || kind->run == report_ports ||
	    (kind->run == report_utilization && by != NULL && strcmp(by, "carrier") == 0 &&
		!stock_report_is_wanted(call)))
		return true;
	return http_refuse_parameter(call, "summary",
	    "only the report of ports and the utilization by carrier have totals: choose one of "
	    "them");
}

static void
report_end(struct report *report, enum status status)
{
	if (report->csv != NULL) {
		if (status == OK && report->summary != NULL)
			report_summary_write_totals(report->summary, report->csv);
		http_list_close(report->call, status, &report->reason);
		return;
	}
	if (status != OK) {
		http_fail(report->call, status, &report->reason);
		return;
	}
	json_t *page = json_pack(
	    "{sO,ss*}", "items", report->items, "next", report->has_more ? report->last : NULL);
	if (report->summary != NULL)
		report_summary_describe(report->summary, page);
	http_reply(report->call, 200, page);
}

void
http_get_report(struct http_call *call)
{
	const struct report_kind *kind = report_kinds;
	struct report report = { .call = call, .cursor = "" };
	struct report_summary summary;
	bool has_summary = false;
	unsigned by = 3; /* not an index of by_words: the default without ?by= */

	while (kind->name != NULL && strcmp(kind->name, call->args[0]) != 0)
		kind++;
	if (kind->name == NULL) {
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "the reports are utilization, activity and ports");
		return;
	}
	if (!read_summary(&has_summary, call, kind))
		return;
	if (kind->run == report_utilization && stock_report_is_wanted(call)) {
		stock_report_reply(call);
		return;
	}
	if (http_parameter(call, "format") != NULL || http_parameter(call, "status") != NULL ||
	    http_parameter_at(call, "where", 0) != NULL) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "only the report utilization takes the parameters where, status and format");
		return;
	}
	if (!report_begin(&report, &by, kind->by_words))
		return;
	report.items = json_array();
	report_summary_init(&summary, call, &report.period, kind->run == report_utilization);
	report.summary = has_summary ? &summary : NULL;
	enum status status = service_wait_for_store(call->service, &report.reason);
	if (status == OK)
		status = kind->run(&report, by);
	report_end(&report, status);
	report_summary_fini(&summary);
	json_decref(report.items);
}
