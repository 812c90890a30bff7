/*
 * Derives the events of a transaction (model/event.h): what it did to numbers,
 * blocks, keys and settings. They depend only on the records before and after
 * it. Only the leader derives them; verify.h says what the others demand.
 * The request adds what no record shows: wrong PINs, since=, how a port was
 * authorized, and whether a move was a relabeling, an undo or a sync.
 * The engine thread calls this.
 *
 * A transaction has at most one event of each kind for a number. A number that
 * was allocated, ported or released has no event for the records that changed
 * along with it, except for its locks if the holder stays the same.
 *
 * A change of an entry is always reported as `changed` at its prefix, and `to`
 * is the entry's carrier. So a prefix can have one such event for each carrier.
 */
#ifndef RULES_HISTORY_EVENTS_H
#define RULES_HISTORY_EVENTS_H

#include "rules/validation.h"

/*
 * Derive the events of a transaction. The result depends only on the view and on the records
 * `before` and `now`. Any records are valid input.
 * @param out the events, sorted by number, in the write set's arena. Ports lack their
 * authorization, and relabelings appear as ports; events_collect completes both.
 * @param write_set none of its names may be in decoded form (is_decoded).
 * @param changed the names whose records differ, in owner order.
 * @return OK; the error of the view.
 */
MUST_CHECK enum status events_derive(struct history_events *out, struct write_set *write_set,
    struct write_set_name *const *changed, size_t n_changed);

/*
 * Add the event that tells a number's holder of wrong PINs. The event is committed although the
 * request is refused.
 * @param number the owner name of the number.
 * @param attempts how many attempts have failed in a row.
 * @return see validation.h.
 */
MUST_CHECK enum status events_wrong_pin(
    struct validation *validation, struct blob number, uint32_t attempts);

/*
 * Derive the events of the request, and add how each port was authorized. Call this after all rules
 * have run. If a change lacks an event that the other registrars would demand (verify.h), the
 * request is refused.
 * @return see validation.h.
 */
MUST_CHECK enum status events_collect(struct validation *validation);

/*
 * Refuse what a limited key may not do (enum key_scope). Call it after
 * events_collect.
 * @return see validation.h.
 */
MUST_CHECK enum status events_permit(struct validation *validation);

/* Encode the events for the transaction. The result is empty if there are none.
 * @param is_done false if the request is refused. Only the events of wrong PINs are encoded
 * then. */
struct blob events_of(struct validation *validation, bool is_done);

#endif
