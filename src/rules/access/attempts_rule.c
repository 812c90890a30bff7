/*
 * Counts failed PIN and port code attempts in private records (model/failed_attempts.h), and
 * enforces the backoff, the waiting time after too many failures. "The OCN" is the carrier that
 * sends the request. An "attempts" record counts its failures at one number or one shared PIN, and
 * its "guesses" record counts its wrong PINs at all numbers together. The engine thread calls this.
 */
#include "rules/access/attempts_rule.h"

#include "base/check.h"
#include "model/failed_attempts.h"
#include "model/pin.h"
#include "rules/history/events.h"
#include "rules/numbering/holder.h"

#include <string.h>

/* --- reading and writing the counters */

/* The records of a name as the write set has them now. */
static enum status
records_now(struct blob *out, struct validation *validation, struct write_set_name *name)
{
	struct node node;

	write_set_decode(&validation->write_set, name);
	enum status status = write_set_encode(&node, &validation->write_set, name);
	*out = node.rrsets;
	return status;
}

/* The name that holds the OCN's counter across all numbers. */
static enum status
guesses_name(struct write_set_name **out, struct validation *validation)
{
	struct owner owner;

	guesses_owner(&owner, validation->request->actor.ocn);
	return write_set_get(out, &validation->write_set, owner_blob(&owner));
}

/* The OCN's daily allowance of failed attempts. */
static unsigned
limit_of(struct validation *validation)
{
	const struct owner owner = ocn_owner(validation_ocn(validation));
	const struct write_set_name *carrier =
	    write_set_peek(&validation->write_set, owner_blob(&owner));

	/* If the actor is a carrier, lock_rule_actor has loaded its name into the write set. */
	return carrier == NULL ? GUESSES_ALLOWANCE : guesses_limit(carrier->before.rrsets);
}

static enum status
put(struct validation *validation, struct write_set_name *name, uint16_t type, const uint8_t *rdata,
    size_t len)
{
	const struct record record = { .type = type,
		.rdata = { arena_copy(validation->arena, rdata, len), len } };

	return write_set_put(&validation->write_set, name, &record);
}

/* Return the link to the counter whose last failed attempt is the oldest in the RRset. */
static struct write_set_record **
oldest_attempts(struct write_set_rrset *set)
{
	struct write_set_record **oldest = &set->records;
	uint64_t oldest_ms = UINT64_MAX;

	for (struct write_set_record **at = &set->records; *at != NULL; at = &(*at)->next) {
		struct attempts_record attempts;
		if (attempts_decode(&attempts, (*at)->rdata) != OK)
			never("put_attempts has dropped the malformed counters");
		if (attempts.last_ms < oldest_ms) {
			oldest_ms = attempts.last_ms;
			oldest = at;
		}
	}
	return oldest;
}

/* Replace the OCN's counter at a number, and drop expired counters. A counter
 * of 0 is removed. */
static enum status
put_attempts(struct validation *validation, struct write_set_name *name,
    const struct attempts_record *record)
{
	uint8_t rdata[ATTEMPTS_RDATA_LEN];
	struct write_set *write_set = &validation->write_set;
	struct write_set_rrset *set = write_set_find(write_set, name, TYPE_ATTEMPTS_RECORD);

	for (struct write_set_record **at = set == NULL ? NULL : &set->records;
	    at != NULL && *at != NULL;) {
		struct attempts_record old;
		if (attempts_decode(&old, (*at)->rdata) != OK ||
		    strcmp(old.ocn, record->ocn) == 0 ||
		    attempts_is_old(&old, validation->env->now_ms))
			write_set_unlink(name, set, at);
		else
			at = &(*at)->next;
	}
	if (record->wrong == 0)
		return OK;
	set = write_set_find(write_set, name, TYPE_ATTEMPTS_RECORD);
	if (set != NULL && set->count >= RRSET_RECORDS_MAX)
		write_set_unlink(name, set, oldest_attempts(set));
	attempts_encode(rdata, record);
	return put(validation, name, TYPE_ATTEMPTS_RECORD, rdata, sizeof rdata);
}

static enum status
put_guesses(
    struct validation *validation, struct write_set_name *name, const struct guesses_record *record)
{
	uint8_t rdata[GUESSES_RDATA_LEN];

	write_set_clear(&validation->write_set, name);
	guesses_encode(rdata, record);
	return put(validation, name, TYPE_GUESSES_RECORD, rdata, sizeof rdata);
}

