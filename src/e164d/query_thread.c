/*
 * Dispatches each incoming message. Ordinary queries are answered immediately. UPDATEs, transfers
 * and whois queries are slower, so they go to their handlers, which answer later. A thread reads
 * its messages in batches, and uses one version of the zone for a whole batch. All functions except
 * the exported ones run on a query thread.
 */
#include "e164d/query_thread.h"

#include "base/check.h"
#include "base/compiler.h"
#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/seal.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164d/deferred.h"
#include "e164d/rate_limit.h"
#include "e164d/whois_handler.h"
#include "e164d/xfr_handler.h"
#include "nameserver/dnssec_proof.h"
#include "nameserver/query.h"
#include "nameserver/query_counters.h"
#include "serving/no_engine.h"
#include "storage/key_use.h"
#include "storage/signing_table.h"

#include <stdlib.h>

/* Only one batch in this many is timed, because reading the clock costs a tenth as much as
 * answering a query. The number is prime, so that the samples do not fall into step with clients
 * that send at regular intervals. */
enum { TIMED_BATCHES = 17 };

enum {
	TURN_US = 500,         /* after this time, a batch yields to other clients */
	TURN_CLOCK_EVERY = 16, /* is_turn_over reads the clock once in this many messages */
};

/* The bad signature that a thread has logged last. */
struct unverified {
	uint64_t time_s;
	struct dname key;
	uint16_t error;
};

/* State of one query thread. */
struct query_thread {
	struct query_threads *threads;
	struct publish_reader *reader;
	struct query_view view;        /* set during a batch of queries */
	struct thread_stats *stats;    /* points into serving->threads */
	struct update_handler *update; /* NULL in a secondary */
	struct query_client client;
	const struct net_origin *origin; /* where the current message came from */
	struct cookie_keys cookie_keys;
	uint32_t cookie_day; /* the last day that cookie_keys has a key for */
	/* The secrets from which cookie_keys was derived. */
	const struct cluster_secrets *cookie_secrets;
	unsigned n_batches;
	uint64_t began_us;  /* when this batch began, or 0 if the batch is not timed */
	uint64_t n_earlier; /* the thread's query count when a timed batch began */
	unsigned n_in_turn; /* messages so far in this batch */
	/* When is_turn_over first read the clock in this batch, or 0 if it has not yet. */
	uint64_t turn_us;
	/* How many DNSSEC signatures the thread had made when is_turn_over last read the clock. */
	uint64_t n_signed;
	uint64_t limited_s;            /* when this thread last logged a rate-limited client */
	unsigned limits_version;       /* the threads->limits_version that it last applied */
	bool is_closed;                /* allow_query closes the registry */
	const struct network_acl *acl; /* who may query in this batch (serving_query_acl) */
	struct proof proof;
	struct unverified unverified;
	struct counted_acl allow_query;
};

struct query_threads {
	struct serving *serving;
	const struct query_env *env;
	const struct keyed_handlers *handlers;
	struct rate_limit *rate_limit;
	_Atomic unsigned limits_version; /* incremented by each reload */
	struct query_thread *each;       /* conf->threads entries */
};

/* Return the handlers. Call this only for a message that is signed with an active key: a secondary
 * has no handlers, but it has no keys either. */
static const struct keyed_handlers *
handlers_of(const struct query_thread *own)
{
	ensure(own->threads->handlers != NULL);
	return own->threads->handlers;
}

/* Get the client's IP address. This is called only for queries with a DNS cookie, so it also counts
 * those. */
static size_t
client_address(void *arg, uint8_t out[QUERY_ADDRESS_MAX])
{
	struct query_thread *own = arg;

	counter_add(&own->stats->queries.counters[QUERY_COUNTER_cookie], 1);
	return net_origin_host(own->origin, out);
}

/* Log a rate-limited client. Each thread does so at most once a second, so that
 * a flood does not contend for the log's mutex. */
static void
log_limited(struct query_thread *own, enum log_id event)
{
	char client[NET_ADDRESS_TEXT];

	if (own->limited_s == own->view.now_s)
		return;
	own->limited_s = own->view.now_s;
	const struct log_field fields[] = { log_text(
	    "client", net_origin_format(client, sizeof client, own->origin)) };
	log_event(event, LOG_FIELDS(fields));
}

/* Log a bad signature, at most once a second. The same key and error wait longer, or a secondary
 * that polls with a revoked key would take every line, and hide all other clients. */
