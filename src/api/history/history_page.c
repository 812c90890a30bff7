/*
 * Fills a page of events. Events are stored by *slot*, the position of their changeset in the
 * cluster's log, and the events of one request form a history *entry*. The history index finds the
 * slots that have events of a number, or events of certain kinds for a carrier. Those slots are
 * then scanned. The store can only read entries forward, so a page with the newest events first
 * scans one slot at a time.
 *
 * The *_WORK constants are costs, in the units of PAGE_WORK_MAX.
 */
#include "api/history/history_page.h"

#include "base/xalloc.h"
#include "csv/subject_index.h"
#include "model/attribute.h"
#include "model/pin.h"
#include "replica/engine.h"
#include "replica/service/service.h"
#include "storage/code_reuse.h"
#include "storage/time_search.h"

#include <stdlib.h>
#include <string.h>

enum {
	ENTRY_WORK = 10,
	SCAN_WORK = 500,             /* the cost of decoding a row of events.db */
	INDEX_WORK = 4000,           /* the cost of one search of the history index */
	SKIPPED_BYTES = 64,          /* skipping this many bytes of events costs one unit */
	SUBSCRIBER_SLOTS_MAX = 2000, /* the most slots that find_subscriber searches */
};

/* A transaction's place in the history. */
struct mark {
	uint64_t slot;
	uint16_t at;
	uint64_t time_ms;
};

struct reading {
	struct service *service;
	const struct event_query *query;
	struct history_page *page;
	/* The capacity of the page. It is one more than the limit, so that an extra event shows
	 * that more follow. */
	size_t cap;
	uint64_t high; /* the last slot of this scan */
	/* The position of the last event so far that the reader may see. */
	struct position at;
	/* How many events this scan has found. If they do not all fit, the page keeps the last
	 * ones. */
	size_t n_found;
	/* For query->is_brief: the numbers and blocks that the current entry has had so far, and
	 * the last item that was put into the page. */
	struct subject_index names;
	struct event_item *kept;
	/* If the reader is a subscriber, this is the number's last allocation or port. */
	struct mark holder;
	/* Where the present subscriber's history begins. That is `holder`, or the last request in
	 * which a carrier set the PIN, whichever is later. */
	struct mark current;
	struct mark issued; /* the last port code */
	struct mark voided; /* the last removal of a port code, as by a hand-over */
};

static bool
is_subscriber(const struct event_query *query)
{
	return !query->is_authority && query->ocn[0] == '\0';
}

static bool
is_before(struct position a, struct position b)
{
	return a.slot < b.slot || (a.slot == b.slot && a.rank < b.rank);
}

/* --- which events count */

static bool
is_since(const struct history_entry *entry, struct mark mark)
{
	return entry->slot > mark.slot || (entry->slot == mark.slot && entry->at >= mark.at);
}

static bool
applies_to(const struct history_event *event, struct subject subject)
{
	const unsigned n = tn_count(event->number);

	if (!event->is_block)
		return !subject.is_block && event->kind != EVENT_POOL_LOW &&
		    tn_compare(event->number, subject.tn) == 0;
	return n < tn_count(subject.tn) + (subject.is_block || event->has_prefix) &&
	    tn_compare(event->number, tn_prefix(subject.tn, n)) == 0;
}

/* Copy the words of an event `changed`, except the names of values that are the holder's own
 * business, such as its labels. @param out at least words.len + 1 bytes. */
static void
copy_shared_words(char *out, struct blob words)
{
	size_t len = 0;

	for (size_t first = 0, i = 0; words.len > 0 && i <= words.len; i++) {
		if (i < words.len && words.data[i] != ',')
			continue;
		const struct blob word = { words.data + first, i - first };
		first = i + 1;
		if (attribute_has(attribute_find(word), HOLDER_ONLY))
			continue;
		if (len > 0)
			out[len++] = ',';
		memcpy(out + len, word.data, word.len);
		len += word.len;
	}
	out[len] = '\0';
}

/* An event `changed` may also go to the holder of the enclosing block, which is its `from`. */
static bool
sees_holder_only(const struct event_query *query, const struct history_event *event)
{
	if (query->is_authority)
		return !query->is_for_notices;
	return query->ocn[0] != '\0' && strcmp(query->ocn, event->to) == 0;
}

