/*
 * A target is what a planner (planner.h) decides on: a row, together with the state of its number
 * or block. All functions run on the import's thread, and their results are valid until the
 * planner's next row.
 */
#ifndef IMPORT_TARGET_H
#define IMPORT_TARGET_H

#include "import/planner.h"

/* A number or block, as the sandbox has it and as its row wants it. */
struct target {
	struct row row; /* has no records if the name has no row */
	struct subject subject;
	struct number_state state;
	struct blob ocn;
	bool is_future; /* planner_is_future */
};

/* Look up the number or block of a row. */
void target_find(struct target *out, struct planner *planner, const struct row *row);

/* Look up a number or block without a row. */
void target_find_stored(struct target *out, struct planner *planner, struct subject subject);

/* Treat a row that names no carrier as if it named this one. @param ocn must outlive the row. */
void target_give_to(struct planner *planner, struct target *target, struct blob ocn);

/* Whether the name has an allocation, assignment or reservation of its own. */
bool target_is_stored(const struct target *target);

/* Whether the row is a prefix that stands for the extensions of an assigned number. N* is a block
 * all the same if the row's lengths make N one of its numbers. */
bool target_is_extensions(const struct target *target);

/* Whether a row N* has lengths only to say that its entry serves the number N too. */
bool target_is_number_entry(const struct target *target);

/* Whether the row takes the name from its holder by a port or block
 * transfer. */
bool target_is_taken(const struct target *target);

/* Whether a row waits for its date: its numbers or a block among them have a holder, or they get
 * one from a row around it. Any other row of the future is written now, without its date. */
bool target_waits(struct planner *planner, const struct target *target);

/* Count a name whose change waits for the date of a row (import_count_not_due).
 * @param dated the row with the date: the target's row, or an overlapping row. */
void target_report_waiting(
    struct planner *planner, const struct target *target, const struct row *dated);

/* What the row does, if it changes anything. */
enum effect target_effect(const struct target *target);

/* Whether the authority's row takes an aging number in a block from the last holder. A losing
 * carrier often releases a number before the port arrives. */
bool target_leaves_last_holder(struct planner *planner, const struct target *target);

/* Check that the column `from` names the holder, the last holder (see above), or nobody. A
 * completed port is accepted too, so that an import can be repeated.
 * @return false after refusing the row. */
bool target_check_from(struct planner *planner, const struct target *target);

/* The lengths that the step of a row has to state. @return max 0: the rules know them. */
struct digits_range target_lengths(const struct planner *planner, const struct target *target);

/* Check that a new allocation has a length, to advise what suits the file's format.
 * @return false after refusing the row. */
bool target_check_length(struct planner *planner, const struct target *target);

/* The records that a name had before its release. @return empty unless it is aging itself. */
struct blob released_records(
    struct planner *planner, struct subject subject, const struct number_state *state);

/* The carrier in those records, or empty. */
struct blob released_holder(
    struct planner *planner, struct subject subject, const struct number_state *state);

/* Whether the rules are certain to accept a row (rules/numbering/import_check.h), and no
 * row lies inside its number. */
bool target_is_certain(struct planner *planner, const struct target *target);

/* The numbers of a block that no inner allocation has. */
struct share {
	uint64_t n_numbers;
	uint64_t n_unassigned; /* these follow the block */
};

/* Count them. This visits the names inside the block. */
struct share target_share(struct planner *planner, const struct target *block);

/* Whether a number has extensions with records of their own. */
bool target_has_extensions(struct planner *planner, const struct target *number);

/* Check that the removal of a number takes no row of the same file along, as when the row
 * +493055501234 replaces +49305550123 and has been planned as an extension.
 * @return false after reporting the error. */
bool target_check_removal(struct planner *planner, const struct target *number);

#endif
