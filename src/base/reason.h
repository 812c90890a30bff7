/*
 * Explains to a person why something was refused or failed. The function that
 * finds the reason fills it in, and the handler of the request prints it.
 */
#ifndef BASE_REASON_H
#define BASE_REASON_H

#include <stdarg.h>

enum { REASON_CAP = 480 }; /* bytes, with the final NUL */

struct reason {
	char text[REASON_CAP]; /* "": no reason given */
};

/*
 * Format a reason as printf does. Longer text is cut. Control characters and
 * invalid UTF-8 become '?', so that quoted input cannot forge a log line.
 * @param reason may be NULL; then nothing happens.
 */
void reason_set(struct reason *reason, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The same for a va_list. */
void reason_vset(struct reason *reason, const char *format, va_list args)
    __attribute__((format(printf, 2, 0)));

/*
 * Explain that a file has another format version than this build reads. Each
 * format has one version; older and newer ones are refused alike.
 */
void reason_set_format(struct reason *reason, const char *path,
    unsigned long found, unsigned long known);

#endif
