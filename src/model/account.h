/*
 * The account of a private name: the carrier for whose share of the disk its
 * records count (rules/quota_rule.h). Whois data and port codes have a record
 * that names it, which nobody outside the registry sees:
 *
 *	0 4  OCN
 *
 * Other private names that keep a carrier's records have its ocn= among them.
 * Any thread may call these functions.
 */
#ifndef MODEL_ACCOUNT_H
#define MODEL_ACCOUNT_H

#include "base/bytes.h"

#include <stdbool.h>

/* Private use, RFC 6895 3.1. Higher than all types that clients can write at
 * whois names, so that it comes last. */
enum { TYPE_ACCOUNT_RECORD = 65287 };

/*
 * Find the account of a name.
 * @param ocn out: OCN_LEN characters.
 * @return false: its records count for nobody.
 */
bool account_find(struct blob *ocn, struct blob rrsets);

/* The records without the one that names the account. */
struct blob account_hide(struct blob rrsets);

#endif
