/* Tries each of the registry's own records with its decoder. A new type needs a case here. */
#include "model/private_records.h"

#include "model/aging.h"
#include "model/attribute.h"
#include "model/backup_key.h"
#include "model/carrier_defaults.h"
#include "model/contact.h"
#include "model/failed_attempts.h"
#include "model/key.h"
#include "model/last_release.h"
#include "model/numbering.h"
#include "model/order_details.h"
#include "model/pin.h"
#include "model/port_order.h"
#include "model/registrar.h"
#include "model/secrets.h"
#include "model/sign_outs.h"
#include "model/signing.h"
#include "model/slot_gap.h"
#include "model/version.h"

static bool
is_record_readable(struct blob owner, struct blob rrsets, uint16_t type, struct blob rdata)
{
	switch (type) {
	case TYPE_KEY_RECORD:
		return key_decode(&(struct key_record){ 0 }, rdata) == OK;
	case TYPE_REGISTRAR_RECORD:
		return registrar_decode(&(struct registrar_record){ 0 }, rdata) == OK;
	case TYPE_PIN_RECORD:
		return pin_decode(&(struct pin_record){ 0 }, rdata) == OK;
	case TYPE_ATTEMPTS_RECORD:
		return attempts_decode(&(struct attempts_record){ 0 }, rdata) == OK;
	case TYPE_KEY_NAME_RECORD:
		return key_list_decode(rdata).len > 0;
	case TYPE_CODE_RECORD:
		return code_decode(&(struct code_record){ 0 }, rdata) == OK;
	case TYPE_ACCOUNT_RECORD:
		return ocn_is_valid(rdata);
	case TYPE_GUESSES_RECORD:
		return guesses_decode(&(struct guesses_record){ 0 }, rdata) == OK;
	case TYPE_SIGN_OUTS:
		return sign_outs_are_readable(rdata);
	case TYPE_SIGNING_RECORD:
		return signing_read(&(struct signing){ 0 }, rrsets);
	case TYPE_SECRETS_RECORD:
		return secrets_read(&(struct secrets_record){ 0 }, rrsets);
	case TYPE_SLOT_GAP:
		return rdata.len == SLOT_GAP_LEN;
	case TYPE_BACKUP_KEY:
		return backup_key_read(rrsets) != NULL;
	case TYPE_DEFAULT_CHANGES:
		return rdata.len == DEFAULT_CHANGES_LEN;
	case TYPE_CLUSTER_VERSION:
		return version_read(rrsets) != 0;
	case TYPE_LAST_RELEASE:
		if (blob_equal(owner, last_release_subtree))
			return last_release_lengths(rrsets) != 0;
		return last_release_date(rrsets).len > 0;
	/* The layout of the two order types depends on the name, so the caller checks them. */
	case TYPE_ORDER_RECORD:
	case TYPE_ORDER_NUMBERS:
	/* Only the registrar that owns a wrapped key can decrypt it, and it logs any failure. */
	case TYPE_WRAPPED_KEY:
		return true;
	default:
		return false;
	}
}

static bool
may_have_several_records(uint16_t type)
{
	return type == TYPE_ATTEMPTS_RECORD || type == TYPE_KEY_NAME_RECORD ||
	    type == TYPE_ORDER_RECORD || type == TYPE_SLOT_GAP;
}

bool
private_records_are_readable(struct blob owner, struct blob rrsets)
{
	struct owner subject;
	struct rrset rrset;
	struct blob rdata;
	struct blob date;

	if (rrsets.len == 0)
		return true;
	if (owner_scope(owner) != SCOPE_PRIVATE)
		return numbering_is_readable(owner, rrsets);
	if (owner_is_at_or_below(owner, aging_subtree))
		return aging_read(&subject, &date, owner) &&
		    numbering_is_readable(owner_blob(&subject), rrsets);
	for (struct blob rest = rrsets; rrset_next(&rest, &rrset);) {
		if (rrset.type < TYPE_PRIVATE_FIRST)
			continue;
		if (rrset.count > 1 && !may_have_several_records(rrset.type))
			return false;
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (!is_record_readable(owner, rrsets, rrset.type, rdata))
				return false;
		}
	}
	if (owner_is_at_or_below(owner, contact_log_subtree))
		return contact_log_read(&(struct contact_log){ 0 }, rrsets);
	if (owner_is_at_or_below(owner, order_details_subtree))
		return order_details_read(&(struct order_details){ 0 }, rrsets);
	return order_records_are_readable(owner, rrsets);
}
