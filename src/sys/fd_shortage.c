/*
 * Log lines about a shortage of file descriptors.
 */
#include "sys/fd_shortage.h"

#include "sys/clock.h"
#include "sys/log.h"

#include <string.h>

void
fd_shortage_failed(struct fd_shortage *shortage, int error)
{
	const struct log_field fields[] = { log_text("listener", shortage->listener),
		log_text("reason", strerror(error)) };

	if (fd_shortage_count(shortage, clock_mono_ms()))
		log_event(LOG_DESCRIPTORS, LOG_FIELDS(fields));
}

void
fd_shortage_passed(struct fd_shortage *shortage)
{
	if (shortage->n == 0) /* the usual case: save the look at the clock */
		return;
	const struct log_field fields[] = { log_text("listener", shortage->listener),
		log_number("count",
		    fd_shortage_end(shortage, clock_mono_ms())) };
	if (shortage->n == 0)
		log_event(LOG_DESCRIPTORS_BACK, LOG_FIELDS(fields));
}
