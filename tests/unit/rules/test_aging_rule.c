/*
 * A released number ages: nobody else can allocate it, but its last holder can
 * reinstate it and its subscriber can port it.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "rules/validation.h"
#include "model/pin.h"
#include "model/aging.h"

#define UNTIL "1970-02-15" /* 45 days after the first */

enum { CODE = 77, HOUR = 3600 };
static const uint64_t day_ms = 86400000;

/* As scene_setup_lengths, but with the default aging period. */
static int
setup(void **state)
{
	scene_setup_lengths(state);
	struct scene *scene = *state;
	scene_as_authority(scene);
	scene_delete(scene, "12._pool", TYPE_TXT, scene_txt(scene, "aging"));
	scene_done(scene);
	scene_as(scene, "1510");
	return 0;
}

static void
release(struct scene *scene, const char *name)
{
	scene_add_txt(scene, name, "status=released");
	scene_done(scene);
}

/* Whether the name has saved records for aging until UNTIL. */
static bool
has_saved_records(struct scene *scene, const char *name)
{
	struct owner owner;

	aging_owner(&owner, scene_owner(scene, name), blob_of_text(UNTIL));
	return fake_view_get(&scene->fake, owner_blob(&owner)).rrsets.len > 0;
}

/* Send the request with which the leader ends an aging period. */
static void
end_aging(struct scene *scene, const char *name, const char *text)
{
	struct actor actor = scene->request.actor;

	scene->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	scene->request.channel = CHANNEL_CONTROL;
	scene_delete(scene, name, TYPE_TXT, scene_txt(scene, text));
	(void)scene_send(scene);
	scene->request.actor = actor;
	scene->request.channel = CHANNEL_UPDATE;
}

/* Otherwise the history would go on hiding the number from a later block. */
static void
end__outside_of_blocks__has_an_event(void **state)
{
	struct scene *scene = *state;
	struct event_reader reader;
	struct history_event event;

	release(scene, "3.2.1");
	scene->now_ms = 45 * day_ms;
	end_aging(scene, "3.2.1", "aging-until=" UNTIL);
	events_begin(&reader, scene->out.transaction.events);
	assert_true(events_next(&reader, &event));
	assert_int_equal(event.kind, EVENT_RELEASED);
	assert_int_equal(strlen(event.from) + strlen(event.to) + event.detail.len, 0);
}

/* The zone shows the day and nothing else; PIN and whois data stay. */
static void
release__number__ages(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	assert_true(scene_has_txt(scene, "3.2.1", "aging-until=" UNTIL));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	assert_true(scene_has_pin(scene, "3.2.1"));
	assert_false(scene_is_empty(scene, "3.2.1.w"));
	assert_true(has_saved_records(scene, "3.2.1"));
	/* a second time is a slip */
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
}

/* aging= of the innermost pool counts; 0 is none. */
static void
release__pools_say_how_long__innermost_counts(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=10");
	scene_add_txt(scene, "124._pool", "aging=0");
	scene_done(scene);
	scene_as(scene, "1510");
	release(scene, "3.2.1");
	assert_true(scene_has_txt(scene, "3.2.1", "aging-until=1970-01-11"));
	scene_as(scene, "5678");
	release(scene, "4.2.1");
	assert_true(scene_is_empty(scene, "4.2.1"));
	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=ten");
	scene_send(scene);
	assert_int_equal(scene->out.n_warnings > 0 || scene->out.rcode == REFUSED, 1);
}

