/*
 * Converts the lines of a table into rows. doc/reference/csv.md describes the form.
 *
 * A row has the records of one number or block (row.h), so a line with a range yields many rows.
 * "Lengths" say how many digits numbers have. A sheet is a file that lists everything that one
 * carrier holds. An entry is one carrier's values for a prefix, in its routing table.
 */
#include "csv/csv.h"

#include "base/compiler.h"
#include "base/text.h"
#include "csv/cell.h"
#include "csv/column_map.h"
#include "csv/typed.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/numbering.h"

#include <inttypes.h>
#include <string.h>

/* The most numbers that one line may assign, so that a typing error in the end of a range cannot
 * fill the memory. */
enum { ASSIGNED_RANGE_MAX = 1000000 };

#define BLOCK_ROW_ADVICE "and without subscriber or note; a column such as '#notes' is ignored"

/* A row that is being built. */
struct builder {
	const struct csv_reader *reader;
	struct row *row;
	struct arena *arena;
	struct subject subject;
	/* A made-up cell that holds the OCN, if that does not come from the line's column `ocn`. */
	struct field holder;
	struct value values[FIELDS_MAX];
	const struct field *fields[FIELDS_MAX]; /* the cell that each value comes from */
	size_t n;
	struct owner whois; /* the name for private values, or empty before the first of them */
	bool has_bad_value; /* a change has failed cell_check_change */
};

/* --- a line */

static bool
is_deletion(const struct csv_reader *reader)
{
	return blob_is(cell_text(reader->columns[CSV_ACTION]), "delete");
}

/* Whether the ends of a range are too short to be numbers, so that they look like prefixes. A
 * length that the caller vouches for in plan->lengths is never too short. */
static bool
is_too_short(struct range range, const struct dial_plan *plan)
{
	struct range prefix = range;
	struct digits_range longer;

	prefix.is_block = true;
	return (plan->lengths >> tn_count(range.first) & 1) == 0 && !spelling_fits(range, plan) &&
	    spelling_fits(prefix, plan) && phone_lengths(&longer, range.first);
}

/* Check that a line's number, block or range is acceptable in its columns and in this kind of file.
 * @param has_ends whether the range comes from `block_first` and `block_last`.
 * @return NULL if it is acceptable, or else an error message. *advice may then be set too. */
static const char *
check_numbers(
    const struct csv_reader *reader, struct range range, bool has_ends, enum advice *advice)
{
	const struct csv_options *options = &reader->options;
	const struct dial_plan *plan = &options->dial_plan;

	if (reader->is_table && !range.is_block)
		return "expected a prefix, such as +1201555*";
	if (has_ends && is_too_short(range, plan)) {
		if (!spelling_fits(range, &(struct dial_plan){ .find = NULL }))
			return "the numbers have too few digits, according to libphonenumber: "
			       "check "
			       "their country code, or give their length in the column 'digits'";
		if (!options->sets_lengths)
			return "the numbers have too few digits: check their country code, or give "
			       "their length in the column 'digits'";
	}
	if (has_ends || range.is_block)
		return NULL;
	if (options->checks_areas && (plan->lengths >> tn_count(range.first) & 1) == 0 &&
	    !is_deletion(reader) && spelling_lacks_digit(range.first, plan))
		return "the number has too few digits for its area, according to libphonenumber: "
		       "correct it, or give its length in the column 'digits'";
	if (range.first.packed == range.last.packed)
		return NULL;
	if (!options->assigns) {
		*advice = ADVICE_ASSIGNMENTS;
		return "a range in 'number' is ambiguous, except in a sheet: for an allocation, "
		       "use the columns 'block_first' and 'block_last'";
	}
	if (range_size(range) > ASSIGNED_RANGE_MAX)
		return "a row assigns at most a million numbers: check the ends of the range, or "
		       "split it";
	return NULL;
}

/* Whether a refused text may be a block's prefix without its '*', as regulators publish them: the
 * file names carriers, and the text is at least two digits shorter than the country's longest
 * numbers. With one digit less, a typing error is more likely, and after a dash, a range. */
