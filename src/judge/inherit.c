/*
 * Finds the records that a name inherits. Very many numbers may inherit from
 * one block, and most of them override the same few records. So results are
 * cached; the key is the set of records that the name overrides.
 */
#include "judge/inherit.h"

#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "enum/naptr.h"
#include "record/attribute.h"
#include "record/rrset.h"

#include <string.h>

enum {
	ITEMS_KEPT = 64, /* a block with more records has no cache */
	KEPT_MAX = 64,   /* results */
};

struct item {
	struct rrset rrset; /* the record's RRset */
	struct blob rdata;
	struct about about;
};

/* A cached result: the block's records without the overridden ones. */
struct heritage {
	struct heritage *next;
	uint64_t without; /* bit i: item i is left out */
	struct blob rrsets;
};

struct legacy {
	struct blob rrsets;
	struct item *items;
	size_t n;
	struct heritage *kept;
	size_t n_kept;
};

static const struct about CALLS = { .type = TYPE_NAPTR };

static bool
is_text(struct blob text, const char *other)
{
	return text.len == strlen(other) &&
	    dns_equal(text.data, other, text.len);
}

static struct about
about_naptr(struct blob rdata)
{
	static const char *const calls[] = { "sip", "pstn", "voice", "h323",
		"iax" };
	static const char start[] = "E2U+";
	struct naptr naptr;

	if (!naptr_read(&naptr, rdata))
		return CALLS;
	struct blob use = naptr.services;
	if (use.len >= 4 && dns_equal(use.data, start, 4))
		use = (struct blob){ use.data + 4, use.len - 4 };
	for (size_t i = 0; i < use.len; i++) {
		if (use.data[i] == ':')
			use.len = i;
	}
	for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
		if (is_text(use, calls[i]))
			return CALLS;
	}
	return (struct about){ TYPE_NAPTR, use };
}

static struct about
about_text(struct blob rdata)
{
	struct attribute attribute;

	if (!attribute_read(&attribute, rdata))
		return (struct about){ TYPE_TXT, rdata };
	if (attribute.id == ATTRIBUTE_LRN)
		return CALLS;
	/* One lock must not override the other: different people set them. */
	return (struct about){ TYPE_TXT,
		is_text(attribute.name, "lock") ? rdata : attribute.name };
}

struct about
about_of(uint16_t type, struct blob rdata)
{
	if (type == TYPE_NAPTR)
		return about_naptr(rdata);
	if (type == TYPE_TXT)
		return about_text(rdata);
	return (struct about){ .type = type };
}

static bool
is_same(const struct about *a, const struct about *b)
{
	return a->type == b->type && a->text.len == b->text.len &&
	    (a->text.len == 0 ||
		dns_equal(a->text.data, b->text.data, a->text.len));
}

/* Count the records that could stand in the place of this one. */
static size_t
count_alike(struct blob rrsets, uint16_t type, struct blob rdata)
{
	const struct about about = about_of(type, rdata);
	struct rrset rrset;
	struct blob other;
	size_t n = 0;

	if (!rrset_find(rrsets, type, &rrset))
		return 0;
	while (rrset_next_rdata(&rrset.rdatas, &other)) {
		const struct about others = about_of(type, other);
		/* order and preference stand in front */
		n += is_same(&about, &others) &&
		    (type != TYPE_NAPTR ||
			memcmp(rdata.data, other.data, 4) == 0);
	}
	return n;
}

/* Whether b has as many records of each kind that a has. */
static bool
is_matched(struct blob a, struct blob b)
{
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = a; rrset_next(&rest, &rrset);) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (count_alike(a, rrset.type, rdata) !=
			    count_alike(b, rrset.type, rdata))
				return false;
		}
	}
	return true;
}

bool
inherit_is_alike(struct blob a, struct blob b)
{
	return is_matched(a, b) && is_matched(b, a);
}

