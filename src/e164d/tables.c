/*
 * Builds the CHAOS TXT tables, one function for each, from the zone, the store,
 * the history and the cluster status. Runs on the worker of a whois handler.
 */
#include "e164d/tables.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "model/attribute.h"
#include "model/key.h"
#include "replica/service/utilization.h"
#include "rules/holder.h"
#include "storage/key_use.h"
#include "zone/walk.h"

#include <stdio.h>
#include <string.h>

enum {
	PAGE_LEN = 48000,   /* no row starts beyond this message length */
	ROW_LEN_MAX = 4096, /* bytes: 16 fields */
	ROW_HEAD_LEN = 10,  /* per-record overhead in a message, bytes */
	VALUES_MAX = 10,    /* changes of a number whose values are listed */
};

/* A table under construction. */
struct table {
	struct service *service;
	const struct image_version *version;
	const struct history_reader *reader;
	struct arena *arena;
	struct key_use *key_use; /* for the table of keys */
	struct blob argument;
	struct tn number;   /* the argument, if it is digits */
	bool is_block;      /* an asterisk follows them */
	uint64_t n_skipped; /* rows that the client has already */
	struct writer out;  /* an RRset */
	uint8_t *row;       /* the last rdata in it, with its length */
	uint16_t n_rows;
	bool is_full;
};

/* --- rows */

/* Add a field to the row, unless its value is empty or too long. */
static void
put(struct table *table, const char *name, struct blob value)
{
	size_t len = strlen(name) + value.len;

	if (value.len == 0 || len > UINT8_MAX)
		return;
	write_u8(&table->out, (uint8_t)len);
	write_bytes(&table->out, name, strlen(name));
	write_bytes(&table->out, value.data, value.len);
	put_u16(table->row,
	    (uint16_t)(table->out.pos - table->row - RDATA_HEAD_LEN));
}

static void
put_text(struct table *table, const char *name, const char *value)
{
	put(table, name, blob_of_text(value));
}

static void
put_count(struct table *table, const char *name, uint64_t value)
{
	char text[24];

	snprintf(text, sizeof text, "%llu", (unsigned long long)value);
	put_text(table, name, text);
}

static void
put_day(struct table *table, const char *name, uint64_t time_ms)
{
	char text[DATE_TEXT];

	if (time_ms != 0)
		put_text(table, name, date_format(text, time_ms));
}

static void
put_number(struct table *table, const char *name, struct tn tn, bool is_block)
{
	char text[TN_DIGITS_MAX + 1];
	size_t len = tn_digits(text, tn);

	text[len] = '*';
	put(table, name, (struct blob){ (uint8_t *)text, len + is_block });
}

static void
put_attribute(struct table *table, const char *name, struct blob records,
    enum attribute_id id)
{
	struct blob value;

	if (attribute_in(records, id, &value))
		put(table, name, value);
}

/* Start a row, to which the caller must add at least one field.
 * @return false if the row belongs to another page. */
static bool
begin_row(struct table *table)
{
	if (table->n_skipped > 0) {
		table->n_skipped--;
		return false;
	}
	if (table->is_full)
		return false;
	table->row = table->out.pos;
	write_u16(&table->out, 0);
	table->n_rows++;
	table->is_full = writer_len(&table->out) +
		(size_t)table->n_rows * ROW_HEAD_LEN >
	    PAGE_LEN;
	if (table->is_full)
		put_text(table, "", "more");
	return !table->is_full;
}

/* --- from the zone */

static struct blob
records_at(struct table *table, const struct owner *owner)
{
	struct node node;

	image_get(table->version, owner_blob(owner), table->arena, &node);
	return node.rrsets;
}

/* The records of the block whose prefix is the first n digits of number. */
static struct blob
block_records(struct table *table, struct tn number, unsigned n)
{
	const struct owner owner = numbers_owner(tn_prefix(number, n), true);

	return records_at(table, &owner);
}

/* Go to the next name below `subtree`, while the page has space. */
static bool
next_name(const struct table *table, const char *subtree, struct owner *at)
{
	const struct owner last = *at;

	return !table->is_full &&
	    image_next_below(table->version, blob_of_text(subtree),
		owner_blob(&last), at);
}

