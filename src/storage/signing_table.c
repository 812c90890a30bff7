/*
 * Maintains a list of DNSSEC signing states, newest first, so that each version of the zone is
 * signed with the keys that were current at its slot (position in the cluster's log). Only the
 * engine thread modifies the list.
 */
#include "storage/signing_table.h"

#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/sign.h"
#include "storage/store/store.h"

#include <stdlib.h>

struct signing_entry {
	struct signing_entry *older;
	uint64_t slot; /* the first slot with this state */
	struct signing signing;
};

static void
push(struct signing_table *table, const struct signing *signing, uint64_t slot)
{
	struct signing_entry *entry = xcalloc(1, sizeof *entry);

	*entry = (struct signing_entry){ table->newest, slot, *signing };
	table->newest = entry;
	for (unsigned i = 0; i < signing->n_keys; i++) {
		const struct log_field fields[] = { log_number("tag", signing->keys[i].tag) };
		if (!sign_key_is_usable(&signing->keys[i], table->secrets))
			log_event(LOG_DNSSEC_NO_KEY, LOG_FIELDS(fields));
	}
}

enum status
signing_table_load(struct signing_table *table, struct store *store, struct reason *reason)
{
	struct signing signing;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	enum status status = store_get(store, signing_owner, &arena, &node);
	if (status == OK && !signing_read(&signing, node.rrsets))
		status = ERR_CORRUPT;
	arena_fini(&arena);
	if (status == OK)
		push(table, &signing, 0);
	else
		reason_set(reason, "the DNSSEC keys cannot be read: %s", status_text(status));
	return status;
}

void
signing_table_follow(struct signing_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay, uint64_t slot)
{
	struct signing signing;
	struct node node;

	for (size_t i = 0; i < n_transactions; i++) {
		if (!transaction_changes_below(&transactions[i], signing_owner))
			continue;
		/* A malformed record does not get this far, because model/semantic_check.h rejects
		 * it. */
		if (overlay_get(overlay, signing_owner, &node) &&
		    signing_read(&signing, node.rrsets))
			push(table, &signing, slot);
		return;
	}
}

static struct signing_entry *
entry_at(const struct signing_table *table, uint64_t slot)
{
	struct signing_entry *entry = table->newest;

	while (entry != NULL && entry->slot > slot)
		entry = entry->older;
	return entry;
}

const struct signing *
signing_table_at(const struct signing_table *table, uint64_t slot)
{
	const struct signing_entry *entry = entry_at(table, slot);

	return entry != NULL && entry->signing.n_keys > 0 ? &entry->signing : NULL;
}

void
signing_table_release(struct signing_table *table, uint64_t oldest)
{
	struct signing_entry *last = entry_at(table, oldest);

	while (last != NULL && last->older != NULL) {
		struct signing_entry *old = last->older;
		last->older = old->older;
		free(old);
	}
}

void
signing_table_fini(struct signing_table *table)
{
	signing_table_release(table, UINT64_MAX);
	free(table->newest);
	table->newest = NULL;
}
