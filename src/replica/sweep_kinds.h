/* What the leader sweeps (sweep.h). */
#ifndef REPLICA_SWEEP_KINDS_H
#define REPLICA_SWEEP_KINDS_H

#include "replica/sweep.h"

/* Every ten seconds, end the aging periods that are over (model/aging.h). Their index is sorted by
 * date, so a pass reads only the expired ones and one more. */
extern const struct sweep_kind sweep_of_aging;

/* Once a day, delete the timers of lost blocks that are due. The rules then delete the unused
 * entries there (rules/numbering/lost_block_rule.h). */
extern const struct sweep_kind sweep_of_entries;

/* Once a day, delete dead reservations, because their text may name a prospect. A reservation dies
 * without any change when it lapses, or when its number is no longer free (model/quote.h). */
extern const struct sweep_kind sweep_of_quotes;

#endif
