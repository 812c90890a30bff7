/*
 * Finds registrar records that need an update, and builds the requests. Runs on
 * the engine thread.
 */
#include "replica/reconfigure.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "model/registrar.h"
#include "replica/submission.h"

#include <stdlib.h>
#include <string.h>

/* If the request failed, the next reconfigure_next makes it again. */
static void
on_done(struct submission *submission)
{
	struct reconfigure *reconfigure = submission->arg;

	reconfigure->is_pending = false;
	arena_fini(&submission->arena);
	free(submission);
}

/* Make the request that turns a registrar's record into `now`. */
static enum status
make_request(struct submission **out, const struct state_machine *machine,
    const struct identity *self, const struct registrar *row, const struct registrar_record *now)
{
	struct submission *submission = xcalloc(1, sizeof *submission);
	struct registrar_step step = {
		.apex = &self->zone,
		.table = &machine->members,
		.name = row->name,
		.now = now,
	};
	struct owner owner;
	struct node node;

	struct request *request = &submission->request;
	arena_init(&submission->arena);
	enum status status = registrar_owner(&owner, row->name);
	if (status == OK)
		status = store_get(machine->store, owner_blob(&owner), &submission->arena, &node);
	if (status == OK) {
		step.before = node.rrsets;
		status = registrar_request(&submission->arena, request, &step);
	}
	if (status != OK) {
		arena_fini(&submission->arena);
		free(submission);
		return status;
	}
	request->channel = CHANNEL_CONTROL;
	request->actor.role = ROLE_REGISTRAR;
	sec_random(&request->id, sizeof request->id);
	*out = submission;
	return OK;
}

/* Whether our record has an outdated address or key. */
static bool
is_record_outdated(const struct reconfigure *reconfigure, const struct registrar *own)
{
	return own != NULL && endpoint_is_set(&reconfigure->address) &&
	    (!endpoint_equal(&reconfigure->address, &own->record.peer) ||
		memcmp(&reconfigure->key, &own->record.key, sizeof(struct hash)) != 0);
}

/* Return the first new registrar that has caught up, or NULL if there is none. */
static const struct registrar *
find_caught_up(
    const struct state_machine *machine, const struct consensus *consensus, uint64_t caught_up_slot)
{
	for (unsigned i = 0; i < machine->members.n; i++) {
		const struct registrar *row = &machine->members.rows[i];
		const struct paxos_peer *peer = paxos_peer_find(&consensus->px, row->record.id);
		if ((row->record.state == REGISTRAR_JOINING ||
			row->record.state == REGISTRAR_SYNCING) &&
		    peer != NULL && caught_up_slot != 0 && peer->applied_slot >= caught_up_slot)
			return row;
	}
	return NULL;
}

enum status
reconfigure_next(struct reconfigure *reconfigure, const struct state_machine *machine,
    const struct consensus *consensus, const struct identity *self, uint64_t caught_up_slot,
    struct submission **out)
{
	const struct registrar *row = registrar_by_id(&machine->members, self->id);
	struct registrar_record now;

	*out = NULL;
	if (reconfigure->is_pending)
		return OK;
	if (is_record_outdated(reconfigure, row)) {
		now = row->record;
		now.peer = reconfigure->address;
		now.key = reconfigure->key;
	} else {
		if (consensus_leader(consensus) != self->id ||
		    !paxos_membership_is_committed(&consensus->px))
			return OK;
		row = find_caught_up(machine, consensus, caught_up_slot);
		if (row == NULL)
			return OK;
		now = row->record;
		now.state = now.state == REGISTRAR_JOINING ? REGISTRAR_VOTER : REGISTRAR_LEARNER;
	}
	enum status status = make_request(out, machine, self, row, &now);
	if (status != OK)
		return status;
	(*out)->done = on_done;
	(*out)->arg = reconfigure;
	reconfigure->is_pending = true;
	return OK;
}
