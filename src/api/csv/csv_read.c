/*
 * Converts the lines of a CSV file into rows. doc/csv.md describes the form.
 */
#include "api/csv/csv.h"

#include "api/csv/csv_write.h"
#include "base/compiler.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/attribute.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

/* A mistyped end must not fill the memory. */
enum { ASSIGNED_RANGE_MAX = 1000000 };

static const char *const column_names[CSV_COLUMNS] = { [CSV_NUMBER] = "number",
	[CSV_FIRST] = "first",
	[CSV_LAST] = "last",
	[CSV_ACTION] = "action",
	[CSV_OCN] = "ocn",
	[CSV_CARRIER] = "carrier",
	[CSV_FROM] = "from",
	[CSV_SINCE] = "since",
	[CSV_RESERVED] = "reserved",
	[CSV_DIGITS] = "digits",
	[CSV_ORIGIN] = "origin" };

/* A row that is being built. */
struct builder {
	const struct csv_reader *reader;
	struct row *row;
	struct arena *arena;
	struct subject subject;
	struct value values[FIELDS_MAX];
	const struct field *fields[FIELDS_MAX]; /* of the values */
	size_t n;
};

/* @param field NULL: the line as a whole. */
static struct position
position_of(const struct csv_reader *reader, const struct field *field)
{
	return (struct position){ reader->line.line, field != NULL ? field->column : 1 };
}

static enum status __attribute__((format(printf, 4, 5))) fail(struct row_error *error,
    const struct csv_reader *reader, const struct field *field, const char *format, ...)
{
	va_list args;

	error->path = reader->source->path;
	error->at = position_of(reader, field);
	va_start(args, format);
	reason_vset(&error->reason, format, args);
	va_end(args);
	return ERR_MALFORMED;
}

static enum status
read_fields(struct csv_reader *reader, struct row_error *error)
{
	const enum status status = fields_read(&reader->line, reader->source, reader->form, error);

	reader->n_latin1 += status == OK && reader->line.is_latin1;
	reader->lacks_line_end = reader->source->column > 1;
	return status;
}

/* --- the header */

/* Guess the separator: the most frequent one in the first line. */
static enum fields_form
find_form(struct source *source)
{
	static const enum fields_form forms[] = { FIELDS_CSV, FIELDS_SEMICOLONS, FIELDS_TABS };
	size_t counts[3] = { 0 };
	size_t best = 0;

	if (source_peek(source) < 0)
		return FIELDS_CSV;
	for (size_t i = source->pos; i < source->len && source->buffer[i] != '\n'; i++) {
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

/* Copy the name of a column in lower case. A label gives its value's name. */
static const char *
copy_name(char *out, struct blob text)
{
	for (size_t i = 0; i < text.len; i++)
		out[i] = (char)dns_lower(text.data[i]);
	out[text.len] = '\0';
	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		if (text.len > 0 && strcasecmp(out, t->label) == 0)
			return t->name;
	}
	return out;
}

/* The columns that the registry does not know. One error names them together. */
struct unknown_columns {
	const struct field *first;
	size_t n;
	struct reason names;
};

static void
note_unknown(struct unknown_columns *unknown, const struct field *field, const char *name)
{
	const struct reason before = unknown->names;

	if (unknown->n++ == 0)
		unknown->first = field;
	reason_set(&unknown->names, "%s%s'%.40s'", before.text, unknown->n > 1 ? ", " : "", name);
}

static enum status
fail_unknown(
    struct row_error *error, const struct csv_reader *reader, const struct unknown_columns *unknown)
{
	char known[sizeof error->reason.text] = "";
	struct writer w = writer_make((uint8_t *)known, sizeof known - 1);

	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		write_bytes(&w, ", ", 2);
		write_bytes(&w, column_names[i], strlen(column_names[i]));
	}
	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		write_bytes(&w, ", ", 2);
		write_bytes(&w, t->name, strlen(t->name));
	}
	return fail(error, reader, unknown->first,
	    "unknown column%s %.160s: put # before a name to ignore it, convert a regulator's list "
	    "with e164-plan, or rename to one of %sNAME",
	    unknown->n > 1 ? "s" : "", unknown->names.text, known + 2);
}

static enum status
add_column(struct csv_reader *reader, const struct field *field, const char *name,
    struct unknown_columns *unknown, struct row_error *error)
{
	const struct value_type *type = value_type_find(name);
	bool is_repeated = false;
	size_t column = 0;

