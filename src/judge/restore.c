/* The rules of restore.h. The engine thread calls this. */
#include "judge/restore.h"

#include "base/fnv.h"
#include "dns/rdata.h"
#include "judge/holder.h"
#include "judge/pin_rule.h"
#include "judge/pool_rule.h"
#include "judge/private_names.h"
#include "judge/rest.h"
#include "judge/undo.h"
#include "registry/rest.h"

/* A name of the request. */
struct restored {
	struct draft_name *name;
	size_t at;            /* index of its mark; its records follow */
	size_t end;           /* index behind its records */
	struct holder holder; /* of a number or block, before the request */
	bool stays;
};

struct request_rr
restore_first_change(void)
{
	return (struct request_rr){ .owner = blob_of_text("\5_undo"),
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.rdata = blob_of_text("\7restore") };
}

void
restore_mark(uint8_t out[RESTORE_MARK_LEN], struct blob records)
{
	struct writer w = writer_make(out, RESTORE_MARK_LEN);

	write_u64(&w, fnv_add(FNV_START, records));
}

bool
restore_may_change(struct blob owner)
{
	const enum scope scope = owner_scope(owner);

	if (scope == SCOPE_PRIVATE)
		return owner_is_at_or_below(owner, rest_top);
	return scope != SCOPE_PSEUDO && owner.len > 0;
}

bool
restore_is_wanted(const struct request *request)
{
	const struct request_rr first = restore_first_change();

	return request->n_changes > 0 &&
	    blob_equal(request->changes[0].owner, first.owner) &&
	    blob_equal(request->changes[0].rdata, first.rdata);
}

/* Find the names of the request. @param out room for one at each change. */
static enum status
read_names(struct restored *out, size_t *n, struct judgement *judgement)
{
	const struct request *request = judgement->request;

	for (size_t i = 1; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		const bool is_guard = rr->type == TYPE_RESTORE_GUARD;
		const bool is_mark = is_guard || rr->type == TYPE_RESTORE_MARK;
		if (rr->rclass != CLASS_IN || rr->type == TYPE_SOA ||
		    !restore_may_change(rr->owner) ||
		    (!is_mark &&
			(*n == 0 ||
			    !blob_equal(rr->owner, out[*n - 1].name->owner))))
			return judgement_refuse_name(judgement, i, CAUSE_UNDO,
			    rr->owner, "a restore cannot make this change");
		if (is_mark) {
			out[*n] = (struct restored){ .at = i,
				.stays = is_guard };
			enum status status = draft_get(&out[(*n)++].name,
			    &judgement->draft, rr->owner);
			if (status != OK)
				return status;
		}
		out[*n - 1].end = i + 1;
	}
	return OK;
}

static bool
is_same_subject(const struct restored *a, const struct restored *b)
{
	struct owner rooms[2];
	const struct blob subject = undo_subject(&rooms[0], a->name->owner);

	return subject.len > 0 &&
	    blob_equal(subject, undo_subject(&rooms[1], b->name->owner));
}

static bool
has_changed(const struct judgement *judgement, const struct restored *one)
{
	uint8_t mark[RESTORE_MARK_LEN];

	restore_mark(mark, draft_explicit_before(one->name));
	return !blob_equal(judgement->request->changes[one->at].rdata,
	    (struct blob){ mark, sizeof mark });
}

/* Keep what somebody has changed while the restore ran. */
static void
keep_changed(struct judgement *judgement, struct restored *names, size_t n)
{
	for (size_t first = 0, end = 0; first < n; first = end) {
		bool stays = false;
		do
			stays |= has_changed(judgement, &names[end++]);
		while (end < n && is_same_subject(&names[first], &names[end]));
		if (!stays)
			continue;
		struct owner room;
		const struct blob owner = names[first].name->owner;
		const struct blob subject = undo_subject(&room, owner);
		judgement_warn(judgement, names[first].at,
		    subject.len > 0 ? subject : owner,
		    "it has changed during the restore, and stays as it is");
		for (size_t i = first; i < end; i++)
			names[i].stays = true;
	}
}

static bool
is_number_or_block(struct draft_name *name)
{
	const enum name_kind kind = draft_class(name)->kind;

	return kind == NAME_NUMBER || kind == NAME_BLOCK;
}

/* Find the holder as the draft is now; of a name that rests, the last one. */
static enum status
find_holder(struct holder *out, struct judgement *judgement,
    struct draft_name *name)
{
	enum status status = holder_find(out, &judgement->draft, name, NOW);

	return status == OK ? rest_find_last(out, judgement, name) : status;
}

static enum status
note_holder(struct judgement *judgement, struct restored *one)
{
	return is_number_or_block(one->name) ?
	    find_holder(&one->holder, judgement, one->name) :
	    OK;
}

static enum status
write_name(struct judgement *judgement, struct restored *one)
{
	enum status status = OK;

	one->name->change = one->at;
	one->name->is_taken_back = true;
	draft_clear(&judgement->draft, one->name);
	for (size_t i = one->at + 1; i < one->end && status == OK; i++) {
		const struct request_rr *rr = &judgement->request->changes[i];
		const struct record record = { .type = rr->type,
			.ttl = rr->ttl > TTL_MAX ? 0 : rr->ttl,
			.rdata = rr->rdata };
		status = draft_put(&judgement->draft, one->name, &record);
	}
	return status;
}

static enum status
void_secrets(struct judgement *judgement, struct restored *one)
{
	struct draft_name *name = one->name;
	bool has_inside = false;
	struct holder now;

	if (one->holder.ocn.len == 0)
		return OK; /* a number without a holder has no PIN */
	enum status status = find_holder(&now, judgement, name);
	if (status != OK)
		return status;
	const bool is_same = blob_equal(one->holder.ocn, now.ocn);
	if (is_same && draft_has_explicit(name))
		return OK;
	status = pin_rule_void(judgement, name->owner);
	if (status == OK && !is_same)
		status = pool_rule_has_inside(&has_inside, judgement, name);
	if (status == OK && has_inside)
		status = private_names_each_pin(judgement, name, pin_rule_void);
	return status;
}

enum status
restore_apply(struct judgement *judgement)
{
	static enum status (*const steps[])(struct judgement * judgement,
	    struct restored * one) = { note_holder, write_name, void_secrets };
	size_t n = 0;

	if (!judgement_is_inside(judgement))
		return judgement_refuse(judgement, 0, CAUSE_NOT_AUTHORISED,
		    "a restore is made on a registrar's machine");
	struct restored *names = arena_alloc(judgement->arena,
	    judgement->request->n_changes * sizeof *names);
	enum status status = read_names(names, &n, judgement);
	if (status == OK)
		keep_changed(judgement, names, n);
	/* do each step at all names before the next one */
	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		for (size_t k = 0; k < n && status == OK; k++)
			status = names[k].stays ?
			    OK :
			    steps[i](judgement, &names[k]);
	}
	return status;
}
