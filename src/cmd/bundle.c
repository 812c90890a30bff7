/*
 * Bundles of rows; the header has a picture.
 */
#include "cmd/bundle.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "record/attribute.h"

#include <stdlib.h>
#include <string.h>

enum {
	RR_OVERHEAD = 32
}; /* bytes that a record takes in a request, without owner and data */

const struct bundle_size bundle_usual = { 1000, 6000, 384 * 1024 };
/* request_encode knows exactly whether the request is too long */
const struct bundle_size bundle_whole = { REQUEST_RRS_MAX, REQUEST_RRS_MAX,
	2 * REQUEST_BYTES_MAX };
const struct bundle_size bundle_message = { 250, 1500, 32 * 1024 };

struct bundle *
bundle_create(const struct bundle_size *size)
{
	struct bundle *bundle = xcalloc(1, sizeof *bundle);
	const size_t rows = size->rows;

	arena_init(&bundle->arena);
	bundle->size = *size;
	bundle->rrs = xcalloc(size->rrs, sizeof *bundle->rrs);
	bundle->columns = xcalloc(size->rrs, sizeof *bundle->columns);
	bundle->first = xcalloc(rows + 1, sizeof *bundle->first);
	bundle->name_first = xcalloc(rows, sizeof *bundle->name_first);
	bundle->paths = xcalloc(rows, sizeof *bundle->paths);
	bundle->lines = xcalloc(rows, sizeof *bundle->lines);
	bundle->from = xcalloc(rows, sizeof *bundle->from);
	bundle->effects = xcalloc(rows, sizeof *bundle->effects);
	bundle->pending = xcalloc(rows + 1, sizeof *bundle->pending);
	return bundle;
}

void
bundle_destroy(struct bundle *bundle)
{
	if (bundle == NULL)
		return;
	arena_fini(&bundle->arena);
	free(bundle->rrs);
	free(bundle->columns);
	free(bundle->first);
	free(bundle->name_first);
	free(bundle->paths);
	free(bundle->lines);
	free(bundle->from);
	free(bundle->effects);
	free(bundle->pending);
	free(bundle);
}

void
bundle_reset(struct bundle *bundle)
{
	arena_reset(&bundle->arena);
	bundle->n_rrs = 0;
	bundle->n_rows = 0;
	bundle->bytes = 0;
	bundle->n_pending = 0;
	bundle->n_tries = 0;
	bundle->is_in_flight = false;
	bundle->has_removals = false;
}

bool
bundle_has_space(const struct bundle *bundle)
{
	return bundle->n_rows < bundle->size.rows &&
	    bundle->n_rrs + ROW_RRS_MAX <= bundle->size.rrs &&
	    bundle->bytes < bundle->size.bytes;
}

static size_t
rr_bytes(const struct request_rr *rr)
{
	return RR_OVERHEAD + rr->owner.len + rr->rdata.len;
}

struct blob
bundle_last_name(const struct bundle *bundle)
{
	require(bundle->n_rows > 0);
	return bundle->rrs[bundle->first[bundle->n_rows - 1]].owner;
}

void
bundle_add(struct bundle *bundle, const struct row *row)
{
	const uint32_t at = bundle->n_rows;

	require(bundle_has_space(bundle) && row->n > 0);
	bundle->name_first[at] = at > 0 &&
		blob_equal(row->rrs[0].owner, bundle_last_name(bundle)) ?
	    bundle->name_first[at - 1] :
	    at;
	bundle->paths[bundle->n_rows] = row->path;
	bundle->lines[bundle->n_rows] = row->line;
	memcpy(bundle->from[bundle->n_rows], row->from, OCN_TEXT);
	bundle->first[bundle->n_rows++] = (uint32_t)bundle->n_rrs;
	for (size_t i = 0; i < row->n; i++) {
		bundle->columns[bundle->n_rrs] = row->columns[i];
		bundle->rrs[bundle->n_rrs++] = row->rrs[i];
		bundle->bytes += rr_bytes(&row->rrs[i]);
		bundle->has_removals = bundle->has_removals ||
		    row->rrs[i].rclass != CLASS_IN;
	}
	bundle->first[bundle->n_rows] = (uint32_t)bundle->n_rrs;
}

