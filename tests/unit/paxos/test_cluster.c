/*
 * paxos: stories of whole clusters, recorded as cluster.h says. Read them in
 * order to learn the protocol; doc/internals/consensus.md explains why it is safe.
 */
#include "unit/unit.h"

#include "unit/paxos/cluster.h"

static struct cluster cluster;

/*
 * P9, P10. Election and first value. 1 holds a pre-vote, which changes no
 * state. Then it prepares a ballot; its own promise is durable first. With
 * promises from a quorum it leads. Its own acceptor accepts the value first,
 * then the others. When a quorum has accepted it, the value is chosen, and all
 * are told. Among three voters, each follower knows that already (P14).
 */
TEST(paxos_step__first_leader__prevote_prepare_propose)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_expect(&cluster,
	    "1 to 2 3: PREVOTE\n"
	    "2 to 1: GRANTED\n"
	    "3 to 1: GRANTED\n"
	    "1 writes: promised 1.1\n"
	    "1 to 2 3: PREPARE 1.1\n"
	    "2 writes: promised 1.1\n"
	    "2 to 1: PROMISE 1.1, applied 0\n"
	    "3 writes: promised 1.1\n"
	    "3 to 1: PROMISE 1.1, applied 0\n"
	    "1 leads\n");
	cluster_submit(&cluster, 1, "alpha");
	cluster_run(&cluster, 10);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"alpha\"\n"
	    "2 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "2 applies slot 1 \"alpha\"\n"
	    "3 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 1\n"
	    "3 applies slot 1 \"alpha\"\n"
	    "1 to 2 3: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"alpha\"\n");
}

/*
 * P4. Failure with an undecided slot. The leader dies when only 2 has accepted
 * "alpha". For all that the others know, 5, which is down, has accepted it too,
 * and it is chosen. So the next leader must finish it before anything else.
 */
TEST(paxos_step__leader_dies_undecided__value_is_proposed_again)
{
	cluster_begin(&cluster, 5, 5);
	cluster.entropy[4] = cluster.entropy[5] = cluster.entropy[3];
	cluster_run_until_ready(&cluster, 1);
	cluster_forget(&cluster);
	cluster_fence(&cluster, 1, 3);
	cluster_fence(&cluster, 1, 4);
	cluster_stop(&cluster, 5);
	cluster_submit(&cluster, 1, "alpha");
	cluster_run(&cluster, 1);
	cluster_stop(&cluster, 1);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "1 to 2 3 4 5: ACCEPT 1.1, slot 1 \"alpha\"\n"
	    "2 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n");
	cluster_run_until_ready(&cluster, 2);
	cluster_expect(&cluster,
	    "2 to 1 3 4 5: PREVOTE\n"
	    "3 to 2: GRANTED\n"
	    "4 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 1 3 4 5: PREPARE 2.2\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 0\n"
	    "4 writes: promised 2.2\n"
	    "4 to 2: PROMISE 2.2, applied 0\n"
	    "2 leads\n"
	    "2 writes: accepted slot 1 \"alpha\" in 2.2\n"
	    "2 to 1 3 4 5: ACCEPT 2.2, slot 1 \"alpha\"\n"
	    "3 writes: accepted slot 1 \"alpha\" in 2.2\n"
	    "3 to 2: ACCEPTED 2.2, slot 1\n"
	    "4 writes: accepted slot 1 \"alpha\" in 2.2\n"
	    "4 to 2: ACCEPTED 2.2, slot 1\n"
	    "2 to 1 3 4 5: CHOSEN, slot 1\n"
	    "2 applies slot 1 \"alpha\"\n");
}

/*
 * The leader steps down, as it does before it is stopped. It tells all others,
 * and the next voter holds a pre-vote at once.
 */