/* Commit the counters at a name even if the request is refused. */
static enum status
commit_counters(struct validation *validation, struct write_set_name *name)
{
	struct kept_attempts **at = &validation->kept_attempts;

	while (*at != NULL && owner_compare((*at)->attempts->owner, name->owner) < 0)
		at = &(*at)->next;
	if (*at == NULL || (*at)->attempts != name) {
		struct kept_attempts *new = arena_alloc(validation->arena, sizeof *new);
		new->attempts = name;
		new->next = *at;
		*at = new;
	}
	return write_set_encode(&(*at)->node, &validation->write_set, name);
}

/* --- backoff */

enum status
attempts_rule_refuse(struct validation *validation, const struct pin_result *result)
{
	return validation_refuse_name(validation, 0, ERROR_CODE_PIN_WRONG, result->number, "%s",
	    error_code_text(ERROR_CODE_PIN_WRONG));
}

static unsigned long long
seconds_until(const struct validation *validation, uint64_t until_ms)
{
	return (until_ms - validation->env->now_ms + 999) / 1000;
}

/* Refuse if the OCN is in backoff for its failed attempts across all
 * numbers. */
static enum status
check_ocn_backoff(struct validation *validation, const struct pin_result *result)
{
	const char *ocn = validation->request->actor.ocn;
	struct guesses_record record;
	struct write_set_name *name;
	struct blob records;

	enum status status = guesses_name(&name, validation);
	if (status == OK)
		status = records_now(&records, validation, name);
	if (status != OK)
		return status;
	guesses_find(&record, records, validation->env->now_ms);
	uint64_t until_ms = guesses_until_ms(&record, limit_of(validation));
	if (validation->env->now_ms >= until_ms)
		return OK;
	return validation_refuse_name(validation, 0, ERROR_CODE_PIN_LOCKED, result->number,
	    "%s gave %u wrong PINs today, at all numbers together; try again in %llu s, or port "
	    "with a code",
	    ocn, (unsigned)record.wrong, seconds_until(validation, until_ms));
}

enum status
attempts_rule_backoff(
    struct validation *validation, const struct pin_result *result, struct write_set_name *attempts)
{
	struct attempts_record record;
	struct blob records;

	enum status status = records_now(&records, validation, attempts);
	if (status != OK)
		return status;
	attempts_find(&record, records, validation->request->actor.ocn, validation->env->now_ms);
	uint64_t until_ms = attempts_until_ms(&record);
	bool must_wait = validation->env->now_ms < until_ms;
	/* For a port code, answer as if it were wrong. Reporting the backoff would reveal that the
	 * number has a code. */
	if (result->outcome == PIN_IS_CODE)
		return must_wait ? attempts_rule_refuse(validation, result) : OK;
	if (!must_wait)
		return check_ocn_backoff(validation, result);
	return validation_refuse_name(validation, 0, ERROR_CODE_PIN_LOCKED, result->number,
	    "%u wrong PINs; try again in %llu s", (unsigned)record.wrong,
	    seconds_until(validation, until_ms));
}

enum status
attempts_rule_was_in_backoff(bool *out, struct validation *validation, struct blob number)
{
	uint64_t now_ms = validation->env->now_ms;
	struct guesses_record guesses;
	struct attempts_record attempts;
	struct write_set_name *name;
	struct owner owner;

	*out = false;
	if (validation->request->actor.role != ROLE_CARRIER)
		return OK;
	attempts_owner(&owner, number);
	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	attempts_find(&attempts, name->before.rrsets, validation->request->actor.ocn, now_ms);
	*out = now_ms < attempts_until_ms(&attempts);
	if (*out)
		return OK;
	status = guesses_name(&name, validation);
	if (status != OK)
		return status;
	guesses_find(&guesses, name->before.rrsets, now_ms);
	*out = now_ms < guesses_until_ms(&guesses, limit_of(validation));
	return OK;
}

/* --- counting */

enum status
attempts_rule_right(struct validation *validation, struct write_set_name *attempts)
{
	struct attempts_record none = { .wrong = 0 };

	memcpy(none.ocn, validation->request->actor.ocn, sizeof none.ocn);
	return put_attempts(validation, attempts, &none);
}

/* Add a failed attempt to the OCN's counter at a name. */
static enum status
count_attempt(
    struct validation *validation, struct write_set_name *name, struct attempts_record *record)
{
	record->wrong += record->wrong < UINT32_MAX;
	record->last_ms = validation->env->now_ms;
	enum status status = put_attempts(validation, name, record);
	return status == OK ? commit_counters(validation, name) : status;
}

