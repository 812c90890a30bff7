/*
 * A wrong file can make a sync take a number from its carrier, which erases the carrier's routes
 * and subscriber data there. If a row of a later sync names that carrier again within TAKINGS_DAYS,
 * the sync gives those values back, because the row says that the number is in service there. The
 * values stay lost if the number has got another name. The history decides only about values:
 * who holds a number depends on the file alone.
 *
 * The values arrive in the step that returns the number, so no call goes astray in between. That
 * step keeps the number out of the list, because the rules would otherwise mark the carrier's route
 * as the list's (marks.h). A later step lets the number join the list. If the sync is interrupted
 * between the two, the next one does that, as for any assigned number that its file names.
 *
 * This runs on the import's thread.
 */
#ifndef IMPORT_GIVE_BACK_H
#define IMPORT_GIVE_BACK_H

#include "import/step.h"
#include "import/takings.h"

/*
 * Plan a number's row together with the values that its carrier has recently lost, if there are
 * any. Afterwards the number is in no list, unless this is a dry run.
 * @param number its row gives it to the carrier number->ocn, which does not hold it now.
 * @param intent, effect what the caller would plan without this function.
 * @return false if nothing was planned, and the caller must plan the row itself.
 */
bool give_back_plan(
    struct takings *takings, const struct target *number, struct intent intent, enum effect effect);

/*
 * A number whose row has left the file returns to its block without any values, because its
 * subscriber may have ported away and then canceled. But the row may also have been a mistake. So
 * warn if the block's carrier has recently lost values there, and name the undo that restores them.
 */
void give_back_warn_of_return(struct takings *takings, const struct target *number);

/*
 * If a carrier loses a block, its customers there enter the list of ports. The numbering plan is
 * synced first, so those who had no assignment then seem to be ported in, and would skip the
 * carrier's routing table. Find out whether a row is such a customer's, and an entry routed it.
 */
bool give_back_keeps_table(struct takings *takings, const struct target *number);

/*
 * If a carrier gets a block, its ported numbers there leave the list of ports. That list may say so
 * some days before the numbering plan does, which takes the numbers from the carrier. Plan to give
 * back the values of all such numbers that nobody has assigned since.
 * @param blocks the blocks that the earlier steps have given to another carrier.
 */
void give_back_in_blocks(struct takings *takings, const struct subject_index *blocks);

#endif
