/* Reads the timers of port orders and contact logs from the store, and builds the requests that
 * apply them. Such a request is called a tick. Consent periods run on the uptime, a clock that
 * stands still during outages (struct order_book). Other timers use wall time. */
#include "replica/order_timer.h"

#include "base/sys/clock.h"
#include "dns/rdata.h"
#include "model/contact.h"
#include "model/port_order.h"
#include "replica/clock_guard.h"

enum {
	IN_FLIGHT_MAX = 64, /* the most requests that are pending at once */
	NUMBERS_MAX = 1000, /* in all pending orders; the last order may exceed this */
	HEARTBEAT_MS = 4 * 60 * 1000,
	PAUSE_MS = 5 * 1000, /* the delay before the next scan after a failed request */
};

struct scan {
	struct order_timer *timer;
	struct store *store;
	struct arena arena;
	struct blob targets; /* the subtree with the orders or logs that the timers belong to */
	uint64_t now_ms;     /* on the clock that these timers use: wall time or uptime */
};

/* If this timer has run out, add its order to the due ones. ERR_CLOSED ends the walk. */
static enum status
note_timer(void *arg, struct blob owner, const struct node *stored)
{
	struct scan *scan = arg;
	struct order_timer *timer = scan->timer;
	struct node node;
	struct action id;
	uint64_t time_ms;

	/* Ignore the walk's copy and read the timer again below, because a change that is not yet
	 * written may have stopped it. */
	(void)stored;
	if (!order_timer_read(&time_ms, &id, owner))
		return OK;
	if (time_ms > scan->now_ms || timer->n_due == ORDER_TIMER_BACKLOG)
		return ERR_CLOSED;
	enum status status = store_get(scan->store, owner, &scan->arena, &node);
	/* Skip a timer without an order. A dishonest registrar could otherwise fill timer->due with
	 * such timers. */
	const struct owner order = order_owner(scan->targets, &id);
	if (status == OK && node.rrsets.len > 0)
		status = store_get(scan->store, owner_blob(&order), &scan->arena, &node);
	if (status == OK && node.rrsets.len > 0)
		timer->due[timer->n_due++] = id;
	/* An unreadable order must not hold up the others. Its timer stays, and becomes overdue. */
	return status == ERR_UNREADABLE ? OK : status;
}

static enum status
scan_subtree(struct scan *scan, struct blob subtree, uint64_t now_ms)
{
	struct blob *pending = NULL;
	struct reason unused;
	const size_t n = store_pending_below(scan->store, subtree, &scan->arena, &pending);

	scan->now_ms = now_ms;
	enum status status = store_walk(scan->store, subtree, note_timer, scan, &unused);
	for (size_t i = 0; i < n && (status == OK || status == ERR_CLOSED); i++)
		status = note_timer(scan, pending[i], NULL);
	return status == ERR_CLOSED ? OK : status;
}

uint64_t
order_timer_hold_end_ms(const struct order_book *book, uint64_t now_ms)
{
	if (now_ms > book->time_ms + ORDER_LONG_GAP_MS)
		return now_ms + CLOCK_PROBATION_MS;
	if (now_ms - book->resumed_ms < CLOCK_PROBATION_MS)
		return book->resumed_ms + CLOCK_PROBATION_MS;
	return 0;
}

enum status
order_timer_scan(struct order_timer *timer, struct store *store, uint64_t now_ms, bool is_trusted)
{
	struct scan scan = { .timer = timer, .store = store, .targets = order_subtree };
	struct node node;

	if (timer->next < timer->n_due || timer->n_in_flight > 0 ||
	    clock_mono_ms() < timer->scan_ms)
		return OK;
	timer->next = timer->n_due = 0;
	arena_init(&scan.arena);
	enum status status = store_get(store, order_book_owner, &scan.arena, &node);
	if (status == OK && node.rrsets.len > 0) {
		const struct order_book book = order_book_read(node.rrsets);
		timer->wants_heartbeat = now_ms - book.time_ms >= HEARTBEAT_MS;
		is_trusted = is_trusted || order_timer_hold_end_ms(&book, now_ms) == 0;
		if (is_trusted)
			status = scan_subtree(&scan, order_due_subtree, now_ms);
		if (is_trusted && status == OK)
			status = scan_subtree(
			    &scan, order_consent_subtree, order_book_uptime(&book, now_ms));
	}
	scan.targets = order_details_subtree;
	if (is_trusted && status == OK)
		status = scan_subtree(&scan, order_erase_subtree, now_ms);
	scan.targets = contact_log_subtree;
	if (is_trusted && status == OK)
		status = scan_subtree(&scan, contact_timer_subtree, now_ms);
	arena_fini(&scan.arena);
	return status;
}

bool
order_timer_is_ready(const struct order_timer *timer)
{
	return timer->n_in_flight == 0 && (timer->next < timer->n_due || timer->wants_heartbeat);
}

static void
on_done(struct submission *submission)
{
	struct order_timer *timer = submission->arg;

	timer->n_in_flight--;
	if (submission->status != OK)
		timer->next = timer->n_due; /* we may no longer be the leader */
	if (submission->status != OK || submission->outcome.rcode != 0)
		timer->scan_ms = clock_mono_ms() + PAUSE_MS;
	submission_destroy(submission);
}

/* Queue a tick: a request that applies an order's timers. If id is NULL, the tick only advances the
 * uptime. */
static void
add_tick(struct order_timer *timer, const struct action *id, struct queue *out)
{
	struct submission *submission = submission_create_own();
	struct request_rr *changes = arena_alloc(&submission->arena, 2 * sizeof *changes);
	char text[4 + ACTION_TEXT] = { 2 + ACTION_TEXT, 'i', 'd', '=' };

	changes[0] = changes[1] = (struct request_rr){ blob_of_text("\5_port"), TYPE_TXT, CLASS_IN,
		0, blob_of_text("\4tick") };
	if (id != NULL) {
		action_format(text + 4, id);
		changes[1].rdata = arena_copy_blob(&submission->arena, blob_of_text(text));
	}
	submission->request.changes = changes;
	submission->request.n_changes = id == NULL ? 1 : 2;
	submission->done = on_done;
	submission->arg = timer;
	timer->n_in_flight++;
	queue_append(out, submission);
}

static enum status
get_stored(void *store, struct blob owner, struct arena *arena, struct node *out)
{
	return store_get(store, owner, arena, out);
}

void
order_timer_next(struct order_timer *timer, struct store *store, struct queue *out)
{
	uint64_t n_numbers = 0;
	struct port_order order;
	struct arena arena;
	const struct order_source source = { store, get_stored, &arena };

	if (!order_timer_is_ready(timer))
		return;
	if (timer->wants_heartbeat)
		add_tick(timer, NULL, out);
	timer->wants_heartbeat = false;
	arena_init(&arena);
	while (timer->next < timer->n_due && timer->n_in_flight < IN_FLIGHT_MAX &&
	    n_numbers < NUMBERS_MAX) {
		const struct action *id = &timer->due[timer->next++];
		/* Send the tick even if the order cannot be loaded: for a closed order, the tick
		 * erases the details that were kept about it (model/order_details.h). */
		if (order_load(&order, &source, id) == OK)
			n_numbers += order.size;
		add_tick(timer, id, out);
	}
	arena_fini(&arena);
}
