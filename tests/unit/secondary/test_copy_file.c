/*
 * The saved copy of a secondary, with real files and real child processes. The tests supply the
 * time, and tell copies apart by their serial.
 */
#include "unit/unit.h"

#include "base/sys/dump.h"
#include "base/sys/file.h"
#include "secondary/copy_file.h"
#include "unit/temp_dir.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#define PATH "copy"

enum {
	CAP = 1 << 20,
	EXPIRE_S = 100 * 3600, /* so a quiet copy is saved after an hour */
	HOUR_MS = 3600 * 1000,
};

static _Alignas(8) uint8_t regions[2][CAP];
static const struct dname apex = { 6, "\4e164", 0 };
static struct copy_file file;
static struct copy copy;
static struct reason reason;
static uint64_t now_ms;

/* Give the copy the next serial, as a transfer does. */
static void
change(void)
{
	image_begin(copy.image);
	copy.zone.serial++;
	(void)image_commit(copy.image, copy.zone.serial, copy.zone.serial);
	image_release(copy.image, UINT64_MAX);
}

/* Advance the time, and let a save that is due run to its end. */
static void
pass(uint64_t ms)
{
	siginfo_t info;

	now_ms += ms;
	copy_file_tick(&file, &copy, now_ms);
	if (file.writer == 0)
		return;
	assert_int_equal(waitid(P_PID, (id_t)file.writer, &info, WEXITED | WNOWAIT), 0);
	copy_file_tick(&file, &copy, now_ms);
}

static uint64_t
pause_ms(void)
{
	return image_memory(copy.image).len / 500;
}

/* Load the file as a start would. */
static enum status
load(struct copy *out, const struct dname *zone, size_t cap)
{
	struct copy_file other;

	copy_file_init(&other, PATH, zone);
	const enum status status = copy_file_load(&other, out, regions[1], cap, 0, &reason);
	if (out->image != NULL) {
		assert_int_equal(image_serial(image_current(out->image)), out->zone.serial);
		image_destroy(out->image);
	}
	return status;
}

/* The copy that a start would find. Its serial is 0 if there is none. */
static struct copy
saved(void)
{
	struct copy out;

	assert_int_equal(load(&out, &apex, CAP), OK);
	assert_true((out.image == NULL) == (out.zone.serial == 0));
	return out;
}

static int
setup(void **state)
{
	assert_int_equal(temp_dir_enter(state), 0);
	copy_file_init(&file, PATH, &apex);
	copy = (struct copy){ .zone = { .expire_s = EXPIRE_S, .is_signed = true },
		.key_digest = { "key" },
		.contact_ms = UINT64_C(1700000000123) };
	assert_int_equal(image_create(&copy.image, regions[0], CAP), OK);
	assert_int_equal(saved().zone.serial, 0);
	change();
	copy_file_request_save(&file);
	pass(0);
	return 0;
}

static int
teardown(void **state)
{
	dump_cancel(&file.writer);
	image_destroy(copy.image);
	return temp_dir_leave(state);
}

#define FIXTURE setup, teardown

/* Rule: a start finds all that was saved. */
TEST(copy_file_load__saved__same_copy, FIXTURE)
{
	const struct copy found = saved();

	assert_int_equal(found.zone.serial, 1);
	assert_int_equal(found.zone.expire_s, EXPIRE_S);
	assert_true(found.zone.is_signed);
	assert_int_equal(found.contact_ms, copy.contact_ms);
	assert_memory_equal(&found.key_digest, &copy.key_digest, HASH_LEN);
}

