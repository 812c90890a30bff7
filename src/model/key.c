/*
 * Encodes key records, builds the requests that write them directly, and
 * implements the keyring.
 */
#include "model/key.h"

#include "base/arena.h"
#include "base/check.h"
#include "base/rfc3339.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/secrets.h"

#include <string.h>

enum {
	KEY_LAYOUT = 1,
	KEY_HEADER_LEN = 34, /* bytes before the sealed secret */
};

static const uint8_t subtree[] = "\11_registry\4_key";
enum { SUBTREE_LEN = sizeof subtree - 1 };

static const struct dname root = { .len = 1, .bytes = { 0 } };

char *
key_format(char out[NAME_TEXT_MAX], const struct dname *name)
{
	const size_t len = strnlen(dname_format(out, NAME_TEXT_MAX, name), UINT8_MAX + 1) - 1;

	out[len] = '\0';
	for (size_t i = 0; i < len; i++)
		out[i] = (char)dns_lower((uint8_t)out[i]);
	return out;
}

struct blob
key_subtree(void)
{
	return (struct blob){ .data = subtree, .len = SUBTREE_LEN };
}

struct owner
key_change_owner(struct blob key, const struct key_record *record)
{
	const size_t skip = key_subtree().len;
	struct owner owner = { .len = 0 };
	const bool has_ocn = record->ocn[0] != '\0';
	const char *group = has_ocn ? record->ocn : key_role_name(record->role, record->scope);
	char label[1 + OCN_TEXT] = "_";

	ensure(strlen(group) < OCN_TEXT);
	memcpy(has_ocn ? label : label + 1, group, strlen(group) + 1);
	const bool is_pushed = owner_push(&owner, "_ocn", 4) == OK &&
	    owner_push(&owner, label, strlen(label)) == OK && owner_push(&owner, "_key", 4) == OK;
	ensure(is_pushed && owner.len + key.len - skip <= OWNER_MAX);
	memcpy(owner.bytes + owner.len, key.data + skip, key.len - skip);
	owner.len = (uint8_t)(owner.len + key.len - skip);
	return owner;
}

void
key_list_owner(struct owner *out, const char *ocn)
{
	*out = (struct owner){ .len = 0 };
	bool is_pushed = owner_push(out, "_registry", 9) == OK &&
	    owner_push(out, "_keys", 5) == OK &&
	    (ocn[0] == '\0' || owner_push(out, ocn, strlen(ocn)) == OK);
	ensure(is_pushed);
}

void
key_user_owner(struct owner *out, struct blob user)
{
	*out = (struct owner){ .len = 0 };
	bool is_pushed = owner_push(out, "_registry", 9) == OK &&
	    owner_push(out, "_user", 5) == OK && owner_push(out, user.data, user.len) == OK;
	ensure(is_pushed);
}

size_t
key_list_encode(uint8_t *out, struct blob key)
{
	require(key.len <= OWNER_MAX);
	out[0] = KEY_LAYOUT;
	memcpy(out + 1, key.data, key.len);
	return 1 + key.len;
}

static bool
is_key_owner(struct blob owner)
{
	struct dname name;

	return owner_is_valid(owner) && key_name(&name, owner);
}

struct blob
key_list_decode(struct blob rdata)
{
	if (rdata.len == 0)
		return rdata;
	struct blob key = { rdata.data + 1, rdata.len - 1 };
	return is_key_owner(key) ? key : (struct blob){ .data = NULL };
}

enum status
key_owner(struct owner *out, const struct dname *name)
{
	struct owner below;

	enum status status = owner_from_dname(&below, name, &root);
	if (status != OK)
		return status;
	if (below.len == 0)
		return ERR_BAD_VALUE;
	if (below.len > OWNER_MAX - SUBTREE_LEN)
		return ERR_TOO_LONG;
	memcpy(out->bytes, subtree, SUBTREE_LEN);
	memcpy(out->bytes + SUBTREE_LEN, below.bytes, below.len);
	out->len = (uint8_t)(SUBTREE_LEN + below.len);
	return OK;
}

bool
key_name(struct dname *out, struct blob owner)
{
	if (owner.len <= SUBTREE_LEN || memcmp(owner.data, subtree, SUBTREE_LEN) != 0)
		return false;
	struct blob below = { .data = owner.data + SUBTREE_LEN, .len = owner.len - SUBTREE_LEN };
	return owner_to_dname(out, below, &root) == OK;
}

static bool
state_is_known(unsigned state)
{
	return state == KEY_ACTIVE || state == KEY_REVOKED;
}

static bool
role_has_key(unsigned role)
{
	return role == ROLE_AUTHORITY || role == ROLE_CARRIER || role == ROLE_TRANSFER;
}

