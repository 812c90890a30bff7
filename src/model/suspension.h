/*
 * A number is suspended by suspended= in its whois data. Its own call routes, and any route=none,
 * are then "parked": they move from its public name into one record of its whois data.
 *
 *	              public name                        whois name
 *	in service    routes                             -
 *	suspended     stand-in, numbering.is_parked      suspended=, TYPE_PARKED_ROUTES
 *
 * The stand-in is the route to the announcement, or route=none for suspended=yes. It is an ordinary
 * record, so DNS and secondaries know nothing of suspension. An extension with routes of its own is
 * parked too, at N.w or *.P.w. It gets no stand-in, and so inherits that of its number. The saved
 * records of an aging number are not parked, although suspended= stays.
 *
 * The rdata of TYPE_PARKED_ROUTES is the parked records, encoded as in model/rrset.h. It is empty
 * if the number inherits its route. Any thread may call these functions.
 */
#ifndef MODEL_SUSPENSION_H
#define MODEL_SUSPENSION_H

#include "base/arena.h"
#include "model/rrset.h"
#include "model/stock_syntax.h"

/* Whether a suspension parks a record of this kind: a call route, or route=none. */
bool suspension_parks(uint16_t type, struct blob rdata);

/* Get the parked records from whois data, which may be none at all.
 * @return false if there is no valid record of TYPE_PARKED_ROUTES. */
bool suspension_parked(struct blob whois, struct blob *routes);

/*
 * Turn the stored records of a number or extension into those that its holder deals with. The
 * parked routes replace the stand-in, and is_parked is cleared. The whois data lose the parked
 * routes, but keep suspended=. A caller need not read the whois data unless is_parked is set.
 * @param records, whois in, out: the name's own records and its whois data. Results are in arena.
 * @param is_block whether the name is *.P.
 * @return false, with both unchanged, if nothing is parked.
 */
bool suspension_unpark(
    struct arena *arena, struct blob *records, struct blob *whois, bool is_block);

#endif
