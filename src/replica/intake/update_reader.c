/*
 * Converts an UPDATE message to a request, extracts its PINs, and refuses what
 * the sender's role or the transport does not allow. Long messages are read on
 * a worker, short ones on the query thread.
 */
#include "replica/intake/update_reader.h"

#include "base/check.h"
#include "model/pin.h"
#include "rules/access/subscriber_rule.h"

#include <stddef.h>

enum { SUBSCRIBER_SECRETS_MAX = 3 }; /* the current PIN, a new PIN, and a port code */

/* Whether a request has only records that a subscriber may send. */
static bool
is_for_subscribers(const struct request *request, const struct update_pins *pins)
{
	struct blob number;

	if (request->n_pin_results != 1 || pins->n > SUBSCRIBER_SECRETS_MAX)
		return false;
	for (size_t i = 0; i < request->n_prereqs; i++) {
		const struct blob owner = request->prereqs[i].owner;
		const enum name_kind kind = name_classify(owner).kind;
		if (kind != NAME_DRY_RUN &&
		    (kind != NAME_HAS ||
			!blob_equal(owner_parent(owner), request->pin_results[0].number)))
			return false;
	}
	for (size_t i = 0; i < request->n_changes; i++) {
		if (!subscriber_rule_allows(&request->changes[i], &number) ||
		    !blob_equal(number, request->pin_results[0].number))
			return false;
	}
	return true;
}

/* Whether the subscriber sets a new PIN that is too short to sign in with. */
static bool
sets_short_pin(const struct update_pins *pins)
{
	for (size_t i = 1; i < pins->n; i++) {
		if (pins->pins[i].pin.len < PIN_SUBSCRIBER_MIN)
			return true;
	}
	return false;
}

/* Check the request of a subscriber's session. If it cannot succeed, refuse it before it costs a
 * PIN hash or an entry in the cluster's log. */
static enum status
check_subscriber(struct update_reading *reading)
{
	const struct request *request = &reading->pins.submission->request;
	const struct update_pins *pins = reading->pins.pins;
	struct update_refusal *refusal = &reading->refusal;
	const char *text = NULL;

	if (!is_for_subscribers(request, pins)) {
		refusal->error_code = ERROR_CODE_NOT_AUTHORIZED;
		text = SUBSCRIBER_RULE_TEXT;
	} else if (sets_short_pin(pins)) {
		refusal->error_code = ERROR_CODE_PIN_INVALID;
		text = "a subscriber's new PIN must have 10 characters or more";
	} else if (pins->pins[0].class.kind != NAME_PIN || pins->pins[0].pin.len == 0) {
		refusal->error_code = ERROR_CODE_PIN_WRONG;
	} else {
		return OK;
	}
	reason_set(
	    &refusal->reason, "%s", text != NULL ? text : error_code_text(refusal->error_code));
	return ERR_REFUSED;
}

enum status
update_reading_admit(struct update_reading *reading)
{
	struct arena *arena = &reading->pins.submission->arena;
	struct request *request = &reading->pins.submission->request;
	struct update_refusal *refusal = &reading->refusal;

	debug_check(request_check_invariants(request));
	bool is_subscriber = request->actor.role == ROLE_NONE;
	if (!is_subscriber && request->channel != CHANNEL_SIGN_OUT &&
	    request->actor.role != ROLE_CARRIER && request->actor.role != ROLE_AUTHORITY) {
		refusal->error_code = ERROR_CODE_NOT_AUTHORIZED;
		reason_set(&refusal->reason, "this key may not change anything");
		return ERR_REFUSED;
	}
	/* The PINs are taken out of the request here, so that only the PIN worker sees them. */
	enum status status = update_extract_pins(arena, request, &reading->pins.pins, refusal);
	if (status == OK && is_subscriber && request->channel != CHANNEL_LINK &&
	    request->channel != CHANNEL_SIGN_OUT)
		status = check_subscriber(reading);
	if (status != OK || reading->pins.pins == NULL)
		return status;
	bool is_protected = !reading->pins.pins->is_private || reading->is_private;
	if (is_protected && reading->can_check_pins)
		return OK;
	refusal->error_code = ERROR_CODE_PIN_UNPROTECTED;
	reason_set(&refusal->reason, "%s", error_code_text(refusal->error_code));
	return ERR_REFUSED;
}

void
update_reading_run(struct update_reading *reading)
{
	struct submission *submission = reading->pins.submission;

	reading->refusal = (struct update_refusal){ .error_code = ERROR_CODE_NONE };
	enum status status = update_read(&submission->arena, &submission->request,
	    &reading->message, reading->apex, &reading->refusal);
	if (status == OK)
		status = update_reading_admit(reading);
	ensure((status == OK) == (reading->refusal.error_code == ERROR_CODE_NONE));
}

static void
read_long(void *arg)
{
	struct update_reading *reading = arg;

	update_reading_run(reading);
	net_post(reading->ticket);
}

void
update_reader_submit(struct work_queue *queue, struct update_reading *reading, uint64_t account)
{
	struct pin_job *pins = &reading->pins;

	pins->queued = (struct work_item){ .run = read_long, .arg = reading, .account = account };
	work_queue_add(queue, &pins->queued);
}
