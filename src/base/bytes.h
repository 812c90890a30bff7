/*
 * Reading and writing of binary data in network byte order. Errors are sticky:
 * after the first read or write that does not fit, later ones do nothing and
 * reads return 0. So one check of `bad` at the end is enough.
 */
#ifndef BASE_BYTES_H
#define BASE_BYTES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* A borrowed byte string. If len is 0, data may be NULL. */
struct blob {
	const uint8_t *data;
	size_t len; /* bytes */
};

/* Compare for equality. Identical pointers are equal without being read. */
static inline bool
blob_equal(struct blob a, struct blob b)
{
	return a.len == b.len &&
	    (a.len == 0 || a.data == b.data || memcmp(a.data, b.data, a.len) == 0);
}

/* The bytes of a string, without its NUL. */
static inline struct blob
blob_of_text(const char *text)
{
	return (struct blob){ (const uint8_t *)text, strlen(text) };
}

static inline bool
blob_is(struct blob blob, const char *text)
{
	return blob_equal(blob, blob_of_text(text));
}

static inline bool
blob_begins_with(struct blob blob, const char *prefix)
{
	const size_t len = strlen(prefix);

	return blob.len >= len && blob_is((struct blob){ blob.data, len }, prefix);
}

/* Whether a string begins with a prefix. Every string begins with "". */
static inline bool
text_begins_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Compare lexicographically; a prefix sorts first.
 * @return negative, 0 or positive. */
static inline int
blob_compare(struct blob a, struct blob b)
{
	size_t common = a.len < b.len ? a.len : b.len;
	int order = common == 0 ? 0 : memcmp(a.data, b.data, common);
	if (order != 0)
		return order;
	return (a.len > b.len) - (a.len < b.len);
}

/* Count the bytes that two blobs share at their start. */
static inline size_t
blob_common_len(struct blob a, struct blob b)
{
	size_t max = a.len < b.len ? a.len : b.len;
	size_t n = 0;

	while (n < max && a.data[n] == b.data[n])
		n++;
	return n;
}

struct reader {
	const uint8_t *pos;
	const uint8_t *end;
	bool bad; /* a read went past the end */
};

struct writer {
	uint8_t *start;
	uint8_t *pos;
	uint8_t *end;
	bool bad; /* a write did not fit; none of it was written */
};

static inline struct reader
reader_make(const void *data, size_t len)
{
	const uint8_t *p = data;
	return (struct reader){ .pos = p, .end = len > 0 ? p + len : p };
}

static inline struct writer
writer_make(void *data, size_t cap)
{
	uint8_t *p = data;
	return (struct writer){ .start = p, .pos = p, .end = cap > 0 ? p + cap : p };
}

/* Number of bytes not read yet; 0 after an error. */
static inline size_t
reader_left(const struct reader *r)
{
	return r->bad ? 0 : (size_t)(r->end - r->pos);
}

/* Number of bytes written so far. */
static inline size_t
writer_len(const struct writer *w)
{
	return (size_t)(w->pos - w->start);
}

/* Whether the input was consumed exactly, without an error. */
static inline bool
reader_done(const struct reader *r)
{
	return !r->bad && r->pos == r->end;
}

/* Skip len bytes. @return their address, or NULL on error. */
static inline const uint8_t *
reader_advance(struct reader *r, size_t len)
{
	if (r->bad || (size_t)(r->end - r->pos) < len) {
		r->bad = true;
		return NULL;
	}
	const uint8_t *p = r->pos;
	if (len > 0)
		r->pos += len;
	return p;
}

static inline uint8_t
read_u8(struct reader *r)
{
	const uint8_t *p = reader_advance(r, 1);
	return p == NULL ? 0 : p[0];
}

/* Decode the number at p. */
static inline uint16_t
get_u16(const uint8_t *p)
{
	return (uint16_t)(p[0] << 8 | p[1]);
}

static inline uint32_t
get_u32(const uint8_t *p)
{
	return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3];
}

static inline uint64_t
get_u64(const uint8_t *p)
{
	return (uint64_t)get_u32(p) << 32 | get_u32(p + 4);
}

static inline uint16_t
read_u16(struct reader *r)
{
	const uint8_t *p = reader_advance(r, 2);
	return p == NULL ? 0 : get_u16(p);
}

static inline uint32_t
read_u32(struct reader *r)
{
	const uint8_t *p = reader_advance(r, 4);
	return p == NULL ? 0 : get_u32(p);
}

