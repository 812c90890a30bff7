/*
 * paxos: candidate and leader. test_cluster has whole stories.
 */
#include "unit/unit.h"

#include "unit/paxos/fixture.h"

#define FIXTURE set_up, NULL

/* P5: a leader gives up its proposal when it learns that another value was
 * chosen. Values of later slots are ignored. */
TEST(paxos_step__leader_learns_another_value__steps_down, FIXTURE)
{
	struct paxos_event learnt = { .kind = PAXOS_LEARNT,
		.slot = 9,
		.hash = { { 'b' } },
		.value = { (const uint8_t *)"b", 1 } };

	lead();
	propose("a");
	persist();
	assert_int_equal(step(learnt), OK);
	assert_int_equal(at.out.n_chosen, 0);
	learnt.slot = 8;
	assert_int_equal(step(learnt), OK);
	assert_int_equal(at.out.n_chosen, 1);
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
}

/* P5: votes count by sender, and learners have none. */
TEST(paxos_step__accepted_repeated__one_vote, FIXTURE)
{
	lead();
	propose("a");
	assert_int_equal(waits_for(PAXOS_ACCEPT), at.px.last_seq);
	persist();
	answer(2, PAXOS_ACCEPTED);
	answer(2, PAXOS_ACCEPTED);
	answer(6, PAXOS_ACCEPTED);
	assert_int_equal(at.out.n_chosen, 0);
	answer(3, PAXOS_ACCEPTED);
	assert_int_equal(at.out.n_chosen, 1);
	assert_int_equal(sent(PAXOS_CHOSEN).slot, 8);
}

/* P8, P11: others remember the slot that PREPARE names. So it must be durable:
 * a registrar that starts again with less counts as one that has lost state. */
TEST(paxos_step__slot_learnt__prepare_waits_for_it, FIXTURE)
{
	const struct paxos_state eight = { .slot = 8, .hash = { { 'b' } } };

	hold_prevote();
	persist();
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_LEARNT,
			     .slot = 8,
			     .hash = eight.hash,
			     .value = { (const uint8_t *)"b", 1 } }),
	    OK);
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_APPLIED, .state = eight }), OK);
	assert_int_equal(sent(PAXOS_PREPARE).slot, 8);
	assert_true(at.px.last_seq > at.px.persisted);
	assert_int_equal(waits_for(PAXOS_PREPARE), at.px.last_seq);
}

/* P9: a candidate that is removed from the voters starts no ballot, although
 * others have granted its pre-vote. */
TEST(paxos_step__candidate_removed__no_ballot, FIXTURE)
{
	const struct paxos_state eight = { .slot = 8, .hash = { { 'b' } } };
	const struct paxos_membership without = { .slot = 8, .voters = { 2, 3, 4 }, .n_voters = 3 };

	at.now_ms = at.px.next_ms;
	time_out();
	assert_int_equal(at.px.role, PAXOS_CANDIDATE);
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_LEARNT,
			     .slot = 8,
			     .hash = eight.hash,
			     .value = { (const uint8_t *)"b", 1 } }),
	    OK);
	assert_int_equal(step((struct paxos_event){
			     .kind = PAXOS_APPLIED, .state = eight, .membership = &without }),
	    OK);
	for (uint32_t from = 2; from <= 3; from++)
		assert_int_equal(receive((struct paxos_message){ .from = from,
				     .kind = PAXOS_PREVOTE_GRANTED,
				     .nonce = at.px.prevote_nonce }),
		    OK);
	assert_false(is_sent(PAXOS_PREPARE));
	assert_int_equal(at.px.role, PAXOS_CANDIDATE);
}

/* Rule: PREVOTE_GRANTED may arrive after its receiver has restarted. It must
 * not match the next PREVOTE, so nonces count on from the random nonce of the
 * start. */
TEST(paxos_step__prevote_after_a_start__new_nonce, FIXTURE)
{
	at.now_ms = at.px.next_ms;
	time_out();
	assert_int_equal(sent(PAXOS_PREVOTE).nonce, at.px.run.nonce + 1);
}

/* Rule: with slow disks, promises may take longer than T. If a candidate
 * started a new ballot every T, there would never be a leader. */
