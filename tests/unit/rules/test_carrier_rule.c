/*
 * Rules for carriers: every operation of doc/update.md, and every refusal.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "rules/numbering/holder.h"

/* "allocate": prereq nxdomain N.Z / add ocn=. */
static void
allocate__available_number_in_pool__held(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "9.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_add_txt(scene, "9.2.1", "cnam=NINE");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "9.2.1", "ocn=1510"));
	/* without the prerequisite, and what is exactly the pool's prefix */
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_add_txt(scene, "4.4", "ocn=1510");
	scene_add_txt(scene, "0.0.0.0.0.0.0.0.0.0.0.0.0.4.4", "ocn=1510");
	scene_done(scene);
}

/* "[YXDOMAIN] allocated", even by the same carrier. */
static void
allocate__allocated__yxdomain(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "4.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "4.2.1", "ocn=1510");
	scene_expect(scene, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	scene_prereq(scene, "3.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_expect(scene, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	scene_prereq(scene, "*.6.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "*.6.2.1", "ocn=1510");
	scene_expect(scene, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
}

/* Reasons name numbers and blocks as people write them, not reversed. */
static void
refused__anothers__said_in_numbers(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "*.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	assert_string_equal(scene->out.reason.text, "+12*: 5678 holds +124");
	scene_add_txt(scene, "4.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_string_equal(scene->out.reason.text, "+124: 5678 holds it");
}

/* Pools limit number lengths and block sizes, so that nobody allocates a whole
 * pool with one name. The longest prefix wins. */
static void
allocate__digits_and_block_of_the_pool__kept(void **state)
{
	static const struct {
		const char *name;
		const char *text;
		enum error_code error_code;
	} rows[] = {
		{ "1.0.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "0.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "1.1.1.0.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "2.1.1.0.7.1", "cnam=A", ERROR_CODE_LENGTH },
		{ "*.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.2.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.2.7.1", "cnam=A", ERROR_CODE_NONE },
		{ "1.1.5.2.7.1", "cnam=A", ERROR_CODE_LENGTH }, /* in its block */
		{ "1.1.5.2.7.1.w", "zip=1", ERROR_CODE_LENGTH },
		{ "*.1.5.2.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* inside this pool another one says something else */
		{ "1.1.1.3.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "1.3.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* no pool says anything */
		{ "6.5.4.3.2.8.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.4.3.2.8.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.6.6.4.3.2.8.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* only the length of numbers */
		{ "*.6.6.4.3.2.6.1", "ocn=1510", ERROR_CODE_NONE },
		{ "*.6.4.3.2.6.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* no blocks, but numbers */
		{ "6.5.4.3.2.9.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.4.3.2.9.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.8.7.6.6.4.3.2.9.1", "ocn=1510", ERROR_CODE_LENGTH },
	};
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "17._pool", "pool=open");
	scene_add_txt(scene, "17._pool", "digits=4-5");
	scene_add_txt(scene, "17._pool", "block=3");
	scene_add_txt(scene, "173._pool", "digits=6");
	scene_add_txt(scene, "173._pool", "pool=open");
	scene_add_txt(scene, "16._pool", "pool=open");
	scene_add_txt(scene, "16._pool", "digits=11");
	scene_add_txt(scene, "18._pool", "pool=open");
	scene_add_txt(scene, "19._pool", "pool=open");
	scene_add_txt(scene, "19._pool", "block=16");
	scene_add_txt(scene, "0.7.7.1", "ocn=5678"); /* the authority may */
	scene_done(scene);
	scene_as(scene, "1510");
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		scene_add_txt(scene, rows[i].name, rows[i].text);
		scene_expect(
		    scene, rows[i].error_code == ERROR_CODE_NONE ? 0 : REFUSED, rows[i].error_code);
	}
	scene_set_pin(scene, "1.1.5.2.7.1", 3);
	scene_expect(scene, REFUSED, ERROR_CODE_LENGTH);
	/* a name that has records stays as it is when the rule changes */
	scene_as_authority(scene);
	scene_add_txt(scene, "17._pool", "digits=5");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "1.0.7.1", "cnam=B");
	scene_done(scene);
}

/* "[REFUSED] not in an open pool". */
static void
allocate__outside_of_pools__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.3.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_POOL);
	scene_add_txt(scene, "1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_POOL);
	scene_add_txt(scene, "*.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_POOL);
	/* a closed pool */
	scene_as_authority(scene);
	scene_delete_name(scene, "44._pool");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "7.4.4", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_POOL);
	/* closed by another word: the authority may write any */
	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "pool=closed");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_POOL);
}

/* "[REFUSED] inside another OCN's block", and allocated without a
 * prerequisite. */
static void
allocate__anothers__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.6.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "4.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_true(scene_has_txt(scene, "4.2.1", "ocn=5678"));
}

/* A caller who dials 12345 has dialed 1234 on the way. So neither is available
 * while another carrier holds the other. */
static void
allocate__overlap_of_numbers__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "0.4.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "0.0.0.4.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "0.3.2.1", "ocn=1510"); /* nor below its own */
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "0.9.2.1", "ocn=1510");
	scene_done(scene);
	scene_as(scene, "5678");
	scene_add_txt(scene, "9.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	/* as this very message leaves it */
	scene_add_txt(scene, "4.2.1", "status=released");
	scene_add_txt(scene, "0.4.2.1", "ocn=5678");
	scene_done(scene);
}

