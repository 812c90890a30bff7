/*
 * The past: all events since the registry began (record/event.h), in databases
 * of their own. The thread that follows the journal adds them, off the path of
 * changes, so they may be a moment behind the state. Nothing else in the
 * registrar depends on them: if they are damaged, they are made again from the
 * journal and from other registrars.
 *
 *	past.db     slot, place in it -> what requests did (store/past_rows.h)
 *	index.db    number, carrier -> slots (store/past_index.h)
 *
 * Like those of the store, their writes are not synced. Any thread may call the
 * functions, but only one adds.
 */
#ifndef STORE_PAST_H
#define STORE_PAST_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "record/past_part.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct past;

/* The past covers all slots from first to last. 0, 0: none. */
struct past_span {
	uint64_t first;
	uint64_t last;
};

/*
 * Open or create the databases. Damaged ones go aside. If the disk is full
 * or fails, they stay closed: past_add tries again, and reports the error.
 * @param directory made if it does not exist.
 * @return to be given to past_close; never NULL.
 */
struct past *past_open(const char *directory);

/* Close them. NULL is allowed. */
void past_close(struct past *past);

/* The slots that the past has. */
struct past_span past_span(struct past *past);

/*
 * Add what requests did, all or nothing. Parts that are there already are
 * passed over.
 * @param span covered from now on.
 * @return OK; ERR_BUSY: the databases have only just been opened: look at
 * past_span, and call it again; ERR_FULL: there is no room; ERR_IO, ERR_DAMAGED
 * with reason: open it again.
 */
MUST_CHECK enum status past_add(struct past *past,
    const struct past_part *parts, size_t n, const struct past_span *span,
    struct reason *reason);

/* Wait until the past has a slot. @return false: it has not after ms. */
bool past_wait(struct past *past, uint64_t slot, unsigned ms);

/*
 * Read the parts that have events of a number or block, the oldest first. They
 * may have events of other numbers, too. Old events that no history shows
 * (EVENTS_MINOR_MAX) may be left out.
 * @param ocn read only slots with such events that concern this carrier, so
 * that the time tells it nothing of others; "": read all.
 * @return OK, also if there are none; ERR_BUSY: the databases are closed;
 * ERR_IO, ERR_DAMAGED.
 */
MUST_CHECK enum status past_of_number(struct past *past, struct tn number,
    bool is_block, const char *ocn, past_take_fn *take, void *arg);

/* Read all parts after a slot, in order. @return the same. */
MUST_CHECK enum status past_after(struct past *past, uint64_t slot,
    past_take_fn *take, void *arg);

#endif
