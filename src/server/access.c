/*
 * Implements engine/access.h by passing each call to the object of the server
 * that can answer it. Any thread may call these functions.
 */
#include "server/access.h"

#include "base/check.h"
#include "record/payer.h"
#include "record/scope.h"
#include "sec/seal.h"
#include "sec/tls.h"
#include "server/backup.h"
#include "server/internal.h"

#include <signal.h>
#include <unistd.h>

static void
access_submit(void *arg, struct submission *submission)
{
	struct server *server = arg;

	engine_thread_submit(server->writer, submission);
}

static const struct image_version *
access_pin(void *arg)
{
	struct server *server = arg;

	return publish_pin(server->publish);
}

static void
access_unpin(void *arg, const struct image_version *version)
{
	struct server *server = arg;

	publish_unpin(server->publish, version);
}

static enum status
access_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct server *server = arg;

	if (owner_scope(owner) != SCOPE_PUBLIC) {
		enum status status = store_get(engine_store(server->engine),
		    owner, arena, out);
		if (status == OK)
			out->rrsets = payer_hide(out->rrsets);
		return status;
	}
	const struct image_version *version = publish_pin(server->publish);
	if (version == NULL)
		return ERR_BUSY;
	image_get_served(version, owner, arena, out);
	publish_unpin(server->publish, version);
	return OK;
}

static void *
access_read_begin(void *arg)
{
	struct server *server = arg;
	struct store_reader *reader = NULL;

	return store_read_begin(&reader, engine_store(server->engine)) == OK ?
	    reader :
	    NULL;
}

static enum status
access_read(void *arg, void *reader, struct blob owner, struct arena *arena,
    struct node *out)
{
	(void)arg;
	enum status status = store_read(reader, owner, arena, out);
	if (status == OK)
		out->rrsets = payer_hide(out->rrsets);
	return status;
}

static void
access_read_end(void *arg, void *reader)
{
	(void)arg;
	store_read_end(reader);
}

struct walk {
	enum status (*each)(void *each_arg, struct blob owner,
	    const struct node *node);
	void *each_arg;
};

static enum status
walk_node(void *arg, struct blob owner, const struct node *node)
{
	const struct walk *walk = arg;
	const struct node shown = { .rrsets = payer_hide(node->rrsets) };

	return walk->each(walk->each_arg, owner, &shown);
}

static enum status
access_walk(void *arg, struct blob top,
    enum status (*each)(void *each_arg, struct blob owner,
	const struct node *node),
    void *each_arg, struct reason *reason)
{
	struct server *server = arg;
	struct store *store = engine_store(server->engine);
	/* wait until the store has what the published version shows */
	const struct image_version *version = publish_pin(server->publish);

	if (version == NULL)
		return ERR_BUSY;
	enum status status = store_wait_briefly(store, image_slot(version));
	publish_unpin(server->publish, version);
	if (store_has_failed(store, reason))
		return ERR_IO;
	if (status != OK) {
		reason_set(reason,
		    "the disk of the registrar is full: its last changes can "
		    "be read when there is room");
		return status;
	}
	struct walk walk = { each, each_arg };
	return store_walk(store, top, walk_node, &walk, reason);
}

static void
access_status(void *arg, struct engine_status *out)
{
	struct server *server = arg;
	struct journal_span span;

	engine_thread_status(server->writer, out);
	out->slot_stored = store_position(engine_store(server->engine)).slot;
	journal_span(engine_journal(server->engine), 0, &span);
	out->slot_first = span.first_slot;
	out->tls_pin[0] = '\0';
	if (server->tls.context != NULL) {
		const struct hash key = tls_own_key(&server->tls);
		tls_pin_format(out->tls_pin, &key);
	}
}

static enum status
access_changeset(void *arg, uint64_t slot, struct arena *arena,
    struct blob *value)
{
	struct server *server = arg;

	return server->source.changeset(server->source.arg, slot, arena, value);
}

enum { PAST_MS = 3000 }; /* that a reader waits for the past */