static bool
lacks_star(struct tn *prefix, const struct csv_reader *reader, struct blob text)
{
	struct spelling read;
	struct digits_range lengths;
	struct reason unused;

	if (reader->columns[CSV_OCN] == NULL ||
	    spelling_read(&read, text, &reader->options.dial_plan.country, &unused) != OK)
		return false;
	*prefix = read.range.first;
	return !read.range.is_block && read.n_suffix == 0 &&
	    prefix->packed == read.range.last.packed && phone_lengths(&lengths, *prefix) &&
	    tn_count(*prefix) + 2 <= lengths.max;
}

/* Refuse the numbers of a line. If they look like an attempt to write a block, the message lists
 * all requirements for a block's row, so that the user can meet them in one try. */
static enum status
refuse_numbers(struct row_error *error, const struct csv_reader *reader, const struct field *field,
    struct blob text, const struct spelling *number, const char *problem)
{
	struct reason row = { "" };
	struct subject block = { .is_block = true };
	char spelled[SUBJECT_TEXT];

	if (text.len == 0)
		return csv_fail(error, reader, field, "%s", problem);
	if (number->block_digits > 0 && !reader->is_table)
		reason_set(&row, ", with %u in a column 'digits', " BLOCK_ROW_ADVICE,
		    number->block_digits);
	else if (text.data[text.len - 1] == '*' && !reader->is_table)
		reason_set(&row,
		    ". A block's row is like +441134960*, with 12 in a column "
		    "'digits', " BLOCK_ROW_ADVICE);
	else if (field == reader->columns[CSV_NUMBER] && !reader->is_table &&
	    lacks_star(&block.tn, reader, text))
		reason_set(&row,
		    ". If it is the prefix of a block, write %s, and put the length of its "
		    "numbers, with the country code, in a column 'digits'",
		    subject_format(spelled, block));
	(void)csv_fail(error, reader, field, "'%.*s': %s%s", cell_quoted_len(text),
	    (const char *)text.data, problem, row.text);
	error->advice = number->advice;
	return ERR_MALFORMED;
}

/* Parse block_first..block_last. A regulator may reissue a block with another length. So with the
 * option sets_lengths, the length need not agree with the registry. The range is still refused if
 * its numbers seem to lack a digit (spelling_lacks_digit). */
static enum status
parse_allocation(
    struct spelling *out, const struct csv_reader *reader, struct blob text, struct reason *why)
{
	const struct digits_range digits = reader->digits;
	struct dial_plan plan = reader->options.dial_plan;
	struct spelling reissued;
	struct reason unused;

	plan.lengths = UINT32_MAX;
	const enum status status = spelling_parse(out, text, &plan, why);
	if (status == OK || !reader->options.sets_lengths)
		return status;
	plan.find = NULL;
	plan.lengths = (2u << digits.max) - (1u << digits.min);
	if (spelling_parse(&reissued, text, &plan, &unused) != OK)
		return status;
	*out = reissued;
	return OK;
}

/* Write FIRST..LAST. */
static struct blob
join_ends(struct writer *w, struct blob first, struct blob last)
{
	write_bytes(w, first.data, first.len);
	write_bytes(w, "..", 2);
	write_bytes(w, last.data, last.len);
	return (struct blob){ w->start, writer_len(w) };
}

/* Read a line's numbers, either from the columns `number` and `number_last` or from `block_first`
 * and `block_last`. Also read its column `digits`. */
