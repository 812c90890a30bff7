/*
 * The model that the image is compared with.
 */
#include "zone.h"
#include "unit/zone/model.h"
#include "unit/zone/verify.h"
#include "zone/region_layout.h"

#include "base/reason.h"
#include "model/numbering.h"
#include "unit/qname.h"

#include <stdlib.h>

uint32_t
dice(uint64_t *seed, uint32_t below)
{
	*seed ^= *seed << 13;
	*seed ^= *seed >> 7;
	*seed ^= *seed << 17;
	return (uint32_t)((*seed >> 32) * below >> 32);
}

void
zone_init(struct zone *zone)
{
	*zone = (struct zone){ 0 };
}

static void
name_free(struct zone_name *name)
{
	free((void *)(uintptr_t)name->node.rrsets.data);
}

void
zone_fini(struct zone *zone)
{
	for (size_t i = 0; i < zone->n; i++)
		name_free(&zone->names[i]);
	free(zone->names);
	zone_init(zone);
}

static struct node
node_dup(const struct node *node)
{
	uint8_t *bytes = malloc(node->rrsets.len);

	assert_non_null(bytes);
	memcpy(bytes, node->rrsets.data, node->rrsets.len);
	return (struct node){ .rrsets = { bytes, node->rrsets.len } };
}

void
zone_copy(struct zone *out, const struct zone *zone)
{
	*out = *zone;
	out->cap = zone->n + 1;
	out->names = calloc(out->cap, sizeof *out->names);
	assert_non_null(out->names);
	for (size_t i = 0; i < zone->n; i++) {
		out->names[i].owner = zone->names[i].owner;
		out->names[i].node = node_dup(&zone->names[i].node);
	}
}

