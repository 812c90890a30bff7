/*
 * Describes settings (model/setting.h) in words, for the history and for the
 * report of an undo. Any thread may call these functions.
 */
#ifndef API_HISTORY_SETTING_VALUES_H
#define API_HISTORY_SETTING_VALUES_H

#include "dns/name.h"

#include <jansson.h>

/* Write the OCN of a carrier, the prefix of a pool, the name of a registrar, or
 * else the domain name. @return out. */
char *setting_format(char out[NAME_TEXT_MAX], struct blob owner, const struct dname *apex);

/*
 * List what some records of a setting say, without any secret.
 * @return {FIELD: {VALUE: RECORD}}. A field is an attribute, a record type, or a
 * part of a private record. RECORD is "TTL TYPE RDATA" as in a zone file, or ""
 * for a private record. Never NULL.
 */
json_t *setting_values(struct blob owner, struct blob rrsets);

/* Whether a field can have only one value. */
bool setting_field_is_single(const char *field);

/* Make `changes` of an event: {FIELD: [old, new]}. Of a list it has only the
 * values that differ. Never NULL. */
json_t *setting_changes(struct blob owner, struct blob removed, struct blob added);

#endif
