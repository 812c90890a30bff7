/*
 * Identifies the caller, by the first of these that the call has:
 *
 *  1. HTTP Basic (RFC 7617) with the name and secret of a TSIG key, or a token
 *     (RFC 6750) from sign_in.c;
 *  2. a cookie with such a token;
 *  3. the name of a person, from a trusted proxy.
 *
 * A browser sends cookies and cached Basic credentials with any request, even one that a hostile
 * page has caused, and the proxy then adds the person's name. So if a request comes from a page of
 * another origin, only a bearer token counts. A secondary never runs this file.
 */
#include "http/internal.h"

#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "http/fields.h"
#include "replica/intake/subscriber_worker.h"
#include "replica/intake/update_report.h"
#include "replica/service/service.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

static bool
has_secret(const struct tsig_key *key, const char *base64)
{
	char text[KEY_FILE_MAX];
	struct key_file file;

	const size_t len =
	    (size_t)snprintf(text, sizeof text, "%s:%s", mac_name(key->algorithm), base64);
	const bool is_right = len < sizeof text && key_secret_parse(&file, text, len) == OK &&
	    mac_has_secret(key->mac, (struct blob){ file.secret, file.len });
	sec_wipe(text, sizeof text);
	sec_wipe(&file, sizeof file);
	return is_right;
}

/* Refuse wrong credentials. An unknown key name is not logged, because it may be a secret in the
 * wrong place. */
static bool
refuse_key(struct http_call *call, const struct keyring_key *key)
{
	static const char text[] = "the key is unknown, revoked or expired, or the secret is wrong";
	char client[NET_ADDRESS_TEXT];

	update_log_refusal(LOG_UPDATE_UNVERIFIED, key == NULL ? NULL : &key->tsig.name,
	    net_address_format(client, sizeof client, &call->client), ERROR_CODE_BAD_SIGNATURE,
	    text);
	return http_refuse(call, 401, ERROR_CODE_BAD_SIGNATURE, NULL,
	    "%s; the name and the secret are the two quoted texts in a key file", text);
}

static bool
is_expired(const struct keyring_key *key)
{
	return key->until_s != 0 && clock_wall_ms() / 1000 >= key->until_s;
}

static bool
accept_key(struct http_call *call, const struct keyring_key *key)
{
	call->caller = CALLER_KEY;
	keyring_actor(&call->actor, key);
	call->account = account_of_key(key);
	call->only_reads = key->only_reads;
	call->exchange->scope = key->scope;
	key_use_note(call->service->key_use, &key->tsig.name, clock_wall_ms());
	return true;
}

/* Get the registry's keys. They stay valid until http_version_release, which must be called even
 * after a failure.
 * @return NULL if there is no current zone. The call has then been refused. */
static const struct keyring *
acquire_keys(struct http_call *call)
{
	/* The monitoring routes get the keys even if the zone is not being served, because that is
	 * when they matter most. */
	if (http_version_acquire(call) != NULL || call->exchange->route->right == HTTP_MONITOR)
		return publish_keyring(call->exchange->server->reader);
	http_refuse_no_zone(call);
	return NULL;
}

bool
http_authenticate_key(struct http_call *call, const char *name, const char *secret)
{
	const struct keyring *keyring = acquire_keys(call);
	const struct keyring_key *key = NULL;
	struct dname key_name;

	if (dname_parse(&key_name, name, strlen(name), NULL) == OK)
		key = keyring_find(keyring, &key_name);
	if (key != NULL && has_secret(&key->tsig, secret) && !is_expired(key))
		accept_key(call, key);
	else if (keyring != NULL)
		refuse_key(call, key);
	http_version_release(call);
	return call->caller == CALLER_KEY;
}

/* Return the part of an Authorization field that follows the scheme, such as "Basic". */
static const char *
skip_scheme(const char *field)
{
	field += strcspn(field, " ");
	return field + strspn(field, " ");
}

static bool
check_basic(struct http_call *call, const char *field)
{
	char name[NAME_TEXT_MAX + KEY_FILE_MAX];
	const char *secret = key_basic_parse(name, sizeof name, skip_scheme(field));

	bool is_accepted;
	if (http_value_is(field, "Basic") && secret != NULL)
		is_accepted = http_authenticate_key(call, name, secret);
	else
		is_accepted = http_refuse(call, 401, ERROR_CODE_BAD_SIGNATURE, NULL,
		    BASIC_ADVICE ", or a token from /v1/login");
	sec_wipe(name, sizeof name);
	return is_accepted;
}

static bool
refuse_token(struct http_call *call)
{
	if (http_header(call, "Authorization") != NULL)
		return http_refuse(call, 401, ERROR_CODE_BAD_SIGNATURE, NULL,
		    "this is not the token of a current session: get one from POST /v1/login, "
		    "or " BASIC_ADVICE);
	http_refuse(
	    call, 401, ERROR_CODE_BAD_SIGNATURE, NULL, "the session has ended: sign in again");
	http_set_cookie(call, "", 0);
	return false;
}

