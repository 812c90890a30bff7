/*
 * Functions that the routes of the history share. They may read the disk, so they run on a worker
 * thread.
 *
 * A *slot* is the position of a changeset in the cluster's log. Events are kept for ever, but the
 * changesets, which have the old and new values, are deleted after the retention period.
 */
#ifndef API_HISTORY_HISTORY_H
#define API_HISTORY_HISTORY_H

#include "api/history/history_page.h"
#include "api/history/past_facts.h"
#include "http/call.h"
#include "model/recipients.h"

/* --- history_paging.c: what /v1/events and /v1/changes have in common */

struct history_paging {
	struct position cursor;
	bool has_cursor;
	size_t limit;
	uint64_t wait_s;
};

/* Read the parameters `cursor`, `limit` and `wait`. @return false: the call is refused. */
bool history_paging_read(struct history_paging *out, struct http_call *call);

/* Refuse with 410 if the cursor shows that the client has read slots which a restored backup or a
 * recovery has since discarded (model/slot_gap.h). Call this after history_paging_begin.
 * @return false: the call is refused. */
bool history_paging_check_lost(const struct history_paging *paging, struct http_call *call);

/* Set call->slot to the last slot that can be read. If the cursor is beyond that slot, this
 * registrar may be lagging. The call then waits briefly, and is refused if the slot still has not
 * arrived.
 * @return false: the route must return, because the call is refused or will run again. */
bool history_paging_begin(const struct history_paging *paging, struct http_call *call);

/* Implement a long poll. Call this if the page is empty, to run the route again as soon as the next
 * changeset is applied.
 * @return false: the client did not ask to wait, or its time is up, so answer now. */
bool history_paging_wait(const struct history_paging *paging, struct http_call *call);

/* Make the id or cursor of a position, such as "812-1". Never NULL. */
json_t *history_position(struct position position);

/* --- history_values.c */

/* Reads from changesets the values that events do not store. To begin, zero the struct, set `call`
 * and initialize `arena`. */
struct history_values {
	struct http_call *call;
	size_t work; /* the cost of the reads so far, in the units of PAGE_WORK_MAX */
	/* The part of a changeset that was read last: */
	uint64_t slot;
	struct arena arena;
	struct changeset_part part; /* has no transactions if the read failed */
};

/* Find the transaction with the index `at` in a slot. The result is valid until `values` reads
 * another transaction.
 * @return NULL: the store does not have it, or cannot read it. */
const struct transaction *history_values_transaction(
    struct history_values *values, uint64_t slot, size_t at);

/* Add the member `changes`, with the old and new values, to the JSON object of an event. If the
 * event is about a key or carrier, add `act`, which says whether that is new. This adds nothing if
 * the store no longer has the event's changeset. */
void history_values_add(
    struct history_values *values, json_t *event, const struct event_item *item);

/* Return `rrsets` together with the routes that are parked in whois data, if there are any. */
struct blob history_values_with_parked(struct arena *arena, struct blob rrsets, struct blob whois);

/* Turn the changes of a number's public and whois names into those that its holder has made. The
 * routes that a suspension parks count as public, and its stand-in is left out
 * (model/suspension.h). */
void history_values_unpark(struct arena *arena, struct name_change *own, struct name_change whois);

/* Describe records of whois data or of a private table, as number_values_json does, but with
 * the API's names for a reservation. The result is never NULL. */
json_t *history_values_private(struct blob rrsets);

/* Find whom to notify of an event, from the list of recipients in the event's transaction.
 * @param out valid until `values` reads another event.
 * @return false if the changeset has been deleted, or had no space for this number's recipients. */
bool history_values_recipients(
    struct recipients *out, struct history_values *values, const struct event_item *item);

/* Read a number's present contacts, and the former ones in its contact log, into an arena.
 * @return OK; ERR_IO, ERR_CORRUPT, ERR_BUSY: the store cannot be read. */
enum status history_values_contacts(
    struct recipients *out, struct service *service, struct arena *arena, struct tn number);

/* --- history_contacts.c */

/* If the caller is the operator, add to the JSON object of an event the lists of contacts to
 * notify, and `cancel_tokens`. @return as history_values_contacts. */
enum status history_contacts_add(
    struct history_values *values, json_t *event, const struct event_item *item);

/* --- undo.c, restore.c */

/* Undo all changes of stolen keys (restore.h). This answers a POST /v1/undo whose body has the
 * member `key`. */
void http_restore(struct http_call *call);

/* --- past_holders.c */

/* Answer GET /v1/numbers/{number}?at=. That route's handler calls this in the mode HTTP_READ.
 * @param vacant the status to report if the number had no holder at that time, and was not aging,
 * reserved or invalid either. */
void http_reply_number_at(struct http_call *call, const char *vacant);

/*
 * If an event is the transfer of a block around the number `subject`, and that did
 * not go with it, add the member `stayed` to the event's JSON object.
 * @param spans caches the past states of `subject` in the call's arena; zero it at first.
 * @return OK; ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
enum status history_add_stayed(struct http_call *call, struct past_spans *spans,
    struct subject subject, json_t *event, const struct event_item *item);

#endif