static enum status
read_numbers(struct csv_reader *reader, struct row_error *error)
{
	const struct field *field = reader->columns[CSV_NUMBER];
	const struct blob first = cell_text(reader->columns[CSV_BLOCK_FIRST]);
	const struct blob last = cell_text(reader->columns[CSV_BLOCK_LAST]);
	const struct blob range_end = cell_text(reader->columns[CSV_NUMBER_LAST]);
	const bool has_ends = first.len > 0 || last.len > 0 || field == NULL;
	struct digits_range *digits = &reader->digits;
	struct blob text = cell_text(field);
	uint8_t joined[ROW_TEXT_MAX] UNINITIALIZED;
	struct writer w = writer_make(joined, sizeof joined);
	struct reason why UNINITIALIZED;
	struct spelling number;

	if (has_ends) {
		const bool has_number = text.len + range_end.len > 0;
		field = reader->columns[CSV_BLOCK_FIRST];
		text = join_ends(&w, first, last);
		if (has_number || first.len == 0 || last.len == 0 || w.bad)
			return csv_fail(error, reader, field,
			    "expected either 'number', or a number in both 'block_first' and "
			    "'block_last'");
	} else if (range_end.len > 0) {
		text = join_ends(&w, text, range_end);
		if (w.bad)
			return csv_fail(error, reader, field,
			    "'number' and 'number_last' are too long for a range");
	}
	/* A numbering plan may have lengths that libphonenumber does not know. Once a row states
	 * a length, it is also accepted for the numbers further down in the file. */
	struct dial_plan *known = &reader->options.dial_plan;
	if (pool_digits_read(digits, cell_text(reader->columns[CSV_DIGITS])))
		known->lengths |= (2u << digits->max) - (1u << digits->min);
	else
		*digits = (struct digits_range){ 0, 0 };
	const enum status status = has_ends ? parse_allocation(&number, reader, text, &why) :
					      spelling_parse(&number, text, known, &why);
	const char *problem = why.text;
	if (status == OK && !spelling_is_ambiguous(&number, &why))
		problem = check_numbers(reader, number.range, has_ends, &number.advice);
	if (problem != NULL)
		return refuse_numbers(error, reader, field, text, &number, problem);
	const unsigned range_digits = has_ends ? tn_count(number.range.first) : 0;
	if (has_ends && digits->max != 0 &&
	    (range_digits < digits->min || range_digits > digits->max))
		return csv_fail(error, reader, reader->columns[CSV_DIGITS],
		    "digits: 'block_first' and 'block_last' have a different length (%u digits)",
		    range_digits);
	if (!has_ends && number.range.first.packed != number.range.last.packed)
		reader->n_long_ranges += range_size(number.range) > RANGE_NUMBERS_MAX;
	reader->number = number;
	reader->range_digits = range_digits;
	known->lengths |= 1u << range_digits;
	return OK;
}

struct blob
csv_spelling(const struct csv_reader *reader)
{
	const struct range range = reader->number.range;
	struct blob text = cell_text(reader->columns[CSV_NUMBER]);

	if (range.first.packed != range.last.packed ||
	    (!reader->number.is_dialed && text.len <= 1 + tn_count(range.first) + range.is_block))
		text.len = 0;
	return text;
}

static bool
is_reserved(const struct csv_reader *reader)
{
	const struct field *field = reader->columns[CSV_RESERVED];

	return field != NULL && field->text.len > 0 && !blob_is(field->text, "-");
}

/* Check that a line belongs to the sheet's carrier. If that carrier is not known yet, this line
 * sets it. */
static enum status
read_sheet_holder(struct csv_reader *reader, struct row_error *error)
{
	const struct field *field = reader->columns[CSV_OCN];
	const struct blob ocn = cell_text(field);
	struct reason why UNINITIALIZED;

	if (blob_is(ocn, OCN_OTHER))
		return cell_fail(error, reader, field,
		    "a sheet has no rows for ported-out numbers: delete them, or export only your "
		    "carrier, as with 'e164ctl export --ocn'");
	if (reader->holder[0] == '\0' && ocn.len == 0 && reader->options.fallback == NULL) {
		(void)csv_fail(error, reader, NULL, CSV_NO_CARRIER);
		error->advice = ADVICE_OCN;
		return ERR_IO;
	}
	if (reader->holder[0] == '\0')
		ocn_copy(
		    reader->holder, ocn.len > 0 ? ocn : blob_of_text(reader->options.fallback));
	if (ocn.len == 0 || blob_is(ocn, reader->holder))
		return OK;
	reason_set(&why,
	    "this is the sheet of %s, and each carrier has its own: split the file, or do not "
	    "import it as a sheet",
	    reader->holder);
	return cell_fail(error, reader, field, why.text);
}

/* Take the next number or block of the line. @return false if none is left. */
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

/* Whether a line has text only in ignored columns, such as a remark or a line counter. */
static bool
is_remark(const struct csv_reader *reader)
{
	for (size_t i = 0; i < reader->n_fields; i++) {
		if (reader->column_names[i] != NULL && reader->table.line.fields[i].text.len > 0)
			return false;
	}
	return true;
}

