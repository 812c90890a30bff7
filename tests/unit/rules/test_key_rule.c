/*
 * Key and registrar records, and the first request of a zone.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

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
	struct scene *scene = scene_create();

	scene->request.channel = CHANNEL_CONTROL;
	scene->request.actor = (struct actor){ .role = ROLE_AUTHORITY, .registrar = "r1" };
	*state = scene;
	return 0;
}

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
records_of(struct scene *scene, const struct dname *key)
{
	struct owner owner;

	require(key_owner(&owner, key) == OK);
	return fake_view_get(&scene->fake, owner_blob(&owner)).rrsets;
}

/* Revoke a key as the operator. @param account its OCN, or _ROLE. */
static int
revoke_key(struct scene *scene, const char *key, const char *account)
{
	char owner[128];

	snprintf(owner, sizeof owner, "%s._key.%s._ocn", key, account);
	scene_delete_name(scene, owner);
	return scene_send(scene);
}

/* Send what a helper made, over the control socket. */
static int
send_lines(struct scene *scene, const struct request *lines)
{
	scene->request.prereqs = lines->prereqs;
	scene->request.n_prereqs = lines->n_prereqs;
	scene->request.changes = lines->changes;
	scene->request.n_changes = lines->n_changes;
	return scene_send(scene);
}

static void
add_key(struct scene *scene, const struct dname *key_name, struct key_record *key)
{
	struct request lines;

	assert_int_equal(
	    key_add_request(&scene->arena, &lines, key_name, key, records_of(scene, key_name)), OK);
	assert_int_equal(send_lines(scene, &lines), NOERROR);
}

/* A key record that was written can be read; shorter, longer and odd ones
 * cannot. */
static void
key_decode__round_trip_and_corruption__checked(void **state)
{
	uint8_t rdata[KEY_RDATA_MAX];
	struct key_record key = carrier();
	struct key_record out;

	(void)state;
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
	key.may = KEY_MAY_CHANGE;
	key.until_ms = 77;
	len = key_encode(rdata, &key);
	assert_int_equal(key_decode(&out, (struct blob){ rdata, len }), OK);
	assert_int_equal(out.may, KEY_MAY_CHANGE);
	assert_int_equal(out.until_ms, 77);
	assert_int_equal(out.sealed.len, 13);
}

