/*
 * Reconstructs the earlier records of a number or block by reverting
 * changesets, from the current state back to the slot being undone. The engine
 * thread calls this.
 */
#include "rules/undo.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/aging.h"
#include "model/event.h"
#include "model/failed_attempts.h"
#include "model/pin.h"
#include "rules/aging_rule.h"
#include "rules/carrier_rule.h"
#include "rules/holder.h"
#include "rules/lock_rule.h"
#include "rules/pin_rule.h"
#include "rules/pool_rule.h"
#include "rules/release.h"
#include "rules/undo_history.h"

#include <string.h>

enum {
	LABEL_ONE = 2,     /* bytes of a digit or an asterisk in an owner */
	NAMES_A_WORK = 32, /* names scanned in a slot per unit of work */
};

/* A name that is undone. A number is undone together with its whois data, PIN
 * and aging name, or not at all. */
struct undone {
	struct undone *next;
	struct write_set_name *name;
	struct undone *subject; /* its number or block; may be this one */
	struct node node;       /* the records at the point reached so far */
	bool is_replaced;       /* these records have changed since the slot */
	/* only of a subject: */
	const struct transaction *transaction; /* that changed it */
	bool is_changed;                       /* in the slot */
	bool is_changed_since;
	bool is_changed_twice; /* by several requests of the slot */
	/* how that transaction ported it, if it did (model/event.def) */
	struct blob authorization;
	enum { STAYS, REVERTED, RELEASED } fate;
};

bool
undo_is_wanted(const struct request *request)
{
	return request->n_changes > 0 &&
	    name_classify(request->changes[0].owner).kind == NAME_UNDO;
}

/* --- what belongs to a number or block */

/*
 * The subject of a name: the number or block that it belongs to, whether it is
 * that name itself, a name below it, or its whois, PIN or aging name.
 * @param space the result may point into it.
 * @return empty if there is none.
 */
static struct blob
undo_subject(struct owner *space, struct blob owner)
{
	const struct blob pin_subtree = blob_of_text("\11_registry\4_pin");
	struct blob subject = { .data = NULL };
	struct blob date;
	struct tn tn;
	size_t at = 0;

	if (aging_read(space, &date, owner))
		return owner_blob(space);
	if (owner_is_at_or_below(owner, whois_subtree))
		at = whois_subtree.len;
	if (owner_is_at_or_below(owner, pin_subtree))
		at = pin_subtree.len;
	if (at >= owner.len)
		return subject;
	size_t len = e164_name_read(&tn, owner.data + at, owner.len - at);
	if (len == 0)
		return subject;
	subject = (struct blob){ owner.data + at, len };
	if (owner.len - at >= len + LABEL_ONE && subject.data[len] == 1 &&
	    subject.data[len + 1] == '*')
		subject.len += LABEL_ONE;
	return subject;
}

/* Whether a subject is this number or block, or inside it. */
static bool
is_at_or_inside(struct blob subject, struct blob subtree)
{
	struct blob digits = subtree;

	if (name_classify(subtree).kind != NAME_BLOCK)
		return subject.len > 0 &&
		    owner_is_at_or_below(subject, subtree);
	digits.len -= LABEL_ONE;
	return subject.len > digits.len &&
	    owner_is_at_or_below(subject, digits);
}

/* --- reading the history */

/*
 * The request names no change that the client may undo. A carrier always gets
 * the same message, or it could learn when another carrier's PIN or whois data
 * changed.
 */
static enum status
refuse_unknown(struct undo *undo)
{
	return validation_refuse(undo->validation, 0, ERROR_CODE_UNDO, "%s",
	    validation_is_privileged(undo->validation) ?
		"there is no such change" :
		"there is no such change, or somebody else made it; the "
		"authority can undo what others did");
}

/* The records that an undo compares and brings back: all except port codes and
 * failed-attempt counters. */
