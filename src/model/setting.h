/*
 * A setting is a name that affects routing or rights, and is neither a number, a block nor a key.
 * The settings are carriers, pools, all other public names, the members of the cluster, DNSSEC, the
 * secrets, the backup key, the cluster version, and the records that say that a file is no longer
 * synced (model/ended_list.h). Each change of a setting has an event in the history. Undoing an
 * action does not revert its changes to settings. Any thread may call these functions.
 */
#ifndef MODEL_SETTING_H
#define MODEL_SETTING_H

#include "model/attribute.h"
#include "model/event.h"

/* Find the kind of event that reports changes at an owner.
 * @return false if the owner is not a setting. */
bool setting_kind(enum event_kind *out, struct blob owner);

/* If an owner holds a setting of the whole registry, return "dnssec", "secrets", "version" or
 * "backup-key". Otherwise return NULL. */
const char *setting_of_registry(struct blob owner);

/*
 * Read a record of a setting as an attribute, that is, a TXT record of the form name=value.
 * @return false if the record is not a known attribute of a carrier or pool, or is not printable
 * text. The caller then refers to the record by its type.
 */
bool setting_attribute(
    struct attribute *out, enum name_kind kind, uint16_t type, struct blob rdata);

/*
 * Find the JSON member that shows an attribute of a carrier or pool.
 * @param attribute the name of the attribute, in lower case.
 * @return false if the attribute has no member at names of this kind.
 */
bool setting_member(struct attribute_member *out, enum name_kind kind, const char *attribute);

#endif