TEST(paxos_step__slow_disks__promise_after_t_counts, FIXTURE)
{
	hold_prevote();
	at.now_ms += PAXOS_ELECTION_MS + 200;
	persist();
	at.now_ms += PAXOS_ELECTION_MS + 200;
	time_out();
	promise();
}

/* P8: the leader's own vote counts only when its write is durable. */
TEST(paxos_step__own_accept_not_durable__not_counted, FIXTURE)
{
	lead();
	propose("a");
	answer(2, PAXOS_ACCEPTED);
	answer(3, PAXOS_ACCEPTED);
	assert_int_equal(at.out.n_chosen, 0);
	persist();
	assert_int_equal(at.out.n_chosen, 1);
}

/* Rule: ACCEPT is repeated only to a voter that asks for it with HEARD. */
TEST(paxos_step__heartbeat_answered__value_sent_if_lacking, FIXTURE)
{
	lead();
	propose("a");
	persist();
	at.now_ms = at.px.next_ms;
	time_out();
	assert_int_equal(sent(PAXOS_HEARTBEAT).slot, 8);
	assert_false(is_sent(PAXOS_ACCEPT));
	answer(4, PAXOS_HEARD);
	assert_int_equal(at.out.n_sends, 2); /* and HELLO: 4 is new */
	assert_int_equal(at.out.sends[0].to, 4);
	assert_true(is_sent(PAXOS_ACCEPT));
	answer(6, PAXOS_HEARD);
	assert_false(is_sent(PAXOS_ACCEPT));
}

/* Rule: a leader stops when a quorum has another state. */
TEST(paxos_step__quorum_differs__diverged, FIXTURE)
{
	lead();
	propose("a");
	persist();
	answer(2, PAXOS_DIFFERS);
	answer(3, PAXOS_DIFFERS);
	answer(3, PAXOS_DIFFERS);
	assert_int_equal(at.out.fault, PAXOS_INTACT);
	answer(4, PAXOS_DIFFERS);
	assert_int_equal(at.out.fault, PAXOS_DIVERGED);
}

/* Rule: a leader without peers sends no heartbeats until a peer joins. */
TEST(paxos_step__alone_then_joined__heartbeats, FIXTURE)
{
	struct paxos_membership now = { .slot = 3, .voters = { SELF }, .n_voters = 1 };

	start_in(&now, &disk);
	persist();
	assert_true(paxos_ready(&at.px));
	assert_int_equal(at.out.deadline_ms, UINT64_MAX);
	propose("a");
	persist();
	assert_int_equal(at.out.n_chosen, 1);
	now.slot = 8;
	now.learners[now.n_learners++] = 2;
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_APPLIED,
			     .state = { .slot = 8, .hash = { { 'a' } } },
			     .membership = &now }),
	    OK);
	assert_int_equal(at.out.deadline_ms, at.now_ms);
	time_out();
	assert_true(is_sent(PAXOS_HEARTBEAT));
}

/* Rule: a leader that steps down campaigns again only after the others had time
 * to. A single voter goes on leading. */
TEST(paxos_step__leader_steps_down__others_come_first, FIXTURE)
{
	const struct paxos_event yield = { .kind = PAXOS_TRANSFER_LEADERSHIP };
	const struct paxos_membership alone = { .slot = 3, .voters = { SELF }, .n_voters = 1 };

	lead();
	assert_int_equal(step(yield), OK);
	assert_int_equal(paxos_leader(&at.px), 0);
	assert_true(at.out.deadline_ms >= at.now_ms + (uint64_t)3 * PAXOS_ELECTION_MS);
	set_up(NULL);
	start_in(&alone, &disk);
	persist();
	assert_int_equal(step(yield), OK);
	assert_true(paxos_ready(&at.px));
}

/* Rule: a leader that is refused for a higher promise prepares above it at
 * once. */
TEST(paxos_step__leader_refused__prepares_above, FIXTURE)
{
	lead();
	assert_int_equal(receive((struct paxos_message){
			     .from = 4, .kind = PAXOS_REFUSED, .ballot = { 40, 3 } }),
	    OK);
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	assert_int_equal(sent(PAXOS_PREPARE).ballot.round, 41);
}

