/*
 * model/request: encoding of requests.
 */
#include "unit/unit.h"

#include "base/reason.h"
#include "dns/rdata.h"
#include "model/request.h"
#include "unit/blob.h"
#include "unit/model/broken.h"

#define OWNER_12                                                                                   \
	BYTES("\1"                                                                                 \
	      "1\1"                                                                                \
	      "2")
#define OWNER_HAS                                                                                  \
	BYTES("\1"                                                                                 \
	      "1\1"                                                                                \
	      "2\4_has")

static const struct request_rr sample_prereqs[] = {
	{ OWNER_12, TYPE_ANY, CLASS_NONE, 0, BYTES("") },
	{ OWNER_HAS, TYPE_TXT, CLASS_IN, 0, BYTES("\10ocn=1510") },
	{ { NULL, 0 }, TYPE_SOA, CLASS_ANY, 0, BYTES("") },
};

static const struct request_rr sample_changes[] = {
	{ OWNER_12, TYPE_TXT, CLASS_IN, 300, BYTES("\10ocn=1510") },
	{ OWNER_12, TYPE_TXT, CLASS_NONE, 0, BYTES("\1x") },
	{ OWNER_12, TYPE_ANY, CLASS_ANY, 0, BYTES("") },
	{ OWNER_12, 65280, CLASS_IN, 300, BYTES("") },
};

static const struct request sample = {
	.channel = CHANNEL_UPDATE,
	.actor = { .role = ROLE_CARRIER,
	    .ocn = "1510",
	    .key = { .len = 5, .bytes = "\3key" },
	    .key_version = 7,
	    .registrar = "r1",
	    .uid = 1000 },
	.id = { { 0x41, 0x42 } },
	.time_signed_s = UINT64_C(0x0102030405060708),
	.prereqs = sample_prereqs,
	.n_prereqs = 3,
	.changes = sample_changes,
	.n_changes = 4,
};

static int
set_up(void **state)
{
	struct arena *arena = test_calloc(1, sizeof *arena);

	arena_init(arena);
	*state = arena;
	return 0;
}

static int
tear_down(void **state)
{
	arena_fini(*state);
	test_free(*state);
	return 0;
}

#define FIXTURE set_up, tear_down, struct arena *arena

static struct blob
encode(struct arena *arena, const struct request *request)
{
	struct blob out = { 0 };

	assert_int_equal(request_encode(arena, &out, request), OK);
	return out;
}

static enum status
decode(struct arena *arena, struct blob data)
{
	struct request request;

	return request_decode(arena, &request, data, NULL);
}

static void
assert_blob(struct blob got, struct blob expected)
{
	assert_int_equal(got.len, expected.len);
	if (got.len > 0)
		assert_memory_equal(got.data, expected.data, got.len);
}

static void
assert_same_rrs(const struct request_rr *got, const struct request_rr *expected, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		assert_blob(got[i].owner, expected[i].owner);
		assert_int_equal(got[i].type, expected[i].type);
		assert_int_equal(got[i].rclass, expected[i].rclass);
		assert_int_equal(got[i].ttl, expected[i].ttl);
		assert_blob(got[i].rdata, expected[i].rdata);
	}
}

/* Rule: decoding gives the fields that were encoded. */
TEST(request_decode__encoded__same_fields, FIXTURE)
{
	struct request got;

	assert_int_equal(request_decode(arena, &got, encode(arena, &sample), NULL), OK);
	assert_int_equal(got.channel, CHANNEL_UPDATE);
	assert_int_equal(got.actor.role, ROLE_CARRIER);
	assert_string_equal(got.actor.ocn, "1510");
	assert_true(dname_equal(&got.actor.key, &sample.actor.key));
	assert_int_equal(got.actor.key_version, 7);
	assert_string_equal(got.actor.registrar, "r1");
	assert_int_equal(got.actor.uid, 1000);
	assert_memory_equal(&got.id, &sample.id, sizeof got.id);
	assert_int_equal(got.time_signed_s, sample.time_signed_s);
	assert_int_equal(got.n_prereqs, 3);
	assert_same_rrs(got.prereqs, sample_prereqs, 3);
	assert_int_equal(got.n_changes, 4);
	assert_same_rrs(got.changes, sample_changes, 4);
}

/* Rule: a request without records is valid. */
TEST(request_decode__empty__same, FIXTURE)
{
	struct request empty = { .channel = CHANNEL_BOOTSTRAP,
		.actor = { .role = ROLE_REGISTRAR } };
	struct blob data = encode(arena, &empty);
	struct request got;

	assert_int_equal(data.len, request_len(&empty));
	assert_int_equal(request_decode(arena, &got, data, NULL), OK);
	assert_int_equal(got.n_prereqs + got.n_changes, 0);
	assert_int_equal(got.actor.role, ROLE_REGISTRAR);
	assert_int_equal(got.actor.key.len, 0);
	assert_string_equal(got.actor.registrar, "");
}