static inline uint64_t
read_u64(struct reader *r)
{
	uint64_t high = read_u32(r);
	return high << 32 | read_u32(r);
}

/* Copy len bytes to out, or zeroes after an error. */
static inline void
read_bytes(struct reader *r, void *out, size_t len)
{
	const uint8_t *p = reader_advance(r, len);
	if (len == 0)
		return;
	if (p == NULL)
		memset(out, 0, len);
	else
		memcpy(out, p, len);
}

/* Borrow the next len bytes from the input. The blob is empty after an error. */
static inline struct blob
read_blob(struct reader *r, size_t len)
{
	const uint8_t *p = reader_advance(r, len);
	return (struct blob){ p, p == NULL ? 0 : len };
}

/* Read a length of one byte, and a string of that length.
 * @param out has space for `max` characters and a NUL.
 * @return false if the string is incomplete or too long, or contains a NUL. */
static inline bool
read_short_string(struct reader *r, char *out, size_t max)
{
	const size_t len = read_u8(r);

	if (len > max)
		return false;
	read_bytes(r, out, len);
	out[len] = '\0';
	return !r->bad && strlen(out) == len;
}

/* Reserve len bytes. @return where to write them, or NULL if there is no
 * space. */
static inline uint8_t *
writer_advance(struct writer *w, size_t len)
{
	if (w->bad || (size_t)(w->end - w->pos) < len) {
		w->bad = true;
		return NULL;
	}
	uint8_t *p = w->pos;
	if (len > 0)
		w->pos += len;
	return p;
}

static inline void
write_u8(struct writer *w, uint8_t v)
{
	uint8_t *p = writer_advance(w, 1);
	if (p != NULL)
		p[0] = v;
}

/* Encode v at p, without a bounds check. Used to back-patch lengths. */
static inline void
put_u16(uint8_t *p, uint16_t v)
{
	p[0] = (uint8_t)(v >> 8);
	p[1] = (uint8_t)v;
}

static inline void
put_u32(uint8_t *p, uint32_t v)
{
	p[0] = (uint8_t)(v >> 24);
	p[1] = (uint8_t)(v >> 16);
	p[2] = (uint8_t)(v >> 8);
	p[3] = (uint8_t)v;
}

static inline void
put_u64(uint8_t *p, uint64_t v)
{
	put_u32(p, (uint32_t)(v >> 32));
	put_u32(p + 4, (uint32_t)v);
}

static inline void
write_u16(struct writer *w, uint16_t v)
{
	uint8_t *p = writer_advance(w, 2);
	if (p != NULL)
		put_u16(p, v);
}

static inline void
write_u32(struct writer *w, uint32_t v)
{
	uint8_t *p = writer_advance(w, 4);
	if (p != NULL)
		put_u32(p, v);
}

static inline void
write_u64(struct writer *w, uint64_t v)
{
	uint8_t *p = writer_advance(w, 8);
	if (p != NULL)
		put_u64(p, v);
}

static inline void
write_bytes(struct writer *w, const void *data, size_t len)
{
	uint8_t *p = writer_advance(w, len);
	if (p != NULL && len > 0)
		memcpy(p, data, len);
}

/* Append the length of a blob as one byte, and then its bytes. The caller has checked that there
 * are at most 255. */
static inline void
write_short_blob(struct writer *w, struct blob blob)
{
	write_u8(w, (uint8_t)blob.len);
	write_bytes(w, blob.data, blob.len);
}

/*
 * Variable-length integers (LEB128): seven bits per byte, least significant
 * first. The high bit is set if another byte follows.
 */

enum { VARINT_MAX = 10 }; /* bytes */

static inline void
write_varint(struct writer *w, uint64_t v)
{
	do {
		write_u8(w, (uint8_t)(v > 0x7f ? v | 0x80 : v));
		v >>= 7;
	} while (v > 0);
}

/* Read a varint. An overlong one sets the reader's error flag. */
static inline uint64_t
read_varint(struct reader *r)
{
	uint64_t v = 0;

	for (unsigned shift = 0; shift < 64; shift += 7) {
		uint8_t byte = read_u8(r);
		v |= (uint64_t)(byte & 0x7f) << shift;
		if (byte <= 0x7f)
			return v;
	}
	r->bad = true;
	return 0;
}

#endif
