/*
 * Creates the directory, secrets, keys and an empty journal, then runs an engine to write slot 1,
 * the first entry of the cluster's log. A failure removes everything. This code runs on one thread,
 * in e164ctl or in `e164d --init` before the server starts.
 */
#include "replica/setup/init.h"

#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "crypto/envelope.h"
#include "crypto/key_file.h"
#include "crypto/renewal.h"
#include "crypto/tls.h"
#include "model/bootstrap.h"
#include "replica/setup/offline.h"
#include "storage/journal/journal.h"
#include "storage/members.h"

#include <stdio.h>
#include <string.h>

enum { FIRST_ID = 1 }; /* the id of the cluster's first registrar */

static const char authority_name[] = "authority.";

enum status
init_ns_parse(
    struct init_ns *out, const char *text, const struct dname *zone, struct reason *reason)
{
	const char *equals = strchr(text, '=');

	if (equals == NULL || equals == text) {
		reason_set(reason, "expected NAME=ADDRESS, found '%.100s'", text);
		return ERR_MALFORMED;
	}
	if (dname_parse(&out->name, text, (size_t)(equals - text), zone) != OK) {
		reason_set(reason, "'%.*s' is not a domain name", (int)(equals - text), text);
		return ERR_MALFORMED;
	}
	if (net_address_parse_host(&out->address, equals + 1, strlen(equals + 1))) {
		net_address_set_port(&out->address, 53);
	} else if (net_address_parse(&out->address, equals + 1, reason) != OK) {
		reason_set(reason, "'%.100s' is not an IP address", equals + 1);
		return ERR_MALFORMED;
	}
	return OK;
}

static enum status
set_address(struct bootstrap_server *out, const struct net_address *address)
{
	enum status status = registrar_address_pack(&out->address, address);

	out->address.port = 0;
	return status;
}

/* Use the name servers from the options, or default to ns1 at our own
 * address. */
static enum status
set_servers(struct bootstrap_server *servers, size_t *n, const struct conf *conf,
    const struct init_options *options, struct reason *reason)
{
	static const char ns1[] = "ns1";

	*n = options->n_ns;
	for (size_t i = 0; i < options->n_ns; i++) {
		servers[i].name = options->ns[i].name;
		if (set_address(&servers[i], &options->ns[i].address) != OK)
			return ERR_BAD_VALUE;
	}
	if (*n > 0)
		return OK;
	if (conf->n_dns == 0 || !registrar_address_is_specified(&conf->dns[0])) {
		reason_set(reason,
		    "the zone needs the address of its name server: give --ns NAME=ADDRESS");
		return ERR_BAD_VALUE;
	}
	*n = 1;
	enum status status = dname_parse(&servers[0].name, ns1, sizeof ns1 - 1, &options->zone);
	if (status != OK)
		return status;
	return set_address(&servers[0], &conf->dns[0]);
}

/* The keys that are generated for a new cluster. `key` is the numbering authority's TSIG key, and
 * `sealed` is its secret in the encrypted form that the registry stores. */
struct authority {
	struct key_file key;
	struct hash tls_key;                /* identifies this registrar's TLS key to its peers */
	uint8_t backup_key[BACKUP_KEY_LEN]; /* the public half */
	struct wrapping_key wrapping_key;
	uint8_t sealed[KEY_SECRET_MAX + SEAL_EXTRA];
	size_t sealed_len;
};

static enum status
make_authority(struct authority *out, const struct cluster_secrets *secrets)
{
	out->key.algorithm = MAC_SHA256;
	key_file_generate(&out->key);
	out->sealed_len = secret_seal(out->sealed, out->key.secret, out->key.len, secrets);
	return dname_parse(&out->key.name, authority_name, sizeof authority_name - 1, NULL);
}

static enum status
save_authority(
    const struct state_dir *dir, const struct authority *authority, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	char text[KEY_FILE_MAX];

	size_t len = key_file_format(text, &authority->key, KEY_FORM_BIND);
	enum status status = file_replace(
	    &file_ops_system, state_dir_file(path, dir, "authority.key"), text, len, reason);
	sec_wipe(text, sizeof text);
	return status;
}

