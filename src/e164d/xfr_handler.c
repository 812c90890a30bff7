/*
 * Multiplexes all outgoing transfers in one job, which runs while any exist. A *time slice* is one
 * pass over the transfers, in which each advances by at most one buffer. Between two time slices,
 * the job polls until a transfer can continue.
 *
 * A transfer needs one of XFR_ACTIVE_MAX *slots* to be sent. The oldest transfer of each TSIG key
 * is its *first*, and takes precedence. All others are *further* transfers, of which only a few
 * advance in each time slice. A *round* ends when all further transfers that can advance have done
 * so once.
 */
#include "e164d/xfr_handler.h"

#include "base/check.h"
#include "base/counter.h"
#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/sys/thread.h"
#include "base/sys/work_queue.h"
#include "base/xalloc.h"
#include "dns/message.h"
#include "e164d/deferred.h"
#include "nameserver/query_tsig.h"
#include "net/tcp.h"
#include "replica/intake/account_quota.h"
#include "replica/service/service.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	CHUNK = 64 * 1024, /* a transfer sends its buffer once that has this many bytes */
	BUFFER = CHUNK + TCP_PREFIX + MESSAGE_MAX,
	TICK_MS = 50, /* the interval between checks for slow clients */
	/* After this long without sending, a message is sent even if the buffer is not full. */
	SILENCE_MS = 1000,
	FURTHER_PER_SLICE = 4, /* further transfers that advance in one time slice */
};

struct transfer {
	struct deferred deferred; /* first member */
	struct xfr_handler *handler;
	struct net_ticket *ticket;
	TAILQ_ENTRY(transfer) entry;
	char client[NET_ADDRESS_TEXT];
	struct arena arena; /* for xfr_create */
	struct xfr_config config;
	struct message message;
	struct tsig_key key;
	uint64_t account; /* whom the key belongs to (model/account.h) */
	bool has_space;   /* the transfer is counted in handler->quotas */
	bool is_done;
	/* Only the job uses the remaining fields. */
	int fd;
	bool is_first;         /* no older transfer is signed with the same key */
	bool skips_next_slice; /* this transfer has just become the first, and skips a time slice */
	uint64_t round;  /* the last round in which this transfer advanced without being first */
	struct xfr *xfr; /* NULL until the transfer begins */
	/* The version of the zone that is being sent, or NULL if the transfer holds none. */
	const struct image_version *version;
	size_t used_at_start; /* the zone's memory use at the start, in bytes */
	uint8_t *buffer;      /* BUFFER bytes */
	size_t start;         /* buffer[start, end) is not sent yet */
	size_t end;
	bool is_filled;        /* true while the buffer is sent, false while it is filled */
	bool is_last;          /* the buffer holds the transfer's last message */
	bool is_waiting;       /* the socket is full, so the client must read first */
	uint64_t last_sent_ms; /* when the client last read something */
	uint64_t filled_ms;    /* when the buffer was filled */
	uint64_t bytes;
};

TAILQ_HEAD(transfer_list, transfer);

struct xfr_handler {
	const struct query_env *env;
	struct service *service;
	struct work_queue *work;
	struct work_item job;
	int wakeup; /* signaled when a transfer is queued */
	/* Only the job uses these: */
	struct transfer_list transfers;
	struct diffs diffs;
	uint64_t round;        /* the number of the current round */
	bool has_queued;       /* some transfer has no slot */
	bool has_queued_first; /* some first transfer has no slot */
	pthread_mutex_t mutex;
	/* under the mutex: */
	struct transfer_list queue;    /* new transfers that the job has not fetched yet */
	struct account_quotas *quotas; /* counts the active and queued transfers */
	uint32_t write_ms;             /* tcp.write-timeout */
	uint64_t end_ms;               /* when to abort all transfers, at shutdown */
};

/* Time and limits of one time slice. */
struct time_slice {
	uint64_t now_ms;
	uint64_t end_ms;
	uint32_t write_ms;
	unsigned n_due; /* how many further transfers have asked to advance in this slice */
};

enum progress {
	MADE_MESSAGE,
	READY,   /* the transfer can continue in a later time slice */
	BLOCKED, /* it cannot continue until the client reads */
	DONE,
	ABORTED,
};

/* --- one transfer, in the job */

static size_t
image_used(const struct xfr_handler *handler)
{
	struct engine_status status;

	service_status(handler->service, &status);
	return status.usage.used;
}

