/*
 * Undo: a number as before a request, for who made it.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

static int
setup(void **state)
{
	int failed = scene_setup_carriers(state);
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	scene_as(scene, "1510");
	scene->is_unforced = true;
	return failed;
}

static void
undo(struct scene *scene, const char *name, size_t slot)
{
	scene_change(
	    scene, name, CLASS_IN, TYPE_TXT, 0, scene_txt(scene, scene_action(scene, slot)));
}

static void
set(struct scene *scene, const char *name, const char *text)
{
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

/* Records that were replaced or deleted are back, with their TTL. */
static void
undo__edit__as_before(void **state)
{
	struct scene *scene = *state;

	scene_delete_name(scene, "3.2.1");
	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 60, scene_txt(scene, "cnam=NEW"));
	scene_done(scene);
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_int_equal(scene_ttl(scene, "3.2.1", TYPE_TXT), 300);
	assert_true(scene_count(scene, "3.2.1", TYPE_NAPTR) > 0);
	/* and the undo can be undone */
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=NEW"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
}

/* "last" finds the slot, whatever others did since. */
static void
undo__last__found(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=NEW");
	scene_as(scene, "5678");
	set(scene, "4.2.1", "cnam=OTHER");
	scene_as(scene, "1510");
	scene_change(scene, "_undo.3.2.1", CLASS_IN, TYPE_TXT, 0, scene_txt(scene, "last"));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_true(scene_has_txt(scene, "4.2.1", "cnam=OTHER"));
}

