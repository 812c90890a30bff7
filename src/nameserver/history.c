/*
 * Collects the events that a reader may see, and drops the least important ones
 * if there are too many.
 */
#include "nameserver/history.h"

#include "base/list_sort.h"
#include "dns/rdata.h"
#include "model/pin.h"
#include "model/soa.h"
#include "nameserver/transfer.h"

#include <string.h>

enum { RECORD_FRONT_LEN = 10 }; /* in a message: owner, type, class, TTL */

/* An event that the reader may see. */
struct item {
	struct item *next;
	uint64_t slot;
	uint16_t at;
	unsigned order; /* of events in one entry */
	enum event_kind kind;
	uint64_t code_until_ms; /* latest end of a carrier's code; else 0 */
	struct blob txt;
};

struct collector {
	struct arena *arena;
	const struct history_reader *reader;
	struct tn number; /* whose events are read now */
	bool is_block;
	struct item *items;
	size_t n;
};

static bool
is_subscriber(const struct history_reader *reader)
{
	return !reader->is_authority && reader->ocn[0] == '\0';
}

/* Whether the number may have another subscriber after this event. */
static bool
begins_subscriber(const struct history_entry *entry,
    const struct history_event *event)
{
	return history_event_was_available(event) ||
	    event->kind == EVENT_PORTED ||
	    (event->kind == EVENT_PIN_SET && entry->role != ROLE_NONE);
}

/* Drop the events of the entries before this one. A carrier's port code
 * outlives a new PIN, so its event stays while the code may be valid. */
static void
drop_before(struct collector *collector, const struct history_entry *entry,
    bool keeps_code)
{
	for (struct item **at = &collector->items; *at != NULL;) {
		if (((*at)->slot == entry->slot && (*at)->at == entry->at) ||
		    (keeps_code && entry->time_ms < (*at)->code_until_ms)) {
			at = &(*at)->next;
			continue;
		}
		*at = (*at)->next;
		collector->n--;
	}
}

static bool
visit_entry(void *arg, const struct history_entry *entry)
{
	struct collector *collector = arg;
	const struct history_reader *reader = collector->reader;
	struct event_reader events;
	struct history_event event;
	uint8_t txt[EVENT_TXT_MAX];

	events_begin(&events, entry->events);
	for (unsigned order = 0; events_next(&events, &event); order++) {
		if (event.is_block != collector->is_block ||
		    tn_compare(event.number, collector->number) != 0 ||
		    event.kind >= EVENT_KINDS ||
		    (!reader->is_authority && !is_subscriber(reader) &&
			!history_event_concerns(&event, reader->ocn)))
			continue;
		if (is_subscriber(reader) && begins_subscriber(entry, &event))
			drop_before(collector, entry,
			    event.kind == EVENT_PIN_SET);
		size_t len = history_event_txt(txt, entry, &event, reader);
		struct item *item = arena_alloc(collector->arena, sizeof *item);
		*item = (struct item){ .next = collector->items,
			.slot = entry->slot,
			.at = entry->at,
			.order = order,
			.kind = event.kind,
			.txt = {
			    arena_copy(collector->arena, txt, len), len } };
		if (event.kind == EVENT_CODE_GIVEN && entry->role != ROLE_NONE)
			item->code_until_ms = entry->time_ms +
			    CODE_TTL_MAX * UINT64_C(1000);
		collector->items = item;
		collector->n++;
	}
	return true;
}

static int
compare(const void *a, const void *b)
{
	const struct item *x = a;
	const struct item *y = b;

	if (x->slot != y->slot)
		return x->slot < y->slot ? -1 : 1;
	if (x->at != y->at)
		return (int)x->at - (int)y->at;
	return (int)x->order - (int)y->order;
}

/* Drop the oldest events of one weight, until at most EVENTS_MINOR_MAX minor
 * events are left. */
static void
thin_out(struct collector *collector, enum event_weight lightest)
{
	size_t n_minor = 0;

	for (const struct item *item = collector->items; item != NULL;
	     item = item->next)
		n_minor += history_event_weight(item->kind) < WEIGHT_HOLDER;
	for (struct item **at = &collector->items;
	     *at != NULL && n_minor > EVENTS_MINOR_MAX;) {
		if (history_event_weight((*at)->kind) != lightest) {
			at = &(*at)->next;
			continue;
		}
		*at = (*at)->next;
		collector->n--;
		n_minor--;
	}
}

