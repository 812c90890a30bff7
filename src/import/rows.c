/*
 * The first pass of an import: reads the file, whatever its format, and refuses
 * what is wrong with a row in itself.
 *
 * A row has the records of one name (csv/row.h). The rows go into the spool, a temporary file. The
 * input is either CSV, or the "raw" records of a zone file (csv/raw.h). A sync imports a complete
 * list that another system maintains, such as a list of ported numbers.
 */
#include "import/import.h"

#include "base/compiler.h"
#include "base/xalloc.h"
#include "import/marks.h"
#include "model/naptr.h"
#include "model/soa.h"
#include "model/zone_prefix.h"
#include "replica/service/service.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

/* Consecutive raw records with one owner are split into rows of about this size. No name can hold
 * that much, so the limit only bounds the memory. */
enum { RAW_ROW_BYTES = REQUEST_BYTES_MAX / 2 };

/* The limits on a carrier's file after its ranges are expanded. They allow about as much as a
 * carrier could upload without ranges. */
enum { CARRIER_ROWS_MAX = 5000000, CARRIER_SPOOL_MAX = 6 * HTTP_BULK_MAX };

/* The limits on the rows that ranges add to the lines of any file. Each takes memory and disk
 * space, although the file may be tiny. */
enum { EXPANDED_ROWS_MAX = 10000000, EXPANDED_BYTES_MAX = 1 << 30 };

#define TOO_MUCH_DATA "the ranges in this file expand to too much data: split it"

/* The spool tag of a placeholder for a refused line. The placeholder has no values, and only serves
 * to detect other lines with the same name. */
enum { ROW_REFUSED = 1 };

/* Warn once if a zone file's SOA record has another contact or other timers than the registry's. */
static void
compare_soa(struct import *import, const struct row_record *record)
{
	struct publish *publish = import->call->serving->publish;
	struct reason differences;
	struct node apex;
	struct blob own;

	if (import->has_soa)
		return; /* a saved zone transfer repeats the SOA record at its end */
	import->has_soa = true;
	const struct image_version *version = publish_acquire_shared(publish);
	if (version == NULL)
		return;
	image_get(version, record->rr.owner, &import->call->arena, &apex);
	const bool differs = rrset_only(apex.rrsets, TYPE_SOA, &own) == OK &&
	    soa_describe_differences(&differences, record->rr.rdata, own);
	publish_release_shared(publish, version);
	if (differs)
		import_warn(import, &(struct row){ .at = record->at }, WARNING_CODE_SOA_KEPT,
		    "the registry keeps its own SOA record, although the file has %s. To use these "
		    "values, see \"Change the SOA record\" in doc/reference/update.md",
		    differences.text);
}

/* Read ahead to the next raw record. The zone's SOA record is skipped, because its timers were
 * chosen for another server. */
static void
read_ahead(struct import *import)
{
	const struct row_record *record = &import->next.record;

	while ((import->next_status =
		       raw_read(&import->next, &import->source, &import->next_reason)) == OK &&
	    record->rr.type == TYPE_SOA && record->rr.owner.len == 0)
		compare_soa(import, record);
}

/* Whether the registry has this record at a name. This is the callback csv_options.is_stored. */
static bool
is_stored(void *arg, struct blob owner, uint16_t type, struct blob rdata)
{
	const struct service *service = arg;
	struct node node = { .rrsets.len = 0 };
	struct arena arena;

	arena_init(&arena);
	const struct image_version *version = publish_acquire_shared(service->serving->publish);
	if (version != NULL && owner_scope(owner) == SCOPE_PUBLIC)
		image_get(version, owner, &arena, &node);
	else if (store_get(engine_store(service->engine), owner, &arena, &node) != OK)
		node.rrsets.len = 0;
	if (version != NULL)
		publish_release_shared(service->serving->publish, version);
	if (type == TYPE_TXT)
		rdata = attribute_normalize(&arena, rdata, name_classify(owner).kind);
	else if (type == TYPE_NAPTR)
		rdata = naptr_normalize(&arena, rdata);
	const bool is_found = rrsets_have(node.rrsets, type, rdata);
	arena_fini(&arena);
	return is_found;
}