/* Later work is not lost by mistake, only if the authority forces the undo. */
static void
undo__changed_since__refused_unless_forced(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=NEW");
	size_t slot = scene->n_slots;
	set(scene, "3.2.1", "x-note=later");
	undo(scene, "_undo.3.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	scene_as_authority(scene);
	undo(scene, "_undo.3.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	undo(scene, "_undo.3.2.1", slot);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_false(scene_has_txt(scene, "3.2.1", "x-note=later"));
}

/* Nobody undoes another's change, or supplies a history of its own. */
static void
undo__anothers__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=NEW");
	size_t slot = scene->n_slots;
	scene_as(scene, "5678");
	undo(scene, "_undo.3.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	undo(scene, "_undo.3.2.1", slot + 5);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	undo(scene, "_undo.4.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	scene_add_txt(scene, "4.2.1", "cnam=A");
	undo(scene, "_undo.4.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
}

/* The authority undoes a port: the earlier route and data return, but not the
 * PIN, which the thief knows. */
static void
undo__port__holder_and_route_as_before(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	set(scene, "3.2.1", "ocn=5678");
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	scene_as_authority(scene);
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_true(scene_count(scene, "3.2.1", TYPE_NAPTR) > 0);
	assert_false(scene_has_pin(scene, "3.2.1"));
}

/* No PIN comes back, not even one that the authority had voided. */
static void
undo__port_by_the_authority__pin_stays_void(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	set(scene, "3.2.1", "ocn=5678");
	assert_false(scene_has_pin(scene, "3.2.1"));
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_done(scene);
	assert_false(scene_has_pin(scene, "3.2.1"));
}

/* A block with what is inside it. */
static void
undo__block__numbers_inside_too(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "*.5.2.1", "cnam=BLOCK");
	scene_add_txt(scene, "7.5.2.1", "cnam=INSIDE");
	scene_add_txt(scene, "3.2.1", "cnam=OUTSIDE");
	scene_done(scene);
	undo(scene, "_undo.*.5.2.1", scene->n_slots);
	scene_done(scene);
	assert_false(scene_has_txt(scene, "*.5.2.1", "cnam=BLOCK"));
	assert_false(scene_has_txt(scene, "7.5.2.1", "cnam=INSIDE"));
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=OUTSIDE"));
}

/* All that an action changed; what has changed since stays. */
static void
undo__whole_action__own_changes_that_stand(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "cnam=A");
	scene_add_txt(scene, "3.2.1.w", "zip=10027");
	scene_add_txt(scene, "7.5.2.1", "cnam=B");
	scene_add_txt(scene, "8.5.2.1", "cnam=C");
	scene_done(scene);
	size_t slot = scene->n_slots;
	set(scene, "7.5.2.1", "cnam=LATER");
	scene_as(scene, "5678");
	undo(scene, "_undo", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=A"));
	scene_as(scene, "1510");
	undo(scene, "_undo", slot);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_false(scene_has_txt(scene, "3.2.1.w", "zip=10027"));
	assert_true(scene_has_txt(scene, "7.5.2.1", "cnam=LATER"));
	assert_false(scene_has_txt(scene, "8.5.2.1", "cnam=C"));
	assert_int_equal(scene->out.undone[UNDO_CHANGED], 2);
	assert_int_equal(scene->out.undone[UNDO_REFUSED], 1);
	undo(scene, "_undo", slot);
	scene_done(scene);
	assert_int_equal(scene->out.undone[UNDO_UNCHANGED], 2);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

/* Send a request as part of the scene's import. */
static void
import(struct scene *scene, const char *name, const char *text)
{
	scene->import |= UINT64_C(1) << (scene->n_slots + 1);
	set(scene, name, text);
}

/* An action of several requests is undone, and nothing that came between. */
static void
undo__import__only_its_requests(void **state)
{
	struct scene *scene = *state;

	import(scene, "3.2.1", "cnam=A");
	set(scene, "8.5.2.1", "cnam=BEFORE");
	import(scene, "7.5.2.1", "cnam=A");
	set(scene, "7.5.2.1", "x-note=between");
	set(scene, "9.5.2.1", "cnam=OTHER");
	import(scene, "3.2.1.w", "zip=10027");
	import(scene, "7.5.2.1", "cnam=B");
	import(scene, "8.5.2.1", "cnam=A");
	undo(scene, "_undo", scene->n_slots);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_false(scene_has_txt(scene, "3.2.1.w", "zip=10027"));
	assert_true(scene_has_txt(scene, "7.5.2.1", "x-note=between"));
	assert_true(scene_has_txt(scene, "8.5.2.1", "cnam=BEFORE"));
	assert_true(scene_has_txt(scene, "9.5.2.1", "cnam=OTHER"));
}

/* Rule: the part of an action is found by the index, also if it is forced or
 * undone already. Otherwise a large undo takes quadratic time. */
static void
undo__part_of_import__later_slots_not_read(void **state)
{
	struct scene *scene = *state;
	char text[64];

	import(scene, "9.2.1", "ocn=1510");
	snprintf(text, sizeof text, "%s %zu", scene_action(scene, scene->n_slots), scene->n_slots);
	for (unsigned i = 0; i < 20; i++)
		set(scene, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	scene_as_authority(scene);
	for (unsigned i = 0; i < 3; i++) {
		if (i == 2)
			scene_force(scene);
		scene->n_slots_read = 0;
		set(scene, "_undo", text);
		assert_in_range(scene->n_slots_read, 1, 2);
	}
	assert_true(scene_is_empty(scene, "9.2.1"));
}

/* Rule: the authority's undo reads no slots of other numbers either. */
static void
undo__last_of_authority__other_slots_not_read(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "9.9.9.9", "cnam=A");
	for (unsigned i = 0; i < 20; i++)
		set(scene, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	scene->n_slots_read = 0;
	set(scene, "_undo.9.9.9.9", "last");
	assert_in_range(scene->n_slots_read, 1, 2);
	assert_true(scene_is_empty(scene, "9.9.9.9"));
}

/* For one number of a large action, only its own slot is read. */
static void
undo__number_of_large_import__one_slot_read(void **state)
{
	struct scene *scene = *state;
	char name[32];

	for (unsigned i = 0; i < 30; i++) {
		snprintf(name, sizeof name, "%u.%u.5.2.1", i % 10, i / 10);
		import(scene, name, "cnam=A");
	}
	undo(scene, "_undo.3.1.5.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_is_empty(scene, "3.1.5.2.1"));
	assert_true(scene_has_txt(scene, "4.1.5.2.1", "cnam=A"));
	assert_int_equal(scene->n_slots_read, 1);
}

/* The number goes back to its block, after an edit and after a port. It does
 * not age. */
static void
undo__number_in_block__stays_reachable(void **state)
{
	struct scene *scene = *state;

	set(scene, "7.5.2.1", "cnam=BOB");
	undo(scene, "_undo.7.5.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_is_empty(scene, "7.5.2.1"));
	scene_as_authority(scene);
	scene_force(scene);
	set(scene, "7.5.2.1", "ocn=5678");
	scene_as_authority(scene);
	undo(scene, "_undo.7.5.2.1", scene->n_slots);
	scene_done(scene);
	assert_true(scene_is_empty(scene, "7.5.2.1"));
}

/* The number is aging again, with its records. */
static void
undo__reinstate__can_be_reinstated_again(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "status=released");
	set(scene, "3.2.1", "status=reinstated");
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_done(scene);
	set(scene, "3.2.1", "status=reinstated");
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
}

/* A later change that was undone is no obstacle. */
static void
undo__two_slots__both_reverted(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	set(scene, "3.2.1", "cnam=B");
	size_t slot = scene->n_slots;
	undo(scene, "_undo", slot);
	scene_done(scene);
	undo(scene, "_undo", slot - 1);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
}

/* An undo is no way around lock=all. */
static void
undo__in_frozen_block__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "7.5.2.1", "cnam=A");
	set(scene, "7.5.2.1", "cnam=B");
	size_t slot = scene->n_slots;
	scene_as_authority(scene);
	set(scene, "*.5.2.1", "lock=all");
	scene_as(scene, "1510");
	undo(scene, "_undo.7.5.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
}

/* A change of the block is not the number's last change. */
static void
undo__last__passes_over_inherited_changes(void **state)
{
	struct scene *scene = *state;

	set(scene, "7.5.2.1", "cnam=A");
	set(scene, "7.5.2.1", "cnam=B");
	set(scene, "*.5.2.1", "x-site=1");
	set(scene, "_undo.7.5.2.1", "last");
	assert_true(scene_has_txt(scene, "7.5.2.1", "cnam=A"));
}

/* Each line searches the whole slot, so a long message could keep the leader
 * busy for many seconds. */
static void
undo__many_lines_for_a_large_slot__refused(void **state)
{
	struct scene *scene = *state;
	char name[32];

	SLOW_TEST();
	for (unsigned i = 0; i < 2000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.%u.5.2.1.w", i % 10, i / 10 % 10,
		    i / 100 % 10, i / 1000);
		scene_add_txt(scene, name, "zip=07605");
	}
	scene_done(scene);
	for (unsigned i = 0; i < 5000; i++)
		undo(scene, "_undo.0.0.0.0.5.2.1", scene->n_slots);
	assert_int_equal(scene_send(scene), REFUSED);
}

/* Rule: a corrupt journal stops an undo, not the leader. */
static void
undo__slot_is_corrupt__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	scene->slots[scene->n_slots - 1].len--;
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
}

/* Rule: so do changes that do not lead to the present records. */
static void
undo__slots_do_not_fit__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	set(scene, "3.2.1", "cnam=B");
	scene->slots[scene->n_slots - 1] = scene->slots[scene->n_slots - 2];
	undo(scene, "_undo.3.2.1", scene->n_slots);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
}

/* Rule: an undo reads no slot that changed only other numbers. */
static void
undo__many_other_slots__not_read(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	for (unsigned i = 0; i < 20; i++)
		set(scene, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	scene_add_txt(scene, "_undo.9.9.9.9", "last");
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	assert_int_equal(scene->n_slots_read, 0);
	set(scene, "_undo.3.2.1", "last");
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_in_range(scene->n_slots_read, 1, 2);
}

/* Rule: changes of a number without a holder have no events, but count. */
static void
undo__number_without_holder__later_change_seen(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "9.9.9.9", "cnam=A");
	size_t slot = scene->n_slots;
	set(scene, "9.9.9.9", "x-note=later");
	undo(scene, "_undo.9.9.9.9", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	set(scene, "_undo.9.9.9.9", "last");
	assert_false(scene_has_txt(scene, "9.9.9.9", "x-note=later"));
}

/* Rule: a new TTL of ocn= alone is a change that the index finds. */
static void
undo__last__only_ttl_changed(void **state)
{
	struct scene *scene = *state;

	set(scene, "7.5.2.1", "ocn=1510");
	scene_change(scene, "7.5.2.1", CLASS_IN, TYPE_TXT, 77, scene_txt(scene, "ocn=1510"));
	scene_done(scene);
	set(scene, "_undo.7.5.2.1", "last");
	assert_int_equal(scene_ttl(scene, "7.5.2.1", TYPE_TXT), 300);
}

/* Rule: an attribute whose name does not fit in an event still has an event, or
 * the undo would revert the change before it. */
static void
undo__last__odd_attribute_name(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	set(scene, "3.2.1", "x-a,b=1");
	set(scene, "_undo.3.2.1", "last");
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=A"));
	assert_false(scene_has_txt(scene, "3.2.1", "x-a,b=1"));
}

/* Rule: a name below a number has no events, but may have the last change. */
static void
undo__last__name_below_number(void **state)
{
	struct scene *scene = *state;

	set(scene, "3.2.1", "cnam=A");
	scene_as_authority(scene);
	set(scene, "host.3.2.1", "text");
	set(scene, "_undo.3.2.1", "last");
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=A"));
	assert_false(scene_has_txt(scene, "host.3.2.1", "text"));
}

/* Force a change as the authority. @return its slot. */
static size_t
force(struct scene *scene, const char *name, const char *text)
{
	scene_as_authority(scene);
	scene_force(scene);
	set(scene, name, text);
	return scene->n_slots;
}

/* Allocate the block 129* to 1510. Its numbers can have extensions. */
static void
allocate(struct scene *scene)
{
	scene_add_txt(scene, "*.9.2.1", "ocn=1510");
	scene_add_txt(scene, "*.9.2.1", "lrn=+1290");
	(void)force(scene, "*.9.2.1", "digits=4-5");
}

/* Also if the number has had to keep its default route since. */
static void
undo__port_after_block_moved__earlier_holder(void **state)
{
	struct scene *scene = *state;

	static const char *const ways[] = { "ocn=9999", "ocn=5678", "status=returned",
		"status=released" };
	char name[] = "0.9.2.1";

	(void)force(scene, "5678._ocn", "port-lrn=+1260");
	for (size_t i = 0; i < 4; i++, name[0]++) {
		allocate(scene);
		const size_t slot = force(scene, name, "ocn=5678");
		(void)force(scene, "*.9.2.1", ways[i]);
		set(scene, "_undo", scene_action(scene, slot));
		assert_true(scene_has_txt(scene, name, "ocn=1510"));
	}
}

static void
undo__transfer__later_assignments_stay(void **state)
{
	struct scene *scene = *state;

	allocate(scene);
	set(scene, "1.9.2.1", "cnam=OLD");
	scene_add_txt(scene, "*.9.2.1", "lrn=+1260");
	const size_t slot = force(scene, "*.9.2.1", "ocn=5678");
	set(scene, "2.9.2.1", "cnam=NEW");
	scene_add_txt(scene, "_undo.*.9.2.1", "last");
	scene_expect(scene, REFUSED, ERROR_CODE_UNDO);
	set(scene, "_undo.*.9.2.1", scene_action(scene, slot));
	assert_true(scene_has_txt(scene, "*.9.2.1", "lrn=+1290"));
	set(scene, "*.9.2.1", "lrn=+1291"); /* it is inherited again */
	assert_true(scene_has_txt(scene, "1.9.2.1", "lrn=+1291"));
	assert_true(scene_has_txt(scene, "2.9.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "2.9.2.1", "lrn=+1260"));
}

/* Its numbers would lose their routes, and its sub-block would take numbers. */
static void
undo__transferred_block_changed_since__inside_stays_too(void **state)
{
	struct scene *scene = *state;

	allocate(scene);
	set(scene, "1.9.2.1", "cnam=OLD");
	set(scene, "*.2.9.2.1", "lrn=+1291");
	const size_t slot = force(scene, "*.9.2.1", "ocn=5678");
	set(scene, "*.9.2.1", "lrn=+1260");
	set(scene, "_undo", scene_action(scene, slot));
	assert_int_equal(scene->out.undone[UNDO_REFUSED], 3);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

static void
undo__port__newer_extensions_go_back_too(void **state)
{
	struct scene *scene = *state;

	allocate(scene);
	set(scene, "1.9.2.1", "cnam=COMPANY");
	scene_add_txt(scene, "2.9.2.1", "ocn=5678");
	const size_t slot = force(scene, "1.9.2.1", "ocn=5678");
	set(scene, "0.1.9.2.1", "lrn=+1260");
	set(scene, "0.2.9.2.1", "lrn=+1260");
	set(scene, "_undo", scene_action(scene, slot));
	assert_true(scene_has_txt(scene, "0.1.9.2.1", "ocn=1510"));
	assert_false(scene_has_txt(scene, "0.1.9.2.1", "lrn=+1260"));
	assert_true(scene_is_empty(scene, "0.2.9.2.1"));
}

/* The records that are saved during aging include the numbering record. */
static void
undo__reinstated_block__keeps_its_lengths(void **state)
{
	struct scene *scene = *state;

	const struct blob owner = scene_owner(scene, "*.9.2.1");

	allocate(scene);
	const struct node before = fake_view_get(&scene->fake, owner);
	(void)force(scene, "*.9.2.1", "status=released");
	set(scene, "*.9.2.1", "status=reinstated");
	set(scene, "_undo.*.9.2.1", "last");
	set(scene, "*.9.2.1", "status=reinstated");
	assert_true(blob_equal(fake_view_get(&scene->fake, owner).rrsets, before.rrsets));
}

static void
undo__huge_block__done_without_its_index(void **state)
{
	struct scene *scene = *state;

	scene->has_huge_blocks = true;
	set(scene, "*.5.2.1", "cnam=BLOCK");
	set(scene, "3.2.1", "cnam=OUTSIDE");
	set(scene, "_undo.*.5.2.1", "last");
	assert_false(scene_has_txt(scene, "*.5.2.1", "cnam=BLOCK"));
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=OUTSIDE"));

	/* an action of twenty slots */
	scene->import = UINT64_C(0xfffff) << (scene->n_slots + 1);
	set(scene, "*.5.2.1", "cnam=BLOCK");
	for (int i = 1; i < 20; i++)
		set(scene, "3.2.1", i % 2 ? "cnam=ODD" : "cnam=EVEN");
	undo(scene, "_undo.*.5.2.1", scene->n_slots);
	scene_done(scene);
	assert_false(scene_has_txt(scene, "*.5.2.1", "cnam=BLOCK"));
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(undo__edit__as_before),
		TEST(undo__last__found),
		TEST(undo__last__only_ttl_changed),
		TEST(undo__last__odd_attribute_name),
		TEST(undo__last__name_below_number),
		TEST(undo__many_other_slots__not_read),
		TEST(undo__number_without_holder__later_change_seen),
		TEST(undo__changed_since__refused_unless_forced),
		TEST(undo__anothers__refused),
		TEST(undo__port__holder_and_route_as_before),
		TEST(undo__port_by_the_authority__pin_stays_void),
		TEST(undo__huge_block__done_without_its_index),
		TEST(undo__block__numbers_inside_too),
		TEST(undo__whole_action__own_changes_that_stand),
		TEST(undo__import__only_its_requests),
		TEST(undo__part_of_import__later_slots_not_read),
		TEST(undo__last_of_authority__other_slots_not_read),
		TEST(undo__number_of_large_import__one_slot_read),
		TEST(undo__number_in_block__stays_reachable),
		TEST(undo__reinstate__can_be_reinstated_again),
		TEST(undo__two_slots__both_reverted),
		TEST(undo__in_frozen_block__refused),
		TEST(undo__last__passes_over_inherited_changes),
		TEST(undo__many_lines_for_a_large_slot__refused),
		TEST(undo__slot_is_corrupt__refused),
		TEST(undo__slots_do_not_fit__refused),
		TEST(undo__port_after_block_moved__earlier_holder),
		TEST(undo__transfer__later_assignments_stay),
		TEST(undo__transferred_block_changed_since__inside_stays_too),
		TEST(undo__port__newer_extensions_go_back_too),
		TEST(undo__reinstated_block__keeps_its_lengths),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
