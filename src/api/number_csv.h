/*
 * Exports numbers and blocks in the CSV form (doc/csv.md).
 */
#ifndef API_NUMBER_CSV_H
#define API_NUMBER_CSV_H

#include "api/http/call.h"

/* Answer GET /v1/numbers with CSV. It reads the store: run it as HTTP_LONG. */
void number_reply_csv(struct http_call *call);

#endif
