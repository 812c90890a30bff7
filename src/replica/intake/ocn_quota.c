/*
 * Tracks usage in a flat array indexed by ocn_hash. The rare long OCNs that
 * collide share a quota. The kernel backs only the pages that are touched.
 */
#include "replica/intake/ocn_quota.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdint.h>
#include <stdlib.h>

enum { OCNS = 1 << 21 };

struct quota {
	uint32_t messages;
	uint32_t bytes;
};

struct ocn_quotas {
	struct quota free;
	struct quota *of; /* usage */
};

struct ocn_quotas *
ocn_quotas_create(size_t messages, size_t bytes)
{
	struct ocn_quotas *quotas = xcalloc(1, sizeof *quotas);

	require(messages <= UINT32_MAX && bytes <= UINT32_MAX);
	if (quotas != NULL)
		quotas->of = xcalloc(OCNS + 1, sizeof *quotas->of);
	quotas->free = (struct quota){ (uint32_t)messages, (uint32_t)bytes };
	return quotas;
}

void
ocn_quotas_destroy(struct ocn_quotas *quotas)
{
	if (quotas == NULL)
		return;
	free(quotas->of);
	free(quotas);
}

/* Find an actor's counter. All subscribers share one, because unauthenticated
 * clients cannot be told apart.
 * @return NULL if the actor has no quota. */
static struct quota *
quota_of(struct ocn_quotas *quotas, const struct actor *actor)
{
	if (actor->role == ROLE_NONE)
		return &quotas->of[OCNS];
	if (actor->role != ROLE_CARRIER)
		return NULL;
	return &quotas->of[ocn_hash(actor->ocn) % OCNS];
}

bool
ocn_quotas_acquire(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes)
{
	struct quota *quota = quota_of(quotas, actor);
	struct quota *space = &quotas->free;

	if (space->messages == 0 || bytes > space->bytes)
		return false;
	if (quota != NULL &&
	    (quota->messages >= space->messages / 2 ||
		quota->bytes + bytes > space->bytes / 2))
		return false;
	space->messages--;
	space->bytes -= (uint32_t)bytes;
	if (quota != NULL) {
		quota->messages++;
		quota->bytes += (uint32_t)bytes;
	}
	return true;
}

void
ocn_quotas_release(struct ocn_quotas *quotas, const struct actor *actor,
    size_t bytes)
{
	struct quota *quota = quota_of(quotas, actor);

	quotas->free.messages++;
	quotas->free.bytes += (uint32_t)bytes;
	if (quota == NULL)
		return;
	require(quota->messages > 0 && quota->bytes >= bytes);
	quota->messages--;
	quota->bytes -= (uint32_t)bytes;
}

uint64_t
ocn_account(const struct actor *actor)
{
	return (uint64_t)ocn_hash(actor->ocn) << 8 | actor->role;
}
