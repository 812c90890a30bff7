/*
 * Server-side DNS cookies (RFC 7873, RFC 9018). A client that returns our
 * cookie has received a response at its address, so that address is not
 * spoofed. The data of the EDNS option:
 *
 *	0  8  client cookie
 *	8  1  version: 1
 *	9  3  reserved
 *	12 4  seconds since 1970
 *	16 8  SipHash-2-4 of the preceding bytes and the client's address
 *
 * Keys rotate daily (RFC 7873 7.1), and a cookie's timestamp selects its key.
 * All functions are thread-safe.
 */
#ifndef DNS_COOKIE_H
#define DNS_COOKIE_H

#include "base/bytes.h"

#include <stdint.h>

enum {
	COOKIE_CLIENT_LEN = 8, /* bytes */
	COOKIE_LEN = 24,       /* bytes of client and server cookie */
	COOKIE_KEY_LEN = 16,
	COOKIE_HASH_LEN = 8,
	/* A cookie is valid for COOKIE_LIFE_S, and is replaced once it is older than COOKIE_RENEW_S
	 * (RFC 9018 4.3). */
	COOKIE_LIFE_S = 3600,
	COOKIE_RENEW_S = 1800,
	/* How far in the future a cookie's timestamp may be. The cookie may come from another
	 * server of the cluster, whose clock is ahead of ours. */
	COOKIE_AHEAD_S = 300,
	COOKIE_DAY_S = 86400,
};

/* The keys of two days: cookie_last_day, and the day before it. */
struct cookie_keys {
	uint8_t of_day[2][COOKIE_KEY_LEN]; /* indexed by the day's number modulo 2 */
	void (*siphash)(uint8_t out[COOKIE_HASH_LEN], const void *data, size_t len,
	    const uint8_t key[COOKIE_KEY_LEN]);
};

/* The latest day, counted from 1970, whose cookies can be valid now. */
static inline uint32_t
cookie_last_day(uint64_t now_s)
{
	return (uint32_t)(now_s + COOKIE_AHEAD_S) / COOKIE_DAY_S;
}

enum cookie_kind {
	COOKIE_NONE,      /* the query has none */
	COOKIE_MALFORMED, /* RFC 7873 5.2.2: answer FORMERR */
	COOKIE_FIRST,     /* 5.2.3: only a client cookie */
	COOKIE_INVALID,   /* 5.2.4: too old, or not ours for this address */
	COOKIE_VALID,     /* 5.2.5 */
};

/* The kind of cookie that a query had, and the cookie for its answer. */
struct cookie {
	enum cookie_kind kind;
	uint8_t bytes[COOKIE_LEN]; /* unset for COOKIE_NONE and COOKIE_MALFORMED */
};

/*
 * Check the cookie of a query, and generate the cookie for the answer.
 * @param option data of the EDNS option, of any length.
 * @param address of the client, 4 or 16 bytes.
 * @param now_s seconds since 1970.
 */
void cookie_answer(struct cookie *out, const struct cookie_keys *keys, struct blob option,
    struct blob address, uint64_t now_s);

#endif
