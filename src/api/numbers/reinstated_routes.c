/* Predicts the routes of a released name, if it were reinstated. This copies the records that were
 * saved at the release into a write set, a scratch copy of the registry (rules/write_set.h). It
 * then asks the rules which routes the name would serve. */
#include "api/numbers/reinstated_routes.h"

#include "api/numbers/number_lookup.h"
#include "api/numbers/service_view.h"
#include "base/text.h"
#include "model/aging.h"
#include "model/stock_syntax.h"
#include "replica/service/service.h"
#include "rules/numbering/lineage.h"

/* Add `suspended` to the description of a number that was released while it was suspended. It will
 * be suspended again, so its routes apply only once it is resumed. */
static enum status
add_suspension(json_t *item, struct write_set *write_set, struct subject number)
{
	const struct owner owner = subject_owner(number, "", "w");
	struct write_set_name *whois;
	struct blob value;

	const enum status status = write_set_get(&whois, write_set, owner_blob(&owner));
	if (status == OK && attribute_now(whois, ATTRIBUTE_SUSPENDED, &value) &&
	    suspension_is_valid(value))
		json_object_set_new(item, "suspended", http_string(value.data, value.len));
	return status;
}

/* Describe the routes of one name.
 * @param out is set to NULL if the name has no aging-until= of its own. For example, an extension
 * of a released number has none. */
static enum status
describe(json_t **out, struct write_set *write_set, struct arena *arena, struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	struct write_set_name *name;
	struct write_set_name *saved;
	struct lineage lineage;
	struct owner saved_owner;
	struct blob date;

	*out = NULL;
	enum status status = write_set_get(&name, write_set, owner_blob(&owner));
	if (status != OK || !attribute_now(name, ATTRIBUTE_AGING_UNTIL, &date) ||
	    !date_is_valid(date))
		return status;
	aging_owner(&saved_owner, name->owner, date);
	if ((status = write_set_get(&saved, write_set, owner_blob(&saved_owner))) != OK)
		return status;
	write_set_decode(write_set, name);
	write_set_decode(write_set, saved);
	name->sets = saved->sets;
	if ((status = lineage_find(&lineage, write_set, name, NOW)) != OK)
		return status;
	const struct blob routes = lineage_records(&lineage, CATEGORY_CALL_ROUTE, arena);
	const struct blob lrn = lineage_lrn(&lineage, arena);
	*out = number_routed_json(routes);
	json_object_update_new(*out,
	    json_pack("{so,so*}", "number", number_string(subject), "lrn",
		lrn.len > 0 ? http_string(lrn.data, lrn.len) : NULL));
	return subject.is_block ? OK : add_suspension(*out, write_set, subject);
}

json_t *
reinstated_routes(struct http_call *call, const struct subject *subjects, size_t n)
{
	const struct image_version *version = http_version_acquire(call);
	enum status status = version != NULL ? OK : ERR_BUSY;
	json_t *items = json_array();
	struct service_view view;
	struct arena arena;

	arena_init(&arena);
	for (size_t i = 0; i < n && status == OK; i++) {
		struct write_set write_set;
		json_t *item;
		arena_reset(&arena);
		service_view_init(&view, call->service, version);
		write_set_init(&write_set, &arena, &view.image.view, 1);
		status = describe(&item, &write_set, &arena, subjects[i]);
		if (item != NULL)
			json_array_append_new(items, item);
	}
	arena_fini(&arena);
	http_version_release(call);
	if (status == OK)
		return items;
	json_decref(items);
	http_fail(call, status, NULL);
	return NULL;
}
