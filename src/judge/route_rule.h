/*
 * Editing a number never cuts off its calls by accident.
 *
 * An own NAPTR overrides an inherited one with the same order and preference
 * (image/emit.c), and most NAPTR records in the field are written with 100 10.
 * So an sms:tel record at a number could silently hide the call route of its
 * block. A request that writes such a record is refused, unless the client
 * insists or takes a change back.
 *
 * A change of the block is never refused for this reason: its cost must not
 * depend on the numbers inside.
 */
#ifndef JUDGE_ROUTE_RULE_H
#define JUDGE_ROUTE_RULE_H

#include "judge/judgement.h"

/*
 * Check the numbers and blocks whose NAPTR records the request has changed, or
 * whose own route it has removed, after draft_encode_all. The engine
 * thread calls this.
 * @return see judgement.h.
 */
MUST_CHECK enum status route_rule_check(struct judgement *judgement);

#endif
