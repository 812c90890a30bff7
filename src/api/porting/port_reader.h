/*
 * Reads a port order, open or closed, as far as one caller may see it. The API and the name server
 * both use this. A *step* is one change of an order, such as its placing, approval or postponement.
 *
 * Both carriers, the authority and keys with the role `reader` see the whole order. A subscriber
 * sees the open order of their number, and the orders from the time in which the number has been
 * theirs. They do not see the other numbers in these orders.
 *
 * The functions read the disk, so they run on a worker.
 */
#ifndef API_PORTING_PORT_READER_H
#define API_PORTING_PORT_READER_H

#include "model/event.h"
#include "model/history_entry.h"
#include "model/order_details.h"
#include "model/port_order.h"
#include "model/range.h"
#include "model/request.h"
#include "replica/service/service.h"

/* The caller who reads orders, and what that caller may see. */
struct port_reader {
	struct service *service;
	struct arena *arena; /* holds all that is read */
	bool sees_all;
	char ocn[OCN_TEXT];   /* empty unless the caller is a carrier */
	struct tn subscriber; /* empty unless the caller is a subscriber */
	uint64_t last_slot;   /* a subscriber's orders are searched up to this slot */
	/* port_reader_begin sets the following members. */
	/* An order from before this slot is that of an earlier carrier with the caller's code. */
	uint64_t first_slot;
	/* If the caller is a subscriber, these are the orders that they may see. The states in
	 * these copies may be out of date. */
	struct port_order *orders;
	size_t n_orders;
	size_t work; /* the cost of the reads so far, in the units of PAGE_WORK_MAX */
};

struct port_step {
	struct port_step *earlier;
	uint64_t time_ms;
	uint64_t slot;
	size_t at; /* the index of the step's transaction in the changeset at `slot` */
	enum event_kind kind;
	struct action action;
	char by[OCN_TEXT];
	char reason[ORDER_REASON_MAX + 1];
	enum order_party ended_by;
	size_t n_removed; /* how many numbers the step took out of the order */
};

struct port_view {
	struct port_order order; /* with its numbers */
	struct port_step *last;  /* the latest step, or NULL if none is known */
	/* The numbers that were taken out of the order while it stayed open for the others. */
	struct subject *removed;
	size_t n_removed;
	/* The order as it was for the last of those numbers, with the reason why it left. */
	struct port_order last_removal;
	/* A large order is ported in several parts. These are the numbers of all parts but the
	 * last. */
	struct subject *ported;
	size_t n_ported;
	bool is_brief; /* port_view_describe lists only the first number */
	/* The remaining members are empty until port_view_read_details has run. */
	/* The numbers of an open order that are locked against ports. */
	struct subject *locked;
	size_t n_locked;
	struct order_details details;
	/* The values that the port will set, packed by orders_pack_values. */
	struct request port;
	/* The subscriber's name that the losing carrier has on record for the order's first
	 * number. */
	struct blob assignee;
};

/* Find out which orders the caller may see. @return OK; an error of the store. */
enum status port_reader_begin(struct port_reader *reader);

/* Whether the caller is the carrier with this OCN. */
bool port_reader_is(const struct port_reader *reader, const char *ocn);

/* Add to a view the steps of the order view->order.id that are among `events`. Call this for each
 * history entry, the oldest first. */
void port_view_add(struct port_view *view, struct port_reader *reader,
    const struct history_entry *entry, struct event_reader events);

/*
 * Read an order with its steps.
 * @param slot steps after this position in the cluster's log are ignored. Pass UINT64_MAX to read
 * all steps.
 * @return OK; ERR_NOT_FOUND: there is no such order, or the reader may not see it; ERR_BUSY,
 * ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
enum status port_view_read(
    struct port_view *out, struct port_reader *reader, const struct action *id, uint64_t slot);

/* Sort numbers, and join consecutive ones into ranges. @param out in `arena`.
 * @return how many ranges there are. */
size_t port_find_ranges(
    struct range **out, struct arena *arena, const struct subject *numbers, size_t n);

#endif