TEST(paxos_step__leader_steps_down__next_voter_campaigns)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_forget(&cluster);
	cluster_yield(&cluster, 1, 0);
	cluster_run(&cluster, 10);
	cluster_expect(&cluster,
	    "1 leads no more\n"
	    "1 to 2 3: STEPPED_DOWN 1.1\n"
	    "2 to 1 3: PREVOTE\n"
	    "1 to 2: GRANTED\n"
	    "3 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 1 3: PREPARE 2.2\n"
	    "1 writes: promised 2.2\n"
	    "1 to 2: PROMISE 2.2, applied 0\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 0\n"
	    "2 leads\n");
}

/*
 * If the next voter is down, the one after it stands, a heartbeat later.
 */
TEST(paxos_step__successor_is_dead__another_leads)
{
	cluster_begin(&cluster, 5, 5);
	cluster_run_until_ready(&cluster, 4);
	cluster_stop(&cluster, 5);
	cluster_yield(&cluster, 4, 0);
	cluster_run(&cluster, PAXOS_HEARTBEAT_MS + 10);
	assert_true(paxos_ready(&cluster.registrars[1].px));
}

/*
 * The leader names a successor, which leads at once. If that one is down, the
 * others elect a leader as after a crash.
 */
TEST(paxos_step__leader_names_successor__it_leads)
{
	cluster_begin(&cluster, 5, 5);
	cluster_run_until_ready(&cluster, 4);
	cluster_yield(&cluster, 4, 2);
	cluster_run(&cluster, 10);
	assert_true(paxos_ready(&cluster.registrars[2].px));
	cluster_stop(&cluster, 5);
	cluster_yield(&cluster, 2, 5);
	cluster_run(&cluster, 2 * PAXOS_ELECTION_MS);
	assert_int_not_equal(paxos_leader(&cluster.registrars[2].px), 0);
}

/*
 * Registrar 1 lacks a slot and cannot fetch it. When the leader dies, it stands
 * first, but no promise counts for it (P10). It must let another one stand.
 */
TEST(paxos_step__candidate_cannot_catch_up__another_leads)
{
	cluster_begin(&cluster, 5, 5);
	cluster_run_until_ready(&cluster, 4);
	cluster.registrars[1].cannot_pull = true;
	cluster_fence(&cluster, 4, 1);
	cluster_submit(&cluster, 4, "alpha");
	cluster_run(&cluster, 10);
	cluster_stop(&cluster, 4);
	cluster_run_until_ready(&cluster, 2);
	assert_int_equal(cluster.registrars[1].state.slot, 0);
}

/*
 * Three candidates at the same time. All get their pre-votes, and all prepare.
 * Acceptors refuse ballots below their promise, so the highest one wins.
 */
TEST(paxos_step__three_candidates__highest_ballot_leads)
{
	cluster_begin(&cluster, 3, 3);
	cluster.entropy[2] = cluster.entropy[3] = cluster.entropy[1];
	cluster_run_until_ready(&cluster, 3);
	cluster_expect(&cluster,
	    "1 to 2 3: PREVOTE\n"
	    "2 to 1 3: PREVOTE\n"
	    "3 to 1 2: PREVOTE\n"
	    "2 to 1: GRANTED\n"
	    "3 to 1: GRANTED\n"
	    "1 to 2: GRANTED\n"
	    "3 to 2: GRANTED\n"
	    "1 to 3: GRANTED\n"
	    "2 to 3: GRANTED\n"
	    "1 writes: promised 1.1\n"
	    "1 to 2 3: PREPARE 1.1\n"
	    "2 writes: promised 1.2\n"
	    "2 to 1 3: PREPARE 1.2\n"
	    "3 writes: promised 1.3\n"
	    "3 to 1 2: PREPARE 1.3\n"
	    "2 to 1: REFUSED 1.2\n"
	    "3 to 1: REFUSED 1.3\n"
	    "1 writes: promised 1.2\n"
	    "1 to 2: PROMISE 1.2, applied 0\n"
	    "3 to 2: REFUSED 1.3\n"
	    "1 writes: promised 1.3\n"
	    "1 to 3: PROMISE 1.3, applied 0\n"
	    "2 writes: promised 1.3\n"
	    "2 to 3: PROMISE 1.3, applied 0\n"
	    "3 leads\n");
}

