/* Refuses to give a number to a new subscriber with the last one's secrets (successor_rule.h). */
#include "rules/access/successor_rule.h"

#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/backup_route.h"
#include "model/label.h"
#include "model/pin.h"
#include "model/subscriber_name.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/prefix_walk.h"

/* Whether the request gives a number a route of its own that the number did not have. */
static bool
is_rerouted(const struct write_set_name *number)
{
	struct record_cursor now = record_cursor_make(number, NOW);

	for (struct record record; record_cursor_next(&now, &record);) {
		if (record.type == TYPE_NAPTR && routing_of(record.type, record.rdata) != 0 &&
		    !rrsets_have(write_set_before(number), record.type, record.rdata))
			return true;
	}
	return false;
}

/* If a record is one that a subscriber must not inherit, return its name for an error text. */
static const char *
name_of_personal(const struct validation *validation, uint16_t type, struct blob rdata)
{
	struct code_record code;
	struct blob value;
	uint32_t rank;

	if (type == TYPE_PIN_RECORD)
		return "PIN";
	if (type == TYPE_CODE_RECORD && code_decode(&code, rdata) == OK &&
	    validation->env->now_ms < code.until_ms)
		return "port code";
	if (type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_CONTACT, &value))
		return "contact";
	if (type == TYPE_LOC ||
	    (type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_LOCATION, &value)))
		return "location";
	if (type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_SUSPENDED, &value))
		return "suspension";
	if (type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_CNAM, &value))
		return "caller name";
	if (record_is_label(type, rdata))
		return "labels";
	if (record_is_backup(type, rdata))
		return "backup route";
	return sip_route_rank(&rank, type, rdata) ? "route" : NULL;
}

/* Find a personal record that a name keeps, and that the request does not repeat.
 * @return as name_of_personal. */
static const char *
find_inherited(struct validation *validation, struct write_set_name *name)
{
	write_set_decode(&validation->write_set, name);
	for (const struct write_set_rrset *set = name->sets; set != NULL; set = set->next) {
		for (const struct write_set_record *at = set->records; at != NULL; at = at->next) {
			const char *what = name_of_personal(validation, set->type, at->rdata);
			if (what != NULL && !at->is_added)
				return what;
		}
	}
	return NULL;
}

/* Find out whether a number keeps an extension that the request does not mention. */
static enum status
keeps_extension(bool *out, struct validation *validation, struct write_set_name *number)
{
	struct write_set_name *name;
	struct prefix_walk walk;

	*out = false;
	prefix_walk_begin(&walk, validation, number);
	while (!*out && (name = prefix_walk_next(&walk)) != NULL)
		*out = !name->is_targeted && numbering_of(name, NOW).kind == NUMBERING_EXTENSION &&
		    write_set_has_explicit(name);
	return prefix_walk_end(&walk, OK);
}

static enum status
refuse(struct validation *validation, const struct write_set_name *whois,
    const struct write_set_name *number, const char *what)
{
	/* A sheet cannot be forced. */
	const bool is_sheet = validation->import == IMPORT_SHEET;

	const enum status status = validation_refuse_name(validation, whois->change,
	    ERROR_CODE_IN_USE, number->owner,
	    "a new subscriber would get the last one's %s: release the number first, or replace, "
	    "repeat or remove that value. If the subscriber is the same, %s",
	    what, is_sheet ? "first change the name by hand, with force" : "force the change");
	if (!is_sheet)
		validation->out->advice = ADVICE_FORCE;
	return status;
}

/* Refuse if a number's new subscriber would get anything of the last one's. */
static enum status
check_inherited(
    struct validation *validation, struct write_set_name *whois, struct write_set_name *number)
{
	struct write_set_name *pin;
	struct owner owner;
	bool has_extension;

