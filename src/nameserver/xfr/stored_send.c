/*
 * Chooses the names of a transfer of stored records, and writes them in pieces. In an incremental
 * transfer, the changesets in the cluster's log only say which names to send. The records come from
 * the current version of the zone, so no diff is computed.
 */
#include "nameserver/xfr/stored_send.h"

#include "model/numbering.h"
#include "nameserver/xfr/stored.h"

#include <search.h>
#include <string.h>

static const struct blob nothing = { .data = NULL }; /* also the apex, in owner form */

static int
compare_owners(const void *a, const void *b)
{
	return blob_compare(*(const struct blob *)a, *(const struct blob *)b);
}

static void
forget_sent(struct stored_sender *sender)
{
	while (sender->sent != NULL) /* a tree node begins with the key pointer */
		(void)tdelete(*(void **)sender->sent, &sender->sent, compare_owners);
	sender->n_sent = 0;
	arena_reset(&sender->sent_owners);
}

void
stored_sender_init(struct stored_sender *sender, const struct image_version *version,
    const struct xfr_source *source, const struct zone_soa *soa)
{
	*sender = (struct stored_sender){
		.version = version, .source = source, .soa = soa, .phase = STORED_RESET
	};
	arena_init(&sender->changeset);
	arena_init(&sender->records);
	arena_init(&sender->sent_owners);
	image_walk_begin(&sender->walk, version, WALK_STORED, nothing, nothing);
}

void
stored_sender_fini(struct stored_sender *sender)
{
	arena_fini(&sender->changeset);
	arena_fini(&sender->records);
	forget_sent(sender);
	arena_fini(&sender->sent_owners);
}

void
stored_sender_since(struct stored_sender *sender, uint64_t slot)
{
	require(slot < image_slot(sender->version));
	sender->phase = STORED_CHANGES;
	sender->slot = slot;
}

void
stored_sender_skip_repeats(struct stored_sender *sender)
{
	sender->skips_repeats = true;
}

bool
stored_sender_has_reset(const struct stored_sender *sender)
{
	return sender->has_reset;
}

/* --- one name */

/* Return the part of a numbering record (model/numbering.h) that answers and look-ups depend on.
 * The rest is not public, such as the imported list that the name came from, and which of its
 * values that list supplied. */
static struct numbering
public_numbering(struct blob owner, struct blob rdata)
{
	const struct numbering own =
	    numbering_read(rdata, name_is_prefix(name_classify(owner).kind));

	return (struct numbering){ .kind = own.kind,
		.digits = own.digits,
		.skips_table = own.skips_table,
		/* Report every assignment as made by a port. Most assignments then have only
		 * default values, for which no numbering record needs to be sent. */
		.is_by_port = own.kind == NUMBERING_ASSIGNMENT,
		.origin = own.origin };
}

/* Replace the numbering record of a name by its public part.
 * @return the new records, in the arena, or `rrsets` itself if the name has no numbering record. */
static struct blob
public_records(struct arena *arena, struct blob owner, struct blob rrsets)
{
	uint8_t rdata[NUMBERING_RDATA_MAX];
	struct blob old;

	if (rrset_only(rrsets, TYPE_NUMBERING, &old) != OK)
		return rrsets;
	const struct numbering numbering = public_numbering(owner, old);
	const size_t len = numbering_write(rdata, &numbering);
	const uint8_t *head = old.data - RDATA_HEAD_LEN - RRSET_HEAD_LEN;
	const uint8_t *rest = old.data + old.len;
	const size_t cap = rrsets.len + sizeof rdata;
	struct writer w = writer_make(arena_alloc(arena, cap), cap);

	write_bytes(&w, rrsets.data, (size_t)(head - rrsets.data));
	if (len > 0) {
		write_bytes(&w, head, RRSET_HEAD_LEN);
		write_u16(&w, (uint16_t)len);
		write_bytes(&w, rdata, len);
	}
	write_bytes(&w, rest, (size_t)(rrsets.data + rrsets.len - rest));
	return (struct blob){ w.start, writer_len(&w) };
}

/* Load the records of the next name to send. `owner` must live until the name is sent. */
static void
begin_name(struct stored_sender *sender, struct blob owner)
{
	struct node node;

	arena_reset(&sender->records);
	image_get(sender->version, owner, &sender->records, &node);
	sender->has_name = true;
	sender->owner = owner;
	sender->unsent = public_records(&sender->records, owner, node.rrsets);
}

/* Write the next piece of the current name's records. @return false if the message is full. */
static bool
send_piece(struct stored_sender *sender, struct pack *pack)
{
	struct blob *unsent = &sender->unsent;
	const size_t len = unsent->len < STORED_PIECE_MAX ? unsent->len : STORED_PIECE_MAX;
	const size_t n_left = unsent->len - len;

	if (!pack_record(pack, sender->owner, TYPE_STORED_NAME, (uint32_t)n_left,
		(struct blob){ len > 0 ? unsent->data : (const uint8_t *)"", len }))
		return false;
	sender->has_name = n_left > 0;
	if (sender->has_name)
		*unsent = (struct blob){ unsent->data + len, n_left };
	return true;
}

