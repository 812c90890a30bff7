/*
 * Encodes the records of renewed secrets, and builds the requests that write them.
 */
#include "model/secrets.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/rrset.h"

#include <string.h>

enum {
	LAYOUT = 1,
	HEAD_LEN = 13, /* bytes before the list */
};

const struct blob secrets_owner = { (const uint8_t *)"\11_registry\10_secrets", 19 };

bool
secrets_read(struct secrets_record *out, struct blob rrsets)
{
	struct blob rdata;

	*out = (struct secrets_record){ .version = 0 };
	if (rrsets.len == 0)
		return true;
	if (rrset_only(rrsets, TYPE_SECRETS_RECORD, &rdata) != OK)
		return false;
	struct reader r = reader_make(rdata.data, rdata.len);
	const uint8_t layout = read_u8(&r);
	out->version = read_u32(&r);
	out->members_slot = read_u64(&r);
	out->list = (struct blob){ r.pos, reader_left(&r) };
	return !r.bad && layout == LAYOUT && out->version > 0;
}

uint32_t
secrets_version_of(struct blob sealed)
{
	struct reader r = reader_make(sealed.data, sealed.len);

	return read_u32(&r);
}

void
secrets_wrapped_owner(struct owner *out, const char *name)
{
	owner_set(out, secrets_owner);
	const enum status status = owner_push(out, name, strlen(name));
	require(status == OK);
}

/* Replace an array of n records with a copy that has rr appended. */
static void
append(struct arena *arena, const struct request_rr **rrs, size_t *n, struct request_rr rr)
{
	struct request_rr *longer = arena_alloc(arena, (*n + 1) * sizeof *longer);

	for (size_t i = 0; i < *n; i++)
		longer[i] = (*rrs)[i];
	longer[(*n)++] = rr;
	*rrs = longer;
}

/* Add changes that replace all records at an owner with one record. They delete all types, because
 * an attacker may have left a CNAME there, which would block the new record. */
static void
replace(struct arena *arena, struct request *request, struct blob owner, uint16_t type,
    struct blob rdata)
{
	append(arena, &request->changes, &request->n_changes,
	    (struct request_rr){ .owner = owner, .type = TYPE_ANY, .rclass = CLASS_ANY });
	append(arena, &request->changes, &request->n_changes,
	    (struct request_rr){
		.owner = owner, .type = type, .rclass = CLASS_IN, .rdata = rdata });
}

void
secrets_put_record(
    struct arena *arena, struct request *request, const struct secrets_record *record)
{
	const size_t len = HEAD_LEN + record->list.len;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	write_u8(&w, LAYOUT);
	write_u32(&w, record->version);
	write_u64(&w, record->members_slot);
	write_bytes(&w, record->list.data, record->list.len);
	replace(arena, request, secrets_owner, TYPE_SECRETS_RECORD, (struct blob){ w.start, len });
}

void
secrets_put_wrapped_key(struct arena *arena, struct request *request, const char *name,
    const uint8_t wrapped[WRAPPED_KEY_LEN])
{
	struct owner owner;

	secrets_wrapped_owner(&owner, name);
	replace(arena, request,
	    (struct blob){ arena_copy(arena, owner.bytes, owner.len), owner.len }, TYPE_WRAPPED_KEY,
	    (struct blob){ arena_copy(arena, wrapped, WRAPPED_KEY_LEN), WRAPPED_KEY_LEN });
}

/* The prerequisite demands exactly the present record (RFC 2136 2.4.2). If there is none yet, it
 * demands that there still be none (2.4.3). */
void
secrets_require(struct arena *arena, struct request *request, struct blob rrsets)
{
	struct request_rr rr = {
		.owner = secrets_owner, .type = TYPE_SECRETS_RECORD, .rclass = CLASS_NONE
	};
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_SECRETS_RECORD, &rdata) == OK) {
		rr.rclass = CLASS_IN;
		rr.rdata = rdata;
	}
	append(arena, &request->prereqs, &request->n_prereqs, rr);
}
