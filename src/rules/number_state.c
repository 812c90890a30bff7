/*
 * Gathers the state of a number from the look-ups of the rules. To find out
 * whether it is available, it asks the rule for allocations itself, as a client
 * that holds nothing. Any thread may call this.
 */
#include "rules/number_state.h"

#include "rules/carrier_rule.h"
#include "rules/lineage.h"
#include "rules/numbering_rule.h"
#include "rules/pool_rule.h"

/* The validation of an empty request. */
struct number_reader {
	struct validation validation;
	struct rules_env env;
	struct request request;
	struct outcome outcome;
};

struct number_reader *
number_reader_make(struct arena *arena, const struct view *view)
{
	static const struct dname root = { .len = 1 }; /* for unread messages */
	struct number_reader *reader = arena_alloc(arena, sizeof *reader);
	struct validation *validation = &reader->validation;

	reader->env.view = view;
	reader->env.apex = &root;
	validation->arena = arena;
	validation->env = &reader->env;
	validation->request = &reader->request;
	validation->out = &reader->outcome;
	write_set_init(&validation->write_set, arena, view, 0);
	pool_lookup_begin(&validation->write_set, &reader->request);
	return reader;
}

/* Note the fact at a name. Inner names come first, and count.
 * @param is_around false: it is the subject itself. */
static void
note_fact(struct number_state *out, struct blob *origin,
    struct write_set_name *name, bool is_around)
{
	const struct numbering numbering = is_around ?
	    numbering_of(name, BEFORE) :
	    out->stored;
	const struct subject block = { write_set_class(name)->tn, true };
	struct blob ocn = { .len = 0 };

	if (numbering.kind == NUMBERING_NONE ||
	    numbering.kind == NUMBERING_EXTENSION)
		return;
	(void)attribute_before(name, ATTRIBUTE_OCN, &ocn);
	if (numbering.kind != NUMBERING_ASSIGNMENT && is_around &&
	    !out->block.is_block) {
		out->block = block;
		out->block_holder = ocn;
	}
	if (out->allocation.is_block)
		return;
	if (numbering.kind == NUMBERING_ALLOCATION) {
		out->allocation = block;
		out->allocated_to = ocn;
	} else if (numbering.kind == NUMBERING_ASSIGNMENT && ocn.len > 0 &&
	    tn_count(out->assignment) == 0) {
		out->assignment = block.tn;
		*origin = numbering.origin;
	}
}

/* Find the assignment, the allocation, the block and the outer routing
 * number. */
static enum status
find_facts(struct number_state *out, struct write_set *write_set,
    struct write_set_name *name)
{
	struct blob origin = { .len = 0 };
	struct write_set_name *parent;
	struct lineage lineage;

	note_fact(out, &origin, name, false);
	enum status status = holder_find_parent(&parent, write_set, name,
	    BEFORE);
	for (name = parent; name != NULL && status == OK;) {
		note_fact(out, &origin, name, true);
		if (out->allocation.is_block && out->block.is_block)
			break;
		status = holder_find_parent(&name, write_set, name, BEFORE);
	}
	if (out->allocated_to.len == 0 && origin.len > 0) {
		out->allocation = (struct subject){ out->assignment, false };
		out->allocated_to = origin;
	}
	if (status != OK || parent == NULL)
		return status;
	status = lineage_find(&lineage, write_set, parent, BEFORE);
	if (status == OK)
		out->outer_lrn = lineage_lrn(&lineage);
	return status;
}

static enum status
find_routes(struct number_state *out, struct write_set *write_set,
    struct write_set_name *name)
{
	struct lineage lineage;

	enum status status = lineage_find(&lineage, write_set, name, BEFORE);
	if (status != OK)
		return status;
	out->holder = lineage.ocn;
	out->is_ported = lineage.is_ported;
	out->has_own_lrn = attribute_before(name, ATTRIBUTE_LRN, &out->lrn);
	if (!out->has_own_lrn)
		out->lrn = lineage_lrn(&lineage);
	out->has_route = out->lrn.len > 0 || lineage_has_route(&lineage);
	if (out->has_route && lineage.carrier != NULL) {
		out->is_default_route = lineage_source(&lineage,
					    CATEGORY_CALL_ROUTE) ==
		    lineage.carrier;
		out->is_default_lrn = !out->has_own_lrn &&
		    lineage_source(&lineage, CATEGORY_LRN) == lineage.carrier;
	}
	return OK;
}

/* Find the status of a name that no carrier holds. */
static enum status
find_unheld_status(struct number_state *out, struct validation *validation,
    struct write_set_name *name)
{
	const struct view *view = validation->env->view;
	struct holder holder;

	enum status status = holder_find(&holder, &validation->write_set, name,
	    BEFORE);
	out->status = NUMBER_UNALLOCATED;
	if (holder.ages) {
		out->status = NUMBER_AGING;
		(void)attribute_before(holder.by, ATTRIBUTE_AGING_UNTIL,
		    &out->aging_until);
	} else if (holder.is_reserved) {
		out->status = NUMBER_RESERVED;
		(void)attribute_before(holder.by, ATTRIBUTE_RESERVED,
		    &out->reserved);
	} else if (status == OK && tn_count(out->pool) > 0 &&
	    !view->is_delegated(view->arg, name->class.tn)) {
		validation->work = 0;
		status = carrier_check_available(validation, name);
		if (status == OK)
			status = numbering_rule_nesting(validation, name);
		if (status == OK)
			out->status = NUMBER_AVAILABLE;
	}
	return status == ERR_REFUSED ? OK : status;
}

enum status
number_state_find(struct number_state *out, struct number_reader *reader,
    struct subject subject)
{
	struct write_set *write_set = &reader->validation.write_set;
	const struct owner owner = subject_owner(subject, "", "");
	struct write_set_name *name;

	*out = (struct number_state){ .status = NUMBER_INVALID };
	if (tn_count(subject.tn) == 0)
		return OK;
	enum status status = write_set_get(&name, write_set,
	    owner_blob(&owner));
	if (status != OK)
		return status;
	out->records = name->before.rrsets;
	out->stored = numbering_of(name, BEFORE);
	status = holder_find_digits(&out->digits, write_set, name, BEFORE);
	if (status == OK)
		status = pool_lookup_open(&out->pool, write_set, subject.tn);
	if (status == OK)
		status = find_facts(out, write_set, name);
	if (status != OK ||
	    (out->records.len == 0 && !numbering_rule_fits(name, out->digits)))
		return status;
	status = find_routes(out, write_set, name);
	if (status == OK && out->holder.len == 0)
		return find_unheld_status(out, &reader->validation, name);
	out->status = NUMBER_ALLOCATED;
	if (tn_count(out->assignment) > 0)
		out->status = NUMBER_ASSIGNED;
	return status;
}

const char *
number_status_name(enum number_status status)
{
	static const char *const names[] = {
		[NUMBER_INVALID] = "invalid",
		[NUMBER_UNALLOCATED] = "unallocated",
		[NUMBER_AVAILABLE] = "available",
		[NUMBER_RESERVED] = "reserved",
		[NUMBER_AGING] = "aging",
		[NUMBER_ALLOCATED] = "allocated",
		[NUMBER_ASSIGNED] = "assigned",
	};

	return names[status];
}
