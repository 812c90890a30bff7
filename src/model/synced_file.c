/* Builds the owner names at which a list's file fingerprints are stored. */
#include "model/synced_file.h"

const struct blob synced_files_subtree = { (const uint8_t *)"\11_registry\7_synced", 18 };

const struct blob pins_voided_owner = { (const uint8_t *)"\11_registry\7_synced\11pins+void", 28 };

struct owner
synced_file_owner(struct blob list, struct blob fingerprint)
{
	const struct owner owner = owner_child(synced_files_subtree, list.data, list.len);

	if (fingerprint.len == 0)
		return owner;
	return owner_child(owner_blob(&owner), fingerprint.data, fingerprint.len);
}

bool
synced_file_is_owner(struct blob owner)
{
	return owner.len > synced_files_subtree.len &&
	    owner_is_at_or_below(owner, synced_files_subtree);
}