/* Whether a port code that was issued at this time may still be valid at the mark. */
static bool
may_outlast(uint64_t issued_ms, struct mark mark)
{
	return mark.time_ms < issued_ms + CODE_TTL_MAX * UINT64_C(1000);
}

static bool
is_visible(const struct reading *reading, const struct history_entry *entry,
    const struct history_event *event)
{
	const struct event_query *query = reading->query;

	if (!is_subscriber(query))
		return query->is_authority || history_event_concerns(event, query->ocn);
	if (event->is_block || !applies_to(event, query->number))
		return false;
	if (event->kind == EVENT_CHANGED && event->detail.len > 0) {
		char words[UINT8_MAX + 1];
		copy_shared_words(words, event->detail);
		if (words[0] == '\0')
			return false;
	}
	/* Hide the steps of port orders in the transaction that brought the number to its holder.
	 * They would show whose order that port has superseded. The new holder must not learn that,
	 * but could set a PIN and sign in as the subscriber. */
	if (history_event_is_order_step(event->kind) && entry->slot == reading->holder.slot &&
	    entry->at == reading->holder.at)
		return false;
	/* A port code that a carrier has issued stays valid when a new PIN is set. So show the
	 * issuing of a code even if it precedes the subscriber's PIN, provided that the code may
	 * not have expired by then, and has not been removed. */
	if (event->kind == EVENT_PORT_CODE_ISSUED && entry->role != ROLE_NONE &&
	    may_outlast(entry->time_ms, reading->current) && is_since(entry, reading->voided))
		return is_since(entry, reading->holder);
	return is_since(entry, reading->current);
}

static bool
is_number_selected(const struct event_query *query, const struct history_event *event)
{
	if (query->wants_facts)
		return history_event_changes_fact(event) &&
		    tn_is_prefix(event->number, query->number.tn);
	return tn_count(query->number.tn) == 0 || applies_to(event, query->number);
}

bool
history_sees_action(const struct event_query *query, const struct history_entry *entry)
{
	return query->is_authority ||
	    (query->ocn[0] != '\0' && strcmp(query->ocn, entry->ocn) == 0);
}

static bool
is_selected(const struct event_query *query, const struct history_entry *entry,
    const struct history_event *event)
{
	return (query->kinds == 0 || (query->kinds >> event->kind & 1)) &&
	    entry->time_ms >= query->since_ms &&
	    (query->until_ms == 0 || entry->time_ms < query->until_ms) &&
	    (query->carrier[0] == '\0' || history_event_concerns(event, query->carrier)) &&
	    (query->key.len == 0 ||
		(dname_equal(&query->key, &entry->key) && history_sees_action(query, entry))) &&
	    (query->action == NULL ||
		(action_equal(query->action, &entry->action) &&
		    history_sees_action(query, entry))) &&
	    is_number_selected(query, event);
}

/* --- a scan */

static void
copy_text(char *out, struct blob text)
{
	if (text.len > 0)
		memcpy(out, text.data, text.len);
	out[text.len] = '\0';
}

/* Put an event into the unused part of the page. That part serves as a ring buffer, so that a scan
 * for the newest events keeps the last ones that it finds. */
static struct event_item *
store_item(
    struct reading *reading, const struct history_entry *entry, const struct history_event *event)
{
	struct history_page *page = reading->page;
	struct event_item *item =
	    &page->items[page->n + reading->n_found++ % (reading->cap - page->n)];

	item->position = reading->at;
	item->entry = *entry;
	item->event = *event;
	item->n_more = 0;
	copy_text(item->detail, event->detail);
	item->shows_holder_only = sees_holder_only(reading->query, event);
	if (event->kind == EVENT_CHANGED && !item->shows_holder_only)
		copy_shared_words(item->detail, event->detail);
	item->follows_leaver = is_subscriber(reading->query) &&
	    entry->slot == reading->current.slot && entry->at == reading->current.at;
	copy_text(item->order, event->order);
	owner_set(&item->owner, event->owner);
	copy_text(item->proposer, entry->proposer);
	return item;
}

/* Note the number or block of an event in reading->names. One request can report a number at
 * several places, as when it confirms an order and then ports its numbers.
 * @return false if the name has been noted before. */
