/*
 * A list is a named file that another system maintains, such as a regulator's table of blocks. The
 * registry follows a list by importing it repeatedly. When the authority ends that, one record at
 * the private name NAME._ended._registry marks the list as ended. The record is in backups, but not
 * in the zone. Any thread may call these functions.
 */
#ifndef MODEL_ENDED_LIST_H
#define MODEL_ENDED_LIST_H

#include "dns/name.h"

/* Return the owner NAME._ended._registry.
 * @param list the list's name, which must pass list_name_is_valid. */
struct owner ended_list_owner(struct blob list);

/* Whether an owner is below _ended._registry, and so marks a list as ended. */
bool ended_list_is_owner(struct blob owner);

#endif
