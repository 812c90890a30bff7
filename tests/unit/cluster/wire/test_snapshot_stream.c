/*
 * cluster/wire/snapshot_stream: ranges that show different slots become one
 * state, and what does not fit together is refused.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "cluster/wire/snapshot_stream.h"
#include "model/node.h"
#include "crypto/crypto.h"

#include <stdlib.h>

enum { NAMES = 6, FRAMES_MAX = 16, TYPE_TXT = 16 };

struct frame {
	enum peer_frame type;
	struct blob body;
};

/* A state of six names: slot 2 adds x to the first and the fourth, slot 3
 * removes the second and the sixth. Names 1-3 are read at slot 1, 4 at 2, the
 * rest at 3. */
struct fixture {
	struct arena arena;
	struct arena kept;
	struct arena passed;
	struct frame frames[FRAMES_MAX];
	size_t n;
	struct digest digest; /* after slot 3 */
	uint64_t events_sum;
	struct hash hashes[8];
	struct snapshot_stream parser;
	struct reason reason;
	/* what the sink saw */
	unsigned n_names;
	unsigned n_slots;
	unsigned n_changes;
	struct owner changed[4];
};

static struct blob
records(struct fixture *f, const char *text)
{
	uint8_t rdata[32];
	struct blob out;

	rdata[0] = (uint8_t)strlen(text);
	memcpy(rdata + 1, text, strlen(text));
	const struct record record = {
		.type = TYPE_TXT, .ttl = 300, .rdata = { rdata, strlen(text) + 1 }
	};
	assert_int_equal(rrsets_build(&f->arena, &out, &record, 1), OK);
	return out;
}

static struct blob
name(struct fixture *f, unsigned i)
{
	const uint8_t owner[2] = { 1, (uint8_t)('a' + i) };

	return (struct blob){ arena_copy(&f->arena, owner, 2), 2 };
}

static void
add(struct fixture *f, enum peer_frame type, struct blob body)
{
	assert_in_range(f->n, 0, FRAMES_MAX - 1);
	f->frames[f->n++] = (struct frame){ type, body };
}

static void
add_state(struct fixture *f, uint64_t slot, const struct digest *digest)
{
	const struct pull_state state = { .version = VERSION_FIRST,
		.slot = slot,
		.hash = f->hashes[slot],
		.digest = digest_hash(digest),
		.events_sum = f->events_sum,
		.n_nodes = NAMES };
	uint8_t *body = arena_alloc(&f->arena, PULL_STATE_LEN);
	struct writer w = writer_make(body, PULL_STATE_LEN);

	pull_state_write(&w, &state);
	add(f, PEER_STATE, (struct blob){ body, writer_len(&w) });
}

/* Names from, ... to - 1 with these records; NULL: not there. */
static void
add_names(struct fixture *f, uint64_t slot, unsigned from, unsigned to, const char *const *texts)
{
	uint8_t *space = arena_alloc(&f->arena, 4096);
	struct writer w = writer_make(space + SNAPSHOT_HEAD_MAX, 4096 - SNAPSHOT_HEAD_MAX);
	struct owner last;

	for (unsigned i = from; i < to; i++) {
		const struct node node = { .rrsets = texts[i] == NULL ? (struct blob){ 0 } :
									records(f, texts[i]) };
		if (texts[i] != NULL)
			node_write(&w, name(f, i), &node);
	}
	owner_set(&last, name(f, to - 1));
	uint8_t *body =
	    snapshot_head_write(space + SNAPSHOT_HEAD_MAX, slot, to == NAMES ? NULL : &last);
	add(f, PEER_NODES,
	    (struct blob){ body, writer_len(&w) + (size_t)(space + SNAPSHOT_HEAD_MAX - body) });
}

/* Two names change from one text to another. */
static void
add_slot(struct fixture *f, uint64_t slot, const unsigned names[2], const char *before,
    const char *after)
{
	struct name_change changes[2];
	struct changeset_header header = {
		.version = VERSION_FIRST, .slot = slot, .serial = 1, .previous = f->hashes[slot - 1]
	};
	const struct transaction transaction = {
		.channel = CHANNEL_CONTROL, .changes = changes, .n_changes = 2
	};
	struct blob value;

	for (int i = 0; i < 2; i++)
		changes[i] = (struct name_change){
			.owner = name(f, names[i]),
			.removed = before == NULL ? (struct blob){ 0 } : records(f, before),
			.added = after == NULL ? (struct blob){ 0 } : records(f, after),
		};
	assert_int_equal(changeset_encode(&f->arena, &value, &header, &transaction, 1), OK);
	hash_ops_sodium.blake2b(&f->hashes[slot], value.data, value.len);
	add(f, PEER_CHANGESET, value);
}

