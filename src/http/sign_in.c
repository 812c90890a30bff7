/*
 * The routes of /v1/login. They issue tokens (crypto/token.h), which credentials.c accepts. A
 * sign-out is replicated like any other change, so every registrar learns of it
 * (model/sign_outs.h).
 */
#include "http/internal.h"

#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/pin.h"
#include "model/sign_outs.h"
#include "replica/intake/subscriber_worker.h"

#include <string.h>

_Static_assert(SIGN_OUT_KEPT_S >= 2 * TOKEN_RENEWABLE_S,
    "a sign-out outlasts its token, even if clocks differ");

/* --- answers */

static json_t *
describe_caller(const struct http_call *call)
{
	const struct actor *actor = &call->actor;
	const enum key_scope scope = call->exchange->scope;
	char number[TN_TEXT_MAX];

	if (call->caller == CALLER_OPERATOR)
		return json_pack("{ss,ss}", "role", "operator", "scope", "all");
	if (call->caller == CALLER_SUBSCRIBER)
		return json_pack(
		    "{ss,ss}", "role", "subscriber", "number", tn_format(number, call->subscriber));
	return json_pack("{ss,so,ss*,ss}", "role", key_role_name(actor->role, scope), "name",
	    http_dname(&actor->key), "ocn", actor->ocn[0] != '\0' ? actor->ocn : NULL, "scope",
	    key_scope_name(call->only_reads ? KEY_SCOPE_READ : scope));
}

/* Issue a token, and answer with a description of the caller. The token is always set as a cookie.
 * @param is_shown whether the token also appears in the body. */
static void
reply_with_token(struct http_call *call, bool is_shown)
{
	struct token *token = &call->exchange->token;
	const uint64_t now_s = clock_wall_ms() / 1000;
	json_t *login = describe_caller(call);
	char text[TOKEN_TEXT];

	token_issue(text, token, call->serving->secrets, now_s);
	if (is_shown)
		json_object_set_new(login, "token", json_string(text));
	http_reply(call, 200, login);
	http_set_cookie(call, text, token->ends_s > now_s ? token->ends_s - now_s : 0);
	sec_wipe(text, sizeof text);
}

static uint64_t
new_session(void)
{
	uint32_t salt;

	sec_random(&salt, sizeof salt);
	return session_id(clock_wall_ms(), salt);
}

/* Answer a sign-in whose credentials were correct.
 * @param is_ended the new session already counts as signed out. After many sign-outs, all sessions
 * that begin before some time do (model/sign_outs.h), and that time can lie in the future. */
static void
reply_signed_in(struct http_call *call, bool is_ended)
{
	if (is_ended)
		http_refuse(call, 429, ERROR_CODE_BUSY, NULL,
		    "too many sign-outs in a short time: try again");
	else
		reply_with_token(call, true);
}

/* --- a key */

static void
begin_key_session(struct http_call *call)
{
	struct token *token = &call->exchange->token;
	const struct keyring_key *key = NULL;

	*token = (struct token){
		.version = call->actor.key_version, .session = new_session(), .key = call->actor.key
	};
	if (http_version_acquire(call) != NULL)
		key = keyring_find(publish_keyring(call->exchange->server->reader), &token->key);
	reply_signed_in(
	    call, key != NULL && sign_outs_has(&key->sign_outs, token->version, token->session));
	http_version_release(call);
}

/* --- the subscriber */

static void
begin_subscriber_session(struct http_call *call)
{
	const struct subscriber_job *job = call->state;
	bool is_ended = false;

	call->caller = CALLER_SUBSCRIBER;
	call->exchange->token = (struct token){
		.version = job->verifier, .session = new_session(), .number = call->subscriber
	};
	const enum status status = http_subscriber_signed_out(&is_ended, call);
	if (status == OK)
		reply_signed_in(call, is_ended);
	else
		http_fail(call, status, NULL);
}

