/*
 * The API routes about this server: its status, health checks and metrics, its clock, its scrubs
 * (checks of its files for corruption), and its TLS certificate.
 */
#include "api/operations/status.h"

#include "api/operations/checks.h"
#include "api/operations/metrics.h"
#include "api/routes.h"
#include "base/encoding.h"
#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "replica/clock_guard.h"
#include "replica/service/cluster_health.h"
#include "replica/service/service.h"
#include "storage/vital_files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* --- status */

static void
set_number(json_t *out, const char *name, uint64_t number)
{
	json_object_set_new(out, name, json_integer(JSON_INT(number)));
}

/* Return the time from `from` to `to`, or 0 if that would be negative. */
static uint64_t
elapsed(uint64_t from, uint64_t to)
{
	return to > from ? to - from : 0;
}

void
status_add_dnssec(json_t *out, const struct engine_dnssec *now)
{
	const uint64_t now_s = clock_wall_ms() / 1000;

	json_object_set_new(out, "dnssec", json_boolean(now->signing.n_keys));
	if (now->signing.n_keys == 0)
		return;
	set_number(out, "dnssec_clock_s", now->clock_s);
	set_number(out, "dnssec_oldest_age_s", elapsed(now->oldest_s, now_s));
	set_number(out, "dnssec_expires_in_s", elapsed(now_s, now->expires_s));
	set_number(out, "dnssec_signatures_made", now->n_made);
	set_number(out, "dnssec_signatures_cached", now->n_cached);
	set_number(out, "dnssec_cache_entries", now->cache_entries);
	set_number(out, "dnssec_cache_max", now->cache_max);
}

static json_t *
describe_state(const struct engine_status *now)
{
	char zone[NAME_TEXT_MAX];
	char prefix[1 + APEX_DIGITS_CAP] = "+";
	char cluster[2 * sizeof now->cluster + 1];
	char hash[2 * HASH_LEN + 1];
	char digest[4 * 16 + 1];

	hex_format(cluster, now->cluster, sizeof now->cluster);
	for (size_t i = 0; i < 4; i++)
		snprintf(digest + 16 * i, 17, "%016" PRIx64, now->digest.lane[i]);
	hex_format(hash, now->hash.bytes, HASH_LEN);
	apex_digits(prefix + 1, &now->apex);
	return json_pack("{ss,ss,ss,ss,ss,so,sb,sb,sb,sb,ss,so,ss,so,ss}", "registrar",
	    now->registrar, "zone", dname_format(zone, sizeof zone, &now->apex), "prefix",
	    prefix[1] != '\0' ? prefix : "", "role", now->role != NULL ? now->role : "", "leader",
	    now->leader, "problem", status_text_of(now->problem), "handshake_done",
	    now->is_handshake_done, "membership_committed", now->is_membership_committed, "paused",
	    now->is_paused, "expired", now->is_expired || now->is_left_behind, "cluster", cluster,
	    "registry", json_sprintf("%016" PRIx64, identity_registry(now->cluster)), "digest",
	    digest, "head", json_sprintf("%" PRIu64 " %s", now->slot_applied, hash), "version",
	    PACKAGE_VERSION);
}

static json_t *
describe_secondaries(struct service *service)
{
	struct engine_secondary all[CONF_SECONDARIES_MAX];
	const size_t n = notifier_report(service->notifier, all);
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(list,
		    json_pack("{ss,ss,sI}", "address", all[i].address, "state", all[i].state,
			"serial", JSON_INT(all[i].serial)));
	return list;
}

