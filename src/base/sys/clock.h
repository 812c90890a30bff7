/*
 * The wall clock, the monotonic clock and per-thread CPU time. Thread-safe.
 */
#ifndef BASE_SYS_CLOCK_H
#define BASE_SYS_CLOCK_H

#include <stdint.h>

/* Milliseconds since 1970 UTC, for all timestamps and expiry times. Until
 * clock_pin is called this is the system clock, which can be stepped. */
uint64_t clock_wall_ms(void);

/* The system clock minus clock_mono_ms. It changes when the system clock is
 * stepped. */
int64_t clock_system_offset_ms(void);

/*
 * Decouple the wall clock from the system clock, so that a jump of the system clock has no effect
 * (replica/clock_guard.h). From now on, clock_wall_ms returns clock_mono_ms plus this offset, in
 * all threads.
 */
void clock_pin(int64_t offset_ms);

/* Monotonic time in milliseconds, for timeouts and deadlines. It keeps counting
 * while the machine is suspended. */
uint64_t clock_mono_ms(void);

/* The monotonic clock in microseconds, for measuring latency. */
uint64_t clock_mono_us(void);

/* CPU time of the calling thread, in milliseconds. */
uint64_t clock_thread_cpu_ms(void);

#endif