static struct blob
own_records(struct blob owner, struct blob records)
{
	struct blob rest = records;
	struct rrset rrset;

	if (owner_scope(owner) != SCOPE_PRIVATE)
		return records;
	size_t len = 0;
	while (rrset_next(&rest, &rrset) && rrset.type <= TYPE_PIN_RECORD)
		len = records.len - rest.len;
	return (struct blob){ records.data, len };
}

_Static_assert(TYPE_CODE_RECORD > TYPE_PIN_RECORD &&
	(int)TYPE_ATTEMPTS_RECORD > (int)TYPE_PIN_RECORD,
    "codes and counts stand behind the PIN");

/* Whether a change may affect such records. `revert` decides exactly. */
static bool
is_explicit(const struct name_change *change)
{
	return !blob_equal(own_records(change->owner, change->added),
	    own_records(change->owner, change->removed));
}

/* Find the holder of a number or block. The index misses changes of names that
 * nobody holds, because they have no events: the authority reads all slots. */
static enum status
find_holder(struct holder *out, struct undo *undo, struct blob subject)
{
	enum status status = holder_find_at(out, &undo->validation->write_set,
	    subject, BEFORE);

	if (status == OK && out->ocn.len == 0 &&
	    validation_is_privileged(undo->validation))
		undo->is_indexed = false;
	return status;
}

static enum status
match_slot(struct undo_walk *walk, const struct transaction *transactions,
    size_t n_transactions)
{
	struct owner space;

	for (size_t i = 0; i < n_transactions; i++) {
		for (size_t k = 0; k < transactions[i].n_changes; k++) {
			const struct name_change *change = &transactions[i]
								.changes[k];
			walk->is_found = walk->is_found ||
			    (is_explicit(change) &&
				is_at_or_inside(undo_subject(&space,
						    change->owner),
				    walk->subtree));
		}
	}
	return OK;
}

/* Find the last slot that changed the number or block. */
static enum status
find_last(struct undo *undo, struct blob subtree)
{
	struct undo_walk walk = {
		.undo = undo, .visit = match_slot, .subtree = subtree
	};
	const struct tn number = name_classify(subtree).tn;
	struct holder holder;

	/* the authority also writes names below a number, without events */
	if (validation_is_privileged(undo->validation))
		undo->is_indexed = false;
	/* the search time would reveal the age of the change */
	enum status status = holder_find_at(&holder,
	    &undo->validation->write_set, subtree, BEFORE);
	if (status != OK)
		return status;
	if (holder.ocn.len > 0 && !validation_is_privileged(undo->validation) &&
	    !validation_acts_for(undo->validation, holder.ocn))
		return refuse_unknown(undo);
	status = undo_walk_back(&walk, &number, 1);
	return status == OK && !walk.is_found ? refuse_unknown(undo) : status;
}

/* --- parsing the request */

/* Read "4711", "last" or "4711 a.key.". */
static enum status
read_text(struct undo *undo, const struct request_rr *rr)
{
	const struct validation *validation = undo->validation;
	struct blob text = { rr->rdata.data + 1, rr->rdata.len - 1 };
	uint64_t slot = 0;
	size_t n = 0;

	undo->key = validation->request->actor.key;
	if (!undo->is_whole_slot && blob_is(text, "last"))
		return find_last(undo, owner_parent(rr->owner));
	for (; n < text.len && n < 18 && text.data[n] >= '0' &&
	     text.data[n] <= '9';
	     n++)
		slot = slot * 10 + (uint64_t)(text.data[n] - '0');
	undo->slot = slot;
	bool has_key = undo->is_whole_slot && n > 0 && n + 1 < text.len &&
	    text.data[n] == ' ';
	if (has_key &&
	    dname_parse(&undo->key, (const char *)text.data + n + 1,
		text.len - n - 1, NULL) != OK)
		n = 0;
	if (n == 0 || (n < text.len && !has_key))
		return validation_refuse(undo->validation, 0, ERROR_CODE_UNDO,
		    "expected the number of a slot%s",
		    undo->is_whole_slot ? ", and perhaps a key" :
					  ", or 'last'");
	if (slot == 0 || slot >= validation->env->slot)
		return undo_refuse(undo, "there is no such slot yet");
	return OK;
}

