/*
 * A request on CHANNEL_SIGN_OUT ends one session of its sender (model/sign_outs.h). The sender is
 * either a key, or a subscriber, who is identified by the one PIN that the request presents. The
 * request has a single change, whose rdata is the session's id. Signing out needs no right to
 * write, and no freeze or quota prevents it. The engine thread calls these functions.
 */
#ifndef RULES_ACCESS_SIGN_OUT_RULE_H
#define RULES_ACCESS_SIGN_OUT_RULE_H

#include "rules/validation.h"

/* Add the session to the sender's sign-outs, the stored list of its ended sessions.
 * @return OK; ERR_REFUSED; errors of the view. */
enum status sign_out_rule_apply(struct validation *validation);

/*
 * Delete the sign-outs of a number whose PIN is replaced or removed. They are no longer needed,
 * because all of the subscriber's sessions end with the PIN.
 * @param pin the private name that stores the number's PIN.
 * @return OK; errors of the view.
 */
enum status sign_out_rule_forget(struct validation *validation, const struct write_set_name *pin);

#endif
