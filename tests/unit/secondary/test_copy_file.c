/*
 * The file of a secondary. In these tests a message is one letter, repeated. A capital one begins
 * a reset, and a dot ends a transfer.
 */
#include "unit/unit.h"

#include "base/sys/file.h"
#include "secondary/copy_file.h"
#include "unit/temp_dir.h"

#define STATE "state"
#define PATH STATE "/" STATE_SECONDARY_FILE

enum { MESSAGE_LEN = 3, RECORD_LEN = 2 + MESSAGE_LEN + 32, MIB = 1 << 20 };

static const uint64_t contact_ms = UINT64_C(1700000000123);
static struct secondary_file *file;
static struct reason reason;
static enum status read_status; /* with which the last start has ended */
static bool is_disk_full;
static bool install_fails;

__typeof__(file_write_at) __real_file_write_at, __wrap_file_write_at;
__typeof__(file_install) __real_file_install, __wrap_file_install;

/* A full disk takes half of the bytes. */
enum status
__wrap_file_write_at(const struct file_ops *ops, int fd, const char *path, const void *data,
    size_t len, uint64_t offset, struct reason *why)
{
	const enum status status =
	    __real_file_write_at(ops, fd, path, data, is_disk_full ? len / 2 : len, offset, why);

	if (!is_disk_full)
		return status;
	reason_set(why, "the disk is full");
	return ERR_IO;
}

enum status
__wrap_file_install(
    const struct file_ops *ops, int fd, const char *temporary, const char *path, struct reason *why)
{
	return __real_file_install(ops, fd, temporary, install_fails ? "nowhere/copy" : path, why);
}

/* Start as a secondary does. @return the complete transfers, in a static buffer. */
static const char *
restart(void)
{
	static char letters[64];
	struct blob message;
	size_t n = 0;
	size_t n_kept = 0;

	secondary_file_close(file);
	assert_int_equal(secondary_file_open(&file, STATE, &reason), OK);
	while ((read_status = secondary_file_read(file, &message, &reason)) == OK) {
		assert_int_equal(message.len, MESSAGE_LEN);
		assert_memory_equal(message.data, message.data + 1, MESSAGE_LEN - 1);
		letters[n++] = (char)message.data[0];
		if (message.data[0] == '.') {
			secondary_file_keep(file);
			n_kept = n;
		}
	}
	secondary_file_drop(file);
	letters[n_kept] = '\0';
	return letters;
}

static void
receive(const char *letters)
{
	uint8_t message[MESSAGE_LEN];

	for (const char *letter = letters; *letter != '\0'; letter++) {
		memset(message, *letter, sizeof message);
		secondary_file_append(file, (struct blob){ message, sizeof message },
		    *letter >= 'A' && *letter <= 'Z');
		if (*letter == '.')
			secondary_file_keep(file);
	}
}

/* @param out 64 records. @return bytes. */
static size_t
load(uint8_t *out, const char *path)
{
	FILE *in = fopen(path, "rb");

	assert_non_null(in);
	const size_t len = fread(out, 1, 64 * RECORD_LEN, in);
	fclose(in);
	return len;
}

static void
store(const char *path, const uint8_t *bytes, size_t len)
{
	FILE *out = fopen(path, "wb");

	assert_non_null(out);
	assert_int_equal(fwrite(bytes, 1, len, out), len);
	assert_int_equal(fclose(out), 0);
}

static int
setup(void **state)
{
	assert_int_equal(temp_dir_enter(state), 0);
	file = NULL;
	is_disk_full = install_fails = false;
	assert_string_equal(restart(), "");
	assert_int_equal(read_status, ERR_NOT_FOUND);
	return 0;
}

static int
teardown(void **state)
{
	secondary_file_close(file);
	return temp_dir_leave(state);
}

