/*
 * e164d --import. Main thread.
 */
#ifndef E164D_STARTUP_IMPORT_H
#define E164D_STARTUP_IMPORT_H

#include "e164d/arguments.h"
#include "model/subject.h"

#include <limits.h>

struct publish;
struct server;

/* The first number or block of the zone. It has no digits if there is neither. */
struct subject first_served_subject(struct publish *publish);

/* Find the e164ctl that was built or installed with this program.
 * @return out, or the bare name for a search in PATH. */
const char *e164ctl_path(char out[PATH_MAX]);

/*
 * Import the lines of the file that no earlier start has imported.
 * @param server running, but not yet accepting clients of the control socket.
 * @return OK: they are durable; otherwise with reason, and the next start tries them again.
 */
MUST_CHECK enum status startup_import(
    struct server *server, const struct arguments *arguments, struct reason *reason);

#endif