/* All is as it was. Refused for others, and for a number that is not aging. */
static void
reinstate__by_the_last_holder__as_it_was(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene_as(scene, "5678");
	scene_add_txt(scene, "3.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "status=reinstated");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 2);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 1);
	assert_false(has_saved_records(scene, "3.2.1"));
	assert_true(scene_has_pin(scene, "3.2.1"));
	scene_add_txt(scene, "3.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	/* and in the message that has released it */
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_add_txt(scene, "3.2.1", "status=reinstated");
	scene_done(scene);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

/* The old subscriber's callers do not reach a new one, whoever asks: its last
 * holder, another carrier, or the authority by mistake. */
static void
aging__changes__refused(void **state)
{
	static const char *const texts[] = { "ocn=1510", "ocn=5678", "cnam=X", "status=assigned" };
	static const char *const ocns[] = { "1510", "5678", "" };
	struct scene *scene = *state;

	scene->is_unforced = true;
	release(scene, "3.2.1");
	for (size_t i = 0; i < 3; i++) {
		if (ocns[i][0] == '\0')
			scene_as_authority(scene);
		else
			scene_as(scene, ocns[i]);
		for (size_t j = 0; j < 4; j++) {
			scene_add_txt(scene, "3.2.1", texts[j]);
			scene_expect(scene, REFUSED, ERROR_CODE_AGING);
		}
		scene_delete_name(scene, "3.2.1");
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
		scene_add(scene, "3.2.1", TYPE_NAPTR,
		    scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
		scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "aging-until=" UNTIL));
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	}
	assert_true(scene_has_txt(scene, "3.2.1", "aging-until=" UNTIL));
	/* the authority may force it */
	scene_force(scene);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	assert_false(scene_has_pin(scene, "3.2.1"));
}

/* `prereq nxdomain` asks whether something is written there. Aging does not
 * count, so the answer is REFUSED, not YXDOMAIN. */
static void
aging__prerequisites__nothing_is_there(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene_prereq(scene, "3.2.1", CLASS_ANY, TYPE_ANY, none);
	scene_expect(scene, NXDOMAIN, ERROR_CODE_PREREQ_NAME_MISSING);
	scene_as(scene, "5678");
	scene_prereq(scene, "3.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
}

/* The subscriber has left the carrier, and ports the number with the PIN. */
static void
aging__port_with_pin__as_if_in_use(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", false);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 1);
	scene_pin(scene, "3.2.1", true);
	scene_add(
	    scene, "3.2.1", TYPE_NAPTR, scene_naptr(scene, 20, "E2U+sip", "!^.*$!sip:new@b.test!"));
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 2);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 1);
	assert_false(scene_has_pin(scene, "3.2.1"));
	assert_false(has_saved_records(scene, "3.2.1"));
}

/* Or with a code of the last holder; nobody else gives one out. */
static void
aging__port_with_code__by_the_last_holder(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene_as(scene, "5678");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_code(scene, "3.2.1", CODE);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
}

/* In a block the rule is the same, whoever had the number. The block's holder
 * has no right to it before the day; then it is the block's again. */
static void
aging__in_a_block__then_the_blocks(void **state)
{
	struct scene *scene = *state;

	scene_add(
	    scene, "*.5.2.1", TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
	scene_set_pin(scene, "1.5.2.1", 9);
	scene_done(scene);
	release(scene, "1.5.2.1");
	assert_true(scene_has_txt(scene, "1.5.2.1", "aging-until=" UNTIL));
	/* no route of the block answers for it, nor its holder */
	assert_int_equal(scene_count(scene, "1.5.2.1", TYPE_NAPTR), 0);
	assert_int_equal(scene_count(scene, "1.5.2.1", TYPE_TXT), 1);
	scene_add_txt(scene, "1.5.2.1", "cnam=NEW");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene->now_ms = 45 * day_ms;
	end_aging(scene, "1.5.2.1", "aging-until=" UNTIL);
	assert_true(scene_is_empty(scene, "1.5.2.1"));
	assert_false(scene_has_pin(scene, "1.5.2.1"));
	assert_false(has_saved_records(scene, "1.5.2.1"));
	scene_add_txt(scene, "1.5.2.1", "cnam=NEW");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=1510"));
}

/* The leader ends an aging period on its day, not before, whatever its clock
 * says, and only the one that it has seen. */
static void
end__on_the_day__all_goes(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene->now_ms = 45 * day_ms - 1;
	end_aging(scene, "3.2.1", "aging-until=" UNTIL);
	assert_int_equal(scene->out.error_code, ERROR_CODE_AGING);
	scene->now_ms = 45 * day_ms;
	end_aging(scene, "3.2.1", "aging-until=1970-02-14");
	assert_int_equal(scene->out.rcode, NOERROR);
	assert_int_equal(scene->out.transaction.n_changes, 0);
	end_aging(scene, "3.2.1", "aging-until=" UNTIL);
	assert_int_equal(scene->out.rcode, NOERROR);
	assert_true(scene_is_empty(scene, "3.2.1"));
	assert_true(scene_is_empty(scene, "3.2.1.w"));
	assert_false(scene_has_pin(scene, "3.2.1"));
	assert_false(has_saved_records(scene, "3.2.1"));
	end_aging(scene, "3.2.1", "aging-until=" UNTIL); /* again: nothing to do */
	assert_int_equal(scene->out.rcode, NOERROR);
	scene_as(scene, "5678");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
}

/* The authority may end the aging period early. */
static void
end__early__authority_forces(void **state)
{
	struct scene *scene = *state;

	release(scene, "3.2.1");
	scene_as_authority(scene);
	scene_force(scene);
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "aging-until=" UNTIL));
	scene_done(scene);
	assert_true(scene_is_empty(scene, "3.2.1"));
}

