/*
 * A carrier routes a customer's range, such as a clinic's hundred numbers, by an entry in its
 * routing table. That entry stays while the released numbers age, so that they can be reinstated
 * with their route. It is deleted when they begin to become free, or the next subscriber's calls
 * would go to the clinic.
 *
 * An entry stays if it comes from a list, if it covers the whole block, or if any number under it
 * is in service or was free already. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_RANGE_EXPIRY_H
#define RULES_NUMBERING_RANGE_EXPIRY_H

#include "rules/validation.h"

/* Delete the entries of the ranges whose numbers the request frees. @return see validation.h. */
enum status range_expiry_apply(struct validation *validation);

#endif
