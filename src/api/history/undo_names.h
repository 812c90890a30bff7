/*
 * The numbers and blocks that an action has changed, as its events name them.
 * An entry goes by its prefix. The thread of an undo calls this.
 */
#ifndef API_HISTORY_UNDO_NAMES_H
#define API_HISTORY_UNDO_NAMES_H

#include "model/history_entry.h"
#include "model/subject.h"
#include "replica/service/service.h"

/* Count the numbers and blocks that an entry of the history has changed. */
uint32_t undo_names_count(const struct history_entry *entry);

/*
 * List what an action has changed in one slot, in dialing order.
 * @param out gets an array of n, which the caller frees, also after an error.
 * @return as service_events_after.
 */
MUST_CHECK enum status undo_names_list(struct subject **out, size_t *n, struct service *service,
    const struct action *action, uint64_t slot);

#endif