enum status
http_subscriber_signed_out(bool *out, struct http_call *call)
{
	const struct token *token = &call->exchange->token;
	const struct owner number = subject_owner((struct subject){ .tn = token->number }, "", "");
	const struct owner owner = owner_join(subscriber_sign_outs_subtree, owner_blob(&number));
	struct sign_outs list;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	const enum status status = service_get(call->service, owner_blob(&owner), &arena, &node);
	if (status == OK) {
		sign_outs_read(&list, node.rrsets);
		*out = sign_outs_has(&list, token->version, token->session);
	}
	arena_fini(&arena);
	return status;
}

bool
http_subscriber_check(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	const struct owner number =
	    subject_owner((struct subject){ .tn = call->subscriber }, "", "");
	struct pin_record verifier;
	bool is_ended = true;
	uint64_t id;

	enum status status =
	    subscriber_verifier(&verifier, &id, call->service, owner_blob(&number));
	if (status == OK && id == exchange->token.version)
		status = http_subscriber_signed_out(&is_ended, call);
	if (status == OK && !is_ended)
		return true;
	http_answer_drop(exchange);
	return status == OK ? refuse_token(call) : http_fail(call, status, NULL);
}

static bool
is_key_valid(const struct http_call *call, const struct keyring_key *key, uint64_t version)
{
	const uint64_t session = call->exchange->token.session;

	return key != NULL && key->version == version && !is_expired(key) &&
	    (session == 0 || !sign_outs_has(&key->sign_outs, version, session));
}

static uint32_t
secrets_version(const struct http_call *call)
{
	return secrets_newest(call->serving->secrets)->version;
}

/* Identify the caller as the key that a token names. Refuse the call if the key has been revoked,
 * has expired or no longer has this version, or if the session has been signed out. */
static bool
check_key_version(struct http_call *call, struct dname name, uint64_t version)
{
	const struct keyring *keyring = acquire_keys(call);
	const struct keyring_key *key = keyring_find(keyring, &name);
	const bool is_active = is_key_valid(call, key, version);

	if (is_active)
		accept_key(call, key);
	else if (keyring != NULL)
		refuse_token(call);
	http_version_release(call);
	return is_active;
}

/* The expiry of the token itself is not checked. A long call may outlast its token, which the
 * client renews in the meantime. */
bool
http_is_caller_valid(const struct http_call *call, const struct keyring *keyring)
{
	const struct token *token = &call->exchange->token;

	if (token->began_s != 0 &&
	    (clock_wall_ms() / 1000 >= token->began_s + TOKEN_RENEWABLE_S ||
		call->exchange->secrets_version != secrets_version(call)))
		return false;
	return call->caller != CALLER_KEY ||
	    is_key_valid(call, keyring_find(keyring, &call->actor.key), call->actor.key_version);
}

/* Verify a token, and identify the caller by it. For a subscriber this is not enough:
 * http_subscriber_check later checks for a new PIN or a sign-out. */
static bool
check_token(struct http_call *call, struct blob text)
{
	struct token *token = &call->exchange->token;

	call->exchange->secrets_version = secrets_version(call);
	if (!token_verify(token, text, call->serving->secrets, clock_wall_ms() / 1000))
		return refuse_token(call);
	call->is_session = true;
	if (token->key.len == 0) {
		call->caller = CALLER_SUBSCRIBER;
		call->subscriber = token->number;
		call->account = account_of_subscriber(token->number);
		return true;
	}
	return check_key_version(call, token->key, token->version);
}

static bool
check_proxy_user(struct http_call *call, const char *user)
{
	const struct keyring *keyring = acquire_keys(call);
	const struct keyring_key *key = keyring_find_user(keyring, user);

	call->is_session = true;
	if (key != NULL && !is_expired(key))
		accept_key(call, key);
	else if (keyring != NULL)
		http_refuse(call, 401, ERROR_CODE_KEY_UNKNOWN, NULL,
		    "no active key has the user '%.100s': ask your administrator for one", user);
	http_version_release(call);
	return call->caller == CALLER_KEY;
}

/* Whether a browser makes the request for a page of another origin. Since 2023
 * all browsers send Sec-Fetch-Site. Older ones send Origin with every request
 * that can change something. */
static bool
is_cross_origin(const struct http_call *call)
{
	const char *site = http_header(call, "Sec-Fetch-Site");
	const char *origin = http_header(call, "Origin");
	const char *host = call->exchange->host;

	if (site != NULL)
		return strcmp(site, "same-origin") != 0 && strcmp(site, "none") != 0;
	if (origin == NULL)
		return false;
	origin = strstr(origin, "://");
	return origin == NULL || host == NULL || strcasecmp(origin + 3, host) != 0;
}

bool
http_authenticate(struct http_call *call)
{
	const char *field = http_header(call, "Authorization");
	const struct blob cookie = http_cookie(call);

	if (http_value_is(field, "Bearer"))
		return check_token(call, blob_of_text(skip_scheme(field)));
	if (is_cross_origin(call))
		return true;
	if (field != NULL)
		return check_basic(call, field);
	if (cookie.len > 0)
		return check_token(call, cookie);
	return call->proxy_user == NULL || check_proxy_user(call, call->proxy_user);
}
