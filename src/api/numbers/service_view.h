/*
 * A view (model/view.h) is the interface through which the registry's rules read records. This one
 * lets an HTTP handler use the rules. It combines one version of the zone in memory with the
 * private records on disk, so it must not be used on the HTTP thread.
 */
#ifndef API_NUMBERS_SERVICE_VIEW_H
#define API_NUMBERS_SERVICE_VIEW_H

#include "nameserver/image_view.h"
#include "replica/service/service.h"

struct service_view {
	/* Pass image.view to the rules. This must be the first member. */
	struct image_view image;
	struct service *service;
};

/* Set up the view. @param out must not be moved in memory afterwards. */
void service_view_init(
    struct service_view *out, struct service *service, const struct image_version *version);

#endif
