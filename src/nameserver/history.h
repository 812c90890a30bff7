/*
 * The history of a number, below h.<apex>: a TXT record for each event of the
 * number and of its enclosing blocks, oldest first (model/history_entry.h). A
 * carrier's key sees the events that concern its OCN; the authority sees all. A
 * number without such events looks like one that never existed. The subscriber
 * sees the number's own events since a carrier last allocated or ported it or
 * set its PIN: earlier ones may concern another person.
 *
 * SOA queries for the event feeds below h (nameserver/xfr/feed.h) are also
 * answered here: clients poll the serial for new events.
 */
#ifndef NAMESERVER_HISTORY_H
#define NAMESERVER_HISTORY_H

#include "base/arena.h"
#include "base/status.h"
#include "model/history_entry.h"
#include "nameserver/whois.h"

#include <stdbool.h>

enum { HISTORY_LEN_MAX = 64000 }; /* bytes of records; fits into one message */

struct history_source {
	void *arg;
	/* As service_history_of_number does. */
	enum status (*of_number)(void *arg, struct tn number, bool is_block,
	    const char *ocn, history_visit_fn *visit, void *visit_arg);
	/* The last slot whose events can be read. */
	uint64_t (*last)(void *arg);
	/* As service_get does. */
	enum status (*get)(void *arg, struct blob owner, struct arena *arena,
	    struct node *out);
};

/*
 * Look up the history of a name. Query threads must not call it: it reads the
 * disk.
 * @param out in arena. @param owner at or below h. @param reader the key.
 * @return OK; what of_number returned.
 */
MUST_CHECK enum status history_find(struct whois *out, struct arena *arena,
    const struct history_source *source, struct blob owner,
    const struct history_reader *reader);

/*
 * The same as an array: the TXT rdata of each event, in order. For the control
 * socket, which has no message size limit. Needs only of_number.
 * @param out array in arena. @param n out.
 */
MUST_CHECK enum status history_list(struct arena *arena, struct blob **out,
    size_t *n, const struct history_source *source,
    const struct name_class *name, const struct history_reader *reader);

#endif