/* Rule: a candidate keeps its ballot while parts of a promise arrive. */
TEST(paxos_step__partial_promise__waits_for_it, FIXTURE)
{
	lead();
	assert_int_equal(receive((struct paxos_message){
			     .from = 4, .kind = PAXOS_REFUSED, .ballot = { 40, 3 } }),
	    OK);
	for (int i = 0; i < 10; i++) {
		at.now_ms = at.px.next_ms;
		assert_int_equal(
		    step((struct paxos_event){ .kind = PAXOS_PARTIAL, .from = 2 }), OK);
		time_out();
		assert_int_equal(at.px.role, PAXOS_PREPARING);
	}
	for (int i = 0; i < 5; i++) {
		at.now_ms = at.px.next_ms;
		time_out();
	}
	assert_int_equal(at.px.role, PAXOS_CANDIDATE);
}

/* Rule: after a slow write, a leader sends a heartbeat before it writes, and
 * gives the others twice the time. */
TEST(paxos_step__disk_was_slow__patient_leader, FIXTURE)
{
	lead();
	propose("a");
	at.now_ms += PAXOS_ELECTION_MS / 2;
	persist();
	answer(2, PAXOS_ACCEPTED);
	answer(3, PAXOS_ACCEPTED);
	assert_int_equal(step((struct paxos_event){
			     .kind = PAXOS_APPLIED, .state = { .slot = 8, .hash = { { 'a' } } } }),
	    OK);
	propose("b");
	assert_int_equal(waits_for(PAXOS_HEARTBEAT), 0);
	assert_int_equal(waits_for(PAXOS_ACCEPT), at.px.last_seq);
	at.now_ms += (uint64_t)2 * PAXOS_ELECTION_MS - 1;
	time_out();
	assert_int_equal(at.px.role, PAXOS_LEADER);
	at.now_ms = at.px.next_ms;
	time_out();
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
}

/* Rule: a leader that is busy validating sends heartbeats. That time does not
 * count as silence of the others; their silence before it does. */
TEST(paxos_step__busy_for_long__leads_on, FIXTURE)
{
	const struct paxos_event busy = { .kind = PAXOS_BUSY };

	lead();
	assert_int_equal(step(busy), OK);
	assert_int_equal(at.out.n_messages, 0); /* it was heard just now */
	for (int i = 0; i < 20; i++) {
		at.now_ms = at.out.deadline_ms;
		assert_int_equal(step(busy), OK);
		assert_int_equal(waits_for(PAXOS_HEARTBEAT), 0);
	}
	at.now_ms += (uint64_t)2 * PAXOS_ELECTION_MS;
	assert_int_equal(step(busy), OK);
	propose("a");
	set_up(NULL);
	lead();
	at.now_ms += PAXOS_ELECTION_MS;
	assert_int_equal(receive((struct paxos_message){ .from = 4, .kind = PAXOS_PREVOTE }), OK);
	assert_int_equal(step(busy), OK);
	assert_true(is_sent(PAXOS_HEARTBEAT));
	assert_false(paxos_ready(&at.px));
}

/* Rule: the time to answer PREPARE begins when it is sent, after our write. */
TEST(paxos_step__slow_promise__others_have_a_window, FIXTURE)
{
	lead();
	assert_int_equal(receive((struct paxos_message){
			     .from = 4, .kind = PAXOS_REFUSED, .ballot = { 40, 3 } }),
	    OK);
	at.now_ms += PAXOS_ELECTION_MS;
	persist();
	time_out();
	assert_int_equal(at.px.role, PAXOS_PREPARING);
}

/* Rule: a leader steps down when no quorum has answered for T. Messages that
 * are no answers do not count: their sender may not hear us. */
TEST(paxos_step__leader_unheard__steps_down, FIXTURE)
{
	lead();
	for (int i = 0; i < 4; i++) {
		assert_int_equal(at.px.role, PAXOS_LEADER);
		at.now_ms = at.px.next_ms;
		for (uint32_t from = 2; from <= 5; from++)
			assert_int_equal(
			    receive((struct paxos_message){ .from = from, .kind = PAXOS_PREVOTE }),
			    OK);
		time_out();
	}
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
	assert_false(is_sent(PAXOS_HEARTBEAT));
}

/* P4, P12: a reported value for another state is ignored, even in a higher
 * ballot. */
