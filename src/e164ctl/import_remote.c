/*
 * Sends the rows of an import as UPDATEs. The answer to an UPDATE names no
 * record, but its text begins with the number that is to blame.
 */
#include "e164ctl/import_remote.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164ctl/holdings_fetch.h"
#include "e164ctl/importer.h"
#include "model/error_code.h"

#include <stdlib.h>
#include <string.h>

/* A name that the carrier holds. */
struct held {
	struct blob owner;
	struct node node;
};

struct import_remote {
	struct remote remote;
	struct arena arena; /* of the names */
	struct held *held;  /* in owner order */
	size_t n;
	size_t cap;
	uint64_t first_slot;                      /* after the import began */
	struct answer answers[IMPORT_WINDOW + 1]; /* the oldest first */
	unsigned n_answers;
	struct remote_message message;
	struct remote_reply reply;
};

/* --- what the carrier holds */

static enum status
on_name(void *arg, struct blob owner, const struct node *node)
{
	struct import_remote *remote = arg;

	if (remote->n == remote->cap) {
		remote->cap = remote->cap * 2 + 1024;
		remote->held = xrealloc(remote->held,
		    remote->cap * sizeof *remote->held);
	}
	remote->held[remote->n++] = (struct held){
		.owner = arena_copy_blob(&remote->arena, owner),
		.node.rrsets = arena_copy_blob(&remote->arena, node->rrsets),
	};
	return OK;
}

static int
compare_held(const void *a, const void *b)
{
	return owner_compare(((const struct held *)a)->owner,
	    ((const struct held *)b)->owner);
}

enum status
import_remote_open(struct import_remote **out, const struct tool *tool,
    struct dname *apex, struct reason *reason)
{
	struct import_remote *remote = xcalloc(1, sizeof *remote);

	*out = remote;
	arena_init(&remote->arena);
	enum status status = remote_open(&remote->remote, tool, reason);
	if (status == OK && remote->remote.ocn[0] == '\0') {
		reason_set(reason,
		    "only carriers import with a key; the authority runs "
		    "'e164ctl --config FILE import' on a registrar");
		status = ERR_REFUSED;
	}
	if (status == OK)
		status = holdings_fetch(&remote->remote,
		    (struct selection){ .holder = "" }, on_name, remote,
		    reason);
	if (remote->n > 0)
		qsort(remote->held, remote->n, sizeof *remote->held,
		    compare_held);
	*apex = remote->remote.zone;
	remote->first_slot = remote->remote.slot + 1;
	return status;
}

void
import_remote_close(struct import_remote *remote)
{
	if (remote == NULL)
		return;
	remote_close(&remote->remote);
	arena_fini(&remote->arena);
	free(remote->held);
	free(remote);
}

const char *
import_remote_ocn(const struct import_remote *remote)
{
	return remote->remote.ocn;
}

/* Ask for whois data, which are TXT records. */
static enum status
ask_whois(struct import_remote *remote, struct blob owner, struct arena *arena,
    struct node *out, struct reason *reason)
{
	const struct message *m = &remote->reply.message;
	struct record records[RRSET_RECORDS_MAX];
	struct message_rr rr;
	struct dname name;
	size_t n = 0;

	if (owner_to_dname(&name, owner, &remote->remote.zone) != OK)
		return OK; /* no such name */
	remote_begin(&remote->message, OPCODE_QUERY, &name, TYPE_TXT, CLASS_IN);
	enum status status = remote_ask(&remote->remote, &remote->message,
	    &remote->reply, reason);
	if (status != OK || remote->reply.rcode != RCODE_NOERROR)
		return status;
	size_t at = message_records(m);
	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(m, at, &rr);
		struct blob rdata = { m->bytes + rr.rdata, rr.rdlen };
		if (rr.type == TYPE_TXT && n < RRSET_RECORDS_MAX)
			records[n++] = (struct record){ .type = TYPE_TXT,
				.ttl = rr.ttl,
				.rdata = arena_copy_blob(arena, rdata) };
	}
	return n == 0 ? OK : rrsets_build(arena, &out->rrsets, records, n);
}

enum status
import_remote_get(struct import_remote *remote, struct blob owner,
    struct arena *arena, struct node *out, struct reason *reason)
{
	const struct held wanted = { .owner = owner };

	*out = (struct node){ 0 };
	if (owner_scope(owner) == SCOPE_WHOIS)
		return ask_whois(remote, owner, arena, out, reason);
	const struct held *found = remote->n == 0 ?
	    NULL :
	    bsearch(&wanted, remote->held, remote->n, sizeof wanted,
		compare_held);
	if (found != NULL)
		*out = found->node;
	return OK;
}