static int
set_up(void **state)
{
	static const char *const before[NAMES] = { NULL, "o", "o", NULL, "o", "o" };
	static const char *const after[NAMES] = { "x", NULL, "o", "x", "o", NULL };
	struct fixture *f = calloc(1, sizeof *f);
	struct digest none = { { 0 } };

	if (f == NULL)
		return -1;
	*state = f;
	arena_init(&f->arena);
	arena_init(&f->kept);
	arena_init(&f->passed);
	for (unsigned i = 0; i < NAMES; i++) {
		const struct node node = { .rrsets = after[i] == NULL ? (struct blob){ 0 } :
									records(f, after[i]) };
		digest_node(&f->digest, &hash_ops_sodium, name(f, i), &node);
	}
	memset(&f->hashes[1], 7, sizeof f->hashes[1]);
	add_state(f, 1, &none);
	add_names(f, 1, 0, 3, before);
	add_names(f, 2, 3, 4, after);
	add_names(f, 3, 4, NAMES, after);
	add_slot(f, 2, (const unsigned[2]){ 0, 3 }, NULL, "x");
	add_slot(f, 3, (const unsigned[2]){ 1, 5 }, "o", NULL);
	add_state(f, 3, &f->digest);
	return 0;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	arena_fini(&f->arena);
	arena_fini(&f->kept);
	arena_fini(&f->passed);
	free(f);
	return 0;
}

#define FIXTURE set_up, tear_down, struct fixture *f

static enum status
on_begin(void *arg, const struct pull_state *first)
{
	(void)arg;
	assert_int_equal(first->slot, 1);
	return OK;
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct fixture *f = arg;

	(void)owner;
	(void)node;
	f->n_names++;
	return OK;
}

static enum status
on_slot(void *arg, const struct changeset_header *header, const struct snapshot_slot *slot)
{
	struct fixture *f = arg;

	f->n_slots++;
	assert_int_equal(header->slot, 1 + f->n_slots);
	for (size_t i = 0; i < slot->n_transactions; i++) {
		for (size_t k = 0; k < slot->missing[i].n_changes; k++)
			owner_set(&f->changed[f->n_changes++], slot->missing[i].changes[k].owner);
	}
	return OK;
}

/* Feed all frames. @return what the first refusal says. */
static enum status
receive_all(struct fixture *f, const struct snapshot_stream_sink *sink)
{
	enum status status = OK;

	arena_reset(&f->kept);
	snapshot_stream_init(&f->parser, &hash_ops_sodium, sink, &f->kept, &f->passed);
	for (size_t i = 0; i < f->n && status == OK; i++)
		status = snapshot_stream_feed(
		    &f->parser, f->frames[i].type, f->frames[i].body, &f->reason);
	return status;
}

/* An empty state at slot 6, with the changesets 1, 2, 5 and 6 as frames 2 to 5.
 * The slots 3 and 4 were skipped. */
static void
make_retained(struct fixture *f)
{
	static const char *const no_names[NAMES] = { NULL };
	static const unsigned slots[] = { 1, 2, 5, 6 };
	const struct digest none = { { 0 } };

	f->n = 2;
	for (size_t i = 0; i < 4; i++) {
		add_slot(f, slots[i], (const unsigned[2]){ 0, 3 }, NULL, "x");
		f->hashes[4] = f->hashes[2];
	}
	add_state(f, 6, &none);
	f->n = 0;
	add_state(f, 6, &none);
	add_names(f, 6, 0, NAMES, no_names);
	f->n = 7;
}

/* Rule: the retained changesets may begin anywhere, but must reach the state
 * without a hole. */
TEST(snapshot_stream_feed__retained_changeset_missing__refused, FIXTURE)
{
	for (size_t i = 2; i <= 5; i++) {
		make_retained(f);
		assert_int_equal(receive_all(f, NULL), OK);
		memmove(f->frames + i, f->frames + i + 1, (--f->n - i) * sizeof f->frames[0]);
		assert_int_equal(receive_all(f, NULL), i == 2 ? OK : ERR_MALFORMED);
	}
}

/* Rule: a peer cannot alter a retained changeset, although no digest covers
 * it. */
