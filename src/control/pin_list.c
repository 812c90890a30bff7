/* The list of pin_list.h. */
#include "control/pin_list.h"

#include "query/whois.h"
#include "record/scope.h"
#include "registry/pin.h"

#include <string.h>

struct pin_walk {
	const struct image_version *version;
	pin_list_visitor *visit;
	void *arg;
	size_t top_len; /* bytes of an owner in front of the number */
};

/* Read public names only: they are enough to find the holder. */
static enum status
get_public(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct pin_walk *walk = arg;

	*out = (struct node){ 0 };
	if (owner_scope(owner) == SCOPE_PUBLIC)
		image_get_served(walk->version, owner, arena, out);
	return OK;
}

static enum status
has_none(void *arg, struct blob owner, bool *out)
{
	(void)arg;
	(void)owner;
	*out = false;
	return OK;
}

static enum status
visit_pin(void *arg, struct blob owner, const struct node *node)
{
	struct pin_walk *walk = arg;
	const struct whois_source source = {
		.arg = walk, .get = get_public, .exists = has_none
	};
	struct pin_record pin;
	struct whois whois;
	struct owner below_w;
	struct arena arena;

	if (pin_read(&pin, node->rrsets) != OK || pin_is_long(&pin))
		return OK;
	const struct blob number = { owner.data + walk->top_len,
		owner.len - walk->top_len };
	owner_set(&below_w, whois_top);
	memcpy(below_w.bytes + below_w.len, number.data, number.len);
	below_w.len = (uint8_t)(below_w.len + number.len);
	arena_init(&arena);
	enum status status = whois_find(&whois, &arena, &source,
	    owner_blob(&below_w));
	if (status == OK)
		status = walk->visit(walk->arg, number,
		    blob_of_text(whois.holder));
	arena_fini(&arena);
	return status;
}

enum status
pin_list_short(struct service *service, const struct image_version *version,
    pin_list_visitor *visit, void *arg, struct reason *reason)
{
	static const struct blob none = { (const uint8_t *)"", 0 };
	struct pin_walk walk = {
		.version = version, .visit = visit, .arg = arg
	};
	struct owner top;

	pin_owner(&top, none);
	walk.top_len = top.len;
	return service_walk(service, owner_blob(&top), visit_pin, &walk,
	    reason);
}
