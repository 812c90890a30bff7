/*
 * Search for free numbers in one version of the zone. It runs on the client's
 * thread and ends early when the client is gone.
 */
#ifndef API_NUMBER_SEARCH_H
#define API_NUMBER_SEARCH_H

#include "api/json_message.h"
#include "base/reason.h"
#include "rules/available_numbers.h"
#include "zone/image.h"

/* Tells whether to give up, as the client is gone. */
typedef bool number_search_over_fn(void *arg);

/*
 * Set "numbers" to a list of texts such as "+12015550123". Set the flag
 * "partial" if the prefix has more open pools than one search looks at.
 * @param is_over called every few hundred names, with arg.
 * @return OK; ERR_CLOSED if is_over said so; else as available_numbers_find,
 * with reason.
 */
MUST_CHECK enum status number_search(struct json_message *out,
    const struct image_version *version,
    const struct available_numbers_query *order, number_search_over_fn *is_over,
    void *arg, struct reason *reason);

#endif
