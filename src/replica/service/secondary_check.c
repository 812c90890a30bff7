/*
 * Classifies a secondary by comparing its serial with ours.
 */
#include "replica/service/secondary_check.h"

#include "base/check.h"
#include "model/soa.h"

const char *
secondary_state_name(enum secondary_state state)
{
	static const char *const names[] = {
		[SECONDARY_UNKNOWN] = "unknown",
		[SECONDARY_CURRENT] = "current",
		[SECONDARY_BEHIND] = "behind",
		[SECONDARY_SILENT] = "silent",
		[SECONDARY_NEWER] = "newer",
	};

	require(state <= SECONDARY_NEWER);
	return names[state];
}

/* RFC 1982 3.2: at a distance of 2^31, neither serial has reached the other. */
static bool
has_reached(uint32_t serial, uint32_t goal)
{
	return serial == goal || serial_newer(serial, goal);
}

bool
secondary_check_update(
    struct secondary_check *check, uint32_t there, uint32_t here, uint64_t now_ms)
{
	enum secondary_state before = check->state;

	require(now_ms > 0);
	check->serial = there;
	check->asked_ms = 0;
	if (!has_reached(here, there)) {
		check->since_ms = 0;
		if (check->ahead_ms == 0) {
			check->ahead = there;
			check->ahead_ms = now_ms;
		} else if (has_reached(here, check->ahead) || !has_reached(there, check->ahead)) {
			/* We have reached check->ahead, or the secondary no longer has it. */
			check->state = SECONDARY_CURRENT;
			check->ahead = there;
			check->ahead_ms = now_ms;
		} else if (now_ms - check->ahead_ms >= SECONDARY_NEWER_MS) {
			check->state = SECONDARY_NEWER;
		}
		return check->state != before;
	}
	check->ahead_ms = 0;
	if (there == here) {
		check->state = SECONDARY_CURRENT;
		check->since_ms = 0;
	} else if (check->since_ms == 0 || !serial_newer(check->awaited, there)) {
		/* The secondary is making progress, so now wait for our current serial. */
		check->state = SECONDARY_CURRENT;
		check->awaited = here;
		check->since_ms = now_ms;
	} else if (now_ms - check->since_ms >= SECONDARY_BEHIND_MS) {
		check->state = SECONDARY_BEHIND;
	}
	return check->state != before;
}

void
secondary_check_excuse(struct secondary_check *check, uint64_t now_ms)
{
	require(now_ms > 0);
	if (check->ahead_ms != 0)
		check->ahead_ms = now_ms;
}

bool
secondary_check_ask(struct secondary_check *check, uint64_t now_ms)
{
	enum secondary_state before = check->state;

	require(now_ms > 0);
	if (check->asked_ms == 0)
		check->asked_ms = now_ms;
	if (now_ms - check->asked_ms >= SECONDARY_BEHIND_MS)
		check->state = SECONDARY_SILENT;
	return check->state != before;
}

bool
secondary_check_remind(struct secondary_check *check, uint64_t now_ms)
{
	uint64_t since_ms = check->since_ms != 0 ? check->since_ms : check->asked_ms;
	uint64_t last_ms = check->reminded_ms > since_ms ? check->reminded_ms : since_ms;
	/* Pause for as long as the problem had lasted at the last reminder. This doubles the
	 * interval each time. */
	uint64_t pause_ms = last_ms - since_ms;

	if (pause_ms < SECONDARY_REMIND_MS)
		pause_ms = SECONDARY_REMIND_MS;
	if (pause_ms > SECONDARY_REMIND_MAX_MS)
		pause_ms = SECONDARY_REMIND_MAX_MS;
	if (since_ms == 0 || now_ms < last_ms + pause_ms)
		return false;
	check->reminded_ms = now_ms;
	return true;
}
