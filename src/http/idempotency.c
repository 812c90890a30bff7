/*
 * Derives the ids and secrets of a call, as idempotency.h describes. Each hash is a chain of
 * BLAKE2b hashes. The chain is keyed by beginning it with a secret, which is safe with BLAKE2b (RFC
 * 7693 2.9).
 */
#include "http/idempotency.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "http/fields.h"
#include "http/internal.h"
#include "model/changeset.h"
#include "replica/service/service.h"
#include "storage/reply_cache.h"

#include <string.h>

enum {
	KEY_MAX = 128,         /* bytes of the header field */
	ACTION_TOKEN_MIN = 16, /* bytes of the header field E164-Action */
	ACTION_TOKEN_MAX = 64,
	UPLOAD_PIECE = 64 * 1024, /* bytes hashed at once */
};

static void
mix(struct hash *sum, const void *bytes, size_t len)
{
	struct hash pair[2] = { *sum };

	hash_ops_sodium.blake2b(&pair[1], len == 0 ? "" : bytes, len);
	hash_ops_sodium.blake2b(sum, pair, sizeof pair);
	sec_wipe(pair, sizeof pair);
}

/* @param text NULL counts as "". */
static void
mix_text(struct hash *sum, const char *text)
{
	mix(sum, text, text == NULL ? 0 : strlen(text));
}

static void
mix_number(struct hash *sum, uint64_t number)
{
	uint8_t bytes[8];

	put_u64(bytes, number);
	mix(sum, bytes, sizeof bytes);
}

static void
begin_chain(struct hash *sum, const struct cluster_secrets *secrets, const char *purpose)
{
	_Static_assert(sizeof sum->bytes == sizeof secrets->pepper, "all");
	memcpy(sum->bytes, secrets->pepper, sizeof sum->bytes);
	mix_text(sum, purpose);
}

/* Hash the Idempotency-Key and the HTTP request, keyed with `secrets`. Different values of
 * `purpose` give unrelated hashes. */
static void
hash_call(struct hash *out, const struct idempotency *idempotency,
    const struct cluster_secrets *secrets, const char *purpose)
{
	begin_chain(out, secrets, purpose);
	mix(out, &idempotency->key, sizeof idempotency->key);
	mix(out, &idempotency->digest, sizeof idempotency->digest);
}

static uint32_t
fingerprint_of(const struct idempotency *idempotency, const struct cluster_secrets *secrets)
{
	struct hash hash;

	hash_call(&hash, idempotency, secrets, "idempotency fingerprint");
	return get_u32(hash.bytes);
}

static void
set_seed(struct idempotency *idempotency, const struct cluster_secrets *secrets, uint64_t time_s)
{
	idempotency->secrets = secrets;
	idempotency->time_s = time_s;
	idempotency->has_seed = true;
	hash_call(&idempotency->seed, idempotency, secrets, "idempotency seed");
	mix_number(&idempotency->seed, time_s);
}

uint64_t
idempotency_time(struct http_call *call)
{
	uint64_t now_ms = clock_wall_ms();
	struct engine_status status;

	if (call->caller != CALLER_OPERATOR)
		return now_ms / 1000;
	engine_thread_status(call->service->engine_thread, &status);
	now_ms += (uint64_t)status.skew_ms;
	return (now_ms > status.time_ms ? now_ms : status.time_ms) / 1000;
}

static void
set_fresh_seed(struct http_call *call)
{
	set_seed(&call->exchange->idempotency, secrets_newest(call->serving->secrets),
	    idempotency_time(call));
}

void
idempotency_renew(struct http_call *call)
{
	struct idempotency *idempotency = &call->exchange->idempotency;

	if (idempotency->has_key && idempotency->is_adopted)
		set_fresh_seed(call);
	idempotency->is_adopted = false;
}

static void
hash_request(struct hash *out, struct http_call *call)
{
	const struct http_exchange *exchange = call->exchange;
	json_t *parameters = exchange->parameters;

	mix_text(out, exchange->route->method);
	mix_text(out, exchange->route->path);
	for (size_t i = 0; i < HTTP_PATH_ARGS_MAX && call->args[i] != NULL; i++)
		mix_text(out, call->args[i]);
	mix_text(out, http_header_list(call, "If-Match"));
	mix(out, exchange->text.start,
	    exchange->text.start == NULL ? 0 : writer_len(&exchange->text));
	for (void *at = json_object_iter(parameters); at != NULL;
	    at = json_object_iter_next(parameters, at)) {
		mix_text(out, json_object_iter_key(at));
		mix_text(out, json_string_value(json_object_iter_value(at)));
	}
}

static bool
may_share_action(const struct http_call *call)
{
	const char *path = call->exchange->route->path;

	return (call->caller == CALLER_KEY || call->caller == CALLER_OPERATOR) &&
	    (text_begins_with(path, "/v1/numbers") || strcmp(path, "/v1/transfers") == 0 ||
		strcmp(path, "/v1/imports") == 0 || strcmp(path, "/v1/carriers/{ocn}") == 0);
}

/* @return false if the call is refused. */
static bool
read_action_token(struct http_call *call)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	const char *token = http_header(call, "E164-Action");
	const struct actor *actor = &call->actor;
	struct hash hash;

	if (token == NULL || !may_share_action(call))
		return true;
	if (strlen(token) < ACTION_TOKEN_MIN || strlen(token) > ACTION_TOKEN_MAX)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "E164-Action: expected %d to %d characters, drawn at random for each command",
		    ACTION_TOKEN_MIN, ACTION_TOKEN_MAX);
	/* Use version 0 of the secrets, so that their renewal does not split an action. */
	begin_chain(&hash, call->serving->secrets, "shared action");
	mix(&hash, actor->key.bytes, actor->key.len);
	mix_number(&hash, actor->key_version);
	mix_text(&hash, actor->ocn);
	mix_number(&hash, actor->uid);
	mix_text(&hash, token);
	memcpy(idempotency->action.bytes, hash.bytes, ACTION_LEN);
	idempotency->has_action = true;
	return true;
}

