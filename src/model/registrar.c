/*
 * Encodes registrar records, and maintains the table of cluster members.
 */
#include "model/registrar.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/rrset.h"

#include <string.h>

enum { REGISTRAR_LAYOUT = 2 };

static const uint8_t subtree[] = "\11_registry\12_registrar";

struct blob
registrar_subtree(void)
{
	return (struct blob){ subtree, sizeof subtree - 1 };
}

enum status
registrar_owner(struct owner *out, const char *name)
{
	struct owner owner;
	size_t len = strnlen(name, LABEL_MAX + 1);

	owner_set(&owner, registrar_subtree());
	if (len == 0 || len > LABEL_MAX || owner_push(&owner, name, len) != OK)
		return ERR_BAD_VALUE;
	*out = owner;
	return OK;
}

static void
write_address(struct writer *w, const struct registrar_address *address)
{
	write_u8(w, address->len);
	write_bytes(w, address->bytes, sizeof address->bytes);
	write_u16(w, address->port);
}

bool
registrar_address_equal(const struct registrar_address *a, const struct registrar_address *b)
{
	return a->len == b->len && a->port == b->port && memcmp(a->bytes, b->bytes, a->len) == 0;
}

size_t
registrar_encode(uint8_t *out, const struct registrar_record *registrar)
{
	struct writer w = writer_make(out, REGISTRAR_RDATA_MAX);

	require(registrar->id != 0);
	write_u8(&w, REGISTRAR_LAYOUT);
	write_u8(&w, (uint8_t)registrar->state);
	write_u32(&w, registrar->id);
	write_u64(&w, registrar->slot);
	write_u64(&w, registrar->changed_ms);
	write_bytes(&w, registrar->key.bytes, HASH_LEN);
	write_address(&w, &registrar->server);
	write_bytes(&w, registrar->wrapping_key, WRAPPING_KEY_LEN);
	endpoint_write(&w, &registrar->peer);
	write_bytes(&w, registrar->server_name.bytes, registrar->server_name.len);
	return writer_len(&w);
}

static bool
read_address(struct reader *r, struct registrar_address *out)
{
	out->len = read_u8(r);
	read_bytes(r, out->bytes, sizeof out->bytes);
	out->port = read_u16(r);
	return !r->bad && (out->len == 0 || out->len == 4 || out->len == 16);
}

static bool
read_fields(struct reader *r, struct registrar_record *out)
{
	out->slot = read_u64(r);
	out->changed_ms = read_u64(r);
	read_bytes(r, out->key.bytes, HASH_LEN);
	if (!read_address(r, &out->server))
		return false;
	read_bytes(r, out->wrapping_key, WRAPPING_KEY_LEN);
	if (!endpoint_read(r, &out->peer))
		return false;
	size_t len = reader_left(r);
	if (len == 0)
		return true;
	if (len > DNAME_MAX || dname_check(r->pos, len) != len)
		return false;
	out->server_name.len = (uint8_t)len;
	read_bytes(r, out->server_name.bytes, len);
	return out->server.len != 0;
}

enum status
registrar_decode(struct registrar_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct registrar_record record = { .id = 0 };

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != REGISTRAR_LAYOUT)
		return layout > REGISTRAR_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	unsigned state = read_u8(&r);
	record.id = read_u32(&r);
	if (r.bad || record.id == 0 || state < REGISTRAR_VOTER || state > REGISTRAR_SYNCING)
		return ERR_MALFORMED;
	record.state = (enum registrar_state)state;
	if (!read_fields(&r, &record))
		return ERR_MALFORMED;
	*out = record;
	return OK;
}

enum status
registrar_read(struct registrar_record *out, struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_REGISTRAR_RECORD, &rdata) != OK)
		return ERR_MALFORMED;
	return registrar_decode(out, rdata);
}

bool
registrar_may_join(const struct registrar_record *record, uint64_t now_ms)
{
	return record->state == REGISTRAR_INVITED &&
	    now_ms < record->changed_ms + INVITATION_LIFETIME_H * UINT64_C(3600000);
}

/* --- the table */

