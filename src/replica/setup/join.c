/*
 * A join has four steps: create the directory and TLS key, exchange the invitation for the
 * cluster's secrets, fetch a snapshot, and let an engine build the database ("store") and the
 * in-memory zone ("image") from it.
 *
 * An invitation is valid only for the first TLS key that uses it. So once the cluster may know our
 * key, a failed join keeps its files. A retry then presents the invitation with the same key, and
 * gets the same answer. This code runs on one thread, in e164ctl or in `e164d --join` before the
 * server starts.
 */
#include "replica/setup/join.h"

#include "base/sys/duration.h"
#include "cluster/stream.h"
#include "cluster/wire/pull.h"
#include "crypto/crypto.h"
#include "crypto/renewal.h"
#include "crypto/tls.h"
#include "net/sockets.h"
#include "replica/setup/offline.h"
#include "storage/members.h"
#include "storage/snapshot_file.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
	ATTEMPTS = 10, /* give up after this many fetches in a row without progress */
	RETRY_S = 1,   /* the pause between two snapshot fetches */
};

/* Files that an unfinished join leaves for the next attempt. */
static const char *const kept_files[] = { "tls.pem", "snapshot", "snapshot.fetched",
	"snapshot.fetched.new", NULL };

struct joining {
	const struct conf *conf;
	const struct join_options *options;
	struct state_dir dir;
	struct tls tls;
	struct stream *stream;
	struct welcome welcome;
	bool is_key_known; /* the cluster may know our key, so the key must be kept */
};

static void
on_step(const struct joining *joining, const char *what)
{
	const struct join_options *options = joining->options;

	if (options->on_step != NULL)
		options->on_step(options->arg, what);
}

static enum status
check_conf(const struct conf *conf, const struct invitation *invitation, struct reason *reason)
{
	if (strcasecmp(conf->registrar, invitation->name) != 0) {
		reason_set(reason,
		    "the invitation is for registrar '%s', the configuration says '%s'",
		    invitation->name, conf->registrar);
		return ERR_BAD_VALUE;
	}
	if (invitation_terms(invitation).is_closed && !conf->allow_query.is_set) {
		reason_set(reason,
		    "the registry is closed, but this registrar would answer everybody: copy the "
		    "setting allow-query from the registrar that made the invitation, or, to make "
		    "this one public, set it to [0.0.0.0/0, \"::/0\"]");
		return ERR_BAD_VALUE;
	}
	const struct endpoint advertised = conf_advertised(conf);
	if (endpoint_is_specified(&advertised))
		return OK;
	reason_set(reason,
	    "the configuration has no address that peers can reach: set listen.peer to such an "
	    "address, or set advertise");
	return ERR_BAD_VALUE;
}

/* --- directory and key */

/* Continue an unfinished join, or make a new directory. */
static enum status
open_directory(struct joining *joining, struct reason *reason)
{
	const struct conf *conf = joining->conf;
	const struct invitation *invitation = &joining->options->invitation;
	struct identity identity = {
		.version = invitation->version, .id = invitation->id, .zone = invitation->zone
	};
	char fetched[STATE_FILE_MAX];
	char adopted[STATE_FILE_MAX];

	snprintf(identity.registrar, sizeof identity.registrar, "%s", conf->registrar);
	memcpy(identity.cluster, invitation->cluster, sizeof identity.cluster);
	enum status status =
	    state_dir_resume(&joining->dir, conf->state, &identity, kept_files, reason);
	joining->is_key_known = status == OK;
	if (status == ERR_NOT_FOUND)
		return state_dir_create(&joining->dir, conf->state, &identity, reason);
	if (status != OK)
		return status;
	/* The engine of an earlier attempt may already have renamed snapshot.fetched to snapshot.
	 * If so, rename it back, so that it is not fetched again. */
	state_dir_file(fetched, &joining->dir, "snapshot.fetched");
	state_dir_file(adopted, &joining->dir, "snapshot");
	if (access(fetched, F_OK) != 0)
		(void)rename(adopted, fetched);
	return OK;
}

/* Remove the directory, unless a rerun of the command will need it. */
static void
leave_directory(struct joining *joining)
{
	if (joining->is_key_known)
		state_dir_close(&joining->dir);
	else
		state_dir_discard(&joining->dir);
}

/* Check that e164d can listen on these addresses. Ignore permission errors:
 * unlike this user, e164d may be allowed to bind ports below 1024. */
static enum status
try_listen(enum net_transport transport, const struct net_address *addresses, size_t n,
    struct reason *reason)
{
	enum status status = OK;

	for (size_t i = 0; i < n && status == OK; i++) {
		struct net_address address = addresses[i];
		status = sockets_probe(transport, &address, reason);
		if (status == ERR_REFUSED)
			status = OK;
	}
	return status;
}

