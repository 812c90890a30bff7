/*
 * GET /v1/ported: the routing table of ported numbers, or a delta of it. The
 * table has the exceptions to the numbering plan: the numbers and blocks whose
 * holder or routing number is not that of the block around them.
 *
 * So a change of a block can add or remove the rows of names inside it, which
 * have not changed. A delta therefore reverts the journal's changes
 * (zone/rewind.h), and compares both tables at and inside each changed name.
 * The call has a thread of its own.
 */
#include "api/routes.h"

#include "api/csv/file_names.h"
#include "base/check.h"
#include "nameserver/image_view.h"
#include "nameserver/xfr/diff.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"
#include "storage/journal/journal.h"
#include "zone/walk.h"

#include <inttypes.h>

enum { CACHED_NAMES = 256 };

/* The zone at one slot. */
struct state {
	struct image_view image; /* first: the argument of its view */
	struct rewind *rewind;   /* NULL for the present */
	struct write_set write_set;
	struct arena arena;
	size_t n_lookups;
};

/* Valid until the next look-up in its state. */
struct entry {
	bool is_listed;
	struct blob ocn;
	struct blob lrn; /* its own */
};

struct table {
	struct http_call *call;
	struct tn prefix;
	FILE *out;
	struct state now;
	/* Only for a delta: */
	struct state then;
	struct file_names changed; /* their own records differ */
	struct file_names rows;    /* value: whether the name is listed now */
};

typedef void visit_fn(struct table *table, struct subject subject);

/* --- one name */

/* The routing number of the innermost block around a name, if that block is at
 * or inside the name that determines the holder. */
static struct blob
lrn_around(struct write_set *write_set, struct tn tn,
    const struct holder *around)
{
	const struct write_set_name *block = around->by;
	struct blob lrn = { .len = 0 };
	struct write_set_name *inner;

	for (unsigned n = around->by == NULL ? 0 :
					       tn_count(around->by->class.tn);
	     n < tn_count(tn); n++) {
		const struct owner owner = numbers_owner(tn_prefix(tn, n),
		    true);
		ensure(write_set_get(&inner, write_set, owner_blob(&owner)) ==
		    OK);
		if (inner->before.rrsets.len > 0)
			block = inner;
	}
	(void)attribute_before(block, ATTRIBUTE_LRN, &lrn);
	return lrn;
}

static struct entry
look_up(struct state *state, struct subject subject)
{
	const struct owner owner = numbers_owner(subject.tn, subject.is_block);
	struct write_set *write_set = &state->write_set;
	struct write_set_name *name;
	struct holder holder;
	struct holder around;

	if (state->n_lookups++ % CACHED_NAMES == 0) {
		arena_reset(&state->arena);
		write_set_init(write_set, &state->arena, &state->image.view,
		    CACHED_NAMES);
		pool_lookup_begin(write_set,
		    &(struct request){ .n_changes = 0 });
	}
	ensure(write_set_get(&name, write_set, owner_blob(&owner)) == OK &&
	    holder_find(&holder, write_set, name, BEFORE) == OK &&
	    holder_find_around(&around, write_set, name, BEFORE) == OK);
	struct entry entry = { .ocn = holder.ocn };
	struct blob home = around.ocn;
	if (entry.ocn.len == 0)
		return entry;
	(void)attribute_before(name, ATTRIBUTE_DONOR, &home);
	const bool has_lrn = attribute_before(name, ATTRIBUTE_LRN, &entry.lrn);
	entry.is_listed = (home.len > 0 && !blob_equal(home, entry.ocn)) ||
	    (has_lrn && around.by != NULL &&
		!blob_equal(entry.lrn,
		    lrn_around(write_set, subject.tn, &around)));
	return entry;
}

/* Write a comma and a field. A forced value may contain anything. */
static void
write_field(FILE *out, struct blob value)
{
	bool is_quoted = false;

	for (size_t i = 0; i < value.len; i++)
		is_quoted |= value.data[i] == ',' || value.data[i] <= '"';
	fputs(is_quoted ? ",\"" : ",", out);
	for (size_t i = 0; i < value.len; i++) {
		if (value.data[i] == '"')
			putc('"', out);
		putc(value.data[i], out);
	}
	fputs(is_quoted ? "\"" : "", out);
}

