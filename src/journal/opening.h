/*
 * The state of an opening, shared by survey.c, which reads, and open.c, which
 * then writes.
 */
#ifndef JOURNAL_OPENING_H
#define JOURNAL_OPENING_H

#include "journal/internal.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct opening {
	const struct journal_config *config;
	uint64_t from_slot; /* as in journal_open */
	struct block mark;
	uint8_t *held; /* the record that the mark holds; NULL: none */
	struct segment *segments;     /* those in use, ascending */
	struct journal_state *states; /* before the first record of each */
	size_t n;
	uint32_t last_number;  /* of the files in the directory */
	struct block archived; /* of the newest archived segment */
	/* The segment that was made ahead of time: it has no valid block. */
	uint32_t spare;      /* number; 0: none */
	bool is_spare_dirty; /* it has to be made again */
	bool is_tail_torn;   /* a record was being written */
	bool is_mark_wrong;  /* it is old, or of another journal */
	struct scan scan;
	struct slot_index index;
};

/*
 * Read the journal from the mark to the last record, and check it.
 * @param o config and from_slot are set, the rest is zero. Call opening_fini
 * afterwards in any case.
 * @return as journal_open.
 */
MUST_CHECK enum status opening_survey(struct opening *o, struct reason *reason);
void opening_fini(struct opening *o);

#endif