static enum status
make_carriers(struct table *table)
{
	for (struct owner at = { .len = 0 }; next_name(table, "\4_ocn", &at);) {
		struct name_class class = name_classify(owner_blob(&at));
		if (class.kind != NAME_OCN || !begin_row(table))
			continue;
		struct blob records = records_at(table, &at);
		put_text(table, "ocn=", class.ocn);
		put_attribute(table, "name=", records, ATTRIBUTE_NAME);
		put_attribute(table, "contact=", records, ATTRIBUTE_CONTACT);
		put_attribute(table, "lock=", records, ATTRIBUTE_LOCK);
	}
	return OK;
}

static enum status
make_pools(struct table *table)
{
	for (struct owner at = { .len = 0 };
	     next_name(table, "\5_pool", &at);) {
		struct name_class class = name_classify(owner_blob(&at));
		if (class.kind != NAME_POOL || !begin_row(table))
			continue;
		struct blob records = records_at(table, &at);
		struct blob location = { .len = 0 };
		put_number(table, "prefix=", class.tn, false);
		put_attribute(table, "pool=", records, ATTRIBUTE_POOL);
		put_attribute(table, "digits=", records, ATTRIBUTE_DIGITS);
		put_attribute(table, "block=", records, ATTRIBUTE_BLOCK);
		put_attribute(table, "aging=", records, ATTRIBUTE_AGING);
		for (unsigned n = tn_count(class.tn);
		     n > 0 && location.len == 0; n--)
			(void)attribute_in(block_records(table, class.tn, n),
			    ATTRIBUTE_LOCATION, &location);
		put(table, "location=", location);
	}
	return OK;
}

/* List the enclosing blocks. A wildcard query cannot distinguish a block from
 * the records derived from a larger one. */
static enum status
make_blocks(struct table *table)
{
	for (unsigned n = 1; n < tn_count(table->number); n++) {
		struct blob records = block_records(table, table->number, n);
		if (records.len == 0 || !begin_row(table))
			continue;
		put_number(table, "number=", tn_prefix(table->number, n), true);
		put_attribute(table, "ocn=", records, ATTRIBUTE_OCN);
		put_attribute(table, "location=", records, ATTRIBUTE_LOCATION);
	}
	return OK;
}

/* --- from the store */

static bool
may_read(const struct table *table, struct blob ocn)
{
	return table->reader->is_authority || blob_is(ocn, table->reader->ocn);
}

/* Walk through private names. `each` returns ERR_FULL to end the walk. */
static enum status
walk(struct table *table, struct blob subtree,
    enum status (*each)(void *, struct blob, const struct node *))
{
	struct reason reason;

	enum status status = service_walk(table->service, subtree, each, table,
	    &reason);
	return table->is_full ? OK : status;
}

static enum status
on_key(void *arg, struct blob owner, const struct node *node)
{
	struct table *table = arg;
	struct key_record key;
	struct dname name;
	char text[NAME_TEXT_MAX];

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    key.state != KEY_ACTIVE ||
	    !may_read(table, blob_of_text(key.ocn)) || !begin_row(table))
		return table->is_full ? ERR_FULL : OK;
	dname_format(text, sizeof text, &name);
	text[strlen(text) - 1] = '\0'; /* the last dot */
	put_text(table, "name=", text);
	put_text(table, "ocn=", key.ocn);
	put_text(table, "may=", key_may_name(key.may));
	put_day(table, "made=", key.made_ms);
	put_day(table, "until=", key.until_ms);
	unsigned day = key_use_day(table->key_use, &name);
	/* an earlier day refers to a previous secret */
	if (day >= key.made_ms / DAY_MS)
		put_day(table, "used=", day * DAY_MS);
	if (key_name(&name, key.creator)) {
		dname_format(text, sizeof text, &name);
		text[strlen(text) - 1] = '\0';
		put_text(table, "creator=", text);
	}
	return OK;
}

static enum status
make_keys(struct table *table)
{
	table->key_use = table->service->key_use;
	return walk(table, key_subtree(), on_key);
}

