/* Checks whether a file has been synced into the same list before, and stores the file's
 * fingerprint. earlier_file.h explains why. */
#include "import/earlier_file.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/synced_file.h"

#include <inttypes.h>

/* The first string of a name's TXT record, or empty. */
static struct blob
read_text(struct planner *planner, const struct owner *name)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(planner_records(planner, owner_blob(name)), TYPE_TXT, &rrset) ||
	    !rrset_next_rdata(&rrset.rdatas, &rdata))
		return blob_of_text("");
	return (struct blob){ rdata.data + 1, rdata.data[0] };
}

/* Add to `step` the changes that replace the TXT records of a name by one with `text`. */
static void
replace_text(struct row *step, struct arena *arena, const struct owner *name, const char *text)
{
	const struct blob owner = owner_blob(name);
	char rdata[1 + ROW_TEXT_MAX];

	rdata[0] = (char)snprintf(rdata + 1, sizeof rdata - 1, "%s", text);
	row_add(step, arena,
	    (struct request_rr){ .owner = owner, .type = TYPE_TXT, .rclass = CLASS_ANY }, step->at);
	row_add(step, arena,
	    (struct request_rr){ owner, TYPE_TXT, CLASS_IN, 0, blob_of_text(rdata) }, step->at);
}

bool
earlier_file_plan(struct planner *planner, struct reason *objection)
{
	const struct import *import = planner->import;
	char fingerprint[2 * sizeof import->csv.table.fingerprint + 1];
	char now[TIME_TEXT];

	require(import_is_sync(import));
	snprintf(fingerprint, sizeof fingerprint, "%016" PRIx64, import->csv.table.fingerprint);
	const struct blob list = blob_of_text(import->options.list);
	const struct owner latest = synced_file_owner(list, blob_of_text(""));
	const struct owner file = synced_file_owner(list, blob_of_text(fingerprint));
	if (!planner_next_row(planner) || blob_is(read_text(planner, &latest), fingerprint))
		return false;

	struct row step = { .name = owner_blob(&latest) };
	replace_text(&step, &planner->arena, &latest, fingerprint);
	replace_text(&step, &planner->arena, &file, time_format(now, planner->start_ms));
	planner_add(planner, &step, EFFECTS);

	const struct blob then = read_text(planner, &file);
	reason_set(objection,
	    "this file was synced at %.*s, and another one since: if it is stale, fetch the "
	    "current one; if the other one was wrong, undo that sync first",
	    (int)then.len, (const char *)then.data);
	return then.len > 0;
}

bool
earlier_file_exists(struct planner *planner)
{
	const struct blob list = blob_of_text(planner->import->options.list);
	const struct owner latest = synced_file_owner(list, blob_of_text(""));

	return planner_next_row(planner) && read_text(planner, &latest).len > 0;
}
