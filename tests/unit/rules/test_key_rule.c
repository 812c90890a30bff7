/*
 * Key and registrar records, and the first request of a zone.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/name.h"
#include "model/bootstrap.h"
#include "model/key.h"
#include "model/registrar.h"
#include "model/scope.h"

static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture->request.channel = CHANNEL_CONTROL;
	fixture->request.actor = (struct actor){ .role = ROLE_AUTHORITY, .registrar = "r1" };
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static struct dname
name(const char *text)
{
	struct dname out;

	require(dname_parse(&out, text, strlen(text), NULL) == OK);
	return out;
}

static struct key_record
carrier(void)
{
	return (struct key_record){ .role = ROLE_CARRIER,
		.ocn = "1510",
		.algorithm = MAC_SHA256,
		.made_ms = 0x123456789abu,
		.sealed = { (const uint8_t *)"sealed secret", 13 } };
}

static struct blob
records_of(struct fixture *fixture, const struct dname *key)
{
	struct owner owner;

	require(key_owner(&owner, key) == OK);
	return fake_view_get(&fixture->fake, owner_blob(&owner)).rrsets;
}

/* Revoke a key as the operator. @param account its OCN, or _ROLE. */
static int
revoke_key(struct fixture *fixture, const char *key, const char *account)
{
	char owner[128];

	snprintf(owner, sizeof owner, "%s._key.%s._ocn", key, account);
	fixture_delete_name(fixture, owner);
	return fixture_send(fixture);
}

/* Send what a helper made, over the control socket. */
static int
send_lines(struct fixture *fixture, const struct request *lines)
{
	fixture->request.prereqs = lines->prereqs;
	fixture->request.n_prereqs = lines->n_prereqs;
	fixture->request.changes = lines->changes;
	fixture->request.n_changes = lines->n_changes;
	return fixture_send(fixture);
}

static void
add_key(struct fixture *fixture, const struct dname *key_name, struct key_record *key)
{
	struct request lines;

	assert_int_equal(
	    key_add_request(&fixture->arena, &lines, key_name, key, records_of(fixture, key_name)),
	    OK);
	assert_int_equal(send_lines(fixture, &lines), NOERROR);
}

/* A key record that was written can be read; shorter, longer and odd ones
 * cannot. */
TEST(key_decode__round_trip_and_corruption__checked)
{
	uint8_t rdata[KEY_RDATA_MAX];
	struct key_record key = carrier();
	struct key_record out;

	key.version = 3;
	key.state = KEY_ACTIVE;
	size_t len = key_encode(rdata, &key);
	assert_int_equal(key_decode(&out, (struct blob){ rdata, len }), OK);
	assert_int_equal(out.version, 3);
	assert_string_equal(out.ocn, "1510");
	assert_int_equal(out.made_ms, key.made_ms);
	assert_int_equal(out.sealed.len, 13);
	for (size_t cut = 0; cut < len; cut++)
		assert_int_equal(key_decode(&out, (struct blob){ rdata, cut }), ERR_MALFORMED);
	assert_int_equal(key_decode(&out, (struct blob){ rdata, len + 1 }), ERR_MALFORMED);
	static const struct {
		size_t at;
		uint8_t value;
		enum status status;
	} rows[] = { { 0, 2, ERR_NEWER }, { 0, 0, ERR_MALFORMED }, { 4, 0, ERR_MALFORMED },
		{ 5, 0, ERR_MALFORMED }, { 5, KEY_REVOKED, ERR_MALFORMED }, { 6, 0, ERR_MALFORMED },
		{ 6, ROLE_AUTHORITY, ERR_MALFORMED }, { 6, ROLE_REGISTRAR, ERR_MALFORMED },
		{ 7, 0, ERR_MALFORMED }, { 7, 9, ERR_MALFORMED }, { 8, 'a', ERR_MALFORMED },
		{ 8, 0, ERR_MALFORMED } };
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		uint8_t was = rdata[rows[i].at];
		rdata[rows[i].at] = rows[i].value;
		if (key_decode(&out, (struct blob){ rdata, len }) != rows[i].status)
			fail_msg("row %zu", i);
		rdata[rows[i].at] = was;
	}
	key.scope = KEY_SCOPE_CHANGE;
	key.until_ms = 77;
	len = key_encode(rdata, &key);
	assert_int_equal(key_decode(&out, (struct blob){ rdata, len }), OK);
	assert_int_equal(out.scope, KEY_SCOPE_CHANGE);
	assert_int_equal(out.until_ms, 77);
	assert_int_equal(out.sealed.len, 13);
}

