/*
 * Receives a whole state frame by frame, and verifies it.
 */
#include "peer/whole.h"

#include "base/check.h"
#include "record/node.h"

#include <string.h>

void
whole_init(struct whole *whole, const struct hash_ops *hash,
    const struct whole_sink *sink, struct arena *kept, struct arena *passed)
{
	*whole = (struct whole){
		.hash = hash, .sink = sink, .kept = kept, .passed = passed
	};
}

uint8_t *
whole_head_write(uint8_t *end, uint64_t slot, const struct owner *last)
{
	size_t len = last == NULL ? 0 : last->len;
	uint8_t *out = end - (8 + 1 + len);
	struct writer w = writer_make(out, 8 + 1 + len);

	write_u64(&w, slot);
	write_u8(&w, last == NULL ? PULL_ALL_LEN : last->len);
	if (last != NULL)
		write_bytes(&w, last->bytes, last->len);
	ensure(!w.bad && writer_len(&w) == 8 + 1 + len);
	return out;
}

void
whole_receipt_write(struct writer *w, const struct receipt *receipt,
    uint64_t slot)
{
	write_u64(w, receipt->time_signed_s);
	write_u64(w, slot);
	write_u16(w, receipt->rcode);
	write_u16(w, receipt->cause);
	write_bytes(w, receipt->id.bytes, WHOLE_RECEIPT_ID);
	ensure(!w->bad);
}

bool
whole_receipt_read(struct reader *r, struct receipt *out, uint64_t *slot)
{
	struct receipt receipt = { .time_signed_s = read_u64(r) };

	*slot = read_u64(r);
	receipt.rcode = read_u16(r);
	receipt.cause = read_u16(r);
	read_bytes(r, receipt.id.bytes, WHOLE_RECEIPT_ID);
	if (r->bad)
		return false;
	*out = receipt;
	return true;
}

void
whole_event_write(struct writer *w, const struct history_entry *entry,
    struct blob encoded)
{
	write_u64(w, entry->slot);
	write_u16(w, entry->at);
	write_u32(w, (uint32_t)encoded.len);
	write_bytes(w, encoded.data, encoded.len);
	ensure(!w->bad);
}

static enum status
refuse(struct reason *reason, enum status status, const char *why)
{
	reason_set(reason, "invalid snapshot: %s", why);
	return status;
}

/* --- names */

static enum status
take_first(struct whole *whole, struct blob body, struct reason *reason)
{
	const struct whole_sink *sink = whole->sink;

	if (pull_state_read(&whole->at, body) != OK)
		return refuse(reason, ERR_MALFORMED, "its head is damaged");
	whole->phase = WHOLE_NODES;
	return sink == NULL ? OK : sink->begin(sink->arg, &whole->at);
}

static struct whole_range *
newest_range(const struct whole *whole)
{
	return whole->n_ranges == 0 ? NULL :
				      &whole->ranges[whole->n_ranges - 1];
}

static void
add_range(struct whole *whole, const struct whole_range *range)
{
	struct whole_range *newest = newest_range(whole);

	if (newest != NULL && newest->slot == range->slot) {
		newest->last = range->last;
		return;
	}
	if (whole->n_ranges == whole->cap_ranges) {
		size_t cap = whole->cap_ranges == 0 ? 16 :
						      2 * whole->cap_ranges;
		struct whole_range *more = arena_alloc(whole->kept,
		    cap * sizeof *more);
		if (whole->n_ranges > 0)
			memcpy(more, whole->ranges,
			    whole->n_ranges * sizeof *more);
		whole->ranges = more;
		whole->cap_ranges = cap;
	}
	whole->ranges[whole->n_ranges++] = *range;
}

/* Read the head of NODES. @param is_end out: no names follow after this
 * frame. */
static enum status
read_range(struct reader *r, struct whole_range *out, bool *is_end)
{
	struct whole_range range = { .slot = read_u64(r) };
	uint8_t len = read_u8(r);

	*is_end = len == PULL_ALL_LEN;
	if (!*is_end) {
		struct blob last = { .len = len };
		last.data = reader_take(r, len);
		if (r->bad || !owner_is_valid(last))
			return ERR_MALFORMED;
		owner_set(&range.last, last);
	}
	*out = range;
	return r->bad ? ERR_MALFORMED : OK;
}

