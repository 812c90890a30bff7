/*
 * An account is who is charged for work and storage. Every queue and quota
 * names it by the number that one of the account_of functions returns. Accounts
 * of different kinds never collide. The number is the same on every host.
 *
 * Records that are stored but not published (model/scope.h) count against the
 * disk quota of one carrier, called their account (rules/access/quota_rule.h). Whois
 * data and port codes (model/pin.h) name their account in a record that clients
 * never see. Its type is higher than any that they can write, so it sorts last:
 *
 *	0 n  OCN
 *
 * Other private names that hold a carrier's records include its ocn= attribute.
 * Any thread may call these functions.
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
	/* The authority, the operator and the registrars: they have no
	 * quota. */
	ACCOUNT_AUTHORITY = 0,
	/* Clients that cannot be told apart. */
	ACCOUNT_ANONYMOUS = 1,
	/* Senders of UPDATEs whose signatures are out of date. */
	ACCOUNT_STALE = 2,
};

/* The account of a carrier, for all its keys. */
uint64_t account_of_carrier(const char *ocn);

/* The account of a subscriber who has proved the number's PIN. */
uint64_t account_of_subscriber(struct tn number);

/* The account of an unauthenticated client: its IPv4 address or IPv6 /56.
 * @param host 4 or 16 bytes. */
uint64_t account_of_network(struct blob host);

/* The account of a key. A reader's or a secondary's key has its own. */
uint64_t account_of_key(const struct keyring_key *key);

/* The account of the sender of a request; ACCOUNT_ANONYMOUS without a key. */
uint64_t account_of_actor(const struct actor *actor);

/* The same, but a correct PIN or a cancel link identifies a subscriber. */
uint64_t account_of_request(const struct request *request);

/* Whether an account is that of a subscriber. */
bool account_is_subscriber(uint64_t account);

/*
 * Find the account of a name.
 * @param ocn out: a valid OCN.
 * @return false if the records are charged to no account.
 */
bool account_find(struct blob *ocn, struct blob rrsets);

/* The RRsets without the account record. */
struct blob account_hide(struct blob rrsets);

#endif
