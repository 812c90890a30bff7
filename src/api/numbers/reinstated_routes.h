/* Predicts where the calls of reinstated numbers go. It reads the disk, so it runs on a worker. */
#ifndef API_NUMBERS_REINSTATED_ROUTES_H
#define API_NUMBERS_REINSTATED_ROUTES_H

#include "http/call.h"
#include "model/subject.h"

/*
 * Describe the routes that aging numbers or blocks would have if they were reinstated now. This
 * checks no rights, so call it only after the rules have accepted a dry run of the reinstatement.
 * That shows that the client may read the routes.
 * @return the member `routes` of the schema Changed; NULL: the call is refused.
 */
json_t *reinstated_routes(struct http_call *call, const struct subject *subjects, size_t n);

#endif
