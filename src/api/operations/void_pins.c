/*
 * Voids the PINs and port codes that a thief may know. There are two modes.
 *
 * The parameter `since` is a slot, that is, a position in the cluster's log. With it, the route
 * voids the PINs and port codes that were set after that slot, according to the history.
 *
 * Without `since`, it voids the PINs of fewer than PIN_SUBSCRIBER_MIN characters, because someone
 * who has stolen a server's data can find those by brute force.
 *
 * The route collects everything that it will void before it makes the first change.
 */
#include "api/routes.h"

#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/pin.h"
#include "model/scope.h"
#include "model/synced_file.h"
#include "nameserver/whois.h"
#include "replica/service/service.h"

#include <stdlib.h>
#include <string.h>

enum { PINS_PER_REQUEST = 500 };

/* A PIN or port code. */
struct secret {
	struct subject subject;
	bool is_code;
	char holder[OCN_TEXT];
};

struct secrets {
	struct secret *all; /* owned */
	size_t n;
	size_t cap;
};

struct pin_walk {
	const struct image_version *version;
	bool wants_short;
	/* The secrets that were set after the slot `since`. They are sorted before the walk, for
	 * bsearch. */
	struct secrets recent;
	struct secrets found;
};

static void
append(struct secrets *list, struct secret secret)
{
	list->all = xgrow(list->all, &list->cap, list->n + 1, sizeof *list->all);
	list->all[list->n++] = secret;
}

/* Read public names only: they are enough to find the holder. */
static enum status
get_public(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct pin_walk *walk = arg;

	*out = (struct node){ 0 };
	if (owner_scope(owner) == SCOPE_PUBLIC)
		image_get_served(walk->version, owner, arena, out);
	return OK;
}

static int
compare(const void *left, const void *right)
{
	const struct secret *a = left;
	const struct secret *b = right;

	if (a->subject.tn.packed != b->subject.tn.packed)
		return a->subject.tn.packed < b->subject.tn.packed ? -1 : 1;
	return 2 * (a->subject.is_block - b->subject.is_block) + a->is_code - b->is_code;
}

static bool
note_recent(void *recent, const struct history_entry *entry)
{
	struct event_reader events;
	struct history_event event;

	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.kind == EVENT_PIN_SET || event.kind == EVENT_PORT_CODE_ISSUED)
			append(recent,
			    (struct secret){ .subject = { event.number, event.is_block },
				.is_code = event.kind == EVENT_PORT_CODE_ISSUED });
	}
	return true;
}

/* Add a secret to walk->found, together with its number's carrier, if it must be voided. That is so
 * if it is in walk->recent, or if it is a short PIN and the walk looks for those. */
static enum status
collect_if_exposed(struct pin_walk *walk, struct secret secret, bool is_short)
{
	const struct whois_source source = { .arg = walk, .get = get_public };
	const struct owner owner = subject_owner(secret.subject, "", "w");
	struct whois whois;
	struct arena arena;

	if (!(walk->wants_short && is_short) &&
	    (walk->recent.n == 0 ||
		bsearch(&secret, walk->recent.all, walk->recent.n, sizeof secret, compare) == NULL))
		return OK;
	arena_init(&arena);
	enum status status = whois_find(&whois, &arena, &source, owner_blob(&owner));
	memcpy(secret.holder, whois.holder, sizeof secret.holder);
	append(&walk->found, secret);
	arena_fini(&arena);
	return status;
}

static enum status
visit_number(void *walk, struct blob owner, const struct node *node)
{
	enum status status = OK;
	struct code_record code;
	struct pin_record pin;
	struct blob number;

	if (!pin_number(&number, owner))
		return OK;
	const struct name_class class = name_classify(number);
	const struct subject subject = { class.tn, class.kind == NAME_BLOCK };
	if (code_read(&code, node->rrsets) == OK)
		status = collect_if_exposed(
		    walk, (struct secret){ .subject = subject, .is_code = true }, false);
	if (status == OK && pin_read(&pin, node->rrsets) == OK)
		status = collect_if_exposed(
		    walk, (struct secret){ .subject = subject }, !pin_is_long(&pin));
	return status;
}

