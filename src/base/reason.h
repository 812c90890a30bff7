/*
 * Human-readable error messages. The function that detects an error fills in
 * the reason, and the request's handler reports it.
 */
#ifndef BASE_REASON_H
#define BASE_REASON_H

#include "base/status.h"

#include <stdarg.h>

enum { REASON_CAP = 480 }; /* bytes, with the final NUL */

struct reason {
	char text[REASON_CAP]; /* empty if no reason was given */
};

/*
 * Format a reason as printf does, truncating it to fit. Control characters and
 * invalid UTF-8 become '?', so that quoted input cannot forge a log line.
 * @param reason may be NULL; then nothing happens.
 */
void reason_set(struct reason *reason, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Like reason_set, but takes a va_list. */
void reason_vset(struct reason *reason, const char *format, va_list args)
    __attribute__((format(printf, 2, 0)));

/* Return the text of a reason, or the status in words if the reason is empty or NULL. */
const char *reason_text(const struct reason *reason, enum status status);

#endif
