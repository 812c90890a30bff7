/*
 * Reads changesets from the journal, with one at a time in memory.
 */
#include "api/changes_read.h"

#include "api/changes_format.h"
#include "base/sys/duration.h"
#include "model/changeset.h"
#include "replica/engine.h"
#include "storage/journal/journal.h"

#include <string.h>

enum { FOLLOW_MS = 100 }; /* between two looks for new slots */

static struct engine_status
status_now(struct service *service)
{
	struct engine_status now = { .serial = 0 };

	service_status(service, &now);
	return now;
}

/* Pass the changes of one slot to the sink. */
static enum status
put_slot(struct service *service, const struct changes_order *order,
    const struct changes_sink *sink, uint64_t slot, struct arena *arena)
{
	const struct blob number = owner_blob(&order->number);
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions = 0;
	struct blob value;

	enum status status = service_changeset(service, slot, arena, &value);
	if (status == OK)
		status = changeset_decode(arena, &header, &transactions,
		    &n_transactions, value);
	for (size_t i = 0; i < n_transactions && status == OK; i++) {
		struct blob changes;
		changes_format(arena, &changes, &header, &transactions[i],
		    number);
		if (changes.len > 0)
			status = sink->put(sink->arg, changes);
	}
	return status;
}

/* Pass slots up to last. @param slot in, out: the next one to pass, or the one
 * that failed. */
static enum status
put_slots(struct service *service, const struct changes_order *order,
    const struct changes_sink *sink, uint64_t *slot, uint64_t last)
{
	struct journal *journal = engine_journal(service->engine);
	enum status status = OK;
	struct arena arena;

	arena_init(&arena);
	*slot = journal_slot_after(journal, *slot - 1);
	while (*slot <= last && status == OK) {
		status = sink->is_over(sink->arg) ?
		    ERR_CLOSED :
		    put_slot(service, order, sink, *slot, &arena);
		if (status == OK)
			*slot = journal_slot_after(journal, *slot);
		arena_reset(&arena);
	}
	arena_fini(&arena);
	return status;
}

enum status
changes_read(struct service *service, const struct changes_order *order,
    const struct changes_sink *sink, struct reason *reason)
{
	const struct engine_status now = status_now(service);
	uint64_t last = order->last_slot > 0 &&
		order->last_slot < now.slot_applied ?
	    order->last_slot :
	    now.slot_applied;
	uint64_t slot = order->after_slot + 1;

	if (order->since_ms != 0 &&
	    !service_slot_at(service, order->since_ms, &slot))
		slot = last + 1;
	if (order->number.len > 0 && slot < now.slot_first &&
	    !now.is_backfilling)
		slot = now.slot_first;
	enum status status = put_slots(service, order, sink, &slot, last);
	while (order->is_following && status == OK) {
		duration_sleep(FOLLOW_MS);
		status = sink->is_over(sink->arg) ?
		    ERR_CLOSED :
		    put_slots(service, order, sink, &slot,
			status_now(service).slot_applied);
	}
	if (status == ERR_NOT_FOUND)
		reason_set(reason,
		    "this registrar keeps changes from slot %llu on, not those "
		    "of slot %llu%s",
		    (unsigned long long)status_now(service).slot_first,
		    (unsigned long long)slot,
		    now.is_backfilling ?
			"; it is still fetching older ones: try again later, "
			"or ask another registrar" :
			"");
	return status;
}
