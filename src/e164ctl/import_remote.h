/*
 * The import of a carrier, which has a key and no control socket: its rows go
 * to a registrar as signed UPDATEs, one after another.
 */
#ifndef E164CTL_IMPORT_REMOTE_H
#define E164CTL_IMPORT_REMOTE_H

#include "api/socket_frame.h"
#include "e164ctl/row_batch.h"
#include "e164ctl/tool.h"

struct import_remote;

/*
 * Connect, and fetch what the carrier holds, to compare the file with it.
 * @param out to be given to import_remote_close, also after an error.
 * @param apex out: the zone.
 * @return as holdings_fetch.
 */
MUST_CHECK enum status import_remote_open(struct import_remote **out,
    const struct tool *tool, struct dname *apex, struct reason *reason);

/* NULL is allowed. */
void import_remote_close(struct import_remote *remote);

/* The OCN of the key. */
const char *import_remote_ocn(const struct import_remote *remote);

/*
 * Get the records of a number or block that the carrier holds. Whois data cost
 * a query each, so they are fetched only where the file removes some.
 * @param out in arena; empty if the carrier has nothing there.
 * @return OK; as remote_ask.
 */
MUST_CHECK enum status import_remote_get(struct import_remote *remote,
    struct blob owner, struct arena *arena, struct node *out,
    struct reason *reason);

/* The slots in which the registrar has applied what was sent. @param first out:
 * 0 if they are not known. */
void import_remote_slots(struct import_remote *remote, uint64_t *first,
    uint64_t *last);

/* Send the current rows of a batch. The answer waits for import_remote_next.
 */
void import_remote_send(struct import_remote *remote, uint32_t tag,
    const struct row_batch *batch, bool is_dry);

/* The oldest answer that waits. There must be one. */
struct answer import_remote_next(struct import_remote *remote);

#endif