/* Give a line as many cells as the headings have. Missing cells are empty, and extra ones must
 * be, unless they are in a worksheet's ignored columns. In a text file, they may show that a stray
 * separator has moved the other cells. */
static enum status
fit_to_headings(struct csv_reader *reader, struct row_error *error)
{
	struct fields_record *line = &reader->table.line;
	const bool is_worksheet = reader->table.source->is_worksheet;

	for (size_t i = reader->n_fields; i < line->n; i++) {
		if (line->fields[i].text.len == 0)
			continue;
		if (is_worksheet && column_map_ignores_others(reader->options.column_map))
			break;
		return csv_fail(error, reader, &line->fields[i],
		    "the line has text in column %zu, but the headings end with column %zu: %s",
		    i + 1, reader->n_fields,
		    is_worksheet ?
			"clear the cell, or give its column a heading that begins with #" :
			"quote a cell that contains the separator");
	}
	for (size_t i = line->n; i < reader->n_fields; i++)
		line->fields[i] = (struct field){ blob_of_text(""), line->fields[i - 1].at };
	line->n = reader->n_fields;
	return OK;
}

/* Check the cells of a line, in the order of the columns. */
static enum status
check_cells(struct csv_reader *reader, bool checks_values, struct row_error *error)
{
	enum status status = OK;

	for (size_t i = 0; i < reader->n_fields && status == OK; i++)
		status = checks_values ? cell_check(reader, i, error) :
					 cell_check_form(reader, i, error);
	if (status == OK && is_reserved(reader) && cell_text(reader->columns[CSV_OCN]).len > 0)
		return csv_fail(error, reader, reader->columns[CSV_RESERVED],
		    "a row has either 'ocn' or 'reserved', not both");
	if (status == OK && reader->options.is_sheet)
		status = read_sheet_holder(reader, error);
	return status;
}

/* Checking a value means converting it, which csv_make_row does anyway. So leave the values of a
 * sheet's line to that function, if it converts them just once, and if the line has no effect
 * before that: it neither names the sheet's carrier for the first time, nor draws a warning. */
static bool
can_defer_check(const struct csv_reader *reader)
{
	const struct range range = reader->number.range;

	return reader->options.is_sheet && reader->holder[0] != '\0' && reader->range_digits == 0 &&
	    range.first.packed == range.last.packed && !reader->number.is_unknown &&
	    !is_deletion(reader);
}

/* Remove the separators that a workbook's format has put into telephone numbers. Otherwise a hyphen
 * could turn one into a range. */
static void
remove_separators(struct csv_reader *reader)
{
	struct fields_record *line = &reader->table.line;

	for (size_t i = 0; i < line->n_notes && i < reader->n_fields; i++) {
		if (line->notes[i].kind == NOTE_SEPARATED && reader->types[i] == CELL_DIGITS)
			line->fields[i].text = line->notes[i].text;
	}
}

/* Refuse a line if a column that is in use cannot take its cell (note.h). */
static enum status
check_notes(const struct csv_reader *reader, struct row_error *error)
{
	const struct fields_record *line = &reader->table.line;
	struct reason why UNINITIALIZED;

	for (size_t i = 0; i < line->n_notes && i < reader->n_fields; i++) {
		const char *name = reader->column_names[i];
		const enum csv_column kind = reader->kinds[i];
		const bool names_row = kind == CSV_NUMBER || kind == CSV_NUMBER_LAST ||
		    kind == CSV_BLOCK_FIRST || kind == CSV_BLOCK_LAST;
		if (name != NULL && name[0] != '\0' &&
		    note_refuses(line->notes[i], names_row, &why))
			return csv_fail(
			    error, reader, &line->fields[i], "%.40s: %s", name, why.text);
	}
	return OK;
}

