/* Limits the contacts of a number, and keeps its log (model/contact.h). */
#ifndef RULES_UPDATE_CONTACT_RULE_H
#define RULES_UPDATE_CONTACT_RULE_H

#include "rules/validation.h"

/*
 * Log the request's changes of contacts, and erase the logs of numbers that are given up for good.
 * If the request is the tick of a log's timer, drop the expired contacts from that log. The
 * contents of a log never cause a refusal.
 * @return OK; ERR_REFUSED if a number would have too many contacts; an error of the view.
 */
MUST_CHECK enum status contact_rule_apply(struct validation *validation);

#endif
