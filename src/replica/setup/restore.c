/*
 * Restores a backup into an empty state directory. It writes the identity and key files from the
 * backup, loads the store, and skips ahead in the cluster's log ("bumps the slot", slot_bump.h).
 * Then it runs an engine that removes all other registrars from the membership, and ends open port
 * orders and port codes. This code runs in e164ctl, on one thread.
 */
#include "replica/setup/restore.h"

#include "base/check.h"
#include "crypto/crypto.h"
#include "replica/setup/offline.h"
#include "replica/setup/recover.h"
#include "storage/backup_file.h"
#include "storage/rebuild.h"

#include <stdio.h>
#include <string.h>

struct restoring {
	const struct conf *conf;
	const struct restore_options *options;
	struct reason *reason;
	struct recovery recovery;
	uint64_t slot; /* the last slot in the backup */
	uint32_t bump; /* number of slots skipped */
	struct state_dir dir;
	bool has_dir;
};

/* --- small files */

static enum status
make_directory(struct restoring *restoring, struct blob content)
{
	const struct conf *conf = restoring->conf;
	struct reason *reason = restoring->reason;
	struct identity identity;
	char text[IDENTITY_CAP];

	require(content.len < sizeof text); /* snapshot_file.c has checked it */
	memcpy(text, content.data, content.len);
	enum status status =
	    identity_read(&identity, text, content.len, restoring->options->path, reason);
	if (status != OK)
		return status;
	if (strcmp(identity.registrar, conf->registrar) != 0) {
		reason_set(reason,
		    "registrar '%s' made the backup, but the configuration says '%s': change the "
		    "configuration to the name in the backup",
		    identity.registrar, conf->registrar);
		return ERR_NOT_OURS;
	}
	identity_leave_cluster(&identity);
	status = state_dir_create(&restoring->dir, conf->state, &identity, reason);
	restoring->has_dir = status == OK;
	const struct journal_config journal = { .directory = conf->state,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = identity.id,
		.segment_len = conf->segment_bytes };
	return status == OK ? journal_create(&journal, reason) : status;
}

static enum status
on_file(void *arg, const char *name, struct blob content)
{
	struct restoring *restoring = arg;
	char path[STATE_FILE_MAX];

	if (!restoring->has_dir) /* the first file in a backup is the identity */
		return make_directory(restoring, content);
	return file_replace(&file_ops_system, state_dir_file(path, &restoring->dir, name),
	    content.data, content.len, restoring->reason);
}

/* --- the state */

/* The store calls this to ask whether it may delete databases that it cannot use. Refuse, because
 * this store was only just created, so there is nothing to rebuild it from. */
static enum status
on_remove(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(reason, "%s", why);
	return ERR_IO;
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct restoring *restoring = arg;

	restoring->options->each(restoring->options->arg, owner, node);
	return OK;
}

static enum status
write_state(struct restoring *restoring)
{
	const struct engine_config engine = offline_config(restoring->conf);
	struct reason *reason = restoring->reason;
	char directory[STATE_FILE_MAX];
	const struct store_config config = {
		.directory = state_dir_file(directory, &restoring->dir, "store"),
		.cache_len = (size_t)engine.cache_bytes,
		.remove = on_remove,
		.fatal = engine.fatal,
		.arg = engine.arg,
	};
	struct snapshot_source source = { .store = NULL };

	enum status status = store_open(&source.store, &config, reason);
	if (status != OK)
		return status;
	status =
	    rebuild_fill(source.store, restoring->options->path, restoring->options->key, reason);
	if (status == OK)
		status = store_load(source.store, on_node, restoring, reason);
	restoring->slot = store_last_slot(source.store);
	if (status == OK)
		status = slot_bump_store(
		    source, &restoring->dir, &restoring->options->known, &restoring->bump, reason);
	store_close(source.store);
	return status;
}

/* --- the new cluster */

static enum status
continue_alone(struct restoring *restoring, struct restore_result *out)
{
	struct engine_config config = offline_config(restoring->conf);
	struct reason *reason = restoring->reason;
	const struct slot_gap gap = { restoring->slot, restoring->slot + restoring->bump + 1 };
	struct engine *engine = NULL;
	struct engine_status now;

	config.is_sole_voter = true;
	enum status status = offline_open(&engine, &config, &restoring->dir, reason);
	if (status != OK)
		return status;
	if (engine_members(engine)->n > 1 && !restoring->options->are_others_lost) {
		reason_set(reason,
		    "the backup is of a cluster of %u registrars. If one of the others has its "
		    "state, join it instead: two registries would give out the same numbers. If "
		    "all are lost, add --as-only-member",
		    engine_members(engine)->n);
		status = ERR_REFUSED;
	}
	if (status == OK)
		status = recover_as_sole_member(
		    engine, gap, restoring->bump, &restoring->recovery, reason);
	engine_status(engine, &now);
	*out = (struct restore_result){ now.slot_applied, now.serial };
	engine_close(engine);
	return status;
}

enum status
restore_alone(const struct conf *conf, const struct restore_options *options,
    struct restore_result *out, struct reason *reason)
{
	struct restoring restoring = { .conf = conf, .options = options, .reason = reason };
	struct snapshot_sink sink = { .file = on_file, .arg = &restoring };

	arena_init(&restoring.recovery.ended.arena);
	enum status status = backup_file_read(options->path, options->key, &sink, reason);
	if (status == OK && !restoring.has_dir) {
		reason_set(reason, "%.300s is a snapshot, not a backup", options->path);
		status = ERR_CORRUPT;
	}
	if (status == OK)
		status = write_state(&restoring);
	if (status == OK)
		status = continue_alone(&restoring, out);
	if (status == OK) {
		options->made(options->arg, out, &restoring.recovery.ended);
		status = state_dir_finish(&restoring.dir, reason);
	}
	if (status == OK)
		state_dir_close(&restoring.dir);
	else if (restoring.has_dir)
		state_dir_discard(&restoring.dir);
	arena_fini(&restoring.recovery.ended.arena);
	return status;
}
