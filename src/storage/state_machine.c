/*
 * Applies changes to the replicated state. Each slot (position in the cluster's log) has one
 * changeset. The candidate is the uncommitted state after the next slot.
 *
 * Public names are read from the image, the zone in memory. All other ("private") names are read
 * from the store, the on-disk database. The store's writer lags by a few slots, so store_get merges
 * in the changes that are not written yet. The candidate's own changes to private names are in a
 * table called the overlay, which is consulted first. Runs on the engine thread.
 */
#include "storage/state_machine.h"

#include "base/check.h"
#include "base/sys/memory.h"
#include "crypto/crypto.h"
#include "model/account.h"
#include "model/aging.h"
#include "model/scope.h"
#include "model/version.h"
#include "rules/history/verify.h"
#include "storage/members.h"
#include "zone/tally.h"

#include <string.h>
#include <sys/mman.h>

/* After a changeset of this many bytes, more large ones are likely to follow. */
enum { BULK_SLOT_LEN = 128 << 10 };

/* --- setup and teardown */

enum status
state_machine_init(struct state_machine *machine, size_t len, struct reason *reason)
{
	arena_init(&machine->next.arena);
	reply_cache_init(&machine->reply_cache);
	const enum status status = memory_reserve_zone(&machine->region, len, reason);
	if (status == OK)
		machine->region_len = len;
	return status;
}

void
state_machine_fini(struct state_machine *machine)
{
	if (machine->store != NULL)
		store_close(machine->store);
	key_table_fini(&machine->keys);
	signing_table_fini(&machine->signing);
	renewal_forget(&machine->secrets.first);
	if (machine->image != NULL)
		image_destroy(machine->image);
	if (machine->region != NULL)
		munmap(machine->region, machine->region_len);
	arena_fini(&machine->next.arena);
	reply_cache_fini(&machine->reply_cache);
}

void
state_machine_advise_rebuild(const struct state_machine *machine, struct reason *reason)
{
	if (machine->store == NULL || !store_is_invalid(machine->store))
		return;
	const struct reason why = *reason;
	reason_set(
	    reason, "%.400s; start again: the store is then rebuilt from the journal", why.text);
}

struct check {
	bool (*should_stop)(void *arg);
	void *arg;
};

static enum status
check_node(void *arg, struct blob owner, const struct node *node)
{
	const struct check *check = arg;

	(void)owner;
	(void)node; /* store_load compares the digest of all nodes */
	return check->should_stop(check->arg) ? ERR_CLOSED : OK;
}

void
state_machine_check_store(struct state_machine *machine, bool (*should_stop)(void *arg), void *arg)
{
	struct check check = { should_stop, arg };
	struct reason reason = { "" };

	const enum status status = store_load(machine->store, check_node, &check, &reason);
	if (status != OK && status != ERR_CLOSED)
		store_fail(machine->store, &reason);
}

/* Return how many bytes of a carrier's quota this private name uses. */
static int64_t
private_cost(struct blob owner, const struct node *node)
{
	return (int64_t)(owner.len + node->rrsets.len);
}

static enum status
load_node(void *arg, struct blob owner, const struct node *node)
{
	struct image *image = arg;
	struct blob ocn;

	if (owner_scope(owner) == SCOPE_PUBLIC)
		return image_load(image, owner, node);
	if (!account_find(&ocn, node->rrsets))
		return OK;
	return image_count_private(
	    image, ocn, private_cost(owner, node), owner_is_at_or_below(owner, aging_subtree));
}

enum status
state_machine_load_image(struct state_machine *machine, struct reason *reason)
{
	enum status status = image_create(&machine->image, machine->region, machine->region_len);

	if (status != OK) {
		reason_set(
		    reason, "%zu bytes of memory are too few for the zone", machine->region_len);
		return status;
	}
	tally_enable(machine->image);
	image_begin(machine->image);
	status = store_load(machine->store, load_node, machine->image, reason);
	if (status == OK) {
		image_commit(machine->image, machine->at.slot, machine->at.serial);
		return OK;
	}
	if (status == ERR_FULL)
		state_machine_explain_full(machine, reason);
	image_abort(machine->image);
	return status;
}

static enum status
count_aging(void *arg, struct blob owner, const struct node *node)
{
	uint64_t *n = arg;

	(void)owner;
	(void)node;
	(*n)++;
	return OK;
}

/* Add the renewed versions of the secrets to the table. If they cannot be opened, that is only
 * logged. */
