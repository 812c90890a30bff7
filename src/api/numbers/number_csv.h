/*
 * Exports numbers and blocks in the CSV form (doc/reference/csv.md).
 */
#ifndef API_NUMBERS_NUMBER_CSV_H
#define API_NUMBERS_NUMBER_CSV_H

#include "http/call.h"
#include "rules/numbering/number_state.h"

/* Answer GET /v1/numbers with CSV. It reads the store: run it as HTTP_LONG. */
void number_reply_csv(struct http_call *call);

/* Return the origin= that an export must state for a stored name, so that the name counts as ported
 * after an import only if it does now. The result is empty if the import's default is right. */
struct blob number_export_origin(const struct number_state *state);

/* Return the inherit= that an export must state for a stored name, or NULL if it states none. */
const char *number_export_inherit(const struct number_state *state);

/* Whether an export must leave out the ocn= of a stored name. That is so for entries and
 * extensions, which get their holder from the allocation or assignment around them. */
bool number_export_omits_holder(const struct numbering *stored);

#endif
