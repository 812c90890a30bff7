/*
 * Packs a message of a transfer, notes each record that was accepted, and reads
 * them all back. test_pack.c and tests/fuzz/fuzz_pack.c share it.
 */
#ifndef UNIT_NAMESERVER_XFR_PACKER_H
#define UNIT_NAMESERVER_XFR_PACKER_H

#include "nameserver/xfr/pack.h"

/* Begin the message. @param zone absolute name. @param prefix the digits that it stands for.
 * @param limit at most MESSAGE_MAX bytes. */
const struct pack *packer_begin(const char *zone, const char *prefix, size_t limit);

/* Add a record with so many bytes of data. @return false: it does not fit, or the zone
 * cannot have that owner. */
bool packer_record(struct blob owner, size_t len);

/* The same for an RRset. */
bool packer_rrset(struct blob owner, const struct image_rrset *rrset);

/* Whether the message keeps its limit, and has exactly the accepted records. */
bool packer_reads_back(void);

#endif
