/* Predicts where calls to a released number would go if it were reinstated, that is, returned to
 * its last carrier with its old values. This reads the disk, so it runs on a worker thread. */
#ifndef API_NUMBERS_REINSTATED_ROUTES_H
#define API_NUMBERS_REINSTATED_ROUTES_H

#include "http/call.h"
#include "model/subject.h"

/*
 * Describe the routes that aging numbers or blocks would have if they were reinstated now. This
 * checks no permissions, so call it only after a dry run of the reinstatement has been accepted. A
 * client that may reinstate the numbers may also read their routes.
 * @return the array for the member `routes` of the answer (the API schema Changed), or NULL if the
 * call has been refused.
 */
json_t *reinstated_routes(struct http_call *call, const struct subject *subjects, size_t n);

#endif