/* @return as import_report. */
static json_t *
refuse_file(struct import *import, const struct row_error *error)
{
	json_t *line =
	    import_refuse(import, NULL, error->at, ERROR_CODE_FORMAT, error->reason.text);

	http_advise(line, error->advice);
	import->suits_sheet |= error->advice == ADVICE_ASSIGNMENTS ||
	    (error->advice == ADVICE_OCN && import->has_no_carriers);
	/* One option corrects all such rows, so later errors are only counted. */
	if (error->advice == ADVICE_COUNTRY || error->advice == ADVICE_DATES)
		import_omit_alike(import, line);
	return line;
}

/* Report an error after which the file cannot be read on. It counts as no refused row, because it
 * cannot be skipped. */
static void
stop_reading(struct import *import, const struct row_error *error)
{
	json_t *line = import_report(import, LINE_ERROR, NULL, error->at,
	    error_code_id(ERROR_CODE_FORMAT), "%s", error->reason.text);

	http_advise(line, error->advice);
	import->is_stopped = true;
}

/* Fill import->carrier_codes with the carriers of the registry. */
static void
list_carriers(struct import *import)
{
	struct publish *publish = import->call->serving->publish;
	const struct image_version *version = publish_acquire_shared(publish);
	struct owner at = { .len = 0 };
	struct arena arena;

	import->carrier_codes = carrier_codes_make();
	if (version == NULL)
		return;
	arena_init(&arena);
	for (struct owner last = at;
	    image_next_below(version, blob_of_text("\4_ocn"), owner_blob(&last), &at); last = at) {
		const struct name_class class = name_classify(owner_blob(&at));
		struct blob name = { .len = 0 };
		struct node node;
		if (class.kind != NAME_OCN)
			continue;
		arena_reset(&arena);
		image_get(version, owner_blob(&at), &arena, &node);
		(void)attribute_in(node.rrsets, ATTRIBUTE_NAME, &name);
		carrier_codes_add(&import->carrier_codes, class.ocn, name);
	}
	arena_fini(&arena);
	publish_release_shared(publish, version);
}

/* Report progress while a workbook is read. A stream learns only by writing that its client has
 * left. */
static bool
should_stop(void *import)
{
	import_flush(import, false);
	return !import_is_running(import);
}

/* Open the uploaded file, and read its CSV header or its first raw record.
 * @return false after reporting an error that ends the reading. */