static bool
begin(struct transfer *transfer, const struct time_slice *time_slice)
{
	struct service *service = transfer->handler->service;

	transfer->version = publish_acquire_shared(service->serving->publish);
	if (transfer->version == NULL)
		return false;
	transfer->used_at_start = image_used(transfer->handler);
	transfer->config.version = transfer->version;
	transfer->config.signing = service_signing(service, transfer->version);
	transfer->xfr = xfr_create(&transfer->arena, &transfer->config);
	if (transfer->xfr == NULL)
		return false;
	transfer->buffer = xmalloc(BUFFER);
	transfer->last_sent_ms = time_slice->now_ms;
	return true;
}

static void
release_version(struct transfer *transfer)
{
	struct service *service = transfer->handler->service;

	if (transfer->version != NULL)
		publish_release_shared(service->serving->publish, transfer->version);
	transfer->version = NULL;
}

/* Add a message to the buffer. */
static enum progress
fill(struct transfer *transfer, const struct time_slice *time_slice)
{
	uint8_t *to = transfer->buffer + transfer->end;
	size_t len = 0;

	/* While the zone changes, the version that the transfer holds keeps old data from being
	 * freed. Abort the transfer if that costs too much memory. */
	if (transfer->version != NULL && transfer->end == 0 &&
	    image_used(transfer->handler) > transfer->used_at_start + XFR_RETAINED_MAX)
		return ABORTED;
	enum xfr_result result =
	    xfr_step(transfer->xfr, clock_wall_ms() / 1000, to + TCP_PREFIX, &len);
	if (!xfr_is_reading(transfer->xfr))
		release_version(transfer);
	if (result == XFR_FAILED)
		return ABORTED;
	if (result == XFR_WORKING)
		return READY;
	put_u16(to, (uint16_t)len);
	transfer->end += TCP_PREFIX + len;
	transfer->is_last = result == XFR_LAST;
	transfer->is_filled = transfer->is_last || transfer->end >= CHUNK ||
	    time_slice->now_ms - transfer->last_sent_ms >= SILENCE_MS;
	transfer->filled_ms = time_slice->now_ms;
	return MADE_MESSAGE;
}

/* Whether the client reads too slowly. The timeouts are the same as for other
 * answers over TCP (net/tcp.h). */
static bool
is_too_slow(const struct transfer *transfer, const struct time_slice *time_slice)
{
	const struct xfr_handler *handler = transfer->handler;
	const bool others_wait_for_slot =
	    transfer->is_first ? handler->has_queued_first : handler->has_queued;
	uint64_t write_ms = time_slice->write_ms;

	if (others_wait_for_slot && write_ms > XFR_OVERLOAD_MS)
		write_ms = XFR_OVERLOAD_MS;
	return time_slice->now_ms - transfer->last_sent_ms >= write_ms ||
	    time_slice->now_ms - transfer->filled_ms >= write_ms * TCP_DRAIN_FACTOR;
}

/* Send as much of the buffer as the socket accepts. */
static enum progress
send_some(struct transfer *transfer, const struct time_slice *time_slice)
{
	ssize_t n = send(transfer->fd, transfer->buffer + transfer->start,
	    transfer->end - transfer->start, MSG_NOSIGNAL | MSG_DONTWAIT);

	if (n < 0 && errno != EAGAIN && errno != EINTR)
		return ABORTED;
	if (n < 0)
		return is_too_slow(transfer, time_slice) ? ABORTED : BLOCKED;
	transfer->last_sent_ms = time_slice->now_ms;
	transfer->start += (size_t)n;
	transfer->bytes += (uint64_t)n;
	counter_add(&transfer->handler->service->xfr.bytes, (uint64_t)n);
	if (transfer->start < transfer->end)
		return is_too_slow(transfer, time_slice) ? ABORTED : BLOCKED;
	transfer->start = 0;
	transfer->end = 0;
	transfer->is_filled = false;
	return transfer->is_last ? DONE : READY;
}

/* Advance a transfer by at most one buffer. */
static enum progress
advance(struct transfer *transfer, const struct time_slice *time_slice)
{
	if (time_slice->now_ms >= time_slice->end_ms)
		return ABORTED;
	if (transfer->is_waiting)
		return is_too_slow(transfer, time_slice) ? ABORTED : BLOCKED;
	if (transfer->xfr == NULL && !begin(transfer, time_slice))
		return ABORTED;
	/* If a name has changed several times, an IXFR can skip the repeats, but it must then
	 * remember the names that it has sent. That would take too much memory for every transfer,
	 * so only a key's first transfer does it. */
	if (transfer->is_first)
		xfr_skip_repeats(transfer->xfr);
	while (!transfer->is_filled) {
		enum progress progress = fill(transfer, time_slice);
		if (progress != MADE_MESSAGE)
			return progress;
	}
	return send_some(transfer, time_slice);
}

