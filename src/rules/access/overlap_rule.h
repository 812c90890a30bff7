/*
 * Keeps a carrier from allocating a number or block that overlaps what others hold. The engine
 * thread calls this.
 */
#ifndef RULES_ACCESS_OVERLAP_RULE_H
#define RULES_ACCESS_OVERLAP_RULE_H

#include "rules/validation.h"

/*
 * Refuse if others hold anything below an unallocated number or block. In an open numbering
 * plan, the block +4956* also contains the number +4956.
 * @return see validation.h.
 */
enum status overlap_rule_check(struct validation *validation, struct write_set_name *name);

#endif
