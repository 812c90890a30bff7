/*
 * One counter for each possible OCN, 36^4 of them. The kernel provides memory
 * only for the pages that are used.
 */
#include "doors/ocn_share.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdint.h>
#include <stdlib.h>

enum { CHARACTERS = 36, OCNS = 36 * 36 * 36 * 36 };

struct share {
	uint32_t messages;
	uint32_t bytes;
};

struct ocn_shares {
	struct share free;
	struct share *of; /* OCNS: what each has taken */
};

struct ocn_shares *
ocn_shares_create(size_t messages, size_t bytes)
{
	struct ocn_shares *shares = xcalloc(1, sizeof *shares);

	require(messages <= UINT32_MAX && bytes <= UINT32_MAX);
	if (shares != NULL)
		shares->of = xcalloc(OCNS + 1, sizeof *shares->of);
	shares->free = (struct share){ (uint32_t)messages, (uint32_t)bytes };
	return shares;
}

void
ocn_shares_destroy(struct ocn_shares *shares)
{
	if (shares == NULL)
		return;
	free(shares->of);
	free(shares);
}

/* Find the counter of an actor. All users share one: without a key, they look
 * like any stranger. NULL: the actor has none. */
static struct share *
share_of(struct ocn_shares *shares, const struct actor *actor)
{
	size_t at = 0;

	if (actor->role == ROLE_NONE)
		return &shares->of[OCNS];
	if (actor->role != ROLE_CARRIER)
		return NULL;
	for (size_t i = 0; i < OCN_LEN; i++) {
		char c = actor->ocn[i];
		bool is_digit = c >= '0' && c <= '9';
		require(is_digit || (c >= 'A' && c <= 'Z'));
		at = at * CHARACTERS +
		    (size_t)(is_digit ? c - '0' : c - 'A' + 10);
	}
	return &shares->of[at];
}

bool
ocn_shares_take(struct ocn_shares *shares, const struct actor *actor,
    size_t bytes)
{
	struct share *share = share_of(shares, actor);
	struct share *room = &shares->free;

	if (room->messages == 0 || bytes > room->bytes)
		return false;
	if (share != NULL &&
	    (share->messages >= room->messages / 2 ||
		share->bytes + bytes > room->bytes / 2))
		return false;
	room->messages--;
	room->bytes -= (uint32_t)bytes;
	if (share != NULL) {
		share->messages++;
		share->bytes += (uint32_t)bytes;
	}
	return true;
}

void
ocn_shares_give(struct ocn_shares *shares, const struct actor *actor,
    size_t bytes)
{
	struct share *share = share_of(shares, actor);

	shares->free.messages++;
	shares->free.bytes += (uint32_t)bytes;
	if (share == NULL)
		return;
	require(share->messages > 0 && share->bytes >= bytes);
	share->messages--;
	share->bytes -= (uint32_t)bytes;
}

uint64_t
ocn_account(const struct actor *actor)
{
	uint64_t account = 0;

	for (const char *c = actor->ocn; *c != '\0'; c++)
		account = account << 8 | (uint8_t)*c;
	return account << 8 | actor->role;
}
