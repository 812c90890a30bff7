/*
 * Converts the lines of a CSV file into the records of numbers and blocks.
 * csv.h describes the format.
 */
#include "api/csv/csv.h"

#include "dns/name.h"
#include "dns/rdata.h"
#include "model/route_template.h"
#include "model/subject.h"
#include "model/attribute.h"

#include <string.h>

const char *const csv_names[] = {
#define COLUMN(id, name) name,
#include "api/csv/csv.def"
#undef COLUMN
	[CSV_FROM] = "from",
	[CSV_CARRIER] = "carrier",
};

/* A line that is being converted to records. */
struct csv_line {
	const char *path;
	const struct fields_record *record;
	/* NULL if the file has no such column */
	const struct field *columns[CSV_READ_COLUMNS];
	struct row *row;
	struct arena *arena;
	struct tn country;
	struct row_error *error;
	struct subject subject;
};

static enum status
csv_fail(struct row_error *error, const char *path, uint64_t line,
    uint32_t column)
{
	error->path = path;
	error->at = (struct position){ line, column };
	return ERR_MALFORMED;
}

static enum status
line_fail(const struct csv_line *line, const struct field *field)
{
	return csv_fail(line->error, line->path, line->record->line,
	    field->column);
}

static enum csv_column
column_find(struct blob name)
{
	enum csv_column column = 0;

	while (column < CSV_UNKNOWN &&
	    (strlen(csv_names[column]) != name.len ||
		!dns_equal(name.data, csv_names[column], name.len)))
		column++;
	return column;
}

/* Guess the separator: the most frequent one in the first line. */
static enum fields_form
find_form(struct source *source)
{
	static const enum fields_form forms[] = { FIELDS_CSV, FIELDS_SEMICOLONS,
		FIELDS_TABS };
	size_t counts[3] = { 0 };
	size_t best = 0;

	if (source_peek(source) < 0)
		return FIELDS_CSV;
	for (size_t i = source->pos;
	     i < source->len && source->buffer[i] != '\n'; i++) {
		for (size_t k = 0; k < 3; k++)
			counts[k] += source->buffer[i] == forms[k];
	}
	for (size_t k = 1; k < 3; k++)
		best = counts[k] > counts[best] ? k : best;
	return forms[best];
}

static struct blob
trim(struct blob text)
{
	while (text.len > 0 && text.data[0] == ' ') {
		text.data++;
		text.len--;
	}
	while (text.len > 0 && text.data[text.len - 1] == ' ')
		text.len--;
	return text;
}

enum status
csv_read_header(struct csv_header *out, const char *holder,
    struct fields_record *work, struct source *source, struct row_error *error)
{
	bool is_seen[CSV_READ_COLUMNS] = { false };

	/* Excel reads the separator from a line such as "sep=;". Skip it: the
	 * header line reveals the separator as well. */
	if (source_skip(source, "sep=") || source_skip(source, "\"sep=")) {
		int c;
		do {
			c = source_getc(source);
		} while (c >= 0 && c != '\n');
	}
	*out = (struct csv_header){ .form = find_form(source) };
	enum status status = fields_read(work, source, out->form, error);
	if (status == ERR_NOT_FOUND) {
		reason_set(&error->reason,
		    "the file is empty; expected a first line such as "
		    "number,ocn,naptr_sip");
		return csv_fail(error, source->path, 1, 1);
	}
	if (status != OK)
		return status;
	out->n = work->n;
	for (size_t i = 0; i < work->n; i++) {
		const struct field *field = &work->fields[i];
		const struct blob name = trim(field->text);
		enum csv_column column = column_find(name);
		out->column[i] = (uint8_t)column;
		if (column == CSV_UNKNOWN) {
			struct reason before = out->unknown;
			reason_set(&out->unknown, "%.200s%s'%.*s'", before.text,
			    before.text[0] != '\0' ? ", " : "",
			    (int)(name.len > 40 ? 40 : name.len),
			    (const char *)name.data);
		} else if (is_seen[column]) {
			reason_set(&error->reason,
			    "the first line has two columns '%.*s'",
			    (int)name.len, (const char *)name.data);
			return csv_fail(error, source->path, work->line,
			    field->column);
		} else {
			is_seen[column] = true;
		}
	}
	out->holder = is_seen[CSV_OCN] ? NULL : holder;
	if (is_seen[CSV_NUMBER] && (is_seen[CSV_OCN] || holder != NULL))
		return OK;
	reason_set(&error->reason,
	    "the first line has no column '%s'; expected number, ocn, and any "
	    "of naptr_sip, lrn, cnam, otc, assignee, zip, location, from, "
	    "carrier",
	    csv_names[is_seen[CSV_NUMBER] ? CSV_OCN : CSV_NUMBER]);
	return csv_fail(error, source->path, work->line, 1);
}