static enum status
read_line(struct csv_reader *reader, struct row_error *error)
{
	const bool is_sheet = reader->options.is_sheet;

	reader->is_unchecked = false;
	reader->number = (struct spelling){ 0 };
	reader->range_digits = 0;
	reader->n_checked = reader->n_fields; /* gives csv_next_error nothing to check yet */
	enum status status = reader->is_line_unused ? OK : table_read(&reader->table, error);
	reader->is_line_unused = false;
	if (status == OK)
		status = fit_to_headings(reader, error);
	if (status != OK || is_remark(reader))
		return status;
	remove_separators(reader);
	typed_read(reader);
	status = read_numbers(reader, error);
	if (check_notes(reader, error) != OK)
		return ERR_MALFORMED;
	reader->n_checked = 0;
	if (status != OK)
		return status;
	reader->is_unchecked = can_defer_check(reader) && check_cells(reader, false, error) == OK;
	if (!reader->is_unchecked)
		status = check_cells(reader, is_sheet, error);
	if (status == OK)
		reader->rest = reader->number.range;
	return status;
}

/* --- a row */

/* Add a cell's value to the builder. A cell that is empty or "-" removes the stored value. */
static void
take_value(struct builder *builder, const struct field *field, struct value value)
{
	if (field->text.len == 0 || blob_is(field->text, "-"))
		value.json = json_null();
	else if (value_is_string(value.form) && field != builder->reader->hosts)
		value.text = value_copy_text(builder->arena, cell_text(field));
	else
		value.json = cell_value(builder->reader, field, value.form);
	builder->fields[builder->n] = field;
	builder->values[builder->n++] = value;
}

/* Like take_value, for a column of enum csv_column. A cell that is empty or missing is skipped. */
static void
take_column(struct builder *builder, enum csv_column column)
{
	const struct field *field = builder->reader->columns[column];

	if (field != NULL && field->text.len > 0)
		take_value(builder, field, (struct value){ .name = csv_column_names[column] });
}

/* Give the builder an ocn= that does not come from the line's own cell. */
static void
take_holder(struct builder *builder, const char *ocn)
{
	builder->holder = (struct field){ blob_of_text(ocn), builder->row->at };
	take_value(builder, &builder->holder, (struct value){ .name = "ocn" });
}

static void
take_ocn(struct builder *builder)
{
	const struct csv_reader *reader = builder->reader;

	if ((reader->columns[CSV_OCN] == NULL || reader->options.is_sheet) &&
	    reader->holder[0] != '\0' && !is_reserved(reader))
		take_holder(builder, reader->holder);
	else
		take_column(builder, CSV_OCN);
}

/* Return the name for a row's private values. */
static struct owner
private_owner(const struct builder *builder)
{
	if (!builder->reader->is_table)
		return subject_owner(builder->subject, "", "w");
	const struct name_class entry = name_classify(builder->row->name);
	return whois_entry_owner(entry.tn, blob_of_text(entry.ocn));
}

static void
add_change(struct value_sink *sink, struct request_rr rr)
{
	struct builder *builder = sink->arg;
	const bool is_private = sink->value->is_private;
	struct reason why UNINITIALIZED;

	if (builder->reader->is_unchecked &&
	    cell_check_change(&rr, builder->subject, is_private, &why) != OK)
		builder->has_bad_value = true;
	if (is_private && builder->whois.len == 0)
		builder->whois = private_owner(builder);
	rr.owner = is_private ? owner_blob(&builder->whois) : builder->row->name;
	rr.ttl = rr.rclass == CLASS_IN ? ROW_TTL : 0;
	row_add(builder->row, builder->arena, rr,
	    cell_position(builder->reader, builder->fields[sink->value - builder->values]));
}

