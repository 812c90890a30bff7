/*
 * The request that bootstraps a zone. `e164ctl init` builds it, and the rules validate it like any
 * later request. It creates these records, where Z is the zone's apex:
 *
 *	Z          SOA (MNAME update.Z), NS of all servers
 *	<server>   A, AAAA, if the name is in the zone
 *	update.Z   A, AAAA of all servers: clients send updates there
 *	w.Z        NS of all servers, which delegate the whois data
 *	_country.Z TXT, if a country is given
 *	<key>._key._registry        the authority's key
 *	<name>._registrar._registry the first registrar
 *	_backup._registry           the public key for backups
 */
#ifndef MODEL_BOOTSTRAP_H
#define MODEL_BOOTSTRAP_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/backup_key.h"
#include "model/country.h"
#include "model/key.h"
#include "model/registrar.h"
#include "model/request.h"

#include <stddef.h>
#include <stdint.h>

enum {
	ZONE_REFRESH_S = 3600,
	ZONE_RETRY_S = 900,
	ZONE_EXPIRE_S = 604800, /* A registrar stops answering after 7 days without a quorum. */
	ZONE_MINIMUM_S = 300,
	ZONE_TTL_S = 3600, /* the TTL of the NS records and the servers' addresses */
	BOOTSTRAP_SERVER_RRS = 4,
};

/* A name server and one of its addresses. A name may appear several times. */
struct bootstrap_server {
	struct dname name;
	struct registrar_address address; /* without a port */
};

struct bootstrap {
	const struct dname *apex;
	/* The zone's first SOA serial. It must not be 0. */
	uint32_t serial;
	const struct bootstrap_server *servers;
	size_t n_servers; /* at least one */
	/* The name and record of the authority's key. The caller sets the record's fields
	 * algorithm, made_ms and sealed. */
	const struct dname *key_name;
	struct key_record key;
	const char *registrar; /* the name of the first registrar */
	/* The record of the first registrar. The caller sets its id, key and peer address. Its name
	 * server will be servers[0]. */
	struct registrar_record member;
	uint8_t backup_key[BACKUP_KEY_LEN];
	char country[COUNTRY_TEXT]; /* "" if the registry has no country */
};

/*
 * Build the records of a name server, in this order: an NS record at the apex, and one at w.Z; the
 * server's address at its own name, if that name is in the zone; and its address at update.Z. Z is
 * the zone's apex.
 * @param out rdata is allocated in arena.
 * @return the number of records.
 */
size_t bootstrap_server_rrs(struct request_rr out[BOOTSTRAP_SERVER_RRS], struct arena *arena,
    const struct dname *apex, const struct bootstrap_server *server);

/* Check the name and address of a name server.
 * @return OK; ERR_BAD_VALUE with reason. */
enum status bootstrap_check_server(
    const struct dname *apex, const struct bootstrap_server *server, struct reason *reason);

/*
 * Build the request, except for its id.
 * @param out in arena.
 * @return OK; ERR_BAD_VALUE: serial 0, no server, a reserved server name, an
 * invalid address or registrar name; ERR_TOO_LONG: a name does not fit below
 * this apex, or the key name is too long. Errors set reason.
 */
enum status bootstrap_request(struct arena *arena, struct request *out,
    const struct bootstrap *bootstrap, struct reason *reason);

#endif
