/*
 * The API routes for DNSSEC. They run the operator's commands, and explain the state of signing.
 *
 * Signatures get their validity periods from the signing clock, a timestamp that all servers of the
 * cluster share (model/signing.h). That clock counts ticks of SIGNING_TICK_S seconds.
 */
#include "api/routes.h"

#include "api/operations/status.h"
#include "base/encoding.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/rollover_schedule.h"
#include "model/soa.h"
#include "replica/service/service.h"

#include <stdio.h>
#include <string.h>

enum {
	/* The rollover schedule is safe only if the SOA's expire and all TTLs are within these
	 * limits. */
	EXPIRE_MAX_S = 7 * 86400,
	TTL_MAX_S = 86400,
	BEHIND_TICKS = 6,   /* warn if the signing clock is off by more ticks than this */
	NAMES_MAX = 100000, /* the most names that find_long_ttl examines */
};

static void
set_text(json_t *out, const char *name, const char *text)
{
	json_object_set_new(out, name, status_text_of(text));
}

static void
add_warning(json_t *out, const char *text)
{
	json_array_append_new(json_object_get(out, "warnings"), status_text_of(text));
}

static void
set_tick(json_t *out, const char *key, uint32_t tick)
{
	char text[TIME_TEXT];

	set_text(out, key, time_format(text, (uint64_t)tick * SIGNING_TICK_S * 1000));
}

static const char *
key_state(const struct signing *signing, unsigned i)
{
	if (signing->n_keys == 1)
		return "active";
	if (signing->clock < signing->keys[1].ready)
		return i == 0 ? "active" : "published";
	if (signing->done == 0)
		return i == 0 ? "retiring" : "introducing";
	return i == 0 ? "retired" : "active";
}

static void
set_keys(json_t *out, const struct signing *signing)
{
	char ds[sizeof "65535 255 255 " + 2 * SIGNING_DIGEST_LEN];

	for (unsigned i = 0; i < signing->n_keys; i++) {
		const struct signing_key *key = &signing->keys[i];
		size_t len =
		    (size_t)snprintf(ds, sizeof ds, "%u %d 2 ", key->tag, SIGNING_ALGORITHM);
		hex_format_upper(ds + len, key->digest, sizeof key->digest);
		json_t *item = json_pack("{si,ss,ss,sb,sb}", "tag", (int)key->tag, "state",
		    key_state(signing, i), "ds", ds, "ds_ready", key->ready <= signing->clock,
		    "ds_seen", key->seen != 0);
		set_tick(item, "ds_from", key->ready);
		json_array_append_new(json_object_get(out, "keys"), item);
	}
}

/* Report what the registry will do next in signing or in a key rollover, and when.
 * @param tick the due time, or 0 if there is none yet, because the operator must act first. */
static void
set_next(json_t *out, uint32_t tick, const char *what)
{
	set_text(out, "next", what);
	if (tick != 0)
		set_tick(out, "next_at", tick);
}

static void
set_steps(json_t *out, const struct signing *signing)
{
	const struct signing_key *key = &signing->keys[signing->n_keys - 1];
	const bool is_rolling = signing->n_keys == 2;

	if (signing->is_going_insecure) {
		set_next(out, rollover_signing_ends(signing), "keys and signatures are removed");
		if (signing->none == 0)
			set_text(out, "todo",
			    "have the parent delete the DS; when it serves none, run 'e164ctl "
			    "dnssec ds none'");
		return;
	}
	if (signing->clock < key->ready) {
		set_next(out, key->ready,
		    is_rolling ? "the new key begins to sign, and the parent may have its DS" :
				 "all secondaries and caches have the signed zone, so the parent "
				 "may have the DS");
		return;
	}
	if (is_rolling && signing->done == 0)
		set_next(out, rollover_all_signed(signing), "the new key has signed all names");
	else if (is_rolling)
		set_next(out, rollover_old_key_removal(signing), "the old key is removed");
	if (key->seen == 0)
		set_text(out, "todo",
		    "give the parent the record that 'e164ctl dnssec ds' prints; when it serves "
		    "that, run 'e164ctl dnssec ds seen'");
}

static void
warn_of_clock(json_t *out, const struct signing *signing)
{
	uint32_t now = signing_tick_at(clock_wall_ms());

	if (rollover_is_stalled(signing, now))
		set_text(out, "todo",
		    "all signatures have expired: check the time of the registrars, then run "
		    "'e164ctl dnssec resign'");
	else if (now > signing->clock + BEHIND_TICKS)
		add_warning(out,
		    "the signing clock is more than an hour behind: the cluster has no quorum, or "
		    "is catching up");
	else if (signing->clock > now + BEHIND_TICKS)
		add_warning(
		    out, "the signing clock is ahead of this machine's time: one of them is wrong");
}

