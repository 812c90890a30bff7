/* Encodes rows as varints and counted strings. Only this process reads them. */
#include "api/import/spool.h"

#include <sys/mman.h>

enum { HEAD_MAX = 80 }; /* bytes of the varints of a row or a record */

static void
write_blob(struct writer *w, struct blob blob)
{
	write_varint(w, blob.len);
	write_bytes(w, blob.data, blob.len);
}

static struct blob
read_blob(struct reader *r)
{
	const size_t len = read_varint(r);

	return (struct blob){ reader_advance(r, len), len };
}

static void
write_position(struct writer *w, struct position at)
{
	write_varint(w, at.line);
	write_varint(w, at.column);
}

static struct position
read_position(struct reader *r)
{
	const uint64_t line = read_varint(r);

	return (struct position){ line, (uint32_t)read_varint(r) };
}

void
spool_add(struct spool *spool, struct arena *arena, const struct row *row,
    unsigned tag)
{
	size_t cap = HEAD_MAX + row->name.len + row->from.len;

	for (size_t i = 0; i < row->n; i++)
		cap += HEAD_MAX + row->records[i].rr.owner.len +
		    row->records[i].rr.rdata.len;
	struct writer w = writer_make(arena_alloc(arena, cap), cap);
	write_u8(&w, (uint8_t)tag);
	write_u8(&w, row->is_delete);
	write_u8(&w, (uint8_t)row->digits.min);
	write_u8(&w, (uint8_t)row->digits.max);
	write_u8(&w, (uint8_t)row->range_digits);
	write_position(&w, row->at);
	write_blob(&w, row->name);
	write_blob(&w, row->from);
	write_varint(&w, row->n);
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		const bool is_at_name = blob_equal(rr->owner, row->name);
		write_position(&w, row->records[i].at);
		write_u8(&w, is_at_name);
		if (!is_at_name)
			write_blob(&w, rr->owner);
		write_varint(&w, rr->type);
		write_varint(&w, rr->rclass);
		write_varint(&w, rr->ttl);
		write_blob(&w, rr->rdata);
	}
	spool->len += fwrite(w.start, 1, writer_len(&w), spool->file);
}

bool
spool_seal(struct spool *spool)
{
	if (fflush(spool->file) != 0 || ferror(spool->file))
		return false;
	if (spool->len == 0)
		return true;
	void *map = mmap(NULL, spool->len, PROT_READ, MAP_PRIVATE,
	    fileno(spool->file), 0);
	spool->map = map == MAP_FAILED ? NULL : map;
	return spool->map != NULL;
}

unsigned
spool_get(const struct spool *spool, struct arena *arena, struct row *out,
    uint64_t *offset)
{
	struct reader r = reader_make((const uint8_t *)spool->map + *offset,
	    spool->len - *offset);
	const unsigned tag = read_u8(&r);

	*out = (struct row){ .is_delete = read_u8(&r) != 0 };
	out->digits.min = read_u8(&r);
	out->digits.max = read_u8(&r);
	out->range_digits = read_u8(&r);
	out->at = read_position(&r);
	out->name = read_blob(&r);
	out->from = read_blob(&r);
	out->n = out->cap = read_varint(&r);
	out->records = arena_alloc(arena, out->n * sizeof *out->records);
	for (size_t i = 0; i < out->n; i++) {
		struct request_rr *rr = &out->records[i].rr;
		out->records[i].at = read_position(&r);
		rr->owner = read_u8(&r) != 0 ? out->name : read_blob(&r);
		rr->type = (uint16_t)read_varint(&r);
		rr->rclass = (uint16_t)read_varint(&r);
		rr->ttl = (uint32_t)read_varint(&r);
		rr->rdata = read_blob(&r);
	}
	*offset = spool->len - reader_left(&r);
	return tag;
}

void
spool_close(struct spool *spool)
{
	if (spool->map != NULL)
		munmap(spool->map, spool->len);
	if (spool->file != NULL)
		fclose(spool->file);
	*spool = (struct spool){ .file = NULL };
}
