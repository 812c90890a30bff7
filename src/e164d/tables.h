/*
 * Tables list what a client cannot learn by querying names in the zone, such as
 * the pools, its own keys, or the state of the cluster. doc/reading.md
 * describes them.
 *
 *	[after-ROWS.][ARGUMENT.]TABLE.e164d CH TXT
 *
 * Each row is a TXT record with one string "field=value" per field. If the rows
 * do not fit into a message, the last record is "more". Tables use class CHAOS
 * because they are not zone data: they depend on the key and the registrar.
 */
#ifndef E164D_TABLES_H
#define E164D_TABLES_H

#include "nameserver/whois.h"
#include "replica/service/service.h"

/*
 * Build a table. This reads the disk, so query threads must not call it.
 * @param out in arena; is_refused if this reader has no such table.
 * @param owner the name below e164d.
 * @param reader empty for an unauthenticated client.
 * @return OK; ERR_BUSY: the registrar is not ready; ERR_IO, ERR_CORRUPT.
 */
MUST_CHECK enum status tables_find(struct whois *out, struct arena *arena,
    struct service *service, struct blob owner,
    const struct history_reader *reader);

#endif