static void
write_if_listed(struct table *table, struct subject subject)
{
	const struct entry entry = look_up(&table->now, subject);
	char text[SUBJECT_TEXT];

	if (!entry.is_listed)
		return;
	fprintf(table->out, "set,%s", subject_format(text, subject) + 1);
	write_field(table->out, entry.ocn);
	write_field(table->out,
	    entry.lrn.len > 0 ? entry.lrn : blob_of_text("-"));
	putc('\n', table->out);
}

/* Visit the present numbers and blocks that begin with `top` and route numbers
 * with the table's prefix. That includes the blocks around the prefix. */
static void
visit_from(struct table *table, struct tn top, visit_fn *visit)
{
	const unsigned len = tn_count(table->prefix);
	enum numbers_result result;
	struct numbers_walk walk;
	struct image_number found;

	for (unsigned n = 1; n < len; n++) {
		if (n >= tn_count(top))
			visit(table,
			    (struct subject){
				tn_prefix(table->prefix, n), true });
	}
	numbers_begin(&walk, table->now.image.version,
	    &(struct selection){
		.prefix = tn_count(top) > len ? top : table->prefix });
	for (size_t i = 1;
	     (result = numbers_next(&walk, &found)) != NUMBERS_END; i++) {
		if (i % CACHED_NAMES == 0 && http_spool_is_full(table->call))
			break;
		if (result == NUMBERS_FOUND)
			visit(table,
			    (struct subject){ found.tn, found.is_block });
	}
}

/* --- the earlier state */

static enum status
get_then(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct state *state = arg;

	*out = (struct node){ .rrsets = rewind_get(state->rewind, owner,
				  arena) };
	return OK;
}

/* Any prefix may have had a block. */
static uint32_t
prefixes_then(void *arg, struct tn digits)
{
	(void)arg;
	(void)digits;
	return UINT32_MAX;
}

static enum status
revert_change(struct table *table, const struct name_change *change)
{
	const struct name_class class = name_classify(change->owner);
	const struct subject subject = { class.tn, class.kind != NAME_NUMBER };

	/* a pool's digits= decides which numbers are extensions of others */
	if ((class.kind != NAME_NUMBER && class.kind != NAME_BLOCK &&
		class.kind != NAME_POOL) ||
	    tn_count(class.tn) == 0 ||
	    (!tn_is_prefix(table->prefix, class.tn) &&
		!tn_is_prefix(class.tn, table->prefix)))
		return OK;
	file_names_add(&table->changed,
	    (struct file_name){ .key = file_name_key_of(subject) });
	return rewind_change(table->then.rewind, change);
}

/* Revert the slots after `since`, within the limits of an IXFR.
 * @return OK; ERR_NOT_FOUND, ERR_FULL: it is too long ago; other errors. */
static enum status
revert_slots(struct table *table, uint64_t since)
{
	struct service *service = table->call->service;
	struct arena *arena = &table->then.arena;
	uint64_t slot = table->call->slot;
	enum status status = OK;
	size_t read_len = 0;

	for (; slot > since && status == OK;
	     slot =
		 journal_slot_before(engine_journal(service->engine), slot)) {
		const struct transaction *transactions = NULL;
		struct changeset_header header;
		struct blob value = { .len = 0 };
		size_t n = 0;
		if (read_len > DIFF_READ_MAX)
			return ERR_FULL;
		if (http_is_cancelled(table->call))
			return ERR_CLOSED;
		arena_reset(arena);
		status = service_changeset(service, slot, arena, &value);
		if (status == OK)
			status = changeset_decode(arena, &header, &transactions,
			    &n, value);
		read_len += value.len;
		while (status == OK && n > 0) {
			const struct transaction *last = &transactions[--n];
			for (size_t i = 0; i < last->n_changes && status == OK;
			     i++)
				status = revert_change(table,
				    &last->changes[i]);
		}
	}
	/* a slot that a recovery has skipped belongs to a lost history */
	return status == OK && slot != since ? ERR_NOT_FOUND : status;
}

/* --- the delta */

