/*
 * Result codes of all functions that can fail. The handler of a request maps
 * them to its own: an RCODE of DNS, an answer of the control socket, an exit
 * code.
 */
#ifndef BASE_STATUS_H
#define BASE_STATUS_H

enum status_index {
#define STATUS(code, text) STATUS_INDEX_##code,
#include "base/status.def"
#undef STATUS
	STATUS_COUNT
};

enum status {
#define STATUS(code, text) code = -(int)STATUS_INDEX_##code,
#include "base/status.def"
#undef STATUS
};

/* Makes the compiler warn if a caller ignores the result. */
#define MUST_CHECK __attribute__((warn_unused_result))

/* Text of a code for people, without a full stop. Never NULL, whatever the
 * value. */
const char *status_text(enum status status);

#endif
