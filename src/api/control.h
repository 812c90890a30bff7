/*
 * The control socket, through which e164ctl talks to a running e164d. The main
 * thread accepts clients; each client has a thread of its own. A client must
 * run as root or as the user of e164d. It acts as the authority, and the log of
 * changes names it by registrar and uid. socket_frame.h has the protocol.
 *
 * The status socket is a second one of the same kind. Its file mode says who
 * may connect, and its clients may only make the calls READ_CALL of calls.def.
 */
#ifndef API_CONTROL_H
#define API_CONTROL_H

#include "base/reason.h"
#include "base/status.h"
#include "net/conf/conf.h"
#include "replica/service/service.h"

struct control;

/*
 * Bind the socket with mode 0600 and listen on it. Makes its directory if that
 * is missing, and replaces a socket that no process listens on.
 * @param out to be given to control_stop.
 * @param conf, service must outlive it.
 * @return OK; ERR_LOCKED if another process listens there; ERR_EXISTS if the
 * path is not a socket; ERR_IO. All but OK come with a reason.
 */
MUST_CHECK enum status control_start(struct control **out,
    const struct conf *conf, struct service *service, struct reason *reason);

/* The same for the status socket, with mode 0660. It has limits of its own,
 * so its clients cannot lock the operator out. @return as above. */
MUST_CHECK enum status control_start_status(struct control **out,
    const struct conf *conf, struct service *service, struct reason *reason);

/* The listening socket, to poll for input. @return -1 if control is NULL. */
int control_listener(const struct control *control);

/* Accept a client, if one is waiting, and start its thread. */
void control_accept(struct control *control);

/*
 * Accept no more clients, end long replies, wait for the requests in flight,
 * and remove the socket. The engine must still be running.
 */
void control_stop(struct control *control);

#endif