static enum status
on_aging(void *arg, struct blob owner, const struct node *node)
{
	struct table *table = arg;
	struct owner subject;
	struct blob date;
	struct blob ocn;

	if (!aging_read(&subject, &date, owner) ||
	    !attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) ||
	    !may_read(table, ocn) || !begin_row(table))
		return table->is_full ? ERR_FULL : OK;
	struct name_class class = name_classify(owner_blob(&subject));
	put_number(table, "number=", class.tn, class.kind == NAME_BLOCK);
	put(table, "ocn=", ocn);
	put(table, "until=", date);
	return OK;
}

static enum status
make_aging(struct table *table)
{
	return walk(table, aging_subtree, on_aging);
}

/* --- utilization */

static enum status
on_utilization(void *arg, const struct utilization_row *row)
{
	struct table *table = arg;
	const uint64_t *stats = row->stats;
	bool is_carrier = row->kind == UTILIZATION_CARRIER;
	uint64_t in_blocks =
	    stats[is_carrier ? STAT_AVAILABLE : STAT_IN_BLOCKS];

	if (row->kind == UTILIZATION_BLOCK || !begin_row(table))
		return OK;
	put_number(table, "prefix=", row->prefix, false);
	put_text(table, "ocn=", row->ocn);
	put_count(table, "used=",
	    stats[STAT_IN_USE] +
		(in_blocks == UTILIZATION_UNKNOWN ? 0 : in_blocks));
	put_count(table, "aging=", stats[STAT_AGING]);
	if (in_blocks == UTILIZATION_UNKNOWN)
		return OK;
	put_count(table, "size=", stats[STAT_SIZE]);
	if (!is_carrier)
		put_count(table, "available=", stats[STAT_AVAILABLE]);
	return OK;
}

static bool
is_page_full(void *arg)
{
	return ((const struct table *)arg)->is_full;
}

static enum status
make_utilization(struct table *table)
{
	const struct utilization_query query = {
		.selection.prefix = table->number,
		.after_slot = image_slot(table->version)
	}; /* no ports */
	const struct utilization_sink sink = { table, on_utilization,
		is_page_full };
	struct reason reason;

	return utilization_report(table->service, table->version, &query, &sink,
	    &reason);
}

/* --- from the events */

static bool
on_first_entry(void *arg, const struct history_entry *entry)
{
	*(uint64_t *)arg = entry->time_ms;
	return false;
}

/* Binary search for the slot after which a day's events begin. This searches
 * the history, because the journal may not reach back far enough. */
static enum status
make_slot(struct table *table)
{
	struct service *service = table->service;
	uint64_t low = 0;
	uint64_t high = service_history_last(service);
	char day[DATE_TEXT];

	if (!date_is_valid(table->argument))
		return OK;
	while (low < high) {
		uint64_t middle = low + (high - low) / 2;
		uint64_t time_ms = 0;
		enum status status = service_events_after(service, middle,
		    on_first_entry, &time_ms);
		if (status != OK)
			return status;
		if (time_ms != 0 &&
		    memcmp(date_format(day, time_ms), table->argument.data,
			DATE_LEN) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	if (begin_row(table))
		put_count(table, "slot=", low);
	return OK;
}

/* A ring buffer of the latest requests that changed a number since its holder
 * last changed. Earlier values may belong to another subscriber. */
struct edits {
	const struct table *table;
	uint64_t slots[VALUES_MAX];
	uint16_t indexes[VALUES_MAX];
	size_t n;
};

static bool
on_edit(void *arg, const struct history_entry *entry)
{
	struct edits *edits = arg;
	const struct table *table = edits->table;
	struct event_reader events;
	struct history_event event;

	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.is_block != table->is_block ||
		    tn_compare(event.number, table->number) != 0 ||
		    !(table->reader->is_authority ||
			history_event_concerns(&event, table->reader->ocn)))
			continue;
		if (event.kind == EVENT_ALLOCATED ||
		    event.kind == EVENT_PORTED || event.kind == EVENT_RELEASED)
			edits->n = 0;
		if (event.kind != EVENT_CHANGED)
			continue;
		edits->slots[edits->n % VALUES_MAX] = entry->slot;
		edits->indexes[edits->n++ % VALUES_MAX] = entry->at;
	}
	return true;
}

