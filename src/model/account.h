/*
 * Records that are stored but not published (model/scope.h) count against the
 * disk quota of one carrier, called their account (rules/quota_rule.h). Whois
 * data and port codes (model/pin.h) name their account in a record that clients
 * never see:
 *
 *	0 n  OCN
 *
 * Other private names that hold a carrier's records include its ocn= attribute.
 * Any thread may call these functions.
 */
#ifndef MODEL_ACCOUNT_H
#define MODEL_ACCOUNT_H

#include "base/bytes.h"

#include <stdbool.h>

/* Private use, RFC 6895 3.1. Higher than any type that clients can write at
 * whois names, so it sorts last. */
enum { TYPE_ACCOUNT_RECORD = 65287 };

/*
 * Find the account of a name.
 * @param ocn out: a valid OCN.
 * @return false if the records are charged to no account.
 */
bool account_find(struct blob *ocn, struct blob rrsets);

/* The RRsets without the account record. */
struct blob account_hide(struct blob rrsets);

#endif
