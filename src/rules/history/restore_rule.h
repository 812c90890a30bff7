/*
 * The request that carries out an undo by key, which reverts the changes made with a stolen key.
 * The identifiers call this feature "restore", but it has nothing to do with backups.
 *
 * A registrar works out each name's earlier records from the history (api/history/restore.h), and
 * sends them in the request, so the leader reads no history. Only the control channel may send such
 * a request. The request's changes are records of TYPE_RESTORE at _undo, whose rdata together are a
 * sequence of items. In the layouts below, the first column is the size in bytes.
 *
 * Each number, block, routing table entry or setting begins with this item:
 *
 *	1  the item's type, 1
 *	1  length of the owner, and the owner
 *	1  flags (RESTORE_*)
 *	2  length of the thief's contacts, which are to be forgotten, and each of them after a
 *	   length byte
 *
 * If that name is to get its earlier records back, the following item comes next, once for the name
 * itself, and once for each name that belongs to it, such as its whois name (subject_name):
 *
 *	1  the item's type, 2
 *	1  length of the owner, and the owner
 *	8  FNV-1a hash of the present records, to detect a change that was made in the meantime. A
 *	   weak hash is enough: whoever forges a collision only gets that change overwritten.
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
	/* Release the name, instead of giving it its earlier records. */
	RESTORE_RELEASE = 32
};

struct validation;

/* restore_write_name appends an item of type 1, and restore_write_owner one of type 2; see the top
 * of this file. The caller must check w->bad afterwards. Any thread may call these. */
void restore_write_name(struct writer *w, struct blob owner, unsigned flags, struct blob contacts);
void restore_write_owner(
    struct writer *w, struct blob owner, struct blob present, struct blob earlier);

/* Make all changes that the request lists, or refuse the whole request. The engine thread calls
 * this.
 * @return see validation.h. */
enum status restore_apply(struct validation *validation);

#endif