/* Index of the first name that is not before owner. */
static size_t
lower(const struct zone *zone, struct blob owner)
{
	size_t low = 0;
	size_t high = zone->n;

	while (low < high) {
		size_t mid = (low + high) / 2;
		if (owner_compare(owner_blob(&zone->names[mid].owner), owner) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static long
index_of(const struct zone *zone, struct blob owner)
{
	size_t i = lower(zone, owner);

	if (i < zone->n && owner_compare(owner_blob(&zone->names[i].owner), owner) == 0)
		return (long)i;
	return -1;
}

struct node
zone_get(const struct zone *zone, struct blob owner)
{
	long i = index_of(zone, owner);

	return i < 0 ? (struct node){ 0 } : zone->names[i].node;
}

void
zone_put(struct zone *zone, struct blob owner, const struct node *node)
{
	size_t i = lower(zone, owner);
	long at = index_of(zone, owner);

	if (at >= 0) {
		name_free(&zone->names[i]);
		if (node->rrsets.len > 0) {
			zone->names[i].node = node_dup(node);
			return;
		}
		zone->n--;
		memmove(&zone->names[i], &zone->names[i + 1], (zone->n - i) * sizeof *zone->names);
		return;
	}
	if (node->rrsets.len == 0)
		return;
	if (zone->n == zone->cap) {
		zone->cap = zone->cap == 0 ? 64 : 2 * zone->cap;
		zone->names = realloc(zone->names, zone->cap * sizeof *zone->names);
		assert_non_null(zone->names);
	}
	memmove(&zone->names[i + 1], &zone->names[i], (zone->n - i) * sizeof *zone->names);
	owner_set(&zone->names[i].owner, owner);
	zone->names[i].node = node_dup(node);
	zone->n++;
}

bool
zone_has_at_or_below(const struct zone *zone, struct blob owner)
{
	size_t i = lower(zone, owner);

	return i < zone->n && owner_is_at_or_below(owner_blob(&zone->names[i].owner), owner);
}

static struct blob
first_labels(struct blob owner, size_t n)
{
	struct blob out = { owner.data, 0 };

	for (; n > 0; n--)
		out.len += 1 + (size_t)owner.data[out.len];
	return out;
}

static bool
is_cut(const struct zone *zone, struct blob owner)
{
	return !blob_is(owner_last_label(owner), "*") &&
	    rrsets_have_cut(zone_get(zone, owner).rrsets);
}

/* Whether a name exists in the served zone. @param node out: its records. */
static bool
exists(const struct zone *zone, struct blob owner, struct arena *arena, struct node *node)
{
	*node = model_served(zone, owner, arena);
	if (node->rrsets.len + node->inherited.len > 0)
		return true;
	/* a block that is written but not served does not count */
	const size_t next = lower(zone, owner) + (index_of(zone, owner) >= 0);
	return next < zone->n && owner_is_at_or_below(owner_blob(&zone->names[next].owner), owner);
}

/* RFC 1034 4.3.2 and RFC 4592 over the served zone.
 * @param node out: the records that answer. */
static enum image_match_kind
zone_find(const struct zone *zone, struct blob owner, struct arena *arena,
    unsigned *encloser_labels, struct node *node)
{
	size_t n = owner.len == 0 ? 0 : owner_labels(owner);

	for (size_t i = 1; i <= n; i++) {
		*encloser_labels = (unsigned)i;
		if (!is_cut(zone, first_labels(owner, i)))
			continue;
		*node = model_served(zone, first_labels(owner, i), arena);
		return MATCH_CUT;
	}
	*encloser_labels = (unsigned)n;
	if (exists(zone, owner, arena, node) || n == 0)
		return node->rrsets.len + node->inherited.len > 0 ? MATCH_EXACT : MATCH_EMPTY;
	size_t known = n - 1;
	while (known > 0 && !exists(zone, first_labels(owner, known), arena, node))
		known--;
	*encloser_labels = (unsigned)known;
	struct owner wild;
	owner_set(&wild, first_labels(owner, known));
	*node = (struct node){ 0 };
	if (owner_push(&wild, "*", 1) != OK || !exists(zone, owner_blob(&wild), arena, node))
		return MATCH_NONE;
	return node->rrsets.len + node->inherited.len > 0 ? MATCH_WILDCARD : MATCH_EMPTY;
}

struct owner
owner_of(const char *text)
{
	struct owner out = { 0 };
	const char *end = text + strlen(text);

	while (end > text) {
		const char *start = end;
		while (start > text && start[-1] != '.')
			start--;
		assert_int_equal(owner_push(&out, start, (size_t)(end - start)), OK);
		end = start > text ? start - 1 : start;
	}
	return out;
}

struct record
record_txt(struct arena *arena, const char *text)
{
	size_t len = strlen(text);
	uint8_t *rdata = arena_alloc(arena, len + 1);

	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	return (struct record){ TYPE_TXT, 300, { rdata, len + 1 } };
}

struct record
record_naptr(struct arena *arena, const char *regexp)
{
	static const uint8_t START[] = "\0\x0a\0\x64\1u\7E2U+sip";
	size_t len = strlen(regexp);
	uint8_t *rdata = arena_alloc(arena, sizeof START + len + 1);

	memcpy(rdata, START, sizeof START - 1);
	rdata[sizeof START - 1] = (uint8_t)len;
	memcpy(rdata + sizeof START, regexp, len);
	return (struct record){ TYPE_NAPTR, 3600, { rdata, sizeof START + len + 1 } };
}

struct record
record_name(struct arena *arena, uint16_t type, const char *text)
{
	struct dname name;

	assert_int_equal(dname_parse(&name, text, strlen(text), NULL), OK);
	return (
	    struct record){ type, 86400, { arena_copy(arena, name.bytes, name.len), name.len } };
}

struct record
record_a(struct arena *arena, uint32_t address)
{
	uint8_t *rdata = arena_alloc(arena, 4);

	put_u32(rdata, address);
	return (struct record){ TYPE_A, 60, { rdata, 4 } };
}

struct record
record_soa(struct arena *arena)
{
	uint8_t *rdata = arena_alloc(arena, 4 + 4 + 20);

	memcpy(rdata, "\2ns\0\2me\0", 8);
	for (unsigned i = 1; i < 5; i++)
		put_u32(rdata + 8 + 4 * i, 300 * i);
	return (struct record){ TYPE_SOA, 3600, { rdata, 28 } };
}

struct record
record_cert(struct arena *arena, uint8_t fill, size_t len)
{
	uint8_t *rdata = arena_alloc(arena, 5 + len);

	memset(rdata, fill, 5 + len);
	return (struct record){ TYPE_CERT, 300, { rdata, 5 + len } };
}

struct record
record_numbering(struct arena *arena, struct numbering numbering)
{
	uint8_t *rdata = arena_alloc(arena, NUMBERING_RDATA_MAX);

	return (struct record){ TYPE_NUMBERING, 0, { rdata, numbering_write(rdata, &numbering) } };
}

struct node
node_of(struct arena *arena, const struct record *records, size_t n)
{
	struct node node = { 0 };

	assert_int_equal(rrsets_build(arena, &node.rrsets, records, n), OK);
	return node;
}

struct node
node_txt(struct arena *arena, const char *text)
{
	struct record record = record_txt(arena, text);

	return node_of(arena, &record, 1);
}

struct name_change
change_of(
    struct arena *arena, struct blob owner, const struct node *before, const struct node *after)
{
	struct name_change change = {
		.owner = { arena_copy(arena, owner.data, owner.len), owner.len },
	};

	rrsets_diff(arena, before->rrsets, after->rrsets, &change.removed, &change.added);
	return change;
}

size_t
emit_plain(const struct rrset *rrset, uint32_t serial, uint16_t offset, uint8_t *out)
{
	struct blob rdatas = rrset->rdatas;
	struct blob rdata;
	uint8_t *p = out;

	while (rrset_next_rdata(&rdatas, &rdata)) {
		put_u16(p, (uint16_t)(0xc000 | offset));
		put_u16(p + 2, rrset->type);
		put_u16(p + 4, 1);
		put_u32(p + 6, rrset->ttl);
		put_u16(p + 10, (uint16_t)rdata.len);
		memcpy(p + 12, rdata.data, rdata.len);
		if (rrset->type == TYPE_SOA)
			put_u32(p + 12 + rdata.len - 20, serial);
		p += 12 + rdata.len;
	}
	return (size_t)(p - out);
}

static void
assert_same_node(const struct node *a, const struct node *b)
{
	assert_int_equal(a->rrsets.len, b->rrsets.len);
	if (a->rrsets.len > 0)
		assert_memory_equal(a->rrsets.data, b->rrsets.data, a->rrsets.len);
}

void
assert_shows(const struct image_version *version, const struct zone *zone)
{
	struct arena arena;
	struct owner at = { 0 };
	struct node node;

	arena_init(&arena);
	assert_int_equal(image_slot(version), zone->slot);
	assert_int_equal(image_serial(version), zone->serial);
	for (size_t i = 0; i < zone->n; i++) {
		const struct zone_name *name = &zone->names[i];
		if (name->owner.len > 0) {
			assert_true(
			    image_next_below(version, (struct blob){ 0 }, owner_blob(&at), &at));
			assert_int_equal(at.len, name->owner.len);
			assert_memory_equal(at.bytes, name->owner.bytes, at.len);
		}
		image_get(version, owner_blob(&name->owner), &arena, &node);
		assert_same_node(&node, &name->node);
		arena_reset(&arena);
	}
	assert_false(image_next_below(version, (struct blob){ 0 }, owner_blob(&at), &at));
	arena_fini(&arena);
}

/* Check that an RRset has the records of the model: the own ones first, the
 * inherited ones in any order. */
static void
assert_same_rrset(
    const struct image_rrset *found, const struct rrset *served, struct blob own, uint32_t serial)
{
	static uint8_t want[100000];
	static uint8_t got[100000];
	struct rrset mine = { .count = 0 };
	const size_t len = rrset_sent_len(served);

	assert_int_equal(found->type, served->type);
	assert_int_equal(found->count, served->count);
	assert_int_equal(found->ttl, served->ttl);
	assert_int_equal(image_emit(found, 12, got, len - 1), 0);
	assert_int_equal(image_emit(found, 12, got, len), len);
	(void)rrset_find(own, served->type, &mine);
	mine.ttl = served->ttl;
	size_t at = emit_plain(&mine, serial, 12, want);
	if (at > 0)
		assert_memory_equal(got, want, at);
	(void)emit_plain(served, serial, 12, want);
	for (; at < len; at += 12u + get_u16(got + at + 10)) {
		assert_memory_equal(got + at, want, 10);
		assert_true(rrset_has_rdata(
		    served, (struct blob){ got + at + 12, get_u16(got + at + 10) }));
	}
}

static void
assert_same_records(
    const struct image_node *found, const struct node *node, uint32_t serial, struct arena *arena)
{
	struct image_rrset rrset;
	struct rrset served;
	uint32_t cursor = 0;
	struct node read;

	for (struct blob rest = node_served(arena, node); rrset_next(&rest, &served);) {
		assert_true(image_rrset_next(found, &cursor, &rrset));
		assert_same_rrset(&rrset, &served, node->rrsets, serial);
		assert_true(image_rrset(found, served.type, &rrset));
		assert_same_rrset(&rrset, &served, node->rrsets, serial);
	}
	assert_false(image_rrset_next(found, &cursor, &rrset));
	assert_false(image_rrset(found, TYPE_NUMBERING, &rrset));
	image_node_read(found, arena, &read);
	assert_true(blob_equal(read.rrsets, node->rrsets));
	assert_true(blob_equal(read.inherited, node->inherited));
}

void
assert_finds(const struct image_version *version, const struct zone *zone, struct blob owner)
{
	struct qname qname;
	struct image_match match;
	struct arena arena;
	struct node node;
	unsigned labels = 0;

	arena_init(&arena);
	qname_make(&qname, owner);
	image_find(version, &qname, &match);
	assert_int_equal(match.kind, zone_find(zone, owner, &arena, &labels, &node));
	assert_int_equal(match.encloser_labels, labels);
	assert_same_records(&match.node, &node, zone->serial, &arena);
	node = model_served(zone, owner, &arena);
	assert_int_equal(image_find_exact(version, owner, &match.node),
	    node.rrsets.len + node.inherited.len > 0);
	assert_same_records(&match.node, &node, zone->serial, &arena);
	arena_fini(&arena);
}

void
assert_valid(const struct image *image, const struct image_version *version)
{
	struct reason reason = { 0 };

	image_check_invariants(image);
	if (image_verify(image, version, &reason) != OK)
		fail_msg("%s", reason.text);
}
