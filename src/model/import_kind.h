/*
 * The kinds of the authority's import. Each request of an import names its kind in the prerequisite
 * `_force.ZONE TXT "sync"`, which is how the leader's rules learn of it. Any thread may call this.
 */
#ifndef MODEL_IMPORT_KIND_H
#define MODEL_IMPORT_KIND_H

#include "base/bytes.h"

#include <stdbool.h>

enum import_kind {
	IMPORT_NONE, /* not an import, or a carrier's import */
	/* An ordinary import. Its rows describe a state, so the rules refuse a record that an
	 * UPDATE would silently ignore. */
	IMPORT_PLAIN,
	/* A sync: the file is a complete list that another system maintains, such as a regulator's
	 * table of blocks. The routes and LRNs that it writes are marked, to protect them from
	 * other changes (list_rule.h). */
	IMPORT_SYNC,
	/* A sheet: the file has all that one carrier holds. Its values count as if that carrier had
	 * set them. */
	IMPORT_SHEET,
	/* A row that names another carrier relabels the number: it changes the OCN, but the number
	 * stays on the same network, so this is not a port (port.h). */
	IMPORT_RELABELING,
};

/*
 * The TXT data of the prerequisite, in static memory. Registrars of every release must be able to
 * read it.
 * @param kind not IMPORT_NONE.
 */
struct blob import_kind_rdata(enum import_kind kind);

/* Return the kind that the TXT data of the prerequisite names, or IMPORT_NONE if it is unknown. */
enum import_kind import_kind_read(struct blob rdata);

/*
 * Whether this kind of import has a complete file, so that a missing row means a removal. A
 * complete file overrules aging, and can withdraw blocks that route calls. The client cannot force
 * such an import. Instead it confirms the import's plan, a preview of the changes.
 */
static inline bool
import_kind_is_complete(enum import_kind kind)
{
	return kind == IMPORT_SYNC || kind == IMPORT_SHEET;
}

#endif
