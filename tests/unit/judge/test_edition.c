/*
 * A group moves to a new edition of the rules: the request that begins it also
 * brings the records that exist into line.
 */
#include "unit/unit.h"

#include "unit/judge/scene.h"

#include "record/scope.h"
#include "registry/edition.h"

enum { SEEDS = 300, ROUNDS = 6, LINES = 5 };

static uint32_t seed;

static unsigned
pick(unsigned n)
{
	seed = seed * 1103515245 + 12345;
	return (seed >> 16) % n;
}

/* Send what edition_request makes, as the control socket does. */
static uint16_t
begin_newest(struct scene *scene)
{
	struct request request;

	edition_request(&scene->arena, &request,
	    fake_view_get(&scene->fake, scene_owner(scene, "w")).rrsets);
	for (size_t i = 0; i < request.n_changes; i++)
		scene->changes[i] = request.changes[i];
	scene->request.n_changes = request.n_changes;
	scene->request.door = DOOR_CONTROL;
	uint16_t rcode = scene_send(scene);
	scene->request.door = DOOR_UPDATE;
	return rcode;
}

static unsigned
edition_of(struct scene *scene)
{
	return edition_read(fake_view_get(&scene->fake, edition_owner())
				.rrsets);
}

/* Rule: numbers that the group has already get the records of their block. */
static void
begin__number_without_route__gets_its_blocks(void **state)
{
	struct scene *scene = *state;
	const struct blob route = scene_naptr(scene, 10, "E2U+sip",
	    "!^(.*)$!sip:\\1@gw.example!");

	scene_add(scene, "*.2.1", TYPE_NAPTR, route);
	scene_add_txt(scene, "*.2.1", "ocn=1510");
	scene_add_txt(scene, "5.4.2.1", "ocn=1510");
	scene_add_txt(scene, "6.4.2.1", "ocn=5678");
	assert_int_equal(scene_send(scene), NOERROR);
	assert_int_equal(scene_count(scene, "5.4.2.1", TYPE_NAPTR), 0);
	assert_int_equal(begin_newest(scene), NOERROR);
	assert_int_equal(edition_of(scene), EDITION_NEWEST);
	assert_int_equal(scene_count(scene, "5.4.2.1", TYPE_NAPTR), 1);
	assert_int_equal(scene_count(scene, "6.4.2.1", TYPE_NAPTR), 0);
}

/* Rule: zones that the first edition has not delegated are delegated, to the
 * servers of the others. */
static void
begin__old_zone__gets_its_cuts(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "w", TYPE_NS, scene_name(scene, "ns1.other."));
	scene_add(scene, "w", TYPE_NS, scene_name(scene, "ns2.other."));
	assert_int_equal(scene_send(scene), NOERROR);
	assert_int_equal(begin_newest(scene), NOERROR);
	assert_int_equal(scene_count(scene, "h", TYPE_NS), 2);
	assert_int_equal(scene_count(scene, "free", TYPE_NS), 2);
}

/* Rule: an edition is never taken back, nor begun by a client of DNS. */
static void
begin__older_or_unknown__refused(void **state)
{
	static const uint8_t wrong[] = { 0, EDITION_FIRST, EDITION_NEWEST,
		EDITION_NEWEST + 1 };
	struct scene *scene = *state;

	assert_int_equal(begin_newest(scene), NOERROR);
	for (size_t i = 0; i <= sizeof wrong; i++) {
		scene_delete_type(scene, "_edition._registry",
		    TYPE_EDITION_RECORD);
		if (i < sizeof wrong)
			scene_add(scene, "_edition._registry",
			    TYPE_EDITION_RECORD, (struct blob){ &wrong[i], 1 });
		scene->request.door = DOOR_CONTROL;
		assert_int_equal(scene_send(scene), REFUSED);
		assert_int_equal(scene->out.cause, CAUSE_MEMBERSHIP);
	}
	assert_int_equal(edition_of(scene), EDITION_NEWEST);
	scene_set_edition(scene, EDITION_FIRST);
	scene->request.door = DOOR_UPDATE;
	scene_add(scene, "_edition._registry", TYPE_EDITION_RECORD,
	    (struct blob){ &wrong[2], 1 });
	assert_int_equal(scene_send(scene), REFUSED);
	assert_int_equal(scene->out.cause, CAUSE_RESERVED_NAME);
}

