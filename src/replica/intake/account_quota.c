/*
 * A hash table holds the usage of each account that currently has a reservation.
 */
#include "replica/intake/account_quota.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <sys/queue.h>

enum { BUCKETS = 1021 };

struct usage {
	uint64_t account;
	size_t messages;
	size_t bytes;
	LIST_ENTRY(usage) entry;
};

struct account_quotas {
	size_t free_messages;
	size_t free_bytes;
	size_t kept_messages;
	LIST_HEAD(, usage) buckets[BUCKETS];
};

struct account_quotas *
account_quotas_create(size_t messages, size_t bytes)
{
	struct account_quotas *quotas = xcalloc(1, sizeof *quotas);

	quotas->free_messages = messages;
	quotas->free_bytes = bytes;
	return quotas;
}

void
account_quotas_keep_half(struct account_quotas *quotas)
{
	quotas->kept_messages = quotas->free_messages / 2;
}

void
account_quotas_destroy(struct account_quotas *quotas)
{
	struct usage *next;

	for (size_t i = 0; quotas != NULL && i < BUCKETS; i++) {
		for (struct usage *usage = LIST_FIRST(&quotas->buckets[i]); usage != NULL;
		    usage = next) {
			next = LIST_NEXT(usage, entry);
			free(usage);
		}
	}
	free(quotas);
}

static struct usage *
find_usage(const struct account_quotas *quotas, uint64_t account)
{
	struct usage *usage = LIST_FIRST(&quotas->buckets[account % BUCKETS]);

	while (usage != NULL && usage->account != account)
		usage = LIST_NEXT(usage, entry);
	return usage;
}

/* How many messages an account may have now. */
static size_t
messages_max(const struct account_quotas *quotas)
{
	const size_t kept = quotas->kept_messages;

	if (kept > 0 && quotas->free_messages < kept + 2 * ACCOUNT_QUOTA_FEW)
		return ACCOUNT_QUOTA_FEW;
	return (quotas->free_messages - kept) / 2;
}

bool
account_quotas_acquire(struct account_quotas *quotas, uint64_t account, size_t bytes)
{
	struct usage *usage = find_usage(quotas, account);
	const struct usage used = usage != NULL ? *usage : (struct usage){ 0 };

	if (quotas->free_messages == 0 || bytes > quotas->free_bytes)
		return false;
	if (account != ACCOUNT_AUTHORITY &&
	    (used.messages >= messages_max(quotas) || used.bytes + bytes > quotas->free_bytes / 2))
		return false;
	if (usage == NULL) {
		usage = xcalloc(1, sizeof *usage);
		usage->account = account;
		LIST_INSERT_HEAD(&quotas->buckets[account % BUCKETS], usage, entry);
	}
	quotas->free_messages--;
	quotas->free_bytes -= bytes;
	usage->messages++;
	usage->bytes += bytes;
	return true;
}

void
account_quotas_release(struct account_quotas *quotas, uint64_t account, size_t bytes)
{
	struct usage *usage = find_usage(quotas, account);

	require(usage != NULL && usage->bytes >= bytes);
	quotas->free_messages++;
	quotas->free_bytes += bytes;
	usage->bytes -= bytes;
	if (--usage->messages > 0)
		return;
	LIST_REMOVE(usage, entry);
	free(usage);
}

size_t
account_quotas_used(const struct account_quotas *quotas, uint64_t account)
{
	const struct usage *usage = find_usage(quotas, account);

	return usage != NULL ? usage->messages : 0;
}
