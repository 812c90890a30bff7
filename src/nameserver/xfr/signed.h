/*
 * Transfers of a signed zone, one message at a time. An IXFR sends one diff,
 * from the client's serial to the current one. An AXFR is the diff from an
 * empty zone.
 *
 *	IXFR   SOA new | SOA old, removed.., SOA new, added.. | SOA new
 *	AXFR   SOA     |                              added.. | SOA
 *
 * A pass visits the names that the diff lists, then those whose signatures have
 * been renewed since the client's serial; names are re-signed in hash buckets
 * (doc/guides/dnssec.md). It signs only what it sends, in pipelined batches: while the
 * signer's threads work on one batch, the caller's thread sends the previous
 * one and prepares the next. One thread at a time may call.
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
 * A signed zone as it was at an earlier serial. An IXFR must remove exactly the
 * old RRSIG and NSEC records, which are not stored. So it recomputes them from
 * the current version and the diff. Names that the diff does not list have the
 * same records and NSEC in both zones. One thread at a time.
 */

struct old_zone {
	const struct image_version *version;
	const struct diff *diff; /* complete; NULL: an AXFR */
	struct signed_zone zone; /* at the earlier serial */
};

/* Whether the diff lists a name. */
bool old_zone_has(const struct old_zone *old_zone, struct blob owner);

/* Describe the diff's name i as it was. @param next space for out->next. */
void old_zone_describe(
    const struct old_zone *old_zone, size_t i, struct signed_name *out, struct owner *next);

/* The next thing to send. */
enum signed_stage {
	SIGNED_BEGIN, /* the first SOA */
	SIGNED_OLD,   /* the old SOA */
	SIGNED_REMOVED,
	SIGNED_NEW, /* the new SOA */
	SIGNED_ADDED,
	SIGNED_END, /* the last SOA */
};

struct signed_xfr {
	const struct image_version *version; /* must live until FILL_DONE */
	struct signer *signer;
	struct signed_zone zone;
	struct zone_soa soa;
	struct old_zone old_zone;
	struct zone_soa old_soa;
	bool is_resigned[SIGNING_ROUND]; /* by bucket */
	unsigned n_resigned;
	enum signed_stage stage;
	/* the pass: */
	size_t n_listed;             /* names of the diff that are done */
	struct image_walk walk;      /* over the buckets */
	bool is_walking;             /* the walk has begun */
	bool is_walked;              /* the walk has ended */
	struct signed_record *batch; /* signed and not sent yet */
	struct arena arena;          /* of that batch, or of a new one */
	struct signed_record *ahead; /* the next batch, which is being signed */
	struct sign_batch jobs;      /* for its signatures */
	struct arena ahead_arena;
};

/* Begin an AXFR. End it with signed_fini, even if it has become an IXFR.
 * @param config its `signing` must not be NULL. */
void signed_init(
    struct signed_xfr *xfr, const struct xfr_config *config, const struct zone_soa *soa);
void signed_fini(struct signed_xfr *xfr);

/*
 * Turn the transfer into an IXFR, if that is shorter.
 * @param diff complete; it must live as long as the transfer.
 * @param serial of the client.
 * @return false: it stays an AXFR.
 */
bool signed_since(struct signed_xfr *xfr, const struct diff *diff, uint32_t serial);

/* Fill a message. @return FILL_FAILED: a signature cannot be made. */
enum fill signed_fill(struct signed_xfr *xfr, struct pack *pack);

#endif
