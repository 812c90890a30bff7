/* Follows the events of keys, to learn which ones descend from a stolen key. */
#include "api/history/stolen_keys.h"

#include "model/key.h"

static json_int_t
position_of(const struct history_entry *entry)
{
	return (json_int_t)(entry->slot * CHANGESET_TRANSACTIONS_MAX + entry->at);
}

void
stolen_keys_init(struct stolen_keys *out)
{
	*out = (struct stolen_keys){ .named = json_object(), .replaced = json_object() };
}

void
stolen_keys_add(struct stolen_keys *keys, const struct dname *name)
{
	char text[NAME_TEXT_MAX];

	json_object_set_new(keys->named, key_format(text, name), json_integer(0));
}

void
stolen_keys_find_revocation(struct stolen_keys *keys, const struct history_entry *entry)
{
	struct event_reader reader;
	struct history_event event;

	for (events_begin(&reader, entry->events); events_next(&reader, &event);
	    events_skip_run(&reader)) {
		if (event.kind != EVENT_KEY_REVOKED)
			continue;
		json_t *revoked_at = json_object_getn(
		    keys->named, (const char *)event.detail.data, event.detail.len);
		if (revoked_at != NULL)
			json_integer_set(revoked_at, position_of(entry));
	}
}

void
stolen_keys_begin_pass(struct stolen_keys *keys)
{
	json_decref(keys->working);
	keys->working = keys->covered;
	keys->covered = json_object();
}

static bool
is_signed_by_thief(struct stolen_keys *keys, const struct history_entry *entry)
{
	char name[NAME_TEXT_MAX];

	if (entry->key.len == 0)
		return false;
	const json_t *named = json_object_get(keys->named, key_format(name, &entry->key));
	const json_int_t revoked_at = json_integer_value(named);
	if (named != NULL && (revoked_at == 0 || position_of(entry) <= revoked_at))
		return true;
	if (named != NULL)
		json_object_set_new(keys->replaced, name, json_integer(position_of(entry)));
	return json_object_get(keys->covered, name) != NULL;
}

bool
stolen_keys_follow(struct stolen_keys *keys, const struct history_entry *entry)
{
	const json_int_t position = position_of(entry);
	const bool is_covered = is_signed_by_thief(keys, entry);
	struct event_reader reader;
	struct history_event event;

	for (events_begin(&reader, entry->events); events_next(&reader, &event);
	    events_skip_run(&reader)) {
		const char *name = (const char *)event.detail.data;
		const size_t len = event.detail.len;
		if (event.kind != EVENT_KEY_CREATED && event.kind != EVENT_KEY_REVOKED)
			continue;
		const json_t *works_since = json_object_getn(keys->working, name, len);
		if (event.kind == EVENT_KEY_REVOKED || !is_covered)
			json_object_deln(keys->covered, name, len);
		else if (json_object_getn(keys->covered, name, len) == NULL &&
		    (works_since == NULL || position < json_integer_value(works_since)))
			json_object_setn_new(keys->covered, name, len, json_integer(position));
	}
	return is_covered;
}

void
stolen_keys_fini(struct stolen_keys *keys)
{
	json_decref(keys->named);
	json_decref(keys->replaced);
	json_decref(keys->covered);
	json_decref(keys->working);
}
