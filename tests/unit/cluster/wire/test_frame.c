/*
 * cluster/wire/frame, cluster/wire/greeting: what comes first on a connection,
 * and in front of everything; doc/internals/peer-protocol.md.
 */
#include "unit/unit.h"

#include "cluster/wire/greeting.h"
#include "unit/blob.h"

/* Rule: a head reads back as what it was written from. */
TEST(peer_head_read__written__same)
{
	uint8_t bytes[PEER_HEAD];
	struct peer_head head;

	peer_head_write(bytes, PEER_PULL, 0x010203);
	assert_memory_equal(bytes, "\0\1\2\3\1\40\0\0", PEER_HEAD);
	assert_int_equal(peer_head_read(&head, bytes, PEER_BODY_MAX), OK);
	assert_int_equal(head.len, 0x010203);
	assert_int_equal(head.type, PEER_PULL);
}

/* Rule: a malformed head is refused without waiting for its body. */
TEST(peer_head_read__foreign__refused)
{
	static const struct {
		const char *bytes;
		enum status status;
	} heads[] = {
		{ "\0\0\0\0\1\20\0\0", OK }, /* an empty body is one */
		{ "\0\0\0\144\1\20\0\0", OK },
		{ "\0\0\0\145\1\20\0\0", ERR_TOO_LONG }, /* 101, 100 may come */
		{ "\377\377\377\377\1\20\0\0", ERR_TOO_LONG },
		{ "\0\0\0\0\0\20\0\0", ERR_MALFORMED },
		{ "\0\0\0\0\2\20\0\0", ERR_MALFORMED },
		{ "\0\0\0\0\1\0\0\0", ERR_MALFORMED }, /* no such type */
		{ "\0\0\0\0\1\377\0\0", ERR_MALFORMED },
		{ "\0\0\0\0\1\20\0\1", ERR_MALFORMED },
	};
	struct peer_head head;

	for (size_t i = 0; i < sizeof heads / sizeof heads[0]; i++)
		assert_int_equal(
		    peer_head_read(&head, (const uint8_t *)heads[i].bytes, 100), heads[i].status);
}

/* Rule: a greeting is accepted if it is well formed, and its range of cluster
 * versions overlaps ours. */
TEST(greeting_read__foreign__checked)
{
	struct greeting in = { .software.range = software_own.range,
		.cluster = "0123456789abcde",
		.registrar = 7,
		.purpose = PEER_FOR_RPC };
	struct greeting out = { .registrar = 0 };
	uint8_t bytes[GREETING_MAX];
	struct blob body = { bytes, GREETING_LEN };

	greeting_write(bytes, &in);
	assert_int_equal(greeting_read(&out, body), OK);
	assert_memory_equal(out.cluster, in.cluster, sizeof in.cluster);
	assert_int_equal(out.registrar, 7);
	assert_int_equal(out.purpose, PEER_FOR_RPC);
	body.len--;
	assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
	body.len++;
	bytes[21] = VERSION_MAX + 1; /* the next release */
	assert_int_equal(greeting_read(&out, body), OK);
	bytes[20] = VERSION_MAX + 1; /* the one after it */
	assert_int_equal(greeting_read(&out, body), ERR_NEWER);
	assert_int_equal(out.software.range.min, VERSION_MAX + 1);
	bytes[21] = VERSION_MIN - 1;
	assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
	bytes[20] = VERSION_MIN - 1;
	assert_int_equal(greeting_read(&out, body), ERR_NEWER);
	greeting_write(bytes, &in);
	bytes[22] = 3;
	assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
}

/* Rule: the version of a program is short, and harmless wherever it is shown.
 */
TEST(greeting_read__hostile_version__refused)
{
	static const char harmful[] = { '\0', '\n', '\033', ' ', '|', '"', '%', '\377' };
	const struct greeting in = { .software.range = software_own.range,
		.purpose = PEER_FOR_RPC,
		.software.version = "10.2.0~rc1+Debian-1234567890123" };
	struct greeting out;
	uint8_t bytes[GREETING_MAX + 1];
	struct blob body = { bytes, greeting_write(bytes, &in) };

	assert_int_equal(body.len, GREETING_MAX);
	assert_int_equal(greeting_read(&out, body), OK);
	assert_string_equal(out.software.version, in.software.version);
	for (size_t i = 0; i < sizeof harmful; i++) {
		bytes[GREETING_MAX - 1] = (uint8_t)harmful[i];
		assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
	}
	bytes[GREETING_MAX - 1] = bytes[GREETING_MAX] = '1';
	body.len = GREETING_MAX - 1; /* shorter than it says */
	assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
	body.len = GREETING_MAX + 1; /* a later release may append */
	assert_int_equal(greeting_read(&out, body), OK);
	bytes[27]++; /* too long */
	assert_int_equal(greeting_read(&out, body), ERR_MALFORMED);
}

/* Rule: a refused registrar can decode the reason. */
TEST(refusal_read__each__as_told)
{
	static const enum status told[] = { ERR_NOT_OURS, ERR_REFUSED, ERR_NEWER, ERR_BUSY };

	for (size_t i = 0; i < sizeof told / sizeof told[0]; i++) {
		uint8_t byte = (uint8_t)refusal_of(told[i]);
		assert_int_equal(refusal_read((struct blob){ &byte, 1 }), told[i]);
		assert_string_not_equal(refusal_text(told[i]), status_text(told[i]));
	}
	assert_int_equal(refusal_read(BLOB("\0")), ERR_MALFORMED);
	assert_int_equal(refusal_read(BLOB("")), ERR_MALFORMED);
	assert_int_equal(refusal_read(BLOB("\1\1")), ERR_MALFORMED);
}

TEST_MAIN(NULL, NULL)
