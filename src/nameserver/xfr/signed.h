/*
 * Transfers of a signed zone, one message at a time. An IXFR sends one diff,
 * from the client's serial to the current one. An AXFR is the diff from an
 * empty zone.
 *
 *	IXFR   SOA new | SOA old, removed.., SOA new, added.. | SOA new
 *	AXFR   SOA     |                              added.. | SOA
 *
 * The removed records are sent in one pass over the names, and the added records in another. A pass
 * visits the names that the diff lists, and then those whose signatures have been renewed since the
 * client's serial. For that renewal, names are hashed into buckets, which are re-signed one at a
 * time (doc/internals/decisions.md).
 *
 * Only the records that are sent get signed, in pipelined batches: while the signer's threads work
 * on one batch, the caller's thread sends the previous one and prepares the next. Only one thread
 * at a time may use a transfer.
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
 * A signed zone as it was at an earlier serial. An IXFR must remove exactly the old RRSIG and NSEC
 * records, which are not stored. So they are recomputed from the current version of the zone and
 * the diff. Names that the diff does not list have the same records and NSEC in both zones. Only
 * one thread at a time may use an old_zone.
 */

struct old_zone {
	const struct image_version *version;
	const struct diff *diff; /* a complete diff, or NULL in an AXFR */
	struct signed_zone zone; /* at the earlier serial */
};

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
	/* For each bucket, whether it has been re-signed since the client's serial. */
	bool is_resigned[SIGNING_ROUND];
	unsigned n_resigned;
	enum signed_stage stage;
	/* The remaining members are the state of the current pass. */
	size_t n_listed; /* how many names of the diff have been visited */
	/* This walk finds the names of the re-signed buckets in an IXFR, and all names in an
	 * AXFR. */
	struct image_walk walk;
	bool has_walk_begun;
	bool has_walk_ended;
	struct signed_record *batch; /* the records that are signed but not sent yet */
	struct arena arena;          /* holds `batch`, or a batch being prepared */
	struct signed_record *ahead; /* the next batch, which is being signed */
	struct sign_batch jobs;      /* the signing jobs of `ahead` */
	struct arena ahead_arena;
};

/* Begin an AXFR. End it with signed_fini, even if it has become an IXFR.
 * @param config its `signing` must not be NULL. */
void signed_init(
    struct signed_xfr *xfr, const struct xfr_config *config, const struct zone_soa *soa);
void signed_fini(struct signed_xfr *xfr);

/*
 * Turn the transfer into an IXFR, unless so many signatures have changed that an AXFR is shorter.
 * @param diff must be complete, and must live as long as the transfer.
 * @param serial the client's serial.
 * @return false if the transfer stays an AXFR.
 */
bool signed_since(struct signed_xfr *xfr, const struct diff *diff, uint32_t serial);

/* Fill a message. @return FILL_FAILED if a signature cannot be made, or if a record is longer than
 * any message. */
enum fill signed_fill(struct signed_xfr *xfr, struct pack *pack);

#endif
