/*
 * Describes what an undo by key (identifiers call it "restore") would change at a name. The input
 * is the name's *difference*, which has two sides: the records that were removed since the theft,
 * and those that were added. The present records are never read, because the undo's plan must
 * depend on the history alone.
 */
#include "api/history/restore_values.h"

#include "api/history/setting_values.h"
#include "api/numbers/number_lookup.h"
#include "http/fields.h"
#include "rules/history/restore_rule.h"

/* Add the values that are stored in the numbering record.
 * @param others the records on the other side of the difference. */
static void
add_numbering(json_t *values, struct blob owner, struct blob rrsets, struct blob others)
{
	const bool is_block = name_classify(owner).kind != NAME_NUMBER;
	struct numbering numbering = numbering_in(rrsets, is_block);
	char digits[DIGITS_RANGE_TEXT];
	struct rrset rrset;

	/* If only the other side has a numbering record, this side has the implicit default. */
	if (numbering.kind == NUMBERING_NONE && rrset_find(others, TYPE_NUMBERING, &rrset))
		numbering = numbering_read((struct blob){ .len = 0 }, is_block);
	if (numbering.kind == NUMBERING_ASSIGNMENT)
		json_object_set_new(
		    values, "inherit", json_string(number_inherit_name(numbering.skips_table)));
	if (numbering.digits.max != 0)
		json_object_set_new(
		    values, "digits", json_string(digits_range_format(digits, numbering.digits)));
	if (numbering.origin.len > 0)
		json_object_set_new(
		    values, "origin", http_string(numbering.origin.data, numbering.origin.len));
	if (numbering.list.len > 0)
		json_object_set_new(
		    values, "list", http_string(numbering.list.data, numbering.list.len));
}

/* Describe one side of the difference at a number, block or entry. */
static json_t *
public_values(struct blob owner, struct blob rrsets, struct blob others)
{
	static const enum attribute_id facts[] = { ATTRIBUTE_OCN, ATTRIBUTE_RESERVED,
		ATTRIBUTE_AGING_UNTIL, ATTRIBUTE_LOCK, ATTRIBUTE_FROZEN };
	json_t *values = number_values_json(rrsets);
	struct blob value;

	for (size_t i = 0; i < sizeof facts / sizeof facts[0]; i++) {
		if (attribute_in(rrsets, facts[i], &value))
			json_object_set_new(
			    values, attribute_name(facts[i]), http_string(value.data, value.len));
	}
	add_numbering(values, owner, rrsets, others);
	return values;
}

static void
add_ttl(json_t *changes, struct name_change net)
{
	struct rrset present;
	struct rrset earlier;

	while (rrset_next(&net.added, &present)) {
		if (rrset_find(net.removed, present.type, &earlier) && earlier.ttl != present.ttl)
			json_object_set_new(changes, "ttl",
			    json_pack("[II]", (json_int_t)present.ttl, (json_int_t)earlier.ttl));
	}
}

/* Whether the name has no holder either before or after the undo. A change of `inherit` means
 * nothing then. */
static bool
gains_or_loses_holder(const json_t *changes)
{
	const json_t *holders = json_object_get(changes, "ocn");

	return json_is_null(json_array_get(holders, 0)) ||
	    json_is_null(json_array_get(holders, 1)) ||
	    json_object_get(changes, attribute_name(ATTRIBUTE_AGING_UNTIL)) != NULL;
}

/* Return the difference at a number's whois name, or at the private half of an entry. */
static struct name_change
private_damage(const struct damaged *name)
{
	const struct name_class class = name_classify(name->owner);
	struct owner owner;

	if (class.kind == NAME_ENTRY)
		owner = whois_entry_owner(class.tn, blob_of_text(class.ocn));
	else if (name_is_subject(class.kind))
		owner = owner_join(whois_subtree, name->owner);
	else
		return (struct name_change){ .owner.len = 0 };
	struct name_change net = damage_at(name, owner_blob(&owner));
	net.owner = (struct blob){ .len = 0 }; /* it may point to `owner` */
	return net;
}

static json_t *
private_changes(struct name_change net)
{
	json_t *changes =
	    http_changes(history_values_private(net.added), history_values_private(net.removed));
	json_t *notes = json_object_get(changes, attribute_name(ATTRIBUTE_NOTE));

	/* Hide the text of a note, as the history does. */
	for (size_t i = 0; i < json_array_size(notes); i++)
		(void)json_string_set(json_array_get(notes, i), "...");
	add_ttl(changes, net);
	return changes;
}

json_t *
restore_subscriber_changes(const struct damaged *name)
{
	if (name_classify(name->owner).kind != NAME_NUMBER)
		return json_object();
	json_t *changes = private_changes(private_damage(name));
	const char *field;
	json_t *pair;
	void *next;

	/* A note may be about the subscriber, but labels and a suspension are not personal. */
	json_object_foreach_safe(changes, next, field, pair)
	{
		const enum attribute_id id = attribute_find(blob_of_text(field));
		if (id != ATTRIBUTE_NOTE && attribute_has(id, HOLDER_ONLY))
			json_object_del(changes, field);
	}
	return changes;
}

json_t *
restore_changes(const struct damaged *name)
{
	struct name_change net = damage_at(name, name->owner);
	struct arena arena;
	json_t *changes;

	arena_init(&arena);
	history_values_unpark(&arena, &net, private_damage(name));
	if (damage_kind_of(name->owner) == DAMAGE_SETTING)
		changes = setting_changes(name->owner, net.added, net.removed);
	else
		changes = http_changes(public_values(name->owner, net.added, net.removed),
		    public_values(name->owner, net.removed, net.added));
	if (gains_or_loses_holder(changes))
		json_object_del(changes, "inherit");
	if (damage_kind_of(name->owner) == DAMAGE_ENTRY)
		/* The OCN of a routing table entry only says whose table it is in. */
		json_object_del(changes, "ocn");
	json_object_update_new(changes, private_changes(private_damage(name)));
	add_ttl(changes, net);
	arena_fini(&arena);
	if ((name->since.locks & RESTORE_LOCK) != 0 && !damage_is_newly_held(name))
		json_object_del(changes, attribute_name(ATTRIBUTE_LOCK));
	if ((name->since.locks & RESTORE_FREEZE) != 0 && !damage_is_newly_held(name))
		json_object_del(changes, attribute_name(ATTRIBUTE_FROZEN));
	return changes;
}
