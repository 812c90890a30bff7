/*
 * The health checks, one function for each row of checks.def. A check returns
 * its level and describes the problem and its remedy in one sentence. One
 * outage should trip one check, so a check stays silent about symptoms that
 * another check explains.
 */
#include "api/operations/checks.h"

#include "paxos/paxos.h"
#include "replica/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	LAG_MS = 5000,
	LAG_CRITICAL_MS = 300000,
	/* Warn for this long after a change that was forwarded to the leader has timed out. */
	TIMEOUT_WARNING_MS = 60000,
	ELECTION_S = 3,
	DISK_LOW_DIVISOR = 10,
	DISK_ENOUGH_MIB = 5 * 1024,
	/* Warn if there is no room for this many snapshots. replica/trim.c writes a snapshot only
	 * if there is room for two, so the warning comes before snapshots stop. */
	DISK_SNAPSHOTS = 3,
	/* Secondaries are polled every NOTIFIER_CHECK_MS, so an outage shows within 10 s. */
	SECONDARY_MS = 7000,
	IMAGE_LOW_DIVISOR = 10,
	IMAGE_FULL_DIVISOR = 50,
	/* A single carrier can fill 80% of the reply cache (storage/reply_cache.h), so warn before
	 * that. */
	REPLY_CACHE_HIGH_PERCENT = 70,
	REPLY_CACHE_FULL_PERCENT = 95,
	HOUR_S = 3600,
	CERTIFICATE_SHORT_S = 7 * 24 * HOUR_S,
	/* Warn if the DNSSEC signing clock is this far behind. A large zone needs 3 hours to catch
	 * up. */
	SIGNING_BEHIND_S = 6 * HOUR_S,
	/* A signature must have this much time left, because a secondary may serve it that long. */
	SIGNATURE_SHORT_S = 7 * 24 * HOUR_S,
	BACKUP_OLD_S = 48 * HOUR_S,
	OVERDUE_MS = 60 * 1000,
	OVERDUE_CRITICAL_MS = 15 * 60 * 1000,
	NAMES_ENOUGH = 100, /* a list of secondaries with this many bytes gets no further name */
};

/* Append a name to a comma-separated list. */
static void
list_add(struct reason *list, const char *name)
{
	const struct reason before = *list;

	reason_set(list, "%s%s%s", before.text, before.text[0] != '\0' ? ", " : "", name);
}

static bool
is_removed(const struct health_sample *sample)
{
	return strcmp(sample->status.role, "removed") == 0;
}

