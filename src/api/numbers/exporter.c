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

/* The limit on custom columns (x-... and labels). An import must still be able to read the file, so
 * all columns together must stay within FIELDS_MAX. */
enum { CUSTOM_COLUMNS_MAX = 200 };

void
exporter_init(struct exporter *exporter, FILE *out)
{
	*exporter = (struct exporter){ .out = out };
	arena_init(&exporter->names);
	arena_init(&exporter->arena);
}

static void
clear_cell(struct exporter_cell *cell)
{
	json_decref(cell->json);
	*cell = (struct exporter_cell){ .json = NULL };
}

static void
clear_cells(struct exporter *exporter)
{
	for (size_t i = 0; i < exporter->n_columns; i++)
		clear_cell(&exporter->cells[i]);
}

void
exporter_fini(struct exporter *exporter)
{
	clear_cells(exporter);
	arena_fini(&exporter->arena);
	arena_fini(&exporter->names);
}

/* --- columns */

void
exporter_add_column(struct exporter *exporter, const char *name, const struct value_type *type)
{
	static const struct value_type plain = { .group = GROUP_PUBLIC };

	require(exporter->n_columns < FIELDS_MAX);
	exporter->name_lens[exporter->n_columns] = strlen(name);
	exporter->columns[exporter->n_columns++] =
	    (struct csv_value_column){ .name = name, .type = type != NULL ? type : &plain };
}

struct column_search {
	struct exporter *exporter;
	const char *prefix; /* of the names that get a column */
};

static void
add_custom_column(void *arg, struct blob name, struct blob text, bool is_listed)
{
	const struct column_search *search = arg;
	struct exporter *exporter = search->exporter;
	const size_t prefix_len = strlen(search->prefix);

	(void)text;
	(void)is_listed;
	if (name.len < prefix_len || memcmp(name.data, search->prefix, prefix_len) != 0 ||
	    exporter->n_custom_columns == CUSTOM_COLUMNS_MAX)
		return;
	for (size_t i = exporter->n_columns - exporter->n_custom_columns; i < exporter->n_columns;
	    i++) {
		if (blob_is(name, exporter->columns[i].name))
			return;
	}
	/* An import might take ';' for the separator. */
	if (name.data[name.len - 1] == ' ' || !utf8_is_text(name.data, name.len) ||
	    memchr(name.data, ';', name.len) != NULL)
		return;
	exporter_add_column(
	    exporter, value_copy_text(&exporter->names, name), value_type_find(search->prefix));
	exporter->n_custom_columns++;
}

static bool
has_no_attributes(void *arg, const struct rrset *rrset)
{
	(void)arg;
	return rrset->type != TYPE_TXT;
}

