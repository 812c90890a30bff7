/*
 * A number is suspended by suspended= in its whois data. Its own routes are then "parked": they
 * move from its public name into one record of its whois data. Here, "routes" are route=none and
 * all NAPTR records but those of the routing number.
 *
 *	              public name                        whois name
 *	in service    routes                             -
 *	suspended     stand-in, numbering.is_parked      suspended=, TYPE_PARKED_ROUTES
 *
 * The stand-in is the route to the announcement, or route=none for suspended=yes. An announcement
 * overrides only inherited call routes, so a number that inherits another service gets both. These
 * are ordinary records, so DNS and secondaries know nothing of suspension. An extension with routes
 * of its own is parked too, at N.w or *.P.w. It gets no stand-in, and so inherits that of its
 * number. The saved records of an aging number are not parked, although suspended= stays.
 *
 * Release 1.3 parked only call routes and route=none. So a NAPTR record of another service may be
 * stored beside the stand-in, until the number is next changed. It is the number's own.
 *
 * The rdata of TYPE_PARKED_ROUTES is the parked records, encoded as in model/rrset.h. It is empty
 * if the number inherits its route. Any thread may call these functions.
 */
#ifndef MODEL_SUSPENSION_H
#define MODEL_SUSPENSION_H

#include "base/arena.h"
#include "model/rrset.h"
#include "model/stock_syntax.h"

/* Whether a record is a call route, or route=none. At a parked name, these are the stand-in. */
bool suspension_is_call_route(uint16_t type, struct blob rdata);

/* Whether a suspension takes a record of this kind out of service: route=none, or any NAPTR record
 * but those of the routing number. */
bool suspension_stops(uint16_t type, struct blob rdata);

/* Return `rrsets` with `routes` in place of the records that a suspension stops. The result is in
 * the arena. */
struct blob suspension_replace_routes(struct arena *arena, struct blob rrsets, struct blob routes);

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
