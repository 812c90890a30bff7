/*
 * Collects the records of a transfer in a list, then applies them.
 */
#include "unit/nameserver/xfr/secondary.h"

#include "dns/message.h"
#include "dns/name.h"
#include "dns/rdata.h"

#include <stdlib.h>

static void
push(struct entry_list *list, struct entry entry)
{
	if (list->n == list->cap) {
		list->cap = list->cap == 0 ? 64 : 2 * list->cap;
		list->list = realloc(list->list, list->cap * sizeof *list->list);
		assert_non_null(list->list);
	}
	list->list[list->n++] = entry;
}

static void
clear(struct entry_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->list[i].bytes);
	free(list->list);
	*list = (struct entry_list){ 0 };
}

void
secondary_fini(struct secondary *secondary)
{
	clear(&secondary->zone);
	clear(&secondary->stream);
}

static struct entry
read_record(const uint8_t *message, size_t len, struct message_rr *rr)
{
	static uint8_t rdata[RDATA_MAX];
	struct dname owner;
	size_t n = 0;

	assert_int_equal(dname_read(&owner, message, len, &rr->owner), OK);
	assert_int_equal(rr->rclass, CLASS_IN);
	assert_int_equal(
	    rdata_read(rdata, sizeof rdata, &n, rr->type, message, len, rr->rdata, rr->rdlen), OK);
	struct entry entry = { .len = owner.len + 6 + n, .is_soa = rr->type == TYPE_SOA };
	entry.bytes = malloc(entry.len);
	assert_non_null(entry.bytes);
	struct writer w = writer_make(entry.bytes, entry.len);
	write_bytes(&w, owner.bytes, owner.len);
	write_u16(&w, rr->type);
	write_u32(&w, rr->ttl);
	write_bytes(&w, rdata, n);
	if (entry.is_soa) {
		struct reader r = reader_make(rdata + n - SOA_TAIL_LEN, 4);
		entry.serial = read_u32(&r);
	}
	return entry;
}

void
secondary_receive(struct secondary *secondary, const uint8_t *bytes, size_t len)
{
	struct message m;
	struct message_rr rr;

	assert_int_equal(message_parse(&m, bytes, len), OK);
	assert_int_equal(m.flags & (FLAG_QR | FLAG_AA | FLAG_TC | FLAG_RCODE), FLAG_QR | FLAG_AA);
	assert_true(m.counts[SECTION_ANSWER] > 0);
	assert_int_equal(m.counts[SECTION_AUTHORITY], 0);
	assert_true(m.tsig > 0);
	size_t at = message_records(&m);
	for (unsigned i = 0; i < m.counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(&m, at, &rr);
		push(&secondary->stream, read_record(bytes, len, &rr));
	}
	secondary->n_messages++;
}

static int
compare(const void *a, const void *b)
{
	const struct entry *x = a;
	const struct entry *y = b;
	size_t common = x->len < y->len ? x->len : y->len;
	int order = memcmp(x->bytes, y->bytes, common);

	return order != 0 ? order : (x->len > y->len) - (x->len < y->len);
}

static void
add(struct secondary *secondary, const struct entry *entry)
{
	struct entry copy = *entry;

	for (size_t i = 0; i < secondary->zone.n; i++)
		assert_int_not_equal(compare(&secondary->zone.list[i], entry), 0);
	copy.bytes = malloc(copy.len);
	assert_non_null(copy.bytes);
	memcpy(copy.bytes, entry->bytes, copy.len);
	push(&secondary->zone, copy);
}

static void
drop(struct secondary *secondary, const struct entry *entry)
{
	struct entry_list *zone = &secondary->zone;

	for (size_t i = 0; i < zone->n; i++) {
		if (compare(&zone->list[i], entry) == 0) {
			free(zone->list[i].bytes);
			zone->list[i] = zone->list[--zone->n];
			return;
		}
	}
	fail_msg("a record is removed that is not there");
}

/* RFC 5936 2.2: the same SOA first and last, and no other. */
static void
apply_full(struct secondary *secondary)
{
	const struct entry_list *stream = &secondary->stream;
	size_t last = stream->n - 1;

	secondary->was_full = true;
	clear(&secondary->zone);
	assert_true(stream->n > 1);
	assert_int_equal(compare(&stream->list[0], &stream->list[last]), 0);
	for (size_t i = 0; i < last; i++) {
		assert_true(!stream->list[i].is_soa || i == 0);
		add(secondary, &stream->list[i]);
	}
}

/* RFC 1995 4. */
static void
apply_changes(struct secondary *secondary)
{
	const struct entry_list *stream = &secondary->stream;
	size_t last = stream->n - 1;
	size_t i = 1;

	assert_int_equal(compare(&stream->list[0], &stream->list[last]), 0);
	while (i < last) {
		assert_true(stream->list[i].is_soa);
		assert_int_equal(stream->list[i].serial, secondary->serial);
		drop(secondary, &stream->list[i]);
		for (i++; !stream->list[i].is_soa; i++)
			drop(secondary, &stream->list[i]);
		assert_true(i < last);
		secondary->serial = stream->list[i].serial;
		add(secondary, &stream->list[i]);
		for (i++; !stream->list[i].is_soa; i++)
			add(secondary, &stream->list[i]);
		secondary->n_differences++;
	}
	assert_int_equal(secondary->serial, stream->list[0].serial);
}

void
secondary_apply(struct secondary *secondary)
{
	const struct entry_list *stream = &secondary->stream;

	secondary->was_full = false;
	secondary->n_differences = 0;
	assert_true(stream->n > 0);
	assert_true(stream->list[0].is_soa);
	if (stream->n > 1 && stream->list[1].is_soa &&
	    stream->list[1].serial != stream->list[0].serial)
		apply_changes(secondary);
	else if (stream->n > 1)
		apply_full(secondary);
	else
		assert_true(stream->list[0].serial - secondary->serial == 0 ||
		    secondary->serial - stream->list[0].serial < 1u << 31);
	if (stream->n > 1)
		secondary->serial = stream->list[0].serial;
	clear(&secondary->stream);
}

void
secondary_assert_equal(struct secondary *a, struct secondary *b)
{
	assert_int_equal(a->serial, b->serial);
	assert_int_equal(a->zone.n, b->zone.n);
	qsort(a->zone.list, a->zone.n, sizeof *a->zone.list, compare);
	qsort(b->zone.list, b->zone.n, sizeof *b->zone.list, compare);
	for (size_t i = 0; i < a->zone.n; i++)
		assert_int_equal(compare(&a->zone.list[i], &b->zone.list[i]), 0);
}
