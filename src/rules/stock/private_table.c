/* Finds and lists the names of a carrier's private table. The engine thread calls this. */
#include "rules/stock/private_table.h"

#include "dns/rdata.h"
#include "rules/access/carrier_rule.h"
#include "rules/numbering/lineage.h"

enum status
private_table_target(struct write_set_name **out, struct validation *validation, size_t at)
{
	const struct request_rr *rr = &validation->request->changes[at];
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *block;
	struct write_set_name *entry;
	struct holder holder;

	*out = NULL;
	enum status status = write_set_get(&block, write_set, whois_subject(rr->owner));
	if (status == OK)
		status = holder_find(&holder, write_set, block, NOW);
	if (status == OK)
		status = lineage_entry_for(&entry, write_set, block, NOW);
	if (status != OK)
		return status;
	const bool is_delete = rr->rclass != CLASS_IN;
	if (validation_is_privileged(validation) ?
		holder.ocn.len == 0 && !(is_delete && validation_is_import(validation)) :
		!validation_acts_for(validation, holder.ocn))
		return carrier_refuse_foreign(validation, at, block->owner, &holder);
	if (entry != NULL) {
		const struct owner owner = whois_entry_owner(block->class.tn, holder.ocn);
		return write_set_get(out, write_set, owner_blob(&owner));
	}
	if (is_delete)
		return OK;
	return validation_refuse_name(validation, at, ERROR_CODE_OVERLAP, block->owner,
	    "it extends a number, and inherits that number's labels: set them there");
}

enum status
private_table_lookup(
    struct write_set_name **out, struct validation *validation, struct tn prefix, struct blob ocn)
{
	*out = NULL;
	if (validation->env->view->version < VERSION_STOCK || !ocn_is_valid(ocn))
		return OK;
	const struct owner owner = whois_entry_owner(prefix, ocn);
	return write_set_lookup(out, &validation->write_set, owner_blob(&owner));
}

static enum status
stop_at_first(void *unused, struct blob owner)
{
	(void)unused;
	(void)owner;
	return ERR_EXISTS;
}

enum status
private_table_exists(bool *out, struct validation *validation, struct blob ocn)
{
	const struct view *view = validation->env->view;
	const struct owner table = whois_table_owner(ocn);

	const enum status status =
	    view->walk_private(view->arg, owner_blob(&table), stop_at_first, NULL);
	*out = status == ERR_EXISTS;
	return *out ? OK : status;
}

struct listing {
	struct arena *arena;
	struct private_entries *entries;
};

static enum status
note_entry(void *arg, struct blob owner)
{
	struct listing *listing = arg;

	if (name_classify(owner).kind != NAME_WHOIS_ENTRY)
		return OK;
	const struct private_entries entry = { listing->entries,
		arena_copy_blob(listing->arena, owner) };
	listing->entries = arena_copy(listing->arena, &entry, sizeof entry);
	return OK;
}

enum status
private_table_list(struct private_entries **out, struct validation *validation, struct blob subtree)
{
	const struct view *view = validation->env->view;
	struct listing listing = { .arena = validation->arena };
	enum status status = OK;

	if (view->version >= VERSION_STOCK)
		status = view->walk_private(view->arg, subtree, note_entry, &listing);
	*out = listing.entries;
	return status;
}

static enum status
follow_carrier(struct validation *validation, struct write_set_name *carrier)
{
	const struct owner table = whois_table_owner(blob_of_text(carrier->class.ocn));
	struct private_entries *at;

	if (write_set_has_explicit(carrier) ||
	    (!carrier->update.deletes_all_rrsets && carrier->before.rrsets.len == 0))
		return OK;
	enum status status = private_table_list(&at, validation, owner_blob(&table));
	for (; at != NULL && status == OK; at = at->next) {
		struct write_set_name *entry;
		status = write_set_get(&entry, &validation->write_set, at->owner);
		if (status == OK)
			write_set_clear(&validation->write_set, entry);
	}
	return status;
}

enum status
private_table_follow_carriers(struct validation *validation)
{
	if (!validation_is_privileged(validation) || validation_is_import(validation))
		return OK;
	return validation_each_of_kinds(validation, 1 << NAME_OCN, follow_carrier);
}
