/*
 * The edition of the registry's rules that is in force, one for the whole
 * group. A registrar must not follow rules that another one does not know yet,
 * so a new edition begins with a slot: the one that writes the record at
 * _edition._registry. A group that `init` makes has the newest one from the
 * start.
 *
 *	1  without a record: as in all groups made before there were editions
 *	2  A number inherits what it does not say itself (judge/derived.h).
 *	   Changesets have groups (record/changeset.h). Released numbers rest
 *	   (judge/rest.h).
 *	3  Changesets have events (record/event.h).
 *	4  The zone may be signed (registry/signing.h).
 *
 *	0  1  edition, 2 or more
 */
#ifndef REGISTRY_EDITION_H
#define REGISTRY_EDITION_H

#include "base/arena.h"
#include "base/bytes.h"
#include "record/request.h"
#include "record/rrset.h"

#include <stdint.h>

enum {
	TYPE_EDITION_RECORD = 65286, /* private use, RFC 6895 3.1 */
	EDITION_FIRST = 1,
	EDITION_INHERITS = 2,
	EDITION_RESTS = 2,
	EDITION_EVENTS = 3,
	EDITION_PROOFS = 3, /* of lost state: doc/consensus.md */
	EDITION_SIGNS = 4,
	EDITION_NEWEST = EDITION_SIGNS,
	EDITION_RDATA_LEN = 1,
};

/* The name of the record. It lives as long as the program. */
struct blob edition_owner(void);

/* The edition that the records at that name say. 0: none that we know. */
unsigned edition_read(struct blob rrsets);

/* One line for operators: what is new with an edition above the first. */
const char *edition_news(unsigned edition);

/*
 * Make the request that begins the newest edition, except for its id. It also
 * adds the zone cuts that zones of the first edition lack (genesis.h).
 * @param out in arena. @param cut the records at w, which has the same servers.
 */
void edition_request(struct arena *arena, struct request *out, struct blob cut);

#endif
