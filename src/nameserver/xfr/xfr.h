/*
 * Outgoing zone transfers: AXFR (RFC 5936) and IXFR (RFC 1995), with TSIG on every message (RFC
 * 8945 5.3.1). Each step produces at most one message, in bounded time and memory. Only one thread
 * at a time may use a transfer.
 *
 *	client's serial            answer to IXFR
 *	ours, or newer             our SOA
 *	older, changes still kept  one diff for all serials since
 *	anything else              the whole zone: never an error
 *
 * A secondary that runs e164d adds EDNS_OPTION_STORED to its query. It then gets only the records
 * that the registry stores, and derives the rest of the zone itself (stored.h).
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
	const struct message *message; /* the query; it is copied */
	const struct dname *apex;      /* must live as long as the transfer */
	bool is_incremental;           /* the query is an IXFR */
	uint32_t serial;               /* the client's serial, for an IXFR */
	/* The version of the zone to send. It must stay readable while xfr_is_reading is true. */
	const struct image_version *version;
	/* The DNSSEC state of `version`, or NULL if the zone is not signed. */
	const struct signing *signing;
	struct signer *signer;
	const struct xfr_source *source;
	struct diffs *diffs; /* shared by the transfers of a thread */
	const struct tsig_env *env;
	/* The TSIG state of the query. Its key must live as long as the transfer. */
	struct tsig_state tsig;
};

struct xfr;

/*
 * Begin a transfer.
 * @param arena the transfer is allocated in it.
 * @return the transfer, or NULL if the zone has no SOA.
 */
struct xfr *xfr_create(struct arena *arena, const struct xfr_config *config);

/* From now on, send each changed name only once, if this is an IXFR of stored records. That takes
 * some megabytes (stored_send.h), so the caller limits how many transfers do it. */
void xfr_skip_repeats(struct xfr *xfr);

/* End a transfer. The caller must still free the arena that it gave to xfr_create. NULL is
 * allowed. */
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
 * @param out MESSAGE_MAX bytes; after XFR_WORKING, pass the same buffer again, because it may hold
 * part of a message.
 * @param len out: the length of the message, in bytes.
 */
enum xfr_result xfr_step(struct xfr *xfr, uint64_t now_s, uint8_t *out, size_t *len);

/* Whether the transfer still reads config->version, which the caller must keep alive as long as it
 * does. */
bool xfr_is_reading(const struct xfr *xfr);

/* Whether the client gets only the SOA, the changes or the whole zone. This is for the log and the
 * counters. */
enum xfr_kind { XFR_CURRENT, XFR_CHANGES, XFR_FULL };
enum xfr_kind xfr_kind(const struct xfr *xfr);

#endif
