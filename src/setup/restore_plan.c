/*
 * Walks two states side by side, sorts the names that differ, and cuts the list
 * into requests. One thread.
 */
#include "setup/restore_plan.h"

#include "base/check.h"
#include "base/list_sort.h"
#include "dns/rdata.h"
#include "judge/holder.h"
#include "judge/lock_rule.h"
#include "judge/restore.h"
#include "judge/undo.h"
#include "record/scope.h"
#include "registry/key.h"
#include "state/backup_state.h"

#include <string.h>

enum {
	SUBJECTS_MAX = 2000,    /* of a request */
	BYTES_MAX = 512 * 1024, /* of a request, before its last subject */
	CHANGE_LEN = 11,        /* bytes of a change beside owner and data */
};

/* A change of a block costs as much as the block has numbers. So numbers go
 * before their block changes, and come afterwards. */
enum stage { NUMBER_GOES, OTHER_NAME, BLOCK, NUMBER };

struct planned {
	struct planned *next;
	struct blob owner;
	struct blob subject; /* its number or block; else the owner */
	struct blob records; /* that it gets */
	uint8_t mark[RESTORE_MARK_LEN];
	bool is_returning;
	bool is_other; /* it belongs to no number or block */
	bool is_guard; /* it stays, but the request checks its mark */
	enum stage stage;
	const struct reason *refusal; /* of its subject, at the first name */
};

/* A name that stays as it is. */
struct staying {
	struct staying *next;
	struct owner owner;
};

struct planning {
	struct restore_plan *plan;
	const struct dname *zone;
	struct staying *servers;
	struct staying *keyed; /* carriers that have a key */
};

/* --- names that stay */

static bool
is_listed(const struct staying *list, struct blob owner)
{
	while (list != NULL && !blob_equal(owner_blob(&list->owner), owner))
		list = list->next;
	return list != NULL;
}

static void
add_staying(struct planning *planning, struct staying **list,
    struct owner owner)
{
	const struct staying staying = { *list, owner };

	if (!is_listed(*list, owner_blob(&owner)))
		*list = arena_copy(&planning->plan->arena, &staying,
		    sizeof staying);
}

static void
note_servers(struct planning *planning, struct blob apex_records)
{
	struct rrset rrset;
	struct owner owner;
	struct blob rdata;

	if (!rrset_find(apex_records, TYPE_NS, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		struct dname name = { .len = (uint8_t)rdata.len };
		memcpy(name.bytes, rdata.data, name.len);
		if (owner_from_dname(&owner, &name, planning->zone) == OK)
			add_staying(planning, &planning->servers, owner);
	}
}

static void
note_key(struct planning *planning, struct blob records)
{
	struct key_record key;

	if (key_read(&key, records) == OK && key.state == KEY_IN_FORCE &&
	    key.ocn[0] != '\0')
		add_staying(planning, &planning->keyed,
		    ocn_owner(blob_of_text(key.ocn)));
}

static bool
is_frozen(struct blob records)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(records, TYPE_TXT, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (lock_rule_is_lock(TYPE_TXT, rdata))
			return true;
	}
	return false;
}

static bool
stays(const struct planning *planning, struct blob owner, struct blob now)
{
	return !restore_may_change(owner) || blob_is(owner, "\1w") ||
	    blob_is(owner, "\1h") || blob_is(owner, "\4free") ||
	    blob_is(owner, "\6update") || is_listed(planning->servers, owner) ||
	    (name_classify(owner).kind == NAME_OCN && is_frozen(now));
}

/* --- comparing */

static void
compare_name(struct planning *planning, struct blob owner, struct blob now,
    struct blob then)
{
	struct restore_plan *plan = planning->plan;
	struct owner room;