uint32_t
bundle_remove_last(struct bundle *bundle)
{
	const uint32_t end = bundle->n_rows;

	require(end > 0);
	bundle->n_rows = bundle->name_first[end - 1];
	while (bundle->n_rrs > bundle->first[bundle->n_rows])
		bundle->bytes -= rr_bytes(&bundle->rrs[--bundle->n_rrs]);
	return end - bundle->n_rows;
}

void
bundle_move_last(struct bundle *bundle, struct bundle *next)
{
	const uint32_t end = bundle->n_rows;

	require(next->n_rows == 0);
	if (end == 0 || bundle->name_first[end - 1] == 0)
		return;
	for (uint32_t at = bundle->name_first[end - 1]; at < end; at++) {
		struct row row = { .path = bundle->paths[at],
			.line = bundle->lines[at] };
		memcpy(row.from, bundle->from[at], OCN_TEXT);
		for (uint32_t i = bundle->first[at]; i < bundle->first[at + 1];
		     i++) {
			const struct request_rr *rr = &bundle->rrs[i];
			row_add(&row, &next->arena, rr->owner, rr->type,
			    rr->ttl, rr->rdata, bundle->columns[i]);
			row.rrs[row.n - 1].rclass = rr->rclass;
		}
		bundle_add(next, &row);
	}
	(void)bundle_remove_last(bundle);
}

static void
push_range(struct bundle *bundle, uint32_t from, uint32_t to)
{
	if (from == to)
		return;
	ensure(bundle->n_pending <= bundle->size.rows);
	bundle->pending[bundle->n_pending++] = (struct row_range){ from, to };
}

void
bundle_close(struct bundle *bundle)
{
	push_range(bundle, 0, bundle->n_rows);
}

bool
bundle_next(struct bundle *bundle)
{
	if (bundle->n_pending == 0)
		return false;
	bundle->current = bundle->pending[--bundle->n_pending];
	bundle->n_tries = 0;
	return true;
}

/* End of the rows of `current` that have the same name as this one. */
static uint32_t
name_end(const struct bundle *bundle, uint32_t row)
{
	uint32_t end = row + 1;

	while (end < bundle->current.to &&
	    bundle->name_first[end] == bundle->name_first[row])
		end++;
	return end;
}

void
bundle_split(struct bundle *bundle)
{
	const struct row_range current = bundle->current;
	uint32_t middle = current.from + (current.to - current.from) / 2;

	require(middle > current.from);
	if (bundle->name_first[middle] > current.from)
		middle = bundle->name_first[middle];
	else if (name_end(bundle, middle) < current.to)
		middle = name_end(bundle, middle);
	/* otherwise all rows have one name, which is too large for a request */
	push_range(bundle, middle, current.to);
	push_range(bundle, current.from, middle);
}

uint32_t
bundle_leave_out(struct bundle *bundle, uint32_t row)
{
	const struct row_range current = bundle->current;

	require(row >= current.from && row < current.to);
	const uint32_t from = bundle->name_first[row] > current.from ?
	    bundle->name_first[row] :
	    current.from;
	const uint32_t end = name_end(bundle, row);
	push_range(bundle, end, current.to);
	push_range(bundle, current.from, from);
	return end - from;
}

uint32_t
bundle_row_at(const struct bundle *bundle, size_t at, uint32_t *column)
{
	size_t rr = bundle->first[bundle->current.from] + at;
	uint32_t row = bundle->current.from;

	while (row + 1 < bundle->current.to && bundle->first[row + 1] <= rr)
		row++;
	*column = rr < bundle->first[row + 1] ? bundle->columns[rr] : 1;
	return row;
}

const struct request_rr *
bundle_rrs(const struct bundle *bundle, size_t *n)
{
	*n = bundle->first[bundle->current.to] -
	    bundle->first[bundle->current.from];
	return bundle->rrs + bundle->first[bundle->current.from];
}

const struct request_rr *
bundle_ocn(const struct bundle *bundle, uint32_t row, struct blob *ocn)
{
	for (uint32_t i = bundle->first[row]; i < bundle->first[row + 1]; i++) {
		const struct request_rr *rr = &bundle->rrs[i];
		if (rr->type == TYPE_TXT && rr->rclass == CLASS_IN &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, ocn))
			return rr;
	}
	return NULL;
}
