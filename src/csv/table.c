/* Joins the steps that turn a file into rows of clean text (table.h). */
#include "csv/table.h"

#include "csv/clean.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

static enum status
open_worksheet(struct source *source, struct table_options options, struct row_error *error)
{
	json_t *worksheets = NULL;
	struct source csv;
	int fd;

	if (lseek(source->fd, 0, SEEK_SET) != 0) {
		reason_set(&error->reason, "a workbook cannot come from a pipe: name its file");
		return ERR_IO;
	}
	enum status status = workbook_convert(&fd, source->fd, options.worksheet, options.use,
	    options.watch, &worksheets, &error->reason);
	if (worksheets != NULL)
		error->advice = ADVICE_WORKSHEET;
	if (options.worksheets != NULL)
		*options.worksheets = json_incref(worksheets);
	json_decref(worksheets);
	if (status == OK)
		status = source_adopt(&csv, fd, source->path, &error->reason);
	if (status != OK)
		return status;
	source_close(source);
	csv.is_worksheet = true;
	*source = csv;
	return OK;
}

enum status
table_begin(
    struct table *out, struct source *source, struct table_options options, struct row_error *error)
{
	const struct source start = source_preview(source);
	enum status status;

	out->source = source;
	out->form = FIELDS_ANY;
	out->verbatim = FIELDS_MAX;
	out->line.line = 1;
	out->lacks_line_end = false;
	out->fingerprint = 0;
	out->has_begun = false;
	*error = (struct row_error){ .path = source->path };
	if (workbook_begins_with((struct blob){ start.buffer, start.len })) {
		status = open_worksheet(source, options, error);
	} else if (options.worksheet != NULL) {
		reason_set(&error->reason, "the file is no workbook, so name no worksheet");
		status = ERR_IO;
	} else {
		status = source_decode(source, options.encoding, &error->reason);
	}
	error->path = source->path;
	return status == OK ? OK : ERR_IO;
}

static void
set_note(struct fields_record *line, size_t i, struct note note)
{
	if (note.kind == NOTE_NONE)
		return;
	while (line->n_notes <= i)
		line->notes[line->n_notes++] = (struct note){ .kind = NOTE_NONE };
	line->notes[i] = note;
}

/* Clean the cells of a row, and find their notes. */
static enum status
clean(struct fields_record *line, const struct source *source, size_t verbatim,
    struct row_error *error)
{
	for (size_t i = 0; source->is_worksheet && line->has_control && i < line->n; i++)
		set_note(line, i, note_split(&line->fields[i].text));
	const struct field *invalid = clean_fields(line, verbatim);
	if (invalid != NULL)
		return fields_fail_encoding(error, source, invalid->at);
	if (memchr(line->bytes, '#', line->len) == NULL)
		return OK;
	for (size_t i = 0; i < line->n; i++) {
		if (note_is_error_value(line->fields[i].text))
			set_note(line, i, (struct note){ NOTE_ERROR, line->fields[i].text });
	}
	return OK;
}

/* A heading that begins with # makes an import ignore its column, but #REF! asks for nothing of
 * the kind. Make such a heading an unknown one. */
static void
expose_errors(struct fields_record *headings)
{
	for (size_t i = 0; i < headings->n_notes; i++) {
		const struct note note = headings->notes[i];
		char text[32];
		if (note.kind != NOTE_ERROR)
			continue;
		(void)snprintf(text, sizeof text, "error %.*s", (int)note.text.len,
		    (const char *)note.text.data);
		(void)fields_replace(headings, &headings->fields[i], blob_of_text(text));
	}
}

enum status
table_split(struct fields_record *out, struct source *source, enum fields_form form,
    struct row_error *error)
{
	const enum status status = fields_read(out, source, form, error);

	return status == OK ? clean(out, source, FIELDS_MAX, error) : status;
}

size_t
table_count_filled(const struct fields_record *line)
{
	size_t n = 0;

	for (size_t i = 0; i < line->n; i++)
		n += line->fields[i].text.len > 0;
	return n;
}

enum status
table_read(struct table *table, struct row_error *error)
{
	struct fields_record *line = &table->line;
	uint64_t hash;

	do {
		enum status status = fields_read(line, table->source, table->form, error);
		table->lacks_line_end = table->source->column > 1;
		if (status != OK)
			return status;
		hash = fields_hash(line);
		status = clean(line, table->source, table->verbatim, error);
		if (status != OK)
			return status;
	} while (table_count_filled(line) == 0);
	table->fingerprint += hash;
	if (!table->has_begun && table->form != FIELDS_ANY)
		expose_errors(line);
	table->has_begun = true;
	return OK;
}
