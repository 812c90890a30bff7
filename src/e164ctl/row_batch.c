/*
 * Batches of rows; the header has a picture.
 */
#include "e164ctl/row_batch.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/attribute.h"

#include <stdlib.h>
#include <string.h>

enum {
	RR_OVERHEAD = 32
}; /* bytes that a record takes in a request, without owner and data */

const struct row_batch_size row_batch_usual = { 1000, 6000, 384 * 1024 };
/* request_encode knows exactly whether the request is too long */
const struct row_batch_size row_batch_whole = { REQUEST_RRS_MAX,
	REQUEST_RRS_MAX, 2 * REQUEST_BYTES_MAX };
const struct row_batch_size row_batch_message = { 250, 1500, 32 * 1024 };

struct row_batch *
row_batch_create(const struct row_batch_size *size)
{
	struct row_batch *batch = xcalloc(1, sizeof *batch);
	const size_t rows = size->rows;

	arena_init(&batch->arena);
	batch->size = *size;
	batch->rrs = xcalloc(size->rrs, sizeof *batch->rrs);
	batch->columns = xcalloc(size->rrs, sizeof *batch->columns);
	batch->first = xcalloc(rows + 1, sizeof *batch->first);
	batch->name_first = xcalloc(rows, sizeof *batch->name_first);
	batch->paths = xcalloc(rows, sizeof *batch->paths);
	batch->lines = xcalloc(rows, sizeof *batch->lines);
	batch->from = xcalloc(rows, sizeof *batch->from);
	batch->effects = xcalloc(rows, sizeof *batch->effects);
	batch->pending = xcalloc(rows + 1, sizeof *batch->pending);
	return batch;
}

void
row_batch_destroy(struct row_batch *batch)
{
	if (batch == NULL)
		return;
	arena_fini(&batch->arena);
	free(batch->rrs);
	free(batch->columns);
	free(batch->first);
	free(batch->name_first);
	free(batch->paths);
	free(batch->lines);
	free(batch->from);
	free(batch->effects);
	free(batch->pending);
	free(batch);
}

void
row_batch_reset(struct row_batch *batch)
{
	arena_reset(&batch->arena);
	batch->n_rrs = 0;
	batch->n_rows = 0;
	batch->bytes = 0;
	batch->n_pending = 0;
	batch->n_attempts = 0;
	batch->is_in_flight = false;
	batch->has_removals = false;
}

bool
row_batch_has_space(const struct row_batch *batch)
{
	return batch->n_rows < batch->size.rows &&
	    batch->n_rrs + ROW_RRS_MAX <= batch->size.rrs &&
	    batch->bytes < batch->size.bytes;
}

static size_t
rr_bytes(const struct request_rr *rr)
{
	return RR_OVERHEAD + rr->owner.len + rr->rdata.len;
}

struct blob
row_batch_last_name(const struct row_batch *batch)
{
	require(batch->n_rows > 0);
	return batch->rrs[batch->first[batch->n_rows - 1]].owner;
}

void
row_batch_add(struct row_batch *batch, const struct row *row)
{
	const uint32_t at = batch->n_rows;

	require(row_batch_has_space(batch) && row->n > 0);
	batch->name_first[at] = at > 0 &&
		blob_equal(row->rrs[0].owner, row_batch_last_name(batch)) ?
	    batch->name_first[at - 1] :
	    at;
	batch->paths[batch->n_rows] = row->path;
	batch->lines[batch->n_rows] = row->line;
	memcpy(batch->from[batch->n_rows], row->from, OCN_TEXT);
	batch->first[batch->n_rows++] = (uint32_t)batch->n_rrs;
	for (size_t i = 0; i < row->n; i++) {
		batch->columns[batch->n_rrs] = row->columns[i];
		batch->rrs[batch->n_rrs++] = row->rrs[i];
		batch->bytes += rr_bytes(&row->rrs[i]);
		batch->has_removals = batch->has_removals ||
		    row->rrs[i].rclass != CLASS_IN;
	}
	batch->first[batch->n_rows] = (uint32_t)batch->n_rrs;
}