static struct blob
read_string(struct reader *r)
{
	size_t len = read_u8(r);

	return (struct blob){ reader_advance(r, len), len };
}

/* Add a row for each attribute and each NAPTR rule among a name's own
 * records. */
static void
put_values(struct table *table, uint64_t slot, const char *name,
    struct blob rrsets)
{
	struct rrset rrset;
	struct blob rdata;

	while (rrset_next(&rrsets, &rrset)) {
		if (rrset.type != TYPE_TXT && rrset.type != TYPE_NAPTR)
			continue;
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			struct reader r = reader_make(rdata.data, rdata.len);
			if (!begin_row(table))
				continue;
			put_count(table, "slot=", slot);
			if (rrset.type == TYPE_NAPTR) {
				put_count(table, "order=", read_u16(&r));
				put_count(table, "preference=", read_u16(&r));
				(void)read_string(&r); /* flags */
				put(table, "service=", read_string(&r));
			}
			put(table, name, read_string(&r));
		}
	}
}

static void
put_edit(struct table *table, uint64_t slot,
    const struct transaction *transaction)
{
	enum name_kind public = table->is_block ? NAME_BLOCK : NAME_NUMBER;
	enum name_kind whois = table->is_block ? NAME_WHOIS_BLOCK :
						 NAME_WHOIS_NUMBER;

	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		struct name_class class = name_classify(change->owner);
		if ((class.kind != public && class.kind != whois) ||
		    tn_compare(class.tn, table->number) != 0)
			continue;
		put_values(table, slot, "removed=", change->removed);
		put_values(table, slot, "added=", change->added);
	}
}

/* Events contain no values, because they are stored forever. The values come
 * from the journal, for as long as it retains them. */
static enum status
make_values(struct table *table)
{
	struct service *service = table->service;
	struct edits edits = { .table = table };
	struct arena arena;

	if (tn_count(table->number) == 0)
		return OK;
	enum status status = service_history_of_number(service, table->number,
	    table->is_block,
	    table->reader->is_authority ? "" : table->reader->ocn, on_edit,
	    &edits);
	arena_init(&arena);
	for (size_t i = edits.n < VALUES_MAX ? 0 : edits.n - VALUES_MAX;
	     i < edits.n; i++) {
		uint64_t slot = edits.slots[i % VALUES_MAX];
		uint16_t at = edits.indexes[i % VALUES_MAX];
		struct changeset_header header;
		const struct transaction *transactions;
		struct blob value;
		size_t n;
		arena_reset(&arena);
		if (service_changeset(service, slot, &arena, &value) == OK &&
		    changeset_decode(&arena, &header, &transactions, &n,
			value) == OK &&
		    at < n)
			put_edit(table, slot, &transactions[at]);
	}
	arena_fini(&arena);
	return status;
}

/* --- the cluster */

/* Whether the reader can make changes now. */
static const char *
changes_text(struct table *table, const struct engine_status *status)
{
	struct blob ocn = blob_of_text(table->reader->ocn);
	struct blob lock;

	if (!status->has_quorum)
		return "no-quorum";
	if (status->is_paused)
		return "paused";
	if (ocn.len == 0)
		return "yes";
	const struct owner owner = ocn_owner(ocn);
	return attribute_in(records_at(table, &owner), ATTRIBUTE_LOCK, &lock) ?
	    "frozen" :
	    "yes";
}

static enum status
make_cluster(struct table *table)
{
	struct engine_status status;

	if (!begin_row(table))
		return OK;
	service_status(table->service, &status);
	put_text(table, "changes=", changes_text(table, &status));
	if (!table->reader->is_authority)
		return OK;
	put_text(table, "registrar=", status.registrar);
	put_text(table, "leader=", status.leader);
	put_count(table, "voters=", status.voters);
	put_count(table, "quorum=", status.quorum);
	return OK;
}

