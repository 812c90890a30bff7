/*
 * Builds and submits the request of a call. It takes the path of a DNS UPDATE
 * with a valid signature: the same actor, update_reading_admit, the PIN worker
 * and the engine, and the same counters and log.
 */
#include "e164d/http_internal.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "e164d/update_report.h"
#include "model/attribute.h"

#include <stdlib.h>
#include <string.h>

void
http_change_create(struct http_call *call)
{
	call->change = xcalloc(1, sizeof *call->change);
	arena_init(&call->change->submission.arena);
	if (call->is_dry_run)
		http_change_add_flag(call, "_dryrun");
}

void
http_change_destroy(struct http_change *change)
{
	if (change == NULL)
		return;
	/* leave no PIN in the records, which are our own copies */
	for (size_t s = SECTION_PREREQ; s <= SECTION_UPDATE; s++) {
		for (size_t i = 0; i < change->sections[s].n; i++) {
			const struct blob rdata =
			    change->sections[s].rrs[i].rdata;
			if (rdata.len > 0)
				sec_wipe((void *)(uintptr_t)rdata.data,
				    rdata.len);
		}
	}
	arena_fini(&change->submission.arena);
	json_decref(change->result);
	free(change);
}

void
http_change_add(struct http_call *call, enum request_section section,
    struct request_rr rr)
{
	struct http_records *records = &call->change->sections[section];
	struct arena *arena = &call->change->submission.arena;

	if (records->n == HTTP_RECORDS_MAX) {
		call->change->is_too_large = true;
		return;
	}
	rr.owner = arena_copy_blob(arena, rr.owner);
	if (rr.rdata.len > 0)
		rr.rdata = arena_copy_blob(arena, rr.rdata);
	records->rrs[records->n++] = rr;
}

void
http_change_add_txt(struct http_call *call, enum request_section section,
    struct owner owner, uint16_t rclass, uint32_t ttl, const char *text)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	const size_t len = strlen(text);

	require(len < sizeof rdata);
	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	http_change_add(call, section,
	    (struct request_rr){ owner_blob(&owner), TYPE_TXT, rclass, ttl,
		{ rdata, len + 1 } });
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

/* --- the result */

static unsigned
status_of(enum error_code error_code)
{
	switch (error_code) {
	case ERROR_CODE_FORMAT:
		return 400;
	case ERROR_CODE_NOT_AUTHORISED:
	case ERROR_CODE_NOT_HOLDER:
	case ERROR_CODE_FOREIGN_OCN:
	case ERROR_CODE_PIN_WRONG:
	case ERROR_CODE_BAD_SIGNATURE:
		return 403;
	case ERROR_CODE_TOO_LARGE:
		return 413;
	case ERROR_CODE_NOT_A_NUMBER:
	case ERROR_CODE_INVALID_VALUE:
	case ERROR_CODE_UNKNOWN_ATTRIBUTE:
	case ERROR_CODE_PIN_INVALID:
	case ERROR_CODE_LENGTH:
	case ERROR_CODE_UNKNOWN_OCN:
		return 422;
	case ERROR_CODE_PIN_LOCKED:
		return 429;
	case ERROR_CODE_NOT_DECIDED:
	case ERROR_CODE_BAD_TIME: /* by this registrar's clock */
		return 503;
	default:
		return 409;
	}
}

/* Answer with a refusal that has been counted.
 * @param logged the text for the log; NULL: do not log it. */
static void
refuse(struct http_call *call, struct update_answer answer, const char *logged)
{
	if (logged != NULL)
		http_log_refusal(call, answer.error_code, logged);
	http_refuse(call, status_of(answer.error_code), answer.error_code, NULL,
	    "%s", answer.text);
}

void
http_change_finish(struct http_call *call)
{
	struct http_change *change = call->change;
	const char *logged;

	call->is_submitted = false;
	const struct update_answer answer =
	    update_count_result(&call->server->service->http_changes,
		&change->submission, &logged);
	if (change->submission.status == OK &&
	    change->submission.slot > call->slot)
		call->slot = change->submission.slot;
	if (answer.rcode != RCODE_NOERROR) {
		refuse(call, answer, logged);
		return;
	}
	if (change->result != NULL && answer.text[0] != '\0')
		json_object_set_new(change->result, "warnings",
		    json_pack("[s]", answer.text));
	http_reply(call, change->status, json_incref(change->result));
}

/* Called on the thread that decided the request. */
static void
on_decided(struct submission *submission)
{
	struct http_call *call = submission->arg;
	struct http_server *server = call->server;
	struct pin_job *pins = &call->change->reading.pins;

	if (submission->status == ERR_STALE && pins->pins != NULL &&
	    pin_worker_again(server->pins, pins))
		return;
	MHD_resume_connection(call->mhd); /* the call may be gone after this */
	server->n_suspended--;
}

/* --- submitting */

/* Fill in the request, and extract its PINs. @return NULL, or the refusal. */
static const struct update_refusal *
admit(struct http_call *call)
{
	static const struct update_refusal too_large = {
		.error_code = ERROR_CODE_TOO_LARGE,
		.reason = { "too many values: set them in several calls" }
	};
	struct http_change *change = call->change;
	struct request *request = &change->submission.request;

	if (change->is_too_large)
		return &too_large;
	/* With a time, the result is cached. So the request is done only once,
	 * even if it is forwarded again to a new leader. */
	*request = (struct request){
		.channel = CHANNEL_UPDATE,
		.actor = call->actor,
		.time_signed_s = clock_wall_ms() / 1000,
		.fudge_s = FUDGE_MAX_S,
		.prereqs = change->sections[SECTION_PREREQ].rrs,
		.n_prereqs = change->sections[SECTION_PREREQ].n,
		.changes = change->sections[SECTION_UPDATE].rrs,
		.n_changes = change->sections[SECTION_UPDATE].n,
	};
	sec_random(&request->id, sizeof request->id);
	change->reading = (struct update_reading){
		.pins = { .submission = &change->submission,
		    .since_ms = clock_mono_ms() },
		.is_private = true, /* listen.http is on loopback */
		.can_check_pins = true,
	};
	return update_reading_admit(&change->reading) == OK ?
	    NULL :
	    &change->reading.refusal;
}

void
http_change_submit(struct http_call *call, unsigned status, json_t *result)
{
	static const struct update_refusal stopping = {
		.error_code = ERROR_CODE_NOT_DECIDED,
		.reason = { "this registrar is stopping: ask another" }
	};
	struct http_server *server = call->server;
	struct http_change *change = call->change;

	call->is_counted = true; /* below, or in http_change_finish */
	change->status = status;
	change->result = result;
	/* Count first: http_server_stop does the two in the opposite order. */
	server->n_suspended++;
	const struct update_refusal *refusal = server->is_stopping ?
	    &stopping :
	    admit(call);
	if (refusal != NULL) {
		server->n_suspended--;
		refuse(call,
		    update_count_refusal(&server->service->http_changes,
			refusal),
		    refusal->reason.text);
		return;
	}
	change->submission.done = on_decided;
	change->submission.arg = call;
	call->is_submitted = true;
	MHD_suspend_connection(call->mhd);
	if (change->reading.pins.pins == NULL)
		engine_thread_submit(server->service->engine_thread,
		    &change->submission);
	else
		pin_worker_submit(server->pins, &change->reading.pins);
}
