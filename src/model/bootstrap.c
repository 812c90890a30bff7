/*
 * Builds the initial records of a new zone.
 */
#include "model/bootstrap.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/scope.h"
#include "model/ttl.h"
#include "model/version.h"

#include <string.h>

enum { BOOTSTRAP_SERVERS_MAX = 100 };

/* Bytes of the longest name that the registry defines below the apex, <key>._key.<ocn>._ocn. */
enum { OWN_NAME_MAX = 1 + LABEL_MAX + sizeof "_key" + 1 + OCN_MAX + sizeof "_ocn" };

struct builder {
	struct arena *arena;
	const struct bootstrap *bootstrap;
	struct request_rr *rrs;
	size_t n;
};

static void
add(struct builder *b, struct blob owner, uint16_t type, uint32_t ttl, struct blob rdata)
{
	b->rrs[b->n++] = (struct request_rr){
		.owner = owner, .type = type, .rclass = CLASS_IN, .ttl = ttl, .rdata = rdata
	};
}

static enum status
add_soa(struct builder *b)
{
	uint8_t rdata[2 * DNAME_MAX + 20];
	struct writer w = writer_make(rdata, sizeof rdata);
	struct dname mname;
	struct dname rname;

	enum status status = dname_parse(&mname, "update", 6, b->bootstrap->apex);
	if (status == OK)
		status = dname_parse(&rname, "hostmaster", 10, b->bootstrap->apex);
	if (status != OK)
		return status;
	write_bytes(&w, mname.bytes, mname.len);
	write_bytes(&w, rname.bytes, rname.len);
	write_u32(&w, b->bootstrap->serial);
	write_u32(&w, ZONE_REFRESH_S);
	write_u32(&w, ZONE_RETRY_S);
	write_u32(&w, ZONE_EXPIRE_S);
	write_u32(&w, ZONE_MINIMUM_S);
	ensure(!w.bad);
	add(b, (struct blob){ .data = NULL }, TYPE_SOA, ROUTE_TTL_MAX,
	    arena_copy_blob(b->arena, (struct blob){ rdata, writer_len(&w) }));
	return OK;
}

size_t
bootstrap_server_rrs(struct request_rr out[BOOTSTRAP_SERVER_RRS], struct arena *arena,
    const struct dname *apex, const struct bootstrap_server *server)
{
	static const uint8_t update[] = "\6update";
	const struct request_rr ns = { .type = TYPE_NS,
		.rclass = CLASS_IN,
		.ttl = ZONE_TTL_S,
		.rdata =
		    arena_copy_blob(arena, (struct blob){ server->name.bytes, server->name.len }) };
	const struct request_rr address = { .type = server->address.len == 4 ? TYPE_A : TYPE_AAAA,
		.rclass = CLASS_IN,
		.ttl = ZONE_TTL_S,
		.rdata = arena_copy_blob(
		    arena, (struct blob){ server->address.bytes, server->address.len }) };
	struct owner owner;
	size_t n = 0;

	out[n++] = ns;
	/* Delegate w, because only registrars can answer for the whois data below it. */
	out[n] = ns;
	out[n++].owner = whois_subtree;
	if (owner_from_dname(&owner, &server->name, apex) == OK) {
		out[n] = address;
		out[n++].owner = arena_copy_blob(arena, owner_blob(&owner));
	}
	out[n] = address;
	out[n++].owner = (struct blob){ update, sizeof update - 1 };
	return n;
}

enum status
bootstrap_check_server(
    const struct dname *apex, const struct bootstrap_server *server, struct reason *reason)
{
	struct owner owner;
	char text[NAME_TEXT_MAX];

	dname_format(text, sizeof text, &server->name);
	if (server->address.len != 4 && server->address.len != 16) {
		reason_set(reason, "%s: neither IPv4 nor IPv6", text);
		return ERR_BAD_VALUE;
	}
	if (owner_from_dname(&owner, &server->name, apex) != OK)
		return OK; /* the server's name is outside the zone */
	struct name_class class = name_classify(owner_blob(&owner));
	if (class.scope == SCOPE_PUBLIC && (class.kind == NAME_OTHER || class.kind == NAME_APEX) &&
	    (owner.len == 0 || owner.bytes[0] != 1)) /* one-character labels are for w and digits */
		return OK;
	reason_set(reason, "%s: the registry reserves that name", text);
	return ERR_BAD_VALUE;
}

