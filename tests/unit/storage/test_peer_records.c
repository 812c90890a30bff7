/*
 * peer_records: the file `peers` of the state directory.
 */
#include "unit/unit.h"

#include "storage/peer_records.h"
#include "unit/temp_dir.h"

#include <sys/resource.h>

/* Rule: what was saved is loaded; a file with one wrong byte is ignored. */
TEST(peer_records_load__saved_or_corrupt__all_or_nothing)
{
	struct peer_records in = { .quorum_ms = 77,
		.n = 2,
		.rows = { { .registrar = 2,
			      .run = { 3, 6, 7, { { 8 } } },
			      .vote = { { 4, 1 }, 5, { { 9 } } } },
		    { .registrar = 3, .vote = { .slot = 9 } } } };
	struct state_dir dir = { .lock_fd = -1 };
	char path[STATE_FILE_MAX];
	struct temp_dir temp;
	struct peer_records out;
	struct reason reason;
	struct rlimit files;
	struct rlimit none;

	temp_dir_make(&temp);
	snprintf(dir.path, sizeof dir.path, "%s", temp.path);
	assert_int_equal(peer_records_load(&out, &dir, &reason), OK);
	assert_int_equal(out.n, 0);
	peer_records_save(&in, &dir);
	assert_int_equal(peer_records_load(&out, &dir, &reason), OK);
	assert_int_equal(out.quorum_ms, 77);
	assert_int_equal(out.n, 2);
	ASSERT_SAME(&out.rows[0], &in.rows[0], run);
	assert_int_equal(out.rows[0].vote.ballot.round, 4);
	ASSERT_SAME(&out.rows[0], &in.rows[0], vote.proof);
	assert_int_equal(out.rows[1].vote.slot, 9);
	/* a file that cannot be opened now is not the same as none */
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &files), 0);
	none = files;
	none.rlim_cur = 0;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	assert_int_equal(peer_records_load(&out, &dir, &reason), ERR_BUSY);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &files), 0);
	FILE *file = fopen(state_dir_file(path, &dir, "peers"), "r+");
	assert_non_null(file);
	assert_int_equal(fseek(file, 7, SEEK_SET), 0);
	fputc(78, file);
	fclose(file);
	assert_int_equal(peer_records_load(&out, &dir, &reason), OK);
	assert_int_equal(out.n, 0);
	assert_int_equal(out.quorum_ms, 0);
	temp_dir_remove(&temp);
}

TEST_MAIN(NULL, NULL)
