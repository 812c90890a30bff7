/*
 * Answers queries at once. UPDATEs, transfers and whois queries take longer:
 * they go to their doors, which answer later. All functions run on a query
 * thread.
 */
#include "server/query_thread.h"

#include "base/check.h"
#include "dns/message.h"
#include "dns/rcode.h"
#include "dns/rdata.h"
#include "query/query.h"
#include "query/query_counters.h"
#include "query/whois.h"
#include "doors/deferred.h"
#include "server/internal.h"
#include "sys/clock.h"
#include "sys/log.h"

static void *
thread_start(void *arg, unsigned thread)
{
	struct server *server = arg;
	struct query_thread *own = &server->query_threads[thread];

	own->server = server;
	own->reader = publish_register(own->server->publish);
	/* the settings allow fewer threads than PUBLISH_READERS_MAX */
	ensure(own->reader != NULL);
	return own;
}

static void
thread_stop(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	publish_unregister(own->reader);
}

static void
batch_begin_reading(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	own->view = (struct query_view){
		.version = publish_acquire(own->reader),
		.keyring = publish_keyring(own->reader),
		.now_s = clock_wall_ms() / 1000,
	};
}

static void
batch_end_reading(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	own->view = (struct query_view){ .version = NULL };
	publish_release(own->reader);
}

static void
thread_sleep(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	publish_sleep(own->reader);
}

static void
thread_wake(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	publish_wake(own->reader);
}

/* A table for a key may take seconds, so the public's tables go another way. */
static struct whois_door *
door_for(const struct server *server, const struct query_result *wanted)
{
	if (wanted->whois_zone == QUERY_TABLES)
		return wanted->key != NULL ? server->tables : server->frees;
	if (wanted->whois_zone == QUERY_FREE)
		return server->frees;
	return wanted->whois_zone == QUERY_HISTORY ? server->pasts :
						     server->whois;
}

/* Pass a query to the door that answers it later.
 * @return as whois_door_take. */
static enum status
answer_later(struct query_thread *own, const struct net_origin *origin,
    const uint8_t *in, size_t in_len, const struct query_result *wanted,
    struct whois *refusal)
{
	const struct whois_asker asker = {
		.view = &own->view,
		.counters = &own->counters,
		.users = own->server->users,
	};
	const struct blob query = { in, in_len };

	if (wanted->key != NULL)
		net_origin_trust(origin);
	if (wanted->wants_transfer)
		return xfr_door_take(own->server->xfr, &own->view, origin,
			   query, wanted) ?
		    OK :
		    ERR_BUSY;
	return whois_door_take(door_for(own->server, wanted), &asker, origin,
	    query, wanted, refusal);
}

/* Many secondaries do not log why a transfer failed, so log it here. */
static void
log_refused_transfer(const struct net_origin *origin, uint16_t rcode)
{
	char client[NET_ADDRESS_TEXT];
	const struct log_field fields[] = {
		log_text("client",
		    net_origin_format(client, sizeof client, origin)),
		log_text("rcode", rcode_mnemonic(rcode)),
	};

	log_event(LOG_TRANSFER_REFUSED, LOG_FIELDS(fields));
}

/* Look ahead at a batch of queries, to load their data into the cache. */
static void
expect(void *thread_arg, const struct blob *messages, size_t n)
{
	const struct query_thread *own = thread_arg;

	query_prefetch(&own->view, messages, n);
}

static size_t
answer(void *thread_arg, const struct net_origin *origin, const uint8_t *in,
    size_t in_len, uint8_t *out, size_t cap)
{
	struct query_thread *own = thread_arg;
	enum query_transport kind = net_origin_transport(origin) == NET_TCP ?
	    QUERY_TCP :
	    QUERY_UDP;
	struct query_result result;

	if (in_len >= MESSAGE_HEADER && in[2] >> 3 == OPCODE_UPDATE)
		return update_door_take(own->update, own->view.keyring, origin,
		    in, in_len, out, cap);
	size_t len = query_answer(&own->server->query_env, &own->view, kind, in,
	    in_len, out, cap, &result);
	if (result.key != NULL)
		key_use_note(own->server->key_use, &result.key->tsig.name,
		    own->view.now_s * 1000);
	if (result.wants_whois || result.wants_transfer) {
		struct query_view view = own->view;
		struct whois refusal;
		enum status status = answer_later(own, origin, in, in_len,
		    &result, &refusal);
		if (status == OK)
			return 0;
		if (status == ERR_REFUSED)
			view.whois = &refusal;
		else
			view.version = NULL; /* makes the answer SERVFAIL */
		len = query_answer(&own->server->query_env, &view, kind, in,
		    in_len, out, cap, &result);
	}
	query_count(&own->counters, kind, &result, len);
	if (result.rcode != RCODE_NOERROR &&
	    (result.qtype == TYPE_AXFR || result.qtype == TYPE_IXFR))
		log_refused_transfer(origin, result.rcode);
	return len;
}

static void
thread_resume(void *thread_arg, struct net_ticket *ticket, void *arg)
{
	struct deferred *deferred = arg;

	(void)thread_arg;
	(void)ticket;
	deferred->resume(deferred);
}

static void
thread_tick(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	update_door_tick(own->update);
}

struct net_service
query_thread_service(struct server *server)
{
	return (struct net_service){
		.arg = server,
		.thread_start = thread_start,
		.thread_stop = thread_stop,
		.batch_begin = batch_begin_reading,
		.batch_end = batch_end_reading,
		.sleep = thread_sleep,
		.wake = thread_wake,
		.expect = expect,
		.answer = answer,
		.resume = thread_resume,
		.tick = thread_tick,
	};
}