/* Names and owners, both ways; case does not matter. */
TEST(key_owner__name__both_ways)
{
	struct dname upper = name("Admin.1510.Example.");
	struct dname lower = name("admin.1510.example.");
	struct dname back;
	struct owner a;
	struct owner b;

	assert_int_equal(key_owner(&a, &upper), OK);
	assert_int_equal(key_owner(&b, &lower), OK);
	assert_int_equal(owner_compare(owner_blob(&a), owner_blob(&b)), 0);
	assert_true(owner_is_at_or_below(owner_blob(&a), key_subtree()));
	assert_int_equal(owner_scope(owner_blob(&a)), SCOPE_PRIVATE);
	assert_true(key_name(&back, owner_blob(&a)));
	assert_true(dname_equal(&back, &lower));
	assert_false(key_name(&back, key_subtree()));
	struct dname root = name(".");
	assert_int_equal(key_owner(&a, &root), ERR_BAD_VALUE);
}

/* R5: Active, revoked, active again with the next version. */
TEST(key__life__versions_only_go_up, FIXTURE)
{
	struct dname key_name = name("admin.1510.");
	struct key_record key = carrier();
	struct request lines;

	add_key(fixture, &key_name, &key);
	assert_false(fixture->out.is_public);
	assert_int_equal(key_read(&key, records_of(fixture, &key_name)), OK);
	assert_int_equal(key.version, 1);
	assert_int_equal(key_add_request(&fixture->arena, &lines, &key_name, &key,
			     records_of(fixture, &key_name)),
	    ERR_EXISTS);
	assert_int_equal(revoke_key(fixture, "admin.1510", "1510"), NOERROR);
	assert_int_equal(key_read(&key, records_of(fixture, &key_name)), OK);
	assert_int_equal(key.state, KEY_REVOKED);
	assert_int_equal(key.sealed.len, 0);
	assert_int_equal(revoke_key(fixture, "admin.1510", "1510"), REFUSED);
	key = carrier();
	add_key(fixture, &key_name, &key);
	assert_int_equal(key_read(&key, records_of(fixture, &key_name)), OK);
	assert_int_equal(key.version, 2);
}

/* Two adds of one name: the second does not win, nor without prerequisites. */
TEST(key__two_adds__one_wins, FIXTURE)
{
	struct dname key_name = name("admin.1510.");
	struct blob before = records_of(fixture, &key_name);
	struct key_record key = carrier();
	struct key_record other = carrier();
	struct request lines;
	struct request others;

	other.sealed = (struct blob){ (const uint8_t *)"other", 5 };
	assert_int_equal(key_add_request(&fixture->arena, &lines, &key_name, &key, before), OK);
	assert_int_equal(key_add_request(&fixture->arena, &others, &key_name, &other, before), OK);
	assert_int_equal(send_lines(fixture, &lines), NOERROR);
	assert_int_equal(send_lines(fixture, &others), YXDOMAIN);
	others.n_prereqs = 0;
	assert_int_equal(send_lines(fixture, &others), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_KEY_EXISTS);
	assert_int_equal(key_read(&key, records_of(fixture, &key_name)), OK);
	assert_int_equal(key.sealed.len, 13);
}

