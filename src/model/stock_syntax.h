/* The syntax of labels (label.h), reservations (quote.h) and suspensions (suspension.h), which
 * attribute_check enforces. Any thread may call these functions. */
#ifndef MODEL_STOCK_SYNTAX_H
#define MODEL_STOCK_SYNTAX_H

#include "base/bytes.h"

#include <stdint.h>

enum { LABEL_NAME_MAX = 50 }; /* characters, with my- */

#define LABEL_NAME_ERROR "the name of a label is my- and up to 47 of a-z, 0-9, '-' and '_'"

/* Whether a new label may have this name, in any case. */
bool label_name_is_valid(struct blob name);

/* Parse a value of reserved-until=, which has the form of time_format (base/text.h).
 * @return false if it is invalid. */
bool quote_time_parse(uint64_t *out_ms, struct blob value);

/* Whether a value of suspended= is "yes", or a route template (model/route_template.h). */
bool suspension_is_valid(struct blob value);

#endif
