/*
 * The rules for labels (model/label.h):
 *
 * - Labels alone never assign a number, and neither does suspended=. Otherwise a clerk who tags the
 *   numbers of an invoice would put the stock into service.
 * - Whoever may write a routing table's entry may label its prefix.
 *
 * These functions return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_STOCK_LABEL_RULE_H
#define RULES_STOCK_LABEL_RULE_H

#include "rules/validation.h"

/* Check the labels that the request changes. Call this after carrier_check. */
enum status label_rule_check(struct validation *validation);

/*
 * Find the value that a label of a number or block had before the request, whether own or
 * inherited. The caller has checked that the client may read it.
 * @param value out: empty if it had none.
 * @param label the label's name.
 */
enum status label_rule_find(struct blob *value, struct validation *validation,
    struct write_set_name *name, struct blob label);

#endif
