/*
 * Divides a handler's capacity among the OCNs. An OCN may use up to half as
 * much as is currently free, so there is always space for one more carrier,
 * however many are flooding: four of them leave a third free (Choudhury, Hahne:
 * "Dynamic queue length thresholds", 1998). The caller does the locking.
 */
#ifndef REPLICA_INTAKE_OCN_QUOTA_H
#define REPLICA_INTAKE_OCN_QUOTA_H

#include "model/request.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct ocn_quotas;

/* @param messages, bytes the total capacity. @return never NULL. */
struct ocn_quotas *ocn_quotas_create(size_t messages, size_t bytes);

/* All reservations must have been released. NULL is allowed. */
void ocn_quotas_destroy(struct ocn_quotas *quotas);

/*
 * Reserve space for a message. Actors without an OCN may use all free space.
 * @return false, with nothing reserved, if there is not enough.
 */
bool ocn_quotas_acquire(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes);

/* Release a message's reservation. @param bytes as in ocn_quotas_acquire. */
void ocn_quotas_release(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes);

/* An actor's account in a work queue. Each OCN has one; the actors without an
 * OCN have one for each role. */
uint64_t ocn_account(const struct actor *actor);

#endif
