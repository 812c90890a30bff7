/*
 * A secondary's knowledge of whether its registry is closed, so that the copy is no more open than
 * its source. The primaries say that in their answers to polls. The secondary keeps it in a file,
 * because after a restart it serves its saved copy even if no primary answers. The file holds the
 * line "open" or "closed", and does not exist until the registry has been closed for the first
 * time. The secondary's thread calls these functions.
 */
#ifndef SECONDARY_OPENNESS_H
#define SECONDARY_OPENNESS_H

#include "secondary/primary.h"

#include <limits.h>

struct registry_openness {
	bool is_closed;
	bool is_unsaved; /* the last attempt to write the file has failed */
	/* private: */
	bool is_closed_on_disk;
	char path[PATH_MAX];
};

/* Initialize `out` from the file. A file that cannot be read counts as "closed".
 * @param copy_path the path of the saved copy, beside which the file lies. */
void openness_load(struct registry_openness *out, const char *copy_path);

/*
 * Evaluate a round of polls, and log a change. The registry is open if any primary says so. A copy
 * that is in service closes only when all primaries have said "closed". One of them may restrict
 * only its own server, and the clients must not be locked out while the others are down.
 * @param is_in_service whether the secondary answers queries from a copy.
 */
void openness_judge(struct registry_openness *openness, const struct primary *primaries, size_t n,
    bool is_in_service);

/* Write and sync the file, unless it is up to date. A failure sets is_unsaved, and the first of
 * several in a row is logged. */
void openness_save(struct registry_openness *openness);

#endif
