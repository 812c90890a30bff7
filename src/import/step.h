/*
 * A step has the records and prerequisites by which the rules carry out a planner's decision
 * (planner.h). Only these functions make the step of a number, block or entry, and nothing changes
 * it afterwards. They run on the import's thread, and a step is valid until the planner's next row.
 */
#ifndef IMPORT_STEP_H
#define IMPORT_STEP_H

#include "import/target.h"

/* What a planner has decided about a row. A zeroed struct applies the row as it is written. */
struct intent {
	bool erases;                /* first remove the name with all its data, without aging */
	bool erases_entry;          /* first delete the entry that a block's row writes to */
	bool expects_holder;        /* fail if it has changed hands since the plan */
	bool spares_allocation;     /* of a block's row: write no holder and no lengths */
	bool spares_locality;       /* likewise, no locality */
	unsigned spared;            /* routing values (model/numbering.h) to leave as they are */
	struct blob stored;         /* the records that have them */
	unsigned deleted;           /* routing values to delete, although the row does not say so */
	bool drops_backup_route;    /* likewise */
	bool joins_list;            /* the number or block joins the sync's list */
	bool lists_entry;           /* and so does the entry that gets the block's values */
	bool is_origin;             /* the row's carrier counts as the number's origin */
	struct digits_range digits; /* for a row that states none; max 0: see target_lengths */
};

/* Make the step of a row. If it moves the name to another carrier, this calls planner_note_move. */
struct row step_of_row(struct planner *planner, const struct target *target, struct intent intent);

/* Make the step of a row that is neither a number nor a block, such as an entry. */
struct row step_of_other_row(struct planner *planner, const struct row *row);

/* How a number or block goes (rules/numbering/release.h). */
enum departure {
	DEPART_RELEASE, /* it ages */
	DEPART_ERASE,   /* it does not */
	DEPART_RETURN,  /* a number returns to its allocation, or ages if it has none */
};

/* What becomes of the entry that a block's holder has at that prefix. */
enum entry_fate { ENTRY_STAYS, ENTRY_GOES };

/* Make a step that removes a name, unless that changes hands first. */
struct row step_of_removal(struct planner *planner, const struct target *target,
    enum departure departure, enum entry_fate entry);

/* Make a step that deletes an entry. */
struct row step_of_entry_removal(struct planner *planner, struct blob entry);

/* The values that a number or entry loses because it has no row. */
struct emptying {
	unsigned routing;   /* model/numbering.h */
	bool other_columns; /* all others for which the file has a column */
	bool keeps_backups; /* except those, which belong to a route that stays */
	bool leaves_list;
	struct blob holder; /* of a number: fail if it has another one by then; may be empty */
};

/* Make a step that deletes them. @param name a number or entry. @return it may have no records. */
struct row step_of_emptying(struct planner *planner, struct blob name, struct emptying emptying);

#endif