	while (column < CSV_COLUMNS && strcmp(column_names[column], name) != 0)
		column++;
	if (column < CSV_COLUMNS) {
		is_repeated = reader->columns[column] != NULL;
		reader->columns[column] = field;
	} else if (type != NULL) {
		for (size_t i = 0; i < reader->n_values; i++)
			is_repeated |= strcmp(reader->values[i].name, name) == 0;
		reader->has_lrn |= strcmp(name, "lrn") == 0;
		reader->values[reader->n_values++] = (struct csv_value_column){ name, type, field };
	} else if (name[0] == '\0') {
		reader->is_unnamed[field - reader->line.fields] = true;
	} else if (name[0] != '#') {
		note_unknown(unknown, field, name);
	}
	if (is_repeated)
		return fail(error, reader, field, "the first line has two columns '%.40s'", name);
	return OK;
}

enum status
csv_read_header(struct csv_reader *out, struct source *source, struct csv_options options,
    struct row_error *error)
{
	const struct field **columns = out->columns;
	char *name = out->names;
	struct unknown_columns unknown = { 0 };

	/* Excel reads the separator from a line such as "sep=;". Skip it: the
	 * header line reveals the separator as well. */
	if (source_skip(source, "sep=") || source_skip(source, "\"sep=")) {
		int c;
		do {
			c = source_getc(source);
		} while (c >= 0 && c != '\n');
	}
	memset(out, 0, sizeof *out);
	out->options = options;
	out->source = source;
	out->form = find_form(source);
	out->line.line = 1;
	enum status status = read_fields(out, error);
	if (status == ERR_NOT_FOUND)
		return fail(error, out, NULL,
		    "the file is empty; expected a first line such as number,ocn,route");
	out->n_fields = out->line.n;
	for (size_t i = 0; i < out->n_fields && status == OK; i++) {
		const struct field *field = &out->line.fields[i];
		status =
		    add_column(out, field, copy_name(name, trim(field->text)), &unknown, error);
		name += field->text.len + 1;
	}
	if (unknown.n > 0)
		return fail_unknown(error, out, &unknown);
	if (status == OK &&
	    ((columns[CSV_FIRST] == NULL) != (columns[CSV_LAST] == NULL) ||
		(columns[CSV_FIRST] == NULL && columns[CSV_NUMBER] == NULL)))
		return fail(error, out, NULL,
		    "the first line needs the column 'number', or both 'first' and 'last'");
	return status;
}

/* --- a line */

/* The unescaped text of a field; empty if the file has no such column. */
static struct blob
text_of(const struct field *field)
{
	if (field == NULL || field->text.len == 0)
		return blob_of_text("");
	if (field->text.data[0] == '\'' && csv_needs_apostrophe(field->text))
		return (struct blob){ field->text.data + 1, field->text.len - 1 };
	return field->text;
}

static bool
action_is_valid(struct blob text)
{
	return blob_is(text, "set") || blob_is(text, "delete");
}

static bool
carrier_is_valid(struct blob text)
{
	return text.len <= ROW_TEXT_MAX - strlen("name=");
}

/* Check the columns that the importer reads itself. */
static enum status
check_columns(const struct csv_reader *reader, struct row_error *error)
{
	static const char not_ocn[] = "is not an OCN; expected 1 to 16 characters of 0-9 and A-Z";
	static const struct {
		enum csv_column column;
		bool (*is_valid)(struct blob text);
		const char *error;
	} checks[] = {
		{ CSV_ACTION, action_is_valid, "is neither set nor delete" },
		{ CSV_OCN, ocn_is_valid, not_ocn },
		{ CSV_FROM, ocn_is_valid, not_ocn },
		{ CSV_SINCE, date_is_valid, "is not a date such as 2026-01-31" },
		{ CSV_CARRIER, carrier_is_valid, "is too long" },
	};

	for (size_t i = 0; i < sizeof checks / sizeof checks[0]; i++) {
		const struct field *field = reader->columns[checks[i].column];
		if (field == NULL || field->text.len == 0 || checks[i].is_valid(text_of(field)))
			continue;
		return fail(error, reader, field, "%s: '%.*s' %s", column_names[checks[i].column],
		    (int)(field->text.len > 40 ? 40 : field->text.len),
		    (const char *)field->text.data, checks[i].error);
	}
	const struct field *reserved = reader->columns[CSV_RESERVED];
	if (text_of(reserved).len > 0 && !blob_is(reserved->text, "-") &&
	    text_of(reader->columns[CSV_OCN]).len > 0)
		return fail(
		    error, reader, reserved, "a row has either 'ocn' or 'reserved', not both");
	return OK;
}