/* Read the names of a frame. They must ascend, and stay within its range.
 * @param before the last name of the frame before. @param last of the range, or
 * NULL. */
static enum status
take_names(struct whole *whole, struct reader *r, struct owner *before,
    const struct owner *last, struct reason *reason)
{
	const struct whole_sink *sink = whole->sink;
	struct blob owner;
	struct node node;

	for (;;) {
		enum status status = node_read(r, &owner, &node);
		if (status == ERR_NOT_FOUND)
			return OK;
		if (status != OK || node.rrsets.len == 0)
			return refuse(reason, ERR_MALFORMED,
			    "a name is damaged");
		if ((whole->n_ranges + whole->n_nodes > 0 &&
			owner_compare(owner, owner_blob(before)) <= 0) ||
		    (last != NULL &&
			owner_compare(owner, owner_blob(last)) > 0))
			return refuse(reason, ERR_MALFORMED,
			    "names are not in order");
		digest_node(&whole->digest, whole->hash, owner, &node);
		whole->n_nodes++;
		owner_set(before, owner);
		if (sink != NULL)
			status = sink->node(sink->arg, owner, &node);
		if (status != OK)
			return status;
	}
}

static enum status
take_nodes(struct whole *whole, struct blob body, struct reason *reason)
{
	struct reader r = reader_make(body.data, body.len);
	const struct whole_range *newest = newest_range(whole);
	struct owner before = { 0 };
	struct whole_range range;
	bool is_end = false;

	if (newest != NULL)
		before = newest->last;
	uint64_t slot = newest != NULL ? newest->slot : whole->at.slot;
	if (read_range(&r, &range, &is_end) != OK || range.slot < slot)
		return refuse(reason, ERR_MALFORMED,
		    "a range of names is damaged");
	enum status status = take_names(whole, &r, &before,
	    is_end ? NULL : &range.last, reason);
	if (status != OK)
		return status;
	/* the next frame begins after the end of this range */
	if (!is_end && whole->n_nodes > 0 &&
	    owner_compare(owner_blob(&range.last), owner_blob(&before)) < 0)
		return refuse(reason, ERR_MALFORMED, "ranges overlap");
	add_range(whole, &range);
	whole->last_slot = range.slot;
	if (is_end)
		whole->phase = WHOLE_SLOTS;
	return OK;
}

/* --- events */

static enum status
take_events(struct whole *whole, struct blob body, struct reason *reason)
{
	const struct whole_sink *sink = whole->sink;
	struct reader r = reader_make(body.data, body.len);
	unsigned next_at = CHANGESET_TRANSACTIONS_MAX; /* a frame begins a new slot */
	enum status status = OK;

	while (status == OK && reader_left(&r) > 0) {
		struct history_entry entry;
		const uint64_t slot = read_u64(&r);
		const uint16_t at = read_u16(&r);
		struct blob encoded = { .len = read_u32(&r) };
		encoded.data = reader_take(&r, encoded.len);
		if (r.bad || at >= CHANGESET_TRANSACTIONS_MAX ||
		    !history_entry_decode(&entry, encoded))
			return refuse(reason, ERR_MALFORMED,
			    "an event is damaged");
		if (slot > whole->at.slot || slot < whole->events_slot ||
		    (slot == whole->events_slot && at < next_at))
			return refuse(reason, ERR_MALFORMED,
			    "events are not in order");
		entry.slot = whole->events_slot = slot;
		entry.at = at;
		next_at = at + 1u;
		if (sink != NULL)
			status = sink->events(sink->arg, &entry);
	}
	return status;
}

/* --- changes */

/* The slot as of which a name was sent. */
static uint64_t
slot_of_name(const struct whole *whole, struct blob owner)
{
	size_t low = 0;
	size_t high = whole->n_ranges - 1; /* has all names that are left */

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		const struct whole_range *range = &whole->ranges[middle];
		if (owner_compare(owner, owner_blob(&range->last)) <= 0)
			high = middle;
		else
			low = middle + 1;
	}
	return whole->ranges[low].slot;
}