/*
 * Catching up. 3 was down for two slots. The first message that it receives
 * shows that others have applied more. It fetches these values, and votes
 * again.
 */
TEST(paxos_step__back_after_a_pause__catches_up)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_stop(&cluster, 3);
	cluster_submit(&cluster, 1, "alpha");
	cluster_run(&cluster, 10);
	cluster_submit(&cluster, 1, "beta");
	cluster_run(&cluster, 10);
	cluster_forget(&cluster);
	cluster_start(&cluster, 3);
	cluster_run(&cluster, 400);
	cluster_expect(&cluster,
	    "3 applies slot 1 \"alpha\"\n"
	    "3 applies slot 2 \"beta\"\n");
	cluster_submit(&cluster, 1, "gamma");
	cluster_run(&cluster, 10);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 3 \"gamma\"\n"
	    "2 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 3\n"
	    "2 applies slot 3 \"gamma\"\n"
	    "3 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 3\n"
	    "3 applies slot 3 \"gamma\"\n"
	    "1 to 2 3: CHOSEN, slot 3\n"
	    "1 applies slot 3 \"gamma\"\n");
}

/*
 * P9. New voters. 1 leads with the promises of 1 and 2. They are a quorum of
 * {1, 2} and of {1, 2, 3}, but not of {1, 2, 3, 4}. So 1 asks 3 and 4 to
 * promise the same ballot before it proposes again. 3 misses a slot meanwhile,
 * and says so.
 */
TEST(paxos_step__voter_added__promises_of_the_new_quorum)
{
	cluster_begin(&cluster, 4, 2);
	cluster_run_until_ready(&cluster, 1);
	cluster_forget(&cluster);
	cluster_submit(&cluster, 1, "+3");
	cluster_run_until_ready(&cluster, 1);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 1 \"+3\" in 1.1\n"
	    "1 to 2: ACCEPT 1.1, slot 1 \"+3\"\n"
	    "2 writes: accepted slot 1 \"+3\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "2 applies slot 1 \"+3\"\n"
	    "1 to 2 3 4: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"+3\"\n");
	cluster_submit(&cluster, 1, "+4");
	cluster_run_until_ready(&cluster, 1);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 2 \"+4\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 2 \"+4\"\n"
	    "2 writes: accepted slot 2 \"+4\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 2\n"
	    "2 applies slot 2 \"+4\"\n"
	    "3 to 1: BEHIND 1.1, slot 2\n"
	    "1 to 2 3 4: CHOSEN, slot 2\n"
	    "1 applies slot 2 \"+4\"\n"
	    "1 to 3 4: PREPARE 1.1\n"
	    "3 writes: promised 1.1\n"
	    "3 to 1: PROMISE 1.1, applied 0\n"
	    "4 writes: promised 1.1\n"
	    "4 to 1: PROMISE 1.1, applied 0\n"
	    "3 applies slot 1 \"+3\"\n"
	    "3 applies slot 2 \"+4\"\n"
	    "4 applies slot 1 \"+3\"\n"
	    "4 applies slot 2 \"+4\"\n");
}

/*
 * A leader that is removed goes on leading until a quorum of the others has
 * durably applied that. Then it steps down.
 */
TEST(paxos_step__leader_removed__steps_down_when_settled)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_forget(&cluster);
	cluster_submit(&cluster, 1, "-1");
	cluster_run_until_ready(&cluster, 2);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"-1\"\n"
	    "2 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "2 applies slot 1 \"-1\"\n"
	    "3 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 1\n"
	    "3 applies slot 1 \"-1\"\n"
	    "1 to 2 3: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"-1\"\n"
	    "1 leads no more\n"
	    "1 to 2 3: STEPPED_DOWN 1.1\n"
	    "2 to 3: PREVOTE\n"
	    "3 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 3: PREPARE 2.2\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 1\n"
	    "2 leads\n");
}

/*
 * P5. A leader that is partitioned cannot decide "alpha" alone, and steps down
 * after T. The others choose "beta" for the slot. When 1 is connected again it
 * learns that, and gives "alpha" up.
 */
