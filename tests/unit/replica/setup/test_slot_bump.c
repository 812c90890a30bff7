/* replica/setup/slot_bump: no slot number is used twice. */
#include "unit/unit.h"

#include "replica/setup/slot_bump.h"

static const uint64_t NOW_MS = UINT64_C(1800000000000);
static const uint64_t HOUR_MS = 3600000;
static const struct known_serials none = { .n = 0 };

static uint64_t
next_slot(uint64_t slot, uint64_t time_ms, uint64_t now_ms)
{
	const struct store_position at = { .slot = slot, .time_ms = time_ms };

	return slot + slot_bump_size(&at, &none, now_ms);
}

/* Rule: of two recoveries, the later one begins 100 slots a second further,
 * whether its state is the same, newer or older. */
TEST(slot_bump_size__later_recovery__further)
{
	const uint64_t first = next_slot(1000, NOW_MS - 24 * HOUR_MS, NOW_MS);

	for (uint64_t hours = 0; hours <= 48; hours += 24)
		assert_int_equal(
		    next_slot(1480 - 20 * hours, NOW_MS - hours * HOUR_MS, NOW_MS + HOUR_MS),
		    first + 360000);
}

/* Rule: whatever the clock says, the bump passes the known serials, and
 * leaves both the serial and the low 32 bits of the slot newer (RFC 1982). */
TEST(slot_bump_size__any_clock__bounded)
{
	const struct store_position at = { .slot = 77, .time_ms = NOW_MS, .serial = UINT32_MAX };
	const struct known_serials known = { { 900000000, UINT32_MAX - 5 }, 2 };
	const struct known_serials far = { { INT32_MAX - 1 }, 1 };

	for (uint64_t ms = 0; ms < 3 * NOW_MS; ms += 97 * HOUR_MS) {
		assert_in_range(slot_bump_size(&at, &none, ms), SLOT_BUMP_MIN, INT32_MAX);
		assert_in_range(
		    slot_bump_size(&at, &known, ms), 900000000 + SLOT_BUMP_MIN, INT32_MAX);
		assert_in_range(slot_bump_size(&at, &far, ms), SLOT_BUMP_MIN, INT32_MAX);
	}
}

TEST_MAIN(NULL, NULL)