TEST(snapshot_stream_feed__retained_changeset_altered__refused, FIXTURE)
{
	make_retained(f);
	for (size_t i = 2; i <= 5; i++) {
		uint8_t *body = (uint8_t *)(uintptr_t)f->frames[i].body.data;
		for (size_t k = 0; k < f->frames[i].body.len; k++) {
			body[k] ^= 1;
			if (receive_all(f, NULL) == OK)
				fail_msg("frame %zu, byte %zu", i, k);
			body[k] ^= 1;
		}
	}
	assert_int_equal(receive_all(f, NULL), OK);
}

/* One state, though it was read while it changed. */
TEST(snapshot_stream_feed__ranges_of_three_slots__last_one, FIXTURE)
{
	const struct snapshot_stream_sink sink = { f, on_begin, on_node, on_slot, NULL, NULL };

	assert_int_equal(receive_all(f, &sink), OK);
	assert_int_equal(f->parser.phase, SNAPSHOT_DONE);
	assert_int_equal(f->parser.at.slot, 3);
	assert_true(digest_equal(&f->parser.digest, &f->digest));
	assert_int_equal(f->n_names, 4);
	assert_int_equal(f->n_slots, 2);
	/* of slot 2 only name 0, of slot 3 only name 1: the rest shows them */
	assert_int_equal(f->n_changes, 2);
	assert_memory_equal(f->changed[0].bytes, name(f, 0).data, 2);
	assert_memory_equal(f->changed[1].bytes, name(f, 1).data, 2);
}

/* Frames left out, doubled or exchanged are never a snapshot. */
TEST(snapshot_stream_feed__frame_missing_or_moved__refused, FIXTURE)
{
	struct frame all[FRAMES_MAX];
	size_t n = f->n;

	memcpy(all, f->frames, sizeof all);
	for (size_t i = 0; i < n; i++) {
		memmove(f->frames + i, all + i + 1, (n - i - 1) * sizeof *all);
		f->n = n - 1;
		if (receive_all(f, NULL) == OK && f->parser.phase == SNAPSHOT_DONE)
			fail_msg("frame %zu is not missed", i);
		memcpy(f->frames, all, sizeof all);
		memcpy(f->frames + i + 1, all + i, (n - i) * sizeof *all);
		f->n = n + 1;
		if (receive_all(f, NULL) == OK)
			fail_msg("frame %zu may come twice", i);
		memcpy(f->frames, all, sizeof all);
	}
}

/* Every flipped bit is seen, by the digest at the latest; but for the slot of a
 * range in which nothing changed. */
TEST(snapshot_stream_feed__each_bit_of_names_flipped__refused, FIXTURE)
{
	for (size_t i = 1; i <= 3; i++) {
		uint8_t *body = (uint8_t *)(uintptr_t)f->frames[i].body.data;
		for (size_t k = 64; k < f->frames[i].body.len * 8; k++) {
			body[k / 8] ^= (uint8_t)(1 << k % 8);
			if (receive_all(f, NULL) == OK)
				fail_msg("frame %zu, bit %zu", i, k);
			body[k / 8] ^= (uint8_t)(1 << k % 8);
		}
	}
	assert_int_equal(receive_all(f, NULL), OK);
}

/* Rule: a state with another digest than its last STATE is refused. */
TEST(snapshot_stream_feed__other_digest__diverged, FIXTURE)
{
	f->n--;
	f->digest.lane[2]++;
	add_state(f, 3, &f->digest);
	assert_int_equal(receive_all(f, NULL), ERR_DIVERGED);
	assert_non_null(strstr(f->reason.text, "match its checksum"));
}

/* Add a frame with an entry for each slot and index. */
static void
add_events(struct fixture *f, const unsigned (*positions)[2], size_t n)
{
	const struct history_event event = { .kind = EVENT_KEY_CREATED, .to = "1510" };
	struct writer w = writer_make(arena_alloc(&f->arena, 1024), 1024);

	for (size_t i = 0; i < n; i++) {
		const struct history_entry entry = { .slot = positions[i][0],
			.at = (uint16_t)positions[i][1],
			.events = events_encode(&f->arena, &event, 1) };
		const struct blob encoded = history_entry_encode(&f->arena, &entry);
		snapshot_event_write(&w, &entry, encoded);
		f->events_sum += history_entry_sum(&entry, encoded);
	}
	add(f, PEER_EVENTS, (struct blob){ w.start, writer_len(&w) });
}

