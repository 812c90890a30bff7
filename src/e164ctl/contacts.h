/*
 * The people who should hear of an event, for the commands of `events --run`:
 * the user of the number, and the carrier that the user can call. Only a
 * registrar's own machine may know all of them.
 */
#ifndef E164CTL_CONTACTS_H
#define E164CTL_CONTACTS_H

#include "api/json_message.h"
#include "base/bytes.h"
#include "e164ctl/tool.h"

/*
 * Add what the registry knows:
 *
 *	contact          of the user: the contact= of the number's whois data
 *	                 at that slot, after those that the slot removed
 *	carrier          name of the carrier that had the number before
 *	carrier_contact  of that carrier
 *	new_carrier      name of the carrier that got the number
 *
 * Several contacts are separated by ", ". Members without a value are left out.
 * @return as tool_stream.
 */
MUST_CHECK enum status contacts_add(const struct tool *tool,
    struct json_message *event, uint64_t slot, struct reason *reason);

#endif
