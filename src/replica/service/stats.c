/*
 * Sums the counters and measurements of all threads. Any thread may call this.
 */
#include "replica/service/service.h"

#include "base/check.h"
#include "base/sys/clock.h"

static void
add_counter(
    struct engine_counter out[ENGINE_COUNTERS_MAX], size_t *n, const char *name, uint64_t value)
{
	ensure(*n < ENGINE_COUNTERS_MAX);
	out[(*n)++] = (struct engine_counter){ name, value };
}

size_t
service_counters(struct service *service, struct engine_counter out[ENGINE_COUNTERS_MAX])
{
	size_t n = 0;

	for (int i = 0; i < QUERY_COUNTERS; i++) {
		uint64_t sum = 0;
		for (unsigned t = 0; t < service->conf->threads; t++)
			sum += counter_read(&service->threads[t].queries.counters[i]);
		add_counter(out, &n, query_counter_name((enum query_counter)i), sum);
	}
	const struct net_counters net = net_counters(service->net);
#define NET_COUNTER(name, text) add_counter(out, &n, "net_" #name, net.name);
#include "net/net.def"
#undef NET_COUNTER
#define UPDATE_COUNTER(name, text)                                                                 \
	add_counter(out, &n, "update_" #name, counter_read(&service->http_changes.name));          \
	for (unsigned t = 0; t < service->conf->threads; t++)                                      \
		out[n - 1].value += counter_read(&service->threads[t].update.name);
#include "replica/service/update.def"
#undef UPDATE_COUNTER
#define XFR_COUNTER(name, text)                                                                    \
	add_counter(out, &n, "xfr_" #name, counter_read(&service->xfr.name));
#include "replica/service/xfr.def"
#undef XFR_COUNTER
	struct peers_counters peers = cluster_counters(service->cluster);
#define PEERS_COUNTER(name, text) add_counter(out, &n, "peers_" #name, peers.name);
#include "cluster/peers.def"
#undef PEERS_COUNTER
	return n;
}

static struct pin_counts
read_pins(const struct pin_counters *pins)
{
	return (struct pin_counts){ .right = counter_read(&pins->right),
		.wrong = counter_read(&pins->wrong),
		.paused = counter_read(&pins->paused) };
}

void
service_answer_times(struct service *service, struct histogram *out)
{
	for (unsigned t = 0; t < service->conf->threads; t++)
		histogram_merge(out, &service->threads[t].answer_us);
}

uint64_t
copy_status_age_ms(const struct copy_status *copy)
{
	const int64_t contact_ms = copy->contact_ms; /* first, so that it is not later than now */

	return (uint64_t)((int64_t)clock_mono_ms() - contact_ms);
}

void
service_measurements(struct service *service, struct engine_measurements *out)
{
	engine_measurements(service->engine, out);
	service_answer_times(service, &out->answer_us);
	out->carrier_pins = read_pins(&service->carrier_pins);
	out->subscriber_pins = read_pins(&service->subscriber_pins);
}

static void
count_signatures(struct engine_dnssec *out, const struct signer *signer)
{
	out->n_made += counter_read(&signer->n_made);
	out->n_cached += counter_read(&signer->n_cached);
}

void
service_dnssec(struct service *service, struct engine_dnssec *out)
{
	*out = (struct engine_dnssec){
		.cache_entries = service->signatures.n_entries,
		.cache_max = service->signatures.n_sets * SIGNATURE_WAYS,
	};
	count_signatures(out, &service->xfr_signer);
	for (unsigned t = 0; t < service->conf->threads; t++)
		count_signatures(out, service->threads[t].signer);
	const struct image_version *version = publish_acquire_shared(service->publish);
	if (version == NULL)
		return;
	const struct signing *signing = service_signing(service, version);
	if (signing != NULL) {
		uint64_t oldest = signing->clock - (SIGNING_ROUND - 1);
		out->signing = *signing;
		for (unsigned i = 0; i < signing->n_keys; i++)
			out->lacks_key |=
			    !sign_key_is_usable(&signing->keys[i], service->sign_env.secrets);
		out->clock_s = (uint64_t)signing->clock * SIGNING_TICK_S;
		out->oldest_s = oldest * SIGNING_TICK_S;
		out->expires_s = (oldest + SIGNING_VALID) * SIGNING_TICK_S;
	}
	publish_release_shared(service->publish, version);
}
