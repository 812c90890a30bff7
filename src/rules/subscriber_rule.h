/*
 * The user of a number needs no key. With the number's PIN, over TLS or
 * loopback, the user sets a new PIN, locks the number against ports, adds a
 * contact to its whois data, gets a port code, and cancels any code. Only PINs
 * of PIN_SUBSCRIBER_MIN characters or more count, because everybody can try
 * them.
 *
 * The actor of such a request has ROLE_NONE. The engine thread calls this.
 */
#ifndef RULES_SUBSCRIBER_RULE_H
#define RULES_SUBSCRIBER_RULE_H

#include "rules/validation.h"

#define SUBSCRIBER_RULE_TEXT                                                   \
	"a user shows the PIN of one number, and sets a new PIN, a port "      \
	"code, "                                                               \
	"lock=port, and contact= below w"

/* Whether a user may make this change. Any thread may call it.
 * @param number out: the number whose PIN the user has to show. */
bool subscriber_rule_allows(const struct request_rr *rr, struct blob *number);

/* Whether a user asks, and has shown a PIN. */
bool subscriber_rule_is_subscriber(const struct validation *validation);

/*
 * Check that a user may make each change: it is one of those above, at a number
 * whose PIN was shown.
 * @return see validation.h.
 */
MUST_CHECK enum status subscriber_rule_permit(struct validation *validation);

#endif
