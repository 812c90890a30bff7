/*
 * The fixture of the rules' tests: a zone (fake view), a request that is built
 * line by line as in nsupdate, and its outcome. Names are text in the zone
 * e164.example., relative or with a final dot.
 */
#ifndef UNIT_RULES_SCENE_H
#define UNIT_RULES_SCENE_H

#include "dns/rdata.h"
#include "rules/rules.h"
#include "unit/rules/fake_view.h"

#include <stdbool.h>

enum { SCENE_LINES_MAX = 8192 };

/* The rdata of lines that have none. */
static const struct blob none = { .data = NULL };

/* RCODEs, as nsupdate prints them. */
enum { NOERROR, FORMERR, NXDOMAIN = 3, REFUSED = 5, YXDOMAIN, YXRRSET, NXRRSET };

struct scene {
	struct fake_view fake;
	struct arena arena; /* of one request */
	struct dname apex;
	struct request request;
	uint64_t now_ms; /* slot time of the next request */
	struct reply_cache_view reply_cache;
	struct carrier_usage usage; /* of every carrier; applies if has_usage */
	bool has_usage;
	struct request_rr prereqs[SCENE_LINES_MAX];
	struct request_rr changes[SCENE_LINES_MAX];
	struct pin_result pin_results[REQUEST_PIN_RESULTS_MAX];
	struct outcome out;
	bool is_unforced;     /* the authority does not force by default */
	struct arena history; /* of the changesets */
	struct blob *slots;   /* [n]: the value of slot n + 1 */
	size_t n_slots;
	bool has_huge_blocks; /* too large for a search of the index */
	size_t n_slots_read;  /* by undos */
	uint64_t import;      /* a bit for each slot of one action */
};

/* An empty zone; the actor is the authority over UPDATE. */
struct scene *scene_create(void);

/* Make released numbers available at once. */
void scene_no_aging(struct scene *scene);

/* Fixtures: an empty zone; one in which carriers hold something; the end of
 * both. Pools 1.2 and 4.4; 1510 holds 3.2.1, with data and a PIN, and the block
 * *.5.2.1; 5678 holds 4.2.1 and the block *.6.2.1. The actor is 1510 then. */
int scene_setup(void **state);
int scene_setup_carriers(void **state);
int scene_teardown(void **state);

/* As scene_setup_carriers, but the pools allow 2 to 15 digits. So carriers can
 * take blocks, and new numbers can have extensions. */
int scene_setup_lengths(void **state);

/* From now on as the authority, or as a carrier's administrator. */
void scene_as_authority(struct scene *scene);
void scene_as(struct scene *scene, const char *ocn);
void scene_use_key(struct scene *scene, const char *name, enum role role, const char *ocn);

/* The PIN of a number, right or wrong, against the verifier that is there. */
void scene_pin(struct scene *scene, const char *number, bool is_right);

/* Set the PIN of a number: a verifier whose bytes are all `fill`. */
void scene_set_pin(struct scene *scene, const char *number, uint8_t fill);

/* A port code by its id: shown, and given out for as long as ttl says. */
void scene_code(struct scene *scene, const char *number, uint64_t id);
void scene_set_code(struct scene *scene, const char *number, uint64_t id, uint32_t ttl);

/* A key of an OCN: add it (as the handler makes it), and look at it. */
void scene_add_key(struct scene *scene, const char *name, const char *ocn);
bool scene_has_key(struct scene *scene, const char *name, const char *ocn, uint32_t version);

/* Whether a number has a PIN. */
bool scene_has_pin(struct scene *scene, const char *number);

/* Wrong PINs counted for a number and an OCN. */
unsigned scene_attempts(struct scene *scene, const char *number, const char *ocn);

/* Give all memory back. */
void scene_destroy(struct scene *scene);

/* Forget prerequisites and changes of the request. */
void scene_begin(struct scene *scene);

/* Owner form of a name. */
struct blob scene_owner(struct scene *scene, const char *name);

/* rdata in the scene's arena. */
struct blob scene_txt(struct scene *scene, const char *text);
struct blob scene_a(struct scene *scene, const char *four_bytes);
struct blob scene_name(struct scene *scene, const char *name);
struct blob scene_soa(struct scene *scene, const char *mname, uint32_t serial);
struct blob scene_naptr(
    struct scene *scene, unsigned preference, const char *services, const char *regexp);

/* Lines of the request. */
void scene_force(struct scene *scene); /* the prerequisite _force */
void scene_prereq(
    struct scene *scene, const char *name, uint16_t rclass, uint16_t type, struct blob rdata);
void scene_change(struct scene *scene, const char *name, uint16_t rclass, uint16_t type,
    uint32_t ttl, struct blob rdata);
void scene_add(
    struct scene *scene, const char *name, uint16_t type, struct blob rdata); /* TTL 300 */
void scene_add_txt(struct scene *scene, const char *name, const char *text);
void scene_delete_name(struct scene *scene, const char *name);
void scene_delete_type(struct scene *scene, const char *name, uint16_t type);
void scene_delete(struct scene *scene, const char *name, uint16_t type, struct blob rdata);

/* Validate, apply (with the serial), and begin the next request. @return
 * rcode. */
uint16_t scene_send(struct scene *scene);

/* The action id of the request in a slot, as text. */
const char *scene_action(struct scene *scene, size_t slot);

/* Send, and fail the test unless it ends like this, or is done. */
void scene_expect(struct scene *scene, int rcode, enum error_code error_code);
void scene_done(struct scene *scene);

/* Look at a name: has it this record, and how many of a type? */
bool scene_has(struct scene *scene, const char *name, uint16_t type, struct blob rdata);
bool scene_has_txt(struct scene *scene, const char *name, const char *text);
unsigned scene_count(struct scene *scene, const char *name, uint16_t type);
bool scene_is_empty(struct scene *scene, const char *name);
uint32_t scene_ttl(struct scene *scene, const char *name, uint16_t type);

#endif
