/*
 * Adds up the changes of the names that a thief has touched, for an undo by key (identifiers call
 * it "restore"). A name's *difference* says how its present records differ from those before the
 * theft. The name is *finished* once the undo has nothing left to change there. A name that the
 * client's filters exclude is *left out*. A *secret* is a PIN, port code or port order. damage.h
 * has the details.
 */
#include "api/history/damage.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/key.h"
#include "model/numbering.h"
#include "model/setting.h"
#include "model/signing.h"
#include "replica/engine.h"
#include "replica/service/service.h"
#include "replica/trim.h"
#include "rules/history/restore_rule.h"
#include "storage/time_search.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

/* --- the names */

/* Whether to begin tracking a name that is not tracked yet: no (IF_TRACKED), yes because its
 * records change (FOR_VALUES), or yes because the thief gives it a secret (FOR_SECRET). */
enum need { IF_TRACKED, FOR_VALUES, FOR_SECRET };

static int
compare_owners(const void *a, const void *b)
{
	return owner_compare(*(const struct blob *)a, *(const struct blob *)b);
}

static bool
is_selected(const struct damage *damage, struct tn digits)
{
	const struct subject number = { .tn = digits };
	uint64_t unused[TN_DIGITS_MAX];

	return subject_index_around(&damage->except, number, unused) == 0 &&
	    (damage->only.n == 0 || subject_index_around(&damage->only, number, unused) > 0);
}

enum damage_kind
damage_kind_of(struct blob owner)
{
	const enum name_kind kind = name_classify(owner).kind;

	if (kind == NAME_ENTRY)
		return DAMAGE_ENTRY;
	return name_has_numbering(kind) ? DAMAGE_NUMBER : DAMAGE_SETTING;
}

/* Whether to track one more left-out name. Such names have limits of their own, because leaving
 * names out is how a client stays within DAMAGE_NAMES_MAX. A left-out name without a secret is
 * tracked only so that the plan can count it and warn of it. */
static bool
admit_left_out(struct damage *damage, struct blob owner, enum need need)
{
	size_t *n = &damage->n_left_out[damage_kind_of(owner)];

	if (*n < DAMAGE_LEFT_OUT_MAX) {
		++*n;
		return true;
	}
	if (need == FOR_SECRET && damage->n_more_secrets < DAMAGE_SECRETS_MAX) {
		damage->n_more_secrets++;
		return true;
	}
	damage->has_more_left_out = true;
	damage->has_missed_secrets |= need == FOR_SECRET;
	return false;
}

/* Begin to track a name. @return NULL for a left-out name beyond the limits. */
static struct damaged *
create(struct damage *damage, struct blob owner, enum need need)
{
	const bool is_left_out = !is_selected(damage, subject_of(owner).tn);

	if (is_left_out && !admit_left_out(damage, owner, need))
		return NULL;
	struct damaged *name = arena_alloc(&damage->call->arena, sizeof *name);
	name->owner = arena_copy_blob(&damage->call->arena, owner);
	name->is_left_out = is_left_out;
	name->next = damage->all;
	damage->all = name;
	damage->n_names++;
	ensure(tsearch(name, &damage->names, compare_owners) != NULL);
	return name;
}

/* Find the tracked name that an owner belongs to. For example, the owners of a number's whois data
 * and PIN belong to that number. Begin to track the name if `need` says so.
 * @return NULL: the name is not tracked, or the owner has only the registry's bookkeeping. */
static struct damaged *
find(struct damage *damage, struct blob owner, enum need need)
{
	struct owner space;
	struct blob name_owner = subject_name(&space, owner);
	enum event_kind kind;
	struct dname key;

	if (name_owner.len == 0 && !setting_kind(&kind, owner) && !key_name(&key, owner))
		return NULL;
	if (name_owner.len == 0)
		name_owner = owner;
	struct damaged *const *found = tfind(&name_owner, &damage->names, compare_owners);
	if (found != NULL)
		return *found;
	return need != IF_TRACKED ? create(damage, name_owner, need) : NULL;
}

static struct damaged *
find_number(struct damage *damage, const struct history_event *event, enum need need)
{
	if (tn_count(event->number) == 0)
		return NULL;
	const struct owner owner =
	    subject_owner((struct subject){ event->number, event->is_block }, "", "");
	return find(damage, owner_blob(&owner), need);
}

