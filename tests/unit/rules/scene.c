/*
 * See scene.h.
 */
#include "unit/rules/scene.h"

#include "model/soa.h"
#include "rules/history/verify.h"
#include "unit/unit.h"

#include "base/check.h"
#include "dns/name.h"
#include "model/failed_attempts.h"
#include "model/key.h"
#include "model/pin.h"
#include "rules/numbering/number_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Activate a key, and sign the following requests with it. */
void
scene_use_key(struct scene *scene, const char *name, enum role role, const char *ocn)
{
	struct actor *actor = &scene->request.actor;
	uint8_t rdata[KEY_RDATA_MAX];
	struct owner owner;
	struct node node = { 0 };
	struct key_record key = { .version = 1,
		.state = KEY_ACTIVE,
		.role = role,
		.algorithm = MAC_SHA256,
		.sealed = { (const uint8_t *)"sealed", 6 } };

	memcpy(key.ocn, ocn, strlen(ocn) + 1);
	*actor = (struct actor){ .role = role, .key_version = 1 };
	memcpy(actor->ocn, ocn, strlen(ocn) + 1);
	require(dname_parse(&actor->key, name, strlen(name), NULL) == OK);
	require(key_owner(&owner, &actor->key) == OK);
	const struct record record = { .type = TYPE_KEY_RECORD,
		.rdata = { rdata, key_encode(rdata, &key) } };
	require(rrsets_build(&scene->arena, &node.rrsets, &record, 1) == OK);
	fake_view_put(&scene->fake, owner_blob(&owner), &node);
}

struct scene *
scene_create(void)
{
	struct scene *scene = calloc(1, sizeof *scene);

	require(scene != NULL);
	fake_view_init(&scene->fake);
	arena_init(&scene->arena);
	arena_init(&scene->history);
	require(dname_parse(&scene->apex, "e164.example.", 13, NULL) == OK);
	scene->request.channel = CHANNEL_UPDATE;
	scene->now_ms = 1000000;
	scene_as_authority(scene);
	scene_begin(scene);
	return scene;
}

void
scene_no_aging(struct scene *scene)
{
	char pool[] = "0._pool";

	for (; pool[0] <= '9'; pool[0]++)
		scene_add_txt(scene, pool, "aging=0");
	require(scene_send(scene) == NOERROR);
}

int
scene_setup(void **state)
{
	*state = scene_create();
	return 0;
}

int
scene_setup_carriers(void **state)
{
	struct scene *scene = scene_create();

	scene_add(scene, "@", TYPE_NS, scene_name(scene, "ns1"));
	scene_add(scene, "ns1", TYPE_A, scene_a(scene, "\1\2\3\4"));
	scene_add_txt(scene, "12._pool", "pool=open");
	scene_add_txt(scene, "12._pool", "block=1");
	scene_add_txt(scene, "12._pool", "aging=0");
	scene_add_txt(scene, "44._pool", "pool=open");
	scene_add_txt(scene, "44._pool", "block=1");
	scene_add_txt(scene, "44._pool", "aging=0");
	scene_add_txt(scene, "1510._ocn", "name=One");
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_add_txt(scene, "3.2.1", "cnam=ACME");
	scene_add(scene, "3.2.1", TYPE_NAPTR,
	    scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:123@example.net!"));
	scene_add_txt(scene, "3.2.1.w", "assignee=Jo");
	scene_set_pin(scene, "3.2.1", 7);
	scene_add_txt(scene, "*.5.2.1", "ocn=1510");
	scene_add_txt(scene, "4.2.1", "ocn=5678");
	scene_add_txt(scene, "*.6.2.1", "ocn=5678");
	require(scene_send(scene) == NOERROR);
	scene_as(scene, "1510");
	*state = scene;
	return 0;
}

int
scene_setup_lengths(void **state)
{
	const int failed = scene_setup_carriers(state);
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "digits=2-15");
	scene_add_txt(scene, "44._pool", "digits=2-15");
	scene_done(scene);
	scene_as(scene, "1510");
	return failed;
}

int
scene_teardown(void **state)
{
	scene_destroy(*state);
	return 0;
}

void
scene_as_authority(struct scene *scene)
{
	scene_use_key(scene, "authority.", ROLE_AUTHORITY, "");
}

void
scene_as(struct scene *scene, const char *ocn)
{
	char name[16];

	snprintf(name, sizeof name, "admin.%s.", ocn);
	scene_use_key(scene, name, ROLE_CARRIER, ocn);
}

