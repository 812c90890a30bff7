/*
 * cluster/stream: RPCs between registrars, which have connections and threads
 * of their own.
 */
#include "unit/unit.h"

#include "base/sys/log.h"
#include "unit/blob.h"
#include "unit/cluster/peer_end.h"
#include "unit/set_up.h"

enum { PIECE = 100 * 1000, PIECES = 200 };

/* Observations of the caller's thread. */
struct seen {
	struct peer_end *end;
	unsigned n_done;
	enum status opened;
	enum status last; /* of stream_receive */
	struct reason reason;
	unsigned n_frames;
	bool is_right;
};

/* Receive to the end, and count. */
static void
receive_all(void *arg, enum status status, struct stream *stream, const struct reason *reason)
{
	struct seen *seen = arg;
	enum peer_frame type = PEER_NODES;
	struct blob body = { 0 };

	seen->opened = status;
	seen->reason = *reason;
	seen->is_right = true;
	while (status == OK && type != PEER_END) {
		status = stream_receive(stream, &type, &body);
		if (status != OK || type != PEER_NODES)
			break;
		seen->is_right = seen->is_right && body.len == PIECE &&
		    body.data[0] == seen->n_frames % 256 &&
		    body.data[PIECE - 1] == seen->n_frames % 256;
		seen->n_frames++;
	}
	seen->last = status;
	pthread_mutex_lock(&seen->end->mutex);
	seen->n_done++;
	pthread_cond_broadcast(&seen->end->changed);
	pthread_mutex_unlock(&seen->end->mutex);
}

static void
give_pieces(struct peer_end *end, struct stream *stream, const struct peer_rpc *call)
{
	static uint8_t piece[PIECE];
	enum status status = OK;

	(void)end;
	assert_int_equal(call->type, PEER_PULL);
	assert_true(blob_equal(call->request, BLOB("all")));
	for (unsigned i = 0; status == OK && i < PIECES; i++) {
		memset(piece, (int)i, PIECE);
		status = stream_send(stream, PEER_NODES, (struct blob){ piece, PIECE });
	}
	if (status == OK)
		status = stream_send(stream, PEER_END, (struct blob){ 0 });
	assert_int_equal(status, OK);
}

/* Rule: all bytes arrive in order, and the rest is flushed when serve returns. */
TEST(peers_start_rpc__pull__all_received)
{
	struct peer_end ends[2];
	struct seen seen = { .end = &ends[0] };

	peer_ends_open(ends, 2);
	ends[1].serve = give_pieces;
	peer_ends_meet(ends, 2);
	assert_int_equal(
	    peers_start_rpc(ends[0].peers, 3, PEER_PULL, BLOB("all"), receive_all, &seen),
	    ERR_NOT_FOUND);
	assert_int_equal(
	    peers_start_rpc(ends[0].peers, 2, PEER_PULL, BLOB("all"), receive_all, &seen), OK);
	peer_end_wait(&ends[0], &seen.n_done, 1);
	assert_int_equal(seen.opened, OK);
	assert_int_equal(seen.last, OK);
	assert_int_equal(seen.n_frames, PIECES);
	assert_true(seen.is_right);
	peer_ends_close(ends, 2);
}

/* Sends until it is told to end. */
static void
give_for_ever(struct peer_end *end, struct stream *stream, const struct peer_rpc *call)
{
	static const uint8_t piece[PIECE];
	enum status status = OK;

	(void)call;
	pthread_mutex_lock(&end->mutex);
	end->n_begun++;
	pthread_cond_broadcast(&end->changed);
	pthread_mutex_unlock(&end->mutex);
	while (status == OK)
		status = stream_send(stream, PEER_NODES, (struct blob){ piece, PIECE });
	assert_int_equal(status, ERR_CLOSED);
}

/* Receives one frame, then nothing until the end. */
static void
receive_nothing(void *arg, enum status status, struct stream *stream, const struct reason *reason)
{
	struct seen *seen = arg;
	enum peer_frame type = PEER_NODES;
	struct blob body = { 0 };

	(void)reason;
	assert_int_equal(status, OK);
	assert_int_equal(stream_receive(stream, &type, &body), OK);
	pthread_mutex_lock(&seen->end->mutex);
	seen->n_done++;
	pthread_cond_broadcast(&seen->end->changed);
	while (seen->n_done < 2)
		pthread_cond_wait(&seen->end->changed, &seen->end->mutex);
	pthread_mutex_unlock(&seen->end->mutex);
}