static void
after_pin_check(struct http_call *call)
{
	const struct subscriber_job *job = call->state;

	if (job->result == SUBSCRIBER_RIGHT) {
		http_continue(call, HTTP_CHANGE, begin_subscriber_session);
	} else if (job->result == SUBSCRIBER_BACKOFF) {
		http_refuse(call, 429, ERROR_CODE_PIN_LOCKED, NULL,
		    "too many wrong PINs from this address: try later");
	} else if (job->result == SUBSCRIBER_BUSY) {
		http_refuse(
		    call, 429, ERROR_CODE_BUSY, NULL, "too many PINs at the same time: try again");
	} else {
		http_refuse(call, 401, ERROR_CODE_PIN_WRONG, NULL,
		    "the PIN is wrong, or the number has no PIN of at least %d characters: its "
		    "carrier can set a new one",
		    PIN_SUBSCRIBER_MIN);
	}
}

static void
on_pin_checked(struct subscriber_job *job)
{
	http_resume(job->arg);
}

static void
hand_to_subscriber_worker(struct http_exchange *exchange)
{
	subscriber_worker_submit(exchange->server->env.subscribers, exchange->call.state);
}

/* Check a subscriber's PIN. The same worker checks the PIN of a subscriber's UPDATE, so wrong PINs
 * by HTTP and by DNS count toward the same backoff. */
static void
check_pin(struct http_call *call, struct blob pin)
{
	struct subscriber_job *job = call->state = arena_alloc(&call->arena, sizeof *job);

	call->subscriber = call->subject.tn;
	const struct owner number = subject_owner(call->subject, "", "");
	*job = (struct subscriber_job){
		.client = client_key_of(&call->client.storage),
		.number = arena_copy_blob(&call->arena, owner_blob(&number)),
		.pin = pin,
		.done = on_pin_checked,
		.arg = call->exchange,
		.result = SUBSCRIBER_WRONG,
	};
	if (!call->subject.is_block && pin.len >= PIN_SUBSCRIBER_MIN && pin_is_valid(pin))
		job->result =
		    subscriber_worker_ask(call->exchange->server->env.subscribers, &job->client);
	http_continue(call, HTTP_INLINE, after_pin_check);
	if (job->result == SUBSCRIBER_WAITS)
		call->exchange->hand_over = hand_to_subscriber_worker;
}

/* --- routes */

void
http_sign_in(struct http_call *call)
{
	const char *name = NULL;
	const char *secret = NULL;
	const char *number = NULL;
	const char *pin = NULL;

	if (!http_unpack(call, "{s?s,s?s,s?s,s?s}", "name", &name, "secret", &secret, "number",
		&number, "pin", &pin))
		return;
	if (json_object_size(call->body) != 2 ||
	    ((name == NULL || secret == NULL) && (number == NULL || pin == NULL))) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected name and secret, or number and pin");
	} else if (number != NULL) {
		if (http_read_subject(call, number, "/number"))
			check_pin(call, blob_of_text(pin));
	} else if (http_authenticate_key(call, name, secret)) {
		begin_key_session(call);
	}
}

/* Only a caller who presents a token gets a new one. A token issued for single sign-on would
 * outlive the session at the proxy. */
void
http_who_am_i(struct http_call *call)
{
	const bool has_field = http_header(call, "Authorization") != NULL;

	if (call->exchange->token.began_s != 0) {
		/* Show the token only if the caller sent it in Authorization. Otherwise a script
		 * could exchange the HttpOnly cookie for a token. */
		reply_with_token(call, has_field);
		return;
	}
	json_t *login = describe_caller(call);
	if (call->caller == CALLER_KEY && !has_field)
		json_object_set_new(login, "single_sign_on", json_true());
	http_reply(call, 200, login);
}

/* Remove the cookie even if the cluster could not record the sign-out, for example for lack of a
 * quorum. The person may be about to leave a shared computer. */
static void
reply_signed_out(struct http_call *call)
{
	if (call->change != NULL)
		http_change_reply(call, 204, NULL);
	else
		http_reply(call, 204, NULL);
	http_set_cookie(call, "", 0);
}

void
http_sign_out(struct http_call *call)
{
	uint8_t session[sizeof(uint64_t)];

	if (call->exchange->token.began_s == 0) {
		reply_signed_out(call);
		return;
	}
	put_u64(session, call->exchange->token.session);
	http_change_create(call, CHANGE_SIGN_OUT);
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ .owner = key_sign_outs_subtree,
		.type = TYPE_SIGN_OUTS,
		.rclass = CLASS_IN,
		.rdata = { session, sizeof session } });
	http_submit_then(call, reply_signed_out);
}
