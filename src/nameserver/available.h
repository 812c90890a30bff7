/*
 * Lists available numbers below free.<apex>, as TXT records at a prefix such as
 * 1201592.free.<apex>. If they do not all fit, the list starts at a random
 * point, so that carriers that ask at the same time get different numbers, and
 * it includes a record "more". Query a longer prefix to see the others.
 */
#ifndef NAMESERVER_AVAILABLE_H
#define NAMESERVER_AVAILABLE_H

#include "base/arena.h"
#include "base/status.h"
#include "nameserver/whois.h"
#include "zone/image.h"

#include <stddef.h>
#include <stdint.h>

enum {
	AVAILABLE_UDP = 10,     /* numbers in an answer over UDP */
	AVAILABLE_TCP = 1000,   /* over TCP */
	AVAILABLE_WORK = 10000, /* names examined for one query */
};

/*
 * Search for available numbers. Too slow for query threads.
 * @param out in arena; `exists` is false if no open pool covers the prefix or
 * lies below it.
 * @param owner at or below the label "free".
 * @param max how many to list.
 * @param random selects the starting point.
 */
void available_find(struct whois *out, struct arena *arena,
    const struct image_version *version, struct blob owner, size_t max,
    uint64_t random);

#endif
