/*
 * OCNs for carriers that an import file names without an OCN.
 *
 * A registered carrier keeps its OCN. A new one gets an OCN made from its name:
 * a letter and three characters of 0-9 A-Z, or the next free one. So a file
 * gives the same OCNs in every run, and in every registry that was empty
 * before.
 */
#ifndef E164CTL_ZONEFILE_CARRIERS_H
#define E164CTL_ZONEFILE_CARRIERS_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"

#include <stdbool.h>

enum { CARRIERS_MAX = 200000 };

struct carriers;

/* @return to be given to carriers_destroy. */
struct carriers *carriers_create(void);
void carriers_destroy(struct carriers *carriers);

/*
 * Add a registered OCN.
 *
 * @param ocn four characters 0-9 A-Z; others are ignored.
 * @param name the carrier's name; len 0 if it has none, then the OCN is only
 * taken.
 * @return OK; ERR_FULL above CARRIERS_MAX.
 */
MUST_CHECK enum status carriers_add(struct carriers *carriers, const char *ocn,
    struct blob name);

/*
 * Find the OCN of a name, or make one.
 *
 * @param ocn out: five bytes, with its NUL.
 * @param is_new out: whether the OCN was made now.
 * @return OK; ERR_FULL above CARRIERS_MAX.
 */
MUST_CHECK enum status carriers_find(struct carriers *carriers,
    struct blob name, char *ocn, bool *is_new);

/* Owner name <ocn>._ocn of a carrier record. @param ocn four characters. */
struct owner carrier_owner(const char *ocn);

#endif
