/*
 * The guard decides whether somebody has to confirm an import's plan before anything is changed.
 * The planner tells the guard what would be lost if the file were wrong. Nothing is stored between
 * the plan and its confirmation. Instead, the id of a plan is a hash of what the guard was told, so
 * any registrar can plan again and compare the ids. A guard belongs to one thread.
 *
 * A plan needs a confirmation if it affects more numbers than the limit allows, or if the planner
 * has raised an "objection" to it. An undo by key, which reverts the changes of a stolen key, also
 * uses a guard (api/history/restore.h).
 */
#ifndef IMPORT_GUARD_H
#define IMPORT_GUARD_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "model/subject.h"

#include <jansson.h>

enum {
	PLAN_HASH_DIGITS = 16, /* hexadecimal digits */
	/* The size of a plan's id in bytes: the hash, an optional guard.slot, and the NUL. */
	PLAN_ID_TEXT = 2 * PLAN_HASH_DIGITS + 1,
};

/* A zeroed struct allows only a plan that affects no number. */
struct guard {
	uint64_t limit; /* the highest n_affected that needs no confirmation */
	/* For an undo by key, a position in the cluster's log (a slot), which is appended to the
	 * plan's id. It is 0 for an import. */
	uint64_t slot;
	/* Leave the plan's id out of the message. A person in the console never has to type it. */
	bool hides_id;
	uint64_t n_affected;        /* how many numbers the plan affects */
	struct reason objection;    /* the text of the first objection, or "" */
	char plan_id[PLAN_ID_TEXT]; /* "" until guard_allows */
	/* private: */
	uint64_t n_objections;
	struct hash sum;
};

/*
 * Tell the guard about one part of the plan, and hash that part into the plan's id.
 * @param what describes what happens to the subject.
 * @param n_affected how many numbers this part affects; may be 0. The count is added to
 * guard->n_affected. It is not part of the id, because a block's count changes whenever a number in
 * it is assigned.
 */
void guard_note(struct guard *guard, struct subject subject, struct blob what, uint64_t n_affected);

/* Like guard_note, with a JSON line of the plan as the description. */
void guard_note_line(
    struct guard *guard, struct subject subject, const json_t *line, uint64_t n_affected);

/* Demand a confirmation, whatever the limit. The text becomes a part of the id. */
void guard_object(struct guard *guard, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/*
 * End the plan, set guard->plan_id, and decide whether the plan may be applied.
 * @param confirmed the id of the plan that the client has confirmed, or NULL.
 * @return false if somebody has to confirm guard->plan_id first. `why` then has the message.
 */
bool guard_allows(struct guard *guard, const char *confirmed, struct reason *why);

/* Whether a text has the form of an import's plan id: just the hash, without a guard.slot. */
bool plan_id_is_valid(const char *text);

/* Return the guard.slot at the end of a plan's id, or 0 if the text is not an id with a slot. */
uint64_t plan_id_slot(const char *text);

#endif
