/*
 * Exports numbers and blocks in the CSV form (doc/reference/csv.md).
 */
#ifndef API_NUMBERS_NUMBER_CSV_H
#define API_NUMBERS_NUMBER_CSV_H

#include "http/call.h"
#include "rules/numbering/number_state.h"

/* Answer GET /v1/numbers with CSV. This reads the disk and may block, so run it in the mode
 * HTTP_LONG (http/call.h). */
void number_reply_csv(struct http_call *call);

/* Return the value for the column `origin` of an exported number. The origin is the carrier that
 * allocated the number outside any block, and it decides whether such a number counts as ported.
 * The result is empty if an import would get that right without the value. */
struct blob number_export_origin(const struct number_state *state);

/* Return the value for the column `inherit` of an exported number: "table" if the number follows
 * its carrier's routing table, or "defaults" if it skips that table. Return NULL if the export
 * should omit the value. */
const char *number_export_inherit(const struct number_state *state);

/* Whether an export must leave out a name's ocn=, the ID of its carrier. That is so for routing
 * table entries and for extensions (an assigned number plus further digits), which get their
 * carrier from the block or number around them. */
bool number_export_omits_holder(const struct numbering *stored);

#endif