TEST(paxos_step__leader_partitioned__its_value_gives_way)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_forget(&cluster);
	cluster_fence(&cluster, 1, 2);
	cluster_fence(&cluster, 1, 3);
	cluster_submit(&cluster, 1, "alpha");
	cluster_run_until_ready(&cluster, 2);
	cluster_expect(&cluster,
	    "1 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"alpha\"\n"
	    "1 leads no more\n"
	    "2 to 1 3: PREVOTE\n"
	    "3 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 1 3: PREPARE 2.2\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 0\n"
	    "2 leads\n");
	cluster_submit(&cluster, 2, "beta");
	cluster_run(&cluster, 10);
	cluster_mend(&cluster, 1, 2);
	cluster_mend(&cluster, 1, 3);
	cluster_run(&cluster, 1500);
	cluster_expect(&cluster,
	    "2 writes: accepted slot 1 \"beta\" in 2.2\n"
	    "2 to 1 3: ACCEPT 2.2, slot 1 \"beta\"\n"
	    "3 writes: accepted slot 1 \"beta\" in 2.2\n"
	    "3 to 2: ACCEPTED 2.2, slot 1\n"
	    "3 applies slot 1 \"beta\"\n"
	    "2 to 1 3: CHOSEN, slot 1\n"
	    "2 applies slot 1 \"beta\"\n"
	    "1 applies slot 1 \"beta\"\n");
}

/*
 * P9, P10. Promises count in the membership active for the slot. 1 leads with
 * promises of 1 and 2, and its process is stopped. 3 leads with 2, and adds 4
 * and 5. 1 goes on, still as a leader, and learns that 4 votes now. If its old
 * promises were enough, a new quorum could accept its value although some of
 * its members have promised it nothing, and 3 could do the same: two values. So
 * 1 needs promises from a quorum of the new voters, and they refuse.
 *
 * 3 dies when only 4 has accepted "alpha". Now 1 leads in a higher ballot. 4
 * reports "alpha" with its promise, so 1 finishes it.
 */
