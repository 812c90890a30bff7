/*
 * Creates a state directory from a backup, when all registrars are lost. The registrar becomes the
 * only member of a new cluster, as in recover.h. This code runs in e164ctl, on one thread.
 */
#ifndef REPLICA_SETUP_RESTORE_H
#define REPLICA_SETUP_RESTORE_H

#include "base/reason.h"
#include "crypto/envelope.h"
#include "model/rrset.h"
#include "replica/setup/slot_bump.h"
#include "replica/setup/stale_ports.h"

struct restore_result {
	uint64_t slot;
	uint32_t serial;
};

struct restore_options {
	const char *path;               /* the backup file */
	const struct envelope_key *key; /* the key that opens the backup */
	bool are_others_lost; /* the operator confirms that all other registrars are lost */
	struct known_serials known;
	/* Called for each name in the backup. */
	void (*each)(void *arg, struct blob owner, const struct node *node);
	/* Called just before the state directory is marked as finished, which allows e164d to
	 * start. So even after a crash, e164d can start only if this callback has completed. */
	void (*made)(
	    void *arg, const struct restore_result *result, const struct stale_ports *ended);
	void *arg; /* passed to both callbacks */
};

/*
 * Create the state directory conf->state. If this is interrupted, the directory
 * stays unfinished: e164d refuses it, and the next call starts over.
 * @return OK if everything is durable, so that e164d can be started; ERR_NOT_OURS if the backup is
 * another registrar's, or needs another key; ERR_REFUSED if the backup names other registrars and
 * are_others_lost is false; the errors of state_dir_create, backup_file_read and engine_open. An
 * error sets `reason` and leaves no state behind.
 */
enum status restore_alone(const struct conf *conf, const struct restore_options *options,
    struct restore_result *out, struct reason *reason);

#endif
