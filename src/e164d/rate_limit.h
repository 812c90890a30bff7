/*
 * The response rate limit: counts the answers that each network gets in the
 * present second. A network is a /24 of IPv4 or a /56 of IPv6. The question
 * does not count: a block answers for millions of names, so an attacker would
 * never have to repeat one.
 *
 * Each network also has a budget of new DNSSEC signatures: a token bucket.
 *
 * All query threads share the tables, without a lock. Networks with the same
 * hash count together; the hash is secret, and the tables are large. Any thread
 * may call these functions.
 */
#ifndef E164D_RATE_LIMIT_H
#define E164D_RATE_LIMIT_H

#include "nameserver/query.h"
#include "net/clients.h"

enum {
	RATE_BURST_S = 10,        /* a full budget holds so many seconds */
	RATE_UNPROVEN_FACTOR = 4, /* budgets for all unproven addresses */
};

struct rate_limit;

/* Make a limit that is off; never NULL. @param seed random. */
struct rate_limit *rate_limit_create(uint64_t seed);

/* Free it. NULL is allowed. */
void rate_limit_destroy(struct rate_limit *limit);

/*
 * Set the limit.
 * @param answers in a second for one network; 0: off.
 * @param slip of so many answers above the limit, one slips and the others are
 * dropped; 0: all are dropped.
 * @param signatures in a second for one network; 0: no limit.
 */
void rate_limit_set(struct rate_limit *limit, unsigned answers, unsigned slip,
    unsigned signatures);

/* Whether answers are limited. */
bool rate_limit_is_on(const struct rate_limit *limit);

/*
 * Whether a message with a valid signature is exempt from the limit. It is so
 * only once: whoever has captured it can replay it from a forged address for as
 * long as its time is valid. Rarely a new message is mistaken for a replay.
 */
bool rate_limit_exempt(struct rate_limit *limit, const struct tsig_state *tsig);

/* Count one answer to a client. @param now_s seconds of any clock. */
enum query_pace rate_limit_count(struct rate_limit *limit,
    const struct client_key *client, uint64_t now_s);

/*
 * Take one signature from the budget of a client's /24 or /48.
 * @param is_proven TCP or a cookie proves the address. Otherwise it may be
 * forged, so the network has a second budget for such queries, and all networks
 * together have a limit too.
 * @return false: the budget is spent.
 */
bool rate_limit_sign(struct rate_limit *limit, const struct client_key *client,
    bool is_proven, uint64_t now_s);

#endif
