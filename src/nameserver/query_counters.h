/*
 * Query statistics, listed in nameserver/query.def. Each query thread has its
 * own counters, and a reader sums them.
 */
#ifndef NAMESERVER_QUERY_COUNTERS_H
#define NAMESERVER_QUERY_COUNTERS_H

#include "base/counter.h"
#include "nameserver/query.h"

#include <stddef.h>

enum query_counter {
#define QUERY_COUNTER(name, text) QUERY_COUNTER_##name,
#include "nameserver/query.def"
#undef QUERY_COUNTER
	QUERY_COUNTERS
};

/* Initially all zeroes. */
struct query_counters {
	struct counter counters[QUERY_COUNTERS];
};

/*
 * Count one message. A message that gets no answer increments only the counter of its transport,
 * and the counter `silent`. Only the thread that owns the counters may call this.
 * @param result, len from query_answer.
 */
void query_count(struct query_counters *counters, enum query_transport transport,
    const struct query_result *result, size_t len);

/* Return the name of a counter, such as "query_type_naptr". */
const char *query_counter_name(enum query_counter counter);

#endif