/* Whether the transaction that is being read damages a name. It does if it is the thief's, or if it
 * undoes the change that had finished the name. */
static bool
is_damaging(const struct damage *damage, const struct damaged *name, bool is_by_thief)
{
	return is_by_thief || (name->since.is_revived && name->since.first == damage->n_read);
}

/* --- records */

static struct damage_piece *
piece_create(struct name_change net, struct damage_piece *next)
{
	const size_t len = net.owner.len + net.removed.len + net.added.len;
	struct damage_piece *piece = xmalloc(sizeof *piece + len);
	struct writer w = writer_make(piece->bytes, len);

	*piece = (struct damage_piece){ next, (uint32_t)net.removed.len, (uint32_t)net.added.len,
		(uint8_t)net.owner.len };
	write_bytes(&w, net.owner.data, net.owner.len);
	write_bytes(&w, net.removed.data, net.removed.len);
	write_bytes(&w, net.added.data, net.added.len);
	return piece;
}

struct name_change
damage_piece_net(const struct damage_piece *piece)
{
	const uint8_t *removed = piece->bytes + piece->owner_len;

	return (struct name_change){ .owner = { piece->bytes, piece->owner_len },
		.removed = { removed, piece->removed_len },
		.added = { removed + piece->removed_len, piece->added_len } };
}

/* Return the records that the undo can put back. This omits the DNSSEC keys at the apex, because
 * they are derived from a private record, which the undo does not revert. */
static struct blob
restorable(struct arena *arena, struct blob owner, struct blob rrsets)
{
	struct rrset rrset;

	if (owner.len > 0)
		return rrsets;
	struct writer w = writer_make(arena_alloc(arena, rrsets.len), rrsets.len);
	for (const uint8_t *at = rrsets.data; rrset_next(&rrsets, &rrset); at = rrsets.data) {
		if (!signing_is_key_type(rrset.type))
			write_bytes(&w, at, (size_t)(rrsets.data - at));
	}
	return (struct blob){ w.start, writer_len(&w) };
}

/* Add a change to the difference. A record that is removed and added, in either order, cancels
 * out. */
static enum status
add_change(struct damaged *name, struct arena *arena, const struct name_change *change)
{
	const struct blob none = { .len = 0 };
	const struct name_change sum = damage_at(name, change->owner);
	struct name_change net = { .owner = change->owner };
	struct damage_piece **at = &name->pieces;
	struct blob removed;
	struct blob added;

	while (*at != NULL && !blob_equal(damage_piece_net(*at).owner, change->owner))
		at = &(*at)->next;
	struct damage_piece *old = *at;
	rrsets_diff(
	    arena, sum.removed, restorable(arena, net.owner, change->added), &net.removed, &added);
	rrsets_diff(
	    arena, sum.added, restorable(arena, net.owner, change->removed), &net.added, &removed);
	if (rrsets_patch(arena, &net.removed, net.removed, none, removed) != OK ||
	    rrsets_patch(arena, &net.added, net.added, none, added) != OK)
		return ERR_DIVERGED;
	*at = old != NULL ? old->next : NULL;
	if (net.removed.len + net.added.len > 0)
		*at = piece_create(net, *at);
	free(old);
	return OK;
}

struct name_change
damage_at(const struct damaged *name, struct blob owner)
{
	for (const struct damage_piece *piece = name->pieces; piece != NULL; piece = piece->next) {
		if (blob_equal(damage_piece_net(piece).owner, owner))
			return damage_piece_net(piece);
	}
	return (struct name_change){ .owner = owner };
}

bool
damage_is_newly_held(const struct damaged *name)
{
	const struct name_change net = damage_at(name, name->owner);
	struct blob ocn;

	return attribute_in(net.added, ATTRIBUTE_OCN, &ocn) &&
	    !attribute_in(net.removed, ATTRIBUTE_OCN, &ocn);
}

static void
drop_pieces(struct damaged *name)
{
	for (struct damage_piece *next; name->pieces != NULL; name->pieces = next) {
		next = name->pieces->next;
		free(name->pieces);
	}
}

/* --- what the undo leaves behind: honest locks and freezes, and the aging of an allocation */

