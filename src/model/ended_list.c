/* Builds and recognizes the private names that mark a synced list as ended (see ended_list.h). */
#include "model/ended_list.h"

static const struct blob subtree = { (const uint8_t *)"\11_registry\6_ended", 17 };

struct owner
ended_list_owner(struct blob list)
{
	return owner_child(subtree, list.data, list.len);
}

bool
ended_list_is_owner(struct blob owner)
{
	return owner.len > subtree.len && owner_is_at_or_below(owner, subtree);
}