	if (owner.len == 0) { /* it comes before all other names */
		note_servers(planning, now);
		note_servers(planning, then);
	} else if (owner_is_at_or_below(owner, key_top())) {
		note_key(planning, now);
	}
	if (blob_equal(now, then) || stays(planning, owner, now))
		return;
	struct planned *name = arena_alloc(&plan->arena, sizeof *name);
	*name = (struct planned){ .next = plan->names,
		.owner = arena_copy_blob(&plan->arena, owner),
		.records = arena_copy_blob(&plan->arena, then),
		.is_returning = now.len == 0 };
	name->subject = undo_subject(&room, name->owner);
	if (name->subject.data == room.bytes)
		name->subject = arena_copy_blob(&plan->arena, name->subject);
	name->is_other = name->subject.len == 0;
	if (name->is_other)
		name->subject = name->owner;
	restore_mark(name->mark, now);
	plan->names = name;
}

/* One of the two states, at its next name. */
struct side {
	struct backup_state *state;
	struct blob owner;
	struct node node;
	bool is_over;
};

static enum status
advance(struct side *side, struct reason *reason)
{
	enum status status = backup_state_next(side->state, &side->owner,
	    &side->node, reason);

	side->is_over = status == ERR_NOT_FOUND;
	return side->is_over ? OK : status;
}

static enum status
compare_states(struct planning *planning, struct side *now, struct side *then,
    struct reason *reason)
{
	const struct blob none = { .data = NULL };

	enum status status = advance(now, reason);
	if (status == OK)
		status = advance(then, reason);
	while (status == OK && !(now->is_over && then->is_over)) {
		const int order = now->is_over || then->is_over ?
		    (now->is_over ? 1 : -1) :
		    owner_compare(now->owner, then->owner);
		compare_name(planning, order <= 0 ? now->owner : then->owner,
		    order <= 0 ? node_explicit(&now->node) : none,
		    order >= 0 ? node_explicit(&then->node) : none);
		if (order <= 0)
			status = advance(now, reason);
		if (order >= 0 && status == OK)
			status = advance(then, reason);
	}
	return status;
}

/* --- the order */

static int
compare_planned(const void *left, const void *right)
{
	const struct planned *a = left;
	const struct planned *b = right;

	return a->stage != b->stage ? (int)a->stage - (int)b->stage :
				      owner_compare(a->subject, b->subject);
}

/* The first name of the next subject, or NULL. */
static struct planned *
next_subject(const struct planned *first)
{
	struct planned *name = first->next;

	while (name != NULL && blob_equal(name->subject, first->subject))
		name = name->next;
	return name;
}

/* Count a subject, and give all its names their stage. */
static void
set_stage(struct restore_plan *plan, struct planned *first)
{
	const struct planned *end = next_subject(first);
	bool returns = false;
	bool goes = false;

	for (struct planned *name = first; name != end; name = name->next) {
		if (!blob_equal(name->owner, name->subject))
			continue;
		returns = name->is_returning;
		goes = name->records.len == 0;
	}
	enum stage stage = goes ? NUMBER_GOES : NUMBER;
	if (name_classify(first->subject).kind == NAME_BLOCK)
		stage = BLOCK;
	if (first->is_other) {
		stage = OTHER_NAME;
		plan->n_others++;
	} else {
		plan->n_returning += returns;
		plan->n_going += goes;
		plan->n_changing += !returns && !goes;
	}
	for (struct planned *name = first; name != end; name = name->next)
		name->stage = stage;
}

static void
put_in_order(const struct planning *planning)
{
	struct restore_plan *plan = planning->plan;

	for (struct planned **at = &plan->names; *at != NULL;) {
		const struct planned *name = *at;
		if (name->is_other && name->records.len == 0 &&
		    is_listed(planning->keyed, name->owner))
			*at = name->next;
		else
			at = &(*at)->next;
	}
	/* all have the same stage so far: this brings subjects together */
	plan->names = list_sort(plan->names, offsetof(struct planned, next),
	    compare_planned);
	for (struct planned *first = plan->names; first != NULL;
	     first = next_subject(first))
		set_stage(plan, first);
	plan->names = list_sort(plan->names, offsetof(struct planned, next),
	    compare_planned);
}

/* --- guards */

static int
compare_owners(const void *left, const void *right)
{
	const struct planned *a = left;
	const struct planned *b = right;

	return owner_compare(a->owner, b->owner);
}

