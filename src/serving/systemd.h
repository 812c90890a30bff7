/*
 * Reports the service's state to systemd (sd_notify) through the datagram
 * socket named by NOTIFY_SOCKET, if there is one. Any thread may call the
 * functions.
 */
#ifndef SERVING_SYSTEMD_H
#define SERVING_SYSTEMD_H

#include <stdbool.h>

/* Send lines such as "READY=1" or "STATUS=loading". Errors are ignored: systemd
 * has time-outs of its own. */
void systemd_notify(const char *lines);

/* Whether systemd expects "WATCHDOG=1" from this process (WATCHDOG_USEC,
 * WATCHDOG_PID). */
bool systemd_has_watchdog(void);

/* Send WATCHDOG=1. Never blocks, even if the manager has stopped reading. */
void systemd_feed_watchdog(void);

#endif
