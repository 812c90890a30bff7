/*
 * A journal with small segments in a temporary directory, filled with known
 * values, and functions that examine and corrupt its files.
 */
#ifndef UNIT_STORAGE_JOURNAL_FIXTURE_H
#define UNIT_STORAGE_JOURNAL_FIXTURE_H

#include "unit/unit.h"

#include "storage/journal/internal.h"
#include "unit/temp_dir.h"

enum {
	TEST_SEGMENT_LEN = 16 * 1024,
	TEST_REGISTRAR = 3,
};

struct fixture {
	struct temp_dir dir;
	struct journal_config config;
	struct journal *journal; /* NULL: closed */
	struct arena arena;
	struct paxos_durable durable;
	struct reason reason;
	struct ballot ballot;
	uint64_t accepted_slot; /* last one that was appended */
	uint64_t replayed_first;
	uint64_t replayed_last;
	unsigned n_replayed;
	bool is_replay_wrong;
};

/* The content of a file, to be restored or compared. */
struct image_file {
	char path[JOURNAL_PATH_CAP];
	uint8_t *data;
	size_t len;
};

/* The functions of the system, but syncs do nothing. */
extern struct file_ops quick_files;

/* cmocka set-up and tear-down: a new journal, which is not open. */
int fixture_set_up(void **state);
int fixture_tear_down(void **state);

/* The value that the tests give a slot. Its length and bytes depend on the
 * slot. */
struct blob slot_value(uint64_t slot, struct hash *hash);

/* Open the journal. What it replays is compared and counted. */
enum status fixture_open(struct fixture *f, uint64_t from_slot);
void fixture_close(struct fixture *f);

/* Promise the next ballot, as paxos does at a start. */
enum status fixture_promise(struct fixture *f);

/* Accept a value for the next slot, and choose the one before it. */
enum status fixture_accept(struct fixture *f);

/* Open the journal, and accept slots up to `last`. */
void fixture_fill(struct fixture *f, uint64_t last);

/* Read the value of a slot and compare it. */
void fixture_expect_slot(struct fixture *f, uint64_t slot);

/* Path of a file below the state directory. */
char *fixture_path(char out[JOURNAL_PATH_CAP], const struct fixture *f, const char *name);

/* Read a file. To be given to image_file_free. */
struct image_file image_file_load(const struct fixture *f, const char *name);
void image_file_restore(const struct image_file *file);
void image_file_free(struct image_file *file);

/* Change one byte of a file; write several. */
void file_flip(const struct fixture *f, const char *name, uint64_t offset);
void file_put(
    const struct fixture *f, const char *name, uint64_t offset, const void *data, size_t len);

/* A hash over all files of the state directory. */
struct hash directory_hash(const struct fixture *f);

#endif