/* Whether the client may undo this transaction: it is the author or the
 * authority. */
static bool
may_undo(const struct undo *undo, const struct transaction *transaction)
{
	return validation_is_privileged(undo->validation) ||
	    (transaction->actor.role == ROLE_CARRIER &&
		validation_acts_for(undo->validation,
		    blob_of_text(transaction->actor.ocn)));
}

/* --- the names */

/* Add a name to those that are undone, once. */
static enum status
add_name(struct undone **out, struct undo *undo, struct blob owner, size_t at)
{
	struct validation *validation = undo->validation;
	struct write_set_name *name;

	enum status status = write_set_get(&name, &validation->write_set,
	    owner);
	if (status != OK)
		return status;
	*out = name->undone;
	if (*out != NULL)
		return OK;
	*out = arena_alloc(validation->arena, sizeof **out);
	**out = (struct undone){
		.next = undo->names, .name = name, .node = name->before
	};
	undo->names = *out;
	name->undone = *out;
	name->is_reverted = true;
	name->change = at;
	return validation_charge(validation, at, 1);
}

/* Whether the undo targets this transaction. One that the client may not undo
 * is ignored, or the reply would reveal that it exists. */
static bool
is_meant(const struct undo *undo, const struct transaction *transaction)
{
	if (!may_undo(undo, transaction))
		return false;
	return !undo->is_whole_slot ||
	    (dname_equal(&transaction->actor.key, &undo->key) &&
		(undo->key.len > 0 ||
		    transaction->actor.role == ROLE_AUTHORITY));
}

/* Add the subjects changed at or inside `subtree`; for a whole slot, all of
 * them. */
static enum status
add_names(struct undo *undo, struct blob subtree, size_t at)
{
	bool is_found = false;
	struct owner space;

	for (size_t i = 0; i < undo->n_transactions; i++) {
		const struct transaction *transaction = &undo->transactions[i];
		enum status status = validation_charge(undo->validation, at,
		    transaction->n_changes / NAMES_A_WORK);
		if (status != OK)
			return status;
		if (!is_meant(undo, transaction))
			continue;
		for (size_t k = 0; k < transaction->n_changes; k++) {
			struct blob owner = transaction->changes[k].owner;
			struct blob subject = undo_subject(&space, owner);
			struct undone *undone;
			if (subject.len == 0 ||
			    !is_explicit(&transaction->changes[k]) ||
			    (!undo->is_whole_slot &&
				!is_at_or_inside(subject, subtree)))
				continue;
			status = add_name(&undone, undo, subject, at);
			if (status != OK)
				return status;
			undone->subject = undone;
			undone->transaction = transaction;
			is_found = true;
		}
	}
	/* a range may include slots in which the key changed nothing */
	return is_found || undo->is_whole_slot ? OK : refuse_unknown(undo);
}

/* --- back to the slot */

/* The number or block with this name if it is undone, else NULL. */
static struct undone *
find_subject(const struct undo *undo, struct blob subject)
{
	const struct write_set_name
	    *name = write_set_peek(&undo->validation->write_set, subject);

	return name == NULL ? NULL : name->undone;
}

/* Revert one change, if its name belongs to a subject that is undone.
 * @return also ERR_DIVERGED: it does not lead to the records reached so far. */
static enum status
revert(struct undo *undo, const struct transaction *transaction,
    const struct name_change *change, bool is_since)
{
	struct owner space;
	struct undone *subject = find_subject(undo,
	    undo_subject(&space, change->owner));
	struct arena *arena = undo->validation->arena;
	struct node before = { 0 };
	struct undone *undone;

	if (subject == NULL)
		return OK;
	enum status status = add_name(&undone, undo, change->owner,
	    subject->name->change);
	if (status != OK)
		return status;
	undone->subject = subject;
	status = rrsets_patch(arena, &before.rrsets,
	    own_records(change->owner, undone->node.rrsets),
	    own_records(change->owner, change->added),
	    own_records(change->owner, change->removed));
	if (status != OK)
		return ERR_DIVERGED;
	/* copy it: it may point into the changeset, which is freed */
	before.rrsets.data = arena_copy(arena, before.rrsets.data,
	    before.rrsets.len);
	if (!is_since &&
	    !blob_equal(before.rrsets,
		own_records(change->owner, undone->node.rrsets))) {
		subject->is_changed = true;
		subject->is_changed_twice |= transaction !=
		    subject->transaction;
	}
	undone->node = before;
	return OK;
}

