/*
 * Mirrors prefix_full_number and inheritance_shortens of src/zone, on a write set.
 * test_number_state checks that both give the same results.
 */
#include "rules/numbering/shortened.h"

#include "dns/rdata.h"
#include "model/subject.h"

static struct shortened_forms
append_zeros(struct tn tn)
{
	struct shortened_forms forms = { .n = 0 };

	while (forms.n < SHORTENED_MAX && tn_push(&tn, 0))
		forms.tn[forms.n++] = tn;
	return forms;
}

struct shortened_forms
shortened_longer_forms(struct tn switchboard)
{
	return plan_is_open(switchboard) ? append_zeros(switchboard) :
					   (struct shortened_forms){ .n = 0 };
}

struct shortened_forms
shortened_shorter_forms(struct tn full)
{
	struct shortened_forms forms = { .n = 0 };

	for (unsigned n = tn_count(full) - 1; forms.n < SHORTENED_MAX && tn_digit(full, n) == 0;
	    n--) {
		if (!plan_is_open(tn_prefix(full, n)))
			break;
		forms.tn[forms.n++] = tn_prefix(full, n);
	}
	return forms;
}

/* Get a name that had records before the request.
 * @param out NULL if it had none. */
static enum status
get_stored(struct write_set_name **out, struct write_set *write_set, struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	const enum status status = write_set_lookup(out, write_set, owner_blob(&owner));

	if (status != OK || (*out != NULL && (*out)->before.rrsets.len == 0))
		*out = NULL;
	return status;
}

/* Find the shortest stored number that consists of `tn` and further zeros. The search ends without
 * a result if it meets a stored block first. */
static enum status
find_stored_with_zeros(struct write_set_name **out, struct write_set *write_set, struct tn tn)
{
	const struct shortened_forms forms = append_zeros(tn);
	struct write_set_name *block = NULL;
	enum status status = OK;

	*out = NULL;
	for (unsigned i = 0; i < forms.n && status == OK && *out == NULL && block == NULL; i++) {
		status = get_stored(out, write_set, (struct subject){ forms.tn[i], false });
		if (status == OK && *out == NULL)
			status =
			    get_stored(&block, write_set, (struct subject){ forms.tn[i], true });
	}
	return status;
}

/* Whether a number is an assignment that DNS answers for by its own records. */
static bool
can_be_shortened(struct write_set_name *full)
{
	struct rrset alias;

	return numbering_of(full, BEFORE).kind == NUMBERING_ASSIGNMENT &&
	    !rrsets_have_cut(full->before.rrsets) &&
	    !rrset_find(full->before.rrsets, TYPE_CNAME, &alias);
}

enum status
shortened_find_full(
    struct write_set_name **out, struct write_set *write_set, struct write_set_name *name)
{
	const struct view *view = write_set->view;
	const struct tn tn = write_set_class(name)->tn;
	struct write_set_name *full;
	struct digits_range digits;

	*out = NULL;
	if (name->class.kind != NAME_NUMBER || name->before.rrsets.len > 0)
		return OK;
	/* Ignore the lengths of pools, because the code that answers DNS queries does not see
	 * them. */
	enum status status = holder_find_stored_digits(&digits, write_set, name, BEFORE);
	if (status != OK || (digits.max != 0 && !lengths_are_open(digits, tn)))
		return status;
	status = find_stored_with_zeros(&full, write_set, tn);
	if (status != OK || full == NULL || !can_be_shortened(full) ||
	    view->is_delegated(view->arg, tn))
		return status;
	if (digits.max != 0 || lengths_are_open(numbering_of(full, BEFORE).digits, tn))
		*out = full;
	return OK;
}
