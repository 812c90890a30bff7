/*
 * Keeps a change of a block's holder from taking a customer's calls unnoticed. A carrier may route
 * a PBX by an entry in its routing table, such as +120155502* inside its block +1201555*. That
 * assigns no number, so the PBX's numbers would go with the block. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_ROUTED_PART_H
#define RULES_NUMBERING_ROUTED_PART_H

#include "rules/validation.h"

/*
 * Refuse to transfer or withdraw a block by hand if the losing carrier routes a part of it
 * separately, unless the authority forces the request. The part may go in these cases:
 *
 * - The losing carrier has assigned a number there, and so has said which numbers work.
 * - The gaining carrier has an entry that routes the same prefix, or its calls do not move.
 * - The entry serves no unassigned number, for example because all have been ported.
 *
 * @param block a block that the request takes from its carrier.
 * @param entry an entry of that carrier in the block. It may be a copy from prefix_walk_next.
 * @return see validation.h.
 */
enum status routed_part_check(
    struct validation *validation, struct write_set_name *block, struct write_set_name *entry);

#endif