static enum status
load_secrets(struct secrets_table *table, struct store *store, struct reason *reason)
{
	struct node secrets;
	struct node own;
	struct arena arena;

	arena_init(&arena);
	enum status status = store_get(store, secrets_owner, &arena, &secrets);
	if (status == OK && secrets.rrsets.len > 0) {
		status = store_get(store, owner_blob(&table->wrapped), &arena, &own);
		if (status == OK)
			secrets_table_adopt(table, &secrets, &own);
	}
	arena_fini(&arena);
	if (status != OK)
		reason_set(reason, "the cluster's secrets cannot be read: %s", status_text(status));
	return status;
}

enum status
state_machine_load_tables(struct state_machine *machine, struct reason *reason)
{
	enum status status =
	    members_load(&machine->members, machine->store, machine->at.slot, reason);

	if (status == OK)
		status = load_secrets(&machine->secrets, machine->store, reason);
	if (status == OK)
		status = key_table_load(&machine->keys, machine->store, machine->at.slot, reason);
	if (status == OK)
		status = signing_table_load(&machine->signing, machine->store, reason);
	machine->n_aging = 0;
	if (status == OK)
		status = store_walk(
		    machine->store, aging_subtree, count_aging, &machine->n_aging, reason);
	machine->has_tables = status == OK;
	return status;
}

struct paxos_state
state_machine_paxos_state(const struct state_machine *machine)
{
	return (struct paxos_state){
		.slot = machine->at.slot,
		.hash = machine->at.hash,
		.digest = digest_hash(&machine->at.digest),
		.time_ms = machine->at.time_ms,
	};
}

void
state_machine_release(struct state_machine *machine, uint64_t oldest_slot)
{
	image_release(machine->image, oldest_slot);
	key_table_release(&machine->keys, oldest_slot);
	signing_table_release(&machine->signing, oldest_slot);
}

/* --- reading the candidate */

void
state_machine_begin(struct state_machine *machine)
{
	struct candidate *next = &machine->next;

	require(!next->is_open);
	image_begin(machine->image);
	next->overlay = (struct overlay){ 0 };
	next->overlay_arena = arena_create_child(&next->arena);
	next->accounts = NULL;
	next->aging_delta = 0;
	next->digest = machine->at.digest;
	next->serial = machine->at.serial;
	next->version = machine->version;
	next->time_ms = machine->at.time_ms;
	next->is_open = true;
}

static enum status
get_private(struct state_machine *machine, struct blob owner, struct arena *arena, struct node *out)
{
	struct candidate *next = &machine->next;

	if (overlay_get(&next->overlay, owner, out))
		return OK;
	enum status status = store_get(machine->store, owner, arena, out);
	/* Cache the records, because the same name is often read again: every signed request reads
	 * the record of its key. */
	if (status == OK && out->rrsets.len > 0)
		overlay_cache(&next->overlay, next->overlay_arena, owner, out);
	return status;
}

enum status
state_machine_get(
    struct state_machine *machine, struct blob owner, struct arena *arena, struct node *out)
{
	require(machine->next.is_open);
	if (owner_scope(owner) != SCOPE_PUBLIC)
		return get_private(machine, owner, arena, out);
	image_get(image_candidate(machine->image), owner, arena, out);
	return OK;
}

enum status
state_machine_walk_private(struct state_machine *machine, struct blob subtree,
    enum status (*each)(void *arg, struct blob owner), void *arg)
{
	enum status status = store_walk_owners(machine->store, subtree, each, arg);

	return status == OK ? overlay_walk(&machine->next.overlay, subtree, each, arg) : status;
}

/* --- changing the candidate */

/* Apply a change to a node.
 * @return OK; ERR_DIVERGED if the change does not fit the node's records, for example because it
 * removes one that does not exist. */
static enum status
patch_node(struct node *node, struct arena *arena, const struct name_change *change)
{
	if (rrsets_patch(arena, &node->rrsets, node->rrsets, change->removed, change->added) != OK)
		return ERR_DIVERGED;
	return OK;
}

/* One pending change to the storage that a carrier uses for private names, which counts toward its
 * quota. */
struct candidate_account {
	struct candidate_account *next;
	struct blob ocn;
	int64_t bytes;
	int aging; /* 1 if a name starts aging (model/aging.h), -1 if it stops, else 0 */
};

/* Note that a private name's records count toward their carrier's quota, or no longer do. The
 * carrier's total is updated at commit.
 * @param sign 1 for records that appear, or -1 for records that disappear. */
static void
note_account(struct candidate *next, struct blob owner, const struct node *node, int sign)
{
	struct blob ocn;

	if (!account_find(&ocn, node->rrsets))
		return;
	struct candidate_account *account = arena_alloc(&next->arena, sizeof *account);
	*account = (struct candidate_account){ .next = next->accounts,
		.ocn = { arena_copy(&next->arena, ocn.data, ocn.len), ocn.len },
		.bytes = sign * private_cost(owner, node),
		.aging = owner_is_at_or_below(owner, aging_subtree) ? sign : 0 };
	next->accounts = account;
}

