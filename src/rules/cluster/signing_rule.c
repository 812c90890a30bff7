/*
 * Executes DNSSEC signing commands (signing_rule.h), publishes the resulting keys at the apex, and
 * checks DS records. The engine thread calls this.
 */
#include "rules/cluster/signing_rule.h"

#include "dns/rdata.h"
#include "model/rollover_schedule.h"

static bool
had_type(const struct write_set_name *name, uint16_t type)
{
	struct rrset rrset;

	return rrset_find(name->before.rrsets, type, &rrset);
}

/* Return the error text if the name has DS records that are not allowed there, or else NULL. */
static const char *
ds_error(struct validation *validation, struct write_set_name *name)
{
	if (!name->is_targeted || !write_set_has_type(name, TYPE_DS))
		return NULL;
	bool is_added = false;
	const struct write_set_rrset *set = write_set_find(&validation->write_set, name, TYPE_DS);
	for (const struct write_set_record *record = set != NULL ? set->records : NULL;
	    record != NULL; record = record->next)
		is_added = is_added || record->is_added;
	if (is_added && name->owner.len == 0)
		return "the DS of the zone belongs in the parent zone";
	if (is_added && blob_equal(name->owner, whois_subtree))
		return "DS: the answers below this name are not signed";
	if (!write_set_has_type(name, TYPE_NS) && (is_added || had_type(name, TYPE_NS)))
		return "DS is allowed only beside NS: add and delete them together";
	return NULL;
}

/* Refuse a signed zone without a zone cut at w.ZONE, the subtree for whois data. Registrars do not
 * sign their answers in that subtree, and resolvers accept unsigned answers only below a zone
 * cut. */
static enum status
check_whois_cut(struct validation *validation)
{
	struct write_set_name *name;

	enum status status = write_set_get(&name, &validation->write_set, whois_subtree);
	if (status != OK || write_set_has_type(name, TYPE_NS))
		return status;
	return validation_refuse_name(validation, name->is_targeted ? name->change : 0,
	    ERROR_CODE_DNSSEC, name->owner,
	    "needs an NS record in a signed zone, or resolvers reject the answers below it: add "
	    "one first");
}

static enum status
put(struct validation *validation, struct write_set_name *apex, uint16_t type, const uint8_t *rdata,
    size_t len)
{
	const struct record record = { .type = type,
		.ttl = SIGNING_KEY_TTL_S,
		.rdata = { arena_copy(validation->arena, rdata, len), len } };

	return write_set_put(&validation->write_set, apex, &record);
}

/* Replace the DNSKEY, CDS and CDNSKEY records at the apex with those for the current keys (RFC 7344
 * 3, RFC 8078 4). */
static enum status
publish_keys(struct validation *validation, const struct signing *signing)
{
	static const uint8_t no_ds[] = { 0, 0, 0, 0, 0 };
	static const uint8_t no_key[] = { 0, 0, 3, 0, 0 };
	uint8_t dnskey[SIGNING_DNSKEY_LEN];
	uint8_t ds[SIGNING_DS_LEN];
	struct write_set_name *apex;

	enum status status =
	    write_set_get(&apex, &validation->write_set, (struct blob){ .data = NULL });
	if (status != OK)
		return status;
	write_set_remove_type(&validation->write_set, apex, TYPE_DNSKEY);
	write_set_remove_type(&validation->write_set, apex, TYPE_CDS);
	write_set_remove_type(&validation->write_set, apex, TYPE_CDNSKEY);
	for (unsigned i = 0; i < signing->n_keys && status == OK; i++) {
		const struct signing_key *key = &signing->keys[i];
		signing_dnskey(dnskey, key);
		signing_ds(ds, key);
		status = put(validation, apex, TYPE_DNSKEY, dnskey, sizeof dnskey);
		if (status != OK || key != rollover_parent_key(signing))
			continue;
		status = put(validation, apex, TYPE_CDS, ds, sizeof ds);
		if (status == OK)
			status = put(validation, apex, TYPE_CDNSKEY, dnskey, sizeof dnskey);
	}
	if (status != OK || !signing->is_going_insecure)
		return status;
	status = put(validation, apex, TYPE_CDS, no_ds, sizeof no_ds);
	return status != OK ? status : put(validation, apex, TYPE_CDNSKEY, no_key, sizeof no_key);
}

/* Execute the signing command that the request has added at `name`, and store the new signing state
 * there in place of the command. */
static enum status
execute_command(struct validation *validation, struct write_set_name *name, struct signing *signing)
{
	const struct request_rr *rr = &validation->request->changes[0];
	struct signing_command command;
	struct reason reason;

	if (validation->request->n_changes != 1 || rr->rclass != CLASS_IN ||
	    rr->type != TYPE_SIGNING_COMMAND || !signing_command_read(&command, rr->rdata))
		return validation_refuse(validation, name->change, ERROR_CODE_DNSSEC,
		    "only 'e164ctl dnssec' changes the keys of the zone");
	if (rollover_apply(signing, &command, signing_tick_at(validation->env->now_ms), &reason) !=
	    OK)
		return validation_refuse(validation, 0, ERROR_CODE_DNSSEC, "%s", reason.text);
	enum status status = command.verb == SIGNING_ENABLE ? check_whois_cut(validation) : OK;
	if (status != OK)
		return status;
	write_set_clear(&validation->write_set, name);
	if (signing->n_keys == 0)
		return OK;
	const struct record record = { .type = TYPE_SIGNING_RECORD,
		.rdata = signing_encode(validation->arena, signing) };
	return write_set_put(&validation->write_set, name, &record);
}

enum status
signing_rule_apply(struct validation *validation)
{
	struct write_set_name *name;
	struct signing signing;
	bool affects_keys = false;
	bool loses_cut = false;

	for (name = validation->write_set.names; name != NULL; name = name->next) {
		const char *error = ds_error(validation, name);
		if (error != NULL)
			return validation_refuse_name(validation, name->change,
			    ERROR_CODE_TYPE_NOT_ALLOWED, name->owner, "%s", error);
		if (name->is_targeted &&
		    (name->owner.len == 0 || blob_equal(name->owner, signing_owner)))
			affects_keys = true;
		if (name->is_targeted && blob_equal(name->owner, whois_subtree) &&
		    had_type(name, TYPE_NS) && !write_set_has_type(name, TYPE_NS))
			loses_cut = true;
	}
	if (!affects_keys && !loses_cut)
		return OK;
	enum status status = write_set_get(&name, &validation->write_set, signing_owner);
	if (status != OK)
		return status;
	if (!signing_read(&signing, name->before.rrsets))
		return ERR_CORRUPT; /* semantic_check lets no malformed record be stored */
	if (name->is_targeted)
		status = execute_command(validation, name, &signing);
	else if (signing.n_keys == 0)
		return OK;
	else if (loses_cut)
		return check_whois_cut(validation);
	return status == OK ? publish_keys(validation, &signing) : status;
}