static bool
note_name(struct reading *reading, const struct history_event *event)
{
	struct subject_index *names = &reading->names;
	/* A reservation for a quote is stored at the prefix with all digits of its number. */
	const bool is_quote = history_event_names(event, attribute_name(ATTRIBUTE_RESERVED_FOR)) ||
	    history_event_names(event, attribute_name(ATTRIBUTE_RESERVED_UNTIL));
	const struct subject subject = { event->number, event->is_block && !is_quote };
	const struct subject_entry name = { .key = subject_key(subject) };
	const size_t at = subject_index_seek(names, name.key);

	if (at < names->n && names->entries[at].key == name.key)
		return false;
	subject_index_add(names, name);
	/* Keep the index sorted. Events mostly come in its order, so this rarely moves anything. */
	memmove(&names->entries[at + 1], &names->entries[at], (names->n - 1 - at) * sizeof name);
	names->entries[at] = name;
	return true;
}

/* Add a selected event to the page, or only count its name if is_brief leaves it out. */
static void
add_selected(
    struct reading *reading, const struct history_entry *entry, const struct history_event *event)
{
	const struct event_query *query = reading->query;
	const bool is_counted = query->is_brief && history_sees_action(query, entry) &&
	    tn_count(event->number) > 0 && event->kind != EVENT_POOL_LOW;
	const bool is_new_name = is_counted && note_name(reading, event);

	if (!is_counted || reading->names.n == 1) {
		reading->kept = store_item(reading, entry, event);
		return;
	}
	reading->kept->n_more += is_new_name;
	/* The next page must begin after the events that were only counted. */
	if (!query->is_newest_first)
		reading->kept->position = reading->at;
}

static bool
on_entry(void *arg, const struct history_entry *entry)
{
	struct reading *reading = arg;
	const struct event_query *query = reading->query;
	const bool is_forward = !query->is_newest_first;
	struct history_page *page = reading->page;
	struct event_reader events;
	struct history_event event;

	if (entry->slot > reading->high)
		return false;
	if (entry->slot != reading->at.slot) {
		if (is_forward && page->work > PAGE_WORK_MAX && reading->at.slot != 0) {
			reading->high = entry->slot - 1;
			return false;
		}
		reading->at = (struct position){ entry->slot, 0 };
	}
	page->work += ENTRY_WORK;
	if (!query->is_authority && query->ocn[0] != '\0' &&
	    !events_may_concern(entry->events, query->ocn)) {
		page->work += entry->events.len / SKIPPED_BYTES;
		return true;
	}
	reading->names.n = 0;
	events_begin(&events, entry->events);
	for (; events_next(&events, &event); page->work++) {
		if (event.kind >= EVENT_KINDS || !is_visible(reading, entry, &event))
			continue;
		reading->at.rank++;
		const bool is_past_cursor = is_forward ? is_before(query->cursor, reading->at) :
							 is_before(reading->at, query->cursor);
		if (is_past_cursor && is_selected(query, entry, &event) &&
		    !(query->omits_blocks && event.is_block) &&
		    (query->select == NULL || query->select(query->select_arg, entry, &event)))
			add_selected(reading, entry, &event);
		if (is_forward && page->n + reading->n_found == reading->cap)
			return false;
	}
	return true;
}

static int
compare_newest_first(const void *left, const void *right)
{
	const struct event_item *a = left;
	const struct event_item *b = right;

	return is_before(a->position, b->position) - is_before(b->position, a->position);
}

/* Add the events of a range of slots to the page, and move `next` past it. */
static enum status
scan(struct reading *reading, uint64_t low, uint64_t high)
{
	struct history_page *page = reading->page;
	const size_t space = reading->cap - page->n;

	reading->high = high;
	reading->at.slot = 0;
	reading->n_found = 0;
	page->work += SCAN_WORK;
	enum status status = service_events_after(reading->service, low - 1, on_entry, reading);
	const size_t n = reading->n_found < space ? reading->n_found : space;
	if (reading->query->is_newest_first)
		qsort(page->items + page->n, n, sizeof *page->items, compare_newest_first);
	page->n += n;
	page->next =
	    (struct position){ reading->query->is_newest_first ? low : reading->high + 1, 0 };
	page->has_more = reading->high < high;
	return status;
}

/* Whether the page has the space and the work budget for another scan. If not, set has_more. */
static bool
has_space(struct reading *reading)
{
	struct history_page *page = reading->page;

	page->has_more = page->n == reading->cap || page->work > PAGE_WORK_MAX;
	return !page->has_more;
}

