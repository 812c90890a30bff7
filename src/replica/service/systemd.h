/*
 * Tells systemd the state of the service (sd_notify), through the datagram
 * socket that NOTIFY_SOCKET names. Does nothing if there is none. Any thread
 * may call the functions.
 */
#ifndef REPLICA_SERVICE_SYSTEMD_H
#define REPLICA_SERVICE_SYSTEMD_H

#include <stdbool.h>

/* Send lines such as "READY=1" or "STATUS=loading". Errors are ignored: systemd
 * has time-outs of its own. */
void systemd_tell(const char *lines);

/* Tell whether systemd expects "WATCHDOG=1" from this process (WATCHDOG_USEC,
 * WATCHDOG_PID). */
bool systemd_has_watchdog(void);

/* Say WATCHDOG=1. Does not wait for a manager that has stopped reading. */
void systemd_feed_watchdog(void);

#endif
