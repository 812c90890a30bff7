/*
 * model/node: names with their records, one after the other.
 */
#include "unit/unit.h"

#include "model/node.h"
#include "unit/blob.h"

#define OWNER "\1x"
#define TXT_A "\0\20\0\0\0\74\0\1\0\2\1a"
#define TXT_B "\0\20\0\0\0\74\0\1\0\2\1b"
#define WRITTEN "\2" OWNER "\0\0\0\14" TXT_A

static const struct node sample = { BYTES(TXT_A), BYTES(TXT_B) };

/* Rule: the encoding is as node.h draws it, without inherited records. */
TEST(node_write__sample__as_drawn)
{
	uint8_t data[64];
	struct writer w = writer_make(data, sizeof data);

	node_write(&w, BLOB(OWNER), &sample);
	assert_int_equal(writer_len(&w), node_len(BLOB(OWNER), &sample));
	assert_true(blob_equal((struct blob){ data, writer_len(&w) }, BLOB(WRITTEN)));
}

/* Rule: nodes are read one after another to the end, and inherit nothing. */
TEST(node_read__two_nodes__both_then_end)
{
	const struct blob data = BYTES(WRITTEN "\0\0\0\0\14" TXT_B);
	struct reader r = reader_make(data.data, data.len);
	struct node node = sample;
	struct blob owner;

	assert_int_equal(node_read(&r, &owner, &node), OK);
	assert_true(blob_equal(owner, BLOB(OWNER)));
	assert_true(blob_equal(node.rrsets, BLOB(TXT_A)));
	assert_int_equal(node.inherited.len, 0);
	assert_int_equal(node_read(&r, &owner, &node), OK);
	assert_int_equal(owner.len, 0);
	assert_int_equal(node_read(&r, &owner, &node), ERR_NOT_FOUND);
}

static void
expect_malformed(struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct blob owner;
	struct node node;

	assert_int_equal(node_read(&r, &owner, &node), ERR_MALFORMED);
}

/* Rule: a node that is truncated or corrupt anywhere is refused. */
TEST(node_read__hostile_bytes__malformed)
{
	const struct blob whole = BYTES(WRITTEN);

	for (size_t len = 1; len < whole.len; len++)
		expect_malformed((struct blob){ whole.data, len });
	/* a label longer than the name */
	expect_malformed(BLOB("\2\11x\0\0\0\0\0\0\0\0"));
	/* lengths beyond the end */
	expect_malformed(BLOB("\0\377\377\377\377" TXT_A));
	/* a type twice */
	expect_malformed(BLOB("\0\0\0\0\30" TXT_A TXT_B "\0\0\0\0"));
}

TEST_MAIN(NULL, NULL)