/* Wait until the past has caught up with the published version. */
static enum status
wait_for_past(const struct server *server)
{
	const struct image_version *version = publish_pin(server->publish);

	if (version == NULL)
		return ERR_BUSY;
	uint64_t slot = image_slot(version);
	publish_unpin(server->publish, version);
	return past_wait(server->past, slot, PAST_MS) ? OK : ERR_BUSY;
}

static enum status
access_past_of_number(void *arg, struct tn number, bool is_block,
    const char *ocn, past_take_fn *take, void *take_arg)
{
	const struct server *server = arg;

	enum status status = wait_for_past(server);
	return status != OK ?
	    status :
	    past_of_number(server->past, number, is_block, ocn, take, take_arg);
}

static struct key_use *
access_key_use(void *arg)
{
	const struct server *server = arg;

	(void)wait_for_past(server);
	return server->key_use;
}

static uint64_t
access_past_last(void *arg)
{
	const struct server *server = arg;

	return past_span(server->past).last;
}

static enum status
access_past_after(void *arg, uint64_t slot, past_take_fn *take, void *take_arg)
{
	const struct server *server = arg;

	return past_after(server->past, slot, take, take_arg);
}

static bool
access_slot_at(void *arg, uint64_t time_ms, uint64_t *slot)
{
	struct server *server = arg;
	struct store *store = engine_store(server->engine);
	struct engine_status now;

	/* the index is in the store, which may be a few slots behind */
	engine_thread_status(server->writer, &now);
	(void)!store_wait_briefly(store, now.slot_applied);
	return store_slot_at(store, time_ms, slot);
}

static void
access_group(void *arg, struct engine_group *out)
{
	struct server *server = arg;

	engine_thread_group(server->writer, out);
}

static size_t
access_secondaries(void *arg,
    struct engine_secondary out[ENGINE_SECONDARIES_MAX])
{
	struct server *server = arg;

	return notifier_report(server->notifier, out);
}

static bool
access_address(void *arg, uint32_t registrar, struct net_address *out)
{
	struct server *server = arg;

	return group_address(server->group, registrar, out);
}

static struct software
access_software(void *arg, uint32_t registrar)
{
	struct server *server = arg;

	return group_software(server->group, registrar);
}

static enum status
access_locate(void *arg, uint32_t registrar, const struct net_address *address)
{
	struct server *server = arg;

	return group_locate(server->group, registrar, address);
}

static enum status
access_cut(void *arg, uint32_t registrar, bool is_cut, struct reason *reason)
{
	struct server *server = arg;

	return group_cut(server->group, registrar, is_cut, reason);
}

static bool
access_is_cut(void *arg, uint32_t registrar)
{
	struct server *server = arg;

	return group_is_cut(server->group, registrar);
}

static void
add_counter(struct engine_counter out[ENGINE_COUNTERS_MAX], size_t *n,
    const char *name, uint64_t value)
{
	ensure(*n < ENGINE_COUNTERS_MAX);
	out[(*n)++] = (struct engine_counter){ name, value };
}