/* Rule: the bytes are as doc/internals/disk-format.md draws them. */
TEST(request_encode__one_line__as_drawn, FIXTURE)
{
	struct request request = sample;

	request.n_prereqs = 0;
	request.n_changes = 1;
	assert_blob(encode(arena, &request),
	    BLOB("\1"
		 "\2"
		 "\1\2\3\4\5\6\7\10"
		 "\x41\x42\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		 "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		 "\0\0"
		 "\0\1"
		 "\2"
		 "\4"
		 "1510"
		 "\5\3key\0"
		 "\0\0\0\7"
		 "\2r1"
		 "\0\0\3\350"
		 "\4\1"
		 "1\1"
		 "2"
		 "\0\20"
		 "\0\1"
		 "\0\0\1\54"
		 "\0\11"
		 "\10ocn=1510"));
	assert_int_equal(encode(arena, &sample).len, request_len(&sample));
}

/* Rule: truncated bytes and bytes behind the end are refused with a reason. */
TEST(request_decode__each_truncation__malformed, FIXTURE)
{
	struct blob data = encode(arena, &sample);
	uint8_t *longer = arena_alloc(arena, data.len + 1);

	for (size_t len = 0; len < data.len; len++) {
		struct reason reason = { "" };
		struct request got;
		uint8_t *cut = test_malloc(len + 1);
		memcpy(cut, data.data, len);
		assert_int_equal(
		    request_decode(arena, &got, (struct blob){ cut, len }, &reason), ERR_MALFORMED);
		assert_string_not_equal(reason.text, "");
		test_free(cut);
	}
	memcpy(longer, data.data, data.len);
	assert_int_equal(decode(arena, (struct blob){ longer, data.len + 1 }), ERR_MALFORMED);
}

/* M4: after a flipped bit the bytes are refused, or decode to another request
 * whose encoding they are. */
TEST(request_decode__each_bit_flipped__refused_or_canonical, FIXTURE)
{
	struct blob data = encode(arena, &sample);
	uint8_t *bytes = arena_copy(arena, data.data, data.len);
	struct blob flipped = { bytes, data.len };
	size_t accepted = 0;

	for (size_t bit = 0; bit < 8 * data.len; bit++) {
		struct request got;
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		if (request_decode(arena, &got, flipped, NULL) == OK) {
			accepted++;
			assert_blob(encode(arena, &got), flipped);
		}
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
	}
	assert_true(accepted > 0);
}

struct rr_case {
	struct request_rr rr;
	enum status as_prereq;
	enum status as_change;
};