TEST(paxos_step__report_for_another_state__ignored, FIXTURE)
{
	struct paxos_message promise = { .kind = PAXOS_PROMISE,
		.slot = 7,
		.accepted = { .is_set = true,
		    .slot = 8,
		    .time_ms = WALL_MS,
		    .value = { (const uint8_t *)"v", 1 } } };

	lead();
	assert_int_equal(receive((struct paxos_message){
			     .from = 4, .kind = PAXOS_REFUSED, .ballot = { 40, 3 } }),
	    OK);
	persist();
	promise.ballot = at.px.ballot;
	promise.from = 2;
	promise.accepted.ballot = (struct ballot){ 9, 4 };
	promise.accepted.hash = (struct hash){ { 'v' } };
	promise.accepted.digest = applied.digest;
	assert_int_equal(receive(promise), OK);
	promise.from = 3;
	promise.accepted.ballot = (struct ballot){ 12, 4 };
	promise.accepted.hash = (struct hash){ { 'x' } };
	promise.accepted.digest = (struct hash){ { 0xee } };
	assert_int_equal(receive(promise), OK);
	assert_int_equal(sent(PAXOS_ACCEPT).hash.bytes[0], 'v');
}

/* A promise that reports a value with a time far ahead. */
static struct paxos_message
promise_from_the_future(uint32_t from)
{
	return (struct paxos_message){ .from = from,
		.kind = PAXOS_PROMISE,
		.ballot = at.px.ballot,
		.slot = 7,
		.accepted = { .is_set = true,
		    .slot = 8,
		    .ballot = { 9, 4 },
		    .hash = { { 'v' } },
		    .digest = applied.digest,
		    .time_ms = WALL_MS + PAXOS_AHEAD_MS + 1,
		    .value = { (const uint8_t *)"v", 1 } } };
}

/* Rule: a reported value with a time far ahead may be chosen, and may not. The
 * word of one registrar is not enough to propose it, however often it comes.
 * The promises of others are enough to lead without it. */
TEST(paxos_step__report_from_the_future__promise_not_counted, FIXTURE)
{
	hold_prevote();
	persist();
	assert_int_equal(
	    receive((struct paxos_message){
		.from = 3, .kind = PAXOS_PROMISE, .ballot = at.px.ballot, .slot = applied.slot }),
	    OK);
	for (int i = 0; i < 10; i++) {
		at.now_ms += PAXOS_HEARTBEAT_MS;
		assert_int_equal(receive(promise_from_the_future(2)), OK);
		assert_int_equal(at.px.role, PAXOS_PREPARING);
	}
	assert_int_equal(
	    receive((struct paxos_message){
		.from = 4, .kind = PAXOS_PROMISE, .ballot = at.px.ballot, .slot = applied.slot }),
	    OK);
	assert_int_equal(at.px.role, PAXOS_LEADER);
	assert_false(is_sent(PAXOS_ACCEPT));
}

/* Rule: if two voters report that value, the clocks of the cluster have been
 * corrected since, and it is proposed again. */
TEST(paxos_step__two_report_from_the_future__proposed, FIXTURE)
{
	hold_prevote();
	persist();
	for (uint32_t from = 2; from <= 3; from++)
		assert_int_equal(receive(promise_from_the_future(from)), OK);
	assert_int_equal(receive(promise_from_the_future(6)), OK); /* no voter */
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	assert_int_equal(receive(promise_from_the_future(2)), OK);
	assert_int_equal(sent(PAXOS_ACCEPT).hash.bytes[0], 'v');
}

static enum status
hear(uint32_t from, uint64_t round)
{
	return receive((struct paxos_message){
	    .from = from, .kind = PAXOS_HEARTBEAT, .ballot = { round, from } });
}

/* Rule: anybody can claim to lead. While a leader is heard, only one whose
 * ballot we have promised replaces it. */
TEST(paxos_step__another_claims_to_lead__not_followed, FIXTURE)
{
	assert_int_equal(hear(5, 11), OK);
	assert_int_equal(hear(4, 12), OK);
	assert_int_equal(paxos_leader(&at.px), 5);
	at.now_ms += PAXOS_ELECTION_MS; /* 5 is silent, and 4 a candidate */
	assert_int_equal(receive((struct paxos_message){
			     .from = 4, .kind = PAXOS_PREPARE, .ballot = { 13, 4 }, .slot = 7 }),
	    OK);
	assert_true(is_sent(PAXOS_PROMISE));
	assert_int_equal(hear(5, 14), OK);
	assert_int_equal(paxos_leader(&at.px), 5);
	assert_int_equal(hear(4, 13), OK);
	assert_int_equal(paxos_leader(&at.px), 4);

	/* a leader that has a quorum does not give way either */
	set_up(NULL);
	lead();
	assert_int_equal(hear(5, 99), OK);
	assert_int_equal(at.px.role, PAXOS_LEADER);
	at.now_ms += PAXOS_ELECTION_MS; /* it has none */
	assert_int_equal(hear(5, 99), OK);
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
}

