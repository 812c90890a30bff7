/*
 * The prescan of the update section (RFC 2136 3.4.1): before anything changes,
 * every change is checked for its form and type, and for whether anybody may
 * write at its name. The engine thread calls this.
 */
#ifndef RULES_UPDATE_PRESCAN_H
#define RULES_UPDATE_PRESCAN_H

#include "rules/validation.h"

/*
 * Check every change.
 * @return see validation.h. A refusal has the RCODE FORMERR or REFUSED.
 */
enum status prescan_check(struct validation *validation);

#endif