/* Rule: a registrar that does not read delays only its own stream. Messages
 * still arrive, and the serving registrar can stop at any time. */
TEST(peers_close__serving__ends)
{
	struct peer_end ends[2];
	struct seen seen = { .end = &ends[0] };

	peer_ends_open(ends, 2);
	ends[1].serve = give_for_ever;
	peer_ends_meet(ends, 2);
	assert_int_equal(
	    peers_start_rpc(ends[0].peers, 2, PEER_PULL, BLOB("all"), receive_nothing, &seen), OK);
	peer_end_wait(&ends[0], &seen.n_done, 1);
	assert_int_equal(peers_send(ends[1].peers, 1, PEER_PAXOS, BLOB("x"), PEER_DROPPABLE), OK);
	peer_end_wait(&ends[0], &ends[0].n_received, 1);
	peer_end_stop(&ends[1]);
	assert_int_equal(ends[1].n_served, 1);
	pthread_mutex_lock(&ends[0].mutex);
	seen.n_done = 2;
	pthread_cond_broadcast(&ends[0].changed);
	pthread_mutex_unlock(&ends[0].mutex);
	peer_ends_close(ends, 2);
}

/* Rule: the asking registrar can stop at any time, too. */
TEST(peers_close__calling__ends)
{
	struct peer_end ends[2];
	struct seen seen = { .end = &ends[0] };

	peer_ends_open(ends, 2);
	ends[1].serve = give_for_ever;
	peer_ends_meet(ends, 2);
	assert_int_equal(
	    peers_start_rpc(ends[0].peers, 2, PEER_PULL, BLOB("all"), receive_all, &seen), OK);
	peer_end_wait(&ends[1], &ends[1].n_begun, 1);
	peer_end_stop(&ends[0]);
	assert_int_equal(seen.n_done, 1);
	assert_int_equal(seen.last, ERR_CLOSED);
	peer_end_wait(&ends[1], &ends[1].n_served, 1);
	peer_ends_close(ends, 2);
}

/* Says nothing until it is told to end. */
static void
keep_waiting(struct peer_end *end, struct stream *stream, const struct peer_rpc *call)
{
	enum peer_frame type = PEER_NODES;
	struct blob body = { 0 };

	(void)call;
	pthread_mutex_lock(&end->mutex);
	end->n_begun++;
	pthread_cond_broadcast(&end->changed);
	pthread_mutex_unlock(&end->mutex);
	assert_int_equal(stream_receive(stream, &type, &body), ERR_CLOSED);
}

/* Rule: their number is limited, at both ends. */
TEST(peers_start_rpc__too_many__busy)
{
	struct peer_end ends[2];
	struct seen seen[PEERS_RPCS_MAX + 1] = { { .n_done = 0 } };
	struct stream *stream = NULL;
	struct reason reason = { "" };

	peer_ends_open(ends, 2);
	ends[1].serve = keep_waiting;
	peer_ends_meet(ends, 2);
	for (unsigned i = 0; i < PEERS_RPCS_MAX; i++) {
		seen[i].end = &ends[0];
		assert_int_equal(peers_start_rpc(ends[0].peers, 2, PEER_PULL, BLOB("all"),
				     receive_all, &seen[i]),
		    OK);
		peer_end_wait(&ends[1], &ends[1].n_begun, i + 1);
	}
	assert_int_equal(peers_start_rpc(ends[0].peers, 2, PEER_PULL, BLOB("all"), receive_all,
			     &seen[PEERS_RPCS_MAX]),
	    ERR_BUSY);
	struct peer_self self = { .tls = &ends[0].tls, .registrar = 1 };
	memcpy(self.cluster, peer_end_cluster, sizeof self.cluster);
	struct stream_rpc call = {
		.self = &self, .type = PEER_PULL, .target = &ends[1].entry.target, .stop = -1
	};
	assert_int_equal(stream_open(&stream, &call, &reason), ERR_BUSY);
	peer_ends_close(ends, 2);
}

TEST_MAIN(log_only_errors, NULL)