/* Nobody allocates a number of an aging block, not even its last holder. Only
 * the last holder allocates a block around an aging name. */
static void
aging__block__numbers_inside_and_blocks_around(void **state)
{
	struct scene *scene = *state;

	scene->is_unforced = true;
	release(scene, "*.5.2.1");
	assert_true(scene_has_txt(scene, "*.5.2.1", "aging-until=" UNTIL));
	for (unsigned i = 0; i < 2; i++) {
		scene_as(scene, i == 0 ? "1510" : "5678");
		scene_add_txt(scene, "1.5.2.1", "ocn=1510");
		assert_int_equal(scene_send(scene), REFUSED);
		scene_add_txt(scene, "*.1.5.2.1", i == 0 ? "ocn=1510" : "ocn=5678");
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
		scene_add_txt(scene, "1.5.2.1", "cnam=X");
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	}
	scene_as_authority(scene);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.5.2.1", "status=reinstated");
	scene_done(scene);
	scene_add_txt(scene, "1.7.2.1", "ocn=1510");
	scene_done(scene);
	release(scene, "1.7.2.1");
	scene_as(scene, "5678");
	scene_add_txt(scene, "*.7.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_add_txt(scene, "9.1.7.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.7.2.1", "ocn=1510");
	scene_done(scene);
}

/* A block that routes calls is in use: its holder has to force the release. */
static void
release__block_in_use__refused(void **state)
{
	struct scene *scene = *state;

	scene_add(
	    scene, "*.5.2.1", TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
	scene_add_txt(scene, "1.5.2.1", "cnam=BOB");
	scene_done(scene);
	release(scene, "1.5.2.1");
	scene_add_txt(scene, "*.5.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_IN_USE);
	scene_force(scene);
	release(scene, "*.5.2.1");
	assert_int_equal(scene_count(scene, "*.5.2.1", TYPE_NAPTR), 0);
	scene_add_txt(scene, "*.5.2.1", "status=reinstated");
	scene_add_txt(scene, "1.5.2.1", "status=reinstated");
	scene_done(scene);
	assert_int_equal(scene_count(scene, "*.5.2.1", TYPE_NAPTR), 1);
	assert_true(scene_has_txt(scene, "1.5.2.1", "cnam=BOB"));
}

/* Extensions age with their number, come back with it, and go with it. */
static void
release__number_with_extensions__all_age(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_add_txt(scene, "1.9.2.1", "cnam=BOSS");
	scene_add_txt(scene, "1.9.2.1.w", "zip=1");
	scene_done(scene);
	release(scene, "9.2.1");
	assert_true(scene_has_txt(scene, "1.9.2.1", "aging-until=" UNTIL));
	scene_add_txt(scene, "1.9.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_add_txt(scene, "9.2.1", "status=reinstated");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.9.2.1", "cnam=BOSS"));
	release(scene, "9.2.1");
	scene->now_ms = 45 * day_ms;
	end_aging(scene, "9.2.1", "aging-until=" UNTIL);
	assert_true(scene_is_empty(scene, "1.9.2.1"));
	assert_true(scene_is_empty(scene, "1.9.2.1.w"));
	assert_false(has_saved_records(scene, "1.9.2.1"));
}

/* A smaller block in a block of its holder does not age. */
static void
release__smaller_block__larger_one_answers(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "*.1.5.2.1", "cnam=WEST");
	scene_done(scene);
	release(scene, "*.1.5.2.1");
	assert_true(scene_is_empty(scene, "*.1.5.2.1"));
	scene_add_txt(scene, "1.1.5.2.1", "cnam=X");
	scene_done(scene);
}

/* A transfer leaves the aging numbers of a block to their last holders. */
static void
aging__block_transferred__last_holder_stays(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.5.2.1", "cnam=ONE");
	scene_set_pin(scene, "1.5.2.1", 9);
	scene_done(scene);
	release(scene, "1.5.2.1");
	scene_as_authority(scene);
	scene_force(scene);
	scene_add_txt(scene, "2.5.2.1", "ocn=9999");
	scene_done(scene);
	scene_as(scene, "9999");
	release(scene, "2.5.2.1");
	scene_as_authority(scene);
	scene_force(scene);
	scene_add_txt(scene, "*.5.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_pin(scene, "1.5.2.1"));
	scene_as(scene, "5678");
	scene_add_txt(scene, "1.5.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_add_txt(scene, "2.5.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_as(scene, "1510");
	scene_add_txt(scene, "1.5.2.1", "status=reinstated");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=1510"));
	assert_true(scene_has_txt(scene, "1.5.2.1", "cnam=ONE"));
}

/* The authority imports the zone of another registry: what is aging there ages
 * here, until the same day. Nobody else writes aging-until=. */
static void
aging__imported__ages(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "aging-until=" UNTIL);
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_as_authority(scene);
	scene_add_txt(scene, "3.2.1", "aging-until=" UNTIL);
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	for (unsigned i = 0; i < 2; i++) { /* the second changes nothing */
		scene_add_txt(scene, "9.2.1", "aging-until=" UNTIL);
		scene_done(scene);
		assert_true(has_saved_records(scene, "9.2.1"));
	}
	scene_as(scene, "1510");
	scene_add_txt(scene, "9.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene_add_txt(scene, "9.2.1", "status=reinstated");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	scene->now_ms = 45 * day_ms;
	end_aging(scene, "9.2.1", "aging-until=" UNTIL);
	assert_true(scene_is_empty(scene, "9.2.1"));
	assert_false(has_saved_records(scene, "9.2.1"));
}

/* The registry finds an aging name by its day, and ends the aging then. */
static void
aging__imported_without_a_day__refused(void **state)
{
	static const char *const texts[] = { "aging-until=tomorrow",
		"aging-until=", "aging-until=2027-02-30", "aging-until=2027-2-3" };
	struct scene *scene = *state;

	scene_as_authority(scene);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		scene_add_txt(scene, "9.2.1", texts[i]);
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* A subscriber has ported a number out of 1510's block, and may use its
 * extensions: 1510 gets none of them, whatever it writes there. */
static void
release__behind_a_ported_number__refused(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "1.5.2.1", 9);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_pin(scene, "1.5.2.1", true);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "2.1.5.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_add_txt(scene, "2.1.5.2.1", "status=released");
	scene_add_txt(scene, "2.1.5.2.1", "status=reinstated");
	assert_int_equal(scene_send(scene), REFUSED);
	/* nor when the ported number is aging */
	scene_as(scene, "5678");
	release(scene, "1.5.2.1");
	scene_as(scene, "1510");
	scene_add_txt(scene, "2.1.5.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
	/* elsewhere in the block, an unassigned number ages */
	release(scene, "2.5.2.1");
	assert_true(scene_has_txt(scene, "2.5.2.1", "aging-until=" UNTIL));
}

/* Scripts delete what is at a name before they write there. */
static void
release__with_deletes__ages(void **state)
{
	struct scene *scene = *state;

	scene_delete_name(scene, "3.2.1");
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "cnam=ACME"));
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_delete_type(scene, "3.2.1", TYPE_NAPTR);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "aging-until=" UNTIL));
	assert_true(has_saved_records(scene, "3.2.1"));
	scene_delete_name(scene, "3.2.1"); /* in the next one */
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
}

