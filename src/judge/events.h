/*
 * The events of a request (record/event.h): what it has done to numbers, blocks
 * and keys. Their holders read them. Events follow from the draft and never
 * change what a request does. The engine thread calls this.
 *
 * One request makes at most one event of a kind for a number. A number that was
 * allocated, ported or released has no event about the records that changed on
 * the way.
 */
#ifndef JUDGE_EVENTS_H
#define JUDGE_EVENTS_H

#include "judge/judgement.h"

/*
 * Tell the holder of wrong PINs. This event stays although the request is
 * refused.
 * @param number its owner name. @param tries wrong ones in a row.
 * @return see judgement.h.
 */
MUST_CHECK enum status events_wrong_pin(struct judgement *judgement,
    struct blob number, uint32_t tries);

/*
 * After all rules: work out what the request has done.
 * @return see judgement.h.
 */
MUST_CHECK enum status events_collect(struct judgement *judgement);

/*
 * Refuse what a limited key may not do (enum key_may). Call it after
 * events_collect.
 * @return see judgement.h.
 */
MUST_CHECK enum status events_permit(struct judgement *judgement);

/* The events as the part of the changeset has them; len 0: none.
 * @param is_done false: the request is refused, and only wrong PINs count. */
struct blob events_of(struct judgement *judgement, bool is_done);

#endif