static enum status
check(const struct builder *b, struct reason *reason)
{
	const struct bootstrap *bootstrap = b->bootstrap;

	if (bootstrap->apex->len > DNAME_MAX - OWN_NAME_MAX) {
		reason_set(reason,
		    "the zone's name leaves no room for the names of numbers and keys below it: "
		    "choose one of at most %d characters",
		    DNAME_MAX - OWN_NAME_MAX - 2);
		return ERR_BAD_VALUE;
	}
	if (bootstrap->serial == 0) {
		reason_set(reason, "the serial must not be 0");
		return ERR_BAD_VALUE;
	}
	if (bootstrap->n_servers == 0 || bootstrap->n_servers > BOOTSTRAP_SERVERS_MAX) {
		reason_set(reason, "a zone has 1 to %d name servers", BOOTSTRAP_SERVERS_MAX);
		return ERR_BAD_VALUE;
	}
	for (size_t i = 0; i < bootstrap->n_servers; i++) {
		enum status status =
		    bootstrap_check_server(bootstrap->apex, &bootstrap->servers[i], reason);
		if (status != OK)
			return status;
	}
	return OK;
}

static enum status
add_key(struct builder *b)
{
	struct key_record key = b->bootstrap->key;
	struct request request;

	key.role = ROLE_AUTHORITY;
	enum status status = key_add_request(
	    b->arena, &request, b->bootstrap->key_name, &key, (struct blob){ .data = NULL });
	if (status != OK)
		return status;
	for (size_t i = 0; i < request.n_changes; i++)
		b->rrs[b->n++] = request.changes[i];
	return OK;
}

static enum status
add_registrar(struct builder *b)
{
	uint8_t rdata[REGISTRAR_RDATA_MAX];
	struct owner owner;
	struct registrar_record member = b->bootstrap->member;

	enum status status = registrar_owner(&owner, b->bootstrap->registrar);
	if (status != OK)
		return status;
	member.state = REGISTRAR_VOTER;
	member.server = b->bootstrap->servers[0].address;
	member.server_name = b->bootstrap->servers[0].name;
	add(b, arena_copy_blob(b->arena, owner_blob(&owner)), TYPE_REGISTRAR_RECORD, 0,
	    arena_copy_blob(b->arena, (struct blob){ rdata, registrar_encode(rdata, &member) }));
	return OK;
}

/* Set the reason if a step failed. */
static enum status
explain(enum status status, const char *what, struct reason *reason)
{
	if (status != OK)
		reason_set(reason, "%s: %s", what, status_text(status));
	return status;
}

enum status
bootstrap_request(struct arena *arena, struct request *out, const struct bootstrap *bootstrap,
    struct reason *reason)
{
	struct builder b = { .arena = arena, .bootstrap = bootstrap };

	enum status status = check(&b, reason);
	if (status != OK)
		return status;
	/* Make room for the SOA, the registrar, two changes for the key, the backup key, the
	 * version, the country, and the records of the servers. */
	b.rrs =
	    arena_alloc(arena, (7 + BOOTSTRAP_SERVER_RRS * bootstrap->n_servers) * sizeof *b.rrs);
	status = explain(add_soa(&b), "zone name", reason);
	for (size_t i = 0; status == OK && i < bootstrap->n_servers; i++)
		b.n += bootstrap_server_rrs(
		    &b.rrs[b.n], arena, bootstrap->apex, &bootstrap->servers[i]);
	if (status == OK)
		status = explain(add_key(&b), "authority's key", reason);
	if (status == OK)
		status = explain(add_registrar(&b), "registrar's name", reason);
	if (status != OK)
		return status;
	b.rrs[b.n++] = backup_key_change(arena_copy(arena, bootstrap->backup_key, BACKUP_KEY_LEN));
	b.rrs[b.n++] = version_change(arena, VERSION_MAX);
	if (bootstrap->country[0] != '\0')
		b.rrs[b.n++] = country_change(arena, bootstrap->country);
	*out = (struct request){ .channel = CHANNEL_BOOTSTRAP };
	out->actor.role = ROLE_REGISTRAR;
	memcpy(out->actor.registrar, bootstrap->registrar, strlen(bootstrap->registrar));
	out->changes = b.rrs;
	out->n_changes = b.n;
	return OK;
}
