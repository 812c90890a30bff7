/*
 * The people who should hear of an event, for the commands of `events --run`:
 * the user of the number, and the carrier that the user can call. Only a
 * registrar's own machine may know all of them.
 */
#ifndef CMD_CONTACTS_H
#define CMD_CONTACTS_H

#include "base/bytes.h"
#include "cmd/tool.h"
#include "control/json_message.h"

/*
 * Add what the registry knows:
 *
 *	contact          of the user: the contact= of the number's whois data,
 *	                 and those that this very slot has removed
 *	carrier          name of the carrier that had the number before
 *	carrier_contact  of that carrier
 *
 * Several contacts are separated by ", ". Members without a value are left out.
 * @param txt the event.
 */
void contacts_add(const struct tool *tool, struct message *event,
    struct blob txt);

#endif
