/*
 * A list is a named file that another system maintains, and a sync (`e164ctl import --sync`)
 * updates the registry to match it. To recognize a file that it has had before, the registry stores
 * the fingerprints of a list's files at the private names below. They are
 * in backups, but not in the zone. Any thread may call these functions.
 *
 *	LIST._synced._registry              TXT: the latest file's fingerprint, in hexadecimal
 *	FINGERPRINT.LIST._synced._registry  TXT: when that file last became the latest (RFC 3339)
 *
 * The undo of an import brings back the PINs that the import erased. `e164ctl pins void` cannot
 * reach those, so it leaves a mark here instead, under a label that is no list's name:
 *
 *	pins+void._synced._registry         TXT: the last slot before that voiding ended, in 8 bytes
 */
#ifndef MODEL_SYNCED_FILE_H
#define MODEL_SYNCED_FILE_H

#include "dns/name.h"

/*
 * Build LIST._synced._registry, or FINGERPRINT.LIST._synced._registry.
 * @param list a name that passes list_name_is_valid.
 * @param fingerprint the label FINGERPRINT, or empty to get the name without it.
 */
struct owner synced_file_owner(struct blob list, struct blob fingerprint);

/* The name _synced._registry. */
extern const struct blob synced_files_subtree;

/* The name of the mark that a voiding of PINs leaves. */
extern const struct blob pins_voided_owner;

/* Whether an owner is below _synced._registry. */
bool synced_file_is_owner(struct blob owner);

#endif
