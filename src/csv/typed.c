/* Respells the cells of a line by the types of their columns (typed.h). */
#include "csv/typed.h"

#include "csv/clean.h"

#include <string.h>

enum { KEYWORD_MAX = 16 }; /* bytes */

enum cell_type
typed_column(const char *name)
{
	static const struct {
		const char *name;
		enum cell_type type;
	} columns[] = {
		{ "number", CELL_DIGITS },
		{ "number_last", CELL_DIGITS },
		{ "block_first", CELL_DIGITS },
		{ "block_last", CELL_DIGITS },
		{ "route_prefix", CELL_DIGITS },
		{ "digits", CELL_DIGITS },
		{ "lrn", CELL_DIGITS },
		{ "zip", CELL_POSTAL },
		{ "action", CELL_KEYWORD },
		{ "line_type", CELL_KEYWORD },
		{ "inherit", CELL_KEYWORD },
		{ "route", CELL_ROUTE },
		{ "ocn", CELL_CARRIER },
		{ "from", CELL_CARRIER },
		{ "origin", CELL_ORIGIN },
		{ "since", CELL_DATE },
	};

	for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
		if (strcmp(columns[i].name, name) == 0)
			return columns[i].type;
	}
	return CELL_TEXT;
}

static void
respell(struct fields_record *line, struct field *field, const char *text)
{
	if (!blob_is(field->text, text))
		(void)fields_replace(line, field, blob_of_text(text));
}

/* Write a cell in lower case, and with hyphens between its words. A longer cell gives "". */
static const char *
keyword_of(char out[KEYWORD_MAX + 1], struct blob text)
{
	const size_t len = text.len <= KEYWORD_MAX ? text.len : 0;

	for (size_t i = 0; i < len; i++)
		out[i] =
		    (char)(text.data[i] == ' ' || text.data[i] == '_' ? '-' :
									dns_lower(text.data[i]));
	out[len] = '\0';
	return out;
}

static void
read_carrier(struct csv_reader *reader, struct field *field, struct cell_problem *problem)
{
	char ocn[OCN_TEXT];

	if (carrier_codes_has(reader->options.carriers, field->text))
		return;
	if (carrier_codes_read(ocn, reader->options.carriers, field->text, &problem->reason))
		respell(&reader->table.line, field, ocn);
}

static void
read_date(struct csv_reader *reader, struct field *field, struct cell_problem *problem)
{
	char date[DATE_TEXT];

	if (date_is_valid(field->text))
		return;
	const enum date_reading reading =
	    date_spelling_read(date, field->text, reader->options.dates);
	if (reading == DATE_READ) {
		respell(&reader->table.line, field, date);
		return;
	}
	if (reading == DATE_AMBIGUOUS) {
		problem->advice = ADVICE_DATES;
		reason_set(&problem->reason, "the day could come first (dmy), or the month (mdy)");
	} else {
		reason_set(&problem->reason, "%s", date_spelling_error(reading));
	}
}

static void
read_cell(struct csv_reader *reader, size_t i)
{
	struct fields_record *line = &reader->table.line;
	struct cell_problem *problem = &reader->problems[reader->kinds[i]];
	struct field *field = &line->fields[i];
	const enum cell_type type = reader->types[i];
	char keyword[KEYWORD_MAX + 1];

	/* Except in a text, an apostrophe can only be a spreadsheet's guard. */
	if (type != CELL_POSTAL && field->text.len > 1 && field->text.data[0] == '\'' &&
	    field->text.data[1] != '-' && field->text.data[1] != '\'')
		field->text = (struct blob){ field->text.data + 1, field->text.len - 1 };
	if (type != CELL_ROUTE)
		clean_digits(line, field);
	if (type == CELL_DIGITS || type == CELL_POSTAL)
		return;
	if (type == CELL_DATE) {
		read_date(reader, field, problem);
		return;
	}
	if (type != CELL_CARRIER && keyword_of(keyword, field->text)[0] != '\0' &&
	    (type == CELL_KEYWORD || strcmp(keyword, "none") == 0))
		respell(line, field, keyword);
	else if (type == CELL_CARRIER || (type == CELL_ORIGIN && !blob_is(field->text, "-")))
		read_carrier(reader, field, problem);
}

void
typed_read(struct csv_reader *reader)
{
	for (size_t i = 0; i < reader->n_fields; i++) {
		reader->problems[reader->kinds[i]].reason.text[0] = '\0';
		reader->problems[reader->kinds[i]].advice = ADVICE_NONE;
		if (reader->types[i] != CELL_TEXT && reader->table.line.fields[i].text.len > 0)
			read_cell(reader, i);
	}
}