/* --- the names of the changesets */

/*
 * Remember that a name is being sent. It is always sent with its current records, so once is
 * enough. If it were sent for each change, a carrier could saturate every secondary's link with
 * small requests that change many large names. The set is a balanced tree because carriers choose
 * the names, and could make them collide in a hash table.
 * @return false if the name has been sent already.
 */
static bool
note_sent(struct stored_sender *sender, struct blob owner)
{
	if (!sender->skips_repeats)
		return true;
	if (tfind(&owner, &sender->sent, compare_owners) != NULL)
		return false;
	if (sender->n_sent == STORED_REMEMBERED_MAX)
		forget_sent(sender);
	struct blob *copy = arena_alloc(&sender->sent_owners, sizeof *copy);
	*copy = arena_copy_blob(&sender->sent_owners, owner);
	ensure(tsearch(copy, &sender->sent, compare_owners) != NULL);
	sender->n_sent++;
	return true;
}

/* Begin the next public name of the current changeset. @return false if there is none. */
static bool
begin_changed_name(struct stored_sender *sender)
{
	for (; sender->n_transactions > 0; sender->n_transactions--, sender->transactions++) {
		while (sender->next_change < sender->transactions->n_changes) {
			const struct blob owner =
			    sender->transactions->changes[sender->next_change++].owner;
			if (owner_scope(owner) == SCOPE_PUBLIC && note_sent(sender, owner)) {
				begin_name(sender, owner);
				return true;
			}
		}
		sender->next_change = 0;
	}
	return false;
}

/* Read the next changeset. If it is missing or unreadable, fall back to sending the whole zone.
 * @param n_bytes is incremented by the length of the changeset.
 * @return false if the caller must try again later. */
static bool
read_changeset(struct stored_sender *sender, size_t *n_bytes)
{
	const struct xfr_source *source = sender->source;
	struct changeset_header header;
	struct blob value;

	arena_reset(&sender->changeset);
	enum status status =
	    source->changeset(source->arg, sender->slot + 1, &sender->changeset, &value);
	if (status == ERR_BUSY)
		return false;
	if (status == OK)
		status = changeset_decode(&sender->changeset, &header, &sender->transactions,
		    &sender->n_transactions, value);
	if (status != OK) {
		sender->phase = STORED_RESET;
		return true;
	}
	sender->slot++;
	*n_bytes += value.len;
	return true;
}

/* Go on to the next changed name, or to the next phase.
 * @return false if the caller must pause, and try again later. */
static bool
advance_changes(struct stored_sender *sender, unsigned *n_slots, size_t *n_bytes)
{
	if (begin_changed_name(sender))
		return true;
	if (sender->slot == image_slot(sender->version)) {
		sender->phase = STORED_SOA;
		return true;
	}
	return ++*n_slots <= DIFF_STEP_SLOTS && *n_bytes < DIFF_STEP_BYTES &&
	    read_changeset(sender, n_bytes);
}

/* --- the transfer */

/*
 * End a call of stored_sender_fill that has read enough changesets. A long run of changesets may
 * yield no name to send, but a secondary gives up on a silent connection. So every
 * STORED_PAUSES_MAX pauses, the message is sent as it is. The apex is added to it, because a
 * secondary refuses an empty message.
 */
static enum fill
pause_changes(struct stored_sender *sender, struct pack *pack)
{
	if (++sender->n_pauses % STORED_PAUSES_MAX != 0)
		return FILL_LATER;
	begin_name(sender, nothing);
	(void)send_piece(sender, pack); /* what does not fit begins the next message */
	return FILL_FULL;
}

/* Write the reset, which tells the secondary to forget the zone. It must be the first record of its
 * message. @return false if the current message must be sent first. */
static bool
send_reset(struct stored_sender *sender, struct pack *pack)
{
	if (pack->n_records > 0 ||
	    !pack_record(pack, nothing, TYPE_STORED_RESET, 0, blob_of_text("")))
		return false;
	sender->has_reset = true;
	sender->phase = STORED_ALL;
	begin_name(sender, nothing); /* the walk omits the apex */
	return true;
}

enum fill
stored_sender_fill(struct stored_sender *sender, struct pack *pack)
{
	unsigned n_slots = 0;
	size_t n_bytes = 0;

	for (;;) {
		while (sender->has_name) {
			if (!send_piece(sender, pack))
				return FILL_FULL;
		}
		switch (sender->phase) {
		case STORED_CHANGES:
			if (!advance_changes(sender, &n_slots, &n_bytes))
				return pause_changes(sender, pack);
			break;
		case STORED_RESET:
			if (!send_reset(sender, pack))
				return FILL_FULL;
			break;
		case STORED_ALL:
			if (image_walk_next(&sender->walk))
				begin_name(sender, owner_blob(&sender->walk.owner));
			else
				sender->phase = STORED_SOA;
			break;
		case STORED_SOA:
			if (!pack_soa(pack, sender->soa, image_serial(sender->version)))
				return FILL_FULL;
			return FILL_DONE;
		}
	}
}
