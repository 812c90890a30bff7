/*
 * The state machine of DNSSEC keys. The first half derives the schedule from
 * the signing state; the second half applies commands to that state.
 */
#include "model/rollover_schedule.h"

#include "base/check.h"
#include "base/quick_hash.h"

#include <string.h>

static uint32_t
min(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

unsigned
rollover_bucket(struct blob owner)
{
	if (owner.len > ROLLOVER_CELL)
		owner.len = ROLLOVER_CELL;
	return (unsigned)(fnv_add(FNV_START, owner) % SIGNING_ROUND);
}

uint32_t
rollover_turn(const struct signing *signing, unsigned bucket)
{
	require(bucket < SIGNING_ROUND);
	return signing->clock -
	    (signing->clock % SIGNING_ROUND + SIGNING_ROUND - bucket) % SIGNING_ROUND;
}

const struct signing_key *
rollover_key(const struct signing *signing, uint32_t turn)
{
	const struct signing_key *new = &signing->keys[1];

	require(signing->n_keys > 0);
	if (signing->is_emergency)
		turn = signing->clock;
	return signing->n_keys == 2 && turn >= new->ready ? new : signing->keys;
}

const struct signing_key *
rollover_parent_key(const struct signing *signing)
{
	for (unsigned i = signing->n_keys; i > 0 && !signing->is_going_insecure; i--) {
		if (signing->keys[i - 1].ready <= signing->clock)
			return &signing->keys[i - 1];
	}
	return NULL;
}

uint32_t
rollover_all_signed(const struct signing *signing)
{
	require(signing->n_keys == 2);
	return signing->keys[1].ready + (signing->is_emergency ? 0u : SIGNING_ROUND);
}

uint32_t
rollover_old_key_removal(const struct signing *signing)
{
	if (signing->n_keys < 2 || signing->done == 0 || signing->keys[1].seen == 0)
		return 0;
	uint32_t signatures_gone =
	    signing->done + (uint32_t)(signing->is_emergency ? SIGNING_EMERGENCY : SIGNING_SPREAD);
	uint32_t old_ds_gone = signing->keys[1].seen + SIGNING_PARENT;
	return signatures_gone > old_ds_gone ? signatures_gone : old_ds_gone;
}

uint32_t
rollover_signing_ends(const struct signing *signing)
{
	return signing->none == 0 ? 0 : signing->none + SIGNING_PARENT;
}

bool
rollover_is_stalled(const struct signing *signing, uint32_t now)
{
	return now > signing->clock && now - signing->clock > SIGNING_VALID;
}

/* Return the tick at which a wait starts. That is the next one, because the current tick has partly
 * elapsed. */
static uint32_t
wait_begins(uint32_t now)
{
	return now + 1;
}

uint32_t
rollover_earliest_end(const struct signing *signing)
{
	struct signing best_case = *signing;
	struct signing_key *new = &best_case.keys[1];

	require(signing->n_keys == 2);
	if (best_case.done == 0)
		best_case.done = wait_begins(rollover_all_signed(signing));
	if (new->seen == 0)
		new->seen = wait_begins(new->ready > signing->clock ? new->ready : signing->clock);
	return rollover_old_key_removal(&best_case);
}

/* Cluster time has moved backwards, after `e164ctl clock accept`. Restart the
 * waits that began in what is now the future. */
static void
restart_waits(struct signing *signing, uint32_t now)
{
	uint32_t begin = wait_begins(now);

	signing->none = min(signing->none, begin);
	for (unsigned i = 0; i < signing->n_keys; i++) {
		struct signing_key *key = &signing->keys[i];
		key->seen = min(key->seen, begin);
		key->ready = min(key->ready,
		    begin + (uint32_t)(signing->is_emergency ? SIGNING_EMERGENCY : SIGNING_SPREAD));
	}
	/* With the earlier clock, the old key may sign names again. */
	signing->done = 0;
}

/* Set the clock, and perform the transitions that are due. */
static void
move_clock(struct signing *signing, uint32_t clock, uint32_t now)
{
	if (clock < signing->clock)
		restart_waits(signing, now);
	signing->clock = clock;
	if (signing->n_keys == 2 && signing->done == 0 && clock >= rollover_all_signed(signing))
		signing->done = wait_begins(now);
	uint32_t removal_time = rollover_old_key_removal(signing);
	if (removal_time != 0 && clock >= removal_time) {
		signing->keys[0] = signing->keys[1];
		signing->n_keys = 1;
		signing->done = 0;
		signing->is_emergency = false;
	}
	uint32_t ends = rollover_signing_ends(signing);
	if (ends != 0 && clock >= ends)
		*signing = (struct signing){ .n_keys = 0 };
}

/* Each function below that executes a command returns the reason to refuse it, or NULL if it has
 * succeeded. */

static const char *
tick(struct signing *signing, uint32_t n_ticks, uint32_t now)
{
	if (rollover_is_stalled(signing, now))
		return "the signing clock is more than 28 days behind: check the time, then run "
		       "'e164ctl dnssec resign'";
	/*
	 * Jump straight to `now` if time has gone back. Also jump if the signing clock is more than
	 * a whole round behind: all names are then due, and small steps would only sign some twice.
	 */
	bool is_jump = now < signing->clock || now - signing->clock > SIGNING_ROUND;
	move_clock(
	    signing, is_jump ? now : signing->clock + min(n_ticks, now - signing->clock), now);
	return NULL;
}

static void
add_key(struct signing *signing, const struct signing_key *key, uint32_t ready)
{
	struct signing_key *new = &signing->keys[signing->n_keys++];

	*new = *key;
	new->ready = ready;
	new->seen = 0;
}

static const char *
enable(struct signing *signing, const struct signing_key *key, uint32_t now)
{
	if (signing->n_keys == 0) {
		signing->clock = now;
		add_key(signing, key, wait_begins(now) + SIGNING_SPREAD);
		return NULL;
	}
	if (!signing->is_going_insecure)
		return "the zone is signed already";
	signing->is_going_insecure = false;
	signing->none = 0;
	/* The parent may have deleted the DS while DNSSEC was being disabled. */
	for (unsigned i = 0; i < signing->n_keys; i++)
		signing->keys[i].seen = 0;
	return NULL;
}

static const char *
roll(struct signing *signing, const struct signing_command *command, uint32_t now)
{
	bool is_emergency = command->verb == SIGNING_ROLL_NOW;
	struct signing_key *new = &signing->keys[1];

	if (signing->n_keys == 2 && (!is_emergency || signing->is_emergency))
		return "a rollover is under way: 'e164ctl dnssec status' says when it ends";
	if (signing->n_keys == 1 && command->key.tag == signing->keys[0].tag)
		return "the new key's tag collides with the current key's: run the command again";
	if (signing->n_keys == 1)
		add_key(signing, &command->key, wait_begins(now) + SIGNING_SPREAD);
	if (is_emergency)
		new->ready = min(new->ready, wait_begins(now) + SIGNING_EMERGENCY);
	signing->is_emergency = is_emergency;
	return NULL;
}

static const char *
ds_seen(struct signing *signing, uint32_t now)
{
	struct signing_key *key = &signing->keys[signing->n_keys - 1];

	/*
	 * Refuse before the new key is ready, because what the operator has seen may be the old DS.
	 * Mistaking it for the new one could remove the old key while the parent still points to
	 * it.
	 */
	if (signing->n_keys == 2 && key->ready > signing->clock)
		return "the parent must not have the new DS yet: 'e164ctl dnssec ds' says when it "
		       "may";
	if (key->seen == 0)
		key->seen = wait_begins(now);
	return NULL;
}

static const char *
ds_none(struct signing *signing, uint32_t now)
{
	if (!signing->is_going_insecure)
		return "DNSSEC is still enabled: run 'e164ctl dnssec disable' first";
	if (signing->none == 0)
		signing->none = wait_begins(now);
	return NULL;
}

static const char *
reseal(struct signing *signing, const struct signing_key *key)
{
	for (unsigned i = 0; i < signing->n_keys; i++) {
		struct signing_key *own = &signing->keys[i];
		if (memcmp(own->public, key->public, sizeof own->public) == 0) {
			memcpy(own->sealed, key->sealed, sizeof own->sealed);
			return NULL;
		}
	}
	return "the zone does not have that key any more";
}

static const char *
execute(struct signing *signing, const struct signing_command *command, uint32_t now)
{
	static const char leaving[] =
	    "DNSSEC is being disabled: 'e164ctl dnssec enable' cancels that";

	if (signing->n_keys == 0 && command->verb != SIGNING_ENABLE)
		return "the zone is not signed: 'e164ctl dnssec enable' signs it";
	switch (command->verb) {
	case SIGNING_TICK:
		return tick(signing, command->n_ticks, now);
	case SIGNING_RESIGN:
		move_clock(signing, now, now);
		return NULL;
	case SIGNING_ENABLE:
		return enable(signing, &command->key, now);
	case SIGNING_ROLL:
	case SIGNING_ROLL_NOW:
		if (signing->is_going_insecure)
			return leaving;
		return roll(signing, command, now);
	case SIGNING_DS_SEEN:
		if (signing->is_going_insecure)
			return leaving;
		return ds_seen(signing, now);
	case SIGNING_DISABLE:
		signing->is_going_insecure = true;
		return NULL;
	case SIGNING_DS_NONE:
		return ds_none(signing, now);
	case SIGNING_RESEAL:
		return reseal(signing, &command->key);
	}
	never("unknown signing command");
}

/* Whether two states publish the same DNSKEY, CDS and CDNSKEY sets. For DNSKEY, it is enough to
 * compare the number of keys, because no command both adds and removes a key. */
static bool
has_same_key_sets(const struct signing *a, const struct signing *b)
{
	const struct signing_key *of_a = rollover_parent_key(a);
	const struct signing_key *of_b = rollover_parent_key(b);

	return a->n_keys == b->n_keys && a->is_going_insecure == b->is_going_insecure &&
	    (of_a != NULL && of_b != NULL ? of_a->tag == of_b->tag : of_a == of_b);
}

/*
 * Set the inception of the signatures over the key RRsets. A parent ignores a
 * CDS whose signature is not newer than the last one it saw (RFC 7344 6.2), so
 * the inception increases with every change and whenever the apex is re-signed.
 * It decreases only if it would be in the future, where validators would reject
 * the whole zone.
 */
static void
set_key_inception(struct signing *signing, bool is_changed)
{
	const uint32_t turn =
	    rollover_turn(signing, rollover_bucket((struct blob){ .data = NULL }));
	const uint32_t due_s = rollover_inception_s(is_changed ? signing->clock : turn);

	signing->inception_s += is_changed;
	if (signing->inception_s > signing->clock * SIGNING_TICK_S)
		signing->inception_s = rollover_inception_s(signing->clock);
	else if (signing->inception_s < due_s)
		signing->inception_s = due_s;
}

enum status
rollover_apply(struct signing *signing, const struct signing_command *command, uint32_t now,
    struct reason *reason)
{
	const struct signing before = *signing;
	const char *refusal = execute(signing, command, now);

	if (refusal != NULL) {
		reason_set(reason, "%s", refusal);
		return ERR_REFUSED;
	}
	if (signing->n_keys > 0)
		set_key_inception(signing,
		    command->verb == SIGNING_RESIGN || !has_same_key_sets(&before, signing));
	return OK;
}
