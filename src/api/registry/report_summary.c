/* Adds up the rows of a report as the caller gets them, so that the totals cannot disagree. */
#include "api/registry/report_summary.h"

#include "api/numbers/number_lookup.h"
#include "base/check.h"
#include "base/text.h"
#include "csv/csv_write.h"

#include <string.h>

/* The columns that have a carrier's OCN, and those for its name. */
static const char *const carriers[][2] = { { "ocn", "name" }, { "losing", "losing_name" },
	{ "gaining", "gaining_name" } };

/* The columns whose sum would mean nothing. */
static const char labels[] =
    "kind number ocn day losing gaining outcome ended_by reason utilization exhaust_date";

void
report_summary_init(struct report_summary *out, struct http_call *call,
    const struct report_period *period, bool is_of_today)
{
	const uint64_t end_ms = period->until_ms != UINT64_MAX ? period->until_ms : period->now_ms;
	char first[DATE_TEXT];
	char last[DATE_TEXT];

	*out = (struct report_summary){ .call = call, .totals = json_object() };
	if (is_of_today)
		out->days = json_pack("{ss}", "date", date_format(last, period->now_ms));
	else
		out->days = json_pack("{ss,ss}", "since", date_format(first, period->since_ms),
		    "until", date_format(last, end_ms));
	json_object_set_new(out->days, "tz", json_string(period->zone_name));
}

void
report_summary_fini(struct report_summary *summary)
{
	json_decref(summary->days);
	json_decref(summary->totals);
}

static void
add_column(struct report_summary *summary, size_t *n, const char *name)
{
	ensure(*n + 1 < SUMMARY_COLUMNS_MAX);
	summary->columns[(*n)++] = name;
}

const char *const *
report_summary_set_columns(struct report_summary *summary, const char *const *columns)
{
	size_t n = 0;

	for (; *columns != NULL; columns++) {
		add_column(summary, &n, *columns);
		for (size_t i = 0; i < sizeof carriers / sizeof carriers[0]; i++) {
			if (strcmp(*columns, carriers[i][0]) == 0)
				add_column(summary, &n, carriers[i][1]);
		}
		if (!http_list_has(labels, *columns))
			json_object_set_new(summary->totals, *columns, json_integer(0));
		if (strcmp(*columns, "outcome") == 0)
			json_object_set_new(summary->totals, "ported", json_integer(0));
	}
	for (void *at = json_object_iter(summary->days); at != NULL;
	    at = json_object_iter_next(summary->days, at))
		add_column(summary, &n, json_object_iter_key(at));
	return summary->columns;
}

/* Count the numbers that a row of outcomes has moved: those that were ported, less those that an
 * undo has brought back. */
static json_int_t
net_ported(const json_t *row)
{
	const char *outcome = json_string_value(json_object_get(row, "outcome"));
	const json_int_t n = json_integer_value(json_object_get(row, "numbers"));

	if (outcome == NULL)
		return 0;
	if (strcmp(outcome, "undone") == 0)
		return -n;
	return strcmp(outcome, "completed") == 0 ? n : 0;
}

void
report_summary_count(struct report_summary *summary, const json_t *row)
{
	json_t *totals = summary->totals;

	for (void *at = json_object_iter(totals); at != NULL;
	    at = json_object_iter_next(totals, at)) {
		json_t *total = json_object_iter_value(at);
		const json_t *value = json_object_get(row, json_object_iter_key(at));
		/* Only `ported` of the outcomes is no column. */
		const json_int_t n = value != NULL ? json_integer_value(value) : net_ported(row);
		if (json_is_null(value)) /* one unknown count makes the total unknown */
			json_object_iter_set_new(totals, at, json_null());
		else if (json_is_integer(total))
			json_integer_set(total, json_integer_value(total) + n);
	}
}

void
report_summary_name(const struct report_summary *summary, json_t *row)
{
	const struct image_version *version = http_version_acquire(summary->call);

	for (size_t i = 0; i < sizeof carriers / sizeof carriers[0]; i++) {
		const char *ocn = json_string_value(json_object_get(row, carriers[i][0]));
		if (ocn == NULL || ocn[0] == '\0')
			continue;
		json_t *carrier = http_describe_carrier(summary->call, version, blob_of_text(ocn));
		json_object_set(row, carriers[i][1], json_object_get(carrier, "name"));
		json_decref(carrier);
	}
	http_version_release(summary->call);
}

/* Copy the totals, and add the utilization if they have a size. */
static json_t *
describe_totals(const struct report_summary *summary)
{
	json_t *totals = json_copy(summary->totals);
	const json_t *size = json_object_get(totals, "size");
	const json_int_t assigned = json_integer_value(json_object_get(totals, "assigned"));

	if (json_integer_value(size) > 0)
		json_object_set_new(
		    totals, "utilization", json_integer(assigned * 100 / json_integer_value(size)));
	else if (size != NULL)
		json_object_set_new(totals, "utilization", json_null());
	return totals;
}

void
report_summary_write_row(const struct report_summary *summary, FILE *out, json_t *row)
{
	const json_int_t size = json_integer_value(json_object_get(row, "size"));
	const json_int_t assigned = json_integer_value(json_object_get(row, "assigned"));

	/* A file for an audit has decimals, so that a carrier with few numbers in use does not look
	 * like one with none. They are rounded down, like the whole percentage. */
	if (size > 0) {
		const int64_t millionths = (int64_t)((double)assigned * 1e6 / (double)size);
		json_object_set_new(row, "utilization", json_real((double)millionths / 1e4));
	}
	json_object_update(row, summary->days);
	csv_write_object(out, summary->columns, row);
}

void
report_summary_write_totals(const struct report_summary *summary, FILE *out)
{
	json_t *row = describe_totals(summary);

	json_object_set_new(row, summary->columns[0], json_string("total"));
	report_summary_write_row(summary, out, row);
	json_decref(row);
}

void
report_summary_describe(const struct report_summary *summary, json_t *page)
{
	json_object_update(page, summary->days);
	json_object_set_new(page, "totals", describe_totals(summary));
}
