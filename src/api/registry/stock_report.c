/*
 * Groups the parts of a carrier's stock (numbers/stock_census.h) by block and by values, in a hash
 * table, and writes a row for each group. A report by number needs no groups, and writes its rows
 * as the census finds them.
 */
#include "api/registry/stock_report.h"

#include "api/numbers/stock_census.h"
#include "api/registry/utilization_json.h"
#include "base/check.h"
#include "base/quick_hash.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "csv/csv_write.h"
#include "http/fields.h"
#include "replica/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	/* Each page counts the whole stock again, so pages may be longer than in other lists. */
	PAGE_ROWS_DEFAULT = 100,
	PAGE_ROWS_MAX = 20000,
	/* With more groups than this, a report needs so much memory that it is a bulk call. */
	SMALL_GROUPS_MAX = 20000,
	GROUPS_MAX = 1000000,
	FIRST_SLOTS = 64,
};

/* The statuses that the numbers of a stock can have. */
static const enum number_status statuses[] = { NUMBER_ASSIGNED, NUMBER_ALLOCATED, NUMBER_AGING,
	NUMBER_RESERVED };

struct row_group {
	uint64_t hash;
	struct blob values[STOCK_NAMES_MAX];
	struct utilization_row row;
};

struct stock_report {
	struct http_call *call;
	struct number_scan scan;
	struct stock_query query;
	bool is_prometheus;
	const char *labels[STOCK_NAMES_MAX]; /* the names as Prometheus spells them */
	/* The hash table. It is at most half full, and its size is a power of two. */
	struct row_group **slots;
	size_t n_slots;
	size_t n_groups;
	uint64_t seed;
	FILE *csv; /* NULL unless the answer is CSV */
	const char *columns[UTILIZATION_COLUMNS + STOCK_NAMES_MAX + 1];
	/* A page in JSON: */
	struct json_text page;
	uint64_t limit;
	uint64_t n_skipped; /* the groups of earlier pages */
	uint64_t n_items;
	struct tn last; /* the number of the last row */
};

/* --- rows */

/* Write a row as CSV, or add it to the page.
 * @return OK; ERR_TOO_LONG if the page is full already; as http_list_poll. */
static enum status
add_row(struct stock_report *report, const struct utilization_row *row, const struct blob *values)
{
	if (report->csv == NULL && report->n_items == report->limit)
		return ERR_TOO_LONG;
	json_t *item = utilization_json(row, json_null());
	json_t *named = report->csv != NULL ? json_incref(item) : json_object();
	for (size_t i = 0; i < report->query.n_names; i++)
		json_object_set_new(named, report->query.names[i].name,
		    values[i].len > 0 ? http_string(values[i].data, values[i].len) :
					json_string(""));
	if (report->csv != NULL) {
		csv_write_object(report->csv, report->columns, item);
	} else {
		json_object_set(item, "values", named);
		json_text_value(&report->page, NULL, json_incref(item));
	}
	json_decref(named);
	json_decref(item);
	report->n_items++;
	report->last = row->prefix;
	return http_list_poll(report->call);
}

static enum status
add_numbers(void *arg, const struct stock_part *part)
{
	struct stock_report *report = arg;
	struct utilization_row row = { .kind = UTILIZATION_NUMBER, .n_ported = part->is_ported };
	struct range rest = part->numbers;
	enum status status = OK;

	memcpy(row.ocn, report->scan.holder, OCN_TEXT);
	utilization_count(&row, part->status, 1);
	for (uint64_t i = 0; i < part->n && status == OK; i++) {
		row.prefix = range_take(&rest, 1).first;
		status = add_row(report, &row, part->values);
	}
	return status;
}

/* --- groups */

static bool
is_group_of(const struct row_group *group, struct tn block, const struct stock_part *part, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (!blob_equal(group->values[i], part->values[i]))
			return false;
	}
	return group->row.prefix.packed == block.packed;
}

static void
grow_table(struct stock_report *report)
{
	const size_t n_slots = report->n_slots == 0 ? FIRST_SLOTS : 2 * report->n_slots;
	struct row_group **slots =
	    (struct row_group **)xcalloc(n_slots, sizeof(struct row_group *));

	for (size_t i = 0; i < report->n_slots; i++) {
		if (report->slots[i] == NULL)
			continue;
		size_t at = report->slots[i]->hash & (n_slots - 1);
		while (slots[at] != NULL)
			at = (at + 1) & (n_slots - 1);
		slots[at] = report->slots[i];
	}
	free((void *)report->slots);
	report->slots = slots;
	report->n_slots = n_slots;
}

