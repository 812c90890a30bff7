/*
 * The call `dnssec`: orders, and the state in words for the operator.
 */
#include "api/dnssec_calls.h"

#include "api/internal.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/rollover_schedule.h"
#include "model/soa.h"

#include <stdio.h>

enum {
	/* the rollover schedule holds for secondaries and caches up to these */
	EXPIRE_MAX_S = 7 * 86400,
	TTL_MAX_S = 86400,
	BEHIND_TICKS = 6,   /* of the clock, then the operator hears of it */
	NAMES_MAX = 100000, /* whose TTLs are looked at */
};

static void
set_stats(struct json_message *out, const struct engine_dnssec *now)
{
	uint64_t now_s = clock_wall_ms() / 1000;

	message_set_flag(out, "dnssec", now->signing.n_keys > 0);
	if (now->signing.n_keys == 0)
		return;
	message_set_number(out, "dnssec_clock_s", now->clock_s);
	message_set_number(out, "dnssec_oldest_age_s",
	    now_s > now->oldest_s ? now_s - now->oldest_s : 0);
	message_set_number(out, "dnssec_expires_in_s",
	    now->expires_s > now_s ? now->expires_s - now_s : 0);
	message_set_number(out, "dnssec_signatures_made", now->n_made);
	message_set_number(out, "dnssec_signatures_cached", now->n_cached);
	message_set_number(out, "dnssec_cache_entries", now->cache_entries);
	message_set_number(out, "dnssec_cache_max", now->cache_max);
}

void
dnssec_set_stats(struct json_message *out, struct service *service)
{
	struct engine_dnssec now;

	service_dnssec(service, &now);
	set_stats(out, &now);
}

static void
set_tick(struct json_message *out, const char *key, uint32_t tick)
{
	char text[TIME_TEXT];

	message_set_text(out, key,
	    time_format(text, (uint64_t)tick * SIGNING_TICK_S * 1000));
}

static const char *
key_state(const struct signing *signing, unsigned i)
{
	if (signing->n_keys == 1)
		return "signs";
	if (signing->clock < signing->keys[1].ready)
		return i == 0 ? "signs" : "published";
	if (signing->done == 0)
		return i == 0 ? "hands over" : "takes over";
	return i == 0 ? "retired" : "signs";
}

static void
set_keys(struct json_message *out, const struct signing *signing)
{
	char ds[sizeof "65535 255 255 " + 2 * SIGNING_DIGEST_LEN];

	for (unsigned i = 0; i < signing->n_keys; i++) {
		const struct signing_key *key = &signing->keys[i];
		struct json_message *item = message_append(out, "keys");
		size_t len = (size_t)snprintf(ds, sizeof ds, "%u %d 2 ",
		    key->tag, SIGNING_ALGORITHM);
		for (size_t k = 0; k < sizeof key->digest; k++)
			snprintf(ds + len + 2 * k, 3, "%02X", key->digest[k]);
		message_set_number(item, "tag", key->tag);
		message_set_text(item, "state", key_state(signing, i));
		message_set_text(item, "ds", ds);
		set_tick(item, "ds_from", key->ready);
		message_set_flag(item, "ds_ready",
		    key->ready <= signing->clock);
		message_set_flag(item, "ds_seen", key->seen != 0);
	}
}

/* Set the registry's next step. @param tick 0: it waits for the operator. */
static void
set_next(struct json_message *out, uint32_t tick, const char *what)
{
	message_set_text(out, "next", what);
	if (tick != 0)
		set_tick(out, "next_at", tick);
}

static void
set_steps(struct json_message *out, const struct signing *signing)
{
	const struct signing_key *key = &signing->keys[signing->n_keys - 1];
	const bool is_rolling = signing->n_keys == 2;

	if (signing->is_going_insecure) {
		set_next(out, rollover_signing_ends(signing),
		    "keys and signatures go");
		if (signing->none == 0)
			message_set_text(out, "todo",
			    "have the parent delete the DS; when it serves "
			    "none, run 'e164ctl dnssec ds none'");
		return;
	}
	if (signing->clock < key->ready) {
		set_next(out, key->ready,
		    is_rolling ? "the new key begins to sign, and the parent "
				 "may have its DS" :
				 "all secondaries and caches have the signed "
				 "zone, so the parent may have the DS");
		return;
	}
	if (is_rolling && signing->done == 0)
		set_next(out, rollover_all_signed(signing),
		    "the new key has signed all names");
	else if (is_rolling)
		set_next(out, rollover_old_key_removal(signing),
		    "the old key goes");
	if (key->seen == 0)
		message_set_text(out, "todo",
		    "give the parent the record that 'e164ctl dnssec ds' "
		    "prints; when it serves that, run 'e164ctl dnssec ds "
		    "seen'");
}

