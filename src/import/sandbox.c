/* Implements a view (model/view.h), the interface through which the rules read names. This view
 * shows the changes that an import has tried so far, on top of the registry. The changed names are
 * in the sandbox's own image (a zone in memory). */
#include "import/sandbox.h"

#include "model/version.h"
#include "replica/service/service.h"
#include "rules/numbering/holder.h"
#include "storage/store/window.h"
#include "zone/walk.h"

#include <sys/mman.h>

/* --- the view */

/* Get a name that the sandbox has changed, copied or deleted. @return false if there is none. */
static bool
get_changed(const struct sandbox *sandbox, struct blob owner, struct arena *arena, struct node *out)
{
	image_get(image_candidate(sandbox->image), owner, arena, out);
	return out->rrsets.len > 0 || overlay_get(&sandbox->deleted, owner, out);
}

static enum status
get_whois(struct sandbox *sandbox, struct blob owner, struct arena *arena, struct node *out)
{
	if (!blob_equal(owner, owner_blob(&sandbox->last.owner))) {
		sandbox->last.owner.len = 0;
		arena_reset(&sandbox->last.arena);
		const enum status status = store_window_get(
		    sandbox->window, owner, &sandbox->last.arena, &sandbox->last.node);
		if (status != OK)
			return status;
		owner_set(&sandbox->last.owner, owner);
	}
	*out = sandbox->last.node;
	out->rrsets = arena_copy_blob(arena, out->rrsets);
	return OK;
}

static enum status
get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct sandbox *sandbox = arg;

	if (get_changed(sandbox, owner, arena, out))
		return OK;
	const enum scope scope = owner_scope(owner);
	if (scope == SCOPE_WHOIS)
		return get_whois(sandbox, owner, arena, out);
	if (scope != SCOPE_PUBLIC)
		return store_window_get(sandbox->window, owner, arena, out);
	image_get(sandbox->base, owner, arena, out);
	return OK;
}

static enum status
put(struct sandbox *sandbox, struct blob owner, struct arena *arena, const struct node *node)
{
	struct name_change change = { .owner = owner };
	struct node old;

	(void)get_changed(sandbox, owner, arena, &old);
	if (node->rrsets.len == 0)
		overlay_put(&sandbox->deleted, &sandbox->arena, owner, node);
	if (blob_equal(old.rrsets, node->rrsets))
		return OK;
	rrsets_diff(arena, old.rrsets, node->rrsets, &change.removed, &change.added);
	return image_apply(sandbox->image, &change);
}

/* Copy a public name into the sandbox's image, and also the records of the carrier in its ocn=. */
static void
copy_name(struct sandbox *sandbox, struct owner name, struct arena *arena)
{
	struct node node;
	struct blob ocn;

	if (get(sandbox, owner_blob(&name), arena, &node) != OK || node.rrsets.len == 0)
		return;
	(void)put(sandbox, owner_blob(&name), arena, &node);
	if (name_classify(owner_blob(&name)).kind != NAME_OCN &&
	    attribute_in(node.rrsets, ATTRIBUTE_OCN, &ocn) && ocn_is_valid(ocn))
		copy_name(sandbox, ocn_owner(ocn), arena);
}

/* Return a bit for each prefix of `digits` that may have records. The bit of a block that the
 * sandbox has deleted stays set, which only costs the caller a look-up. */
static uint32_t
prefixes(void *arg, struct tn digits)
{
	const struct sandbox *sandbox = arg;

	return image_prefixes(sandbox->base, digits) |
	    image_prefixes(image_candidate(sandbox->image), digits);
}

/* Only an image can compute what a name inherits, so first copy the name's ancestors and their
 * carriers into the sandbox's image. If that image is full, the next sandbox_apply reports it. */
static void
get_answer(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct sandbox *sandbox = arg;
	const struct tn tn = name_classify(owner).tn;
	const uint32_t stored = prefixes(sandbox, tn);

	for (unsigned n = 1; n <= tn_count(tn); n++) {
		if ((stored >> prefix_position(n, false) & 1) != 0)
			copy_name(sandbox, numbers_owner(tn_prefix(tn, n), false), arena);
		if ((stored >> prefix_position(n, true) & 1) != 0)
			copy_name(sandbox, numbers_owner(tn_prefix(tn, n), true), arena);
	}
	image_get_answer(image_candidate(sandbox->image), owner, arena, out);
}

