/*
 * Creates a state directory from a backup, when all registrars are lost. The
 * registrar becomes the only member of a new cluster, as in recover.h. Offline,
 * one thread.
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
	const char *path;               /* of the backup */
	const struct envelope_key *key; /* the key that opens the backup */
	bool are_others_lost;           /* as confirmed by the operator */
	struct known_serials known;
	/* Called for each name in the backup. */
	void (*each)(void *arg, struct blob owner, const struct node *node);
	/* Called before the final step, which allows e164d to start. So even
	 * after a crash, a state that can start reflects everything this
	 * callback did. */
	void (*made)(
	    void *arg, const struct restore_result *result, const struct stale_ports *ended);
	void *arg; /* passed to both callbacks */
};

/*
 * Create the state directory conf->state. If this is interrupted, the directory
 * stays unfinished: e164d refuses it, and the next call starts over.
 * @return OK: everything is durable, and e164d can be started. Otherwise no
 * state is left: ERR_NOT_OURS: the backup is another registrar's, or needs
 * another key; ERR_REFUSED: the backup names other registrars, which may be
 * alive; as state_dir_create, backup_file_read and engine_open; with reason.
 */
MUST_CHECK enum status restore_alone(const struct conf *conf, const struct restore_options *options,
    struct restore_result *out, struct reason *reason);

#endif
