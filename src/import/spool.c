/*
 * Encodes rows as varints and counted strings. Only this process reads them.
 *
 * The rows of a large file repeat a few carriers and routing numbers. A record is therefore encoded
 * relative to its row's name and line, which makes it the same in all rows.
 *
 *	row     number, line, then 0 and a body, or 1 + the offset of the row
 *	        whose body it shares
 *	body    the other members of struct row, then the records
 *	record  0 and its encoding, or the offset of an equal encoding
 */
#include "import/spool.h"

#include "base/xalloc.h"
#include "model/scope.h"

#include <stdlib.h>
#include <sys/mman.h>

enum { HEAD_MAX = 80 }; /* the most bytes that the varints of a row or a record take */

enum { BUFFER_LEN = 128 * 1024 }; /* bytes of one write to the file */

enum { IS_DELETE = 1, HAS_HOLDER_NAME = 2 }; /* the flags of a row */

/* What a record's owner begins with. The encoding has only the rest of it. */
enum owner_start { START_NOTHING, START_NAME, START_WHOIS };

static bool
begins_with(struct blob whole, struct blob start)
{
	return start.len > 0 && whole.len >= start.len &&
	    memcmp(whole.data, start.data, start.len) == 0;
}

static struct blob
skip(struct blob blob, size_t len)
{
	return (struct blob){ blob.data + len, blob.len - len };
}

static void
write_blob(struct writer *w, struct blob blob)
{
	write_varint(w, blob.len);
	write_bytes(w, blob.data, blob.len);
}

static void
write_record(struct writer *w, const struct row *row, const struct row_record *record)
{
	const struct request_rr *rr = &record->rr;

	if (begins_with(rr->owner, row->name)) {
		write_u8(w, START_NAME);
		write_blob(w, skip(rr->owner, row->name.len));
	} else if (begins_with(rr->owner, whois_subtree) &&
	    blob_equal(skip(rr->owner, whois_subtree.len), row->name)) {
		write_u8(w, START_WHOIS);
		write_varint(w, 0);
	} else {
		write_u8(w, START_NOTHING);
		write_blob(w, rr->owner);
	}
	write_varint(w, record->at.line - row->at.line); /* may wrap around */
	write_varint(w, record->at.column);
	write_varint(w, rr->type);
	write_varint(w, rr->rclass);
	write_varint(w, rr->ttl);
	write_blob(w, rr->rdata);
}

static struct blob
concatenate(struct arena *arena, struct blob head, struct blob tail)
{
	const size_t len = head.len + tail.len;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	write_bytes(&w, head.data, head.len);
	write_bytes(&w, tail.data, tail.len);
	return (struct blob){ w.start, len };
}

/* @param whois the row's whois name, or empty until a record needs it. */
static void
read_record(struct row_record *out, struct reader *r, struct arena *arena, const struct row *row,
    struct blob *whois)
{
	struct request_rr *rr = &out->rr;
	const enum owner_start start = read_u8(r);

	rr->owner = read_blob(r, read_varint(r));
	if (start == START_WHOIS && whois->len == 0)
		*whois = concatenate(arena, whois_subtree, row->name);
	if (start == START_WHOIS)
		rr->owner = *whois;
	else if (start == START_NAME && rr->owner.len == 0)
		rr->owner = row->name;
	else if (start == START_NAME)
		rr->owner = concatenate(arena, row->name, rr->owner);
	out->at.line = row->at.line + read_varint(r);
	out->at.column = (uint32_t)read_varint(r);
	rr->type = (uint16_t)read_varint(r);
	rr->rclass = (uint16_t)read_varint(r);
	rr->ttl = (uint32_t)read_varint(r);
	rr->rdata = read_blob(r, read_varint(r));
}

struct row_head {
	struct tn number;
	uint64_t line;
	uint64_t shared; /* 1 + the offset of the row whose body this one shares, or 0 */
};

static void
write_head(struct writer *w, struct row_head head)
{
	write_u64(w, head.number.packed);
	write_varint(w, head.line);
	write_varint(w, head.shared);
}

static struct row_head
read_head(struct reader *r)
{
	const struct tn number = { read_u64(r) };
	const uint64_t line = read_varint(r);

	return (struct row_head){ number, line, read_varint(r) };
}

static void
append(struct spool *spool, const struct writer *w)
{
	if (spool->buffer == NULL) {
		spool->buffer = xmalloc(BUFFER_LEN);
		(void)setvbuf(spool->file, spool->buffer, _IOFBF, BUFFER_LEN);
	}
	spool->len += fwrite_unlocked(w->start, 1, writer_len(w), spool->file);
}

