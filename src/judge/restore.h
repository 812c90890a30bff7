/*
 * Restore: names get the records that they had in a backup. The authority asks
 * for it on the control socket (setup/restore_plan.h). It is an undo that
 * brings the earlier records along:
 *
 *	_undo.Z  TXT "restore"   the first change; older leaders refuse it
 *	NAME     type 65299      restore_mark of the records that NAME has now
 *	NAME     ...             all records that it gets; none: it goes
 *	NAME2    type 65298      a guard: the mark of a name that stays
 *	NAME3    type 65299      and so on
 *
 * The names of one number or block stand together (undo_subject). If one of
 * them has changed since its mark was made, all of them stay, with a warning.
 * Guards extend that to its names that the restore does not change.
 *
 * Holders, pools and locks do not bind a restore. The judge makes derived
 * records and events as for an undo. A PIN stays as it is, unless its number
 * goes to another holder or loses its records: then it is void, because the
 * next user must not inherit it. The engine thread calls restore_apply.
 */
#ifndef JUDGE_RESTORE_H
#define JUDGE_RESTORE_H

#include "base/bytes.h"
#include "base/status.h"
#include "record/request.h"

#include <stdbool.h>
#include <stdint.h>

struct judgement;

enum {
	TYPE_RESTORE_MARK = 65299, /* private use, RFC 6895 3.1; never stored */
	TYPE_RESTORE_GUARD = 65298,
	RESTORE_MARK_LEN = 8, /* bytes */
};

/* The first change of each such request. Any thread. */
struct request_rr restore_first_change(void);

/* Make the mark of a name's explicit records. Any thread. */
void restore_mark(uint8_t out[RESTORE_MARK_LEN], struct blob records);

/*
 * Whether a restore may change a name. It never changes the apex, which has the
 * SOA, the name servers and the DNSSEC keys. Of the private names it changes
 * only those of rests. Any thread.
 */
bool restore_may_change(struct blob owner);

/* Whether the request is a restore. */
bool restore_is_wanted(const struct request *request);

/* Make the changes of a restore. @return see judgement.h. */
MUST_CHECK enum status restore_apply(struct judgement *judgement);

#endif
