/*
 * Only signing orders change the DNSSEC keys, and DS is allowed only at a
 * delegation.
 */
#include "unit/unit.h"

#include "model/signing.h"
#include "unit/blob.h"
#include "unit/rules/scene.h"

#define DS BLOB("\0\1\15\11digest")
#define KEY BLOB("\1\1\3\15key")

static uint16_t
give(struct scene *scene, enum signing_verb verb)
{
	struct signing_command order = { .verb = verb, .n_ticks = 1 };
	struct request made;

	order.key.public[0] = (uint8_t)verb;
	signing_request(&scene->arena, &made, &order);
	scene_change(
	    scene, "_dnssec._registry", CLASS_IN, TYPE_SIGNING_COMMAND, 0, made.changes[0].rdata);
	return scene_send(scene);
}

static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene_add(scene, "w", TYPE_NS, scene_name(scene, "ns"));
	scene_done(scene);
	scene->request.channel = CHANNEL_CONTROL;
	*state = scene;
	return 0;
}

/* Rule: nobody adds DNSKEY, CDS or CDNSKEY, and a delete leaves them. */
static void
update__key_records__stay_as_the_keys_say(void **state)
{
	struct scene *scene = *state;

	assert_int_equal(give(scene, SIGNING_ENABLE), NOERROR);
	assert_int_equal(give(scene, SIGNING_DISABLE), NOERROR);
	scene_add(scene, "e164.example.", TYPE_DNSKEY, KEY);
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_add(scene, "host", TYPE_CDNSKEY, KEY);
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_add(scene, "e164.example.", TYPE_CDS, DS);
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_delete_name(scene, "e164.example.");
	scene_done(scene);
	assert_int_equal(scene_count(scene, "e164.example.", TYPE_DNSKEY), 1);
	assert_int_equal(scene_count(scene, "e164.example.", TYPE_CDS), 1);
}

/* Rule: the state changes only by an order, from the control socket, once all
 * registrars know the rules. */
static void
order__wrong_way__refused(void **state)
{
	struct scene *scene = *state;

	assert_int_equal(give(scene, SIGNING_ENABLE), NOERROR);
	scene_delete_name(scene, "_dnssec._registry");
	scene_expect(scene, REFUSED, ERROR_CODE_DNSSEC);
	scene->request.channel = CHANNEL_UPDATE;
	assert_int_equal(give(scene, SIGNING_ROLL), REFUSED);
}

/* Rule: a tick changes signatures, so it moves the serial. */
static void
tick__time_has_come__serial_moves(void **state)
{
	struct scene *scene = *state;

	assert_int_equal(give(scene, SIGNING_ENABLE), NOERROR);
	assert_int_equal(give(scene, SIGNING_TICK), NOERROR);
	assert_false(scene->out.is_public);
	scene->now_ms += SIGNING_TICK_S * 1000;
	assert_int_equal(give(scene, SIGNING_TICK), NOERROR);
	assert_true(scene->out.is_public);
}

/* RFC 4035 2.4: DS stands beside NS, and not at the apex. */
static void
ds__without_delegation__refused(void **state)
{
	static const char *const wrong[] = { "e164.example.", "w" };
	struct scene *scene = *state;

	scene_add(scene, "sub", TYPE_DS, DS);
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		scene_add(scene, wrong[i], TYPE_NS, scene_name(scene, "ns"));
		scene_add(scene, wrong[i], TYPE_DS, DS);
		scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	}
	scene_add(scene, "sub", TYPE_DS, DS);
	scene_add(scene, "sub", TYPE_NS, scene_name(scene, "ns"));
	scene_done(scene);
	scene_delete_type(scene, "sub", TYPE_NS);
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_delete_name(scene, "sub");
	scene_done(scene);
}

/* Rule: in a signed zone w, which has unsigned answers below it, is a zone
 * cut. Its name servers can be replaced. */
static void
own_cut__last_ns_deleted__refused(void **state)
{
	struct scene *scene = *state;

	scene_delete_name(scene, "w");
	scene_done(scene);
	assert_int_equal(give(scene, SIGNING_ENABLE), REFUSED);
	scene_add(scene, "w", TYPE_NS, scene_name(scene, "ns"));
	scene_done(scene);
	assert_int_equal(give(scene, SIGNING_ENABLE), NOERROR);
	scene_delete_name(scene, "w");
	scene_expect(scene, REFUSED, ERROR_CODE_DNSSEC);
	scene_delete(scene, "w", TYPE_NS, scene_name(scene, "ns"));
	scene_expect(scene, REFUSED, ERROR_CODE_DNSSEC);
	scene_delete_type(scene, "w", TYPE_NS);
	scene_add(scene, "w", TYPE_NS, scene_name(scene, "ns2"));
	scene_done(scene);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, scene_teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(update__key_records__stay_as_the_keys_say),
		CASE(order__wrong_way__refused),
		CASE(tick__time_has_come__serial_moves),
		CASE(ds__without_delegation__refused),
		CASE(own_cut__last_ns_deleted__refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