/* Rule: RFC 2136 2.4, 2.5: what class, type and data may be together. */
TEST(request_decode__class_and_data__as_rfc_2136, FIXTURE)
{
	static const struct rr_case cases[] = {
		{ { OWNER_12, TYPE_TXT, CLASS_IN, 0, BYTES("\1x") }, OK, OK },
		{ { OWNER_12, TYPE_TXT, CLASS_IN, 0, BYTES("\2x") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { OWNER_12, TYPE_TXT, CLASS_IN, 0, BYTES("") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { OWNER_12, TYPE_ANY, CLASS_IN, 0, BYTES("") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { OWNER_12, TYPE_TXT, CLASS_NONE, 0, BYTES("\1x") }, ERR_MALFORMED, OK },
		{ { OWNER_12, TYPE_TXT, CLASS_NONE, 0, BYTES("\2x") }, ERR_MALFORMED,
		    ERR_MALFORMED },
		{ { OWNER_12, TYPE_TXT, CLASS_NONE, 0, BYTES("") }, OK, ERR_MALFORMED },
		{ { OWNER_12, TYPE_ANY, CLASS_NONE, 0, BYTES("") }, OK, ERR_MALFORMED },
		{ { OWNER_12, TYPE_ANY, CLASS_ANY, 0, BYTES("") }, OK, OK },
		{ { OWNER_12, TYPE_ANY, CLASS_ANY, 0, BYTES("x") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { OWNER_12, TYPE_TXT, CLASS_CH, 0, BYTES("\1x") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { OWNER_12, TYPE_TXT, 0, 0, BYTES("") }, ERR_MALFORMED, ERR_MALFORMED },
		{ { BYTES("\1A"), TYPE_ANY, CLASS_ANY, 0, BYTES("") }, ERR_MALFORMED,
		    ERR_MALFORMED },
		{ { BYTES("\2a"), TYPE_ANY, CLASS_ANY, 0, BYTES("") }, ERR_MALFORMED,
		    ERR_MALFORMED },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct request request = sample;
		print_message("case %zu\n", i);
		request.n_prereqs = 1;
		request.prereqs = &cases[i].rr;
		request.n_changes = 0;
		assert_int_equal(decode(arena, encode(arena, &request)), cases[i].as_prereq);
		request.n_prereqs = 0;
		request.n_changes = 1;
		request.changes = &cases[i].rr;
		assert_int_equal(decode(arena, encode(arena, &request)), cases[i].as_change);
	}
}

/* Rule: another version and bad values in front of the records are refused. */
TEST(request_decode__bad_head__malformed, FIXTURE)
{
	static const struct {
		size_t at;
		uint8_t value;
	} cases[] = {
		{ 0, 0 }, /* version */
		{ 0, 2 },
		{ 1, 5 },    /* channel */
		{ 42, 255 }, /* prerequisites: more than there are */
		{ 44, 255 }, /* changes */
		{ 46, 5 },   /* role */
		{ 46, 1 },   /* authority with an OCN */
		{ 47, 3 },   /* OCN */
		{ 48, '_' },
		{ 64, ' ' }, /* registrar */
		{ 64, 0 },
	};
	struct blob data = encode(arena, &sample);

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		uint8_t *bytes = arena_copy(arena, data.data, data.len);
		print_message("case %zu\n", i);
		bytes[cases[i].at] = cases[i].value;
		assert_int_equal(decode(arena, (struct blob){ bytes, data.len }), ERR_MALFORMED);
	}
}

/* Rule: at most 65,535 lines a section. */
TEST(request_encode__lines__65535_ok_more_too_long, FIXTURE)
{
	struct request request = sample;
	struct request_rr *rrs = arena_alloc(arena, (REQUEST_RRS_MAX + 1) * sizeof *rrs);
	struct blob out = { NULL, 77 };

	for (size_t i = 0; i <= REQUEST_RRS_MAX; i++)
		rrs[i] = sample_changes[2];
	request.changes = rrs;
	request.n_changes = REQUEST_RRS_MAX;
	assert_int_equal(decode(arena, encode(arena, &request)), OK);
	request.n_changes = REQUEST_RRS_MAX + 1;
	assert_int_equal(request_encode(arena, &out, &request), ERR_TOO_LONG);
	request.n_changes = 0;
	request.prereqs = rrs;
	request.n_prereqs = REQUEST_RRS_MAX + 1;
	assert_int_equal(request_encode(arena, &out, &request), ERR_TOO_LONG);
	assert_int_equal(out.len, 77);
}

/* Rule: exactly REQUEST_BYTES_MAX bytes fit, in both directions. */
TEST(request_encode__2_mib__ok_one_more_too_long, FIXTURE)
{
	enum { N = 32 };
	uint8_t *zeros = arena_alloc(arena, RDATA_MAX);
	struct request_rr rrs[N];
	struct request request = sample;
	struct blob out = { NULL, 77 };

	request.n_prereqs = 0;
	request.changes = rrs;
	request.n_changes = N;
	for (size_t i = 0; i < N; i++)
		rrs[i] = (struct request_rr){ OWNER_12, 65280, CLASS_IN, 0, { zeros, RDATA_MAX } };
	size_t over = request_len(&request) - REQUEST_BYTES_MAX;
	rrs[N - 1].rdata.len -= over - 1;
	assert_int_equal(request_encode(arena, &out, &request), ERR_TOO_LONG);
	rrs[N - 1].rdata.len--;
	out = encode(arena, &request);
	assert_int_equal(out.len, REQUEST_BYTES_MAX);
	assert_int_equal(decode(arena, out), OK);
	out = (struct blob){ arena_alloc(arena, out.len + 1), out.len + 1 };
	assert_int_equal(decode(arena, out), ERR_TOO_LONG);
}

/* Rule: the invariants in request.h are asserted. */
TEST(request_check_invariants__each_broken__fails, FIXTURE)
{
	static const struct request_rr rrs[] = {
		{ BYTES("\5x"), TYPE_TXT, CLASS_IN, 0, BYTES("\1x") },
		{ OWNER_12, TYPE_TXT, CLASS_ANY, 300, BYTES("") },
		{ OWNER_12, TYPE_A, CLASS_IN, 300, BYTES("x") },
	};
	static const struct pin_result result = { OWNER_HAS, 1, PIN_IS_RIGHT };
	static const struct request broken[] = {
		{ .actor.role = ROLE_CARRIER },
		{ .prereqs = &rrs[0], .n_prereqs = 1 },
		{ .changes = &rrs[1], .n_changes = 1 },
		{ .changes = &rrs[2], .n_changes = 1 },
		{ .pin_results = &result, .n_pin_results = 1 },
	};

	request_check_invariants(&sample);
	for (volatile size_t i = 0; i < sizeof broken / sizeof broken[0]; i++)
		ASSERT_BROKEN(request_check_invariants(&broken[i]));
}

TEST_MAIN(NULL, NULL)