static struct key_record
key_of(struct fixture *fixture, const char *text)
{
	struct dname key_name = name(text);
	struct key_record key;

	assert_int_equal(key_read(&key, records_of(fixture, &key_name)), OK);
	return key;
}

static bool
is_active(struct fixture *fixture, const char *text)
{
	return key_of(fixture, text).state == KEY_ACTIVE;
}

/* Add a key without an OCN. @param role after an underscore. */
static void
add_role_key(struct fixture *fixture, const char *key, const char *role)
{
	uint8_t *rdata = arena_alloc(&fixture->arena, KEY_RDATA_MAX);
	struct key_record record = carrier();
	char owner[128];

	record.version = 1;
	record.state = KEY_ACTIVE;
	snprintf(owner, sizeof owner, "%s._key._%s._ocn", key, role);
	fixture_add(
	    fixture, owner, TYPE_KEY_RECORD, (struct blob){ rdata, key_encode(rdata, &record) });
}

/* The authority's keys descend from each other as those of a carrier do. */
TEST(role_key__made_by_the_authority__ends_with_its_creator, FIXTURE)
{
	const struct actor operator= fixture->request.actor;

	add_role_key(fixture, "boss", "authority");
	fixture_add_txt(fixture, "boss._key._authority._ocn", "until=1970-01-11");
	fixture_done(fixture);
	fixture->request.actor.key = name("boss.");
	fixture->request.actor.key_version = 1;
	add_role_key(fixture, "audit", "reader");
	fixture_add_txt(fixture, "audit._key._reader._ocn", "scope=all");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	add_role_key(fixture, "audit", "reader");
	fixture_add_txt(fixture, "audit._key._reader._ocn", "until=1970-01-12");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	add_role_key(fixture, "audit", "carrier");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	add_role_key(fixture, "audit", "reader");
	add_role_key(fixture, "deputy", "authority");
	fixture_done(fixture);
	assert_int_equal(key_of(fixture, "audit").scope, KEY_SCOPE_READ);
	assert_int_equal(key_of(fixture, "audit").until_ms, 11 * DAY_MS - 1000);
	fixture->request.actor.key = name("deputy.");
	assert_int_equal(revoke_key(fixture, "boss", "_authority"), REFUSED);
	fixture_use_key(fixture, "admin.1510", ROLE_CARRIER, "1510");
	add_role_key(fixture, "spy.1510", "reader");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	assert_int_equal(revoke_key(fixture, "audit", "_reader"), REFUSED);
	fixture->request.actor = operator;
	assert_int_equal(revoke_key(fixture, "boss", "_authority"), NOERROR);
	assert_false(is_active(fixture, "audit"));
}

static void
sign_with(struct fixture *fixture, const char *text)
{
	fixture->request.actor = (struct actor){ .role = ROLE_CARRIER,
		.ocn = "1510",
		.key = name(text),
		.key_version = key_of(fixture, text).version };
}

/* Add a line about a key: a limit, or its deletion if that is NULL. */
static void
line(struct fixture *fixture, const char *key, const char *limit)
{
	char owner[128];

	snprintf(owner, sizeof owner, "%s._key.1510._ocn", key);
	if (limit == NULL)
		fixture_delete_name(fixture, owner);
	else
		fixture_add_txt(fixture, owner, limit);
}

static void
make(struct fixture *fixture, const char *creator, const char *key, const char *limit)
{
	sign_with(fixture, creator);
	fixture_add_key(fixture, key, "1510");
	if (limit != NULL)
		line(fixture, key, limit);
	fixture_done(fixture);
}

static void
rotate(struct fixture *fixture, const char *key)
{
	line(fixture, key, NULL);
	fixture_add_key(fixture, key, "1510");
}

/* admin made intern and other; intern, which expires, made billing; billing
 * made robot. The actor is admin. */
static int
setup_family(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_use_key(fixture, "admin.1510", ROLE_CARRIER, "1510");
	make(fixture, "admin.1510", "other.1510", NULL);
	make(fixture, "admin.1510", "intern.1510", "until=1970-01-11");
	make(fixture, "intern.1510", "billing.1510", NULL);
	make(fixture, "billing.1510", "robot.1510", "scope=change");
	sign_with(fixture, "admin.1510");
	*state = fixture;
	return 0;
}

