/*
 * The DNSSEC state: the keys and the signing clock, a replicated timestamp from which signatures
 * get their validity periods. The state is one record at _dnssec._registry; a zone without it is
 * unsigned. Signatures depend only on this record and the public records, so all servers of the
 * cluster produce identical ones (doc/internals/decisions.md).
 *
 * Times are ticks: seconds since 1970, divided by SIGNING_TICK_S. The record holds the fields of
 * struct signing:
 *
 *	0  1  layout, 2
 *	1  1  flags: 1 is_going_insecure, 2 is_emergency
 *	2  4  clock
 *	6  4  none
 *	10 4  done
 *	14 4  inception of the keys' signatures, in seconds
 *	18    one key, or the old and the new one:
 *	      0   4    ready
 *	      4   4    seen
 *	      8   1    algorithm, 15
 *	      9   32   public key
 *	      41  32   digest for the DS record
 *	      73  104  private key, sealed (crypto/sign.h)
 *
 * A request never writes the record directly. It adds a command at that name,
 * which the rules execute (rules/cluster/signing_rule.h):
 *
 *	0  1  verb
 *	1  4  ticks
 *	5     a key as above
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_SIGNING_H
#define MODEL_SIGNING_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "model/private_type.h"
#include "model/request.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	SIGNING_ALGORITHM = 15, /* Ed25519, RFC 8080 */
	SIGNING_PUBLIC_LEN = 32,
	SIGNING_DIGEST_LEN = 32, /* SHA-256, RFC 4509 */
	SIGNING_SEALED_LEN = 104,
	SIGNING_DNSKEY_LEN = 4 + SIGNING_PUBLIC_LEN,
	SIGNING_DS_LEN = 4 + SIGNING_DIGEST_LEN,
	SIGNING_KEYS_MAX = 2,
	SIGNING_KEY_TTL_S = 3600, /* of DNSKEY, CDS and CDNSKEY */
	SIGNING_TICK_S = 600,
};

/* The rollover schedule, in ticks. */
enum {
	/* Each name is re-signed every 7 days. */
	SIGNING_ROUND = 1008,
	/* A signature is valid for 28 days. */
	SIGNING_VALID = 4032,
	/* A signature's inception is backdated by 1 hour, for validators whose clock is slow. */
	SIGNING_BACKDATE = 6,
	/* A change reaches all resolvers in 8 days: the SOA's expire time, plus a day of TTL. */
	SIGNING_SPREAD = 1152,
	/* A change of the DS at the parent reaches all resolvers in 2 days. */
	SIGNING_PARENT = 288,
	/* An emergency rollover waits only 2 hours, twice the TTL of DNSKEY, instead of
	 * SIGNING_SPREAD. */
	SIGNING_EMERGENCY = 12,
};

struct signing_key {
	/* From this tick on, the parent may publish the key's DS. If this is the new key of a
	 * rollover, it also begins to sign then. */
	uint32_t ready;
	/* The tick at which the key's DS was seen at the parent, or 0 if it has not been yet. */
	uint32_t seen;
	uint16_t tag; /* RFC 4034 B; derived from the public key */
	uint8_t public[SIGNING_PUBLIC_LEN];
	uint8_t digest[SIGNING_DIGEST_LEN];
	uint8_t sealed[SIGNING_SEALED_LEN];
};

struct signing {
	/* The zone has no key if it is unsigned, two during a rollover, and otherwise one. */
	unsigned n_keys;
	/* DNSSEC is being turned off, so the CDS record asks the parent to delete the DS. */
	bool is_going_insecure;
	/* This is an emergency rollover, in which all names move to the new key at once. */
	bool is_emergency;
	/* The signing clock. It may lag behind real time, but is never set ahead of it. */
	uint32_t clock;
	/* The tick at which the parent was found to have no DS any more, or 0 until then. */
	uint32_t none;
	/* The tick at which the new key of a rollover had signed all names, or 0 until then. */
	uint32_t done;
	/* The inception of the signatures over DNSKEY, CDS and CDNSKEY, in seconds since 1970. */
	uint32_t inception_s;
	struct signing_key keys[SIGNING_KEYS_MAX]; /* the old one first */
};

enum signing_verb {
	SIGNING_TICK = 1,
	SIGNING_RESIGN = 2,
	SIGNING_ENABLE = 3,
	SIGNING_ROLL = 4,
	SIGNING_ROLL_NOW = 5,
	SIGNING_DS_SEEN = 6,
	SIGNING_DISABLE = 7,
	SIGNING_DS_NONE = 8,
	SIGNING_RESEAL = 9,
};

struct signing_command {
	enum signing_verb verb;
	uint32_t n_ticks; /* for SIGNING_TICK, the most that the clock may advance */
	/* For ENABLE, ROLL and ROLL_NOW, this is the new key. For RESEAL, it is one of the zone's
	 * keys, with its private key sealed again. */
	struct signing_key key;
};

/* The name _dnssec._registry. */
extern const struct blob signing_owner;

/* Decode the records at signing_owner. If there are none, *out has no keys.
 * @return false if they are malformed. */
MUST_CHECK bool signing_read(struct signing *out, struct blob rrsets);

/* Encode a state that has keys. @return rdata in arena. */
struct blob signing_encode(struct arena *arena, const struct signing *signing);

/* Whether two versions of the records at signing_owner differ only in that the
 * signing clock has advanced. @param arena for scratch. */
bool signing_is_tick(struct arena *arena, struct blob before, struct blob after);

/* Make a command the request's only change, allocated in arena. */
void signing_request(
    struct arena *arena, struct request *request, const struct signing_command *command);

/* Decode a command. @return false if it is malformed. */
MUST_CHECK bool signing_command_read(struct signing_command *out, struct blob rdata);

/* Write the rdata of a key's DNSKEY record (RFC 4034 2.1), and of its DS
 * record (5.1). */
void signing_dnskey(uint8_t out[SIGNING_DNSKEY_LEN], const struct signing_key *key);
void signing_ds(uint8_t out[SIGNING_DS_LEN], const struct signing_key *key);

/* Whether the registry derives records of this type from its keys. */
bool signing_is_key_type(uint16_t type);

/* The tick of a time. @param time_ms since 1970. */
static inline uint32_t
signing_tick_at(uint64_t time_ms)
{
	return (uint32_t)(time_ms / 1000 / SIGNING_TICK_S);
}

#endif
