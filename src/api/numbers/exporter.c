/*
 * Importing an export must change nothing. However, a DNS UPDATE can store more than a value
 * expresses, such as the altitude in a LOC record. So the exporter converts each value back into
 * records, and leaves its cell empty unless the result equals the stored records. It counts the
 * records that it omits.
 */
#include "api/numbers/exporter.h"

#include "api/numbers/number_lookup.h"
#include "base/check.h"
#include "base/text.h"
#include "csv/csv_write.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/lrn.h"

#include <string.h>

/* The limit on custom columns (x-...). An import must still be able to read the file, so all
 * columns together must stay within FIELDS_MAX. */
enum { CUSTOM_COLUMNS_MAX = 200 };

void
exporter_init(struct exporter *exporter, FILE *out)
{
	*exporter = (struct exporter){ .out = out };
	arena_init(&exporter->names);
	arena_init(&exporter->arena);
}

void
exporter_fini(struct exporter *exporter)
{
	arena_fini(&exporter->arena);
	arena_fini(&exporter->names);
}

/* --- columns */

void
exporter_add_column(struct exporter *exporter, const char *name, const struct value_type *type)
{
	static const struct value_type plain = { .group = GROUP_PUBLIC };

	require(exporter->n_columns < FIELDS_MAX);
	exporter->columns[exporter->n_columns++] =
	    (struct csv_value_column){ .name = name, .type = type != NULL ? type : &plain };
}

void
exporter_add_custom_columns(struct exporter *exporter, struct blob rrsets)
{
	json_t *values = number_values_json(rrsets);
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
	{
		const size_t len = strlen(name);
		size_t i = exporter->n_columns - exporter->n_custom_columns;
		if (!text_begins_with(name, "x-") || name[len - 1] == ' ' ||
		    !utf8_is_text((const uint8_t *)name, len) ||
		    strchr(name, ';') != NULL) /* an import might take ';' for the separator */
			continue;
		while (i < exporter->n_columns && strcmp(exporter->columns[i].name, name) != 0)
			i++;
		if (i < exporter->n_columns || exporter->n_custom_columns == CUSTOM_COLUMNS_MAX)
			continue;
		exporter_add_column(exporter, arena_copy(&exporter->names, name, len + 1), NULL);
		exporter->n_custom_columns++;
	}
	json_decref(values);
}

void
exporter_write_header(const struct exporter *exporter, const char *first)
{
	struct csv_writer writer = { .out = exporter->out };

	csv_write_text(&writer, blob_of_text(first));
	for (size_t i = 0; i < exporter->n_columns; i++)
		csv_write_text(&writer, blob_of_text(exporter->columns[i].name));
	csv_end_row(&writer);
}

/* --- rows */

void
exporter_begin_row(struct exporter *exporter)
{
	arena_reset(&exporter->arena);
	for (size_t i = 0; i < exporter->n_columns; i++)
		exporter->cells[i] = NULL;
}

static void
note_imported(struct value_sink *sink, struct request_rr rr)
{
	struct exporter *exporter = sink->arg;

	if (rr.rclass == CLASS_IN)
		row_add(&exporter->imported, &exporter->arena, rr, (struct position){ 0, 0 });
}

/* Whether a CSV field can hold a string, which must be non-empty UTF-8 without control
 * characters. */
static bool
is_text(const json_t *string)
{
	return json_string_length(string) > 0 &&
	    utf8_is_text((const uint8_t *)json_string_value(string), json_string_length(string));
}

/* Fill the public or the private cells, and collect the records that an import of those cells would
 * add in exporter->imported. */
static void
fill_cells(struct exporter *exporter, const json_t *values, bool is_private)
{
	struct value_sink sink = { .add = note_imported, .arg = exporter };

	exporter->imported = (struct row){ .n = 0 };
	for (size_t i = 0; i < exporter->n_columns; i++) {
		const struct csv_value_column *column = &exporter->columns[i];
		if (value_is_private(column->type) != is_private)
			continue;
		const struct value value = { column->name, json_object_get(values, column->name),
			column->type->form, is_private };
		const bool fits = value.json != NULL &&
		    (value.form != FORM_ATTRIBUTE || is_text(value.json)) &&
		    values_convert(&sink, &value, 1);
		exporter->cells[i] = fits ? value.json : NULL;
	}
}

/* Remove from `values` every value that, if imported, would overwrite this stored record. */
static void
protect_record(json_t *values, uint16_t type, struct blob rdata)
{
	struct attribute attribute;

	if (type == TYPE_TXT && attribute_read(&attribute, rdata)) {
		json_object_deln(values, (const char *)attribute.name.data, attribute.name.len);
	} else if (type == TYPE_NAPTR) {
		json_object_del(values, "route");
		json_object_del(values, "backup_route");
		json_object_del(values, "naptr");
	} else if (type == TYPE_CERT) {
		json_object_del(values, "certificate");
	} else if (type == TYPE_LOC) {
		json_object_del(values, "coordinates");
	}
}

/* Find the stored records that an import of the row would not reproduce. Remove from `values`
 * whatever would overwrite those records, so that the import leaves them alone.
 * @return how many such records there are. */
static size_t
protect_records(const struct exporter *exporter, json_t *values, struct blob rrsets)
{
	struct blob lrn = { .len = 0 };
	struct rrset rrset;
	struct blob rdata;
	size_t n = 0;

	(void)attribute_in(rrsets, ATTRIBUTE_LRN, &lrn);
	while (rrset_next(&rrsets, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (rrset.type == TYPE_NUMBERING ||
			    row_adds(&exporter->imported, rrset.type, rdata) ||
			    (rrset.type == TYPE_NAPTR && lrn_is_naptr(lrn, rdata)))
				continue;
			protect_record(values, rrset.type, rdata);
			n++;
		}
	}
	return n;
}

void
exporter_choose_cells(
    struct exporter *exporter, json_t *values, struct blob rrsets, bool is_private)
{
	size_t n_values;
	size_t n_skipped;

	do {
		n_values = json_object_size(values);
		fill_cells(exporter, values, is_private);
		n_skipped = protect_records(exporter, values, rrsets);
	} while (json_object_size(values) < n_values);
	exporter->n_skipped += n_skipped;
}

bool
exporter_has_cells(const struct exporter *exporter)
{
	for (size_t i = 0; i < exporter->n_columns; i++) {
		if (exporter->cells[i] != NULL)
			return true;
	}
	return false;
}

void
exporter_write_row(const struct exporter *exporter, const char *first)
{
	struct csv_writer writer = { .out = exporter->out };

	if (!exporter_has_cells(exporter))
		return;
	csv_write_text(&writer, blob_of_text(first));
	for (size_t i = 0; i < exporter->n_columns; i++)
		csv_write_value(&writer, exporter->cells[i]);
	csv_end_row(&writer);
}