/* Read the column `digits`. */
static enum status
read_digits(struct csv_reader *reader, struct row_error *error)
{
	const struct field *field = reader->columns[CSV_DIGITS];
	const unsigned n = reader->range_digits;

	reader->digits = (struct digits_range){ 0, 0 };
	if (field == NULL || field->text.len == 0)
		return OK;
	if (!pool_digits_read(&reader->digits, text_of(field)))
		return fail(error, reader, field,
		    "digits: expected a length with the country code, such as 11 or 10-13");
	if (n > 0 && (n < reader->digits.min || n > reader->digits.max))
		return fail(
		    error, reader, field, "digits: 'first' and 'last' have another length, %u", n);
	return OK;
}

/* Whether a range has the length of a prefix, and nobody vouches for it. */
static bool
is_too_short(struct range range, const struct dial_plan *plan)
{
	struct range prefix = range;
	struct digits_range longer;

	prefix.is_block = true;
	return (plan->lengths >> tn_count(range.first) & 1) == 0 && !spelling_fits(range, plan) &&
	    spelling_fits(prefix, plan) && phone_lengths(&longer, range.first);
}

/*
 * Whether a number was read with a country code that it probably lacks. Without a trunk prefix
 * or a known country, nothing else tells (201) 555-0123 from the Egyptian +20 15 550123.
 */
static bool
looks_national(struct range range, struct blob text, const struct dial_plan *plan)
{
	enum { NATIONAL_DIGITS_MAX = 10 };
	char nanp[TN_DIGITS_MAX + 2] = "1";
	char *digits = nanp + 1;

	if (range.is_block || tn_digits(digits, range.first) > NATIONAL_DIGITS_MAX ||
	    text.data[0] == '0' || memchr(text.data, '+', text.len) != NULL)
		return false;
	if (plan->country.code[0] != '\0' || plan->home(plan->arg).code[0] != '\0')
		return false;
	return !phone_is_valid(digits) || phone_is_valid(nanp);
}

/* Read the column `number`, or else `first` and `last`. */
static enum status
read_range(struct csv_reader *reader, struct row_error *error)
{
	const struct field *field = reader->columns[CSV_NUMBER];
	const struct blob first = text_of(reader->columns[CSV_FIRST]);
	const struct blob last = text_of(reader->columns[CSV_LAST]);
	struct blob text = text_of(field);
	uint8_t joined[ROW_TEXT_MAX] UNINITIALIZED;
	struct writer w = writer_make(joined, sizeof joined);
	struct digits_range stated;
	struct reason why UNINITIALIZED;
	struct range range;

	if (first.len > 0 || last.len > 0) {
		field = reader->columns[CSV_FIRST];
		write_bytes(&w, first.data, first.len);
		write_bytes(&w, "..", 2);
		write_bytes(&w, last.data, last.len);
		if (text.len > 0 || first.len == 0 || last.len == 0 || w.bad)
			return fail(error, reader, field,
			    "expected either 'number', or a number in both 'first' and 'last'");
		text = (struct blob){ joined, writer_len(&w) };
	}
	/* A plan may have lengths that the library does not know. They then
	 * also hold for the numbers further down in the file. */
	struct dial_plan *known = &reader->options.dial_plan;
	if (pool_digits_read(&stated, text_of(reader->columns[CSV_DIGITS])))
		known->lengths |= (2u << stated.max) - (1u << stated.min);
	struct dial_plan plan = *known;
	if (first.len > 0)
		plan.lengths = UINT32_MAX;
	if (spelling_parse(&range, text, &plan, &why) != OK)
		return fail(error, reader, field, "%s", why.text);
	if (reader->options.may_be_national && looks_national(range, text, &plan))
		return fail(error, reader, field,
		    "it looks like a national number: write + and the country code, or name the "
		    "country");
	if (reader->options.may_be_national && !range.is_block &&
	    (plan.lengths >> tn_count(range.first) & 1) == 0 &&
	    !blob_is(text_of(reader->columns[CSV_ACTION]), "delete") &&
	    spelling_lacks_digit(range.first, &plan))
		return fail(error, reader, field,
		    "the number has too few digits for its area: correct it, or give its length in "
		    "the column 'digits'");
	if (first.len > 0 && is_too_short(range, known))
		return fail(error, reader, field,
		    "the numbers have too few digits: check their country code, or give their "
		    "length in the column 'digits'");
	uint64_t n_assigned = 1;
	if (first.len == 0 && tn_compare(range.first, range.last) != 0)
		n_assigned = range_size(range);
	if (n_assigned > 1 && !reader->options.assigns)
		return fail(error, reader, field,
		    "a range in 'number' is ambiguous: use the columns 'first' and 'last' for an "
		    "allocation, or --assignments for numbers in use");
	if (n_assigned > ASSIGNED_RANGE_MAX)
		return fail(error, reader, field,
		    "a row assigns at most a million numbers: check the ends of the range, or "
		    "split it");
	reader->n_long_ranges += n_assigned > RANGE_NUMBERS_MAX;
	reader->range_digits = first.len > 0 ? tn_count(range.first) : 0;
	known->lengths |= 1u << reader->range_digits;
	const enum status status = read_digits(reader, error);
	if (status == OK)
		reader->rest = range;
	return status;
}

