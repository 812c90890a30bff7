/*
 * Tells whether the registry's own records (model/private_type.h) can be decoded.
 *
 * An unreadable record must never pass for an absent one: a number would lose its open order, or a
 * revoked session would be valid again. Two callers of this function guarantee that for all other
 * code. The semantic check keeps a changeset with such a record from being chosen, and the store
 * returns ERR_UNREADABLE if it holds such a record anyway. Any thread may call this.
 */
#ifndef MODEL_PRIVATE_RECORDS_H
#define MODEL_PRIVATE_RECORDS_H

#include "base/bytes.h"

#include <stdbool.h>

/* Check the records of a name in any scope. At a private name, an unknown private type is
 * unreadable. */
bool private_records_are_readable(struct blob owner, struct blob rrsets);

#endif
