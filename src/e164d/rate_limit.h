/*
 * Response rate limiting (RRL): counts the answers that each network receives
 * in the current second. A network is an IPv4 /24 or an IPv6 /56. The question
 * is ignored, because a block answers for millions of names and an attacker
 * would never have to repeat one.
 *
 * Each network also has a budget (a token bucket) for new DNSSEC signatures.
 *
 * All query threads share the tables without locking. Networks whose hashes
 * collide are counted together, but the hash is keyed and the tables are large.
 * Any thread may call these functions.
 */
#ifndef E164D_RATE_LIMIT_H
#define E164D_RATE_LIMIT_H

#include "nameserver/query.h"
#include "net/clients.h"

enum {
	RATE_BURST_S = 10,        /* size of a full budget, in seconds */
	RATE_UNPROVEN_FACTOR = 4, /* total budget of unproven addresses */
};

struct rate_limit;

/* Create a disabled limit. @param seed random. @return never NULL. */
struct rate_limit *rate_limit_create(uint64_t seed);

/* Free it. NULL is allowed. */
void rate_limit_destroy(struct rate_limit *limit);

/*
 * Configure the limit.
 * @param answers per second and network; 0: off.
 * @param slip above the limit, one answer in this many slips and the others are
 * dropped; 0: all are dropped.
 * @param signatures per second and network; 0: no limit.
 */
void rate_limit_set(struct rate_limit *limit, unsigned answers, unsigned slip, unsigned signatures);

/* Whether answers are limited. */
bool rate_limit_is_on(const struct rate_limit *limit);

/*
 * Whether a message with a valid signature is exempt from the limit. It is
 * exempt only once, because anyone who captured it can replay it from a spoofed
 * address until it expires. Rarely, a new message is mistaken for a replay.
 */
bool rate_limit_exempt(struct rate_limit *limit, const struct tsig_state *tsig);

/* Count one answer to a client. @param now_s seconds of any clock. */
enum rrl_action rate_limit_count(
    struct rate_limit *limit, const struct client_key *client, uint64_t now_s);

/*
 * Charge one signature to the budget of a client's /24 or /48.
 * @param is_proven TCP or a cookie proves the address. An unproven address may
 * be spoofed, so such queries use a second budget of the network, and also a
 * global one.
 * @return false if the budget is exhausted.
 */
bool rate_limit_sign(
    struct rate_limit *limit, const struct client_key *client, bool is_proven, uint64_t now_s);

#endif