TEST(paxos_step__old_promises_after_a_change__do_not_lead)
{
	cluster_begin(&cluster, 5, 3);
	cluster_fence(&cluster, 1, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_freeze(&cluster, 1);
	cluster.entropy[3] = 0;
	cluster.entropy[2] = 200;
	cluster_run_until_ready(&cluster, 3);
	cluster_submit(&cluster, 3, "+4");
	cluster_run_until_ready(&cluster, 3);
	cluster_forget(&cluster);
	cluster_thaw(&cluster, 1);
	/* 1 believes in further slots only if 2, its quorum, has named one */
	cluster.registrars[1].px.peers[0].applied_slot = 1;
	cluster_submit(&cluster, 3, "+5");
	cluster_run_until_ready(&cluster, 3);
	cluster_expect(&cluster,
	    "3 writes: accepted slot 2 \"+5\" in 2.3\n"
	    "3 to 1 2 4: ACCEPT 2.3, slot 2 \"+5\"\n"
	    "2 writes: accepted slot 2 \"+5\" in 2.3\n"
	    "2 to 3: ACCEPTED 2.3, slot 2\n"
	    "4 to 3: BEHIND 2.3, slot 2\n"
	    "4 applies slot 1 \"+4\"\n"
	    "5 applies slot 1 \"+4\"\n"
	    "3 to 4: ACCEPT 2.3, slot 2 \"+5\"\n"
	    "4 writes: accepted slot 2 \"+5\" in 2.3\n"
	    "4 to 3: ACCEPTED 2.3, slot 2\n"
	    "3 to 1 2 4 5: CHOSEN, slot 2\n"
	    "3 applies slot 2 \"+5\"\n"
	    "1 applies slot 1 \"+4\"\n"
	    "1 to 3 4: PREPARE 1.1\n");
	cluster_fence(&cluster, 3, 2);
	cluster_fence(&cluster, 3, 5);
	cluster_submit(&cluster, 3, "alpha");
	cluster_run(&cluster, 1);
	cluster_stop(&cluster, 3);
	cluster_expect(&cluster,
	    "3 writes: accepted slot 3 \"alpha\" in 2.3\n"
	    "3 to 1 2 4 5: ACCEPT 2.3, slot 3 \"alpha\"\n"
	    "4 applies slot 2 \"+5\"\n"
	    "4 to 1: REFUSED 2.3\n"
	    "4 writes: accepted slot 3 \"alpha\" in 2.3\n"
	    "4 to 3: ACCEPTED 2.3, slot 3\n");
	cluster_run(&cluster, PAXOS_ELECTION_MS);
	cluster_forget(&cluster);
	cluster_run_until_ready(&cluster, 1);
	cluster_expect(&cluster,
	    "1 to 2 3 4 5: PREVOTE\n"
	    "2 to 1: GRANTED\n"
	    "4 to 1: GRANTED\n"
	    "5 to 1: GRANTED\n"
	    "1 writes: promised 4.1\n"
	    "1 to 2 3 4 5: PREPARE 4.1\n"
	    "2 writes: promised 4.1\n"
	    "2 to 1: PROMISE 4.1, applied 2\n"
	    "4 writes: promised 4.1\n"
	    "4 to 1: PROMISE 4.1, applied 2, accepted \"alpha\" in 2.3\n"
	    "5 writes: promised 4.1\n"
	    "5 to 1: PROMISE 4.1, applied 1\n"
	    "5 applies slot 2 \"+5\"\n"
	    "1 leads\n"
	    "1 writes: accepted slot 3 \"alpha\" in 4.1\n"
	    "1 to 2 3 4 5: ACCEPT 4.1, slot 3 \"alpha\"\n"
	    "2 writes: accepted slot 3 \"alpha\" in 4.1\n"
	    "2 to 1: ACCEPTED 4.1, slot 3\n"
	    "4 writes: accepted slot 3 \"alpha\" in 4.1\n"
	    "4 to 1: ACCEPTED 4.1, slot 3\n"
	    "5 writes: accepted slot 3 \"alpha\" in 4.1\n"
	    "5 to 1: ACCEPTED 4.1, slot 3\n"
	    "1 to 2 3 4 5: CHOSEN, slot 3\n"
	    "1 applies slot 3 \"alpha\"\n");
}

/* Let 1 propose a value. @return whether 2 applies it before 1 does. */
static bool
is_applied_early(const char *text)
{
	cluster_submit(&cluster, 1, text);
	cluster_run(&cluster, 1);
	const bool is_early = cluster.registrars[2].state.slot > cluster.registrars[1].state.slot;
	cluster_run(&cluster, PAXOS_ELECTION_MS);
	return is_early;
}

/*
 * P14. Two votes are a quorum of three voters, but not of four. A change of
 * membership is decided by the voters before it.
 */
TEST(paxos_step__voters_change__early_only_among_three)
{
	cluster_begin(&cluster, 4, 3);
	cluster_run_until_ready(&cluster, 1);
	assert_true(is_applied_early("+4"));
	assert_false(is_applied_early("alpha"));
	assert_false(is_applied_early("-4"));
	assert_true(is_applied_early("beta"));
}

/*
 * P14. Only 2 knows that "alpha" is chosen, and dies. The leader restarts, and
 * finishes the same value with 3, which has never seen it.
 */
TEST(paxos_step__only_a_follower_applied__value_survives)
{
	cluster_begin(&cluster, 3, 3);
	cluster_run_until_ready(&cluster, 1);
	cluster_stop(&cluster, 3);
	cluster_submit(&cluster, 1, "alpha");
	cluster_run(&cluster, 1);
	assert_string_equal(cluster.registrars[2].log[1].text, "alpha");
	cluster_stop(&cluster, 1);
	cluster_stop(&cluster, 2);
	cluster_run(&cluster, 10);
	cluster_start(&cluster, 1);
	cluster_start(&cluster, 3);
	cluster_run(&cluster, 2 * PAXOS_ELECTION_MS);
	assert_string_equal(cluster.registrars[3].log[1].text, "alpha");
}

TEST_MAIN(NULL, NULL)
