/*
 * A setting is a name that affects routing or rights, and is neither a number,
 * a block nor a key: a carrier, a pool, any other public name, a member of the
 * cluster, DNSSEC, the secrets, the backup key, the cluster version and the end
 * of a list. Each change of one has an event, and no undo reverts it. Any thread
 * may call these functions.
 */
#ifndef MODEL_SETTING_H
#define MODEL_SETTING_H

#include "model/attribute.h"
#include "model/event.h"

/* Find the kind of event that reports changes at an owner.
 * @return false: the owner is no setting. */
bool setting_kind(enum event_kind *out, struct blob owner);

/* Name a setting of the whole registry: "dnssec", "secrets", "version"
 * or "backup-key". @return NULL: the owner is none of these. */
const char *setting_of_registry(struct blob owner);

/* Read a record of a setting as an attribute. @return false: it is no known
 * attribute of a carrier or pool in printable text, and goes by its type. */
bool setting_attribute(
    struct attribute *out, enum name_kind kind, uint16_t type, struct blob rdata);

/* Find the JSON member that shows an attribute of a carrier or pool.
 * @param attribute its name, in lower case. @return false: it has none at such a name. */
bool setting_member(struct attribute_member *out, enum name_kind kind, const char *attribute);

#endif
