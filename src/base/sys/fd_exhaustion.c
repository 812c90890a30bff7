/*
 * Logs the start and the end of file descriptor exhaustion.
 */
#include "base/sys/fd_exhaustion.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"

#include <string.h>

void
fd_exhaustion_failed(struct fd_exhaustion *exhaustion, int error)
{
	const struct log_field fields[] = { log_text("listener", exhaustion->listener),
		log_text("reason", strerror(error)) };

	if (fd_exhaustion_count(exhaustion, clock_mono_ms()))
		log_event(LOG_FD_EXHAUSTED, LOG_FIELDS(fields));
}

void
fd_exhaustion_succeeded(struct fd_exhaustion *exhaustion)
{
	if (exhaustion->n == 0) /* the common case: skip reading the clock */
		return;
	const struct log_field fields[] = { log_text("listener", exhaustion->listener),
		log_number("count", fd_exhaustion_end(exhaustion, clock_mono_ms())) };
	if (exhaustion->n == 0)
		log_event(LOG_FD_AVAILABLE, LOG_FIELDS(fields));
}
