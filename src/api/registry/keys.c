/*
 * The routes of TSIG keys. They build the same requests that a client could send by DNS UPDATE
 * (doc/reference/update.md), so rules/access/key_rule.h decides who may do what. The registrar
 * chooses each secret, stores it encrypted, and shows it only in the answer to the call that
 * creates or rotates the key.
 */
#include "api/routes.h"

#include "api/numbers/number_lookup.h"
#include "api/registry/plan.h"
#include "api/registry/rows.h"
#include "base/check.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "csv/date_spelling.h"
#include "dns/rdata.h"
#include "model/event.h"
#include "model/attribute.h"
#include "replica/service/service.h"

#include <string.h>

#define CARRIER_KEY_NEEDS                                                                          \
	"A carrier's key has a scope (read, change, port or all), and a name that ends in its "    \
	"OCN, such as billing.1510"

enum { KEY_NAME_MAX = 227 }; /* bytes; a longer name would not fit in change_owner */

/* A key that a call is about. */
struct key {
	struct dname name;
	struct owner owner; /* the private name at which `record` is stored */
	struct key_record record;
};

/* --- reading */

static json_t *
describe(struct http_call *call, const struct dname *name, const struct key_record *key)
{
	const unsigned day = key_use_day(call->service->key_use, name);
	const bool is_carrier = key->role == ROLE_CARRIER;
	char date[DATE_TEXT];
	struct dname creator;

	return json_pack("{so,ss,ss*,ss*,so*,so*,so*,ss*,ss,so,sI}", "name", http_dname(name),
	    "role", key_role_name(key->role, key->scope), "ocn", is_carrier ? key->ocn : NULL,
	    "scope", is_carrier ? key_scope_name(key->scope) : NULL, "expires",
	    key->until_ms == 0 ? NULL : http_time(key->until_ms), "user",
	    key->user.len == 0 ? NULL : http_string(key->user.data, key->user.len), "created_by",
	    key_name(&creator, key->creator) ? http_dname(&creator) : NULL,
	    "last_used", /* ignore a use before the day on which this secret was made */
	    day >= key->made_ms / DAY_MS && day > 0 ? date_format(date, day * DAY_MS) : NULL,
	    "algorithm", mac_name(key->algorithm), "created", http_time(key->made_ms), "version",
	    (json_int_t)key->version);
}

/* Set a key's name and owner. @return false: the text is not a valid key name. */
static bool
parse_name(struct key *out, const char *text)
{
	return text != NULL && dname_parse(&out->name, text, strlen(text), NULL) == OK &&
	    out->name.len <= KEY_NAME_MAX + 1 && key_owner(&out->owner, &out->name) == OK &&
	    key_name(&out->name, owner_blob(&out->owner)); /* in lower case */
}

/* Get a key's record. @return as service_get and key_read. */
static enum status
load(struct http_call *call, struct key *key)
{
	struct node node;

	enum status status =
	    service_get(call->service, owner_blob(&key->owner), &call->arena, &node);
	return status == OK ? key_read(&key->record, node.rrsets) : status;
}

struct listing {
	struct rows rows;
	struct key cursor;
	bool is_full;
};

static enum status
list_key(void *arg, struct blob owner, const struct node *node)
{
	struct listing *listing = arg;
	struct http_call *call = listing->rows.call;
	const char *ocn = http_parameter(call, "carrier");
	struct key_record key;
	struct dname name;

	if (owner_compare(owner, owner_blob(&listing->cursor.owner)) > 0 &&
	    key_name(&name, owner) && key_read(&key, node->rrsets) == OK &&
	    key.state == KEY_ACTIVE && number_may_read(call, key.ocn) &&
	    (ocn == NULL || strcmp(ocn, key.ocn) == 0))
		listing->is_full = !rows_add(&listing->rows, describe(call, &name, &key));
	return listing->is_full ? ERR_FULL : OK;
}

