/*
 * Shares the space of a handler among the OCNs. An OCN may use as much as half
 * of what is free. So there is always space for another one, however many
 * carriers send without end: four of them leave a third free (Choudhury, Hahne:
 * "Dynamic queue length thresholds", 1998). The caller does the locking.
 */
#ifndef E164D_OCN_QUOTA_H
#define E164D_OCN_QUOTA_H

#include "model/request.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct ocn_quotas;

/* @param messages, bytes the space for all together. @return never NULL. */
struct ocn_quotas *ocn_quotas_create(size_t messages, size_t bytes);

/* All space must have been given back. NULL is allowed. */
void ocn_quotas_destroy(struct ocn_quotas *quotas);

/*
 * Take space for a message. Actors without an OCN may use all that is free.
 * @return false if there is too little; nothing is taken.
 */
bool ocn_quotas_acquire(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes);

/* Give the space of a message back. @param bytes as in ocn_quotas_acquire. */
void ocn_quotas_release(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes);

/* An actor's account in a work queue. Each OCN has one; the actors without an
 * OCN have one for each role. */
uint64_t ocn_account(const struct actor *actor);

#endif
