/*
 * Looks up the pools that enclose a number or block. A pool is a prefix for which the authority has
 * set rules, such as the length of its numbers (pool_rule.h). These functions probe only prefix
 * lengths that some pool has, so they are cheap enough to run for every number. The engine thread
 * calls this.
 */
#ifndef RULES_NUMBERING_POOL_LOOKUP_H
#define RULES_NUMBERING_POOL_LOOKUP_H

#include "dns/tn.h"
#include "model/attribute.h"
#include "model/calendar.h"
#include "rules/write_set.h"

#include <stdint.h>

/* Return a mask in which bit n is set if there may be a pool whose prefix has n digits. */
uint32_t pool_lookup_lengths(struct write_set *write_set);

/*
 * Get the name of the pool with this prefix, which may have no records. It is
 * faster than write_set_get if the last call for this length had the same
 * prefix.
 * @return as write_set_get.
 */
enum status pool_lookup_name(
    struct write_set_name **out, struct write_set *write_set, struct tn prefix);

/*
 * Find the length of the numbers that begin with a prefix.
 * @param out max is 0 if no pool defines it.
 * @return OK; ERR_IO or ERR_CORRUPT if the view failed.
 */
enum status pool_lookup_digits(
    struct digits_range *out, struct write_set *write_set, struct tn prefix);

/*
 * Find the innermost pool of a prefix.
 * @param out the pool's prefix. It has no digits if there is no pool, or the innermost is closed.
 * @return as pool_lookup_digits.
 */
enum status pool_lookup_open(struct tn *out, struct write_set *write_set, struct tn prefix);

/*
 * Find the calendar of working days that applies to a prefix. Its days off, its holidays and its
 * UTC offset each come from the innermost pool that has them.
 * @return as pool_lookup_digits.
 */
enum status pool_lookup_calendar(
    struct calendar *out, struct write_set *write_set, struct tn prefix);

/*
 * Find the local time at a prefix, from the utc-offset= of the innermost pool that has one. Without
 * such a pool, it is UTC. The rules use this time to decide whether the date in a since= is in the
 * future.
 * @param out_ms to be compared with the result of date_parse.
 * @return as pool_lookup_digits.
 */
enum status pool_lookup_local_time(
    uint64_t *out_ms, struct write_set *write_set, struct tn prefix, uint64_t now_ms);

#endif