/* Revert a slot's changes to the names. */
static enum status
revert_slot(struct undo *undo, const struct transaction *transactions,
    size_t n_transactions, bool is_since)
{
	enum status status = OK;

	for (size_t i = n_transactions; i > 0 && status == OK; i--) {
		const struct transaction *transaction = &transactions[i - 1];
		for (size_t k = 0; k < transaction->n_changes && status == OK;
		     k++)
			status = revert(undo, transaction,
			    &transaction->changes[k], is_since);
	}
	return status;
}

/* Note how a request's ports were authorized. */
static void
note_authorizations(struct undo *undo, const struct transaction *transaction)
{
	uint8_t owner[E164_NAME_MAX + LABEL_ONE];
	struct event_reader reader;
	struct history_event event;

	events_begin(&reader, transaction->events);
	while (events_next(&reader, &event)) {
		size_t len = e164_name_write(owner, event.number);
		if (event.is_block) {
			owner[len++] = 1;
			owner[len++] = '*';
		}
		struct undone *subject = find_subject(undo,
		    (struct blob){ owner, len });
		if (subject != NULL && event.kind == EVENT_PORTED)
			subject->authorization = event.detail;
	}
}

/* Whether the records at the point reached differ from the current ones. */
static bool
differs(const struct undone *undone)
{
	const struct write_set_name *name = undone->name;

	return !blob_equal(own_records(name->owner, undone->node.rrsets),
	    own_records(name->owner, name->before.rrsets));
}

static enum status
revert_later_slot(struct undo_walk *walk,
    const struct transaction *transactions, size_t n_transactions)
{
	return revert_slot(walk->undo, transactions, n_transactions, true);
}

static enum status
go_back(struct undo *undo)
{
	struct undo_walk walk = { .undo = undo, .visit = revert_later_slot };
	enum status status = OK;
	struct holder holder;
	size_t n = 0;
	size_t i = 0;

	for (struct undone *one = undo->names; one != NULL; one = one->next)
		n++;
	struct tn *numbers = arena_alloc(undo->validation->arena,
	    n * sizeof *numbers);
	for (struct undone *one = undo->names;
	     one != NULL && status == OK && undo->is_indexed; one = one->next) {
		numbers[i++] = name_classify(one->name->owner).tn;
		status = find_holder(&holder, undo, one->name->owner);
	}
	if (status == OK)
		status = undo_walk_back(&walk, numbers, i);
	if (status != OK)
		return status;
	/* a later change that was reverted does not count */
	for (struct undone *one = undo->names; one != NULL; one = one->next) {
		one->is_replaced = differs(one);
		one->subject->is_changed_since |= one->is_replaced;
	}
	for (i = 0; i < undo->n_transactions; i++)
		note_authorizations(undo, &undo->transactions[i]);
	return revert_slot(undo, undo->transactions, undo->n_transactions,
	    false);
}

/*
 * If the slots found in the index are inconsistent, some change between them
 * has no event, such as the end of an aging period. Read all slots in that
 * case.
 */
static enum status
find_earlier_records(struct undo *undo)
{
	enum status status = go_back(undo);

	if (status == ERR_DIVERGED && undo->is_indexed) {
		undo->is_indexed = false;
		for (struct undone *one = undo->names; one != NULL;
		     one = one->next)
			*one = (struct undone){ .next = one->next,
				.name = one->name,
				.subject = one->subject,
				.node = one->name->before,
				.transaction = one->transaction };
		status = go_back(undo);
	}
	if (status == ERR_DIVERGED)
		return undo_refuse(undo,
		    "the changes since do not lead to the present records");
	return status;
}

