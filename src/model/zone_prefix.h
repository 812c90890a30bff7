/*
 * The zone of a country or area has only the numbers that begin with the digits of its apex. The
 * API, imports and the rules all check that with these functions. Any thread may call them.
 */
#ifndef MODEL_ZONE_PREFIX_H
#define MODEL_ZONE_PREFIX_H

#include "model/subject.h"

/*
 * Parse the name of a zone. 0.2.4.e164.arpa has the numbers of +420 (RFC 6116 3.2).
 * @param prefix the digits with which the user expects the zone's numbers to begin; may be NULL.
 * @return OK; ERR_MALFORMED: the text is not a domain name; ERR_BAD_VALUE: the zone has another
 * prefix. Errors set reason.
 */
enum status zone_name_parse(
    struct dname *out, const char *text, const char *prefix, struct reason *reason);

/* Return the digits of the apex, such as 420. A zone for all numbers has none. */
struct tn zone_prefix(const struct dname *apex);

/*
 * Whether an owner can exist in the zone. In the zone of +420, that excludes numbers with another
 * prefix, and also +420 itself.
 * @param reason out: set if the result is false; may be NULL.
 */
bool zone_admits_owner(const struct dname *apex, struct blob owner, struct reason *reason);

/* Like zone_admits_owner, for the owner of a number or block. */
bool zone_admits_subject(const struct dname *apex, struct subject subject, struct reason *reason);

/* Whether the zone can have any number that begins with a prefix. The prefix may be shorter than
 * the zone's own: the zone of +420 admits +42, although +42 has no name in it. */
bool zone_admits_prefix(const struct dname *apex, struct tn prefix, struct reason *reason);

#endif