static struct node
private_node(
    struct scene *scene, const char *number, void (*name_of)(struct owner *out, struct blob number))
{
	struct owner owner;

	name_of(&owner, scene_owner(scene, number));
	return fake_view_get(&scene->fake, owner_blob(&owner));
}

static void
add_pin_result(struct scene *scene, const char *number, uint64_t verifier, enum pin_outcome outcome)
{
	require(scene->request.n_pin_results < REQUEST_PIN_RESULTS_MAX);
	scene->pin_results[scene->request.n_pin_results++] = (struct pin_result){
		.number = scene_owner(scene, number),
		.verifier = verifier,
		.outcome = outcome,
	};
}

void
scene_pin(struct scene *scene, const char *number, bool is_right)
{
	struct node node = private_node(scene, number, pin_owner);
	struct pin_record pin;

	add_pin_result(scene, number, pin_read(&pin, node.rrsets) == OK ? pin_id(&pin) : 0,
	    is_right ? PIN_IS_RIGHT : PIN_IS_WRONG);
}

void
scene_code(struct scene *scene, const char *number, uint64_t id)
{
	add_pin_result(scene, number, id, PIN_IS_CODE);
}

void
scene_set_code(struct scene *scene, const char *number, uint64_t id, uint32_t ttl)
{
	const struct code_record code = { .id = id };
	uint8_t rdata[CODE_RDATA_LEN];
	char name[64];

	code_encode(rdata, &code);
	snprintf(name, sizeof name, "_code.%s", number);
	scene_change(scene, name, CLASS_IN, TYPE_CODE_RECORD, ttl,
	    (struct blob){ arena_copy(&scene->arena, rdata, sizeof rdata), sizeof rdata });
}

void
scene_set_pin(struct scene *scene, const char *number, uint8_t fill)
{
	struct pin_record pin = { .memory_kib = 19456, .passes = 2 };
	uint8_t rdata[PIN_RDATA_LEN];
	char name[64];

	memset(pin.salt, fill, sizeof pin.salt);
	memset(pin.hash, fill, sizeof pin.hash);
	pin_encode(rdata, &pin);
	snprintf(name, sizeof name, "_pin.%s", number);
	scene_change(scene, name, CLASS_IN, TYPE_PIN_RECORD, 0,
	    (struct blob){ arena_copy(&scene->arena, rdata, sizeof rdata), sizeof rdata });
}

void
scene_add_key(struct scene *scene, const char *name, const char *ocn)
{
	struct key_record key = { .version = 1,
		.state = KEY_ACTIVE,
		.role = ROLE_CARRIER,
		.algorithm = MAC_SHA256,
		.sealed = { (const uint8_t *)"sealed", 6 } };
	uint8_t *rdata = arena_alloc(&scene->arena, KEY_RDATA_MAX);
	char owner[128];

	ocn_copy(key.ocn, blob_of_text(ocn));
	snprintf(owner, sizeof owner, "%s._key.%s._ocn", name, ocn);
	size_t len = key_encode(rdata, &key);
	scene_add(scene, owner, TYPE_KEY_RECORD, (struct blob){ rdata, len });
}

bool
scene_has_key(struct scene *scene, const char *name, const char *ocn, uint32_t version)
{
	struct dname dname;
	struct owner owner;
	struct key_record key;

	require(dname_parse(&dname, name, strlen(name), NULL) == OK);
	require(key_owner(&owner, &dname) == OK);
	struct node node = fake_view_get(&scene->fake, owner_blob(&owner));
	return key_read(&key, node.rrsets) == OK && key.version == version &&
	    key.state == KEY_ACTIVE && key.role == ROLE_CARRIER && strcmp(key.ocn, ocn) == 0;
}

bool
scene_has_pin(struct scene *scene, const char *number)
{
	struct node node = private_node(scene, number, pin_owner);
	struct pin_record pin;

	return pin_read(&pin, node.rrsets) == OK;
}

unsigned
scene_attempts(struct scene *scene, const char *number, const char *ocn)
{
	struct node node = private_node(scene, number, attempts_owner);
	struct attempts_record attempts;

	attempts_find(&attempts, node.rrsets, ocn, scene->now_ms);
	return attempts.wrong;
}

void
scene_destroy(struct scene *scene)
{
	fake_view_fini(&scene->fake);
	arena_fini(&scene->arena);
	arena_fini(&scene->history);
	free(scene->slots);
	free(scene);
}

