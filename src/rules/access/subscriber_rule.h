/*
 * A subscriber needs no key. With the number's PIN, over TLS or loopback, the subscriber can set a
 * new PIN, lock the number against ports, add or delete a contact in its whois data, get a port
 * code, and cancel a port code or a port order. Only PINs of at least PIN_SUBSCRIBER_MIN characters
 * are accepted, because anybody can try them.
 *
 * The actor of such a request has ROLE_NONE. The engine thread calls this.
 */
#ifndef RULES_ACCESS_SUBSCRIBER_RULE_H
#define RULES_ACCESS_SUBSCRIBER_RULE_H

#include "rules/validation.h"

#define SUBSCRIBER_RULE_TEXT                                                                       \
	"a subscriber gives the PIN of one number, and may set only a new PIN, a port code, "      \
	"lock=port, and contact= below w"

/* Whether a subscriber may make this change. Any thread may call it.
 * @param number out: the number whose PIN is required. */
bool subscriber_rule_allows(const struct request_rr *rr, struct blob *number);

/* Whether the request comes from a subscriber who has presented a PIN. */
bool subscriber_rule_is_subscriber(const struct validation *validation);

/*
 * Check that subscriber_rule_allows accepts each change, and that the request presents the PIN of
 * each number that it changes.
 * @return see validation.h.
 */
enum status subscriber_rule_permit(struct validation *validation);

#endif
