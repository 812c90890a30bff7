/* Opens the file of the option --list or --compare (csv/list.h), and prints its errors. */
#ifndef E164CTL_INPUT_LIST_FILE_H
#define E164CTL_INPUT_LIST_FILE_H

#include "csv/list.h"
#include "e164ctl/output/progress.h"
#include "e164ctl/tool.h"

/* Open the list, with the options --encoding and --worksheet.
 * @return a reader that the caller closes with list_file_close; NULL after printing an error. */
struct list_reader *list_file_open(const struct tool *tool);

/* Close a list, and free its reader. */
void list_file_close(struct list_reader *reader);

/* Show how much of the list has been read. @param count as for progress_show. */
void list_file_show_progress(
    const struct list_reader *reader, struct progress *progress, uint64_t count);

/* Print an error of a list, with the option that would help. @return EXIT_USAGE. */
int list_file_fail(const struct tool *tool, const struct row_error *error);

#endif
