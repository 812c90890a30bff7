/*
 * Remembers which lines of the file of --import have been imported. Importing one again would
 * revert what has happened to its number since. Main thread.
 *
 * The file `imported` in the state directory is a series of line hashes: first that of the header
 * and the options, on which the meaning of all lines depends, then the others in ascending order.
 * It is empty until the first import has succeeded.
 */
#ifndef E164D_IMPORTED_LINES_H
#define E164D_IMPORTED_LINES_H

#include "base/reason.h"
#include "base/status.h"

#include <stdint.h>
#include <stdio.h>

struct line_hash {
	uint8_t bytes[12];
};

/* It begins zeroed. The owner frees `hashes`, also after an error. */
struct imported_lines {
	struct line_hash *hashes;
	size_t n;     /* 0: nothing was ever imported */
	size_t n_new; /* lines that the last import did not have */
};

/* Load the hashes of the last import, if there was one.
 * @return OK; ERR_CORRUPT, ERR_IO with reason. */
MUST_CHECK enum status imported_lines_load(
    struct imported_lines *out, const char *path, struct reason *reason);

/*
 * Hash the lines of a CSV file. A mistake in its header is printed to stderr.
 * @param options a text that stands for the options of the import.
 * @param rest receives the file with the lines of `old` left empty, so that the others keep their
 * line numbers, and is rewound; NULL if `old` is empty.
 * @return OK; otherwise with reason.
 */
MUST_CHECK enum status imported_lines_scan(struct imported_lines *out, const char *path,
    const char *options, const struct imported_lines *old, FILE *rest, struct reason *reason);

#endif
