/*
 * The API routes that end a synced list, and that resume it. A synced list is a named file, such as
 * a regulator's table of blocks, that the registry is regularly updated to match. Until the list is
 * ended, the values that it supplies are protected from edits (rules/numbering/list_rule.h).
 *
 * These routes run on a thread of their own, because they may have to search the whole zone to find
 * out whether a list exists.
 */
#include "api/routes.h"

#include "dns/rdata.h"
#include "model/ended_list.h"
#include "replica/service/service.h"
#include "zone/walk.h"

/* Whether any number, block or routing table entry in the zone comes from the named list. */
static bool
has_member(const struct image_version *version, struct blob list)
{
	const struct blob apex = { .len = 0 };
	struct image_walk walk;
	bool is_found = false;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	image_walk_begin(&walk, version, WALK_STORED, apex, apex);
	while (!is_found && image_walk_next(&walk)) {
		const enum name_kind kind = name_classify(owner_blob(&walk.owner)).kind;
		if (!name_has_numbering(kind))
			continue;
		arena_reset(&arena);
		image_get(version, owner_blob(&walk.owner), &arena, &node);
		is_found = blob_equal(numbering_in(node.rrsets, kind != NAME_NUMBER).list, list);
	}
	arena_fini(&arena);
	return is_found;
}

/*
 * Check that a list exists, which means that it is recorded as ended, or that some name in the zone
 * comes from it. Otherwise a client that mistypes the name would see success while the real list
 * stays in force.
 * @return false if the call has been refused.
 */
static bool
check_list(struct http_call *call, struct blob list)
{
	struct node ended;

	if (!list_name_is_valid(list))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected the name of a synced list: 1 to %d characters of a-z, 0-9, '-' and "
		    "'_'",
		    LIST_NAME_MAX);
	const struct owner owner = ended_list_owner(list);
	const enum status status =
	    service_get(call->service, owner_blob(&owner), &call->arena, &ended);
	if (status != OK)
		return http_fail(call, status, NULL);
	if (ended.rrsets.len > 0)
		return true;
	const struct image_version *version = http_version_acquire(call);
	const bool exists = version != NULL && has_member(version, list);
	http_version_release(call);
	if (version == NULL)
		return http_refuse_no_zone(call);
	return exists ||
	    http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		"no list named '%s' is in use: give the name under which its file is synced",
		call->args[0]);
}

static void
set_ended(struct http_call *call, bool is_ended)
{
	const struct blob list = blob_of_text(call->args[0]);

	if (!check_list(call, list))
		return;
	http_change_create(call, CHANGE_INTERNAL);
	http_change_add_txt(call, SECTION_UPDATE, ended_list_owner(list),
	    is_ended ? CLASS_IN : CLASS_NONE, 0, "ended");
	http_submit(call);
	http_change_reply(
	    call, 200, json_pack("{ss,sb}", "name", call->args[0], "ended", is_ended));
}

void
http_end_list(struct http_call *call)
{
	set_ended(call, true);
}

void
http_resume_list(struct http_call *call)
{
	set_ended(call, false);
}
