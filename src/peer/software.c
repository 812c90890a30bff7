/*
 * The version of this program.
 */
#include "peer/software.h"

_Static_assert(sizeof PACKAGE_VERSION <= SOFTWARE_VERSION_MAX + 1,
    "the greeting has room for the version");

const struct software software_own = { .version = PACKAGE_VERSION };
