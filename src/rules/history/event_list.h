/*
 * Holds the events of a transaction while they are being derived. They need merging, because
 * several names can yield an event about one number: its public, whois and PIN names, and the
 * entries at a block's prefix. The leader's engine thread calls this.
 */
#ifndef RULES_HISTORY_EVENT_LIST_H
#define RULES_HISTORY_EVENT_LIST_H

#include "model/event.h"

/* An event in a list that is not sorted yet. */
struct event_node {
	struct event_node *next;
	struct history_event event;
	bool is_of_entry; /* the event is about an entry of the carrier event.to */
};

/* Sort a list by number, merge events of one kind about the same number, and drop redundant ones.
 * @param node the head of the list, or NULL. The list is consumed.
 * @return the events, allocated in the arena. */
struct history_events events_sort(struct arena *arena, struct event_node *node);

#endif