/* Rule: a start finds the transfers that were kept, from the last reset on. */
static void
secondary_file_keep__transfers__read_back(void **state)
{
	(void)state;
	receive("Aa.b.");
	assert_string_equal(restart(), "Aa.b.");
	assert_int_equal(read_status, ERR_NOT_FOUND);
	receive("c.");
	assert_string_equal(restart(), "Aa.b.c.");
	receive("dEeF.g.");
	assert_string_equal(restart(), "F.g.");
	assert_int_equal(read_status, ERR_NOT_FOUND);
}

/* Rule: a dropped transfer leaves nothing, even if it had a reset. */
static void
secondary_file_drop__transfers__gone(void **state)
{
	(void)state;
	receive("Z");
	secondary_file_drop(file);
	assert_int_equal(access(PATH, F_OK), -1);
	receive("A.xxxx");
	secondary_file_drop(file);
	receive("b.xYy");
	secondary_file_drop(file);
	assert_int_equal(access(PATH ".new", F_OK), -1);
	receive("c.");
	assert_string_equal(restart(), "A.b.c.");
	assert_int_equal(read_status, ERR_NOT_FOUND);
}

/* Rule: a start removes what a crash has left of a transfer, or of a reset. */
static void
secondary_file_open__after_crash__rest_removed(void **state)
{
	(void)state;
	receive("A.xxx");
	store(PATH ".new", (const uint8_t *)"x", 1);
	assert_string_equal(restart(), "A.");
	assert_int_equal(access(PATH ".new", F_OK), -1);
	receive("b.");
	assert_string_equal(restart(), "A.b.");
	assert_int_equal(read_status, ERR_NOT_FOUND);
}

/* Rule: damage or a cut at any byte loses the transfers from there on, and later ones can be
 * appended. */
static void
secondary_file_read__any_damage__earlier_transfers(void **state)
{
	uint8_t bytes[64 * RECORD_LEN];

	(void)state;
	receive("A.b.c.");
	const size_t len = load(bytes, PATH);
	assert_int_equal(len, 6 * RECORD_LEN);
	for (size_t i = 0; i < 2 * len; i++) {
		const size_t at = i / 2;
		const bool is_cut = i % 2 == 0;
		const int n_intact = (int)(at / RECORD_LEN / 2 * 2);
		char expected[16];
		bytes[at] ^= (uint8_t)(1u << at % 8);
		store(PATH, bytes, is_cut ? at : len);
		bytes[at] ^= (uint8_t)(1u << at % 8);
		snprintf(expected, sizeof expected, "%.*s", n_intact, "A.b.c.");
		assert_string_equal(restart(), expected);
		assert_int_equal(
		    read_status, is_cut && at % RECORD_LEN == 0 ? ERR_NOT_FOUND : ERR_CORRUPT);
		if (n_intact == 0)
			continue;
		receive("d.");
		assert_string_equal(restart(), strcat(expected, "d."));
		assert_int_equal(read_status, ERR_NOT_FOUND);
	}
}

/* Rule: an intact message counts as damaged if the one before it is missing. */
static void
secondary_file_read__transfer_missing__corrupt(void **state)
{
	uint8_t bytes[64 * RECORD_LEN];

	(void)state;
	receive("A.b.c.");
	(void)load(bytes, PATH);
	memcpy(bytes + 2 * RECORD_LEN, bytes + 4 * RECORD_LEN, 2 * RECORD_LEN);
	store(PATH, bytes, 4 * RECORD_LEN);
	assert_string_equal(restart(), "A.");
	assert_int_equal(read_status, ERR_CORRUPT);
}

/* Rule: the time of the last contact survives starts, dropped transfers and failed writes. */
static void
secondary_file_note_contact__restart__remembered(void **state)
{
	(void)state;
	secondary_file_note_contact(file, contact_ms - 1);
	assert_int_equal(secondary_file_contact_ms(file), 0);
	receive("A.");
	secondary_file_note_contact(file, contact_ms);
	(void)restart();
	assert_int_equal(secondary_file_contact_ms(file), contact_ms);
	receive("x");
	secondary_file_drop(file);
	receive("xY");
	secondary_file_drop(file);
	(void)restart();
	assert_int_equal(secondary_file_contact_ms(file), contact_ms);
	is_disk_full = true;
	receive("b.");
	secondary_file_note_contact(file, contact_ms + 1);
	assert_string_equal(restart(), "A.");
	assert_int_equal(secondary_file_contact_ms(file), contact_ms);
}