static enum status
make_registrars(struct table *table)
{
	struct engine_cluster *cluster = arena_alloc(table->arena,
	    sizeof *cluster);

	memset(cluster, 0, sizeof *cluster);
	engine_thread_cluster(table->service->engine_thread, cluster);
	for (unsigned i = 0; i < cluster->members.n; i++) {
		const struct registrar *row = &cluster->members.rows[i];
		const struct engine_peer *peer = &cluster->peers[i];
		if (!begin_row(table))
			continue;
		put_text(table, "name=", row->name);
		put_text(table,
		    "state=", registrar_state_name(row->record.state));
		put_text(table,
		    "connected=", peer->is_connected ? "yes" : "no");
		if (peer->is_connected && peer->is_current)
			put_count(table, "lag=", peer->lag);
	}
	return OK;
}

/* --- questions */

enum readers { FOR_ALL, FOR_KEYS, FOR_AUTHORITY };

static const struct {
	const char *name;
	enum readers readers;
	enum status (*make)(struct table *table);
} tables[] = {
	{ "carriers", FOR_ALL, make_carriers },
	{ "pools", FOR_ALL, make_pools },
	{ "blocks", FOR_ALL, make_blocks },
	{ "cluster", FOR_ALL, make_cluster },
	{ "keys", FOR_KEYS, make_keys },
	{ "aging", FOR_KEYS, make_aging },
	{ "slot", FOR_KEYS, make_slot },
	{ "values", FOR_KEYS, make_values },
	{ "utilization", FOR_AUTHORITY, make_utilization },
	{ "registrars", FOR_AUTHORITY, make_registrars },
};

/* Read a label of digits. @return false: it is something else. */
static bool
read_digits(struct tn *out, const uint8_t *data, size_t len)
{
	struct tn tn = { 0 };

	for (size_t i = 0; i < len; i++) {
		if (data[i] < '0' || data[i] > '9' ||
		    !tn_push(&tn, (unsigned)(data[i] - '0')))
			return false;
	}
	*out = tn;
	return true;
}

/* Read the page and the argument. @return the name of the table; empty if
 * there are too many labels. */
static struct blob
read_question(struct table *table, struct blob owner)
{
	static const char after[] = "after-";
	const size_t len = sizeof after - 1;
	struct blob label = owner_last_label(owner);
	struct tn rows;

	if (owner_labels(owner) > 1 && label.len > len &&
	    memcmp(label.data, after, len) == 0 &&
	    read_digits(&rows, label.data + len, label.len - len)) {
		for (unsigned i = 0; i < tn_count(rows); i++)
			table->n_skipped = table->n_skipped * 10 +
			    tn_digit(rows, i);
		owner = owner_parent(owner);
	}
	if (owner_labels(owner) == 2) {
		table->argument = label = owner_last_label(owner);
		table->is_block = label.data[label.len - 1] == '*';
		(void)read_digits(&table->number, label.data,
		    label.len - table->is_block);
		owner = owner_parent(owner);
	}
	return owner_labels(owner) == 1 ? owner_last_label(owner) :
					  blob_of_text("");
}

enum status
tables_find(struct whois *out, struct arena *arena, struct service *service,
    struct blob owner, const struct history_reader *reader)
{
	enum { TABLES = sizeof tables / sizeof tables[0] };
	enum { CAP = PAGE_LEN + ROW_LEN_MAX };
	struct table table = {
		.service = service, .reader = reader, .arena = arena
	};
	enum readers rank = reader->ocn[0] != '\0' ? FOR_KEYS : FOR_ALL;
	struct blob name = read_question(&table, owner);
	size_t i = 0;

	while (i < TABLES && !blob_is(name, tables[i].name))
		i++;
	*out = (struct whois){ .is_synthesized = true, .exists = true };
	out->is_refused = i == TABLES ||
	    (!reader->is_authority && rank < tables[i].readers);
	if (out->is_refused)
		return OK;
	table.version = publish_acquire_shared(service->publish);
	if (table.version == NULL)
		return ERR_BUSY;
	table.out = writer_make(arena_alloc(arena, CAP), CAP);
	write_u16(&table.out, TYPE_TXT);
	write_u32(&table.out, 0); /* TTL */
	write_u16(&table.out, 0); /* the count of rows */
	enum status status = tables[i].make(&table);
	publish_release_shared(service->publish, table.version);
	put_u16(table.out.start + RRSET_HEAD_LEN - 2, table.n_rows);
	if (table.n_rows > 0)
		out->rrsets = (struct blob){ table.out.start,
			writer_len(&table.out) };
	return status;
}
