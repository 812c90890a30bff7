/*
 * See fixture.h.
 */
#include "unit/rules/fixture.h"

#include "model/soa.h"
#include "model/version.h"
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
fixture_use_scoped_key(struct fixture *fixture, const char *name, enum role role, const char *ocn,
    enum key_scope scope)
{
	struct actor *actor = &fixture->request.actor;
	uint8_t rdata[KEY_RDATA_MAX];
	struct owner owner;
	struct node node = { 0 };
	struct key_record key = { .version = 1,
		.state = KEY_ACTIVE,
		.role = role,
		.scope = scope,
		.algorithm = MAC_SHA256,
		.sealed = { (const uint8_t *)"sealed", 6 } };

	memcpy(key.ocn, ocn, strlen(ocn) + 1);
	*actor = (struct actor){ .role = role, .key_version = 1 };
	memcpy(actor->ocn, ocn, strlen(ocn) + 1);
	require(dname_parse(&actor->key, name, strlen(name), NULL) == OK);
	require(key_owner(&owner, &actor->key) == OK);
	const struct record record = { .type = TYPE_KEY_RECORD,
		.rdata = { rdata, key_encode(rdata, &key) } };
	require(rrsets_build(&fixture->arena, &node.rrsets, &record, 1) == OK);
	fake_view_put(&fixture->fake, owner_blob(&owner), &node);
}

void
fixture_use_key(struct fixture *fixture, const char *name, enum role role, const char *ocn)
{
	fixture_use_scoped_key(fixture, name, role, ocn, KEY_SCOPE_ALL);
}

struct fixture *
fixture_create(void)
{
	struct fixture *fixture = calloc(1, sizeof *fixture);

	require(fixture != NULL);
	fake_view_init(&fixture->fake);
	arena_init(&fixture->arena);
	arena_init(&fixture->history);
	require(dname_parse(&fixture->apex, "e164.example.", 13, NULL) == OK);
	fixture->request.channel = CHANNEL_UPDATE;
	fixture->now_ms = 1000000;
	fixture_as_authority(fixture);
	fixture_begin(fixture);
	return fixture;
}

void
fixture_no_aging(struct fixture *fixture)
{
	char pool[] = "0._pool";

	for (; pool[0] <= '9'; pool[0]++)
		fixture_add_txt(fixture, pool, "aging=0");
	require(fixture_send(fixture) == NOERROR);
}

int
fixture_setup(void **state)
{
	*state = fixture_create();
	return 0;
}

