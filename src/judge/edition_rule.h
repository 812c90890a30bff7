/*
 * Chooses the edition of the rules for a request (registry/edition.h). Normally
 * that is the edition in force. A request that begins a new edition is judged
 * by the new rules, so that it also converts the existing records.
 */
#ifndef JUDGE_EDITION_RULE_H
#define JUDGE_EDITION_RULE_H

#include "judge/judgement.h"

/*
 * Set judgement->edition and edition_before. Refuse a request that would lower
 * the edition.
 * @return see judgement.h.
 */
MUST_CHECK enum status edition_rule_read(struct judgement *judgement);

#endif