/* A carrier writes its own OCN and no other. */
static void
allocate__for_another__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_FOREIGN_OCN);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_FOREIGN_OCN);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_FOREIGN_OCN);
	scene_add_txt(scene, "*.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_FOREIGN_OCN);
	/* nor with the PIN: who hears "5678 holds it" would try another one */
	scene_set_pin(scene, "3.2.1", 7);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=9ABC");
	scene_expect(scene, REFUSED, ERROR_CODE_FOREIGN_OCN);
}

/* Records without ocn= at an available number allocate nothing. */
static void
available_number__without_ocn__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.2.1", "cnam=NINE");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_delete_name(scene, "9.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_add_txt(scene, "9.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_add_txt(scene, "*.9.2.1", "cnam=NINE");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

/* A number with records of the authority is not available. */
static void
allocate__authoritys_records__refused(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "9.2.1", "cnam=NINE");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

/* "allocate block". */
static void
allocate_block__available__held(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "*.9.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "*.9.2.1", "ocn=1510");
	scene_done(scene);
	/* over own numbers, and inside an own block */
	scene_add_txt(scene, "1.7.2.1", "ocn=1510");
	scene_done(scene);
	scene_add_txt(scene, "*.7.2.1", "ocn=1510");
	scene_add_txt(scene, "*.1.5.2.1", "ocn=1510");
	scene_done(scene);
}

/* "[REFUSED] anything at, above or below is held by somebody else". */
static void
allocate_block__overlap__refused(void **state)
{
	static const char *const blocks[] = { "*.2.1", "*.4.2.1", "*.3.4.2.1" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof blocks / sizeof blocks[0]; i++) {
		scene_add_txt(scene, blocks[i], "ocn=1510");
		scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	}
	scene_add_txt(scene, "*.1.6.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "*.6.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* The same if it is below a smaller block of another carrier. */
static void
allocate_block__over_anothers_block__refused(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "9999");
	scene_add_txt(scene, "*.1.1.4.4", "ocn=9999");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.1.4.4", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "*.2.4.4", "ocn=1510");
	scene_done(scene);
}

/* A smaller block inside one's own takes nothing from anybody: numbers that
 * were ported out of it stay where they are. */
static void
allocate_block__inside_own_over_ported__done(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "1.1.5.2.1", "ocn=5678");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.1.5.2.1", "cnam=ONE");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "*.1.5.2.1", "ocn=1510"));
	assert_true(scene_has_txt(scene, "1.1.5.2.1", "ocn=5678"));
	scene_add_txt(scene, "1.1.5.2.1", "cnam=MINE");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* nor does it when it goes, or the one around it */
	scene_add_txt(scene, "*.1.5.2.1", "status=released");
	scene_add_txt(scene, "*.5.2.1", "status=released");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.1.5.2.1", "ocn=5678"));
}

/* Extensions of a ported number are dialled through it. So the losing carrier
 * may not add one, although its block is around both. An assignment that the
 * authority has forced to nest stays. */
static void
add__inside_own_behind_ported__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "0.1.1.5.2.1", "cnam=OLD");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "1.1.5.2.1", "ocn=5678");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "2.1.1.5.2.1", "cnam=NEW");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "*.1.1.5.2.1", "cnam=NEW");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "0.1.1.5.2.1", "cnam=SAME");
	scene_done(scene);
	/* nor for another to whom it gives a PIN, but for what was there */
	scene_set_pin(scene, "2.1.1.5.2.1", 9);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_set_pin(scene, "0.1.1.5.2.1", 9);
	scene_done(scene);
	scene_as(scene, "9999");
	scene_pin(scene, "0.1.1.5.2.1", true);
	scene_add_txt(scene, "0.1.1.5.2.1", "ocn=9999");
	scene_done(scene);
}

