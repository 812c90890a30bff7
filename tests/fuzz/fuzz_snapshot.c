/*
 * Snapshots from other registrars, frame by frame: one byte of type, two of
 * length, then the body. The hash is trivial, so that a fuzzer gets past it.
 */
#include "fuzz/fuzz.h"

#include "cluster/wire/snapshot_stream.h"
#include "model/node.h"

#include <string.h>

static void
easy_hash(struct hash *out, const void *data, size_t len)
{
	(void)data;
	memset(out, (int)(len % 251), sizeof *out);
}

static const struct hash_ops hash_ops = { easy_hash };

/* Names and slots that were read so far. */
struct seen {
	struct owner last;
	uint64_t slot;     /* 0: nothing yet */
	uint64_t event;    /* slot of the last history entry */
	uint64_t retained; /* slot of the last retained changeset */
	bool has_names;
	bool has_slots;
};

static enum status
on_begin(void *arg, const struct pull_state *first)
{
	struct seen *seen = arg;

	FUZZ_CHECK(seen->slot == 0 && first->slot != 0);
	seen->slot = first->slot;
	return OK;
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct seen *seen = arg;

	FUZZ_CHECK(seen->slot != 0 && !seen->has_slots);
	FUZZ_CHECK(owner_is_valid(owner) && node->rrsets.len > 0);
	FUZZ_CHECK(!seen->has_names || owner_compare(owner, owner_blob(&seen->last)) > 0);
	owner_set(&seen->last, owner);
	seen->has_names = true;
	return OK;
}

static enum status
on_slot(void *arg, const struct changeset_header *header, const struct snapshot_slot *slot)
{
	struct seen *seen = arg;

	FUZZ_CHECK(header->slot == ++seen->slot);
	for (size_t i = 0; i < slot->n_transactions; i++)
		for (size_t k = 0; k < slot->missing[i].n_changes; k++)
			FUZZ_CHECK(owner_is_valid(slot->missing[i].changes[k].owner));
	seen->has_slots = true;
	return OK;
}

static enum status
on_events(void *arg, const struct history_entry *entry)
{
	struct seen *seen = arg;

	FUZZ_CHECK(!seen->has_slots && entry->slot != 0 && entry->slot <= seen->slot &&
	    entry->slot >= seen->event);
	FUZZ_CHECK(entry->events.len == 0 || events_check(entry->events));
	seen->event = entry->slot;
	return OK;
}

static void
on_retained(void *arg, const struct changeset_header *header, struct blob value)
{
	struct seen *seen = arg;

	FUZZ_CHECK(!seen->has_slots && value.len >= CHANGESET_HEADER_LEN);
	FUZZ_CHECK(header->slot > seen->retained && header->slot <= seen->slot);
	seen->retained = header->slot;
}

/* After a lost connection the receiver can ask for the rest. */
static void
check_remaining(const struct snapshot_stream *parser)
{
	uint8_t body[PULL_MAX];
	struct writer w = writer_make(body, sizeof body);
	struct pull rest;
	struct pull read;

	snapshot_stream_remaining(parser, &rest);
	pull_write(&w, &rest);
	FUZZ_CHECK(pull_read(&read, (struct blob){ body, writer_len(&w) }) == OK);
	FUZZ_CHECK(read.value == rest.value && read.names == rest.names);
	FUZZ_CHECK(read.changes_slot == rest.changes_slot);
}

/* The next frame. @return false: there is none. */
static bool
next_frame(struct reader *r, enum peer_frame *type, struct blob *body)
{
	static const enum peer_frame types[] = { PEER_STATE, PEER_NODES, PEER_CHANGESET, PEER_END,
		PEER_EVENTS };

	if (reader_left(r) < 3)
		return false;
	*type = types[read_u8(r) % (sizeof types / sizeof types[0])];
	body->len = read_u16(r);
	if (body->len > reader_left(r))
		body->len = reader_left(r);
	body->data = reader_advance(r, body->len);
	return true;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct seen seen = { .slot = 0 };
	const struct snapshot_stream_sink sink = { &seen, on_begin, on_node, on_slot, on_events,
		on_retained };
	struct reader r = reader_make(data, len);
	struct reason reason = { "" };
	struct arena kept;
	struct arena passed;
	struct snapshot_stream parser;
	enum status status = OK;
	enum peer_frame type;
	struct blob body;

	arena_init(&kept);
	arena_init(&passed);
	snapshot_stream_init(&parser, &hash_ops, &sink, &kept, &passed);
	while (status == OK && next_frame(&r, &type, &body)) {
		status = snapshot_stream_feed(&parser, type, body, &reason);
		if (status == OK)
			check_remaining(&parser);
		else
			FUZZ_CHECK(reason.text[0] != '\0');
	}
	FUZZ_CHECK(parser.phase != SNAPSHOT_DONE || parser.at.slot == seen.slot);
	arena_fini(&kept);
	arena_fini(&passed);
	return 0;
}
