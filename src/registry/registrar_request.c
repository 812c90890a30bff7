/*
 * Makes the requests that change a registrar's record and its records in the
 * zone.
 */
#include "registry/registrar_request.h"

#include "dns/rdata.h"
#include "registry/genesis.h"

#include <string.h>

enum { CHANGES_MAX = 2 + 2 * GENESIS_SERVER_LINES };

struct request_lines {
	struct arena *arena;
	const struct registrar_step *step;
	struct request_rr *rrs;
	size_t n;
};

static struct blob
keep(struct arena *arena, const void *data, size_t len)
{
	return (struct blob){ arena_copy(arena, data, len), len };
}

static bool
is_server(const struct registrar_record *record)
{
	return record->server_name.len > 0 &&
	    (record->state == REGISTRAR_VOTER ||
		record->state == REGISTRAR_MIRROR);
}

/* Whether the zone must keep an address because another registrar has it, too:
 * at update, or at the name that both have. */
static bool
is_shared(const struct registrar_step *step, const struct registrar_record *old,
    bool is_at_name)
{
	for (unsigned i = 0; i < step->table->n; i++) {
		const struct registrar_record *other = &step->table->rows[i]
							    .record;
		if (other->id != old->id && is_server(other) &&
		    registrar_address_equal(&other->server, &old->server) &&
		    (!is_at_name ||
			dname_equal(&other->server_name, &old->server_name)))
			return true;
	}
	return false;
}

static void
add(struct request_lines *lines, struct blob owner, uint16_t rclass,
    uint16_t type, struct blob rdata)
{
	lines->rrs[lines->n++] = (struct request_rr){
		.owner = owner,
		.type = type,
		.rclass = rclass,
		.ttl = rclass == CLASS_IN ? ZONE_TTL_S : 0,
		.rdata = rdata,
	};
}

/* Whether the request adds this record: a name server keeps its name when it
 * gets another address, and the other way round. */
static bool
is_added(const struct request_lines *lines, const struct request_rr *rr)
{
	for (size_t i = 0; i < lines->n; i++) {
		const struct request_rr *line = &lines->rrs[i];
		if (line->rclass == CLASS_IN && line->type == rr->type &&
		    blob_equal(line->owner, rr->owner) &&
		    rdata_equal(rr->type, line->rdata, rr->rdata))
			return true;
	}
	return false;
}

/* Add the records of a name server (class IN), or delete those that no other
 * one needs (class NONE). */
static void
add_server(struct request_lines *lines, const struct registrar_record *record,
    uint16_t rclass)
{
	const struct registrar_step *step = lines->step;
	const struct genesis_server server = { record->server_name,
		record->server };
	struct request_rr rrs[GENESIS_SERVER_LINES];
	bool is_new = rclass == CLASS_IN;

	size_t n = genesis_server_lines(rrs, lines->arena, step->apex, &server);
	for (size_t i = 0; i < n; i++) {
		bool is_at_name = i < n - 1; /* the last one is at update */
		if (is_new ||
		    (!is_shared(step, record, is_at_name) &&
			!is_added(lines, &rrs[i])))
			add(lines, rrs[i].owner, rclass, rrs[i].type,
			    rrs[i].rdata);
	}
}

/* RFC 2136 2.4.2: exactly this record; 2.4.5: no record at the name. */
static void
add_prereq(struct request_lines *lines, struct blob owner, struct blob before)
{
	struct blob rdata;

	if (rrset_only(before, TYPE_REGISTRAR_RECORD, &rdata) == OK)
		add(lines, owner, CLASS_IN, TYPE_REGISTRAR_RECORD,
		    keep(lines->arena, rdata.data, rdata.len));
	else
		add(lines, owner, CLASS_NONE, TYPE_ANY,
		    (struct blob){ .data = NULL });
	lines->rrs[0].ttl = 0;
}

enum status
registrar_request(struct arena *arena, struct request *out,
    const struct registrar_step *step)
{
	struct request_lines lines = { .arena = arena, .step = step };
	struct registrar_record old = { .state = REGISTRAR_REMOVED };
	uint8_t rdata[REGISTRAR_RDATA_MAX];
	struct owner owner;

	enum status status = registrar_owner(&owner, step->name);
	if (status == OK && step->before.len > 0)
		status = registrar_read(&old, step->before);
	if (status != OK)
		return status;
	lines.rrs = arena_alloc(arena, (1 + CHANGES_MAX) * sizeof *lines.rrs);
	struct blob at = keep(arena, owner.bytes, owner.len);
	add_prereq(&lines, at, step->before);
	add(&lines, at, CLASS_ANY, TYPE_REGISTRAR_RECORD,
	    (struct blob){ .data = NULL });
	add(&lines, at, CLASS_IN, TYPE_REGISTRAR_RECORD,
	    keep(arena, rdata, registrar_encode(rdata, step->now)));
	bool is_same = step->is_record_only ||
	    (is_server(&old) && is_server(step->now) &&
		registrar_address_equal(&old.server, &step->now->server) &&
		dname_equal(&old.server_name, &step->now->server_name));
	/* add first, then delete: RFC 2136 3.4.2.4 keeps the last NS of the
	 * apex */
	if (is_server(step->now) && !is_same)
		add_server(&lines, step->now, CLASS_IN);
	if (is_server(&old) && !is_same)
		add_server(&lines, &old, CLASS_NONE);
	out->prereqs = lines.rrs;
	out->n_prereqs = 1;
	out->changes = lines.rrs + 1;
	out->n_changes = lines.n - 1;
	return OK;
}
