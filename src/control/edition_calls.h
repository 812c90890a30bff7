/*
 * The call `edition`: which edition of the registry's rules is in force, and
 * what the newest one will change. The reply has:
 *
 *	edition, newest  numbers
 *	news      one line for each edition that would begin
 *	behind    registrars that do not know the newest one, or are away:
 *	          name, connected
 *	routes    how many numbers will get the route of their block
 *	numbers   these numbers, if the call has the flag "list"
 *	obstacle  why it cannot begin; missing if it can
 */
#ifndef CONTROL_EDITION_CALLS_H
#define CONTROL_EDITION_CALLS_H

#include "control/json_message.h"

struct session;

/* Answer the call. With the flag "begin" it first begins the newest edition. */
void call_edition(struct session *session, const struct message *message);

#endif
