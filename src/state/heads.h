/*
 * A head is a slot with the hash of its changeset. Each changeset has the hash
 * of the one before, so a head stands for all changes up to its slot. The file
 * journal/heads has a line for each day, and outlives the changesets:
 *
 *	2026-03-03 812 5f0c...    the head when this day began (UTC)
 *
 * Any thread may call these functions; one writes the file.
 */
#ifndef STATE_HEADS_H
#define STATE_HEADS_H

#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

#define HEADS_FILE "journal/heads" /* in the state directory */

enum { HEAD_TEXT = 20 + 1 + 2 * HASH_LEN + 1 }; /* bytes with NUL */

struct head {
	uint64_t slot;
	struct hash hash;
};

/* Write "SLOT HASH", the hash in hexadecimal. @return out. */
char *head_format(char out[HEAD_TEXT], const struct head *head);

/* Read "SLOT HASH", "SLOT:HASH", or a line of the file without its newline.
 * @return false: the text is something else. */
bool head_parse(struct head *out, const char *text);

/*
 * Add a line to the file, unless it has one for that day.
 * @param time_ms any time of the day.
 * @return OK; as file_load and file_replace.
 */
MUST_CHECK enum status heads_add(const char *path, uint64_t time_ms,
    const struct head *head, struct reason *reason);

#endif
