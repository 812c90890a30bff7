/*
 * A view (model/view.h) of one version of the zone and of the store, with which a call can ask the
 * rules. It reads the disk, so it must not be used on the HTTP thread.
 */
#ifndef API_NUMBERS_SERVICE_VIEW_H
#define API_NUMBERS_SERVICE_VIEW_H

#include "nameserver/image_view.h"
#include "replica/service/service.h"

struct service_view {
	struct image_view image; /* first member; image.view is the view */
	struct service *service;
};

/* Set up the view. @param out must not be moved in memory afterwards. */
void service_view_init(
    struct service_view *out, struct service *service, const struct image_version *version);

#endif