void
scene_begin(struct scene *scene)
{
	scene->request.prereqs = scene->prereqs;
	scene->request.changes = scene->changes;
	scene->request.n_prereqs = 0;
	scene->request.n_changes = 0;
	scene->request.pin_results = scene->pin_results;
	scene->request.n_pin_results = 0;
}

struct blob
scene_owner(struct scene *scene, const char *name)
{
	struct dname dname;
	struct owner owner;

	if (strcmp(name, "@") == 0)
		return (struct blob){ .data = (const uint8_t *)"", .len = 0 };
	require(dname_parse(&dname, name, strlen(name), &scene->apex) == OK);
	require(owner_from_dname(&owner, &dname, &scene->apex) == OK);
	return (struct blob){ arena_copy(&scene->arena, owner.bytes, owner.len), owner.len };
}

static struct blob
kept(struct scene *scene, const struct writer *w)
{
	require(!w->bad);
	return (struct blob){ arena_copy(&scene->arena, w->start, writer_len(w)), writer_len(w) };
}

static void
write_string(struct writer *w, const char *text)
{
	write_u8(w, (uint8_t)strlen(text));
	write_bytes(w, text, strlen(text));
}

struct blob
scene_txt(struct scene *scene, const char *text)
{
	uint8_t bytes[256];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_string(&w, text);
	return kept(scene, &w);
}

struct blob
scene_a(struct scene *scene, const char *four_bytes)
{
	return (struct blob){ arena_copy(&scene->arena, four_bytes, 4), 4 };
}

static void
write_name(struct scene *scene, struct writer *w, const char *name)
{
	struct dname dname;

	require(dname_parse(&dname, name, strlen(name), &scene->apex) == OK);
	write_bytes(w, dname.bytes, dname.len);
}

struct blob
scene_name(struct scene *scene, const char *name)
{
	uint8_t bytes[DNAME_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_name(scene, &w, name);
	return kept(scene, &w);
}

struct blob
scene_soa(struct scene *scene, const char *mname, uint32_t serial)
{
	uint8_t bytes[2 * DNAME_MAX + 20];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_name(scene, &w, mname);
	write_name(scene, &w, "hostmaster");
	write_u32(&w, serial);
	write_u32(&w, 3600);
	write_u32(&w, 900);
	write_u32(&w, 604800);
	write_u32(&w, 300);
	return kept(scene, &w);
}

struct blob
scene_naptr(struct scene *scene, unsigned preference, const char *services, const char *regexp)
{
	uint8_t bytes[800];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_u16(&w, 100);
	write_u16(&w, (uint16_t)preference);
	write_string(&w, "u");
	write_string(&w, services);
	write_string(&w, regexp);
	write_u8(&w, 0);
	return kept(scene, &w);
}

void
scene_prereq(
    struct scene *scene, const char *name, uint16_t rclass, uint16_t type, struct blob rdata)
{
	require(scene->request.n_prereqs < SCENE_LINES_MAX);
	scene->prereqs[scene->request.n_prereqs++] = (struct request_rr){
		.owner = scene_owner(scene, name), .rclass = rclass, .type = type, .rdata = rdata
	};
}

void
scene_force(struct scene *scene)
{
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
}

void
scene_change(struct scene *scene, const char *name, uint16_t rclass, uint16_t type, uint32_t ttl,
    struct blob rdata)
{
	require(scene->request.n_changes < SCENE_LINES_MAX);
	scene->changes[scene->request.n_changes++] =
	    (struct request_rr){ .owner = scene_owner(scene, name),
		    .rclass = rclass,
		    .type = type,
		    .ttl = ttl,
		    .rdata = rdata };
}

void
scene_add(struct scene *scene, const char *name, uint16_t type, struct blob rdata)
{
	scene_change(scene, name, CLASS_IN, type, 300, rdata);
}

void
scene_add_txt(struct scene *scene, const char *name, const char *text)
{
	scene_add(scene, name, TYPE_TXT, scene_txt(scene, text));
}

void
scene_delete_name(struct scene *scene, const char *name)
{
	scene_change(scene, name, CLASS_ANY, TYPE_ANY, 0, none);
}

void
scene_delete_type(struct scene *scene, const char *name, uint16_t type)
{
	scene_change(scene, name, CLASS_ANY, type, 0, none);
}

void
scene_delete(struct scene *scene, const char *name, uint16_t type, struct blob rdata)
{
	scene_change(scene, name, CLASS_NONE, type, 0, rdata);
}

static void
find_usage(void *arg, const char *ocn, struct carrier_usage *out)
{
	require(strlen(ocn) <= OCN_MAX);
	*out = *(const struct carrier_usage *)arg;
}

static enum status
read_history(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	struct scene *scene = arg;

	(void)arena;
	scene->n_slots_read++;
	if (slot == 0 || slot > scene->n_slots)
		return ERR_NOT_FOUND;
	*value = scene->slots[slot - 1];
	return OK;
}

static bool
is_wanted(struct tn number, const struct history_query *query)
{
	for (size_t i = 0; i < query->n_numbers; i++) {
		const struct tn tn = query->numbers[i];
		if (tn_is_prefix(tn, number) &&
		    (query->with_longer || tn_count(tn) == tn_count(number)))
			return true;
	}
	return query->n_numbers == 0;
}

static bool
matches(const struct transaction *transaction, const struct history_query *query)
{
	struct event_reader reader;
	struct history_event event;
	struct owner space;

	events_begin(&reader, transaction->events);
	while (events_next(&reader, &event)) {
		if (is_wanted(event.number, query))
			return true;
	}
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct blob name = subject_name(&space, transaction->changes[i].owner);
		if (name.len > 0 && is_wanted(subject_of(name).tn, query))
			return true;
	}
	return false;
}