/* Such a record can be older than the rule. It stops no leader, and the
 * authority gets rid of it. */
static void
aging__stored_without_a_day__can_be_deleted(void **state)
{
	static const char *const texts[] = { "aging-until=tomorrow", "aging-until=2027-02-30" };
	struct scene *scene = *state;

	for (size_t i = 0; i < 2; i++) {
		const struct record record = { .type = TYPE_TXT,
			.rdata = scene_txt(scene, texts[i]) };
		struct node node = { 0 };
		assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, &record, 1), OK);
		fake_view_put(&scene->fake, scene_owner(scene, "9.2.1"), &node);
		scene_as(scene, "1510");
		scene_add_txt(scene, "9.2.1", "status=reinstated");
		scene_expect(scene, REFUSED, ERROR_CODE_AGING);
		scene_as_authority(scene);
		scene_delete(scene, "9.2.1", TYPE_TXT, record.rdata);
		scene_done(scene);
		assert_true(scene_is_empty(scene, "9.2.1"));
	}
}

/* aging-until= is plain text at a name that is neither number nor block. */
static void
aging__text_at_another_name__means_nothing(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "x.7.2.1", "aging-until=" UNTIL);
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "*.7.2.1", "ocn=1510");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "*.7.2.1", "ocn=5678");
	scene_done(scene);
}

