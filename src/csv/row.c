/*
 * Builds the rows of an import file.
 */
#include "csv/row.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/inherit.h"

#include <string.h>

void
row_add(struct row *row, struct arena *arena, struct request_rr rr, struct position at)
{
	if (row->name.len > 0 && blob_equal(rr.owner, row->name))
		rr.owner = row->name;
	else if (row->n > 0 && blob_equal(rr.owner, row->records[row->n - 1].rr.owner))
		rr.owner = row->records[row->n - 1].rr.owner;
	else
		rr.owner = arena_copy_blob(arena, rr.owner);
	rr.rdata = arena_copy_blob(arena, rr.rdata);
	row_share(row, arena, &(struct row_record){ rr, at });
}

void
row_share(struct row *row, struct arena *arena, const struct row_record *record)
{
	/* Small steps would copy the array several times for each row. */
	enum { RECORDS_STEP = 6 };

	if (row->n == row->cap)
		row->records = arena_grow(
		    arena, row->records, &row->cap, row->n + RECORDS_STEP, sizeof *row->records);
	row->records[row->n++] = *record;
}

const struct row_record *
row_ocn(const struct row *row, struct blob *ocn)
{
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_OCN, ocn) &&
		    ocn_is_valid(*ocn))
			return &row->records[i];
	}
	*ocn = (struct blob){ .len = 0 };
	return NULL;
}

void
row_add_attribute(struct row *row, struct arena *arena, struct blob owner, uint32_t ttl,
    enum attribute_id id, struct blob value)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];

	row_add(row, arena,
	    (struct request_rr){
		owner, TYPE_TXT, CLASS_IN, ttl, { rdata, attribute_write(rdata, id, value) } },
	    row->at);
}

bool
row_adds(const struct row *row, uint16_t type, struct blob rdata)
{
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && rr->type == type && blob_equal(rr->rdata, rdata))
			return true;
	}
	return false;
}

bool
row_has(const struct row *row, enum attribute_id id)
{
	struct blob value;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT && attribute_is(rr->rdata, id, &value))
			return true;
	}
	return false;
}

bool
row_adds_category(const struct row *row, uint64_t category)
{
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && inherit_category(rr->type, rr->rdata) == category)
			return true;
	}
	return false;
}

struct blob
row_since(uint64_t *out_ms, const struct row *row)
{
	struct blob date;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_SINCE, &date) &&
		    date_parse(out_ms, date))
			return date;
	}
	*out_ms = 0;
	return (struct blob){ .len = 0 };
}

bool
row_reserves(const struct row *row)
{
	return row_has(row, ATTRIBUTE_RESERVED);
}

struct digits_range
row_lengths(const struct row *row)
{
	if (row->digits.max != 0 || row->range_digits == 0 ||
	    (!row_has(row, ATTRIBUTE_OCN) && !row_reserves(row)))
		return row->digits;
	return (struct digits_range){ row->range_digits, row->range_digits };
}
