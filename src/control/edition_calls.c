/*
 * The call `edition`. To show what a new edition would change, the client's
 * thread judges the request against a version of the image. The group does no
 * work for that.
 */
#include "control/edition_calls.h"

#include "base/check.h"
#include "control/internal.h"
#include "dns/rdata.h"
#include "e164/e164_name.h"
#include "judge/judge.h"
#include "query/image_view.h"
#include "record/scope.h"
#include "registry/edition.h"
#include "registry/sweep.h"
#include "sec/sec.h"

#include <stdio.h>
#include <stdlib.h>

enum { LISTED_MAX = 300000 }; /* numbers: the reply has to fit into a frame */

/* Whether e164d stops. */
static bool
is_over(void *arg)
{
	const struct session *session = arg;

	return session->control->is_stopping;
}

/* Make the request that begins the newest edition. */
static enum status
make_request(const struct session *session, struct arena *arena,
    struct request *out)
{
	static const struct blob whois = { (const uint8_t *)"\1w", 2 };
	const struct engine_access *access = session->control->access;
	struct node node;

	enum status status = access->get(access->arg, whois, arena, &node);
	if (status != OK)
		return status;
	edition_request(arena, out, node.rrsets);
	out->door = DOOR_CONTROL;
	out->actor.role = ROLE_AUTHORITY;
	sec_random(&out->id, sizeof out->id);
	return OK;
}

/* Whether a number without a route gets one. */
static bool
gets_route(const struct name_change *change)
{
	struct rrset rrset;

	return name_classify(change->owner).kind == NAME_NUMBER &&
	    change->flags_before == 0 && change->flags_after == 0 &&
	    rrset_find(change->added, TYPE_NAPTR, &rrset);
}

/* The numbers that would get a route, as far as the sweep has come. */
struct forecast {
	struct message *out;
	bool has_list;
	uint64_t n_routes;
	struct sweep sweep;
	bool has_more;
	struct outcome outcome;
};

/* Judge the request with one more change: it says where the sweep goes on. */
static enum status
foresee_step(struct forecast *forecast, struct arena *arena,
    const struct judge_env *env, struct request request)
{
	const struct owner done = forecast->sweep.last;
	const struct part *part = &forecast->outcome.part;
	struct request_rr *rrs = arena_alloc(arena,
	    (request.n_changes + 1) * sizeof *rrs);
	char text[TN_TEXT_MAX];

	memcpy(rrs, request.changes, request.n_changes * sizeof *rrs);
	rrs[request.n_changes++] = (struct request_rr){ .owner = sweep_owner,
		.type = TYPE_SWEEP_RECORD,
		.rclass = CLASS_IN,
		.rdata = sweep_encode(arena, &forecast->sweep) };
	request.changes = rrs;
	enum status status = judge_request(arena, env, &request,
	    &forecast->outcome);
	if (status == OK && forecast->outcome.rcode != 0)
		message_set_text(forecast->out, "obstacle",
		    forecast->outcome.reason.text);
	forecast->has_more = false;
	for (size_t i = 0; status == OK && i < part->n_changes; i++) {
		const struct name_change *change = &part->changes[i];
		if (blob_equal(change->owner, sweep_owner))
			forecast->has_more = sweep_read(&forecast->sweep,
			    change->added);
		if (!gets_route(change) ||
		    owner_compare(change->owner, owner_blob(&done)) <= 0)
			continue;
		if (++forecast->n_routes <= LISTED_MAX && forecast->has_list)
			message_append_text(forecast->out, "numbers",
			    tn_format(text, name_classify(change->owner).tn));
	}
	return status;
}

/* Describe what the newest edition would do to the numbers. */
static enum status
foresee(struct session *session, const struct image_version *version,
    bool has_list, struct message *out)
{
	const struct engine_access *access = session->control->access;
	struct forecast *forecast = calloc(1, sizeof *forecast);
	struct engine_status now;
	struct request request;
	struct image_view view;
	struct arena arena;
	enum status status;

	if (forecast == NULL)
		check_fail("memory", "forecast", __FILE__, __LINE__);
	forecast->out = out;
	forecast->has_list = has_list;
	access->status(access->arg, &now);
	image_view_init(&view, version, is_over, session);
	const struct judge_env env = { .view = &view.view,
		.apex = &now.apex,
		.now_ms = now.time_ms,
		.slot = now.slot_applied + 1 };
	arena_init(&arena);
	do {
		arena_reset(&arena);
		status = make_request(session, &arena, &request);
		if (status == OK)
			status = foresee_step(forecast, &arena, &env, request);
	} while (status == OK && forecast->has_more);
	message_set_number(out, "routes", forecast->n_routes);
	arena_fini(&arena);
	free(forecast);
	return view.is_cancelled ? ERR_CLOSED : status;
}

