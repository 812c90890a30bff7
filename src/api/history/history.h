/*
 * Shared by the routes that read the history. The functions read the disk, so
 * they run on a worker.
 */
#ifndef API_HISTORY_HISTORY_H
#define API_HISTORY_HISTORY_H

#include "api/history/history_page.h"
#include "http/call.h"
#include "model/recipients.h"

/* --- history_paging.c: what /v1/events and /v1/changes have in common */

struct history_paging {
	struct position cursor;
	bool has_cursor;
	size_t limit;
	uint64_t wait_s;
};

/* Read `cursor`, `limit` and `wait`. @return false: the call is refused. */
bool history_paging_read(struct history_paging *out, struct http_call *call);

/* Refuse a follower that has read lost history (model/slot_gap.h). Call it
 * after history_paging_begin. @return false: the call is refused. */
bool history_paging_check_lost(const struct history_paging *paging, struct http_call *call);

/* Set call->slot to the last slot that can be read, which the cursor must not
 * be beyond. @return false: the call is refused, or waits and runs again. */
bool history_paging_begin(const struct history_paging *paging, struct http_call *call);

/* There is nothing yet: run the route again at the next slot.
 * @return false: the caller does not wait any longer, so answer now. */
bool history_paging_wait(const struct history_paging *paging, struct http_call *call);

/* Answer with a page, or wait if there is nothing. @param items is consumed. */
void history_paging_reply(const struct history_paging *paging, struct http_call *call,
    json_t *items, struct position next, bool has_more);

/* Make the id or cursor of a position, such as "812-1". Never NULL. */
json_t *history_position(struct position position);

/* --- history_values.c */

/* Reads from changesets what events do not store. Zero it, and set `call`. */
struct history_values {
	struct http_call *call;
	size_t work; /* as PAGE_WORK_MAX counts it */
	/* the changeset that was read last: */
	uint64_t slot;
	struct arena arena;
	struct changeset_part part; /* without transactions if that failed */
};

/* Add `changes` to the object of an event, if the store still has them. */
void history_values_add(
    struct history_values *values, json_t *event, const struct event_item *item);

/* Find the recipients that an event's transaction names for its number.
 * @param out valid until `values` reads another event.
 * @return false: the changeset is gone, or had no space for them. */
bool history_values_recipients(
    struct recipients *out, struct history_values *values, const struct event_item *item);

/* Read the present and logged contacts of a number into an arena.
 * @return OK; ERR_IO, ERR_CORRUPT, ERR_BUSY: the store cannot be read. */
MUST_CHECK enum status history_values_contacts(
    struct recipients *out, struct service *service, struct arena *arena, struct tn number);

/* --- history_contacts.c */

/* For the operator, add the lists of contacts and `cancel_tokens` to the object
 * of an event. @return as history_values_contacts. */
MUST_CHECK enum status history_contacts_add(
    struct history_values *values, json_t *event, const struct event_item *item);

/* --- undo.c, restore.c */

enum {
	UNDO_OUTAGE_MS = 60 * 1000, /* of retries while nothing is decided */
	UNDO_RETRY_MS = 100,
};

/* Answer POST /v1/undo with `key`. */
void http_restore(struct http_call *call);

/* --- past_holders.c */

/* Answer GET /v1/numbers/{number}?at=, as a step of that route in HTTP_READ.
 * @param vacant the status of the number while nobody held it. */
void http_reply_number_at(struct http_call *call, const char *vacant);

#endif