void
http_list_keys(struct http_call *call)
{
	static const char *const columns[] = { "name", "role", "ocn", "scope", "expires", "user",
		"created_by", "last_used", "algorithm", "created", "version", NULL };
	struct listing listing = { .is_full = false };
	struct reason reason = { "" };
	enum status status = ERR_BAD_VALUE;

	if (!rows_begin(&listing.rows, call, columns))
		return;
	if (listing.rows.cursor == NULL || parse_name(&listing.cursor, listing.rows.cursor))
		status = service_walk(call->service, key_subtree(), list_key, &listing, &reason);
	rows_end(&listing.rows, listing.is_full ? OK : status, &reason);
}

/* --- parts of changes */

/*
 * Find a key that the call revokes or rotates. A key that is already revoked is accepted, because
 * the client may be retrying the call. @return false: the call is refused.
 */
static bool
find(struct http_call *call, struct key *out, const char *name)
{
	enum status status = parse_name(out, name) ? load(call, out) : ERR_NOT_FOUND;

	if (status == ERR_NOT_FOUND || (status == OK && !number_may_read(call, out->record.ocn)))
		return http_refuse(call, 404, ERROR_CODE_KEY_UNKNOWN, NULL,
		    "there is no active key %.100s", name != NULL ? name : "");
	return status == OK || http_fail(call, status, NULL);
}

/* Add a TXT record about a key to the call's request. If `text` is NULL, add the deletion of the
 * key instead. */
static void
add_change(struct http_call *call, const struct key *key, const char *text)
{
	const struct owner owner = key_change_owner(owner_blob(&key->owner), &key->record);

	if (text != NULL)
		http_change_add_txt(call, SECTION_UPDATE, owner, CLASS_IN, 0, text);
	else
		http_change_delete(call, owner_blob(&owner), TYPE_TXT);
}

/* Derive a key's new secret from the call, and write it in base64. A retry of the call gets the
 * same secret. */
static char *
derive_secret(char out[KEY_BASE64_TEXT], struct http_call *call, const struct key *key)
{
	struct key_file file = { .algorithm = key->record.algorithm };
	char label[NAME_TEXT_MAX];

	file.len = mac_len(file.algorithm);
	http_derive(call, dname_format(label, sizeof label, &key->name), file.secret, file.len);
	key_secret_format(out, &file);
	sec_wipe(&file, sizeof file);
	return out;
}

static void
add_secret(struct http_call *call, const struct key *key)
{
	char secret[KEY_BASE64_TEXT];
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "%s:%s", mac_name(key->record.algorithm),
	    derive_secret(secret, call, key));
	add_change(call, key, text);
	sec_wipe(secret, sizeof secret);
	sec_wipe(text, sizeof text);
}

/* Describe a key after the change that gave it a secret. */
static json_t *
describe_with_secret(struct http_call *call, const struct key *key)
{
	char text[KEY_BASE64_TEXT];
	struct key stored = *key;

	if (call->is_dry_run || call->change->answer.rcode != RCODE_NOERROR)
		return describe(call, &key->name, &key->record);
	json_t *result =
	    describe(call, &key->name, load(call, &stored) == OK ? &stored.record : &key->record);
	json_object_set_new(result, "secret", json_string(derive_secret(text, call, key)));
	sec_wipe(text, sizeof text);
	return result;
}

/* Set a key's algorithm, or keep the present one if `name` is NULL.
 * @return false: the call is refused. */
static bool
read_algorithm(struct http_call *call, struct key *key, const char *name)
{
	return name == NULL || mac_find(&key->record.algorithm, name, strlen(name)) ||
	    http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/algorithm",
		"expected the algorithm hmac-sha256, hmac-sha384, hmac-sha512 or hmac-sha224");
}

/* --- creating */

