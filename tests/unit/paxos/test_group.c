/*
 * paxos: stories of whole groups, recorded as group.h says. Read them in order
 * to learn the protocol; doc/consensus.md explains why it is safe.
 */
#include "unit/unit.h"

#include "unit/paxos/group.h"

static struct group group;

/*
 * P9, P10. Election and first value. 1 holds a pre-vote, which changes no
 * state. Then it prepares a ballot; its own promise is durable first. With
 * promises from a quorum it leads. Its own acceptor accepts the value first,
 * then the others. When a quorum has accepted it, the value is chosen, and all
 * are told.
 */
static void
paxos_step__first_leader__prevote_prepare_propose(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_expect(&group,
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
	group_submit(&group, 1, "alpha");
	group_run(&group, 10);
	group_expect(&group,
	    "1 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"alpha\"\n"
	    "2 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "3 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 1\n"
	    "1 to 2 3: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"alpha\"\n"
	    "2 applies slot 1 \"alpha\"\n"
	    "3 applies slot 1 \"alpha\"\n");
}

/*
 * P4. Failure with an undecided slot. The leader dies when only 2 has accepted
 * "alpha". That value may be chosen, as the leader has accepted it, too. So the
 * next leader must finish it before anything else.
 */
static void
paxos_step__leader_dies_undecided__value_is_proposed_again(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_forget(&group);
	group_cut(&group, 1, 3);
	group_submit(&group, 1, "alpha");
	group_run(&group, 1);
	group_stop(&group, 1);
	group_expect(&group,
	    "1 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"alpha\"\n"
	    "2 writes: accepted slot 1 \"alpha\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n");
	group_run_until_ready(&group, 2);
	group_expect(&group,
	    "2 to 1 3: PREVOTE\n"
	    "3 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 1 3: PREPARE 2.2\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 0\n"
	    "2 leads\n"
	    "2 writes: accepted slot 1 \"alpha\" in 2.2\n"
	    "2 to 1 3: ACCEPT 2.2, slot 1 \"alpha\"\n"
	    "3 writes: accepted slot 1 \"alpha\" in 2.2\n"
	    "3 to 2: ACCEPTED 2.2, slot 1\n"
	    "2 to 1 3: CHOSEN, slot 1\n"
	    "2 applies slot 1 \"alpha\"\n");
}

/*
 * The leader resigns, as it does before it is stopped. It tells all others, and
 * the next voter holds a pre-vote at once.
 */
static void
paxos_step__leader_resigns__next_voter_stands_at_once(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_forget(&group);
	group_yield(&group, 1, 0);
	group_run(&group, 10);
	group_expect(&group,
	    "1 leads no more\n"
	    "1 to 2 3: RESIGNED 1.1\n"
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
static void
paxos_step__leader_resigns_next_is_dead__another_leads(void **state)
{
	(void)state;
	group_begin(&group, 5, 5);
	group_run_until_ready(&group, 4);
	group_stop(&group, 5);
	group_yield(&group, 4, 0);
	group_run(&group, PAXOS_HEARTBEAT_MS + 10);
	assert_true(paxos_ready(&group.registrars[1].px));
}

/*
 * The leader names a successor, which leads at once. If that one is down, the
 * others elect a leader as after a crash.
 */
static void
paxos_step__leader_names_successor__it_leads(void **state)
{
	(void)state;
	group_begin(&group, 5, 5);
	group_run_until_ready(&group, 4);
	group_yield(&group, 4, 2);
	group_run(&group, 10);
	assert_true(paxos_ready(&group.registrars[2].px));
	group_stop(&group, 5);
	group_yield(&group, 2, 5);
	group_run(&group, 2 * PAXOS_WINDOW_MS);
	assert_int_not_equal(paxos_leader(&group.registrars[2].px), 0);
}

/*
 * Registrar 1 lacks a slot and cannot fetch it. When the leader dies, it stands
 * first, but no promise counts for it (P10). It must let another one stand.
 */
static void
paxos_step__candidate_cannot_catch_up__another_leads(void **state)
{
	(void)state;
	group_begin(&group, 5, 5);
	group_run_until_ready(&group, 4);
	group.registrars[1].cannot_pull = true;
	group_cut(&group, 4, 1);
	group_submit(&group, 4, "alpha");
	group_run(&group, 10);
	group_stop(&group, 4);
	group_run_until_ready(&group, 2);
	assert_int_equal(group.registrars[1].state.slot, 0);
}

/*
 * Three candidates at the same time. All get their pre-votes, and all prepare.
 * Acceptors refuse ballots below their promise, so the highest one wins.
 */
static void
paxos_step__three_candidates__highest_ballot_leads(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group.chance[2] = group.chance[3] = group.chance[1];
	group_run_until_ready(&group, 3);
	group_expect(&group,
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
static void
paxos_step__back_after_a_pause__catches_up(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_stop(&group, 3);
	group_submit(&group, 1, "alpha");
	group_run(&group, 10);
	group_submit(&group, 1, "beta");
	group_run(&group, 10);
	group_forget(&group);
	group_start(&group, 3);
	group_run(&group, 400);
	group_expect(&group,
	    "3 applies slot 1 \"alpha\"\n"
	    "3 applies slot 2 \"beta\"\n");
	group_submit(&group, 1, "gamma");
	group_run(&group, 10);
	group_expect(&group,
	    "1 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 3 \"gamma\"\n"
	    "2 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 3\n"
	    "3 writes: accepted slot 3 \"gamma\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 3\n"
	    "1 to 2 3: CHOSEN, slot 3\n"
	    "1 applies slot 3 \"gamma\"\n"
	    "2 applies slot 3 \"gamma\"\n"
	    "3 applies slot 3 \"gamma\"\n");
}

/*
 * P9. New voters. 1 leads with the promises of 1 and 2. They are a quorum of
 * {1, 2} and of {1, 2, 3}, but not of {1, 2, 3, 4}. So 1 asks 3 and 4 to
 * promise the same ballot before it proposes again. 3 misses a slot meanwhile,
 * and says so.
 */
static void
paxos_step__voter_added__promises_of_the_new_quorum(void **state)
{
	(void)state;
	group_begin(&group, 4, 2);
	group_run_until_ready(&group, 1);
	group_forget(&group);
	group_submit(&group, 1, "+3");
	group_run_until_ready(&group, 1);
	group_expect(&group,
	    "1 writes: accepted slot 1 \"+3\" in 1.1\n"
	    "1 to 2: ACCEPT 1.1, slot 1 \"+3\"\n"
	    "2 writes: accepted slot 1 \"+3\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "1 to 2 3 4: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"+3\"\n");
	group_submit(&group, 1, "+4");
	group_run_until_ready(&group, 1);
	group_expect(&group,
	    "1 writes: accepted slot 2 \"+4\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 2 \"+4\"\n"
	    "2 applies slot 1 \"+3\"\n"
	    "2 writes: accepted slot 2 \"+4\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 2\n"
	    "3 to 1: BEHIND 1.1, slot 2\n"
	    "1 to 2 3 4: CHOSEN, slot 2\n"
	    "1 applies slot 2 \"+4\"\n"
	    "1 to 3 4: PREPARE 1.1\n"
	    "2 applies slot 2 \"+4\"\n"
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
 * durably applied that. Then it resigns.
 */
static void
paxos_step__leader_removed__steps_down_when_settled(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_forget(&group);
	group_submit(&group, 1, "-1");
	group_run_until_ready(&group, 2);
	group_expect(&group,
	    "1 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "1 to 2 3: ACCEPT 1.1, slot 1 \"-1\"\n"
	    "2 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "2 to 1: ACCEPTED 1.1, slot 1\n"
	    "3 writes: accepted slot 1 \"-1\" in 1.1\n"
	    "3 to 1: ACCEPTED 1.1, slot 1\n"
	    "1 to 2 3: CHOSEN, slot 1\n"
	    "1 applies slot 1 \"-1\"\n"
	    "2 applies slot 1 \"-1\"\n"
	    "3 applies slot 1 \"-1\"\n"
	    "1 leads no more\n"
	    "1 to 2 3: RESIGNED 1.1\n"
	    "2 to 3: PREVOTE\n"
	    "3 to 2: GRANTED\n"
	    "2 writes: promised 2.2\n"
	    "2 to 3: PREPARE 2.2\n"
	    "3 writes: promised 2.2\n"
	    "3 to 2: PROMISE 2.2, applied 1\n"
	    "2 leads\n");
}

/*
 * P5. A leader that is cut off cannot decide "alpha" alone, and steps down
 * after T. The others choose "beta" for the slot. When 1 is connected again it
 * learns that, and gives "alpha" up.
 */
static void
paxos_step__leader_cut_off__its_value_gives_way(void **state)
{
	(void)state;
	group_begin(&group, 3, 3);
	group_run_until_ready(&group, 1);
	group_forget(&group);
	group_cut(&group, 1, 2);
	group_cut(&group, 1, 3);
	group_submit(&group, 1, "alpha");
	group_run_until_ready(&group, 2);
	group_expect(&group,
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
	group_submit(&group, 2, "beta");
	group_run(&group, 10);
	group_mend(&group, 1, 2);
	group_mend(&group, 1, 3);
	group_run(&group, 1500);
	group_expect(&group,
	    "2 writes: accepted slot 1 \"beta\" in 2.2\n"
	    "2 to 1 3: ACCEPT 2.2, slot 1 \"beta\"\n"
	    "3 writes: accepted slot 1 \"beta\" in 2.2\n"
	    "3 to 2: ACCEPTED 2.2, slot 1\n"
	    "2 to 1 3: CHOSEN, slot 1\n"
	    "2 applies slot 1 \"beta\"\n"
	    "3 applies slot 1 \"beta\"\n"
	    "1 applies slot 1 \"beta\"\n");
}

/*
 * P9, P10. Promises count in the membership in force for the slot. 1 leads with
 * promises of 1 and 2, and its process is stopped. 3 leads with 2, and adds 4
 * and 5. 1 goes on, still as a leader, and learns that 4 votes now. If its old
 * promises were enough, a new quorum could accept its value although some of
 * its members have promised it nothing, and 3 could do the same: two values. So
 * 1 needs promises from a quorum of the new voters, and they refuse.
 *
 * 3 dies when only 4 has accepted "alpha". Now 1 leads in a higher ballot. 4
 * reports "alpha" with its promise, so 1 finishes it.
 */
static void
paxos_step__old_promises_after_a_change__do_not_lead(void **state)
{
	(void)state;
	group_begin(&group, 5, 3);
	group_cut(&group, 1, 3);
	group_run_until_ready(&group, 1);
	group_freeze(&group, 1);
	group.chance[3] = 0;
	group.chance[2] = 200;
	group_run_until_ready(&group, 3);
	group_submit(&group, 3, "+4");
	group_run_until_ready(&group, 3);
	group_forget(&group);
	group_thaw(&group, 1);
	/* 1 believes in further slots only if 2, its quorum, has named one */
	group.registrars[1].px.peers[0].applied_slot = 1;
	group_submit(&group, 3, "+5");
	group_run_until_ready(&group, 3);
	group_expect(&group,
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
	group_cut(&group, 3, 2);
	group_cut(&group, 3, 5);
	group_submit(&group, 3, "alpha");
	group_run(&group, 1);
	group_stop(&group, 3);
	group_expect(&group,
	    "3 writes: accepted slot 3 \"alpha\" in 2.3\n"
	    "3 to 1 2 4 5: ACCEPT 2.3, slot 3 \"alpha\"\n"
	    "4 applies slot 2 \"+5\"\n"
	    "4 to 1: REFUSED 2.3\n"
	    "4 writes: accepted slot 3 \"alpha\" in 2.3\n"
	    "4 to 3: ACCEPTED 2.3, slot 3\n");
	group_run(&group, PAXOS_WINDOW_MS);
	group_forget(&group);
	group_run_until_ready(&group, 1);
	group_expect(&group,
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

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
		    paxos_step__first_leader__prevote_prepare_propose),
		cmocka_unit_test(
		    paxos_step__leader_dies_undecided__value_is_proposed_again),
		cmocka_unit_test(
		    paxos_step__leader_resigns__next_voter_stands_at_once),
		cmocka_unit_test(
		    paxos_step__leader_resigns_next_is_dead__another_leads),
		cmocka_unit_test(paxos_step__leader_names_successor__it_leads),
		cmocka_unit_test(
		    paxos_step__candidate_cannot_catch_up__another_leads),
		cmocka_unit_test(
		    paxos_step__three_candidates__highest_ballot_leads),
		cmocka_unit_test(paxos_step__back_after_a_pause__catches_up),
		cmocka_unit_test(
		    paxos_step__voter_added__promises_of_the_new_quorum),
		cmocka_unit_test(
		    paxos_step__leader_removed__steps_down_when_settled),
		cmocka_unit_test(
		    paxos_step__leader_cut_off__its_value_gives_way),
		cmocka_unit_test(
		    paxos_step__old_promises_after_a_change__do_not_lead),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
