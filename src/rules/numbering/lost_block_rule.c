/* Starts and runs the timers that delete a carrier's unused entries in the blocks that it has lost
 * (lost_block_rule.h). The engine thread calls this. */
#include "rules/numbering/lost_block_rule.h"

#include "dns/rdata.h"
#include "model/entry_timer.h"
#include "rules/numbering/aging_rule.h"
#include "rules/numbering/entry_expiry.h"
#include "rules/stock/private_table.h"

/* --- starting timers */

static enum status
start(struct validation *validation, struct write_set_name *timer, bool is_watching)
{
	write_set_clear(&validation->write_set, timer);
	return record_carry(&validation->write_set, timer, TYPE_TXT,
	    entry_timer_write(validation->arena, validation->env->now_ms, is_watching));
}

enum status
lost_block_rule_start(
    struct validation *validation, struct tn prefix, struct blob ocn, bool has_entries)
{
	struct private_entries *private = NULL;
	struct write_set_name *timer;
	enum status status = OK;

	if (validation->env->view->version < VERSION_STOCK || !ocn_is_valid(ocn))
		return OK;
	if (!has_entries) {
		const struct owner subtree = whois_entry_owner(prefix, ocn);
		status = private_table_list(&private, validation, owner_blob(&subtree));
	}
	if (status != OK || (!has_entries && private == NULL))
		return status;
	const struct owner owner = entry_timer_owner(prefix, ocn);
	status = write_set_get(&timer, &validation->write_set, owner_blob(&owner));
	return status == OK ? start(validation, timer, false) : status;
}

/* Find the innermost stored timer that covers an entry, and that is not merely watching.
 * @param from_ms skip timers that are due earlier than this.
 * @param out NULL if there is none. */
static enum status
find_timer(struct write_set_name **out, struct validation *validation,
    const struct name_class *entry, uint64_t from_ms)
{
	struct entry_timer timer;

	for (unsigned n = tn_count(entry->tn); n > 0; n--) {
		const struct owner owner =
		    entry_timer_owner(tn_prefix(entry->tn, n), blob_of_text(entry->ocn));
		const enum status status =
		    write_set_lookup(out, &validation->write_set, owner_blob(&owner));
		if (status != OK ||
		    (*out != NULL &&
			entry_timer_read(&timer, (*out)->owner, (*out)->before.rrsets) &&
			!timer.is_watching && timer.due_ms >= from_ms))
			return status;
	}
	*out = NULL;
	return OK;
}

static enum status
restart_for(struct validation *validation, struct write_set_name *entry)
{
	const struct owner block = subject_owner((struct subject){ entry->class.tn, true }, "", "");
	struct write_set_name *timer;
	struct holder holder;

	if (!write_set_has_explicit(entry))
		return OK;
	enum status status =
	    holder_find_at(&holder, &validation->write_set, owner_blob(&block), NOW);
	if (status != OK || blob_is(holder.ocn, entry->class.ocn))
		return status;
	status = find_timer(&timer, validation, &entry->class, 0);
	return status == OK && timer != NULL ? start(validation, timer, false) : status;
}

/* --- running a timer */

struct run {
	struct entry_timer timer;
	bool has_unused; /* a watching timer has found an unused entry */
	bool has_spared; /* an unused entry stays because of another timer */
};

static enum status
visit_unused(void *arg, struct validation *validation, struct write_set_name *entry)
{
	struct run *run = arg;
	struct write_set_name *other;

	if (run->timer.is_watching) {
		run->has_unused = true;
		return ERR_CLOSED;
	}
	const enum status status =
	    find_timer(&other, validation, write_set_class(entry), validation->env->now_ms + 1);
	run->has_spared |= other != NULL;
	return status == OK && other == NULL ? entry_expiry_delete(NULL, validation, entry) :
					       status;
}

/* Put back a timer that the request has deleted. */
static enum status
put_back(struct validation *validation, struct write_set_name *name)
{
	struct record_cursor at = record_cursor_make(name, BEFORE);
	struct record record;

	const bool is_stored = record_cursor_next(&at, &record);
	require(is_stored);
	return write_set_put(&validation->write_set, name, &record);
}

static enum status
run_timer(struct validation *validation, struct write_set_name *name, struct run *run)
{
	const struct blob ocn = blob_of_text(run->timer.ocn);
	struct write_set_name *block;
	struct holder holder;
	bool has_numbers;

	if (run->timer.due_ms > validation->env->now_ms)
		return put_back(validation, name);
	enum status status = write_set_get_subject(
	    &block, &validation->write_set, (struct subject){ run->timer.prefix, true });
	if (status == OK)
		status = holder_find(&holder, &validation->write_set, block, NOW);
	if (status != OK)
		return status;
	if (holder_is(&holder, ocn) && write_set_class(holder.by)->kind == NAME_BLOCK)
		return OK;
	/* A block can age for longer than the timer runs, and is reinstated with its routes. */
	if (holder.ages)
		status = aging_find_holder(&holder, validation, holder.by, NOW);
	if (status != OK)
		return status;
	if (holder_is(&holder, ocn))
		return start(validation, name, true);
	status = entry_expiry_each_unused(&has_numbers, validation, block, ocn, visit_unused, run);
	if (run->has_unused)
		return start(validation, name, false);
	if (status == ERR_CLOSED)
		return put_back(validation, name); /* the leader's next request continues */
	if (status != OK || (!has_numbers && !run->has_spared))
		return status;
	return start(validation, name, true);
}

/* --- a request */

static enum status
ask_for_earlier_timers(struct validation *validation)
{
	const struct write_set_name *version =
	    write_set_peek(&validation->write_set, version_owner);
	struct write_set_name *mark;

	/* The first request of a new registry finds no version. */
	if (version == NULL || !version->is_written || version->before.rrsets.len == 0)
		return OK;
	const enum status status =
	    write_set_get(&mark, &validation->write_set, entry_timer_subtree);
	if (status != OK)
		return status;
	return record_carry(&validation->write_set, mark, TYPE_TXT, blob_of_text("\4scan"));
}

enum status
lost_block_rule_apply(struct validation *validation)
{
	enum status status = OK;

	if (validation->env->view->version < VERSION_STOCK)
		return ask_for_earlier_timers(validation);
	/* A sync writes only the entries of the blocks that it gives to a carrier. */
	if (validation->import == IMPORT_SYNC)
		return OK;
	if (validation->request->actor.role != ROLE_REGISTRAR)
		return validation_each_of_kinds(
		    validation, 1 << NAME_ENTRY | 1 << NAME_WHOIS_ENTRY, restart_for);
	for (struct write_set_name *name = validation->write_set.names;
	    name != NULL && status == OK; name = name->next) {
		struct run run = { .has_unused = false };
		if (name->is_targeted && !write_set_has_explicit(name) &&
		    entry_timer_read(&run.timer, name->owner, name->before.rrsets))
			status = run_timer(validation, name, &run);
	}
	return status;
}
