/*
 * A list remembers past files at private names, which only a sync writes. These names are in
 * backups, but not in the zone. Any thread may call these functions.
 *
 *	LIST._synced._registry              TXT: the latest file's fingerprint, in hexadecimal
 *	FINGERPRINT.LIST._synced._registry  TXT: when that file last became the latest (RFC 3339)
 */
#ifndef MODEL_SYNCED_FILE_H
#define MODEL_SYNCED_FILE_H

#include "dns/name.h"

/*
 * Build one of these names.
 * @param list a name that passes list_name_is_valid.
 * @param fingerprint the first label of the second name, or empty to get the first name.
 */
struct owner synced_file_owner(struct blob list, struct blob fingerprint);

/* Whether an owner is such a name. */
bool synced_file_is_owner(struct blob owner);

#endif
