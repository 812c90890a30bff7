/*
 * Turns a worksheet of an .xlsx workbook into CSV. A short-lived child process does that with
 * openpyxl, so that no parser of such files runs beside the registry's secrets. Any thread may call
 * these functions.
 */
#ifndef CSV_WORKBOOK_H
#define CSV_WORKBOOK_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <jansson.h>

/* What the rows of a worksheet are needed for. */
enum workbook_use {
	WORKBOOK_ALL,
	WORKBOOK_SAMPLE, /* only the first rows are needed, which saves most of the time */
	WORKBOOK_LIST,   /* the rows choose numbers, so a hidden row makes the choice unclear */
};

/* Lets the caller abandon a conversion. A zeroed struct never does. */
struct workbook_watch {
	bool (*should_stop)(void *arg); /* called every few milliseconds, on the caller's thread */
	void *arg;
};

/* Whether a file that begins with these bytes is a workbook, even one of a kind that
 * workbook_convert refuses, such as .xls. */
bool workbook_begins_with(struct blob start);

/*
 * Convert a worksheet to comma-separated UTF-8, in which line N is the worksheet's row N, unless
 * a certificate above it has several lines. This blocks until the child has ended, or has exceeded
 * a limit. Only two children run at once, so it may first wait for its turn. The child never
 * outlives this process.
 * @param csv_fd out: a file without a name that has the CSV, at offset 0. The caller closes it.
 * @param workbook_fd a regular file, which is read from its beginning. It stays open, and keeps its
 * offset.
 * @param worksheet the name of the worksheet, or NULL for the only one that has data.
 * @param worksheets out: if the caller must name another worksheet, a new JSON array with the names
 * of those that have data. Otherwise it is set to NULL.
 * @return OK; ERR_MALFORMED if the workbook is refused; ERR_IO if the fault lies with this machine;
 * ERR_CLOSED if watch.should_stop returned true. The reason says what to do.
 */
enum status workbook_convert(int *csv_fd, int workbook_fd, const char *worksheet,
    enum workbook_use use, struct workbook_watch watch, json_t **worksheets, struct reason *reason);

#endif
