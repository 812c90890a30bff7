/*
 * zstd_file: an unfinished file is continued after its last flush,
 * wherever a crash has cut it.
 */
#include "unit/unit.h"

#include "storage/store/zstd_file.h"
#include "unit/temp_dir.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PIECES = 4, PIECE_LEN = 3000, HEADER_LEN = 5 };

static struct temp_dir dir;
static char path[2 * TEMP_PATH_MAX];
static char unfinished[2 * TEMP_PATH_MAX + 4];
static struct reason reason;
static uint8_t data[PIECES * PIECE_LEN];

static int
setup(void **state)
{
	(void)state;
	temp_dir_make(&dir);
	temp_dir_file(path, &dir, "file");
	snprintf(unfinished, sizeof unfinished, "%s.new", path);
	/* not to be compressed to nothing */
	for (size_t i = 0; i < sizeof data; i++)
		data[i] = (uint8_t)(i * i >> 3);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

static off_t
length(void)
{
	struct stat info;

	assert_int_equal(stat(unfinished, &info), 0);
	return info.st_size;
}

/* Write a file with a flush after each piece. @param ends out: offsets of the
 * marks. */
static void
write_pieces(off_t ends[PIECES])
{
	struct zstd_file_writer *file = NULL;

	assert_int_equal(zstd_file_create(&file, &file_ops_system, path, HEADER_LEN, &reason), OK);
	for (int i = 0; i < PIECES; i++) {
		assert_int_equal(
		    zstd_file_write(file, data + i * PIECE_LEN, PIECE_LEN, &reason), OK);
		assert_int_equal(zstd_file_flush(file, &reason), OK);
		ends[i] = length();
	}
	zstd_file_suspend(file);
}

/* Continue a file. @return how many pieces it has. */
static int
go_on(struct zstd_file_writer **file)
{
	struct zstd_file_reader *reader = NULL;
	uint8_t got[sizeof data + 1];
	size_t len = 0;

	if (zstd_file_resume(file, &file_ops_system, path, HEADER_LEN, &reason) == ERR_NOT_FOUND)
		return 0;
	assert_int_equal(
	    zstd_file_open_unfinished(&reader, &file_ops_system, path, HEADER_LEN, &reason), OK);
	assert_int_equal(zstd_file_read(reader, got, sizeof got, &len, &reason), OK);
	zstd_file_close(reader);
	assert_int_equal(len % PIECE_LEN, 0);
	assert_memory_equal(got, data, len);
	return (int)(len / PIECE_LEN);
}

/* Write the missing pieces, and read the whole file. */
static void
finish(struct zstd_file_writer *file, int n)
{
	struct zstd_file_reader *reader = NULL;
	uint8_t got[sizeof data + 1];
	char header[HEADER_LEN];
	uint64_t written;
	size_t len = 0;

	assert_int_equal(
	    zstd_file_write(file, data + n * PIECE_LEN, (size_t)(PIECES - n) * PIECE_LEN, &reason),
	    OK);
	assert_int_equal(zstd_file_finish(file, "label", &written, &reason), OK);
	assert_int_equal(
	    zstd_file_read_header(&file_ops_system, path, header, HEADER_LEN, &reason), OK);
	assert_memory_equal(header, "label", HEADER_LEN);
	assert_int_equal(zstd_file_open(&reader, &file_ops_system, path, &reason), OK);
	assert_int_equal(zstd_file_read(reader, got, sizeof got, &len, &reason), OK);
	zstd_file_close(reader);
	assert_int_equal(len, sizeof data);
	assert_memory_equal(got, data, sizeof data);
}

/* Rule: the same bytes are read, whatever their number and the size of
 * reads. */
TEST(zstd_file_read__any_length__as_written, FIXTURE)
{
	enum { LEN_MAX = 300000 };
	uint8_t *bytes = malloc(LEN_MAX);
	uint8_t *back = malloc(LEN_MAX + 1);

	assert_true(bytes != NULL && back != NULL);
	for (size_t i = 0; i < LEN_MAX; i++)
		bytes[i] = (uint8_t)(i * i >> 7);
	for (size_t len = 0; len <= LEN_MAX; len += len < 9 ? 1 : len / 3) {
		struct zstd_file_writer *out = NULL;
		struct zstd_file_reader *in = NULL;
		uint64_t written;
		size_t got = 0;
		size_t piece = len < 7 ? 1 : len / 7;
		assert_int_equal(zstd_file_create(&out, &file_ops_system, path, 3, &reason), OK);
		assert_int_equal(zstd_file_write(out, bytes, len, &reason), OK);
		assert_int_equal(zstd_file_finish(out, "abc", &written, &reason), OK);
		assert_int_equal(zstd_file_open(&in, &file_ops_system, path, &reason), OK);
		for (size_t at = 0; at <= len; at += piece) {
			size_t want = len - at < piece ? len - at : piece;
			assert_int_equal(zstd_file_read(in, back + at, piece, &got, &reason), OK);
			assert_int_equal(got, want);
		}
		assert_memory_equal(back, bytes, len);
		zstd_file_close(in);
	}
	free(bytes);
	free(back);
}

/* Rule: all pieces before a flush are kept, whatever follows it. */
TEST(zstd_file_resume__truncated__last_flush, FIXTURE)
{
	off_t ends[PIECES];

	write_pieces(ends);
	for (off_t len = ends[PIECES - 1]; len >= 0; len -= 97) {
		struct zstd_file_writer *file = NULL;
		int wanted = 0;
		write_pieces(ends);
		assert_int_equal(truncate(unfinished, len), 0);
		while (wanted < PIECES && ends[wanted] <= len)
			wanted++;
		assert_int_equal(go_on(&file), wanted);
		if (file != NULL)
			finish(file, wanted);
	}
}

/* Rule: the same if a power failure has corrupt the rest. */
TEST(zstd_file_resume__zeroes_in_a_piece__piece_before, FIXTURE)
{
	off_t ends[PIECES];

	for (int i = 0; i < PIECES; i++) {
		struct zstd_file_writer *file = NULL;
		write_pieces(ends);
		FILE *out = fopen(unfinished, "r+");
		assert_non_null(out);
		fseek(out, ends[i] - 600, SEEK_SET);
		for (int k = 0; k < 500; k++)
			fputc(0, out);
		fclose(out);
		assert_int_equal(go_on(&file), i);
		if (file != NULL)
			finish(file, i);
	}
}

TEST_MAIN(NULL, NULL)
