/* Reads successor= in the image. */
#include "query/successor.h"

#include "judge/holder.h"

bool
successor_has_key(const struct image_version *version, const char *ocn,
    const struct keyring_key *key)
{
	struct blob successor;
	struct arena arena;
	struct node node;

	if (version == NULL || ocn[0] == '\0' || key == NULL ||
	    key->role != ROLE_CARRIER)
		return false;
	const struct owner owner = ocn_owner(blob_of_text(ocn));
	arena_init(&arena);
	image_get(version, owner_blob(&owner), &arena, &node);
	bool has_key = attribute_in(node.rrsets, ATTRIBUTE_SUCCESSOR,
			   &successor) &&
	    blob_is(successor, key->ocn);
	arena_fini(&arena);
	return has_key;
}
