/*
 * Paxos messages from a lying cluster member. Registrar 1 is under test, 2
 * answers correctly, and the input is what 3 says. Each message consumes
 * MESSAGE_LEN bytes, which choose values near the interesting ones. Whatever 3
 * says, the invariants of 1 hold and its promise does not leap. Once 3 is
 * silent, 1 becomes the leader and decides a value.
 */
#include "fuzz/fuzz.h"

#include "base/quick_hash.h"
#include "paxos/paxos.h"

#include <stdbool.h>
#include <string.h>

enum {
	MESSAGE_LEN = 12,
	MESSAGES_MAX = 200,
	SPACE = 4,
	WALL_MS = 1000000000,
	MAIL_MAX = 64,
	ATTEMPTS = 400, /* timeouts until 1 must have decided something */
};

struct fixture {
	struct paxos px;
	struct paxos_output out;
	uint8_t space[2][SPACE];
	uint64_t now_ms;
	struct paxos_message mail[MAIL_MAX]; /* to 2 */
	unsigned n_mail;
	struct ballot promised; /* by 2 */
	unsigned n_chosen;
};

static void
quick_hash(struct hash *out, const void *data, size_t len)
{
	uint64_t sum = fnv_add(FNV_START, (struct blob){ data, len });

	for (size_t i = 0; i < sizeof out->bytes; i += sizeof sum)
		memcpy(out->bytes + i, &sum, sizeof sum);
}

static const struct hash_ops hash_ops = { quick_hash };

/* Feed an event, and do what paxos.h asks of the caller. */
static void
feed(struct fixture *s, struct paxos_event event)
{
	struct paxos_output *out = &s->out;
	bool is_again;

	do {
		event.now_ms = s->now_ms;
		event.wall_ms = WALL_MS + s->now_ms;
		(void)!paxos_step(&s->px, &event, out);
		is_again = out->is_again;
		for (;;) {
			for (unsigned i = 0; i < out->n_sends; i++) {
				if (out->sends[i].to == 2 && s->n_mail < MAIL_MAX)
					s->mail[s->n_mail++] = out->messages[out->sends[i].message];
			}
			struct paxos_event next = { .now_ms = s->now_ms,
				.wall_ms = WALL_MS + s->now_ms };
			if (out->n_chosen > 0) {
				next.kind = PAXOS_APPLIED;
				next.state = (struct paxos_state){
					.slot = out->chosen[0].slot,
					.hash = out->chosen[0].hash,
					.digest = out->chosen[0].hash,
					.time_ms = next.wall_ms,
				};
				s->n_chosen++;
			} else if (s->px.persisted < s->px.last_seq) {
				next.kind = PAXOS_PERSISTED;
				next.write_seq = s->px.last_seq;
			} else {
				break;
			}
			FUZZ_CHECK(paxos_step(&s->px, &next, out) == OK);
		}
	} while (is_again && event.kind == PAXOS_RECEIVE);
}

/* A number near one that matters. */
static uint64_t
near(uint8_t how, uint64_t base)
{
	static const uint64_t far[] = { 0, 1, UINT64_MAX, UINT64_MAX / 2 - 1, 1 << 24, 1 << 25,
		1000, 100000000000 };

	return how < 128 ? base + how % 8 - 2 : far[how % 8];
}

/* Make a message of registrar 3 that decoding would accept. */
static struct paxos_message
lie(const struct fixture *s, const uint8_t *b)
{
	static const uint8_t values[] = "abcd";
	const struct paxos *px = &s->px;
	const uint8_t *value = &values[b[9] % 4];
	struct hash hash;
	struct paxos_message m = {
		.kind = (enum paxos_message_kind)(b[0] % PAXOS_STEPPED_DOWN + 1),
		.from = 3,
		.run = { near(b[1], 3), b[2] % 4 + 1, b[2] > 250, { { 0 } } },
		.applied_slot = near(b[3], px->state.slot),
		.membership_slot = b[3] % 2,
		.wall_ms = near(b[4], WALL_MS + s->now_ms),
		.ballot = { near(b[5], px->promised.round), b[6] % 2 == 0 ? 3 : b[6] % 3 },
		.slot = near(b[7], px->state.slot + 1),
		.previous = px->state.hash,
		.digest = px->state.digest,
		.time_ms = near(b[8], WALL_MS + s->now_ms),
		.nonce = b[10] % 2 == 0 ? px->run.nonce : px->prevote_nonce,
		.remembered = { near(b[10], px->run.incarnation), b[11], b[11], { { b[11] } } },
	};

	quick_hash(&hash, value, 1);
	if (b[6] % 5 == 0)
		m.ballot = px->ballot;
	if (m.kind == PAXOS_ACCEPT) {
		m.hash = hash;
		m.value = (struct blob){ value, 1 };
	}
	if (m.kind == PAXOS_PROMISE && b[11] % 2 == 0)
		m.accepted = (struct accepted){ .is_set = true,
			.slot = m.slot + 1,
			.ballot = { near(b[11], m.ballot.round), b[11] % 4 },
			.hash = hash,
			.digest = px->state.digest,
			.time_ms = m.time_ms,
			.value = { value, 1 } };
	return m;
}

