/*
 * See fixture.h.
 */
#include "unit/paxos/fixture.h"

#include "unit/paxos/toy_hash.h"
#include "unit/unit.h"

struct fixture at;
uint64_t next_nonce = NONCE;
bool next_is_lost;

const struct paxos_membership five = {
	.slot = 3,
	.voters = { 1, 2, 3, 4, 5 },
	.n_voters = 5,
	.learners = { 6 },
	.n_learners = 1,
};

const struct paxos_state applied = {
	.slot = 7,
	.hash = { { 0x70 } },
	.digest = { { 0xd7 } },
	.time_ms = WALL_MS,
};

enum status
step(struct paxos_event event)
{
	event.now_ms = at.now_ms;
	event.wall_ms = (uint64_t)(WALL_MS + at.clock_ms);
	return paxos_step(&at.px, &event, &at.out);
}

enum status
receive(struct paxos_message m)
{
	if (m.run.incarnation == 0)
		m.run.incarnation = 1;
	if (m.applied_slot == 0) {
		m.applied_slot = applied.slot;
		m.applied_hash = applied.hash;
	}
	m.membership_slot = five.slot;
	m.wall_ms = WALL_MS;
	return step((struct paxos_event){ .kind = PAXOS_RECEIVE, .message = &m });
}

const struct paxos_peer_record saved = {
	.registrar = 4,
	.run = { .incarnation = 1 },
	.vote = { .ballot = { 9, 4 }, .slot = 5 },
};

void
start_in(const struct paxos_membership *membership, const struct paxos_durable *durable)
{
	const struct paxos_start word = {
		.durable = durable,
		.membership = membership,
		.peer_records = &saved,
		.n_peer_records = 1,
		.state = applied,
		.space = { at.space[0], at.space[1] },
		.space_len = SPACE,
		.nonce = next_nonce,
		.is_lost = next_is_lost,
		.hash = &toy_hash_ops,
	};

	memset(&at, 0, sizeof at);
	at.now_ms = 5000;
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_START, .start = &word }), OK);
}

const struct paxos_durable disk = {
	.registrar = SELF,
	.incarnation = 4,
	.promised = { 10, 2 },
	.applied_slot = 7,
	.applied_hash = { { 0x70 } },
};

void
meet(uint32_t from)
{
	assert_int_equal(
	    receive((struct paxos_message){ .from = from, .kind = PAXOS_REMEMBER, .nonce = NONCE }),
	    OK);
}

int
set_up(void **state)
{
	(void)state;
	start_in(&five, &disk);
	meet(2);
	meet(3);
	assert_true(at.px.may_vote);
	return 0;
}

bool
is_sent(enum paxos_message_kind kind)
{
	for (unsigned i = 0; i < at.out.n_messages; i++) {
		if (at.out.messages[i].kind == kind)
			return true;
	}
	return false;
}

struct paxos_message
sent(enum paxos_message_kind kind)
{
	unsigned i = 0;

	assert_true(is_sent(kind));
	while (at.out.messages[i].kind != kind)
		i++;
	return at.out.messages[i];
}

uint64_t
waits_for(enum paxos_message_kind kind)
{
	for (unsigned i = 0; i < at.out.n_sends; i++) {
		const struct paxos_send *send = &at.out.sends[i];
		if (at.out.messages[send->message].kind == kind)
			return send->after;
	}
	return UINT64_MAX;
}

void
persist(void)
{
	assert_int_equal(
	    step((struct paxos_event){ .kind = PAXOS_PERSISTED, .write_seq = at.px.last_seq }), OK);
}

void
time_out(void)
{
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_TIMEOUT }), OK);
}

void
hold_prevote(void)
{
	at.now_ms = at.px.next_ms;
	time_out();
	for (uint32_t from = 2; from <= 3; from++)
		assert_int_equal(receive((struct paxos_message){ .from = from,
				     .kind = PAXOS_PREVOTE_GRANTED,
				     .nonce = at.px.prevote_nonce }),
		    OK);
	assert_int_equal(at.px.role, PAXOS_PREPARING);
}

void
promise(void)
{
	for (uint32_t from = 2; from <= 3; from++)
		assert_int_equal(receive((struct paxos_message){ .from = from,
				     .kind = PAXOS_PROMISE,
				     .ballot = at.px.ballot,
				     .slot = applied.slot }),
		    OK);
	assert_int_equal(at.px.role, PAXOS_LEADER);
}

void
lead(void)
{
	hold_prevote();
	assert_int_equal(waits_for(PAXOS_PREPARE), at.px.last_seq);
	persist();
	promise();
}

void
propose(const char *text)
{
	assert_true(paxos_ready(&at.px));
	assert_int_equal(step((struct paxos_event){ .kind = PAXOS_SUBMIT,
			     .value = { (const uint8_t *)text, strlen(text) },
			     .hash = { { (uint8_t)text[0] } },
			     .time_ms = WALL_MS }),
	    OK);
}

void
answer(uint32_t from, enum paxos_message_kind kind)
{
	assert_int_equal(receive((struct paxos_message){
			     .from = from, .kind = kind, .ballot = at.px.ballot, .slot = 8 }),
	    OK);
}
