/*
 * storage/repair: a repair that cannot begin says why. The system tests have the repairs that
 * succeed.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "storage/peer_records.h"
#include "storage/repair.h"
#include "unit/replica/fixture.h"
#include "unit/set_up.h"

static bool is_repairing;

enum status __real_peer_records_load(
    struct peer_records *out, const struct state_dir *state_dir, struct reason *why);
enum status __wrap_peer_records_load(
    struct peer_records *out, const struct state_dir *state_dir, struct reason *why);

enum status
__wrap_peer_records_load(
    struct peer_records *out, const struct state_dir *state_dir, struct reason *why)
{
	if (!is_repairing)
		return __real_peer_records_load(out, state_dir, why);
	reason_set(why, "too many open files");
	return ERR_BUSY;
}

static void
expect_cause(const char *registrar, enum status status, const char *cause)
{
	const struct repair repair = { .state = conf.state, .registrar = registrar, .stop = -1 };

	fixture_make(1);
	reason_set(&reason, "the journal is corrupt");
	is_repairing = true;
	const enum status result = repair_from_peers(&repair, &reason);
	is_repairing = false;
	temp_dir_remove(&dir);
	assert_int_equal(result, status);
	assert_non_null(strstr(reason.text, "the journal is corrupt"));
	assert_non_null(strstr(reason.text, cause));
}

/* Rule: the reason has both the corruption and why the state directory does not open. */
TEST(repair_from_peers__directory_refused__both_causes)
{
	expect_cause("r2", ERR_NOT_OURS, "not of 'r2'");
}

/* Rule: the reason has both the corruption and why the list of peers cannot be read. */
TEST(repair_from_peers__peers_unreadable__both_causes)
{
	expect_cause("r1", ERR_BUSY, "too many open files");
}

TEST_MAIN(start_crypto, NULL)
