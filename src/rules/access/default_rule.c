/* Counts changes of carriers' defaults in a sliding window. The engine thread
 * calls this. */
#include "rules/access/default_rule.h"

#include "base/text.h"
#include "model/carrier_defaults.h"
#include "rules/numbering/holder.h"

#include <string.h>

enum {
	N_DEFAULTS = 2,
	WINDOW_MS = 24 * 60 * 60 * 1000,
	TIME_LEN = 8,
	TIMES_LEN = DEFAULT_CHANGES_MAX * TIME_LEN,
};

_Static_assert(DEFAULT_CHANGES_LEN == N_DEFAULTS * TIMES_LEN, "the times fill the record");

/* The defaults, in the order in which the stored record has their times (default_rule.h). */
static const struct {
	enum attribute_id id;
	char text[16];
} defaults[N_DEFAULTS] = {
	{ ATTRIBUTE_DEFAULT_ROUTE, "route" },
	{ ATTRIBUTE_DEFAULT_LRN, "routing number" },
};

static bool
loses_value(const struct write_set_name *carrier, enum attribute_id id)
{
	struct blob before;
	struct blob now;

	return attribute_before(carrier, id, &before) &&
	    !(attribute_now(carrier, id, &now) && blob_equal(before, now));
}

/* Record the time of a change of one default, or refuse the change if the limit is reached.
 * @param i the index in `defaults`. */
static enum status
count_change(struct validation *validation, const struct write_set_name *carrier, size_t i)
{
	struct write_set *write_set = &validation->write_set;
	const uint64_t now_ms = validation->env->now_ms;
	const struct blob ocn = owner_last_label(carrier->owner);
	struct write_set_name *name;
	struct owner owner;

	owner_set(&owner, blob_of_text("\11_registry\11_defaults"));
	ensure(owner_push(&owner, ocn.data, ocn.len) == OK);
	enum status status = write_set_get(&name, write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	const struct write_set_rrset *old = write_set_find(write_set, name, TYPE_DEFAULT_CHANGES);
	uint8_t *rdata = arena_alloc(validation->arena, DEFAULT_CHANGES_LEN);
	if (old != NULL && old->records->rdata.len == DEFAULT_CHANGES_LEN)
		memcpy(rdata, old->records->rdata.data, DEFAULT_CHANGES_LEN);
	uint8_t *times = rdata + i * TIMES_LEN;
	struct reader r = reader_make(times, TIME_LEN);
	const uint64_t oldest_ms = read_u64(&r);
	if (oldest_ms != 0 && now_ms < oldest_ms + WINDOW_MS)
		return validation_refuse_name(validation, carrier->change, ERROR_CODE_DEFAULT_LIMIT,
		    carrier->owner,
		    "the default %s has changed %d times in 24 hours: wait until %s, or ask the "
		    "authority",
		    defaults[i].text, DEFAULT_CHANGES_MAX,
		    validation_time(validation, oldest_ms + WINDOW_MS));
	memmove(times, times + TIME_LEN, TIMES_LEN - TIME_LEN);
	put_u64(times + TIMES_LEN - TIME_LEN, now_ms);
	write_set_clear(write_set, name);
	return write_set_put(write_set, name,
	    &(struct record){ TYPE_DEFAULT_CHANGES, 0, { rdata, DEFAULT_CHANGES_LEN } });
}

enum status
default_rule_apply(struct validation *validation)
{
	enum status status = OK;

	if (validation_is_privileged(validation))
		return OK;
	for (struct write_set_name *name = validation->write_set.names; name != NULL;
	    name = name->next) {
		if (!name->is_written || write_set_class(name)->kind != NAME_OCN)
			continue;
		for (size_t i = 0; i < N_DEFAULTS && status == OK; i++) {
			if (loses_value(name, defaults[i].id))
				status = count_change(validation, name, i);
		}
	}
	return status;
}