static void
log_end(const struct transfer *transfer, enum progress progress)
{
	char key[NAME_TEXT_MAX];
	const struct log_field fields[] = {
		log_text("client", transfer->client),
		log_text("key", dname_format(key, sizeof key, &transfer->key.name)),
		log_number("bytes", transfer->bytes),
	};

	if (progress == ABORTED)
		log_event(LOG_TRANSFER_ABORTED, LOG_FIELDS(fields));
	else if (xfr_kind(transfer->xfr) == XFR_FULL)
		log_event(LOG_TRANSFER_FULL, LOG_FIELDS(fields));
}

static struct counter *
counter_of(struct xfr_handler *handler, enum xfr_kind kind)
{
	switch (kind) {
	case XFR_CURRENT:
		return &handler->service->xfr.current;
	case XFR_CHANGES:
		return &handler->service->xfr.incremental;
	case XFR_FULL:
		break;
	}
	return &handler->service->xfr.full;
}

/* End a transfer, and return the connection to its query thread. */
static void
finish(struct transfer *transfer, enum progress progress)
{
	struct xfr_handler *handler = transfer->handler;

	if (progress == ABORTED)
		counter_add(&handler->service->xfr.aborted, 1);
	else
		counter_add(counter_of(handler, xfr_kind(transfer->xfr)), 1);
	log_end(transfer, progress);
	release_version(transfer);
	xfr_destroy(transfer->xfr);
	free(transfer->buffer);
	if (progress == ABORTED)
		shutdown(transfer->fd, SHUT_RDWR);
	close(transfer->fd);
	transfer->is_done = true;
	net_post(transfer->ticket);
}

/* --- all transfers */

/* Mark the oldest transfer of a key as its first. Call this whenever a transfer of that key is
 * added or removed. For example, a secondary may ask again before we notice that its previous
 * connection is dead. Its new transfer must become the first when the dead one is removed.
 * @return the first transfer, or NULL if the key has no transfers. */
static struct transfer *
mark_first(struct xfr_handler *handler, uint64_t account)
{
	struct transfer *transfer;

	TAILQ_FOREACH(transfer, &handler->transfers, entry) {
		if (transfer->account == account) {
			transfer->is_first = true;
			break;
		}
	}
	return transfer;
}

/* Begin a time slice: take over the newly queued transfers, and read the current limits. */
static void
prepare_time_slice(struct xfr_handler *handler, struct time_slice *time_slice)
{
	*time_slice = (struct time_slice){ .now_ms = clock_mono_ms() };
	pthread_mutex_lock(&handler->mutex);
	struct transfer *added = TAILQ_FIRST(&handler->queue);
	TAILQ_CONCAT(&handler->transfers, &handler->queue, entry);
	time_slice->end_ms = handler->end_ms;
	time_slice->write_ms = handler->write_ms;
	pthread_mutex_unlock(&handler->mutex);
	for (; added != NULL; added = TAILQ_NEXT(added, entry)) {
		/* Unless it is a key's first, a new transfer waits for the next round. Otherwise a
		 * stream of new transfers would never let the current round end. */
		added->round = handler->round;
		(void)mark_first(handler, added->account);
	}
}

/* Whether a transfer that has a slot may work in this time slice. Only FURTHER_PER_SLICE
 * further transfers may, in rotation. Otherwise 192 of them (XFR_FURTHER_MAX) would make every
 * other transfer take 192 times as long. */
static bool
claim_time_slice(struct transfer *transfer, struct time_slice *time_slice)
{
	const uint64_t round = transfer->handler->round;

	if (transfer->is_waiting) /* it is only checked for its timeout */
		return true;
	if (transfer->is_first) {
		const bool must_skip = transfer->skips_next_slice;
		transfer->skips_next_slice = false;
		return !must_skip;
	}
	if (transfer->round == round || ++time_slice->n_due > FURTHER_PER_SLICE)
		return false;
	transfer->round = round;
	return true;
}

/* Advance the transfers that have a slot. The slots go to the oldest transfers, and one that
 * finishes makes way for the next.
 * @return true if any can continue immediately. */
