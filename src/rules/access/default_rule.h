/*
 * Limits how often a carrier changes its default route and routing number
 * (model/carrier_defaults.h), because each change sends its numbers to every
 * secondary and switch. Replacing or deleting a default counts. Setting one that is
 * absent does not, so the limit never leaves a carrier without a route.
 *
 * One record at <ocn>._defaults._registry holds the times of the last four changes of each default,
 * oldest first. They are slot times in milliseconds, and 0 marks an unused place.
 *
 *	0   4 x 8  of default-route=
 *	32  4 x 8  of default-lrn=
 */
#ifndef RULES_ACCESS_DEFAULT_RULE_H
#define RULES_ACCESS_DEFAULT_RULE_H

#include "model/private_type.h"
#include "rules/validation.h"

enum {
	DEFAULT_CHANGES_MAX = 4, /* of each default in any 24 hours */
};

/* Count the request's changes of defaults, and refuse it above the limit. The
 * authority is exempt, and its changes do not count. */
MUST_CHECK enum status default_rule_apply(struct validation *validation);

#endif
