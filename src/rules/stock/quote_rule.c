/* Keeps a carrier's reserved numbers for their quote. The engine thread calls this. */
#include "rules/stock/quote_rule.h"

#include "dns/rdata.h"
#include "model/quote.h"
#include "rules/access/lock_rule.h"
#include "rules/numbering/numbering_rule.h"
#include "rules/porting/open_orders.h"
#include "rules/stock/private_table.h"

/* A request with more changes than this first checks whether the carrier has a private table at
 * all, which spares it a read for each number. */
enum { CHANGES_WITHOUT_PROBE = 32 };

/* Find the carrier in whose block a number is free. @param ocn out: empty if there is none. */
static enum status
find_stock(struct blob *ocn, struct validation *validation, struct write_set_name *number,
    enum moment moment)
{
	struct holder holder;

	*ocn = (struct blob){ .len = 0 };
	const enum status status = holder_find(&holder, &validation->write_set, number, moment);
	if (status == OK && holder.ocn.len > 0 &&
	    numbering_of(holder.by, moment).kind == NUMBERING_ALLOCATION)
		*ocn = holder.ocn;
	return status;
}

/* Find a number's private entry, if it had a reservation that counted before the request. */
static enum status
find_counting(struct write_set_name **out, struct quote *quote, struct validation *validation,
    struct write_set_name *number)
{
	struct blob ocn;

	*out = NULL;
	enum status status = find_stock(&ocn, validation, number, BEFORE);
	if (status == OK)
		status = private_table_lookup(out, validation, number->class.tn, ocn);
	if (*out != NULL && !quote_counts(quote, (*out)->before.rrsets, validation->env->now_ms))
		*out = NULL;
	return status;
}

enum status
quote_rule_find(struct blob *text, struct validation *validation, struct write_set_name *number)
{
	struct write_set_name *entry;
	struct quote quote;

	const enum status status = find_counting(&entry, &quote, validation, number);
	*text = entry != NULL ? quote.text : (struct blob){ .len = 0 };
	return status;
}

/* --- changes of reservations */

/* Refuse to reserve a number that is not free in the carrier's blocks, and say what it is. */
static enum status
refuse_not_free(
    struct validation *validation, struct write_set_name *entry, struct write_set_name *number)
{
	const char *state = "in no carrier's block";
	struct blob detail = blob_of_text("");
	struct holder holder;

	const enum status status = holder_find(&holder, &validation->write_set, number, NOW);
	if (status != OK)
		return status;
	if (holder.ages && attribute_now(holder.by, ATTRIBUTE_AGING_UNTIL, &detail))
		state = "aging until ";
	else if (holder.is_reserved)
		state = "reserved by the authority";
	else if (holder.ocn.len > 0 && numbering_of(holder.by, NOW).kind == NUMBERING_ALLOCATION)
		state = "in another carrier's block";
	else if (holder.ocn.len > 0)
		state = "assigned";
	return validation_refuse_name(validation, entry->change, ERROR_CODE_IN_USE, number->owner,
	    "it is %s%.*s, and only a free number in a block of %s can be reserved", state,
	    (int)detail.len, (const char *)detail.data, entry->class.ocn);
}

/* Check a reservation that the request makes or extends. */
static enum status
check_new(
    struct validation *validation, struct write_set_name *entry, struct write_set_name *number)
{
	struct digits_range digits;
	struct blob value;
	uint64_t until_ms;
	bool is_ordered;

	enum status status = find_stock(&value, validation, number, NOW);
	if (status == OK)
		status = holder_find_digits(&digits, &validation->write_set, number, NOW);
	if (status == OK)
		status = orders_has(&is_ordered, validation, number);
	if (status != OK)
		return status;
	if (!blob_is(value, entry->class.ocn))
		return refuse_not_free(validation, entry, number);
	if (!numbering_rule_fits(number, digits)) {
		char text[DIGITS_RANGE_TEXT];
		return validation_refuse_name(validation, entry->change, ERROR_CODE_LENGTH,
		    number->owner, "numbers there have %s digits: reserve each whole number",
		    digits_range_format(text, digits));
	}
	if (is_ordered)
		return validation_refuse_name(validation, entry->change, ERROR_CODE_ORDER_OPEN,
		    number->owner, "an open port order names it, so it cannot be reserved");
	if (attribute_now(entry, ATTRIBUTE_RESERVED_UNTIL, &value) &&
	    (!quote_time_parse(&until_ms, value) || until_ms <= validation->env->now_ms))
		return validation_refuse_name(validation, entry->change, ERROR_CODE_INVALID_VALUE,
		    number->owner, "the reservation would have lapsed already: give a later time");
	return OK;
}

