/*
 * The components that every running server has, be it a registrar or a secondary. e164d/server.c
 * starts them, and they outlive the query threads and the HTTP server. What only a registrar has is
 * in struct service (replica/service/service.h). Any thread may call these functions.
 */
#ifndef SERVING_SERVING_H
#define SERVING_SERVING_H

#include "base/counter.h"
#include "base/sys/log_limit.h"
#include "crypto/seal.h"
#include "crypto/sign.h"
#include "crypto/tls.h"
#include "nameserver/query_counters.h"
#include "net/network.h"
#include "serving/key_counts.h"
#include "serving/network_counts.h"
#include "serving/publish.h"
#include "serving/reload.h"

struct update_counters {
#define UPDATE_COUNTER(name, text) struct counter name;
#include "serving/update.def"
#undef UPDATE_COUNTER
	/* Limits the rate at which warnings about updates are logged. Only the thread that
	 * increments these counters uses it. */
	struct log_limit warnings;
};

/* What one query thread counts. */
struct thread_stats {
	struct query_counters queries;
	struct histogram answer_us;
	struct update_counters update;
	const struct signer *signer;
};

/* The state of a secondary's copy of the zone. The thread that follows the primaries writes it. */
struct copy_status {
	/* The monotonic time of the last contact with a primary. After a restart it is taken from
	 * the copy on disk, and so lies before the start of the process. */
	_Atomic int64_t contact_ms;
	_Atomic uint32_t serial; /* 0 if there is no copy */
	_Atomic uint64_t numbers;
	_Atomic uint64_t zone_bytes;
	/* The number of primaries that answer and are up to date with their cluster. */
	atomic_uint n_current_primaries;
	atomic_bool is_unsaved; /* the last save of the copy has failed, or is overdue */
	atomic_bool is_closed;  /* the registry is closed (secondary/openness.h) */
};

/* Return the milliseconds since the last contact with a primary, or since the start if there has
 * never been one. */
uint64_t copy_status_age_ms(const struct copy_status *copy);

struct serving {
	const struct conf *conf;
	struct dname apex;
	struct reload reload;
	struct publish *publish;
	struct net *net;
	struct tls tls; /* for DNS over TLS, and HTTPS */
	/* The names that the self-signed certificate should have, and those that it lacks. They are
	 * set at startup. */
	struct tls_names tls_names;
	/* The first version of the cluster's secrets (crypto/seal.h). A secondary generates secrets
	 * of its own, for DNS cookies. */
	const struct cluster_secrets *secrets;
	struct thread_stats *threads; /* conf->threads entries */
	struct network_counts *network_counts;
	struct key_counts *key_counts; /* stays empty in a secondary */
	struct copy_status copy;       /* all zero in a registrar */
};

/* Return the list of those who may query without a key. That is `allow_query`, the caller's copy of
 * the setting. But if a secondary of a closed registry lacks the setting, it is the private
 * networks. */
const struct network_acl *serving_query_acl(
    const struct serving *serving, const struct network_acl *allow_query);

enum { NAMED_COUNTERS_MAX = 96 };

/* A counter's name, and its total since the start of the process. */
struct named_counter {
	/* A static string in lower case, with '_' between words. It must not change between
	 * releases. */
	const char *name;
	uint64_t value;
};

/* Append a counter to a list. @param n the length of the list, which is incremented. */
void named_counter_add(
    struct named_counter list[NAMED_COUNTERS_MAX], size_t *n, const char *name, uint64_t value);

/* Get the counters of queries and connections. @return how many. */
size_t serving_counters(struct serving *serving, struct named_counter out[NAMED_COUNTERS_MAX]);

/* Add all query threads' response times, in microseconds, to the histogram `out`. */
void serving_answer_times(struct serving *serving, struct histogram *out);

/* Ask the server to stop, as SIGTERM does. */
void serving_stop(void);

#endif