uint32_t
row_batch_remove_last(struct row_batch *batch)
{
	const uint32_t end = batch->n_rows;

	require(end > 0);
	batch->n_rows = batch->name_first[end - 1];
	while (batch->n_rrs > batch->first[batch->n_rows])
		batch->bytes -= rr_bytes(&batch->rrs[--batch->n_rrs]);
	return end - batch->n_rows;
}

void
row_batch_move_last(struct row_batch *batch, struct row_batch *next)
{
	const uint32_t end = batch->n_rows;

	require(next->n_rows == 0);
	if (end == 0 || batch->name_first[end - 1] == 0)
		return;
	for (uint32_t at = batch->name_first[end - 1]; at < end; at++) {
		struct row row = { .path = batch->paths[at],
			.line = batch->lines[at] };
		memcpy(row.from, batch->from[at], OCN_TEXT);
		for (uint32_t i = batch->first[at]; i < batch->first[at + 1];
		     i++) {
			const struct request_rr *rr = &batch->rrs[i];
			row_add(&row, &next->arena, rr->owner, rr->type,
			    rr->ttl, rr->rdata, batch->columns[i]);
			row.rrs[row.n - 1].rclass = rr->rclass;
		}
		row_batch_add(next, &row);
	}
	(void)row_batch_remove_last(batch);
}

static void
push_range(struct row_batch *batch, uint32_t from, uint32_t to)
{
	if (from == to)
		return;
	ensure(batch->n_pending <= batch->size.rows);
	batch->pending[batch->n_pending++] = (struct row_range){ from, to };
}

void
row_batch_close(struct row_batch *batch)
{
	push_range(batch, 0, batch->n_rows);
}

bool
row_batch_next(struct row_batch *batch)
{
	if (batch->n_pending == 0)
		return false;
	batch->current = batch->pending[--batch->n_pending];
	batch->n_attempts = 0;
	return true;
}

/* End of the rows of `current` that have the same name as this one. */
static uint32_t
name_end(const struct row_batch *batch, uint32_t row)
{
	uint32_t end = row + 1;

	while (end < batch->current.to &&
	    batch->name_first[end] == batch->name_first[row])
		end++;
	return end;
}

void
row_batch_split(struct row_batch *batch)
{
	const struct row_range current = batch->current;
	uint32_t middle = current.from + (current.to - current.from) / 2;

	require(middle > current.from);
	if (batch->name_first[middle] > current.from)
		middle = batch->name_first[middle];
	else if (name_end(batch, middle) < current.to)
		middle = name_end(batch, middle);
	/* otherwise all rows have one name, which is too large for a request */
	push_range(batch, middle, current.to);
	push_range(batch, current.from, middle);
}

uint32_t
row_batch_leave_out(struct row_batch *batch, uint32_t row)
{
	const struct row_range current = batch->current;

	require(row >= current.from && row < current.to);
	const uint32_t from = batch->name_first[row] > current.from ?
	    batch->name_first[row] :
	    current.from;
	const uint32_t end = name_end(batch, row);
	push_range(batch, end, current.to);
	push_range(batch, current.from, from);
	return end - from;
}

uint32_t
row_batch_row_at(const struct row_batch *batch, size_t at, uint32_t *column)
{
	size_t rr = batch->first[batch->current.from] + at;
	uint32_t row = batch->current.from;

	while (row + 1 < batch->current.to && batch->first[row + 1] <= rr)
		row++;
	*column = rr < batch->first[row + 1] ? batch->columns[rr] : 1;
	return row;
}

const struct request_rr *
row_batch_rrs(const struct row_batch *batch, size_t *n)
{
	*n = batch->first[batch->current.to] -
	    batch->first[batch->current.from];
	return batch->rrs + batch->first[batch->current.from];
}

const struct request_rr *
row_batch_ocn(const struct row_batch *batch, uint32_t row, struct blob *ocn)
{
	for (uint32_t i = batch->first[row]; i < batch->first[row + 1]; i++) {
		const struct request_rr *rr = &batch->rrs[i];
		if (rr->type == TYPE_TXT && rr->rclass == CLASS_IN &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, ocn))
			return rr;
	}
	return NULL;
}
