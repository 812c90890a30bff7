/*
 * Encodes and decodes a name with its records.
 */
#include "model/node.h"

#include "base/check.h"
#include "dns/name.h"

size_t
node_len(struct blob owner, const struct node *node)
{
	return 1 + owner.len + 4 + node->rrsets.len;
}

void
node_write(struct writer *w, struct blob owner, const struct node *node)
{
	require(owner.len <= OWNER_MAX && node->rrsets.len <= UINT32_MAX);
	write_short_blob(w, owner);
	write_u32(w, (uint32_t)node->rrsets.len);
	write_bytes(w, node->rrsets.data, node->rrsets.len);
}

enum status
node_read(struct reader *r, struct blob *owner, struct node *out)
{
	if (reader_done(r))
		return ERR_NOT_FOUND;
	struct node node = { 0 };
	const struct blob name = read_blob(r, read_u8(r));
	node.rrsets = read_blob(r, read_u32(r));
	if (r->bad || !owner_is_valid(name) || rrsets_check(node.rrsets) != OK)
		return ERR_MALFORMED;
	*owner = name;
	*out = node;
	return OK;
}