/* Rule: a file with any damage is ignored as a whole, and never fails the start. */
TEST(copy_file_load__any_damage__ignored, FIXTURE)
{
	const off_t len = (off_t)(DUMP_HEAD_LEN + image_memory(copy.image).len);
	const int fd = open(PATH, O_RDWR);
	uint8_t byte;

	for (off_t at = 0; at < len; at += at < DUMP_HEAD_LEN ? 1 : 61) {
		assert_int_equal(pread(fd, &byte, 1, at), 1);
		assert_int_equal(pwrite(fd, &(uint8_t){ byte ^ 1 }, 1, at), 1);
		assert_null(saved().image);
		assert_int_equal(pwrite(fd, &byte, 1, at), 1);
	}
	assert_non_null(saved().image);
	const off_t lengths[] = { len + 2 * CAP, len + 1, len - 1, DUMP_HEAD_LEN, 100, 0 };
	for (size_t i = 0; i < sizeof lengths / sizeof lengths[0]; i++) {
		assert_int_equal(ftruncate(fd, lengths[i]), 0);
		assert_null(saved().image);
	}
	close(fd);
}

/* Rule: a setting that does not suit an intact file fails the start, which keeps the file. */
TEST(copy_file_load__wrong_setting__refused, FIXTURE)
{
	const struct dname other = { 6, "\4e165", 0 };
	struct copy out;

	assert_int_equal(load(&out, &other, CAP), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "primary.zone"));
	assert_int_equal(load(&out, &apex, image_memory(copy.image).len - 1), ERR_FULL);
	assert_non_null(strstr(reason.text, "zone-max-size"));
	assert_int_equal(saved().zone.serial, 1);
}

/* Rule: changes are saved after a pause of 2 s for each MB, or at once on request. */
TEST(copy_file_tick__changes__saved_after_the_pause, FIXTURE)
{
	change();
	pass(pause_ms() - 1);
	assert_int_equal(saved().zone.serial, 1);
	pass(1);
	assert_int_equal(saved().zone.serial, 2);
	change();
	copy_file_request_save(&file);
	pass(0);
	assert_int_equal(saved().zone.serial, 3);
}

/* Rule: the saved contact lags by at most a hundredth of the expire time. */
TEST(copy_file_tick__only_contacts__saved_rarely, FIXTURE)
{
	const uint64_t first_ms = copy.contact_ms;

	copy.contact_ms += HOUR_MS;
	pass(HOUR_MS);
	assert_int_equal(saved().contact_ms, first_ms);
	copy.contact_ms++;
	pass(1);
	assert_int_equal(saved().contact_ms, copy.contact_ms);
}

/* Rule: a failed save keeps the old file, and is repeated even without further changes. */
TEST(copy_file_tick__write_fails__old_file_then_retry, FIXTURE)
{
	assert_int_equal(mkdir(PATH ".new", 0700), 0);
	change();
	pass(pause_ms());
	assert_true(file.is_unsaved);
	assert_int_equal(saved().zone.serial, 1);
	assert_int_equal(rmdir(PATH ".new"), 0);
	pass(pause_ms());
	assert_false(file.is_unsaved);
	assert_int_equal(saved().zone.serial, 2);
}

/* Rule: a writer that hangs counts as a failure, and delays neither a tick nor the stop. */
TEST(copy_file_tick__writer_hangs__unsaved, FIXTURE)
{
	if ((file.writer = fork()) == 0)
		_exit(raise(SIGSTOP));
	change();
	copy_file_tick(&file, &copy, now_ms + pause_ms() + 9999);
	assert_false(file.is_unsaved);
	copy_file_tick(&file, &copy, now_ms + pause_ms() + 10000);
	assert_true(file.is_unsaved);
	copy_file_flush(&file, &copy);
	assert_int_equal(saved().zone.serial, 2);
}

/* Rule: a stop saves the last contact, but does not rewrite a file that lacks nothing. */
TEST(copy_file_flush__no_changes__saves_only_a_new_contact, FIXTURE)
{
	copy.contact_ms++;
	copy_file_flush(&file, &copy);
	assert_int_equal(saved().contact_ms, copy.contact_ms);
	assert_int_equal(unlink(PATH), 0);
	copy_file_flush(&file, &copy);
	assert_true(file_is_missing(PATH));
}

TEST_MAIN(NULL, NULL)
