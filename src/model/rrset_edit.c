/*
 * Builds, patches and diffs the records of a name. All three operations merge
 * sorted lists and write the result once, into a buffer sized for the worst
 * case. See RFC 2136 1.1 (duplicates) and RFC 2181 5.2, 8 (TTLs).
 */
#include "model/rrset.h"

#include "base/check.h"
#include "base/compiler.h"
#include "base/list_sort.h"
#include "dns/rdata.h"
#include "model/soa.h"

#include <stddef.h>
#include <string.h>

/* An encoding that is being written. Callers provide enough space. */
struct builder {
	uint8_t *start;
	uint8_t *pos;
	uint8_t *end;
	uint8_t *head; /* the header of the RRset that is being written */
	uint16_t count;
	size_t n_types;
};

static struct builder
builder_make(struct arena *arena, size_t space)
{
	uint8_t *start = arena_alloc(arena, space);

	return (struct builder){ .start = start, .pos = start, .end = start + space };
}

static size_t
builder_left(const struct builder *b)
{
	return (size_t)(b->end - b->pos);
}

/* Begin an RRset. */
static void
builder_open(struct builder *b, uint16_t type, uint32_t ttl)
{
	require(ttl <= TTL_MAX);
	ensure(builder_left(b) >= RRSET_HEAD_LEN);
	b->head = b->pos;
	b->count = 0;
	put_u16(b->pos, type);
	put_u32(b->pos + 2, ttl);
	b->pos += RRSET_HEAD_LEN;
}

static void
builder_add(struct builder *b, struct blob rdata)
{
	require(b->head != NULL && rdata.len <= UINT16_MAX);
	ensure(builder_left(b) >= RDATA_HEAD_LEN + rdata.len);
	put_u16(b->pos, (uint16_t)rdata.len);
	if (rdata.len > 0)
		memcpy(b->pos + RDATA_HEAD_LEN, rdata.data, rdata.len);
	b->pos += RDATA_HEAD_LEN + rdata.len;
	b->count++;
}

/* End an RRset. An empty one is discarded. */
static void
builder_close(struct builder *b)
{
	if (b->count == 0) {
		b->pos = b->head;
		return;
	}
	ensure(b->count <= RRSET_RECORDS_MAX);
	put_u16(b->head + 6, b->count);
	b->n_types++;
}

/* Copy a whole RRset. */
static void
builder_copy(struct builder *b, const struct rrset *rrset)
{
	if (rrset->count == 0)
		return;
	builder_open(b, rrset->type, rrset->ttl);
	ensure(builder_left(b) >= rrset->rdatas.len);
	memcpy(b->pos, rrset->rdatas.data, rrset->rdatas.len);
	b->pos += rrset->rdatas.len;
	b->count = rrset->count;
	builder_close(b);
}

static struct blob
builder_blob(const struct builder *b)
{
	return (struct blob){ b->start, (size_t)(b->pos - b->start) };
}

/* A record in a list that is sorted by type, then rdata. */
struct item {
	struct item *next;
	const struct record *record;
};

static int
compare_items(const void *left, const void *right)
{
	const struct record *a = ((const struct item *)left)->record;
	const struct record *b = ((const struct item *)right)->record;

	if (a->type != b->type)
		return a->type < b->type ? -1 : 1;
	return blob_compare(a->rdata, b->rdata);
}

/* Distinct records of one type, in order of their bytes. */
struct distinct {
	const struct record *record[RRSET_RECORDS_MAX];
	size_t count;
};

/* Add a record. Of duplicates, keep the one that comes last in the array given to rrsets_build. */
static enum status
distinct_add(struct distinct *distinct, const struct record *record)
{
	for (size_t i = 0; i < distinct->count; i++) {
		const struct record *other = distinct->record[i];
		if (!rdata_equal(record->type, other->rdata, record->rdata))
			continue;
		if (other > record)
			return OK;
		distinct->count--;
		memmove(distinct->record + i, distinct->record + i + 1,
		    (distinct->count - i) * sizeof distinct->record[0]);
		break;
	}
	if (distinct->count == RRSET_RECORDS_MAX)
		return ERR_FULL;
	distinct->record[distinct->count++] = record;
	return OK;
}

