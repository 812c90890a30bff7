/* Limits the contacts of a number, and keeps its log (model/contact.h). */
#ifndef RULES_UPDATE_CONTACT_RULE_H
#define RULES_UPDATE_CONTACT_RULE_H

#include "rules/validation.h"

/*
 * Log the request's changes of contacts, erase the logs of released numbers,
 * and apply the timer of a log. Nothing in a log can refuse a request.
 * @return OK; ERR_REFUSED: too many contacts; an error of the view.
 */
MUST_CHECK enum status contact_rule_apply(struct validation *validation);

#endif