static bool
advance_all(struct xfr_handler *handler, struct time_slice *time_slice)
{
	unsigned n_active = 0;
	unsigned n_further = 0;
	bool has_queued = false;
	bool has_queued_first = false;
	bool is_ready = false;
	struct transfer *next;

	for (struct transfer *transfer = TAILQ_FIRST(&handler->transfers); transfer != NULL;
	    transfer = next) {
		next = TAILQ_NEXT(transfer, entry);
		if (n_active == XFR_ACTIVE_MAX ||
		    (!transfer->is_first && n_further == XFR_FURTHER_MAX)) {
			has_queued = true;
			has_queued_first |= transfer->is_first;
			continue;
		}
		const enum progress progress =
		    claim_time_slice(transfer, time_slice) ? advance(transfer, time_slice) : READY;
		transfer->is_waiting = progress == BLOCKED;
		is_ready = is_ready || !transfer->is_waiting;
		if (progress == DONE || progress == ABORTED) {
			TAILQ_REMOVE(&handler->transfers, transfer, entry);
			/* The key's new first transfer skips one time slice. Otherwise all of a
			 * key's short transfers could run in this slice, because each becomes the
			 * first when the one before it ends. */
			struct transfer *successor = mark_first(handler, transfer->account);
			if (successor != NULL && transfer->is_first)
				successor->skips_next_slice = true;
			finish(transfer, progress);
		} else {
			n_active++;
			n_further += !transfer->is_first;
		}
	}
	handler->has_queued = has_queued;
	handler->has_queued_first = has_queued_first;
	if (time_slice->n_due <= FURTHER_PER_SLICE)
		handler->round++;
	return is_ready;
}

/* Wait until a client reads, a transfer is queued, or timeouts are due to be
 * checked.
 * @param is_ready poll without blocking. */
static void
wait_for_clients(const struct xfr_handler *handler, bool is_ready)
{
	struct pollfd fds[1 + XFR_ACTIVE_MAX];
	struct transfer *waiting[1 + XFR_ACTIVE_MAX];
	struct transfer *transfer;
	nfds_t n = 1;

	fds[0] = (struct pollfd){ .fd = handler->wakeup, .events = POLLIN };
	TAILQ_FOREACH(transfer, &handler->transfers, entry) {
		if (!transfer->is_waiting || n > XFR_ACTIVE_MAX)
			continue;
		waiting[n] = transfer;
		fds[n++] = (struct pollfd){ .fd = transfer->fd, .events = POLLOUT };
	}
	int timeout_ms = -1;
	if (is_ready)
		timeout_ms = 0;
	else if (n > 1)
		timeout_ms = TICK_MS;
	if (poll(fds, n, timeout_ms) < 0)
		return;
	for (nfds_t i = 1; i < n; i++)
		waiting[i]->is_waiting = fds[i].revents == 0;
	if ((fds[0].revents & POLLIN) != 0)
		wakeup_clear(handler->wakeup);
}

static void
send_transfers(void *arg)
{
	struct xfr_handler *handler = arg;
	struct time_slice time_slice;

	for (;;) {
		prepare_time_slice(handler, &time_slice);
		bool is_ready = advance_all(handler, &time_slice);
		if (TAILQ_EMPTY(&handler->transfers))
			return;
		wait_for_clients(handler, is_ready);
	}
}

/* --- the query threads */

static void
transfer_destroy(struct transfer *transfer)
{
	struct xfr_handler *handler = transfer->handler;

	pthread_mutex_lock(&handler->mutex);
	if (transfer->has_space)
		account_quotas_release(handler->quotas, transfer->account, 0);
	pthread_mutex_unlock(&handler->mutex);
	handler->env->tsig.mac->release(transfer->key.mac);
	arena_fini(&transfer->arena);
	free(transfer);
}

/* The query thread calls this twice: when it has sent all earlier answers on
 * the connection, and when the transfer has ended. */
static void
resume(struct deferred *deferred)
{
	struct transfer *transfer = (struct transfer *)deferred;
	struct xfr_handler *handler = transfer->handler;

	if (!transfer->is_done)
		transfer->fd = net_detached_socket(transfer->ticket);
	if (transfer->is_done || transfer->fd < 0) {
		net_release(transfer->ticket);
		transfer_destroy(transfer);
		return;
	}
	net_ticket_format(transfer->client, sizeof transfer->client, transfer->ticket);
	pthread_mutex_lock(&handler->mutex);
	TAILQ_INSERT_TAIL(&handler->queue, transfer, entry);
	pthread_mutex_unlock(&handler->mutex);
	/* The job may be polling, about to return, or not running at all. So both wake it and
	 * queue it. */
	wakeup_signal(handler->wakeup);
	work_queue_add(handler->work, &handler->job);
}

