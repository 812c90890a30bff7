/*
 * A restore gives names the records that a registrar has worked out from the history
 * (api/history/restore.h), so the leader reads no history. Only the control channel may send a
 * restore. The request's changes are records of TYPE_RESTORE at _undo, whose rdata together are a
 * sequence of items.
 *
 * A name begins with this item:
 *
 *	1  1
 *	1  length of the owner, and the owner
 *	1  flags
 *	2  length of the contacts to forget, and each of them after a length byte
 *
 * If the name's earlier records are restored, an item follows for the name's own owner, and for
 * each other owner that belongs to the name (subject_name):
 *
 *	1  2
 *	1  length of the owner, and the owner
 *	8  FNV-1a of the present records. This detects a simultaneous change, and whoever forges a
 *	   collision only loses that change.
 *	4  length of the earlier records, and the records (model/rrset.h)
 */
#ifndef RULES_HISTORY_RESTORE_RULE_H
#define RULES_HISTORY_RESTORE_RULE_H

#include "rules/rules.h"

enum {
	RESTORE_PIN = 1,     /* void the number's PIN */
	RESTORE_CODE = 2,    /* void the number's port code */
	RESTORE_ORDER = 4,   /* remove the number from the port order */
	RESTORE_LOCK = 8,    /* add a port lock to the earlier records */
	RESTORE_FREEZE = 16, /* add a freeze to the earlier records */
	RESTORE_RELEASE = 32 /* release the name instead of restoring its records */
};

struct validation;

/* restore_write_name appends the item that begins a name, and restore_write_owner appends the item
 * of an owner. The caller checks w->bad. Any thread may call these. */
void restore_write_name(struct writer *w, struct blob owner, unsigned flags, struct blob contacts);
void restore_write_owner(
    struct writer *w, struct blob owner, struct blob present, struct blob earlier);

/* Make all changes of a restore, or refuse it. The engine thread calls this.
 * @return see validation.h. */
MUST_CHECK enum status restore_apply(struct validation *validation);

#endif
