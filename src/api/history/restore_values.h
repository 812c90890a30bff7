/* Describes what a restore would change at a name. Any thread may call this. */
#ifndef API_HISTORY_RESTORE_VALUES_H
#define API_HISTORY_RESTORE_VALUES_H

#include "api/history/damage.h"

/* Make `changes` of a plan's line: {FIELD: [present, restored]}. Of a list, such as the contacts,
 * it has only the values that differ. It never has the text of a note. Never NULL. */
json_t *restore_changes(const struct damaged *name);

/* The same for the subscriber data alone. */
json_t *restore_subscriber_changes(const struct damaged *name);

#endif
