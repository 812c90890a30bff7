/*
 * Encodes the position record, which says how far the store has applied the log
 * (slot, time, serial, hash, digest), and maintains the checksum of all nodes
 * that is stored with it.
 */
#include "storage/store/internal.h"

#include "base/check.h"
#include "base/quick_hash.h"

#include <assert.h>

enum { LANES = 4 };

static_assert(sizeof((struct digest *)0)->lane == (size_t)LANES * 8, "four lanes of 64 bits");

void
position_encode(uint8_t out[POSITION_LEN], const struct store_position *position, uint64_t sum)
{
	struct writer w = writer_make(out, POSITION_LEN);

	write_u64(&w, position->slot);
	write_u64(&w, position->time_ms);
	write_u32(&w, position->serial);
	write_bytes(&w, position->hash.bytes, HASH_LEN);
	for (unsigned i = 0; i < LANES; i++)
		write_u64(&w, position->digest.lane[i]);
	write_u64(&w, sum);
	write_u64(&w, position->events_sum);
	ensure(!w.bad && writer_len(&w) == POSITION_LEN);
}

bool
position_decode(struct store_position *out, uint64_t *sum, const void *data, size_t len)
{
	struct reader r = reader_make(data, len);
	struct store_position position = { 0 };

	position.slot = read_u64(&r);
	position.time_ms = read_u64(&r);
	position.serial = read_u32(&r);
	read_bytes(&r, position.hash.bytes, HASH_LEN);
	for (unsigned i = 0; i < LANES; i++)
		position.digest.lane[i] = read_u64(&r);
	uint64_t found = read_u64(&r);
	position.events_sum = read_u64(&r);
	if (!reader_done(&r))
		return false;
	*out = position;
	*sum = found;
	return true;
}

/*
 * The checksum is the sum of the hashes of all nodes (a node is the records of one name), updated
 * with every change. It detects what page checksums cannot: an entire file that was recreated,
 * restored from an older backup, or copied while it changed. It guards against mistakes, not
 * attackers.
 */

uint64_t
node_sum(struct blob owner, const struct node *node)
{
	if (node->rrsets.len == 0)
		return 0;
	uint64_t sum = mix_bytes(0, owner);
	return mix_bytes(sum, node->rrsets);
}

void
sum_note_change(struct store *store, struct blob owner, uint64_t delta)
{
	struct load *load = store->load;

	if (load != NULL && owner_compare(owner, owner_blob(&load->last)) <= 0)
		load->sum += delta;
}