static bool
is_user(struct blob user)
{
	return user.len <= KEY_USER_MAX && utf8_is_text(user.data, user.len);
}

/* Whether the fields of a key are valid and consistent with each other. */
static bool
is_valid(const struct key_record *key)
{
	struct blob ocn = blob_of_text(key->ocn);
	bool ocn_fits = key->role == ROLE_CARRIER ? ocn_is_valid(ocn) : ocn.len == 0;

	return key->version > 0 && state_is_known(key->state) && role_has_key(key->role) &&
	    ocn_fits && key->scope <= KEY_SCOPE_READ && mac_len(key->algorithm) > 0 &&
	    key->sealed.len <= KEY_SEALED_MAX &&
	    (key->sealed.len > 0) == (key->state == KEY_ACTIVE) && is_user(key->user) &&
	    (key->creator.len == 0 || is_key_owner(key->creator));
}

size_t
key_encode(uint8_t *out, const struct key_record *key)
{
	require(is_valid(key));
	memset(out, 0, KEY_HEADER_LEN);
	out[0] = KEY_LAYOUT;
	put_u32(out + 1, key->version);
	out[5] = (uint8_t)key->state;
	out[6] = (uint8_t)key->role;
	out[7] = (uint8_t)key->algorithm;
	memcpy(out + 8, key->ocn, strlen(key->ocn));
	put_u64(out + 24, key->made_ms);
	put_u16(out + 32, (uint16_t)key->sealed.len);
	if (key->sealed.len > 0)
		memcpy(out + KEY_HEADER_LEN, key->sealed.data, key->sealed.len);
	size_t len = KEY_HEADER_LEN + key->sealed.len;
	out[len] = (uint8_t)key->scope;
	put_u64(out + len + 1, key->until_ms);
	out[len + 9] = (uint8_t)key->user.len;
	len += 10;
	if (key->user.len > 0)
		memcpy(out + len, key->user.data, key->user.len);
	len += key->user.len;
	if (key->creator.len > 0)
		memcpy(out + len, key->creator.data, key->creator.len);
	return len + key->creator.len;
}

enum status
key_decode(struct key_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct key_record key = { .version = 0 };

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != KEY_LAYOUT)
		return layout > KEY_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	key.version = read_u32(&r);
	unsigned state = read_u8(&r);
	unsigned role = read_u8(&r);
	unsigned algorithm = read_u8(&r);
	read_bytes(&r, key.ocn, OCN_MAX);
	key.made_ms = read_u64(&r);
	key.sealed = read_blob(&r, read_u16(&r));
	key.scope = (enum key_scope)read_u8(&r);
	key.until_ms = read_u64(&r);
	key.user = read_blob(&r, read_u8(&r));
	key.creator = read_blob(&r, reader_left(&r));
	if (!reader_done(&r) || !state_is_known(state) || !role_has_key(role))
		return ERR_MALFORMED;
	key.state = (enum key_state)state;
	key.role = (enum role)role;
	key.algorithm = (enum mac_algorithm)algorithm;
	if (!is_valid(&key))
		return ERR_MALFORMED;
	*out = key;
	return OK;
}

enum status
key_read(struct key_record *out, struct blob rrsets)
{
	struct blob rdata;

	enum status status = rrset_only(rrsets, TYPE_KEY_RECORD, &rdata);
	return status == OK ? key_decode(out, rdata) : status;
}

enum status
key_replace_request(struct arena *arena, struct request *out, const struct dname *name,
    const struct key_record *key, struct blob before)
{
	struct owner owner;

	enum status status = key_owner(&owner, name);
	if (status != OK)
		return status;
	struct blob at = { arena_copy(arena, owner.bytes, owner.len), owner.len };
	struct request_rr *rrs = arena_alloc(arena, 3 * sizeof *rrs);
	uint8_t *rdata = arena_alloc(arena, KEY_RDATA_MAX);
	struct blob old = { .len = 0 };
	if (rrset_only(before, TYPE_KEY_RECORD, &old) == OK)
		old.data = arena_copy(arena, old.data, old.len);
	/* Require that the name still has exactly the old record (RFC 2136 2.4.2), or still has no
	 * records (2.4.5). */
	if (old.len > 0)
		rrs[0] = (struct request_rr){
			.owner = at, .type = TYPE_KEY_RECORD, .rclass = CLASS_IN, .rdata = old
		};
	else
		rrs[0] = (struct request_rr){ .owner = at, .type = TYPE_ANY, .rclass = CLASS_NONE };
	rrs[1] = (struct request_rr){ .owner = at, .type = TYPE_KEY_RECORD, .rclass = CLASS_ANY };
	rrs[2] = (struct request_rr){ .owner = at,
		.type = TYPE_KEY_RECORD,
		.rclass = CLASS_IN,
		.rdata = { rdata, key_encode(rdata, key) } };
	out->prereqs = rrs;
	out->n_prereqs = 1;
	out->changes = rrs + 1;
	out->n_changes = 2;
	return OK;
}