/* Write one RRset, consuming its records from *items. */
static enum status
build_rrset(struct builder *b, const struct item **items)
{
	struct distinct distinct UNINITIALIZED;
	const struct record *latest = (*items)->record;
	uint16_t type = latest->type;

	distinct.count = 0;
	while (*items != NULL && (*items)->record->type == type) {
		const struct record *record = (*items)->record;
		enum status status = distinct_add(&distinct, record);
		if (status != OK)
			return status;
		if (record > latest)
			latest = record;
		*items = (*items)->next;
	}
	ensure(distinct.count > 0);
	/* A TTL with the highest bit set counts as 0 (RFC 2181 8). */
	builder_open(b, type, latest->ttl <= TTL_MAX ? latest->ttl : 0);
	for (size_t k = 0; k < distinct.count; k++)
		builder_add(b, distinct.record[k]->rdata);
	builder_close(b);
	return OK;
}

enum status
rrsets_build(struct arena *arena, struct blob *out, const struct record *records, size_t n)
{
	struct item *items = arena_alloc(arena, n * sizeof *items);
	struct record *plain = NULL; /* if there is an SOA, a copy of `records` with serial 0 */
	size_t space = 0;

	for (size_t i = 0; i < n; i++) {
		require(records[i].rdata.len <= RDATA_MAX);
		space += RRSET_HEAD_LEN + RDATA_HEAD_LEN + records[i].rdata.len;
		if (records[i].type == TYPE_SOA && plain == NULL)
			plain = arena_copy(arena, records, n * sizeof *plain);
	}
	for (size_t i = 0; plain != NULL && i < n; i++) {
		if (plain[i].type == TYPE_SOA)
			plain[i].rdata = soa_without_serial(arena, plain[i].rdata);
	}
	for (size_t i = 0; i < n; i++) {
		items[i].record = plain != NULL ? &plain[i] : &records[i];
		items[i].next = i + 1 < n ? &items[i + 1] : NULL;
	}

	struct builder b = builder_make(arena, space);
	const struct item *sorted =
	    n == 0 ? NULL : list_sort(items, offsetof(struct item, next), compare_items);
	while (sorted != NULL) {
		enum status status = build_rrset(&b, &sorted);
		if (status != OK)
			return status;
	}
	if (b.n_types > NODE_TYPES_MAX)
		return ERR_FULL;
	*out = builder_blob(&b);
	debug_check(rrsets_check_invariants(*out));
	return OK;
}

/* The next RRset of a list that is being merged. */
struct front {
	struct blob rest;
	struct rrset rrset;
	bool has_next; /* false at the end of the list */
};

static void
front_next(struct front *front)
{
	front->has_next = rrset_next(&front->rest, &front->rrset);
}

static struct front
front_make(struct blob rrsets)
{
	struct front front = { .rest = rrsets };

	front_next(&front);
	return front;
}

/* The next RRset if it has this type, else an empty one. */
static struct rrset
front_at(const struct front *front, uint32_t type)
{
	if (front->has_next && front->rrset.type == type)
		return front->rrset;
	return (struct rrset){ .type = (uint16_t)type };
}

/* Skip the next RRset if it has this type. */
static void
front_skip(struct front *front, uint32_t type)
{
	if (front->has_next && front->rrset.type == type)
		front_next(front);
}

/* Return the type of the list's next RRset if it is below `lowest`, and otherwise `lowest`. */
static uint32_t
front_lowest(uint32_t lowest, const struct front *front)
{
	return front->has_next && front->rrset.type < lowest ? front->rrset.type : lowest;
}

/* The next record of a list that is being merged. */
struct cursor {
	struct blob rest;
	struct blob rdata;
	bool has_next;
};

static void
cursor_next(struct cursor *cursor)
{
	cursor->has_next = rrset_next_rdata(&cursor->rest, &cursor->rdata);
}

static struct cursor
cursor_make(struct blob rdatas)
{
	struct cursor cursor = { .rest = rdatas };

	cursor_next(&cursor);
	return cursor;
}

/* Compare the next records. An exhausted list sorts last. */
static int
cursor_compare(const struct cursor *a, const struct cursor *b)
{
	if (!a->has_next && !b->has_next)
		return 0;
	if (!a->has_next || !b->has_next)
		return a->has_next ? -1 : 1;
	return blob_compare(a->rdata, b->rdata);
}

/*
 * Merge the records of one type: (before - removed) + added.
 * @return false if `before` lacks a record that is to be removed, or already has one that is to be
 * added.
 */
