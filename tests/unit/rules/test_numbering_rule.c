/*
 * Which fact a written name stands for, its lengths, its list and its origin;
 * and requests that try to get around these rules.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "model/key.h"
#include "model/numbering.h"

static const char block[] = "*.5.2.1";
static const char part[] = "*.7.5.2.1";
static const char number[] = "1.7.5.2.1";
static const char behind[] = "*.1.7.5.2.1";
static const char extension[] = "2.1.7.5.2.1";

static void
set(struct scene *scene, const char *name, const char *text)
{
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

static void
refused(struct scene *scene, const char *name, const char *text, enum error_code error_code)
{
	scene_add_txt(scene, name, text);
	scene_expect(scene, REFUSED, error_code);
}

/* A port, transfer or renaming by the authority. */
static void
move(struct scene *scene, const char *name, const char *ocn)
{
	char prereq[64];

	snprintf(prereq, sizeof prereq, "_force.%s", name);
	scene_prereq(scene, prereq, CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	set(scene, name, ocn);
}

static struct numbering
fact(struct scene *scene, const char *name)
{
	const struct node node = fake_view_get(&scene->fake, scene_owner(scene, name));

	return numbering_in(node.rrsets, name[0] == '*');
}

static bool
has_digits(struct scene *scene, const char *name, unsigned min, unsigned max)
{
	const struct digits_range digits = fact(scene, name).digits;

	return digits.min == min && digits.max == max;
}

/* 1510 holds the block, in a pool of 5 to 7 digits without aging. The authority
 * acts, and does not force. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene->is_unforced = true;
	scene_add_txt(scene, "12._pool", "pool=open");
	scene_add_txt(scene, "12._pool", "digits=5-7");
	scene_add_txt(scene, "12._pool", "block=3");
	scene_add_txt(scene, "12._pool", "aging=0");
	scene_add_txt(scene, "1510._ocn", "name=One");
	scene_add_txt(scene, "5678._ocn", "name=Two");
	set(scene, block, "ocn=1510");
	*state = scene;
	return 0;
}

/* Any value, whois datum, PIN or port code assigns a number. A delete does
 * not. */
static void
kind__first_datum_at_a_number__assignment(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	scene_add_txt(scene, "1.1.5.2.1", "cnam=A");
	scene_add_txt(scene, "2.1.5.2.1.w", "zip=1");
	scene_set_pin(scene, "3.1.5.2.1", 1);
	scene_set_code(scene, "4.1.5.2.1", 1, 60);
	scene_delete_name(scene, "5.1.5.2.1");
	scene_delete_name(scene, "5.1.5.2.1.w");
	scene_done(scene);
	for (char name[] = "1.1.5.2.1"; name[0] <= '4'; name[0]++)
		assert_int_equal(fact(scene, name).kind, NUMBERING_ASSIGNMENT);
	assert_int_equal(fact(scene, "5.1.5.2.1").kind, NUMBERING_NONE);
}

/* Only the authority's ocn=, digits= or list= makes an allocation inside a
 * block. */
static void
kind__block_in_a_block__sub_block_unless_stated(void **state)
{
	struct scene *scene = *state;

	set(scene, part, "location=HERE");
	assert_int_equal(fact(scene, part).kind, NUMBERING_NONE);
	set(scene, part, "cnam=A");
	assert_int_equal(fact(scene, part).kind, NUMBERING_SUB_BLOCK);
	set(scene, part, "list=plan");
	assert_int_equal(fact(scene, part).kind, NUMBERING_ALLOCATION);
	set(scene, "*.1.5.2.1", "ocn=1510");
	assert_int_equal(fact(scene, "*.1.5.2.1").kind, NUMBERING_ALLOCATION);
	set(scene, "*.2.5.2.1", "digits=6");
	assert_int_equal(fact(scene, "*.2.5.2.1").kind, NUMBERING_ALLOCATION);
	scene_as(scene, "1510");
	set(scene, "*.3.5.2.1", "ocn=1510");
	assert_int_equal(fact(scene, "*.3.5.2.1").kind, NUMBERING_SUB_BLOCK);
	set(scene, part, "ocn=1510");
	assert_int_equal(fact(scene, part).kind, NUMBERING_ALLOCATION);
	scene_as_authority(scene);
	move(scene, "*.3.5.2.1", "ocn=5678");
	assert_int_equal(fact(scene, "*.3.5.2.1").kind, NUMBERING_ALLOCATION);
}

/* Names below an assignment are its extensions, in whichever order the request
 * has them. They have no PIN and no port of their own. */
static void
kind__below_an_assignment__extension(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, extension, "cnam=DESK");
	scene_add_txt(scene, behind, "cnam=ALL");
	set(scene, number, "cnam=MAIN");
	assert_int_equal(fact(scene, extension).kind, NUMBERING_EXTENSION);
	assert_int_equal(fact(scene, behind).kind, NUMBERING_EXTENSION);
	scene_set_pin(scene, extension, 1);
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene_prereq(scene, "_force.2.1.7.5.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	refused(scene, extension, "ocn=5678", ERROR_CODE_OVERLAP);
}

/* A port may add an extension below one that only moves along. */
static void
extension__written_during_a_port__gaining_carriers(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=MAIN");
	set(scene, behind, "cnam=ALL");
	scene_add_txt(scene, extension, "cnam=DESK");
	move(scene, number, "ocn=5678");
	assert_true(scene_has_txt(scene, behind, "ocn=5678"));
	assert_true(scene_has_txt(scene, extension, "ocn=5678"));
}

/* An export with an aging number and its extensions can be loaded again. */
static void
extension__imported_aging__extension(void **state)
{
	struct scene *scene = *state;

	set(scene, "1.1.9.2.1", "aging-until=1970-02-01");
	set(scene, "1.1.1.9.2.1", "aging-until=1970-02-01");
	assert_int_equal(fact(scene, "1.1.1.9.2.1").kind, NUMBERING_EXTENSION);
}

/* An allocation takes the lengths of the innermost allocation or pool, and
 * keeps them. */
static void
digits__new_allocation__fixed_from_the_innermost(void **state)
{
	struct scene *scene = *state;

	set(scene, "12._pool", "digits=9");
	move(scene, block, "ocn=5678");
	assert_true(has_digits(scene, block, 5, 7));
	set(scene, behind, "ocn=5678");
	assert_true(has_digits(scene, behind, 6, 7));
	set(scene, "1258._pool", "digits=8");
	set(scene, "*.8.5.2.1", "ocn=5678");
	assert_true(has_digits(scene, "*.8.5.2.1", 8, 8));
	refused(scene, "1.5.2.1", "cnam=SHORT", ERROR_CODE_LENGTH);
	refused(scene, "1.1.1.1.1.5.2.1", "cnam=LONG", ERROR_CODE_LENGTH);
}

/* Outside pools, a carrier's block needs digits=. */
static void
digits__unknown__only_reserved(void **state)
{
	struct scene *scene = *state;

	refused(scene, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
	set(scene, "*.9", "reserved=x");
	refused(scene, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
	scene_force(scene);
	refused(scene, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
}

/* The allocation *.N with the length of N has the number N. */
static void
digits__length_of_the_prefix__one_number(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, behind, "digits=5");
	move(scene, behind, "ocn=5678");
	scene_as(scene, "1510");
	refused(scene, number, "cnam=A", ERROR_CODE_NOT_HOLDER);
	scene_as(scene, "5678");
	set(scene, number, "cnam=A");
	assert_int_equal(fact(scene, number).kind, NUMBERING_ASSIGNMENT);
	assert_int_equal(fact(scene, behind).kind, NUMBERING_ALLOCATION);
	refused(scene, extension, "cnam=A", ERROR_CODE_LENGTH);
}

/* Otherwise the extension would stay behind at the next port. */
static void
digits__too_few_for_an_extension__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=MAIN");
	set(scene, extension, "cnam=DESK");
	set(scene, number, "digits=5-6");
	scene_force(scene);
	refused(scene, number, "digits=5", ERROR_CODE_LENGTH);
	scene_add_txt(scene, extension, "status=released");
	set(scene, number, "digits=5");
}

/* digits=, list= and origin= are the authority's, need a fact, and are not
 * served. */
static void
give__attributes__authority_only(void **state)
{
	struct scene *scene = *state;
	static const char *const texts[] = { "digits=5", "list=plan", "origin=1510" };

	for (size_t i = 0; i < 3; i++) {
		scene_as(scene, "1510");
		refused(scene, number, texts[i], ERROR_CODE_NOT_AUTHORISED);
		scene_as_authority(scene);
		refused(scene, "1.1.9.2.1", texts[i], ERROR_CODE_NOT_ALLOCATED);
		set(scene, number, texts[i]);
		assert_int_equal(scene_count(scene, number, TYPE_TXT), 1);
	}
	refused(scene, number, "list=Plan", ERROR_CODE_INVALID_VALUE);
	refused(scene, block, "digits=2", ERROR_CODE_LENGTH);
}

/* An edit and a renaming keep the list; a port leaves it. */
static void
list__port__leaves_it(void **state)
{
	struct scene *scene = *state;

	set(scene, "1510._ocn", "successor=5678");
	set(scene, number, "list=ports");
	assert_false(fact(scene, number).is_edited);
	scene_as(scene, "1510");
	set(scene, number, "cnam=A");
	assert_true(fact(scene, number).is_edited);
	scene_as_authority(scene);
	move(scene, number, "ocn=5678");
	assert_true(blob_is(fact(scene, number).list, "ports"));
	assert_false(fact(scene, number).is_by_port);
	move(scene, number, "ocn=1510");
	assert_int_equal(fact(scene, number).list.len, 0);
	assert_true(fact(scene, number).is_by_port);
}

/* The next sync could not withdraw a block that had left its list. */
static void
list__carrier__cannot_leave_it(void **state)
{
	struct scene *scene = *state;

	set(scene, block, "list=plan");
	scene_as(scene, "1510");
	scene_delete(scene, block, TYPE_TXT, scene_txt(scene, "list"));
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_delete_name(scene, block);
	scene_done(scene);
	scene_add_txt(scene, block, "status=released");
	set(scene, block, "ocn=1510");
	assert_int_equal(fact(scene, block).kind, NUMBERING_ALLOCATION);
	assert_true(blob_is(fact(scene, block).list, "plan"));
}

/* Only a number that is taken outside any block has an origin. */
static void
origin__outside_blocks__survives_a_port(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "ocn=1510");
	set(scene, "1.1.9.2.1", "ocn=1510");
	move(scene, "1.1.9.2.1", "ocn=5678");
	assert_true(blob_is(fact(scene, "1.1.9.2.1").origin, "1510"));
	assert_int_equal(fact(scene, number).origin.len, 0);
}

/* One port would take both. */
static void
nesting__assignment_above_a_fact__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, extension, "cnam=A");
	refused(scene, number, "cnam=A", ERROR_CODE_OVERLAP);
	set(scene, "*.2.7.5.2.1", "cnam=A");
	refused(scene, "2.7.5.2.1", "cnam=A", ERROR_CODE_OVERLAP);
	refused(scene, "*.2.1.7.5.2.1", "list=plan", ERROR_CODE_OVERLAP);
	/* a reserved number would cut them off from their block */
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "import"));
	refused(scene, number, "reserved=x", ERROR_CODE_OVERLAP);
}

