/*
 * Makes a state directory from a backup, when all registrars are lost. The
 * registrar is then the only member of a new cluster, as after recover.h.
 * Offline, one thread.
 */
#ifndef REPLICA_SETUP_RESTORE_H
#define REPLICA_SETUP_RESTORE_H

#include "base/reason.h"
#include "crypto/envelope.h"
#include "model/rrset.h"
#include "replica/setup/advance.h"

struct restore_result {
	uint64_t slot;
	uint32_t serial;
};

struct restore_options {
	const char *path;               /* of the backup */
	const struct envelope_key *key; /* that opens it */
	bool are_others_lost; /* the operator says so of the other registrars */
	struct known_serials known;
	/* Gets each name of the backup's state. */
	void (*each)(void *arg, struct blob owner, const struct node *node);
	/* Called before the last step, which lets e164d start. So a state that
	 * can start has all that this function does, even after a crash. */
	void (*made)(void *arg, const struct restore_result *result);
	void *arg; /* of both */
};

/*
 * Make the state directory settings->state. If the process ends meanwhile, it
 * is unfinished: e164d refuses it, and the next call begins again.
 * @return OK: all is durable, and e164d can be started. Otherwise no state is
 * left: ERR_FOREIGN: another registrar has made the backup, or it needs another
 * key; ERR_REFUSED: the backup names other registrars, which may be alive; as
 * state_dir_create, backup_file_read and engine_open; with reason.
 */
MUST_CHECK enum status restore_alone(const struct conf *conf,
    const struct restore_options *options, struct restore_result *out,
    struct reason *reason);

#endif