/* Text of a column; empty if the file does not have it. */
static struct blob
column_text(const struct csv_line *line, enum csv_column column)
{
	const struct field *field = line->columns[column];

	if (field == NULL)
		return (struct blob){ 0 };
	struct blob text = field->text;
	size_t n = 0; /* leading apostrophes; csv_write escapes formulas */
	while (n < text.len && text.data[n] == '\'')
		n++;
	if (n > 0 && n < text.len && csv_is_formula(text.data[n])) {
		text.data++;
		text.len--;
	}
	return text;
}

static enum status
read_number(struct csv_line *line)
{
	const struct field *field = line->columns[CSV_NUMBER];
	const struct blob text = column_text(line, CSV_NUMBER);
	struct subject subject;

	if (subject_parse_national(&subject, (const char *)text.data, text.len,
		line->country, &line->error->reason) != OK) {
		struct reason why = line->error->reason;
		if (text.len > 0 && text.data[0] == '0' &&
		    tn_count(line->country) == 0)
			reason_set(&line->error->reason,
			    "%.300s, or name the country with --country",
			    why.text);
		return line_fail(line, field);
	}
	line->subject = subject;
	const struct owner name = subject_owner(subject, "", "");
	line->row->name = arena_copy_blob(line->arena, owner_blob(&name));
	return OK;
}

/* A number needs an OCN. A block may omit it if it has another value. */
static enum status
check_ocn(const struct csv_line *line)
{
	const struct field *field = line->columns[CSV_OCN];
	bool has_other = false;

	for (unsigned c = CSV_OCN + 1; c < CSV_COLUMNS; c++)
		has_other = has_other ||
		    column_text(line, (enum csv_column)c).len > 0;
	if (ocn_is_valid(field->text) ||
	    (field->text.len == 0 && line->subject.is_block && has_other))
		return OK;
	if (field->text.len > 0)
		reason_set(&line->error->reason,
		    "'%.*s' is not an OCN; expected 1 to 16 characters of "
		    "0-9 and A-Z",
		    (int)(field->text.len > 40 ? 40 : field->text.len),
		    (const char *)field->text.data);
	else
		reason_set(&line->error->reason, "%s",
		    line->subject.is_block ?
			"the block has neither an OCN nor anything else" :
			"the OCN is missing; only a block may have none");
	return line_fail(line, field);
}

/* Check that "attribute=value" fits into a character-string. */
static enum status
check_length(const struct csv_line *line, enum csv_column column,
    const char *attribute)
{
	const size_t len = column_text(line, column).len;
	const size_t max = ROW_TEXT_MAX - 1 - strlen(attribute);

	if (len <= max)
		return OK;
	reason_set(&line->error->reason,
	    "the value of '%s' has %zu bytes; at most %zu are possible",
	    csv_names[column], len, max);
	return line_fail(line, line->columns[column]);
}