static void
refuse(uint32_t from, uint64_t round)
{
	assert_int_equal(receive((struct paxos_message){
			     .from = from, .kind = PAXOS_REFUSED, .ballot = { round, 5 } }),
	    OK);
}

/* Rule: a voter that refuses is not needed while the others are a quorum. A
 * leader goes above its promise now and then, so that it can follow. */
TEST(paxos_step__one_refuses__others_are_enough, FIXTURE)
{
	hold_prevote();
	persist();
	refuse(4, 50); /* 2 and 3 may still promise */
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	promise();
	refuse(4, 60);
	assert_int_equal(at.px.role, PAXOS_PREPARING); /* for the first time */
	assert_int_equal(at.px.ballot.round, 61);
	persist();
	promise();
	for (int i = 0; i < 10; i++) {
		refuse(4, 70);
		assert_int_equal(at.px.role, PAXOS_LEADER);
	}
	refuse(3, 70); /* without 3 there is no quorum */
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	refuse(2, 80);
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	refuse(3, 80);
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
}

/* Rule: if a leader decides nothing while requests wait, the registrar that has
 * them stands for election. Others that have seen nothing decided either agree,
 * although they hear that leader. */
TEST(paxos_step__leader_decides_nothing__replaced, FIXTURE)
{
	const struct paxos_event stuck = { .kind = PAXOS_STUCK };
	struct paxos_message ask = { .from = 2, .kind = PAXOS_PREVOTE };

	assert_int_equal(hear(5, 11), OK);
	assert_int_equal(step(stuck), OK); /* it has had no time yet */
	assert_int_equal(paxos_leader(&at.px), 5);
	at.now_ms += PAXOS_IDLE_MS;
	assert_int_equal(hear(5, 11), OK);
	assert_int_equal(step(stuck), OK);
	assert_int_equal(sent(PAXOS_PREVOTE).ballot.registrar, 5);
	assert_int_equal(hear(5, 11), OK);
	assert_int_equal(at.px.role, PAXOS_CANDIDATE);

	set_up(NULL);
	assert_int_equal(hear(5, 11), OK);
	ask.ballot = (struct ballot){ 11, 5 };
	assert_int_equal(receive(ask), OK);
	assert_true(is_sent(PAXOS_REFUSED));
	at.now_ms += PAXOS_IDLE_MS;
	assert_int_equal(hear(5, 11), OK);
	ask.ballot = (struct ballot){ 0 }; /* it only cannot hear 5 */
	assert_int_equal(receive(ask), OK);
	assert_true(is_sent(PAXOS_REFUSED));
	ask.ballot = (struct ballot){ 11, 5 };
	assert_int_equal(receive(ask), OK);
	assert_true(is_sent(PAXOS_PREVOTE_GRANTED));
	assert_int_equal(hear(5, 11), OK);
	assert_int_equal(receive((struct paxos_message){
			     .from = 2, .kind = PAXOS_PREPARE, .ballot = { 12, 2 }, .slot = 7 }),
	    OK);
	assert_true(is_sent(PAXOS_PROMISE));
}

/* P13: a promise does not count any more when another process of its sender
 * has started: that one must promise, too. */
TEST(paxos_step__promised_then_started__asked_again, FIXTURE)
{
	struct paxos_message m = { .from = 2, .kind = PAXOS_PROMISE, .slot = applied.slot };

	hold_prevote();
	persist();
	m.ballot = at.px.ballot;
	assert_int_equal(receive(m), OK);
	assert_int_equal(
	    receive((struct paxos_message){
		.from = 2, .kind = PAXOS_HELLO, .run = { .incarnation = 2 }, .nonce = 7 }),
	    OK);
	m.from = 3;
	assert_int_equal(receive(m), OK);
	assert_int_equal(at.px.role, PAXOS_PREPARING);
	m.from = 2;
	m.run.incarnation = 2;
	assert_int_equal(receive(m), OK);
	assert_int_equal(at.px.role, PAXOS_LEADER);
}

