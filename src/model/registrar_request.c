/*
 * Builds the request that changes a registrar's membership state, together
 * with its name server records. Any thread may call this.
 */
#include "model/registrar.h"

#include "dns/rdata.h"
#include "model/bootstrap.h"
#include "model/rrset.h"

enum { CHANGES_MAX = 2 + 2 * BOOTSTRAP_SERVER_RRS };

struct request_builder {
	struct arena *arena;
	const struct registrar_step *step;
	struct request_rr *rrs;
	size_t n;
};

static bool
is_server(const struct registrar_record *record)
{
	return record->server_name.len > 0 &&
	    (record->state == REGISTRAR_VOTER || record->state == REGISTRAR_LEARNER);
}

/*
 * Whether a record of the name server `old` must stay in the zone, because another registrar needs
 * it too. For the record at update.<zone>, the same address is enough. For the others (is_at_name),
 * both registrars must also have the same host name.
 */
static bool
is_shared(const struct registrar_step *step, const struct registrar_record *old, bool is_at_name)
{
	for (unsigned i = 0; i < step->table->n; i++) {
		const struct registrar_record *other = &step->table->rows[i].record;
		if (other->id != old->id && is_server(other) &&
		    registrar_address_equal(&other->server, &old->server) &&
		    (!is_at_name || dname_equal(&other->server_name, &old->server_name)))
			return true;
	}
	return false;
}

static void
add(struct request_builder *builder, struct blob owner, uint16_t rclass, uint16_t type,
    struct blob rdata)
{
	builder->rrs[builder->n++] = (struct request_rr){
		.owner = owner,
		.type = type,
		.rclass = rclass,
		.ttl = rclass == CLASS_IN ? ZONE_TTL_S : 0,
		.rdata = rdata,
	};
}

/* Whether the request adds this record, which must then not be deleted. That happens if a name
 * server changes its address but not its name, or vice versa. */
static bool
is_added(const struct request_builder *builder, const struct request_rr *rr)
{
	for (size_t i = 0; i < builder->n; i++) {
		const struct request_rr *added = &builder->rrs[i];
		if (added->rclass == CLASS_IN && added->type == rr->type &&
		    blob_equal(added->owner, rr->owner) &&
		    rdata_equal(rr->type, added->rdata, rr->rdata))
			return true;
	}
	return false;
}

/* Add the records of a name server (class IN), or delete those that no other
 * server needs (class NONE). */
static void
add_server(struct request_builder *builder, const struct registrar_record *record, uint16_t rclass)
{
	const struct registrar_step *step = builder->step;
	const struct bootstrap_server server = { record->server_name, record->server };
	struct request_rr rrs[BOOTSTRAP_SERVER_RRS];
	bool is_new = rclass == CLASS_IN;

	size_t n = bootstrap_server_rrs(rrs, builder->arena, step->apex, &server);
	for (size_t i = 0; i < n; i++) {
		bool is_at_name = i < n - 1; /* the last record is at update.<zone> */
		if (is_new || (!is_shared(step, record, is_at_name) && !is_added(builder, &rrs[i])))
			add(builder, rrs[i].owner, rclass, rrs[i].type, rrs[i].rdata);
	}
}

/* Require that the name still has exactly the record in `before` (RFC 2136 2.4.2), or still has no
 * records (2.4.5). */
static void
add_prereq(struct request_builder *builder, struct blob owner, struct blob before)
{
	struct blob rdata;

	if (rrset_only(before, TYPE_REGISTRAR_RECORD, &rdata) == OK)
		add(builder, owner, CLASS_IN, TYPE_REGISTRAR_RECORD,
		    arena_copy_blob(builder->arena, rdata));
	else
		add(builder, owner, CLASS_NONE, TYPE_ANY, (struct blob){ .data = NULL });
	builder->rrs[0].ttl = 0;
}

enum status
registrar_request(struct arena *arena, struct request *out, const struct registrar_step *step)
{
	struct request_builder builder = { .arena = arena, .step = step };
	struct registrar_record old = { .state = REGISTRAR_REMOVED };
	uint8_t rdata[REGISTRAR_RDATA_MAX];
	struct owner owner;

	enum status status = registrar_owner(&owner, step->name);
	if (status == OK && step->before.len > 0)
		status = registrar_read(&old, step->before);
	if (status != OK)
		return status;
	builder.rrs = arena_alloc(arena, (1 + CHANGES_MAX) * sizeof *builder.rrs);
	struct blob at = arena_copy_blob(arena, owner_blob(&owner));
	add_prereq(&builder, at, step->before);
	add(&builder, at, CLASS_ANY, TYPE_REGISTRAR_RECORD, (struct blob){ .data = NULL });
	add(&builder, at, CLASS_IN, TYPE_REGISTRAR_RECORD,
	    arena_copy_blob(arena, (struct blob){ rdata, registrar_encode(rdata, step->now) }));
	bool keeps_server_records = step->is_record_only ||
	    (is_server(&old) && is_server(step->now) &&
		registrar_address_equal(&old.server, &step->now->server) &&
		dname_equal(&old.server_name, &step->now->server_name));
	/* Add the new records before deleting the old ones, because a delete of the last NS record
	 * of the apex is ignored (RFC 2136 3.4.2.4). */
	if (is_server(step->now) && !keeps_server_records)
		add_server(&builder, step->now, CLASS_IN);
	if (is_server(&old) && !keeps_server_records)
		add_server(&builder, &old, CLASS_NONE);
	out->prereqs = builder.rrs;
	out->n_prereqs = 1;
	out->changes = builder.rrs + 1;
	out->n_changes = builder.n - 1;
	return OK;
}
