/*
 * Says who may query, sums the counters of the query threads, and stops the server. Any thread may
 * call this.
 */
#include "serving/serving.h"

#include "base/check.h"
#include "base/sys/clock.h"

#include <signal.h>
#include <unistd.h>

const struct network_acl *
serving_query_acl(const struct serving *serving, const struct network_acl *allow_query)
{
	return !allow_query->is_set && serving->copy.is_closed ? &network_acl_private : allow_query;
}

void
named_counter_add(
    struct named_counter list[NAMED_COUNTERS_MAX], size_t *n, const char *name, uint64_t value)
{
	ensure(*n < NAMED_COUNTERS_MAX);
	list[(*n)++] = (struct named_counter){ name, value };
}

size_t
serving_counters(struct serving *serving, struct named_counter out[NAMED_COUNTERS_MAX])
{
	size_t n = 0;

	for (int i = 0; i < QUERY_COUNTERS; i++) {
		uint64_t sum = 0;
		for (unsigned t = 0; t < serving->conf->threads; t++)
			sum += counter_read(&serving->threads[t].queries.counters[i]);
		named_counter_add(out, &n, query_counter_name((enum query_counter)i), sum);
	}
	const struct net_counters net = net_counters(serving->net);
#define NET_COUNTER(name, text) named_counter_add(out, &n, "net_" #name, net.name);
#include "net/net.def"
#undef NET_COUNTER
	return n;
}

void
serving_answer_times(struct serving *serving, struct histogram *out)
{
	for (unsigned t = 0; t < serving->conf->threads; t++)
		histogram_merge(out, &serving->threads[t].answer_us);
}

uint64_t
copy_status_age_ms(const struct copy_status *copy)
{
	/* Read this before the clock. Otherwise a contact in between would make the age
	 * negative. */
	const int64_t contact_ms = copy->contact_ms;

	return (uint64_t)((int64_t)clock_mono_ms() - contact_ms);
}

void
serving_stop(void)
{
	kill(getpid(), SIGTERM);
}
