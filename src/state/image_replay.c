/*
 * All slots go into one candidate. Each changeset names the hash of the one
 * before it, and the last one must have the hash that the store has. So the
 * image gets exactly the changes that made the store, and no digest is needed.
 *
 * The image also counts the private records of each carrier. A change does not
 * say who pays for its name, and the store has only the last state. So private
 * changes are kept, and then taken back from that state, newest first.
 */
#include "state/image_replay.h"

#include "record/changeset.h"
#include "record/scope.h"
#include "state/replica.h"

#include <string.h>

struct private_change {
	struct private_change *older;
	struct name_change change;
};

struct replay {
	struct replica *replica;
	struct hash hash;              /* of the last slot that the image has */
	uint64_t len;                  /* work so far, in bytes */
	struct arena arena;            /* of one changeset */
	struct private_change *newest; /* in the candidate's arena */
};

static enum status
replay_change(struct replay *replay, const struct name_change *change)
{
	struct arena *arena = &replay->replica->next.arena;

	replay->len += REPLAY_NAME_BYTES;
	if (owner_scope(change->owner) == SCOPE_PUBLIC)
		return image_apply(replay->replica->image, change);
	struct private_change *kept = arena_alloc(arena, sizeof *kept);
	*kept = (struct private_change){ replay->newest, *change };
	kept->change.owner = arena_copy_blob(arena, change->owner);
	kept->change.removed = arena_copy_blob(arena, change->removed);
	kept->change.added = arena_copy_blob(arena, change->added);
	replay->newest = kept;
	return OK;
}

static enum status
on_slot(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	struct replay *replay = arg;
	struct changeset_header header;
	const struct part *parts;
	size_t n_parts = 0;

	(void)slot; /* the hashes fix the order */
	arena_reset(&replay->arena);
	enum status status = changeset_decode(&replay->arena, &header, &parts,
	    &n_parts, value);
	if (status != OK)
		return status;
	if (memcmp(&header.previous, &replay->hash, sizeof hash) != 0)
		return ERR_DIVERGED;
	for (size_t i = 0; i < n_parts; i++)
		for (size_t k = 0; k < parts[i].n_changes && status == OK; k++)
			status = replay_change(replay, &parts[i].changes[k]);
	replay->hash = hash;
	replay->len += value.len;
	return status;
}

enum status
image_replay(struct replica *replica, const struct journal_config *journal,
    const struct store_position *from, uint64_t *len, struct reason *reason)
{
	struct replay replay = { .replica = replica, .hash = from->hash };

	arena_init(&replay.arena);
	replica_begin(replica);
	enum status status = journal_preview(journal, from->slot,
	    replica->at.slot, on_slot, &replay, reason);
	arena_fini(&replay.arena);
	if (status == OK &&
	    memcmp(&replay.hash, &replica->at.hash, sizeof replay.hash) != 0)
		status = ERR_DIVERGED;
	for (const struct private_change *kept = replay.newest;
	     kept != NULL && status == OK; kept = kept->older)
		status = replica_count_stored(replica, &kept->change);
	if (status != OK) {
		replica_abort(replica);
		return status;
	}
	replica_commit_image(replica);
	*len = replay.len;
	return OK;
}