/* Take the next number or block of the line. @return false: there is none. */
static bool
next_subject(struct csv_reader *reader, struct subject *out)
{
	if (reader->range_digits > 0) {
		const bool is_found = range_next(&reader->rest, out);
		out->is_block = true;
		return is_found;
	}
	if (reader->rest.first.packed == reader->rest.last.packed) {
		*out = (struct subject){ reader->rest.first, reader->rest.is_block };
		reader->rest = (struct range){ 0 };
		return tn_count(out->tn) > 0;
	}
	*out = (struct subject){ range_take(&reader->rest, 1).first, false };
	return true;
}

enum status
csv_read_cells(struct csv_reader *reader, struct row_error *error)
{
	const struct fields_record *line = &reader->line;

	enum status status = read_fields(reader, error);
	if (status != OK)
		return status;
	if (line->n != reader->n_fields)
		return fail(error, reader, &line->fields[line->n - 1],
		    "the line has %zu fields, the first line %zu", line->n, reader->n_fields);
	for (size_t i = 0; i < line->n; i++) {
		if (reader->is_unnamed[i] && trim(line->fields[i].text).len > 0)
			return fail(error, reader, &line->fields[i],
			    "column %zu has no name in the first line: name it, or write # there "
			    "to ignore it",
			    i + 1);
	}
	return OK;
}

static enum status
read_line(struct csv_reader *reader, struct row_error *error)
{
	enum status status = csv_read_cells(reader, error);

	if (status == OK)
		status = check_columns(reader, error);
	return status == OK ? read_range(reader, error) : status;
}

/* --- a row */

/* Note the value of a field, unless it is empty. */
static void
take_value(struct builder *builder, const struct field *field, struct value value)
{
	if (field == NULL || field->text.len == 0)
		return;
	const struct blob text = text_of(field);
	if (blob_is(field->text, "-"))
		value.json = json_null();
	else
		value.json = value_from_text(value.form, text);
	builder->fields[builder->n] = field;
	builder->values[builder->n++] = value;
}

static void
add_change(struct value_sink *sink, struct request_rr rr)
{
	struct builder *builder = sink->arg;
	struct owner whois UNINITIALIZED;

	rr.owner = builder->row->name;
	if (sink->value->is_private) {
		whois = subject_owner(builder->subject, "", "w");
		rr.owner = owner_blob(&whois);
	}
	rr.ttl = rr.rclass == CLASS_IN ? ROW_TTL : 0;
	row_add(builder->row, builder->arena, rr,
	    position_of(builder->reader, builder->fields[sink->value - builder->values]));
}