/* Rule: a registrar whose clock is over 5 s off the median does not lead. */
TEST(paxos_step__clock_off__does_not_lead, FIXTURE)
{
	for (int i = -1; i <= 1; i += 2) {
		set_up(NULL);
		at.clock_ms = i * (PAXOS_SKEW_MS + 1);
		at.now_ms = at.px.next_ms;
		time_out();
		assert_true(is_sent(PAXOS_PREVOTE));
		for (uint32_t from = 2; from <= 3; from++)
			assert_int_equal(receive((struct paxos_message){ .from = from,
					     .kind = PAXOS_PREVOTE_GRANTED,
					     .nonce = at.px.prevote_nonce }),
			    OK);
		assert_int_equal(at.px.role, PAXOS_FOLLOWER);
	}
}

/* Rule: the leader uses the cluster's time, whatever its own clock says:
 * the reply cache and PINs depend on it. */
TEST(paxos_clock_ms__own_clock_jumps__the_others_count, FIXTURE)
{
	lead();
	uint64_t right = paxos_clock_ms(&at.px, at.now_ms, WALL_MS);

	for (int i = -1; i <= 1; i++)
		assert_int_equal(
		    paxos_clock_ms(&at.px, at.now_ms, WALL_MS + (uint64_t)(i * 3600000)), right);
}

/* Rule: times of slots never fall, so a leader whose clock has jumped must not
 * propose a value, not even to its own acceptor. */
TEST(paxos_step__clock_jumps_ahead__value_refused, FIXTURE)
{
	struct paxos_event submit = { .kind = PAXOS_SUBMIT,
		.value = { (const uint8_t *)"a", 1 },
		.time_ms = WALL_MS + PAXOS_AHEAD_MS + 1 };

	lead();
	at.clock_ms = PAXOS_AHEAD_MS + 1;
	assert_int_equal(step(submit), ERR_NOT_LEADER);
	assert_int_equal(at.out.n_writes, 0);
	assert_int_equal(at.px.role, PAXOS_FOLLOWER);
	set_up(NULL);
	lead();
	submit.time_ms--;
	submit.value.len = SPACE + 1;
	assert_int_equal(step(submit), ERR_TOO_LONG);
	submit.value.len = 1;
	assert_int_equal(step(submit), OK);
	assert_int_equal(paxos_leader(&at.px), SELF);
}

/* Rule: a leader that hears no quorum accepts no fresh value, even before it
 * steps down: it does not know the cluster's time. */
TEST(paxos_step__no_quorum_heard__value_refused, FIXTURE)
{
	struct paxos_event submit = { .kind = PAXOS_SUBMIT, .value = { (const uint8_t *)"a", 1 } };

	lead();
	at.now_ms += PAXOS_ELECTION_MS - 1;
	time_out();
	assert_true(paxos_ready(&at.px));
	at.now_ms++;
	at.clock_ms = 3600000;
	submit.time_ms = (uint64_t)(WALL_MS + at.clock_ms);
	assert_int_equal(step(submit), ERR_NOT_LEADER);
	assert_int_equal(at.out.n_writes, 0);
	assert_false(paxos_ready(&at.px));
	answer(2, PAXOS_HEARD);
	answer(3, PAXOS_HEARD);
	assert_true(paxos_ready(&at.px));
}

/* Rule: a membership may be proposed only if a quorum of it has answered. */
TEST(paxos_may_change__quorum_of_the_new_one__within_a_window, FIXTURE)
{
	const struct paxos_membership next = {
		.slot = 8, .voters = { 1, 2, 3, 4, 5, 6 }, .n_voters = 6
	};

	lead();
	assert_false(paxos_may_change(&at.px, &next));
	answer(6, PAXOS_HEARD);
	assert_true(paxos_may_change(&at.px, &next));
	at.now_ms += PAXOS_ELECTION_MS;
	answer(6, PAXOS_HEARD);
	assert_false(paxos_may_change(&at.px, &next));
}

TEST_MAIN(NULL, NULL)
