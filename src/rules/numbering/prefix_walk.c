/* Reads the names below a prefix from the view, unless the write set has them. The engine thread
 * calls this. */
#include "rules/numbering/prefix_walk.h"

#include "model/subject.h"

/* A walk skips nothing among its first numbers, because count_shared reads the whole write set,
 * and a request may walk a thousand small blocks. */
enum { NUMBERS_BEFORE_SKIP = 32 };

void
prefix_walk_begin(
    struct prefix_walk *walk, struct validation *validation, struct write_set_name *name)
{
	const struct name_class *class = write_set_class(name);

	require(name_has_numbering(class->kind));
	*walk = (struct prefix_walk){ .validation = validation,
		.change = name->change,
		.top = subject_owner((struct subject){ .tn = class->tn }, "", ""),
		.scratch = arena_create_child(validation->arena) };
}

/* Move to the next name. The first is the prefix itself, which may be a number. */
static bool
advance(struct prefix_walk *walk)
{
	const struct view *view = walk->validation->env->view;

	if (walk->at.len == 0) {
		walk->at = walk->top;
		return true;
	}
	return view->next_below(
	    view->arg, owner_blob(&walk->top), owner_blob(&walk->at), &walk->at);
}

/* Get the current name. @return NULL after an error. */
static struct write_set_name *
load(struct prefix_walk *walk)
{
	struct write_set_name *name;

	arena_reset(walk->scratch);
	walk->status = write_set_borrow(
	    &name, &walk->copy, &walk->validation->write_set, owner_blob(&walk->at), walk->scratch);
	walk->copy.change = walk->change;
	return walk->status == OK ? name : NULL;
}

struct write_set_name *
prefix_walk_next(struct prefix_walk *walk)
{
	while (walk->status == OK && advance(walk)) {
		struct write_set_name *name = load(walk);
		if (name == NULL)
			break;
		const struct name_class *class = write_set_class(name);
		if (!validation_is_privileged(walk->validation))
			walk->status =
			    validation_charge_name(walk->validation, walk->change, class);
		if (walk->status == OK && name->before.rrsets.len > 0 &&
		    name_has_numbering(class->kind))
			return name;
	}
	return NULL;
}

void
prefix_walk_skip(struct prefix_walk *walk)
{
	struct tn digits;

	require(walk->at.len > 0);
	owner_subtree_end(&walk->at, e164_name_read(&digits, walk->at.bytes, walk->at.len));
}

/* Return how many first digits two numbers must share for the request to affect them equally. That
 * is the length of the longest name that it changes. */
static unsigned
count_shared(const struct prefix_walk *walk)
{
	unsigned n = walk->top.len / LABEL_ONE;

	for (struct write_set_name *name = walk->validation->write_set.names; name != NULL;
	    name = name->next) {
		if (!name->is_written && !name->port.is_in_order)
			continue;
		const struct name_class *class = write_set_class(name);
		if (name_has_numbering(class->kind) && tn_count(class->tn) > n)
			n = tn_count(class->tn);
	}
	return n;
}

uint64_t
prefix_walk_skip_alike(struct prefix_walk *walk)
{
	const struct view *view = walk->validation->env->view;

	if (view->skip_alike == NULL || !validation_is_privileged(walk->validation) ||
	    (walk->n_shared == 0 && ++walk->n_asked < NUMBERS_BEFORE_SKIP))
		return 0;
	if (walk->n_shared == 0)
		walk->n_shared = count_shared(walk);
	const struct name_class class = name_classify(owner_blob(&walk->at));
	struct subject last = { .tn = class.tn };
	require(class.kind == NAME_NUMBER);
	const uint64_t n = view->skip_alike(view->arg, &last.tn, walk->n_shared);
	walk->at = subject_owner(last, "", "");
	return n;
}

enum status
prefix_walk_end(struct prefix_walk *walk, enum status status)
{
	arena_fini(walk->scratch);
	return status != OK ? status : walk->status;
}

enum status
prefix_walk_measure(uint64_t *out, struct validation *validation, struct write_set_name *top,
    struct digits_range digits, bool (*is_chosen)(void *arg, struct write_set_name *name),
    void *arg)
{
	struct write_set_name *name;
	struct prefix_walk walk;

	*out = 0;
	prefix_walk_begin(&walk, validation, top);
	while ((name = prefix_walk_next(&walk)) != NULL) {
		const unsigned count = tn_count(name->class.tn);
		if (name->class.kind == NAME_ENTRY || blob_equal(name->owner, top->owner))
			continue;
		if (!is_chosen(arg, name)) {
			if (name->class.kind == NAME_NUMBER)
				(void)prefix_walk_skip_alike(&walk);
			continue;
		}
		if (count > digits.max || (name->class.kind == NAME_NUMBER && count < digits.min))
			continue;
		*out += numbering_space(count);
		prefix_walk_skip(&walk);
	}
	return prefix_walk_end(&walk, OK);
}
