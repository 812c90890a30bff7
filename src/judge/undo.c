/*
 * Goes back through the changesets, from the present state to the slot that is
 * undone. The engine thread calls this.
 */
#include "judge/undo.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "e164/e164_name.h"
#include "judge/carrier_rule.h"
#include "judge/holder.h"
#include "judge/release.h"
#include "registry/pin.h"
#include "registry/tries.h"

#include <string.h>

enum { LABEL_ONE = 2 }; /* bytes of a digit or an asterisk in an owner */

/* A name that is undone. */
struct undone {
	struct undone *next;
	struct draft_name *name;
	const struct part *part; /* that changed it */
	size_t at;               /* index of the change that asks for it */
	struct node node;        /* the records at the point reached so far */
	bool is_changed_since;
	bool is_changed_twice; /* by several requests of the slot */
};

struct undo {
	struct judgement *judgement;
	uint64_t slot;
	struct dname key;   /* of a whole slot: whose changes; len 0: those
			     * without a key */
	bool is_whole_slot; /* not only some names */
	const struct part *parts;
	size_t n_parts;
	struct undone *names;
	size_t bytes; /* of changesets read so far */
};

bool
undo_is_wanted(const struct request *request)
{
	return request->n_changes > 0 &&
	    name_classify(request->changes[0].owner).kind == NAME_UNDO;
}

/* --- what belongs to a number or block */

/*
 * The number or block that a name is about: the name itself or one below it,
 * its whois data, its PIN, its rest.
 * @return empty: it is about none.
 */
