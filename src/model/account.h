/*
 * An account is the party that is charged for work and storage, such as a carrier. Every queue and
 * quota identifies an account by the number that one of the account_of functions returns. Accounts
 * of different kinds never collide. The number is the same on every host.
 *
 * Records that are stored but not published (model/scope.h) count against the disk quota of one
 * carrier, called their account (rules/access/quota_rule.h). Whois data, port codes (model/pin.h),
 * contact logs and port orders name their account in an account record, which clients never see.
 * Its type is higher than any that clients can write, so it sorts after their records. Its rdata
 * is:
 *
 *	0 n  OCN
 *
 * A private name without an account record is charged to the carrier in its ocn= attribute, if it
 * has one. Any thread may call these functions.
 */
#ifndef MODEL_ACCOUNT_H
#define MODEL_ACCOUNT_H

#include "base/bytes.h"
#include "dns/tn.h"
#include "model/private_type.h"

#include <stdbool.h>

struct actor;
struct keyring_key;
struct request;

enum {
	/* The authority, the operator and the registrars. This account has no quota. */
	ACCOUNT_AUTHORITY = 0,
	/* The shared account of all clients that cannot be told apart. */
	ACCOUNT_ANONYMOUS = 1,
	/* The shared account of all UPDATEs whose signing time is out of range. Such a message may
	 * be a replay, so it is not charged to its key. */
	ACCOUNT_STALE = 2,
};

/* The account of a carrier, for all its keys. */
uint64_t account_of_carrier(const char *ocn);

/* The account of a subscriber who has proved the number's PIN. */
uint64_t account_of_subscriber(struct tn number);

/* The account of an unauthenticated client: its IPv4 address or IPv6 /56.
 * @param host 4 or 16 bytes. */
uint64_t account_of_network(struct blob host);

/* The account of a key. A carrier's key is charged to that carrier, and an authority's key to
 * ACCOUNT_AUTHORITY. A reader's or a secondary's key has an account of its own. */
uint64_t account_of_key(const struct keyring_key *key);

/* The account of the sender of a request; ACCOUNT_ANONYMOUS without a key. */
uint64_t account_of_actor(const struct actor *actor);

/* The account of the sender of a request. A request without a key is charged to the number's
 * subscriber if it has the correct PIN, or comes from a link for canceling a port. Otherwise it is
 * charged to ACCOUNT_ANONYMOUS. */
uint64_t account_of_request(const struct request *request);

/* Whether an account is that of a subscriber. */
bool account_is_subscriber(uint64_t account);

/*
 * Find the carrier whose disk quota the records of a name count against.
 * @param ocn out: a valid OCN.
 * @return false if the records are charged to no account.
 */
bool account_find(struct blob *ocn, struct blob rrsets);

/* Return the RRsets that precede the account record, or all of them if there is no such record. */
struct blob account_hide(struct blob rrsets);

#endif
