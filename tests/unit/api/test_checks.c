/*
 * api/checks: the conditions that a system test cannot bring about soon.
 */
#include "unit/unit.h"

#include "api/operations/checks.h"

#include <stdio.h>
#include <string.h>

static struct health_sample f;
static struct health_finding findings[HEALTH_CHECKS];

/* The leader of a healthy cluster of three. */
static int
set_up(void **state)
{
	(void)state;
	memset(&f, 0, sizeof f);
	f.mono_ms = 100000;
	f.status = (struct engine_status){ .registrar = "r1",
		.role = "voter",
		.has_quorum = true,
		.can_write = true,
		.sampled_ms = f.mono_ms,
		.usage.max = 1000,
		.reply_cache_max = 100 };
	f.cluster.version = VERSION_MAX;
	f.cluster.members.n = 3;
	for (unsigned i = 0; i < 3; i++) {
		struct registrar *row = &f.cluster.members.rows[i];
		snprintf(row->name, sizeof row->name, "r%u", i + 1);
		row->record.state = REGISTRAR_VOTER;
		f.cluster.peers[i].is_connected = f.cluster.peers[i].is_current = true;
		if (i > 0)
			f.software[i] = software_own;
	}
	return 0;
}

#define FIXTURE set_up, NULL

/* One check has this level and these words, and all others are good. */
static void
assert_only(enum health_check check, enum health_level level, const char *words)
{
	health_evaluate(findings, &f);
	for (unsigned i = 0; i < HEALTH_CHECKS; i++)
		assert_int_equal(findings[i].level, i == check ? level : HEALTH_OK);
	assert_non_null(strstr(findings[check].text.text, words));
}

/* Rule: a registrar that answers SERVFAIL is critical. */
TEST(health_evaluate__not_serving__critical, FIXTURE)
{
	f.status.role = "syncing";
	assert_only(HEALTH_CHECK_serving, HEALTH_WARNING, "joining");
	f.status.is_expired = true;
	assert_only(HEALTH_CHECK_serving, HEALTH_CRITICAL, "expired");
	f.status.role = "removed";
	f.status.has_quorum = f.cluster.peers[1].is_connected = false;
	assert_only(HEALTH_CHECK_serving, HEALTH_CRITICAL, "removed");
}

/* Rule: the age of a missing slot counts, not the number of slots. */
TEST(health_evaluate__slot_missing__by_age, FIXTURE)
{
	f.status.slot_chosen = f.cluster.peers[1].lag = 100000;
	f.status.lag_ms = f.cluster.peers[1].lag_ms = 4999;
	assert_only(HEALTH_CHECK_serving, HEALTH_OK, "");
	f.status.slot_chosen = 1;
	f.status.lag_ms = 5000;
	assert_only(HEALTH_CHECK_serving, HEALTH_WARNING, "missing for 5 s");
	f.status.lag_ms = 300000;
	assert_only(HEALTH_CHECK_serving, HEALTH_CRITICAL, "missing for 300 s");
	f.status.slot_chosen = 0;
	assert_only(HEALTH_CHECK_majority, HEALTH_WARNING, "not decided");
}

/* Rule: without a quorum, no check advises only what takes one. */
TEST(health_evaluate__vote_and_quorum_lost__advises_recover, FIXTURE)
{
	strcpy(f.status.problem, "run member remove");
	f.status.has_lost_vote = true;
	assert_only(HEALTH_CHECK_changes, HEALTH_CRITICAL, "member remove");
	f.status.has_quorum = false;
	f.status.leaderless_s = 10;
	health_evaluate(findings, &f);
	assert_non_null(strstr(findings[HEALTH_CHECK_changes].text.text, "recover"));
	assert_non_null(strstr(findings[HEALTH_CHECK_majority].text.text, "recover"));
}

/* Rule: a forwarded request that has timed out is reported for a minute. */
TEST(health_evaluate__forwarded_request_timed_out__warns, FIXTURE)
{
	f.status.timeout_ms = f.mono_ms - 59000;
	assert_only(HEALTH_CHECK_forwarding, HEALTH_WARNING, "59 s ago");
	f.status.timeout_ms -= 1000;
	assert_only(HEALTH_CHECK_forwarding, HEALTH_OK, "");
}

/* Rule: an overdue order is reported, unless an outage explains it. */
TEST(health_evaluate__order_overdue__by_age, FIXTURE)
{
	f.overdue_ms = 59999;
	assert_only(HEALTH_CHECK_orders, HEALTH_OK, "");
	f.overdue_ms = 60000;
	assert_only(HEALTH_CHECK_orders, HEALTH_WARNING, "overdue by 60 s");
	f.overdue_ms = 900000;
	assert_only(HEALTH_CHECK_orders, HEALTH_CRITICAL, "overdue by 900 s");
	f.status.has_quorum = false;
	assert_only(HEALTH_CHECK_majority, HEALTH_WARNING, "electing");
}

