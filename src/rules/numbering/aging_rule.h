/*
 * A released number or block ages (model/aging.h): during the aging period, it has no answers and
 * cannot be allocated. Its records are saved, so that the last holder can reinstate it and the
 * subscriber can still port it.
 *
 * The names below a number N that are not numbers themselves, such as _sip._tcp.N, stay in place
 * until the aging period ends. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_AGING_RULE_H
#define RULES_NUMBERING_AGING_RULE_H

#include "rules/numbering/holder.h"
#include "rules/validation.h"

/*
 * Start aging a name and its extensions. Their records are moved to private names, where they are
 * saved (model/aging.h).
 * @param name of kind NAME_NUMBER or NAME_BLOCK, not aging yet.
 * @param date the day on which the aging period ends.
 * @return see validation.h.
 */
enum status aging_begin(
    struct validation *validation, struct write_set_name *name, struct blob date);

/*
 * Reinstate an aging name and its extensions, by moving their saved records back. Later rules treat
 * them as if they had been there before the request.
 * @return see validation.h.
 */
enum status aging_cancel(struct validation *validation, struct write_set_name *name);

/*
 * Find the last holder of a name.
 * @param holder in: the result of holder_find for the name. If the name itself is aging,
 * holder->ocn becomes the OCN of its last holder. Otherwise nothing changes.
 * @return see validation.h.
 */
enum status aging_find_last(
    struct holder *holder, struct validation *validation, struct write_set_name *name);

/* Like holder_find, but if the name itself is aging, find its last holder.
 * @return see validation.h. */
enum status aging_find_holder(struct holder *out, struct validation *validation,
    struct write_set_name *name, enum moment moment);

/*
 * Refuse a change at a number or block that is aging. Call this before the change is applied.
 *
 * Adding an ocn= is allowed in these cases, and cancels the aging:
 * - The request ports the number, by an order or with its PIN or port code.
 * - The request is part of the import of a complete file (a sync or a sheet).
 * - The authority forces the request.
 * @param is_ocn whether the change adds an ocn=.
 * @return see validation.h.
 */
enum status aging_permit(struct validation *validation, struct write_set_name *name, bool is_ocn);

/* Remove the saved records and the aging-until= of an aging name. @return see
 * validation.h. */
enum status aging_drop(struct validation *validation, struct write_set_name *name);

/* Refuse a change because the name or an enclosing block is aging. */
enum status aging_refuse(struct validation *validation, size_t at, struct blob owner);

#endif