/* Copy the query, and the key that signs the transfer. */
static void
copy_query(struct transfer *transfer, const struct query_view *view, struct blob in,
    const struct query_result *result)
{
	const struct query_env *env = transfer->handler->env;
	struct message *m = &transfer->message;
	struct signature signature;

	const uint8_t *bytes = arena_copy(&transfer->arena, in.data, in.len);
	/* query_answer has already parsed the message and checked its signature. */
	ensure(message_parse(m, bytes, in.len) == OK);
	ensure(signature_check(&signature, env, view, m) == RCODE_NOERROR &&
	    signature.kind == SIGNATURE_GOOD);
	transfer->key = signature.key->tsig;
	transfer->account = account_of_key(signature.key);
	transfer->key.mac = env->tsig.mac->hold(signature.key->tsig.mac);
	transfer->config = (struct xfr_config){
		.message = m,
		.apex = &env->apex,
		.signer = &transfer->handler->service->xfr_signer,
		.is_incremental = result->is_incremental,
		.serial = result->client_serial,
		.source = &transfer->handler->service->source,
		.diffs = &transfer->handler->diffs,
		.env = &env->tsig,
		.tsig = signature.state,
	};
	transfer->config.tsig.key = &transfer->key;
}

static bool
reserve_space(struct transfer *transfer)
{
	struct xfr_handler *handler = transfer->handler;

	pthread_mutex_lock(&handler->mutex);
	transfer->has_space =
	    account_quotas_used(handler->quotas, transfer->account) < XFR_KEY_MAX &&
	    account_quotas_acquire(handler->quotas, transfer->account, 0);
	pthread_mutex_unlock(&handler->mutex);
	return transfer->has_space;
}

bool
xfr_handler_accept(struct xfr_handler *handler, const struct query_view *view,
    const struct net_origin *origin, struct blob in, const struct query_result *result)
{
	struct transfer *transfer = xcalloc(1, sizeof *transfer);
	transfer->deferred.resume = resume;
	transfer->handler = handler;
	arena_init(&transfer->arena);
	copy_query(transfer, view, in, result);
	transfer->message.is_encrypted = net_origin_is_tls(origin);
	if (reserve_space(transfer))
		transfer->ticket = net_detach(origin, &transfer->deferred);
	if (transfer->ticket != NULL)
		return true;
	transfer_destroy(transfer);
	return false;
}

/* --- start and stop */

enum status
xfr_handler_start(struct xfr_handler **out, const struct query_env *env, struct service *service,
    const struct net_limits *limits)
{
	struct xfr_handler *handler = xcalloc(1, sizeof *handler);

	handler->env = env;
	handler->service = service;
	TAILQ_INIT(&handler->transfers);
	TAILQ_INIT(&handler->queue);
	handler->write_ms = limits->tcp_write_ms;
	handler->end_ms = UINT64_MAX;
	pthread_mutex_init(&handler->mutex, NULL);
	handler->wakeup = wakeup_open();
	if (handler->wakeup < 0) {
		free(handler);
		return ERR_BUSY;
	}
	handler->quotas = account_quotas_create(XFR_QUEUE_MAX, 0);
	account_quotas_keep_half(handler->quotas);
	handler->work = work_queue_create("transfer", WORK_NORMAL);
	handler->job = (struct work_item){ .run = send_transfers, .arg = handler };
	*out = handler;
	return OK;
}

void
xfr_handler_limit(struct xfr_handler *handler, const struct net_limits *limits)
{
	pthread_mutex_lock(&handler->mutex);
	handler->write_ms = limits->tcp_write_ms;
	pthread_mutex_unlock(&handler->mutex);
}

void
xfr_handler_end(struct xfr_handler *handler)
{
	if (handler == NULL)
		return;
	pthread_mutex_lock(&handler->mutex);
	handler->end_ms = clock_mono_ms() + XFR_END_MS;
	pthread_mutex_unlock(&handler->mutex);
	wakeup_signal(handler->wakeup);
}

void
xfr_handler_stop(struct xfr_handler *handler)
{
	if (handler == NULL)
		return;
	work_queue_destroy(handler->work);
	account_quotas_destroy(handler->quotas);
	close(handler->wakeup);
	pthread_mutex_destroy(&handler->mutex);
	diffs_fini(&handler->diffs);
	free(handler);
}
