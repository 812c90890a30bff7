/*
 * The whole query path. The first byte chooses transport, buffer size, whether
 * there is an image, and keys and whois data; the rest is a message. The
 * response must pass our own strict parser, echo the ID, and fit the client's
 * size limit. A query may be dropped only where the rules say so.
 */
#include "fuzz/fuzz.h"
#include "fuzz/fixture.h"

#include "dns/message.h"
#include "nameserver/dnssec_proof.h"
#include "nameserver/query.h"
#include "nameserver/whois.h"
#include "crypto/crypto.h"

#include <string.h>

/* Bytes an answer over UDP may have at most. */
static size_t
udp_max(const struct message *query)
{
	size_t max = query->edns.is_present ? query->edns.udp_size : 512;

	return max < 512 ? 512 : max > QUERY_UDP_MAX ? QUERY_UDP_MAX : max;
}

/* The same message, but for its QR bit, as our parser sees it. */
static void
check_answer(const struct message *query, const uint8_t *out, size_t len)
{
	struct message answer;
	const unsigned copied = FLAG_OPCODE | FLAG_RD | FLAG_CD;

	FUZZ_CHECK(len >= MESSAGE_HEADER);
	enum status parsed = message_parse(&answer, out, len);
	FUZZ_CHECK(answer.id == query->id);
	FUZZ_CHECK((answer.flags & FLAG_QR) != 0);
	FUZZ_CHECK((answer.flags & (FLAG_RA | FLAG_AD | 0x40)) == 0);
	FUZZ_CHECK((answer.flags & copied) == (query->flags & copied));
	if (query->qname_len == 0) {
		FUZZ_CHECK(answer.counts[SECTION_QUESTION] == 0);
		return;
	}
	FUZZ_CHECK(parsed == OK);
	FUZZ_CHECK(answer.qname_len == query->qname_len &&
	    memcmp(message_qname(&answer), message_qname(query), query->qname_len + 4u) == 0);
	FUZZ_CHECK(answer.edns.is_present == query->edns.is_present);
	if ((answer.flags & FLAG_TC) != 0)
		FUZZ_CHECK(answer.counts[SECTION_ANSWER] == 0);
}

static size_t
client_address(void *arg, uint8_t out[QUERY_ADDRESS_MAX])
{
	(void)arg;
	memset(out, 1, QUERY_ADDRESS_MAX);
	return QUERY_ADDRESS_MAX;
}

static enum rrl_action
client_slips(void *arg, const struct tsig_state *tsig)
{
	(void)tsig;
	(void)arg;
	return RRL_SLIP;
}

/* A hash that the fuzzer can guess. */
static void
zero_hash(
    uint8_t out[COOKIE_HASH_LEN], const void *data, size_t len, const uint8_t key[COOKIE_KEY_LEN])
{
	(void)data;
	(void)len;
	(void)key;
	memset(out, 0, COOKIE_HASH_LEN);
}

static bool
sign_with_zeroes(void *arg, const struct sign_job *jobs, size_t n)
{
	(void)arg;
	for (size_t i = 0; i < n; i++)
		memset(jobs[i].signature, 0, RRSIG_SIGNATURE);
	return true;
}

/* Let the zone be signed, in the middle of a rollover. */
static void
sign_view(struct query_view *view)
{
	static const struct signing signing = { .n_keys = 2, .clock = 3000000 };
	static struct signature_set set;
	static struct signature_cache cache = { .sets = &set, .n_sets = 1 };
	static struct proof proof = { .signer = { .ops.sign = sign_with_zeroes,
					  .hash = &hash_ops_sodium,
					  .cache = &cache } };

	view->signing = &signing;
	view->proof = &proof;
}

static enum query_transport
transport_of(uint8_t choice)
{
	if ((choice & 1) == 0)
		return QUERY_UDP;
	return (choice & 128) != 0 ? QUERY_TLS : QUERY_TCP;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint8_t out[65535];
	struct message query;
	struct query_result result;

	if (len < 1)
		return 0;
	enum query_transport transport = transport_of(data[0]);
	size_t cap = transport != QUERY_UDP ? sizeof out :
	    (data[0] & 2) != 0              ? QUERY_UDP_MAX :
					      4096;
	static const uint8_t rrsets[] = { 0, 16, 0, 0, 1, 44, 0, 1, 0, 4, 3, 'a', '=', 'b' };
	static const struct whois found = {
		.exists = true, .rrsets = { rrsets, sizeof rrsets }, .holder = "1510"
	};
	static const struct whois missing = { .exists = false };
	static const struct cookie_keys keys = { .siphash = zero_hash };
	const struct query_client client = { .keys = &keys,
		.address = client_address,
		.rrl = (data[0] & 64) != 0 ? client_slips : NULL };
	struct query_view view = {
		.client = &client,
		.has_rrl_or_acl = client.rrl != NULL,
		.keyring = (data[0] & 16) != 0 ? fixture_keyring() : NULL,
		.now_s = FIXTURE_NOW_S,
		.version = (data[0] & 4) != 0 ? NULL :
		    (data[0] & 8) != 0        ? fixture_bare_version() :
						fixture_version(),
	};
	const struct whois *whois = (data[0] & 32) != 0 ? &found : &missing;
	sign_view(&view);
	data++;
	len--;
	size_t n = query_answer(fixture_env(), &view, transport, data, len, out, cap, &result);
	if (result.wants_whois) {
		FUZZ_CHECK(n == 0 && view.keyring != NULL);
		view.whois = whois;
		n = query_answer(fixture_env(), &view, transport, data, len, out, cap, &result);
		FUZZ_CHECK(!result.wants_whois);
	}
	if (result.wants_transfer) {
		FUZZ_CHECK(n == 0 && transport != QUERY_UDP && view.keyring != NULL &&
		    view.version != NULL);
		return 0;
	}
	FUZZ_CHECK(n <= cap);
	if (len < MESSAGE_HEADER || (data[2] & 0x80) != 0) {
		FUZZ_CHECK(n == 0);
		return 0;
	}
	enum status parsed = message_parse(&query, data, len);
	FUZZ_CHECK(n > 0);
	FUZZ_CHECK(transport != QUERY_UDP || n <= udp_max(&query));
	if (transport == QUERY_TLS && parsed == OK && query.edns.has_padding)
		FUZZ_CHECK(n % EDNS_PAD_BLOCK == 0 || n > cap - EDNS_PAD_BLOCK);
	if (parsed != OK && message_parse_cookie_query(&query))
		FUZZ_CHECK(transport == QUERY_TLS ||
		    n <= MESSAGE_HEADER + EDNS_LEN + EDNS_OPTION_HEAD + COOKIE_LEN);
	else if (message_opcode(&query) == OPCODE_QUERY && parsed != OK)
		FUZZ_CHECK(result.rcode == 1);
	check_answer(&query, out, n);
	return 0;
}