/* --- the rules */

/* Check that the carrier may write at a number or block that it has changed
 * before. */
static enum status
check_holder(struct validation *validation, const struct undone *subject)
{
	struct write_set_name *name = subject->name;
	struct holder holder;

	enum status status = holder_find(&holder, &validation->write_set, name,
	    BEFORE);
	if (status == OK)
		status = aging_find_last(&holder, validation, name);
	if (status != OK)
		return status;
	if (validation_acts_for(validation, holder.ocn))
		return lock_rule_frozen(validation, name->change, name->owner);
	if (holder.ages)
		return aging_refuse(validation, name->change, name->owner);
	if (holder.ocn.len > 0)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NOT_HOLDER, name->owner, "%.*s holds it now",
		    (int)holder.ocn.len, (const char *)holder.ocn.data);
	if (subject->node.rrsets.len == 0)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NOT_ALLOCATED, name->owner,
		    "nobody holds it now");
	return carrier_check_overlap(validation, name);
}

/* Decide the fate of a number or block. */
static enum status
decide(struct undo *undo, struct undone *subject)
{
	struct validation *validation = undo->validation;
	struct write_set_name *name = subject->name;
	struct holder around;
	struct blob ocn;

	if (!subject->is_changed)
		return OK;
	if ((subject->is_changed_since || subject->is_changed_twice) &&
	    undo->is_whole_slot) {
		validation_warn(validation, name->change, name->owner,
		    "it has changed since, and stays as it is");
		reason_set(&validation->out->reason,
		    "numbers that have changed since, and stay as they are: "
		    "%zu, such as %s",
		    ++undo->n_staying,
		    validation_name(validation, name->owner));
		return OK;
	}
	if (subject->is_changed_twice)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_UNDO, name->owner,
		    "several requests changed it in slot %llu",
		    (unsigned long long)undo->slot);
	if (subject->is_changed_since && !validation_forces(validation))
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_UNDO, name->owner,
		    "it has changed since slot %llu",
		    (unsigned long long)undo->slot);
	enum status status = holder_find_around(&around, &validation->write_set,
	    name, BEFORE);
	if (status != OK)
		return status;
	/* a number in a block goes back to the block, and stays reachable */
	bool is_allocation = subject->node.rrsets.len == 0 &&
	    attribute_before(name, ATTRIBUTE_OCN, &ocn) && around.ocn.len == 0;
	subject->fate = is_allocation ? RELEASED : REVERTED;
	return validation_is_privileged(validation) ?
	    OK :
	    check_holder(validation, subject);
}

/* --- the changes */

/*
 * Whether the request being undone presented the PIN, which a thief may
 * therefore know. A subscriber always presents it. A transaction without events
 * does not record this, so assume that it did.
 */
static bool
is_pin_known(const struct undone *subject)
{
	const struct transaction *transaction = subject->transaction;

	return blob_is(subject->authorization, "pin") ||
	    transaction->actor.role == ROLE_NONE ||
	    (transaction->actor.role == ROLE_CARRIER &&
		transaction->events.len == 0 && differs(subject));
}

/* Give a name its earlier records. */
static enum status
write_name(struct undo *undo, struct undone *undone)
{
	struct write_set *write_set = &undo->validation->write_set;
	struct blob rest = own_records(undone->name->owner,
	    undone->node.rrsets);
	struct rrset rrset;
	struct blob rdata;

	if (undone->subject->fate != REVERTED || !differs(undone))
		return OK;
	write_set_clear(write_set, undone->name);
	while (rrset_next(&rest, &rrset)) {
		/* a later slot may have replaced it because it was stolen */
		if (rrset.type == TYPE_PIN_RECORD &&
		    (undone->is_replaced || is_pin_known(undone->subject)))
			continue;
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			const struct record record = { .type = rrset.type,
				.ttl = rrset.ttl,
				.rdata = rdata };
			enum status status = write_set_put(write_set,
			    undone->name, &record);
			ensure(status == OK); /* they were there before */
		}
	}
	return OK;
}

