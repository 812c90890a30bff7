/*
 * Lists numbers whose PIN is short. With a stolen state somebody can try all
 * short PINs, so the authority voids them. Any thread may call this.
 */
#ifndef CONTROL_PIN_LIST_H
#define CONTROL_PIN_LIST_H

#include "base/reason.h"
#include "service/service.h"

/* @param number its owner. @param ocn its holder. */
typedef enum status pin_list_visitor(void *arg, struct blob number,
    struct blob ocn);

/*
 * Visit each number with a PIN of fewer than PIN_USER_MIN characters.
 * @param version tells the holders.
 * @return OK; what visit returned; as service_walk, with reason.
 */
MUST_CHECK enum status pin_list_short(struct service *service,
    const struct image_version *version, pin_list_visitor *visit, void *arg,
    struct reason *reason);

#endif
