/*
 * The leader runs the timers of port orders (model/port_order.h) with requests
 * that are validated and decided like any other. The rules look at the slot's
 * time, so a request that comes early or twice does nothing, and a new leader
 * needs no state to continue.
 *
 * Only a few requests are in flight at a time, so other changes take turns with
 * thousands of orders that are due together. Runs on the engine thread.
 */
#ifndef REPLICA_ORDER_TIMER_H
#define REPLICA_ORDER_TIMER_H

#include "model/action.h"
#include "model/port_order.h"
#include "replica/submission.h"
#include "storage/store/store.h"

enum { ORDER_TIMER_BACKLOG = 16384 };

/* A zeroed struct has nothing to do. */
struct order_timer {
	struct action due[ORDER_TIMER_BACKLOG];
	unsigned n_due;
	unsigned next; /* the index of the first order in `due` that is not submitted yet */
	unsigned n_in_flight;
	/* A request without an order is due. It only advances the uptime, the clock on which
	 * consent periods run (struct order_book). */
	bool wants_heartbeat;
	uint64_t scan_ms; /* no scan before this time; monotonic */
};

/*
 * Find how long a leader that does not trust its clock (clock_guard.h) holds the timers. The clock
 * is plausible once the order book shows that CLOCK_PROBATION_MS have passed without a long gap, so
 * a short restart holds nothing. Any thread.
 * @return ms since 1970, or 0 if the timers are not held.
 */
uint64_t order_timer_hold_end_ms(const struct order_book *book, uint64_t now_ms);

/*
 * Find the orders that are due. Call this about once a second on the leader.
 * @param now_ms the time of the next slot.
 * @param is_trusted whether the clock is trusted (clock_guard.h).
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status order_timer_scan(
    struct order_timer *timer, struct store *store, uint64_t now_ms, bool is_trusted);

/* Whether order_timer_next has something to do. */
bool order_timer_is_ready(const struct order_timer *timer);

/* Build the next requests. @param out receives them; the caller submits
 * them. */
void order_timer_next(struct order_timer *timer, struct store *store, struct queue *out);

#endif
