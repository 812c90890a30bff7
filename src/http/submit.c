/*
 * Turns an HTTP call into a request to change the registry, and submits it to the engine, which
 * validates and replicates it. The request takes the same path as a DNS UPDATE with a valid
 * signature: update_reading_admit, the PIN worker and the engine. It has the same actor, and is
 * counted and logged in the same way.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "http/warning.h"
#include "model/attribute.h"
#include "replica/intake/update_report.h"
#include "replica/service/service.h"

#include <stdlib.h>
#include <string.h>

/* --- building */

void
http_change_create(struct http_call *call)
{
	idempotency_renew(call);
	http_change_destroy(call->change);
	call->change = xcalloc(1, sizeof *call->change);
	arena_init(&call->change->submission.arena);
	/* The rules identify a subscriber by a _pin prerequisite. The real PIN was checked at the
	 * sign-in, so add a placeholder here, which vouch_for_pin later marks as correct. */
	if (call->caller == CALLER_SUBSCRIBER)
		http_change_add_txt(call, SECTION_PREREQ,
		    subject_owner((struct subject){ .tn = call->subscriber }, "_pin", ""), CLASS_IN,
		    0, "checked-at-sign-in");
	if (call->is_dry_run)
		http_change_add_flag(call, "_dryrun");
}

void
http_change_add(struct http_call *call, enum request_section section, struct request_rr rr)
{
	struct http_records *records = &call->change->sections[section];
	struct arena *arena = &call->change->submission.arena;

	if (records->n == REQUEST_RRS_MAX || call->change->len > REQUEST_BYTES_MAX) {
		call->change->is_too_large = true;
		return;
	}
	records->rrs = xgrow(records->rrs, &records->cap, records->n + 1, sizeof *records->rrs);
	call->change->len += rr.owner.len + rr.rdata.len;
	rr.owner = arena_copy_blob(arena, rr.owner);
	if (rr.rdata.len > 0)
		rr.rdata = arena_copy_blob(arena, rr.rdata);
	records->rrs[records->n++] = rr;
}

void
http_change_add_txt(struct http_call *call, enum request_section section, struct owner owner,
    uint16_t rclass, uint32_t ttl, const char *text)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	const size_t len = strlen(text);

	require(len < sizeof rdata);
	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	http_change_add(call, section,
	    (struct request_rr){ owner_blob(&owner), TYPE_TXT, rclass, ttl, { rdata, len + 1 } });
	sec_wipe(rdata, sizeof rdata);
}

void
http_change_add_flag(struct http_call *call, const char *label)
{
	struct owner owner = { .len = 0 };

	enum status status = owner_push(&owner, label, strlen(label));
	ensure(status == OK);
	http_change_add_txt(call, SECTION_PREREQ, owner, CLASS_IN, 0, "1");
}

void
http_request_init(struct http_call *call, struct request *request)
{
	const struct action action = http_action(call);

	request->actor = call->actor;
	sec_random(&request->id, sizeof request->id);
	action_assign(&request->id, &action);
	if (call->caller == CALLER_OPERATOR) {
		request->channel = CHANNEL_CONTROL;
		return;
	}
	/* Give the request a time, as a TSIG signature would, so that its result is cached. The
	 * request is then carried out only once, even if it is forwarded again to a new leader. */
	request->channel = CHANNEL_UPDATE;
	request->time_signed_s = clock_wall_ms() / 1000;
	request->fudge_s = FUDGE_MAX_S;
}

/* --- the result */

static void
audit(const struct http_call *call, const struct submission *submission)
{
	char client[NET_ADDRESS_TEXT] = "the control socket";

	if (!update_is_audited(submission))
		return;
	if (call->caller != CALLER_OPERATOR)
		net_address_format(client, sizeof client, &call->client);
	update_log_accepted(submission, client);
}

/*
 * Count a request in the metrics, unless it is the operator's, and log its sender if
 * update_is_audited says so.
 * @param refusal why the HTTP server has refused the request, or NULL to count the engine's result.
 * @param logged out: the text of a refusal that the caller must log, or NULL.
 */
