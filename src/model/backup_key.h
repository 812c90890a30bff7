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

/* Make the change that adds a key. @param key the result points to it. */
struct request_rr backup_key_change(const uint8_t key[BACKUP_KEY_LEN]);

/* Find the key in the records at backup_key_owner. @return NULL: none. */
const uint8_t *backup_key_read(struct blob rrsets);

#endif
