/*
 * A list that the registry no longer follows has one record at the private name
 * NAME._ended._registry. It is in backups, but not in the zone. Any thread may call these
 * functions.
 */
#ifndef MODEL_ENDED_LIST_H
#define MODEL_ENDED_LIST_H

#include "dns/name.h"

/* The name of that record. @param list a name that passes list_name_is_valid. */
struct owner ended_list_owner(struct blob list);

/* Whether an owner is such a name. */
bool ended_list_is_owner(struct blob owner);

#endif