static bool
open_file(struct import *import)
{
	const bool is_by_carrier = import_is_by_carrier(import);
	json_t *worksheets = NULL;
	struct csv_options options = {
		.table = import->options.table,
		.heading_line = import->options.heading_line,
		.dates = import->options.dates,
		.carriers = &import->carrier_codes,
		.holder = is_by_carrier ? import->call->actor.ocn : import->options.ocn,
		.fallback = import->sole_carrier[0] != '\0' ? import->sole_carrier : NULL,
		.column_map = import->options.column_map,
		.is_sheet = import->options.kind == IMPORT_SHEET,
		.is_sync = import_is_sync(import),
		.checks_areas = import->options.ocn != NULL || import->options.kind == IMPORT_SHEET,
		.sets_lengths = !is_by_carrier && import->options.kind != IMPORT_SHEET,
		.rows_max = is_by_carrier ? CARRIER_ROWS_MAX : UINT32_MAX,
		.assigns = import->options.assigns,
		.dial_plan = import->call->dial_plan,
		/* A carrier does not get this callback, which would let it probe for what others
		 * have stored. */
		.is_stored = is_by_carrier ? NULL : is_stored,
		.arg = import->call->service,
	};
	struct row_error error = { .path = NULL };

	if (import_is_sync(import) && options.holder == NULL)
		options.holder = options.fallback;
	options.table.worksheets = &worksheets;
	options.table.watch = (struct workbook_watch){ should_stop, import };
	if (!import->options.is_raw)
		list_carriers(import);
	enum status status = source_adopt(&import->source,
	    fcntl(fileno(import->call->upload), F_DUPFD_CLOEXEC, 0), "", &error.reason);
	if (status == OK && import->options.is_raw)
		read_ahead(import);
	else if (status == OK)
		status = csv_read_header(&import->csv, &import->source, options, &error);
	if (status == OK && import->options.same_if != NULL &&
	    !csv_has_value(&import->csv, import->options.same_if)) {
		error.at = (struct position){ import->csv.table.line.line, 1 };
		reason_set(&error.reason,
		    "there is no column '%.100s' that could show the same subscriber: check the "
		    "label's spelling",
		    import->options.same_if);
		status = ERR_MALFORMED;
	}
	if (status == OK && import->csv.is_table &&
	    (import_kind_is_complete(import->options.kind) ||
		import->options.kind == IMPORT_RELABELING)) {
		error.at = (struct position){ import->csv.table.line.line, 1 };
		reason_set(&error.reason,
		    "'route_prefix' makes this a routing table, which has no holders: it is not "
		    "a sync, a sheet or a relabeling, so use a plain import");
		status = ERR_MALFORMED;
	}
	if (status == OK)
		return true;
	if (import->is_interrupted) /* the file is not at fault */
		return false;
	json_t *advice = json_object_get(refuse_file(import, &error), "advice");
	json_object_set_new(advice, "worksheets", worksheets);
	import->options.keeps_going = false;
	import->is_stopped = status != ERR_BAD_VALUE;
	return !import->is_stopped;
}

/* If a record is the digits= of a number or block, parse it into *out and return true. */
static bool
read_lengths(struct digits_range *out, const struct request_rr *rr)
{
	struct blob value;

	return rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_DIGITS, &value) &&
	    owner_scope(rr->owner) == SCOPE_PUBLIC && tn_count(subject_at(rr->owner).tn) > 0 &&
	    pool_digits_read(out, value);
}

/* Consecutive records with one owner form a row. They must be in one request,
 * because the rules validate a name as a whole. */
static enum status
read_raw_row(struct import *import, struct row *out, struct arena *arena, struct row_error *error)
{
	const struct row_record *next = &import->next.record;
	const size_t start = arena->total;

	if (import->next_status != OK) {
		error->at = next->at;
		error->reason = import->next_reason;
		return import->next_status;
	}
	*out = (struct row){ .name = arena_copy_blob(arena, next->rr.owner), .at = next->at };
	do {
		if (!read_lengths(&out->digits, &next->rr))
			row_add(out, arena, next->rr, next->at);
		read_ahead(import);
	} while (import->next_status == OK && blob_equal(next->rr.owner, out->name) &&
	    arena->total - start < RAW_ROW_BYTES);
	return OK;
}

/* --- checks of a row; each returns false after refusing it */

/* Check that a row's number belongs in the zone. If the zone is that of one country, all numbers
 * must begin with that country's code. */
static bool
check_digits(struct import *import, const struct row *row)
{
	struct reason why UNINITIALIZED;

	if (zone_admits_owner(&import->apex, row->name, &why))
		return true;
	import_refuse(import, row, row->at, ERROR_CODE_OUTSIDE_ZONE, why.text);
	return false;
}

static bool
check_holder(struct import *import, const struct row *row, struct blob ocn)
{
	struct blob other;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (ocn.len > 0 && rr->type == TYPE_TXT &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, &other) && !blob_equal(other, ocn)) {
			struct reason why;
			reason_set(&why,
			    "this name has the holder %.*s already: give it only one ocn=",
			    (int)ocn.len, (const char *)ocn.data);
			import_refuse(import, row, row->records[i].at, ERROR_CODE_FORMAT, why.text);
			return false;
		}
	}
	if (!import_kind_is_complete(import->options.kind) || ocn.len > 0 || row_reserves(row))
		return true;
	import_refuse(import, row, row->at, ERROR_CODE_FORMAT,
	    row->is_delete ? "a sync or sheet has no action 'delete': leave the row out" :
			     "each row of a sync needs a value in 'ocn' or 'reserved'");
	return false;
}