/* Check that the report may have one more group. @return false if the call has been refused. */
static bool
admit_group(struct stock_report *report)
{
	const size_t max = report->is_prometheus ? SMALL_GROUPS_MAX : GROUPS_MAX;

	if (report->n_groups == max) {
		reason_set(&report->scan.reason,
		    "the report has more than %zu rows: narrow it by a prefix or a condition", max);
		if (report->csv != NULL)
			return false;
		return http_refuse(
		    report->call, 413, ERROR_CODE_TOO_LARGE, NULL, "%s", report->scan.reason.text);
	}
	return report->n_groups != SMALL_GROUPS_MAX || report->csv != NULL ||
	    http_bulk_claim(report->call);
}

/* Add a part to its group. @return OK, or ERR_REFUSED after admit_group. */
static enum status
add_to_group(void *arg, const struct stock_part *part)
{
	struct stock_report *report = arg;
	const size_t n = report->query.n_names;
	const struct tn block = report->query.fills_blocks ? part->block : (struct tn){ 0 };
	uint64_t hash = report->seed;
	struct row_group *group;

	if (tn_count(block) > 0)
		hash = mix_bytes(hash, (struct blob){ (const uint8_t *)&block, sizeof block });
	for (size_t i = 0; i < n; i++)
		hash = mix_bytes(hash + part->values[i].len, part->values[i]);
	if (2 * report->n_groups >= report->n_slots)
		grow_table(report);
	size_t at = hash & (report->n_slots - 1);
	while ((group = report->slots[at]) != NULL &&
	    (group->hash != hash || !is_group_of(group, block, part, n)))
		at = (at + 1) & (report->n_slots - 1);
	if (group == NULL) {
		if (!admit_group(report))
			return ERR_REFUSED;
		group = report->slots[at] = arena_alloc(&report->call->arena, sizeof *group);
		report->n_groups++;
		group->hash = hash;
		for (size_t i = 0; i < n; i++)
			group->values[i] = arena_copy_blob(&report->call->arena, part->values[i]);
		group->row.kind = tn_count(block) > 0 ? UTILIZATION_BLOCK : UTILIZATION_CARRIER;
		group->row.prefix = block;
		memcpy(group->row.ocn, report->scan.holder, OCN_TEXT);
	}
	utilization_count(&group->row, part->status, part->n);
	group->row.n_ported += part->is_ported;
	return OK;
}

static int
compare_groups(const void *left, const void *right)
{
	const struct row_group *a = *(const struct row_group *const *)left;
	const struct row_group *b = *(const struct row_group *const *)right;
	int order = tn_compare(a->row.prefix, b->row.prefix);

	for (size_t i = 0; i < STOCK_NAMES_MAX && order == 0; i++) {
		const struct blob x = a->values[i];
		const struct blob y = b->values[i];
		if (x.len > 0 && y.len > 0)
			order = memcmp(x.data, y.data, x.len < y.len ? x.len : y.len);
		if (order == 0)
			order = (x.len > y.len) - (x.len < y.len);
	}
	return order;
}

/* Count the stock, and leave the groups in order at the start of report->slots. */
static enum status
find_groups(struct stock_report *report)
{
	enum status status = OK;
	size_t n = 0;

	sec_random(&report->seed, sizeof report->seed);
	report->query.visit = add_to_group;
	/* A total has its row even if it is zero. */
	if (report->query.n_names == 0 && !report->query.fills_blocks)
		status = add_to_group(report, &(struct stock_part){ .status = NUMBER_ASSIGNED });
	if (status == OK)
		status = stock_census_run(&report->scan, &report->query);
	for (size_t i = 0; i < report->n_slots; i++) {
		if (report->slots[i] != NULL)
			report->slots[n++] = report->slots[i];
	}
	if (status == OK && n > 0)
		qsort((void *)report->slots, n, sizeof(struct row_group *), compare_groups);
	return status;
}

/* --- Prometheus */

/* Write name="text", and a comma. The format escapes only backslashes, quotes and line feeds. */
static void
put_label(FILE *out, const char *name, struct blob text)
{
	json_t *utf8 = text.len > 0 ? http_string(text.data, text.len) : json_string("");

	fprintf(out, "%s=\"", name);
	for (const char *c = json_string_value(utf8); *c != '\0'; c++) {
		if (*c == '\\' || *c == '"' || *c == '\n')
			putc('\\', out);
		putc(*c == '\n' ? 'n' : *c, out);
	}
	fputs("\",", out);
	json_decref(utf8);
}

