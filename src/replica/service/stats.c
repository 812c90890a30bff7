/*
 * Sums the counters and measurements of all threads. Any thread may call this.
 */
#include "replica/service/service.h"

size_t
service_counters(struct service *service, struct named_counter out[NAMED_COUNTERS_MAX])
{
	size_t n = serving_counters(service->serving, out);

#define UPDATE_COUNTER(name, text)                                                                 \
	named_counter_add(out, &n, "update_" #name, counter_read(&service->http_changes.name));    \
	for (unsigned t = 0; t < service->serving->conf->threads; t++)                             \
		out[n - 1].value += counter_read(&service->serving->threads[t].update.name);
#include "serving/update.def"
#undef UPDATE_COUNTER
#define XFR_COUNTER(name, text)                                                                    \
	named_counter_add(out, &n, "xfr_" #name, counter_read(&service->xfr.name));
#include "replica/service/xfr.def"
#undef XFR_COUNTER
	struct peers_counters peers = cluster_counters(service->cluster);
#define PEERS_COUNTER(name, text) named_counter_add(out, &n, "peers_" #name, peers.name);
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
service_measurements(struct service *service, struct engine_measurements *out)
{
	engine_measurements(service->engine, out);
	serving_answer_times(service->serving, &out->answer_us);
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
	for (unsigned t = 0; t < service->serving->conf->threads; t++)
		count_signatures(out, service->serving->threads[t].signer);
	const struct image_version *version = publish_acquire_shared(service->serving->publish);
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
	publish_release_shared(service->serving->publish, version);
}