static void
warn_of_clock(struct json_message *out, const struct signing *signing)
{
	uint32_t now = signing_tick_at(clock_wall_ms());

	if (rollover_is_stalled(signing, now))
		message_set_text(out, "todo",
		    "all signatures have expired: check the time of the "
		    "registrars, then run 'e164ctl dnssec resign'");
	else if (now > signing->clock + BEHIND_TICKS)
		message_append_text(out, "warnings",
		    "the signing clock is more than an hour behind: the "
		    "cluster "
		    "has no majority, or catches up");
	else if (signing->clock > now + BEHIND_TICKS)
		message_append_text(out, "warnings",
		    "the signing clock is ahead of this machine's time: one of "
		    "them is wrong");
}

/* Find a name with a longer TTL than the rollover schedule allows. Only
 * delegations and addresses can have one (model/ttl.h), so numbers are left
 * out. */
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
warn_of_zone(struct json_message *out, const struct image_version *version,
    const struct dname *apex)
{
	char name[NAME_TEXT_MAX];
	struct reason reason;
	struct owner owner;
	struct arena arena;
	struct node node;
	struct blob soa;

	arena_init(&arena);
	image_get(version, (struct blob){ .data = NULL }, &arena, &node);
	if (rrset_only(node.rrsets, TYPE_SOA, &soa) == OK &&
	    soa_expire(soa) > EXPIRE_MAX_S)
		message_append_text(out, "warnings",
		    "the SOA's expire is above 7 days: a secondary that is cut "
		    "off may serve signatures that resolvers reject");
	arena_fini(&arena);
	if (!find_long_ttl(version, &owner))
		return;
	reason_set(&reason,
	    "%.200s has a TTL above a day: caches may keep a signature longer "
	    "than its key is published",
	    owner_format(name, sizeof name, owner_blob(&owner), apex));
	message_append_text(out, "warnings", reason.text);
}

static void
describe(struct json_message *out, struct service *service)
{
	char zone[NAME_TEXT_MAX];
	struct engine_status status;
	struct engine_dnssec now;
	const struct signing *signing = &now.signing;

	service_status(service, &status);
	service_dnssec(service, &now);
	message_set_text(out, "zone",
	    dname_format(zone, sizeof zone, &status.apex));
	message_set_text(out, "state",
	    signing->n_keys == 0           ? "unsigned" :
		signing->is_going_insecure ? "leaving" :
		signing->n_keys == 2       ? "rolling" :
					     "signed");
	message_set_list(out, "keys");
	message_set_list(out, "warnings");
	set_stats(out, &now);
	if (signing->n_keys == 0)
		return;
	set_keys(out, signing);
	set_steps(out, signing);
	warn_of_clock(out, signing);
	const struct image_version
	    *version = publish_acquire_shared(service->publish);
	if (version == NULL)
		return;
	warn_of_zone(out, version, &status.apex);
	publish_release_shared(service->publish, version);
}

/* Have the cluster carry out an order. @return false: out has the error. */
static bool
give_order(struct session *session, enum signing_verb verb,
    struct json_message *out)
{
	struct service *service = session->control->service;
	struct pending *pending = pending_create();
	struct request *request = &pending->submission.request;
	struct signing_command order = { .verb = verb };

	if (verb == SIGNING_ENABLE || verb == SIGNING_ROLL ||
	    verb == SIGNING_ROLL_NOW)
		sign_key_generate(&order.key,
		    &engine_identity(service->engine)->zone,
		    engine_secrets(service->engine));
	signing_request(&pending->submission.arena, request, &order);
	sec_random(&request->id, sizeof request->id);
	bool is_done = session_decide(session, pending, out);
	pending_destroy(pending);
	return is_done;
}

void
call_dnssec(struct session *session, const struct json_message *message)
{
	uint64_t verb = 0;
	bool has_order = message_number(message, "order", &verb);

	if (has_order && (verb < SIGNING_RESIGN || verb > SIGNING_DS_NONE)) {
		session_refuse(session, ERR_UNSUPPORTED,
		    "e164d does not know this order; use the e164ctl of its "
		    "version");
		return;
	}
	struct json_message *out = message_create();
	if (!has_order || give_order(session, (enum signing_verb)verb, out))
		describe(out, session->control->service);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
}
