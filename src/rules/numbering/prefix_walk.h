/*
 * Iterates over the stored numbers, blocks and routing table entries that begin with a prefix.
 * There may be millions, so the walk does not add them to the write set. If a carrier sent the
 * request, each name is charged as work (validation_charge_name). The engine thread calls this.
 *
 * Names come in owner order. At each prefix P, that is the number P, the block P*, everything
 * with a longer prefix, and last the entries for P.
 */
#ifndef RULES_NUMBERING_PREFIX_WALK_H
#define RULES_NUMBERING_PREFIX_WALK_H

#include "rules/validation.h"

/* The members are private. */
struct prefix_walk {
	struct validation *validation;
	size_t change;
	struct owner top;
	struct owner at; /* empty before the first name */
	enum status status;
	struct arena *scratch; /* holds the records of `copy` */
	struct write_set_name copy;
	unsigned n_asked;  /* calls of prefix_walk_skip_alike, until it begins to skip */
	unsigned n_shared; /* from then on, see count_shared */
};

/* Begin a walk. The caller must end it with prefix_walk_end.
 * @param name a number, block or entry, whose prefix is walked. The work is charged to the change
 * that touched this name. */
void prefix_walk_begin(
    struct prefix_walk *walk, struct validation *validation, struct write_set_name *name);

/*
 * Get the next name that had records before the request. Its `class` is valid.
 * @return NULL at the end, or after an error. A name that is not in the write set is returned as a
 * read-only copy, which is valid until the next call. To change such a name, get it with
 * write_set_get.
 */
struct write_set_name *prefix_walk_next(struct prefix_walk *walk);

/* Skip the remaining names that begin with the digits of the name that was returned last. */
void prefix_walk_skip(struct prefix_walk *walk);

/*
 * Skip numbers that follow the number that was returned last, and that are like it. They have its
 * holder and numbering record, inherit from the same names both before and after the request, have
 * a call route if it has one, and have no routing number of their own. The walk need not skip all
 * such numbers, so the caller must get the same result either way.
 * @return how many were skipped. That is 0 in a carrier's request, which pays for each name.
 */
uint64_t prefix_walk_skip_alike(struct prefix_walk *walk);

/* End a walk and free its memory.
 * @param status the caller's result so far.
 * @return `status` if it is an error, or else the walk's own result; see validation.h. */
enum status prefix_walk_end(struct prefix_walk *walk, enum status status);

/*
 * Measure how much of the numbering space below a prefix the chosen numbers and blocks take. The
 * names inside a chosen one are not visited, so nothing counts twice.
 * @param out in the unit of numbering_space.
 * @param top the wildcard for the prefix. It is not visited itself.
 * @param digits the lengths of the numbers there. A number of another length takes no space.
 * @param is_chosen is called with `arg` for each number and block, except for those that
 * prefix_walk_skip_alike skips after a number that was not chosen.
 * @return see validation.h.
 */
enum status prefix_walk_measure(uint64_t *out, struct validation *validation,
    struct write_set_name *top, struct digits_range digits,
    bool (*is_chosen)(void *arg, struct write_set_name *name), void *arg);

#endif
