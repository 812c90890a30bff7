/*
 * Reads the clocks with clock_gettime. The monotonic clock is CLOCK_BOOTTIME,
 * so that timeouts also expire across a suspend.
 */
#include "base/sys/clock.h"

#include "base/check.h"

#include <stdatomic.h>
#include <time.h>

enum {
	/* If reading the monotonic and the system clock takes longer than this, the thread was
	 * preempted in between, so clock_system_offset_ms reads them again. */
	READ_MAX_US = 1000,
	READ_ATTEMPTS = 10,
};

#define UNPINNED INT64_MIN
static _Atomic int64_t pinned_offset_ms = UNPINNED;

static uint64_t
read_us(clockid_t id)
{
	struct timespec now;

	ensure(clock_gettime(id, &now) == 0);
	if (now.tv_sec < 0)
		return 0;
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

uint64_t
clock_wall_ms(void)
{
	const int64_t offset_ms = pinned_offset_ms;

	return offset_ms == UNPINNED ? read_us(CLOCK_REALTIME) / 1000 :
				       clock_mono_ms() + (uint64_t)offset_ms;
}

int64_t
clock_system_offset_ms(void)
{
	uint64_t mono_us;
	uint64_t system_us;
	unsigned n_attempts = 0;

	do {
		mono_us = clock_mono_us();
		system_us = read_us(CLOCK_REALTIME);
	} while (clock_mono_us() - mono_us > READ_MAX_US && ++n_attempts < READ_ATTEMPTS);
	return (int64_t)(system_us - mono_us) / 1000;
}

void
clock_pin(int64_t offset_ms)
{
	pinned_offset_ms = offset_ms;
}

uint64_t
clock_mono_ms(void)
{
	return read_us(CLOCK_BOOTTIME) / 1000;
}

uint64_t
clock_mono_us(void)
{
	return read_us(CLOCK_BOOTTIME);
}

uint64_t
clock_thread_cpu_ms(void)
{
	return read_us(CLOCK_THREAD_CPUTIME_ID) / 1000;
}