static enum health_level
check_serving(const struct health_sample *sample, struct reason *text)
{
	const struct engine_status *now = &sample->status;

	if (is_removed(sample)) {
		reason_set(text,
		    "this registrar was removed from its cluster and answers SERVFAIL: stop it");
		return HEALTH_CRITICAL;
	}
	if (now->is_expired) {
		reason_set(text,
		    "the zone has expired, and queries get SERVFAIL until this registrar has "
		    "caught up: %s",
		    now->has_quorum ? "see its log if this persists" :
				      "bring the other registrars back");
		return HEALTH_CRITICAL;
	}
	const char *remedy =
	    "see the log, and whether the links to this registrar pass large packets";
	if (!now->can_write || !engine_status_is_fresh(now, sample->mono_ms))
		remedy = "see the check 'disk' or 'changes'";
	if (now->is_left_behind) {
		reason_set(text,
		    "the cluster goes on without this registrar, so queries get SERVFAIL until it "
		    "has caught up: %s",
		    remedy);
		return HEALTH_CRITICAL;
	}
	if (strcmp(now->role, "voter") != 0 && strcmp(now->role, "learner") != 0) {
		reason_set(
		    text, "this registrar has not finished joining: see its log if this persists");
		return HEALTH_WARNING;
	}
	if (now->lag_ms < LAG_MS || now->slot_chosen == now->slot_applied)
		return HEALTH_OK;
	reason_set(text,
	    "answers are stale, because slot %" PRIu64 " has been missing for %" PRIu64 " s: %s",
	    now->slot_applied + 1, now->lag_ms / 1000, remedy);
	return now->lag_ms < LAG_CRITICAL_MS ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static enum health_level
check_majority(const struct health_sample *sample, struct reason *text)
{
	const struct engine_status *now = &sample->status;

	if (!now->can_write || is_removed(sample))
		return HEALTH_OK;
	if (now->has_quorum) {
		if (now->lag_ms < LAG_MS || now->slot_chosen > now->slot_applied)
			return HEALTH_OK;
		reason_set(text,
		    "slot %" PRIu64 " was proposed %" PRIu64
		    " s ago, and is not decided here: see whether the links of the leader %s pass "
		    "large packets",
		    now->slot_applied + 1, now->lag_ms / 1000, now->leader);
		return HEALTH_WARNING;
	}
	if (now->leaderless_s < ELECTION_S) {
		reason_set(text, "the cluster is electing a leader: check again");
		return HEALTH_WARNING;
	}
	if (now->unheard_leader[0] != '\0') {
		reason_set(text,
		    "changes fail here, because the link between %s and the leader %s is down; "
		    "other voters hear the leader: repair the link",
		    now->registrar, now->unheard_leader);
		return HEALTH_CRITICAL;
	}
	reason_set(text,
	    "changes fail, because fewer than %u of %u voters work together: run 'e164ctl check' "
	    "on the others, and start those that are down; if too many are lost for good, see "
	    "'e164ctl help recover'",
	    now->quorum, now->voters);
	return HEALTH_CRITICAL;
}

static enum health_level
check_forwarding(const struct health_sample *sample, struct reason *text)
{
	uint64_t ago_ms = health_sample_since_ms(sample, sample->status.timeout_ms);

	if (sample->status.timeout_ms == 0 || ago_ms >= TIMEOUT_WARNING_MS ||
	    !sample->status.has_quorum)
		return HEALTH_OK;
	reason_set(text,
	    "a change that was forwarded to the leader timed out %" PRIu64
	    " s ago: if the leader has not changed, see whether the link to %s passes large "
	    "packets",
	    ago_ms / 1000, sample->status.leader);
	return HEALTH_WARNING;
}

static enum health_level
check_changes(const struct health_sample *sample, struct reason *text)
{
	uint64_t stalled_ms = health_sample_since_ms(sample, sample->status.sampled_ms);

	/* A registrar that has lost its state is barred from voting, and the usual remedy is to
	 * replace it. That needs a quorum, so give different advice if there is none. */
	if (sample->status.has_lost_vote && sample->status.leaderless_s >= ELECTION_S) {
		reason_set(text,
		    "this registrar has lost its vote (state-lost in the log), and cannot be "
		    "replaced without a quorum: keep its state, and start the other voters; if too "
		    "few of them can vote, see 'e164ctl help recover'");
		return HEALTH_CRITICAL;
	}
	if (sample->status.problem[0] != '\0' && !sample->status.is_disk_full) {
		reason_set(text, "%s (see %s)", sample->status.problem,
		    sample->status.has_disk_failed ? "'e164ctl explain write-failed' first" :
						     "the log, and 'e164ctl explain'");
		return HEALTH_CRITICAL;
	}
	if (engine_status_is_fresh(&sample->status, sample->mono_ms))
		return HEALTH_OK;
	reason_set(text,
	    "this registrar has applied no changes for %" PRIu64
	    " s: see whether its disk hangs, and what its log says",
	    stalled_ms / 1000);
	return HEALTH_CRITICAL;
}

static enum health_level
check_disk(const struct health_sample *sample, struct reason *text)
{
	uint64_t space_mib = sample->measurements.disk_space >> 20;
	uint64_t required_bytes = DISK_SNAPSHOTS * sample->measurements.snapshot_bytes;

	if (sample->status.is_disk_full) {
		reason_set(text,
		    "this registrar accepts no changes, because only %" PRIu64
		    " MiB are free: free up space on its state disk",
		    sample->disk_free >> 20);
		return HEALTH_CRITICAL;
	}
	if (sample->measurements.disk_space < required_bytes) {
		reason_set(text,
		    "the next snapshot may not fit, and old changes cannot be deleted without it: "
		    "free %" PRIu64 " MiB on the state disk",
		    (required_bytes >> 20) - space_mib + 1);
		return HEALTH_WARNING;
	}
	if (sample->measurements.disk_space >= sample->disk_bytes / DISK_LOW_DIVISOR ||
	    space_mib >= DISK_ENOUGH_MIB)
		return HEALTH_OK;
	reason_set(text,
	    "changes will stop after another %" PRIu64 " MiB: free up space on the state disk",
	    space_mib);
	return HEALTH_WARNING;
}

static enum health_level
check_scrub(const struct health_sample *sample, struct reason *text)
{
	*text = sample->scrub.text;
	if (sample->scrub.result == SCRUB_CLEAN)
		return HEALTH_OK;
	return sample->scrub.result == SCRUB_AT_RISK ? HEALTH_CRITICAL : HEALTH_WARNING;
}

static enum health_level
check_retention(const struct health_sample *sample, struct reason *text)
{
	if (!sample->is_purge_overdue)
		return HEALTH_OK;
	reason_set(text,
	    "the purge of expired changes is failing or overdue, so personal data stays on disk: "
	    "look for retention-failed in the log, and run 'e164ctl scrub'");
	return HEALTH_WARNING;
}

static enum health_level
check_clock(const struct health_sample *sample, struct reason *text)
{
	long long skew_ms = llabs(sample->status.skew_ms);

	if (sample->status.jump_ms != 0) {
		reason_set(text,
		    "the system clock has jumped %lld s %s and is not used: correct it, or run "
		    "'e164ctl clock accept' if it is right",
		    (llabs(sample->status.jump_ms) + 500) / 1000,
		    sample->status.jump_ms > 0 ? "ahead" : "back");
		return HEALTH_CRITICAL;
	}
	if (sample->status.ahead_ms > FUDGE_MAX_S * 1000) {
		reason_set(text,
		    "the last change is dated %" PRIu64
		    " s ahead, so signed changes are refused: see 'e164ctl explain slot-ahead'",
		    sample->status.ahead_ms / 1000);
		return HEALTH_CRITICAL;
	}
	if (skew_ms <= PAXOS_SKEW_MS)
		return HEALTH_OK;
	reason_set(text,
	    "this clock is %lld s %s the cluster's: set it, and keep it synchronized with NTP",
	    (skew_ms + 500) / 1000, sample->status.skew_ms > 0 ? "behind" : "ahead of");
	return skew_ms < FUDGE_MAX_S * 1000 ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static enum health_level
check_registrars(const struct health_sample *sample, struct reason *text)
{
	struct reason down = { "" };
	struct reason behind = { "" };
	struct reason all = { "" };
	struct reason phrase;
	/* This counts the voters that are down, or too far behind to vote. */
	unsigned n_lost = 0;

	for (unsigned i = 0; i < sample->cluster.members.n && !is_removed(sample); i++) {
		const struct engine_peer *peer = &sample->cluster.peers[i];
		const struct registrar *row = &sample->cluster.members.rows[i];
		bool is_behind = peer->is_current && peer->lag_ms >= LAG_MS;
		if (!health_sample_is_active(sample, i) ||
		    (health_sample_is_up(sample, i) && !is_behind) ||
		    strcmp(row->name, sample->status.registrar) == 0)
			continue;
		n_lost += row->record.state == REGISTRAR_VOTER;
		reason_set(&phrase, "%s is %" PRIu64 " s behind", row->name, peer->lag_ms / 1000);
		if (is_behind)
			list_add(&behind, phrase.text);
		if (!health_sample_is_up(sample, i))
			list_add(&down, row->name);
	}
	if (down.text[0] != '\0')
		reason_set(&all, "no answer from %.180s", down.text);
	if (behind.text[0] != '\0')
		list_add(&all, behind.text);
	if (all.text[0] == '\0')
		return HEALTH_OK;
	bool has_no_spare = sample->status.has_quorum && n_lost > 0 &&
	    sample->status.quorum + n_lost == sample->status.voters;
	reason_set(&phrase, "; only %u of %u voters work, so the next loss stops the cluster",
	    sample->status.quorum, sample->status.voters);
	reason_set(text, "%.300s: run 'e164ctl check' there%.100s", all.text,
	    has_no_spare ? phrase.text : "");
	/* In a cluster of three, every restart leaves no spare voter. So the loss of a single voter
	 * is only a warning, even if the next loss would stop the cluster. */
	return has_no_spare && n_lost > 1 ? HEALTH_CRITICAL : HEALTH_WARNING;
}

static enum health_level
check_invitations(const struct health_sample *sample, struct reason *text)
{
	const struct registrar_table *members = &sample->cluster.members;
	struct reason names = { "" };

	for (unsigned i = 0; i < members->n; i++) {
		if (registrar_may_join(&members->rows[i].record, sample->wall_ms))
			list_add(&names, members->rows[i].name);
	}
	if (names.text[0] == '\0' || is_removed(sample))
		return HEALTH_OK;
	reason_set(text,
	    "whoever has the open invitation of %.300s can join and read all data: use it, or "
	    "withdraw it with 'e164ctl member remove NAME'%s",
	    names.text, sample->status.has_quorum ? "" : " once there is a quorum");
	return HEALTH_WARNING;
}

static enum health_level
check_versions(const struct health_sample *sample, struct reason *text)
{
	struct reason others = { "" };
	struct reason phrase;

	for (unsigned i = 0; i < sample->cluster.members.n; i++) {
		const struct software *theirs = &sample->software[i];
		const char *name = sample->cluster.members.rows[i].name;
		if (theirs->version[0] == '\0' ||
		    (strcmp(theirs->version, software_own.version) == 0 &&
			theirs->range.max == VERSION_MAX))
			continue;
		reason_set(&phrase, "%s runs %s", name, theirs->version);
		list_add(&others, phrase.text);
	}
	if (others.text[0] != '\0')
		reason_set(text,
		    "an upgrade is unfinished: this registrar runs %s, %.300s; install the same "
		    "release on all",
		    PACKAGE_VERSION, others.text);
	else if (sample->cluster.version < VERSION_MAX)
		reason_set(text,
		    "an upgrade is unfinished: the cluster has version %u, and this release "
		    "supports %d; once all registrars run it and none needs to go back, run "
		    "'e164ctl upgrade --finalize'",
		    sample->cluster.version, VERSION_MAX);
	else
		return HEALTH_OK;
	return HEALTH_WARNING;
}

static enum health_level
check_conf(const struct health_sample *sample, struct reason *text)
{
	struct reason others = { "" };

	for (unsigned i = 0; i < sample->cluster.members.n; i++) {
		const uint32_t theirs = sample->software[i].conf;
		if (theirs != 0 && theirs != sample->conf)
			list_add(&others, sample->cluster.members.rows[i].name);
	}
	if (others.text[0] == '\0')
		return HEALTH_OK;
	reason_set(text,
	    "the settings differ at %.300s, so results depend on the leader: give " CONF_SHARED
	    " the same values on all registrars",
	    others.text);
	return HEALTH_WARNING;
}

static enum health_level
check_reload(const struct health_sample *sample, struct reason *text)
{
	if (sample->reload_refusal.text[0] == '\0')
		return HEALTH_OK;
	reason_set(text,
	    "the last reload was refused, and the next start may fail too (%.340s): correct that, "
	    "and run 'e164ctl reload'",
	    sample->reload_refusal.text);
	return HEALTH_WARNING;
}

/* Secondaries with the same problem. There may be hundreds, so only the first few are named. */
struct secondary_list {
	struct reason names;
	unsigned n_unnamed;
};

static void
secondary_list_add(struct secondary_list *list, const struct engine_secondary *secondary)
{
	if (strlen(list->names.text) < NAMES_ENOUGH)
		list_add(&list->names, secondary->address);
	else
		list->n_unnamed++;
}

static struct reason
secondary_list_format(const struct secondary_list *list)
{
	struct reason text = list->names;

	if (list->n_unnamed > 0)
		reason_set(&text, "%.160s and %u more", list->names.text, list->n_unnamed);
	return text;
}

static enum health_level
check_secondaries(const struct health_sample *sample, struct reason *text)
{
	struct secondary_list all_newer = {};
	struct secondary_list all_silent = {};
	struct secondary_list all_behind = {};
	/* If we lag, a secondary may rightly be ahead of us: it also transfers
	 * from other registrars. */
	bool is_current = sample->status.has_quorum && sample->status.lag_ms < LAG_MS;

	/* A registrar that is not serving does not poll its secondaries. */
	if (is_removed(sample) || sample->status.is_expired || sample->status.is_left_behind)
		return HEALTH_OK;
	for (size_t i = 0; i < sample->n_secondaries; i++) {
		const struct engine_secondary *secondary = &sample->secondaries[i];
		if (health_sample_since_ms(sample, secondary->asked_ms) >= SECONDARY_MS)
			secondary_list_add(&all_silent, secondary);
		else if (is_current && strcmp(secondary->state, "newer") == 0)
			secondary_list_add(&all_newer, secondary);
		else if (health_sample_since_ms(sample, secondary->lacks_ms) >= SECONDARY_MS)
			secondary_list_add(&all_behind, secondary);
	}
	const struct reason newer = secondary_list_format(&all_newer);
	const struct reason silent = secondary_list_format(&all_silent);
	const struct reason behind = secondary_list_format(&all_behind);
	if (newer.text[0] != '\0') {
		reason_set(text,
		    "the serial of %.300s is ahead of ours, so changes do not get there: see "
		    "'e164ctl explain secondary-ahead'",
		    newer.text);
		return HEALTH_CRITICAL;
	}
	if (behind.text[0] != '\0')
		reason_set(text,
		    "old answers come from %.180s: look for failed transfers in the log "
		    "there%s%.180s",
		    behind.text, silent.text[0] != '\0' ? "; no answer from " : "", silent.text);
	else if (silent.text[0] != '\0')
		reason_set(text, "no answer from %.300s: check that it is running and has the zone",
		    silent.text);
	return text->text[0] != '\0' ? HEALTH_WARNING : HEALTH_OK;
}

static enum health_level
check_name_servers(const struct health_sample *sample, struct reason *text)
{
	char name[NAME_TEXT_MAX];

	if (sample->loopback_server.len == 0)
		return HEALTH_OK;
	reason_set(text,
	    "the name server %.100s has a loopback address, which other machines cannot reach: "
	    "run 'e164ctl ns NAME=ADDRESS' on its registrar, or else correct it with nsupdate",
	    dname_format(name, sizeof name, &sample->loopback_server));
	return HEALTH_WARNING;
}

static enum health_level
check_certificate(const struct health_sample *sample, struct reason *text)
{
	uint64_t now_s = sample->wall_ms / 1000;
	uint64_t expiry_s = sample->certificate_expiry_s;

	if (sample->certificate_lacks.text[0] != '\0') {
		reason_set(text,
		    "the self-signed certificate in use lacks%.250s: run 'e164ctl certificate "
		    "reissue', restart e164d, and give the new one to the proxy and other clients",
		    sample->certificate_lacks.text);
		return HEALTH_WARNING;
	}
	if (expiry_s == 0 || expiry_s > now_s + CERTIFICATE_SHORT_S)
		return HEALTH_OK;
	if (expiry_s <= now_s) {
		reason_set(text,
		    "the TLS certificate has expired, and strict clients refuse it: renew it, then "
		    "run 'e164ctl reload'");
		return HEALTH_CRITICAL;
	}
	reason_set(text,
	    "the TLS certificate expires in %" PRIu64 " h: renew it, then run 'e164ctl reload'",
	    (expiry_s - now_s) / HOUR_S);
	return HEALTH_WARNING;
}

static enum health_level
check_zone_size(const struct health_sample *sample, struct reason *text)
{
	const struct image_usage *usage = &sample->status.usage;
	size_t left = usage->max - usage->used;

	if (left >= usage->max / IMAGE_LOW_DIVISOR)
		return HEALTH_OK;
	reason_set(text,
	    "the zone uses %zu of %zu MiB, and changes stop when it is full: raise the setting "
	    "'zone-max-size', and restart",
	    usage->used >> 20, usage->max >> 20);
	return left >= usage->max / IMAGE_FULL_DIVISOR ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static enum health_level
check_reply_cache(const struct health_sample *sample, struct reason *text)
{
	if (sample->status.reply_cache_max == 0)
		return HEALTH_OK;
	uint64_t percent = sample->status.reply_cache * 100 / sample->status.reply_cache_max;
	if (percent < REPLY_CACHE_HIGH_PERCENT)
		return HEALTH_OK;
	reason_set(text,
	    "the reply cache is %" PRIu64 "%% full, and signed changes must wait at 100%%: find "
	    "the busiest sender with 'e164ctl history --raw'",
	    percent);
	return percent < REPLY_CACHE_FULL_PERCENT ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static enum health_level
check_dnssec(const struct health_sample *sample, struct reason *text)
{
	const struct engine_dnssec *now = &sample->dnssec;
	const struct signing *signing = &now->signing;
	uint64_t now_s = sample->wall_ms / 1000;

	if (signing->n_keys == 0)
		return HEALTH_OK;
	if (now->lacks_key) {
		reason_set(text,
		    "this registrar cannot open the key of the zone: unless the check 'scrub' "
		    "blames tls.pem, stop e164d, copy the file 'secrets' from another registrar or "
		    "a restored backup, and start e164d");
		return HEALTH_CRITICAL;
	}
	bool expires_soon = now->expires_s < now_s + SIGNATURE_SHORT_S;
	if (expires_soon ||
	    (sample->status.has_quorum && now_s > now->clock_s + SIGNING_BEHIND_S)) {
		reason_set(text,
		    "the signing clock is behind, and the oldest signature has %" PRIu64
		    " h left: see 'e164ctl dnssec status'",
		    now->expires_s > now_s ? (now->expires_s - now_s) / HOUR_S : 0);
		return expires_soon ? HEALTH_CRITICAL : HEALTH_WARNING;
	}
	if (signing->n_keys < 2 || signing->done == 0 || signing->is_going_insecure ||
	    signing->keys[1].seen != 0)
		return HEALTH_OK;
	reason_set(
	    text, "the rollover waits for the new DS at the parent: see 'e164ctl dnssec status'");
	return HEALTH_WARNING;
}

static enum health_level
check_orders(const struct health_sample *sample, struct reason *text)
{
	if (sample->overdue_ms < OVERDUE_MS || !sample->status.has_quorum ||
	    sample->status.lag_ms >= LAG_MS || llabs(sample->status.skew_ms) > PAXOS_SKEW_MS)
		return HEALTH_OK;
	reason_set(text,
	    "a port order is overdue by %" PRIu64
	    " s: after an outage, run 'e164ctl clock accept' on the leader %s if its clock is "
	    "right; otherwise see its log",
	    sample->overdue_ms / 1000, sample->status.leader);
	return sample->overdue_ms < OVERDUE_CRITICAL_MS ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static enum health_level
check_assertions(const struct health_sample *sample, struct reason *text)
{
	if (sample->rules_failures.count == 0 ||
	    health_sample_since_ms(sample, sample->rules_failures.last_ms) >= 24 * HOUR_S * 1000)
		return HEALTH_OK;
	reason_set(text,
	    "a request failed because of an internal error in e164d (%" PRIu64
	    " since the start): see 'e164ctl explain assertion-failed'",
	    sample->rules_failures.count);
	return HEALTH_WARNING;
}

static enum health_level
check_backup(const struct health_sample *sample, struct reason *text)
{
	uint64_t now_s = sample->wall_ms / 1000;

	if (sample->has_backup_key) {
		reason_set(text,
		    "backup.key is still in the state directory: move it off this machine, or "
		    "losing this disk makes all backups unreadable");
		return HEALTH_WARNING;
	}
	if (sample->backup == BACKUP_NEVER && sample->has_backup_timer) {
		reason_set(text,
		    "the backup timer is enabled, but no backup has succeeded yet: run 'systemctl "
		    "start e164d-backup'");
		return HEALTH_WARNING;
	}
	if (sample->backup == BACKUP_NEVER) {
		reason_set(text, "no backup was ever made here");
		return HEALTH_OK;
	}
	/* A date in the future would mask missing backups until then. */
	if (sample->backup == BACKUP_UNREADABLE || sample->backup_s > now_s + HOUR_S) {
		reason_set(text,
		    "the state file last-backup cannot be read, or has a wrong date: make a new "
		    "backup");
		return HEALTH_WARNING;
	}
	uint64_t age_s = now_s > sample->backup_s ? now_s - sample->backup_s : 0;
	bool is_old = age_s > BACKUP_OLD_S;
	reason_set(text, "the last backup is %" PRIu64 " h old%s", age_s / HOUR_S,
	    is_old ? ": make one, and find out why the nightly one fails" : "");
	return is_old ? HEALTH_WARNING : HEALTH_OK;
}

void
health_evaluate(struct health_finding out[HEALTH_CHECKS], const struct health_sample *sample)
{
	static const struct {
		const char *name;
		enum health_level (*run)(const struct health_sample *, struct reason *);
	} checks[] = {
#define CHECK(name, help) { #name, check_##name },
#include "api/operations/checks.def"
#undef CHECK
	};

	for (size_t i = 0; i < HEALTH_CHECKS; i++) {
		out[i] = (struct health_finding){ .name = checks[i].name };
		out[i].level = checks[i].run(sample, &out[i].text);
	}
}

bool
health_is_ready(const struct engine_status *status, uint64_t now_ms)
{
	return status->is_caught_up && !status->is_expired && !status->is_left_behind &&
	    status->problem[0] == '\0' && engine_status_is_fresh(status, now_ms);
}