/* Check that a row does not both reserve a number and give it private values. The rules refuse that
 * too, but blame a reservation that does not exist yet. */
static bool
check_unsubscribed(struct import *import, const struct row *row)
{
	if (import->options.is_raw || import->options.forces || import_is_by_carrier(import) ||
	    import->options.kind == IMPORT_SHEET || !row_reserves(row) ||
	    subject_of(row->name).is_block)
		return true;
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass != CLASS_IN || owner_scope(rr->owner) != SCOPE_WHOIS)
			continue;
		import_refuse(import, row, row->records[i].at, ERROR_CODE_RESERVED,
		    "a reserved number has no subscriber or labels: empty this cell or 'reserved'. "
		    "For your own stock, rename 'reserved' to a label such as 'my-reserved'");
		return false;
	}
	return true;
}

/* --- the file */

/* Note the carrier of a row in import->carriers. If the file gives a carrier several names, the
 * first one is kept. */
static void
note_carrier(struct import *import, const struct row *row, struct blob ocn)
{
	const char *key = (const char *)ocn.data;

	if (ocn.len == 0) {
		const struct name_class class = name_classify(row->name);
		if (class.kind == NAME_OCN)
			json_object_set_new(import->carriers, class.ocn, json_true());
		return;
	}
	const json_t *noted = json_object_getn(import->carriers, key, ocn.len);
	json_t *earliest = json_array_get(noted, 2);
	uint64_t since_ms;
	(void)row_since(&since_ms, row);
	if (earliest != NULL && (uint64_t)json_integer_value(earliest) < since_ms)
		since_ms = (uint64_t)json_integer_value(earliest);
	if (noted == NULL || (row->carrier.len > 0 && json_is_null(json_array_get(noted, 0))))
		json_object_setn_new(import->carriers, key, ocn.len,
		    json_pack("[oII]",
			row->carrier.len == 0 ? json_null() :
						http_string(row->carrier.data, row->carrier.len),
			(json_int_t)row->at.line, (json_int_t)since_ms));
	else if (earliest != NULL)
		json_integer_set(earliest, (json_int_t)since_ms);
}

static void
add_row(struct import *import, struct arena *arena, const struct row *row)
{
	const uint64_t key = subject_key_of_owner(row->name);
	struct blob ocn = { .len = 0 };

	if (!row->is_delete)
		(void)row_ocn(row, &ocn);
	if (!check_digits(import, row) || !check_holder(import, row, ocn) ||
	    !check_unsubscribed(import, row))
		return;
	subject_index_add(&import->names, (struct subject_entry){ key, import->rows.len });
	spool_add(&import->rows, arena, row, 0);
	import->has_deletes |= row->is_delete;
	import->has_allocations |= ocn.len > 0 && subject_key_is_block(key);
	import->has_assignments |= ocn.len > 0 && !subject_key_is_block(key);
	if (!import_is_by_carrier(import)) {
		note_carrier(import, row, ocn);
	} else if (import->rows.records_len > CARRIER_SPOOL_MAX) {
		import_refuse(import, row, row->at, ERROR_CODE_TOO_LARGE, TOO_MUCH_DATA);
		import->is_stopped = true;
	}
}

/* Add a number whose line has the same values as the earlier row at the spool offset `original`. */
static void
repeat_row(struct import *import, struct subject number, uint64_t original)
{
	uint8_t name[E164_NAME_MAX];
	const struct row row = { .name = { name, e164_name_write(name, number.tn) },
		.at = { import->csv.table.line.line, 1 } };

	if (!check_digits(import, &row))
		return;
	subject_index_add(
	    &import->names, (struct subject_entry){ subject_key(number), import->rows.len });
	spool_repeat(&import->rows, original, number.tn, row.at.line);
}

static bool
has_whois(const struct row *row)
{
	for (size_t i = 0; i < row->n; i++) {
		if (row->records[i].rr.owner.len != row->name.len)
			return true;
	}
	return false;
}

