/*
 * Turns an HTTP call into a request to change the registry, and submits it to the engine, which
 * validates and replicates it. The request takes the same path as a DNS UPDATE with a valid
 * signature: update_reading_admit, the PIN worker and the engine. It has the same actor, and is
 * counted and logged in the same way.
 *
 * Bulk work waits out an outage, such as the election of a new leader, by submitting the same
 * request again. The leader's reply cache recognizes the request if an earlier attempt has taken
 * effect after all.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "http/warning.h"
#include "model/attribute.h"
#include "replica/intake/update_report.h"
#include "replica/service/service.h"

#include <stdlib.h>
#include <string.h>

/* The failures after which bulk work is retried, because they end by themselves or once an operator
 * has acted. Without a quorum, an attempt itself takes ENGINE_LEADERLESS_MS. Work that cannot tell
 * its client why it waits gives up after about a minute, before e164ctl would. */
static const struct retry {
	enum status status;
	unsigned pause_ms;
	unsigned n_silent; /* the most retries without http_change.on_outage */
	unsigned n_told;   /* the most retries with it */
} retries[] = {
	{ ERR_NO_QUORUM, 1000, 24, 60 },
	{ ERR_FULL, 1000, 60, 3600 },
	{ ERR_BUSY, 50, 600, 600 },
	{ OK, 0, 0, 0 },
};

/* --- building */

struct submission *
http_change_create(struct http_call *call, enum http_change_kind kind)
{
	idempotency_renew(call);
	http_change_destroy(call->change);
	call->change = xcalloc(1, sizeof *call->change);
	call->change->kind = kind;
	struct submission *submission = &call->change->submission;
	arena_init(&submission->arena);
	if (kind == CHANGE_INTERNAL) {
		require(call->actor.role == ROLE_AUTHORITY && !call->only_reads);
		sec_random(&submission->request.id, sizeof submission->request.id);
		return submission;
	}
	/* The rules identify a subscriber by a _pin prerequisite. The real PIN was checked at the
	 * sign-in, so add a placeholder here, which send_request later marks as correct. */
	if (call->caller == CALLER_SUBSCRIBER)
		http_change_add_txt(call, SECTION_PREREQ,
		    subject_owner((struct subject){ .tn = call->subscriber }, "_pin", ""), CLASS_IN,
		    0, "checked-at-sign-in");
	if (call->is_dry_run || kind == CHANGE_BARRIER)
		http_change_add_flag(call, "_dryrun");
	return submission;
}

void
http_change_add(struct http_call *call, enum request_section section, struct request_rr rr)
{
	struct http_records *records = &call->change->sections[section];
	struct request *request = &call->change->submission.request;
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
	*(section == SECTION_PREREQ ? &request->prereqs : &request->changes) = records->rrs;
	*(section == SECTION_PREREQ ? &request->n_prereqs : &request->n_changes) = records->n;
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
http_change_delete(struct http_call *call, struct blob owner, uint16_t type)
{
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ .owner = owner, .type = type, .rclass = CLASS_ANY });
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

/*
 * Set change->answer, and count the request in the metrics, unless it is the operator's or an
 * internal one.
 * @param refusal why the HTTP server has refused the request, or NULL to count the engine's result.
 * @return the text of a refusal that should be logged, or NULL.
 */
static const char *
count_request(
    struct http_call *call, struct http_change *change, const struct update_refusal *refusal)
{
	struct http_server *server = call->exchange->server;
	struct update_counters unused = { 0 };
	struct update_counters *counters = &call->service->http_changes;
	const char *logged = refusal != NULL ? refusal->reason.text : NULL;

	if (call->caller == CALLER_OPERATOR || change->kind == CHANGE_INTERNAL)
		counters = &unused;
	else
		call->exchange->is_counted = true;
	pthread_mutex_lock(&server->mutex);
	counter_add(&counters->received, 1);
	if (refusal != NULL)
		change->answer = update_count_refusal(counters, refusal);
	else
		change->answer = update_count_result(counters, &change->submission, &logged);
	pthread_mutex_unlock(&server->mutex);
	return logged;
}

/* Set change->answer, and count and log the result.
 * @param refusal why the request was refused before it reached the engine, or NULL if the engine
 * has returned it. */
static void
note_result(
    struct http_call *call, struct http_change *change, const struct update_refusal *refusal)
{
	static const struct update_refusal reused = { .error_code = ERROR_CODE_IDEMPOTENCY_KEY,
		.reason = { "this Idempotency-Key was used for another request: use a new one" } };
	struct submission *submission = &change->submission;
	struct outcome *outcome = &submission->outcome;
	char client[NET_ADDRESS_TEXT] = "the control socket";