/* Add the candidate's pending changes to the carriers' storage totals in the image. If the image is
 * full, a carrier that has no total there yet is not counted. */
static void
count_accounts(struct state_machine *machine)
{
	for (const struct candidate_account *account = machine->next.accounts; account != NULL;
	    account = account->next)
		(void)image_count_private(
		    machine->image, account->ocn, account->bytes, account->aging);
	machine->next.accounts = NULL;
}

static enum status
change_private(struct state_machine *machine, const struct name_change *change)
{
	struct candidate *next = &machine->next;
	struct node node;

	enum status status = get_private(machine, change->owner, &next->arena, &node);
	if (status != OK)
		return status;
	const bool was_there = node.rrsets.len > 0;
	note_account(next, change->owner, &node, -1);
	status = patch_node(&node, &next->arena, change);
	if (status != OK)
		return status;
	note_account(next, change->owner, &node, 1);
	if (owner_is_at_or_below(change->owner, aging_subtree))
		next->aging_delta += (node.rrsets.len > 0) - was_there;
	if (blob_equal(change->owner, version_owner))
		next->version = version_read(node.rrsets);
	overlay_put(&next->overlay, next->overlay_arena, change->owner, &node);
	return status;
}

enum status
state_machine_change(struct state_machine *machine, const struct transaction *transaction)
{
	require(machine->next.is_open);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		enum status status;
		if (owner_scope(change->owner) == SCOPE_PUBLIC)
			status = image_apply(machine->image, change);
		else
			status = change_private(machine, change);
		if (status != OK)
			return status;
		digest_change(&machine->next.digest, &hash_ops_sodium, change);
	}
	return OK;
}

void
state_machine_commit(struct state_machine *machine, uint64_t slot, const struct hash *hash,
    struct blob value, const struct transaction *transactions, size_t n_transactions)
{
	struct candidate *next = &machine->next;

	require(next->is_open && slot == machine->at.slot + 1);
	machine->at = (struct store_position){
		.slot = slot,
		.time_ms = next->time_ms,
		.serial = next->serial,
		.hash = *hash,
		.digest = next->digest,
	};
	machine->version = next->version;
	next->is_open = false;
	if (value.len >= BULK_SLOT_LEN)
		memory_expect_bulk();
	image_commit(machine->image, slot, next->serial);
	count_accounts(machine);
	machine->n_changed = 0;
	for (size_t i = 0; i < n_transactions; i++) {
		machine->n_changed += transactions[i].n_changes;
		if (machine->key_use != NULL && transactions[i].actor.key.len > 0)
			key_use_note(machine->key_use, &transactions[i].actor.key, next->time_ms);
	}
	/* Do this before store_submit, because every version of the secrets that the store has must
	 * be in the table too. */
	if (machine->has_tables)
		secrets_table_follow(
		    &machine->secrets, transactions, n_transactions, &next->overlay);
	store_submit(machine->store, &machine->at, value, transactions, n_transactions);
	if (!machine->has_tables)
		return;
	key_table_follow(&machine->keys, transactions, n_transactions, &next->overlay, slot);
	machine->n_aging += (uint64_t)next->aging_delta;
	signing_table_follow(&machine->signing, transactions, n_transactions, &next->overlay, slot);
	if (members_follow(&machine->members, transactions, n_transactions, &next->overlay))
		machine->members_slot = slot;
}

enum status
state_machine_count_stored(struct state_machine *machine, const struct name_change *change)
{
	struct candidate *next = &machine->next;
	const struct name_change inverse = { .removed = change->added, .added = change->removed };
	struct node node;

	enum status status = get_private(machine, change->owner, &next->arena, &node);
	if (status != OK)
		return status;
	note_account(next, change->owner, &node, 1);
	status = patch_node(&node, &next->arena, &inverse);
	if (status != OK)
		return status;
	note_account(next, change->owner, &node, -1);
	overlay_put(&next->overlay, next->overlay_arena, change->owner, &node);
	return OK;
}

void
state_machine_commit_image(struct state_machine *machine)
{
	require(machine->next.is_open);
	machine->next.is_open = false;
	image_commit(machine->image, machine->at.slot, machine->at.serial);
	image_release(machine->image, machine->at.slot);
	count_accounts(machine);
	arena_reset(&machine->next.arena);
}

void
state_machine_abort(struct state_machine *machine)
{
	require(machine->next.is_open);
	image_abort(machine->image);
	machine->next.is_open = false;
	arena_reset(&machine->next.arena);
}

/* --- changesets from peers and from the journal */

