/*
 * Turns the records that a transaction removed into changes that add them again (lost_values.h). A
 * route or lrn that a sync has written is "marked" as the list's (marks.h).
 */
#include "import/lost_values.h"

#include "base/check.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "model/suspension.h"

/* The step that gets the lost values. */
struct lost {
	struct row *step;
	struct arena *arena;
	size_t n_given; /* how many of the step's records were there at the start */
};

/* Return the numbering record that a name had before a change. A change omits that record if it
 * stays the same. The marks are then those that the sync gave to the values that it added. */
static struct numbering
numbering_before(bool *is_known, const struct name_change *change)
{
	struct rrset rrset;
	struct blob value;

	*is_known = rrset_find(change->removed, TYPE_NUMBERING, &rrset) ||
	    rrset_find(change->added, TYPE_NUMBERING, &rrset) ||
	    !attribute_in(change->added, ATTRIBUTE_OCN, &value);
	if (*is_known)
		return numbering_in(change->removed, subject_at(change->owner).is_block);
	return (struct numbering){ .marked = (uint8_t)routing_in(change->added) };
}

/* Whether the step's row sets the value to which a record belongs. */
static bool
is_given(const struct lost *lost, struct blob owner, uint16_t type, struct blob rdata)
{
	const uint64_t category = inherit_category(type, rdata);
	const unsigned routing = routing_covering(type, rdata);

	for (size_t i = 0; i < lost->n_given; i++) {
		const struct request_rr *rr = &lost->step->records[i].rr;
		if (rr->rclass == CLASS_IN && blob_equal(rr->owner, owner) &&
		    (inherit_category(rr->type, rr->rdata) == category ||
			(routing & routing_of(rr->type, rr->rdata)) != 0))
			return true;
	}
	return false;
}

/* Whether the registry writes a record itself, so that no request may repeat it. */
static bool
is_generated(const struct name_change *change, uint16_t type, struct blob rdata)
{
	struct blob value;

	if (type == TYPE_NAPTR)
		return attribute_in(change->removed, ATTRIBUTE_LRN, &value) &&
		    lrn_is_naptr(value, rdata);
	return type >= TYPE_PRIVATE_FIRST;
}

/* Add the records that a change removed, except the routing values in the mask `marked`. */
static void
add_removed(struct lost *lost, const struct name_change *change, unsigned marked)
{
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = change->removed; rrset_next(&rest, &rrset);) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (is_generated(change, rrset.type, rdata) ||
			    (routing_covering(rrset.type, rdata) & marked) != 0 ||
			    is_given(lost, change->owner, rrset.type, rdata))
				continue;
			row_add(lost->step, lost->arena,
			    (struct request_rr){
				change->owner, rrset.type, CLASS_IN, rrset.ttl, rdata },
			    lost->step->at);
		}
	}
}

/* Return the change of a number or extension, as if it had not been suspended: its parked routes
 * are among the removed records. The rules park them again when suspended= returns. */
static struct name_change
unpark(const struct lost *lost, const struct transaction *taking, struct name_change change)
{
	const struct owner owner = owner_join(whois_subtree, change.owner);
	const struct name_change *whois = transaction_change_of(taking, owner_blob(&owner));
	struct blob parked = whois != NULL ? whois->removed : (struct blob){ .len = 0 };

	(void)suspension_unpark(
	    lost->arena, &change.removed, &parked, subject_at(change.owner).is_block);
	return change;
}

/* Add what the transaction removed at and below a name. Entries of routing tables lie there too,
 * but do not belong to the number. */
static void
add_subtree(struct lost *lost, const struct transaction *taking, struct blob top)
{
	for (size_t i = transaction_first_change_from(taking, top);
	    i < taking->n_changes && owner_is_at_or_below(taking->changes[i].owner, top); i++) {
		const struct name_change *change = &taking->changes[i];
		const enum name_kind kind = name_classify(change->owner).kind;
		bool is_known;
		if (name_is_subject(kind)) {
			const struct name_change own = unpark(lost, taking, *change);
			add_removed(lost, &own, numbering_before(&is_known, change).marked);
		} else if (kind != NAME_ENTRY) {
			add_removed(lost, change, 0);
		}
	}
}

/* Add a value of the numbering record, unless the step's row sets it. */
static void
add_setting(struct lost *lost, enum attribute_id id, const char *value)
{
	if (!row_has(lost->step, id))
		row_add_attribute(
		    lost->step, lost->arena, lost->step->name, ROW_TTL, id, blob_of_text(value));
}

bool
lost_values_add(struct row *step, struct arena *arena, const struct transaction *taking)
{
	const struct name_change *change = transaction_change_of(taking, step->name);
	const struct owner whois = owner_join(whois_subtree, step->name);
	struct lost lost = { step, arena, step->n };
	char digits[DIGITS_RANGE_TEXT];
	bool is_known;

	require(change != NULL);
	const struct numbering before = numbering_before(&is_known, change);
	add_subtree(&lost, taking, step->name);
	add_subtree(&lost, taking, owner_blob(&whois));
	const bool has_values = step->n > lost.n_given;
	if (!is_known)
		return has_values;
	add_setting(&lost, ATTRIBUTE_INHERIT, number_inherit_name(before.skips_table));
	/* Outside all blocks, a number that is in no list would otherwise count as not ported. */
	if (before.origin.len == 0)
		add_setting(&lost, ATTRIBUTE_ORIGIN, "none");
	if (before.digits.max != 0)
		add_setting(&lost, ATTRIBUTE_DIGITS, digits_range_format(digits, before.digits));
	return has_values || before.list.len == 0 || before.is_edited;
}
