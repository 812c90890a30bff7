/*
 * Lists, makes, rotates and revokes TSIG keys. A request is made from the
 * present record of the key. Its prerequisites make the leader refuse it if
 * the record has changed meanwhile.
 */
#include "api/key_calls.h"

#include "api/internal.h"
#include "base/check.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "crypto/seal.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/key.h"
#include "storage/key_use.h"

#include <stdlib.h>
#include <string.h>

static const struct {
	const char *name;
	enum role role;
} roles[] = {
	{ "authority", ROLE_AUTHORITY }, { "carrier", ROLE_CARRIER },
	{ "transfer", ROLE_TRANSFER },
	{ "reader", ROLE_AUTHORITY }, /* that may only read */
};

enum {
	ROLE_ROWS = sizeof roles / sizeof roles[0],
	OCN_TTL = 3600, /* seconds, of a carrier that a new key makes */
};

/* --- list */

struct key_walk {
	enum status (*each)(void *arg, const struct json_message *key);
	void *arg;
	struct key_use *use; /* NULL: not known */
};

const char *
key_role_name(const struct key_record *key)
{
	if (key->role == ROLE_AUTHORITY && key->may == KEY_MAY_READ)
		return "reader";
	for (size_t i = 0; i < ROLE_ROWS; i++) {
		if (roles[i].role == key->role)
			return roles[i].name;
	}
	return "none";
}

static enum status
on_key(void *arg, struct blob owner, const struct node *node)
{
	const struct key_walk *walk = arg;
	struct key_record key;
	struct dname name;
	char text[NAME_TEXT_MAX];

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    key.state != KEY_ACTIVE)
		return OK;
	struct json_message *message = message_create();
	message_set_text(message, "name",
	    dname_format(text, sizeof text, &name));
	message_set_text(message, "role", key_role_name(&key));
	message_set_text(message, "may", key_may_name(key.may));
	if (key.until_ms != 0)
		message_set_number(message, "until_ms", key.until_ms);
	message_set_text(message, "ocn", key.ocn);
	struct dname creator;
	if (key_name(&creator, key.creator))
		message_set_text(message, "creator",
		    dname_format(text, sizeof text, &creator));
	message_set_text(message, "algorithm", mac_name(key.algorithm));
	message_set_number(message, "version", key.version);
	message_set_number(message, "made_ms", key.made_ms);
	unsigned day = walk->use != NULL ? key_use_day(walk->use, &name) : 0;
	/* an earlier day is about an earlier secret */
	if (day > 0 && day >= key.made_ms / DAY_MS)
		message_set_text(message, "last_used",
		    date_format(text, day * DAY_MS));
	enum status status = walk->each(walk->arg, message);
	message_destroy(message);
	return status;
}

enum status
keys_list(struct service *service,
    enum status (*each)(void *arg, const struct json_message *key), void *arg,
    struct reason *reason)
{
	struct key_walk walk = {
		.each = each, .arg = arg, .use = service->key_use
	};

	return service_walk(service, key_subtree(), on_key, &walk, reason);
}

/* --- arguments */

/* Read the name of a key. @return false if it was refused. */
static bool
read_name(struct session *session, const struct json_message *message,
    struct dname *out)
{
	const char *text = message_text(message, "name");

	if (text != NULL && dname_parse(out, text, strlen(text), NULL) == OK &&
	    out->len > 1)
		return true;
	session_refuse(session, ERR_BAD_VALUE,
	    "the name of the key is not a domain name");
	return false;
}

/* Get the present record of a key. @return false if that was refused. */
static bool
read_before(struct session *session, const struct dname *name,
    struct arena *arena, struct blob *out)
{
	struct service *service = session->control->service;
	struct owner owner;
	struct node node = { 0 };

	if (key_owner(&owner, name) != OK) {
		session_refuse(session, ERR_TOO_LONG,
		    "the name of the key is too long");
		return false;
	}
	enum status status = service_get(service, owner_blob(&owner), arena,
	    &node);
	if (status != OK) {
		session_refuse(session, status, status_text(status));
		return false;
	}
	*out = node.rrsets;
	return true;
}