static enum status
check_follows(const struct state_machine *machine, uint64_t slot,
    const struct changeset_header *header, struct reason *reason)
{
	const struct store_position *at = &machine->at;

	if (header->slot == slot && slot == at->slot + 1 &&
	    memcmp(&header->previous, &at->hash, sizeof at->hash) == 0 &&
	    digest_equal(&header->before, &at->digest))
		return OK;
	reason_set(reason,
	    "the changeset of slot %llu does not follow from the state at slot %llu: journal and "
	    "store do not belong together",
	    (unsigned long long)slot, (unsigned long long)at->slot);
	return ERR_DIVERGED;
}

enum status
state_machine_apply(struct state_machine *machine, uint64_t slot, const struct hash *hash,
    struct blob value, struct reason *reason)
{
	struct candidate *next = &machine->next;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions;

	enum status status =
	    changeset_decode(&next->arena, &header, &transactions, &n_transactions, value);
	if (status == ERR_NEWER)
		status = version_check(header.version, "the journal", reason);
	else if (status != OK)
		reason_set(reason, "the changeset of slot %llu is %s", (unsigned long long)slot,
		    status_text(status));
	else
		status = check_follows(machine, slot, &header, reason);
	if (status != OK) {
		arena_reset(&next->arena);
		return status;
	}
	state_machine_begin(machine);
	next->time_ms = header.time_ms;
	next->serial = header.serial;
	for (size_t i = 0; i < n_transactions && status == OK; i++)
		status = state_machine_change(machine, &transactions[i]);
	if (status != OK) {
		reason_set(reason, "the changeset of slot %llu cannot be applied: %s",
		    (unsigned long long)slot, status_text(status));
		if (status == ERR_FULL)
			state_machine_explain_full(machine, reason);
		state_machine_abort(machine);
		return status;
	}
	state_machine_commit(machine, slot, hash, value, transactions, n_transactions);
	if (machine->has_tables) {
		reply_cache_advance(&machine->reply_cache, header.time_ms);
		for (size_t i = 0; i < n_transactions; i++)
			reply_cache_add(&machine->reply_cache, &transactions[i].cached_reply,
			    &transactions[i].actor, slot);
	}
	arena_reset(&next->arena);
	return OK;
}

/* --- the applied state, as a view for verify_transactions */

static enum status
applied_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct state_machine *machine = arg;

	if (owner_scope(owner) != SCOPE_PUBLIC)
		return store_get(machine->store, owner, arena, out);
	image_get(image_current(machine->image), owner, arena, out);
	return OK;
}

/* Return the cluster version after a transaction, which is `before` unless it changes the
 * version. */
static uint8_t
version_after(const struct transaction *transaction, uint8_t before)
{
	for (size_t i = 0; i < transaction->n_changes; i++) {
		if (blob_equal(transaction->changes[i].owner, version_owner))
			return version_read(transaction->changes[i].added);
	}
	return before;
}

/* Check the cluster version in the header, and then the transactions.
 * @return NULL if the changeset is valid, or else a text that says what is wrong. */
static const char *
verify_changeset(struct arena *arena, const struct verify_env *env,
    const struct changeset_header *header, const struct transaction *transactions,
    size_t n_transactions)
{
	uint8_t version = env->view->version;

	for (size_t i = 0; i < n_transactions; i++)
		version = version_after(&transactions[i], version);
	if (header->version != version)
		return "its header has a false cluster version";
	if (version != env->view->version && n_transactions > 1)
		return "a new cluster version needs a slot of its own";
	return verify_transactions(arena, env, transactions, n_transactions);
}

enum status
state_machine_check_value(struct state_machine *machine, uint64_t slot, struct blob value,
    struct changeset_header *out, const char **error)
{
	const struct view view = {
		.arg = machine, .get = applied_get, .version = machine->version
	};
	const struct verify_env env = { &view, &machine->members, slot };
	const struct transaction *transactions;
	size_t n_transactions;
	struct arena arena;

	*error = NULL;
	arena_init(&arena);
	enum status status = changeset_decode(&arena, out, &transactions, &n_transactions, value);
	if (status == OK && out->slot != slot)
		status = ERR_BAD_VALUE;
	if (status == OK && slot == machine->at.slot + 1 &&
	    digest_equal(&out->before, &machine->at.digest))
		*error = verify_changeset(&arena, &env, out, transactions, n_transactions);
	arena_fini(&arena);
	return *error != NULL ? ERR_DIVERGED : status;
}

void
state_machine_explain_full(const struct state_machine *machine, struct reason *reason)
{
	const struct image_usage usage = image_usage(machine->image);

	reason_set(reason, "the zone is full: %zu of %zu MiB are in use; %s", usage.used >> 20,
	    usage.max >> 20,
	    usage.max < IMAGE_MAX ?
		"increase the setting 'zone-max-size' and restart e164d" :
		"one cluster cannot hold more: delegate some of the numbers to another");
}
