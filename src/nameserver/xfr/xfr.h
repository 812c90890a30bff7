/*
 * Outgoing zone transfers: AXFR (RFC 5936) and IXFR (RFC 1995), with TSIG on
 * every message (RFC 8945 5.3.1). Each step produces at most one message, in
 * bounded time and memory. One thread at a time for each transfer.
 *
 *	client's serial            answer to IXFR
 *	ours, or newer             our SOA
 *	older, slots retained      one diff for all serials since
 *	anything else              the whole zone: never an error
 *
 * A query with EDNS_OPTION_STORED gets stored records instead of served ones (stored.h).
 */
#ifndef NAMESERVER_XFR_XFR_H
#define NAMESERVER_XFR_XFR_H

#include "base/arena.h"
#include "base/status.h"
#include "dns/message.h"
#include "dns/tsig.h"
#include "nameserver/xfr/diff.h"
#include "zone/image.h"
#include "zone/signer.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct xfr_config {
	const struct message *message;       /* the query; it is copied */
	const struct dname *apex;            /* must live as long as the transfer */
	bool is_incremental;                 /* IXFR */
	uint32_t serial;                     /* IXFR: of the client */
	const struct image_version *version; /* readable while xfr_is_reading */
	const struct signing *signing;       /* of the version; NULL: not signed */
	struct signer *signer;
	const struct xfr_source *source;
	struct diffs *diffs; /* shared by the transfers of a thread */
	const struct tsig_env *env;
	struct tsig_state tsig; /* of the query; its key must live as long as
				 * the transfer */
};

struct xfr;

/*
 * Begin a transfer.
 * @param arena holds it.
 * @return NULL: the version has no SOA.
 */
struct xfr *xfr_create(struct arena *arena, const struct xfr_config *config);

/* From now on, send each changed name only once, if this is an IXFR of stored records. That takes
 * some megabytes (stored_send.h), so the caller limits how many transfers do it. */
void xfr_skip_repeats(struct xfr *xfr);

/* End a transfer. Its arena is the caller's. NULL is allowed. */
void xfr_destroy(struct xfr *xfr);

enum xfr_result {
	XFR_MESSAGE, /* send the message; there are more */
	XFR_LAST,    /* send the message; it is the last one */
	XFR_WORKING, /* there is no message yet: call again soon */
	XFR_FAILED,  /* close the connection */
};

/*
 * Do the next step.
 * @param now_s time for the signature, seconds since 1970.
 * @param out MESSAGE_MAX bytes; pass the same again after XFR_WORKING.
 * @param len out: length of the message, bytes.
 */
enum xfr_result xfr_step(struct xfr *xfr, uint64_t now_s, uint8_t *out, size_t *len);

/* Whether the transfer still reads the version. */
bool xfr_is_reading(const struct xfr *xfr);

/* Kind of answer, for the log and counters. */
enum xfr_kind { XFR_CURRENT, XFR_CHANGES, XFR_FULL };
enum xfr_kind xfr_kind(const struct xfr *xfr);

#endif