/* Add a guard to a subject, unless it has that name already. */
static void
add_guard(struct restore_plan *plan, struct planned **guards,
    const struct planned *first, struct blob owner)
{
	const struct planned *end = next_subject(first);

	for (const struct planned *name = first; name != end;
	     name = name->next) {
		if (blob_equal(name->owner, owner))
			return;
	}
	struct planned guard = { .next = *guards,
		.owner = arena_copy_blob(&plan->arena, owner),
		.subject = first->subject,
		.is_guard = true,
		.stage = first->stage };
	restore_mark(guard.mark, guard.records);
	*guards = arena_copy(&plan->arena, &guard, sizeof guard);
}

/* Give guards the marks of their names. @param guards sorted by owner. */
static enum status
mark_guards(struct planned *guards, const struct restore_source *now,
    struct reason *reason)
{
	struct side side = { .state = NULL };

	enum status status = backup_state_open(&side.state, now->path,
	    now->slot, reason);
	if (status == OK)
		status = advance(&side, reason);
	while (status == OK && guards != NULL && !side.is_over) {
		const int order = owner_compare(side.owner, guards->owner);
		if (order == 0)
			restore_mark(guards->mark, node_explicit(&side.node));
		if (order >= 0)
			guards = guards->next;
		else
			status = advance(&side, reason);
	}
	backup_state_close(side.state);
	return status;
}

/* A number and its whois data go back together, or not at all. Where only one
 * of them differs, add the other one as a guard. */
static enum status
add_guards(struct restore_plan *plan, const struct restore_source *now,
    struct reason *reason)
{
	struct planned *guards = NULL;
	uint8_t whois[2 * OWNER_MAX];

	memcpy(whois, whois_top.data, whois_top.len);
	for (const struct planned *first = plan->names; first != NULL;
	     first = next_subject(first)) {
		if (first->is_other)
			continue;
		add_guard(plan, &guards, first, first->subject);
		memcpy(whois + whois_top.len, first->subject.data,
		    first->subject.len);
		add_guard(plan, &guards, first,
		    (struct blob){ whois, whois_top.len + first->subject.len });
	}
	if (guards == NULL)
		return OK;
	guards = list_sort(guards, offsetof(struct planned, next),
	    compare_owners);
	enum status status = mark_guards(guards, now, reason);
	struct planned **end = &plan->names;
	while (*end != NULL)
		end = &(*end)->next;
	*end = guards;
	plan->names = list_sort(plan->names, offsetof(struct planned, next),
	    compare_planned);
	return status;
}

/* --- the plan */

enum status
restore_plan_make(struct restore_plan *out, const struct dname *zone,
    const struct restore_source *now, const struct restore_source *then,
    struct reason *reason)
{
	struct planning planning = { .plan = out, .zone = zone };
	struct side sides[2] = { { .state = NULL }, { .state = NULL } };

	*out = (struct restore_plan){ .names = NULL };
	arena_init(&out->arena);
	enum status status = backup_state_open(&sides[1].state, then->path,
	    then->slot, reason);
	if (status == OK)
		status = backup_state_open(&sides[0].state, now->path,
		    now->slot, reason);
	if (status == OK)
		status = compare_states(&planning, &sides[0], &sides[1],
		    reason);
	backup_state_close(sides[0].state);
	backup_state_close(sides[1].state);
	if (status != OK)
		return status;
	put_in_order(&planning);
	return add_guards(out, now, reason);
}

void
restore_plan_fini(struct restore_plan *plan)
{
	arena_fini(&plan->arena);
}

/* --- sending */

/*
 * Make the changes of a name.
 * @param out NULL: only count. @param len bytes that they take are added.
 * @return how many there are.
 */
static size_t
changes_of(struct request_rr *out, size_t *len, const struct planned *name)
{
	struct request_rr rr = { .owner = name->owner,
		.type = name->is_guard ? TYPE_RESTORE_GUARD : TYPE_RESTORE_MARK,
		.rclass = CLASS_IN,
		.rdata = { name->mark, sizeof name->mark } };
	struct rrset rrset = { .count = 0 };
	struct blob rest = name->records;

	for (size_t n = 0;; n++) {
		if (out != NULL)
			out[n] = rr;
		*len += CHANGE_LEN + rr.owner.len + rr.rdata.len;
		if (rrset.rdatas.len == 0 && !rrset_next(&rest, &rrset))
			return n + 1;
		(void)rrset_next_rdata(&rrset.rdatas, &rr.rdata);
		rr.type = rrset.type;
		rr.ttl = rrset.ttl;
	}
}

