/*
 * A zone, keys and a configuration for fuzz targets that send queries.
 */
#ifndef FUZZ_FIXTURE_H
#define FUZZ_FIXTURE_H

#include "nameserver/query.h"

/* The server's constants, and its zone; made at the first call. */
const struct query_env *fixture_env(void);
const struct image_version *fixture_version(void);

/* A zone that was emptied: not even an SOA. */
const struct image_version *fixture_bare_version(void);

/*
 * Keys carrier. (OCN 1510), authority. and transfer., whose MACs are 'M' all
 * over. FIXTURE_NOW_S is a time for them.
 */
enum { FIXTURE_NOW_S = 1700000000 };
const struct keyring *fixture_keyring(void);

#endif
