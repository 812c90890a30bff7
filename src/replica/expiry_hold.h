/*
 * Remembers which changesets peers are fetching, so that they do not expire in
 * the middle of a transfer. Such a hold lasts for an hour after the last frame
 * of the transfer. In that time the peer can resume a broken transfer, or build
 * its store and ask for the slots that it has missed meanwhile.
 *
 * A peer can renew a hold forever, so replica/trim.c limits its effect. Any
 * thread.
 */
#ifndef REPLICA_EXPIRY_HOLD_H
#define REPLICA_EXPIRY_HOLD_H

#include <pthread.h>
#include <stdint.h>

enum { EXPIRY_HOLD_MINUTES = 60 };

struct expiry_hold {
	pthread_mutex_t mutex;
	struct {
		uint64_t end_minute; /* since 1970 */
		uint64_t after_slot; /* the lowest slot among the holds that end in that minute */
	} ring[EXPIRY_HOLD_MINUTES];
};

/* expiry_hold_init starts with no holds. expiry_hold_fini frees the mutex. */
void expiry_hold_init(struct expiry_hold *hold);
void expiry_hold_fini(struct expiry_hold *hold);

/* Keep all changesets after this slot from expiring for another hour. @param now_ms since 1970. */
void expiry_hold_renew(struct expiry_hold *hold, uint64_t after_slot, uint64_t now_ms);

/* Return the last slot that may expire, or UINT64_MAX if nothing is held. */
uint64_t expiry_hold_limit(struct expiry_hold *hold, uint64_t now_ms);

#endif
