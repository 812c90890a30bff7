/*
 * An action is what a user does and may want to undo: one request, or all the requests of an import
 * or an undo. The action id is part of the id of each of these requests. The action id thus reaches
 * the transaction and the history without needing a field of its own. A request id has this layout:
 *
 *	 0 12  identifies the request in the reply cache
 *	12  8  unused
 *	20 12  the action id
 *
 * A registrar draws the request id at random, or derives it with a cryptographic hash. Only the
 * operator can choose one, so no carrier can add its change to another's action. Ids do not come
 * from a counter, so they do not repeat after a restore from a backup. Any thread may call these
 * functions.
 */
#ifndef MODEL_ACTION_H
#define MODEL_ACTION_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	ACTION_LEN = 12,                 /* bytes */
	ACTION_TEXT = 2 * ACTION_LEN + 1 /* hex digits and a NUL */
};

struct action {
	uint8_t bytes[ACTION_LEN];
};

/* Return the action to which a request belongs.
 * @param id the id of the request, or of the cached reply in its transaction. */
struct action action_of(const struct hash *id);

/* Make a request part of an action, by overwriting the end of its id.
 * @param id the id of the request, which must have been generated already. */
void action_assign(struct hash *id, const struct action *action);

/* Compare two action ids. */
bool action_equal(const struct action *a, const struct action *b);

/* Format an action id in lower-case hex. @return out. */
char *action_format(char out[ACTION_TEXT], const struct action *action);

/* Parse the output of action_format. @return false if the text is not an action id. */
MUST_CHECK bool action_parse(struct action *out, struct blob text);

#endif
