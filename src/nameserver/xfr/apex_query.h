/*
 * The query with which one server asks another for the zone's SOA, or for a transfer. A registrar
 * sends this plain query to monitor its secondaries. A secondary adds EDNS and a signature before
 * it sends the query to its primary (primary_query.h). Any thread may call these functions.
 */
#ifndef NAMESERVER_XFR_APEX_QUERY_H
#define NAMESERVER_XFR_APEX_QUERY_H

#include "dns/message.h"
#include "dns/name.h"

enum { APEX_QUERY_MAX = MESSAGE_HEADER + DNAME_MAX + 4 }; /* bytes */

/* Write a header and one question.
 * @param out has room for APEX_QUERY_MAX bytes.
 * @return the length of the query, in bytes. */
size_t apex_query_write(uint8_t *out, uint16_t id, const struct dname *apex, uint16_t qtype);

/* Read the serial in the answer to a query for the SOA.
 * @return false if the message is not a successful answer to the query `id`, or has no SOA. */
bool soa_answer_read(uint32_t *serial, const uint8_t *bytes, size_t len, uint16_t id);

#endif
