/*
 * Checks the class, TTL, rdata and type of each change (RFC 2136 3.4.1.3), and
 * protects the registry's reserved names. The engine thread calls this.
 */
#include "rules/update/prescan.h"

#include "base/check.h"
#include "base/compiler.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/key.h"
#include "model/pin.h"
#include "model/synced_file.h"
#include "model/zone_prefix.h"
#include "rules/history/undo.h"
#include "rules/update/secondary_compat.h"

/* Return the reason why nobody may add records of this type, or NULL if there is none. */
static const char *
type_error(uint16_t type)
{
	switch (type) {
	case TYPE_RRSIG:
	case TYPE_NSEC:
	case TYPE_NSEC3:
	case TYPE_NSEC3PARAM:
		return "only the signer creates signatures and denial-of-existence records";
	case TYPE_DNSKEY:
	case TYPE_CDS:
	case TYPE_CDNSKEY:
		return "the registry makes these records from its DNSSEC keys: leave them out";
	case TYPE_DNAME:
		return "DNAME is not supported: DNS would disagree with the API and the port list "
		       "about the numbers below it";
	default:
		return NULL;
	}
}

static enum status
check_type(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];

	if (rr->type == TYPE_NUMBERING ||
	    (rr->type == TYPE_PARKED_ROUTES && owner_scope(rr->owner) == SCOPE_WHOIS))
		return validation_refuse_name(validation, at, ERROR_CODE_TYPE_NOT_ALLOWED,
		    rr->owner, "the registry reserves type %d", rr->type);
	if (rr->rclass != CLASS_IN)
		return OK;
	if (rr->rdata.len > RDATA_SENT_MAX)
		return validation_refuse_name(validation, at, ERROR_CODE_LIMIT, rr->owner,
		    "a record of %zu bytes does not fit into any message", rr->rdata.len);
	const char *error = type_error(rr->type);
	if (error != NULL)
		return validation_refuse_name(
		    validation, at, ERROR_CODE_TYPE_NOT_ALLOWED, rr->owner, "%s", error);
	error = secondary_compat_error(rr->type, rr->rdata);
	/* NS at a block is left to change_rule.c, whose refusal says what to do instead. */
	if (rr->type == TYPE_NS && rr->owner.len > 0 &&
	    name_classify(rr->owner).kind != NAME_BLOCK &&
	    blob_is(owner_last_label(rr->owner), "*"))
		error = "not at a wildcard (RFC 4592 4.2)";
	if (error == NULL)
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_INVALID_VALUE, rr->owner,
	    "%s: %s; a secondary would refuse the whole zone",
	    rdata_mnemonic(rr->type) != NULL ? rdata_mnemonic(rr->type) : "record", error);
}

/* Whether the change deletes a whole TXT RRset or name. That is how a client removes a PIN, port
 * code or key, without giving its value. */
static bool
deletes_all(const struct request_rr *rr)
{
	return rr->rclass == CLASS_ANY && (rr->type == TYPE_TXT || rr->type == TYPE_ANY);
}

/* Check a change of a PIN. The request handler has already replaced the client's TXT record by a
 * hash of the PIN (its verifier). */
static enum status
check_pin(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];
	struct pin_record pin;

	if (rr->rclass == CLASS_IN && rr->type == TYPE_PIN_RECORD &&
	    pin_decode(&pin, rr->rdata) == OK)
		return OK;
	if (deletes_all(rr))
		return OK;
	return validation_refuse_name(
	    validation, at, ERROR_CODE_PIN_INVALID, rr->owner, "add one TXT string, or delete all");
}

/* Check a change of a port code. The request handler has already replaced the code by its hash. The
 * record's TTL is the code's lifetime. */
static enum status
check_code(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];
	struct code_record code;

	if (rr->rclass == CLASS_IN && rr->type == TYPE_CODE_RECORD &&
	    code_decode(&code, rr->rdata) == OK && rr->ttl > 0 && rr->ttl <= CODE_TTL_MAX)
		return OK;
	if (deletes_all(rr))
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_PIN_INVALID, rr->owner,
	    "add one TXT string with a TTL of 1 to %d, or delete all", CODE_TTL_MAX);
}

/* Check that an undo is one TXT string, which undo_apply parses later. The registry's own requests
 * for an undo by key have records of TYPE_RESTORE instead. */
static enum status
check_undo(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];

	if (undo_is_wanted(validation->request) && rr->type == TYPE_RESTORE &&
	    validation_is_internal(validation))
		return OK;
	if (undo_is_wanted(validation->request) && rr->rclass == CLASS_IN && rr->type == TYPE_TXT &&
	    rr->rdata.len > 1 && rr->rdata.data[0] == rr->rdata.len - 1)
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_UNDO, rr->owner,
	    "an undo needs a message of its own, and adds TXT \"ACTION_ID\"");
}

/* Check a change of a key. The request handler has already turned a new secret into a key record,
 * in which the secret is sealed (encrypted). */
