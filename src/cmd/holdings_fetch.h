/*
 * The numbers and blocks of a carrier, transferred from a registrar with the
 * carrier's key (AXFR of <ocn>._ocn, doc/update.md).
 */
#ifndef CMD_HOLDINGS_FETCH_H
#define CMD_HOLDINGS_FETCH_H

#include "cmd/remote.h"
#include "record/node.h"

/* Takes a name with its records, which are valid until it returns. Any status
 * but OK ends the transfer. */
typedef enum status holdings_fn(void *arg, struct blob owner,
    const struct node *node);

/*
 * Transfer all that the OCN of the key holds.
 * @return OK; ERR_REFUSED if the key has no OCN or the registrar refuses;
 * ERR_MALFORMED; as remote_fetch; what `take` returned; with reason.
 */
MUST_CHECK enum status holdings_fetch(const struct remote *remote,
    holdings_fn *take, void *arg, struct reason *reason);

#endif