bool
idempotency_begin(struct http_call *call)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	const char *key = http_header(call, "Idempotency-Key");
	const struct actor *actor = &call->actor;

	if (!read_action_token(call))
		return false;
	if (key == NULL || call->is_dry_run)
		return true;
	if (key[0] == '\0' || strlen(key) > KEY_MAX)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "Idempotency-Key: expected 1 to %d characters", KEY_MAX);
	begin_chain(&idempotency->key, call->serving->secrets, "idempotency key");
	/* Include the version of the caller's credentials. After a TSIG key is rotated or a
	 * subscriber's PIN is changed, the client thus counts as a different caller. */
	mix(&idempotency->key, actor->key.bytes, actor->key.len);
	mix_number(&idempotency->key, call->subscriber.packed);
	mix_number(&idempotency->key,
	    call->caller == CALLER_SUBSCRIBER ? call->exchange->token.version : actor->key_version);
	mix_text(&idempotency->key, key);
	hash_request(&idempotency->digest, call);
	idempotency->has_key = true;
	set_fresh_seed(call);
	return true;
}

void
idempotency_add_upload(struct http_call *call)
{
	uint8_t *piece = arena_alloc(&call->arena, UPLOAD_PIECE);
	size_t len;

	rewind(call->upload);
	while ((len = fread(piece, 1, UPLOAD_PIECE, call->upload)) > 0)
		mix(&call->exchange->idempotency.digest, piece, len);
	rewind(call->upload);
	sec_wipe(piece, UPLOAD_PIECE);
	set_fresh_seed(call);
}

void
idempotency_identify(struct http_call *call, struct request *request)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	struct hash hash = idempotency->key;

	if (!idempotency->has_key)
		return;
	mix_number(&hash, idempotency->n_requests++);
	memset(request->id.bytes, 0, HASH_LEN - ACTION_LEN);
	memcpy(request->id.bytes, hash.bytes, REPLY_CACHE_KEY_LEN);
	put_u32(request->id.bytes + REPLY_CACHE_KEY_LEN,
	    fingerprint_of(idempotency, idempotency->secrets));
	request->time_signed_s = idempotency->time_s;
	request->fudge_s = FUDGE_MAX_S;
	request->is_idempotent = true;
}

/* Give a repeat the action of the original's transaction. It cannot be derived, because the
 * original may have had another token, or may have gone to a registrar that ignores tokens. If the
 * changeset cannot be read, the call keeps its action. */
static void
adopt_action(struct http_call *call, const struct submission *submission)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	const struct transaction *transactions;
	struct changeset_header header;
	struct arena arena;
	struct blob value;
	size_t n = 0;

	arena_init(&arena);
	enum status status = service_changeset(call->service, submission->slot, &arena, &value);
	if (status == OK)
		status = changeset_decode(&arena, &header, &transactions, &n, value);
	for (size_t i = 0; status == OK && i < n; i++) {
		const struct hash *id = &transactions[i].cached_reply.id;
		if (memcmp(id->bytes, submission->request.id.bytes, REPLY_CACHE_KEY_LEN) != 0)
			continue;
		idempotency->action = action_of(id);
		idempotency->has_action = true;
	}
	arena_fini(&arena);
}

bool
idempotency_adopt(struct http_call *call, struct submission *submission)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	const struct outcome *outcome = &submission->outcome;
	struct request *request = &submission->request;

	if (!idempotency->has_key || !request->is_idempotent || submission->status != OK)
		return true;
	idempotency->has_key = outcome->rcode != RCODE_NOERROR;
	if (outcome->validated != VALIDATED_REPEAT)
		return true;
	const struct cluster_secrets *secrets = call->serving->secrets;
	while (secrets != NULL && fingerprint_of(idempotency, secrets) != outcome->fingerprint)
		secrets = secrets->newer;
	if (secrets == NULL)
		return false;
	set_seed(idempotency, secrets, outcome->original_s);
	idempotency->is_adopted = true;
	if (outcome->rcode == RCODE_NOERROR && may_share_action(call))
		adopt_action(call, submission);
	const struct action action = http_action(call);
	put_u32(request->id.bytes + REPLY_CACHE_KEY_LEN, outcome->fingerprint);
	action_assign(&request->id, &action);
	return true;
}

void
http_derive(struct http_call *call, const char *label, void *out, size_t len)
{
	struct idempotency *idempotency = &call->exchange->idempotency;
	struct hash halves[2];

	require(len <= sizeof halves);
	if (!idempotency->has_seed)
		sec_random(&idempotency->seed, sizeof idempotency->seed);
	idempotency->has_seed = true;
	halves[0] = idempotency->seed;
	mix_text(&halves[0], label);
	halves[1] = halves[0];
	mix_text(&halves[0], "first");
	if (len > sizeof halves[0])
		mix_text(&halves[1], "second");
	memcpy(out, halves, len);
	sec_wipe(halves, sizeof halves);
}

struct action
http_action(struct http_call *call)
{
	struct action action;

	if (call->exchange->idempotency.has_action)
		return call->exchange->idempotency.action;
	http_derive(call, "action id", &action, sizeof action);
	return action;
}

json_t *
http_action_id(struct http_call *call)
{
	const struct action action = http_action(call);
	char text[ACTION_TEXT];

	return call->is_dry_run ? NULL : json_string(action_format(text, &action));
}
