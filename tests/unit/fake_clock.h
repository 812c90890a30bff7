/*
 * The clocks of a test about time, in place of base/sys/clock.c: they stand
 * still until the test moves them, however slow the machine is. For one file of
 * a program; any thread may read them.
 */
#ifndef UNIT_FAKE_CLOCK_H
#define UNIT_FAKE_CLOCK_H

#include "base/sys/clock.h"

#include <stdatomic.h>

static atomic_uint_fast64_t fake_clock_ms = UINT64_C(1800000000000);
static atomic_uint_fast64_t fake_wall_off_ms; /* the wall clock, which jumps */
static atomic_uint_fast64_t fake_look_ms;     /* that pass with each look */
static atomic_int_fast64_t fake_pinned_ms;    /* the last clock_pin */

uint64_t
clock_wall_ms(void)
{
	return fake_clock_ms + fake_wall_off_ms;
}

int64_t
clock_system_offset_ms(void)
{
	return (int64_t)fake_wall_off_ms;
}

/* It pins nothing, so that a test sees each jump as if it were accepted. */
void
clock_pin(int64_t offset_ms)
{
	fake_pinned_ms = offset_ms;
}

uint64_t
clock_mono_ms(void)
{
	fake_clock_ms += fake_look_ms;
	return fake_clock_ms;
}

uint64_t
clock_mono_us(void)
{
	return fake_clock_ms * 1000;
}

static void
clock_pass(uint64_t ms)
{
	fake_clock_ms += ms;
}

uint64_t
clock_thread_cpu_ms(void)
{
	return 0;
}

#endif
