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
	QUERY_UDP_MAX = 1232,   /* the longest answer over UDP, in bytes */
	QUERY_TCP_MAX = 65535,  /* the longest answer over TCP, in bytes */
	QUERY_TEXT_MAX = 255,   /* bytes of version.bind and id.server */
	QUERY_ADDRESS_MAX = 16, /* bytes of an IP address */
};

enum query_transport { QUERY_UDP, QUERY_TCP, QUERY_TLS };

/* Configuration that is constant while threads read it. */
struct query_env {
	struct dname apex;
	/* The answers to the CHAOS queries version.bind and id.server. If a text is empty, its
	 * query gets REFUSED. */
	char version_bind[QUERY_TEXT_MAX + 1];
	char id_server[QUERY_TEXT_MAX + 1];
	struct tsig_env tsig;
};

/* What response rate limiting (RRL) does with one answer. */
enum rrl_action {
	RRL_PASS,
	/* Send an answer without records. A client whose address is not spoofed then retries with a
	 * cookie or over TCP. */
	RRL_SLIP,
	RRL_DROP,
};

/* The sender of the current query. To keep ordinary queries fast, the callbacks run only for those
 * that have a cookie or a bad signature, are subject to a limit, need new signatures, or are a
 * secondary's poll of the SOA. */
struct query_client {
	const struct cookie_keys *keys; /* the cookie keys for the time view.now_s */
	/* Get the client's IP address. @return its length in bytes. */
	size_t (*address)(void *arg, uint8_t out[QUERY_ADDRESS_MAX]);
	/* Count an answer against its rate limit. This callback is NULL if there is no limit.
	 * @param tsig the valid signature of the query, or NULL. */
	enum rrl_action (*rrl)(void *arg, const struct tsig_state *tsig);
	/* Whether the client may query without a key. This callback is NULL if everybody may. */
	bool (*is_allowed)(void *arg);
	/*
	 * Charge the client for a new DNSSEC signature. This callback is NULL if signatures are not
	 * limited.
	 * @param is_proven whether TCP or a cookie has proved the client's address.
	 * @return false if the client has used up its budget of signatures.
	 */
	bool (*may_sign)(void *arg, bool is_proven);
	/* Whether this registrar is up to date with its cluster. This is asked only for the signed
	 * polls of a secondary that runs e164d. If the callback is NULL, the registrar always
	 * counts as current. */
	bool (*is_current)(void *arg);
	/* Report a signature that is not valid. This callback may be NULL.
	 * @param key the name in the signature, which may have any bytes.
	 * @param error as in struct tsig_state. */
	void (*unverified)(void *arg, const struct dname *key, uint16_t error);
	void *arg;
};

struct proof;
struct signing;
struct whois;

/* The zone, the keys and the time with which a batch of queries is answered. */
struct query_view {
	/* The zone, or NULL if it is not loaded yet or has expired. Queries for it then get
	 * SERVFAIL. */
	const struct image_version *version;
	const struct keyring *keyring; /* NULL if there are no keys */
	uint64_t now_s;                /* for signatures: seconds since 1970 */
	/* The whois data that result.wants_whois asked for, or NULL if they have not been looked up
	 * yet. */
	const struct whois *whois;
	/* The sender of the query. If this is NULL, there are no cookies and no limits. */
	const struct query_client *client;
	bool has_rrl_or_acl; /* the client has a rate limit or an access list */
	bool is_closed;      /* allow-query closes the registry; a secondary's poll is told so */
	/* A whois query takes two calls of query_answer (see wants_whois). In the second call, this
	 * points to result.cookie of the first, and the cookie and the rate limit are not checked
	 * again. Otherwise it is NULL. */
	const struct cookie *admitted;
	/* The DNSSEC state of `version`, or NULL if the zone is not signed. */
	const struct signing *signing;
	/* The calling thread's work space for DNSSEC records. Only a signed zone needs it. */
	struct proof *proof;
};

/* The result, for the counters and for answers that need more work. */
struct query_result {
	uint16_t rcode; /* extended RCODE */
	uint16_t qtype; /* 0 if the message has no question */
	bool is_truncated;
	const struct keyring_key *key; /* the key that signed the query, or NULL */
	/* The query is deferred: look up whois_owner (nameserver/whois.h), then
	 * call query_answer again with the result. */
	bool wants_whois;
	struct owner whois_owner;
	/* No answer was written, and the caller must start a zone transfer
	 * (nameserver/xfr/xfr.h). */
	bool wants_transfer;
	bool is_incremental;    /* the query is an IXFR */
	uint32_t client_serial; /* the serial in an IXFR query */
	struct cookie cookie;
};

/*
 * Answer one message.
 * @param in, in_len the message.
 * @param out, cap the buffer for the answer. It needs 65535 bytes for TCP, and at least 1232 for
 * UDP. Bytes after the end of the answer may be overwritten too.
 * @param result out.
 * @return the length of the answer in bytes, or 0 if nothing is to be sent now. That happens if the
 * message is a response or shorter than 12 bytes, if the rate limit drops the answer, or if
 * result->wants_whois or result->wants_transfer is set.
 */
size_t query_answer(const struct query_env *env, const struct query_view *view,
    enum query_transport transport, const uint8_t *in, size_t in_len, uint8_t *out, size_t cap,
    struct query_result *result);

/* Prefetch the memory that the answers to these messages will need. This
 * affects only speed. */
void query_prefetch(const struct query_view *view, const struct blob *messages, size_t n);

#endif