/* Warn if a line's number was accepted only because it has the right length for its country
 * (spelling.is_unknown). A line with a range gets one warning. */
static void
warn_if_unknown(struct import *import)
{
	struct spelling *number = &import->csv.number;

	if (!number->is_unknown)
		return;
	number->is_unknown = false;
	struct warning warning = { .code = WARNING_CODE_UNKNOWN_NUMBER,
		.subject.tn = number->range.first };
	spelling_describe_unknown(&warning.reason, number->range);
	import_report_warning(
	    import, &(struct row){ .at = { import->csv.table.line.line, 1 } }, &warning);
}

/* Report the other errors of a refused line. If the line has a single number or block, also add a
 * placeholder for it, so that other lines with that name are detected. */
static void
finish_refused_line(struct import *import, struct arena *arena, struct row_error *error)
{
	const struct range range = import->csv.number.range;
	const struct subject subject = { range.first, range.is_block };
	struct owner name;

	while (csv_next_error(&import->csv, error))
		http_advise(import_report(import, LINE_ERROR, NULL, error->at,
				error_code_id(ERROR_CODE_FORMAT), "%s", error->reason.text),
		    error->advice);
	warn_if_unknown(import);
	if (range_size(range) != 1 || import->csv.range_digits > 0 ||
	    !csv_row_name(&name, &import->csv, subject))
		return;
	const struct row row = { .name = owner_blob(&name),
		.at = { import->csv.table.line.line, 1 },
		.spelling = csv_spelling(&import->csv) };
	subject_index_add(&import->names,
	    (struct subject_entry){ subject_key_of_owner(row.name), import->rows.len });
	spool_add(&import->rows, arena, &row, ROW_REFUSED);
	import->has_refused_rows = true;
}

/* Add the next row of a CSV file. Most lines of a port list differ from an
 * earlier one only in their number, so their values are converted once. A
 * carrier's rows all go through add_row, which limits their size. */
static enum status
add_csv_row(struct import *import, struct arena *arena, struct row_error *error)
{
	const uint64_t offset = import->rows.len;
	uint8_t bytes[OFFSET_KEY_MAX] UNINITIALIZED;
	struct writer w = writer_make(bytes, sizeof bytes);
	struct subject subject;
	uint64_t original;

	enum status status = csv_read_subject(&import->csv, &subject, error);
	if (status != OK)
		return status;
	warn_if_unknown(import);
	/* Rows normally keep the number as the file spells it, for error messages. A sync does not,
	 * because a regulator's list is too long for that. */
	const struct blob spelling =
	    import_is_sync(import) ? blob_of_text("") : csv_spelling(&import->csv);
	if (!subject.is_block && !import_is_by_carrier(import) && spelling.len == 0)
		csv_write_key(&w, &import->csv);
	const struct blob key = { bytes, w.bad ? 0 : writer_len(&w) };
	if (offset_cache_get(&import->originals, key, &original)) {
		repeat_row(import, subject, original);
		return OK;
	}
	struct row row;
	status = csv_make_row(&import->csv, &row, subject, arena, error);
	if (status != OK)
		return status;
	const struct row_record *lone =
	    import_is_sync(import) ? marks_find_lone_backup(import, &row) : NULL;
	if (lone != NULL) {
		error->at = lone->at;
		reason_set(&error->reason,
		    "in a sync, a backup route needs a route: fill the cell 'route', or empty "
		    "this one");
		return ERR_MALFORMED;
	}
	row.spelling = spelling;
	add_row(import, arena, &row);
	if (import->rows.len > offset && !has_whois(&row))
		offset_cache_put(&import->originals, key, offset);
	return OK;
}