/* Rule: 9 of 20 down is not the same as 1 of 20. A voter that is behind is
 * lost, too; a learner is not. */
TEST(health_evaluate__no_voter_to_spare__says_so, FIXTURE)
{
	f.status.voters = 3;
	f.status.quorum = 2;
	f.cluster.peers[1].is_connected = false;
	assert_only(HEALTH_CHECK_registrars, HEALTH_WARNING, "next loss");
	f.status.voters = 20;
	f.status.quorum = 11;
	f.cluster.members.n = 21;
	for (unsigned i = 3; i < 21; i++) {
		f.cluster.members.rows[i].record.state =
		    i < 20 ? REGISTRAR_VOTER : REGISTRAR_LEARNER;
		f.cluster.peers[i].is_connected = i < 13;
	}
	assert_only(HEALTH_CHECK_registrars, HEALTH_WARNING, "no answer");
	assert_null(strstr(findings[HEALTH_CHECK_registrars].text.text, "next loss"));
	f.cluster.peers[2].lag_ms = 5000;
	assert_only(HEALTH_CHECK_registrars, HEALTH_CRITICAL,
	    "only 11 of 20 voters work, so the next loss");
}

/* Rule: an election wakes nobody up. */
TEST(health_evaluate__no_leader__critical_after_an_election, FIXTURE)
{
	f.status.has_quorum = false;
	f.status.leaderless_s = 2;
	assert_only(HEALTH_CHECK_majority, HEALTH_WARNING, "electing");
	f.status.leaderless_s = 3;
	assert_only(HEALTH_CHECK_majority, HEALTH_CRITICAL, "changes fail");
	strcpy(f.status.unheard_leader, "r2");
	assert_only(HEALTH_CHECK_majority, HEALTH_CRITICAL, "link between r1 and the leader r2");
}

/* Rule: a disk that hangs or fails is critical, although the last word of the
 * engine thread was good, and does not look like a lost majority. */
TEST(health_evaluate__cannot_write__critical, FIXTURE)
{
	f.mono_ms += 5000;
	assert_only(HEALTH_CHECK_changes, HEALTH_CRITICAL, "for 5 s");
	f.status.can_write = f.status.has_quorum = false;
	strcpy(f.status.problem, "a sync has failed");
	assert_only(HEALTH_CHECK_changes, HEALTH_CRITICAL, "a sync has failed");
}

/* Rule: a large disk does not warn at a tenth. */
TEST(health_evaluate__large_disk__warns_late, FIXTURE)
{
	f.disk_bytes = UINT64_C(1) << 40;
	f.measurements.disk_space = UINT64_C(5) << 30;
	assert_only(HEALTH_CHECK_disk, HEALTH_OK, "");
	f.measurements.disk_space--;
	assert_only(HEALTH_CHECK_disk, HEALTH_WARNING, "5119 MiB");
}

/* Rule: the warning comes while a snapshot can still be written. */
TEST(health_evaluate__large_snapshot__warns_early, FIXTURE)
{
	f.measurements.snapshot_bytes = UINT64_C(4) << 30;
	f.measurements.disk_space = UINT64_C(12) << 30;
	assert_only(HEALTH_CHECK_disk, HEALTH_OK, "");
	f.measurements.disk_space--;
	assert_only(HEALTH_CHECK_disk, HEALTH_WARNING, "next snapshot");
}

/* Rule: somebody hears of signatures that are not renewed long before they
 * expire, and of a rollover that waits. */
TEST(health_evaluate__signing_clock_stands__warns_then_critical, FIXTURE)
{
	const uint64_t hour_ms = 3600 * 1000;

	f.dnssec.signing.n_keys = 1;
	f.dnssec.expires_s = 21 * 86400;
	f.wall_ms = 6 * hour_ms;
	assert_only(HEALTH_CHECK_dnssec, HEALTH_OK, "");
	f.dnssec.signing.n_keys = 2;
	f.dnssec.signing.done = 1;
	assert_only(HEALTH_CHECK_dnssec, HEALTH_WARNING, "new DS");
	f.wall_ms = 7 * hour_ms;
	assert_only(HEALTH_CHECK_dnssec, HEALTH_WARNING, "497 h");
	f.wall_ms = 15 * 24 * hour_ms;
	assert_only(HEALTH_CHECK_dnssec, HEALTH_CRITICAL, "144 h");
	f.dnssec.lacks_key = true;
	assert_only(HEALTH_CHECK_dnssec, HEALTH_CRITICAL, "secrets");
}

/* Rule: a change of the future stops signed changes, whatever the clocks. */
TEST(health_evaluate__slot_ahead__critical, FIXTURE)
{
	f.status.ahead_ms = 301000;
	assert_only(HEALTH_CHECK_clock, HEALTH_CRITICAL, "301 s ahead");
}