/* If a number or block goes back to another holder, void the PINs and port
 * codes that the current holder has set there. */
static enum status
void_secrets(struct undo *undo, struct undone *subject)
{
	struct validation *validation = undo->validation;
	struct write_set_name *name = subject->name;
	struct holder before;
	struct holder now;
	bool has_inside = false;

	if (subject->fate != REVERTED)
		return OK;
	enum status status = holder_find(&before, &validation->write_set, name,
	    BEFORE);
	if (status == OK)
		status = holder_find(&now, &validation->write_set, name, NOW);
	if (status == OK)
		status = aging_find_last(&now, validation, name);
	if (status != OK || before.ocn.len == 0 || holder_same(&before, &now) ||
	    blob_is(subject->authorization, "successor"))
		return status;
	status = pin_rule_void(validation, name->owner);
	if (status == OK)
		status = pool_rule_has_inside(&has_inside, validation, name);
	if (status == OK && has_inside)
		status = private_names_each_pin(validation, name,
		    pin_rule_void);
	return status;
}

/* Release a name whose allocation is undone. It does not age if the authority
 * forces the undo. */
static enum status
release(struct undo *undo, struct undone *subject)
{
	struct validation *validation = undo->validation;
	struct write_set_name *name = subject->name;
	struct blob date;

	if (subject->fate != RELEASED)
		return OK;
	name->undone = NULL;
	name->is_reverted = false;
	name->is_targeted = true;
	enum status status = release_apply(validation, name);
	if (status == OK && validation_forces(validation) &&
	    attribute_now(name, ATTRIBUTE_AGING_UNTIL, &date))
		status = release_end_aging(validation, name, name->change,
		    date);
	return status;
}

/* Do each step at all names before the next one. */
static enum status
undo_names(struct undo *undo)
{
	static enum status (*const steps[])(struct undo * undo,
	    struct undone * undone) = { decide, write_name, void_secrets,
		release };
	enum status status = OK;

	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		for (struct undone *undone = undo->names;
		     undone != NULL && status == OK; undone = undone->next)
			status = steps[i](undo, undone);
	}
	return status;
}

enum status
undo_apply(struct validation *validation)
{
	const struct request *request = validation->request;
	const struct request_rr *first = &request->changes[0];
	struct undo undo = { .validation = validation,
		.bytes_left = validation_is_privileged(validation) ?
		    UNDO_BYTES_MAX :
		    UNDO_CARRIER_BYTES_MAX,
		/* a forced undo must also revert changes without events */
		.is_indexed = !validation_is_privileged(validation) ||
		    !validation_forces(validation),
		.is_whole_slot = tn_count(name_classify(first->owner).tn) ==
		    0 };

	require(undo_is_wanted(request));
	if (validation->env->history.changeset == NULL)
		return validation_refuse(validation, 0, ERROR_CODE_UNDO,
		    "no history is available here");
	for (size_t i = 1; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		if (undo.is_whole_slot ||
		    name_classify(rr->owner).kind != NAME_UNDO ||
		    tn_count(name_classify(rr->owner).tn) == 0 ||
		    !blob_equal(rr->rdata, first->rdata))
			return validation_refuse(validation, i, ERROR_CODE_UNDO,
			    "an undo has a message of its own, for one slot");
	}
	enum status status = read_text(&undo, first);
	if (status == OK)
		status = undo_read_slot(&undo, undo.slot, validation->arena,
		    &undo.transactions, &undo.n_transactions);
	for (size_t i = 0; i < request->n_changes && status == OK; i++)
		status = add_names(&undo,
		    undo.is_whole_slot ?
			(struct blob){ .data = NULL } :
			owner_parent(request->changes[i].owner),
		    i);
	if (status == OK && undo.names == NULL)
		reason_set(&validation->out->reason, UNDO_NOTHING);
	if (status != OK || undo.names == NULL)
		return status;
	status = find_earlier_records(&undo);
	return status == OK ? undo_names(&undo) : status;
}