/* A carrier cannot turn one ported number into several numbers, or a block,
 * inside another carrier's block. */
static void
release__keeping_an_extension__refused(void **state)
{
	struct scene *scene = *state;

	move(scene, number, "ocn=5678");
	scene_as(scene, "5678");
	scene_add_txt(scene, number, "status=released");
	refused(scene, extension, "ocn=5678", ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, number, "status=released");
	refused(scene, behind, "ocn=5678", ERROR_CODE_NOT_ALLOCATED);
	set(scene, extension, "cnam=DESK");
	scene_add_txt(scene, number, "status=released");
	refused(scene, extension, "ocn=5678", ERROR_CODE_NOT_ALLOCATED);
}

/* A carrier cannot make another the last holder of what it releases. */
static void
release__with_foreign_ocn__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "12._pool", "aging=9");
	scene_as(scene, "1510");
	scene_add_txt(scene, block, "ocn=5678");
	refused(scene, block, "status=released", ERROR_CODE_FOREIGN_OCN);
}

/* A frozen name does not go along with the number or block around it. */
static void
release__frozen_name_inside__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=MAIN");
	scene_add_txt(scene, behind, "lock=all");
	scene_add_txt(scene, "1510._ocn", "successor=5678");
	set(scene, "*.1.5.2.1", "lock=all");
	scene_as(scene, "1510");
	refused(scene, number, "status=released", ERROR_CODE_LOCKED);
	refused(scene, block, "status=released", ERROR_CODE_LOCKED);
	scene_as(scene, "5678");
	refused(scene, number, "ocn=5678", ERROR_CODE_LOCKED);
	refused(scene, block, "ocn=5678", ERROR_CODE_LOCKED);
}