static struct update_answer
count_request(struct http_call *call, const struct submission *submission,
    const struct update_refusal *refusal, const char **logged)
{
	struct http_server *server = call->exchange->server;
	struct update_counters unused = { 0 };
	struct update_counters *counters =
	    call->caller == CALLER_OPERATOR ? &unused : &call->service->http_changes;

	*logged = refusal != NULL ? refusal->reason.text : NULL;
	pthread_mutex_lock(&server->mutex);
	counter_add(&counters->received, 1);
	struct update_answer answer;
	if (refusal != NULL)
		answer = update_count_refusal(counters, refusal);
	else
		answer = update_count_result(counters, submission, logged);
	pthread_mutex_unlock(&server->mutex);
	if (refusal == NULL)
		audit(call, submission);
	call->exchange->is_counted = true;
	return answer;
}

void
http_count_result(struct http_call *call, const struct submission *submission)
{
	const char *logged;

	(void)count_request(call, submission, NULL, &logged);
}

/* Set change->answer, and count and log the result.
 * @param refusal why the request was refused before it reached the engine, or NULL if the engine
 * has returned it. */
static void
note_result(struct http_call *call, const struct update_refusal *refusal)
{
	static const struct update_refusal reused = { .error_code = ERROR_CODE_IDEMPOTENCY_KEY,
		.reason = { "this Idempotency-Key was used for another request: use a new one" } };
	struct http_change *change = call->change;
	const char *logged;

	/* A barrier is the empty request with which http_barrier brings this registrar up to date.
	 * If it has succeeded, do not count it as a change. */
	if (refusal == NULL && change->is_barrier && change->submission.status == OK &&
	    change->submission.outcome.rcode == RCODE_NOERROR) {
		call->slot = change->submission.slot;
		return;
	}
	if (refusal == NULL && !idempotency_adopt(call, &change->submission))
		refusal = &reused;
	struct outcome *outcome = &change->submission.outcome;
	if (refusal == NULL && outcome->error_code == ERROR_CODE_LENGTH &&
	    !outcome->subject.is_block)
		spelling_note_default_length(
		    &outcome->reason, outcome->subject.tn, &call->dial_plan);
	change->answer = count_request(call, &change->submission, refusal, &logged);
	/* If the engine could not decide the request, its reason may name a file on this machine,
	 * so only the operator gets to see it. */
	if (logged != NULL && call->caller == CALLER_OPERATOR && change->submission.status != OK)
		change->answer.text = logged;
	if (logged != NULL)
		http_log_refusal(call, change->answer.error_code, logged);
	if (change->submission.status == OK && change->submission.slot > call->slot)
		call->slot = change->submission.slot;
}

static void
add_own_warnings(json_t *warnings, json_t *own)
{
	for (size_t k = 0; k < json_array_size(own); k++) {
		const json_t *code = json_object_get(json_array_get(own, k), "code");
		for (size_t i = json_array_size(warnings); i-- > 0;) {
			if (json_equal(code, json_object_get(json_array_get(warnings, i), "code")))
				json_array_remove(warnings, i);
		}
	}
	json_array_extend(warnings, own);
}

void
http_change_reply(struct http_call *call, unsigned status, json_t *result)
{
	const struct update_answer *answer = &call->change->answer;
	const struct outcome *outcome = &call->change->submission.outcome;

	if (answer->rcode != RCODE_NOERROR) {
		const enum status why = call->change->submission.status;
		/* Do not report a full disk, or a zone that has outgrown its memory, as the lack of
		 * a quorum. */
		const bool is_full = why == ERR_FULL || why == ERR_NO_SPACE;
		json_t *problem =
		    json_pack("{so,so*}", "detail", http_string(answer->text, strlen(answer->text)),
			"number", http_subject(outcome->subject));
		json_decref(result);
		http_refuse_with(call, http_status_of(answer->error_code),
		    is_full ? ERROR_CODE_FAILED : answer->error_code,
		    http_advise(problem, answer->advice));
		return;
	}
	json_t *warnings = http_warnings(outcome);
	if (outcome->validated != VALIDATED_REPEAT)
		add_own_warnings(warnings, call->warnings);
	if (result != NULL && json_array_size(warnings) > 0)
		json_object_set(result, "warnings", warnings);
	json_decref(warnings);
	http_reply(call, status, result);
}