/* "number inside own block: ocn= is added by the registry". */
static void
number_in_own_block__gets_ocn(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "1.5.2.1", TYPE_NAPTR,
	    scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:1251@example.net!"));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=1510"));
	scene_add_txt(scene, "1.6.2.1", "cnam=X");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* A block and numbers inside it in one message, in any order. */
static void
number_in_own_block__same_message__gets_ocn(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.9.2.1", "cnam=ONE");
	scene_add_txt(scene, "*.9.2.1", "ocn=1510");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.9.2.1", "ocn=1510"));
}

/* Resolvers keep what a carrier wrote as long as it said, also when the number
 * is another's. */
static void
ttl__of_a_carrier__900_s_at_most(void **state)
{
	struct scene *scene = *state;
	struct blob text = scene_txt(scene, "cnam=A");

	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 900, text);
	scene_done(scene);
	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 3600, scene_txt(scene, "cnam=B"));
	scene_done(scene);
	assert_int_equal(scene_ttl(scene, "3.2.1", TYPE_TXT), 900);
	scene_change(scene, "1510._ocn", CLASS_IN, TYPE_TXT, 86400, scene_txt(scene, "contact=A"));
	scene_done(scene);
}

/* "change an attribute". */
static void
attribute__holder__changed(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "cnam=NEW");
	scene_delete_type(scene, "3.2.1", TYPE_NAPTR);
	scene_add(scene, "3.2.1", TYPE_NAPTR,
	    scene_naptr(scene, 20, "E2U+sip", "!^.*$!sip:new@example.net!"));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=NEW"));
	assert_false(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 1);
	/* no form of delete silently removes the holder */
	scene_delete_name(scene, "3.2.1");
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
}