static bool
merge_records(struct builder *b, const struct rrset *before, const struct rrset *removed,
    const struct rrset *added)
{
	struct cursor old = cursor_make(before->rdatas);
	struct cursor gone = cursor_make(removed->rdatas);
	struct cursor fresh = cursor_make(added->rdatas);

	while (old.has_next || fresh.has_next) {
		if (old.has_next && cursor_compare(&old, &gone) == 0) {
			cursor_next(&old);
			cursor_next(&gone);
			continue;
		}
		int order = cursor_compare(&old, &fresh);
		if (order == 0)
			return false;
		struct cursor *first = order < 0 ? &old : &fresh;
		builder_add(b, first->rdata);
		cursor_next(first);
	}
	require(old.rest.len + fresh.rest.len == 0);
	return !gone.has_next;
}

static enum status
patch_rrset(struct builder *b, const struct rrset *before, const struct rrset *removed,
    const struct rrset *added)
{
	bool some_stay = before->count > removed->count;
	uint32_t ttl = some_stay ? before->ttl : added->ttl;

	require(removed->type == before->type && added->type == before->type);
	if (removed->count > before->count || (removed->count > 0 && removed->ttl != before->ttl) ||
	    (added->count > 0 && added->ttl != ttl))
		return ERR_DIVERGED;
	if (before->count - removed->count + added->count > RRSET_RECORDS_MAX)
		return ERR_FULL;
	builder_open(b, before->type, ttl);
	if (!merge_records(b, before, removed, added))
		return ERR_DIVERGED;
	struct rrset merged = { .type = before->type,
		.count = b->count,
		.rdatas = {
		    b->head + RRSET_HEAD_LEN, (size_t)(b->pos - b->head) - RRSET_HEAD_LEN } };
	if (!rrset_is_distinct(&merged))
		return ERR_DIVERGED;
	builder_close(b);
	return OK;
}

/* Assert that a patch has preserved the invariants. The database does not revalidate what it reads
 * from disk, so `before` may already be corrupt, and then nothing is asserted. */
static void
check_patched(struct blob before, struct blob after)
{
	if (rrsets_check(before) == OK)
		rrsets_check_invariants(after);
}

enum status
rrsets_patch(struct arena *arena, struct blob *out, struct blob before, struct blob removed,
    struct blob added)
{
	/* Most patches create a new name, and then there is nothing to merge. */
	if (before.len == 0 && removed.len == 0) {
		*out = added;
		return OK;
	}
	struct builder b = builder_make(arena, before.len + added.len);
	struct front old = front_make(before);
	struct front gone = front_make(removed);
	struct front fresh = front_make(added);

	while (old.has_next || gone.has_next || fresh.has_next) {
		uint32_t type = front_lowest(UINT32_MAX, &old);
		type = front_lowest(type, &gone);
		type = front_lowest(type, &fresh);
		struct rrset old_set = front_at(&old, type);
		struct rrset gone_set = front_at(&gone, type);
		struct rrset fresh_set = front_at(&fresh, type);
		if (gone_set.count == 0 && (old_set.count == 0 || fresh_set.count == 0)) {
			builder_copy(&b, old_set.count > 0 ? &old_set : &fresh_set);
		} else {
			enum status status = patch_rrset(&b, &old_set, &gone_set, &fresh_set);
			if (status != OK)
				return status;
		}
		front_skip(&old, type);
		front_skip(&gone, type);
		front_skip(&fresh, type);
	}
	/* The loop stops at a malformed RRset, which must not be dropped silently. */
	require(old.rest.len + gone.rest.len + fresh.rest.len == 0);
	if (b.n_types > NODE_TYPES_MAX)
		return ERR_FULL;
	*out = builder_blob(&b);
	debug_check(check_patched(before, *out));
	return OK;
}

/* Write the records that only `before` has to `removed`, and those that only `after` has to
 * `added`. */
static void
diff_records(struct builder *removed, struct builder *added, const struct rrset *before,
    const struct rrset *after)
{
	struct cursor old = cursor_make(before->rdatas);
	struct cursor new = cursor_make(after->rdatas);

	/* A new TTL changes every record of the RRset (RFC 2181 5.2), so the caller handles that
	 * case. */
	require(before->type == after->type && before->ttl == after->ttl);
	builder_open(removed, before->type, before->ttl);
	builder_open(added, after->type, after->ttl);
	while (old.has_next || new.has_next) {
		int order = cursor_compare(&old, &new);
		if (order < 0)
			builder_add(removed, old.rdata);
		else if (order > 0)
			builder_add(added, new.rdata);
		if (order <= 0)
			cursor_next(&old);
		if (order >= 0)
			cursor_next(&new);
	}
	builder_close(removed);
	builder_close(added);
}

