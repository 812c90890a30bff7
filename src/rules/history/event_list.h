/*
 * Holds the history events of a transaction while they are being derived. They need merging,
 * because several names can yield an event about one number: its public name, and the private names
 * with its subscriber data (whois) and its PIN. A block and the routing table entries for its
 * prefix also yield events about the same prefix. The leader's engine thread calls this.
 */
#ifndef RULES_HISTORY_EVENT_LIST_H
#define RULES_HISTORY_EVENT_LIST_H

#include "model/event.h"

/* An event in a list that is not sorted yet. */
struct event_node {
	struct event_node *next;
	struct history_event event;
	/* The event is about an entry in the routing table of the carrier event.to. */
	bool is_of_entry;
};

/* Sort a list by number, merge events of one kind about the same number, and drop redundant ones.
 * @param node the head of the list, or NULL. The list is consumed.
 * @return the events, allocated in the arena. */
struct history_events events_sort(struct arena *arena, struct event_node *node);

#endif
