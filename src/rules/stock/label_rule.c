/* Checks where labels are written, and finds inherited ones. The engine thread calls this. */
#include "rules/stock/label_rule.h"

#include "dns/rdata.h"
#include "model/label.h"
#include "rules/numbering/entry_rule.h"
#include "rules/numbering/lineage.h"
#include "rules/stock/private_table.h"

/* --- the labels of numbers */

static enum status
check_number(struct validation *validation, struct write_set_name *whois)
{
	const struct write_set_rrset *texts =
	    write_set_find(&validation->write_set, whois, TYPE_TXT);
	const struct write_set_record *record = texts != NULL ? texts->records : NULL;
	struct holder holder;

	while (record != NULL &&
	    !(record->is_added && record_needs_assignment(TYPE_TXT, record->rdata)))
		record = record->next;
	if (record == NULL)
		return OK;
	const enum status status =
	    holder_find_at(&holder, &validation->write_set, whois_subject(whois->owner), NOW);
	if (status != OK || (holder.is_own && !holder.is_reserved))
		return status;
	return validation_refuse_name(validation, whois->change, ERROR_CODE_NOT_ALLOCATED,
	    whois->owner, "%s",
	    record_is_label(TYPE_TXT, record->rdata) ?
		"it is not assigned, and a label does not assign it: allocate it, or label a "
		"prefix" :
		"it is not assigned, so it cannot be suspended: allocate it first");
}

/* --- the labels of prefixes */

static size_t
count_labels(const struct write_set_name *name, enum moment moment)
{
	struct record_cursor at = record_cursor_make(name, moment);
	size_t n = 0;

	for (struct record record; record_cursor_next(&at, &record);)
		n += record_is_label(record.type, record.rdata);
	return n;
}

static bool
gains_label(const struct write_set_name *name)
{
	struct record_cursor at = record_cursor_make(name, NOW);

	for (struct record record; record_cursor_next(&at, &record);) {
		if (record_is_label(record.type, record.rdata) &&
		    !rrsets_have(name->before.rrsets, record.type, record.rdata))
			return true;
	}
	return false;
}

static enum status
check_prefix(struct validation *validation, struct write_set_name *private)
{
	const size_t n_before = count_labels(private, BEFORE);
	const struct owner owner = entry_owner(private->class.tn, blob_of_text(private->class.ocn));
	struct write_set_name *entry;

	if (!gains_label(private) && count_labels(private, NOW) == n_before)
		return OK;
	const enum status status =
	    write_set_get(&entry, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	if (!entry->is_targeted)
		entry->change = private->change;
	return entry_rule_check_labels(validation, entry, n_before > 0);
}

static enum status
check_name(struct validation *validation, struct write_set_name *name)
{
	if (!name->is_targeted)
		return OK;
	return name->class.kind == NAME_WHOIS_NUMBER ? check_number(validation, name) :
						       check_prefix(validation, name);
}

enum status
label_rule_check(struct validation *validation)
{
	if (validation->env->view->version < VERSION_STOCK)
		return OK;
	return validation_each_of_kinds(
	    validation, 1 << NAME_WHOIS_NUMBER | 1 << NAME_WHOIS_ENTRY, check_name);
}

/* --- inheritance */

enum status
label_rule_find(struct blob *value, struct validation *validation, struct write_set_name *name,
    struct blob label)
{
	const struct tn tn = write_set_class(name)->tn;
	struct write_set_name *source;
	struct lineage lineage;

	*value = (struct blob){ .len = 0 };
	enum status status = lineage_find(&lineage, &validation->write_set, name, BEFORE);
	for (size_t i = 0; status == OK && i < lineage.n; i++) {
		if (write_set_class(lineage.names[i])->kind != NAME_NUMBER)
			continue;
		const struct owner owner = owner_join(whois_subtree, lineage.names[i]->owner);
		status = write_set_get(&source, &validation->write_set, owner_blob(&owner));
		if (status == OK && label_find(source->before.rrsets, label, value))
			return OK;
	}
	for (unsigned n = tn_count(tn); status == OK && n > 0 && !lineage.skips_table; n--) {
		status = private_table_lookup(&source, validation, tn_prefix(tn, n), lineage.ocn);
		if (status == OK && source != NULL &&
		    label_find(source->before.rrsets, label, value))
			return OK;
	}
	return status;
}
