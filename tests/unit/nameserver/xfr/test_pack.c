/*
 * nameserver/xfr/pack: whatever is packed, in any order and at any offset, reads back the same.
 */
#include "unit/unit.h"

#include "dns/reply.h"
#include "unit/nameserver/xfr/packer.h"

static const char *const names[] = { "", "\1a", "\1a\1b", "\1a\1b\1*", "\1a\1c", "\1d" };

enum { NAMES = sizeof names / sizeof *names, NEAR = 100 };

/* Pack each sequence of three names at each offset near an edge. */
static void
try_all_near(size_t edge, size_t limit)
{
	for (size_t filler = edge - NEAR; filler < edge; filler++) {
		for (unsigned sequence = 0; sequence < NAMES * NAMES * NAMES; sequence++) {
			(void)packer_begin("z.", "", limit);
			(void)packer_record(blob_of_text(""), filler);
			for (unsigned i = 0, rest = sequence; i < 3; i++, rest /= NAMES)
				(void)packer_record(
				    blob_of_text(names[rest % NAMES]), i == 1 ? 20 : 0);
			assert_true(packer_reads_back());
		}
	}
}

/* Rule: no pointer leads to a label beyond 16 KiB. An IXFR has *.N before N. */
TEST(pack_record__at_the_reach_of_pointers__reads_back)
{
	try_all_near(REPLY_POINTER_MAX, MESSAGE_MAX);
}

/* Rule: a record that does not fit leaves nothing behind that the next could point to. */
TEST(pack_record__at_the_limit__reads_back)
{
	try_all_near(512, 512);
}

/* Rule: beyond 16 KiB only names that need no new label get records. */
TEST(pack_record__beyond_pointers__only_known_names)
{
	(void)packer_begin("z.", "", MESSAGE_MAX);
	assert_true(packer_record(blob_of_text("\1a\1b"), REPLY_POINTER_MAX));
	assert_false(packer_record(blob_of_text("\1a\1c"), 0));
	assert_true(packer_record(blob_of_text("\1a\1b"), 40000));
	assert_true(packer_record(blob_of_text("\1a"), 0));
	assert_true(packer_reads_back());
}

TEST_MAIN(NULL, NULL)