static enum status
try_addresses(const struct conf *conf, struct reason *reason)
{
	enum status status = try_listen(NET_TCP, conf->peer, conf->n_peer, reason);

	if (status == OK)
		status = try_listen(NET_UDP, conf->dns, conf->n_dns, reason);
	if (status == OK)
		status = try_listen(NET_TCP, conf->dns, conf->n_dns, reason);
	if (status == OK)
		status = try_listen(NET_TCP, conf->tls, conf->n_tls, reason);
	if (status == OK)
		status = try_listen(NET_TCP, conf->https, conf->n_https, reason);
	return status;
}

static enum status
make_directory(struct joining *joining, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	enum status status = open_directory(joining, reason);
	if (status != OK)
		return status;
	state_dir_file(path, &joining->dir, "tls.pem");
	status = try_addresses(joining->conf, reason);
	if (status == OK)
		status = tls_file_make(path, joining->conf->registrar, reason);
	if (status == OK)
		status = tls_open(&joining->tls, path, TLS_FOR_PEERS, reason);
	if (status != OK)
		leave_directory(joining);
	return status;
}

/* --- the invitation */

/* Connect to the registrar that made the invitation. @param id our id, or 0 if we have none yet. */
static enum status
open_rpc(struct joining *joining, uint32_t id, enum peer_frame type, struct blob request,
    struct reason *reason)
{
	const struct invitation *invitation = &joining->options->invitation;
	struct peer_self self = { .tls = &joining->tls, .registrar = id };
	const struct peer_target target = { .address = invitation->address,
		.key = invitation->key };
	const struct stream_rpc rpc = {
		.self = &self, .target = &target, .type = type, .request = request, .stop = -1
	};

	memcpy(self.cluster, invitation->cluster, sizeof self.cluster);
	return stream_open(&joining->stream, &rpc, reason);
}

/* Make the record of this registrar for the cluster. */
static enum status
fill_record(struct registrar_record *out, const struct joining *joining, struct reason *reason)
{
	const struct join_options *options = joining->options;
	const bool is_learner =
	    options->is_learner || invitation_terms(&options->invitation).is_learner;
	struct wrapping_key key;

	enum status status = state_dir_wrapping_key(&key, &joining->dir, reason);
	if (status != OK)
		return status;
	*out = (struct registrar_record){
		.state = is_learner ? REGISTRAR_SYNCING : REGISTRAR_JOINING,
		.id = options->invitation.id,
		.key = tls_own_key(&joining->tls),
		.peer = conf_advertised(joining->conf),
		.server_name = options->server_name,
	};
	memcpy(out->wrapping_key, key.public, WRAPPING_KEY_LEN);
	sec_wipe(&key, sizeof key);
	if (options->server_name.len > 0)
		status = registrar_address_pack(&out->server, &options->server);
	out->server.port = 0;
	return status;
}

static enum status
receive_welcome(struct joining *joining, struct reason *reason)
{
	enum peer_frame type;
	struct blob body;

	enum status status = stream_receive(joining->stream, &type, &body);
	if (status != OK)
		return status;
	if (type == PEER_END)
		return pull_end_error(body, reason);
	return type == PEER_WELCOME ? welcome_read(&joining->welcome, body) : ERR_MALFORMED;
}

/* Whether a failure means that the cluster has not stored our key. */
static bool
is_rejected(enum status status)
{
	return status == ERR_REFUSED || status == ERR_NOT_RUNNING || status == ERR_NOT_OURS ||
	    status == ERR_NEWER || status == ERR_BUSY;
}

static enum status
present_invitation(struct joining *joining, struct reason *reason)
{
	const struct invitation *invitation = &joining->options->invitation;
	struct join join = { .name = "" };
	uint8_t request[JOIN_MAX];
	struct writer w = writer_make(request, sizeof request);

	memcpy(join.secret, invitation->secret, sizeof join.secret);
	memcpy(join.name, invitation->name, sizeof join.name);
	enum status status = fill_record(&join.record, joining, reason);
	if (status != OK)
		return status;
	join_write(&w, &join);
	status = open_rpc(joining, 0, PEER_JOIN, (struct blob){ request, writer_len(&w) }, reason);
	if (status == ERR_NOT_RUNNING || status == ERR_TIMED_OUT) {
		const struct reason why = *reason;
		reason_set(reason,
		    "the registrar that made the invitation cannot be reached: %.400s", why.text);
	}
	if (status == OK)
		status = receive_welcome(joining, reason);
	joining->is_key_known = joining->is_key_known || !is_rejected(status);
	return status;
}

/* --- the snapshot */

/* Request the snapshot on the invitation's connection. If that has broken,
 * reconnect as a member. */
static enum status
request_snapshot(void *arg, struct blob request, struct stream **out, struct reason *reason)
{
	struct joining *joining = arg;

	enum status status;
	if (joining->stream != NULL)
		status = stream_send(joining->stream, PEER_PULL, request);
	else
		status =
		    open_rpc(joining, joining->options->invitation.id, PEER_PULL, request, reason);
	*out = joining->stream;
	return status;
}

