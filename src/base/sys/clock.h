/*
 * The clocks of the system. Any thread may call these functions.
 */
#ifndef BASE_SYS_CLOCK_H
#define BASE_SYS_CLOCK_H

#include <stdint.h>

/* Milliseconds since 1970 UTC, for all timestamps and expiry. It is the system
 * clock, which jumps when somebody sets it, until clock_pin is called. */
uint64_t clock_wall_ms(void);

/* The system clock minus clock_mono_ms. It changes when somebody sets the
 * system clock. */
int64_t clock_system_offset_ms(void);

/* From now on, clock_wall_ms is clock_mono_ms plus this offset in the whole
 * process (replica/clock_guard.h). */
void clock_pin(int64_t offset_ms);

/* Milliseconds of a clock that never jumps, for limits and deadlines. It also
 * counts the time while the machine was suspended. */
uint64_t clock_mono_ms(void);

/* The same clock in microseconds, to measure how long something takes. */
uint64_t clock_mono_us(void);

/* Milliseconds of processor time that the calling thread has used. */
uint64_t clock_thread_cpu_ms(void);

#endif