static unsigned
locks_in(struct blob rrsets)
{
	struct blob value;

	return (attribute_in(rrsets, ATTRIBUTE_LOCK, &value) ? RESTORE_LOCK : 0) |
	    (attribute_in(rrsets, ATTRIBUTE_FROZEN, &value) ? RESTORE_FREEZE : 0);
}

static void
follow_locks(struct damaged *name, const struct name_change *change, uint64_t time_ms)
{
	const unsigned added = locks_in(change->added);
	/* A lock that only gets a new TTL is both removed and added, and so does not count. */
	const unsigned changed = added ^ locks_in(change->removed);

	name->since.locks = (uint8_t)((name->since.locks & ~changed) | (added & changed));
	if ((added & changed) != 0)
		name->since.locked_ms = time_ms;
}

/* Whether a change only adds locks or freezes that somebody other than the thief has set. */
static bool
only_locks(const struct damaged *name, struct arena *arena, struct name_change change)
{
	struct blob rest = change.added;

	if ((name->since.locks & RESTORE_LOCK) != 0)
		rest = attribute_omit(arena, rest, ATTRIBUTE_LOCK);
	if ((name->since.locks & RESTORE_FREEZE) != 0)
		rest = attribute_omit(arena, rest, ATTRIBUTE_FROZEN);
	return change.removed.len + rest.len == 0;
}

/* Mark a name as finished in any of three cases: it no longer differs, it differs only by locks or
 * freezes that others have set, or it was allocated after the theft and is now aging.
 * @param is_by_carrier whether a carrier made the change. */
static void
finish_if_repaired(struct damaged *name, struct arena *arena, bool is_by_thief, bool is_by_carrier)
{
	const struct blob added = damage_at(name, name->owner).added;
	struct blob date;

	if (name->pieces != NULL &&
	    !(name->pieces->next == NULL &&
		only_locks(name, arena, damage_piece_net(name->pieces))) &&
	    !(name->since.is_allocated && attribute_in(added, ATTRIBUTE_AGING_UNTIL, &date)))
		return;
	/* other_ms makes the plan warn that somebody else's change is lost. Clear other_ms if
	 * an honest change, such as an earlier undo, has finished the name, because the loss was
	 * then deliberate. Keep other_ms if a carrier has finished the name by porting it back. */
	if (!is_by_thief && !(is_by_carrier && name->since.is_ported))
		name->other_ms = 0;
	else if (is_by_thief && (name->since.locks & ~locks_in(added)) != 0)
		name->other_ms = name->since.locked_ms; /* the thief has removed an honest lock */
	drop_pieces(name);
	memset(&name->since, 0, sizeof name->since);
}

/* --- what a thief keeps when the key is revoked: PINs, port codes, orders and contacts */

static bool
adds_secret(const struct name_change *change)
{
	struct rrset rrset;

	return owner_is_at_or_below(change->owner, pin_subtree) &&
	    (rrset_find(change->added, TYPE_PIN_RECORD, &rrset) ||
		rrset_find(change->added, TYPE_CODE_RECORD, &rrset));
}

static void
follow_secret(struct damaged *name, const struct name_change *change, uint8_t secret,
    bool is_by_thief, uint64_t slot)
{
	const uint16_t type = secret == RESTORE_PIN ? TYPE_PIN_RECORD : TYPE_CODE_RECORD;
	struct rrset rrset;

	if (rrset_find(change->removed, type, &rrset)) {
		name->has_lost_pin |= is_by_thief && (name->secrets & secret) == 0;
		name->secrets &= (uint8_t)~secret;
		name->since.secrets &= (uint8_t)~secret;
	}
	if (rrset_find(change->added, type, &rrset)) {
		name->has_lost_pin &= is_by_thief;
		name->secrets |= is_by_thief ? secret : 0;
		if (!is_by_thief && name->pieces != NULL) {
			name->since.secrets |= secret;
			name->slot = slot;
		}
	}
}

/* A contact that was added to a number after the theft. */
struct new_contact {
	const struct damaged *number;
	struct blob address;
	enum contact_source source;
};

static int
compare_contacts(const void *a, const void *b)
{
	const struct new_contact *x = a;
	const struct new_contact *y = b;

	if (x->number != y->number)
		return owner_compare(x->number->owner, y->number->owner);
	if (x->address.len != y->address.len)
		return x->address.len < y->address.len ? -1 : 1;
	return memcmp(x->address.data, y->address.data, x->address.len);
}