enum status
legacy_make(struct legacy **out, struct arena *arena, struct blob rrsets)
{
	struct legacy *legacy = arena_alloc(arena, sizeof *legacy);
	struct rrset rrset;
	struct blob rdata;
	size_t n = 0;

	enum status status = rrsets_served(arena, &legacy->rrsets, rrsets);
	if (status != OK)
		return status;
	for (struct blob rest = legacy->rrsets; rrset_next(&rest, &rrset);)
		n += rrset.count;
	legacy->items = arena_alloc(arena, n * sizeof *legacy->items);
	for (struct blob rest = legacy->rrsets; rrset_next(&rest, &rrset);) {
		struct blob rdatas = rrset.rdatas;
		while (rrset_next_rdata(&rdatas, &rdata))
			legacy->items[legacy->n++] = (struct item){ rrset,
				rdata, about_of(rrset.type, rdata) };
	}
	ensure(legacy->n == n);
	*out = legacy;
	return OK;
}

/* Mark the block's records that one record of the name overrides. */
static void
leave_out(const struct legacy *legacy, uint16_t type, struct blob rdata,
    bool *without)
{
	const struct about about = about_of(type, rdata);
	struct blob value;
	bool has_own_route = type == TYPE_TXT &&
	    attribute_is(rdata, ATTRIBUTE_ROUTE, &value);

	for (size_t i = 0; i < legacy->n; i++) {
		const struct about *other = &legacy->items[i].about;
		if (is_same(&about, other) ||
		    (has_own_route && other->type == TYPE_NAPTR))
			without[i] = true;
	}
}

/* Write the records that are left. */
static struct blob
write_rest(const struct legacy *legacy, struct arena *arena,
    const bool *without)
{
	uint8_t *start = arena_alloc(arena, legacy->rrsets.len);
	uint16_t type = 0;
	uint16_t count = 0;
	uint8_t *head = start;
	uint8_t *at = start;

	for (size_t i = 0; i < legacy->n; i++) {
		const struct item *item = &legacy->items[i];
		if (without[i])
			continue;
		if (item->rrset.type != type) {
			type = item->rrset.type;
			count = 0;
			head = at;
			put_u16(head, type);
			put_u32(head + 2, item->rrset.ttl);
			at += RRSET_HEAD_LEN;
		}
		put_u16(head + 6, ++count);
		put_u16(at, (uint16_t)item->rdata.len);
		memcpy(at + RDATA_HEAD_LEN, item->rdata.data, item->rdata.len);
		at += RDATA_HEAD_LEN + item->rdata.len;
	}
	ensure((size_t)(at - start) <= legacy->rrsets.len);
	return (struct blob){ start, (size_t)(at - start) };
}

struct blob
legacy_for(struct legacy *legacy, struct arena *arena, struct blob own)
{
	bool without[NODE_TYPES_MAX + RRSET_RECORDS_MAX] = { false };
	uint64_t set = 0;
	struct rrset rrset;
	struct blob rdata;

	if (own.len == 0 || legacy->n == 0)
		return legacy->rrsets;
	bool *all = legacy->n <= sizeof without ? without :
						  arena_alloc(arena, legacy->n);
	while (rrset_next(&own, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata))
			leave_out(legacy, rrset.type, rdata, all);
	}
	if (legacy->n > ITEMS_KEPT)
		return write_rest(legacy, arena, all);
	for (size_t i = 0; i < legacy->n; i++)
		set |= (uint64_t)all[i] << i;
	struct heritage *kept = legacy->kept;
	while (kept != NULL && kept->without != set)
		kept = kept->next;
	if (kept != NULL)
		return kept->rrsets;
	struct blob rrsets = write_rest(legacy, arena, all);
	if (legacy->n_kept++ < KEPT_MAX) {
		kept = arena_alloc(arena, sizeof *kept);
		*kept = (struct heritage){ legacy->kept, set, rrsets };
		legacy->kept = kept;
	}
	return rrsets;
}