/* Like add_csv_row, but end the reading if the file's ranges exceed their limits. */
static enum status
add_limited_row(struct import *import, struct arena *arena, struct row_error *error)
{
	const uint64_t offset = import->rows.len;

	const enum status status = add_csv_row(import, arena, error);
	if (status != OK || !import->csv.is_expanded)
		return status;
	import->expanded_len += import->rows.len - offset;
	if (++import->n_expanded > EXPANDED_ROWS_MAX)
		reason_set(&error->reason,
		    "the ranges in this file expand to more than %d numbers and blocks: check "
		    "their "
		    "ends, or import the file in parts",
		    EXPANDED_ROWS_MAX);
	else if (import->expanded_len > EXPANDED_BYTES_MAX)
		reason_set(&error->reason, TOO_MUCH_DATA);
	else
		return OK;
	error->at = (struct position){ import->csv.table.line.line, 1 };
	subject_index_clear(&import->names); /* so that no later step goes through them */
	return ERR_IO;
}

static enum status
add_raw_row(struct import *import, struct arena *arena, struct row_error *error)
{
	struct row row;

	const enum status status = read_raw_row(import, &row, arena, error);
	if (status == OK)
		add_row(import, arena, &row);
	return status;
}

static bool
rows_equal(const struct row *a, const struct row *b)
{
	const struct digits_range lengths[] = { row_lengths(a), row_lengths(b) };
	bool is_equal = a->n == b->n && lengths[0].min == lengths[1].min &&
	    lengths[0].max == lengths[1].max && a->is_delete == b->is_delete &&
	    blob_equal(a->from, b->from) && blob_equal(a->holder_name, b->holder_name);

	for (size_t i = 0; i < a->n && is_equal; i++) {
		const struct request_rr *x = &a->records[i].rr;
		const struct request_rr *y = &b->records[i].rr;
		is_equal = x->type == y->type && x->rclass == y->rclass &&
		    blob_equal(x->owner, y->owner) && blob_equal(x->rdata, y->rdata);
	}
	return is_equal;
}

/* Compare two rows of one name. @return false after refusing the second. */
static bool
check_duplicate(struct import *import, struct arena *arena, uint64_t first_offset, uint64_t offset)
{
	char text[NAME_TEXT_MAX];
	struct reason why;
	struct row first;
	struct row row;

	arena_reset(arena);
	unsigned tags = spool_get(&import->rows, arena, &first, &first_offset);
	tags |= spool_get(&import->rows, arena, &row, &offset);
	if (tags != ROW_REFUSED && rows_equal(&first, &row))
		return true;
	reason_set(&why, "%s %s in line %" PRIu64 ": remove one of the rows, or split its range",
	    owner_describe(text, row.name, &import->apex),
	    tags == ROW_REFUSED ? "is also" : "has different values", first.at.line);
	import_refuse(import, &row, row.at, ERROR_CODE_FORMAT, why.text);
	return false;
}

static bool
is_refused(const struct import *import, struct arena *arena, uint64_t offset)
{
	struct row row;

	arena_reset(arena);
	return spool_get(&import->rows, arena, &row, &offset) == ROW_REFUSED;
}

/* The row of an entry in a file of routing tables. */
struct table_row {
	char ocn[OCN_TEXT];
	uint64_t offset;
};

static struct table_row
table_row_at(const struct import *import, struct arena *arena, uint64_t offset)
{
	struct table_row out = { .offset = offset };
	struct row row;

	arena_reset(arena);
	(void)spool_get(&import->rows, arena, &row, &offset);
	strcpy(out.ocn, name_classify(row.name).ocn);
	return out;
}

static int
compare_table_rows(const void *a, const void *b)
{
	const struct table_row *x = a;
	const struct table_row *y = b;
	const int order = strcmp(x->ocn, y->ocn);

	return order != 0 ? order : (x->offset > y->offset) - (x->offset < y->offset);
}

/* In a file of routing tables, the rows of all carriers for one prefix have the same key in
 * import->names. Sort such rows by carrier, so that duplicates become adjacent. */
