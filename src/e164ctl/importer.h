/*
 * The import of one file, which is read twice. The first pass checks everything
 * that can be checked without a change (import_check.c); the second one sends
 * the rows (import.c, import_send.c). Between them, the rows that the first
 * pass could not decide are rehearsed: they are sent as a dry run.
 */
#ifndef E164CTL_IMPORTER_H
#define E164CTL_IMPORTER_H

#include "e164ctl/import_carriers.h"
#include "e164ctl/import_remote.h"
#include "e164ctl/progress.h"
#include "e164ctl/row_batch.h"
#include "e164ctl/tool.h"
#include "e164ctl/warning_limit.h"
#include "e164ctl/zonefile/derived.h"
#include "e164ctl/zonefile/file_names.h"
#include "e164ctl/zonefile/import_file.h"

enum {
	IMPORT_WINDOW = 8, /* batches that may wait for an answer */
	/* faults that are printed; the others are only counted */
	IMPORT_ERRORS_MAX = 1000,
	IMPORT_EXAMPLES = 3, /* names that a dry run prints of each kind */
};

/* Effect of a row on the registry. */
enum import_effect {
	EFFECT_ADD,
	EFFECT_CHANGE,
	EFFECT_ALLOCATE, /* from another holder */
	EFFECT_RELEASE,
	EFFECT_NONE,
	EFFECTS
};

struct import_effects {
	uint64_t n;
	char examples[IMPORT_EXAMPLES][SUBJECT_TEXT];
};

struct importer {
	const struct tool *tool;
	struct client *client;
	struct import_remote *remote; /* with --server; else NULL */
	struct import_source source;
	struct import_file *file;
	struct carriers *carriers;
	struct dname apex;
	bool keeps_going; /* --keep-going */
	bool is_port;     /* --take-over */
	bool is_dry;      /* --dry-run */
	bool rehearses;   /* a dry run may precede the real one */
	bool is_dry_run;  /* that dry run is under way */
	bool forces;      /* --force */
	bool is_deleting; /* --delete: the rows are released */
	bool is_atomic;   /* --atomic: one request has all rows */
	struct progress progress;
	struct arena request_arena;
	/* one more, which is being filled */
	struct row_batch *batches[IMPORT_WINDOW + 1];
	unsigned n_sent; /* batches that wait for an answer */
	/* found by the first pass, for the second one */
	bool is_checked;
	struct derived derived;     /* derived records of a zone */
	struct file_names unsent;   /* with --delete: those that do not exist */
	struct file_names refused;  /* numbers and blocks with a wrong row */
	struct file_names rerouted; /* those that have another naptr_sip */
	struct file_names blocks;   /* the file's blocks, each with its OCN */
	struct file_names undecided; /* those that are rehearsed */
	struct import_carriers ocns;
	struct import_effects effects[EFFECTS];
	uint64_t n_batches; /* that the file fills */
	uint64_t n_rows;    /* of the file, without wrong ones */
	/* name of the last faulty line; len 0: none */
	struct owner faulty_name;
	/* the file's SOA: it is sent alone, after all other records */
	bool has_soa;
	struct request_rr soa;
	struct arena soa_arena;
	const char *soa_path;
	uint64_t soa_line;
	/* results */
	uint64_t n_durable; /* rows */
	uint64_t n_present; /* of them, already in the registry */
	uint64_t n_records; /* records of the durable rows */
	uint64_t n_errors;  /* rows that are wrong or were refused */
	uint64_t n_skipped; /* other rows of their names */
	uint64_t n_derived; /* records that were recognised as derived */
	uint64_t n_warnings;
	struct warning_limit warning_limit;
	uint64_t slot;       /* highest slot in an answer */
	uint64_t first_slot; /* first slot with a change; 0: none */
	enum status failure; /* the error that ended the import, or OK */
	struct reason reason;
	bool is_stopped; /* by a fault, without --keep-going */
	/* what the registrar lacks, or NULL */
	const struct import_wait *waits_for;
};

/* Print what is wrong with a row, and count it. */
void importer_error(struct importer *importer, const struct row_error *error);

/* End the import with an error. Only the first error counts. */
void importer_fail(struct importer *importer, enum status status);

/* Open the file, from its beginning. @return OK; otherwise importer->reason is
 * set. */
MUST_CHECK enum status importer_open_file(struct importer *importer);

/*
 * Read the whole file and print what is wrong with it: rows that cannot be
 * read, numbers with two rows, numbers that another carrier holds. Sets
 * `copies`, `effects` and the lists of names.
 */
void importer_check(struct importer *importer);

/*
 * Compare the rows of a batch with the registry and find their effects. In
 * the first pass, print which numbers another carrier holds.
 * @return OK; otherwise importer->reason is set.
 */
MUST_CHECK enum status importer_compare(struct importer *importer,
    struct row_batch *batch);

/*
 * Complete the records of a batch that remove an attribute: give them its
 * present value. @return OK; otherwise importer->reason is set.
 */
MUST_CHECK enum status importer_complete_removals(struct importer *importer,
    struct row_batch *batch);

/*
 * Encode a request that adds records.
 *
 * @param out in the request arena, valid until the next call.
 * @param batch has the records in its current rows; NULL if they do not come
 * from rows.
 * @return OK; otherwise importer->reason is set.
 */
MUST_CHECK enum status importer_request(struct importer *importer,
    struct blob *out, const struct request_rr *rrs, size_t n,
    const struct row_batch *batch);

/* Find the carriers that the file gives numbers to and the registry does not
 * know, and print a warning for each. */
void importer_find_carriers(struct importer *importer);

/* Make those carriers. */
void importer_make_carriers(struct importer *importer);

/* Whether to send a request again that the registrar could not decide. Pauses
 * first if so. @param n_attempts how often it was sent again already. */
bool importer_waits(struct importer *importer, unsigned n_attempts,
    const struct answer *answer);

/* Send the first range of a closed batch. The batch is in flight until all
 * its ranges have been answered. */
void importer_send(struct importer *importer, struct row_batch *batch);

/* The current rows are too much for one request: divide them, or end an import
 * that must not be divided. */
void importer_divide(struct importer *importer, struct row_batch *batch);

/* Wait for one answer and handle it. */
void importer_receive(struct importer *importer);

/* Give the zone's SOA the values of the file's, except for the serial. */
void importer_set_soa(struct importer *importer);

/* Count the effect that importer_compare has found for a row. */
void importer_count(struct importer *importer, const struct row_batch *batch,
    uint32_t row);

#endif
