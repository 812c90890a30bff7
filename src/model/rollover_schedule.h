/*
 * The DNSSEC rollover schedule: when each name is re-signed and with which key,
 * and how each command changes the signing state (model/signing.h). See RFC
 * 6781 4.1.3 and RFC 7583.
 *
 * Times are in ticks of 10 minutes. The zone's names are divided into SIGNING_ROUND buckets, and
 * each tick re-signs one of them, so every name is re-signed once a week.
 *
 * Two clocks are involved: real time, and the signing clock, a replicated timestamp from which
 * signatures get their validity periods. The signing clock stops while the cluster has no quorum.
 * It later catches up faster than caches expire, so a wait that was measured on it alone could be
 * too short. Each wait therefore starts at `now`, the real time at which the cluster executes the
 * command, and ends when the signing clock reaches its deadline.
 *
 * In this timeline of a rollover, SPREAD, ROUND and PARENT are the SIGNING_ constants, and ready,
 * done and seen are fields of the signing state:
 *
 *	roll      ready                 done                   old key removed
 *	 |-SPREAD-|--------ROUND---------|--------SPREAD--------|
 *	          CDS names the new key       seen |---PARENT---|
 *	          names move to it one by one
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_ROLLOVER_SCHEDULE_H
#define MODEL_ROLLOVER_SCHEDULE_H

#include "base/reason.h"
#include "model/signing.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * The bucket of an owner depends only on its first ROLLOVER_CELL bytes, which hold nine digits of a
 * number. All numbers that share these digits are in one bucket, so a walk through the zone that
 * looks for other buckets can skip them together.
 */
enum { ROLLOVER_CELL = 18 };

/* The bucket of a name, below SIGNING_ROUND. Each tick re-signs one bucket. */
unsigned rollover_bucket(struct blob owner);

/* Return the last tick at which a bucket was signed, which is the time of its signatures. */
uint32_t rollover_turn(const struct signing *signing, unsigned bucket);

/* The inception of signatures that are made at a tick, seconds since 1970. It
 * wraps around (RFC 4034 3.1.5). */
static inline uint32_t
rollover_inception_s(uint32_t turn)
{
	return (turn - SIGNING_BACKDATE) * SIGNING_TICK_S;
}

/* Return the key for the signatures that were made at the tick `turn`. The key RRsets are an
 * exception: all keys sign them. */
const struct signing_key *rollover_key(const struct signing *signing, uint32_t turn);

/* The key whose DS the parent should have now, or NULL. */
const struct signing_key *rollover_parent_key(const struct signing *signing);

/* The tick at which the new key of a rollover has signed all names. */
uint32_t rollover_all_signed(const struct signing *signing);

/*
 * rollover_old_key_removal returns the tick at which a rollover removes the old key.
 * rollover_signing_ends returns the tick at which a zone that is turning DNSSEC off drops its
 * signatures. Each returns 0 if that tick is not known yet.
 */
uint32_t rollover_old_key_removal(const struct signing *signing);
uint32_t rollover_signing_ends(const struct signing *signing);

/* The tick at which the rollover that is under way ends, if the operator causes no delay. */
uint32_t rollover_earliest_end(const struct signing *signing);

/*
 * Whether the signing clock is so far behind that only the command SIGNING_RESIGN can advance it.
 */
bool rollover_is_stalled(const struct signing *signing, uint32_t now);

/*
 * Execute a signing command.
 * @param now the real time at which the cluster executes the command, as a tick.
 * @return OK, or ERR_REFUSED with a reason for the operator. A refused command changes nothing.
 */
enum status rollover_apply(struct signing *signing, const struct signing_command *command,
    uint32_t now, struct reason *reason);

#endif