/* Read what a carrier's key may do, and when it ends. @return false if that was
 * refused. */
static bool
read_limits(struct session *session, const struct json_message *message,
    struct key_record *key)
{
	const char *may = message_text(message, "may");

	(void)message_number(message, "until_ms", &key->until_ms);
	if (may == NULL)
		return true;
	for (enum key_may i = KEY_MAY_ALL; i <= KEY_MAY_READ; i++) {
		if (key->role == ROLE_CARRIER &&
		    strcmp(may, key_may_name(i)) == 0) {
			key->may = i;
			return true;
		}
	}
	session_refuse(session, ERR_BAD_VALUE,
	    "a carrier's key may read, change or all");
	return false;
}

/* Read role and OCN of a new key. @return false if they were refused. */
static bool
read_role(struct session *session, const struct json_message *message,
    struct key_record *key)
{
	const char *role = message_text(message, "role");
	const char *ocn = message_text(message, "ocn");
	size_t row = 0;

	while (row < ROLE_ROWS &&
	    (role == NULL || strcmp(roles[row].name, role) != 0))
		row++;
	if (row == ROLE_ROWS) {
		session_refuse(session, ERR_BAD_VALUE,
		    "expected the role authority, carrier, transfer or "
		    "reader");
		return false;
	}
	key->role = roles[row].role;
	if ((key->role == ROLE_CARRIER) != (ocn != NULL)) {
		session_refuse(session, ERR_BAD_VALUE,
		    ocn == NULL ? "a carrier's key needs an OCN" :
				  "only a carrier's key has an OCN");
		return false;
	}
	if (ocn != NULL && !ocn_is_valid(blob_of_text(ocn))) {
		session_refuse(session, ERR_BAD_VALUE,
		    "an OCN has exactly 4 characters of 0-9 and A-Z");
		return false;
	}
	snprintf(key->ocn, sizeof key->ocn, "%s", ocn != NULL ? ocn : "");
	if (strcmp(role, "reader") == 0)
		key->may = KEY_MAY_READ;
	return read_limits(session, message, key);
}

/* Reply with an error if no request can be made. @return true if so. */
static bool
refuse_key(struct session *session, enum status status)
{
	const char *text = status_text(status);

	if (status == OK)
		return false;
	if (status == ERR_EXISTS)
		text = "a key of that name is in force; revoke it first";
	if (status == ERR_NOT_FOUND)
		text = "no key of that name is in force";
	session_refuse(session, status, text);
	return true;
}

/*
 * Give a carrier that the registry does not know a record: the request that
 * makes its first key makes it, too.
 * @return OK; as service_get.
 */
static enum status
add_carrier(struct service *service, struct arena *arena,
    struct request *request, const char *ocn)
{
	struct owner owner = { .len = 0 };
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct node node = { 0 };

	enum status status = owner_push(&owner, "_ocn", 4);
	if (status == OK)
		status = owner_push(&owner, ocn, strlen(ocn));
	if (status == OK)
		status = service_get(service, owner_blob(&owner), arena, &node);
	if (status != OK || node.rrsets.len > 0)
		return status;
	size_t len = attribute_write(rdata, ATTRIBUTE_NAME, blob_of_text(ocn));
	size_t n = request->n_changes;
	struct request_rr *changes = arena_alloc(arena,
	    (n + 1) * sizeof *changes);
	memcpy(changes, request->changes, n * sizeof *changes);
	changes[n] = (struct request_rr){
		.owner = { arena_copy(arena, owner.bytes, owner.len),
		    owner.len },
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.ttl = OCN_TTL,
		.rdata = { arena_copy(arena, rdata, len), len }
	};
	request->changes = changes;
	request->n_changes = n + 1;
	return OK;
}

/* key_add_request or key_rotate_request */
typedef enum status make_request_fn(struct arena *arena, struct request *out,
    const struct dname *name, struct key_record *key, struct blob before);

