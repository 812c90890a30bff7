/*
 * Transfers of a signed zone, message by message. An IXFR has one difference,
 * from the client's serial to the version. An AXFR is the difference from
 * nothing.
 *
 *	IXFR   SOA new | SOA old, removed.., SOA new, added.. | SOA new
 *	AXFR   SOA     |                              added.. | SOA
 *
 * A pass goes over the names that the difference lists, and then over those in
 * buckets that have had their turn. It signs only what it sends, in batches.
 * While the signer's threads work on one batch, the caller's thread sends the
 * one before it and makes the one after it. One thread at a time may call.
 */
#ifndef NAMESERVER_XFR_SIGNED_H
#define NAMESERVER_XFR_SIGNED_H

#include "nameserver/xfr/diff.h"
#include "nameserver/xfr/pack.h"
#include "nameserver/xfr/xfr.h"
#include "zone/image.h"
#include "zone/signed_name.h"
#include "zone/signer.h"
#include "zone/walk.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * A signed zone as it was at an earlier serial. An IXFR has to remove exactly
 * the old RRSIG and NSEC records, which are stored nowhere. So it makes them
 * again, from the version that is served and its difference to that serial.
 * Names that the difference does not list have the same records and NSEC in
 * both zones. One thread at a time.
 */

struct earlier {
	const struct image_version *version;
	const struct diff *diff; /* complete; NULL: an AXFR */
	struct signed_zone zone; /* at the earlier serial */
};

/* Whether a name is listed. */
bool earlier_has(const struct earlier *earlier, struct blob owner);

/* Describe listed name number i as it was. @param next space for out->next. */
void earlier_describe(const struct earlier *earlier, size_t i,
    struct signed_name *out, struct owner *next);

/* The next thing to send. */
enum signed_stage {
	SIGNED_BEGIN, /* the first SOA */
	SIGNED_OLD,   /* SOA before the difference */
	SIGNED_REMOVED,
	SIGNED_NEW, /* SOA after it */
	SIGNED_ADDED,
	SIGNED_END, /* the last SOA */
};

struct signed_xfr {
	const struct image_version *version; /* must live until FILL_DONE */
	struct signer *signer;
	struct signed_zone zone;
	struct zone_soa soa;
	struct earlier earlier;
	struct zone_soa earlier_soa;
	bool is_turned[SIGNING_ROUND]; /* signatures of the bucket differ */
	unsigned n_turned;
	enum signed_stage stage;
	/* the pass: */
	size_t n_listed;             /* names that are done */
	struct image_walk walk;      /* over the buckets */
	bool is_walking;             /* it has begun */
	bool is_walked;              /* it has ended */
	struct signed_record *batch; /* signed and not sent yet */
	struct arena arena;          /* of that batch, or of a new one */
	struct signed_record *ahead; /* the next batch, which is being signed */
	struct sign_batch jobs;      /* for its signatures */
	struct arena ahead_arena;
};

/* Begin an AXFR, and end any transfer. @param config has a signing. */
void signed_init(struct signed_xfr *xfr, const struct xfr_config *config,
    const struct zone_soa *soa);
void signed_fini(struct signed_xfr *xfr);

/*
 * Make it an IXFR, if that is shorter.
 * @param difference complete; it must live as long as the transfer.
 * @param serial of the client.
 * @return false: it stays an AXFR.
 */
bool signed_since(struct signed_xfr *xfr, const struct diff *diff,
    uint32_t serial);

/* Fill a message. @return FILL_FAILED: a signature cannot be made. */
enum fill signed_fill(struct signed_xfr *xfr, struct pack *pack);

#endif
