/*
 * What the parameter `summary` adds to a report, so that it can be handed to an auditor as it is:
 * the carriers' names, the days that it covers, and the totals of its rows. The thread of the call
 * uses this.
 */
#ifndef API_REGISTRY_REPORT_SUMMARY_H
#define API_REGISTRY_REPORT_SUMMARY_H

#include "api/registry/report_period.h"

enum { SUMMARY_COLUMNS_MAX = 24 };

struct report_summary {
	struct http_call *call;
	const char *columns[SUMMARY_COLUMNS_MAX]; /* of the CSV form; the last is NULL */
	json_t *days;                             /* `tz`, and `date` or `since` and `until` */
	json_t *totals;
};

/* Begin a summary. Free it with report_summary_fini.
 * @param is_of_today whether the report counts what is, rather than what happened in the period. */
void report_summary_init(struct report_summary *out, struct http_call *call,
    const struct report_period *period, bool is_of_today);
void report_summary_fini(struct report_summary *summary);

/* Set the report's own columns, before the first row. @param columns the last is NULL.
 * @return all columns of the CSV form. */
const char *const *report_summary_set_columns(
    struct report_summary *summary, const char *const *columns);

/* Add a row to the totals. Call this also for the rows of other pages. */
void report_summary_count(struct report_summary *summary, const json_t *row);

/* Add the names of its carriers to a row. Release any version first. */
void report_summary_name(const struct report_summary *summary, json_t *row);

/* Write a row, which gets the days, or the row of the totals, as CSV. */
void report_summary_write_row(const struct report_summary *summary, FILE *out, json_t *row);
void report_summary_write_totals(const struct report_summary *summary, FILE *out);

/* Add the days and the totals to a page of JSON. */
void report_summary_describe(const struct report_summary *summary, json_t *page);

#endif
