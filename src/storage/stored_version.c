/* Reads the cluster version from the store. */
#include "storage/stored_version.h"

#include "model/version.h"

enum status
stored_version(uint8_t *out, struct store *store, struct reason *reason)
{
	struct arena arena;
	struct node node;

	arena_init(&arena);
	enum status status = store_get(store, version_owner, &arena, &node);
	if (status == OK) {
		*out = version_read(node.rrsets);
		status = version_check(*out, "the store", reason);
	} else {
		reason_set(reason, "the cluster version cannot be read: %s", status_text(status));
	}
	arena_fini(&arena);
	return status;
}
