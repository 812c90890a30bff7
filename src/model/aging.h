/*
 * Released numbers and blocks rest for some days before anybody gets them
 * (rules/aging_rule.h). The zone says until when, and a private name keeps what
 * was there:
 *
 *	N                                      TXT "aging-until=2027-02-18"
 *	12015550123.2027-02-18._aging._registry records of N, with its last ocn=
 *
 * Names of rests sort by their day, so those that are over come first. Any
 * thread may call these functions.
 */
#ifndef MODEL_AGING_H
#define MODEL_AGING_H

#include "base/bytes.h"
#include "dns/name.h"

#include <stdbool.h>

/* The name below which all rests are. */
extern const struct blob aging_top;

/*
 * The private name of a rest.
 * @param subject owner of the number or block. @param date a valid date.
 */
void aging_owner(struct owner *out, struct blob subject, struct blob date);

/*
 * Find out which rest a private name is about.
 * @param subject out: owner of the number or block. @param date out: points
 * into owner.
 * @return false: it is not the name of a rest.
 */
bool aging_read(struct owner *subject, struct blob *date, struct blob owner);

#endif