/* --- an old zone that moves, against one that was new from the start */

static void
random_line(struct scene *scenes[2])
{
	static const char *const texts[] = { "ocn=1510", "ocn=5678", "cnam=BOB",
		"x-site=1", "x-site=2", "otc=1510", "route=own" };
	const char *text = texts[pick(sizeof texts / sizeof texts[0])];
	unsigned kind = pick(12);
	unsigned n = 1 + pick(6);
	char name[32] = "";
	size_t len = 0;

	if (pick(3) == 0) {
		memcpy(name, "*.", 2);
		len = 2;
	}
	for (; n > 0; n--) {
		name[len++] = (char)('1' + pick(3));
		name[len++] = '.';
	}
	name[len - 1] = '\0';
	for (unsigned i = 0; i < 2; i++) {
		if (kind == 0)
			scene_delete_name(scenes[i], name);
		else if (kind == 1 && name[0] != '*')
			scene_add(scenes[i], name, TYPE_NS,
			    scene_name(scenes[i], "ns.other."));
		else
			scene_add_txt(scenes[i], name, text);
	}
}

/* Whether b has the own records of a. Ports differ between the editions. */
static bool
has_same_own(const struct scene *a, const struct scene *b)
{
	for (size_t i = 0; i < a->fake.n; i++) {
		const struct fake_name *name = &a->fake.names[i];
		struct node other = fake_view_get(&b->fake, name->owner);
		if (owner_scope(name->owner) == SCOPE_PUBLIC &&
		    !blob_equal(node_explicit(&other),
			node_explicit(&name->node)))
			return false;
	}
	return true;
}

static void
compare(const struct scene *a, const struct scene *b)
{
	for (size_t i = 0; i < a->fake.n; i++) {
		const struct fake_name *name = &a->fake.names[i];
		struct node other = fake_view_get(&b->fake, name->owner);
		if (owner_scope(name->owner) != SCOPE_PUBLIC)
			continue;
		if (other.flags != name->node.flags ||
		    !blob_equal(other.rrsets, name->node.rrsets))
			fail_msg("seed %u: a name with %zu bytes differs",
			    (unsigned)seed, name->owner.len);
	}
}

/* Rule: a zone that has moved is the same as one that was new from the start.
 * Half of them have pools that say how long numbers are. */
static void
begin__random_zone__as_if_new(void **state)
{
	unsigned n_done = 0;

	(void)state;
	for (unsigned s = 1; s <= SEEDS; s++) {
		struct scene *scenes[2] = { scene_create(), scene_create() };
		bool is_same = true;
		seed = s;
		scene_set_edition(scenes[0], EDITION_FIRST);
		for (unsigned i = 0; i < 2; i++) {
			scene_no_rests(scenes[i]);
			scene_add_txt(scenes[i], "1._pool",
			    s % 2 == 0 ? "digits=4" : "pool=open");
			scene_send(scenes[i]);
		}
		for (unsigned round = 0; round < ROUNDS && is_same; round++) {
			for (unsigned n = 0; n < LINES; n++)
				random_line(scenes);
			scene_force(scenes[0]);
			scene_force(scenes[1]);
			is_same = scene_send(scenes[0]) ==
			    scene_send(scenes[1]);
		}
		if (is_same && has_same_own(scenes[0], scenes[1])) {
			assert_int_equal(begin_newest(scenes[0]), NOERROR);
			compare(scenes[0], scenes[1]);
			compare(scenes[1], scenes[0]);
			n_done++;
		}
		scene_destroy(scenes[0]);
		scene_destroy(scenes[1]);
	}
	assert_true(n_done > SEEDS / 2);
}

static int
setup(void **state)
{
	scene_setup(state);
	scene_set_edition(*state, EDITION_FIRST);
	return 0;
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(begin__number_without_route__gets_its_blocks),
		TEST(begin__old_zone__gets_its_cuts),
		TEST(begin__older_or_unknown__refused),
		cmocka_unit_test(begin__random_zone__as_if_new),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