/* Give a row the changes that set the values of its line. */
static enum status
add_changes(struct builder *builder, struct row_error *error)
{
	const struct csv_reader *reader = builder->reader;
	struct value_sink sink = { .add = add_change, .arg = builder };
	const struct field *ocn = reader->columns[CSV_OCN];
	struct field holder;

	if (ocn == NULL && reader->options.holder != NULL) {
		holder = (struct field){ blob_of_text(reader->options.holder), 1 };
		ocn = &holder;
	}
	for (size_t i = 0; builder->subject.is_block && i < reader->n_values; i++) {
		const struct csv_value_column *column = &reader->values[i];
		if (column->field->text.len > 0 && value_is_private(column->type, true))
			return fail(error, reader, column->field,
			    "%s: a block has no subscriber: assign its numbers, with --assignments",
			    column->name);
	}
	builder->n = 0;
	take_value(builder, ocn, (struct value){ .name = "ocn" });
	if (builder->n > 0) /* lists also date the rows that have no holder */
		take_value(builder, reader->columns[CSV_SINCE], (struct value){ .name = "since" });
	take_value(builder, reader->columns[CSV_RESERVED], (struct value){ .name = "reserved" });
	take_value(builder, reader->columns[CSV_ORIGIN], (struct value){ .name = "origin" });
	for (size_t i = 0; i < reader->n_values; i++) {
		const struct csv_value_column *column = &reader->values[i];
		take_value(builder, column->field,
		    (struct value){ .name = column->name,
			.form = column->type->form,
			.is_private = value_is_private(column->type, builder->subject.is_block) });
	}
	if (builder->n == 0 && reader->digits.max == 0)
		return fail(error, reader, ocn, "the row has neither an OCN nor any other value");
	const bool is_valid = values_convert(&sink, builder->values, builder->n);
	for (size_t i = 0; i < builder->n; i++)
		json_decref(builder->values[i].json);
	if (is_valid)
		return OK;
	return fail(error, reader, builder->fields[sink.value - builder->values], "%.40s: %s",
	    sink.value->name, sink.error);
}

static struct blob
copy_text(struct arena *arena, const struct field *field)
{
	return field == NULL || field->text.len == 0 ? (struct blob){ .len = 0 } :
						       arena_copy_blob(arena, text_of(field));
}

enum status
csv_read_subject(struct csv_reader *reader, struct subject *out, struct row_error *error)
{
	enum status status = OK;

	while (status == OK && !next_subject(reader, out))
		status = read_line(reader, error);
	if (status != OK)
		return status;
	if (++reader->n_rows > reader->options.rows_max) {
		(void)fail(error, reader, NULL,
		    "the file has more than %" PRIu64 " numbers and blocks: import it in parts",
		    reader->options.rows_max);
		return ERR_IO;
	}
	return OK;
}

enum status
csv_make_row(struct csv_reader *reader, struct row *out, struct subject subject,
    struct arena *arena, struct row_error *error)
{
	const struct field **columns = reader->columns;
	struct builder builder UNINITIALIZED;
	enum status status = OK;

	builder.subject = subject;
	builder.reader = reader;
	builder.row = out;
	builder.arena = arena;
	const struct owner name = subject_owner(builder.subject, "", "");
	*out = (struct row){ .name = arena_copy_blob(arena, owner_blob(&name)),
		.at = position_of(reader, NULL),
		.is_delete = blob_is(text_of(columns[CSV_ACTION]), "delete"),
		.digits = reader->digits,
		.range_digits = reader->range_digits,
		.from = copy_text(arena, columns[CSV_FROM]),
		.carrier = copy_text(arena, columns[CSV_CARRIER]) };
	/* a range that has N0 to N9 does not have N */
	const unsigned n = tn_count(builder.subject.tn);
	if (out->range_digits > 0 && out->digits.max != 0 && out->digits.min <= n)
		out->digits.min = n < out->range_digits ? n + 1 : n;
	if (!out->is_delete)
		status = add_changes(&builder, error);
	else if (text_of(columns[CSV_OCN]).len > 0)
		row_add_attribute(
		    out, arena, out->name, ROW_TTL, ATTRIBUTE_OCN, text_of(columns[CSV_OCN]));
	if (status != OK) /* one error for the whole range */
		reader->rest = (struct range){ 0 };
	return status;
}

static void
write_field_key(struct writer *w, const struct field *field)
{
	write_varint(w, field->column);
	write_varint(w, field->text.len);
	write_bytes(w, field->text.data, field->text.len);
}

void
csv_write_key(struct writer *w, const struct csv_reader *reader)
{
	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (i != CSV_NUMBER && reader->columns[i] != NULL)
			write_field_key(w, reader->columns[i]);
	}
	for (size_t i = 0; i < reader->n_values; i++)
		write_field_key(w, reader->values[i].field);
}

void
csv_get_cells(const struct csv_reader *reader, struct csv_cells *out)
{
	out->line = reader->line.line;
	out->n = 0;
	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (reader->columns[i] != NULL) {
			out->names[out->n] = column_names[i];
			out->texts[out->n++] = text_of(reader->columns[i]);
		}
	}
	for (size_t i = 0; i < reader->n_values; i++) {
		out->names[out->n] = reader->values[i].name;
		out->texts[out->n++] = text_of(reader->values[i].field);
	}
}
