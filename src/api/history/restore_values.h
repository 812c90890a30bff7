/*
 * Describes what an undo by key (identifiers call it "restore") would change at a name. Any thread
 * may call these functions.
 */
#ifndef API_HISTORY_RESTORE_VALUES_H
#define API_HISTORY_RESTORE_VALUES_H

#include "api/history/damage.h"

/* Make the member `changes` for a name in the undo's plan: {FIELD: [value now, value after the
 * undo]}. A list, such as the contacts, shows only the values that differ. The text of a note is
 * never included. The result is never NULL. */
json_t *restore_changes(const struct damaged *name);

/* Like restore_changes, but only for the subscriber data of a number. */
json_t *restore_subscriber_changes(const struct damaged *name);

#endif
