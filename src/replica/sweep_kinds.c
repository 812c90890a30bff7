/* Decides which aging periods, timers and reservations have expired. Runs on the engine thread. */
#include "replica/sweep_kinds.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "model/attribute.h"
#include "model/entry_timer.h"
#include "model/numbering.h"
#include "model/quote.h"
#include "model/subject.h"

#include <string.h>

/* --- aging periods */

static struct owner
aging_index(void)
{
	return owner_join(aging_subtree, (struct blob){});
}

static enum sweep_verdict
examine_aging(struct sweep_deletion *out, const struct sweep_name *name)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	char today[DATE_TEXT];
	struct blob date;

	if (!aging_read(&out->owner, &date, name->owner))
		return SWEEP_KEEP;
	if (memcmp(date.data, date_format(today, name->now_ms), DATE_LEN) > 0)
		return SWEEP_END;
	const size_t len = attribute_write(rdata, ATTRIBUTE_AGING_UNTIL, date);
	out->rdata = arena_copy_blob(name->arena, (struct blob){ rdata, len });
	return SWEEP_DELETE;
}

const struct sweep_kind sweep_of_aging = {
	.subtree = aging_index,
	.interval_ms = UINT64_C(10) * 1000,
	.deletions_max = SWEEP_NAMES_MAX,
	.examine = examine_aging,
};

/* --- the timers of entries in lost blocks */

static struct owner
all_timers(void)
{
	return owner_join(entry_timer_subtree, (struct blob){});
}

static enum sweep_verdict
examine_timer(struct sweep_deletion *out, const struct sweep_name *name)
{
	struct entry_timer timer;

	/* Delete the exact record, so that nothing happens if the timer restarts meanwhile. */
	if (!entry_timer_read(&timer, name->owner, name->rrsets) || timer.due_ms > name->now_ms ||
	    rrset_only(name->rrsets, TYPE_TXT, &out->rdata) != OK)
		return SWEEP_KEEP;
	owner_set(&out->owner, name->owner);
	return SWEEP_DELETE;
}

const struct sweep_kind sweep_of_entries = {
	.subtree = all_timers,
	.interval_ms = DAY_MS,
	.deletions_max = 20, /* the rules walk a block for each */
	.examine = examine_timer,
};

/* --- reservations */

static struct owner
private_tables(void)
{
	return whois_table_owner((struct blob){});
}

/* Whether the number of a reservation is still a free number of the carrier that has made it. */
static bool
is_free(const struct name_class *entry, const struct sweep_name *name)
{
	const struct owner number = subject_owner((struct subject){ .tn = entry->tn }, "", "");
	struct node answer;
	struct blob ocn;

	image_get_answer(
	    image_current(name->machine->image), owner_blob(&number), name->arena, &answer);
	return !numbering_has_fact(answer.rrsets) &&
	    attribute_in(answer.inherited, ATTRIBUTE_OCN, &ocn) && blob_is(ocn, entry->ocn);
}

/* The rules decide again when the request is validated, and keep a reservation that counts. */
static enum sweep_verdict
examine_quote(struct sweep_deletion *out, const struct sweep_name *name)
{
	const struct name_class entry = name_classify(name->owner);
	struct quote quote;

	if (entry.kind != NAME_WHOIS_ENTRY || !quote_read(&quote, name->rrsets) ||
	    (quote.until_ms > name->now_ms && is_free(&entry, name)))
		return SWEEP_KEEP;
	owner_set(&out->owner, name->owner);
	out->rdata = blob_of_text("\14reserved-for");
	return SWEEP_DELETE;
}

const struct sweep_kind sweep_of_quotes = {
	.subtree = private_tables,
	.interval_ms = DAY_MS,
	.deletions_max = SWEEP_NAMES_MAX,
	.examine = examine_quote,
};