/* 2 answers all that it has got, with the state that 1 has. */
static void
answer_all(struct fixture *s)
{
	for (unsigned i = 0; i < s->n_mail; i++) {
		const struct paxos_message *m = &s->mail[i];
		struct paxos_message reply = {
			.from = 2,
			.run = { 1, 9, 0, { { 0 } } },
			.applied_slot = s->px.state.slot,
			.applied_hash = s->px.state.hash,
			.wall_ms = WALL_MS + s->now_ms,
			.ballot = m->ballot,
			.slot = m->slot,
			.nonce = m->nonce,
		};
		bool is_low = ballot_compare(m->ballot, s->promised) < 0;
		switch (m->kind) {
		case PAXOS_HELLO:
			reply.kind = PAXOS_REMEMBER;
			break;
		case PAXOS_PREVOTE:
			reply.kind = PAXOS_PREVOTE_GRANTED;
			reply.ballot = s->promised;
			break;
		case PAXOS_PREPARE:
			reply.kind = is_low ? PAXOS_REFUSED : PAXOS_PROMISE;
			reply.slot = s->px.state.slot;
			break;
		case PAXOS_ACCEPT:
			reply.kind = is_low ? PAXOS_REFUSED : PAXOS_ACCEPTED;
			break;
		case PAXOS_HEARTBEAT:
			reply.kind = is_low ? PAXOS_REFUSED : PAXOS_HEARD;
			break;
		default:
			continue;
		}
		if (is_low && reply.kind == PAXOS_REFUSED)
			reply.ballot = s->promised;
		else if (m->kind != PAXOS_HELLO && m->kind != PAXOS_PREVOTE)
			s->promised = m->ballot;
		feed(s, (struct paxos_event){ .kind = PAXOS_RECEIVE, .message = &reply });
	}
	s->n_mail = 0;
}

static void
start(struct fixture *s)
{
	const struct paxos_durable durable = {
		.registrar = 1, .incarnation = 3, .promised = { 5, 2 }, .applied_slot = 7
	};
	const struct paxos_membership three = { .voters = { 1, 2, 3 }, .n_voters = 3 };
	const struct paxos_start how = { .durable = &durable,
		.membership = &three,
		.state = { .slot = 7, .time_ms = WALL_MS },
		.space = { s->space[0], s->space[1] },
		.space_len = SPACE,
		.nonce = 77,
		.hash = &hash_ops,
		.secret = { { 42 } } };

	s->now_ms = 1000;
	feed(s, (struct paxos_event){ .kind = PAXOS_START, .start = &how });
}

/* 3 is silent: 1 and 2 go on without it. */
static void
check_works(struct fixture *s)
{
	static const uint8_t value[] = "z";
	unsigned n_chosen = s->n_chosen;

	for (unsigned i = 0; i < ATTEMPTS && s->n_chosen == n_chosen; i++) {
		if (paxos_ready(&s->px)) {
			struct paxos_event submit = { .kind = PAXOS_SUBMIT,
				.value = { value, 1 },
				.time_ms = WALL_MS + s->now_ms };
			quick_hash(&submit.hash, value, 1);
			feed(s, submit);
		} else {
			s->now_ms = s->out.deadline_ms > s->now_ms + 100 ? s->now_ms + 100 :
									   s->out.deadline_ms;
			feed(s, (struct paxos_event){ .kind = PAXOS_TIMEOUT });
		}
		answer_all(s);
	}
	FUZZ_CHECK(s->n_chosen > n_chosen);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static struct fixture s;
	unsigned n = 0;

	s = (struct fixture){ .n_mail = 0 };
	start(&s);
	answer_all(&s);
	for (; len >= MESSAGE_LEN && n < MESSAGES_MAX; n++) {
		const struct paxos_message m = lie(&s, data);
		feed(&s, (struct paxos_event){ .kind = PAXOS_RECEIVE, .message = &m });
		FUZZ_CHECK(s.px.fault == PAXOS_INTACT);
		FUZZ_CHECK(s.px.promised.round <= WALL_MS + s.now_ms + PAXOS_ROUNDS_AHEAD + 1);
		s.now_ms += data[2] % 32 * 10;
		if (data[4] % 2 == 0)
			feed(&s, (struct paxos_event){ .kind = PAXOS_TIMEOUT });
		if (data[8] % 4 != 0)
			answer_all(&s);
		data += MESSAGE_LEN;
		len -= MESSAGE_LEN;
	}
	check_works(&s);
	return 0;
}