enum status
key_add_request(struct arena *arena, struct request *out, const struct dname *name,
    struct key_record *key, struct blob before)
{
	struct key_record old;

	key->version = 1;
	key->state = KEY_ACTIVE;
	if (before.len > 0) {
		enum status status = key_read(&old, before);
		if (status != OK)
			return status;
		if (old.state == KEY_ACTIVE)
			return ERR_EXISTS;
		if (old.version == UINT32_MAX)
			return ERR_BAD_VALUE;
		key->version = old.version + 1;
	}
	if (!is_valid(key))
		return ERR_BAD_VALUE;
	return key_replace_request(arena, out, name, key, before);
}

const char *
key_scope_name(enum key_scope scope)
{
	if (scope == KEY_SCOPE_ALL)
		return "all";
	if (scope == KEY_SCOPE_PORT)
		return "port";
	return scope == KEY_SCOPE_CHANGE ? "change" : "read";
}

static const struct {
	const char *name;
	enum role role;
	enum key_scope scope;
} roles[] = {
	{ "reader", ROLE_AUTHORITY, KEY_SCOPE_READ },
	{ "authority", ROLE_AUTHORITY, KEY_SCOPE_ALL },
	{ "carrier", ROLE_CARRIER, KEY_SCOPE_ALL },
	{ "transfer", ROLE_TRANSFER, KEY_SCOPE_ALL },
};

const char *
key_role_name(enum role role, enum key_scope scope)
{
	for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++) {
		if (roles[i].role == role && scope >= roles[i].scope)
			return roles[i].name;
	}
	return "none";
}

bool
key_set_role(struct key_record *key, struct blob name)
{
	for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++) {
		if (blob_is(name, roles[i].name)) {
			key->role = roles[i].role;
			key->scope = roles[i].scope;
			return true;
		}
	}
	return false;
}

/* Get what follows a prefix in a TXT record of one string. */
static bool
value_after(struct blob *out, const char *prefix, struct blob txt)
{
	size_t at = 1 + strlen(prefix);

	if (txt.len < at || txt.data[0] != txt.len - 1 || memcmp(txt.data + 1, prefix, at - 1) != 0)
		return false;
	*out = (struct blob){ txt.data + at, txt.len - at };
	return true;
}

bool
key_is_setting(struct blob txt)
{
	struct blob value;

	return value_after(&value, "scope=", txt) || value_after(&value, "until=", txt) ||
	    value_after(&value, "user=", txt);
}

/* Read a time, or a date, which means the last second of that day. */
static bool
read_expiry(uint64_t *out_ms, struct blob value)
{
	char text[UINT8_MAX + 1] = "";
	struct period period;

	if (value.len >= sizeof text)
		return false;
	memcpy(text, value.data, value.len);
	if (strlen(text) != value.len || !rfc3339_parse_period(&period, text))
		return false;
	*out_ms = period.last_ms / 1000 * 1000;
	return true;
}

bool
key_apply_setting(struct key_record *key, struct blob txt)
{
	struct blob value;

	/* Refuse the time 0, which would be stored as "never expires". */
	if (value_after(&value, "until=", txt))
		return read_expiry(&key->until_ms, value) && key->until_ms > 0;
	if (value_after(&key->user, "user=", txt))
		return is_user(key->user);
	if (key->role != ROLE_CARRIER || !value_after(&value, "scope=", txt))
		return false;
	for (enum key_scope scope = KEY_SCOPE_ALL; scope <= KEY_SCOPE_READ; scope++) {
		if (blob_is(value, key_scope_name(scope))) {
			key->scope = scope;
			return true;
		}
	}
	return false;
}

bool
key_is_within(const struct key_record *key, const struct key_record *other)
{
	return key->scope >= other->scope &&
	    (other->until_ms == 0 || (key->until_ms != 0 && key->until_ms <= other->until_ms));
}

bool
key_is_resealed(const struct key_record *old, const struct key_record *now)
{
	uint8_t expected[KEY_RDATA_MAX];
	uint8_t actual[KEY_RDATA_MAX];
	struct key_record resealed = *old;

	if (old->state != KEY_ACTIVE ||
	    secrets_version_of(now->sealed) <= secrets_version_of(old->sealed))
		return false;
	resealed.sealed = now->sealed;
	return blob_equal((struct blob){ expected, key_encode(expected, &resealed) },
	    (struct blob){ actual, key_encode(actual, now) });
}