/* The changes of a part that the names, as they were sent, do not have yet. */
static struct transaction
missing_changes(struct whole *whole, const struct transaction *transaction, uint64_t slot)
{
	struct transaction out = *transaction;
	struct name_change *missing = arena_alloc(whole->passed,
	    transaction->n_changes * sizeof *missing);

	out.changes = missing;
	out.n_changes = 0;
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		if (slot_of_name(whole, change->owner) >= slot)
			continue;
		digest_change(&whole->digest, whole->hash, change);
		missing[out.n_changes++] = *change;
	}
	return out;
}

static enum status
take_changeset(struct whole *whole, struct blob value, struct reason *reason)
{
	const struct whole_sink *sink = whole->sink;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions = 0;

	enum status status = changeset_decode(whole->passed, &header, &transactions,
	    &n_transactions, value);
	if (status != OK)
		return refuse(reason, status, "a changeset is damaged");
	if (header.slot != whole->at.slot + 1 ||
	    memcmp(&header.previous, &whole->at.hash, sizeof header.previous) !=
		0)
		return refuse(reason, ERR_MALFORMED,
		    "a changeset does not follow the one before");
	struct transaction *missing = arena_alloc(whole->passed,
	    n_transactions * sizeof *missing);
	for (size_t i = 0; i < n_transactions; i++)
		missing[i] = missing_changes(whole, &transactions[i], header.slot);
	whole->hash->blake2b(&whole->at.hash, value.data, value.len);
	whole->at.slot = whole->events_slot = header.slot;
	const struct whole_slot slot = { whole->at.hash, whole->digest, missing,
		n_transactions };
	return sink == NULL ? OK : sink->slot(sink->arg, &header, &slot);
}

static enum status
take_last(struct whole *whole, struct blob body, struct reason *reason)
{
	const struct hash digest = digest_hash(&whole->digest);
	struct pull_state last;

	if (pull_state_read(&last, body) != OK ||
	    last.slot < whole->last_slot || last.slot != whole->at.slot ||
	    memcmp(&last.hash, &whole->at.hash, sizeof last.hash) != 0)
		return refuse(reason, ERR_MALFORMED,
		    "changesets are missing at its end");
	if (memcmp(&last.digest, &digest, sizeof digest) != 0)
		return refuse(reason, ERR_DIVERGED,
		    "its records do not have the digest of its slot");
	whole->at = last;
	whole->phase = WHOLE_DONE;
	return OK;
}

enum status
whole_take(struct whole *whole, enum peer_frame type, struct blob body,
    struct reason *reason)
{
	arena_reset(whole->passed);
	if (whole->phase == WHOLE_HEAD && type == PEER_STATE)
		return take_first(whole, body, reason);
	if (whole->phase == WHOLE_NODES && type == PEER_NODES)
		return take_nodes(whole, body, reason);
	if (whole->phase == WHOLE_SLOTS && type == PEER_CHANGESET)
		return take_changeset(whole, body, reason);
	if (whole->phase == WHOLE_SLOTS && type == PEER_EVENTS)
		return take_events(whole, body, reason);
	if (whole->phase == WHOLE_SLOTS && type == PEER_RECEIPTS) {
		whole->n_receipts += body.len / WHOLE_RECEIPT_LEN;
		return body.len % WHOLE_RECEIPT_LEN == 0 ?
		    OK :
		    refuse(reason, ERR_MALFORMED, "a receipt is incomplete");
	}
	if (whole->phase == WHOLE_SLOTS && type == PEER_STATE)
		return take_last(whole, body, reason);
	return refuse(reason, ERR_MALFORMED, "its frames are not in order");
}

void
whole_rest(const struct whole *whole, struct pull *out)
{
	const struct whole_range *newest = newest_range(whole);

	*out = (struct pull){ .kind = PULL_STATE };
	if (whole->phase == WHOLE_HEAD)
		return;
	out->value = whole->at.slot;
	out->last_slot = whole->last_slot > whole->at.slot ? whole->last_slot :
							     whole->at.slot;
	if (whole->phase != WHOLE_NODES) {
		out->names = PULL_ALL_NAMES;
		out->events_slot = whole->events_slot;
	} else if (newest != NULL) {
		out->names = PULL_NAMES_TO;
		out->last = newest->last;
	}
}
