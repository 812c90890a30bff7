/*
 * Finds the subscribers' contacts that must be notified of a transaction's events
 * (model/recipients.h). The leader's engine thread calls this. The other registrars accept the
 * result without checking it (verify.h).
 */
#ifndef RULES_HISTORY_NOTICES_H
#define RULES_HISTORY_NOTICES_H

#include "model/changeset.h"
#include "rules/write_set.h"

/*
 * Set the recipients of a transaction, and set has_recipients in its events. Recipients that do not
 * fit are left out, so that a long list of contacts cannot prevent a port.
 * @param is_hidden set to true if the sender of the request may not read these contacts. The caller
 * must then not charge their size to the sender, who could otherwise learn it from its quota usage.
 * @param write_set only its records `before` are read.
 * @return OK; an error of the view.
 */
enum status notices_address(
    struct transaction *transaction, bool *is_hidden, const struct write_set *write_set);

#endif
