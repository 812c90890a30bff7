/*
 * A carrier reads the whois data, the list of numbers and the events of an OCN
 * that has it as successor=. Any thread may call this.
 */
#ifndef QUERY_SUCCESSOR_H
#define QUERY_SUCCESSOR_H

#include "image/image.h"
#include "registry/keyring.h"

#include <stdbool.h>

/*
 * Whether a key belongs to the successor of an OCN. It allocates memory, so ask
 * only before a refusal.
 * @param version, key may be NULL. @param ocn may be "".
 */
bool successor_has_key(const struct image_version *version, const char *ocn,
    const struct keyring_key *key);

#endif
