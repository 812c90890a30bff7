/* The list of pin_list.h. */
#include "api/pin_list.h"

#include "base/xalloc.h"
#include "model/pin.h"
#include "model/scope.h"
#include "nameserver/whois.h"

#include <stdlib.h>
#include <string.h>

/* What an event has set. */
struct setting {
	uint64_t number; /* packed */
	bool is_block;
	bool is_code;
};

struct pin_walk {
	const struct image_version *version;
	pin_list_visitor *visit;
	void *arg;
	size_t subtree_len; /* bytes of an owner in front of the number */
	bool wants_short;
	struct setting *conf; /* owned; sorted before the walk */
	size_t n_conf;
	size_t cap;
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

static int
compare_conf(const void *left, const void *right)
{
	const struct setting *a = left;
	const struct setting *b = right;

	if (a->number != b->number)
		return a->number < b->number ? -1 : 1;
	return 2 * (a->is_block - b->is_block) + a->is_code - b->is_code;
}

static bool
note_conf(void *arg, const struct history_entry *entry)
{
	struct pin_walk *walk = arg;
	struct event_reader events;
	struct history_event event;

	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.kind != EVENT_PIN_SET &&
		    event.kind != EVENT_CODE_GIVEN)
			continue;
		if (walk->n_conf == walk->cap) {
			walk->cap = 2 * walk->cap + 64;
			walk->conf = xrealloc(walk->conf,
			    walk->cap * sizeof *walk->conf);
		}
		walk->conf[walk->n_conf++] = (struct setting){
			event.number.packed, event.is_block,
			event.kind == EVENT_CODE_GIVEN
		};
	}
	return true;
}

static bool
was_set(const struct pin_walk *walk, struct blob number, bool is_code)
{
	const struct name_class class = name_classify(number);
	const struct setting wanted = { class.tn.packed,
		class.kind == NAME_BLOCK, is_code };

	return walk->n_conf > 0 &&
	    bsearch(&wanted, walk->conf, walk->n_conf, sizeof wanted,
		compare_conf) != NULL;
}

/* @param label "_pin" or "_code". */
static enum status
report(struct pin_walk *walk, struct blob number, const char *label)
{
	const struct whois_source source = {
		.arg = walk, .get = get_public, .exists = has_none
	};
	struct whois whois;
	struct owner owner;
	struct arena arena;

	owner_set(&owner, whois_subtree);
	memcpy(owner.bytes + owner.len, number.data, number.len);
	owner.len = (uint8_t)(owner.len + number.len);
	arena_init(&arena);
	enum status status = whois_find(&whois, &arena, &source,
	    owner_blob(&owner));
	owner_set(&owner, number);
	if (status == OK)
		status = owner_push(&owner, label, strlen(label));
	if (status == OK)
		status = walk->visit(walk->arg, owner_blob(&owner),
		    blob_of_text(whois.holder));
	arena_fini(&arena);
	return status;
}

static enum status
visit_number(void *arg, struct blob owner, const struct node *node)
{
	struct pin_walk *walk = arg;
	const struct blob number = { owner.data + walk->subtree_len,
		owner.len - walk->subtree_len };
	enum status status = OK;
	struct code_record code;
	struct pin_record pin;

	if (code_read(&code, node->rrsets) == OK && was_set(walk, number, true))
		status = report(walk, number, "_code");
	if (status == OK && pin_read(&pin, node->rrsets) == OK &&
	    (walk->wants_short ? !pin_is_long(&pin) :
				 was_set(walk, number, false)))
		status = report(walk, number, "_pin");
	return status;
}

enum status
pin_list(struct service *service, const struct image_version *version,
    const uint64_t *after_slot, pin_list_visitor *visit, void *arg,
    struct reason *reason)
{
	static const struct blob none = { (const uint8_t *)"", 0 };
	struct pin_walk walk = { .version = version,
		.visit = visit,
		.arg = arg,
		.wants_short = after_slot == NULL };
	enum status status = OK;
	struct owner subtree;

	pin_owner(&subtree, none);
	walk.subtree_len = subtree.len;
	if (after_slot != NULL && *after_slot > image_slot(version)) {
		reason_set(reason, "--since: the last slot is %llu",
		    (unsigned long long)image_slot(version));
		return ERR_BAD_VALUE;
	}
	if (after_slot != NULL)
		status = service_events_after(service, *after_slot, note_conf,
		    &walk);
	if (walk.n_conf > 0)
		qsort(walk.conf, walk.n_conf, sizeof *walk.conf, compare_conf);
	if (status == OK)
		status = service_walk(service, owner_blob(&subtree),
		    visit_number, &walk, reason);
	free(walk.conf);
	return status;
}
