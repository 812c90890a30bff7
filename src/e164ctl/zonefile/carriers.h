/*
 * Assigns OCNs to carriers that an import file identifies by name only.
 *
 * A registered carrier keeps its OCN. A new carrier gets one hashed from its
 * name (a letter and three characters of 0-9 A-Z), or the next unused one after
 * a collision. A file therefore yields the same OCNs in every run, and in every
 * registry that starts empty.
 */
#ifndef E164CTL_ZONEFILE_CARRIERS_H
#define E164CTL_ZONEFILE_CARRIERS_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"

#include <stdbool.h>

enum { CARRIERS_MAX = 200000 };

struct carriers;

/* @return an empty table; free it with carriers_destroy. */
struct carriers *carriers_create(void);
void carriers_destroy(struct carriers *carriers);

/*
 * Add a registered OCN.
 *
 * @param ocn four characters 0-9 A-Z; anything else is ignored.
 * @param name the carrier's name; if it is empty, the OCN is only reserved.
 * @return OK; ERR_FULL above CARRIERS_MAX.
 */
MUST_CHECK enum status carriers_add(struct carriers *carriers, const char *ocn,
    struct blob name);

/*
 * Look up the OCN of a name, or assign one.
 *
 * @param ocn out: five bytes, including the NUL.
 * @param is_new out: whether this call assigned the OCN.
 * @return OK; ERR_FULL above CARRIERS_MAX.
 */
MUST_CHECK enum status carriers_find(struct carriers *carriers,
    struct blob name, char *ocn, bool *is_new);

/* Owner name <ocn>._ocn of a carrier record. @param ocn four characters. */
struct owner carrier_owner(const char *ocn);

#endif