/* Tell how far a sweep has come, if one is under way. */
static void
tell_sweep(const struct engine_access *access, struct message *out)
{
	char text[TN_TEXT_MAX];
	struct sweep sweep;
	struct arena arena;
	struct node node;
	struct tn tn;

	arena_init(&arena);
	if (access->get(access->arg, sweep_owner, &arena, &node) == OK &&
	    sweep_read(&sweep, node.rrsets)) {
		(void)e164_name_read(&tn, sweep.last.bytes, sweep.last.len);
		message_set_text(out, "sweep", tn_format(text, tn));
	}
	arena_fini(&arena);
}

/* List the registrars that do not know the newest edition. */
static void
list_behind(const struct session *session, const struct engine_group *group,
    struct message *out)
{
	const struct engine_access *access = session->control->access;
	const char *self = session->control->settings->registrar;
	struct reason reason = { "" };

	message_set_list(out, "behind");
	for (unsigned i = 0; i < group->members.n; i++) {
		const struct registrar *row = &group->members.rows[i];
		/* one that is only invited shows its version when it joins */
		if (row->record.state == REGISTRAR_INVITED ||
		    strcmp(row->name, self) == 0)
			continue;
		unsigned known = access->software(access->arg, row->record.id)
				     .edition;
		if (known >= EDITION_NEWEST)
			continue;
		struct message *item = message_append(out, "behind");
		message_set_text(item, "name", row->name);
		message_set_flag(item, "connected", known != 0);
		reason_set(&reason,
		    known != 0 ? "%s is too old: install this version of e164d "
				 "there" :
				 "%s is not connected, so its version is not "
				 "known: start it, or remove it from the group",
		    row->name);
	}
	if (reason.text[0] != '\0')
		message_set_text(out, "obstacle", reason.text);
}

/* Begin the newest edition. @param out gets the result. */
static void
begin(struct session *session, struct message *out)
{
	struct pending *pending = pending_create();
	struct submission *submission = &pending->submission;

	enum status status = make_request(session, &submission->arena,
	    &submission->request);
	if (status != OK)
		message_set_error(out, status, status_text(status));
	else if (session_decide(session, pending, out))
		message_set_number(out, "edition", EDITION_NEWEST);
	pending_destroy(pending);
}

void
call_edition(struct session *session, const struct message *message)
{
	const struct engine_access *access = session->control->access;
	struct engine_group *group = calloc(1, sizeof *group);
	struct message *out = message_create();
	enum status status = OK;

	if (group == NULL)
		check_fail("memory", "group", __FILE__, __LINE__);
	access->group(access->arg, group);
	unsigned in_force = group->members.edition;
	message_set_number(out, "edition", in_force);
	message_set_number(out, "newest", EDITION_NEWEST);
	message_set_list(out, "news");
	for (unsigned i = in_force + 1; i <= EDITION_NEWEST; i++)
		message_append_text(out, "news", edition_news(i));
	if (in_force < EDITION_INHERITS) {
		const struct image_version *version = access->pin(access->arg);
		status = version == NULL ?
		    ERR_BUSY :
		    foresee(session, version, message_flag(message, "list"),
			out);
		if (version != NULL)
			access->unpin(access->arg, version);
	}
	if (in_force < EDITION_NEWEST)
		list_behind(session, group, out);
	const char *obstacle = message_text(out, "obstacle");
	if (status != OK)
		message_set_error(out, status, status_text(status));
	else if (message_flag(message, "begin") && obstacle != NULL)
		message_set_error(out, ERR_REFUSED, obstacle);
	else if (message_flag(message, "begin") && in_force < EDITION_NEWEST)
		begin(session, out);
	tell_sweep(access, out);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	free(group);
}
