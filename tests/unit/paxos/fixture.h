/*
 * One registrar, number 1 of five voters and a learner, 6. It has applied slot
 * 7. The test plays the others: it feeds single messages and checks the
 * answers.
 */
#ifndef UNIT_PAXOS_FIXTURE_H
#define UNIT_PAXOS_FIXTURE_H

#include "paxos/paxos.h"

#include <stdbool.h>

enum { SPACE = 16, SELF = 1, WALL_MS = 1000000, NONCE = 99 };

struct fixture {
	struct paxos px;
	struct paxos_output out; /* of the last step */
	uint8_t space[2][SPACE];
	uint64_t now_ms;
	int64_t clock_ms; /* how far its wall clock is ahead */
};

extern struct fixture at;
extern uint64_t next_nonce; /* of the next start */
extern bool next_is_lost;   /* the next start knows that state is lost */
extern const struct paxos_membership five;
extern const struct paxos_state applied; /* after slot 7 */
extern const struct paxos_durable disk;
extern const struct paxos_peer_record saved; /* of registrar 4 */

/* Feed an event at the current time. */
enum status step(struct paxos_event event);

/* Receive a message. Its sender has applied slot 7, too, unless m says
 * otherwise. */
enum status receive(struct paxos_message m);

/* Start from a disk. */
void start_in(const struct paxos_membership *membership, const struct paxos_durable *durable);

/* A peer answers HELLO, and remembers nothing. */
void meet(uint32_t from);

/* Start it, and have two peers answer: it may vote. For cmocka. */
int set_up(void **state);

/* Did the last step send a message of that kind? The message itself, and the
 * sequence number of the write that it waits for. */
bool is_sent(enum paxos_message_kind kind);
struct paxos_message sent(enum paxos_message_kind kind);
uint64_t waits_for(enum paxos_message_kind kind);

/* Make all writes durable. */
void persist(void);

/* Feed TIMEOUT. */
void time_out(void);

/* Hold a pre-vote, which 2 and 3 grant; then have them promise. */
void hold_prevote(void);
void promise(void);

/* Make it the leader, with promises of 2 and 3. */
void lead(void);

/* Submit a value for slot 8. */
void propose(const char *text);

/* A peer answers its ACCEPT or HEARTBEAT for slot 8. */
void answer(uint32_t from, enum paxos_message_kind kind);

#endif
