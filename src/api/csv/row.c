/*
 * Builds the rows of an import file.
 */
#include "api/csv/row.h"

#include "dns/rdata.h"
#include "model/attribute.h"

#include <string.h>

void
row_add(struct row *row, struct arena *arena, struct request_rr rr,
    struct position at)
{
	if (row->n == row->cap) {
		const struct row_record *old = row->records;
		row->cap = row->cap * 3 + 2;
		row->records = arena_alloc(arena, row->cap * sizeof *old);
		if (row->n > 0)
			memcpy(row->records, old, row->n * sizeof *old);
	}
	rr.owner = row->name.len > 0 && blob_equal(rr.owner, row->name) ?
	    row->name :
	    arena_copy_blob(arena, rr.owner);
	rr.rdata = arena_copy_blob(arena, rr.rdata);
	row->records[row->n++] = (struct row_record){ rr, at };
}

const struct row_record *
row_ocn(const struct row *row, struct blob *ocn)
{
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, ocn) &&
		    ocn_is_valid(*ocn))
			return &row->records[i];
	}
	*ocn = (struct blob){ .len = 0 };
	return NULL;
}

bool
row_reserves(const struct row *row)
{
	struct blob why;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT &&
		    attribute_is(rr->rdata, ATTRIBUTE_RESERVED, &why))
			return true;
	}
	return false;
}