int
fixture_setup_carriers(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add(fixture, "@", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_add(fixture, "ns1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_add_txt(fixture, "12._pool", "pool=open");
	fixture_add_txt(fixture, "12._pool", "block-digits=1");
	fixture_add_txt(fixture, "12._pool", "aging=0");
	fixture_add_txt(fixture, "44._pool", "pool=open");
	fixture_add_txt(fixture, "44._pool", "block-digits=1");
	fixture_add_txt(fixture, "44._pool", "aging=0");
	fixture_add_txt(fixture, "1510._ocn", "name=One");
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=ACME");
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:123@example.net!"));
	fixture_add_txt(fixture, "3.2.1.w", "assignee=Jo");
	fixture_set_pin(fixture, "3.2.1", 7);
	fixture_add_txt(fixture, "*.5.2.1", "ocn=1510");
	fixture_add_txt(fixture, "4.2.1", "ocn=5678");
	fixture_add_txt(fixture, "*.6.2.1", "ocn=5678");
	require(fixture_send(fixture) == NOERROR);
	fixture_as(fixture, "1510");
	*state = fixture;
	return 0;
}

int
fixture_setup_lengths(void **state)
{
	const int failed = fixture_setup_carriers(state);
	struct fixture *fixture = *state;

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "digits=2-15");
	fixture_add_txt(fixture, "44._pool", "digits=2-15");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	return failed;
}

int
fixture_teardown(void **state)
{
	fixture_destroy(*state);
	return 0;
}

void
fixture_as_authority(struct fixture *fixture)
{
	fixture_use_key(fixture, "authority.", ROLE_AUTHORITY, "");
}

void
fixture_as(struct fixture *fixture, const char *ocn)
{
	char name[16];

	snprintf(name, sizeof name, "admin.%s.", ocn);
	fixture_use_key(fixture, name, ROLE_CARRIER, ocn);
}

static struct node
private_node(struct fixture *fixture, const char *number,
    void (*name_of)(struct owner *out, struct blob number))
{
	struct owner owner;

	name_of(&owner, fixture_owner(fixture, number));
	return fake_view_get(&fixture->fake, owner_blob(&owner));
}

static void
add_pin_result(
    struct fixture *fixture, const char *number, uint64_t verifier, enum pin_outcome outcome)
{
	require(fixture->request.n_pin_results < REQUEST_PIN_RESULTS_MAX);
	fixture->pin_results[fixture->request.n_pin_results++] = (struct pin_result){
		.number = fixture_owner(fixture, number),
		.verifier = verifier,
		.outcome = outcome,
	};
}

void
fixture_pin(struct fixture *fixture, const char *number, bool is_right)
{
	struct node node = private_node(fixture, number, pin_owner);
	struct pin_record pin;

	add_pin_result(fixture, number, pin_read(&pin, node.rrsets) == OK ? pin_id(&pin) : 0,
	    is_right ? PIN_IS_RIGHT : PIN_IS_WRONG);
}

void
fixture_code(struct fixture *fixture, const char *number, uint64_t id)
{
	add_pin_result(fixture, number, id, PIN_IS_CODE);
}

void
fixture_set_code(struct fixture *fixture, const char *number, uint64_t id, uint32_t ttl)
{
	const struct code_record code = { .id = id };
	uint8_t rdata[CODE_RDATA_LEN];
	char name[64];

	code_encode(rdata, &code);
	snprintf(name, sizeof name, "_code.%s", number);
	fixture_change(fixture, name, CLASS_IN, TYPE_CODE_RECORD, ttl,
	    (struct blob){ arena_copy(&fixture->arena, rdata, sizeof rdata), sizeof rdata });
}

void
fixture_set_pin(struct fixture *fixture, const char *number, uint8_t fill)
{
	struct pin_record pin = { .memory_kib = 19456, .passes = 2 };
	uint8_t rdata[PIN_RDATA_LEN];
	char name[64];

	memset(pin.salt, fill, sizeof pin.salt);
	memset(pin.hash, fill, sizeof pin.hash);
	pin_encode(rdata, &pin);
	snprintf(name, sizeof name, "_pin.%s", number);
	fixture_change(fixture, name, CLASS_IN, TYPE_PIN_RECORD, 0,
	    (struct blob){ arena_copy(&fixture->arena, rdata, sizeof rdata), sizeof rdata });
}

void
fixture_add_key(struct fixture *fixture, const char *name, const char *ocn)
{
	struct key_record key = { .version = 1,
		.state = KEY_ACTIVE,
		.role = ROLE_CARRIER,
		.algorithm = MAC_SHA256,
		.sealed = { (const uint8_t *)"sealed", 6 } };
	uint8_t *rdata = arena_alloc(&fixture->arena, KEY_RDATA_MAX);
	char owner[128];

	ocn_copy(key.ocn, blob_of_text(ocn));
	snprintf(owner, sizeof owner, "%s._key.%s._ocn", name, ocn);
	size_t len = key_encode(rdata, &key);
	fixture_add(fixture, owner, TYPE_KEY_RECORD, (struct blob){ rdata, len });
}

bool
fixture_has_key(struct fixture *fixture, const char *name, const char *ocn, uint32_t version)
{
	struct dname dname;
	struct owner owner;
	struct key_record key;

	require(dname_parse(&dname, name, strlen(name), NULL) == OK);
	require(key_owner(&owner, &dname) == OK);
	struct node node = fake_view_get(&fixture->fake, owner_blob(&owner));
	return key_read(&key, node.rrsets) == OK && key.version == version &&
	    key.state == KEY_ACTIVE && key.role == ROLE_CARRIER && strcmp(key.ocn, ocn) == 0;
}

bool
fixture_has_pin(struct fixture *fixture, const char *number)
{
	struct node node = private_node(fixture, number, pin_owner);
	struct pin_record pin;

	return pin_read(&pin, node.rrsets) == OK;
}

unsigned
fixture_attempts(struct fixture *fixture, const char *number, const char *ocn)
{
	struct node node = private_node(fixture, number, attempts_owner);
	struct attempts_record attempts;

	attempts_find(&attempts, node.rrsets, ocn, fixture->now_ms);
	return attempts.wrong;
}

void
fixture_destroy(struct fixture *fixture)
{
	fake_view_fini(&fixture->fake);
	arena_fini(&fixture->arena);
	arena_fini(&fixture->history);
	free(fixture->slots);
	free(fixture);
}

void
fixture_begin(struct fixture *fixture)
{
	fixture->request.prereqs = fixture->prereqs;
	fixture->request.changes = fixture->changes;
	fixture->request.n_prereqs = 0;
	fixture->request.n_changes = 0;
	fixture->request.pin_results = fixture->pin_results;
	fixture->request.n_pin_results = 0;
}

struct blob
fixture_owner(struct fixture *fixture, const char *name)
{
	struct dname dname;
	struct owner owner;

	if (strcmp(name, "@") == 0)
		return (struct blob){ .data = (const uint8_t *)"", .len = 0 };
	require(dname_parse(&dname, name, strlen(name), &fixture->apex) == OK);
	require(owner_from_dname(&owner, &dname, &fixture->apex) == OK);
	return (struct blob){ arena_copy(&fixture->arena, owner.bytes, owner.len), owner.len };
}

static struct blob
kept(struct fixture *fixture, const struct writer *w)
{
	require(!w->bad);
	return (struct blob){ arena_copy(&fixture->arena, w->start, writer_len(w)), writer_len(w) };
}

static void
write_string(struct writer *w, const char *text)
{
	write_u8(w, (uint8_t)strlen(text));
	write_bytes(w, text, strlen(text));
}

struct blob
fixture_txt(struct fixture *fixture, const char *text)
{
	uint8_t bytes[256];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_string(&w, text);
	return kept(fixture, &w);
}

struct blob
fixture_a(struct fixture *fixture, const char *four_bytes)
{
	return (struct blob){ arena_copy(&fixture->arena, four_bytes, 4), 4 };
}

static void
write_name(struct fixture *fixture, struct writer *w, const char *name)
{
	struct dname dname;

	require(dname_parse(&dname, name, strlen(name), &fixture->apex) == OK);
	write_bytes(w, dname.bytes, dname.len);
}

struct blob
fixture_name(struct fixture *fixture, const char *name)
{
	uint8_t bytes[DNAME_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_name(fixture, &w, name);
	return kept(fixture, &w);
}

struct blob
fixture_soa(struct fixture *fixture, const char *mname, uint32_t serial)
{
	uint8_t bytes[2 * DNAME_MAX + 20];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_name(fixture, &w, mname);
	write_name(fixture, &w, "hostmaster");
	write_u32(&w, serial);
	write_u32(&w, 3600);
	write_u32(&w, 900);
	write_u32(&w, 604800);
	write_u32(&w, 300);
	return kept(fixture, &w);
}

struct blob
fixture_naptr(
    struct fixture *fixture, unsigned preference, const char *services, const char *regexp)
{
	uint8_t bytes[800];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_u16(&w, 100);
	write_u16(&w, (uint16_t)preference);
	write_string(&w, "u");
	write_string(&w, services);
	write_string(&w, regexp);
	write_u8(&w, 0);
	return kept(fixture, &w);
}

void
fixture_prereq(
    struct fixture *fixture, const char *name, uint16_t rclass, uint16_t type, struct blob rdata)
{
	require(fixture->request.n_prereqs < FIXTURE_LINES_MAX);
	fixture->prereqs[fixture->request.n_prereqs++] =
	    (struct request_rr){ .owner = fixture_owner(fixture, name),
		    .rclass = rclass,
		    .type = type,
		    .rdata = rdata };
}

void
fixture_same_subscriber(struct fixture *fixture, const char *number)
{
	char name[64];

	snprintf(name, sizeof name, "_force.%s", number);
	fixture_prereq(fixture, name, CLASS_IN, TYPE_TXT, subscriber_answer_rdata(SUBSCRIBER_SAME));
}

void
fixture_force(struct fixture *fixture)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
}

void
fixture_change(struct fixture *fixture, const char *name, uint16_t rclass, uint16_t type,
    uint32_t ttl, struct blob rdata)
{
	require(fixture->request.n_changes < FIXTURE_LINES_MAX);
	fixture->changes[fixture->request.n_changes++] =
	    (struct request_rr){ .owner = fixture_owner(fixture, name),
		    .rclass = rclass,
		    .type = type,
		    .ttl = ttl,
		    .rdata = rdata };
}

void
fixture_add(struct fixture *fixture, const char *name, uint16_t type, struct blob rdata)
{
	fixture_change(fixture, name, CLASS_IN, type, 300, rdata);
}

void
fixture_add_txt(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
}

void
fixture_delete_name(struct fixture *fixture, const char *name)
{
	fixture_change(fixture, name, CLASS_ANY, TYPE_ANY, 0, none);
}

void
fixture_delete_type(struct fixture *fixture, const char *name, uint16_t type)
{
	fixture_change(fixture, name, CLASS_ANY, type, 0, none);
}

void
fixture_delete(struct fixture *fixture, const char *name, uint16_t type, struct blob rdata)
{
	fixture_change(fixture, name, CLASS_NONE, type, 0, rdata);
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
	struct fixture *fixture = arg;

	(void)arena;
	fixture->n_slots_read++;
	if (slot <= fixture->n_slots_expired || slot > fixture->n_slots)
		return ERR_NOT_FOUND;
	*value = fixture->slots[slot - 1];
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
action_in(const struct fixture *fixture, size_t slot)
{
	struct action action = { { 0 } };

	if (slot < 64 && (fixture->import >> slot & 1) != 0)
		slot = 0;
	put_u64(action.bytes, slot);
	return action;
}

const char *
fixture_action(struct fixture *fixture, size_t slot)
{
	const struct action action = action_in(fixture, slot);

	return action_format(arena_alloc(&fixture->arena, ACTION_TEXT), &action);
}

/* The index. A slot that a test has corrupted always matches. */
static enum status
find_slots(void *arg, const struct history_query *query)
{
	struct fixture *fixture = arg;

	if (fixture->has_huge_history ||
	    (fixture->has_huge_blocks && query->with_longer && query->n_numbers > 0))
		return ERR_TOO_LONG;
	for (size_t slot = fixture->n_slots; slot > query->after; slot--) {
		struct changeset_header header;
		const struct transaction *transactions;
		size_t n_transactions;
		if ((changeset_decode(&fixture->arena, &header, &transactions, &n_transactions,
			 fixture->slots[slot - 1]) != OK ||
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
	const struct fixture *fixture = arg;

	*slots = arena_alloc(arena, fixture->n_slots * sizeof **slots);
	*n = 0;
	for (size_t slot = 1; slot <= fixture->n_slots; slot++) {
		const struct action own = action_in(fixture, slot);
		if (action_equal(&own, action))
			(*slots)[(*n)++] = slot;
	}
	return OK;
}

/* Keep the changeset of the request, which has a slot of its own. */
static void
retain_history(struct fixture *fixture)
{
	const struct changeset_header header = { .version = VERSION_FIRST,
		.slot = fixture->n_slots + 1 };

	fixture->slots = realloc(fixture->slots, (fixture->n_slots + 1) * sizeof *fixture->slots);
	require(fixture->slots != NULL);
	require(changeset_encode(&fixture->history, &fixture->slots[fixture->n_slots++], &header,
		    &fixture->out.transaction, 1) == OK);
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
state_lengths(struct fixture *fixture)
{
	struct request *request = &fixture->request;
	struct number_reader *reader = number_reader_make(&fixture->arena, &fixture->fake.view);
	struct number_state state;
	char text[32];

	for (size_t i = 0; i < request->n_changes; i++) {
		if (adds(&request->changes[i], ATTRIBUTE_DIGITS))
			return;
	}
	for (size_t i = 0; i < request->n_changes && request->n_changes < FIXTURE_LINES_MAX; i++) {
		struct request_rr rr = request->changes[i];
		if (name_classify(rr.owner).kind != NAME_BLOCK || !adds(&rr, ATTRIBUTE_OCN) ||
		    number_state_find(&state, reader, subject_of(rr.owner)) != OK ||
		    state.digits.max != 0)
			continue;
		const unsigned n = tn_count(subject_of(rr.owner).tn);
		snprintf(text, sizeof text, "digits=%u-15", n < TN_DIGITS_MAX ? n + 1 : n);
		rr.rdata = fixture_txt(fixture, text);
		fixture->changes[request->n_changes++] = rr;
	}
}

/* The authority forces its requests, except in the tests about forcing. */
static void
force(struct fixture *fixture)
{
	struct request *request = &fixture->request;

	if (request->actor.role != ROLE_AUTHORITY || fixture->is_unforced ||
	    request->prereqs != fixture->prereqs) /* made by the program */
		return;
	for (size_t i = 0; i < request->n_prereqs; i++) {
		if (name_classify(request->prereqs[i].owner).kind == NAME_FORCE)
			return;
	}
	fixture_force(fixture);
	state_lengths(fixture);
}

uint16_t
fixture_send(struct fixture *fixture)
{
	const struct action action = action_in(fixture, fixture->n_slots + 1);

	action_assign(&fixture->request.id, &action);
	force(fixture);
	struct registrar_table registrars = { .n = 0 };
	const struct rules_env env = { .view = &fixture->fake.view,
		.apex = &fixture->apex,
		.now_ms = fixture->now_ms,
		.slot = fixture->n_slots + 1,
		.history = { .arg = fixture,
		    .changeset = read_history,
		    .find_slots = find_slots,
		    .find_action = find_action },
		.reply_cache = fixture->reply_cache,
		.quotas = { &fixture->usage, fixture->has_usage ? find_usage : NULL },
		.registrars = &registrars,
		.peers = fixture->peers,
		.read_certificate = fixture->read_certificate };

	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct fake_name *name = &fixture->fake.names[i];
		if (owner_is_at_or_below(name->owner, registrar_subtree()))
			require(registrar_table_apply(
				    &registrars, name->owner, name->node.rrsets) == OK);
	}

	require(rules_validate(&fixture->arena, &env, &fixture->request, &fixture->out) == OK);
	outcome_check_invariants(&fixture->out, &fixture->request);
	/* the other registrars accept whatever the rules produce */
	const char *error = verify_transactions(&fixture->arena,
	    &(struct verify_env){ .view = &fixture->fake.view }, &fixture->out.transaction, 1);
	require(error == NULL);
	retain_history(fixture);
	fake_view_apply(&fixture->fake, &fixture->out.transaction);
	if (fixture->out.serial_wanted != 0)
		fixture->fake.view.serial = fixture->out.serial_wanted;
	else if (fixture->out.is_public)
		fixture->fake.view.serial = serial_next(fixture->fake.view.serial);
	fixture_begin(fixture);
	return fixture->out.rcode;
}

void
fixture_expect(struct fixture *fixture, int rcode, enum error_code error_code)
{
	int got = fixture_send(fixture);

	if (got != rcode || fixture->out.error_code != error_code)
		fail_msg("rcode %d error code %s (%s), not %d %s", got,
		    error_code_id(fixture->out.error_code), fixture->out.reason.text, rcode,
		    error_code_id(error_code));
}

void
fixture_done(struct fixture *fixture)
{
	fixture_expect(fixture, NOERROR, ERROR_CODE_NONE);
}

static struct blob
served_at(struct fixture *fixture, const char *name)
{
	const struct node node =
	    fake_view_served(&fixture->fake, fixture_owner(fixture, name), &fixture->arena);

	return node_served(&fixture->arena, &node);
}

static bool
find_served(struct fixture *fixture, const char *name, uint16_t type, struct rrset *out)
{
	return rrset_find(served_at(fixture, name), type, out);
}

bool
fixture_has(struct fixture *fixture, const char *name, uint16_t type, struct blob rdata)
{
	struct rrset rrset;
	struct blob at;

	if (!find_served(fixture, name, type, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &at)) {
		if (rdata_equal(type, at, rdata))
			return true;
	}
	return false;
}

bool
fixture_has_txt(struct fixture *fixture, const char *name, const char *text)
{
	return fixture_has(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
}

unsigned
fixture_count(struct fixture *fixture, const char *name, uint16_t type)
{
	struct rrset rrset;

	return find_served(fixture, name, type, &rrset) ? rrset.count : 0;
}

bool
fixture_is_empty(struct fixture *fixture, const char *name)
{
	return served_at(fixture, name).len == 0;
}

uint32_t
fixture_ttl(struct fixture *fixture, const char *name, uint16_t type)
{
	struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, name));
	struct rrset rrset;

	return rrset_find(node.rrsets, type, &rrset) ? rrset.ttl : 0;
}

void
fixture_add_id(struct fixture *fixture, const char *name, size_t slot)
{
	char text[64];

	snprintf(text, sizeof text, "id=%s", fixture_action(fixture, slot));
	fixture_add_txt(fixture, name, text);
}
