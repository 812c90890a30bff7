/* Reads private tables from the store into a sorted array. It does not wait for the store's writer,
 * so it works while the disk is full. */
#include "api/numbers/private_table.h"

#include "base/sys/clock.h"
#include "model/account.h"
#include "model/label.h"
#include "model/quote.h"
#include "replica/service/service.h"

#include <stdlib.h>
#include <string.h>

struct loading {
	struct private_table *table;
	struct http_call *call;
	size_t cap;
	struct tn prefix;
	uint64_t now_ms;
	/* The names that have changes which the database lacks, in owner order. */
	struct blob *pending;
	size_t n_pending;
};

/* --- loading */

static bool
is_no_label(const struct record *record, const void *unused)
{
	(void)unused;
	return !record_is_label(record->type, record->rdata);
}

static void
add_row(struct loading *loading, struct blob owner, struct blob rrsets)
{
	const struct name_class class = name_classify(owner);
	struct private_table *table = loading->table;
	struct arena *arena = &loading->call->arena;
	struct private_row row = { .id.prefix = class.tn };
	struct quote quote;

	if (class.kind != NAME_WHOIS_ENTRY ||
	    !(tn_is_prefix(loading->prefix, class.tn) || tn_is_prefix(class.tn, loading->prefix)))
		return;
	memcpy(row.id.ocn, class.ocn, OCN_TEXT);
	rrsets = arena_copy_blob(arena, account_hide(rrsets));
	row.labels = rrsets_omit(arena, rrsets, is_no_label, NULL);
	if (quote_counts(&quote, rrsets, loading->now_ms)) {
		row.reserved_for = quote.text;
		(void)attribute_in(rrsets, ATTRIBUTE_RESERVED_UNTIL, &row.reserved_until);
	} else if (row.labels.len == 0) {
		return;
	}
	if (row.labels.len > 0)
		table->label_lengths |= 1u << tn_count(class.tn);
	table->rows = arena_grow(arena, table->rows, &loading->cap, table->n + 1, sizeof row);
	table->rows[table->n++] = row;
}

static enum status
read_row(struct loading *loading, struct blob owner)
{
	struct node node;

	const enum status status =
	    service_get(loading->call->service, owner, &loading->call->arena, &node);
	if (status == OK && node.rrsets.len > 0)
		add_row(loading, owner, node.rrsets);
	return status;
}

/* Read a carrier's rows for the first 1 to n digits of loading->prefix. */
static enum status
read_above(struct loading *loading, const char *ocn, unsigned n)
{
	enum status status = OK;

	for (unsigned i = 1; i <= n && status == OK; i++) {
		const struct owner owner =
		    whois_entry_owner(tn_prefix(loading->prefix, i), blob_of_text(ocn));
		status = read_row(loading, owner_blob(&owner));
	}
	return status;
}

static int
compare_owners(const void *a, const void *b)
{
	return owner_compare(*(const struct blob *)a, *(const struct blob *)b);
}

static enum status
on_stored(void *arg, struct blob owner, const struct node *node)
{
	struct loading *loading = arg;

	if (loading->n_pending == 0 ||
	    bsearch(&owner, loading->pending, loading->n_pending, sizeof owner, compare_owners) ==
		NULL)
		add_row(loading, owner, node->rrsets);
	return OK;
}

static enum status
read_below(struct loading *loading, struct blob subtree)
{
	struct store *store = engine_store(loading->call->service->engine);
	enum status status = OK;
	struct reason unused;

	const size_t n =
	    store_pending_below(store, subtree, &loading->call->arena, &loading->pending);
	struct blob *pending = loading->pending;
	loading->n_pending = n;
	qsort(pending, n, sizeof *pending, compare_owners);
	for (size_t i = 0; i < n && status == OK; i++) {
		if (i == 0 || !blob_equal(pending[i], pending[i - 1]))
			status = read_row(loading, pending[i]);
	}
	return status == OK ? store_walk(store, subtree, on_stored, loading, &unused) : status;
}

int
entry_id_compare(const struct entry_id *a, const struct entry_id *b)
{
	const int order = tn_compare(a->prefix, b->prefix);
	const int longer = (int)strlen(a->ocn) - (int)strlen(b->ocn);

	if (order != 0)
		return order;
	return longer != 0 ? longer : strcmp(a->ocn, b->ocn);
}

static int
compare_rows(const void *a, const void *b)
{
	return entry_id_compare(
	    &((const struct private_row *)a)->id, &((const struct private_row *)b)->id);
}

enum status
private_table_load(
    struct private_table *out, struct http_call *call, const char *ocn, struct tn prefix)
{
	struct loading loading = { out, call, .prefix = prefix, .now_ms = clock_wall_ms() };
	struct owner subtree = whois_table_owner(blob_of_text(""));
	enum status status = OK;

	*out = (struct private_table){ .n = 0 };
	if (ocn[0] != '\0')
		subtree = whois_entry_owner(prefix, blob_of_text(ocn));
	if (ocn[0] != '\0' && tn_count(prefix) > 0)
		status = read_above(&loading, ocn, tn_count(prefix) - 1);
	if (status == OK)
		status = read_below(&loading, owner_blob(&subtree));
	if (out->n > 0)
		qsort(out->rows, out->n, sizeof *out->rows, compare_rows);
	return status;
}

enum status
private_table_load_above(
    struct private_table *out, struct http_call *call, const char *ocn, struct tn tn)
{
	struct loading loading = { out, call, .prefix = tn, .now_ms = clock_wall_ms() };

	*out = (struct private_table){ .n = 0 };
	return read_above(&loading, ocn, tn_count(tn));
}

/* --- look-ups */

size_t
private_table_seek(const struct private_table *table, struct tn tn)
{
	size_t low = 0;

	for (size_t high = table->n; low < high;) {
		const size_t middle = low + (high - low) / 2;
		if (tn_compare(table->rows[middle].id.prefix, tn) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct private_row *
private_table_find(const struct private_table *table, struct blob ocn, struct tn tn)
{
	for (size_t i = private_table_seek(table, tn);
	    i < table->n && table->rows[i].id.prefix.packed == tn.packed; i++) {
		if (blob_is(ocn, table->rows[i].id.ocn))
			return &table->rows[i];
	}
	return NULL;
}

const struct private_row *
private_table_next_above(const struct private_table *table, struct blob ocn, struct tn tn,
    const struct private_row *previous)
{
	if (table->label_lengths == 0)
		return NULL;
	for (unsigned n = previous != NULL ? tn_count(previous->id.prefix) - 1 : tn_count(tn);
	    n > 0; n--) {
		if ((table->label_lengths >> n & 1) == 0)
			continue;
		const struct private_row *row = private_table_find(table, ocn, tn_prefix(tn, n));
		if (row != NULL && row->labels.len > 0)
			return row;
	}
	return NULL;
}

bool
private_table_has_reservation(const struct private_table *table, struct blob ocn, struct tn prefix)
{
	for (size_t i = private_table_seek(table, prefix);
	    i < table->n && tn_is_prefix(prefix, table->rows[i].id.prefix); i++) {
		if (table->rows[i].reserved_for.len > 0 && blob_is(ocn, table->rows[i].id.ocn))
			return true;
	}
	return false;
}