/* --- all numbers */

/* Scan the slots that the index has found, and narrow `search` to the slots that remain. */
static enum status
scan_slots(struct reading *reading, struct topic_query *search, const struct slots *slots)
{
	enum status status = OK;

	for (size_t i = 0; i < slots->n && status == OK && has_space(reading); i++) {
		const uint64_t first = slots->at[search->wants_last ? slots->n - 1 - i : i];
		uint64_t last = first;
		if (search->wants_last) {
			search->high = first - 1;
		} else {
			while (i + 1 < slots->n && slots->at[i + 1] == last + 1)
				last = slots->at[++i];
			search->low = last + 1;
		}
		status = scan(reading, first, last);
	}
	return status;
}

static enum status
read_topics(struct reading *reading, struct store *store, struct topic_query search)
{
	struct slots slots = { .n = TOPIC_SLOTS };
	enum status status = OK;

	while (status == OK && slots.n == TOPIC_SLOTS && search.low <= search.high &&
	    has_space(reading)) {
		reading->page->work += INDEX_WORK;
		status = store_slots_of_topics(store, &slots, &search);
		if (status == OK)
			status = scan_slots(reading, &search, &slots);
		free(slots.at);
	}
	return status;
}

/* Like read_topics, but only for the slots between since_ms and until_ms. First ask the index for
 * the last slot that has one of the topics, and search by time only up to that slot. The index is
 * cheaper than the search by time, and for a rare kind of event it leaves little to search. */
static enum status
read_period(struct reading *reading, struct store *store, struct topic_query search)
{
	struct time_search period = { .since_ms = reading->query->since_ms,
		.until_ms = reading->query->until_ms,
		.low = search.low,
		.wants_last = search.wants_last };
	struct topic_query last = search;
	struct time_run run;
	struct slots slots;

	last.wants_last = true;
	enum status status = store_slots_of_topics(store, &slots, &last);
	period.high = slots.n > 0 ? slots.at[slots.n - 1] : 0;
	free(slots.at);
	while (status == OK && !reading->page->has_more) {
		status = time_search_next(&run, &period, store);
		if (status != OK || run.first == 0)
			break;
		search.low = run.first;
		search.high = run.high;
		status = read_topics(reading, store, search);
	}
	reading->page->work += period.n_reads * SCAN_WORK;
	return status;
}

static enum status
read_all(struct reading *reading, uint64_t low, uint64_t high)
{
	struct store *store = engine_store(reading->service->engine);
	const struct event_query *query = reading->query;
	const char *ocn = query->is_authority ? query->carrier : query->ocn;
	struct topic_query search = {
		.ocn = ocn,
		.topics = query->kinds != 0 ? query->kinds : EVENT_ALL_KINDS,
		.low = low,
		.high = high,
		.wants_last = query->is_newest_first,
	};

	if (query->topics != 0)
		search.topics = query->topics;
	if (query->since_ms != 0 || query->until_ms != 0)
		return read_period(reading, store, search);
	return read_topics(reading, store, search);
}

/* --- one number or action */

static bool
on_subscriber_entry(void *arg, const struct history_entry *entry)
{
	struct reading *reading = arg;
	const struct mark mark = { entry->slot, entry->at, entry->time_ms };
	struct event_reader events;
	struct history_event event;

	if (entry->slot > reading->high)
		return false;
	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.is_block || !applies_to(&event, reading->query->number))
			continue;
		if (event.kind == EVENT_ALLOCATED || event.kind == EVENT_PORTED)
			reading->holder = reading->current = mark;
		if (event.kind == EVENT_PIN_SET && entry->role != ROLE_NONE)
			reading->current = mark;
		if (event.kind == EVENT_PORT_CODE_ISSUED)
			reading->issued = mark;
		if (event.kind == EVENT_RELEASED ||
		    (event.kind == EVENT_CHANGED && history_event_names(&event, "code")))
			reading->voided = mark;
	}
	return true;
}

/* Set the marks from the number's last events of at least this weight. */
static enum status
find_marks(struct reading *reading, enum event_weight lightest)
{
	struct slots slots = { .n = 0 };

	enum status status = service_slots_of_number(reading->service, &slots,
	    &(struct slots_query){
		.number = reading->query->number.tn, .ocn = "", .lightest = lightest });
	size_t i = 0;
	if (slots.n > SUBSCRIBER_SLOTS_MAX) {
		i = slots.n - SUBSCRIBER_SLOTS_MAX;
		reading->holder.slot = reading->current.slot = slots.at[i];
	}
	for (; i < slots.n && status == OK; i++) {
		reading->high = slots.at[i];
		status = service_events_after(
		    reading->service, slots.at[i] - 1, on_subscriber_entry, reading);
	}
	free(slots.at);
	return status;
}