	if (submission->status == OK && submission->slot > call->slot)
		call->slot = submission->slot;
	if (refusal == NULL && change->kind == CHANGE_BARRIER && submission->status == OK &&
	    outcome->rcode == RCODE_NOERROR)
		return;
	if (refusal == NULL && change->kind != CHANGE_INTERNAL &&
	    !idempotency_adopt(call, submission))
		refusal = &reused;
	if (outcome->error_code == ERROR_CODE_LENGTH && !outcome->subject.is_block &&
	    change->kind == CHANGE_ORDINARY)
		spelling_note_default_length(
		    &outcome->reason, outcome->subject.tn, &call->dial_plan);
	const char *logged = count_request(call, change, refusal);
	/* If the engine could not decide the request, its reason may name a file on this machine,
	 * so only the operator gets to see it. */
	if (logged != NULL && call->caller == CALLER_OPERATOR && submission->status != OK)
		change->answer.text = logged;
	if (logged != NULL && change->kind != CHANGE_IMPORT && change->kind != CHANGE_INTERNAL)
		http_log_refusal(call, change->answer.error_code, logged);
	if (refusal != NULL || !update_is_audited(submission))
		return;
	if (call->caller != CALLER_OPERATOR)
		net_address_format(client, sizeof client, &call->client);
	update_log_accepted(submission, client);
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

bool
http_change_refuse(struct http_call *call)
{
	const struct update_answer *answer = &call->change->answer;
	const struct outcome *outcome = &call->change->submission.outcome;
	const enum status why = call->change->submission.status;
	const bool is_internal = call->change->kind == CHANGE_INTERNAL;
	/* Do not report a full disk, or a zone that has outgrown its memory, as the lack of a
	 * quorum. */
	const bool is_full = why == ERR_FULL || why == ERR_NO_SPACE;

	if (is_internal && why != OK)
		return http_fail(call, why, &outcome->reason);
	json_t *problem =
	    json_pack("{so}", "detail", http_string(answer->text, strlen(answer->text)));
	if (!is_internal)
		json_object_set_new(problem, "number", http_subject(outcome->subject));
	return http_refuse_with(call, http_status_of(answer->error_code),
	    is_full ? ERROR_CODE_FAILED : answer->error_code,
	    http_advise(problem, is_internal ? ADVICE_NONE : answer->advice));
}

void
http_change_reply(struct http_call *call, unsigned status, json_t *result)
{
	const struct outcome *outcome = &call->change->submission.outcome;

	if (call->change->answer.rcode != RCODE_NOERROR) {
		json_decref(result);
		http_change_refuse(call);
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

/* Say in the request who sends it, and give it the id by which the leader recognizes a repeat. */
static void
identify(struct http_call *call, struct http_change *change)
{
	struct request *request = &change->submission.request;

	if (change->kind == CHANGE_INTERNAL) {
		request->channel = CHANNEL_CONTROL;
		request->actor = call->actor;
	} else {
		http_request_init(call, request);
	}
	if (change->kind == CHANGE_BY_LINK) {
		request->channel = CHANNEL_LINK;
		request->actor = (struct actor){ .role = ROLE_NONE };
	}
	if (change->kind == CHANGE_SIGN_OUT)
		request->channel = CHANNEL_SIGN_OUT;
	/* Neither a barrier nor a sign-out uses the Idempotency-Key. Otherwise a repeated call
	 * would find the cached result of its barrier instead of its change, and a sign-out could
	 * find the result of another session's sign-out. */
	if (change->kind == CHANGE_ORDINARY || change->kind == CHANGE_BY_LINK)
		idempotency_identify(call, request);
	/* The result of a request on this channel is cached only if the request asks for it. */
	if (change->is_bulk && request->channel == CHANNEL_CONTROL && !request->is_idempotent) {
		request->is_idempotent = true;
		request->time_signed_s = idempotency_time(call);
		request->fudge_s = FUDGE_MAX_S;
	}
}

/* Complete the request, check it as a DNS UPDATE is checked, and extract its PINs.
 * @return why the request is refused, or NULL. */
static const struct update_refusal *
admit(struct http_call *call, struct http_change *change)
{
	static const struct update_refusal too_large = { .error_code = ERROR_CODE_TOO_LARGE,
		.reason = {
		    "too many values for one change: name fewer numbers or fewer values" } };

	change->call = call;
	identify(call, change);
	change->reading = (struct update_reading){
		.pins = { .submission = &change->submission, .since_ms = clock_mono_ms() },
		.is_private = call->is_private,
		.can_check_pins = true,
	};
	if (change->is_too_large || request_len(&change->submission.request) > REQUEST_BYTES_MAX)
		return &too_large;
	if (change->kind == CHANGE_INTERNAL || change->kind == CHANGE_IMPORT)
		return NULL;
	return update_reading_admit(&change->reading) == OK ? NULL : &change->reading.refusal;
}

/* Called on the thread that decided the request. */
static void
on_decided(struct submission *submission)
{
	struct http_change *change = submission->arg;
	struct pin_job *pins = &change->reading.pins;

	if (submission->status == ERR_STALE && pins->pins != NULL &&
	    change->call->caller != CALLER_SUBSCRIBER &&
	    pin_worker_again(change->call->exchange->server->env.pins, pins))
		return;
	change->decided_ms = clock_mono_ms();
	if (change->then != NULL)
		http_requeue(change->call->exchange);
	else
		sem_post(&change->decided);
}

static bool
is_abandoned(struct submission *submission)
{
	const struct http_change *change = submission->arg;

	return http_client_has_left(change->call->exchange);
}

/* Pass the request to the engine, by way of the PIN worker if it has unchecked PINs. */
static void
send_request(struct http_change *change)
{
	struct http_call *call = change->call;
	struct submission *submission = &change->submission;
	struct pin_job *pins = &change->reading.pins;

	*submission = (struct submission){ .arena = submission->arena,
		.request = submission->request,
		.done = on_decided,
		.arg = change };
	pins->account = call->account;
	pins->is_abandoned = is_abandoned;
	/* Mark a subscriber's placeholder PIN as correct. The token identifies the stored hash
	 * against which the real PIN was checked at the sign-in. The rules refuse the request if
	 * the number has another hash by now. */
	if (call->caller == CALLER_SUBSCRIBER) {
		pins->pins->pins[0].result->outcome = PIN_IS_RIGHT;
		pins->pins->pins[0].result->verifier = call->exchange->token.version;
		pins->n_done = 1;
	}
	if (pins->pins == NULL || pins->n_done == pins->pins->n)
		engine_thread_submit(call->service->engine_thread, submission);
	else
		pin_worker_submit(call->exchange->server->env.pins, pins);
}

/* If the request is bulk work and has met an outage, pause, and prepare it for another attempt.
 * @param n_failed how many attempts have failed before this one.
 * @return whether to submit it again. */
static bool
outlast_outage(struct http_call *call, struct http_change *change, unsigned n_failed)
{
	struct request *request = &change->submission.request;
	const struct retry *retry = retries;

	while (retry->status != OK && retry->status != change->submission.status)
		retry++;
	if (!change->is_bulk ||
	    n_failed >= (change->on_outage != NULL ? retry->n_told : retry->n_silent))
		return false;
	if ((change->on_outage != NULL && !change->on_outage(change, n_failed)) ||
	    http_is_canceled(call))
		return false;
	/* Repeat at once after the first failure. If several requests are in flight, it may date
	 * from an outage that is already over. */
	if (n_failed > 0)
		duration_sleep(retry->pause_ms);
	/* Renew the request's time before the leader would refuse it as too old. The leader then
	 * takes the request for a new one, which is harmless for bulk work. */
	const uint64_t now_s = clock_wall_ms() / 1000;
	if (request->channel != CHANNEL_CONTROL && now_s > request->time_signed_s + FUDGE_MAX_S / 2)
		request->time_signed_s = now_s;
	return true;
}

void
http_submit_begin(struct http_call *call, struct http_change *change)
{
	require(call->exchange->mode == HTTP_LONG ||
	    (call->exchange->mode == HTTP_SETTING && !change->is_bulk));
	change->refusal = admit(call, change);
	if (change->refusal != NULL)
		return;
	sem_init(&change->decided, 0, 0);
	send_request(change);
}

bool
http_submit_end(struct http_call *call, struct http_change *change)
{
	if (change->refusal != NULL) {
		note_result(call, change, change->refusal);
		return false;
	}
	for (unsigned n_failed = 0;; n_failed++) {
		while (sem_wait(&change->decided) != 0)
			continue; /* interrupted */
		note_result(call, change, NULL);
		if (!outlast_outage(call, change, n_failed))
			break;
		send_request(change);
	}
	sem_destroy(&change->decided);
	return change->answer.rcode == RCODE_NOERROR;
}

bool
http_submit(struct http_call *call)
{
	http_submit_begin(call, call->change);
	return http_submit_end(call, call->change);
}

static void
send_own_request(struct http_exchange *exchange)
{
	send_request(exchange->call.change);
}

static void
continue_route(struct http_call *call)
{
	note_result(call, call->change, call->change->refusal);
	call->change->then(call);
}

void
http_submit_then(struct http_call *call, http_route_fn *then)
{
	require(call->exchange->mode == HTTP_CHANGE);
	call->change->then = then;
	call->change->refusal = admit(call, call->change);
	http_continue(call, HTTP_CHANGE, continue_route);
	if (call->change->refusal == NULL)
		call->exchange->hand_over = send_own_request;
}

bool
http_barrier(struct http_call *call)
{
	const struct submission *submission = http_change_create(call, CHANGE_BARRIER);

	if (http_submit(call))
		return true;
	if (submission->status != ERR_NO_QUORUM)
		return http_change_refuse(call);
	json_t *problem = http_problem(NULL,
	    "the cluster has no quorum or is too slow, so this registrar's data may be out of "
	    "date, and this call has done nothing: try again, or ask another registrar");
	/* The code's own title says that the result is unknown. */
	json_object_update_new(problem,
	    json_pack("{ss,sb}", "title", "nothing was done; try again", "unchanged", true));
	return http_refuse_with(call, 503, ERROR_CODE_NOT_DECIDED, problem);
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
	http_change_create(call, CHANGE_ORDINARY);
	return http_submit(call) || http_change_refuse(call);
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
