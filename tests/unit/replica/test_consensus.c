/*
 * consensus: a registrar whose disk is full. Nothing leaves that is not
 * durable, and everything goes on when there is space.
 */
#include "unit/storage/journal/fixture.h"

#include "replica/consensus.h"
#include "crypto/crypto.h"

#include <errno.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

enum { VALUE_MAX = 2048 };

static _Atomic bool is_full;           /* the disk */
static bool is_sync_bad;               /* syncs fail */
static enum paxos_message_kind answer; /* last sent; 0: none */
static uint64_t nonce;                 /* of its HELLO */

static ssize_t
write_if_space(int fd, const void *data, size_t len, off_t offset)
{
	if (!is_full)
		return pwrite(fd, data, len, offset);
	errno = ENOSPC;
	return -1;
}

static int
sync_both(struct parallel_sync *sync, int fd, int other)
{
	(void)sync;
	(void)fd;
	(void)other;
	errno = EIO;
	return is_sync_bad ? -1 : 0;
}

static void
on_send(void *arg, uint32_t to, const struct paxos_message *message)
{
	(void)arg;
	(void)to;
	answer = message->kind;
	if (message->kind == PAXOS_HELLO)
		nonce = message->nonce;
}

/* Process an event, or retry. @return the chosen slot's value; NULL: none. */
static const struct paxos_chosen *
feed(struct consensus *consensus, const struct paxos_event *event)
{
	const struct paxos_chosen *chosen = NULL;
	struct reason reason = { "" };

	answer = 0;
	enum status status = event == NULL ? consensus_retry(consensus, &chosen, &reason) :
					     consensus_receive(consensus, event, &chosen, &reason);
	assert_int_equal(status, OK);
	return chosen;
}

/* Give it a message of registrar 1. */
static void
receive(struct consensus *consensus, struct paxos_message message)
{
	struct paxos_event event = consensus_event(PAXOS_RECEIVE);

	message.from = 1;
	message.run.incarnation = 1;
	message.wall_ms = event.wall_ms;
	event.message = &message;
	assert_null(feed(consensus, &event));
}

/* Start registrar 3 in the cluster of these voters and this learner. */
static void
start(struct consensus *consensus, struct fixture *f, const struct paxos_membership *membership)
{
	static struct file_ops files;
	static uint8_t space[2 * VALUE_MAX];
	struct paxos_event event = consensus_event(PAXOS_START);

	files = quick_files;
	files.pwrite = write_if_space;
	files.sync_both = sync_both;
	f->config.files = &files;
	is_full = false;
	is_sync_bad = false;
	assert_int_equal(fixture_open(f, 0), OK);
	struct paxos_start with = {
		.durable = &f->durable,
		.membership = membership,
		.space = { space, space + VALUE_MAX },
		.space_len = VALUE_MAX,
		.nonce = 7,
		.hash = &hash_ops_sodium,
	};
	*consensus = (struct consensus){ .journal = f->journal, .send = on_send };
	event.start = &with;
	assert_null(feed(consensus, &event));
}

/* Start it as a voter beside registrar 1, which remembers nothing of it. */
static void
start_voter(struct consensus *consensus, struct fixture *f)
{
	start(consensus, f, &(struct paxos_membership){ .voters = { 1, 3 }, .n_voters = 2 });
	receive(consensus, (struct paxos_message){ .kind = PAXOS_REMEMBER, .nonce = nonce });
	assert_true(consensus->px.may_vote);
}

static struct paxos_message
prepare(uint64_t round)
{
	return (struct paxos_message){ .kind = PAXOS_PREPARE, .ballot = { round, 1 } };
}

/* P8, E13: a promise that the full disk did not take is not sent; it is when
 * the disk has space. Until then the registrar is silent. */
TEST(consensus_receive__disk_full__promise_waits_for_space, FIXTURE)
{
	struct consensus consensus;

	start_voter(&consensus, f);
	is_full = true;
	receive(&consensus, prepare(5));
	assert_int_equal(answer, 0);
	assert_false(consensus_can_write(&consensus));
	assert_int_equal(consensus_leader(&consensus), 0);
	receive(&consensus, prepare(6));
	assert_null(feed(&consensus, NULL));
	assert_int_equal(answer, 0);
	is_full = false;
	assert_null(feed(&consensus, NULL));
	assert_int_equal(answer, PAXOS_PROMISE);
	assert_int_equal(consensus.px.promised.round, 5);
	receive(&consensus, prepare(6));
	assert_int_equal(answer, PAXOS_PROMISE);
}

/* Rule: a fetched value that the full disk did not take is kept, although the
 * caller's copy is gone, and handed out when it is durable. */
TEST(consensus_receive__disk_full__fetched_value_kept, FIXTURE)
{
	struct consensus consensus;
	struct paxos_event event = consensus_event(PAXOS_LEARNT);
	uint8_t value[VALUE_MAX];
	struct reason reason;

	start(&consensus, f,
	    &(struct paxos_membership){
		.voters = { 1 }, .n_voters = 1, .learners = { 3 }, .n_learners = 1 });
	struct blob wanted = slot_value(1, &event.hash);
	memcpy(value, wanted.data, wanted.len);
	event.slot = 1;
	event.value = (struct blob){ value, wanted.len };
	is_full = true;
	assert_null(feed(&consensus, &event));
	memset(value, 0, sizeof value);
	is_full = false;
	const struct paxos_chosen *chosen = feed(&consensus, NULL);
	assert_non_null(chosen);
	assert_memory_equal(chosen->value.data, wanted.data, wanted.len);
	const struct paxos_state now = { .slot = 1, .hash = event.hash };
	assert_int_equal(consensus_applied(&consensus, &now, NULL, &chosen, &reason), OK);
	assert_null(chosen);
	fixture_expect_slot(f, 1);
}

/* Rule: after a failed sync nothing is written or sent until the next start,
 * and the process goes on. */
TEST(consensus_receive__sync_failed__silent_for_good, FIXTURE)
{
	struct consensus consensus;

	start_voter(&consensus, f);
	is_sync_bad = true;
	receive(&consensus, prepare(5));
	is_sync_bad = false;
	assert_int_equal(consensus.write_status, ERR_IO);
	assert_int_equal(consensus.deadline_ms, UINT64_MAX);
	assert_null(feed(&consensus, NULL));
	receive(&consensus, prepare(6));
	assert_int_equal(answer, 0);
}

TEST_MAIN(NULL, NULL)