enum status
attempts_rule_shared(
    bool *is_barred, struct validation *validation, const struct pin_result *result)
{
	const uint64_t now_ms = validation->env->now_ms;
	struct attempts_record record;
	struct write_set_name *name;
	struct owner owner;
	struct blob records;

	*is_barred = false;
	if (result->outcome == PIN_IS_CODE || result->verifier == 0)
		return OK;
	shared_attempts_owner(&owner, result->verifier);
	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status == OK)
		status = records_now(&records, validation, name);
	if (status != OK)
		return status;
	attempts_find(&record, records, validation->request->actor.ocn, now_ms);
	*is_barred = now_ms < attempts_until_ms(&record);
	if (*is_barred)
		return OK;
	if (result->outcome == PIN_IS_RIGHT)
		return attempts_rule_right(validation, name);
	return count_attempt(validation, name, &record);
}

enum status
attempts_rule_forget(struct validation *validation, const struct write_set_name *pin)
{
	struct write_set_name *name;
	struct pin_record verifier;
	struct owner owner;

	if (pin_read(&verifier, pin->before.rrsets) != OK)
		return OK;
	shared_attempts_owner(&owner, pin_id(&verifier));
	enum status status = write_set_lookup(&name, &validation->write_set, owner_blob(&owner));
	if (status == OK && name != NULL)
		write_set_clear(&validation->write_set, name);
	return status;
}

/* Count a failed attempt against the OCN's allowance across all numbers. */
static enum status
count_guess(struct validation *validation)
{
	struct outcome *out = validation->out;
	struct guesses_record record;
	struct write_set_name *name;
	struct blob records;

	enum status status = guesses_name(&name, validation);
	if (status == OK)
		status = records_now(&records, validation, name);
	if (status != OK)
		return status;
	guesses_find(&record, records, validation->env->now_ms);
	record.wrong += record.wrong < UINT32_MAX;
	record.last_ms = validation->env->now_ms;
	if (guesses_should_report(&record, limit_of(validation)))
		out->guesses = record;
	status = put_guesses(validation, name, &record);
	return status == OK ? commit_counters(validation, name) : status;
}

enum status
attempts_rule_wrong(
    struct validation *validation, const struct pin_result *result, struct write_set_name *attempts)
{
	struct attempts_record record;
	struct blob records;

	enum status status = records_now(&records, validation, attempts);
	if (status != OK)
		return status;
	attempts_find(&record, records, validation->request->actor.ocn, validation->env->now_ms);
	status = count_attempt(validation, attempts, &record);
	if (status == OK && result->outcome != PIN_IS_CODE)
		status = count_guess(validation);
	if (status == OK && result->outcome != PIN_IS_CODE &&
	    (record.wrong == 1 || record.wrong >= ATTEMPTS_ALLOWANCE))
		status = events_wrong_pin(validation, result->number, record.wrong);
	return status == OK ? attempts_rule_refuse(validation, result) : status;
}

enum status
attempts_rule_unauthenticated(
    struct validation *validation, const struct pin_result *result, struct write_set_name *attempts)
{
	uint64_t now_ms = validation->env->now_ms;
	struct attempts_record record;
	struct blob records;

	enum status status = records_now(&records, validation, attempts);
	if (status != OK)
		return status;
	/* Clients without a key share one counter, under the OCN "anon". That cannot collide with a
	 * real OCN, which has no lowercase letters. */
	attempts_find(&record, records, "anon", now_ms);
	if (record.wrong > 0 && now_ms < record.last_ms + ATTEMPTS_REPORT_MS)
		return attempts_rule_refuse(validation, result);
	record.wrong = (uint32_t)validation->request->n_pin_results;
	record.last_ms = now_ms;
	status = put_attempts(validation, attempts, &record);
	if (status == OK)
		status = commit_counters(validation, attempts);
	if (status == OK)
		status = events_wrong_pin(validation, result->number, record.wrong);
	return status == OK ? attempts_rule_refuse(validation, result) : status;
}

enum status
attempts_rule_port(struct validation *validation, struct blob number)
{
	uint64_t now_ms = validation->env->now_ms;
	struct guesses_record guesses;
	struct attempts_record attempts;
	struct write_set_name *name;
	struct owner owner;
	struct blob records;

	attempts_owner(&owner, number);
	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	attempts_find(&attempts, name->before.rrsets, validation->request->actor.ocn, now_ms);
	status = guesses_name(&name, validation);
	if (status == OK)
		status = records_now(&records, validation, name);
	if (status != OK)
		return status;
	guesses_find(&guesses, records, now_ms);
	return guesses_refund(&guesses, &attempts) ? put_guesses(validation, name, &guesses) : OK;
}
