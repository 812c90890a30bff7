/*
 * Clusters the records of a transfer by name.
 */
#include "e164ctl/holdings_fetch.h"

#include "base/xalloc.h"
#include "dns/message.h"
#include "rules/holder.h"

#include <stdlib.h>

struct record_list {
	struct record *records;
	size_t n;
	size_t cap;
};

/* A transfer, and the records of the name that is being received. */
struct holdings {
	const struct remote *remote;
	holdings_fn *visit;
	void *arg;
	struct remote_reply reply;
	struct owner owner;
	struct arena arena; /* holds the data of its records */
	struct record_list own;
	struct record_list inherited;
	enum status status;
};

/* Pass on the name that is complete. */
static void
end_name(struct holdings *holdings)
{
	struct record_list *own = &holdings->own;
	struct record_list *inherited = &holdings->inherited;
	struct arena *arena = &holdings->arena;
	struct node node = { 0 };

	if (own->n + inherited->n == 0 || holdings->status != OK)
		return;
	/* check what arrives: the server may not be a registrar */
	if (own->n == 0 ||
	    rrsets_build(arena, &node.rrsets, own->records, own->n) != OK ||
	    (inherited->n > 0 &&
		rrsets_build(arena, &node.inherited, inherited->records,
		    inherited->n) != OK)) {
		holdings->status = ERR_MALFORMED;
		return;
	}
	holdings->status = holdings->visit(holdings->arg,
	    owner_blob(&holdings->owner), &node);
	own->n = 0;
	inherited->n = 0;
	arena_reset(arena);
}

static bool
on_record(void *arg, const struct dname *name, const struct record *record)
{
	struct holdings *holdings = arg;
	struct record_list *list = &holdings->own;
	struct owner sent;

	if (owner_from_dname(&sent, name, &holdings->remote->zone) != OK ||
	    sent.len == 0) {
		holdings->status = ERR_MALFORMED;
		return false;
	}
	struct blob owner = owner_blob(&sent);
	if (blob_is(owner_last_label(owner), "_inherited")) {
		owner = owner_parent(owner);
		list = &holdings->inherited;
	}
	if (!blob_equal(owner, owner_blob(&holdings->owner))) {
		end_name(holdings);
		owner_set(&holdings->owner, owner);
	}
	if (list->n == list->cap) {
		list->cap = list->cap * 2 + 16;
		list->records = xrealloc(list->records,
		    list->cap * sizeof *list->records);
	}
	struct record *kept = &list->records[list->n++];
	*kept = *record;
	kept->rdata.data = arena_copy(&holdings->arena, record->rdata.data,
	    record->rdata.len);
	return holdings->status == OK;
}

/* Transfer the OCN's name. */
static enum status
fetch(struct holdings *holdings, const struct selection *selection,
    struct reason *reason)
{
	const struct remote *remote = holdings->remote;
	const char *ocn = selection->holder[0] != '\0' ? selection->holder :
							 remote->ocn;
	char digits[TN_DIGITS_MAX + 1];
	struct dname name;

	if (ocn[0] == '\0') {
		reason_set(reason,
		    "this key belongs to no OCN, so it has no numbers; name "
		    "a carrier with --ocn, or for all numbers, run e164ctl on "
		    "the registrar with --config");
		return ERR_REFUSED;
	}
	struct owner owner = ocn_owner(blob_of_text(ocn));
	const size_t len = tn_digits(digits, selection->prefix);
	enum status status = len > 0 ? owner_push(&owner, digits, len) : OK;
	if (status == OK)
		status = owner_push(&owner, "apart", 5);
	if (status == OK)
		status = owner_to_dname(&name, owner_blob(&owner),
		    &remote->zone);
	if (status == OK)
		status = remote_fetch(remote, &name, NULL, on_record, holdings,
		    &holdings->reply, reason);
	if (status != OK)
		return status;
	end_name(holdings);
	if (holdings->status == ERR_MALFORMED)
		reason_set(reason, "%s sent records that no registry has",
		    remote->text);
	if (holdings->status != OK || holdings->reply.rcode == RCODE_NOERROR)
		return holdings->status;
	const char *rcode = rcode_mnemonic(holdings->reply.rcode);
	reason_set(reason, "%s answers %s %s", remote->text,
	    rcode != NULL ? rcode : "an error", holdings->reply.text);
	return ERR_REFUSED;
}

enum status
holdings_fetch(const struct remote *remote, struct selection selection,
    holdings_fn *visit, void *arg, struct reason *reason)
{
	struct holdings *holdings = xcalloc(1, sizeof *holdings);

	holdings->remote = remote;
	holdings->visit = visit;
	holdings->arg = arg;
	arena_init(&holdings->arena);
	enum status status = fetch(holdings, &selection, reason);
	arena_fini(&holdings->arena);
	free(holdings->own.records);
	free(holdings->inherited.records);
	free(holdings);
	return status;
}