static struct action
action_in(const struct scene *scene, size_t slot)
{
	struct action action = { { 0 } };

	if (slot < 64 && (scene->import >> slot & 1) != 0)
		slot = 0;
	put_u64(action.bytes, slot);
	return action;
}

const char *
scene_action(struct scene *scene, size_t slot)
{
	const struct action action = action_in(scene, slot);

	return action_format(arena_alloc(&scene->arena, ACTION_TEXT), &action);
}

/* The index. A slot that a test has corrupted always matches. */
static enum status
find_slots(void *arg, const struct history_query *query)
{
	struct scene *scene = arg;

	if (scene->has_huge_blocks && query->with_longer && query->n_numbers > 0)
		return ERR_TOO_LONG;
	for (size_t slot = scene->n_slots; slot > query->after; slot--) {
		struct changeset_header header;
		const struct transaction *transactions;
		size_t n_transactions;
		if ((changeset_decode(&scene->arena, &header, &transactions, &n_transactions,
			 scene->slots[slot - 1]) != OK ||
			matches(&transactions[0], query)) &&
		    !query->visit(query->arg, slot))
			break;
	}
	return OK;
}

static enum status
find_action(
    void *arg, const struct action *action, struct arena *arena, uint64_t **slots, size_t *n)
{
	const struct scene *scene = arg;

	*slots = arena_alloc(arena, scene->n_slots * sizeof **slots);
	*n = 0;
	for (size_t slot = 1; slot <= scene->n_slots; slot++) {
		const struct action own = action_in(scene, slot);
		if (action_equal(&own, action))
			(*slots)[(*n)++] = slot;
	}
	return OK;
}

/* Keep the changeset of the request, which has a slot of its own. */
static void
retain_history(struct scene *scene)
{
	const struct changeset_header header = { .slot = scene->n_slots + 1 };

	scene->slots = realloc(scene->slots, (scene->n_slots + 1) * sizeof *scene->slots);
	require(scene->slots != NULL);
	require(changeset_encode(&scene->history, &scene->slots[scene->n_slots++], &header,
		    &scene->out.transaction, 1) == OK);
}

static bool
adds(const struct request_rr *rr, enum attribute_id id)
{
	struct blob value;

	return rr->rclass == CLASS_IN && rr->type == TYPE_TXT && rr->rdata.len > 0 &&
	    attribute_is(rr->rdata, id, &value);
}

/* Most tests have short numbers of any length. State that for each new block without a length. */
static void
state_lengths(struct scene *scene)
{
	struct request *request = &scene->request;
	struct number_reader *reader = number_reader_make(&scene->arena, &scene->fake.view);
	struct number_state state;
	char text[32];

	for (size_t i = 0; i < request->n_changes; i++) {
		if (adds(&request->changes[i], ATTRIBUTE_DIGITS))
			return;
	}
	for (size_t i = 0; i < request->n_changes && request->n_changes < SCENE_LINES_MAX; i++) {
		struct request_rr rr = request->changes[i];
		if (name_classify(rr.owner).kind != NAME_BLOCK || !adds(&rr, ATTRIBUTE_OCN) ||
		    number_state_find(&state, reader, subject_of(rr.owner)) != OK ||
		    state.digits.max != 0)
			continue;
		const unsigned n = tn_count(subject_of(rr.owner).tn);
		snprintf(text, sizeof text, "digits=%u-15", n < TN_DIGITS_MAX ? n + 1 : n);
		rr.rdata = scene_txt(scene, text);
		scene->changes[request->n_changes++] = rr;
	}
}

