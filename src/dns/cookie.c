/*
 * Generates and verifies server cookies (RFC 9018 4).
 */
#include "dns/cookie.h"

#include "base/check.h"

#include <string.h>

enum {
	COOKIE_VERSION = 1,
	AT_TIME = 12,
	AT_HASH = 16,
	/* The least and greatest length of an option that includes a server cookie (RFC 7873 4). */
	OPTION_MIN = 16,
	OPTION_MAX = 40,
	ADDRESS_MAX = 16,
};

/* Compute the hash for the first AT_HASH bytes of a cookie. */
static void
hash_cookie(uint8_t out[COOKIE_HASH_LEN], const struct cookie_keys *keys, const uint8_t *cookie,
    struct blob address)
{
	uint8_t input[AT_HASH + ADDRESS_MAX];
	uint32_t day = get_u32(cookie + AT_TIME) / COOKIE_DAY_S;

	memcpy(input, cookie, AT_HASH);
	memcpy(input + AT_HASH, address.data, address.len);
	keys->siphash(out, input, AT_HASH + address.len, keys->of_day[day % 2]);
}

/* The age of a cookie in seconds, in serial arithmetic (RFC 1982). */
static int32_t
age_s(const uint8_t *cookie, uint64_t now_s)
{
	return (int32_t)((uint32_t)now_s - get_u32(cookie + AT_TIME));
}

static bool
is_valid(const struct cookie_keys *keys, struct blob option, struct blob address, uint64_t now_s)
{
	uint8_t hash[COOKIE_HASH_LEN];

	if (option.len != COOKIE_LEN || option.data[COOKIE_CLIENT_LEN] != COOKIE_VERSION ||
	    age_s(option.data, now_s) > COOKIE_LIFE_S ||
	    age_s(option.data, now_s) < -COOKIE_AHEAD_S)
		return false;
	hash_cookie(hash, keys, option.data, address);
	/* Compare in constant time. */
	return ((get_u32(hash) ^ get_u32(option.data + AT_HASH)) |
		   (get_u32(hash + 4) ^ get_u32(option.data + AT_HASH + 4))) == 0;
}

void
cookie_answer(struct cookie *out, const struct cookie_keys *keys, struct blob option,
    struct blob address, uint64_t now_s)
{
	require(address.len <= ADDRESS_MAX);
	if (option.len == COOKIE_CLIENT_LEN) {
		out->kind = COOKIE_FIRST;
	} else if (option.len < OPTION_MIN || option.len > OPTION_MAX) {
		out->kind = COOKIE_MALFORMED;
		return;
	} else if (!is_valid(keys, option, address, now_s)) {
		out->kind = COOKIE_INVALID;
	} else {
		out->kind = COOKIE_VALID;
		memcpy(out->bytes, option.data, COOKIE_LEN);
		if (age_s(option.data, now_s) <= COOKIE_RENEW_S)
			return;
	}
	memcpy(out->bytes, option.data, COOKIE_CLIENT_LEN);
	put_u32(out->bytes + COOKIE_CLIENT_LEN, (uint32_t)COOKIE_VERSION << 24);
	put_u32(out->bytes + AT_TIME, (uint32_t)now_s);
	hash_cookie(out->bytes + AT_HASH, keys, out->bytes, address);
}
