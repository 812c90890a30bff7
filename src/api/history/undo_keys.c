/* Follows the events of keys, to learn which ones descend from a stolen key. */
#include "api/history/undo_keys.h"

#include "model/key.h"

static json_int_t
position_of(const struct history_entry *entry)
{
	return (json_int_t)(entry->slot * CHANGESET_TRANSACTIONS_MAX + entry->at);
}

void
undo_keys_find_revocation(struct undo_keys *keys, const struct history_entry *entry)
{
	char text[NAME_TEXT_MAX];
	struct event_reader reader;
	struct history_event event;

	for (events_begin(&reader, entry->events); events_next(&reader, &event);
	    events_skip_run(&reader)) {
		if (event.kind == EVENT_KEY_REVOKED &&
		    blob_is(event.detail, key_format(text, &keys->named)))
			keys->revoked_at = position_of(entry);
	}
}

void
undo_keys_begin_pass(struct undo_keys *keys)
{
	json_decref(keys->working);
	keys->working = keys->covered;
	keys->covered = json_object();
}

bool
undo_keys_follow(struct undo_keys *keys, const struct history_entry *entry, bool is_visible)
{
	const json_int_t position = position_of(entry);
	bool is_covered = is_visible && dname_equal(&entry->key, &keys->named);
	char text[NAME_TEXT_MAX];
	struct event_reader reader;
	struct history_event event;

	if (is_covered && keys->revoked_at != 0 && position > keys->revoked_at) {
		keys->has_replacement = true;
		is_covered = false;
	}
	if (!is_covered && is_visible && entry->key.len > 0 && json_object_size(keys->covered) > 0)
		is_covered = json_object_get(keys->covered, key_format(text, &entry->key)) != NULL;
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
undo_keys_fini(struct undo_keys *keys)
{
	json_decref(keys->covered);
	json_decref(keys->working);
}
