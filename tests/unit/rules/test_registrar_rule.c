/*
 * registrar, registrar_rule, membership: the members of the cluster.
 * The rules of a record's life are in rules/cluster/registrar_rule.h.
 */
#include "unit/unit.h"

#include "model/registrar.h"
#include "model/scope.h"
#include "model/semantic_check.h"
#include "unit/rules/fixture.h"

#include <string.h>

#define FIXTURE fixture_setup, fixture_teardown, struct fixture *fixture

static struct registrar_record
record(uint32_t id, enum registrar_state state)
{
	struct registrar_record out = {
		.state = state,
		.id = id,
		.key.bytes[0] = (uint8_t)id,
		.peer = { "r1.example.net", 7300 },
		.server = { { 127, 0, 0, (uint8_t)id }, 4, 0 },
	};
	char name[] = "ns0.e164.example.";

	name[2] = (char)('0' + id);
	assert_int_equal(dname_parse(&out.server_name, name, strlen(name), NULL), OK);
	return out;
}

static struct node
node_of(struct fixture *fixture, const char *name)
{
	struct owner owner;

	assert_int_equal(registrar_owner(&owner, name), OK);
	return fake_view_get(&fixture->fake, owner_blob(&owner));
}

/* The table of the fixture's zone, r1 to r4. */
static struct registrar_table
table_of(struct fixture *fixture)
{
	struct registrar_table table = { .n = 0 };
	char name[] = "r1";

	for (; name[1] <= '4'; name[1]++) {
		struct owner owner;
		struct node node = node_of(fixture, name);
		assert_int_equal(registrar_owner(&owner, name), OK);
		if (node.rrsets.len > 0)
			assert_int_equal(
			    registrar_table_apply(&table, owner_blob(&owner), node.rrsets), OK);
	}
	return table;
}

/* One step over the control socket. */
static uint16_t
step(struct fixture *fixture, const char *name, struct registrar_record now)
{
	struct registrar_table table = table_of(fixture);
	const struct registrar_step how = {
		.apex = &fixture->apex,
		.table = &table,
		.name = name,
		.before = node_of(fixture, name).rrsets,
		.now = &now,
	};

	assert_int_equal(registrar_request(&fixture->arena, &fixture->request, &how), OK);
	fixture->request.channel = CHANNEL_CONTROL;
	return fixture_send(fixture);
}

/* The first registrar of a cluster, as init makes it. */
static void
begin_cluster(struct fixture *fixture)
{
	const struct registrar_record first = record(1, REGISTRAR_VOTER);
	uint8_t rdata[REGISTRAR_RDATA_MAX];

	fixture->request.channel = CHANNEL_BOOTSTRAP;
	fixture_add(fixture, "r1._registrar._registry", TYPE_REGISTRAR_RECORD,
	    (struct blob){ rdata, registrar_encode(rdata, &first) });
	fixture_add(fixture, "@", TYPE_NS, fixture_name(fixture, "ns1"));
	assert_int_equal(fixture_send(fixture), 0);
}

/* Records read back; corrupt ones do not. */
TEST(registrar_decode__round_trip_and_corruption__checked)
{
	uint8_t rdata[REGISTRAR_RDATA_MAX + 1] = { 0 };
	struct registrar_record in = record(2, REGISTRAR_LEARNER);
	struct registrar_record out;
	struct owner owner;

	in.slot = 77;
	in.changed_ms = 0x123456789abu;
	const size_t len = registrar_encode(rdata, &in);
	assert_int_equal(registrar_decode(&out, (struct blob){ rdata, len }), OK);
	assert_int_equal(out.changed_ms, in.changed_ms);
	assert_int_equal(out.slot, 77);
	assert_int_equal(out.peer.port, 7300);
	assert_true(dname_equal(&out.server_name, &in.server_name));
	assert_int_equal(registrar_decode(&out, (struct blob){ rdata, len - 1 }), ERR_MALFORMED);
	assert_int_equal(registrar_decode(&out, (struct blob){ rdata, len + 1 }), ERR_MALFORMED);
	rdata[0]++;
	assert_int_equal(registrar_decode(&out, (struct blob){ rdata, len }), ERR_NEWER);
	assert_int_equal(registrar_owner(&owner, ""), ERR_BAD_VALUE);
	assert_int_equal(registrar_owner(&owner, "r1"), OK);
	assert_int_equal(owner_scope(owner_blob(&owner)), SCOPE_PRIVATE);
}

/* Rule: host and port make an address; what lies unused in its struct does not.
 * A registrar would go on correcting its own for ever. */