/* Give a row the changes that set the values of its line. */
static enum status
add_changes(struct builder *builder, struct row_error *error)
{
	const struct csv_reader *reader = builder->reader;
	struct value_sink sink = { .add = add_change, .arg = builder };
	const struct field *ocn = reader->columns[CSV_OCN];
	const struct csv_options *options = &reader->options;

	for (size_t i = 0; builder->subject.is_block && i < reader->n_values; i++) {
		const struct csv_value_column *column = &reader->values[i];
		if (column->field->text.len == 0 || !value_needs_subscriber(column->type))
			continue;
		if (strcmp(column->name, attribute_name(ATTRIBUTE_LOCATION)) == 0)
			return csv_fail(
			    error, reader, column->field, "%s", ATTRIBUTE_LOCATION_ERROR);
		(void)csv_fail(error, reader, column->field,
		    "%s: a block has no subscriber: to assign its numbers, write FIRST..LAST into "
		    "'number', also for a PBX. For a block, empty the cell, or begin the column's "
		    "name with #",
		    column->name);
		error->advice = options->assigns ? ADVICE_NONE : ADVICE_ASSIGNMENTS;
		return ERR_MALFORMED;
	}
	builder->n = 0;
	if (!reader->is_table) /* An entry needs no ocn=, because its name includes the carrier. */
		take_ocn(builder);
	take_column(builder, CSV_RESERVED);
	take_column(builder, CSV_ORIGIN);
	for (size_t i = 0; i < reader->n_values; i++) {
		const struct csv_value_column *column = &reader->values[i];
		const struct value value = { .name = column->name,
			.form = column->type->form,
			.is_private = value_is_private(column->type) };
		if (column->field->text.len > 0 ||
		    (options->is_sheet &&
			value_is_removable(column->type, builder->subject.is_block)))
			take_value(builder, column->field, value);
	}
	/* A row without values is valid in a routing table: its entry has only records that fit
	 * no column. */
	if (builder->n == 0 && reader->is_table)
		return OK;
	if (builder->n == 0 && reader->digits.max == 0 && ocn == NULL && options->fallback != NULL)
		take_holder(builder, options->fallback);
	if (builder->n == 0 && reader->digits.max == 0) {
		if (cell_text(reader->columns[CSV_CARRIER]).len > 0)
			(void)csv_fail(error, reader, ocn,
			    "the row has its carrier's name, but not its code: add that in a "
			    "column "
			    "'ocn'");
		else
			(void)csv_fail(error, reader, ocn,
			    "the row has only a number: add its carrier in a column 'ocn', or a "
			    "value such as 'route'");
		error->advice = ocn == NULL ? ADVICE_OCN : ADVICE_NONE;
		return ERR_MALFORMED;
	}
	const bool is_valid = values_convert(&sink, builder->values, builder->n);
	for (size_t i = 0; i < builder->n; i++)
		json_decref(builder->values[i].json);
	if (is_valid)
		return OK;
	return cell_fail(error, reader, builder->fields[sink.value - builder->values], sink.error);
}

static struct blob
copy_text(struct arena *arena, const struct field *field)
{
	return field == NULL || field->text.len == 0 ? (struct blob){ .len = 0 } :
						       arena_copy_blob(arena, cell_text(field));
}

/* Check the cells `carrier`, `from` and `origin`. Without a cell `ocn` beside them, they may well
 * be an inventory's supplier, the beginning of a range, or a word such as "Native". If the row's
 * holder is not known yet, leave `carrier` to the planner. */
static enum status
check_carriers(struct csv_reader *reader, struct row *row, struct row_error *error)
{
	static const enum csv_column coded[] = { CSV_FROM, CSV_ORIGIN };
	struct carrier_codes *carriers = reader->options.carriers;
	const bool has_own_ocn = cell_text(reader->columns[CSV_OCN]).len > 0;
	struct reason why UNINITIALIZED;
	struct blob ocn;

	/* A list of ports may delete a port that never arrived here, nor did its carrier. */
	const bool needs_known = !has_own_ocn && !row->is_delete;
	for (size_t i = 0; i < sizeof coded / sizeof coded[0] && needs_known; i++) {
		const struct field *field = reader->columns[coded[i]];
		if (ocn_is_valid(cell_text(field)) &&
		    !carrier_codes_knows(carriers, cell_text(field)))
			return cell_fail(error, reader, field,
			    "no carrier has this code: correct it, or put # before the column's "
			    "name if it means something else");
	}
	if (row->carrier.len == 0)
		return OK;
	if (row_ocn(row, &ocn) != NULL) {
		carrier_codes_name_new(carriers, ocn, row->carrier);
	} else if (!is_reserved(reader)) {
		row->holder_name = row->carrier;
		return OK;
	}
	if (has_own_ocn || carrier_codes_check_holder(carriers, row->carrier, ocn, &why))
		return OK;
	return csv_fail(error, reader, reader->columns[CSV_CARRIER], "%s", why.text);
}

