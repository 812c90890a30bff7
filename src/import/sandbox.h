/*
 * A sandbox is a private layer of changes over the registry. An import runs its
 * requests through the rules there, so that each sees the result of the earlier
 * ones before anything is submitted.
 *
 *	changed names    an image of the sandbox's own, for all scopes
 *	deleted names    a hash table
 *	all others       the published zone, and the store
 *
 * The registry keeps changing underneath, so the result is a forecast: the
 * leader validates every request again. A sandbox belongs to one thread.
 */
#ifndef IMPORT_SANDBOX_H
#define IMPORT_SANDBOX_H

#include "replica/service/service.h"
#include "rules/rules.h"
#include "storage/overlay.h"

struct sandbox {
	struct view view;                 /* valid between sandbox_enter and sandbox_leave */
	const struct image_version *base; /* likewise */
	/* private: */
	struct service *service;
	struct image *image;
	void *region;
	size_t region_len;
	struct overlay deleted;
	struct arena arena; /* of `deleted` */
};

/*
 * Make an empty sandbox, which must not be moved. Call sandbox_fini in any
 * case.
 * @param len bytes of address space for the changed names. If the system grants less, as with
 * strict overcommit accounting, the sandbox gets as much as the zone (zone-max-size).
 * @return OK; ERR_NO_SPACE: not even that is available.
 */
MUST_CHECK enum status sandbox_init(struct sandbox *out, struct service *service, size_t len);
void sandbox_fini(struct sandbox *sandbox);

/* Acquire the published zone, or release it. Do not block in between.
 * @return false: there is no zone yet. */
bool sandbox_enter(struct sandbox *sandbox);
void sandbox_leave(struct sandbox *sandbox);

/* The changed names, among copies of some others. Valid until the next change. */
const struct image_version *sandbox_changes(const struct sandbox *sandbox);

/*
 * Apply a transaction that was validated against the view.
 * @return OK; ERR_DIVERGED, with nothing changed, if a private name has changed
 * since: validate again; ERR_FULL, ERR_IO, ERR_CORRUPT: give up.
 */
MUST_CHECK enum status sandbox_apply(
    struct sandbox *sandbox, struct arena *arena, const struct transaction *transaction);

#endif
