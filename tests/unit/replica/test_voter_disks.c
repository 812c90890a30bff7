/*
 * replica/voter_disks: which reports of free disk space count.
 */
#include "unit/unit.h"

#include "replica/voter_disks.h"

/* Rule: the smallest report counts, unless it is 0, is old, or comes from a
 * registrar that does not vote. */
TEST(voter_disks_smallest__zero_old_or_no_voter__ignored)
{
	struct paxos_membership membership = {
		.voters = { 1, 2, 3, 4 }, .n_voters = 4, .learners = { 5 }, .n_learners = 1
	};
	struct voter_disks disks = { .voters = { { .registrar = 0 } } };

	assert_null(voter_disks_smallest(&disks, &membership, 0));
	voter_disks_note(&disks, &membership, 2, 0, 1);
	voter_disks_note(&disks, &membership, 3, 900, 1);
	voter_disks_note(&disks, &membership, 4, 500, 0);
	voter_disks_note(&disks, &membership, 5, 100, 1);
	assert_int_equal(voter_disks_smallest(&disks, &membership, 1)->registrar, 4);
	assert_int_equal(
	    voter_disks_smallest(&disks, &membership, VOTER_DISKS_VALID_MS)->registrar, 3);
	membership.voters[3] = 5;
	assert_int_equal(voter_disks_smallest(&disks, &membership, 1)->registrar, 3);
}

TEST_MAIN(NULL, NULL)
