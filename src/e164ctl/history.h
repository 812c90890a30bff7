/*
 * The events of a number or block, from the registrar's own machine or by DNS.
 */
#ifndef E164CTL_HISTORY_H
#define E164CTL_HISTORY_H

#include "base/reason.h"
#include "base/status.h"
#include "e164ctl/tool.h"
#include "model/subject.h"

/* Takes an event: TXT rdata, valid until it returns. */
typedef void history_fn(void *arg, struct blob txt);

/*
 * Get the history, the oldest event first. With --server these are the events
 * that the key may see.
 * @return OK; ERR_REFUSED and others with reason.
 */
MUST_CHECK enum status history_fetch(const struct tool *tool,
    struct subject subject, history_fn *visit, void *arg,
    struct reason *reason);

#endif