/* Set a key's role and OCN, which default to the caller's. @return false: the call is refused. */
static bool
read_role(struct http_call *call, struct key_record *key, const char *role, const char *ocn)
{
	if (role == NULL)
		key->role = ocn != NULL ? ROLE_CARRIER : call->actor.role;
	else if (!key_set_role(key, blob_of_text(role)))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/role",
		    "expected authority, carrier, transfer or reader");
	if (ocn == NULL && key->role == ROLE_CARRIER)
		ocn = http_default_carrier(call);
	if (key->role == ROLE_CARRIER && (ocn == NULL || ocn[0] == '\0'))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/ocn",
		    "which carrier is the key for? Give its OCN. " CARRIER_KEY_NEEDS);
	if (ocn != NULL && (key->role != ROLE_CARRIER || !ocn_is_valid(blob_of_text(ocn))))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/ocn",
		    "'%.40s' is invalid; only a carrier's key has an OCN, of 1 to 16 "
		    "characters of 0-9 and A-Z",
		    ocn);
	snprintf(key->ocn, sizeof key->ocn, "%s", ocn != NULL ? ocn : "");
	return true;
}

/* Add "name=value" to the call's request, unless `value` is NULL. Also apply it to key->record,
 * because a dry run shows that record.
 * @param field the JSON pointer for an error.
 * @return false: the call is refused. */
static bool
add_setting(
    struct http_call *call, struct key *key, const char *name, const char *value, const char *field)
{
	char *txt = arena_alloc(&call->arena, ATTRIBUTE_RDATA_MAX);

	if (value == NULL)
		return true;
	const size_t len =
	    (size_t)snprintf(txt + 1, ATTRIBUTE_RDATA_MAX - 1, "%s=%.100s", name, value);
	txt[0] = (char)len;
	add_change(call, key, txt + 1);
	return key_apply_setting(&key->record, (struct blob){ (const uint8_t *)txt, len + 1 }) ||
	    http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field, "'%.70s' is invalid: %s", value,
		KEY_SETTINGS_TEXT);
}

/* Like add_setting, for the member `expires`. The rules know only one spelling of a date. */
static bool
add_expiry(struct http_call *call, struct key *key, const char *text)
{
	char date[DATE_TEXT];
	struct period period;
	struct reason why;

	if (text == NULL)
		return true;
	if (!date_spelling_read_period(&period, text, &why))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/expires",
		    "'%.70s' is invalid: %s", text, why.text);
	if (date_spelling_is_day(period))
		text = date_format(date, period.first_ms);
	return add_setting(call, key, "until", text, "/expires");
}

void
http_create_key(struct http_call *call)
{
	struct key *key = arena_alloc(&call->arena, sizeof *key);
	const char *name = NULL;
	const char *role = NULL;
	const char *ocn = NULL;
	const char *scope = NULL;
	const char *expires = NULL;
	const char *user = NULL;
	const char *algorithm = NULL;

	key->record = (struct key_record){ .scope = KEY_SCOPE_ALL,
		.version = 1,
		.algorithm = MAC_SHA256,
		.made_ms = clock_wall_ms() };
	if (!http_unpack(call, "{ss,s?s,s?s,s?s,s?s,s?s,s?s}", "name", &name, "role", &role, "ocn",
		&ocn, "scope", &scope, "expires", &expires, "user", &user, "algorithm",
		&algorithm) ||
	    !read_role(call, &key->record, role, ocn) || !read_algorithm(call, key, algorithm))
		return;
	if (!parse_name(key, name)) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/name",
		    "expected a domain name of at most %d bytes", KEY_NAME_MAX);
		return;
	}
	if (scope == NULL && key->record.role == ROLE_CARRIER && call->caller != CALLER_OPERATOR) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, "/scope",
		    "which rights does the key need? " CARRIER_KEY_NEEDS);
		return;
	}
	add_secret(call, key);
	if (!add_setting(call, key, "scope", scope, "/scope") || !add_expiry(call, key, expires) ||
	    !add_setting(call, key, "user", user, "/user"))
		return;
	if (key->record.role == ROLE_CARRIER)
		carrier_create_if_unknown(call, key->record.ocn);
	http_submit(call);
	http_change_reply(call, 201, describe_with_secret(call, key));
}

/* --- rotating */

