/* Checks the cells of a line one by one, so that a single run finds all its errors. */
#include "csv/cell.h"

#include "base/text.h"
#include "csv/csv_write.h"
#include "csv/heading.h"
#include "dns/rdata.h"
#include "model/naptr.h"

#include <string.h>

enum {
	QUOTED_MAX = 60, /* bytes */
	ANSWER_MAX = 16, /* bytes of a word such as "yes" */
};

int
cell_quoted_len(struct blob text)
{
	size_t len = 0;

	while (len < text.len && !cell_is_control(text.data[len]) &&
	    (len < QUOTED_MAX || (text.data[len] & 0xc0) == 0x80))
		len++;
	return (int)len;
}

struct position
cell_position(const struct csv_reader *reader, const struct field *field)
{
	return field != NULL ? field->at : (struct position){ reader->table.line.line, 1 };
}

enum status
csv_fail(struct row_error *error, const struct csv_reader *reader, const struct field *field,
    const char *format, ...)
{
	va_list args;

	error->path = reader->table.source->path;
	error->at = cell_position(reader, field);
	error->advice = ADVICE_NONE;
	va_start(args, format);
	reason_vset(&error->reason, format, args);
	va_end(args);
	return ERR_MALFORMED;
}

/* Set an error that quotes a cell.
 * @param name the column's name, or "" if `why` includes it already. */
static enum status
fail_quoted(struct row_error *error, const struct csv_reader *reader, const struct field *field,
    const char *name, const char *why)
{
	const size_t len = (size_t)cell_quoted_len(field->text);

	return csv_fail(error, reader, field, "'%.*s%s': %.40s%s%s", (int)len,
	    (const char *)field->text.data, len < field->text.len ? "..." : "", name,
	    name[0] != '\0' ? ": " : "", why);
}

enum status
cell_fail(struct row_error *error, const struct csv_reader *reader, const struct field *field,
    const char *why)
{
	return fail_quoted(
	    error, reader, field, reader->column_names[field - reader->table.line.fields], why);
}

struct blob
cell_text(const struct field *field)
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

static bool
digits_are_valid(struct blob text)
{
	struct digits_range digits;

	return pool_digits_read(&digits, text);
}

struct value_check {
	const struct csv_reader *reader;
	struct subject subject;
	struct reason error; /* "" while there is no error */
};

/* Whether the registry already has a cell's record at the row's name. For a block, the record
 * may also be in the carrier's routing table entry for that prefix. */
static bool
is_stored(const struct value_check *check, bool is_private, const struct request_rr *rr)
{
	const struct csv_reader *reader = check->reader;
	const struct csv_options *options = &reader->options;
	struct blob ocn = cell_text(reader->columns[CSV_OCN]);

	if (options->is_stored == NULL || tn_count(check->subject.tn) == 0)
		return false;
	struct owner owner = subject_owner(check->subject, "", "");
	if (is_private)
		owner = owner_join(whois_subtree, owner_blob(&owner));
	if (options->is_stored(options->arg, owner_blob(&owner), rr->type, rr->rdata))
		return true;
	if (ocn.len == 0)
		ocn = blob_of_text(reader->holder);
	if (ocn.len == 0 && options->fallback != NULL)
		ocn = blob_of_text(options->fallback);
	if (!check->subject.is_block || !ocn_is_valid(ocn))
		return false;
	owner = entry_owner(check->subject.tn, ocn);
	return options->is_stored(options->arg, owner_blob(&owner), rr->type, rr->rdata);
}

/* Return the first number or block of a line. If the line is a range, its cells are checked here
 * only against this one. The registry's rules check them for the others later. */
static struct subject
first_subject(const struct csv_reader *reader)
{
	struct range range = reader->number.range;
	struct subject first = { range.first, range.is_block };

	if (reader->range_digits > 0) {
		(void)range_next(&range, &first);
		first.is_block = true;
	}
	return first;
}

/* Whether a text says why numbers are reserved, and not just whether. A tick, Y or N is one
 * character, and a count or a date has no letter. */
static bool
is_reason(struct blob text)
{
	static const char *const answers[] = { "yes", "no", "true", "false", "on", "off", "none",
		"null", "n/a", "not reserved", "unreserved", "free", "available", "ja", "nein",
		"nee", "nej", "nei", "wahr", "falsch", "waar", "onwaar", "oui", "non", "vrai",
		"faux", "si", "sim", "nao", "verdadero", "verdadeiro", "vero", "falso", "tak",
		"nie", "ano", "ne", "da", "\u0434\u0430", "\u043d\u0435\u0442" };
	size_t n_characters = 0;
	bool has_letter = false;

	/* Outside ASCII, each character counts as a letter. */
	for (size_t i = 0; i < text.len; i++) {
		const uint8_t c = dns_lower(text.data[i]);
		has_letter |= (c >= 'a' && c <= 'z') || c >= 0x80;
		n_characters += (c & 0xc0) != 0x80;
	}
	for (size_t i = 0; i < sizeof answers / sizeof answers[0] && text.len <= ANSWER_MAX; i++) {
		if (heading_equals(text, blob_of_text(answers[i])))
			return false;
	}
	return has_letter && n_characters > 1;
}

/* Whether a file is one carrier's inventory, in which "Reserved" may well name a customer. A
 * numbering plan and an export have the column `ocn`, and a list of reservations has no values. */
static bool
is_inventory(const struct csv_reader *reader)
{
	return !csv_has_column(reader, CSV_OCN) && reader->n_values > 0 && !reader->options.is_sync;
}