TEST(registrar_address_equal__unused_bytes_differ__equal)
{
	struct registrar_address a;
	struct registrar_address b;

	memset(&a, 0, sizeof a);
	memset(&b, 0xff, sizeof b);
	for (unsigned i = 0; i < 4; i++)
		a.bytes[i] = b.bytes[i] = (uint8_t)i;
	a.len = b.len = 4;
	a.port = b.port = 7300;
	assert_true(registrar_address_equal(&a, &b));
	b.port++;
	assert_false(registrar_address_equal(&a, &b));
	b.port = a.port;
	b.bytes[3]++;
	assert_false(registrar_address_equal(&a, &b));
}

/* The whole life, and what the zone says meanwhile. */
TEST(registrar_request__life__zone_follows, FIXTURE)
{
	begin_cluster(fixture);
	unsigned before = fixture_count(fixture, "@", TYPE_NS);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_JOINING)), 0);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), before);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_VOTER)), 0);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), before + 1);
	assert_int_equal(fixture_count(fixture, "w", TYPE_NS), 1);
	assert_int_equal(fixture_count(fixture, "ns2", TYPE_A), 1);
	assert_int_equal(fixture_count(fixture, "update", TYPE_A), 1);
	struct registrar_table table = table_of(fixture);
	assert_int_equal(registrar_count(&table, REGISTRAR_VOTER), 2);
	assert_non_null(registrar_find(&table, "R2"));
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_REMOVED)), 0);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), before);
	assert_int_equal(fixture_count(fixture, "ns2", TYPE_A), 0);
	assert_int_equal(fixture_count(fixture, "update", TYPE_A), 0);
	table = table_of(fixture);
	assert_null(registrar_find(&table, "r2"));
	assert_int_equal(table.last_id, 2);
}

/* An address that two share stays when one of them goes. */
TEST(registrar_request__shared_address__stays, FIXTURE)
{
	struct registrar_record two = record(2, REGISTRAR_INVITED);

	begin_cluster(fixture);
	two.server.bytes[3] = 1; /* as r1 */
	assert_int_equal(step(fixture, "r2", two), 0);
	two.state = REGISTRAR_SYNCING;
	assert_int_equal(step(fixture, "r2", two), 0);
	two.state = REGISTRAR_LEARNER;
	assert_int_equal(step(fixture, "r2", two), 0);
	assert_int_equal(fixture_count(fixture, "update", TYPE_A), 1);
	two.state = REGISTRAR_REMOVED;
	assert_int_equal(step(fixture, "r2", two), 0);
	assert_int_equal(fixture_count(fixture, "update", TYPE_A), 1);
	assert_int_equal(fixture_count(fixture, "ns2", TYPE_A), 0);
}

/* Rule: an invitation works for 24 hours. A join that began in time may finish later, and an
 * expired invitation can be replaced or removed. */
TEST(registrar_rule__invitation_expired__refused, FIXTURE)
{
	begin_cluster(fixture);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r3", record(3, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r4", record(4, REGISTRAR_INVITED)), 0);
	fixture->now_ms += 23 * 3600 * 1000;
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_JOINING)), 0);
	fixture->now_ms += 3600 * 1000;
	assert_int_equal(step(fixture, "r3", record(3, REGISTRAR_JOINING)), REFUSED);
	assert_int_equal(step(fixture, "r3", record(3, REGISTRAR_SYNCING)), REFUSED);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_VOTER)), 0);
	assert_int_equal(step(fixture, "r4", record(4, REGISTRAR_REMOVED)), 0);
	assert_int_equal(step(fixture, "r3", record(5, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r3", record(5, REGISTRAR_JOINING)), 0);
}

/* R9: no id is ever used twice. */
TEST(registrar_rule__id_again__refused, FIXTURE)
{
	begin_cluster(fixture);
	assert_int_equal(step(fixture, "r2", record(1, REGISTRAR_INVITED)), 5);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_REMOVED)), 0);
	assert_int_equal(step(fixture, "r3", record(2, REGISTRAR_INVITED)), 5);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_MEMBERSHIP);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 5);
	assert_int_equal(step(fixture, "r2", record(3, REGISTRAR_INVITED)), 0);
}

/* An invitation may be made anew, also the last one that there is space for. */
TEST(registrar_rule__cluster_full__invited_anew, FIXTURE)
{
	char name[16];

	begin_cluster(fixture);
	for (unsigned id = 2; id <= REGISTRARS_MAX; id++) {
		snprintf(name, sizeof name, "r%u", id);
		assert_int_equal(step(fixture, name, record(id, REGISTRAR_INVITED)), 0);
	}
	const struct registrar_record next = record(REGISTRARS_MAX + 1, REGISTRAR_INVITED);
	assert_int_equal(step(fixture, "one-more", next), 5);
	assert_int_equal(step(fixture, name, next), 0);
}

