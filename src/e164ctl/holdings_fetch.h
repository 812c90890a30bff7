/*
 * The numbers and blocks of a carrier, transferred from a registrar with the
 * carrier's key (AXFR of apart.<ocn>._ocn, doc/reading.md).
 */
#ifndef E164CTL_HOLDINGS_FETCH_H
#define E164CTL_HOLDINGS_FETCH_H

#include "e164ctl/remote.h"
#include "model/node.h"
#include "zone/walk.h"

/* Takes a name with its records, which are valid until it returns. Any status
 * but OK ends the transfer. */
typedef enum status holdings_fn(void *arg, struct blob owner,
    const struct node *node);

/*
 * Transfer numbers and blocks of a carrier.
 * @param selection without a holder: those of the key's OCN.
 * @return OK; ERR_REFUSED if there is no OCN or the registrar refuses;
 * ERR_MALFORMED; as remote_fetch; what `visit` returned; with reason.
 */
MUST_CHECK enum status holdings_fetch(const struct remote *remote,
    struct selection selection, holdings_fn *visit, void *arg,
    struct reason *reason);

#endif