void
http_warn(struct http_call *call, const struct warning *warning)
{
	if (call->warnings == NULL)
		call->warnings = json_array();
	json_array_append_new(call->warnings, http_warning(warning));
}

/* --- submitting */

/* Fill in the request, and extract its PINs.
 * @return false if the request is refused. change->answer is then set. */
static bool
admit(struct http_call *call)
{
	static const struct update_refusal too_large = { .error_code = ERROR_CODE_TOO_LARGE,
		.reason = {
		    "too many values for one change: name fewer numbers or fewer values" } };
	struct http_change *change = call->change;
	struct request *request = &change->submission.request;

	request->prereqs = change->sections[SECTION_PREREQ].rrs;
	request->n_prereqs = change->sections[SECTION_PREREQ].n;
	request->changes = change->sections[SECTION_UPDATE].rrs;
	request->n_changes = change->sections[SECTION_UPDATE].n;
	http_request_init(call, request);
	if (change->is_by_link) {
		request->channel = CHANNEL_LINK;
		request->actor = (struct actor){ .role = ROLE_NONE };
	}
	/* Neither a barrier (http_barrier) nor a sign-out uses the Idempotency-Key. Otherwise a
	 * repeated call would find the cached result of its barrier instead of its change, and a
	 * sign-out could find the result of another session's sign-out. */
	if (change->is_sign_out)
		request->channel = CHANNEL_SIGN_OUT;
	else if (!change->is_barrier)
		idempotency_identify(call, request);
	change->reading = (struct update_reading){
		.pins = { .submission = &change->submission, .since_ms = clock_mono_ms() },
		.is_private = call->is_private,
		.can_check_pins = true,
	};
	if (change->is_too_large || request_len(request) > REQUEST_BYTES_MAX)
		note_result(call, &too_large);
	else if (update_reading_admit(&change->reading) != OK)
		note_result(call, &change->reading.refusal);
	else
		return true;
	return false;
}

static void
wake(struct submission *submission)
{
	struct http_exchange *exchange = submission->arg;

	pthread_mutex_lock(&exchange->mutex);
	exchange->is_decided = true;
	pthread_cond_broadcast(&exchange->changed);
	pthread_mutex_unlock(&exchange->mutex);
}

static void
await(struct http_exchange *exchange)
{
	require(exchange->mode == HTTP_LONG);
	pthread_mutex_lock(&exchange->mutex);
	while (!exchange->is_decided)
		pthread_cond_wait(&exchange->changed, &exchange->mutex);
	exchange->is_decided = false;
	pthread_mutex_unlock(&exchange->mutex);
}

/* Called on the thread that decided the request. */
static void
on_decided(struct submission *submission)
{
	struct http_exchange *exchange = submission->arg;
	struct http_change *change = exchange->call.change;
	struct pin_job *pins = &change->reading.pins;

	if (submission->status == ERR_STALE && pins->pins != NULL &&
	    exchange->call.caller != CALLER_SUBSCRIBER &&
	    pin_worker_again(exchange->server->env.pins, pins))
		return;
	if (change->then == NULL) {
		wake(submission);
		return;
	}
	change->is_submitted = true;
	http_resume(exchange);
}

/* Mark the placeholder PIN of a subscriber's request as correct, because the real PIN was checked
 * at the sign-in. `verifier` identifies the stored hash against which it was checked. The rules
 * refuse the request if the number has another hash by now. */
static void
vouch_for_pin(struct pin_job *pins, uint64_t verifier)
{
	pins->pins->pins[0].result->outcome = PIN_IS_RIGHT;
	pins->pins->pins[0].result->verifier = verifier;
	pins->n_done = 1;
}

static bool
is_abandoned(struct submission *submission)
{
	return http_client_has_left(submission->arg);
}

static void
submit(struct http_exchange *exchange)
{
	struct http_change *change = exchange->call.change;
	struct pin_job *pins = &change->reading.pins;

	change->submission.done = on_decided;
	change->submission.arg = exchange;
	pins->account = exchange->call.account;
	pins->is_abandoned = is_abandoned;
	if (exchange->call.caller == CALLER_SUBSCRIBER)
		vouch_for_pin(pins, exchange->token.version);
	if (pins->pins == NULL || pins->n_done == pins->pins->n)
		engine_thread_submit(exchange->call.service->engine_thread, &change->submission);
	else
		pin_worker_submit(exchange->server->env.pins, pins);
}

