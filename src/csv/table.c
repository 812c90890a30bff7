/* Joins the steps that turn a file into rows of clean text (table.h). */
#include "csv/table.h"

#include "csv/clean.h"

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
	enum status status = workbook_convert(
	    &fd, source->fd, options.worksheet, options.use, &worksheets, &error->reason);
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

static enum status
clean(struct fields_record *line, const struct source *source, size_t verbatim,
    struct row_error *error)
{
	const struct field *invalid = clean_fields(line, verbatim);

	return invalid == NULL ? OK : fields_fail_encoding(error, source, invalid->at);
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
	return OK;
}
