/*
 * The rollover schedule of DNSSEC: when a name is signed anew and with which
 * key, and what each order does to the state (model/signing.h). RFC 6781 4.1.3,
 * RFC 7583.
 *
 * There are two times. The signing clock stands still without a majority, and
 * catches up later, faster than caches forget. So each wait begins at `now`,
 * the time of the slot, and is over when the clock has reached its end.
 *
 *	roll      ready                 done                  the old key goes
 *	 |-SPREAD-|--------ROUND---------|--------SPREAD--------|
 *	          CDS names the new key       seen |---PARENT---|
 *	          names move to it in turn
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_ROLLOVER_SCHEDULE_H
#define MODEL_ROLLOVER_SCHEDULE_H

#include "base/reason.h"
#include "model/signing.h"

#include <stdbool.h>
#include <stdint.h>

/* Bytes of an owner that choose its bucket: nine digits. A bucket's numbers lie
 * in runs, so a walk can skip the others. */
enum { ROLLOVER_CELL = 18 };

/* The bucket of a name, below SIGNING_ROUND. Each tick signs one anew. */
unsigned rollover_bucket(struct blob owner);

/* The last tick at which a bucket had its turn: the time of its signatures. */
uint32_t rollover_turn(const struct signing *signing, unsigned bucket);

/* The inception of signatures that are made at a tick, seconds since 1970. It
 * wraps around (RFC 4034 3.1.5). */
static inline uint32_t
rollover_inception_s(uint32_t turn)
{
	return (turn - SIGNING_BACKDATE) * SIGNING_TICK_S;
}

/* The key that makes the signatures of that tick, except those of the keys'
 * own records, which all keys make. */
const struct signing_key *rollover_key(const struct signing *signing,
    uint32_t turn);

/* The key whose DS the parent should have now, or NULL. */
const struct signing_key *rollover_parent_key(const struct signing *signing);

/* The clock at which the new key of a rollover has signed all names. */
uint32_t rollover_all_signed(const struct signing *signing);

/* The clock at which the old key of a rollover goes, and at which a zone that
 * leaves loses its signatures. 0: it is not known yet. */
uint32_t rollover_old_key_goes(const struct signing *signing);
uint32_t rollover_signing_ends(const struct signing *signing);

/* Whether the clock is so far behind that only SIGNING_RESIGN moves it. */
bool rollover_is_stalled(const struct signing *signing, uint32_t now);

/*
 * Carry out an order.
 * @param now the tick of the slot's time.
 * @return OK; ERR_REFUSED with a reason for the operator: nothing has changed.
 */
MUST_CHECK enum status rollover_apply(struct signing *signing,
    const struct signing_order *order, uint32_t now, struct reason *reason);

#endif