static void
client_unverified(void *arg, const struct dname *key, uint16_t error)
{
	struct query_thread *own = arg;
	struct unverified *last = &own->unverified;
	const bool is_repeated = error == last->error && dname_equal(key, &last->key);
	char client[NET_ADDRESS_TEXT];
	char name[NAME_TEXT_MAX];

	if (own->view.now_s - last->time_s < (is_repeated ? LOG_WINDOW_S : 1))
		return;
	*last = (struct unverified){ .time_s = own->view.now_s, .key = *key, .error = error };
	const struct log_field fields[] = {
		log_text("key", dname_format(name, sizeof name, key)),
		log_text("client", net_origin_format(client, sizeof client, own->origin)),
		log_text("error", error == TSIG_BADSIG ? "BADSIG" : rcode_mnemonic(error)),
	};
	log_event(LOG_QUERY_UNVERIFIED, LOG_FIELDS(fields));
}

static enum rrl_action
client_rrl(void *arg, const struct tsig_state *tsig)
{
	struct query_thread *own = arg;
	struct rate_limit *limit = own->threads->rate_limit;

	if (tsig != NULL && rate_limit_exempt(limit, tsig))
		return RRL_PASS;
	const struct client_key client = net_origin_client(own->origin);
	enum rrl_action rrl = rate_limit_count(limit, &client, own->view.now_s);
	if (rrl == RRL_PASS)
		return rrl;
	counter_add(&own->stats->queries
			.counters[rrl == RRL_SLIP ? QUERY_COUNTER_slipped : QUERY_COUNTER_dropped],
	    1);
	log_limited(own, LOG_RATE_LIMITED);
	return rrl;
}

/* Apply allow-query to a query without a key, and count the query for its network. */
static bool
client_is_allowed(void *arg)
{
	struct query_thread *own = arg;
	uint8_t host[QUERY_ADDRESS_MAX];
	const size_t len = net_origin_host(own->origin, host);
	const struct network *network = network_acl_find(own->acl, (struct blob){ host, len });

	if (network == NULL) {
		log_limited(own, LOG_QUERY_DENIED);
		return false;
	}
	/* A secondary may use the private networks instead, which have no counters. */
	if (own->acl == &own->allow_query.acl)
		counter_add(own->allow_query.counters[network - own->acl->networks], 1);
	return true;
}

static bool
client_may_sign(void *arg, bool is_proven)
{
	struct query_thread *own = arg;
	const struct client_key client = net_origin_client(own->origin);

	if (rate_limit_sign(own->threads->rate_limit, &client, is_proven, own->view.now_s))
		return true;
	counter_add(&own->stats->queries.counters[QUERY_COUNTER_over_budget], 1);
	if (is_proven)
		log_limited(own, LOG_SIGNATURES_LIMITED);
	return false;
}

static bool
registrar_is_current(void *arg)
{
	const struct keyed_handlers *handlers = handlers_of(arg);

	return handlers->is_current(handlers->arg);
}

void
query_threads_configure(struct query_threads *threads, const struct conf *conf)
{
	rate_limit_set(
	    threads->rate_limit, conf->rate_answers, conf->rate_slip, conf->rate_signatures);
	network_counts_configure(threads->serving->network_counts, &conf->allow_query);
	threads->limits_version++;
}

/* Apply the limits that query_threads_configure has set. */
static void
apply_limits(struct query_thread *own)
{
	struct query_threads *threads = own->threads;

	own->limits_version = threads->limits_version;
	network_counts_copy(
	    &own->allow_query, threads->serving->network_counts, (unsigned)(own - threads->each));
	own->is_closed = network_acl_is_closed(&own->allow_query.acl);
	own->client.rrl = rate_limit_is_on(threads->rate_limit) ? client_rrl : NULL;
}

static void *
thread_start(void *arg, unsigned thread)
{
	struct query_threads *threads = arg;
	struct query_thread *own = &threads->each[thread];

	own->threads = threads;
	own->client = (struct query_client){ .keys = &own->cookie_keys,
		.address = client_address,
		.may_sign = client_may_sign,
		.is_current = registrar_is_current,
		.unverified = client_unverified,
		.arg = own };
	own->cookie_day = UINT32_MAX;
	own->reader = publish_register(own->threads->serving->publish);
	/* This cannot fail, because the configuration allows fewer threads than
	 * PUBLISH_READERS_MAX. */
	ensure(own->reader != NULL);
	return own;
}

static void
thread_stop(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	publish_unregister(own->reader);
	sec_wipe(&own->cookie_keys, sizeof own->cookie_keys);
}

static uint64_t
count_queries(const struct query_thread *own)
{
	return counter_read(&own->stats->queries.counters[QUERY_COUNTER_udp]) +
	    counter_read(&own->stats->queries.counters[QUERY_COUNTER_tcp]);
}

