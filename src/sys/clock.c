/*
 * The clocks of the system.
 */
#include "sys/clock.h"

#include "base/check.h"

#include <time.h>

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
	return read_us(CLOCK_REALTIME) / 1000;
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
