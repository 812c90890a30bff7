/* Searches a carrier's numbers for a routing number in a block that it loses (lrn_users.h). */
#include "api/numbers/lrn_users.h"

#include "base/text.h"
#include "nameserver/image_states.h"
#include "zone/template.h"
#include "zone/walk.h"

#include <string.h>

/* A prefix that leaves its carrier. */
struct loss {
	struct tn prefix;
	struct tn allocation; /* the prefix of the block that contains `prefix` */
	char ocn[OCN_TEXT];
};

struct search {
	struct http_call *call;
	const struct image_version *version;
	struct image_states states;
	struct loss *losses;
	size_t n_losses;
};

static void
find_losses(struct search *search, const struct number_edit *edit, enum block_departure departure)
{
	for (size_t i = 0; i < edit->n_subjects; i++) {
		const struct subject subject = edit->subjects[i];
		if (!subject.is_block)
			continue;
		const struct number_state state = image_states_find(&search->states, subject);
		if (state.status != NUMBER_ALLOCATED ||
		    (departure == BLOCKS_WITHDRAWN &&
			tn_compare(state.allocation.tn, subject.tn) != 0))
			continue;
		struct loss *loss = &search->losses[search->n_losses++];
		*loss = (struct loss){ .prefix = subject.tn, .allocation = state.allocation.tn };
		(void)ocn_copy(loss->ocn, state.holder);
	}
}

/* Find the loss that takes a routing number from a carrier. One in an inner block stays. */
static const struct loss *
find_loss_of(struct search *search, const char *ocn, struct tn lrn)
{
	for (size_t i = 0; i < search->n_losses; i++) {
		const struct loss *loss = &search->losses[i];
		if (!tn_is_prefix(loss->prefix, lrn) || strcmp(loss->ocn, ocn) != 0)
			continue;
		const struct number_state state =
		    image_states_find(&search->states, (struct subject){ .tn = lrn });
		if (tn_compare(state.allocation.tn, loss->allocation) == 0)
			return loss;
	}
	return NULL;
}

static bool
refuse(struct http_call *call, const struct loss *loss, struct subject user, struct tn lrn)
{
	char block[SUBJECT_TEXT];
	char number[SUBJECT_TEXT];
	char lrn_text[SUBJECT_TEXT];

	(void)subject_format(lrn_text, (struct subject){ .tn = lrn });
	json_t *problem = http_problem("/numbers",
	    "%s: it contains %s, the routing number of %s, which would lose its calls: first have "
	    "%s run 'e164ctl set --where lrn=%s lrn=NEW', with one in a block that it keeps",
	    subject_format(block, (struct subject){ loss->prefix, true }), lrn_text,
	    subject_format(number, user), loss->ocn, lrn_text);
	return http_refuse_with(call, 409, ERROR_CODE_REROUTES, http_advise(problem, ADVICE_FORCE));
}

/* Check all numbers of one carrier. @return false if the call has been refused. */
static bool
check_carrier(struct search *search, const char *ocn)
{
	struct selection selection = { .prefix = { 0 } };
	const struct template *checked = NULL;
	struct image_number name;
	struct numbers_walk walk;
	struct tn lrn;

	(void)ocn_copy(selection.holder, blob_of_text(ocn));
	numbers_begin(&walk, search->version, &selection);
	while (numbers_find_next(&walk, &name)) {
		/* Names with the same template have the same routing number. */
		if (name.is_block || name.template == checked ||
		    (name.template->flags & TEMPLATE_HAS_LRN) == 0)
			continue;
		checked = template_has_digits(name.template) ? NULL : name.template;
		const struct subject user = { .tn = name.tn };
		const struct blob text = image_states_find(&search->states, user).lrn;
		if (text.len == 0 || text.data[0] != '+' ||
		    tn_parse(&lrn, (const char *)text.data, text.len, NULL) != OK)
			continue;
		const struct loss *loss = find_loss_of(search, ocn, lrn);
		if (loss != NULL)
			return refuse(search->call, loss, user, lrn);
	}
	return true;
}

static bool
is_first_of_its_carrier(const struct search *search, size_t at)
{
	size_t first = 0;

	while (strcmp(search->losses[first].ocn, search->losses[at].ocn) != 0)
		first++;
	return first == at;
}

bool
lrn_users_check(struct number_edit *edit, enum block_departure departure)
{
	struct http_call *call = edit->call;
	struct search search = { .call = call };
	bool is_fine = true;

	if (edit->is_forced || call->actor.role != ROLE_AUTHORITY)
		return true;
	search.version = http_version_acquire(call);
	if (search.version == NULL) {
		http_version_release(call);
		return http_refuse_no_zone(call);
	}
	search.losses = arena_alloc(&call->arena, edit->n_subjects * sizeof *search.losses);
	image_states_init(&search.states, search.version);
	find_losses(&search, edit, departure);
	for (size_t i = 0; i < search.n_losses && is_fine; i++) {
		if (is_first_of_its_carrier(&search, i))
			is_fine = check_carrier(&search, search.losses[i].ocn);
	}
	image_states_fini(&search.states);
	http_version_release(call);
	return is_fine;
}