/* M9. "[REFUSED] not the holder, or invalid value". */
static void
attribute__not_holder_or_invalid__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "4.2.1", "cnam=X");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_delete_name(scene, "4.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "*.6.2.1", "cnam=X");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "3.2.1", "status=unknown");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene_add_txt(scene, "3.2.1", "colour=red");
	scene_expect(scene, REFUSED, ERROR_CODE_UNKNOWN_ATTRIBUTE);
	scene_add_txt(scene, "3.2.1", "assignee=Jo");
	scene_expect(scene, REFUSED, ERROR_CODE_UNKNOWN_ATTRIBUTE);
	scene_add(scene, "3.2.1", TYPE_A, scene_a(scene, "\1\2\3\4"));
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_add(scene, "3.2.1", TYPE_CNAME, scene_name(scene, "ns1"));
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	scene_add(scene, "3.2.1", TYPE_NAPTR, scene_naptr(scene, 20, "E2U+sip", "!^.*$!nonsense!"));
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* Other kinds of names are the authority's. */
static void
names_of_the_authority__refused(void **state)
{
	static const char *const names[] = { "@", "ns1", "new", "77._pool", "x.3.2.1", "5678._ocn",
		"_ocn", "w" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		scene_add_txt(scene, names[i], "pool=open");
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
		scene_delete_name(scene, names[i]);
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	}
	scene_add_txt(scene, "x._key._registry", "a=b");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	scene_add_txt(scene, "_has.3.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	/* a PIN at a block would be public; not even the authority may */
	scene_as_authority(scene);
	scene_add_txt(scene, "_pin.*.5.2.1", "493821");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	scene_as(scene, "1510");
	scene_add_txt(scene, "_dryrun", "1");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
}

/* "only if I still hold it". */
static void
has__holder_is_tested(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "_has.3.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "3.2.1", "cnam=NEW");
	scene_done(scene);
	scene_prereq(scene, "_has.4.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "3.2.1", "cnam=OTHER");
	scene_expect(scene, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	/* a block has a holder, too */
	scene_prereq(scene, "_has.*.5.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_done(scene);
	scene_prereq(scene, "_has.*.6.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_expect(scene, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=NEW"));
}

/* Which names a carrier may test: all public ones, whois of its own. */
static void
prereq__whois__own_only(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "3.2.1.w", CLASS_ANY, TYPE_TXT, none);
	scene_prereq(scene, "ns1", CLASS_ANY, TYPE_A, none);
	scene_prereq(scene, "12._pool", CLASS_ANY, TYPE_ANY, none);
	scene_prereq(scene, "1.5.2.1.w", CLASS_NONE, TYPE_ANY, none);
	scene_done(scene);
	scene_prereq(scene, "4.2.1.w", CLASS_NONE, TYPE_ANY, none);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_prereq(scene, "9.2.1.w", CLASS_NONE, TYPE_ANY, none);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_prereq(scene, "host.w", CLASS_NONE, TYPE_ANY, none);
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	scene_prereq(scene, "3.2.1._pin._registry", CLASS_NONE, TYPE_ANY, none);
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	/* permission before the test: a failing one in front tells nothing */
	scene_prereq(scene, "ns1", CLASS_NONE, TYPE_ANY, none);
	scene_prereq(scene, "4.2.1.w", CLASS_NONE, TYPE_ANY, none);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* "whois data: holder". */
static void
whois__holder_only(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1.w", "assignee=Columbia University");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1.w", "assignee=Columbia University"));
	/* they change nothing public */
	assert_false(scene->out.is_public);
	scene_add_txt(scene, "4.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_delete_name(scene, "4.2.1.w");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "9.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_add_txt(scene, "*.5.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	scene_add_txt(scene, "1.6.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* One message allocates a number and writes its whois data; none leaves whois
 * data behind at a number that it releases. */
static void
whois__with_the_number(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.2.1.w", "zip=07605");
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_done(scene);
	scene_add_txt(scene, "9.2.1", "status=released");
	scene_add_txt(scene, "9.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_delete_name(scene, "9.2.1.w");
	scene_add_txt(scene, "9.2.1", "status=released");
	scene_done(scene);
	assert_true(scene_is_empty(scene, "9.2.1.w"));
}

/* "OCN information: the OCN's administrators". */
static void
ocn_information__own_only(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1510._ocn", "name=First Telephone");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_add_txt(scene, "1510._OCN", "contact=noc@example.net");
	scene_add_txt(scene, "1510._ocn", "contact=billing@example.net");
	scene_done(scene);
	assert_int_equal(scene_count(scene, "1510._ocn", TYPE_TXT), 3);
	scene_add_txt(scene, "5678._ocn", "contact=noc@example.net");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
}

/* "An OCN's administrator may add and revoke keys of its own OCN." */
static void
keys__own_ocn__added_and_revoked(void **state)
{
	struct scene *scene = *state;

	scene_add_key(scene, "second.1510", "1510");
	scene_done(scene);
	assert_true(scene_has_key(scene, "second.1510", "1510", 1));
	assert_false(scene->out.is_public);
	/* it is there already */
	scene_add_key(scene, "second.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* another secret: both in one request */
	scene_delete_name(scene, "second.1510._key.1510._ocn");
	scene_add_key(scene, "second.1510", "1510");
	scene_done(scene);
	assert_true(scene_has_key(scene, "second.1510", "1510", 2));
	scene_delete_type(scene, "second.1510._key.1510._ocn", TYPE_TXT);
	scene_done(scene);
	assert_false(scene_has_key(scene, "second.1510", "1510", 2));
	scene_delete_name(scene, "second.1510._key.1510._ocn");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	/* no version comes twice */
	scene_add_key(scene, "second.1510", "1510");
	scene_done(scene);
	assert_true(scene_has_key(scene, "second.1510", "1510", 3));
	/* its own key, by which it acts */
	scene_force(scene);
	scene_delete_name(scene, "admin.1510._key.1510._ocn");
	scene_done(scene);
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_UNKNOWN);
}

/* Names of keys stay in the state for ever, so an OCN has a hundred. */
static void
keys__too_many_names__refused(void **state)
{
	struct scene *scene = *state;
	char name[32];

	for (unsigned i = 0; i < 100; i++) {
		snprintf(name, sizeof name, "k%u.1510", i);
		scene_add_key(scene, name, "1510");
		scene_done(scene);
		snprintf(name, sizeof name, "k%u.1510._key.1510._ocn", i);
		scene_delete_name(scene, name);
		scene_done(scene);
	}
	scene_add_key(scene, "k100.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
	scene_add_key(scene, "k7.1510", "1510");
	scene_done(scene);
	scene_as(scene, "5678");
	scene_add_key(scene, "k100.5678", "5678");
	scene_done(scene);
}

/* Nobody else's: not by the OCN in the name, nor by the key's name. */
static void
keys__of_others__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_key(scene, "second.5678", "5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	/* the authority has given 5678 a key of this name */
	scene_use_key(scene, "second.1510", ROLE_CARRIER, "5678");
	scene_as(scene, "1510");
	scene_delete_name(scene, "second.1510._key.1510._ocn");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	scene_delete_name(scene, "second.1510._key.5678._ocn");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_add_key(scene, "second.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_EXISTS);
	scene_delete_name(scene, "authority._key.1510._ocn");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	scene_add_key(scene, "authority", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* nor a name that was another's once */
	scene_as(scene, "5678");
	scene_delete_name(scene, "second.1510._key.5678._ocn");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_key(scene, "second.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* a key in the clear never comes here */
	scene_add_txt(scene, "x._key.1510._ocn", "hmac-sha256:AAAA");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene_add_txt(scene, "_key.1510._ocn", "hmac-sha256:AAAA");
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED_NAME);
	assert_true(scene_has_key(scene, "admin.1510", "1510", 1));
}

/* Names that a carrier gives its keys end in its OCN, so that it takes none
 * that the authority or another carrier will want. */
static void
keys__name_without_own_ocn__refused(void **state)
{
	static const char *const names[] = { "second", "transfer", "admin.5678", "1510.second",
		"x1510" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		scene_add_key(scene, names[i], "1510");
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	}
	scene_add_key(scene, "a.long.name.1510", "1510");
	scene_done(scene);
	/* a name from the authority can get another secret */
	scene_use_key(scene, "clerk", ROLE_CARRIER, "1510");
	scene_delete_name(scene, "clerk._key.1510._ocn");
	scene_add_key(scene, "clerk", "1510");
	scene_done(scene);
}

/* "bulk: all or nothing". */
static void
bulk__one_refused__nothing_done(void **state)
{
	struct scene *scene = *state;
	char name[32];

	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100);
		scene_add_txt(scene, name, "ocn=1510");
	}
	scene_add_txt(scene, "4.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_true(scene_is_empty(scene, "0.0.0.7.2.1"));
	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100);
		scene_add_txt(scene, name, "ocn=1510");
	}
	scene_done(scene);
	assert_int_equal(scene->out.transaction.n_changes, 1000);
}

/* A dry run is validated like a real request, and changes nothing. */
static void
dry_run__validated__nothing_changed(void **state)
{
	struct scene *scene = *state;
	uint32_t serial = scene->fake.view.serial;

	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_done(scene);
	assert_true(scene->out.is_dry);
	assert_true(scene_is_empty(scene, "9.2.1"));
	assert_int_equal(scene->fake.view.serial, serial);
	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_add_txt(scene, "4.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "2"));
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	/* an SOA's serial, too */
	scene_as_authority(scene);
	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_add(scene, "@", TYPE_SOA, scene_soa(scene, "update", 77));
	scene_done(scene);
	assert_int_equal(scene->fake.view.serial, serial);
}

/* Everybody may send _force; it gives a carrier no rights. */
static void
force__by_a_carrier__overrules_nothing(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_add_txt(scene, "3.2.1", "cnam=A");
	scene_done(scene);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_add_txt(scene, "4.2.1", "cnam=A");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* Holders' rights and pools do not bind the authority. */
static void
authority__overrules(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "9.9.9", "ocn=5678");
	scene_add_txt(scene, "*.2.1", "ocn=9999");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_add_txt(scene, "4.2.1.w", "zip=07605");
	scene_add_txt(scene, "5678._ocn", "name=Second");
	scene_add_txt(scene, "77._pool", "pool=open");
	scene_done(scene);
	/* but a port is a port */
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	assert_false(scene_has_pin(scene, "3.2.1"));
	/* and a PIN that it shows must be right, without being counted */
	scene_pin(scene, "3.2.1", false);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

/* Overlap, seen from the number: none is allocated that numbers or blocks of
 * others begin with. */
static void
allocate__number_above_others__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_as(scene, "5678");
	scene_add_txt(scene, "1.1.7.2.1", "ocn=5678");
	scene_add_txt(scene, "*.1.1.8.2.1", "ocn=5678");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "1.8.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	/* nor above one's own */
	scene_as(scene, "5678");
	scene_add_txt(scene, "7.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "1.8.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
}

/* A block cannot be allocated around a number with records of the authority. */
static void
allocate_block__around_authoritys_number__refused(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "1.1.9.2.1", "status=administrative");
	scene_add_txt(scene, "*.1.9.2.1", "location=NEWARK NJ");
	scene_add_txt(scene, "*.8.8.2.1", "location=NEWARK NJ");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	/* numbers with only a location are available */
	scene_add_txt(scene, "*.8.2.1", "ocn=1510");
	scene_done(scene);
}

/* A delegated range is another server's, so nothing is allocated there. */
static void
allocate__below_a_delegation__refused(void **state)
{
	static const char *const names[] = { "1.9.2.1", "*.9.2.1", "*.1.1.9.2.1",
		"1.3.5.2.1" /* in an own block */ };
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add(scene, "9.2.1", TYPE_NS, scene_name(scene, "ns.example."));
	scene_add(scene, "3.5.2.1", TYPE_NS, scene_name(scene, "ns.example."));
	scene_done(scene);
	scene_as(scene, "1510");
	for (size_t i = 0; i < 4; i++) {
		scene_add_txt(scene, names[i], "ocn=1510");
		scene_expect(scene, REFUSED, ERROR_CODE_DELEGATED);
	}
}

/* The registry repeats a block's records beside the names in it: with much at
 * its block a carrier could keep a number from being ported out of it, as that
 * would not fit into a changeset. */
static void
block__much_data__refused(void **state)
{
	struct scene *scene = *state;
	char text[260];

	for (unsigned i = 0; i < 15; i++) {
		snprintf(text, sizeof text, "x-%02u=%0245u", i, i);
		scene_add_txt(scene, "*.5.2.1", text);
	}
	scene_done(scene);
	for (unsigned i = 15; i < 17; i++) {
		snprintf(text, sizeof text, "x-%02u=%0245u", i, i);
		scene_add_txt(scene, "*.5.2.1", text);
	}
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
}

/* A block inside an own block is its holder's by an ocn= of its own, as a
 * number is; the authority's records there stay what they are. */
static void
block_in_own_block__gets_ocn(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "*.1.5.2.1", "cnam=ONE");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "*.1.5.2.1", "ocn=1510"));
	scene_as_authority(scene);
	scene_add_txt(scene, "*.2.5.2.1", "location=NEWARK NJ");
	scene_done(scene);
	struct node node = fake_view_get(&scene->fake, scene_owner(scene, "*.2.5.2.1"));
	assert_false(holder_is_explicit_in(node.rrsets));
}

/* ocn= names no holder among whois data, where the authority can force it. */
static void
whois__foreign_ocn_among_them__holder_writes(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "3.2.1.w", "ocn=5678");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1.w", "zip=07605");
	scene_done(scene);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_lengths, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(allocate__available_number_in_pool__held),
		TEST(allocate__allocated__yxdomain),
		TEST(refused__anothers__said_in_numbers),
		TEST(allocate__digits_and_block_of_the_pool__kept),
		TEST(allocate__outside_of_pools__refused),
		TEST(allocate__anothers__refused),
		TEST(allocate__overlap_of_numbers__refused),
		TEST(allocate__for_another__refused),
		TEST(available_number__without_ocn__refused),
		TEST(allocate__authoritys_records__refused),
		TEST(allocate_block__available__held),
		TEST(allocate_block__overlap__refused),
		TEST(allocate_block__over_anothers_block__refused),
		TEST(allocate_block__inside_own_over_ported__done),
		TEST(add__inside_own_behind_ported__refused),
		TEST(number_in_own_block__gets_ocn),
		TEST(number_in_own_block__same_message__gets_ocn),
		TEST(ttl__of_a_carrier__900_s_at_most),
		TEST(attribute__holder__changed),
		TEST(attribute__not_holder_or_invalid__refused),
		TEST(names_of_the_authority__refused),
		TEST(has__holder_is_tested),
		TEST(prereq__whois__own_only),
		TEST(whois__holder_only),
		TEST(whois__with_the_number),
		TEST(ocn_information__own_only),
		TEST(keys__own_ocn__added_and_revoked),
		TEST(keys__too_many_names__refused),
		TEST(keys__of_others__refused),
		TEST(keys__name_without_own_ocn__refused),
		TEST(bulk__one_refused__nothing_done),
		TEST(dry_run__validated__nothing_changed),
		TEST(force__by_a_carrier__overrules_nothing),
		TEST(authority__overrules),
		TEST(allocate__number_above_others__refused),
		TEST(allocate_block__around_authoritys_number__refused),
		TEST(allocate__below_a_delegation__refused),
		TEST(block__much_data__refused),
		TEST(block_in_own_block__gets_ocn),
		TEST(whois__foreign_ocn_among_them__holder_writes),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
