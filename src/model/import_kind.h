/*
 * The kinds of the authority's import. Each request of an import names its kind in the prerequisite
 * `_force.ZONE TXT "sync"`, which is how the leader's rules learn of it. Any thread may call this.
 */
#ifndef MODEL_IMPORT_KIND_H
#define MODEL_IMPORT_KIND_H

#include "base/bytes.h"

#include <stdbool.h>

enum import_kind {
	IMPORT_NONE,       /* a change by itself, or a carrier's import */
	IMPORT_PLAIN,      /* its rows describe a state, so no record is ignored */
	IMPORT_SYNC,       /* they are all rows of a list, and mark its values (list_rule.h) */
	IMPORT_SHEET,      /* they are all that a carrier has, and the values are its own */
	IMPORT_RELABELING, /* a row that names another carrier is no port (port.h) */
};

/* The TXT data of the prerequisite, in static memory. Registrars of every release read it.
 * @param kind not IMPORT_NONE. */
struct blob import_kind_rdata(enum import_kind kind);

/* The kind that such data names; IMPORT_NONE if it is unknown. */
enum import_kind import_kind_read(struct blob rdata);

/* Whether a missing row means something. Such a file says all that there is, so it overrules
 * aging, and withdraws blocks that route calls. It is confirmed by its plan, and never forced. */
static inline bool
import_kind_is_complete(enum import_kind kind)
{
	return kind == IMPORT_SYNC || kind == IMPORT_SHEET;
}

#endif
