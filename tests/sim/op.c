/*
 * See op.h. Names and fixed records are made once for the process.
 */
#include "op.h"

#include "world.h"

#include "base/check.h"
#include "model/pin.h"
#include "model/registrar.h"
#include "model/signing.h"
#include "unit/rules/fixture.h"

#include <stdio.h>
#include <string.h>

enum { ATTRIBUTES = 4, LINES_MAX = 3, TICKS_BEHIND = 3 };

static struct {
	struct fixture *fixture; /* NULL: not made yet */
	struct actor actors[CARRIERS + 1];
	struct actor authority;
	struct blob numbers[NUMBERS];
	struct blob pins[NUMBERS]; /* _pin.N */
	struct blob blocks[BLOCKS];
	struct blob has[BLOCKS]; /* _has.*.P */
	struct blob ocn[CARRIERS + 1];
	struct blob released;
	struct blob tick; /* the order */
	struct blob attributes[ATTRIBUTES];
} fixed;

/* Owner of a number. */
static struct blob
digits_owner(const char *in_front, const char *digits)
{
	char name[64];
	size_t at = (size_t)snprintf(name, sizeof name, "%s", in_front);

	for (size_t i = strlen(digits); i > 0; i--)
		at += (size_t)snprintf(
		    name + at, sizeof name - at, "%c%s", digits[i - 1], i > 1 ? "." : "");
	return fixture_owner(fixed.fixture, name);
}

static void
make_names(void)
{
	static const char *const blocks[] = { "12015550", "12015551" };
	char digits[16];
	char text[32];

	for (unsigned i = 0; i < BLOCKS; i++) {
		fixed.blocks[i] = digits_owner("*.", blocks[i]);
		fixed.has[i] = digits_owner("_has.*.", blocks[i]);
	}
	for (unsigned i = 0; i < NUMBERS; i++) {
		snprintf(digits, sizeof digits, "%s%03u",
		    i / BLOCK_NUMBERS < BLOCKS ? blocks[i / BLOCK_NUMBERS] : "12015559", i);
		fixed.numbers[i] = digits_owner("", digits);
		fixed.pins[i] = digits_owner("_pin.", digits);
	}
	for (unsigned i = 0; i < ATTRIBUTES; i++) {
		snprintf(text, sizeof text, "cnam=NAME %u", i);
		fixed.attributes[i] = fixture_txt(fixed.fixture, text);
	}
	fixed.released = fixture_txt(fixed.fixture, "status=released");
}

static struct blob
order_of(enum signing_verb verb)
{
	const struct signing_command order = { .verb = verb, .n_ticks = 1 };
	struct request request;

	signing_request(&fixed.fixture->arena, &request, &order);
	return request.changes[0].rdata;
}

static void
sign_zone(void)
{
	struct fixture *fixture = fixed.fixture;
	const enum channel channel = fixture->request.channel;

	fixture->request.channel = CHANNEL_CONTROL;
	fixture->now_ms = EPOCH_MS - TICKS_BEHIND * SIGNING_TICK_S * 1000;
	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns"));
	require(fixture_send(fixture) == 0);
	fixture_change(fixture, "_dnssec._registry", CLASS_IN, TYPE_SIGNING_COMMAND, 0,
	    order_of(SIGNING_ENABLE));
	require(fixture_send(fixture) == 0);
	fixture->request.channel = channel;
	fixed.tick = order_of(SIGNING_TICK);
}

static void
make_fixed(void)
{
	char text[16];

	fixed.fixture = fixture_create();
	make_names();
	fixture_add_txt(fixed.fixture, "1201555._pool", "pool=open");
	fixture_add_txt(fixed.fixture, "1201555._pool", "digits=11");
	fixture_add_txt(fixed.fixture, "1201555._pool", "aging=0");
	require(fixture_send(fixed.fixture) == 0);
	sign_zone();
	fixture_as_authority(fixed.fixture);
	fixed.authority = fixed.fixture->request.actor;
	fixed.actors[0] = (struct actor){ .role = ROLE_REGISTRAR, .registrar = "r1" };
	for (unsigned i = 1; i <= CARRIERS; i++) {
		snprintf(text, sizeof text, "100%u", i);
		fixture_as(fixed.fixture, text);
		fixed.actors[i] = fixed.fixture->request.actor;
		snprintf(text, sizeof text, "ocn=100%u", i);
		fixed.ocn[i] = fixture_txt(fixed.fixture, text);
	}
}

