/*
 * Refuses requests that were built from stale membership or stale cluster
 * secrets. The engine thread calls this.
 */
#include "rules/cluster/secrets_rule.h"

#include "model/key.h"
#include "model/registrar.h"
#include "model/secrets.h"
#include "model/signing.h"

#include <string.h>

static enum status
check_renewal(struct validation *validation, const struct write_set_name *name)
{
	const struct registrar_table *members = validation->env->registrars;
	struct secrets_record now;

	if (members != NULL && secrets_read(&now, name->now.rrsets) &&
	    now.members_slot == members->slot)
		return OK;
	return validation_refuse(validation, name->change, ERROR_CODE_MEMBERSHIP,
	    "the members have changed meanwhile: renew the secrets again");
}

/* Check that a key was sealed (encrypted) with the newest cluster secrets. This uses write_set_read
 * rather than write_set_get, which would add a name to the write set after it has been sorted. */
static enum status
check_sealed(struct validation *validation, const struct write_set_name *name, struct blob sealed)
{
	struct write_set_name *loaded;
	struct secrets_record secrets;
	struct node node;

	enum status status = write_set_read(
	    &loaded, &node, &validation->write_set, secrets_owner, validation->arena);
	if (status != OK)
		return status;
	if (!secrets_read(&secrets, node.rrsets))
		return ERR_CORRUPT; /* semantic_check lets no malformed record be stored */
	if (secrets.version == 0 || secrets.version == secrets_version_of(sealed))
		return OK;
	return validation_refuse(validation, name->change, ERROR_CODE_OLD_SECRETS,
	    "the key was not sealed with the cluster's newest secrets: try again");
}

static enum status
check_tsig_key(struct validation *validation, const struct write_set_name *name)
{
	struct key_record old;
	struct key_record now;

	if (key_read(&now, name->now.rrsets) != OK || now.state != KEY_ACTIVE ||
	    (key_read(&old, name->before.rrsets) == OK && blob_equal(old.sealed, now.sealed)))
		return OK;
	return check_sealed(validation, name, now.sealed);
}

static enum status
check_dnssec_keys(struct validation *validation, const struct write_set_name *name)
{
	enum status status = OK;
	struct signing old;
	struct signing now;

	if (!signing_read(&old, name->before.rrsets) || !signing_read(&now, name->now.rrsets))
		return OK; /* semantic_check will refuse a malformed record */
	for (unsigned i = 0; i < now.n_keys && status == OK; i++) {
		const struct blob sealed = { now.keys[i].sealed, SIGNING_SEALED_LEN };
		bool is_new = true;
		for (unsigned k = 0; k < old.n_keys; k++)
			is_new = is_new && memcmp(old.keys[k].sealed, sealed.data, sealed.len) != 0;
		if (is_new)
			status = check_sealed(validation, name, sealed);
	}
	return status;
}

enum status
secrets_rule_check(struct validation *validation)
{
	enum status status = OK;

	for (const struct write_set_name *name = validation->write_set.names;
	    name != NULL && status == OK; name = name->next) {
		if (!name->is_written)
			continue;
		if (blob_equal(name->owner, secrets_owner))
			status = check_renewal(validation, name);
		else if (blob_equal(name->owner, signing_owner))
			status = check_dnssec_keys(validation, name);
		else if (owner_is_at_or_below(name->owner, key_subtree()))
			status = check_tsig_key(validation, name);
	}
	return status;
}