static enum status
find(struct http_call *call, struct pin_walk *walk, uint64_t since, struct reason *reason)
{
	enum status status = OK;
	struct owner subtree;

	if (since > call->slot) {
		reason_set(reason, "since: the last slot is %llu", (unsigned long long)call->slot);
		return ERR_BAD_VALUE;
	}
	if (!walk->wants_short)
		status = service_events_after(call->service, since, note_recent, &walk->recent);
	if (walk->recent.n > 0)
		qsort(walk->recent.all, walk->recent.n, sizeof(struct secret), compare);
	pin_owner(&subtree, blob_of_text(""));
	if (status != OK)
		return status;
	return service_walk(call->service, owner_blob(&subtree), visit_number, walk, reason);
}

/* Submit the call's request.
 * @return false if that failed; the error has then been written to the stream. */
static bool
send_request(struct http_call *call)
{
	const struct submission *submission = &call->change->submission;

	call->change->is_bulk = true;
	if (http_submit(call))
		return true;
	const char *why = reason_text(&submission->outcome.reason, submission->status);
	(void)http_stream_json(call,
	    json_pack("{ss,ss,so}", "type", "error", "code",
		error_code_id(call->change->answer.error_code), "detail",
		http_string(why, strlen(why))));
	return false;
}

/* Keep the undo of an earlier import from bringing back a PIN that would have been voided.
 * @return as send_request. */
static bool
mark_voiding(struct http_call *call)
{
	uint8_t rdata[1 + sizeof(uint64_t)] = { sizeof(uint64_t) };

	put_u64(rdata + 1, service_history_last(call->service));
	http_change_create(call, CHANGE_INTERNAL);
	http_change_delete(call, pins_voided_owner, TYPE_TXT);
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){
		pins_voided_owner, TYPE_TXT, CLASS_IN, 0, { rdata, sizeof rdata } });
	return send_request(call);
}

/* Delete some secrets in one request. @return as send_request. */
static bool
void_batch(struct http_call *call, const struct secret *secrets, size_t n)
{
	http_change_create(call, CHANGE_INTERNAL);
	for (size_t i = 0; i < n; i++) {
		const struct owner owner =
		    subject_owner(secrets[i].subject, secrets[i].is_code ? "_code" : "_pin", "");
		http_change_delete(call, owner_blob(&owner), TYPE_TXT);
	}
	return send_request(call);
}

static void
void_all(struct http_call *call, const struct secrets *found)
{
	char number[SUBJECT_TEXT];
	bool is_ok = true;

	http_stream_begin(call, "application/x-ndjson");
	for (size_t i = 0; i < found->n && is_ok; i++) {
		const struct secret *secret = &found->all[i];
		const size_t n_left = found->n - i;
		if (i % PINS_PER_REQUEST == 0 && !call->is_dry_run)
			is_ok = void_batch(
			    call, secret, n_left < PINS_PER_REQUEST ? n_left : PINS_PER_REQUEST);
		is_ok = is_ok &&
		    http_stream_json(call,
			json_pack("{ss,ss,ss,ss}", "type", "difference", "number",
			    subject_format(number, secret->subject), "ocn", secret->holder, "what",
			    secret->is_code ? "code" : "pin"));
	}
	is_ok = is_ok && (call->is_dry_run || mark_voiding(call));
	(void)http_stream_json(call, json_pack("{ss,sb}", "type", "result", "ok", is_ok));
}

void
http_void_pins(struct http_call *call)
{
	struct pin_walk walk = { .wants_short = http_parameter(call, "since") == NULL };
	struct reason reason = { "" };
	uint64_t since = 0;

	if (!http_parameter_integer(call, "since", &since, 0, INT64_MAX))
		return;
	walk.version = http_version_acquire(call);
	enum status status = walk.version == NULL ? ERR_BUSY : find(call, &walk, since, &reason);
	http_version_release(call);
	if (status == OK)
		void_all(call, &walk.found);
	else
		http_fail(call, status, &reason);
	free(walk.recent.all);
	free(walk.found.all);
}
