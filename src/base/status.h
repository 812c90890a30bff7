/*
 * Result codes of all functions that can fail. A request's handler maps them to
 * a DNS RCODE, an HTTP status or an exit code.
 */
#ifndef BASE_STATUS_H
#define BASE_STATUS_H

enum status_index {
#define STATUS(code, text) STATUS_INDEX_##code,
#include "base/status.def"
#undef STATUS
	STATUS_COUNT
};

/* The compiler warns if a caller ignores a status, unless it casts the result to void. */
enum [[nodiscard]] status {
#define STATUS(code, text) code = -(int)STATUS_INDEX_##code,
#include "base/status.def"
#undef STATUS
};

/* Makes the compiler warn if a caller ignores a result of another type. */
#define MUST_CHECK __attribute__((warn_unused_result))

/* A description of the code, without a final period. Never NULL, even for an
 * invalid code. */
const char *status_text(enum status status);

#endif
