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
	/* A full budget holds as many signatures as it gains in this many seconds. */
	RATE_BURST_S = 10,
	/* All unproven addresses together (see rate_limit_sign) get this many times the budget of
	 * one network. */
	RATE_UNPROVEN_FACTOR = 4,
};

struct rate_limit;

/* Create a disabled limit. @param seed random. @return never NULL. */
struct rate_limit *rate_limit_create(uint64_t seed);

/* Free it. NULL is allowed. */
void rate_limit_destroy(struct rate_limit *limit);

/*
 * Configure the limit.
 * @param answers the limit per second and network, or 0 for no limit.
 * @param slip above the limit, one answer in this many is sent without records (RRL_SLIP), and the
 * others are dropped. If it is 0, all are dropped.
 * @param signatures the limit on new DNSSEC signatures per second and network, or 0 for no limit.
 */
void rate_limit_set(struct rate_limit *limit, unsigned answers, unsigned slip, unsigned signatures);

/* Whether answers are limited. */
bool rate_limit_is_on(const struct rate_limit *limit);

/*
 * Whether a message with a valid TSIG signature is exempt from the limit. Each message is exempt
 * only once, because anyone who captured it can replay it from a spoofed address until it expires.
 * Rarely, a new message is mistaken for a replay.
 */
bool rate_limit_exempt(struct rate_limit *limit, const struct tsig_state *tsig);

/* Count one answer to a client. @param now_s seconds of any clock. */
enum rrl_action rate_limit_count(
    struct rate_limit *limit, const struct client_key *client, uint64_t now_s);

/*
 * Charge one DNSSEC signature to the budget of a client's /24 or /48.
 * @param is_proven true if TCP or a DNS cookie proves the client's address. An unproven address may
 * be spoofed, so its queries are charged to a separate budget of the network, and also to one that
 * all unproven addresses share.
 * @return false if the budget is exhausted.
 */
bool rate_limit_sign(
    struct rate_limit *limit, const struct client_key *client, bool is_proven, uint64_t now_s);

#endif