static void
sort_tables(struct import *import, struct arena *arena)
{
	struct subject_entry *names = import->names.entries;

	for (size_t i = 0, n; i < import->names.n; i += n) {
		for (n = 1; i + n < import->names.n && names[i + n].key == names[i].key;)
			n++;
		struct table_row *rows = xcalloc(n, sizeof *rows);
		for (size_t k = 0; k < n; k++)
			rows[k] = table_row_at(import, arena, names[i + k].value);
		qsort(rows, n, sizeof *rows, compare_table_rows);
		for (size_t k = 0; k < n; k++)
			names[i + k].value = rows[k].offset;
		free(rows);
	}
}

static bool
have_same_name(const struct import *import, struct arena *arena, struct subject_entry a,
    struct subject_entry b)
{
	if (a.key != b.key || !import->csv.is_table)
		return a.key == b.key;
	const struct table_row x = table_row_at(import, arena, a.value);
	const struct table_row y = table_row_at(import, arena, b.value);
	return strcmp(x.ocn, y.ocn) == 0;
}

/* Reduce equal rows of one name to a single row. If the rows of a name differ, refuse them
 * all, because nobody knows which is right. */
static void
drop_duplicates(struct import *import, struct arena *arena)
{
	struct subject_entry *names = import->names.entries;
	size_t n = 0;

	for (size_t i = 0; i < import->names.n;) {
		const struct subject_entry first = names[i++];
		const struct subject_entry *differing = NULL;
		for (; i < import->names.n && have_same_name(import, arena, first, names[i]); i++) {
			if (!check_duplicate(import, arena, first.value, names[i].value))
				differing = &names[i];
		}
		if (import->has_refused_rows && is_refused(import, arena, first.value))
			continue;
		if (differing != NULL)
			(void)check_duplicate(import, arena, differing->value, first.value);
		else
			names[n++] = first;
	}
	import->names.n = n;
}

static void
check_csv(struct import *import, struct arena *arena)
{
	if (import->csv.is_table)
		sort_tables(import, arena);
	drop_duplicates(import, arena);
	if (import->csv.n_long_ranges > 0)
		import_warn(import, NULL, WARNING_CODE_RANGE_SPLIT,
		    "ranges of more than %d numbers are split into parts: %" PRIu64,
		    RANGE_NUMBERS_MAX, import->csv.n_long_ranges);
	if (import_is_sync(import) && import->csv.table.lacks_line_end &&
	    import_is_running(import)) {
		import_refuse(import, NULL,
		    (struct position){ import->source.line, import->source.column },
		    ERROR_CODE_FORMAT,
		    "the last line has no newline, so the file may be cut off: fetch it again, or "
		    "add the newline");
		import->is_stopped = true;
	}
}

void
import_read(struct import *import)
{
	struct arena arena;

	if (!open_file(import))
		return;
	arena_init(&arena);
	for (unsigned i = 1; import_is_running(import); i++) {
		struct row_error error UNINITIALIZED;
		enum status status;
		arena_reset(&arena);
		error.advice = ADVICE_NONE;
		if (import->options.is_raw)
			status = add_raw_row(import, &arena, &error);
		else
			status = add_limited_row(import, &arena, &error);
		if (status == ERR_NOT_FOUND)
			break;
		if (status == ERR_MALFORMED)
			refuse_file(import, &error);
		else if (status != OK)
			stop_reading(import, &error);
		if (status == ERR_MALFORMED && !import->options.is_raw)
			finish_refused_line(import, &arena, &error);
		if (i % IMPORT_BATCH_ROWS == 0)
			import_flush(import, false);
	}
	offset_cache_clear(&import->originals);
	/* Free the upload's disk space now. A failure is harmless, because closing the file later
	 * frees the space too. */
	(void)!ftruncate(import->source.fd, 0);
	subject_index_sort(&import->names);
	if (import_seal(import, &import->rows) && !import->options.is_raw)
		check_csv(import, &arena);
	import->n_total = import->names.n;
	arena_fini(&arena);
}

bool
import_find_row(
    const struct import *import, struct arena *arena, struct row *out, struct blob owner)
{
	uint64_t offset;

	if (!subject_index_find(&import->names, subject_key_of_owner(owner), &offset))
		return false;
	(void)spool_get(&import->rows, arena, out, &offset);
	return true;
}
