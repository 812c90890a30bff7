/*
 * cluster/stream: which registrars may open one, and to which others.
 */
#include "unit/unit.h"

#include "base/sys/log.h"
#include "unit/blob.h"
#include "unit/cluster/peer_end.h"
#include "unit/set_up.h"

static void
answer_joiner(struct peer_end *end, struct stream *stream, const struct peer_rpc *call)
{
	assert_int_equal(call->type, PEER_JOIN);
	assert_memory_equal(&call->key, &end[1].entry.target.key, sizeof call->key);
	assert_int_equal(stream_send(stream, PEER_WELCOME, call->request), OK);
}

/* Rule: a registrar that is not in the cluster may only ask to join. */
TEST(stream_open__unknown_client__may_join_only)
{
	struct peer_end ends[2];
	struct stream *stream = NULL;
	struct reason reason = { "" };
	enum peer_frame type = PEER_END;
	struct blob body = { 0 };

	peer_ends_open(ends, 2);
	ends[0].serve = answer_joiner;
	struct peer_self self = { .tls = &ends[1].tls };
	memcpy(self.cluster, peer_end_cluster, sizeof self.cluster);
	struct stream_rpc call = {
		.self = &self, .type = PEER_PULL, .target = &ends[0].entry.target, .stop = -1
	};
	assert_int_equal(stream_open(&stream, &call, &reason), ERR_REFUSED);
	assert_string_not_equal(reason.text, "");
	call.type = PEER_JOIN;
	call.request = BLOB("let me in");
	assert_int_equal(stream_open(&stream, &call, &reason), OK);
	assert_int_equal(stream_receive(stream, &type, &body), OK);
	assert_int_equal(type, PEER_WELCOME);
	assert_true(blob_equal(body, BLOB("let me in")));
	assert_int_equal(stream_receive(stream, &type, &body), ERR_CLOSED);
	stream_close(stream);
	peer_ends_close(ends, 2);
}

/* Rule: the other end is checked by its key; every failure has its status and
 * its words. */
TEST(stream_open__wrong_one__refused)
{
	struct peer_end ends[3];
	struct stream *stream = NULL;
	struct reason reason = { "" };

	peer_ends_open(ends, 3);
	struct peer_self self = { .tls = &ends[0].tls, .registrar = 1 };
	struct peer_target target = ends[1].entry.target;
	struct stream_rpc call = {
		.self = &self, .type = PEER_PULL, .target = &target, .stop = -1
	};
	assert_int_equal(stream_open(&stream, &call, &reason), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "cluster"));
	target.key = ends[2].entry.target.key;
	assert_int_equal(stream_open(&stream, &call, &reason), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "key"));
	peer_end_stop(&ends[1]);
	assert_int_equal(stream_open(&stream, &call, &reason), ERR_NOT_RUNNING);
	assert_null(stream);
	peer_ends_close(ends, 3);
}

TEST_MAIN(log_only_errors, NULL)