static size_t
access_counters(void *arg, struct engine_counter out[ENGINE_COUNTERS_MAX])
{
	struct server *server = arg;
	struct net_counters net = { 0 };
	struct update_counters update = { 0 };
	size_t n = 0;

	for (int i = 0; i < QUERY_COUNTERS; i++) {
		uint64_t sum = 0;
		for (unsigned t = 0; t < server->settings->threads; t++)
			sum += counter_read(&server->query_threads[t]
						 .counters.counters[i]);
		add_counter(out, &n, query_counter_name((enum query_counter)i),
		    sum);
	}
	net = net_counters(server->net);
#define NET_COUNTER(name, text) add_counter(out, &n, "net_" #name, net.name);
#include "net/net.def"
#undef NET_COUNTER
	for (unsigned t = 0; t < server->settings->threads; t++)
		update_door_count(server->query_threads[t].update, &update);
#define UPDATE_COUNTER(name, text)                                             \
	add_counter(out, &n, "update_" #name, update.name);
#include "doors/update.def"
#undef UPDATE_COUNTER
	struct xfr_counters xfr = xfr_door_counters(server->xfr);
#define XFR_COUNTER(name, text) add_counter(out, &n, "xfr_" #name, xfr.name);
#include "doors/xfr.def"
#undef XFR_COUNTER
	struct peers_counters peers = group_counters(server->group);
#define PEERS_COUNTER(name, text)                                              \
	add_counter(out, &n, "peers_" #name, peers.name);
#include "cluster/peers.def"
#undef PEERS_COUNTER
	return n;
}

static void
access_meters(void *arg, struct engine_meters *out)
{
	struct server *server = arg;

	engine_meters(server->engine, out);
	for (unsigned t = 0; t < server->settings->threads; t++)
		histogram_merge(&out->answer_us,
		    &server->query_threads[t].answer_us);
	out->carrier_pins = pin_worker_counts(server->pins);
	out->user_pins = user_worker_counts(server->users);
}

static size_t
access_seal(void *arg, const uint8_t *secret, size_t len, uint8_t *out)
{
	struct server *server = arg;

	return secret_seal(out, secret, len, engine_secrets(server->engine));
}

static const struct signing *
access_signing(void *arg, const struct image_version *version)
{
	struct server *server = arg;

	return engine_signing(server->engine, version);
}

static void
access_make_signing_key(void *arg, struct signing_key *out)
{
	struct server *server = arg;

	sign_key_generate(out, &server->query_env.apex,
	    engine_secrets(server->engine));
}

static void
count_signatures(struct engine_dnssec *out, const struct signer *signer)
{
	out->n_made += counter_read(&signer->n_made);
	out->n_cached += counter_read(&signer->n_cached);
}

static void
access_dnssec(void *arg, struct engine_dnssec *out)
{
	struct server *server = arg;

	*out = (struct engine_dnssec){
		.cache_entries = server->signatures.n_entries,
		.cache_most = server->signatures.n_sets * SIGNATURE_WAYS,
	};
	count_signatures(out, &server->xfr_signer);
	for (unsigned t = 0; t < server->settings->threads; t++)
		count_signatures(out, &server->query_threads[t].proof.signer);
	const struct image_version *version = publish_pin(server->publish);
	if (version == NULL)
		return;
	const struct signing *signing = engine_signing(server->engine, version);
	if (signing != NULL) {
		uint64_t oldest = signing->clock - (SIGNING_ROUND - 1);
		out->signing = *signing;
		for (unsigned i = 0; i < signing->n_keys; i++)
			out->lacks_key |= !sign_key_is_usable(&signing->keys[i],
			    server->sign_env.secrets);
		out->clock_s = (uint64_t)signing->clock * SIGNING_TICK_S;
		out->oldest_s = oldest * SIGNING_TICK_S;
		out->expires_s = (oldest + SIGNING_VALID) * SIGNING_TICK_S;
	}
	publish_unpin(server->publish, version);
}

static void
access_stop(void *arg)
{
	(void)arg;
	kill(getpid(), SIGTERM);
}

static enum status
access_reload(void *arg, char **text)
{
	struct server *server = arg;

	return reload_run(&server->reload, text);
}

struct engine_access
server_access(struct server *server)
{
	return (struct engine_access){
		.arg = server,
		.submit = access_submit,
		.pin = access_pin,
		.unpin = access_unpin,
		.get = access_get,
		.read_begin = access_read_begin,
		.read = access_read,
		.read_end = access_read_end,
		.walk = access_walk,
		.status = access_status,
		.group = access_group,
		.address = access_address,
		.software = access_software,
		.locate = access_locate,
		.cut = access_cut,
		.is_cut = access_is_cut,
		.secondaries = access_secondaries,
		.changeset = access_changeset,
		.past_of_number = access_past_of_number,
		.past_last = access_past_last,
		.past_after = access_past_after,
		.backup = backup_send,
		.slot_at = access_slot_at,
		.counters = access_counters,
		.meters = access_meters,
		.key_use = access_key_use,
		.seal = access_seal,
		.signing = access_signing,
		.make_signing_key = access_make_signing_key,
		.dnssec = access_dnssec,
		.stop = access_stop,
		.reload = access_reload,
	};
}
