/*
 * Finds expired aging periods, for which released numbers are held back, and
 * builds the requests that end them. An entry is one such period in the aging
 * index (model/aging.h). Runs on the engine thread.
 */
#include "replica/aging_expiry.h"

#include "base/sys/clock.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "model/attribute.h"
#include "replica/submission.h"

#include <string.h>

enum {
	ENDED_MAX = 500,        /* aging periods per request */
	PAUSE_MS = 10 * 1000,   /* scan interval when idle */
	RETRY_MS = 3600 * 1000, /* how long refused entries are skipped */
};

/* The rules refused a request: bisect to find the offending entry, then skip
 * it. */
static void
on_refused(struct aging_expiry *expiry, size_t n_aging, uint64_t now_ms)
{
	if (n_aging > 1) {
		expiry->n_max = (unsigned)(n_aging / 2);
		return;
	}
	if (expiry->refused.len == 0)
		expiry->retry_ms = now_ms + RETRY_MS;
	expiry->refused = expiry->first;
}

static void
on_done(struct submission *submission)
{
	struct aging_expiry *expiry = submission->arg;
	uint64_t now_ms = clock_mono_ms();

	expiry->is_pending = false;
	if (submission->status != OK)
		expiry->next_ms = now_ms + PAUSE_MS;
	else if (submission->outcome.rcode != 0)
		on_refused(expiry, submission->request.n_changes, now_ms);
	else if (expiry->n_max < ENDED_MAX)
		expiry->n_max *= 2;
	/* Scan again at once, because ending the aging period of a block with many routing table
	 * entries takes several requests (rules/numbering/entry_expiry.h). */
	if (submission->status == OK && submission->n_changed > 0)
		expiry->next_ms = now_ms;
	submission_destroy(submission);
}

/* The expired aging periods found by one scan. */
struct found {
	struct aging_expiry *expiry;
	struct arena *arena;
	struct request_rr *changes;
	unsigned n;
	unsigned n_max;
	char today[DATE_TEXT];
};

/* Add a change that ends one aging period. ERR_CLOSED ends the walk. */
static enum status
note_aging(void *arg, struct blob owner, const struct node *node)
{
	struct found *found = arg;
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct owner subject;
	struct blob date;

	(void)node;
	if (!aging_read(&subject, &date, owner) ||
	    blob_compare(owner, owner_blob(&found->expiry->refused)) <= 0)
		return OK;
	if (found->n == found->n_max || memcmp(date.data, found->today, DATE_LEN) > 0)
		return ERR_CLOSED;
	if (found->n == 0)
		owner_set(&found->expiry->first, owner);
	size_t len = attribute_write(rdata, ATTRIBUTE_AGING_UNTIL, date);
	found->changes[found->n++] = (struct request_rr){
		.owner = { arena_copy(found->arena, subject.bytes, subject.len), subject.len },
		.type = TYPE_TXT,
		.rclass = CLASS_NONE,
		.rdata = { arena_copy(found->arena, rdata, len), len },
	};
	return OK;
}

enum status
aging_expiry_next(
    struct aging_expiry *expiry, const struct state_machine *machine, struct submission **out)
{
	struct reason reason = { "" };

	*out = NULL;
	if (expiry->is_pending || clock_mono_ms() < expiry->next_ms)
		return OK;
	if (clock_mono_ms() >= expiry->retry_ms)
		expiry->refused.len = 0;
	if (expiry->n_max == 0 || expiry->n_max > ENDED_MAX)
		expiry->n_max = ENDED_MAX;
	struct submission *submission = submission_create_own();
	struct request *request = &submission->request;
	struct found found = {
		.expiry = expiry, .arena = &submission->arena, .n_max = expiry->n_max
	};
	found.changes = arena_alloc(found.arena, found.n_max * sizeof *found.changes);
	date_format(found.today, clock_wall_ms());
	enum status status = store_walk(machine->store, aging_subtree, note_aging, &found, &reason);
	if (status == ERR_CLOSED)
		status = OK;
	if (found.n < found.n_max)
		expiry->next_ms = clock_mono_ms() + PAUSE_MS;
	if (status != OK || found.n == 0) {
		submission_destroy(submission);
		return status;
	}
	request->changes = found.changes;
	request->n_changes = found.n;
	submission->done = on_done;
	submission->arg = expiry;
	expiry->is_pending = true;
	*out = submission;
	return OK;
}