static void
on_progress(void *arg, uint64_t n, uint64_t of)
{
	const struct joining *joining = arg;
	const struct join_options *options = joining->options;

	if (options->progress != NULL)
		options->progress(options->arg, n, of);
}

/* Whether another attempt may succeed. ERR_REFUSED can mean that the other registrar has not yet
 * applied the change that makes us a member. */
static bool
may_retry(enum status status)
{
	return status == ERR_CLOSED || status == ERR_TIMED_OUT || status == ERR_NOT_RUNNING ||
	    status == ERR_BUSY || status == ERR_NOT_FOUND || status == ERR_REFUSED;
}

static enum status
fetch_snapshot(struct joining *joining, struct reason *reason)
{
	struct snapshot_fetch fetch = { .state = joining->dir.path,
		.ask = request_snapshot,
		.progress = on_progress,
		.arg = joining };
	char line[REASON_CAP + 64];

	for (int n_empty_fetches = 0;;) {
		enum status status = snapshot_fetch(&fetch, reason);
		stream_close(joining->stream);
		joining->stream = NULL;
		bool has_progressed = fetch.n_frames > 0 && status != ERR_NOT_FOUND;
		n_empty_fetches = has_progressed ? 0 : n_empty_fetches + 1;
		if (!may_retry(status) || n_empty_fetches == ATTEMPTS)
			return status;
		snprintf(line, sizeof line, "%s; %s", reason->text,
		    status == ERR_NOT_FOUND ? "starting again" : "continuing");
		on_step(joining, line);
		duration_sleep(RETRY_S * 1000);
	}
}

/* Save the secrets, and make an empty journal. */
static enum status
make_files(const struct joining *joining, struct reason *reason)
{
	const uint8_t *given = joining->welcome.secrets;
	struct cluster_secrets secrets;
	char path[STATE_FILE_MAX];
	const struct journal_config journal = {
		.directory = joining->dir.path,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = joining->dir.identity.id,
		.segment_len = joining->conf->segment_bytes,
	};

	memcpy(secrets.seal_key, given, SEAL_KEY_LEN);
	memcpy(secrets.pepper, given + SEAL_KEY_LEN, PEPPER_LEN);
	enum status status =
	    secrets_save(&secrets, state_dir_file(path, &joining->dir, "secrets"), reason);
	sec_wipe(&secrets, sizeof secrets);
	return status == OK ? journal_create(&journal, reason) : status;
}

/* Have an engine build the store and image, so that the first start is
 * quick. */
static enum status
make_state(struct joining *joining, struct reason *reason)
{
	const struct conf *conf = joining->conf;
	const struct engine_config config = offline_config(conf);
	struct engine *engine = NULL;
	char path[STATE_FILE_MAX];

	enum status status = offline_open(&engine, &config, &joining->dir, reason);
	if (status == OK)
		engine_close(engine);
	if (status == ERR_CORRUPT || status == ERR_MALFORMED || status == ERR_DIVERGED) {
		/* The snapshot is unusable, so fetch it again next time. */
		(void)unlink(state_dir_file(path, &joining->dir, "snapshot"));
		(void)unlink(state_dir_file(path, &joining->dir, "snapshot.fetched"));
	}
	return status;
}

static enum status
join_in_directory(struct joining *joining, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	enum status status = present_invitation(joining, reason);
	if (status != OK)
		return status;
	state_dir_file(path, &joining->dir, "snapshot.fetched");
	if (access(path, F_OK) != 0)
		status = fetch_snapshot(joining, reason);
	if (status != OK)
		return status;
	/* Close the stream now, because the other registrar serves only a few joins at a time. */
	stream_close(joining->stream);
	joining->stream = NULL;
	on_step(joining, "snapshot received; building the store and image from it");
	status = make_files(joining, reason);
	if (status == OK)
		status = make_state(joining, reason);
	return status == OK ? state_dir_finish(&joining->dir, reason) : status;
}

enum status
join_cluster(const struct conf *conf, const struct join_options *options, struct reason *reason)
{
	struct joining joining = { .conf = conf, .options = options };

	enum status status = check_conf(conf, &options->invitation, reason);
	if (status == OK)
		status = make_directory(&joining, reason);
	if (status != OK)
		return status;
	status = join_in_directory(&joining, reason);
	stream_close(joining.stream);
	sec_wipe(&joining.welcome, sizeof joining.welcome);
	tls_close(&joining.tls);
	bool may_continue = joining.is_key_known && status != OK && status != ERR_REFUSED &&
	    status != ERR_STALE && status != ERR_NEWER;
	if (may_continue) {
		const struct reason why = *reason;
		reason_set(reason, "%.350s; run the same command again to continue",
		    reason_text(&why, status));
	}
	leave_directory(&joining);
	return status;
}