enum contact_source
damage_contact_source(const struct damage *damage, const struct damaged *name, struct blob address)
{
	const struct new_contact key = { name, address, CONTACT_FROM_BEFORE };
	struct new_contact *const *found = tfind(&key, &damage->contacts, compare_contacts);

	return found != NULL ? (*found)->source : CONTACT_FROM_BEFORE;
}

/* Note the contacts that a change of whois data adds for the first time. Call this before
 * add_change adds that change to the difference. */
static void
follow_contacts(struct damage *damage, struct damaged *name, const struct name_change *change,
    enum contact_source source)
{
	struct arena *arena = &damage->call->arena;
	struct rrset rrset = { .count = 0 };
	struct blob address;
	struct blob rdata;

	(void)rrset_find(change->added, TYPE_TXT, &rrset);
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (!attribute_is(rdata, ATTRIBUTE_CONTACT, &address) ||
		    rrsets_have(change->removed, TYPE_TXT, rdata) ||
		    rrsets_have(damage_at(name, change->owner).removed, TYPE_TXT, rdata) ||
		    damage_contact_source(damage, name, address) != CONTACT_FROM_BEFORE)
			continue;
		const struct new_contact contact = { name, arena_copy_blob(arena, address),
			source };
		ensure(tsearch(arena_copy(arena, &contact, sizeof contact), &damage->contacts,
			   compare_contacts) != NULL);
		name->has_contacts = true;
	}
}

/* Whether a request used a PIN, port code or order that came from the stolen keys. */
static bool
uses_secret(struct damage *damage, const struct transaction *transaction)
{
	struct event_reader reader;
	struct history_event event;
	struct port_order order;
	unsigned used = 0;

	events_begin(&reader, transaction->events);
	while (used == 0 && events_next(&reader, &event)) {
		const struct damaged *name = find_number(damage, &event, IF_TRACKED);
		if (name == NULL)
			continue;
		if (transaction->actor.role == ROLE_NONE)
			used = RESTORE_PIN;
		if ((event.kind == EVENT_PORTED || event.kind == EVENT_PORT_CONFIRMED) &&
		    order_decode(&order, event.order))
			used = (order.proof == ORDER_BY_PIN ? RESTORE_PIN : 0) |
			    (order.proof == ORDER_BY_CODE ? RESTORE_CODE : 0) |
			    (action_equal(&order.id, &name->order) ? RESTORE_ORDER : 0);
		used &= name->secrets;
	}
	return used != 0;
}

/* Follow a step of a port order. The thief may place or approve an order, or hold up an honest
 * order. */
static void
follow_order(struct damage *damage, const struct history_event *event,
    const struct port_order *order, bool is_by_thief)
{
	const enum event_kind kind = event->kind;
	const bool opens =
	    is_by_thief && (kind == EVENT_PORT_PENDING || kind == EVENT_PORT_CONFIRMED);
	const bool obstructs = is_by_thief &&
	    (kind == EVENT_PORT_REJECTED || kind == EVENT_PORT_CANCELED ||
		kind == EVENT_PORT_POSTPONED);
	struct damaged *name = find_number(damage, event, opens ? FOR_SECRET : IF_TRACKED);
	char number[TN_TEXT_MAX];
	char id[ACTION_TEXT];

	if (name != NULL && opens) {
		name->secrets |= RESTORE_ORDER;
		name->order = order->id;
	} else if (name != NULL && action_equal(&order->id, &name->order)) {
		if (order->state >= ORDER_OPEN_STATES)
			name->secrets &= (uint8_t)~RESTORE_ORDER;
	} else if (obstructs && is_selected(damage, event->number)) {
		json_object_set_new(damage->orders, action_format(id, &order->id),
		    json_pack("[si]", tn_format(number, event->number), (int)kind));
	}
}