static void
batch_begin_reading(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	if (own->n_batches++ % TIMED_BATCHES == 0) {
		own->n_earlier = count_queries(own);
		own->began_us = clock_mono_us();
	}
	own->n_in_turn = 0;
	own->turn_us = 0;
	if (own->limits_version != own->threads->limits_version)
		apply_limits(own);
	own->view = (struct query_view){
		.version = publish_acquire(own->reader),
		.keyring = publish_keyring(own->reader),
		.now_s = clock_wall_ms() / 1000,
		.client = &own->client,
		.is_closed = own->is_closed,
		.proof = &own->proof,
	};
	/* A secondary closes before it publishes its first copy, so get the list after the zone. */
	own->acl = serving_query_acl(own->threads->serving, &own->allow_query.acl);
	own->client.is_allowed = own->acl->is_set ? client_is_allowed : NULL;
	own->view.has_rrl_or_acl = own->client.rrl != NULL || own->acl->is_set;
	if (own->view.version != NULL && own->threads->handlers != NULL)
		own->view.signing = signing_table_at(
		    own->threads->handlers->signing, image_slot(own->view.version));
	const struct cluster_secrets *secrets = secrets_newest(own->threads->serving->secrets);
	if (own->cookie_day != cookie_last_day(own->view.now_s) || own->cookie_secrets != secrets) {
		own->cookie_day = cookie_last_day(own->view.now_s);
		own->cookie_secrets = secrets;
		cookie_keys_make(&own->cookie_keys, secrets, own->cookie_day);
	}
}

static void
batch_end_reading(void *thread_arg)
{
	struct query_thread *own = thread_arg;

	own->view = (struct query_view){ .version = NULL };
	publish_release(own->reader);
	/* Answers are sent together, so each has the latency of its batch. */
	if (own->began_us != 0)
		histogram_add(&own->stats->answer_us, clock_mono_us() - own->began_us,
		    count_queries(own) - own->n_earlier);
	own->began_us = 0;
}

/* Whether the batch has run for TURN_US, and should yield to other clients. The clock is read only
 * every TURN_CLOCK_EVERY messages, and after each message that needed a new DNSSEC signature,
 * because signing costs as much as a hundred answers. */
