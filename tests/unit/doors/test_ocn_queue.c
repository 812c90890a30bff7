/*
 * doors/ocn_queue: the OCNs take turns, one PIN each.
 */
#include "unit/unit.h"

#include "doors/ocn_queue.h"

#include <string.h>

struct waiting {
	struct ocn_job job;
	struct actor actor;
	size_t n_pins; /* left */
};

static struct ocn_queue turns;

static void
add(struct waiting *waiting, const char *ocn, size_t n_pins)
{
	memset(waiting, 0, sizeof *waiting);
	memcpy(waiting->actor.ocn, ocn, 5);
	waiting->n_pins = n_pins;
	ocn_queue_add(&turns, &waiting->job, &waiting->actor);
}

/* Check one PIN. @return its job. */
static struct ocn_job *
turn(void)
{
	struct ocn_job *job = ocn_queue_begin(&turns);

	if (job == NULL)
		return NULL;
	if (--((struct waiting *)job)->n_pins > 0)
		ocn_queue_pause(&turns);
	else
		ocn_queue_finish(&turns);
	return job;
}

/* Rule: however many PINs and messages an OCN sends, another OCN waits for one
 * PIN only. */
static void
ocn_queue__many_of_one__other_next(void **state)
{
	struct waiting many[8];
	struct waiting one;

	(void)state;
	ocn_queue_init(&turns);
	assert_null(turn());
	for (size_t i = 0; i < 8; i++)
		add(&many[i], "5678", 16);
	assert_ptr_equal(turn(), &many[0].job);
	add(&one, "1510", 2);
	assert_ptr_equal(turn(), &many[0].job);
	assert_ptr_equal(turn(), &one.job);
	assert_ptr_equal(turn(), &many[0].job);
	assert_ptr_equal(turn(), &one.job);
	/* the rest are served in the order of their arrival */
	for (size_t i = 0; i < 8; i++) {
		for (size_t n = i == 0 ? 3 : 0; n < 16; n++)
			assert_ptr_equal(turn(), &many[i].job);
	}
	assert_null(turn());
}

/* Rule: a message that arrives while its OCN has the turn joins the same line.
 * */
static void
ocn_queue__added_during_turn__same_line(void **state)
{
	struct waiting a;
	struct waiting b;
	struct waiting other;

	(void)state;
	ocn_queue_init(&turns);
	add(&a, "5678", 1);
	add(&other, "1510", 2);
	assert_ptr_equal(ocn_queue_begin(&turns), &a.job);
	add(&b, "5678", 2);
	ocn_queue_finish(&turns);
	assert_ptr_equal(turn(), &other.job);
	assert_ptr_equal(turn(), &b.job);
	assert_ptr_equal(turn(), &other.job);
	assert_ptr_equal(turn(), &b.job);
	assert_null(turn());
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ocn_queue__many_of_one__other_next),
		cmocka_unit_test(ocn_queue__added_during_turn__same_line),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