static void
put_samples(FILE *out, const struct stock_report *report, const struct row_group *group)
{
	char block[SUBJECT_TEXT] = "";

	if (group->row.kind == UTILIZATION_BLOCK)
		(void)subject_format(block, (struct subject){ group->row.prefix, true });
	for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
		const uint64_t count = group->row.counts[statuses[i]];
		if (count == UTILIZATION_UNKNOWN || !stock_query_wants(&report->query, statuses[i]))
			continue;
		fputs("e164d_stock_numbers{", out);
		if (report->query.fills_blocks)
			put_label(out, "block", blob_of_text(block));
		for (size_t j = 0; j < report->query.n_names; j++)
			put_label(out, report->labels[j], group->values[j]);
		fprintf(
		    out, "status=\"%s\"} %" PRIu64 "\n", number_status_name(statuses[i]), count);
	}
}

static void
reply_gauges(const struct stock_report *report)
{
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	if (out == NULL)
		check_fail("memory", "gauges", __FILE__, __LINE__);
	fputs("# HELP e164d_stock_numbers A carrier's numbers by status; allocated ones are free.\n"
	      "# TYPE e164d_stock_numbers gauge\n",
	    out);
	for (size_t i = 0; i < report->n_groups; i++)
		put_samples(out, report, report->slots[i]);
	if (fclose(out) != 0)
		check_fail("memory", "gauges", __FILE__, __LINE__);
	http_reply_bytes(report->call, 200, "text/plain; version=0.0.4; charset=utf-8",
	    (struct blob){ (const uint8_t *)text, len });
	free(text);
}

/* --- parameters */

/* Spell a name as a label of Prometheus, which has only letters, digits and underscores. */
static const char *
label_of(struct arena *arena, const char *name)
{
	char *label = arena_copy(arena, name, strlen(name) + 1);

	for (char *c = label; *c != '\0'; c++) {
		if ((*c < 'a' || *c > 'z') && (*c < '0' || *c > '9'))
			*c = '_';
	}
	return label;
}

/* Add a name of the parameter `by` to the query. @return false if the call has been refused. */
static bool
read_name(struct stock_report *report, struct blob word)
{
	struct http_call *call = report->call;
	struct stock_query *query = &report->query;
	struct condition name;

	query->fills_blocks |= blob_is(word, "block");
	query->lists_numbers |= blob_is(word, "number");
	if (blob_is(word, "block") || blob_is(word, "number") || blob_is(word, "carrier"))
		return true;
	if (blob_is(word, "pool"))
		return http_refuse_parameter(call, "by",
		    "a pool has no values, so it stands alone: count by block, or give the pool's "
		    "prefix");
	if (!condition_make(&name, &call->arena, word))
		return http_refuse_parameter(call, "by",
		    "expected pool, block, carrier, number, or the name of a value that is text, "
		    "such as route or the label my-area; not '%.60s'",
		    name.name);
	if (name.kind == CONDITION_HOLDER)
		return true; /* every row names its carrier */
	if (query->n_names == STOCK_NAMES_MAX)
		return http_refuse_parameter(
		    call, "by", "expected at most %d values", STOCK_NAMES_MAX);
	const char *label = label_of(&call->arena, name.name);
	for (size_t i = 0; i < query->n_names; i++) {
		if (strcmp(query->names[i].name, name.name) == 0 ||
		    (report->is_prometheus && strcmp(report->labels[i], label) == 0))
			return http_refuse_parameter(call, "by", "%.60s is named twice",
			    report->is_prometheus ? label : name.name);
	}
	report->labels[query->n_names] = label;
	query->names[query->n_names++] = name;
	return true;
}

/* Read the parameters `format` and `by`. @return false if the call has been refused. */
static bool
read_form(struct stock_report *report)
{
	struct http_call *call = report->call;
	const char *format = http_parameter(call, "format");

	report->is_prometheus = report->query.has_empty_parts = format != NULL;
	if (format != NULL && strcmp(format, "prometheus") != 0)
		return http_refuse_parameter(
		    call, "format", "expected prometheus; for CSV, send Accept: text/csv");
	for (const char *at = http_parameter(call, "by"); at != NULL;) {
		const size_t len = strcspn(at, ",");
		if (!read_name(report, (struct blob){ (const uint8_t *)at, len }))
			return false;
		at = at[len] == ',' ? at + len + 1 : NULL;
	}
	if (report->query.lists_numbers && report->query.fills_blocks)
		return http_refuse_parameter(call, "by", "expected block or number, not both");
	return !(report->query.lists_numbers && report->is_prometheus) ||
	    http_refuse_parameter(call, "by",
		"Prometheus gets no series for each number: count by block or by value");
}

/* Add the parameter `status` to the query. number_scan_init has checked it. */
static void
read_status(struct stock_report *report)
{
	const char *word = http_parameter(report->call, "status");

	report->query.has_status = word != NULL;
	for (size_t i = 0; word != NULL && i < sizeof statuses / sizeof statuses[0]; i++) {
		if (strcmp(word, number_status_name(statuses[i])) == 0)
			report->query.status = statuses[i];
	}
}

