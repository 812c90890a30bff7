/* Builds the owner names at which a list's file fingerprints are stored. */
#include "model/synced_file.h"

#include "base/check.h"

static const struct blob subtree = { (const uint8_t *)"\11_registry\7_synced", 18 };

struct owner
synced_file_owner(struct blob list, struct blob fingerprint)
{
	struct owner owner;

	owner_set(&owner, subtree);
	enum status status = owner_push(&owner, list.data, list.len);
	if (status == OK && fingerprint.len > 0)
		status = owner_push(&owner, fingerprint.data, fingerprint.len);
	ensure(status == OK);
	return owner;
}

bool
synced_file_is_owner(struct blob owner)
{
	return owner.len > subtree.len && owner_is_at_or_below(owner, subtree);
}
