/* The rules of key_rule.h. The engine thread calls this. */
#include "judge/key_rule.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "registry/key.h"

#include <string.h>

enum status
key_rule_actor(struct judgement *judgement)
{
	const struct request *request = judgement->request;
	const struct actor *actor = &request->actor;
	struct draft_name *name;
	struct owner owner;
	struct key_record key;

	if (actor->key.len == 0) {
		/* users have none: see check_role */
		if (request->door != DOOR_UPDATE || actor->role == ROLE_NONE)
			return OK;
		return judgement_refuse(judgement, 0, CAUSE_NOT_AUTHORISED,
		    "an update without a key");
	}
	if (key_owner(&owner, &actor->key) != OK)
		return judgement_refuse(judgement, 0, CAUSE_KEY_UNKNOWN,
		    "no such key");
	enum status status = draft_get(&name, &judgement->draft,
	    owner_blob(&owner));
	if (status != OK)
		return status;
	if (key_read(&key, name->before.rrsets) == OK &&
	    key.state == KEY_IN_FORCE && key.version == actor->key_version &&
	    key.role == actor->role && strcmp(key.ocn, actor->ocn) == 0 &&
	    (key.until_ms == 0 || judgement->env->now_ms < key.until_ms)) {
		judgement->may = key.may;
		judgement->key_until_ms = key.until_ms;
		return OK;
	}
	return judgement_refuse(judgement, 0, CAUSE_KEY_UNKNOWN,
	    "the key is not in force as it was when the request came");
}

/* Bytes before the key's name in an owner: labels _ocn, the OCN and _key. */
enum { KEY_NAME_AT = 5 + 5 + 5 };

/* Get the key's private name. NULL if that would be too long. */
static enum status
record_of(struct draft_name **out, struct judgement *judgement,
    struct blob owner)
{
	struct blob top = key_top();
	struct owner to;

	require(owner.len > KEY_NAME_AT);
	if (owner.len - KEY_NAME_AT + top.len > OWNER_MAX) {
		*out = NULL;
		return OK;
	}
	memcpy(to.bytes, top.data, top.len);
	memcpy(to.bytes + top.len, owner.data + KEY_NAME_AT,
	    owner.len - KEY_NAME_AT);
	to.len = (uint8_t)(top.len + owner.len - KEY_NAME_AT);
	return draft_get(out, &judgement->draft, owner_blob(&to));
}

/* Read the record as it is in the draft now. */
static enum status
read_now(struct key_record *out, struct judgement *judgement,
    struct draft_name *name)
{
	const struct draft_rrset *set = draft_find(&judgement->draft, name,
	    TYPE_KEY_RECORD);

	if (set == NULL)
		return ERR_NOT_FOUND;
	return key_decode(out, set->records->rdata);
}

static enum status
put(struct judgement *judgement, struct draft_name *name, size_t at,
    struct key_record *key)
{
	uint8_t *rdata = arena_alloc(judgement->arena, KEY_RDATA_MAX);
	const struct record record = { .type = TYPE_KEY_RECORD,
		.rdata = { rdata, key_encode(rdata, key) } };

	require(key->version > 0); /* a revoked key must not come back */
	name->change = at;
	draft_clear(&judgement->draft, name);
	return draft_put(&judgement->draft, name, &record);
}

/* List a name that the OCN's administrators use for the first time. As names
 * stay for ever, an OCN may only have so many. */
static enum status
list_name(struct judgement *judgement, size_t at, const char *ocn,
    struct blob key)
{
	uint8_t *rdata = arena_alloc(judgement->arena, OWNER_MAX + 1);
	struct draft_name *list;
	struct owner owner;

	key_list_owner(&owner, ocn);
	enum status status = draft_get(&list, &judgement->draft,
	    owner_blob(&owner));
	if (status != OK)
		return status;
	const struct record record = { .type = TYPE_KEY_NAME_RECORD,
		.rdata = { rdata, key_list_encode(rdata, key) } };
	status = draft_put(&judgement->draft, list, &record);
	if (status != ERR_FULL)
		return status;
	return judgement_refuse(judgement, at, CAUSE_LIMIT,
	    "%s has given %d keys a name: use that of a revoked one again", ocn,
	    RRSET_RECORDS_MAX);
}

/*
 * Whether the key's name ends in the OCN: its first label below _key. No
 * carrier takes a name that the authority or another carrier will want.
 */