static void
follow_events(struct damage *damage, const struct history_entry *entry, bool is_by_thief)
{
	struct event_reader reader;
	struct history_event event;
	struct port_order order;

	events_begin(&reader, entry->events);
	while (events_next(&reader, &event)) {
		if (order_decode(&order, event.order))
			follow_order(damage, &event, &order, is_by_thief);
		struct damaged *name = find_number(damage, &event, IF_TRACKED);
		if (name == NULL)
			continue;
		if (is_by_thief && event.kind == EVENT_PORTED)
			name->port_slot = entry->slot;
		name->is_reassigned |= event.kind == EVENT_REINSTATED ||
		    (name->since.is_released && history_event_is_acquisition(event.kind));
		/* Skip a finished name. Also skip a release without `from`, which is only the end
		 * of aging. Neither that nor a reinstatement counts as a move (moved_ms). */
		if (name->pieces == NULL || (event.kind == EVENT_RELEASED && event.from[0] == '\0'))
			continue;
		if (event.kind == EVENT_ALLOCATED && name->since.first == damage->n_read &&
		    !name->since.is_taken)
			name->since.is_allocated = damage_at(name, name->owner).removed.len == 0;
		name->since.is_ported |=
		    event.kind == EVENT_PORTED || event.kind == EVENT_TRANSFERRED;
		name->since.is_released |= event.kind == EVENT_RELEASED;
		if (!is_damaging(damage, name, is_by_thief) && history_event_is_move(event.kind) &&
		    event.kind != EVENT_REINSTATED) {
			name->moved_ms = entry->time_ms;
			name->move = event.kind;
		}
	}
}

/* --- the history */

static bool
is_by_keys(struct damage *damage, const struct history_entry *entry)
{
	return entry->time_ms >= damage->since_ms && stolen_keys_follow(&damage->keys, entry);
}

/* If a change adds an extension to a number that the thief has assigned or ported, find that
 * number: for example, +49305550123 for +4930555012399. When the undo reverts that number, the
 * extension must be removed too, and the plan must show that loss. */
static struct damaged *
find_extended(struct damage *damage, const struct name_change *change)
{
	const struct subject extension = subject_at(change->owner);

	if (owner_scope(change->owner) != SCOPE_PUBLIC || change->removed.len > 0 ||
	    numbering_in(change->added, extension.is_block).kind != NUMBERING_EXTENSION)
		return NULL;
	for (unsigned n = 1; n < tn_count(extension.tn) + extension.is_block; n++) {
		const struct owner owner =
		    subject_owner((struct subject){ .tn = tn_prefix(extension.tn, n) }, "", "");
		struct damaged *number = find(damage, owner_blob(&owner), IF_TRACKED);
		if (number == NULL || number->since.number != NULL)
			continue;
		if (number->since.is_ported || damage_is_newly_held(number))
			return number;
	}
	return NULL;
}

/* Whether a number or block is *lost*: it is damaged, and has been released, ported or otherwise
 * moved away from its earlier holder. */
static bool
is_lost(struct damage *damage, struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	const struct damaged *name = find(damage, owner_blob(&owner), IF_TRACKED);

	return name != NULL && name->pieces != NULL &&
	    (name->since.is_released || name->since.is_ported || name->moved_ms != 0);
}

/*
 * Whether a change claims a name inside a lost number or block (see is_lost). For example, the
 * thief releases +12015557*, and another carrier then takes +12015557000. Unless the undo reverts
 * that number too, the block's holder gets the block back without it. A change that only makes the
 * name age counts too, because whoever has released a name can reinstate it.
 */
static bool
takes_from_lost(struct damage *damage, const struct name_change *change)
{
	const struct subject taken = subject_at(change->owner);

	if (owner_scope(change->owner) != SCOPE_PUBLIC ||
	    damage_kind_of(change->owner) != DAMAGE_NUMBER || numbering_has_fact(change->removed) ||
	    !numbering_has_fact(change->added))
		return false;
	for (unsigned n = 1; n <= tn_count(taken.tn); n++) {
		const struct tn prefix = tn_prefix(taken.tn, n);
		if (is_lost(damage, (struct subject){ prefix, true }) ||
		    is_lost(damage, (struct subject){ prefix, false }))
			return true;
	}
	return false;
}

static uint64_t
hash_change(struct blob removed, struct blob added)
{
	return mix_bytes(mix_bytes(1, removed), added);
}

/* Find the name to whose difference a change must be added, and begin to track that name if
 * necessary. A change of a PIN or port code is only noted in the name's flags, because the undo
 * never puts an old secret back.
 * @return NULL if the change belongs to no difference. */