/* Find where the present subscriber's history begins. */
static enum status
find_subscriber(struct reading *reading)
{
	enum status status = find_marks(reading, WEIGHT_MIDDLE);

	/* The removal of a port code is a light event. Look for one only if the code is recent,
	 * and do not let a flood of light events move the other marks. */
	if (status != OK || !may_outlast(reading->issued.time_ms, reading->current))
		return status;
	struct reading all = *reading;
	status = find_marks(&all, WEIGHT_LOW);
	reading->voided = all.voided;
	return status;
}

static enum event_weight
lightest_of(uint64_t kinds)
{
	enum event_weight lightest = kinds == 0 ? WEIGHT_LOW : WEIGHT_HOLDER;

	for (enum event_kind kind = 0; kind < EVENT_KINDS; kind++) {
		if ((kinds >> kind & 1) && history_event_weight(kind) < lightest)
			lightest = history_event_weight(kind);
	}
	return lightest;
}

static enum status
read_number(struct reading *reading, uint64_t low, uint64_t high)
{
	const struct event_query *query = reading->query;
	const char *ocn = query->is_authority ? query->carrier : query->ocn;
	struct slots slots = { .n = 0 };
	enum status status = OK;

	if (is_subscriber(query))
		status = find_subscriber(reading);
	reading->page->work += INDEX_WORK;
	if (status == OK)
		status = service_slots_of_number(reading->service, &slots,
		    &(struct slots_query){ .number = query->number.tn,
			.action = query->action,
			.is_block = query->number.is_block,
			.with_prefixes = query->wants_facts,
			/* The index of actions is not divided by carrier. */
			.ocn = query->action != NULL ? "" : ocn,
			.lightest =
			    query->wants_facts ? WEIGHT_HOLDER : lightest_of(query->kinds) });
	for (size_t i = 0; i < slots.n && status == OK; i++) {
		const uint64_t slot = slots.at[query->is_newest_first ? slots.n - 1 - i : i];
		if (slot < low || slot > high)
			continue;
		if (!has_space(reading))
			break;
		status = scan(reading, slot, slot);
	}
	free(slots.at);
	return status;
}

enum status
history_page_read(
    struct history_page *out, struct service *service, const struct event_query *query)
{
	struct reading reading = {
		.service = service, .query = query, .page = out, .cap = query->limit + 1
	};
	const struct position end = { query->is_newest_first ? 0 : query->last + 1, 0 };
	uint64_t low = 1;
	uint64_t high = query->last;

	*out = (struct history_page){ .next = query->cursor,
		.items = xmalloc(reading.cap * sizeof *out->items) };
	if (!query->is_newest_first && query->cursor.slot > low)
		low = query->cursor.slot;
	if (query->is_newest_first && query->cursor.slot <= high)
		high = query->cursor.slot - (query->cursor.slot > 0 && query->cursor.rank == 0);
	struct code_reuse reuse = { .slot = 0 };
	enum status status = OK;
	if (!query->is_authority && query->ocn[0] != '\0')
		status = code_reuse_find(&reuse, engine_store(service->engine), query->ocn, low);
	if (status != OK)
		return status;
	if (reuse.slot > low)
		low = reuse.slot;
	if (tn_count(query->number.tn) > 0 || query->action != NULL)
		status = read_number(&reading, low, high);
	else
		status = read_all(&reading, low, high);
	subject_index_clear(&reading.names);
	for (size_t i = 0; i < out->n; i++) {
		struct event_item *item = &out->items[i];
		item->event.detail = blob_of_text(item->detail);
		item->event.order.data = (const uint8_t *)item->order;
		item->event.owner = owner_blob(&item->owner);
	}
	if (out->n == reading.cap) {
		out->n = query->limit;
		out->next = out->items[out->n - 1].position;
		out->has_more = true;
	} else if (!out->has_more && (query->is_newest_first || is_before(query->cursor, end))) {
		out->next = end;
	}
	return status;
}
