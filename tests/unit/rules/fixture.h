/*
 * The fixture of the rules' tests: a zone (fake view), a request that is built
 * line by line as in nsupdate, and its outcome. Names are text in the zone
 * e164.example., relative or with a final dot.
 */
#ifndef UNIT_RULES_FIXTURE_H
#define UNIT_RULES_FIXTURE_H

#include "dns/rdata.h"
#include "model/key.h"
#include "rules/rules.h"
#include "unit/rules/fake_view.h"

#include <stdbool.h>

enum { FIXTURE_LINES_MAX = 8192 };

/* The rdata of lines that have none. */
static const struct blob none = { .data = NULL };

/* RCODEs, as nsupdate prints them. */
enum { NOERROR, FORMERR, NXDOMAIN = 3, REFUSED = 5, YXDOMAIN, YXRRSET, NXRRSET };

struct fixture {
	struct fake_view fake;
	struct arena arena; /* of one request */
	struct dname apex;
	struct request request;
	uint64_t now_ms; /* slot time of the next request */
	struct reply_cache_view reply_cache;
	struct carrier_usage usage; /* of every carrier; applies if has_usage */
	bool has_usage;
	struct peers_view peers;
	const char *(*read_certificate)(
	    struct certificate *out, struct arena *arena, struct blob rdata);
	struct request_rr prereqs[FIXTURE_LINES_MAX];
	struct request_rr changes[FIXTURE_LINES_MAX];
	struct pin_result pin_results[REQUEST_PIN_RESULTS_MAX];
	struct outcome out;
	bool is_unforced;     /* the authority does not force by default */
	struct arena history; /* of the changesets */
	struct blob *slots;   /* [n]: the value of slot n + 1 */
	size_t n_slots;
	bool has_huge_blocks;   /* too large for a search of the index */
	bool has_huge_history;  /* so is every number */
	size_t n_slots_expired; /* the oldest ones */
	size_t n_slots_read;    /* by undos */
	uint64_t import;        /* a bit for each slot of one action */
};

/* An empty zone; the actor is the authority over UPDATE. */
struct fixture *fixture_create(void);

/* Make released numbers available at once. */
void fixture_no_aging(struct fixture *fixture);

/* Fixtures: an empty zone; one in which carriers hold something; the end of
 * both. Pools 1.2 and 4.4; 1510 holds 3.2.1, with data and a PIN, and the block
 * *.5.2.1; 5678 holds 4.2.1 and the block *.6.2.1. The actor is 1510 then. */
int fixture_setup(void **state);
int fixture_setup_carriers(void **state);
int fixture_teardown(void **state);

/* As fixture_setup_carriers, but the pools allow 2 to 15 digits. So carriers can
 * take blocks, and new numbers can have extensions. */
int fixture_setup_lengths(void **state);

/* From now on as the authority, or as a carrier's administrator. */
void fixture_as_authority(struct fixture *fixture);
void fixture_as(struct fixture *fixture, const char *ocn);
void fixture_use_key(struct fixture *fixture, const char *name, enum role role, const char *ocn);
void fixture_use_scoped_key(struct fixture *fixture, const char *name, enum role role,
    const char *ocn, enum key_scope scope);

/* The PIN of a number, right or wrong, against the verifier that is there. */
void fixture_pin(struct fixture *fixture, const char *number, bool is_right);

/* Set the PIN of a number: a verifier whose bytes are all `fill`. */
void fixture_set_pin(struct fixture *fixture, const char *number, uint8_t fill);

/* A port code by its id: shown, and given out for as long as ttl says. */
void fixture_code(struct fixture *fixture, const char *number, uint64_t id);
void fixture_set_code(struct fixture *fixture, const char *number, uint64_t id, uint32_t ttl);

/* A key of an OCN: add it (as the handler makes it), and look at it. */
void fixture_add_key(struct fixture *fixture, const char *name, const char *ocn);
bool fixture_has_key(struct fixture *fixture, const char *name, const char *ocn, uint32_t version);

/* Whether a number has a PIN. */
bool fixture_has_pin(struct fixture *fixture, const char *number);

/* Wrong PINs counted for a number and an OCN. */
unsigned fixture_attempts(struct fixture *fixture, const char *number, const char *ocn);

/* Give all memory back. */
void fixture_destroy(struct fixture *fixture);

/* Forget prerequisites and changes of the request. */
void fixture_begin(struct fixture *fixture);

/* Owner form of a name. */
struct blob fixture_owner(struct fixture *fixture, const char *name);

/* rdata in the fixture's arena. */
struct blob fixture_txt(struct fixture *fixture, const char *text);
struct blob fixture_a(struct fixture *fixture, const char *four_bytes);
struct blob fixture_name(struct fixture *fixture, const char *name);
struct blob fixture_soa(struct fixture *fixture, const char *mname, uint32_t serial);
struct blob fixture_naptr(
    struct fixture *fixture, unsigned preference, const char *services, const char *regexp);

/* Lines of the request. */
void fixture_force(struct fixture *fixture); /* the prerequisite _force */
/* Say that a changed name at this number, such as "3.2.1", is the same subscriber's. */
void fixture_same_subscriber(struct fixture *fixture, const char *number);
void fixture_prereq(
    struct fixture *fixture, const char *name, uint16_t rclass, uint16_t type, struct blob rdata);
void fixture_change(struct fixture *fixture, const char *name, uint16_t rclass, uint16_t type,
    uint32_t ttl, struct blob rdata);
void fixture_add(
    struct fixture *fixture, const char *name, uint16_t type, struct blob rdata); /* TTL 300 */
void fixture_add_txt(struct fixture *fixture, const char *name, const char *text);
void fixture_delete_name(struct fixture *fixture, const char *name);
void fixture_delete_type(struct fixture *fixture, const char *name, uint16_t type);
void fixture_delete(struct fixture *fixture, const char *name, uint16_t type, struct blob rdata);

/* Validate, apply (with the serial), and begin the next request. @return
 * rcode. */
uint16_t fixture_send(struct fixture *fixture);

/* The action id of the request in a slot, as text. */
const char *fixture_action(struct fixture *fixture, size_t slot);

/* Add the id of the request in a slot, as a step of its order does. */
void fixture_add_id(struct fixture *fixture, const char *name, size_t slot);

/* Send, and fail the test unless it ends like this, or is done. */
void fixture_expect(struct fixture *fixture, int rcode, enum error_code error_code);
void fixture_done(struct fixture *fixture);

/* Look at a name: has it this record, and how many of a type? */
bool fixture_has(struct fixture *fixture, const char *name, uint16_t type, struct blob rdata);
bool fixture_has_txt(struct fixture *fixture, const char *name, const char *text);
unsigned fixture_count(struct fixture *fixture, const char *name, uint16_t type);
bool fixture_is_empty(struct fixture *fixture, const char *name);
uint32_t fixture_ttl(struct fixture *fixture, const char *name, uint16_t type);

#endif