/* Make the sub-block that has just the number. */
static void
make_edge(struct scene *scene, const char *text)
{
	scene_add_txt(scene, behind, "digits=5");
	scene_add_txt(scene, behind, "cnam=OLD");
	set(scene, behind, text);
	assert_int_equal(fact(scene, behind).kind, NUMBERING_SUB_BLOCK);
}

/* A freeze covers the same numbers after a transfer of the block around it. */
static void
transfer__frozen_sub_block_of_one_number__still_frozen(void **state)
{
	struct scene *scene = *state;

	make_edge(scene, "lock=all");
	move(scene, block, "ocn=5678");
	assert_false(scene_has_txt(scene, number, "cnam=OLD"));
	scene_as(scene, "5678");
	refused(scene, number, "cnam=NEW", ERROR_CODE_LOCKED);
}

/* Without an annotation, it ends like any sub-block. */
static void
transfer__plain_sub_block_of_one_number__ends(void **state)
{
	struct scene *scene = *state;

	make_edge(scene, "cnam=OLD");
	move(scene, block, "ocn=5678");
	assert_int_equal(fact(scene, behind).kind, NUMBERING_NONE);
}

/* An annotation follows its number to the outer block. With no carrier left,
 * it does not stay to describe longer numbers instead. */
static void
release__annotated_sub_block_of_one_number__follows_or_ends(void **state)
{
	struct scene *scene = *state;

	move(scene, part, "ocn=5678");
	make_edge(scene, "location=HERE");
	scene_as(scene, "5678");
	set(scene, part, "status=released");
	assert_true(scene_has_txt(scene, number, "location=HERE"));
	assert_true(has_digits(scene, behind, 5, 5));
	scene_as(scene, "1510");
	set(scene, block, "status=released");
	assert_true(scene_is_empty(scene, behind));
}

