/*
 * A target is what a planner (planner.h) decides on: a row, together with the state of its number
 * or block. All functions run on the import's thread, and their results are valid until the
 * planner's next row.
 *
 * The planner turns each row into a step (the changes to send), and "rehearses" it: the rules
 * validate it in a sandbox, a private layer over the registry. A name's holder is the carrier that
 * serves it. A released name "ages", which keeps it out of use for a while. "Lengths" say how many
 * digits numbers may have. An entry is a carrier's values for a prefix, in its routing table.
 */
#ifndef IMPORT_TARGET_H
#define IMPORT_TARGET_H

#include "import/planner.h"

/* A number or block, with its state in the sandbox and its row in the file. */
struct target {
	struct row row; /* has no records if the name has no row */
	struct subject subject;
	struct number_state state;
	struct blob ocn;
	bool is_future; /* the row's date has not come yet (planner_is_future) */
};

/* Look up the number or block of a row. */
void target_find(struct target *out, struct planner *planner, const struct row *row);

/* Look up a number or block without a row. */
void target_find_stored(struct target *out, struct planner *planner, struct subject subject);

/* Treat a row that names no carrier as if it named this one. @param ocn must outlive the row. */
void target_give_to(struct planner *planner, struct target *target, struct blob ocn);

/* Whether the name has an allocation, assignment or reservation of its own. */
bool target_is_stored(const struct target *target);

/* Whether a row such as +49305550123* stands for the extensions of an assigned number. It does not
 * if the row's lengths allow +49305550123 itself, because the row is then a block that contains
 * that number. */
bool target_is_extensions(const struct target *target);

/* Whether a row such as +49305550123* describes an entry, although it states lengths as an
 * allocation does. The lengths then only say that the entry also serves +49305550123 itself. */
bool target_is_number_entry(const struct target *target);

/* Whether the row takes the name from its holder by a port or block
 * transfer. */
bool target_is_taken(const struct target *target);

/* Whether a row with a future date must wait for that date. It waits if its name, or a block inside
 * its name, has a holder. It also waits if the name has no records yet, and an enclosing row of the
 * file gives it a holder. Any other row with a future date is written now, without its date. */
bool target_waits(struct planner *planner, const struct target *target);

/* Count a name whose change waits for the date of a row (import_count_not_due). Also warn of it, in
 * a dry run or if the row's carrier is new.
 * @param dated the row with the date: the target's row, or an overlapping row. */
void target_report_waiting(
    struct planner *planner, const struct target *target, const struct row *dated);

/* Return the effect that the row has if it changes anything: an addition, a port or a change. */
enum effect target_effect(const struct target *target);

/* Whether the authority's row moves an aging number in a block away from its last holder, whom the
 * column `from` names. This is allowed because a losing carrier often releases a number before the
 * port arrives. */
bool target_leaves_last_holder(struct planner *planner, const struct target *target);

/* Check that the column `from` is empty, names the holder, or names the last holder as described at
 * target_leaves_last_holder. A port that is already complete is accepted too, so that an import can
 * be repeated.
 * @return false after refusing the row. */
bool target_check_from(struct planner *planner, const struct target *target);

/* Return the lengths that the step of a row has to state. If it need not state any, max is 0. */
struct digits_range target_lengths(const struct planner *planner, const struct target *target);

/* Check that the length of a new allocation's numbers is known. The importer checks this itself, so
 * that the error's advice suits the file's format.
 * @return false after refusing the row. */
bool target_check_length(struct planner *planner, const struct target *target);

/* Return the records that a name had before its release. They are empty unless this very name is
 * aging, and not just a block around it. */
struct blob released_records(
    struct planner *planner, struct subject subject, const struct number_state *state);

/* Return the holder in a name's released_records, or an empty blob. */
struct blob released_holder(
    struct planner *planner, struct subject subject, const struct number_state *state);

/* Whether the authority adds a vacant number on which no other row of the file depends, and which
 * is not reserved for a quote. */
bool target_stands_alone(struct planner *planner, const struct target *target);

/* Whether the rules are certain to accept the values of a row that stands alone
 * (rules/numbering/import_check.h). */
bool target_has_plain_values(struct planner *planner, const struct target *target);

/* Whether a row need not be rehearsed, because it stands alone and has plain values. */
bool target_can_skip_sandbox(struct planner *planner, const struct target *target);

/* The numbers of a block that do not belong to a smaller allocation inside it. */
struct share {
	uint64_t n_numbers;
	uint64_t n_unassigned; /* the unassigned ones, which change hands with the block */
};

/* Count a block's numbers, as struct share describes. This visits the stored names inside it. */
struct share target_share(struct planner *planner, const struct target *block);

/* Advance `at`, which is empty at first, to the owner of a number's next stored extension.
 * @return false if there is none. */
bool target_next_extension(struct owner *at, struct planner *planner, const struct target *number);

/* Whether a number has extensions with records of their own. */
bool target_has_extensions(struct planner *planner, const struct target *number);

/* Check that removing a number would not also remove an extension that the file sets. That happens
 * if the row +493055501234 is meant to replace +49305550123, but has been planned as an extension
 * of it.
 * @return false after reporting the error. */
bool target_check_removal(struct planner *planner, const struct target *number);

#endif