static enum status
build_request(struct submission *submission, const struct conf *conf,
    const struct init_options *options, const struct authority *authority, struct reason *reason)
{
	struct bootstrap_server servers[INIT_NS_MAX] = { 0 };
	struct bootstrap bootstrap = {
		.apex = &options->zone,
		.serial = options->serial != 0 ? options->serial : 1,
		.servers = servers,
		.key_name = &authority->key.name,
		.key = {
			.algorithm = authority->key.algorithm,
			.made_ms = clock_wall_ms(),
			.sealed = { authority->sealed,
			    authority->sealed_len },
		},
		.registrar = conf->registrar,
		.member = { .id = FIRST_ID, .key = authority->tls_key },
	};

	bootstrap.member.peer = conf_advertised(conf);
	memcpy(bootstrap.country, options->country, COUNTRY_TEXT);
	memcpy(bootstrap.backup_key, authority->backup_key, BACKUP_KEY_LEN);
	memcpy(bootstrap.member.wrapping_key, authority->wrapping_key.public, WRAPPING_KEY_LEN);
	enum status status = set_servers(servers, &bootstrap.n_servers, conf, options, reason);
	if (status != OK)
		return status;
	status = bootstrap_request(&submission->arena, &submission->request, &bootstrap, reason);
	sec_random(&submission->request.id, sizeof submission->request.id);
	return status;
}

static enum status
decide_first_slot(const struct conf *conf, const struct state_dir *dir,
    struct submission *submission, struct reason *reason)
{
	struct engine_config config = offline_config(conf);
	struct engine *engine = NULL;

	config.is_sole_voter = true;
	enum status status = offline_open(&engine, &config, dir, reason);
	if (status != OK)
		return status;
	status = offline_decide(engine, submission, reason);
	engine_close(engine);
	return status;
}

static enum status
make_tls_key(const struct state_dir *dir, struct hash *out, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	struct tls tls;

	state_dir_file(path, dir, "tls.pem");
	enum status status = tls_file_make(path, dir->identity.registrar, reason);
	if (status == OK)
		status = tls_open(&tls, path, TLS_FOR_PEERS, reason);
	if (status != OK)
		return status;
	*out = tls_own_key(&tls);
	tls_close(&tls);
	return OK;
}

/* Make the files that an engine opens. */
static enum status
make_files(
    struct state_dir *dir, struct authority *authority, size_t segment_len, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	struct cluster_secrets secrets;
	const struct journal_config journal = {
		.directory = dir->path,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = FIRST_ID,
		.segment_len = segment_len,
	};

	secrets_generate(&secrets);
	enum status status = secrets_save(&secrets, state_dir_file(path, dir, "secrets"), reason);
	if (status == OK)
		status = make_authority(authority, &secrets);
	if (status == OK)
		status = save_authority(dir, authority, reason);
	if (status == OK)
		status = envelope_key_create(
		    authority->backup_key, state_dir_file(path, dir, "backup.key"), reason);
	if (status == OK)
		status = make_tls_key(dir, &authority->tls_key, reason);
	if (status == OK)
		status = state_dir_wrapping_key(&authority->wrapping_key, dir, reason);
	if (status == OK)
		status = journal_create(&journal, reason);
	sec_wipe(&secrets, sizeof secrets);
	return status;
}

enum status
init_cluster(const struct conf *conf, const struct init_options *options, struct reason *reason)
{
	struct identity identity = {
		.version = VERSION_MAX, .id = FIRST_ID, .zone = options->zone
	};
	struct submission submission = { 0 };
	struct state_dir dir;
	struct authority authority;

	snprintf(identity.registrar, sizeof identity.registrar, "%s", conf->registrar);
	sec_random(identity.cluster, sizeof identity.cluster);
	enum status status = state_dir_create(&dir, conf->state, &identity, reason);
	if (status != OK)
		return status;
	arena_init(&submission.arena);
	status = make_files(&dir, &authority, conf->segment_bytes, reason);
	if (status == OK)
		status = build_request(&submission, conf, options, &authority, reason);
	if (status == OK)
		status = decide_first_slot(conf, &dir, &submission, reason);
	if (status == OK)
		status = state_dir_finish(&dir, reason);
	sec_wipe(&authority, sizeof authority);
	arena_fini(&submission.arena);
	if (status != OK)
		state_dir_discard(&dir);
	state_dir_close(&dir);
	return status;
}
