/*
 * A checksum over all nodes, kept in the position record and brought up to date
 * with every change. Checksums of pages do not show that a whole file is the
 * wrong one: made anew, restored from an older backup, or copied while it
 * changed. This one does. It protects from mistakes, not from attackers.
 */
#include "store/internal.h"

#include "base/mix.h"

uint64_t
node_sum(struct blob owner, const struct node *node)
{
	if (node->rrsets.len == 0)
		return 0;
	uint64_t sum = mix_bytes(0, owner);
	return mix_bytes(sum, node->rrsets);
}

void
sum_note_change(struct store *store, struct blob owner, uint64_t more)
{
	struct load *load = store->load;

	if (load != NULL && owner_compare(owner, owner_blob(&load->last)) <= 0)
		load->sum += more;
}
