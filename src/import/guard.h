/*
 * The guard stands between an import's plan and its first change. The planner tells it what a wrong
 * file would cost, and it decides whether somebody has to confirm that. Nothing is stored between
 * the plan and its confirmation: the id of a plan is a hash of what the guard was told, so any
 * registrar can plan again and compare. A guard belongs to one thread.
 */
#ifndef IMPORT_GUARD_H
#define IMPORT_GUARD_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "model/subject.h"

#include <jansson.h>

enum {
	PLAN_HASH_DIGITS = 16,                   /* hexadecimal */
	PLAN_ID_TEXT = 2 * PLAN_HASH_DIGITS + 1, /* bytes: the hash, a slot, and the NUL */
};

/* A zeroed struct allows only a plan that affects no number. */
struct guard {
	uint64_t limit;             /* of n_affected, without a confirmation */
	uint64_t slot;              /* the slot that ends the id of a restore's plan; otherwise 0 */
	uint64_t n_affected;        /* numbers */
	struct reason objection;    /* the first one, or "" */
	char plan_id[PLAN_ID_TEXT]; /* "" until guard_allows */
	/* private: */
	uint64_t n_objections;
	struct hash sum;
};

/* Add a part of the plan to the plan's id.
 * @param what happens to the subject.
 * @param n_affected numbers; may be 0. The count applies to the limit, but is not part of the id:
 * in a block, each assignment changes the count. */
void guard_note(struct guard *guard, struct subject subject, struct blob what, uint64_t n_affected);

/* The same for a line of the plan. */
void guard_note_line(
    struct guard *guard, struct subject subject, const json_t *line, uint64_t n_affected);

/* Demand a confirmation, whatever the limit. The text becomes a part of the id. */
void guard_object(struct guard *guard, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/*
 * End the plan, and decide whether to apply it.
 * @param confirmed the id of the plan that the caller has seen, or NULL.
 * @return false, with `why`: somebody has to confirm guard->plan_id.
 */
bool guard_allows(struct guard *guard, const char *confirmed, struct reason *why);

/* Whether a text has the form of an id without a slot. */
bool plan_id_is_valid(const char *text);

/* The slot in which an id ends. @return 0 if the text is no such id. */
uint64_t plan_id_slot(const char *text);

#endif
