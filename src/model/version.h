/*
 * The cluster version covers everything that the cluster's servers (registrars) must read or
 * compute alike: network frames, changesets, events, private records, the durable files, and the
 * zone that is served for a given state. Installing a release does not change the version.
 * `e164ctl upgrade --finalize` raises it by one, in a changeset that has no other request.
 * doc/internals/versions.md says when a change needs a new one.
 *
 * The version is stored as a record at _version._registry, whose data is one byte. Changesets,
 * snapshots, invitations and the file `identity` begin with a copy of the version, so that a build
 * that is too old finds out before it reads on. Any thread may call these functions.
 */
#ifndef MODEL_VERSION_H
#define MODEL_VERSION_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/request.h"

#include <stdint.h>

enum {
	/* The cluster version of release 1.0. Every build can read backups of this version. */
	VERSION_FIRST = 1,
	/* This version adds labels, suspension, carriers' reservations and their aging periods. */
	VERSION_STOCK = 2,

	/* The cluster versions at which this build can be a member. */
	VERSION_MIN = 1,
	VERSION_MAX = 2,
};

/* The VERSION_MIN and VERSION_MAX of a registrar; both 0 if they are unknown. */
struct version_range {
	uint8_t min;
	uint8_t max;
};

/* The end of an error text that refuses something because the cluster version is too low. */
#define VERSION_REMEDY "upgrade all registrars, and then run 'e164ctl upgrade --finalize'"

extern const struct blob version_owner;

/* Make the change that adds a version's record at version_owner. Its data is in arena. */
struct request_rr version_change(struct arena *arena, uint8_t version);

/*
 * Find the version in the records at version_owner. A new, empty registry has no such records, and
 * counts as VERSION_FIRST.
 * @return 0 if the records are malformed.
 */
uint8_t version_read(struct blob rrsets);

/*
 * Check that this build can read data of a cluster version.
 * @param what names the data in the reason: a path, or "the invitation".
 * @return OK; ERR_NEWER: the data needs a newer release, so the caller must stop, and neither
 * repair nor delete anything; ERR_CORRUPT: the version is 0. Errors set reason.
 */
enum status version_check(uint64_t version, const char *what, struct reason *reason);

#endif
