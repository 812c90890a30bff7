/*
 * The importer. It reads a spooled file up to three times:
 *
 * 1. plan.c compares each row with the registry, and notes what it would do.
 * 2. send.c has the rules validate, as a dry run, those rows that are not
 *    certain to be accepted.
 * 3. send.c submits the rows that change something.
 *
 * Unless the caller keeps going, an error in the first two passes ends the
 * import before anything has changed. An interrupted import is resumed by
 * running it again, because the plan skips what is present. rows.c reads the
 * file, and report.c writes the progress stream.
 *
 * An import runs on a worker of its own. It needs 17 bytes of memory for each
 * row, and a few megabytes for the requests in flight.
 */
#ifndef API_IMPORT_IMPORT_H
#define API_IMPORT_IMPORT_H

#include "api/csv/csv.h"
#include "api/csv/file_names.h"
#include "api/csv/raw.h"
#include "api/http/call.h"

/* What a row does to the registry. */
enum effect {
	EFFECT_ADD,
	EFFECT_CHANGE,
	EFFECT_PORT,
	EFFECT_RELEASE,
	EFFECT_NONE,
	EFFECT_REFUSED,
	EFFECTS
};

/* The plan for one row: an effect, and these flags. */
enum {
	STEP_EFFECT = 0x07,
	STEP_IS_CERTAIN = 0x10, /* the rules accept it (rules/import_check.h) */
};

enum import_line { LINE_ERROR, LINE_WARNING, LINE_DIFFERENCE, LINE_TYPES };

enum {
	IMPORT_BATCH_ROWS = 1000,
	IMPORT_BATCH_BYTES = 1 << 20, /* that its rows occupy in an arena */
	IMPORT_LINES_MAX = 10000, /* of each type; others are only counted */
};

struct import_options {
	bool is_raw; /* the file has raw records (api/csv/raw.h), not CSV */
	bool keeps_going;
	bool takes_over;
	bool forces;
	struct tn country; /* as for subject_parse_national */
};

struct import {
	struct http_call *call;
	struct import_options options;
	struct dname apex;
	/* Makes `changes` for a row of a dry run; may be NULL. */
	json_t *(*describe)(struct http_call *call, const struct row *row);
	bool is_stopped;     /* by an error in the file */
	bool is_interrupted; /* the same file may succeed later */

	/* rows.c */
	struct source source;
	struct csv_reader csv;
	struct raw_record next; /* read ahead, to see where a row ends */
	enum status next_status;
	struct reason next_reason;
	struct row soa; /* the apex's, in the call's arena; it is sent last */

	/* plan.c */
	uint8_t *steps; /* for each row that can be read */
	size_t n_steps;
	size_t n_uncertain;
	/* A port affects the rows after it, so that they are sent even if they
	 * were present before. */
	bool sends_all;
	struct file_names blocks; /* the file's, each with an index into: */
	json_t *block_ocns;
	/* OCN: true if the registry knows this carrier; else its name, which is
	 * empty if the file has none */
	json_t *carriers;

	/* report.c */
	json_t *lines; /* not yet written */
	uint64_t next_progress_ms;
	uint64_t n_lines[LINE_TYPES];
	uint64_t n_unlisted; /* warnings that the rules only counted */
	uint64_t counts[EFFECTS];
	uint64_t n_done; /* rows */
	uint64_t slot;   /* of the last accepted request */
};

/* --- rows.c */

/* Start reading the file from its beginning. @return false after reporting an
 * error. */
bool import_rewind(struct import *import);

/*
 * Read the next row.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_IO. The last two set error.
 */
MUST_CHECK enum status import_read(struct import *import, struct row *out,
    struct arena *arena, struct row_error *error);

/* --- plan.c */

/* The first pass: fill in the plan, and report what is wrong with the file. */
void import_plan(struct import *import);

/*
 * Compare import->soa with the zone's, and give it the next serial.
 * @return whether they differ in anything but the serial.
 */
bool import_plan_soa(struct import *import);

/* --- send.c */

/* The second pass: report the rows that the rules would refuse. */
void import_rehearse(struct import *import);

/* The third pass: carry out the plan, or try it in a dry run. */
void import_apply(struct import *import);

/* --- report.c */

/*
 * Queue a line of the progress stream.
 * @param row NULL if it is not about a row.
 */
void import_report(struct import *import, enum import_line type,
    const struct row *row, struct position at, const char *code,
    const char *format, ...) __attribute__((format(printf, 6, 7)));

/* Report and count an error of the file or of a row. */
void import_refuse(struct import *import, const struct row *row,
    struct position at, enum error_code error_code, const char *text);

/* Count a row that is done. */
void import_count(struct import *import, const struct row *row,
    enum effect effect);

/* End the import because the registrar cannot go on. Only the first call
 * counts. */
void import_interrupt(struct import *import, enum status status,
    const char *text);

/* Write the progress and the queued lines, if that is due or urgent. The import
 * is interrupted if the client has gone. */
void import_flush(struct import *import, bool is_urgent);

/* Write the last lines. */
void import_finish(struct import *import);

static inline bool
import_goes_on(const struct import *import)
{
	return !import->is_stopped && !import->is_interrupted;
}

static inline bool
import_is_by_carrier(const struct import *import)
{
	return import->call->actor.role != ROLE_AUTHORITY;
}

#endif
