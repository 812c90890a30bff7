/*
 * Records that stock secondaries refuse. NSD, Knot, BIND and PowerDNS drop a
 * whole transfer because of one such record, and get no change any more until
 * it is deleted. So nobody may add one, not even the authority.
 * tests/system/test_odd_records.py offers the records of its table to all four.
 * Any thread may call this.
 */
#ifndef RULES_TRANSFER_RULE_H
#define RULES_TRANSFER_RULE_H

#include "base/bytes.h"

#include <stdint.h>

/*
 * Check the data of a record that is added.
 * @param rdata well formed (rdata_check).
 * @return NULL: all secondaries accept it; else why not, a static string.
 */
const char *transfer_rule_error(uint16_t type, struct blob rdata);

#endif