/* Names and owners, both ways; case does not matter. */
static void
key_owner__name__both_ways(void **state)
{
	struct dname upper = name("Admin.1510.Example.");
	struct dname lower = name("admin.1510.example.");
	struct dname back;
	struct owner a;
	struct owner b;

	(void)state;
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
static void
key__life__versions_only_go_up(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.1510.");
	struct key_record key = carrier();
	struct request lines;

	add_key(scene, &key_name, &key);
	assert_false(scene->out.is_public);
	assert_int_equal(key_read(&key, records_of(scene, &key_name)), OK);
	assert_int_equal(key.version, 1);
	assert_int_equal(
	    key_add_request(&scene->arena, &lines, &key_name, &key, records_of(scene, &key_name)),
	    ERR_EXISTS);
	assert_int_equal(revoke_key(scene, "admin.1510", "1510"), NOERROR);
	assert_int_equal(key_read(&key, records_of(scene, &key_name)), OK);
	assert_int_equal(key.state, KEY_REVOKED);
	assert_int_equal(key.sealed.len, 0);
	assert_int_equal(revoke_key(scene, "admin.1510", "1510"), REFUSED);
	key = carrier();
	add_key(scene, &key_name, &key);
	assert_int_equal(key_read(&key, records_of(scene, &key_name)), OK);
	assert_int_equal(key.version, 2);
}

/* Two adds of one name: the second does not win, nor without prerequisites. */
static void
key__two_adds__one_wins(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.1510.");
	struct blob before = records_of(scene, &key_name);
	struct key_record key = carrier();
	struct key_record other = carrier();
	struct request lines;
	struct request others;

	other.sealed = (struct blob){ (const uint8_t *)"other", 5 };
	assert_int_equal(key_add_request(&scene->arena, &lines, &key_name, &key, before), OK);
	assert_int_equal(key_add_request(&scene->arena, &others, &key_name, &other, before), OK);
	assert_int_equal(send_lines(scene, &lines), NOERROR);
	assert_int_equal(send_lines(scene, &others), YXDOMAIN);
	others.n_prereqs = 0;
	assert_int_equal(send_lines(scene, &others), REFUSED);
	assert_int_equal(scene->out.error_code, ERROR_CODE_KEY_EXISTS);
	assert_int_equal(key_read(&key, records_of(scene, &key_name)), OK);
	assert_int_equal(key.sealed.len, 13);
}

/* A version is the old one + 1, whoever made the lines. */
static void
key__version_skipped__refused(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.");
	struct key_record key = carrier();
	uint8_t rdata[KEY_RDATA_MAX];
	struct blob written = { rdata, 0 };

	add_key(scene, &key_name, &key);
	assert_int_equal(revoke_key(scene, "admin", "1510"), NOERROR);
	static const uint32_t versions[] = { 1, 3, 2 };
	for (size_t i = 0; i < 3; i++) {
		key.version = versions[i];
		key.state = KEY_ACTIVE;
		written.len = key_encode(rdata, &key);
		scene_delete_type(scene, "admin._key._registry", TYPE_KEY_RECORD);
		scene_change(scene, "admin._key._registry", CLASS_IN, TYPE_KEY_RECORD, 0, written);
		assert_int_equal(scene_send(scene), versions[i] == 2 ? NOERROR : REFUSED);
	}
}

/* A tombstone stays, and a key's name holds nothing else. */
static void
key__deleted_or_mixed__refused(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.");
	struct key_record key = carrier();

	add_key(scene, &key_name, &key);
	scene_delete_name(scene, "admin._key._registry");
	assert_int_equal(scene_send(scene), REFUSED);
	assert_int_equal(scene->out.error_code, ERROR_CODE_INVALID_VALUE);
	scene_add_txt(scene, "other._key._registry", "no key");
	assert_int_equal(scene_send(scene), REFUSED);
}

/* An active key never changes its role or OCN. */
static void
key__other_owner_while_active__refused(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.");
	struct key_record key = carrier();
	uint8_t rdata[KEY_RDATA_MAX];
	struct blob written = { rdata, 0 };

	add_key(scene, &key_name, &key);
	key.version = 2;
	key.state = KEY_ACTIVE;
	memcpy(key.ocn, "5678", 5);
	written.len = key_encode(rdata, &key);
	scene_delete_type(scene, "admin._key._registry", TYPE_KEY_RECORD);
	scene_change(scene, "admin._key._registry", CLASS_IN, TYPE_KEY_RECORD, 0, written);
	assert_int_equal(scene_send(scene), REFUSED);
	assert_int_equal(scene->out.error_code, ERROR_CODE_KEY_EXISTS);
}

/* Values that are no key. */
static void
key_add_request__invalid__bad_value(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("admin.");
	const struct blob nothing = { .data = NULL };
	struct request lines;
	struct key_record key = carrier();

	key.ocn[0] = '\0';
	assert_int_equal(
	    key_add_request(&scene->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
	key = carrier();
	key.role = ROLE_REGISTRAR;
	assert_int_equal(
	    key_add_request(&scene->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
	key = carrier();
	key.sealed.len = 0;
	assert_int_equal(
	    key_add_request(&scene->arena, &lines, &key_name, &key, nothing), ERR_BAD_VALUE);
}

/* --- keys that make keys; all of the OCN 1510 */

static struct key_record
key_of(struct scene *scene, const char *text)
{
	struct dname key_name = name(text);
	struct key_record key;

	assert_int_equal(key_read(&key, records_of(scene, &key_name)), OK);
	return key;
}

static bool
is_active(struct scene *scene, const char *text)
{
	return key_of(scene, text).state == KEY_ACTIVE;
}

static void
sign_with(struct scene *scene, const char *text)
{
	scene->request.actor = (struct actor){ .role = ROLE_CARRIER,
		.ocn = "1510",
		.key = name(text),
		.key_version = key_of(scene, text).version };
}

/* Add a line about a key: a limit, or its deletion if that is NULL. */
static void
line(struct scene *scene, const char *key, const char *limit)
{
	char owner[128];

	snprintf(owner, sizeof owner, "%s._key.1510._ocn", key);
	if (limit == NULL)
		scene_delete_name(scene, owner);
	else
		scene_add_txt(scene, owner, limit);
}

static void
make(struct scene *scene, const char *creator, const char *key, const char *limit)
{
	sign_with(scene, creator);
	scene_add_key(scene, key, "1510");
	if (limit != NULL)
		line(scene, key, limit);
	scene_done(scene);
}

static void
rotate(struct scene *scene, const char *key)
{
	line(scene, key, NULL);
	scene_add_key(scene, key, "1510");
}

/* admin made intern and other; intern, which expires, made billing; billing
 * made robot. The actor is admin. */
static int
setup_family(void **state)
{
	struct scene *scene = scene_create();

	scene_use_key(scene, "admin.1510", ROLE_CARRIER, "1510");
	make(scene, "admin.1510", "other.1510", NULL);
	make(scene, "admin.1510", "intern.1510", "until=1970-01-11");
	make(scene, "intern.1510", "billing.1510", NULL);
	make(scene, "billing.1510", "robot.1510", "may=change");
	sign_with(scene, "admin.1510");
	*state = scene;
	return 0;
}

static void
limits__of_a_new_key__within_its_creators(void **state)
{
	static const char *const bad[] = { "may=", "may=most", "until=soon",
		"until=1970-01-01T00:00Z" };
	struct scene *scene = *state;

	assert_int_equal(key_of(scene, "robot.1510").may, KEY_MAY_CHANGE);
	assert_int_equal(key_of(scene, "robot.1510").until_ms, 11 * DAY_MS - 1000);
	sign_with(scene, "intern.1510");
	scene_add_key(scene, "new.1510", "1510");
	line(scene, "new.1510", "until=1970-01-12");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		scene_add_key(scene, "new.1510", "1510");
		line(scene, "new.1510", bad[i]);
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
	line(scene, "robot.1510", "may=all"); /* without a secret */
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene->now_ms = 2 * DAY_MS;
	scene_add_key(scene, "new.1510", "1510");
	line(scene, "new.1510", "until=1970-01-02");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	sign_with(scene, "robot.1510");
	scene_add_key(scene, "new.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
}

static void
revoke__a_key__its_descendants_too(void **state)
{
	struct scene *scene = *state;

	line(scene, "intern.1510", NULL);
	scene_done(scene);
	assert_string_equal(scene->out.reason.text, "also revoked: billing.1510, robot.1510");
	assert_false(is_active(scene, "billing.1510"));
	assert_false(is_active(scene, "robot.1510"));
	assert_true(is_active(scene, "other.1510"));
}

/* The longest chain, against the order of the list. */
static void
revoke__a_long_chain__all_of_it(void **state)
{
	struct scene *scene = *state;
	char creator[16] = "other.1510";
	char key[16];

	for (unsigned i = 96; i > 0; i--) {
		snprintf(key, sizeof key, "k%02u.1510", i);
		make(scene, creator, key, NULL);
		memcpy(creator, key, sizeof creator);
	}
	line(scene, "admin.1510", NULL);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	sign_with(scene, "admin.1510");
	line(scene, "other.1510", NULL);
	scene_done(scene);
	assert_false(is_active(scene, key));
	assert_non_null(strstr(scene->out.reason.text, ".1510, ..."));
}

static void
revoke__an_ancestor__refused(void **state)
{
	struct scene *scene = *state;

	sign_with(scene, "billing.1510");
	line(scene, "intern.1510", NULL);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	line(scene, "admin.1510", NULL);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	rotate(scene, "admin.1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	/* nor does it escape by a key that it makes as it goes */
	scene_force(scene);
	scene_add_key(scene, "heir.1510", "1510");
	line(scene, "billing.1510", NULL);
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	/* or by the secret of a key that would outlive it */
	rotate(scene, "other.1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	line(scene, "other.1510", NULL);
	scene_done(scene);
}

/* An administrator who retires the first key would lose all the others. */
static void
revoke__itself_with_descendants__only_if_forced(void **state)
{
	struct scene *scene = *state;

	sign_with(scene, "other.1510");
	line(scene, "other.1510", NULL);
	scene_done(scene);
	sign_with(scene, "admin.1510");
	line(scene, "admin.1510", NULL);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_force(scene);
	line(scene, "admin.1510", NULL);
	scene_done(scene);
	assert_false(is_active(scene, "robot.1510"));
}

static void
rotate__a_key__keeps_creator_limits_and_descendants(void **state)
{
	struct scene *scene = *state;

	rotate(scene, "intern.1510");
	rotate(scene, "robot.1510");
	scene_done(scene);
	assert_true(is_active(scene, "billing.1510"));
	assert_int_equal(key_of(scene, "intern.1510").until_ms, 11 * DAY_MS - 1000);
	assert_int_equal(key_of(scene, "robot.1510").may, KEY_MAY_CHANGE);
	sign_with(scene, "billing.1510");
	rotate(scene, "billing.1510");
	scene_done(scene);
	sign_with(scene, "admin.1510");
	line(scene, "intern.1510", NULL);
	scene_done(scene);
	assert_false(is_active(scene, "robot.1510"));
}

static void
rotate__other_limits__between_creator_and_descendants(void **state)
{
	struct scene *scene = *state;

	rotate(scene, "billing.1510");
	line(scene, "billing.1510", "until=1970-01-12");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	rotate(scene, "billing.1510");
	line(scene, "billing.1510", "may=read");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	sign_with(scene, "intern.1510");
	rotate(scene, "intern.1510");
	line(scene, "intern.1510", "until=1970-01-12");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	sign_with(scene, "admin.1510");
	rotate(scene, "intern.1510");
	line(scene, "intern.1510", "until=1970-01-12");
	scene_done(scene);
	assert_int_equal(key_of(scene, "intern.1510").until_ms, 12 * DAY_MS - 1000);
}

/* A name that is used again is another key, with other relatives. */
static void
revoke__a_reused_name__only_its_new_descendants(void **state)
{
	struct scene *scene = *state;

	line(scene, "intern.1510", NULL);
	scene_done(scene);
	make(scene, "other.1510", "robot.1510", NULL);
	make(scene, "robot.1510", "intern.1510", NULL);
	assert_int_equal(key_of(scene, "intern.1510").until_ms, 0);
	assert_false(is_active(scene, "billing.1510"));
	line(scene, "intern.1510", NULL);
	scene_done(scene);
	assert_true(is_active(scene, "robot.1510"));
	/* also a name that the authority used first */
	scene_use_key(scene, "first.1510", ROLE_CARRIER, "1510");
	line(scene, "first.1510", NULL);
	scene_done(scene);
	make(scene, "robot.1510", "first.1510", NULL);
	scene_force(scene);
	line(scene, "robot.1510", NULL);
	scene_done(scene);
	assert_false(is_active(scene, "first.1510"));
}

static void
carrier_key__made_by_the_authority__outlives_its_key(void **state)
{
	struct scene *scene = *state;
	const struct actor control = scene->request.actor;
	struct dname key_name = name("clerk.");
	struct key_record key = carrier();

	key.role = ROLE_AUTHORITY;
	key.ocn[0] = '\0';
	key.until_ms = DAY_MS;
	add_key(scene, &key_name, &key);
	scene->request.actor.key = key_name;
	scene->request.actor.key_version = 1;
	scene_add_key(scene, "admin.1510", "1510");
	scene_done(scene);
	scene->request.actor = control;
	assert_int_equal(revoke_key(scene, "clerk", "_authority"), NOERROR);
	assert_true(is_active(scene, "admin.1510"));
	assert_int_equal(key_of(scene, "admin.1510").until_ms, 0);
}

/* Add a key without an OCN. @param role after an underscore. */
static void
add_role_key(struct scene *scene, const char *key, const char *role)
{
	uint8_t *rdata = arena_alloc(&scene->arena, KEY_RDATA_MAX);
	struct key_record record = carrier();
	char owner[128];

	record.version = 1;
	record.state = KEY_ACTIVE;
	snprintf(owner, sizeof owner, "%s._key._%s._ocn", key, role);
	scene_add(
	    scene, owner, TYPE_KEY_RECORD, (struct blob){ rdata, key_encode(rdata, &record) });
}

/* The authority's keys descend from each other as those of a carrier do. */
static void
role_key__made_by_the_authority__ends_with_its_creator(void **state)
{
	struct scene *scene = *state;
	const struct actor operator= scene->request.actor;

	add_role_key(scene, "boss", "authority");
	scene_add_txt(scene, "boss._key._authority._ocn", "until=1970-01-11");
	scene_done(scene);
	scene->request.actor.key = name("boss.");
	scene->request.actor.key_version = 1;
	add_role_key(scene, "audit", "reader");
	scene_add_txt(scene, "audit._key._reader._ocn", "may=all");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	add_role_key(scene, "audit", "reader");
	scene_add_txt(scene, "audit._key._reader._ocn", "until=1970-01-12");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	add_role_key(scene, "audit", "carrier");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	add_role_key(scene, "audit", "reader");
	add_role_key(scene, "deputy", "authority");
	scene_done(scene);
	assert_int_equal(key_of(scene, "audit").may, KEY_MAY_READ);
	assert_int_equal(key_of(scene, "audit").until_ms, 11 * DAY_MS - 1000);
	scene->request.actor.key = name("deputy.");
	assert_int_equal(revoke_key(scene, "boss", "_authority"), REFUSED);
	scene_use_key(scene, "admin.1510", ROLE_CARRIER, "1510");
	add_role_key(scene, "spy.1510", "reader");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	assert_int_equal(revoke_key(scene, "audit", "_reader"), REFUSED);
	scene->request.actor = operator;
	assert_int_equal(revoke_key(scene, "boss", "_authority"), NOERROR);
	assert_false(is_active(scene, "audit"));
}

/* A user stays with its key through a rotation, is not inherited, and becomes
 * available when the key ends. */
static void
user__of_an_active_key__refused_for_another(void **state)
{
	struct scene *scene = *state;

	scene->request.actor = (struct actor){ .role = ROLE_AUTHORITY };
	scene->request.channel = CHANNEL_CONTROL;
	rotate(scene, "admin.1510");
	line(scene, "admin.1510", "user=admin@example.org");
	rotate(scene, "intern.1510");
	line(scene, "intern.1510", "user=intern@example.org");
	scene_done(scene);
	make(scene, "intern.1510", "jo.1510", "user=jo@example.org");
	make(scene, "jo.1510", "child.1510", NULL);
	assert_int_equal(key_of(scene, "child.1510").user.len, 0);
	rotate(scene, "jo.1510");
	scene_done(scene);
	sign_with(scene, "admin.1510");
	scene_add_key(scene, "twin.1510", "1510");
	line(scene, "twin.1510", "user=JO@example.org");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_EXISTS);
	scene_add_key(scene, "twin.1510", "1510");
	line(scene, "twin.1510", "user=jo@example.org");
	line(scene, "intern.1510", NULL);
	scene_done(scene);
	assert_true(blob_is(key_of(scene, "twin.1510").user, "jo@example.org"));
}

static struct bootstrap_server
server(const char *text, const char *address, uint8_t len)
{
	struct bootstrap_server out = { .name = name(text), .address.len = len };

	memcpy(out.address.bytes, address, len);
	return out;
}

/* init makes SOA, NS, addresses, update.Z, the cut at w, and the key. */
static void
bootstrap_request__two_servers__whole_zone(void **state)
{
	struct scene *scene = *state;
	struct dname key_name = name("authority.");
	const struct bootstrap_server servers[] = {
		server("ns1.e164.example.", "\177\0\0\1", 4),
		server("ns1.e164.example.", "0123456789abcdef", 16),
		server("ns2.other.", "\177\0\0\2", 4),
	};
	struct bootstrap bootstrap = { .apex = &scene->apex,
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
	fake_view_put(&scene->fake, owner_blob(&owner), &(struct node){ 0 });
	assert_int_equal(bootstrap_request(&scene->arena, &scene->request, &bootstrap, NULL), OK);
	assert_int_equal(scene_send(scene), NOERROR);
	assert_int_equal(scene->fake.view.serial, 4000000000u);
	assert_int_equal(scene->out.n_warnings, 0);
	assert_int_equal(scene_count(scene, "@", TYPE_SOA), 1);
	assert_int_equal(scene_count(scene, "@", TYPE_NS), 2);
	assert_int_equal(scene_count(scene, "w", TYPE_NS), 2);
	assert_int_equal(scene_count(scene, "update", TYPE_A), 2);
	assert_int_equal(scene_count(scene, "update", TYPE_AAAA), 1);
	assert_int_equal(scene_count(scene, "ns1", TYPE_A), 1);
	assert_int_equal(scene_count(scene, "ns1", TYPE_AAAA), 1);
	assert_int_equal(scene_count(scene, "authority._key._registry", TYPE_KEY_RECORD), 1);
	assert_int_equal(scene_count(scene, "r1._registrar._registry", TYPE_REGISTRAR_RECORD), 1);
}

/* Options that make no zone. */
static void
bootstrap_request__bad_options__bad_value(void **state)
{
	static const char *const names[] = { "w.e164.example.", "x.w.e164.example.",
		"_registry.e164.example.", "1.2.e164.example.", "_pin.e164.example.",
		"1510._ocn.e164.example." };
	struct scene *scene = *state;
	struct dname key_name = name("authority.");
	struct bootstrap_server one = server("ns1.e164.example.", "abcd", 4);
	struct bootstrap bootstrap = { .apex = &scene->apex,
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
		if (bootstrap_request(&scene->arena, &out, &bootstrap, &reason) != ERR_BAD_VALUE)
			fail_msg("accepted: %s", names[i]);
		assert_string_not_equal(reason.text, "");
	}
	one = server("ns1.e164.example.", "abcd", 4);
	one.address.len = 5;
	assert_int_equal(bootstrap_request(&scene->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	one.address.len = 4;
	bootstrap.serial = 0;
	assert_int_equal(bootstrap_request(&scene->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	bootstrap.serial = 1;
	bootstrap.n_servers = 0;
	assert_int_equal(bootstrap_request(&scene->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
	bootstrap.n_servers = 1;
	bootstrap.registrar = "";
	assert_int_equal(bootstrap_request(&scene->arena, &out, &bootstrap, NULL), ERR_BAD_VALUE);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
#define FAMILY(f) cmocka_unit_test_setup_teardown(f, setup_family, scene_teardown)
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(key_decode__round_trip_and_corruption__checked),
		cmocka_unit_test(key_owner__name__both_ways),
		TEST(key__life__versions_only_go_up),
		TEST(key__two_adds__one_wins),
		TEST(role_key__made_by_the_authority__ends_with_its_creator),
		FAMILY(user__of_an_active_key__refused_for_another),
		TEST(key__version_skipped__refused),
		TEST(key__deleted_or_mixed__refused),
		TEST(key__other_owner_while_active__refused),
		TEST(key_add_request__invalid__bad_value),
		FAMILY(limits__of_a_new_key__within_its_creators),
		FAMILY(revoke__a_key__its_descendants_too),
		FAMILY(revoke__a_long_chain__all_of_it),
		FAMILY(revoke__an_ancestor__refused),
		FAMILY(revoke__itself_with_descendants__only_if_forced),
		FAMILY(rotate__a_key__keeps_creator_limits_and_descendants),
		FAMILY(rotate__other_limits__between_creator_and_descendants),
		FAMILY(revoke__a_reused_name__only_its_new_descendants),
		TEST(carrier_key__made_by_the_authority__outlives_its_key),
		TEST(bootstrap_request__two_servers__whole_zone),
		TEST(bootstrap_request__bad_options__bad_value),
	};
#undef FAMILY
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
