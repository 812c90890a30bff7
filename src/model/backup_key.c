/* Reads and writes the record that holds the public key for backups. */
#include "model/backup_key.h"

#include "dns/rdata.h"
#include "model/rrset.h"

const struct blob backup_key_owner = { (const uint8_t *)"\11_registry\7_backup", 18 };

struct request_rr
backup_key_change(const uint8_t key[BACKUP_KEY_LEN])
{
	return (struct request_rr){ .owner = backup_key_owner,
		.type = TYPE_BACKUP_KEY,
		.rclass = CLASS_IN,
		.rdata = { key, BACKUP_KEY_LEN } };
}

const uint8_t *
backup_key_read(struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_BACKUP_KEY, &rdata) != OK)
		return NULL;
	return rdata.len == BACKUP_KEY_LEN ? rdata.data : NULL;
}
