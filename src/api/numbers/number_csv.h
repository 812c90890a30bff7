/*
 * Exports numbers and blocks in the CSV form (doc/reference/csv.md).
 */
#ifndef API_NUMBERS_NUMBER_CSV_H
#define API_NUMBERS_NUMBER_CSV_H

#include "http/call.h"
#include "rules/numbering/number_state.h"

/* Answer GET /v1/numbers with CSV. It reads the store: run it as HTTP_LONG. */
void number_reply_csv(struct http_call *call);

/* The origin= that an export of a stored name needs, so that it is ported after
 * an import only if it is now. @return empty if the import's default is
 * right. */
struct blob number_export_origin(const struct number_state *state);

/* The inherit= that an export of a stored name states. @return NULL: none. */
const char *number_export_inherit(const struct number_state *state);

/* Whether an export must leave out the ocn= of a stored name, which has its
 * holder from the allocation or assignment around it. */
bool number_export_omits_holder(const struct numbering *stored);

#endif