static void
compare(struct table *table, struct subject subject)
{
	const struct entry then = look_up(&table->then, subject);
	const struct entry now = look_up(&table->now, subject);

	if (then.is_listed != now.is_listed ||
	    (now.is_listed &&
		(!blob_equal(then.ocn, now.ocn) ||
		    !blob_equal(then.lrn, now.lrn))))
		file_names_add(&table->rows,
		    (struct file_name){
			file_name_key_of(subject), now.is_listed });
}

/* Get a name of a sorted list. @return false if it repeats the one before. */
static bool
name_at(struct subject *out, const struct file_names *list, size_t i)
{
	*out = file_name_subject(list->names[i].key);
	return i == 0 || list->names[i - 1].key != list->names[i].key;
}

/* A deletion names the earlier holder. Otherwise a repeated import would
 * release a number that is already back with its donor. */
static void
write_delta(struct table *table)
{
	const struct file_names *rows = &table->rows;
	char text[SUBJECT_TEXT];
	struct subject subject;
	struct tn top = { 0 };

	file_names_sort(&table->changed);
	for (size_t i = 0; i < table->changed.n; i++) {
		if (name_at(&subject, &table->changed, i) &&
		    (subject.is_block ||
			tn_is_prefix(table->prefix, subject.tn)))
			compare(table, subject); /* it may be gone */
		if (i == 0 || !tn_is_prefix(top, subject.tn)) {
			top = subject.tn;
			visit_from(table, top, compare);
		}
	}
	file_names_sort(&table->rows);
	for (size_t i = 0; i < rows->n; i++) {
		if (!name_at(&subject, rows, i))
			continue;
		if (rows->names[i].value != 0) {
			write_if_listed(table, subject);
			continue;
		}
		fprintf(table->out, "delete,%s",
		    subject_format(text, subject) + 1);
		write_field(table->out, look_up(&table->then, subject).ocn);
		fputs(",\n", table->out);
	}
}

static void
reply_delta(struct table *table, uint64_t since)
{
	const struct image_version *version = table->now.image.version;
	struct http_call *call = table->call;
	struct state *then = &table->then;

	arena_init(&then->arena);
	image_view_init(&then->image, version);
	then->image.view.get = get_then;
	then->image.view.prefixes = prefixes_then;
	then->rewind = rewind_create(version, DIFF_REWIND_MAX);
	const enum status status = then->rewind == NULL ?
	    ERR_BUSY :
	    revert_slots(table, since);
	if (status == OK) {
		write_delta(table);
		http_reply_spool(call, "text/csv");
	} else if (status == ERR_NOT_FOUND || status == ERR_FULL) {
		http_refuse(call, 410, ERROR_CODE_NOT_FOUND, NULL,
		    "%s slot %" PRIu64 ": download the full list",
		    since > call->slot     ? "this registrar has not reached" :
			status == ERR_FULL ? "too much has changed since" :
					     "this registrar no longer knows",
		    since);
	} else {
		http_fail(call, status, NULL);
	}
	rewind_destroy(then->rewind);
	arena_fini(&then->arena);
	file_names_clear(&table->changed);
	file_names_clear(&table->rows);
}

void
http_list_ported(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	struct table table = { .call = call };
	uint64_t since = 0;

	if (call->caller == CALLER_SUBSCRIBER)
		http_refuse(call, 403, ERROR_CODE_NOT_AUTHORISED, NULL,
		    "the list of ported numbers needs a key");
	else if (version == NULL)
		http_refuse_no_zone(call);
	else if (http_parameter_integer(call, "since", &since, 0, INT64_MAX) &&
	    http_parameter_prefix(call, "prefix", &table.prefix))
		table.out = http_spool_open(call);
	if (table.out == NULL) {
		http_version_release(call);
		return;
	}
	arena_init(&table.now.arena);
	image_view_init(&table.now.image, version);
	fputs("action,number,ocn,lrn\n", table.out);
	if (http_parameter(call, "since") != NULL) {
		reply_delta(&table, since);
	} else {
		visit_from(&table, (struct tn){ 0 }, write_if_listed);
		http_reply_spool(call, "text/csv");
	}
	arena_fini(&table.now.arena);
	http_version_release(call);
}