/* Rule: a snapshot with a gap in its history is refused. */
TEST(snapshot_stream_feed__event_missing__diverged, FIXTURE)
{
	static const unsigned positions[][2] = { { 1, 0 }, { 1, 5 } };
	const struct frame slots[] = { f->frames[4], f->frames[5] };

	f->n = 4; /* all names */
	add_events(f, positions, 2);
	add(f, PEER_CHANGESET, slots[0].body);
	add(f, PEER_CHANGESET, slots[1].body);
	add_state(f, 3, &f->digest);
	assert_int_equal(receive_all(f, NULL), OK);
	f->frames[4].body.len /= 2;
	assert_int_equal(receive_all(f, NULL), ERR_DIVERGED);
	assert_non_null(strstr(f->reason.text, "history is incomplete"));
}

/* Rule: events come once, in order, in whole slots, and only those of slots
 * whose changesets do not follow. A broken transfer resumes behind them. */
TEST(snapshot_stream_feed__events_out_of_order__refused, FIXTURE)
{
	static const unsigned wrong[][2][2] = { { { 1, 1 }, { 1, 1 } }, { { 1, 1 }, { 1, 0 } },
		{ { 0, 0 }, { 1, 0 } }, { { 1, 0 }, { 2, 0 } } };
	static const unsigned right[][2] = { { 1, 0 }, { 1, 5 } };
	struct pull rest;

	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		f->n = 4; /* all names */
		add_events(f, wrong[i], 2);
		assert_int_equal(receive_all(f, NULL), ERR_MALFORMED);
	}
	f->n = 4;
	add_events(f, right, 2);
	assert_int_equal(receive_all(f, NULL), OK);
	snapshot_stream_remaining(&f->parser, &rest);
	assert_int_equal(rest.events_slot, 1);
	add_events(f, (const unsigned[][2]){ { 1, 6 } }, 1);
	assert_int_equal(receive_all(f, NULL), ERR_MALFORMED);
	f->n = 4;
	add_slot(f, 2, (const unsigned[2]){ 0, 3 }, NULL, "x");
	add_events(f, right, 1);
	assert_int_equal(receive_all(f, NULL), ERR_MALFORMED);
}

/* Rule: a state that broke off after any frame says what is missing. */
TEST(snapshot_stream_remaining__after_each_frame__what_is_missing, FIXTURE)
{
	static const struct {
		uint64_t value;
		uint64_t last_slot;
		enum pull_names names;
		unsigned last;
	} rest[] = {
		{ 0, 0, PULL_NO_NAMES, 0 },
		{ 1, 1, PULL_NO_NAMES, 0 },
		{ 1, 1, PULL_NAMES_TO, 2 },
		{ 1, 2, PULL_NAMES_TO, 3 },
		{ 1, 3, PULL_ALL_NAMES, 0 },
		{ 2, 3, PULL_ALL_NAMES, 0 },
		{ 3, 3, PULL_ALL_NAMES, 0 },
	};
	struct pull out;

	for (f->n = 0; f->n < sizeof rest / sizeof rest[0]; f->n++) {
		assert_int_equal(receive_all(f, NULL), OK);
		snapshot_stream_remaining(&f->parser, &out);
		assert_int_equal(out.value, rest[f->n].value);
		assert_int_equal(out.last_slot, rest[f->n].last_slot);
		assert_int_equal(out.names, rest[f->n].names);
		if (out.names == PULL_NAMES_TO)
			assert_memory_equal(out.last.bytes, name(f, rest[f->n].last).data, 2);
	}
}

/* Rule: a resumed snapshot includes all changes since the interruption. */
TEST(snapshot_stream_feed__went_on_later__last_slot, FIXTURE)
{
	static const char *const after[NAMES] = { "x", NULL, "x", "x", "x", NULL };
	struct digest digest = { { 0 } };

	for (unsigned i = 0; i < NAMES; i++) {
		const struct node node = { .rrsets = after[i] == NULL ? (struct blob){ 0 } :
									records(f, after[i]) };
		digest_node(&digest, &hash_ops_sodium, name(f, i), &node);
	}
	f->n--;
	add_slot(f, 4, (const unsigned[2]){ 2, 4 }, "o", "x");
	add_state(f, 4, &digest);
	assert_int_equal(receive_all(f, NULL), OK);
	assert_int_equal(f->parser.phase, SNAPSHOT_DONE);
	assert_int_equal(f->parser.at.slot, 4);
}

TEST_MAIN(NULL, NULL)