static enum status
apply_at_entry(struct validation *validation, struct write_set_name *entry)
{
	const bool adds_text = attribute_is_added(entry, ATTRIBUTE_RESERVED_FOR);
	const bool adds_time = attribute_is_added(entry, ATTRIBUTE_RESERVED_UNTIL);
	struct write_set_name *counting;
	struct write_set_name *number;
	struct blob text = { .len = 0 };
	struct blob time;
	struct holder holder;
	struct quote old;

	(void)attribute_now(entry, ATTRIBUTE_RESERVED_FOR, &text);
	const bool loses_any = quote_read(&old, entry->before.rrsets) &&
	    (text.len == 0 ||
		(old.until_ms != UINT64_MAX &&
		    !attribute_now(entry, ATTRIBUTE_RESERVED_UNTIL, &time)));
	if (!adds_text && !adds_time && !loses_any)
		return OK;
	enum status status = write_set_get_subject(
	    &number, &validation->write_set, (struct subject){ .tn = entry->class.tn });
	if (status == OK)
		status = holder_find(&holder, &validation->write_set, number, BEFORE);
	if (status == OK && validation_acts_for(validation, holder.ocn))
		status = lock_rule_frozen(validation, entry->change, number->owner);
	if (status == OK)
		status = find_counting(&counting, &old, validation, number);
	if (status != OK)
		return status;
	/* The reservation was renewed after the daily sweep had found it dead. */
	if (counting == entry && validation->request->actor.role == ROLE_REGISTRAR)
		return attribute_put(
		    &validation->write_set, entry, ATTRIBUTE_RESERVED_FOR, old.text);
	if (text.len == 0 && adds_time)
		return validation_refuse_name(validation, entry->change, ERROR_CODE_INVALID_VALUE,
		    number->owner, "reserved-until= needs reserved-for=");
	if (!adds_time)
		attribute_remove(&validation->write_set, entry, ATTRIBUTE_RESERVED_UNTIL);
	if (text.len == 0)
		return OK;
	if (counting == entry && !blob_equal(text, old.text) && !entry->update.names_quote)
		return validation_refuse_name(validation, entry->change, ERROR_CODE_RESERVED,
		    number->owner,
		    "it is reserved for another quote: cancel that reservation first");
	return check_new(validation, entry, number);
}

/* --- new assignments */

/* The last carrier for which a request has called private_table_exists, and the result. */
struct probe {
	struct blob ocn;
	bool has_table;
};

static enum status
check_assignment(struct validation *validation, struct write_set_name *number, struct probe *probe)
{
	struct write_set_name *entry;
	struct quote quote;
	struct blob stock;
	struct blob ocn;

	if (!number->has_new_numbering || !attribute_now(number, ATTRIBUTE_OCN, &ocn))
		return OK;
	enum status status = find_stock(&stock, validation, number, BEFORE);
	if (status != OK || !blob_equal(stock, ocn) || !ocn_is_valid(ocn))
		return status;
	if (validation->request->n_changes > CHANGES_WITHOUT_PROBE &&
	    !blob_equal(probe->ocn, ocn)) {
		probe->ocn = ocn;
		status = private_table_exists(&probe->has_table, validation, ocn);
	}
	if (status != OK || !probe->has_table)
		return status;
	status = find_counting(&entry, &quote, validation, number);
	if (status != OK || entry == NULL || entry->update.names_quote)
		return status;
	return validation_violation(validation, number->change, ERROR_CODE_RESERVED, number->owner,
	    "it is reserved for a quote: allocate it for that quote, or cancel the reservation "
	    "first");
}

enum status
quote_rule_apply(struct validation *validation)
{
	const bool checks_numbers = validation->import != IMPORT_SYNC && validation->order == NULL;
	struct probe probe = { .has_table = true };
	enum status status = OK;

	if (validation->env->view->version < VERSION_STOCK || validation->undo != NULL)
		return OK;
	/* Names loaded during the loop are prepended, so it skips them. */
	for (struct write_set_name *name = validation->write_set.names;
	    name != NULL && status == OK; name = name->next) {
		if (!name->is_written || (!name->is_targeted && !name->gets_private_data))
			continue;
		if (write_set_class(name)->kind == NAME_WHOIS_ENTRY)
			status = apply_at_entry(validation, name);
		else if (name->class.kind == NAME_NUMBER && checks_numbers)
			status = check_assignment(validation, name, &probe);
	}
	return status;
}
