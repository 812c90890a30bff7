/*
 * Lists the PINs and port codes that a thief may know, so that the authority
 * can void them. Any thread may call this.
 */
#ifndef API_PIN_LIST_H
#define API_PIN_LIST_H

#include "base/reason.h"
#include "replica/service/service.h"

/* @param owner _pin.N or _code.N. @param ocn the holder of N. */
typedef enum status pin_list_visitor(void *arg, struct blob owner,
    struct blob ocn);

/*
 * Visit each PIN and port code that was set after a slot, as the events tell.
 * @param version tells the holders.
 * @param after_slot NULL: visit the PINs of fewer than PIN_SUBSCRIBER_MIN
 * characters instead, which a thief of the state can try one by one.
 * @return OK; what visit returned; as service_walk, with reason.
 */
MUST_CHECK enum status pin_list(struct service *service,
    const struct image_version *version, const uint64_t *after_slot,
    pin_list_visitor *visit, void *arg, struct reason *reason);

#endif
