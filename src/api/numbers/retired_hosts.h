/*
 * Keeps a reinstatement from routing to a retired host. Nobody can edit the routes of an aging
 * number, so they miss the move to a new SBC. A host is retired if the carrier has changed another
 * route away from it since the release, and no longer has any route to it. A customer's own PBX is
 * not retired, because its routes were only released.
 *
 * This reads the disk, so it runs on a worker thread.
 */
#ifndef API_NUMBERS_RETIRED_HOSTS_H
#define API_NUMBERS_RETIRED_HOSTS_H

#include "api/numbers/number_edit.h"

/*
 * Examine the saved routes of an edit's aging numbers and their extensions. Replace the hosts that
 * the body's member `hosts` names, by adding changes to the call's request, and refuse any other
 * host that is retired. Call this after edit_expand, so that the changes follow the reinstatement.
 * @return false if the call has been refused.
 */
bool retired_hosts_apply(struct number_edit *edit);

#endif
