/*
 * The authority adds TXT reserved=REASON to a number or block so that nobody can take it. A
 * reserved name has no holder and inherits nothing, even inside a carrier's block. Names inside it
 * that have their own ocn= keep their holder, and age as usual. No carrier may allocate the name,
 * or anything inside or around it. The reservation ends when the authority writes ocn= there. The
 * engine thread calls this.
 */
#ifndef RULES_NUMBERING_RESERVATION_H
#define RULES_NUMBERING_RESERVATION_H

#include "rules/validation.h"

/* Check that the request may add reserved= to a number or block.
 * @return see validation.h. */
enum status reservation_permit(struct validation *validation, struct write_set_name *name);

/* Refuse a change at `owner` because of a reserved name.
 * @param at index of the change. @return ERR_REFUSED. */
enum status reservation_refuse(struct validation *validation, size_t at, struct blob owner,
    const struct write_set_name *reserved);

/*
 * Add reserved= to each written name without a holder that gets frozen=yes or status=reserved,
 * because the authority can only mean that nobody should take it. Remove that reserved= again when
 * the attribute that implied it is deleted.
 * @return see validation.h.
 */
enum status reservation_imply(struct validation *validation);

/* Warn where the request ends a reservation inside a block that stays reserved.
 * @return see validation.h. */
enum status reservation_warn_around(struct validation *validation);

#endif