/* A key that may not release a block may not prepare its release either. */
static void
keep_routes__key_that_may_only_change__refused(void **state)
{
	struct scene *scene = *state;
	uint8_t rdata[KEY_RDATA_MAX];
	struct key_record key;
	struct owner owner;

	scene_as(scene, "1510");
	assert_int_equal(key_owner(&owner, &scene->request.actor.key), OK);
	struct node node = fake_view_get(&scene->fake, owner_blob(&owner));
	assert_int_equal(key_read(&key, node.rrsets), OK);
	key.may = KEY_MAY_CHANGE;
	const struct record record = { TYPE_KEY_RECORD, 0, { rdata, key_encode(rdata, &key) } };
	assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, &record, 1), OK);
	fake_view_put(&scene->fake, owner_blob(&owner), &node);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "keep-routes"));
	refused(scene, block, "status=released", ERROR_CODE_NOT_AUTHORISED);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(kind__first_datum_at_a_number__assignment),
		TEST(kind__block_in_a_block__sub_block_unless_stated),
		TEST(kind__below_an_assignment__extension),
		TEST(extension__written_during_a_port__gaining_carriers),
		TEST(extension__imported_aging__extension),
		TEST(digits__new_allocation__fixed_from_the_innermost),
		TEST(digits__unknown__only_reserved),
		TEST(digits__length_of_the_prefix__one_number),
		TEST(digits__too_few_for_an_extension__refused),
		TEST(give__attributes__authority_only),
		TEST(list__port__leaves_it),
		TEST(list__carrier__cannot_leave_it),
		TEST(origin__outside_blocks__survives_a_port),
		TEST(nesting__assignment_above_a_fact__refused),
		TEST(release__keeping_an_extension__refused),
		TEST(release__with_foreign_ocn__refused),
		TEST(release__frozen_name_inside__refused),
		TEST(transfer__frozen_sub_block_of_one_number__still_frozen),
		TEST(transfer__plain_sub_block_of_one_number__ends),
		TEST(release__annotated_sub_block_of_one_number__follows_or_ends),
		TEST(keep_routes__key_that_may_only_change__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
