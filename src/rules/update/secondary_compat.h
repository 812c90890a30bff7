/*
 * Refuses records that common secondaries reject. One such record makes NSD,
 * Knot, BIND or PowerDNS drop a whole zone transfer and receive no changes
 * until it is deleted. So nobody may add one, not even the authority.
 * tests/system/nameserver/test_odd_records.py tests a table of such records against all
 * four. Any thread may call this.
 */
#ifndef RULES_UPDATE_SECONDARY_COMPAT_H
#define RULES_UPDATE_SECONDARY_COMPAT_H

#include "base/bytes.h"

#include <stdint.h>

/*
 * Check the data of a record that is added. NAPTR records are left to
 * naptr_safety_error, which is stricter than any secondary.
 * @param rdata well formed (rdata_check).
 * @return NULL if all secondaries accept the record, or else a static string that says why not.
 */
const char *secondary_compat_error(uint16_t type, struct blob rdata);

#endif
