/*
 * The kinds of the authority's import. Each request of an import names its kind in the prerequisite
 * `_force.ZONE TXT "sync"`, which is how the leader's rules learn of it. Any thread may call this.
 */
#ifndef MODEL_IMPORT_KIND_H
#define MODEL_IMPORT_KIND_H

#include "base/bytes.h"

#include <stdbool.h>

enum import_kind {
	IMPORT_NONE,  /* not an import, or a carrier's import */
	IMPORT_PLAIN, /* the rows describe a state, so no record is ignored */
	/* The file is a complete list. Its routes and LRNs are marked (list_rule.h). */
	IMPORT_SYNC,
	/* The file has all that one carrier holds. The values count as that carrier's own. */
	IMPORT_SHEET,
	/* A row that names another carrier relabels the number, and does not port it (port.h). */
	IMPORT_RELABELING,
};

/*
 * The TXT data of the prerequisite, in static memory. Registrars of every release must be able to
 * read it.
 * @param kind not IMPORT_NONE.
 */
struct blob import_kind_rdata(enum import_kind kind);

/* The kind that such data names; IMPORT_NONE if it is unknown. */
enum import_kind import_kind_read(struct blob rdata);

/*
 * Whether the file of such an import is complete, so that a missing row means a removal. A complete
 * file overrules aging, and can withdraw blocks that route calls. The client cannot force such an
 * import, but confirms its plan instead.
 */
static inline bool
import_kind_is_complete(enum import_kind kind)
{
	return kind == IMPORT_SYNC || kind == IMPORT_SHEET;
}

#endif