void
spool_add(struct spool *spool, struct arena *arena, const struct row *row, unsigned tag)
{
	size_t cap =
	    HEAD_MAX + row->name.len + row->from.len + row->holder_name.len + row->spelling.len;
	struct blob rest = row->name;
	struct tn tn = { 0 };

	if (rest.len > 0) {
		const size_t len = e164_name_read(&tn, rest.data, rest.len);
		rest = (struct blob){ rest.data + len, rest.len - len };
	}
	for (size_t i = 0; i < row->n; i++)
		cap += HEAD_MAX + row->records[i].rr.owner.len + row->records[i].rr.rdata.len;
	struct writer w = writer_make(arena_alloc(arena, cap), cap);
	write_head(&w, (struct row_head){ tn, row->at.line, 0 });
	write_u8(&w, (uint8_t)tag);
	write_u8(&w,
	    (row->is_delete ? IS_DELETE : 0) | (row->holder_name.len > 0 ? HAS_HOLDER_NAME : 0));
	write_u8(&w, (uint8_t)row->digits.min);
	write_u8(&w, (uint8_t)row->digits.max);
	write_u8(&w, (uint8_t)row->range_digits);
	write_varint(&w, row->at.column);
	write_blob(&w, rest);
	write_blob(&w, row->from);
	if (row->holder_name.len > 0)
		write_blob(&w, row->holder_name);
	write_blob(&w, row->spelling);
	write_varint(&w, row->n);
	for (size_t i = 0; i < row->n; i++) {
		struct writer whole = w;
		write_varint(&whole, 0);
		const size_t at = writer_len(&whole);
		write_record(&whole, row, &row->records[i]);
		const struct blob record = { w.start + at, writer_len(&whole) - at };
		uint64_t copy = spool->len + at;
		if (offset_cache_share(&spool->records, record, &copy))
			write_varint(&w, copy);
		else
			w = whole;
		spool->records_len += record.len;
	}
	append(spool, &w);
}

void
spool_repeat(struct spool *spool, uint64_t original, struct tn number, uint64_t line)
{
	uint8_t bytes[HEAD_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_head(&w, (struct row_head){ number, line, 1 + original });
	append(spool, &w);
}

bool
spool_seal(struct spool *spool)
{
	if (fflush(spool->file) != 0 || ferror(spool->file))
		return false;
	if (spool->len == 0)
		return true;
	void *map = mmap(NULL, spool->len, PROT_READ, MAP_PRIVATE, fileno(spool->file), 0);
	spool->map = map == MAP_FAILED ? NULL : map;
	return spool->map != NULL;
}

static struct reader
reader_at(const struct spool *spool, uint64_t offset)
{
	return reader_make((const uint8_t *)spool->map + offset, spool->len - offset);
}

uint64_t
spool_original(const struct spool *spool, uint64_t offset)
{
	struct reader r = reader_at(spool, offset);
	const struct row_head head = read_head(&r);

	return head.shared != 0 ? head.shared - 1 : offset;
}

unsigned
spool_get(const struct spool *spool, struct arena *arena, struct row *out, uint64_t *offset)
{
	struct reader r = reader_at(spool, *offset);
	uint8_t digits[E164_NAME_MAX];
	struct blob whois = { .len = 0 };
	const struct row_head head = read_head(&r);

	if (head.shared != 0) {
		*offset = spool->len - reader_left(&r);
		r = reader_at(spool, head.shared - 1);
		(void)read_head(&r);
	}
	const unsigned tag = read_u8(&r);
	const unsigned flags = read_u8(&r);
	*out = (struct row){ .is_delete = (flags & IS_DELETE) != 0 };
	out->digits.min = read_u8(&r);
	out->digits.max = read_u8(&r);
	out->range_digits = read_u8(&r);
	out->at.line = head.line;
	out->at.column = (uint32_t)read_varint(&r);
	const size_t len = e164_name_write(digits, head.number);
	out->name =
	    concatenate(arena, (struct blob){ digits, len }, read_blob(&r, read_varint(&r)));
	out->from = read_blob(&r, read_varint(&r));
	if ((flags & HAS_HOLDER_NAME) != 0)
		out->holder_name = read_blob(&r, read_varint(&r));
	out->spelling = read_blob(&r, read_varint(&r));
	out->n = out->cap = read_varint(&r);
	out->records = arena_alloc(arena, out->n * sizeof *out->records);
	for (size_t i = 0; i < out->n; i++) {
		const uint64_t copy = read_varint(&r);
		struct reader earlier = reader_at(spool, copy);
		read_record(&out->records[i], copy != 0 ? &earlier : &r, arena, out, &whois);
	}
	if (head.shared == 0)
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
	free(spool->buffer);
	offset_cache_clear(&spool->records);
	*spool = (struct spool){ .file = NULL };
}