/* Rule: after a failed write, the file keeps its earlier transfers, and takes none that would
 * follow a gap. */
static void
secondary_file_append__write_fails__no_gap(void **state)
{
	static const char *const lost[][2] = { { "", "b." }, { "b", "b." }, { "", "B." },
		{ "bB", "b." } };

	(void)state;
	receive("A.");
	for (size_t i = 0; i < sizeof lost / sizeof lost[0]; i++) {
		receive(lost[i][0]);
		is_disk_full = true;
		receive(lost[i][1]);
		is_disk_full = false;
		receive("c.");
		assert_true(secondary_file_is_behind(file));
		assert_int_equal(access(PATH ".new", F_OK), -1);
		assert_string_equal(restart(), "A.");
		assert_int_equal(read_status, ERR_NOT_FOUND);
	}
}

/* Rule: only a reset that is installed lets the file take transfers again. */
static void
secondary_file_keep__reset_after_failure__resumes(void **state)
{
	(void)state;
	receive("A.");
	install_fails = true;
	receive("B.c.");
	install_fails = false;
	receive("X");
	secondary_file_drop(file);
	receive("d.");
	assert_true(secondary_file_is_behind(file));
	assert_string_equal(restart(), "A.");
	is_disk_full = true;
	receive("b.");
	is_disk_full = false;
	receive("C.d.");
	assert_false(secondary_file_is_behind(file));
	assert_string_equal(restart(), "C.d.");
}

/* A transfer that takes exactly n MiB of the file. */
static void
receive_mib(unsigned n, bool is_reset)
{
	enum { RECORD = MIB / 16 };
	static const uint8_t message[RECORD - (RECORD_LEN - MESSAGE_LEN)];

	for (unsigned i = 0; i < n * (MIB / RECORD); i++)
		secondary_file_append(
		    file, (struct blob){ message, sizeof message }, is_reset && i == 0);
	secondary_file_keep(file);
}

/* Rule: a file is bloated when it has 16 MiB, and twice the size of its reset. */
static void
secondary_file_is_bloated__large_and_doubled__true(void **state)
{
	(void)state;
	receive_mib(1, true);
	receive_mib(14, false);
	assert_false(secondary_file_is_bloated(file));
	receive_mib(1, false);
	assert_true(secondary_file_is_bloated(file));
	receive_mib(9, true);
	receive_mib(8, false);
	assert_false(secondary_file_is_bloated(file));
	receive_mib(1, false);
	assert_true(secondary_file_is_bloated(file));
}

/* Rule: a directory belongs to one process, and to one mode. */
static void
secondary_file_open__foreign_directory__refused(void **state)
{
	struct secondary_file *second = NULL;
	struct state_dir dir;

	(void)state;
	receive("A.");
	assert_int_equal(secondary_file_open(&second, STATE, &reason), ERR_LOCKED);
	assert_int_equal(state_dir_open(&dir, STATE, "r1", &reason), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "is the state of a secondary"));
	assert_int_equal(mkdir("registrar", 0700), 0);
	store("registrar/identity", (const uint8_t *)"x", 1);
	assert_int_equal(secondary_file_open(&second, "registrar", &reason), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "is the state of a registrar"));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(secondary_file_keep__transfers__read_back),
		TEST(secondary_file_drop__transfers__gone),
		TEST(secondary_file_open__after_crash__rest_removed),
		TEST(secondary_file_read__any_damage__earlier_transfers),
		TEST(secondary_file_read__transfer_missing__corrupt),
		TEST(secondary_file_note_contact__restart__remembered),
		TEST(secondary_file_append__write_fails__no_gap),
		TEST(secondary_file_keep__reset_after_failure__resumes),
		TEST(secondary_file_is_bloated__large_and_doubled__true),
		TEST(secondary_file_open__foreign_directory__refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
