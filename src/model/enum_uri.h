/*
 * Validates the URI that an ENUM rule produces: its characters (RFC 3986) and,
 * for the schemes in enumservice.def, the components needed to place a call.
 * This is not a full parser of any scheme. Any thread may call these functions.
 */
#ifndef MODEL_ENUM_URI_H
#define MODEL_ENUM_URI_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/tn.h"

/*
 * Look up an enumservice.
 * @param service the text after "E2U+", in lower case.
 * @param schemes out: the URI schemes that it allows, separated by spaces;
 * NULL: any.
 * @return OK; ERR_UNSUPPORTED with reason: it is not registered.
 */
MUST_CHECK enum status enumservice_find(
    const char **schemes, struct blob service, struct reason *reason);

/*
 * Check a URI.
 * @param schemes from enumservice_find.
 * @param service as there; the URI of a pstn service must have npdi, and rn at
 * most once (RFC 4769, RFC 4694).
 * @param number that the rule was applied to; a tel URI must name it.
 * @return OK; ERR_BAD_VALUE with reason.
 */
MUST_CHECK enum status enum_uri_check(struct blob uri, const char *schemes, struct blob service,
    struct tn number, struct reason *reason);

#endif
