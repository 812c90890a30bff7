/*
 * Preserves the old slots when the slot number jumps ahead
 * (replica/setup/slot_bump.h). Segments cannot contain a gap, so their slots
 * are copied into chunks before the journal restarts. Until that restart,
 * journal_open deletes these chunks, so a crash needs no repair. An accepted
 * but undecided value is renumbered to follow the gap. Runs before the engine
 * starts.
 */
#include "storage/journal/internal.h"

#include "base/xalloc.h"
#include "model/changeset.h"
#include "model/soa.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Read the values of a chunk from a slot down to `low`, or until it is full.
 * @param chunk out: first and n, also after an error. */
static enum status
collect(struct journal *journal, struct chunk *chunk, uint64_t slot,
    uint64_t low, struct arena *arena, struct blob *values)
{
	enum status status = OK;

	chunk->first = slot + 1;
	chunk->n = 0;
	for (size_t len = 0; chunk->first > low && len < JOURNAL_CHUNK_LEN &&
	     chunk->n < JOURNAL_CHUNK_SLOTS;
	     chunk->first--) {
		status = journal_read(journal, chunk->first - 1, arena,
		    &values[chunk->n]);
		if (status != OK)
			break;
		len += values[chunk->n++].len;
	}
	return status;
}

/* @param last of the newest chunk. */
static enum status
copy_slots(struct journal *journal, uint64_t last, struct reason *reason)
{
	struct blob *values = xcalloc(JOURNAL_CHUNK_SLOTS, sizeof *values);
	struct chunk chunk = { .last = last };
	uint64_t slot = journal_slot_before(journal, journal->applied_slot + 1);
	uint64_t oldest = journal->segments[0].after_slot + 1;
	size_t i = journal->n_segments - 1;
	enum status status = OK;
	enum status read = OK;
	struct arena arena;

	/* The segments are empty, so extend the newest chunk. */
	if (slot < oldest && journal->n_chunks > 0)
		oldest = journal->chunks[0].first;
	arena_init(&arena);
	while (slot >= oldest && read == OK && status == OK) {
		/* A chunk expires as a whole, so it stays within a segment. */
		while (i > 0 && journal->segments[i].after_slot >= slot)
			i--;
		read = collect(journal, &chunk, slot,
		    i > 0 && journal->segments[i].after_slot >= oldest ?
			journal->segments[i].after_slot + 1 :
			oldest,
		    &arena, values);
		if (chunk.n > 0)
			status = chunk_write(journal, &chunk, values, reason);
		slot = chunk.last = chunk.first - 1;
		arena_reset(&arena);
	}
	arena_fini(&arena);
	free(values);
	if (status != OK || (read != ERR_FULL && read != ERR_BUSY))
		return status;
	reason_set(reason, "the changes of slot %" PRIu64 " cannot be read: %s",
	    slot, status_text(read));
	return read;
}

/*
 * Build the entry that accepts the undecided value for the slot after `slot`.
 * The lost registrars may also have used its serial, so that advances by the
 * same amount.
 */
static enum status
renumber(struct journal *journal, uint64_t slot, struct arena *arena,
    struct entry *out, struct reason *reason)
{
	const struct journal_state *state = &journal->state;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions;

	*out = (struct entry){ .kind = ENTRY_ACCEPTED,
		.slot = slot + 1,
		.ballot = state->promised };
	enum status status = value_read(&journal->config, state->accepted_at,
	    &state->accepted_hash, arena, &out->value, &out->hash, reason);
	if (status != OK)
		return status;
	status = changeset_decode(arena, &header, &transactions,
	    &n_transactions, out->value);
	if (status == OK) {
		header.slot = out->slot;
		header.serial = serial_next(header.serial +
		    (uint32_t)(slot - state->applied_slot) - 1);
		status = changeset_encode(arena, &out->value, &header,
		    transactions, n_transactions);
	}
	if (status == OK)
		journal->config.hash->blake2b(&out->hash, out->value.data,
		    out->value.len);
	else
		reason_set(reason, "the changeset that was accepted last is %s",
		    status_text(status));
	return status;
}

enum status
skip_to_slot(struct journal *journal, uint64_t slot, const struct hash *hash,
    struct reason *reason)
{
	const struct journal_state *state = &journal->state;
	const struct entry chosen = { .kind = ENTRY_CHOSEN,
		.slot = state->applied_slot + 1,
		.hash = *hash };
	enum status status = OK;
	struct entry accepted;
	struct arena arena;

	/* the journal learns of a decision only with its next record */
	if (state->is_accepted && slot > chosen.slot &&
	    memcmp(&state->accepted_hash, hash, sizeof *hash) == 0)
		status = journal_write(journal, &chosen, 1, reason);
	if (status != OK)
		return status;
	if (memcmp(&state->applied_hash, hash, sizeof *hash) != 0)
		return journal_begin_at(journal, slot, hash, NULL, reason);
	arena_init(&arena);
	status = copy_slots(journal, slot, reason);
	if (status == OK && state->is_accepted)
		status = renumber(journal, slot, &arena, &accepted, reason);
	if (status == OK)
		status = journal_begin_at(journal, slot, hash,
		    state->is_accepted ? &accepted : NULL, reason);
	arena_fini(&arena);
	return status;
}