static struct damaged *
track_change(
    struct damage *damage, const struct name_change *change, bool is_by_thief, bool is_undo)
{
	struct damaged *number = is_by_thief ? NULL : find_extended(damage, change);
	const bool is_taken = takes_from_lost(damage, change);
	const bool is_affected = is_by_thief || number != NULL || is_taken;
	enum need need = is_affected ? FOR_VALUES : IF_TRACKED;

	if (is_by_thief && adds_secret(change))
		need = FOR_SECRET;
	struct damaged *name = find(damage, change->owner, need);
	if (name == NULL)
		return NULL;
	if (owner_is_at_or_below(change->owner, pin_subtree)) {
		follow_secret(name, change, RESTORE_PIN, is_by_thief, damage->slot);
		follow_secret(name, change, RESTORE_CODE, is_by_thief, damage->slot);
		return NULL;
	}
	const bool revives =
	    is_undo && name->last_change == hash_change(change->added, change->removed);
	if (name->since.first == 0 && (is_affected || revives)) {
		name->moved_ms = 0;
		name->since.first = damage->n_read;
		name->since.is_revived = revives;
		name->since.number = number;
		name->since.is_taken = is_taken;
	}
	if (number != NULL && !number->since.is_ported)
		number->since.is_extended = true;
	if (is_by_thief)
		name->since.number = NULL;
	return name->since.first != 0 ? name : NULL;
}

static enum status
add_transaction(
    struct damage *damage, const struct transaction *transaction, const struct history_entry *entry)
{
	const struct action own = http_action(damage->call);
	const bool is_own = action_equal(&entry->action, &own);
	const bool is_signed = !is_own && is_by_keys(damage, entry);
	const bool is_by_thief = is_signed || (!is_own && uses_secret(damage, transaction));
	const bool is_undo = events_have_undo(transaction->events);
	char key[NAME_TEXT_MAX];
	struct damaged **names =
	    arena_alloc(&damage->arena, transaction->n_changes * sizeof *names);
	enum status status = OK;

	damage->n_read++;
	if (is_signed)
		json_object_set_new(damage->actors, key_format(key, &entry->key), json_true());
	/* Find all names before adding any change, because halfway through a transaction a name may
	 * look as if it no longer differed. */
	for (size_t i = 0; i < transaction->n_changes; i++)
		names[i] = track_change(damage, &transaction->changes[i], is_by_thief, is_undo);
	for (size_t i = 0; i < transaction->n_changes && status == OK; i++) {
		const struct name_change *change = &transaction->changes[i];
		struct damaged *name = names[i];
		if (name == NULL)
			continue;
		if (owner_scope(change->owner) == SCOPE_WHOIS)
			follow_contacts(damage, name, change,
			    is_by_thief ? CONTACT_FROM_THIEF : CONTACT_FROM_OTHERS);
		if (!is_damaging(damage, name, is_by_thief) &&
		    blob_equal(change->owner, name->owner))
			follow_locks(name, change, entry->time_ms);
		if (!is_own)
			name->slot = entry->slot;
		status = add_change(name, &damage->arena, change);
	}
	/* A transaction can change several owners of one name. Iterate backward, so that
	 * last_change ends up with the hash of the first of these changes, which is the one that
	 * track_change sees first. */
	for (size_t i = transaction->n_changes; i-- > 0;) {
		const struct name_change *change = &transaction->changes[i];
		if (names[i] == NULL)
			continue;
		names[i]->last_change = hash_change(change->removed, change->added);
		finish_if_repaired(names[i], &damage->arena, is_by_thief, entry->ocn[0] != '\0');
		if (!is_damaging(damage, names[i], is_by_thief) && names[i]->pieces != NULL &&
		    !only_locks(names[i], &damage->arena, *change))
			names[i]->other_ms = entry->time_ms;
	}
	if (!is_own)
		follow_events(damage, entry, is_by_thief);
	if (damage->n_names - damage->n_more_secrets + json_object_size(damage->orders) >
	    DAMAGE_NAMES_MAX)
		return ERR_TOO_LONG;
	return status;
}

