/*
 * Limits how often a carrier changes its default route and routing number
 * (model/carrier_defaults.h), because after each change, all numbers that use the default must be
 * sent again to every secondary and switch. Replacing or deleting a default counts. Setting one
 * that is absent does not, so the limit never leaves a carrier without a route.
 *
 * One record at <ocn>._defaults._registry holds the times of the last four changes of each default,
 * oldest first. Each time is that of the change's changeset, in milliseconds, or 0 if the place is
 * unused. The offsets and sizes are:
 *
 *	0   4 x 8  the times for default-route=
 *	32  4 x 8  the times for default-lrn=
 */
#ifndef RULES_ACCESS_DEFAULT_RULE_H
#define RULES_ACCESS_DEFAULT_RULE_H

#include "model/private_type.h"
#include "rules/validation.h"

enum {
	/* How often a carrier may change each default in any 24 hours. */
	DEFAULT_CHANGES_MAX = 4,
};

/* Count the request's changes of defaults, and refuse the request if it exceeds the limit. The
 * authority is exempt, and its changes do not count. */
enum status default_rule_apply(struct validation *validation);

#endif
