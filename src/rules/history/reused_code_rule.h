/*
 * The authority may give a removed carrier's code to another company. An undo must not hand that
 * company what its predecessor had, such as a number with its subscriber's address. The engine
 * thread calls this.
 */
#ifndef RULES_HISTORY_REUSED_CODE_RULE_H
#define RULES_HISTORY_REUSED_CODE_RULE_H

#include "rules/validation.h"

/*
 * Refuse the undo of an action if it brings back records of a carrier whose code has been given out
 * again since. The authority can force it, because it may have removed the carrier by mistake. An
 * undo by key makes this check in its plan (api/history/restore.c).
 * @return see validation.h.
 */
enum status reused_code_rule_check(struct validation *validation);

#endif
