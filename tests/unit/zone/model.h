/*
 * An independent model of inherited and derived records: name by name, on the
 * plain array of zone.h, without the inheritance code of src/zone or src/model.
 */
#ifndef UNIT_ZONE_MODEL_H
#define UNIT_ZONE_MODEL_H

#include "unit/zone/zone.h"

/* What the zone serves at exactly this name. @return in arena; empty if the
 * name has no records. */
struct node model_served(const struct zone *zone, struct blob owner, struct arena *arena);

#endif