enum status
csv_read_subject(struct csv_reader *reader, struct subject *out, struct row_error *error)
{
	enum status status = OK;

	reader->is_expanded = true;
	while (status == OK && !next_subject(reader, out)) {
		reader->is_expanded = false;
		status = read_line(reader, error);
	}
	if (status != OK)
		return status;
	if (++reader->n_rows > reader->options.rows_max) {
		(void)csv_fail(error, reader, NULL,
		    "the file has more than %" PRIu64 " numbers and blocks: import it in parts",
		    reader->options.rows_max);
		return ERR_IO;
	}
	return OK;
}

bool
csv_row_name(struct owner *out, const struct csv_reader *reader, struct subject subject)
{
	const struct field *field = reader->columns[CSV_OCN];

	if (!reader->is_table) {
		*out = subject_owner(subject, "", "");
		return true;
	}
	const struct blob ocn = field != NULL ? cell_text(field) : blob_of_text(reader->holder);
	if (!ocn_is_valid(ocn))
		return false;
	*out = entry_owner(subject.tn, ocn);
	return true;
}

enum status
csv_make_row(struct csv_reader *reader, struct row *out, struct subject subject,
    struct arena *arena, struct row_error *error)
{
	const struct field **columns = reader->columns;
	struct builder builder UNINITIALIZED;
	struct owner name UNINITIALIZED;
	enum status status = OK;

	builder.subject = subject;
	builder.reader = reader;
	builder.row = out;
	builder.arena = arena;
	builder.whois.len = 0;
	builder.has_bad_value = false;
	if (!csv_row_name(&name, reader, subject))
		return csv_fail(
		    error, reader, columns[CSV_OCN], "ocn: name the carrier of this entry");
	*out = (struct row){ .name = arena_copy_blob(arena, owner_blob(&name)),
		.at = cell_position(reader, NULL),
		.is_delete = is_deletion(reader),
		.digits = reader->digits,
		.range_digits = reader->range_digits,
		.from = copy_text(arena, columns[CSV_FROM]),
		.carrier = copy_text(arena, columns[CSV_CARRIER]) };
	const unsigned prefix_digits = tn_count(builder.subject.tn);
	if (out->range_digits > 0 && out->digits.max != 0) {
		/* In an open numbering plan, where callers may append and omit digits, the ends of
		 * the range give the regular length. */
		if (plan_is_open(builder.subject.tn))
			out->digits = (struct digits_range){ out->range_digits, out->range_digits };
		/* A range from 5550 to 5559 becomes the block 555*, but does not include the number
		 * 555. So raise the least length above the length of the prefix. */
		else if (out->digits.min <= prefix_digits)
			out->digits.min =
			    prefix_digits < out->range_digits ? prefix_digits + 1 : prefix_digits;
	}
	if (!out->is_delete)
		status = add_changes(&builder, error);
	else if (cell_text(columns[CSV_OCN]).len > 0)
		row_add_attribute(
		    out, arena, out->name, ROW_TTL, ATTRIBUTE_OCN, cell_text(columns[CSV_OCN]));
	/* The line's first error may be in an earlier cell, and a stored value is no error. */
	if (reader->is_unchecked && (status != OK || builder.has_bad_value) &&
	    check_cells(reader, true, error) != OK)
		status = ERR_MALFORMED;
	if (status == OK)
		status = check_carriers(reader, out, error);
	const struct blob since = cell_text(columns[CSV_SINCE]);
	if (status == OK && since.len > 0) {
		row_add_attribute(out, arena, out->name, ROW_TTL, ATTRIBUTE_SINCE, since);
		out->records[out->n - 1].at = cell_position(reader, columns[CSV_SINCE]);
	}
	if (status != OK) /* Skip the rest of the line, so that a range yields only one error. */
		reader->rest = (struct range){ 0 };
	return status;
}

static void
write_field_key(struct writer *w, const struct csv_reader *reader, const struct field *field)
{
	write_varint(w, field->at.line - reader->table.line.line);
	write_varint(w, field->at.column);
	write_varint(w, field->text.len);
	write_bytes(w, field->text.data, field->text.len);
}

void
csv_write_key(struct writer *w, const struct csv_reader *reader)
{
	for (size_t i = 0; i < reader->n_fields && !reader->is_unchecked; i++) {
		const char *name = reader->column_names[i];
		if (name != NULL && name[0] != '\0' && reader->kinds[i] != CSV_NUMBER)
			write_field_key(w, reader, &reader->table.line.fields[i]);
	}
}