/* Check a cell of the column `reserved`. A stored reason passes, so that an export loads. */
static enum status
check_reserved(const struct csv_reader *reader, const struct field *field, struct row_error *error)
{
	const struct value_check check = { .reader = reader, .subject = first_subject(reader) };
	const struct blob text = cell_text(field);
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];

	if (blob_is(field->text, "-") || text.len > ROW_TEXT_MAX - strlen("reserved=") ||
	    (is_reason(text) && !is_inventory(reader)))
		return OK;
	const struct request_rr rr = { .type = TYPE_TXT,
		.rdata = { rdata, attribute_write(rdata, ATTRIBUTE_RESERVED, text) } };
	if (is_stored(&check, false, &rr))
		return OK;
	if (is_reason(text))
		return cell_fail(error, reader, field,
		    "anybody could read this text: for your own stock, rename the column to a "
		    "label such as 'my-reserved'. To bar all carriers from the number for a public "
		    "reason, use a file with only 'number' and 'reserved'");
	return cell_fail(error, reader, field,
	    "expected the public reason why no carrier may have the number, such as 'emergency "
	    "services', and not yes or no: for your own stock, use a label such as 'my-reserved'");
}

enum status
cell_check_form(const struct csv_reader *reader, size_t i, struct row_error *error)
{
	static const struct form_check {
		bool (*is_valid)(struct blob text);
		const char *error;
	} checks[CSV_COLUMNS + 1] = {
		[CSV_ACTION] = { action_is_valid, "expected set or delete" },
		[CSV_CARRIER] = { carrier_is_valid, "the name is too long" },
		[CSV_DIGITS] = { digits_are_valid,
		    "expected a length with the country code, such as 11 or 9-12" },
	};
	const struct field *field = &reader->table.line.fields[i];
	const char *name = reader->column_names[i];

	if (name == NULL || field->text.len == 0)
		return OK;
	if (name[0] == '\0')
		return csv_fail(error, reader, field,
		    "column %zu has no heading: name it, or write # there to ignore "
		    "it",
		    i + 1);
	for (size_t k = 0; reader->table.line.has_control && k < field->text.len; k++) {
		const uint8_t c = field->text.data[k];
		if (cell_is_control(c) && i != reader->table.verbatim)
			return cell_fail(
			    error, reader, field, "the cell has a control character: remove it");
	}
	const struct cell_problem *problem = &reader->problems[reader->kinds[i]];
	if (problem->reason.text[0] != '\0') {
		(void)cell_fail(error, reader, field, problem->reason.text);
		error->advice = problem->advice;
		return ERR_MALFORMED;
	}
	if (reader->kinds[i] == CSV_RESERVED)
		return check_reserved(reader, field, error);
	const struct form_check *check = &checks[reader->kinds[i]];
	if (check->is_valid != NULL && !check->is_valid(cell_text(field)))
		return cell_fail(error, reader, field, check->error);
	return OK;
}

json_t *
cell_value(const struct csv_reader *reader, const struct field *field, enum value_form form)
{
	const struct blob text = cell_text(field);

	if (field != reader->hosts || text.len == 0 || blob_is(text, "none") ||
	    memchr(text.data, '@', text.len) != NULL)
		return value_from_text(form, text);
	return json_sprintf("sip:{number}@%.*s", (int)text.len, (const char *)text.data);
}

enum status
cell_check_change(
    const struct request_rr *rr, struct subject subject, bool is_private, struct reason *why)
{
	const enum name_kind kind = subject.is_block ? NAME_BLOCK : NAME_NUMBER;
	struct attribute attribute;
	enum error_code error_code;

	why->text[0] = '\0';
	if (rr->rclass == CLASS_IN && rr->type == TYPE_TXT && attribute_read(&attribute, rr->rdata))
		return attribute_check(
		    &attribute, is_private ? NAME_WHOIS_NUMBER : kind, &error_code, why);
	if (rr->type == TYPE_NAPTR && kind == NAME_NUMBER && tn_count(subject.tn) > 0)
		return naptr_check_number(rr->rdata, subject.tn, why);
	return OK;
}

/* Check one record of a cell. Like the rules, accept an invalid value if it is already stored. */
static void
check_change(struct value_sink *sink, struct request_rr rr)
{
	struct value_check *check = sink->arg;
	const bool is_private = sink->value->is_private;
	struct reason why;

	if (cell_check_change(&rr, check->subject, is_private, &why) != OK &&
	    !is_stored(check, is_private, &rr))
		check->error = why;
}

enum status
cell_check(const struct csv_reader *reader, size_t i, struct row_error *error)
{
	const struct field *field = &reader->table.line.fields[i];
	const char *name = reader->column_names[i];
	const struct value_type *type = name != NULL ? value_type_find(name) : NULL;
	struct value_check check = { .reader = reader, .subject = first_subject(reader) };
	struct value_sink sink = { .add = check_change, .arg = &check };

	const enum status status = cell_check_form(reader, i, error);
	if (status != OK || type == NULL || field->text.len == 0 || blob_is(field->text, "-"))
		return status;
	const struct value value = { .name = name,
		.json = cell_value(reader, field, type->form),
		.form = type->form,
		.is_private = value_is_private(type) };
	if (!values_convert(&sink, &value, 1))
		reason_set(&check.error, "%.40s: %s", name, sink.error);
	json_decref(value.json);
	return check.error.text[0] == '\0' ?
	    OK :
	    fail_quoted(error, reader, field, "", check.error.text);
}

bool
csv_next_error(struct csv_reader *reader, struct row_error *error)
{
	if (reader->n_checked == 0)
		reader->refused_at = error->at;
	while (reader->n_checked < reader->n_fields) {
		const size_t i = reader->n_checked++;
		const struct position at = reader->table.line.fields[i].at;
		if ((at.line != reader->refused_at.line ||
			at.column != reader->refused_at.column) &&
		    cell_check(reader, i, error) != OK)
			return true;
	}
	return false;
}