/* The authority forces its requests, except in the tests about forcing. */
static void
force(struct scene *scene)
{
	struct request *request = &scene->request;

	if (request->actor.role != ROLE_AUTHORITY || scene->is_unforced ||
	    request->prereqs != scene->prereqs) /* made by the program */
		return;
	for (size_t i = 0; i < request->n_prereqs; i++) {
		if (name_classify(request->prereqs[i].owner).kind == NAME_FORCE)
			return;
	}
	scene_force(scene);
	state_lengths(scene);
}

uint16_t
scene_send(struct scene *scene)
{
	const struct action action = action_in(scene, scene->n_slots + 1);

	action_assign(&scene->request.id, &action);
	force(scene);
	struct registrar_table registrars = { .n = 0 };
	const struct rules_env env = { .view = &scene->fake.view,
		.apex = &scene->apex,
		.now_ms = scene->now_ms,
		.slot = scene->n_slots + 1,
		.history = { .arg = scene,
		    .changeset = read_history,
		    .find_slots = find_slots,
		    .find_action = find_action },
		.reply_cache = scene->reply_cache,
		.quotas = { &scene->usage, scene->has_usage ? find_usage : NULL },
		.registrars = &registrars };

	for (size_t i = 0; i < scene->fake.n; i++) {
		const struct fake_name *name = &scene->fake.names[i];
		if (owner_is_at_or_below(name->owner, registrar_subtree()))
			require(registrar_table_apply(
				    &registrars, name->owner, name->node.rrsets) == OK);
	}

	require(rules_validate(&scene->arena, &env, &scene->request, &scene->out) == OK);
	outcome_check_invariants(&scene->out, &scene->request);
	/* the other registrars accept whatever the rules produce */
	const char *error = verify_transactions(&scene->arena,
	    &(struct verify_env){ .view = &scene->fake.view }, &scene->out.transaction, 1);
	require(error == NULL);
	retain_history(scene);
	fake_view_apply(&scene->fake, &scene->out.transaction);
	if (scene->out.serial_wanted != 0)
		scene->fake.view.serial = scene->out.serial_wanted;
	else if (scene->out.is_public)
		scene->fake.view.serial = serial_next(scene->fake.view.serial);
	scene_begin(scene);
	return scene->out.rcode;
}

void
scene_expect(struct scene *scene, int rcode, enum error_code error_code)
{
	int got = scene_send(scene);

	if (got != rcode || scene->out.error_code != error_code)
		fail_msg("rcode %d error code %s (%s), not %d %s", got,
		    error_code_id(scene->out.error_code), scene->out.reason.text, rcode,
		    error_code_id(error_code));
}

void
scene_done(struct scene *scene)
{
	scene_expect(scene, NOERROR, ERROR_CODE_NONE);
}

static struct blob
served_at(struct scene *scene, const char *name)
{
	const struct node node =
	    fake_view_served(&scene->fake, scene_owner(scene, name), &scene->arena);

	return node_served(&scene->arena, &node);
}

static bool
find_served(struct scene *scene, const char *name, uint16_t type, struct rrset *out)
{
	return rrset_find(served_at(scene, name), type, out);
}

bool
scene_has(struct scene *scene, const char *name, uint16_t type, struct blob rdata)
{
	struct rrset rrset;
	struct blob at;

	if (!find_served(scene, name, type, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &at)) {
		if (rdata_equal(type, at, rdata))
			return true;
	}
	return false;
}

bool
scene_has_txt(struct scene *scene, const char *name, const char *text)
{
	return scene_has(scene, name, TYPE_TXT, scene_txt(scene, text));
}

unsigned
scene_count(struct scene *scene, const char *name, uint16_t type)
{
	struct rrset rrset;

	return find_served(scene, name, type, &rrset) ? rrset.count : 0;
}

bool
scene_is_empty(struct scene *scene, const char *name)
{
	return served_at(scene, name).len == 0;
}

uint32_t
scene_ttl(struct scene *scene, const char *name, uint16_t type)
{
	struct node node = fake_view_get(&scene->fake, scene_owner(scene, name));
	struct rrset rrset;

	return rrset_find(node.rrsets, type, &rrset) ? rrset.ttl : 0;
}
