/* Describes what a restore would change at a name. Any thread may call this. */
#ifndef API_HISTORY_RESTORE_VALUES_H
#define API_HISTORY_RESTORE_VALUES_H

#include "api/history/damage.h"

/* Make `changes` of a plan's line: {FIELD: [present, restored]}. A list, such as the contacts,
 * shows only the values that differ. The text of a note is never included. The result is never
 * NULL. */
json_t *restore_changes(const struct damaged *name);

/* Like restore_changes, but only for the subscriber data of a number. */
json_t *restore_subscriber_changes(const struct damaged *name);

#endif
