/*
 * A carrier's entries stay in its routing table when it loses a block, so that a wrong transfer can
 * be reversed. If they stayed for ever, a block that returns after years would send its calls to a
 * switch that is long gone. So the loss starts a timer (model/entry_timer.h). When that is due, the
 * leader asks to delete it, and the entries there that serve no number go with it (entry_expiry.h).
 *
 * - A timer whose carrier has regained the block ends without any effect.
 * - An entry stays while another timer around it runs, as after a second loss.
 * - Writing an entry restarts its timer, because the writer may expect the block back. An entry
 *   that is prepared for a block which the carrier never lost has no timer.
 * - While the carrier keeps numbers in the block, the timer goes on watching. When it finds an
 *   unused entry, it runs once more in full. So a last number that is ported away by mistake finds
 *   its route when it returns.
 *
 * Nothing is refused, and nothing is written before cluster version 2. These functions return as
 * described in validation.h. The engine thread calls them.
 */
#ifndef RULES_NUMBERING_LOST_BLOCK_RULE_H
#define RULES_NUMBERING_LOST_BLOCK_RULE_H

#include "rules/validation.h"

/*
 * Start the timer of a carrier that loses a block, unless it has no entries there.
 * @param ocn the carrier. It is empty if nobody held the block.
 * @param has_entries whether it has public entries there. This function looks for private ones.
 */
enum status lost_block_rule_start(
    struct validation *validation, struct tn prefix, struct blob ocn, bool has_entries);

/* Restart the timers of the entries that the request writes, and run the timers that it deletes. If
 * it raises the cluster version to 2, ask the leader to start the timers of earlier losses. */
enum status lost_block_rule_apply(struct validation *validation);

#endif