/*
 * Give a key a new secret. The reply has the key file if the change was made.
 * @param file has name and algorithm; gets the secret, and is wiped.
 * @param key has role and OCN if the key is new.
 */
static void
change_secret(struct session *session, struct key_file *file,
    struct key_record *key, make_request_fn *make_request)
{
	struct service *service = session->control->service;
	struct pending *pending = pending_create();
	struct arena *arena = &pending->submission.arena;
	struct request *request = &pending->submission.request;
	uint8_t sealed[KEY_SECRET_MAX + SEAL_EXTRA];
	char text[KEY_FILE_MAX];
	struct json_message *out = message_create();
	struct blob before;
	size_t len = 0;

	if (!read_before(session, &file->name, arena, &before))
		goto done;
	key_file_generate(file);
	len = secret_seal(sealed, file->secret, file->len,
	    engine_secrets(service->engine));
	ensure(len <= sizeof sealed);
	key->sealed = (struct blob){ arena_copy(arena, sealed, len), len };
	key->algorithm = file->algorithm;
	key->made_ms = clock_wall_ms();
	sec_random(request->id.bytes, HASH_LEN);
	if (refuse_key(session,
		make_request(arena, request, &file->name, key, before)))
		goto done;
	if (key->role == ROLE_CARRIER &&
	    refuse_key(session, add_carrier(service, arena, request, key->ocn)))
		goto done;
	if (session_decide(session, pending, out)) {
		(void)key_file_format(text, file);
		message_set_text(out, "file", text);
	}
	session_reply(session, FRAME_REPLY, out);
	sec_wipe(text, sizeof text);
done:
	message_destroy(out);
	sec_wipe(file, sizeof *file);
	pending_destroy(pending);
}

/* Read the algorithm, by default hmac-sha256. @return false if it was refused.
 * */
static bool
read_algorithm(struct session *session, const struct json_message *message,
    enum mac_algorithm *out)
{
	const char *name = message_text(message, "algorithm");

	*out = MAC_SHA256;
	if (name != NULL && !mac_find(out, name, strlen(name))) {
		session_refuse(session, ERR_BAD_VALUE,
		    "expected the algorithm hmac-sha256, hmac-sha384, "
		    "hmac-sha512 or hmac-sha224");
		return false;
	}
	if (*out == MAC_SHA1 && !session->control->conf->is_sha1_allowed) {
		session_refuse(session, ERR_BAD_VALUE,
		    "hmac-sha1 is old and needs the setting 'tsig.sha1: yes'");
		return false;
	}
	return true;
}

/* --- calls */

void
call_key_add(struct session *session, const struct json_message *message)
{
	struct key_record key = { .version = 0 };
	struct key_file file = { .len = 0 };

	if (read_name(session, message, &file.name) &&
	    read_role(session, message, &key) &&
	    read_algorithm(session, message, &file.algorithm))
		change_secret(session, &file, &key, key_add_request);
}

void
call_key_rotate(struct session *session, const struct json_message *message)
{
	struct key_record key = { .version = 0 };
	struct key_file file = { .len = 0 };

	if (read_name(session, message, &file.name) &&
	    read_algorithm(session, message, &file.algorithm))
		change_secret(session, &file, &key, key_rotate_request);
}

void
call_key_revoke(struct session *session, const struct json_message *message)
{
	struct pending *pending = pending_create();
	struct arena *arena = &pending->submission.arena;
	struct request *request = &pending->submission.request;
	struct dname name;
	struct blob before;

	if (read_name(session, message, &name) &&
	    read_before(session, &name, arena, &before) &&
	    !refuse_key(session,
		key_revoke_request(arena, request, &name, before))) {
		struct json_message *out = message_create();
		sec_random(request->id.bytes, HASH_LEN);
		const char *note = pending->submission.outcome.reason.text;
		if (session_decide(session, pending, out) && note[0] != '\0')
			message_set_text(out, "note", note);
		session_reply(session, FRAME_REPLY, out);
		message_destroy(out);
	}
	pending_destroy(pending);
}