void
op_zone(struct zone *out)
{
	if (fixed.fixture == NULL)
		make_fixed();
	const struct saved_zone zone = { .names = fixed.fixture->fake.names,
		.n = fixed.fixture->fake.n,
		.n_asterisks = fixed.fixture->fake.n_asterisks,
		.at.serial = 1 };
	zone_restore(out, &zone);
}

/* Add a line to the request. */
struct update_builder {
	struct request_rr *at;
	size_t n;
};

static void
line(struct update_builder *lines, struct blob owner, uint16_t rclass, uint16_t type,
    struct blob rdata)
{
	require(lines->n < LINES_MAX);
	lines->at[lines->n++] = (struct request_rr){ .owner = owner,
		.rclass = rclass,
		.type = type,
		.rdata = rdata,
		.ttl = rclass == CLASS_IN && type == TYPE_TXT ? 300 : 0 };
}

static const struct blob nothing = { .data = NULL };

/* A verifier with the index of the operation as id and the PIN as hash. */
static struct blob
verifier(const struct op *op, struct arena *arena)
{
	struct pin_record pin = { .memory_kib = 19456, .passes = 2 };
	uint8_t *rdata = arena_alloc(arena, PIN_RDATA_LEN);

	put_u32(pin.salt, op->index);
	pin.hash[0] = (uint8_t)op->pin;
	pin_encode(rdata, &pin);
	return (struct blob){ rdata, PIN_RDATA_LEN };
}

static void
change_registrar(struct update_builder *lines, const struct op *op, struct arena *arena)
{
	static const enum registrar_state states[] = {
		[OP_INVITE] = REGISTRAR_INVITED,
		[OP_JOIN] = REGISTRAR_JOINING,
		[OP_VOTER] = REGISTRAR_VOTER,
		[OP_REMOVE] = REGISTRAR_REMOVED,
	};
	const struct registrar_record record = { .id = op->what, .state = states[op->kind] };
	uint8_t *rdata = arena_alloc(arena, REGISTRAR_RDATA_MAX);
	struct owner owner;
	char name[16];

	size_t len = registrar_encode(rdata, &record);
	snprintf(name, sizeof name, "r%u", op->what);
	require(registrar_owner(&owner, name) == OK);
	struct blob kept = { arena_copy(arena, owner.bytes, owner.len), owner.len };
	line(lines, kept, CLASS_ANY, TYPE_REGISTRAR_RECORD, nothing);
	line(lines, kept, CLASS_IN, TYPE_REGISTRAR_RECORD, (struct blob){ rdata, len });
}

static void
make_lines(const struct op *op, struct arena *arena, struct update_builder *prereqs,
    struct update_builder *changes)
{
	struct blob number = fixed.numbers[op->what % NUMBERS];
	struct blob block = fixed.blocks[op->what % BLOCKS];
	struct blob ocn = fixed.ocn[op->carrier];