void
http_get_status(struct http_call *call)
{
	struct named_counter counters[NAMED_COUNTERS_MAX];
	struct engine_status now = { .serial = 0 };
	struct engine_dnssec dnssec;
	struct country country;

	service_status(call->service, &now);
	json_t *out = describe_state(&now);
	if (http_registry_country(call, &country))
		json_object_set_new(out, "country", json_string(country.region));
	json_object_set_new(out, "ready", json_boolean(health_is_ready(&now, clock_mono_ms())));
	json_object_set_new(out, "tls_pin", json_string(now.tls_pin));
	json_object_set_new(out, "largest_carrier", json_string(now.largest.ocn));
	set_number(out, "serial", now.serial);
	set_number(out, "slot_chosen", now.slot_chosen);
	set_number(out, "slot_applied", now.slot_applied);
	set_number(out, "slot_stored", now.slot_stored);
	set_number(out, "slot_first", now.slot_first);
	set_number(out, "voters", now.voters);
	set_number(out, "quorum", now.quorum);
	set_number(out, "round", now.round);
	set_number(out, "numbers", now.usage.numbers);
	set_number(out, "aging", now.aging);
	set_number(out, "names", now.usage.names);
	set_number(out, "records", now.usage.records);
	set_number(out, "image_bytes", now.usage.used);
	set_number(out, "image_max", now.usage.max);
	set_number(out, "largest_memory", now.largest.bytes);
	set_number(out, "largest_private", now.largest.private_bytes);
	set_number(out, "last_change_ms", now.time_ms);
	set_number(out, "uptime_s", elapsed(now.started_ms, clock_wall_ms()) / 1000);
	set_number(out, "retention_s", call->serving->conf->retention_ms / 1000);
	json_object_set_new(out, "secondaries", describe_secondaries(call->service));
	service_dnssec(call->service, &dnssec);
	status_add_dnssec(out, &dnssec);
	const size_t n = service_counters(call->service, counters);
	for (size_t i = 0; i < n; i++)
		set_number(out, counters[i].name, counters[i].value);
	http_reply(call, 200, out);
}

bool
status_check_ready(struct http_call *call)
{
	struct engine_status now;

	service_status(call->service, &now);
	return health_is_ready(&now, clock_mono_ms()) ||
	    http_refuse(call, 503, ERROR_CODE_NOT_DECIDED, NULL,
		"this registrar has not caught up with a leader, or accepts no changes: "
		"try again, or ask another");
}

void
http_get_ready(struct http_call *call)
{
	if (status_check_ready(call))
		http_get_health(call);
}

/* --- checks and metrics */

/* Run the checks, and list those that have at least this level. */
static json_t *
run_checks(const struct health_sample *sample, enum health_level least)
{
	struct health_finding findings[HEALTH_CHECKS];
	json_t *checks = json_array();

	health_evaluate(findings, sample);
	for (size_t i = 0; i < HEALTH_CHECKS; i++) {
		if (findings[i].level >= least)
			json_array_append_new(checks,
			    json_pack("{ss,si,so}", "name", findings[i].name, "level",
				(int)findings[i].level, "text",
				status_text_of(findings[i].text.text)));
	}
	return checks;
}

/* Return the highest level in a list of checks, or -1 if the list is not in the form that
 * run_checks produces. */
static int
worst_level(const json_t *checks)
{
	int worst = json_is_array(checks) ? HEALTH_OK : -1;

	for (size_t i = 0; i < json_array_size(checks); i++) {
		const char *name;
		const char *text;
		json_int_t level;
		if (json_unpack(json_array_get(checks, i), "{ss,sI,ss!}", "name", &name, "level",
			&level, "text", &text) != 0 ||
		    level < HEALTH_OK || level > HEALTH_CRITICAL)
			return -1;
		worst = level > worst ? (int)level : worst;
	}
	return worst;
}

static json_t *
describe_dns_addresses(struct service *service)
{
	struct net_address addresses[CONF_ADDRESSES_MAX];
	const size_t n = reload_dns_addresses(&service->serving->reload, addresses);
	char text[NET_ADDRESS_TEXT];
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(
		    list, json_string(net_address_format(text, sizeof text, &addresses[i])));
	return list;
}

void
http_get_checks(struct http_call *call)
{
	struct health_sample *sample = health_sample_gather(call->service);
	const struct engine_status *now = &sample->status;
	json_t *checks = run_checks(sample, HEALTH_OK);
	char zone[NAME_TEXT_MAX];

	http_reply(call, 200,
	    json_pack("{si,so,ss,so,so}", "level", worst_level(checks), "summary",
		json_sprintf("%s serves %" PRIu64 " number%s at serial %" PRIu32 ", leader: %s",
		    now->registrar, now->usage.numbers, now->usage.numbers == 1 ? "" : "s",
		    now->serial, now->leader[0] != '\0' ? now->leader : "none"),
		"zone", dname_format(zone, sizeof zone, &now->apex), "listen_dns",
		describe_dns_addresses(call->service), "checks", checks));
	free(sample);
}

