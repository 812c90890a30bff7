/* Checks that a backup can be restored, and that the secrets in it can be decrypted. Any thread may
 * call this. */
#ifndef STORAGE_BACKUP_VERIFY_H
#define STORAGE_BACKUP_VERIFY_H

#include "storage/backup_file.h"

/*
 * Read a backup, and open its secrets as a restored registrar would.
 * @param key the private key for backups, or NULL to verify only the checksum.
 * @return as backup_file_read.
 */
enum status backup_verify(const char *path, const struct envelope_key *key, struct reason *reason);

#endif
