/*
 * Checks a membership change against the state machine and the cluster's
 * limits. The engine thread calls this.
 */
#include "rules/cluster/registrar_rule.h"

#include "base/check.h"
#include "model/registrar.h"

#include <string.h>

static bool
is_transition(enum registrar_state from, enum registrar_state to)
{
	switch (to) {
	case REGISTRAR_INVITED:
		return from == REGISTRAR_REMOVED;
	case REGISTRAR_JOINING:
	case REGISTRAR_SYNCING:
		return from == REGISTRAR_INVITED;
	case REGISTRAR_VOTER:
		return from == REGISTRAR_JOINING;
	case REGISTRAR_LEARNER:
		return from == REGISTRAR_SYNCING;
	case REGISTRAR_REMOVED:
		return from != REGISTRAR_REMOVED;
	}
	return false;
}

/* Read the name's current registrar record. Return false unless that is its only record. */
static bool
read_now(struct validation *validation, struct write_set_name *name, struct registrar_record *out)
{
	const struct write_set_rrset *set =
	    write_set_find(&validation->write_set, name, TYPE_REGISTRAR_RECORD);

	return set != NULL && set->count == 1 && name->sets == set && set->next == NULL &&
	    registrar_decode(out, set->records->rdata) == OK;
}

static enum status
put(struct validation *validation, struct write_set_name *name, struct registrar_record *now)
{
	uint8_t *rdata = arena_alloc(validation->arena, REGISTRAR_RDATA_MAX);

	now->slot = validation->env->slot;
	now->changed_ms = validation->env->now_ms;
	const struct record record = { .type = TYPE_REGISTRAR_RECORD,
		.rdata = { rdata, registrar_encode(rdata, now) } };
	require(now->id > 0);
	write_set_clear(&validation->write_set, name);
	return write_set_put(&validation->write_set, name, &record);
}

static enum status
refuse(struct validation *validation, const struct write_set_name *name, const char *why)
{
	return validation_refuse(validation, name->change, ERROR_CODE_MEMBERSHIP, "%s", why);
}

static bool
is_newcomer(const struct registrar_record *record)
{
	return record->state == REGISTRAR_JOINING || record->state == REGISTRAR_SYNCING;
}

/* Whether a second machine is trying to use an invitation that has already been used. Its key gives
 * it away, because a joining registrar keeps the key that it was admitted with. */
static bool
reuses_invitation(const struct registrar_record *old, const struct registrar_record *now)
{
	return is_newcomer(old) && now->state != REGISTRAR_REMOVED &&
	    memcmp(&old->key, &now->key, sizeof old->key) != 0;
}

/* Return the error text if the cluster does not allow the transition from `old` to `now`, or else
 * NULL. */
static const char *
transition_error(const struct registrar_table *table, const struct registrar_record *old,
    const struct registrar_record *now, uint64_t now_ms)
{
	unsigned voters = registrar_count(table, REGISTRAR_VOTER);
	bool was_voter = old->state == REGISTRAR_VOTER;
	bool is_voter = now->state == REGISTRAR_VOTER;

	require(table->n <= REGISTRARS_MAX && voters <= REGISTRAR_VOTERS_MAX);
	if (now->state != old->state && !is_transition(old->state, now->state))
		return "the registrar's current state does not allow that step";
	if (now->state != REGISTRAR_INVITED && now->id != old->id)
		return "another registrar has that name now";
	if (is_newcomer(now) && !is_newcomer(old) && !registrar_may_join(old, now_ms))
		return "the invitation has expired; invite the registrar again";
	if (reuses_invitation(old, now))
		return "the invitation was already used with another key";
	if (now->state == REGISTRAR_INVITED && now->id <= table->last_id)
		return "a registrar's id cannot be reused";
	if (old->state == REGISTRAR_REMOVED && table->n == REGISTRARS_MAX)
		return "the cluster has the maximum number of registrars";
	if (was_voter && !is_voter && voters == 1)
		return "the last voter cannot be removed";
	/* If there is no room for another voter, refuse the registrar as soon as it starts to join.
	 * Otherwise it would fetch a snapshot and then wait forever for its promotion. */
	if (old->state == REGISTRAR_INVITED && now->state == REGISTRAR_JOINING &&
	    voters + registrar_count(table, REGISTRAR_JOINING) >= REGISTRAR_VOTERS_MAX)
		return "the cluster has the maximum number of voters: remove one, or join with "
		       "--learner";
	if (!was_voter && is_voter && voters == REGISTRAR_VOTERS_MAX)
		return "the cluster has the maximum number of voters";
	return NULL;
}

/* Check a transition in an existing cluster. */
static enum status
check_transition(struct validation *validation, const struct write_set_name *name,
    const struct registrar_record *now)
{
	const struct registrar_table *table = validation->env->registrars;
	struct registrar_record old = { .state = REGISTRAR_REMOVED };

	if (table == NULL)
		return refuse(validation, name, "there is no cluster here");
	if (name->before.rrsets.len > 0 && registrar_read(&old, name->before.rrsets) != OK)
		return ERR_CORRUPT;
	const char *error = transition_error(table, &old, now, validation->env->now_ms);
	return error == NULL ? OK : refuse(validation, name, error);
}

enum status
registrar_rule_apply(struct validation *validation)
{
	struct write_set_name *changed = NULL;
	struct registrar_record now;

	for (struct write_set_name *name = validation->write_set.names; name != NULL;
	    name = name->next) {
		if (!name->is_written || !owner_is_at_or_below(name->owner, registrar_subtree()))
			continue;
		if (changed != NULL)
			return refuse(validation, name, "a request may change only one registrar");
		changed = name;
	}
	if (changed == NULL)
		return OK;
	if (!read_now(validation, changed, &now))
		return refuse(validation, changed,
		    "a registrar's name has one registrar record, which is never deleted");
	enum status status = OK;
	if (validation->request->channel != CHANNEL_BOOTSTRAP)
		status = check_transition(validation, changed, &now);
	return status == OK ? put(validation, changed, &now) : status;
}