/* R9: steps are taken one after the other, and the last voter stays. */
TEST(registrar_rule__step_left_out__refused, FIXTURE)
{
	begin_cluster(fixture);
	assert_int_equal(step(fixture, "r1", record(1, REGISTRAR_REMOVED)), 5);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_VOTER)), 5);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_VOTER)), 5);
	assert_int_equal(step(fixture, "r2", record(3, REGISTRAR_JOINING)), 5);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_JOINING)), 0);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_LEARNER)), 5);
}

/* Rule: a 21st voter is refused before it fetches the state. Registrars that
 * are still joining count. */
TEST(registrar_rule__21st_voter__cannot_join, FIXTURE)
{
	char name[16];

	begin_cluster(fixture);
	for (unsigned id = 2; id <= 21; id++) {
		snprintf(name, sizeof name, "r%u", id);
		assert_int_equal(step(fixture, name, record(id, REGISTRAR_INVITED)), 0);
		assert_int_equal(
		    step(fixture, name, record(id, REGISTRAR_JOINING)), id <= 20 ? 0 : 5);
	}
	assert_int_equal(step(fixture, name, record(21, REGISTRAR_SYNCING)), 0);
}

/* Rule: it gets no vote even if a faulty leader has let it join. */
TEST(registrar_rule__21st_voter__not_promoted, FIXTURE)
{
	const struct registrar_record extra = record(21, REGISTRAR_JOINING);
	uint8_t rdata[REGISTRAR_RDATA_MAX];
	const struct record stored = { TYPE_REGISTRAR_RECORD, 0,
		{ rdata, registrar_encode(rdata, &extra) } };
	struct node node = { 0 };
	char name[16];

	begin_cluster(fixture);
	for (unsigned id = 2; id <= 20; id++) {
		snprintf(name, sizeof name, "r%u", id);
		assert_int_equal(step(fixture, name, record(id, REGISTRAR_INVITED)), 0);
		assert_int_equal(step(fixture, name, record(id, REGISTRAR_JOINING)), 0);
		assert_int_equal(step(fixture, name, record(id, REGISTRAR_VOTER)), 0);
	}
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, &stored, 1), OK);
	fake_view_put(&fixture->fake, fixture_owner(fixture, "r21._registrar._registry"), &node);
	assert_int_equal(step(fixture, "r21", record(21, REGISTRAR_VOTER)), REFUSED);
	assert_non_null(strstr(fixture->out.reason.text, "maximum number of voters"));
}

/* R9: an invitation is good for one key, also when two come with it at the same
 * moment and the second one's request names the record of the first. */
TEST(registrar_rule__key_of_newcomer_changed__refused, FIXTURE)
{
	struct registrar_record other = record(2, REGISTRAR_JOINING);

	begin_cluster(fixture);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_JOINING)), 0);
	other.key.bytes[0] ^= 1;
	assert_int_equal(step(fixture, "r2", other), 5);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_MEMBERSHIP);
	other.state = REGISTRAR_VOTER;
	assert_int_equal(step(fixture, "r2", other), 5);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_VOTER)), 0);
	assert_int_equal(step(fixture, "r2", other), 0); /* its own matter now */
	other.wrapping_key[0] = 1;                       /* a thief would read the next secrets */
	assert_int_equal(step(fixture, "r2", other), 5);
}

/* Rule: a leader that lies cannot swap a member's wrapping key by giving the
 * name another id, and then the old one again. */
TEST(semantic_check__id_of_registrar_falls__fault, FIXTURE)
{
	struct owner owner;

	begin_cluster(fixture);
	assert_int_equal(step(fixture, "r2", record(2, REGISTRAR_INVITED)), 0);
	assert_int_equal(registrar_owner(&owner, "r1"), OK);
	const struct node low = node_of(fixture, "r1");
	const struct node high = node_of(fixture, "r2");
	assert_null(semantic_check(owner_blob(&owner), &low, &high));
	assert_non_null(semantic_check(owner_blob(&owner), &high, &low));
}

/* A record is never deleted, and nobody changes two in one request. */
TEST(registrar_rule__deleted_or_two__refused, FIXTURE)
{
	const struct registrar_record two = record(2, REGISTRAR_INVITED);
	const struct registrar_record three = record(3, REGISTRAR_INVITED);
	uint8_t rdata[2][REGISTRAR_RDATA_MAX];

	begin_cluster(fixture);
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_delete_name(fixture, "r1._registrar._registry");
	assert_int_equal(fixture_send(fixture), 5);
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add(fixture, "r2._registrar._registry", TYPE_REGISTRAR_RECORD,
	    (struct blob){ rdata[0], registrar_encode(rdata[0], &two) });
	fixture_add(fixture, "r3._registrar._registry", TYPE_REGISTRAR_RECORD,
	    (struct blob){ rdata[1], registrar_encode(rdata[1], &three) });
	assert_int_equal(fixture_send(fixture), 5);
}

TEST_MAIN(NULL, NULL)
