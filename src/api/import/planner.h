/*
 * The planner turns rows into steps. A step is a row with everything that its
 * request needs, prerequisites included. The planner validates each step in a
 * sandbox, and appends it to import->steps if it changes something.
 *
 * Steps come in phases. No name of a phase encloses another, so its steps give
 * the same result in any order and however they are grouped into requests.
 *
 * plan.c and sync.c decide on the steps. All run on the import's thread.
 */
#ifndef API_IMPORT_PLANNER_H
#define API_IMPORT_PLANNER_H

#include "api/import/import.h"
#include "api/import/sandbox.h"
#include "rules/holder.h"

struct planner {
	struct import *import;
	struct sandbox sandbox;
	/* These two are valid until the next row. The write set only reads. */
	struct arena arena;
	struct write_set write_set;
	/* private: */
	struct request request; /* without records */
	unsigned n_rows;
	bool is_stale; /* the write set is older than the sandbox */
	bool starts_phase;
	bool lacks_length; /* planner_check_length has warned */
};

/* Begin a plan with the carriers that it creates, and end it. A failure
 * interrupts the import. @param out must not be moved. */
void planner_begin(struct planner *out, struct import *import);
void planner_end(struct planner *planner);

enum nesting { OUTER_FIRST, INNER_FIRST };

/* Visit sorted names, one phase for each depth, while the import goes on. */
void planner_visit(struct planner *planner, const struct file_names *names,
    enum nesting order, void (*visit)(void *arg, struct file_name name),
    void *arg);

/* Get the records of any name in the sandbox. If the store fails, there are
 * none, and the import is interrupted. */
struct blob planner_records(struct planner *planner, struct blob owner);

/* Get a public name of the sandbox; the holder of a number or block; the holder
 * of the names around it. */
struct write_set_name *planner_name(struct planner *planner, struct blob owner);
struct holder planner_holder(struct planner *planner, struct blob owner);
struct holder planner_around(struct planner *planner, struct blob owner);

/* Warn of the first block for which no pool has digits=. In it a mistyped
 * number passes for a real one, and hides the numbers that begin with it. */
void planner_check_length(struct planner *planner, const struct row *row,
    struct subject subject);

/* Add an attribute to a step, at its name or another. */
void step_set(struct planner *planner, struct row *step, struct blob owner,
    enum attribute_id id, struct blob value);

/* Let a step port a name from this holder, and from no other. */
void step_port_from(struct planner *planner, struct row *step,
    struct blob owner, struct blob ocn);

/* Make a step remove its name, unless that changes hands first.
 * @param status "released" or "returned" (rules/release.h). */
void step_remove(struct planner *planner, struct row *step, const char *status);

/* Validate a step, and report what is wrong with it, or else add it.
 * @param effect counts if more than a mark changes. */
void planner_try(struct planner *planner, struct row *step, enum effect effect);

/* Add a step that is certain to be accepted, and that no later one depends on.
 * The sandbox does not see it. */
void planner_add(struct planner *planner, const struct row *step,
    enum effect effect);

#endif