	pin_owner(&owner, number->owner);
	enum status status = write_set_get(&pin, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	const char *what = find_inherited(validation, pin);
	if (what == NULL)
		what = find_inherited(validation, whois);
	if (what == NULL)
		what = find_inherited(validation, number);
	if (what != NULL)
		return refuse(validation, whois, number, what);
	status = keeps_extension(&has_extension, validation, number);
	return status == OK && has_extension ? refuse(validation, whois, number, "extension") :
					       status;
}

/* --- a PIN that outlives its subscriber's name */

enum { MARK_LEN = 3 }; /* a TXT string of two bytes */

static struct owner
mark_owner(struct blob number)
{
	return owner_join(blob_of_text("\11_registry\10_unnamed"), number);
}

/* Return the rdata of the mark for a name. Its 16 bits recognize the same name when that returns,
 * and are too few to identify a person. */
static struct blob
mark_of(struct arena *arena, struct blob assignee)
{
	const uint64_t hash = fnv_add(FNV_START, assignee);
	const uint8_t rdata[MARK_LEN] = { MARK_LEN - 1, (uint8_t)(hash >> 24),
		(uint8_t)(hash >> 16) };

	return arena_copy_blob(arena, (struct blob){ rdata, MARK_LEN });
}

/* Mark a number that loses its subscriber's name, if it keeps a PIN. */
static enum status
mark_pin(struct validation *validation, const struct write_set_name *number, struct blob assignee)
{
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *name;
	struct owner owner;

	pin_owner(&owner, number->owner);
	enum status status = write_set_lookup(&name, write_set, owner_blob(&owner));
	if (status != OK || name == NULL)
		return status;
	const struct write_set_rrset *pin = write_set_find(write_set, name, TYPE_PIN_RECORD);
	if (pin == NULL || pin->records->is_added)
		return OK;
	owner = mark_owner(number->owner);
	status = write_set_get(&name, write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	write_set_clear(write_set, name);
	return record_carry(write_set, name, TYPE_TXT, mark_of(validation->arena, assignee));
}

/* Find out whether a number without a name had the PIN of somebody with another name than this. */
static enum status
had_other_name(bool *out, struct validation *validation, const struct write_set_name *number,
    struct blob assignee)
{
	const struct owner owner = mark_owner(number->owner);
	struct write_set_name *mark;
	struct blob rdata;

	*out = false;
	if (!attribute_before(number, ATTRIBUTE_OCN, &rdata))
		return OK; /* a new assignment has no PIN to inherit, so spare the look-up */
	const enum status status =
	    write_set_lookup(&mark, &validation->write_set, owner_blob(&owner));
	if (status == OK && mark != NULL && rrset_only(mark->before.rrsets, TYPE_TXT, &rdata) == OK)
		*out = !blob_equal(rdata, mark_of(validation->arena, assignee));
	return status;
}

enum status
successor_rule_forget(struct validation *validation, const struct write_set_name *pin)
{
	struct write_set_name *mark;
	struct blob number;

	if (pin->before.rrsets.len == 0 || !pin_number(&number, pin->owner))
		return OK;
	const struct owner owner = mark_owner(number);
	const enum status status =
	    write_set_lookup(&mark, &validation->write_set, owner_blob(&owner));
	if (status == OK && mark != NULL)
		write_set_clear(&validation->write_set, mark);
	return status;
}

/* --- a request */

static enum status
apply_at(struct validation *validation, struct write_set_name *whois)
{
	struct blob old_name = { .len = 0 };
	struct blob new_name = { .len = 0 };
	struct write_set_name *number;
	bool is_other = false;

	(void)attribute_before(whois, ATTRIBUTE_ASSIGNEE, &old_name);
	(void)attribute_now(whois, ATTRIBUTE_ASSIGNEE, &new_name);
	if (blob_equal(old_name, new_name) || (validation->forces && new_name.len > 0))
		return OK;
	enum status status =
	    write_set_get(&number, &validation->write_set, whois_subject(whois->owner));
	/* A port has its own rules for the data that follow the number. */
	if (status != OK || whois->port.dropped_old_values || number->losing.len > 0 ||
	    number->ported_with != NULL)
		return status;
	if (old_name.len > 0 && new_name.len > 0)
		is_other = is_rerouted(number) || !subscriber_names_match(old_name, new_name);
	else if (validation->env->view->version < VERSION_STOCK)
		return OK;
	else if (new_name.len == 0)
		return mark_pin(validation, number, old_name);
	else
		status = had_other_name(&is_other, validation, number, new_name);
	return status == OK && is_other ? check_inherited(validation, whois, number) : status;
}

enum status
successor_rule_apply(struct validation *validation)
{
	if (validation->undo != NULL || validation->order != NULL ||
	    validation->import == IMPORT_SYNC)
		return OK;
	return validation_each_of_kinds(validation, 1 << NAME_WHOIS_NUMBER, apply_at);
}
