/*
 * A request on CHANNEL_SIGN_OUT ends a session of its sender, which is a key or
 * the subscriber of its one PIN result. Its one change has the session's id as
 * rdata. It needs no right to write, and no freeze or quota prevents it
 * (model/sign_outs.h). The engine thread calls these functions.
 */
#ifndef RULES_ACCESS_SIGN_OUT_RULE_H
#define RULES_ACCESS_SIGN_OUT_RULE_H

#include "rules/validation.h"

/* Add the session to its sender's sign-outs.
 * @return OK; ERR_REFUSED; errors of the view. */
MUST_CHECK enum status sign_out_rule_apply(struct validation *validation);

/* Delete the sign-outs of a number whose PIN ends, as its sessions do.
 * @param pin the name that has the verifier. @return OK; errors of the view. */
MUST_CHECK enum status sign_out_rule_forget(
    struct validation *validation, const struct write_set_name *pin);

#endif