void
rrsets_diff(struct arena *arena, struct blob before, struct blob after, struct blob *removed,
    struct blob *added)
{
	struct builder gone = builder_make(arena, before.len);
	struct builder fresh = builder_make(arena, after.len);
	struct front old = front_make(before);
	struct front new = front_make(after);

	while (old.has_next || new.has_next) {
		uint32_t type = front_lowest(UINT32_MAX, &old);
		type = front_lowest(type, &new);
		struct rrset old_set = front_at(&old, type);
		struct rrset new_set = front_at(&new, type);
		if (old_set.ttl == new_set.ttl && old_set.count > 0 && new_set.count > 0) {
			diff_records(&gone, &fresh, &old_set, &new_set);
		} else {
			builder_copy(&gone, &old_set);
			builder_copy(&fresh, &new_set);
		}
		front_skip(&old, type);
		front_skip(&new, type);
	}
	require(old.rest.len + new.rest.len == 0);
	*removed = builder_blob(&gone);
	*added = builder_blob(&fresh);
}

/* Add the records of two RRsets. A record that is in both is added only once. */
static void
unite_records(struct builder *b, const struct rrset *left, const struct rrset *right)
{
	struct cursor x = cursor_make(left->rdatas);
	struct cursor y = cursor_make(right->rdatas);

	while (x.has_next || y.has_next) {
		const int order = cursor_compare(&x, &y);
		builder_add(b, order <= 0 ? x.rdata : y.rdata);
		if (order <= 0)
			cursor_next(&x);
		if (order >= 0)
			cursor_next(&y);
	}
}

/* Whether two RRsets together stay within the limits on the count and size of one RRset. */
static bool
fit_together(const struct rrset *left, const struct rrset *right)
{
	return left->count + right->count <= RRSET_RECORDS_MAX &&
	    rrset_sent_len(left) + rrset_sent_len(right) <= RRSET_SENT_MAX;
}

struct blob
node_served(struct arena *arena, const struct node *node)
{
	if (node->rrsets.len == 0 || node->inherited.len == 0)
		return node->rrsets.len > 0 ? node->rrsets : node->inherited;
	struct builder b = builder_make(arena, node->rrsets.len + node->inherited.len);
	struct front own = front_make(node->rrsets);
	struct front inherited = front_make(node->inherited);

	while (own.has_next || inherited.has_next) {
		uint32_t type = front_lowest(UINT32_MAX, &own);
		type = front_lowest(type, &inherited);
		const struct rrset own_set = front_at(&own, type);
		struct rrset inherited_set = front_at(&inherited, type);
		if (own_set.count > 0 && !fit_together(&own_set, &inherited_set))
			inherited_set = (struct rrset){ .type = own_set.type };
		bool is_own_ttl = inherited_set.count == 0 ||
		    (own_set.count > 0 && own_set.ttl < inherited_set.ttl);
		builder_open(&b, own_set.type, is_own_ttl ? own_set.ttl : inherited_set.ttl);
		unite_records(&b, &own_set, &inherited_set);
		builder_close(&b);
		front_skip(&own, type);
		front_skip(&inherited, type);
	}
	return b.n_types <= NODE_TYPES_MAX ? builder_blob(&b) : node->rrsets;
}

struct record *
rrsets_list(struct arena *arena, struct blob rrsets, size_t *n, size_t n_spare)
{
	struct rrset rrset;
	struct blob rdata;
	size_t cap = n_spare;

	for (struct blob rest = rrsets; rrset_next(&rest, &rrset);)
		cap += rrset.count;
	struct record *records = arena_alloc(arena, cap * sizeof *records);
	*n = 0;
	while (rrset_next(&rrsets, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata))
			records[(*n)++] = (struct record){ rrset.type, rrset.ttl, rdata };
	}
	return records;
}

struct blob
rrsets_omit(struct arena *arena, struct blob rrsets,
    bool (*is_omitted)(const struct record *record, const void *arg), const void *arg)
{
	size_t n_kept = 0;
	size_t n;

	struct record *records = rrsets_list(arena, rrsets, &n, 0);
	for (size_t i = 0; i < n; i++) {
		if (!is_omitted(&records[i], arg))
			records[n_kept++] = records[i];
	}
	if (n_kept < n)
		ensure(rrsets_build(arena, &rrsets, records, n_kept) == OK);
	return rrsets;
}
