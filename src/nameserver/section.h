/*
 * Writes RRsets of the in-memory zone (zone/image.h) into sections of a reply.
 * Query threads call it.
 */
#ifndef NAMESERVER_SECTION_H
#define NAMESERVER_SECTION_H

#include "base/status.h"
#include "dns/reply.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct dname;
struct proof;

/*
 * Add an RRset.
 * @param owner offset of the owner's name in the reply.
 * @return false if the RRset does not fit. Nothing is added then.
 */
MUST_CHECK bool section_put(struct reply *reply, enum message_section section,
    const struct image_rrset *rrset, uint16_t owner);

/*
 * Add the SOA of a negative answer. RFC 2308 3: its TTL is the minimum of its
 * own TTL and its MINIMUM field.
 * @param owner the offset in the reply of the zone's name, which is the apex, or w.<apex> for whois
 * data.
 * @return OK; ERR_NO_SPACE if the SOA does not fit, and the caller must set TC; ERR_NOT_FOUND if
 * the zone has no SOA, and the caller must answer SERVFAIL.
 */
enum status section_put_negative(
    struct reply *reply, const struct image_version *version, uint16_t owner);

/*
 * Add the addresses of name servers: first all in-domain glue (RFC 9471), then
 * others, up to ANSWER_ADDITIONAL_MAX names.
 * @param start offset of the first NS record in the reply.
 * @param count number of NS records.
 * @param cut the owner name of the delegated zone, or NULL if the answer is not a referral.
 * @param proof signs the addresses that are not glue. If it is NULL, nothing is signed.
 * @return false if in-domain glue does not fit, and the caller must set TC (RFC 9471 3.1). Other
 * addresses that do not fit are omitted.
 */
MUST_CHECK bool section_put_addresses(struct reply *reply, const struct image_version *version,
    const struct dname *apex, size_t start, uint16_t count, const struct blob *cut,
    struct proof *proof);

#endif
