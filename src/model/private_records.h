/*
 * Tells whether the registry's own records (model/private_type.h) can be decoded.
 *
 * An unreadable record must never pass for an absent one: a number would lose its open order, or a
 * revoked session would be valid again. Other code need not guard against that, because two
 * safeguards use this function. The semantic check (semantic_check.h) keeps the cluster from
 * accepting a change with an unreadable record, and the database returns ERR_UNREADABLE if it holds
 * one anyway. Any thread may call this.
 */
#ifndef MODEL_PRIVATE_RECORDS_H
#define MODEL_PRIVATE_RECORDS_H

#include "base/bytes.h"

#include <stdbool.h>

/* Whether the registry's own records at a name can be decoded. The name may be of any kind. At or
 * below _registry, a record of an unknown private type counts as unreadable. */
bool private_records_are_readable(struct blob owner, struct blob rrsets);

#endif
