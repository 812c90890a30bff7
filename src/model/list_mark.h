/*
 * A mark records that a list (`import --sync NAME`) has a row for a number or
 * block, and whom that row named at the last sync:
 *
 *	N._list._registry  TXT "plan=1510"   the list `plan` gave N to 1510
 *	                   TXT "other="      the list `other` reserved it
 *
 * Only syncs and their undo write marks. A port needs no access to them: a mark
 * lapses as soon as it no longer names the holder. Any thread may call these
 * functions.
 */
#ifndef MODEL_LIST_MARK_H
#define MODEL_LIST_MARK_H

#include "model/numbering.h"

#include <stdbool.h>

/* _list._registry, the parent of all marks. */
extern const struct blob list_mark_subtree;

#endif