#define FAMILY setup_family, fixture_teardown, struct fixture *fixture

/* A user stays with its key through a rotation, is not inherited, and becomes
 * available when the key ends. */
TEST(user__of_an_active_key__refused_for_another, FAMILY)
{
	fixture->request.actor = (struct actor){ .role = ROLE_AUTHORITY };
	fixture->request.channel = CHANNEL_CONTROL;
	rotate(fixture, "admin.1510");
	line(fixture, "admin.1510", "user=admin@example.org");
	rotate(fixture, "intern.1510");
	line(fixture, "intern.1510", "user=intern@example.org");
	fixture_done(fixture);
	make(fixture, "intern.1510", "jo.1510", "user=jo@example.org");
	make(fixture, "jo.1510", "child.1510", NULL);
	assert_int_equal(key_of(fixture, "child.1510").user.len, 0);
	rotate(fixture, "jo.1510");
	fixture_done(fixture);
	sign_with(fixture, "admin.1510");
	fixture_add_key(fixture, "twin.1510", "1510");
	line(fixture, "twin.1510", "user=JO@example.org");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	fixture_add_key(fixture, "twin.1510", "1510");
	line(fixture, "twin.1510", "user=jo@example.org");
	line(fixture, "intern.1510", NULL);
	fixture_done(fixture);
	assert_true(blob_is(key_of(fixture, "twin.1510").user, "jo@example.org"));
}

/* A version is the old one + 1, whoever made the lines. */
TEST(key__version_skipped__refused, FIXTURE)
{
	struct dname key_name = name("admin.");
	struct key_record key = carrier();
	uint8_t rdata[KEY_RDATA_MAX];
	struct blob written = { rdata, 0 };

	add_key(fixture, &key_name, &key);
	assert_int_equal(revoke_key(fixture, "admin", "1510"), NOERROR);
	static const uint32_t versions[] = { 1, 3, 2 };
	for (size_t i = 0; i < 3; i++) {
		key.version = versions[i];
		key.state = KEY_ACTIVE;
		written.len = key_encode(rdata, &key);
		fixture_delete_type(fixture, "admin._key._registry", TYPE_KEY_RECORD);
		fixture_change(
		    fixture, "admin._key._registry", CLASS_IN, TYPE_KEY_RECORD, 0, written);
		assert_int_equal(fixture_send(fixture), versions[i] == 2 ? NOERROR : REFUSED);
	}
}

/* A tombstone stays, and a key's name holds nothing else. */
TEST(key__deleted_or_mixed__refused, FIXTURE)
{
	struct dname key_name = name("admin.");
	struct key_record key = carrier();

	add_key(fixture, &key_name, &key);
	fixture_delete_name(fixture, "admin._key._registry");
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "other._key._registry", "no key");
	assert_int_equal(fixture_send(fixture), REFUSED);
}

/* An active key never changes its role or OCN. */
TEST(key__other_owner_while_active__refused, FIXTURE)
{
	struct dname key_name = name("admin.");
	struct key_record key = carrier();
	uint8_t rdata[KEY_RDATA_MAX];
	struct blob written = { rdata, 0 };

	add_key(fixture, &key_name, &key);
	key.version = 2;
	key.state = KEY_ACTIVE;
	memcpy(key.ocn, "5678", 5);
	written.len = key_encode(rdata, &key);
	fixture_delete_type(fixture, "admin._key._registry", TYPE_KEY_RECORD);
	fixture_change(fixture, "admin._key._registry", CLASS_IN, TYPE_KEY_RECORD, 0, written);
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_KEY_EXISTS);
}