void
http_change_collect(struct http_call *call)
{
	if (call->change == NULL || !call->change->is_submitted)
		return;
	call->change->is_submitted = false;
	note_result(call, NULL);
}

void
http_change_submit_then(struct http_call *call, http_route_fn *then)
{
	call->change->then = then;
	call->exchange->next = then;
	if (admit(call))
		call->exchange->hand_over = submit;
}

static void
reply_with_result(struct http_call *call)
{
	http_change_reply(call, 200, json_incref(call->change->result));
}

void
http_change_submit(struct http_call *call, json_t *result)
{
	call->change->result = result;
	call->exchange->mode = HTTP_CHANGE;
	http_change_submit_then(call, reply_with_result);
}

bool
http_change_decide(struct http_call *call)
{
	if (!admit(call))
		return false;
	submit(call->exchange);
	await(call->exchange);
	note_result(call, NULL);
	return call->change->answer.rcode == RCODE_NOERROR;
}

static void
end_barrier(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;

	if (call->change->submission.status == ERR_NO_QUORUM) {
		http_refuse(call, 503, ERROR_CODE_NOT_DECIDED, NULL,
		    "the cluster has no quorum or is too slow, so this registrar's data may be out "
		    "of date, and this call has done nothing: try again, or ask another registrar");
	} else if (call->change->answer.rcode != RCODE_NOERROR) {
		http_change_reply(call, 0, NULL);
	} else {
		http_change_create(call);
		http_continue(call, route->mode, route->run);
	}
}

void
http_barrier(struct http_call *call)
{
	require(call->exchange->route->copy == HTTP_CURRENT);
	http_change_create(call);
	call->change->is_barrier = true;
	if (!call->is_dry_run)
		http_change_add_flag(call, "_dryrun");
	http_change_submit_then(call, end_barrier);
}

bool
http_action_begin(struct http_call *call)
{
	if (!call->exchange->idempotency.has_key)
		return true;
	if (call->upload != NULL)
		idempotency_add_upload(call);
	/* Submit an empty request. It puts the Idempotency-Key into the reply cache, or finds it
	 * there if this call is a repeat. */
	http_change_create(call);
	if (http_change_decide(call))
		return true;
	http_change_reply(call, 0, NULL);
	return false;
}

bool
http_await(struct http_call *call, struct submission *submission)
{
	require(call->actor.role == ROLE_AUTHORITY && !call->only_reads);
	submission->request.channel = CHANNEL_CONTROL;
	submission->request.actor = call->actor;
	submission->done = wake;
	submission->arg = call->exchange;
	engine_thread_submit(call->service->engine_thread, submission);
	await(call->exchange);
	audit(call, submission);
	if (submission->status == OK && submission->slot > call->slot)
		call->slot = submission->slot;
	return submission->status == OK && submission->outcome.rcode == RCODE_NOERROR;
}

bool
http_decide(struct http_call *call, struct submission *submission)
{
	const struct outcome *outcome = &submission->outcome;

	if (http_await(call, submission))
		return true;
	if (submission->status != OK)
		return http_fail(call, submission->status, &outcome->reason);
	return http_refuse(call, http_status_of(outcome->error_code), outcome->error_code, NULL,
	    "%s",
	    outcome->reason.text[0] != '\0' ? outcome->reason.text :
					      error_code_text(outcome->error_code));
}

void
http_count_refusal(struct http_exchange *exchange)
{
	struct update_counters *counters = &exchange->call.service->http_changes;

	pthread_mutex_lock(&exchange->server->mutex);
	counter_add(&counters->received, 1);
	if (exchange->status == 401)
		counter_add(&counters->unverified, 1);
	else if (exchange->status == 429 || exchange->status == 503)
		counter_add(&counters->undecided, 1);
	else
		counter_add(&counters->malformed, 1);
	pthread_mutex_unlock(&exchange->server->mutex);
}
