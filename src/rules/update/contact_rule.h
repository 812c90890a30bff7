/* Limits how many contacts (addresses for notices to the subscriber) a number may have, and keeps
 * the log of its present and former contacts (model/contact.h). */
#ifndef RULES_UPDATE_CONTACT_RULE_H
#define RULES_UPDATE_CONTACT_RULE_H

#include "rules/validation.h"

/*
 * Log the request's changes of contacts, and erase the logs of numbers that are given up for good.
 * Each log has a timer. If the registry has sent this request because such a timer is due, drop the
 * expired contacts from that log. The contents of a log never cause a refusal.
 * @return OK; ERR_REFUSED if a number would have too many contacts; an error of the view.
 */
enum status contact_rule_apply(struct validation *validation);

/* Find out whether a number will have former contacts that a hand-over by this key would end.
 * @param whois the number's whois name. @return see validation.h. */
enum status contact_rule_has_former(
    bool *out, struct validation *validation, const struct write_set_name *whois);

#endif
