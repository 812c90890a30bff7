/*
 * Sees to it that a new block, which nobody held before, delivers its numbers to its carrier. The
 * engine thread calls this.
 */
#ifndef RULES_NUMBERING_NEW_BLOCK_H
#define RULES_NUMBERING_NEW_BLOCK_H

#include "rules/validation.h"

/*
 * Remove a name inside a new block if it is aging only because its assignment or allocation was
 * undone, so that its numbers join the block. A released name goes on aging, and so does a number
 * in an open port order. A carrier's request removes only that carrier's own numbers.
 * @param n_bytes in and out: the estimated size of what has been removed from this block, at first
 * 0. Once that nearly fills a changeset, further names go on aging.
 * @param name may be a copy from prefix_walk_next.
 * @return see validation.h.
 */
enum status new_block_clear_undone(bool *is_removed, size_t *n_bytes, struct validation *validation,
    const struct write_set_name *block, struct write_set_name *name);

/*
 * If a new block is allocated by hand, warn of its numbers that are reserved, are aging, or lie in
 * other carriers' blocks. If it has no others, refuse the authority's request unless it is forced.
 * Imports are exempt, because real numbering plans nest blocks. Call this after
 * new_block_clear_undone.
 * @return see validation.h.
 */
enum status new_block_check(struct validation *validation, struct write_set_name *block);

#endif