/* Return the registrar's name, which is the last label of its record's owner. */
static struct blob
name_in(struct blob owner)
{
	return (struct blob){ owner.data + sizeof subtree, owner.len - sizeof subtree };
}

static const struct registrar *
find_row(const struct registrar_table *table, struct blob owner)
{
	struct blob name = name_in(owner);

	for (unsigned i = 0; i < table->n; i++) {
		const struct registrar *row = &table->rows[i];
		if (strlen(row->name) == name.len && memcmp(row->name, name.data, name.len) == 0)
			return row;
	}
	return NULL;
}

const struct registrar *
registrar_find(const struct registrar_table *table, const char *name)
{
	struct owner owner;

	if (registrar_owner(&owner, name) != OK)
		return NULL;
	return find_row(table, owner_blob(&owner));
}

const struct registrar *
registrar_by_id(const struct registrar_table *table, uint32_t id)
{
	for (unsigned i = 0; i < table->n; i++) {
		if (table->rows[i].record.id == id)
			return &table->rows[i];
	}
	return NULL;
}

unsigned
registrar_count(const struct registrar_table *table, enum registrar_state state)
{
	unsigned n = 0;

	for (unsigned i = 0; i < table->n; i++)
		n += table->rows[i].record.state == state;
	return n;
}

static void
remove_row(struct registrar_table *table, struct blob owner)
{
	const struct registrar *row = find_row(table, owner);

	if (row == NULL)
		return;
	size_t at = (size_t)(row - table->rows);
	table->n--;
	memmove(&table->rows[at], &table->rows[at + 1], (table->n - at) * sizeof table->rows[0]);
}

static void
insert_row(struct registrar_table *table, const struct registrar *row)
{
	unsigned at = table->n;

	while (at > 0 && table->rows[at - 1].record.id > row->record.id)
		at--;
	memmove(&table->rows[at + 1], &table->rows[at], (table->n - at) * sizeof table->rows[0]);
	table->rows[at] = *row;
	table->n++;
}

enum status
registrar_table_apply(struct registrar_table *table, struct blob owner, struct blob rrsets)
{
	struct registrar row = { .name = "" };

	if (!owner_is_at_or_below(owner, registrar_subtree()) || owner.len < sizeof subtree + 1 ||
	    owner.data[sizeof subtree - 1] != owner.len - sizeof subtree ||
	    memchr(name_in(owner).data, 0, name_in(owner).len) != NULL)
		return ERR_MALFORMED;
	memcpy(row.name, name_in(owner).data, name_in(owner).len);
	enum status status = registrar_read(&row.record, rrsets);
	if (status != OK)
		return status;
	remove_row(table, owner);
	if (row.record.id > table->last_id)
		table->last_id = row.record.id;
	if (row.record.slot > table->slot)
		table->slot = row.record.slot;
	if (row.record.state == REGISTRAR_REMOVED)
		return OK;
	if (registrar_by_id(table, row.record.id) != NULL)
		return ERR_MALFORMED;
	if (table->n == REGISTRARS_MAX ||
	    (row.record.state == REGISTRAR_VOTER &&
		registrar_count(table, REGISTRAR_VOTER) == REGISTRAR_VOTERS_MAX))
		return ERR_FULL;
	insert_row(table, &row);
	return OK;
}

bool
registrar_table_step(
    struct registrar_table *table, struct blob owner, struct blob rrsets, uint64_t slot)
{
	uint32_t last_id = table->last_id;
	struct registrar_record record;

	return registrar_read(&record, rrsets) == OK && record.slot == slot &&
	    record.id - 1 <= last_id && registrar_table_apply(table, owner, rrsets) == OK &&
	    registrar_count(table, REGISTRAR_VOTER) > 0;
}

const char *
registrar_state_name(enum registrar_state state)
{
	switch (state) {
	case REGISTRAR_VOTER:
		return "voter";
	case REGISTRAR_LEARNER:
		return "learner";
	case REGISTRAR_INVITED:
		return "invited";
	case REGISTRAR_JOINING:
		return "joining";
	case REGISTRAR_SYNCING:
		return "syncing";
	case REGISTRAR_REMOVED:
		break;
	}
	return "removed";
}