enum status
history_list(struct arena *arena, struct blob **out, size_t *n,
    const struct history_source *source, const struct name_class *name,
    const struct history_reader *reader)
{
	struct collector collector = { .arena = arena, .reader = reader };
	const char *ocn = reader->is_authority ? "" : reader->ocn;
	unsigned n_digits = tn_count(name->tn);
	enum status status = OK;

	if (name->kind == NAME_NUMBER) {
		collector.number = name->tn;
		status = source->of_number(source->arg, name->tn, false, ocn,
		    visit_entry, &collector);
		n_digits--; /* a block is longer than its prefix */
	}
	if (is_subscriber(reader))
		n_digits = 0; /* only carriers see the events of blocks */
	collector.is_block = true;
	for (unsigned i = 1; i <= n_digits && status == OK; i++) {
		collector.number = tn_prefix(name->tn, i);
		status = source->of_number(source->arg, collector.number, true,
		    ocn, visit_entry, &collector);
	}
	if (status != OK)
		return status;
	collector.items = list_sort(collector.items,
	    offsetof(struct item, next), compare);
	thin_out(&collector, WEIGHT_LOW);
	thin_out(&collector, WEIGHT_MIDDLE);
	*out = arena_alloc(arena, collector.n * sizeof **out);
	*n = 0;
	for (const struct item *item = collector.items; item != NULL;
	     item = item->next)
		(*out)[(*n)++] = item->txt;
	return OK;
}

/* Make one RRset of the newest events that fit into a message. */
static struct blob
make_rrset(struct arena *arena, const struct blob *txts, size_t n)
{
	size_t len = 0;
	size_t first = n;

	while (first > 0 &&
	    len + RDATA_HEAD_LEN + txts[first - 1].len +
		    (n - first) * RECORD_FRONT_LEN <=
		HISTORY_LEN_MAX)
		len += RDATA_HEAD_LEN + txts[--first].len;
	if (first == n)
		return (struct blob){ .data = NULL };
	len += RRSET_HEAD_LEN;
	struct writer w = writer_make(arena_alloc(arena, len), len);
	write_u16(&w, TYPE_TXT);
	write_u32(&w, 0); /* TTL */
	write_u16(&w, (uint16_t)(n - first));
	for (size_t i = first; i < n; i++) {
		write_u16(&w, (uint16_t)txts[i].len);
		write_bytes(&w, txts[i].data, txts[i].len);
	}
	return (struct blob){ w.start, writer_len(&w) };
}

/* Answer a query for an OCN's event feed, which has only an SOA. */
static enum status
find_feed(struct whois *out, struct arena *arena,
    const struct history_source *source)
{
	struct blob apex = { .data = NULL };
	struct node node;
	struct rrset soa;
	struct blob rdata;

	enum status status = source->get(source->arg, apex, arena, &node);
	if (status != OK || !rrset_find(node.rrsets, TYPE_SOA, &soa) ||
	    !rrset_next_rdata(&soa.rdatas, &rdata))
		return status;
	rdata = soa_with_serial(arena, rdata,
	    (uint32_t)source->last(source->arg));
	size_t len = RRSET_HEAD_LEN + RDATA_HEAD_LEN + rdata.len;
	struct writer w = writer_make(arena_alloc(arena, len), len);
	write_u16(&w, TYPE_SOA);
	write_u32(&w, 0); /* TTL */
	write_u16(&w, 1);
	write_u16(&w, (uint16_t)rdata.len);
	write_bytes(&w, rdata.data, rdata.len);
	out->exists = true;
	out->rrsets = (struct blob){ w.start, writer_len(&w) };
	return OK;
}

enum status
history_find(struct whois *out, struct arena *arena,
    const struct history_source *source, struct blob owner,
    const struct history_reader *reader)
{
	struct name_class class = name_classify(whois_subject(owner));
	struct blob *txts = NULL;
	char ocn[OCN_TEXT];
	size_t n = 0;

	*out = (struct whois){ .is_synthesized = true };
	if (transfer_is_feed(ocn, owner)) {
		out->is_refused = !reader->is_authority &&
		    strcmp(ocn, reader->ocn) != 0;
		return out->is_refused ? OK : find_feed(out, arena, source);
	}
	if (class.kind != NAME_NUMBER && class.kind != NAME_BLOCK)
		return OK; /* there is no such name */
	enum status status = history_list(arena, &txts, &n, source, &class,
	    reader);
	if (status != OK)
		return status;
	out->exists = true;
	out->rrsets = make_rrset(arena, txts, n);
	return OK;
}