/* --- the keyring: a sorted array of keys in its own arena */

enum { KEYRING_FIRST = 16 }; /* initial capacity, in keys */

struct keyring {
	struct arena arena; /* also holds this struct */
	const struct mac_ops *mac;
	struct keyring_key **keys; /* sorted by name */
	size_t n;
	size_t capacity;
};

/* Sort order: by length, then by bytes, ignoring case. */
static int
compare(const struct dname *a, const struct dname *b)
{
	if (a->len != b->len)
		return a->len < b->len ? -1 : 1;
	for (size_t i = 0; i < a->len; i++) {
		uint8_t x = dns_lower(a->bytes[i]);
		uint8_t y = dns_lower(b->bytes[i]);
		if (x != y)
			return x < y ? -1 : 1;
	}
	return 0;
}

/* Find a name or its insertion point. @return true if it was found. */
static bool
search(const struct keyring *keyring, const struct dname *name, size_t *at)
{
	size_t low = 0;
	size_t high = keyring->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = compare(name, &keyring->keys[middle]->tsig.name);
		if (order == 0) {
			*at = middle;
			return true;
		}
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	*at = low;
	return false;
}

struct keyring *
keyring_create(const struct mac_ops *mac, const struct keyring *from)
{
	struct arena arena;

	arena_init(&arena);
	struct keyring *keyring = arena_alloc(&arena, sizeof *keyring);
	keyring->arena = arena;
	keyring->mac = mac;
	size_t n = keyring_count(from);
	keyring->keys = arena_grow(
	    &keyring->arena, NULL, &keyring->capacity, n + KEYRING_FIRST, sizeof *keyring->keys);
	for (size_t i = 0; i < n; i++) {
		struct keyring_key *key = arena_copy(&keyring->arena, from->keys[i], sizeof *key);
		key->tsig.mac = mac->hold(key->tsig.mac);
		keyring->keys[i] = key;
	}
	keyring->n = n;
	return keyring;
}

void
keyring_destroy(struct keyring *keyring)
{
	if (keyring == NULL)
		return;
	for (size_t i = 0; i < keyring->n; i++)
		keyring->mac->release(keyring->keys[i]->tsig.mac);
	struct arena arena = keyring->arena;
	arena_fini(&arena); /* this also frees *keyring */
}

void
keyring_put(struct keyring *keyring, const struct keyring_key *key)
{
	size_t at;

	struct keyring_key *copy = arena_copy(&keyring->arena, key, sizeof *key);
	for (size_t i = 0; i < copy->tsig.name.len; i++)
		copy->tsig.name.bytes[i] = dns_lower(key->tsig.name.bytes[i]);
	if (search(keyring, &key->tsig.name, &at)) {
		keyring->mac->release(keyring->keys[at]->tsig.mac);
		keyring->keys[at] = copy;
		return;
	}
	keyring->keys = arena_grow(&keyring->arena, keyring->keys, &keyring->capacity,
	    keyring->n + 1, sizeof *keyring->keys);
	memmove(
	    &keyring->keys[at + 1], &keyring->keys[at], (keyring->n - at) * sizeof *keyring->keys);
	keyring->keys[at] = copy;
	keyring->n++;
}

void
keyring_set_sign_outs(
    struct keyring *keyring, const struct dname *name, const struct sign_outs *list)
{
	size_t at;

	if (search(keyring, name, &at))
		keyring->keys[at]->sign_outs = *list;
}

void
keyring_drop(struct keyring *keyring, const struct dname *name)
{
	size_t at;

	if (!search(keyring, name, &at))
		return;
	keyring->mac->release(keyring->keys[at]->tsig.mac);
	keyring->n--;
	memmove(
	    &keyring->keys[at], &keyring->keys[at + 1], (keyring->n - at) * sizeof *keyring->keys);
}

const struct keyring_key *
keyring_find(const struct keyring *keyring, const struct dname *name)
{
	size_t at;

	if (keyring == NULL || !search(keyring, name, &at))
		return NULL;
	return keyring->keys[at];
}

const struct keyring_key *
keyring_find_user(const struct keyring *keyring, const char *user)
{
	for (size_t i = 0; i < keyring_count(keyring) && user[0] != '\0'; i++) {
		if (strcmp(keyring->keys[i]->user, user) == 0)
			return keyring->keys[i];
	}
	return NULL;
}

size_t
keyring_count(const struct keyring *keyring)
{
	return keyring == NULL ? 0 : keyring->n;
}

void
keyring_actor(struct actor *out, const struct keyring_key *key)
{
	*out = (struct actor){
		.role = key->role,
		.key = key->tsig.name,
		.key_version = key->version,
	};
	memcpy(out->ocn, key->ocn, sizeof out->ocn);
}