/* Find a name with a longer TTL than the rollover schedule allows. Only delegations and addresses
 * can have one (model/ttl.h), so the search skips the names of numbers. */
static bool
find_long_ttl(const struct image_version *version, struct owner *out)
{
	const struct blob apex = { .data = NULL };
	struct image_rrset rrset;
	struct image_node node;

	out->len = 0;
	for (unsigned n = 0; n < NAMES_MAX; n++) {
		uint32_t cursor = 0;
		(void)image_find_exact(version, owner_blob(out), &node);
		while (image_rrset_next(&node, &cursor, &rrset)) {
			if (rrset.ttl > TTL_MAX_S)
				return true;
		}
		if (name_classify(owner_blob(out)).kind == NAME_NUMBER)
			owner_subtree_end(out, 2);
		if (!image_next_below(version, apex, owner_blob(out), out))
			break;
	}
	return false;
}

static void
warn_of_zone(json_t *out, const struct image_version *version, const struct dname *apex)
{
	char name[NAME_TEXT_MAX];
	struct reason reason;
	struct owner owner;
	struct arena arena;
	struct node node;
	struct blob soa;

	arena_init(&arena);
	image_get(version, (struct blob){ .data = NULL }, &arena, &node);
	if (rrset_only(node.rrsets, TYPE_SOA, &soa) == OK && soa_expire(soa) > EXPIRE_MAX_S)
		add_warning(out,
		    "the SOA's expire is above 7 days: a secondary that is cut off may serve "
		    "signatures that resolvers reject");
	arena_fini(&arena);
	if (!find_long_ttl(version, &owner))
		return;
	reason_set(&reason,
	    "%.200s has a TTL above a day: caches may keep a signature longer than its key is "
	    "published",
	    owner_format(name, sizeof name, owner_blob(&owner), apex));
	add_warning(out, reason.text);
}

static const char *
signing_state_name(const struct signing *signing)
{
	if (signing->n_keys == 0)
		return "unsigned";
	if (signing->is_going_insecure)
		return "going-insecure";
	return signing->n_keys == 2 ? "rolling" : "signed";
}

static void
describe(json_t *out, struct service *service)
{
	char zone[NAME_TEXT_MAX];
	struct engine_dnssec now;
	const struct signing *signing = &now.signing;

	service_dnssec(service, &now);
	set_text(out, "zone", dname_format(zone, sizeof zone, &service->serving->apex));
	set_text(out, "state", signing_state_name(signing));
	json_object_set_new(out, "keys", json_array());
	json_object_set_new(out, "warnings", json_array());
	status_add_dnssec(out, &now);
	if (signing->n_keys == 0)
		return;
	set_keys(out, signing);
	set_steps(out, signing);
	warn_of_clock(out, signing);
	const struct image_version *version = publish_acquire_shared(service->serving->publish);
	if (version == NULL)
		return;
	warn_of_zone(out, version, &service->serving->apex);
	publish_release_shared(service->serving->publish, version);
}

void
http_get_dnssec(struct http_call *call)
{
	json_t *out = json_object();

	describe(out, call->service);
	http_reply(call, 200, out);
}

void
http_command_dnssec(struct http_call *call)
{
	static const struct {
		const char *name;
		enum signing_verb verb;
	} commands[] = { { "enable", SIGNING_ENABLE }, { "roll", SIGNING_ROLL },
		{ "roll-now", SIGNING_ROLL_NOW }, { "resign", SIGNING_RESIGN },
		{ "disable", SIGNING_DISABLE }, { "ds-seen", SIGNING_DS_SEEN },
		{ "ds-none", SIGNING_DS_NONE }, { NULL, SIGNING_RESIGN } };
	struct engine *engine = call->service->engine;
	size_t i = 0;

	while (commands[i].name != NULL && strcmp(commands[i].name, call->args[0]) != 0)
		i++;
	if (commands[i].name == NULL) {
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "expected enable, roll, roll-now, resign, disable, ds-seen or ds-none");
		return;
	}
	struct signing_command command = { .verb = commands[i].verb };
	struct submission *submission = http_change_create(call, CHANGE_INTERNAL);
	if (command.verb == SIGNING_ENABLE || command.verb == SIGNING_ROLL ||
	    command.verb == SIGNING_ROLL_NOW)
		sign_key_generate(
		    &command.key, &engine_identity(engine)->zone, engine_secrets(engine));
	signing_request(&submission->arena, &submission->request, &command);
	if (http_submit(call) || http_change_refuse(call))
		http_get_dnssec(call);
}
