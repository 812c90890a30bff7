/*
 * Tables of a registrar: what a client cannot learn by asking for names of the
 * zone, such as the list of pools, its own keys, or the state of the cluster.
 * doc/reading.md lists them.
 *
 *	[after-ROWS.][ARGUMENT.]TABLE.e164d CH TXT
 *
 * Each row is a TXT record with a string "field=value" for each field. If the
 * rows do not fit into a message, the last record is "more". They are of class
 * CHAOS because they are no part of the zone: they differ by key and registrar.
 */
#ifndef E164D_TABLES_H
#define E164D_TABLES_H

#include "nameserver/whois.h"
#include "replica/service/service.h"

/*
 * Make a table. Query threads must not call it: it reads the disk.
 * @param out in arena; is_refused if there is no such table for this reader.
 * @param owner the name below e164d. @param reader empty without a key.
 * @return OK; ERR_BUSY: the registrar is not ready; ERR_IO, ERR_CORRUPT.
 */
MUST_CHECK enum status tables_find(struct whois *out, struct arena *arena,
    struct service *service, struct blob owner,
    const struct history_reader *reader);

#endif