void
status_share_checks(struct service *service)
{
	if (!cluster_health_is_wanted(service->cluster))
		return;
	struct health_sample *sample = health_sample_gather(service);
	json_t *failed = run_checks(sample, HEALTH_WARNING);
	char report[CLUSTER_HEALTH_MAX];
	const size_t len = json_dumpb(failed, report, sizeof report, JSON_COMPACT);

	if (len <= sizeof report)
		cluster_health_send(
		    service->cluster, (struct blob){ (const uint8_t *)report, len });
	json_decref(failed);
	free(sample);
}

static json_t *
describe_health(struct http_call *call, const struct health_sample *sample, unsigned member)
{
	const struct registrar *row = &sample->cluster.members.rows[member];
	const bool is_up = health_sample_is_up(sample, member);
	json_t *failed = NULL;

	if (strcmp(row->name, sample->status.registrar) == 0) {
		failed = run_checks(sample, HEALTH_WARNING);
	} else if (is_up) {
		const struct blob report =
		    cluster_health_get(call->service->cluster, row->record.id, &call->arena);
		failed = json_loadb((const char *)report.data, report.len, 0, NULL);
	}
	const int level = worst_level(failed);
	if (level >= 0)
		return json_pack("{ss,ss,si,so}", "name", row->name, "status", "up", "level", level,
		    "failed", failed);
	json_decref(failed);
	return json_pack("{ss,ss,si,s[]}", "name", row->name, "status", is_up ? "silent" : "down",
	    "level", HEALTH_CRITICAL, "failed");
}

void
http_get_cluster_checks(struct http_call *call)
{
	struct health_sample *sample = health_sample_gather(call->service);
	json_t *items = json_array();

	for (unsigned i = 0; i < sample->cluster.members.n; i++) {
		if (health_sample_is_active(sample, i))
			json_array_append_new(items, describe_health(call, sample, i));
	}
	http_reply(call, 200, json_pack("{so}", "items", items));
	free(sample);
}

void
http_get_metrics(struct http_call *call)
{
	status_reply_metrics(call, health_sample_gather(call->service), METRICS_OF_REGISTRAR);
}

/* --- scrubs */

void
http_get_scrub(struct http_call *call)
{
	struct scrub_report report;

	scrubber_report(call->service->scrubber, &report);
	http_reply(call, 200,
	    json_pack("{sb,sb,sb,so}", "running", report.is_running, "done",
		!report.is_running && report.ended_ms != 0, "corrupt",
		report.result > SCRUB_REPAIRED, "text", status_text_of(report.text.text)));
}

void
http_start_scrub(struct http_call *call)
{
	scrubber_request(call->service->scrubber);
	http_get_scrub(call);
}

/* --- the clock and the certificate */

void
http_get_clock(struct http_call *call)
{
	const struct clock_state state =
	    clock_guard_state(engine_clock_guard(call->service->engine));
	const uint64_t now_ms = clock_wall_ms();

	http_reply(call, 200,
	    json_pack("{sI,sI,sI}", "time_ms", JSON_INT(now_ms), "system_ms",
		JSON_INT(now_ms + (uint64_t)state.jump_ms), "probation_s",
		JSON_INT((state.probation_ms + 999) / 1000)));
}

void
http_accept_clock(struct http_call *call)
{
	status_log_request(call, "clock accept");
	clock_guard_accept(engine_clock_guard(call->service->engine));
	http_get_clock(call);
}

void
http_reissue_certificate(struct http_call *call)
{
	struct tls_names names = call->serving->tls_names;
	enum status status = OK;
	struct reason reason = { "" };

	names.must_cover = names.missing[0] != '\0';
	if (names.must_cover)
		status =
		    vital_files_load(engine_vital_files(call->service->engine), &names, &reason);
	if (status == OK)
		http_reply(call, 200, json_pack("{sb}", "reissued", names.must_cover));
	else
		http_fail(call, status, &reason);
}
