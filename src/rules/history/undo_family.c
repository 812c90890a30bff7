/* Keeps an undo from mixing the extensions of one subscriber with the number of another
 * (undo_family.h). */
#include "rules/history/undo_family.h"

#include "rules/history/undo_restore.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/nesting_rule.h"

/* A change of a number's assignee=. */
struct name_step {
	const struct name_step *later;
	uint64_t position;
	struct blob old_name;
};

enum status
undo_family_watch(struct undo *undo, struct undone *subject)
{
	struct validation *validation = undo->validation;
	struct holder at = { .by = subject->name };
	enum status status = OK;

	if (!name_is_subject(write_set_class(subject->name)->kind))
		return OK;
	while (status == OK && at.by != NULL &&
	    (numbering_of(at.by, BEFORE).kind == NUMBERING_EXTENSION ||
		numbering_of(at.by, BEFORE).kind == NUMBERING_NONE))
		status = holder_find_around(&at, &validation->write_set, at.by, BEFORE);
	if (status != OK || at.by == NULL)
		return status;
	const struct numbering numbering = numbering_of(at.by, BEFORE);
	if (numbering.kind != NUMBERING_ASSIGNMENT || numbering.digits.max == 0)
		return OK;
	if (at.by->scratch.family == NULL)
		at.by->scratch.family = arena_copy(
		    validation->arena, &(struct family){ .number = at.by }, sizeof(struct family));
	subject->family = at.by->scratch.family;
	undo->has_families = true;
	(void)write_set_class(at.by);
	return OK;
}

static struct family *
family_at(const struct undo *undo, struct blob owner)
{
	const struct write_set_name *name = write_set_peek(&undo->validation->write_set, owner);

	return name != NULL ? name->scratch.family : NULL;
}

/* Note the events by which the numbers get another subscriber. */
static void
note_successors(struct undo *undo, const struct transaction *transaction, uint64_t position)
{
	const struct action action = action_of(&transaction->cached_reply.id);
	struct event_reader reader;
	struct history_event event;

	for (events_begin(&reader, transaction->events); events_next(&reader, &event);) {
		bool is_step = history_event_is_hand_over(&event);
		if (event.is_undo)
			is_step |= event.kind == EVENT_RELEASED;
		else
			is_step |= event.kind == EVENT_ASSIGNED || event.kind == EVENT_ALLOCATED;
		if (!is_step || event.is_block)
			continue;
		const struct owner owner =
		    subject_owner((struct subject){ .tn = event.number }, "", "");
		struct family *family = family_at(undo, owner_blob(&owner));
		if (family == NULL)
			continue;
		if (action_equal(&action, &undo->action)) {
			family->is_handed_over |= history_event_is_hand_over(&event);
		} else if (event.is_undo) {
			if (family->n_returns++ == 0)
				family->last_return = position;
		} else if (family->n_returns > 0) {
			family->n_returns--;
		} else if (family->last_successor == 0) {
			family->last_successor = position;
		}
	}
}

void
undo_family_note(struct undo *undo, const struct transaction *transaction, uint64_t position)
{
	struct arena *arena = undo->validation->arena;
	struct owner space;

	if (!undo->has_families)
		return;
	note_successors(undo, transaction, position);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		struct family *family = family_at(undo, subject_name(&space, change->owner));
		struct blob name = { .len = 0 };
		struct blob added;
		if (family != NULL && name_classify(change->owner).kind == NAME_WHOIS_NUMBER &&
		    (attribute_in(change->removed, ATTRIBUTE_ASSIGNEE, &name) ||
			attribute_in(change->added, ATTRIBUTE_ASSIGNEE, &added))) {
			const struct name_step step = { family->earliest, position,
				arena_copy_blob(arena, name) };
			family->earliest = arena_copy(arena, &step, sizeof step);
		}
	}
}

/* Find out whether the number had another name before the action changed a subject.
 * @param is_after_undo compare with the name that the undo leaves, not with the present one. */