/* Add the record of a column, or its removal. */
static enum status
add_value(struct csv_line *line, enum csv_column column)
{
	const struct field *field = line->columns[column];
	const struct blob value = column_text(line, column);
	struct request_rr rr = { .owner = line->row->name };
	uint8_t rdata[ROUTE_RDATA_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);
	struct owner whois;

	if (value.len == 0)
		return OK;
	const bool is_removal = blob_is(field->text, "-");
	if (column == CSV_NAPTR_SIP) {
		const char *error = is_removal ?
		    NULL :
		    route_template_encode(&w, value);
		if (error != NULL) {
			reason_set(&line->error->reason, "naptr_sip: %s",
			    error);
			return line_fail(line, field);
		}
		rr.type = TYPE_NAPTR;
		rr.rclass = is_removal ? CLASS_ANY : CLASS_IN;
	} else {
		const char *name = csv_names[column];
		const size_t len = is_removal ? 0 : 1 + value.len;
		if (check_length(line, column, name) != OK)
			return ERR_MALFORMED;
		write_u8(&w, (uint8_t)(strlen(name) + len));
		write_bytes(&w, name, strlen(name));
		if (!is_removal) {
			write_u8(&w, '=');
			write_bytes(&w, value.data, value.len);
		}
		rr.type = TYPE_TXT;
		rr.rclass = is_removal ? CLASS_NONE : CLASS_IN;
	}
	if (csv_is_whois(column, line->subject.is_block)) {
		whois = subject_owner(line->subject, "", "w");
		rr.owner = owner_blob(&whois);
	}
	rr.ttl = is_removal ? 0 : ROW_TTL;
	rr.rdata = (struct blob){ rdata, writer_len(&w) };
	row_add(line->row, line->arena, rr,
	    (struct position){ line->record->line, field->column });
	return OK;
}

static enum status
read_line(struct csv_line *line)
{
	const struct blob from = column_text(line, CSV_FROM);
	const struct blob carrier = column_text(line, CSV_CARRIER);

	enum status status = read_number(line);
	if (status == OK)
		status = check_ocn(line);
	if (status == OK && from.len > 0 && !ocn_is_valid(from)) {
		reason_set(&line->error->reason,
		    "'%.*s' in the column 'from' is not an OCN",
		    (int)(from.len > 40 ? 40 : from.len),
		    (const char *)from.data);
		return line_fail(line, line->columns[CSV_FROM]);
	}
	if (status == OK)
		status = check_length(line, CSV_CARRIER, "name");
	if (from.len > 0)
		line->row->from = arena_copy_blob(line->arena, from);
	if (carrier.len > 0)
		line->row->carrier = arena_copy_blob(line->arena, carrier);
	for (unsigned c = CSV_OCN; c < CSV_COLUMNS && status == OK; c++)
		status = add_value(line, (enum csv_column)c);
	return status;
}

enum status
csv_read_row(struct row *out, struct arena *arena,
    const struct csv_header *header, struct tn country,
    struct fields_record *work, struct source *source, struct row_error *error)
{
	enum status status = fields_read(work, source, header->form, error);
	if (status != OK)
		return status;
	*out = (struct row){ .n = 0 };
	if (work->n != header->n) {
		reason_set(&error->reason,
		    "the line has %zu fields, the first line %zu", work->n,
		    header->n);
		return csv_fail(error, source->path, work->line,
		    work->fields[work->n - 1].column);
	}
	struct csv_line line = { .path = source->path,
		.record = work,
		.row = out,
		.arena = arena,
		.country = country,
		.error = error };
	for (size_t i = 0; i < work->n; i++)
		if (header->column[i] != CSV_UNKNOWN)
			line.columns[header->column[i]] = &work->fields[i];
	struct field holder = { .column = 1 };
	if (header->holder != NULL) {
		holder.text = blob_of_text(header->holder);
		line.columns[CSV_OCN] = &holder;
	}
	return read_line(&line);
}
