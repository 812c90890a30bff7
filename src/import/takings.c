/*
 * Searches the history for the import that took a number from a carrier (takings.h). A nightly sync
 * asks this for every number that it moves, and the answer is nearly always no. So the search reads
 * one row of the history's index, and a changeset only if the index leaves a doubt.
 */
#include "import/takings.h"

#include "base/text.h"
#include "replica/engine.h"
#include "replica/service/service.h"
#include "storage/code_reuse.h"

#include <stdlib.h>

void
takings_begin(struct takings *out, struct planner *planner)
{
	*out = (struct takings){ .planner = planner };
	arena_init(&out->arena);
}

void
takings_end(struct takings *takings)
{
	arena_fini(&takings->arena);
}

/* Read a changeset into takings->transactions.
 * @return OK; ERR_NOT_FOUND if it is too old, or no longer retained; or an error of the store. */
static enum status
read_recent(struct takings *takings, uint64_t slot)
{
	const struct planner *planner = takings->planner;
	struct changeset_header header;
	struct blob value;

	if (slot <= takings->too_old)
		return ERR_NOT_FOUND;
	if (slot == takings->slot)
		return OK;
	arena_reset(&takings->arena);
	takings->slot = 0;
	enum status status =
	    service_changeset(planner->import->call->service, slot, &takings->arena, &value);
	if (status == OK)
		status = changeset_decode(&takings->arena, &header, &takings->transactions,
		    &takings->n_transactions, value);
	if (status == OK && header.time_ms + TAKINGS_DAYS * DAY_MS < planner->start_ms)
		status = ERR_NOT_FOUND;
	if (status == OK)
		takings->slot = slot;
	else if (status == ERR_NOT_FOUND)
		takings->too_old = slot;
	return status;
}

/* Find the last transaction of the current changeset in which a number lost this ocn=. */
static const struct transaction *
find_loss(const struct takings *takings, struct blob owner, struct blob ocn)
{
	struct blob value;

	for (size_t i = takings->n_transactions; i-- > 0;) {
		const struct transaction *transaction = &takings->transactions[i];
		const struct name_change *change = transaction_change_of(transaction, owner);
		/* A new TTL removes a record and adds it again. */
		if (change != NULL && attribute_in(change->removed, ATTRIBUTE_OCN, &value) &&
		    blob_equal(value, ocn) &&
		    !(attribute_in(change->added, ATTRIBUTE_OCN, &value) && blob_equal(value, ocn)))
			return transaction;
	}
	return NULL;
}

static bool
is_taking(const struct transaction *transaction, struct tn number)
{
	struct event_reader reader;
	struct history_event event;

	if (transaction->actor.role != ROLE_AUTHORITY)
		return false;
	for (events_begin(&reader, transaction->events); events_next(&reader, &event);) {
		if (!event.is_block && tn_compare(event.number, number) == 0 &&
		    history_event_is_taking(&event))
			return true;
	}
	return false;
}

const struct transaction *
takings_find(struct takings *takings, struct tn number, struct blob ocn)
{
	struct import *import = takings->planner->import;
	const struct owner owner = subject_owner((struct subject){ .tn = number }, "", "");
	const struct transaction *loss = NULL;
	struct code_reuse reuse = { .slot = 0 };
	struct slots slots = { .n = 0 };
	char carrier[OCN_TEXT];

	const struct slots_query query = { .number = number,
		.omits_outer = true,
		.ocn = ocn_copy(carrier, ocn),
		.lightest = WEIGHT_HOLDER };
	enum status status = service_slots_of_number(import->call->service, &slots, &query);
	/* The first slot cannot be the one that we seek. There the carrier got its assignment, or
	 * else it lost a number that it had not assigned. */
	for (size_t i = slots.n; status == OK && loss == NULL && i > 1; i--) {
		status = read_recent(takings, slots.at[i - 1]);
		if (status == OK)
			loss = find_loss(takings, owner_blob(&owner), ocn);
	}
	free(slots.at);
	if (loss != NULL && (!is_taking(loss, number) || planner_creates(takings->planner, ocn)))
		loss = NULL;
	if (loss != NULL)
		status = code_reuse_find(
		    &reuse, engine_store(import->call->service->engine), carrier, takings->slot);
	if (status != OK && status != ERR_NOT_FOUND)
		import_interrupt(import, status, "");
	return status == OK && reuse.slot == 0 ? loss : NULL;
}

/* Whether the current changeset takes a block around a number from a carrier. */
static bool
takes_block(const struct takings *takings, struct tn number, struct blob ocn)
{
	struct event_reader reader;
	struct history_event event;

	for (size_t i = 0; i < takings->n_transactions; i++) {
		events_begin(&reader, takings->transactions[i].events);
		while (events_next(&reader, &event)) {
			if (event.is_block && tn_is_prefix(event.number, number) &&
			    blob_is(ocn, event.from) && !blob_is(ocn, event.to))
				return true;
		}
	}
	return false;
}

bool
takings_has_block(struct takings *takings, struct tn number, struct blob ocn)
{
	struct import *import = takings->planner->import;
	struct slots slots = { .n = 0 };
	char carrier[OCN_TEXT];
	bool is_found = false;

	const struct slots_query query = {
		.number = number, .ocn = ocn_copy(carrier, ocn), .lightest = WEIGHT_HOLDER
	};
	enum status status = service_slots_of_number(import->call->service, &slots, &query);
	for (size_t i = slots.n; status == OK && !is_found && i > 0; i--) {
		status = read_recent(takings, slots.at[i - 1]);
		is_found = status == OK && takes_block(takings, number, ocn);
	}
	free(slots.at);
	if (status != OK && status != ERR_NOT_FOUND)
		import_interrupt(import, status, "");
	return is_found;
}

/* The state of takings_list. */
struct listing {
	struct takings *takings;
	struct subject_index *numbers;
	struct tn prefix;
	struct blob ocn;
	enum status status;
};

static bool
list_slot(void *arg, uint64_t slot)
{
	struct listing *listing = arg;
	const struct takings *takings = listing->takings;
	struct event_reader reader;
	struct history_event event;

	listing->status = read_recent(listing->takings, slot);
	for (size_t i = 0; listing->status == OK && i < takings->n_transactions; i++) {
		events_begin(&reader, takings->transactions[i].events);
		while (events_next(&reader, &event)) {
			if (event.is_block || !history_event_is_taking(&event) ||
			    !blob_is(listing->ocn, event.from) ||
			    !tn_is_prefix(listing->prefix, event.number))
				continue;
			const uint64_t key = subject_key((struct subject){ .tn = event.number });
			subject_index_add(listing->numbers, (struct subject_entry){ .key = key });
		}
	}
	return listing->status == OK;
}

void
takings_list(struct subject_index *out, struct takings *takings, struct tn prefix, struct blob ocn)
{
	struct import *import = takings->planner->import;
	struct listing listing = { takings, out, prefix, ocn, OK };
	const struct history_query query = { .numbers = &prefix,
		.n_numbers = 1,
		.with_longer = true,
		.after = takings->too_old,
		.rows_max = SIZE_MAX,
		.visit = list_slot,
		.arg = &listing };

	enum status status = store_find_slots(engine_store(import->call->service->engine), &query);
	if (status == OK)
		status = listing.status;
	if (status != OK && status != ERR_NOT_FOUND)
		import_interrupt(import, status, "");
}