static enum status
had_other_name(bool *out, struct undo *undo, const struct undone *subject, bool is_after_undo)
{
	const struct write_set_name *number = subject->family->number;
	const struct owner owner = owner_join(whois_subtree, number->owner);
	const struct name_step *step = subject->family->earliest;
	struct blob name = { .len = 0 };
	struct write_set_name *whois;

	*out = false;
	while (step != NULL && step->position < subject->first)
		step = step->later;
	if (step == NULL || step->old_name.len == 0)
		return OK;
	const enum status status =
	    write_set_get(&whois, &undo->validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	const bool is_reverted =
	    is_after_undo && whois->undone != NULL && !number->undone->is_changed_since;
	(void)attribute_in(is_reverted ? whois->undone->node.rrsets : whois->before.rrsets,
	    ATTRIBUTE_ASSIGNEE, &name);
	*out = !subscriber_names_equal(step->old_name, name);
	return OK;
}

/* Whether a subject's number has got another subscriber since the action changed the subject. */
static bool
has_successor(const struct undone *subject)
{
	const struct family *family = subject->family;

	return family->last_successor > subject->first ||
	    (family->n_returns > 0 && family->last_return > subject->first);
}

static enum status
find_doubt(struct undo *undo, struct undone *number)
{
	struct family *family = number->family;
	struct owner at = { .len = 0 };
	struct write_set_name *extension;
	bool is_other;

	enum status status = had_other_name(&is_other, undo, number, false);
	is_other |= number->is_handed_over;
	while (status == OK && is_other && !family->is_in_doubt &&
	    (status = nesting_next_extension(&extension, undo->validation, number->name, &at)) ==
		OK &&
	    extension != NULL)
		family->is_in_doubt =
		    extension->undone == NULL || extension->undone->is_changed_since;
	return status;
}

/* Leave a doubtful number alone if its extensions have changed since the action. Otherwise they are
 * older, and the action has only corrected the name. */
static enum status
note_later_extensions(struct undo_walk *walk, const struct undo_slot *slot)
{
	struct owner space;

	for (size_t i = 0; i < slot->n_transactions; i++) {
		const struct transaction *transaction = &slot->transactions[i];
		const struct action action = action_of(&transaction->cached_reply.id);
		/* An action with several slots may be partly undone already. */
		if (action_equal(&action, &walk->undo->action) ||
		    events_have_undo(transaction->events))
			continue;
		for (size_t k = 0; k < transaction->n_changes; k++) {
			struct blob name = subject_name(&space, transaction->changes[k].owner);
			while (name.len > 0) {
				name = owner_parent(name);
				const struct family *family = family_at(walk->undo, name);
				if (family != NULL && family->is_in_doubt)
					family->number->undone->is_changed_since = true;
			}
		}
	}
	return OK;
}

static enum status
check_numbers(struct undo *undo)
{
	struct undo_walk walk = {
		.undo = undo, .visit = note_later_extensions, .after = undo->slots[0].slot
	};
	enum status status = OK;
	struct tn *numbers = NULL;
	size_t cap = 0;
	size_t n = 0;

	for (struct undone *at = undo->names; at != NULL && status == OK; at = at->next) {
		if (at->family == NULL || at->family->number != at->name || at->is_changed_since)
			continue;
		status = find_doubt(undo, at);
		if (!at->family->is_in_doubt)
			continue;
		if (n == cap)
			numbers = arena_grow(
			    undo->validation->arena, numbers, &cap, n + 1, sizeof *numbers);
		numbers[n++] = at->name->class.tn;
		walk.subtree = at->name->owner; /* so that the walk includes longer numbers */
	}
	return status == OK && n > 0 ? undo_walk_back(&walk, numbers, n) : status;
}

static enum status
check_extension(struct undo *undo, struct undone *extension)
{
	const struct undone *number = extension->family->number->undone;
	const bool is_reverted = number != NULL && !number->is_changed_since;

	/* If the action's hand-over stays, its extensions must not go back to the leaver's. */
	extension->is_changed_since = extension->family->is_handed_over && !is_reverted;
	if (extension->is_changed_since || extension->node.rrsets.len == 0)
		return OK;
	extension->is_changed_since = has_successor(extension);
	return extension->is_changed_since ?
	    OK :
	    had_other_name(&extension->is_changed_since, undo, extension, true);
}

enum status
undo_family_check(struct undo *undo)
{
	enum status status = check_numbers(undo);

	for (struct undone *at = undo->names; at != NULL && status == OK; at = at->next) {
		if (at->family != NULL && at->family->number != at->name && !at->is_changed_since)
			status = check_extension(undo, at);
	}
	return status;
}
