/* Opens a table for an upload, which must state its length. */
#ifndef E164CTL_INPUT_TABLE_FILE_H
#define E164CTL_INPUT_TABLE_FILE_H

#include <stdio.h>

/*
 * Open a table as a regular file. A pipe is copied to a temporary file. An input that cannot be a
 * table, because it does not end or has no lines, is refused before it fills a disk.
 * @param path the file, or "-" for standard input.
 * @param needs_copy whether to copy even a regular file, so that later edits have no effect.
 * @param is_pipe out: whether running the command again would not read the same input.
 * @return NULL after printing an error.
 */
FILE *table_file_open(const char *path, bool needs_copy, bool *is_pipe);

#endif