void
import_remote_slots(struct import_remote *remote, uint64_t *first,
    uint64_t *last)
{
	struct reason reason;

	*first = 0;
	if (remote_identify(&remote->remote, &reason) != OK ||
	    remote->remote.slot < remote->first_slot)
		return;
	*first = remote->first_slot;
	*last = remote->remote.slot;
}

/* --- changes */

/* Write the rows into the message. @return false: a name does not fit below
 * the zone's. */
static bool
write_rows(struct import_remote *remote, const struct row_batch *batch,
    bool is_dry)
{
	static const uint8_t yes[] = { 1, '1' };
	static const struct blob dry_run = { (const uint8_t *)"\7_dryrun", 8 };
	const struct dname *zone = &remote->remote.zone;
	struct dname name;
	size_t n = 0;
	const struct request_rr *rrs = row_batch_rrs(batch, &n);

	remote_begin(&remote->message, OPCODE_UPDATE, zone, TYPE_SOA, CLASS_IN);
	if (is_dry) {
		if (owner_to_dname(&name, dry_run, zone) != OK)
			return false;
		remote_add(&remote->message, SECTION_ANSWER,
		    &(struct remote_record){ .owner = &name,
			.type = TYPE_TXT,
			.class_ = CLASS_IN,
			.rdata = { yes, sizeof yes } });
	}
	for (size_t i = 0; i < n; i++) {
		if (owner_to_dname(&name, rrs[i].owner, zone) != OK)
			return false;
		remote_add(&remote->message, SECTION_AUTHORITY,
		    &(struct remote_record){ .owner = &name,
			.type = rrs[i].type,
			.class_ = rrs[i].rclass,
			.ttl = rrs[i].ttl,
			.rdata = rrs[i].rdata });
	}
	return true;
}

/* Find the row whose number stands in front of a refusal's text. @param at out:
 * its first record, as in struct answer. @return false: there is none. */
static bool
find_refused(const struct row_batch *batch, const char *text, uint32_t *at)
{
	const struct row_range *rows = &batch->current;

	for (uint32_t i = rows->from; i < rows->to; i++) {
		const struct name_class class =
		    name_classify(batch->rrs[batch->first[i]].owner);
		char title[SUBJECT_TEXT];
		(void)subject_format(title,
		    (struct subject){ class.tn,
			class.kind == NAME_BLOCK ||
			    class.kind == NAME_WHOIS_BLOCK });
		size_t len = strlen(title);
		if (strncmp(text, title, len) != 0 || text[len] != ':')
			continue;
		*at = batch->first[i] - batch->first[rows->from];
		return true;
	}
	return false;
}

/* The answer as the control socket would give it. */
static struct answer
answer_of(const struct import_remote *remote, uint32_t tag,
    const struct row_batch *batch)
{
	const struct remote_reply *reply = &remote->reply;
	struct answer answer = {
		.tag = tag, .rcode = reply->rcode, .n_changed = 1
	};

	reason_set(&answer.reason, "%s", reply->text);
	if (reply->rcode == RCODE_SERVFAIL)
		answer.status = ERR_NO_QUORUM;
	else if (reply->rcode != RCODE_NOERROR &&
	    !find_refused(batch, reply->text, &answer.at))
		answer.error_code =
		    ERROR_CODE_TOO_LARGE; /* divide, to find the row */
	return answer;
}

void
import_remote_send(struct import_remote *remote, uint32_t tag,
    const struct row_batch *batch, bool is_dry)
{
	struct answer *answer = &remote->answers[remote->n_answers++];
	struct reason reason = { "" };

	require(remote->n_answers <= IMPORT_WINDOW + 1);
	enum status status = write_rows(remote, batch, is_dry) ?
	    remote_ask(&remote->remote, &remote->message, &remote->reply,
		&reason) :
	    ERR_TOO_LONG;
	if (status == OK)
		*answer = answer_of(remote, tag, batch);
	else
		*answer = (struct answer){
			.tag = tag, .status = status, .reason = reason
		};
}

struct answer
import_remote_next(struct import_remote *remote)
{
	require(remote->n_answers > 0);
	const struct answer answer = remote->answers[0];
	remote->n_answers--;
	memmove(remote->answers, remote->answers + 1,
	    remote->n_answers * sizeof answer);
	return answer;
}