	switch (op->kind) {
	case OP_ALLOCATE:
		line(prereqs, number, CLASS_NONE, TYPE_ANY, nothing);
		line(changes, number, CLASS_IN, TYPE_TXT, ocn);
		return;
	case OP_ALLOCATE_BLOCK:
		line(prereqs, block, CLASS_NONE, TYPE_ANY, nothing);
		line(changes, block, CLASS_IN, TYPE_TXT, ocn);
		return;
	case OP_RELEASE:
		line(changes, number, CLASS_IN, TYPE_TXT, fixed.released);
		return;
	case OP_RELEASE_BLOCK:
		line(prereqs, fixed.has[op->what], CLASS_IN, TYPE_TXT, ocn);
		prereqs->at[0].ttl = 0;
		line(changes, block, CLASS_IN, TYPE_TXT, fixed.released);
		return;
	case OP_SET:
		line(changes, number, CLASS_IN, TYPE_TXT, fixed.attributes[op->index % ATTRIBUTES]);
		return;
	case OP_SET_PIN:
		line(changes, fixed.pins[op->what], CLASS_IN, TYPE_PIN_RECORD, verifier(op, arena));
		return;
	case OP_PORT:
		line(changes, number, CLASS_IN, TYPE_TXT, ocn);
		return;
	case OP_TICK:
		line(changes, signing_owner, CLASS_IN, TYPE_SIGNING_COMMAND, fixed.tick);
		return;
	case OP_INVITE:
	case OP_JOIN:
	case OP_VOTER:
	case OP_REMOVE:
		change_registrar(changes, op, arena);
		return;
	}
}

void
op_make(struct op *op, struct arena *arena)
{
	struct update_builder prereqs = { arena_alloc(arena, LINES_MAX * sizeof *prereqs.at), 0 };
	struct update_builder changes = { arena_alloc(arena, LINES_MAX * sizeof *changes.at), 0 };
	struct request *request = &op->request;

	make_lines(op, arena, &prereqs, &changes);
	*request = (struct request){
		.channel = op->carrier == 0 ? CHANNEL_CONTROL : CHANNEL_UPDATE,
		.actor = op->kind == OP_RELEASE_BLOCK ? fixed.authority : fixed.actors[op->carrier],
		.time_signed_s = op->signed_s,
		.fudge_s = FUDGE_MAX_S,
		.prereqs = prereqs.at,
		.n_prereqs = prereqs.n,
		.changes = changes.at,
		.n_changes = changes.n,
	};
	put_u32(request->id.bytes, op->index);
	request->id.bytes[4] = 1;
}

const struct dname *
op_apex(void)
{
	return &fixed.fixture->apex;
}

unsigned
op_of_cached_reply(const struct cached_reply *cached_reply)
{
	struct reader r = reader_make(cached_reply->id.bytes, 4);

	return read_u32(&r);
}

struct sim_pin_result
op_check_pin(const struct op *op, const struct zone *zone)
{
	struct sim_pin_result pin_result = { 0 };
	struct pin_record pin;
	struct owner owner;

	pin_owner(&owner, fixed.numbers[op->what]);
	struct node node = fake_view_get(&zone->fake, owner_blob(&owner));
	if (pin_read(&pin, node.rrsets) != OK)
		return pin_result;
	pin_result.verifier = pin_id(&pin);
	pin_result.is_right = pin.hash[0] == op->pin;
	return pin_result;
}

struct request
op_request(const struct op *op, const struct sim_pin_result *pin_result, struct pin_result *space)
{
	struct request request = op->request;

	if (op->kind != OP_PORT)
		return request;
	*space = (struct pin_result){ .number = fixed.numbers[op->what],
		.verifier = pin_result->verifier,
		.outcome = pin_result->is_right ? PIN_IS_RIGHT : PIN_IS_WRONG };
	request.pin_results = space;
	request.n_pin_results = 1;
	return request;
}

char *
op_text(char *out, size_t cap, const struct op *op)
{
	static const char *const texts[] = {
		[OP_ALLOCATE] = "allocates number",
		[OP_ALLOCATE_BLOCK] = "allocates block",
		[OP_RELEASE] = "releases number",
		[OP_RELEASE_BLOCK] = "has the authority withdraw its block",
		[OP_SET] = "sets an attribute of number",
		[OP_SET_PIN] = "sets the PIN of number",
		[OP_PORT] = "ports number",
		[OP_TICK] = "moves the signing clock by",
		[OP_INVITE] = "invites registrar",
		[OP_JOIN] = "lets follow registrar",
		[OP_VOTER] = "makes a voter of",
		[OP_REMOVE] = "removes registrar",
	};

	snprintf(out, cap, "request %u: carrier %u %s %u", op->index, op->carrier, texts[op->kind],
	    op->what);
	return out;
}
