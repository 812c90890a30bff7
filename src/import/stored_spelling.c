/* Keeps the stored spelling of a value that a cell only cleans (stored_spelling.h). */
#include "import/stored_spelling.h"

#include "csv/clean.h"
#include "dns/rdata.h"

#include <stdlib.h>

static bool
only_cleans(struct blob stored, struct blob cell)
{
	struct attribute before;
	struct attribute after;

	if (!attribute_read(&before, stored) || !attribute_read(&after, cell) ||
	    !blob_equal(before.name, after.name) || blob_equal(before.value, after.value))
		return false;
	char *clean = clean_text(before.value);
	const bool is_equal = clean != NULL && blob_is(after.value, clean);
	free(clean);
	return is_equal;
}

bool
stored_spelling_keep(struct row_record *records, size_t n, struct arena *arena,
    const struct transaction *transaction)
{
	bool has_changed = false;
	struct rrset removed;
	struct blob stored;

	for (size_t i = 0; i < n && transaction->n_changes > 0; i++) {
		struct request_rr *rr = &records[i].rr;
		if (rr->type != TYPE_TXT || rr->rclass != CLASS_IN)
			continue;
		const struct name_change *change = transaction_change_of(transaction, rr->owner);
		if (change == NULL || !rrset_find(change->removed, TYPE_TXT, &removed))
			continue;
		while (rrset_next_rdata(&removed.rdatas, &stored)) {
			if (!only_cleans(stored, rr->rdata))
				continue;
			rr->rdata = arena_copy_blob(arena, stored);
			has_changed = true;
		}
	}
	return has_changed;
}
