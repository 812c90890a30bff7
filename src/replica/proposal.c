/*
 * Checks proposed values, and the proposer that each one names. Runs on the
 * engine thread.
 *
 * A leader writes its own name into each new value. But a new leader must re-propose its
 * predecessor's value byte for byte (P4 in doc/internals/invariants.md), and a voter that has not
 * seen that value cannot distinguish it from a fresh one with a false name. So a voter refuses a
 * name that it knows to be false, and logs one that it cannot verify.
 */
#include "replica/proposal.h"

#include "base/sys/log.h"

#include <stdio.h>
#include <string.h>

static void
log_value(
    enum log_id id, const struct state_machine *machine, uint32_t from, struct log_field detail)
{
	const struct registrar *sender = registrar_by_id(&machine->members, from);
	const struct log_field fields[] = {
		log_text("registrar", sender != NULL ? sender->name : "?"),
		log_number("slot", machine->at.slot + 1),
		detail,
	};

	log_event(id, LOG_FIELDS(fields));
}

enum status
proposal_check_value(struct state_machine *machine, uint32_t from, uint64_t slot, struct blob value,
    struct changeset_header *out)
{
	const char *error;

	enum status status = state_machine_check_value(machine, slot, value, out, &error);
	if (error != NULL)
		log_value(LOG_VALUE_REFUSED, machine, from, log_text("reason", error));
	if (status == ERR_NEWER)
		log_value(
		    LOG_VERSION_UNSUPPORTED, machine, from, log_number("version", out->version));
	return status;
}

/* Whether the proposer named in an ACCEPT for our next slot is plausible. */
static bool
is_plausible(const struct state_machine *machine, const struct paxos *px,
    const struct paxos_message *m, struct blob proposer)
{
	const bool has_accepted = px->accepted.is_set && px->accepted.slot == m->slot;
	char name[REGISTRAR_NAME_MAX + 1];

	snprintf(name, sizeof name, "%.*s", (int)proposer.len, (const char *)proposer.data);
	const struct registrar *named = registrar_find(&machine->members, name);
	/* The proposer must be a voter. It can be this registrar only if we have accepted a value
	 * for the slot, because a leader accepts its own value before sending it. */
	if (named == NULL || named->record.state != REGISTRAR_VOTER ||
	    (named->record.id == px->registrar && !has_accepted)) {
		log_value(LOG_VALUE_REFUSED, machine, m->from,
		    log_text("reason", "it names a false proposer"));
		return false;
	}
	if (named->record.id != m->from &&
	    !(has_accepted && memcmp(&px->accepted.hash, &m->hash, sizeof m->hash) == 0))
		log_value(LOG_VALUE_RELAYED, machine, m->from, log_text("proposer", name));
	return true;
}

static enum status
check_accept(struct state_machine *machine, const struct paxos *px, struct paxos_message *m)
{
	struct changeset_header header;

	enum status status = proposal_check_value(machine, m->from, m->slot, m->value, &header);
	/* Ignore a value whose version is too new for us. Answering DIFFERS would wrongly tell the
	 * leader that its state is corrupt. */
	if (status == ERR_NEWER)
		return status;
	if (status != OK && status != ERR_DIVERGED)
		return ERR_BAD_VALUE;
	m->previous = header.previous;
	m->digest = digest_hash(&header.before);
	m->time_ms = header.time_ms;
	/* To refuse a value that fails verification or names a false proposer, spoil its digest.
	 * Paxos then answers DIFFERS, as it does to a value that builds on another state. */
	if (status == ERR_DIVERGED ||
	    (m->slot == machine->at.slot + 1 && digest_equal(&header.before, &machine->at.digest) &&
		!is_plausible(machine, px, m, header.proposer)))
		m->digest.bytes[0] ^= 1;
	return OK;
}

enum status
proposal_check(struct state_machine *machine, const struct paxos *px, struct paxos_message *m)
{
	struct changeset_header header = { .slot = 0 };

	if (m->kind == PAXOS_ACCEPT)
		return check_accept(machine, px, m);
	if (!m->accepted.is_set)
		return OK;
	/*
	 * The message is a PROMISE with an accepted value. That value may have been chosen, so a
	 * registrar that cannot re-propose it must not become the leader, and ignores the promise.
	 */
	enum status status =
	    proposal_check_value(machine, m->from, m->accepted.slot, m->accepted.value, &header);
	m->accepted.digest = digest_hash(&header.before);
	m->accepted.time_ms = header.time_ms;
	if (status == OK || status == ERR_DIVERGED || status == ERR_NEWER)
		return status;
	return ERR_BAD_VALUE;
}
