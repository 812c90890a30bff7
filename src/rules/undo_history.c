/* Reads earlier slots for an undo (undo.h), and limits the work that it may
 * spend on them. The engine thread calls this. */
#include "rules/undo_history.h"

enum {
	/* The minimum cost of a slot and of a name, in bytes. */
	SLOT_BYTES = 1024,
	NAME_BYTES = 64,
	ROW_BYTES = 2048, /* the same for a row of the index */
};

enum status
undo_refuse(struct undo *undo, const char *text)
{
	return validation_refuse(undo->validation, 0, ERROR_CODE_UNDO,
	    "slot %llu: %s", (unsigned long long)undo->slot, text);
}

static uint64_t
slot_before(const struct undo *undo, uint64_t slot)
{
	const struct history_view *history = &undo->validation->env->history;

	return history->before != NULL ? history->before(history->arg, slot) :
					 slot - 1;
}

enum status
undo_read_slot(struct undo *undo, uint64_t slot, struct arena *arena,
    const struct transaction **transactions, size_t *n_transactions)
{
	const struct history_view *history = &undo->validation->env->history;
	struct changeset_header header;
	struct blob value;

	enum status status = history->changeset(history->arg, slot, arena,
	    &value);
	if (status == ERR_NOT_FOUND && slot_before(undo, slot + 1) != slot)
		return undo_refuse(undo,
		    "a recovery has skipped that slot: what it changed, if "
		    "anything, is lost");
	if (status == ERR_NOT_FOUND)
		return undo_refuse(undo,
		    "it is older than the retention period");
	if (status == ERR_STALE)
		return undo_refuse(undo,
		    "the leader is still fetching older changes from the "
		    "other registrars: try again later");
	if (status == ERR_BUSY || status == ERR_FULL)
		return undo_refuse(undo,
		    "the journal cannot be read now: try again later");
	/* The state is still intact, so the leader continues. */
	if (status != OK ||
	    changeset_decode(arena, &header, transactions, n_transactions,
		value) != OK)
		return undo_refuse(undo,
		    "the leader's journal cannot be read: its operator must "
		    "check its log and its disk");
	size_t cost = SLOT_BYTES;
	for (size_t i = 0; i < *n_transactions; i++)
		cost += NAME_BYTES * (*transactions)[i].n_changes;
	/* the authority may keep others waiting */
	if (cost < value.len || validation_is_privileged(undo->validation))
		cost = value.len;
	if (cost > undo->bytes_left)
		return undo_refuse(undo, "too much has changed since");
	undo->bytes_left -= cost;
	return OK;
}

static bool
walk_slot(void *arg, uint64_t slot)
{
	struct undo_walk *walk = arg;
	const struct transaction *transactions = NULL;
	size_t n_transactions = 0;

	arena_reset(&walk->arena);
	if (walk->subtree.len > 0)
		walk->undo->slot = slot; /* the candidate */
	walk->status = undo_read_slot(walk->undo, slot, &walk->arena,
	    &transactions, &n_transactions);
	if (walk->status == OK)
		walk->status = walk->visit(walk, transactions, n_transactions);
	return walk->status == OK && !walk->is_found;
}

enum status
undo_walk_back(struct undo_walk *walk, const struct tn *numbers,
    size_t n_numbers)
{
	struct undo *undo = walk->undo;
	const struct rules_env *env = undo->validation->env;
	const struct history_query query = { .numbers = numbers,
		.n_numbers = n_numbers,
		.with_longer = walk->subtree.len > 0,
		.after = undo->slot,
		.rows_max = undo->bytes_left / ROW_BYTES,
		.visit = walk_slot,
		.arg = walk };
	enum status status = OK;

	arena_init(&walk->arena);
	if (undo->is_indexed) {
		status = env->history.find_slots(env->history.arg, &query);
	} else {
		uint64_t slot = slot_before(undo, env->slot);
		while (slot > query.after && walk_slot(walk, slot))
			slot = slot_before(undo, slot);
	}
	arena_fini(&walk->arena);
	if (status == ERR_TOO_LONG)
		return undo_refuse(undo, "too much has changed since");
	return status == OK ? walk->status : status;
}