/* Rule: a jump is critical although the time in use agrees with the
 * cluster's. */
TEST(health_evaluate__clock_jumped__critical, FIXTURE)
{
	f.status.jump_ms = -61000;
	assert_only(HEALTH_CHECK_clock, HEALTH_CRITICAL, "jumped 61 s back");
}

/* Rule: only active registrars are reported, and only a known lag counts. */
TEST(health_evaluate__other_registrars__named, FIXTURE)
{
	f.cluster.peers[1].lag_ms = 5000;
	assert_only(HEALTH_CHECK_registrars, HEALTH_WARNING, "r2 is 5 s behind:");
	f.cluster.peers[1].is_current = f.cluster.peers[2].is_connected = false;
	f.cluster.members.rows[2].record.state = REGISTRAR_JOINING;
	assert_only(HEALTH_CHECK_registrars, HEALTH_OK, "");
	f.software[1] = (struct software){ .version = "99.0" };
	f.software[2] = (struct software){ .version = "" };
	assert_only(HEALTH_CHECK_versions, HEALTH_WARNING, PACKAGE_VERSION ", r2 runs 99.0;");
	f.software[1] = software_own;
	f.cluster.version--;
	assert_only(HEALTH_CHECK_versions, HEALTH_WARNING, "upgrade --finalize");
}

/* Rule: an invitation is reported for as long as it works. */
TEST(health_evaluate__open_invitation__named, FIXTURE)
{
	struct registrar_record *record = &f.cluster.members.rows[2].record;

	record->state = REGISTRAR_INVITED;
	record->changed_ms = f.wall_ms;
	assert_only(HEALTH_CHECK_invitations, HEALTH_WARNING, "invitation of r3 ");
	f.wall_ms += 24 * 3600 * 1000;
	assert_only(HEALTH_CHECK_invitations, HEALTH_OK, "");
}

/* Rule: a registrar that is cut off does not blame a secondary for having the
 * changes of the others. */
TEST(health_evaluate__secondary_ahead__only_with_a_majority, FIXTURE)
{
	f.secondaries[f.n_secondaries++] =
	    (struct engine_secondary){ .address = "192.0.2.1@53", .state = "newer" };
	assert_only(HEALTH_CHECK_secondaries, HEALTH_CRITICAL, "ahead");
	f.status.has_quorum = false;
	assert_only(HEALTH_CHECK_majority, HEALTH_WARNING, "");
}

/* Rule: image, certificate and reply cache warn before they run out. */
TEST(health_evaluate__near_limits__warn_first, FIXTURE)
{
	f.status.usage.used = 901;
	assert_only(HEALTH_CHECK_zone_size, HEALTH_WARNING, "raise");
	f.status.usage.used = 981;
	assert_only(HEALTH_CHECK_zone_size, HEALTH_CRITICAL, "raise");
	f.status.usage.used = 900;
	f.wall_ms = 1000;
	f.certificate_expiry_s = 2 + 7 * 86400;
	assert_only(HEALTH_CHECK_certificate, HEALTH_OK, "");
	f.certificate_expiry_s--;
	assert_only(HEALTH_CHECK_certificate, HEALTH_WARNING, "168 h");
	f.certificate_expiry_s = 1;
	assert_only(HEALTH_CHECK_certificate, HEALTH_CRITICAL, "has expired");
	f.certificate_expiry_s = 0;
	f.is_purge_overdue = true;
	assert_only(HEALTH_CHECK_retention, HEALTH_WARNING, "overdue");
	f.is_purge_overdue = false;
	f.status.reply_cache = 69;
	assert_only(HEALTH_CHECK_reply_cache, HEALTH_OK, "");
	f.status.reply_cache = 70;
	assert_only(HEALTH_CHECK_reply_cache, HEALTH_WARNING, "70%");
	f.status.reply_cache = 95;
	assert_only(HEALTH_CHECK_reply_cache, HEALTH_CRITICAL, "95%");
}

/* Rule: a nightly backup that has never worked is noticed. */
TEST(health_evaluate__timer_without_backup__warns, FIXTURE)
{
	assert_only(HEALTH_CHECK_backup, HEALTH_OK, "no backup");
	f.has_backup_timer = true;
	assert_only(HEALTH_CHECK_backup, HEALTH_WARNING, "timer is enabled");
	f.backup = BACKUP_NOTED;
	f.backup_s = f.wall_ms / 1000;
	assert_only(HEALTH_CHECK_backup, HEALTH_OK, "0 h old");
	f.has_backup_key = true;
	assert_only(HEALTH_CHECK_backup, HEALTH_WARNING, "backup.key");
}

TEST_MAIN(NULL, NULL)
