/*
 * Computes the response to one DNS query. This is the whole name server except
 * for the sockets. It does not lock, allocate or read the clock. See RFC 1034
 * 4.3.2, 1035, 2181, 2308, 4592, 6891, 8482 and 8945.
 *
 * Query threads call it. The caller passes an immutable version of the
 * in-memory zone (zone/image.h) in struct query_view, and must keep that
 * version alive during the call.
 */
#ifndef NAMESERVER_QUERY_H
#define NAMESERVER_QUERY_H

#include "dns/cookie.h"
#include "dns/name.h"
#include "dns/tsig.h"
#include "model/key.h"
#include "nameserver/qname.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	QUERY_UDP_MAX = 1232,   /* maximum bytes of an answer over UDP */
	QUERY_TCP_MAX = 65535,  /* bytes over TCP */
	QUERY_TEXT_MAX = 255,   /* bytes of version.bind and id.server */
	QUERY_ADDRESS_MAX = 16, /* bytes of an IP address */
};

enum query_transport { QUERY_UDP, QUERY_TCP, QUERY_TLS };

/* Configuration that is constant while threads read it. */
struct query_env {
	struct dname apex;
	char version_bind[QUERY_TEXT_MAX + 1]; /* "": REFUSED */
	char id_server[QUERY_TEXT_MAX + 1];    /* "": REFUSED */
	struct tsig_env tsig;
};

/* What response rate limiting (RRL) does with one answer. */
enum rrl_action {
	RRL_PASS,
	RRL_SLIP, /* no records: a real client then proves its address */
	RRL_DROP,
};

/* The sender of the current query. The callbacks run only for queries that have
 * a cookie, are subject to a limit, need new signatures or are polls. */
struct query_client {
	const struct cookie_keys *keys; /* for view.now_s */
	/* Get the client's IP address. @return its length in bytes. */
	size_t (*address)(void *arg, uint8_t out[QUERY_ADDRESS_MAX]);
	/* Count an answer against its rate limit. NULL: there is no limit.
	 * @param tsig the valid signature of the query, or NULL. */
	enum rrl_action (*rrl)(void *arg, const struct tsig_state *tsig);
	/* Whether the client may query without a key. NULL: everybody may. */
	bool (*is_allowed)(void *arg);
	/* Charge the client for a new DNSSEC signature. NULL: there is no budget.
	 * @param is_proven TCP or a cookie proves its address.
	 * @return false: its budget is spent. */
	bool (*may_sign)(void *arg, bool is_proven);
	/* Whether this registrar has the cluster's changes. It runs only for the signed polls of a
	 * secondary that runs e164d. NULL: the registrar always counts as current. */
	bool (*is_current)(void *arg);
	void *arg;
};

struct proof;
struct signing;
struct whois;

/* The state as a batch of queries sees it. */
struct query_view {
	const struct image_version *version; /* NULL: not ready or expired,
	                                      * SERVFAIL */
	const struct keyring *keyring;       /* NULL: no keys */
	uint64_t now_s;                      /* for signatures: seconds since 1970 */
	const struct whois *whois;           /* data that wants_whois asked for; NULL:
	                            * not looked up yet */
	const struct query_client *client;   /* NULL: no cookies, no limit */
	bool has_rrl_or_acl;                 /* the client has a rate limit or an access list */
	/* In the second call for a deferred query, this is result.cookie of the first call, and
	 * admission is not repeated. Otherwise it is NULL. */
	const struct cookie *admitted;
	const struct signing *signing; /* of the version; NULL: not signed */
	struct proof *proof;           /* the thread's, for a signed zone */
};

/* The result, for the counters and for answers that need more work. */
struct query_result {
	uint16_t rcode; /* extended RCODE */
	uint16_t qtype; /* 0: no question */
	bool is_truncated;
	const struct keyring_key *key; /* the key that signed the query, or NULL */
	/* The query is deferred: look up whois_owner (nameserver/whois.h), then
	 * call query_answer again with the result. */
	bool wants_whois;
	struct owner whois_owner;
	/* There is no answer: start a transfer (nameserver/xfr/xfr.h). */
	bool wants_transfer;
	bool is_incremental;    /* IXFR */
	uint32_t client_serial; /* the serial in an IXFR query */
	struct cookie cookie;
};

/*
 * Answer one message.
 * @param in, in_len the message.
 * @param out space for the answer: cap bytes, 65535 for TCP, at least 1232 for
 * UDP. More than the length of the answer may be written.
 * @param result out.
 * @return length of the answer, bytes; 0: send nothing now: the message is a
 * response or shorter than 12 bytes, the rate limit drops the answer, or
 * result->wants_whois or result->wants_transfer is set.
 */
size_t query_answer(const struct query_env *env, const struct query_view *view,
    enum query_transport transport, const uint8_t *in, size_t in_len, uint8_t *out, size_t cap,
    struct query_result *result);

/* Prefetch the memory that the answers to these messages will need. This
 * affects only speed. */
void query_prefetch(const struct query_view *view, const struct blob *messages, size_t n);

#endif