static enum status
check_key(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];
	struct key_record key;

	if (rr->rclass == CLASS_IN && rr->type == TYPE_KEY_RECORD &&
	    key_decode(&key, rr->rdata) == OK && key.state == KEY_ACTIVE)
		return OK;
	if (rr->rclass == CLASS_IN && rr->type == TYPE_TXT && key_is_setting(rr->rdata))
		return OK;
	if (deletes_all(rr))
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_INVALID_VALUE, rr->owner,
	    "add TXT \"algorithm:secret\", or delete all");
}

static enum status
check_digits(struct validation *validation, size_t at)
{
	const struct blob owner = validation->request->changes[at].owner;
	struct reason why UNINITIALIZED;

	if (zone_admits_owner(validation->env->apex, owner, &why))
		return OK;
	return validation_refuse_name(
	    validation, at, ERROR_CODE_OUTSIDE_ZONE, owner, "%s", why.text);
}

/* Whether a change adds or deletes an attribute of a private table, or deletes all of them. */
static bool
fits_private_table(const struct request_rr *rr)
{
	struct attribute attribute;

	if (rr->type != TYPE_TXT || rr->rclass == CLASS_ANY)
		return deletes_all(rr);
	if (!attribute_read(&attribute, rr->rdata))
		attribute.id =
		    attribute_find((struct blob){ rr->rdata.data + 1, rr->rdata.data[0] });
	return attribute_is_allowed_at(attribute.id, AT_WHOIS_ENTRY);
}

/* Only numbers have subscriber data, and prefixes have only what a private table holds. */
static enum status
check_whois(struct validation *validation, size_t at, enum name_kind kind)
{
	const struct blob owner = validation->request->changes[at].owner;

	if (kind == NAME_WHOIS_NUMBER)
		return OK;
	if (kind != NAME_WHOIS_BLOCK && kind != NAME_WHOIS_ENTRY)
		return validation_refuse_name(validation, at, ERROR_CODE_RESERVED_NAME, owner,
		    "only numbers have subscriber data");
	if (!fits_private_table(&validation->request->changes[at]))
		return validation_refuse_name(validation, at, ERROR_CODE_RESERVED_NAME, owner,
		    "a block has no subscriber: set subscriber data at its numbers, or at a range "
		    "FIRST..LAST");
	if (validation->env->view->version >= VERSION_STOCK)
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_UNKNOWN_ATTRIBUTE, owner,
	    "labels and a carrier's reservations need cluster version %d: " VERSION_REMEDY,
	    VERSION_STOCK);
}

static enum status
check_name(struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];
	struct blob owner = rr->owner;
	const struct name_class class = name_classify(owner);

	if (rr->rclass == CLASS_IN && blob_is(blob_of_text(class.ocn), OCN_OTHER))
		return validation_refuse_name(
		    validation, at, ERROR_CODE_RESERVED_NAME, owner, OCN_OTHER_ERROR);
	switch (owner_scope(owner)) {
	case SCOPE_PUBLIC:
		if (rr->rclass != CLASS_IN || !owner_means_secret(owner))
			return OK;
		/* The name looks like one for a PIN or key, but is public. Everybody could read a
		 * secret that was stored there. */
		return validation_refuse_name(validation, at, ERROR_CODE_RESERVED_NAME, owner,
		    "no PIN or key belongs at such a name: check the number or OCN in it");
	case SCOPE_WHOIS:
		return check_whois(validation, at, class.kind);
	case SCOPE_PRIVATE:
		if (validation_is_internal(validation))
			return OK;
		/* A sync (the import of a regularly updated file) may store which file it has read.
		 * Only TXT is allowed, because a CNAME there would make all later syncs fail. */
		if (validation->import == IMPORT_SYNC && rr->type == TYPE_TXT &&
		    synced_file_is_owner(owner))
			return OK;
		return validation_refuse_name(validation, at, ERROR_CODE_RESERVED_NAME, owner,
		    "the registry reserves that name");
	case SCOPE_UPDATE_ONLY:
		if (name_classify(owner).kind == NAME_PIN)
			return check_pin(validation, at);
		if (name_classify(owner).kind == NAME_CODE)
			return check_code(validation, at);
		if (name_classify(owner).kind == NAME_KEY)
			return check_key(validation, at);
		if (name_classify(owner).kind == NAME_PORT)
			return OK; /* order_command_read checks it */
		if (name_classify(owner).kind == NAME_UNDO)
			return check_undo(validation, at);
		return validation_refuse_name(validation, at, ERROR_CODE_RESERVED_NAME, owner,
		    "nothing is stored at such a name");
	}
	never("a scope without a rule");
}

enum status
prescan_check(struct validation *validation)
{
	const struct request *request = validation->request;

	for (size_t i = 0; i < request->n_changes; i++) {
		const char *error = request_rr_error(&request->changes[i], SECTION_UPDATE);
		if (error != NULL)
			return validation_refuse(
			    validation, i, ERROR_CODE_FORMAT, "change %zu: %s", i + 1, error);
		enum status status = check_type(validation, i);
		if (status == OK &&
		    (i == 0 ||
			!blob_equal(request->changes[i].owner, request->changes[i - 1].owner)))
			status = check_digits(validation, i);
		if (status == OK)
			status = check_name(validation, i);
		if (status != OK)
			return status;
	}
	return OK;
}
