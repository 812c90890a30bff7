/*
 * A sandbox is a private layer of changes over the registry. An import runs its requests through
 * the rules there, so that each sees the result of the earlier ones before anything is submitted.
 * The table shows where each name is found. An image is a zone in memory, and the store is the
 * database on disk.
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
	const struct image_version *base; /* the published zone; valid as long as `view` */
	/* private: */
	struct service *service;
	struct store_window *window;
	struct image *image;
	void *region;
	size_t region_len;
	struct overlay deleted;
	struct arena arena; /* holds the contents of `deleted` */
	/* The last whois name that was read from the store, since sandbox_enter. Planning a row
	 * asks for its subscriber several times. */
	struct {
		struct owner owner; /* empty if there is none */
		struct node node;
		struct arena arena;
	} last;
};

/*
 * Make an empty sandbox, which must not be moved. Call sandbox_fini in any
 * case.
 * @param len bytes of address space for the changed names. If the system grants less, as with
 * strict overcommit accounting, the sandbox gets as much as the zone (zone-max-size).
 * @return OK; ERR_NO_SPACE if not even that much is available; or an error of service_get, which
 * reads the cluster version. The import cannot go on after any of these.
 */
enum status sandbox_init(struct sandbox *out, struct service *service, size_t len);
void sandbox_fini(struct sandbox *sandbox);

/* sandbox_enter acquires the published zone as `base`, and sandbox_leave releases it. Do not block
 * between the two calls.
 * @return false if there is no zone yet. */
bool sandbox_enter(struct sandbox *sandbox);
void sandbox_leave(struct sandbox *sandbox);

/* Return the sandbox's own image. It has the changed names, and also copies of some unchanged ones.
 * The result is valid until the sandbox next changes. */
const struct image_version *sandbox_changes(const struct sandbox *sandbox);

/*
 * Apply a transaction that was validated against the view.
 * @return OK; ERR_DIVERGED if a private name has changed in the store since the validation, in
 * which case nothing was applied and the caller should validate again; ERR_FULL, ERR_IO or
 * ERR_CORRUPT, after which the caller should give up.
 */
enum status sandbox_apply(
    struct sandbox *sandbox, struct arena *arena, const struct transaction *transaction);

#endif
