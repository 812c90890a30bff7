/*
 * A label is a private attribute whose name begins with my-, such as my-account=C12. A number's own
 * labels are in its whois data. Those of a prefix are in its carrier's private table
 * (whois_entry_owner in model/scope.h).
 *
 * Labels are inherited like routes, each name on its own. The first of these that has it wins:
 *
 *	1. the number's whois data
 *	2. for an extension, those of the numbers that it extends, the longest first
 *	3. the holder's private table, the longest prefix first, which may be the whole number;
 *	   unless the assigned number has inherit=defaults
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_LABEL_H
#define MODEL_LABEL_H

#include "base/arena.h"
#include "base/bytes.h"
#include "model/stock_syntax.h"

/* Whether a record is a label. */
bool record_is_label(uint16_t type, struct blob rdata);

/* Whether a record is a label or suspended=. Unlike other whois data, these do not assign a free
 * number. */
bool record_needs_assignment(uint16_t type, struct blob rdata);

/* Find a label in encoded records. @return false, with value unchanged, if there is none. */
bool label_find(struct blob rrsets, struct blob name, struct blob *value);

/*
 * Add to some records the labels that they inherit from the next source in the list above. If the
 * TXT RRset would overflow, the remaining labels are left out.
 * @param own, source encoded records. The source's other records are ignored.
 * @return `own` itself, or a copy in arena.
 */
struct blob labels_inherit(struct arena *arena, struct blob own, struct blob source);

#endif
