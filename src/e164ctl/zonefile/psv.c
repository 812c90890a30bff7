/*
 * Converts `prefix|carrier name` lines into block and carrier records.
 */
#include "e164ctl/zonefile/psv.h"

#include "base/check.h"
#include "model/subject.h"

#include <string.h>

static enum status
psv_fail(struct row_error *error, const struct row *row,
    const struct field *field)
{
	error->path = row->path;
	error->line = row->line;
	error->column = field->column;
	return ERR_MALFORMED;
}

enum status
psv_read_row(struct row *out, struct arena *arena, struct carriers *carriers,
    struct tn country, struct fields_record *work, struct source *source,
    struct row_error *error)
{
	struct subject block;
	char ocn[OCN_TEXT];
	bool is_new = false;

	enum status status = fields_read(work, source, FIELDS_PSV, error);
	if (status != OK)
		return status;
	out->path = source->path;
	out->line = work->line;
	out->n = 0;
	if (work->n != 2) {
		reason_set(&error->reason,
		    "expected prefix|carrier name, found %zu fields", work->n);
		return psv_fail(error, out, &work->fields[0]);
	}
	struct blob prefix = work->fields[0].text;
	if (subject_parse_national(&block, (const char *)prefix.data,
		prefix.len, country, &error->reason) != OK)
		return psv_fail(error, out, &work->fields[0]);
	block.is_block = true; /* with or without '*' */
	struct blob name = work->fields[1].text;
	if (name.len == 0 || name.len > ROW_TEXT_MAX - strlen("name=")) {
		reason_set(&error->reason,
		    "the carrier name has %zu bytes; expected 1 to 250",
		    name.len);
		return psv_fail(error, out, &work->fields[1]);
	}
	if (carriers_find(carriers, name, ocn, &is_new) != OK) {
		reason_set(&error->reason, "more than %d carriers",
		    CARRIERS_MAX);
		return psv_fail(error, out, &work->fields[1]);
	}
	if (is_new) {
		const struct owner owner = carrier_owner(ocn);
		status = row_add_attribute(out, arena, owner_blob(&owner),
		    ROW_TTL_OCN, "name", name, work->fields[1].column);
		ensure(status == OK);
	}
	const struct owner owner = subject_owner(block, "", "");
	status = row_add_attribute(out, arena, owner_blob(&owner), ROW_TTL,
	    "ocn", (struct blob){ (const uint8_t *)ocn, 4 },
	    work->fields[0].column);
	ensure(status == OK);
	return OK;
}
