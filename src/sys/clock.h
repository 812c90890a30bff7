/*
 * The clocks of the system. Any thread may call these functions.
 */
#ifndef SYS_CLOCK_H
#define SYS_CLOCK_H

#include <stdint.h>

/* Milliseconds since 1970 UTC, for the times of slots and log lines. This clock
 * jumps when somebody sets it. */
uint64_t clock_wall_ms(void);

/* Milliseconds of a clock that never jumps, for limits and deadlines. It also
 * counts the time while the machine was suspended. */
uint64_t clock_mono_ms(void);

/* The same clock in microseconds, to measure how long something takes. */
uint64_t clock_mono_us(void);

/* Milliseconds of processor time that the calling thread has used. */
uint64_t clock_thread_cpu_ms(void);

#endif
