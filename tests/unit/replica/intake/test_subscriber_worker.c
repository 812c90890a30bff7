/*
 * replica/intake/subscriber_worker, with checks that take no time. The work
 * queue waits by the real clock, but a slow machine cannot fail the test.
 */
#include "unit/unit.h"

#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "replica/intake/subscriber_worker.h"
#include "replica/service/service.h"

#include <semaphore.h>

static unsigned n_checks;

enum status __wrap_service_get(
    struct service *service, struct blob owner, struct arena *arena, struct node *out);

/* Each check ends here, before its hash. */
enum status
__wrap_service_get(
    struct service *service, struct blob owner, struct arena *arena, struct node *out)
{
	(void)service;
	(void)owner;
	(void)arena;
	(void)out;
	n_checks++;
	return ERR_BUSY;
}

static void
done(struct subscriber_job *job)
{
	sem_post(job->arg);
}

/* Rule: a guess from a new network waits for its turn, even if the queue is
 * empty. */
TEST(subscriber_worker_submit__many_networks__ten_a_second)
{
	static struct service service;
	struct subscriber_job job;
	sem_t is_done;

	assert_int_equal(sec_init(), OK);
	assert_int_equal(sem_init(&is_done, 0, 0), 0);
	struct subscriber_worker *worker = subscriber_worker_start(&service, NULL, NULL);
	const uint64_t begin_ms = clock_mono_ms();
	for (uint8_t i = 0; n_checks < 4; i++) {
		job = (struct subscriber_job){ .client = { { 0x20, i } },
			.number = blob_of_text("\0011\0012"),
			.done = done,
			.arg = &is_done };
		subscriber_worker_submit(worker, &job);
		assert_int_equal(sem_wait(&is_done), 0);
	}
	const uint64_t spent_ms = clock_mono_ms() - begin_ms;
	subscriber_worker_stop(worker);
	sem_destroy(&is_done);
	assert_true(spent_ms >= 280); /* three turns, less rounding */
}

TEST_MAIN(NULL, NULL)