static bool
next_below(void *arg, struct blob subtree, struct blob after, struct owner *out)
{
	const struct sandbox *sandbox = arg;
	struct owner own;
	struct node node;
	const bool has_own =
	    image_next_below(image_candidate(sandbox->image), subtree, after, &own);

	while (image_next_below(sandbox->base, subtree, after, out)) {
		after = owner_blob(out);
		if (has_own && owner_compare(owner_blob(&own), after) <= 0)
			break;
		if (!overlay_get(&sandbox->deleted, after, &node))
			return true;
	}
	if (has_own)
		*out = own;
	return has_own;
}

static bool
is_delegated(void *arg, struct tn digits)
{
	const struct sandbox *sandbox = arg;

	return image_is_delegated(sandbox->base, digits) ||
	    image_is_delegated(image_candidate(sandbox->image), digits);
}

static enum status
walk_private(void *arg, struct blob subtree, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	const struct sandbox *sandbox = arg;
	struct owner at = { .len = 0 };

	enum status status =
	    store_walk_owners(engine_store(sandbox->service->engine), subtree, each, each_arg);
	while (status == OK &&
	    image_next_below(image_candidate(sandbox->image), subtree, owner_blob(&at), &at))
		status = each(each_arg, owner_blob(&at));
	return status;
}

/* --- the sandbox */

static bool
reserve(struct sandbox *sandbox, size_t len)
{
	sandbox->region_len = len;
	sandbox->region = mmap(
	    NULL, len, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	return sandbox->region != MAP_FAILED;
}

enum status
sandbox_init(struct sandbox *out, struct service *service, size_t len)
{
	struct node node;

	*out = (struct sandbox){ .service = service,
		.view = { .arg = out,
		    .get = get,
		    .get_answer = get_answer,
		    .next_below = next_below,
		    .prefixes = prefixes,
		    .is_delegated = is_delegated,
		    .walk_private = walk_private } };
	arena_init(&out->arena);
	arena_init(&out->last.arena);
	out->window = store_window_create(engine_store(service->engine));
	if (!reserve(out, len) && !reserve(out, (size_t)service->serving->conf->image_bytes))
		return ERR_NO_SPACE;
	enum status status = service_get(service, version_owner, &out->arena, &node);
	if (status != OK)
		return status;
	out->view.version = version_read(node.rrsets);
	status = image_create(&out->image, out->region, out->region_len);
	if (status == OK)
		image_begin(out->image);
	return status;
}

void
sandbox_fini(struct sandbox *sandbox)
{
	image_destroy(sandbox->image);
	store_window_destroy(sandbox->window);
	if (sandbox->region != MAP_FAILED)
		munmap(sandbox->region, sandbox->region_len);
	arena_fini(&sandbox->arena);
	arena_fini(&sandbox->last.arena);
}

bool
sandbox_enter(struct sandbox *sandbox)
{
	sandbox->last.owner.len = 0;
	sandbox->base = publish_acquire_shared(sandbox->service->serving->publish);
	if (sandbox->base != NULL)
		sandbox->view.serial = image_serial(sandbox->base);
	return sandbox->base != NULL;
}

void
sandbox_leave(struct sandbox *sandbox)
{
	publish_release_shared(sandbox->service->serving->publish, sandbox->base);
	sandbox->base = NULL;
}

enum status
sandbox_apply(struct sandbox *sandbox, struct arena *arena, const struct transaction *transaction)
{
	const struct name_change *changes = transaction->changes;
	const size_t n = transaction->n_changes;
	struct node *nodes = arena_alloc(arena, n * sizeof *nodes);
	enum status status = OK;

	for (size_t i = 0; i < n && status == OK; i++) {
		status = get(sandbox, changes[i].owner, arena, &nodes[i]);
		if (status == OK)
			status = rrsets_patch(arena, &nodes[i].rrsets, nodes[i].rrsets,
			    changes[i].removed, changes[i].added);
	}
	for (size_t i = 0; i < n && status == OK; i++)
		status = put(sandbox, changes[i].owner, arena, &nodes[i]);
	return status;
}

const struct image_version *
sandbox_changes(const struct sandbox *sandbox)
{
	return image_candidate(sandbox->image);
}
