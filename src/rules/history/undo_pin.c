/* Brings back the PINs that an import has erased (undo_pin.h). */
#include "rules/history/undo_pin.h"

#include "dns/rdata.h"
#include "model/pin.h"
#include "model/secrets.h"
#include "model/synced_file.h"
#include "rules/history/undo_restore.h"

/* Find out whether the operator has since declared such a PIN unsafe, by renewing the cluster's
 * secrets or by voiding PINs. @param slot the slot that erased the PIN. */
static enum status
is_distrusted(bool *out, struct write_set *write_set, const struct pin_record *pin, uint64_t slot)
{
	struct secrets_record secrets;
	struct write_set_name *name;
	struct blob mark;

	enum status status = write_set_get(&name, write_set, secrets_owner);
	if (status != OK)
		return status;
	*out =
	    !secrets_read(&secrets, name->before.rrsets) || secrets.version != pin->pepper_version;
	status = write_set_get(&name, write_set, pins_voided_owner);
	if (status == OK && rrset_only(name->before.rrsets, TYPE_TXT, &mark) == OK)
		*out |= mark.len != 1 + sizeof slot || get_u64(mark.data + 1) >= slot;
	return status;
}

enum status
undo_pin_restore(struct undo *undo, struct undone *undone)
{
	struct write_set *write_set = &undo->validation->write_set;
	const struct undone *subject = undone->subject;
	struct record record = { .type = TYPE_PIN_RECORD };
	struct pin_record pin;
	bool stays_void;

	if (subject->result != REVERTED || subject->taken_slot == 0 || subject->has_later_change ||
	    !owner_is_at_or_below(undone->name->owner, pin_subtree) ||
	    rrset_only(undone->node.rrsets, TYPE_PIN_RECORD, &record.rdata) != OK ||
	    pin_decode(&pin, record.rdata) != OK)
		return OK;
	const enum status status = is_distrusted(&stays_void, write_set, &pin, subject->taken_slot);
	if (status != OK || stays_void)
		return status;
	return write_set_put(write_set, undone->name, &record);
}