static struct blob
subject_of(struct blob owner)
{
	static const char *const tops[] = { "\11_registry\4_pin",
		"\11_registry\5_rest" };
	struct blob subject = { .data = NULL };
	struct tn tn;
	size_t at = 0;

	if (owner_is_at_or_below(owner, whois_top))
		at = whois_top.len;
	for (size_t i = 0; i < sizeof tops / sizeof tops[0]; i++) {
		if (owner_is_at_or_below(owner, blob_of_text(tops[i])))
			at = strlen(tops[i]);
	}
	/* the name of a rest has a date in front of the number */
	while (at > 0 && at < owner.len && owner.data[at] != 1)
		at += 1u + owner.data[at];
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

/* Whether a subject is this number or block, or behind it. */
static bool
is_behind(struct blob subject, struct blob top)
{
	struct blob digits = top;

	if (name_classify(top).kind != NAME_BLOCK)
		return subject.len > 0 && owner_is_at_or_below(subject, top);
	digits.len -= LABEL_ONE;
	return subject.len > digits.len &&
	    owner_is_at_or_below(subject, digits);
}

/* --- reading the past */

static enum status
refuse(struct undo *undo, const char *text)
{
	return judgement_refuse(undo->judgement, 0, CAUSE_UNDO, "slot %llu: %s",
	    (unsigned long long)undo->slot, text);
}

/* Read a changeset. @param arena holds the parts. */
static enum status
read_slot(struct undo *undo, uint64_t slot, struct arena *arena,
    const struct part **parts, size_t *n_parts)
{
	const struct past_view *past = &undo->judgement->env->past;
	struct changeset_header header;
	struct blob value;

	if (past->changeset == NULL)
		return refuse(undo, "the past is not known here");
	enum status status = past->changeset(past->arg, slot, arena, &value);
	if (status == ERR_NOT_FOUND)
		return refuse(undo,
		    "it is too long ago, and not kept any more");
	if (status == ERR_BUSY || status == ERR_FULL)
		return refuse(undo,
		    "the journal cannot be read now: try again later");
	if (status != OK)
		return status;
	undo->bytes += value.len;
	if (undo->bytes > UNDO_BYTES_MAX)
		return refuse(undo, "too much has changed since");
	return changeset_decode(arena, &header, parts, n_parts, value);
}

/* Whether it changes more than records that the registry has derived. */
static bool
is_explicit(const struct name_change *change)
{
	return (change->added.len > 0 &&
		   (change->flags_after & NODE_DERIVED) == 0) ||
	    (change->removed.len > 0 &&
		(change->flags_before & NODE_DERIVED) == 0);
}

/* Find the last slot that changed the number or block. */
static enum status
find_last(struct undo *undo, struct blob top)
{
	const uint64_t now = undo->judgement->env->slot;
	struct arena arena;
	enum status status = OK;

	arena_init(&arena);
	for (undo->slot = now - 1; undo->slot > 0; undo->slot--) {
		const struct part *parts;
		size_t n_parts = 0;
		bool is_found = false;
		arena_reset(&arena);
		status = read_slot(undo, undo->slot, &arena, &parts, &n_parts);
		for (size_t i = 0; status == OK && i < n_parts; i++) {
			for (size_t k = 0; k < parts[i].n_changes; k++) {
				const struct name_change
				    *change = &parts[i].changes[k];
				is_found = is_found ||
				    (is_explicit(change) &&
					is_behind(subject_of(change->owner),
					    top));
			}
		}
		if (status != OK || is_found)
			break;
	}
	arena_fini(&arena);
	return status == OK && undo->slot == 0 ?
	    refuse(undo, "nothing has changed there") :
	    status;
}

/* --- what is asked for */

/* Read "4711", "last" or "4711 a.key.". */
static enum status
read_text(struct undo *undo, const struct request_rr *rr)
{
	const struct judgement *judgement = undo->judgement;
	struct blob text = { rr->rdata.data + 1, rr->rdata.len - 1 };
	uint64_t slot = 0;
	size_t n = 0;

	undo->key = judgement->request->actor.key;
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
		return judgement_refuse(undo->judgement, 0, CAUSE_UNDO,
		    "expected the number of a slot%s",
		    undo->is_whole_slot ? ", and perhaps a key" :
					  ", or 'last'");
	if (slot == 0 || slot >= judgement->env->slot)
		return refuse(undo, "there is no such slot yet");
	return OK;
}

/* Whether the client may undo this part: it made the part, or is the
 * authority. */
static bool
may_undo(const struct undo *undo, const struct part *part)
{
	const struct actor *asks = &undo->judgement->request->actor;

	return judgement_overrules(undo->judgement) ||
	    (part->actor.role == ROLE_CARRIER &&
		strcmp(part->actor.ocn, asks->ocn) == 0);
}

/* --- the names */

/* Take a name that a part changed. */
static enum status
take_name(struct undo *undo, const struct part *part, struct blob owner,
    size_t at)
{
	struct judgement *judgement = undo->judgement;
	struct draft_name *name;

	enum status status = judgement_charge(judgement, at, 1);
	if (status == OK)
		status = draft_get(&name, &judgement->draft, owner);
	if (status != OK)
		return status;
	if (name->undone != NULL)
		return OK;
	struct undone *undone = arena_alloc(judgement->arena, sizeof *undone);
	*undone = (struct undone){ .next = undo->names,
		.name = name,
		.part = part,
		.at = at,
		.node = name->before };
	undo->names = undone;
	name->undone = undone;
	name->change = at;
	return OK;
}

/* Whether to take back what this part has changed, if the client may. */
static bool
is_meant(const struct undo *undo, const struct part *part)
{
	return !undo->is_whole_slot ||
	    (dname_equal(&part->actor.key, &undo->key) &&
		(undo->key.len > 0 || part->actor.role == ROLE_AUTHORITY));
}

/* Take the names that belong to a number or block; for a whole slot, to any. */
static enum status
take_names(struct undo *undo, struct blob top, size_t at)
{
	const struct undone *before = undo->names;
	bool is_anothers = false;

	for (size_t i = 0; i < undo->n_parts; i++) {
		const struct part *part = &undo->parts[i];
		for (size_t k = 0; is_meant(undo, part) && k < part->n_changes;
		     k++) {
			struct blob owner = part->changes[k].owner;
			struct blob subject = subject_of(owner);
			if (subject.len == 0 ||
			    (!undo->is_whole_slot && !is_behind(subject, top)))
				continue;
			if (!may_undo(undo, part)) {
				is_anothers = true;
				break;
			}
			enum status status = take_name(undo, part, owner, at);
			if (status != OK)
				return status;
		}
	}
	/* in a range of slots the key has not changed something in each */
	if (undo->names != before || (undo->is_whole_slot && !is_anothers))
		return OK;
	return refuse(undo,
	    is_anothers ? "another has changed it there" :
			  "nothing has changed there");
}

/* --- back to the slot */

/* Take one change back. */
static enum status
revert(struct undo *undo, struct undone *undone, const struct part *part,
    const struct name_change *change, bool is_since)
{
	struct arena *arena = undo->judgement->arena;
	struct node before = { .flags = change->flags_before };
	struct node *node = &undone->node;

	enum status status = rrsets_patch(arena, &before.rrsets, node->rrsets,
	    change->added, change->removed);
	if (status != OK)
		return status;
	/* copy it: it may point into the changeset, which is freed */
	before.rrsets.data = arena_copy(arena, before.rrsets.data,
	    before.rrsets.len);
	if (!blob_equal(node_explicit(&before), node_explicit(node))) {
		undone->is_changed_since = undone->is_changed_since || is_since;
		undone->is_changed_twice = undone->is_changed_twice ||
		    (!is_since && part != undone->part);
	}
	*node = before;
	return OK;
}

/* Take back what a slot has changed at the names. */
static enum status
revert_slot(struct undo *undo, const struct part *parts, size_t n_parts,
    bool is_since)
{
	enum status status = OK;

	for (size_t i = n_parts; i > 0 && status == OK; i--) {
		const struct part *part = &parts[i - 1];
		for (size_t k = 0; k < part->n_changes && status == OK; k++) {
			const struct name_change *change = &part->changes[k];
			struct draft_name *name =
			    draft_peek(&undo->judgement->draft, change->owner);
			if (name != NULL && name->undone != NULL)
				status = revert(undo, name->undone, part,
				    change, is_since);
		}
	}
	return status;
}

static enum status
go_back(struct undo *undo)
{
	struct arena arena;
	enum status status = OK;

	arena_init(&arena);
	for (uint64_t slot = undo->judgement->env->slot - 1;
	     slot > undo->slot && status == OK; slot--) {
		const struct part *parts;
		size_t n_parts = 0;
		arena_reset(&arena);
		status = read_slot(undo, slot, &arena, &parts, &n_parts);
		if (status == OK)
			status = revert_slot(undo, parts, n_parts, true);
	}
	arena_fini(&arena);
	return status == OK ?
	    revert_slot(undo, undo->parts, undo->n_parts, false) :
	    status;
}

/* --- the changes */

/* Whether a record comes back. A carrier that has changed the holder may have
 * shown the PIN. */
static bool
comes_back(const struct undone *undone, uint16_t type)
{
	if (type == TYPE_CODE_RECORD || type == TYPE_TRIES_RECORD)
		return false;
	return type != TYPE_PIN_RECORD ||
	    undone->part->actor.role != ROLE_CARRIER;
}

static enum status
write_name(struct undo *undo, const struct undone *undone)
{
	struct draft *draft = &undo->judgement->draft;
	struct blob rest = node_explicit(&undone->node);
	struct rrset rrset;
	struct blob rdata;

	draft_clear(draft, undone->name);
	while (rrset_next(&rest, &rrset)) {
		while (comes_back(undone, rrset.type) &&
		    rrset_next_rdata(&rrset.rdatas, &rdata)) {
			const struct record record = { .type = rrset.type,
				.ttl = rrset.ttl,
				.rdata = rdata };
			enum status status = draft_put(draft, undone->name,
			    &record);
			ensure(status == OK); /* they were there before */
		}
	}
	return OK;
}

/* Whether the carrier may write at a name that it has changed before. */
static enum status
check_holder(struct undo *undo, struct undone *undone)
{
	struct judgement *judgement = undo->judgement;
	struct holder holder;

	if (judgement_overrules(judgement))
		return OK;
	enum status status = holder_find_at(&holder, &judgement->draft,
	    subject_of(undone->name->owner), BEFORE);
	if (status != OK || holder_is(&holder, judgement_ocn(judgement)))
		return status;
	if (holder.ocn.len > 0)
		return judgement_refuse_name(judgement, undone->at,
		    CAUSE_NOT_HOLDER, subject_of(undone->name->owner),
		    "%.*s holds it now", (int)holder.ocn.len,
		    (const char *)holder.ocn.data);
	enum name_kind kind = draft_class(undone->name)->kind;
	return kind == NAME_NUMBER || kind == NAME_BLOCK ?
	    carrier_check_overlap(judgement, undone->name) :
	    OK;
}

/* Undo a name. */
static enum status
undo_name(struct undo *undo, struct undone *undone)
{
	struct judgement *judgement = undo->judgement;
	struct draft_name *name = undone->name;
	enum name_kind kind = draft_class(name)->kind;
	struct blob was = node_explicit(&undone->node);
	struct blob ocn;

	if (blob_equal(was, draft_explicit_before(name)))
		return OK;
	if ((undone->is_changed_since || undone->is_changed_twice) &&
	    undo->is_whole_slot) {
		judgement_warn(judgement, undone->at, subject_of(name->owner),
		    "it has changed since, and stays as it is");
		return OK;
	}
	if (undone->is_changed_twice)
		return judgement_refuse_name(judgement, undone->at, CAUSE_UNDO,
		    subject_of(name->owner),
		    "several requests changed it in slot %llu",
		    (unsigned long long)undo->slot);
	if (undone->is_changed_since && !judgement_forces(judgement))
		return judgement_refuse_name(judgement, undone->at, CAUSE_UNDO,
		    subject_of(name->owner), "it has changed since slot %llu",
		    (unsigned long long)undo->slot);
	enum status status = check_holder(undo, undone);
	if (status != OK)
		return status;
	bool is_allocation = was.len == 0 &&
	    (kind == NAME_NUMBER || kind == NAME_BLOCK) &&
	    attribute_before(name, ATTRIBUTE_OCN, &ocn);
	if (is_allocation && !judgement_forces(judgement)) {
		name->undone = NULL; /* a release, with all that follows */
		name->is_named = true;
		return release_apply(judgement, name);
	}
	return write_name(undo, undone);
}

enum status
undo_apply(struct judgement *judgement)
{
	const struct request *request = judgement->request;
	const struct request_rr *first = &request->changes[0];
	struct undo undo = { .judgement = judgement,
		.is_whole_slot = tn_count(name_classify(first->owner).tn) ==
		    0 };

	require(undo_is_wanted(request));
	for (size_t i = 1; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		if (undo.is_whole_slot ||
		    name_classify(rr->owner).kind != NAME_UNDO ||
		    tn_count(name_classify(rr->owner).tn) == 0 ||
		    !blob_equal(rr->rdata, first->rdata))
			return judgement_refuse(judgement, i, CAUSE_UNDO,
			    "an undo has a message of its own, for one slot");
	}
	enum status status = read_text(&undo, first);
	if (status == OK)
		status = read_slot(&undo, undo.slot, judgement->arena,
		    &undo.parts, &undo.n_parts);
	for (size_t i = 0; i < request->n_changes && status == OK; i++)
		status = take_names(&undo,
		    undo.is_whole_slot ?
			(struct blob){ .data = NULL } :
			owner_parent(request->changes[i].owner),
		    i);
	if (status == OK)
		status = go_back(&undo);
	for (struct undone *undone = undo.names; undone != NULL && status == OK;
	     undone = undone->next)
		status = undo_name(&undo, undone);
	return status;
}
