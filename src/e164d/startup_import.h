/*
 * e164d --country and --import. Main thread.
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
 * Give a registry without numbers and blocks its country, and import the file as a sheet. Any other
 * registry stays as it is, and the log names the commands that apply the options.
 * @param server running, but not yet accepting clients of the control socket.
 * @return OK: all is durable; otherwise with reason: do not start.
 */
MUST_CHECK enum status startup_import(
    struct server *server, const struct arguments *arguments, struct reason *reason);

#endif