static enum status
read_until(struct damage *damage, uint64_t last)
{
	struct store *store = engine_store(damage->call->service->engine);
	const struct transaction *all;
	struct changeset_header header;
	struct history_entry entry;
	enum status status = OK;
	struct blob value;
	size_t n = 0;

	while (status == OK && damage->slot < last) {
		/* Keep the changesets since the theft from being deleted, because a second run
		 * needs them too if this undo is interrupted. */
		trim_hold(damage->call->service->engine, damage->first - 1);
		damage->slot = store_slot_after(store, damage->slot);
		arena_reset(&damage->arena);
		status = store_changeset(store, damage->slot, &damage->arena, &value);
		if (status == OK)
			status = changeset_decode(&damage->arena, &header, &all, &n, value);
		for (size_t i = 0; i < n && status == OK; i++) {
			if (all[i].n_changes == 0)
				continue;
			history_entry_make(&entry, damage->slot, header.time_ms, &all[i], i);
			status = add_transaction(damage, &all[i], &entry);
		}
		if (http_is_canceled(damage->call))
			status = ERR_CLOSED;
	}
	return status;
}

static bool
find_revocation(void *arg, const struct history_entry *entry)
{
	struct damage *damage = arg;

	if (entry->slot > damage->last)
		return false;
	if (entry->time_ms >= damage->since_ms)
		stolen_keys_find_revocation(&damage->keys, entry);
	return !http_is_canceled(damage->call);
}

static bool
find_first(void *arg, const struct history_entry *entry)
{
	struct damage *damage = arg;

	if (entry->slot > damage->last)
		return false;
	if (is_by_keys(damage, entry) && damage->first == 0)
		damage->first = entry->slot;
	return !http_is_canceled(damage->call);
}

enum status
damage_find(struct damage *damage)
{
	static history_visit_fn *const passes[] = { find_revocation, find_first };
	struct service *service = damage->call->service;
	struct store *store = engine_store(service->engine);
	struct time_search search = {
		.since_ms = damage->since_ms, .low = 1, .high = damage->last
	};
	struct time_run run;

	enum status status = time_search_next(&run, &search, store);
	/* If the first event that was found is dated in the future, the clock was wrong then. Find
	 * the starting point by the times of the slots instead. */
	if (run.first_ms > clock_wall_ms() && !store_slot_at(store, damage->since_ms, &run.first))
		run.first = 0;
	for (size_t pass = 0; pass < 2 && status == OK && run.first != 0; pass++) {
		status = service_events_after(service, run.first - 1, passes[pass], damage);
		stolen_keys_begin_pass(&damage->keys);
	}
	damage->slot = damage->first != 0 ? damage->first - 1 : damage->last;
	return status == OK ? read_until(damage, damage->last) : status;
}

enum status
damage_update(struct damage *damage)
{
	return read_until(damage, service_history_last(damage->call->service));
}

static int
compare_names(const void *a, const void *b)
{
	const struct blob x = (*(struct damaged *const *)a)->owner;
	const struct blob y = (*(struct damaged *const *)b)->owner;
	const int order = subject_compare(subject_of(x), subject_of(y));

	return order != 0 ? order : owner_compare(x, y);
}

struct damaged **
damage_list(struct damage *damage, size_t *n)
{
	struct damaged **all = arena_alloc(&damage->call->arena, damage->n_names * sizeof *all);

	*n = 0;
	for (struct damaged *name = damage->all; name != NULL; name = name->next)
		all[(*n)++] = name;
	qsort(all, *n, sizeof *all, compare_names);
	return all;
}

void
damage_init(struct damage *out, struct http_call *call)
{
	*out = (struct damage){ .call = call, .actors = json_object(), .orders = json_object() };
	stolen_keys_init(&out->keys);
	arena_init(&out->arena);
}

void
damage_fini(struct damage *damage)
{
	for (struct damaged *name = damage->all; name != NULL; name = name->next) {
		drop_pieces(name);
		(void)tdelete(name, &damage->names, compare_owners);
	}
	/* Delete the root until the tree is empty. A tsearch(3) node begins with a pointer to its
	 * key. */
	while (damage->contacts != NULL)
		(void)tdelete(*(void **)damage->contacts, &damage->contacts, compare_contacts);
	stolen_keys_fini(&damage->keys);
	subject_index_clear(&damage->only);
	subject_index_clear(&damage->except);
	json_decref(damage->actors);
	json_decref(damage->orders);
	arena_fini(&damage->arena);
}
