/*
 * Cluster membership. A registrar is one server of the cluster, and a slot is a position in the
 * cluster's replicated log. Each registrar has one record, at the private name
 * <name>._registrar._registry (model/scope.h). So that no id is reused, the record of a removed
 * registrar remains until a new registrar takes its name, with a new id. Any thread may call these
 * functions.
 *
 *	 0  1  REGISTRAR_LAYOUT
 *	 1  1  state, enum registrar_state
 *	 2  4  id in the cluster, 1..
 *	 6  8  slot that wrote this record; set during validation
 *	14  8  time of that slot, ms since 1970
 *	22 32  hash of the key that it presents to its peers; while it is
 *	       invited, hash of the secret in the invitation
 *	54 19  address as a name server: 1 length, 16 address, 2 port, which is 0
 *	73 32  public wrapping key (model/secrets.h); never changes
 *     105  m  endpoint for its peers (base/endpoint.h)
 *	    n  name as a name server, in wire form; n 0: not a name server
 */
#ifndef MODEL_REGISTRAR_H
#define MODEL_REGISTRAR_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/hash.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/private_type.h"
#include "model/request.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	WRAPPING_KEY_LEN = 32,
	REGISTRAR_RDATA_MAX = 105 + ENDPOINT_WIRE_MAX + DNAME_MAX,
	REGISTRARS_MAX = 44, /* in one cluster, not counting removed registrars */
	REGISTRAR_VOTERS_MAX = 20,
	INVITATION_LIFETIME_H = 24,
};

enum registrar_state {
	REGISTRAR_VOTER = 1,
	REGISTRAR_LEARNER = 2,
	REGISTRAR_REMOVED = 3,
	REGISTRAR_INVITED = 4, /* may join with the secret of its invitation */
	REGISTRAR_JOINING = 5, /* catches up, then becomes a voter */
	REGISTRAR_SYNCING = 6, /* catches up, then becomes a learner */
};

struct registrar_address {
	uint8_t bytes[16];
	uint8_t len; /* 4 for IPv4, 16 for IPv6, or 0 if there is no address */
	uint16_t port;
};

struct registrar_record {
	enum registrar_state state;
	uint32_t id;
	uint64_t slot;
	uint64_t changed_ms;
	struct hash key;
	uint8_t wrapping_key[WRAPPING_KEY_LEN];
	struct endpoint peer;
	struct registrar_address server;
	struct dname server_name; /* empty if the registrar is not a name server */
};

/* _registrar._registry, the parent of all registrar records. */
struct blob registrar_subtree(void);

/*
 * Get the owner of a registrar's record.
 * @return OK; ERR_BAD_VALUE: the name is not 1 to 63 bytes long.
 */
enum status registrar_owner(struct owner *out, const char *name);

/* Whether host and port are the same. */
bool registrar_address_equal(const struct registrar_address *a, const struct registrar_address *b);

/* Encode. @param out REGISTRAR_RDATA_MAX bytes. @return length, bytes. */
size_t registrar_encode(uint8_t *out, const struct registrar_record *registrar);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; ERR_NEWER: a layout that we do not know.
 */
enum status registrar_decode(struct registrar_record *out, struct blob rdata);

/* Find and decode the registrar record. @param rrsets records at its owner.
 * @return as registrar_decode; ERR_MALFORMED also if there is none. */
enum status registrar_read(struct registrar_record *out, struct blob rrsets);

/* Whether the record is an invitation that is neither used nor expired.
 * @param now_ms since 1970. */
bool registrar_may_join(const struct registrar_record *record, uint64_t now_ms);

/* A member of the cluster. */
struct registrar {
	char name[REGISTRAR_NAME_MAX + 1];
	struct registrar_record record;
};

/* All members that are not removed, in the order of their ids. */
struct registrar_table {
	struct registrar rows[REGISTRARS_MAX];
	unsigned n;
	uint32_t last_id; /* the highest id ever used */
	uint64_t slot;    /* the last slot that changed the table */
};

/*
 * Update the table with the records at a registrar's owner.
 * @return as registrar_read; ERR_MALFORMED also if another registrar has the
 * id; ERR_FULL: more than REGISTRARS_MAX or REGISTRAR_VOTERS_MAX.
 */
enum status registrar_table_apply(
    struct registrar_table *table, struct blob owner, struct blob rrsets);

/*
 * Like registrar_table_apply, but for a change that is only proposed for a slot. The record must
 * contain that slot, its id must be at most last_id + 1, and at least one voter must remain.
 * @return false if the cluster could not continue after this change. The caller must then discard
 * the table.
 */
MUST_CHECK bool registrar_table_step(
    struct registrar_table *table, struct blob owner, struct blob rrsets, uint64_t slot);

/* Find a registrar by name or id. @return NULL if it is not a member. */
const struct registrar *registrar_find(const struct registrar_table *table, const char *name);
const struct registrar *registrar_by_id(const struct registrar_table *table, uint32_t id);

/* Count the registrars in a state. */
unsigned registrar_count(const struct registrar_table *table, enum registrar_state state);

/* The name of a state, such as "voter". */
const char *registrar_state_name(enum registrar_state state);

/*
 * A registrar_step is a change of one registrar's membership state
 * (rules/cluster/registrar_rule.h).
 *
 * Such a change also affects the zone, which advertises each registrar that is a name server. NS
 * records at the apex and at w.<zone> (the whois data) point to its host name. Its address is
 * stored at that host name, and at update.<zone>, where clients send changes.
 */

struct registrar_step {
	const struct dname *apex;
	const struct registrar_table *table; /* the current members */
	const char *name;                    /* the name of the registrar that changes */
	struct blob before;                  /* that registrar's stored records, or empty */
	const struct registrar_record *now;  /* the record to be written */
	/*
	 * Change only the registrar's record, and not its name server records in the zone. Without
	 * this option, a malicious registrar could block its own removal by making the changes to
	 * those records invalid.
	 */
	bool is_record_only;
};

/*
 * Build the prerequisite and changes of the request. The prerequisite fails if
 * the record has changed meanwhile. The caller sets actor, channel and id.
 * @param out in arena.
 * @return OK; ERR_BAD_VALUE: an invalid name; ERR_MALFORMED: invalid records in
 * before.
 */
enum status registrar_request(
    struct arena *arena, struct request *out, const struct registrar_step *step);

#endif