/* The subjects of one request. */
struct piece {
	const struct planned *first;
	struct planned *end;
	size_t n_subjects;
	size_t n_changes;
};

static struct piece
cut_piece(struct planned *first, size_t n_most)
{
	struct piece piece = { .first = first, .end = first, .n_changes = 1 };
	size_t len = 0;

	while (piece.end != NULL && piece.end->stage == first->stage &&
	    piece.n_subjects < n_most && len < BYTES_MAX) {
		const struct planned *end = next_subject(piece.end);
		for (; piece.end != end; piece.end = piece.end->next)
			piece.n_changes += changes_of(NULL, &len, piece.end);
		piece.n_subjects++;
	}
	return piece;
}

static const struct request_rr *
make_changes(struct arena *arena, const struct piece *piece)
{
	struct request_rr *changes = arena_alloc(arena,
	    piece->n_changes * sizeof *changes);
	size_t len = 0;
	size_t n = 0;

	changes[n++] = restore_first_change();
	for (const struct planned *name = piece->first; name != piece->end;
	     name = name->next)
		n += changes_of(changes + n, &len, name);
	ensure(n == piece->n_changes);
	return changes;
}

/* Move the first subject of a list to the end of another.
 * @return the new end. */
static struct planned **
move_subject(struct planned **from, struct planned **end)
{
	const struct planned *next = next_subject(*from);

	*end = *from;
	while (*end != next)
		end = &(*end)->next;
	*from = *end;
	*end = NULL;
	return end;
}

/*
 * Send all names once. Those that are refused stay in the plan.
 * @param is_any_done out: some name went back.
 * @return as restore_plan_send.
 */
static enum status
send_pass(struct restore_plan *plan, const struct restore_sender *sender,
    bool *is_any_done, struct reason *reason)
{
	struct planned *next = plan->names;
	struct planned **refused_end = &plan->names;
	size_t n_most = SUBJECTS_MAX;
	struct arena arena;

	plan->names = NULL;
	*is_any_done = false;
	arena_init(&arena);
	enum status status = sender->await_sweep(sender->arg, reason);
	while (next != NULL && status == OK) {
		const struct piece piece = cut_piece(next, n_most);
		enum cause cause = CAUSE_NONE;
		arena_reset(&arena);
		status = sender->decide(sender->arg,
		    make_changes(&arena, &piece), piece.n_changes, &cause,
		    reason);
		if (status == OK) {
			if (next->stage == BLOCK)
				status = sender->await_sweep(sender->arg,
				    reason);
			next = piece.end;
			n_most = 2 * n_most < SUBJECTS_MAX ? 2 * n_most :
							     SUBJECTS_MAX;
			*is_any_done = true;
		} else if (status != ERR_REFUSED || cause == CAUSE_NONE ||
		    cause == CAUSE_UNDO) {
			break; /* no single number is to blame */
		} else if (piece.n_subjects > 1) {
			n_most = piece.n_subjects / 2;
			status = OK;
		} else {
			next->refusal = arena_copy(&plan->arena, reason,
			    sizeof *reason);
			refused_end = move_subject(&next, refused_end);
			status = OK;
		}
	}
	arena_fini(&arena);
	return status;
}

enum status
restore_plan_send(struct restore_plan *plan,
    const struct restore_sender *sender, struct reason *reason)
{
	bool is_any_done = true;

	/* A name may be refused only because a later one has not gone back yet.
	 * Each pass but the last makes the plan shorter. */
	while (plan->names != NULL && is_any_done) {
		enum status status = send_pass(plan, sender, &is_any_done,
		    reason);
		if (status != OK)
			return status;
	}
	for (const struct planned *first = plan->names; first != NULL;
	     first = next_subject(first))
		sender->refused(sender->arg, first->subject, first->refusal);
	return OK;
}
