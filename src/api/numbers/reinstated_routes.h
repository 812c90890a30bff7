/* Predicts where the calls of reinstated numbers go. It reads the disk, so it runs on a worker. */
#ifndef API_NUMBERS_REINSTATED_ROUTES_H
#define API_NUMBERS_REINSTATED_ROUTES_H

#include "http/call.h"
#include "model/subject.h"

/*
 * Describe the routes that aging numbers or blocks would have if they were reinstated now. The
 * rules must have accepted that in a dry run, which shows that the caller may read them.
 * @return the member `routes` of the schema Changed; NULL: the call is refused.
 */
json_t *reinstated_routes(struct http_call *call, const struct subject *subjects, size_t n);

#endif
