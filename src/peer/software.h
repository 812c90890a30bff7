/*
 * The program that a registrar runs, as its greeting tells (peer/greeting.h).
 */
#ifndef PEER_SOFTWARE_H
#define PEER_SOFTWARE_H

#include <stdint.h>

enum { SOFTWARE_VERSION_MAX = 31 }; /* bytes */

struct software {
	uint8_t edition; /* the newest that it knows (registry/edition.h) */
	char version[SOFTWARE_VERSION_MAX + 1]; /* "": it does not tell */
};

#endif
