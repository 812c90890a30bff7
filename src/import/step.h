/*
 * A step has the records and prerequisites by which the rules carry out a planner's decision
 * (planner.h). Only these functions make the step of a number, block or entry, and nothing changes
 * it afterwards. They run on the import's thread, and a step is valid until the planner's next row.
 *
 * An entry is a carrier's values for a prefix, in its routing table. The "routing values" are the
 * route and the lrn (routing number). A list is a named file that another system maintains, and a
 * sync is the import of such a file. A released name "ages", which keeps it out of use for a while.
 */
#ifndef IMPORT_STEP_H
#define IMPORT_STEP_H

#include "import/target.h"

/* What a planner has decided about a row. A zeroed struct applies the row as it is written. */
struct intent {
	bool erases;            /* first remove the name with all its data, without aging */
	bool erases_entry;      /* first delete the entry that a block's row writes to */
	bool expects_holder;    /* fail if the holder has changed since the plan */
	bool spares_allocation; /* for a block: write no holder and no lengths */
	bool spares_locality;   /* for a block: leave the locality as it is */
	/* The routing values to leave as they are, as a mask of ROUTING_ROUTE and ROUTING_LRN. */
	unsigned spared;
	struct blob stored;      /* the stored records that have the spared values */
	unsigned deleted;        /* routing values to delete, although the row does not say so */
	bool drops_backup_route; /* delete backup_route, although the row does not say so */
	bool joins_list;         /* the number or block joins the sync's list */
	bool leaves_list;        /* the number is in no list afterwards */
	bool follows_table;      /* write inherit=table, unless the row has that value */
	bool lists_entry;        /* the entry that gets the block's values joins the list */
	/* Write origin= with the row's carrier, so that the number counts as allocated to that
	 * carrier, and not as ported, even without a block. */
	bool is_origin;
	struct digits_range digits; /* lengths to write; if max is 0, target_lengths decides */
};

/* Make the step of a row. If it moves the name to another carrier, this calls planner_note_move. */
struct row step_of_row(struct planner *planner, const struct target *target, struct intent intent);

/* Make a step that writes only the present holder of an assigned number. To the rules, that is a
 * row which repeats all of the number's values.
 * @param expects_holder whether the step fails if the holder has changed since the plan. */
struct row step_of_agreement(
    struct planner *planner, const struct target *target, bool expects_holder);

/* Make the step of a row that only changes a private table (label_row_is_private_entry). */
struct row step_of_labels(struct planner *planner, const struct target *target);

/* Make the step of a row that is neither a number nor a block, such as an entry. */
struct row step_of_other_row(struct planner *planner, const struct row *row);

/* How a number or block is removed (rules/numbering/release.h). */
enum departure {
	DEPART_RELEASE, /* the name ages */
	DEPART_ERASE,   /* the name is removed without aging */
	DEPART_RETURN,  /* a number returns to its allocation, or ages if it has none */
};

/* What becomes of the entry that a block's holder has at that prefix. If it goes, so do the
 * labels for which the file has a column. */
enum entry_result { ENTRY_STAYS, ENTRY_GOES };

/* Make a step that removes a name. The step fails if the name has another holder by the time it is
 * sent. */
struct row step_of_removal(struct planner *planner, const struct target *target,
    enum departure departure, enum entry_result entry);

/* Make a step that deletes an entry, and the labels of its prefix that the file has columns for. */
struct row step_of_entry_removal(struct planner *planner, struct blob entry);

/* The values that a number or entry loses because it has no row. */
struct emptying {
	unsigned routing;   /* which routing values to delete: ROUTING_ROUTE, ROUTING_LRN */
	bool other_columns; /* also delete every other value for which the file has a column */
	bool keeps_backups; /* keep the backup routes, because their main route stays */
	bool leaves_list;
	struct blob holder; /* if not empty, fail unless the number still has this holder */
};

/* Make a step that deletes the values that `emptying` selects.
 * @param name the owner name of a number or entry.
 * @return the step, which may have no records. */
struct row step_of_emptying(struct planner *planner, struct blob name, struct emptying emptying);

#endif
