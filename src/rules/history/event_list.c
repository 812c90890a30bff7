/* Puts derived events into their final order, and merges them. */
#include "rules/history/event_list.h"

#include "base/list_sort.h"
#include "rules/history/words.h"

#include <string.h>

/* Return the sort position of a kind of event. This is the order of event.def, except that
 * `assigned`, `reinstated` and `transferred` are moved up, so that they precede `changed`. */
static int
rank(enum event_kind kind)
{
	if (history_event_is_acquisition(kind))
		return EVENT_ALLOCATED;
	return kind == EVENT_TRANSFERRED ? EVENT_PORTED : (int)kind;
}

/* Sort by number, then by rank. The events of routing table entries follow those of the block with
 * the same prefix. */
static int
compare(const void *a, const void *b)
{
	const struct event_node *first = a;
	const struct event_node *second = b;
	const struct history_event *x = &first->event;
	const struct history_event *y = &second->event;
	int order = tn_compare(x->number, y->number);

	if (order == 0)
		order = (int)x->is_block - (int)y->is_block;
	if (order == 0)
		order = (int)first->is_of_entry - (int)second->is_of_entry;
	if (order == 0 && first->is_of_entry)
		order = strcmp(x->to, y->to);
	return order != 0 ? order : rank(x->kind) - rank(y->kind);
}

/* Merge an event into another one about the same number. Their details, which are lists of words
 * such as "cnam,lrn", are joined. */
static void
merge(struct arena *arena, struct history_event *into, const struct history_event *event)
{
	struct words words = words_begin(arena);

	words_add_all(&words, into->detail);
	words_add_all(&words, event->detail);
	into->detail = words_blob(&words);
	if (event->has_numbering) {
		into->has_numbering = true;
		into->numbering_kind = event->numbering_kind;
		into->digits = event->digits;
	}
	if (into->from[0] == '\0')
		memcpy(into->from, event->from, sizeof into->from);
}

/*
 * Whether the event `changed` can be dropped, because it follows `first`, an event such as an
 * allocation, port or release of the same number. It is kept in two cases:
 *
 * - Its `from` names a carrier that `first` does not concern.
 * - It reports a new contact or a removed PIN of a number that is being assigned or reinstated.
 *   Such a number may already have had a subscriber, who must be notified.
 */
static bool
makes_change_redundant(const struct history_event *first, const struct history_event *changed)
{
	if (changed->from[0] != '\0' && !history_event_concerns(first, changed->from))
		return false;
	return (first->kind != EVENT_ASSIGNED && first->kind != EVENT_REINSTATED) ||
	    (!history_event_names(changed, "contact") && !history_event_names(changed, "pin"));
}

/* Append an event to the sorted array, or merge it into the last one.
 * @return the new length. */
static size_t
append(
    struct arena *arena, struct history_event *events, size_t n, const struct history_event *event)
{
	struct history_event *last = n > 0 ? &events[n - 1] : NULL;
	bool is_same = last != NULL && history_event_same_name(last, event);

	if (is_same && last->kind == event->kind) {
		merge(arena, last, event);
		return n;
	}
	if (is_same && event->kind == EVENT_CHANGED && makes_change_redundant(last, event))
		return n;
	events[n] = *event;
	return n + 1;
}

/* Append the event of a routing table entry to the sorted array. If the array already has a
 * `changed` for the same prefix and carrier, merge the event into that one instead.
 * @return the new length. */
static size_t
append_of_entry(
    struct arena *arena, struct history_event *events, size_t n, const struct history_event *event)
{
	for (size_t i = n; i-- > 0 && history_event_same_name(&events[i], event);) {
		if (events[i].kind == EVENT_CHANGED && strcmp(events[i].to, event->to) == 0) {
			merge(arena, &events[i], event);
			return n;
		}
	}
	events[n] = *event;
	return n + 1;
}

struct history_events
events_sort(struct arena *arena, struct event_node *node)
{
	struct history_events list = { .n = 0 };
	size_t n = 0;

	node = list_sort(node, offsetof(struct event_node, next), compare);
	for (const struct event_node *at = node; at != NULL; at = at->next)
		n++;
	list.all = arena_alloc(arena, n * sizeof *list.all);
	for (const struct event_node *at = node; at != NULL; at = at->next) {
		if (at->is_of_entry)
			list.n = append_of_entry(arena, list.all, list.n, &at->event);
		else
			list.n = append(arena, list.all, list.n, &at->event);
	}
	return list;
}
