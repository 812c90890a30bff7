/*
 * The public key to which registrars encrypt their backups, at
 * _backup._registry: one record whose data is the X25519 key. Any thread may
 * call these functions.
 */
#ifndef MODEL_BACKUP_KEY_H
#define MODEL_BACKUP_KEY_H

#include "base/bytes.h"
#include "model/private_type.h"
#include "model/request.h"

#include <stdint.h>

enum {
	BACKUP_KEY_LEN = 32,
};

extern const struct blob backup_key_owner;

/* Make the change that adds a key. The result points to `key`, which is not copied. */
struct request_rr backup_key_change(const uint8_t key[BACKUP_KEY_LEN]);

/* Return the key in the records at backup_key_owner, or NULL if there is none. */
const uint8_t *backup_key_read(struct blob rrsets);

#endif
