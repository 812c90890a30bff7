/*
 * Numbers that anybody may allocate now, below free.<apex>: TXT records at a
 * prefix, such as 1201592.free.<apex>. If there are more than fit, they begin
 * at a random place, so that carriers that ask at the same time get different
 * ones, and a record "more" is among them. A longer prefix shows the others.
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
	AVAILABLE_WORK = 10000, /* names that are looked at for one query */
};

/*
 * Look for free numbers. Query threads must not call it, because it takes long.
 * @param out in arena; `exists` is false if the prefix is in no open pool, and
 * none is below it. @param owner at or below free. @param most how many.
 * @param random chooses the place.
 */
void available_find(struct whois *out, struct arena *arena,
    const struct image_version *version, struct blob owner, size_t max,
    uint64_t random);

#endif
