/*
 * Whois data and PINs inside a block, at numbers that have no public records.
 * They belong to the block's holder, and go when it releases the block. Finding
 * them means a walk through the store. The engine thread calls this.
 */
#ifndef JUDGE_PRIVATE_NAMES_H
#define JUDGE_PRIVATE_NAMES_H

#include "judge/judgement.h"

/* @param number owner of a number or smaller block. @return see judgement.h. */
typedef enum status private_names_visitor(struct judgement *judgement,
    struct blob number);

/*
 * Visit every number strictly inside a block that has whois data and gets its
 * holder from this block: not from an ocn= of its own or a smaller block. A
 * number that this slot changed may be visited twice.
 * @param block or a number, for its extensions.
 * @return see judgement.h; or what visit returned.
 */
MUST_CHECK enum status private_names_each_whois(struct judgement *judgement,
    struct draft_name *block, private_names_visitor *visit);

/*
 * The same for those with a PIN or port code. Counters of wrong PINs at other
 * numbers stay: anybody can make as many as they like, so a holder that had to
 * remove them might be unable to release its block. They go when a PIN is set.
 */
MUST_CHECK enum status private_names_each_pin(struct judgement *judgement,
    struct draft_name *block, private_names_visitor *visit);

#endif
