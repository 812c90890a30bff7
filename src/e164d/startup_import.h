/*
 * Implements the options --country and --import, which fill an empty registry at startup. The main
 * thread calls these functions.
 */
#ifndef E164D_STARTUP_IMPORT_H
#define E164D_STARTUP_IMPORT_H

#include "e164d/arguments.h"
#include "model/subject.h"

struct publish;
struct server;

/* Return the first number or block in the zone. The result has no digits if the zone has
 * neither. */
struct subject first_served_subject(struct publish *publish);

/*
 * Apply --country and --import if the registry has no numbers or blocks yet. The file is imported
 * as a sheet, a CSV file with all that one carrier holds. A registry that is not empty stays as it
 * is, and the log shows the e164ctl commands that would apply the options.
 * @param server is running, but not yet accepting clients on the control socket.
 * @return OK once all changes are durable. After an error, with reason, the server must not start.
 */
enum status startup_import(
    struct server *server, const struct arguments *arguments, struct reason *reason);

#endif