/* Read the parameters `limit` and `cursor`. A cursor is the last number of a report by number, and
 * otherwise the count of the rows so far.
 * @return false if the call has been refused. */
static bool
begin_page(struct stock_report *report)
{
	struct http_call *call = report->call;
	const char *cursor = http_parameter(call, "cursor");

	json_text_open(&report->page, NULL, '{');
	json_text_open(&report->page, "items", '[');
	if (!http_parameter_integer(call, "limit", &report->limit, 1, PAGE_ROWS_MAX))
		return false;
	if (cursor == NULL)
		return true;
	const size_t len = strspn(cursor, "0123456789");
	if (len == 0 || len > TN_DIGITS_MAX || cursor[len] != '\0')
		return http_refuse_parameter(
		    call, "cursor", "expected the member 'next' of an earlier page");
	struct tn digits = { 0 };
	for (size_t i = 0; i < len; i++)
		(void)tn_push(&digits, (unsigned)(cursor[i] - '0'));
	if (report->query.lists_numbers)
		report->scan.last.tn = digits;
	else
		report->n_skipped = tn_to_integer(digits);
	return true;
}

/* @return false if the call has been refused. */
static bool
begin_csv(struct stock_report *report)
{
	if ((report->csv = http_list_open(report->call, "text/csv")) == NULL)
		return false;
	for (size_t i = 0; i < UTILIZATION_COLUMNS; i++)
		report->columns[i] = utilization_columns[i];
	for (size_t i = 0; i < report->query.n_names; i++)
		report->columns[UTILIZATION_COLUMNS + i] = report->query.names[i].name;
	csv_write_header(report->csv, report->columns);
	return true;
}

/* @return false if the call has been refused. */
static bool
begin_report(struct stock_report *report, const struct image_version *version)
{
	struct http_call *call = report->call;

	if (!read_form(report) || !number_scan_init(&report->scan, call, version))
		return false;
	read_status(report);
	if (report->scan.holder[0] == '\0' && http_count_carriers(call, report->scan.holder) > 1)
		return http_refuse_parameter(call, "carrier",
		    "the registry has several carriers: name the one whose numbers to count");
	if (report->is_prometheus)
		return true;
	return http_accepts(call, "text/csv") ? begin_csv(report) : begin_page(report);
}

/* --- the report */

static enum status
count_stock(struct stock_report *report)
{
	if (report->scan.holder[0] == '\0')
		return OK; /* the registry has no carrier yet */
	if (report->query.lists_numbers) {
		report->query.visit = add_numbers;
		return stock_census_run(&report->scan, &report->query);
	}
	enum status status = find_groups(report);
	if (report->is_prometheus)
		return status;
	for (uint64_t i = report->n_skipped; i < report->n_groups && status == OK; i++)
		status = add_row(report, &report->slots[i]->row, report->slots[i]->values);
	return status;
}

static void
reply_page(struct stock_report *report, bool has_more)
{
	char cursor[sizeof "18446744073709551615"];

	if (report->query.lists_numbers)
		(void)tn_digits(cursor, report->last);
	else
		snprintf(cursor, sizeof cursor, "%" PRIu64, report->n_skipped + report->n_items);
	json_text_close(&report->page, ']');
	if (has_more)
		json_text_string(&report->page, "next", cursor);
	json_text_close(&report->page, '}');
	http_reply_bytes(report->call, 200, "application/json", json_text_end(&report->page));
}

bool
stock_report_is_wanted(const struct http_call *call)
{
	const char *by = http_parameter(call, "by");

	return http_parameter_at(call, "where", 0) != NULL ||
	    http_parameter(call, "status") != NULL || http_parameter(call, "format") != NULL ||
	    (by != NULL && !http_list_has("pool block carrier", by));
}

void
stock_report_reply(struct http_call *call)
{
	struct stock_report report = {
		.call = call, .page.arena = &call->arena, .limit = PAGE_ROWS_DEFAULT
	};

	report.query.arg = &report;
	if (!begin_report(&report, http_version_acquire(call))) {
		http_version_release(call);
		return;
	}
	const enum status status = count_stock(&report);
	http_version_release(call);
	if (report.csv != NULL)
		http_list_close(call, status, &report.scan.reason);
	else if (status == OK && report.is_prometheus)
		reply_gauges(&report);
	else if (status == OK || status == ERR_TOO_LONG)
		reply_page(&report, status == ERR_TOO_LONG);
	else if (status != ERR_REFUSED)
		http_fail(call, status, &report.scan.reason);
	free((void *)report.slots);
}