void
exporter_add_custom_columns(struct exporter *exporter, struct blob records, struct blob whois)
{
	struct column_search search = { exporter, attribute_name(ATTRIBUTE_OWN) };
	const struct text_visitor visitor = { add_custom_column, &search, has_no_attributes };

	number_each_text(records, &visitor);
	search.prefix = attribute_name(ATTRIBUTE_LABEL);
	number_each_text(whois, &visitor);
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

/* The public values of a row, or its subscriber data. */
struct side {
	struct exporter *exporter;
	bool is_private;
	bool has_dropped; /* drop_value has emptied a cell */
};

/* Find the cell for a value. @return NULL if this side of the file has no such column. */
static struct exporter_cell *
find_cell(const struct side *side, struct blob name)
{
	struct exporter *exporter = side->exporter;

	for (size_t i = 0; i < exporter->n_columns; i++) {
		const struct csv_value_column *column = &exporter->columns[i];
		if (exporter->name_lens[i] == name.len &&
		    (uint8_t)column->name[0] == name.data[0] &&
		    memcmp(column->name, name.data, name.len) == 0)
			return value_is_private(column->type) == side->is_private ?
			    &exporter->cells[i] :
			    NULL;
	}
	return NULL;
}

/* Whether a CSV field can hold a string, which must be non-empty UTF-8 without control
 * characters. */
static bool
is_text(struct blob text)
{
	return text.len > 0 && utf8_is_text(text.data, text.len);
}

static void
set_value(void *arg, struct blob name, struct blob text, bool is_listed)
{
	const struct side *side = arg;
	struct exporter_cell *cell = find_cell(side, name);

	if (cell == NULL)
		return;
	if (is_listed) {
		if (cell->json == NULL && cell->text.len == 0)
			cell->json = json_array();
		json_array_append_new(cell->json, http_string(text.data, text.len));
		return;
	}
	clear_cell(cell);
	if (is_text(text))
		cell->text =
		    (struct blob){ (const uint8_t *)value_copy_text(&side->exporter->arena, text),
			    text.len };
	else
		cell->json = http_string(text.data, text.len);
}

static void
read_values(struct exporter *exporter, struct blob rrsets, bool is_private)
{
	struct side side = { exporter, is_private };
	json_t *coordinates = number_coordinates_json(rrsets);

	exporter->records[is_private] = rrsets;
	number_each_text(rrsets, &(struct text_visitor){ .visit = set_value, .arg = &side });
	if (coordinates == NULL)
		return;
	struct exporter_cell *cell = find_cell(&side, blob_of_text("coordinates"));
	if (cell != NULL) {
		clear_cell(cell);
		cell->json = json_incref(coordinates);
	}
	json_decref(coordinates);
}

void
exporter_begin_row(struct exporter *exporter, struct blob records, struct blob whois)
{
	arena_reset(&exporter->arena);
	clear_cells(exporter);
	read_values(exporter, records, false);
	read_values(exporter, whois, true);
}

void
exporter_set(struct exporter *exporter, const char *name, struct blob text)
{
	set_value(&(struct side){ exporter, false }, blob_of_text(name), text, false);
}

static void
note_imported(struct value_sink *sink, struct request_rr rr)
{
	struct exporter *exporter = sink->arg;

	if (rr.rclass != CLASS_IN)
		return;
	rr.rdata = arena_copy_blob(&exporter->arena, rr.rdata);
	row_share(&exporter->imported, &exporter->arena, &(struct row_record){ .rr = rr });
}

/* Choose the cells of a side that an import accepts, and collect the records that it would add in
 * exporter->imported. */
static void
try_cells(const struct side *side)
{
	struct exporter *exporter = side->exporter;
	struct value_sink sink = { .add = note_imported, .arg = exporter };

	exporter->imported = (struct row){ .n = 0 };
	for (size_t i = 0; i < exporter->n_columns; i++) {
		const struct csv_value_column *column = &exporter->columns[i];
		struct exporter_cell *cell = &exporter->cells[i];
		if ((cell->text.len == 0 && cell->json == NULL) ||
		    value_is_private(column->type) != side->is_private)
			continue;
		const struct value value = { column->name, cell->json, column->type->form,
			side->is_private, (const char *)cell->text.data };
		const bool fits = cell->json == NULL || value.form != FORM_ATTRIBUTE ||
		    is_text((struct blob){ (const uint8_t *)json_string_value(cell->json),
			json_string_length(cell->json) });
		cell->is_chosen = fits && values_convert(&sink, &value, 1);
	}
}

static void
drop_value(struct side *side, struct blob name)
{
	struct exporter_cell *cell = find_cell(side, name);

	if (cell == NULL || (cell->text.len == 0 && cell->json == NULL))
		return;
	clear_cell(cell);
	side->has_dropped = true;
}

/* Drop every value that, if imported, would overwrite this stored record. */
static void
protect_record(struct side *side, uint16_t type, struct blob rdata)
{
	struct attribute attribute;

	if (type == TYPE_TXT && attribute_read(&attribute, rdata)) {
		drop_value(side, attribute.name);
	} else if (type == TYPE_NAPTR) {
		drop_value(side, blob_of_text("route"));
		drop_value(side, blob_of_text("backup_route"));
		drop_value(side, blob_of_text("naptr"));
	} else if (type == TYPE_CERT) {
		drop_value(side, blob_of_text("certificate"));
	} else if (type == TYPE_LOC) {
		drop_value(side, blob_of_text("coordinates"));
	}
}

/* Find the stored records that an import of the row would not reproduce. Drop whatever would
 * overwrite those records, so that the import leaves them alone.
 * @return how many such records there are. */
static size_t
protect_records(struct side *side)
{
	const struct exporter *exporter = side->exporter;
	struct blob rrsets = exporter->records[side->is_private];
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
			protect_record(side, rrset.type, rdata);
			n++;
		}
	}
	return n;
}

static void
choose_side(struct exporter *exporter, bool is_private)
{
	struct side side = { exporter, is_private };
	size_t n_skipped;

	do {
		side.has_dropped = false;
		try_cells(&side);
		n_skipped = protect_records(&side);
	} while (side.has_dropped);
	exporter->n_skipped += n_skipped;
}

void
exporter_choose_cells(struct exporter *exporter)
{
	choose_side(exporter, false);
	if (exporter->records[true].len > 0)
		choose_side(exporter, true);
}

bool
exporter_has_cells(const struct exporter *exporter)
{
	for (size_t i = 0; i < exporter->n_columns; i++) {
		if (exporter->cells[i].is_chosen)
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
	for (size_t i = 0; i < exporter->n_columns; i++) {
		const struct exporter_cell *cell = &exporter->cells[i];
		if (!cell->is_chosen)
			csv_write_text(&writer, blob_of_text(""));
		else if (cell->json == NULL)
			csv_write_text(&writer, cell->text);
		else
			csv_write_value(&writer, cell->json);
	}
	csv_end_row(&writer);
}
