/*
 * A NOTIFY message (RFC 1996 3) tells a secondary that the zone has changed. Ours have these
 * sections:
 *
 *	question  apex SOA IN
 *	answer    our SOA, so that the secondary need not ask for it
 */
#ifndef NAMESERVER_XFR_NOTIFY_H
#define NAMESERVER_XFR_NOTIFY_H

#include "base/arena.h"
#include "base/bytes.h"
#include "dns/name.h"
#include "dns/tsig.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct image_version;

enum { NOTIFY_MAX = 2048 }; /* the longest message, with its signature, in bytes */

/*
 * Write a NOTIFY without signature.
 * @param out NOTIFY_MAX bytes.
 * @return the length in bytes, or 0 if this version of the zone has no SOA.
 */
size_t notify_write(
    uint8_t *out, uint16_t id, const struct dname *apex, const struct image_version *version);

/*
 * Whether a message is the answer to our NOTIFY.
 * @param id the ID of our message.
 * @param env, state are used to check the answer's signature. state is NULL if our message was not
 * signed.
 * @param rcode out: the RCODE of the answer.
 * @return false if the message is something else, or if its signature is missing or wrong.
 */
bool notify_is_answer(uint16_t *rcode, const uint8_t *message, size_t len, uint16_t id,
    const struct tsig_env *env, struct tsig_state *state, uint64_t now_s);

/* --- name servers on loopback */

/* Whether the data of an A or AAAA record is a loopback address. */
bool host_is_loopback(struct blob host);

/* Find a name server of the zone that has a loopback address. Any thread may call it.
 * @param arena for temporary data.
 * @return false if there is no such server. `out` is then unchanged. */
bool name_servers_find_loopback(struct dname *out, const struct image_version *version,
    const struct dname *apex, struct arena *arena);

#endif