void
http_rotate_keys(struct http_call *call)
{
	const char *algorithm = NULL;
	const char *expires = NULL;
	json_t *names = NULL;

	if (!http_unpack(call, "{so,s?s,s?s}", "names", &names, "expires", &expires, "algorithm",
		&algorithm))
		return;
	const size_t n = json_array_size(names);
	if (n == 0 || n > UPDATE_PINS_MAX) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, "/names",
		    "expected the names of 1 to %d keys", UPDATE_PINS_MAX);
		return;
	}
	struct key *keys = arena_alloc(&call->arena, n * sizeof *keys);
	for (size_t i = 0; i < n; i++) {
		if (!find(call, &keys[i], json_string_value(json_array_get(names, i))) ||
		    !read_algorithm(call, &keys[i], algorithm))
			return;
		/* A session must not rotate its own key, because it would learn a secret that
		 * outlives the session. */
		if (call->is_session && dname_equal(&keys[i].name, &call->actor.key)) {
			http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, "/names",
			    "a session cannot rotate its own key: send the key's secret, or ask "
			    "its creator");
			return;
		}
		add_change(call, &keys[i], NULL);
		add_secret(call, &keys[i]);
		if (!add_expiry(call, &keys[i], expires))
			return;
	}
	http_submit(call);
	json_t *items = json_array();
	for (size_t i = 0; i < n; i++)
		json_array_append_new(items, describe_with_secret(call, &keys[i]));
	http_change_reply(call, 200, json_pack("{so}", "items", items));
}

/* --- revoking */

/* If a transaction changes `key`, append the other keys that it changes to `names`.
 * @return whether the transaction changes `key`. */
static bool
add_descendants(json_t *names, const struct transaction *transaction, const struct key *key)
{
	struct dname name;

	if (!transaction_changes_below(transaction, owner_blob(&key->owner)))
		return false;
	for (size_t i = 0; i < transaction->n_changes; i++) {
		if (key_name(&name, transaction->changes[i].owner) &&
		    !dname_equal(&name, &key->name))
			json_array_append_new(names, http_dname(&name));
	}
	return true;
}

/* Append to `names` the keys that `events` revoke. Skip names[0], the key that the client named. */
static void
add_revoked(json_t *names, struct blob events)
{
	const char *first = json_string_value(json_array_get(names, 0));
	struct event_reader reader;
	struct history_event event;

	events_begin(&reader, events);
	while (events_next(&reader, &event)) {
		if (event.kind == EVENT_KEY_REVOKED && !blob_is(event.detail, first))
			json_array_append_new(
			    names, http_string((const char *)event.detail.data, event.detail.len));
	}
}

/* Answer with the revoked key and the keys that were revoked with it. The list comes from the
 * changeset, so it is complete even if the call is a retry. A dry run has no changeset, so its list
 * comes from its events. */
static void
reply_revoked(struct http_call *call, const struct key *key)
{
	json_t *names = json_pack("[o]", http_dname(&key->name));
	const struct transaction *transactions = NULL;
	struct changeset_header header;
	struct blob value;
	size_t n = 0;

	if (call->is_dry_run) {
		add_revoked(names, call->change->submission.outcome.dry_events);
	} else if (service_changeset(
		       call->service, call->change->submission.slot, &call->arena, &value) != OK ||
	    changeset_decode(&call->arena, &header, &transactions, &n, value) != OK) {
		n = 0;
	}
	for (size_t i = 0; i < n; i++) {
		if (add_descendants(names, &transactions[i], key))
			break;
	}
	http_change_reply(call, 200, json_pack("{so}", "revoked", names));
}

void
http_revoke_key(struct http_call *call)
{
	struct key *key = arena_alloc(&call->arena, sizeof *key);
	bool is_forced = false;

	if (!http_parameter_flag(call, "force", &is_forced) || !find(call, key, call->args[0]))
		return;
	if (is_forced)
		http_change_add_flag(call, "_force");
	add_change(call, key, NULL);
	if (http_submit(call) || http_change_refuse(call))
		reply_revoked(call, key);
}
