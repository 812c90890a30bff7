/*
 * Sends an event feed: reads history entries in bounded steps, and packs their
 * events as TXT records.
 */
#include "nameserver/xfr/feed.h"

#include "base/check.h"
#include "base/text.h"
#include "model/scope.h"
#include "model/soa.h"

#include <string.h>

enum {
	STEP_ENTRIES = 1000,     /* read in one step */
	STEP_BYTES = 128 * 1024, /* of records in one step; one slot may have
	                          * more */
};

bool
feed_is_beyond(uint64_t last_slot, uint32_t serial)
{
	if (last_slot <= UINT32_MAX)
		return serial > last_slot;
	return serial != 0 && serial_newer(serial, (uint32_t)last_slot);
}

void
feed_init(struct feed *feed, const struct feed_source *source,
    struct arena *arena, const char *ocn, const struct zone_soa *soa,
    const uint32_t *serial)
{
	const char *name = ocn[0] == '\0' ? "all" : ocn;

	*feed = (struct feed){ .source = source,
		.arena = arena,
		.reader = { .is_authority = ocn[0] == '\0' },
		.soa = *soa,
		.is_incremental = serial != NULL,
		.serial = serial != NULL ? *serial : 0,
		.last_slot = source->last(source->arg) };
	memcpy(feed->reader.ocn, ocn, strlen(ocn) + 1);
	feed->soa.ttl = 0;
	enum status status = owner_push(&feed->subtree, "h", 1);
	if (status == OK)
		status = owner_push(&feed->subtree, name, strlen(name));
	ensure(status == OK);
	feed->end = &feed->first;
	if (serial == NULL || *serial == 0)
		return;
	/* the newest slot up to ours that has these low 32 bits */
	const uint32_t behind = (uint32_t)feed->last_slot - *serial;
	feed->is_current = behind == 0;
	feed->slot = behind <= feed->last_slot ? feed->last_slot - behind : 0;
}

/* --- reading */

static void
add_record(struct feed *feed, const struct history_entry *entry,
    const struct history_event *event)
{
	struct feed_record *record = arena_alloc(feed->arena, sizeof *record);
	uint8_t txt[EVENT_TXT_MAX];
	uint8_t space[DIGITS_MAX];
	char label[2 * DIGITS_MAX + 1];

	struct blob slot = digits_of_number(space, entry->slot);
	memcpy(label, slot.data, slot.len);
	size_t len = slot.len;
	label[len++] = '-';
	struct blob count = digits_of_number(space, ++feed->n_in_slot);
	memcpy(label + len, count.data, count.len);
	len += count.len;
	record->owner = feed->subtree;
	enum status status = owner_push(&record->owner, label, len);
	ensure(status == OK);
	record->txt.len = history_event_txt(txt, entry, event, &feed->reader);
	record->txt.data = arena_copy(feed->arena, txt, record->txt.len);
	feed->len += record->txt.len;
	*feed->end = record;
	feed->end = &record->next;
}

static bool
visit_entry(void *arg, const struct history_entry *entry)
{
	struct feed *feed = arg;
	struct event_reader events;
	struct history_event event;

	if (entry->slot > feed->last_slot) {
		feed->is_read = true;
		return false;
	}
	if (entry->slot != feed->slot) {
		/* end the step between two slots */
		if (feed->n_entries >= STEP_ENTRIES || feed->len >= STEP_BYTES)
			return false;
		feed->slot = entry->slot;
		feed->n_in_slot = 0;
	}
	feed->n_entries++;
	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.kind < EVENT_KINDS &&
		    (feed->reader.is_authority ||
			history_event_concerns(&event, feed->reader.ocn)))
			add_record(feed, entry, &event);
	}
	return true;
}

/* Read the next events. */
static enum status
read_some(struct feed *feed)
{
	const struct feed_source *source = feed->source;

	require(feed->first == NULL && !feed->is_read);
	arena_reset(feed->arena);
	feed->end = &feed->first;
	feed->n_entries = 0;
	feed->len = 0;
	uint64_t before = feed->slot;
	enum status status = source->after(source->arg, feed->slot, visit_entry,
	    feed);
	/* the entries ran out before the step reached its limits */
	if (feed->n_entries < STEP_ENTRIES && feed->len < STEP_BYTES)
		feed->is_read = true;
	ensure(status != OK || feed->is_read || feed->slot > before);
	return status;
}

/* --- writing */

static bool
put_soa(const struct feed *feed, struct pack *pack, uint32_t serial)
{
	if (!pack_record(pack, owner_blob(&feed->subtree), TYPE_SOA,
		feed->soa.ttl, (struct blob){ feed->soa.rdata, feed->soa.len }))
		return false;
	put_u32(pack->bytes + pack->len - SOA_TAIL_LEN, serial);
	return true;
}

/* The zone's name server is the SOA's MNAME, which names all registrars. */
static bool
put_servers(const struct feed *feed, struct pack *pack)
{
	size_t len = dname_check(feed->soa.rdata, feed->soa.len);

	return pack_record(pack, owner_blob(&feed->subtree), TYPE_NS, 0,
	    (struct blob){ feed->soa.rdata, len });
}

/* @return FILL_DONE: all events are in messages. */
static enum fill
put_events(struct feed *feed, struct pack *pack)
{
	if (feed->first == NULL && !feed->is_read && read_some(feed) != OK)
		return FILL_FAILED;
	for (; feed->first != NULL; feed->first = feed->first->next) {
		if (!pack_record(pack, owner_blob(&feed->first->owner),
			TYPE_TXT, 0, feed->first->txt))
			return FILL_FULL;
	}
	return feed->is_read ? FILL_DONE : FILL_LATER;
}

enum fill
feed_fill(struct feed *feed, struct pack *pack)
{
	const uint32_t serial = (uint32_t)feed->last_slot;

	for (;;) {
		bool is_put = true;
		enum fill fill;
		switch (feed->stage) {
		case FEED_BEGIN:
			is_put = put_soa(feed, pack, serial);
			if (is_put && feed->is_current)
				return FILL_DONE;
			break;
		case FEED_OLD:
			is_put = !feed->is_incremental ||
			    put_soa(feed, pack, feed->serial);
			break;
		case FEED_NEW:
			is_put = !feed->is_incremental ||
			    put_soa(feed, pack, serial);
			break;
		case FEED_SERVERS:
			is_put = feed->is_incremental ||
			    put_servers(feed, pack);
			break;
		case FEED_EVENTS:
			fill = put_events(feed, pack);
			if (fill != FILL_DONE)
				return fill;
			break;
		case FEED_END:
			return put_soa(feed, pack, serial) ? FILL_DONE :
							     FILL_FULL;
		}
		if (!is_put)
			return FILL_FULL;
		feed->stage++;
	}
}
