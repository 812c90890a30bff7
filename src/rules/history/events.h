/*
 * Derives the history events of a transaction (model/event.h), which say what it did to numbers,
 * blocks, keys and settings. Most of that follows from the records before and after the
 * transaction. The request adds what no record shows: wrong PINs, the date in since=, how a port
 * was authorized, and whether a change of holder was a relabeling or an undo.
 *
 * A transaction has at most one event of each kind for a number. A number that was allocated,
 * ported or released has no event for the records that changed along with it. The exception is a
 * change of its locks, which is reported if the holder stays the same.
 *
 * An entry is what one carrier's routing table has for one prefix. A change of an entry is always
 * reported as the event `changed` at that prefix, with the entry's carrier as `to`. So a prefix can
 * have one such event for each carrier.
 *
 * Only the leader derives events, on its engine thread. The other registrars merely check that no
 * change lacks its event (verify.h).
 */
#ifndef RULES_HISTORY_EVENTS_H
#define RULES_HISTORY_EVENTS_H

#include "rules/validation.h"

/*
 * Derive the events of a transaction. The result depends only on the stored state (the write set's
 * view) and on each name's records `before` and `now`. Any records are valid input.
 * @param out the events, sorted by number, in the write set's arena. Ports lack their
 * authorization, and relabelings appear as ports; events_collect completes both.
 * @param write_set none of its names may be in decoded form (is_decoded).
 * @param changed the names whose records differ, in owner order.
 * @return OK; the error of the view.
 */
enum status events_derive(struct history_events *out, struct write_set *write_set,
    struct write_set_name *const *changed, size_t n_changed);

/*
 * Add the event that tells a number's holder of wrong PINs. The event is committed although the
 * request is refused.
 * @param number the owner name of the number.
 * @param attempts how many attempts have failed in a row.
 * @return see validation.h.
 */
enum status events_wrong_pin(struct validation *validation, struct blob number, uint32_t attempts);

/*
 * Derive the events of the request, and add how each port was authorized. Call this after all rules
 * have run. If a change lacks an event that the other registrars would demand (verify.h), the
 * request is refused.
 * @return see validation.h.
 */
enum status events_collect(struct validation *validation);

/*
 * Refuse the request if its events show a change that the scope of its key does not allow (enum
 * key_scope). Call this after events_collect.
 * @return see validation.h.
 */
enum status events_permit(struct validation *validation);

/* Encode the events for the transaction. The result is empty if there are none.
 * @param is_done false if the request is refused. Only the events of wrong PINs are encoded
 * then. */
struct blob events_of(struct validation *validation, bool is_done);

#endif
