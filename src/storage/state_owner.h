/*
 * Decides which Unix user may use a state directory.
 */
#ifndef STORAGE_STATE_OWNER_H
#define STORAGE_STATE_OWNER_H

#include "base/reason.h"
#include "base/status.h"

/*
 * Check that a state directory belongs to the user of this process, and that nobody else can write
 * to it.
 *
 * The exception is a volume that was given to a group of this process, as by fsGroup in Kubernetes.
 * That is a set-group-ID directory that belongs to root or this user, and that the group can write
 * to. Each time such a volume is mounted, the group gets access to the files in it, so this
 * function makes them private again.
 * @return OK, also if the directory does not exist; ERR_REFUSED with reason.
 */
enum status state_owner_claim(const char *path, struct reason *reason);

#endif