/* Values that are no key. */
TEST(key_add_request__invalid__bad_value, FIXTURE)
{
	struct dname key_name = name("admin.");
	const struct blob nothing = { .data = NULL };
	struct request lines;
	struct key_record key = carrier();

	key.ocn[0] = '\0';
	assert_int_equal(
	    key_add_request(&fixture->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
	key = carrier();
	key.role = ROLE_REGISTRAR;
	assert_int_equal(
	    key_add_request(&fixture->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
	key = carrier();
	key.sealed.len = 0;
	assert_int_equal(
	    key_add_request(&fixture->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
}

/* --- keys that make keys; all of the OCN 1510 */

TEST(limits__of_a_new_key__within_its_creators, FAMILY)
{
	static const char *const bad[] = { "scope=", "scope=most", "until=soon",
		"until=1970-01-01T00:00Z" };

	assert_int_equal(key_of(fixture, "robot.1510").scope, KEY_SCOPE_CHANGE);
	assert_int_equal(key_of(fixture, "robot.1510").until_ms, 11 * DAY_MS - 1000);
	sign_with(fixture, "intern.1510");
	fixture_add_key(fixture, "new.1510", "1510");
	line(fixture, "new.1510", "until=1970-01-12");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		fixture_add_key(fixture, "new.1510", "1510");
		line(fixture, "new.1510", bad[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
	line(fixture, "robot.1510", "scope=all"); /* without a secret */
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture->now_ms = 2 * DAY_MS;
	fixture_add_key(fixture, "new.1510", "1510");
	line(fixture, "new.1510", "until=1970-01-02");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	sign_with(fixture, "robot.1510");
	fixture_add_key(fixture, "new.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

TEST(revoke__a_key__its_descendants_too, FAMILY)
{
	line(fixture, "intern.1510", NULL);
	fixture_done(fixture);
	assert_string_equal(fixture->out.reason.text, "also revoked: billing.1510, robot.1510");
	assert_false(is_active(fixture, "billing.1510"));
	assert_false(is_active(fixture, "robot.1510"));
	assert_true(is_active(fixture, "other.1510"));
}

/* The longest chain, against the order of the list. */
TEST(revoke__a_long_chain__all_of_it, FAMILY)
{
	char creator[16] = "other.1510";
	char key[16];

	for (unsigned i = 96; i > 0; i--) {
		snprintf(key, sizeof key, "k%02u.1510", i);
		make(fixture, creator, key, NULL);
		memcpy(creator, key, sizeof creator);
	}
	line(fixture, "admin.1510", NULL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	sign_with(fixture, "admin.1510");
	line(fixture, "other.1510", NULL);
	fixture_done(fixture);
	assert_false(is_active(fixture, key));
	assert_non_null(strstr(fixture->out.reason.text, ".1510, ..."));
}

TEST(revoke__an_ancestor__refused, FAMILY)
{
	sign_with(fixture, "billing.1510");
	line(fixture, "intern.1510", NULL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	line(fixture, "admin.1510", NULL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	rotate(fixture, "admin.1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	/* nor does it escape by a key that it makes as it goes */
	fixture_force(fixture);
	fixture_add_key(fixture, "heir.1510", "1510");
	line(fixture, "billing.1510", NULL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	/* or by the secret of a key that would outlive it */
	rotate(fixture, "other.1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	line(fixture, "other.1510", NULL);
	fixture_done(fixture);
}

/* An administrator who retires the first key would lose all the others. */
TEST(revoke__itself_with_descendants__only_if_forced, FAMILY)
{
	sign_with(fixture, "other.1510");
	line(fixture, "other.1510", NULL);
	fixture_done(fixture);
	sign_with(fixture, "admin.1510");
	line(fixture, "admin.1510", NULL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_force(fixture);
	line(fixture, "admin.1510", NULL);
	fixture_done(fixture);
	assert_false(is_active(fixture, "robot.1510"));
}

TEST(rotate__a_key__keeps_creator_limits_and_descendants, FAMILY)
{
	rotate(fixture, "intern.1510");
	rotate(fixture, "robot.1510");
	fixture_done(fixture);
	assert_true(is_active(fixture, "billing.1510"));
	assert_int_equal(key_of(fixture, "intern.1510").until_ms, 11 * DAY_MS - 1000);
	assert_int_equal(key_of(fixture, "robot.1510").scope, KEY_SCOPE_CHANGE);
	sign_with(fixture, "billing.1510");
	rotate(fixture, "billing.1510");
	fixture_done(fixture);
	sign_with(fixture, "admin.1510");
	line(fixture, "intern.1510", NULL);
	fixture_done(fixture);
	assert_false(is_active(fixture, "robot.1510"));
}

TEST(rotate__other_limits__between_creator_and_descendants, FAMILY)
{
	rotate(fixture, "billing.1510");
	line(fixture, "billing.1510", "until=1970-01-12");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	rotate(fixture, "billing.1510");
	line(fixture, "billing.1510", "scope=read");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	sign_with(fixture, "intern.1510");
	rotate(fixture, "intern.1510");
	line(fixture, "intern.1510", "until=1970-01-12");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	sign_with(fixture, "admin.1510");
	rotate(fixture, "intern.1510");
	line(fixture, "intern.1510", "until=1970-01-12");
	fixture_done(fixture);
	assert_int_equal(key_of(fixture, "intern.1510").until_ms, 12 * DAY_MS - 1000);
}

/* A name that is used again is another key, with other relatives. */
TEST(revoke__a_reused_name__only_its_new_descendants, FAMILY)
{
	line(fixture, "intern.1510", NULL);
	fixture_done(fixture);
	make(fixture, "other.1510", "robot.1510", NULL);
	make(fixture, "robot.1510", "intern.1510", NULL);
	assert_int_equal(key_of(fixture, "intern.1510").until_ms, 0);
	assert_false(is_active(fixture, "billing.1510"));
	line(fixture, "intern.1510", NULL);
	fixture_done(fixture);
	assert_true(is_active(fixture, "robot.1510"));
	/* also a name that the authority used first */
	fixture_use_key(fixture, "first.1510", ROLE_CARRIER, "1510");
	line(fixture, "first.1510", NULL);
	fixture_done(fixture);
	make(fixture, "robot.1510", "first.1510", NULL);
	fixture_force(fixture);
	line(fixture, "robot.1510", NULL);
	fixture_done(fixture);
	assert_false(is_active(fixture, "first.1510"));
}

TEST(carrier_key__made_by_the_authority__outlives_its_key, FIXTURE)
{
	const struct actor control = fixture->request.actor;
	struct dname key_name = name("clerk.");
	struct key_record key = carrier();

	key.role = ROLE_AUTHORITY;
	key.ocn[0] = '\0';
	key.until_ms = DAY_MS;
	add_key(fixture, &key_name, &key);
	fixture->request.actor.key = key_name;
	fixture->request.actor.key_version = 1;
	fixture_add_key(fixture, "admin.1510", "1510");
	fixture_done(fixture);
	fixture->request.actor = control;
	assert_int_equal(revoke_key(fixture, "clerk", "_authority"), NOERROR);
	assert_true(is_active(fixture, "admin.1510"));
	assert_int_equal(key_of(fixture, "admin.1510").until_ms, 0);
}

static struct bootstrap_server
server(const char *text, const char *address, uint8_t len)
{
	struct bootstrap_server out = { .name = name(text), .address.len = len };

	memcpy(out.address.bytes, address, len);
	return out;
}

/* init makes SOA, NS, addresses, update.Z, the cut at w, and the key. */
TEST(bootstrap_request__two_servers__whole_zone, FIXTURE)
{
	struct dname key_name = name("authority.");
	const struct bootstrap_server servers[] = {
		server("ns1.e164.example.", "\177\0\0\1", 4),
		server("ns1.e164.example.", "0123456789abcdef", 16),
		server("ns2.other.", "\177\0\0\2", 4),
	};
	struct bootstrap bootstrap = { .apex = &fixture->apex,
		.serial = 4000000000u,
		.servers = servers,
		.n_servers = 3,
		.key_name = &key_name,
		.key = carrier(),
		.registrar = "r1",
		.member.id = 1 };
	struct owner owner;

	bootstrap.key.ocn[0] = '\0';
	/* a zone that has nothing at all */
	require(key_owner(&owner, &key_name) == OK);
	fake_view_put(&fixture->fake, owner_blob(&owner), &(struct node){ 0 });
	assert_int_equal(
	    bootstrap_request(&fixture->arena, &fixture->request, &bootstrap, NULL), OK);
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->fake.view.serial, 4000000000u);
	assert_int_equal(fixture->out.n_warnings, 0);
	assert_int_equal(fixture_count(fixture, "@", TYPE_SOA), 1);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), 2);
	assert_int_equal(fixture_count(fixture, "w", TYPE_NS), 2);
	assert_int_equal(fixture_count(fixture, "update", TYPE_A), 2);
	assert_int_equal(fixture_count(fixture, "update", TYPE_AAAA), 1);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_A), 1);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_AAAA), 1);
	assert_int_equal(fixture_count(fixture, "authority._key._registry", TYPE_KEY_RECORD), 1);
	assert_int_equal(
	    fixture_count(fixture, "r1._registrar._registry", TYPE_REGISTRAR_RECORD), 1);
}

/* Options that make no zone. */
TEST(bootstrap_request__bad_options__bad_value, FIXTURE)
{
	static const char *const names[] = { "w.e164.example.", "x.w.e164.example.",
		"_registry.e164.example.", "1.2.e164.example.", "_pin.e164.example.",
		"1510._ocn.e164.example." };
	struct dname key_name = name("authority.");
	struct bootstrap_server one = server("ns1.e164.example.", "abcd", 4);
	struct bootstrap bootstrap = { .apex = &fixture->apex,
		.serial = 1,
		.servers = &one,
		.n_servers = 1,
		.key_name = &key_name,
		.key = carrier(),
		.registrar = "r1",
		.member.id = 1 };
	struct request out;
	struct reason reason;

	bootstrap.key.ocn[0] = '\0';
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		one.name = name(names[i]);
		reason.text[0] = '\0';
		if (bootstrap_request(&fixture->arena, &out, &bootstrap, &reason) != ERR_BAD_VALUE)
			fail_msg("accepted: %s", names[i]);
		assert_string_not_equal(reason.text, "");
	}
	one = server("ns1.e164.example.", "abcd", 4);
	one.address.len = 5;
	assert_int_equal(bootstrap_request(&fixture->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	one.address.len = 4;
	bootstrap.serial = 0;
	assert_int_equal(bootstrap_request(&fixture->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	bootstrap.serial = 1;
	bootstrap.n_servers = 0;
	assert_int_equal(bootstrap_request(&fixture->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	bootstrap.n_servers = 1;
	bootstrap.registrar = "";
	assert_int_equal(bootstrap_request(&fixture->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
}

/* The leader checks this too, because a faulty registrar can forward anything. */
TEST(scope__read__changes_nothing, FAMILY)
{
	make(fixture, "admin.1510", "viewer.1510", "scope=read");
	sign_with(fixture, "viewer.1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	assert_string_equal(fixture->out.reason.text, "this key may only read");
}

TEST(actor__impossible_key_name__unknown, FAMILY)
{
	fixture->request.actor.key = name(".");
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	assert_int_not_equal(fixture_send(fixture), NOERROR);
	assert_string_equal(fixture->out.reason.text, "no such key");
}

/* With a short OCN, the private name of a key is longer than its name in the request. */
TEST(name__too_long_for_its_record__refused, FIXTURE)
{
	uint8_t owner[OWNER_MAX] = "\4_ocn\1a\4_key";

	for (size_t at = strlen((char *)owner); at < sizeof owner; at += 2)
		memcpy(owner + at, "\1k", 2);
	fixture_add_key(fixture, "k", "A");
	fixture->changes[0].owner = (struct blob){ owner, sizeof owner };
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	assert_string_equal(fixture->out.reason.text, "the name of the key is too long");
}

TEST(scope__change__aging_of_an_unheld_number_is_no_release, FIXTURE)
{
	const struct dname robot = name("robot.");
	struct key_record key = { .role = ROLE_AUTHORITY,
		.scope = KEY_SCOPE_CHANGE,
		.algorithm = MAC_SHA256,
		.sealed = carrier().sealed };

	add_key(fixture, &robot, &key);
	assert_int_equal(key_of(fixture, "robot.").scope, KEY_SCOPE_CHANGE);
	fixture->request.channel = CHANNEL_UPDATE;
	fixture->request.actor =
	    (struct actor){ .role = ROLE_AUTHORITY, .key = robot, .key_version = 1 };
	fixture_add_txt(fixture, "3.2.1", "aging-until=1970-02-01");
	fixture_done(fixture);
}

/* A faulty registrar can store such a list. */
TEST(list__full_of_malformed_names__new_key_refused, FAMILY)
{
	struct record records[RRSET_RECORDS_MAX];
	uint8_t bytes[RRSET_RECORDS_MAX];
	struct node node = { 0 };
	struct owner list;

	for (uint8_t i = 0; i < RRSET_RECORDS_MAX; i++) {
		bytes[i] = i;
		records[i] = (struct record){ TYPE_KEY_NAME_RECORD, 0, { &bytes[i], 1 } };
	}
	assert_int_equal(
	    rrsets_build(&fixture->arena, &node.rrsets, records, RRSET_RECORDS_MAX), OK);
	key_list_owner(&list, "1510");
	fake_view_put(&fixture->fake, owner_blob(&list), &node);
	fixture_add_key(fixture, "new.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

TEST(setting__of_a_revoked_or_foreign_key__refused, FAMILY)
{
	line(fixture, "other.1510", NULL);
	line(fixture, "other.1510", "scope=read");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_as_authority(fixture);
	fixture_add_key(fixture, "new", "5678");
	line(fixture, "new", "scope=read");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_key(fixture, "new", "1510");
	line(fixture, "new", "scope=read");
	fixture_done(fixture);
}

/* A faulty registrar can forward such a record. */
TEST(add__malformed_record__refused, FAMILY)
{
	fixture_add_key(fixture, "new.1510", "1510");
	fixture->changes[0].rdata.len--;
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* A faulty registrar can store such a record. The next version would be 0. */
TEST(add__name_at_its_last_version__refused, FAMILY)
{
	const struct dname key_name = name("other.1510");
	uint8_t rdata[KEY_RDATA_MAX];
	struct node node = { 0 };
	struct owner owner;

	line(fixture, "other.1510", NULL);
	fixture_done(fixture);
	struct key_record key = key_of(fixture, "other.1510");
	key.version = UINT32_MAX;
	const struct record record = { TYPE_KEY_RECORD, 0, { rdata, key_encode(rdata, &key) } };
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, &record, 1), OK);
	assert_int_equal(key_owner(&owner, &key_name), OK);
	fake_view_put(&fixture->fake, owner_blob(&owner), &node);
	fixture_add_key(fixture, "other.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
}

/* The users are compared after all changes, but the refusal names the line that is at fault. */
TEST(user__taken__refusal_names_its_line, FIXTURE)
{
	fixture_add_key(fixture, "jo.1510", "1510");
	line(fixture, "jo.1510", "user=jo@example.org");
	fixture_done(fixture);
	fixture_add_key(fixture, "other.1510", "1510");
	fixture_add_key(fixture, "twin.1510", "1510");
	line(fixture, "twin.1510", "user=jo@example.org");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	assert_int_equal(fixture->out.at, 2);
}

TEST_MAIN(NULL, NULL)