static bool
is_turn_over(void *thread_arg)
{
	struct query_thread *own = thread_arg;
	uint64_t n_signed = counter_read(&own->proof.signer.n_made);

	if (++own->n_in_turn % TURN_CLOCK_EVERY != 0 && n_signed == own->n_signed)
		return false;
	own->n_signed = n_signed;
	uint64_t now_us = clock_mono_us();
	if (own->turn_us == 0)
		own->turn_us = now_us;
	return now_us - own->turn_us >= TURN_US;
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

static enum query_transport
transport_of(const struct net_origin *origin)
{
	if (net_origin_transport(origin) == NET_UDP)
		return QUERY_UDP;
	return net_origin_is_tls(origin) ? QUERY_TLS : QUERY_TCP;
}

/* Pass a query to the handler that answers it later.
 * @return as whois_handler_accept. */
static enum status
answer_later(struct query_thread *own, const struct net_origin *origin, const uint8_t *in,
    size_t in_len, const struct query_result *result)
{
	const struct whois_requester requester = {
		.view = &own->view,
		.counters = &own->stats->queries,
		.transport = transport_of(origin),
	};
	const struct blob query = { in, in_len };

	if (result->key != NULL)
		net_origin_trust(origin);
	if (result->wants_transfer)
		return xfr_handler_accept(
			   handlers_of(own)->xfr, &own->view, origin, query, result) ?
		    OK :
		    ERR_BUSY;
	return whois_handler_accept(handlers_of(own)->whois, &requester, origin, query, result);
}

/* Many secondaries do not log why a transfer failed, so log it here. */
static void
log_refused_transfer(const struct net_origin *origin, uint16_t rcode)
{
	char client[NET_ADDRESS_TEXT];
	const struct log_field fields[] = {
		log_text("client", net_origin_format(client, sizeof client, origin)),
		log_text("rcode", rcode_mnemonic(rcode)),
	};

	log_event(LOG_TRANSFER_REFUSED, LOG_FIELDS(fields));
}

/* Prefetch the data for a batch of queries into the CPU cache. */
static void
prefetch_batch(void *thread_arg, const struct blob *messages, size_t n)
{
	struct query_thread *own = thread_arg;

	query_prefetch(&own->view, messages, n);
}

/*
 * Handle a DNS UPDATE. An immediate answer is always a refusal, which anybody can provoke from a
 * spoofed address. Over UDP, it therefore counts against the rate limit.
 */
static size_t
answer_update(struct query_thread *own, const uint8_t *in, size_t in_len, uint8_t *out, size_t cap)
{
	struct update_arrival arrival = { .apex = &own->threads->env->apex,
		.env = &own->threads->env->tsig,
		.counters = &own->stats->update,
		.origin = own->origin,
		.is_secondary = own->update == NULL,
		.out = out,
		.cap = cap };
	struct tsig_state *tsig = &arrival.tsig;

	size_t len = update_verify(&arrival, own->view.keyring, (struct blob){ in, in_len });
	if (arrival.key != NULL) {
		ensure(own->update != NULL);
		len = update_handler_accept(own->update, &arrival);
	}
	if (len == 0 || own->client.rrl == NULL || net_origin_transport(own->origin) != NET_UDP)
		return len;
	bool is_valid = tsig->error == RCODE_NOERROR && tsig_check_time(tsig, own->view.now_s);
	if (client_rrl(own, is_valid ? tsig : NULL) == RRL_DROP)
		return 0;
	return len;
}

static size_t
answer(void *thread_arg, const struct net_origin *origin, const uint8_t *in, size_t in_len,
    uint8_t *out, size_t cap)
{
	struct query_thread *own = thread_arg;
	enum query_transport kind = transport_of(origin);
	struct query_result result UNINITIALIZED;

	own->origin = origin;
	if (in_len >= MESSAGE_HEADER && in[2] >> 3 == OPCODE_UPDATE)
		return answer_update(own, in, in_len, out, cap);
	size_t len =
	    query_answer(own->threads->env, &own->view, kind, in, in_len, out, cap, &result);
	if (result.key != NULL) {
		key_use_note(
		    handlers_of(own)->key_use, &result.key->tsig.name, own->view.now_s * 1000);
		key_counts_add(own->threads->serving->key_counts, result.key);
	}
	if (result.wants_whois || result.wants_transfer) {
		struct query_view view = own->view;
		const struct cookie cookie = result.cookie;
		if (answer_later(own, origin, in, in_len, &result) == OK)
			return 0;
		view.admitted = &cookie;
		view.version = NULL; /* makes the answer SERVFAIL */
		len = query_answer(own->threads->env, &view, kind, in, in_len, out, cap, &result);
	}
	query_count(&own->stats->queries, kind, &result, len);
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

	if (own->update != NULL)
		update_handler_tick(own->update);
}

struct net_service
query_threads_service(struct query_threads *threads)
{
	return (struct net_service){
		.arg = threads,
		.thread_start = thread_start,
		.thread_stop = thread_stop,
		.batch_begin = batch_begin_reading,
		.batch_end = batch_end_reading,
		.sleep = thread_sleep,
		.wake = thread_wake,
		.expect = prefetch_batch,
		.answer = answer,
		.is_turn_over = is_turn_over,
		.resume = thread_resume,
		.tick = thread_tick,
	};
}

struct query_threads *
query_threads_create(
    struct serving *serving, const struct query_env *env, const struct keyed_handlers *handlers)
{
	const struct conf *conf = serving->conf;
	struct query_threads *threads = xmalloc(sizeof *threads);
	uint64_t seeds[2];

	sec_random(seeds, sizeof seeds);
	*threads = (struct query_threads){ .serving = serving,
		.env = env,
		.handlers = handlers,
		.rate_limit = rate_limit_create(seeds[0]),
		.each = xcalloc(conf->threads, sizeof *threads->each) };
	serving->network_counts = network_counts_create(conf->threads);
	serving->key_counts = key_counts_create(seeds[1]);
	query_threads_configure(threads, conf);
	serving->threads = xcalloc(conf->threads, sizeof *serving->threads);
	for (unsigned i = 0; i < conf->threads; i++) {
		struct query_thread *thread = &threads->each[i];
		thread->stats = &serving->threads[i];
		thread->stats->signer = &thread->proof.signer;
		if (handlers == NULL)
			continue;
		thread->update = update_handler_create(&handlers->update, &thread->stats->update);
		thread->proof.signer = handlers->signer;
	}
	return threads;
}

void
query_threads_destroy(struct query_threads *threads)
{
	if (threads == NULL)
		return;
	for (unsigned i = 0; i < threads->serving->conf->threads; i++)
		update_handler_destroy(threads->each[i].update);
	free(threads->each);
	free(threads->serving->threads);
	rate_limit_destroy(threads->rate_limit);
	network_counts_destroy(threads->serving->network_counts);
	key_counts_destroy(threads->serving->key_counts);
	free(threads);
}