/* Rule: a state that only a liar can make ends no leader. */
static void
release__holder_and_aging__refused(void **state)
{
	struct scene *scene = *state;
	const struct record records[] = {
		{ TYPE_TXT, 300, scene_txt(scene, "ocn=1510") },
		{ TYPE_TXT, 300, scene_txt(scene, "aging-until=2020-01-01") },
	};
	struct node node = { 0 };

	assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, records, 2), OK);
	fake_view_put(&scene->fake, scene_owner(scene, "3.2.1"), &node);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_AGING);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(release__number__ages),
		TEST(end__outside_of_blocks__has_an_event),
		TEST(release__pools_say_how_long__innermost_counts),
		TEST(reinstate__by_the_last_holder__as_it_was),
		TEST(aging__changes__refused),
		TEST(aging__prerequisites__nothing_is_there),
		TEST(aging__port_with_pin__as_if_in_use),
		TEST(aging__port_with_code__by_the_last_holder),
		TEST(aging__in_a_block__then_the_blocks),
		TEST(end__on_the_day__all_goes),
		TEST(end__early__authority_forces),
		TEST(aging__block__numbers_inside_and_blocks_around),
		TEST(release__block_in_use__refused),
		TEST(release__smaller_block__larger_one_answers),
		TEST(release__number_with_extensions__all_age),
		TEST(aging__block_transferred__last_holder_stays),
		TEST(aging__imported__ages),
		TEST(aging__imported_without_a_day__refused),
		TEST(release__behind_a_ported_number__refused),
		TEST(release__with_deletes__ages),
		TEST(aging__stored_without_a_day__can_be_deleted),
		TEST(aging__text_at_another_name__means_nothing),
		TEST(release__holder_and_aging__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