static bool
ends_in_ocn(struct blob owner, const char *ocn)
{
	const uint8_t *label = owner.data + KEY_NAME_AT;

	return owner.len >= KEY_NAME_AT + 1 + OCN_LEN && label[0] == OCN_LEN &&
	    dns_equal(label + 1, ocn, OCN_LEN);
}

enum status
key_rule_change(struct judgement *judgement, size_t at)
{
	const struct request_rr *rr = &judgement->request->changes[at];
	struct name_class class = name_classify(rr->owner);
	struct key_record old = { .version = 0 };
	struct key_record key;
	struct draft_name *name;

	require(class.kind == NAME_KEY);
	enum status status = record_of(&name, judgement, rr->owner);
	if (status != OK)
		return status;
	if (name == NULL)
		return judgement_refuse(judgement, at, CAUSE_INVALID_VALUE,
		    "the name of the key is too long");
	bool is_there = read_now(&old, judgement, name) == OK;
	bool is_its = is_there && old.role == ROLE_CARRIER &&
	    strcmp(old.ocn, class.ocn) == 0;
	bool is_in_force = is_there && old.state == KEY_IN_FORCE;
	if (rr->rclass != CLASS_IN) {
		if (!is_in_force || !is_its)
			return judgement_refuse(judgement, at,
			    CAUSE_KEY_UNKNOWN, "%s has no such key in force",
			    class.ocn);
		old.state = KEY_REVOKED;
		old.sealed = (struct blob){ .data = NULL };
		return put(judgement, name, at, &old);
	}
	/* a name stays with its first OCN: another's key must not come back as
	 * ours */
	if (is_in_force || (is_there && !is_its) || old.version == UINT32_MAX)
		return judgement_refuse(judgement, at, CAUSE_KEY_EXISTS,
		    "there is a key of that name, or was one of another");
	if (!is_there && !ends_in_ocn(rr->owner, class.ocn))
		return judgement_refuse(judgement, at, CAUSE_NOT_AUTHORISED,
		    "the names of keys that %s makes end in .%s, for example "
		    "admin.%s",
		    class.ocn, class.ocn, class.ocn);
	if (key_decode(&key, rr->rdata) != OK)
		return judgement_refuse(judgement, at, CAUSE_INVALID_VALUE,
		    "no key");
	key.version = old.version + 1;
	key.role = ROLE_CARRIER;
	memcpy(key.ocn, class.ocn, sizeof key.ocn);
	key.until_ms = judgement->key_until_ms; /* no key outlives its maker */
	key.made_ms = judgement->env->now_ms;
	status = is_there ? OK :
			    list_name(judgement, at, class.ocn, name->owner);
	return status != OK ? status : put(judgement, name, at, &key);
}

/* Whether the record takes a step that key_rule.h allows. */
static bool
is_step(const struct draft_name *name, const struct key_record *now)
{
	struct key_record old;

	if (name->before.rrsets.len == 0)
		return now->state == KEY_IN_FORCE && now->version == 1;
	if (key_read(&old, name->before.rrsets) != OK)
		return false;
	bool is_next = now->state == KEY_IN_FORCE && old.version < UINT32_MAX &&
	    now->version == old.version + 1;
	if (old.state == KEY_REVOKED)
		return is_next;
	bool is_same_owner = now->role == old.role &&
	    strcmp(now->ocn, old.ocn) == 0;
	bool is_revoked = now->state == KEY_REVOKED &&
	    now->version == old.version;
	return is_same_owner && (is_next || is_revoked);
}

static enum status
check_record(struct judgement *judgement, const struct draft_name *name)
{
	struct key_record now;

	if (blob_equal(name->before.rrsets, name->now.rrsets))
		return OK;
	if (key_read(&now, name->now.rrsets) != OK)
		return judgement_refuse(judgement, name->change,
		    CAUSE_INVALID_VALUE,
		    "a key's name has one key record, which is revoked but "
		    "never deleted");
	if (!is_step(name, &now))
		return judgement_refuse(judgement, name->change,
		    CAUSE_KEY_EXISTS,
		    "the key was changed by somebody else meanwhile");
	return OK;
}

enum status
key_rule_records(struct judgement *judgement)
{
	for (const struct draft_name *name = judgement->draft.names;
	     name != NULL; name = name->next) {
		if (!name->is_written ||
		    !owner_is_at_or_below(name->owner, key_top()))
			continue;
		enum status status = check_record(judgement, name);
		if (status != OK)
			return status;
	}
	return OK;
}
