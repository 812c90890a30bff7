/*
 * base/sys/work_queue: the order of jobs, and the workers that run them.
 */
#include "unit/unit.h"

#include "base/sys/work_queue.h"
#include "unit/fake_clock.h"

#include <limits.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { HANG_S = 180, N_QUEUES = 8 };

/* A job that notes its runs in `trace`. */
struct step {
	struct work_item item;
	struct work_queue *queue;
	char letter;
	unsigned n_yields;
	unsigned takes_ms;
};

/* A job that blocks its worker until the test opens the gate. */
struct gate {
	struct work_item item;
	sem_t entered;
	sem_t opened;
	char thread_name[16];
	int nice;
};

static char trace[64];

static void
run_step(void *arg)
{
	struct step *step = arg;

	trace[strlen(trace)] = step->letter;
	clock_pass(step->takes_ms);
	if (step->n_yields > 0) {
		step->n_yields--;
		work_queue_yield(step->queue);
	}
}

static struct work_item *
make_step(struct step *step, struct work_queue *queue, uint64_t account, char letter)
{
	*step = (struct step){ .item = { .run = run_step, .arg = step, .account = account },
		.queue = queue,
		.letter = letter };
	return &step->item;
}

static void
run_gate(void *arg)
{
	struct gate *gate = arg;

	(void)pthread_getname_np(pthread_self(), gate->thread_name, sizeof gate->thread_name);
	gate->nice = getpriority(PRIO_PROCESS, 0);
	sem_post(&gate->entered);
	sem_wait(&gate->opened);
}

static struct work_item *
make_gate(struct gate *gate)
{
	*gate = (struct gate){ .item = { .run = run_gate, .arg = gate } };
	sem_init(&gate->entered, 0, 0);
	sem_init(&gate->opened, 0, 0);
	return &gate->item;
}

/* Create a queue whose worker stands at a gate, in a turn of account 0. */
static struct work_queue *
blocked_queue(struct gate *gate, enum work_priority priority)
{
	struct work_queue *queue = work_queue_create("blocked", priority);

	memset(trace, 0, sizeof trace);
	work_queue_add(queue, make_gate(gate));
	sem_wait(&gate->entered);
	return queue;
}

static void
finish(struct work_queue *queue, struct gate *gate)
{
	sem_post(&gate->opened);
	work_queue_wait(queue);
	work_queue_destroy(queue);
}

/* Rule: however many jobs an account adds, another waits for one of them only.
 * That includes the job that is running when it arrives. */
TEST(work_queue__many_of_one__other_next)
{
	static const uint64_t accounts[] = { 0, 0, 0, 0, 1510, 5678, 1510 };
	struct step steps[7];
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_NORMAL);
	for (size_t i = 0; i < 7; i++)
		work_queue_add(queue, make_step(&steps[i], queue, accounts[i], "abcdXMY"[i]));
	assert_int_equal(work_queue_length(queue), 8);
	finish(queue, &gate);
	assert_string_equal(trace, "XMaYbcd");
}

/* Rule: accounts share the time, not the number of jobs. */
TEST(work_queue__slow_jobs__fewer_turns)
{
	struct step steps[7];
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_NORMAL);
	for (size_t i = 0; i < 7; i++) {
		work_queue_add(queue, make_step(&steps[i], queue, i < 2 ? 1 : 2, "XYabcde"[i]));
		steps[i].takes_ms = i < 2 ? 350 : 100;
	}
	finish(queue, &gate);
	assert_string_equal(trace, "XabcdYe");
}

/* Rule: in a wide queue, a slow job holds up only its own account. */
TEST(work_queue_widen__one_blocks__others_run)
{
	struct work_queue *queue = work_queue_create("wide", WORK_NORMAL);
	struct gate slow, other;
	struct step own;

	memset(trace, 0, sizeof trace);
	work_queue_widen(queue, 2, 1);
	work_queue_add(queue, make_gate(&slow));
	sem_wait(&slow.entered);
	work_queue_add(queue, make_step(&own, queue, 0, 'a'));
	make_gate(&other)->account = 1;
	work_queue_add(queue, &other.item);
	sem_wait(&other.entered);
	assert_string_equal(trace, "");
	sem_post(&other.opened);
	finish(queue, &slow);
	assert_string_equal(trace, "a");
}

/* Rule: a job that yields lets other accounts run, but not its own. */
TEST(work_queue_yield__others_wait__keeps_its_place)
{
	struct step steps[3];
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_NORMAL);
	work_queue_add(queue, make_step(&steps[0], queue, 1, 'a'));
	work_queue_add(queue, make_step(&steps[1], queue, 1, 'b'));
	work_queue_add(queue, make_step(&steps[2], queue, 2, 'X'));
	steps[0].n_yields = 3;
	steps[2].n_yields = 1;
	finish(queue, &gate);
	assert_string_equal(trace, "aXaXaab");
}

/* Rule: adding a job that waits does nothing. One that runs will run again. */
TEST(work_queue_add__twice__runs_once_more)
{
	struct step step;
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_NORMAL);
	work_queue_add(queue, make_step(&step, queue, 0, 'a'));
	work_queue_add(queue, &step.item);
	work_queue_add(queue, &gate.item);
	sem_post(&gate.opened);
	sem_wait(&gate.entered);
	finish(queue, &gate);
	assert_string_equal(trace, "a");
}

/* Rule: blocked queues delay no other, even if all get their jobs at once. A
 * worker has the name of its queue. */
TEST(work_queue__others_block__still_served)
{
	struct work_queue *queues[N_QUEUES];
	struct gate gates[N_QUEUES];

	for (size_t i = 0; i < N_QUEUES; i++)
		queues[i] = work_queue_create(i % 2 ? "odd" : "even", WORK_NORMAL);
	for (size_t i = 0; i < N_QUEUES; i++)
		work_queue_add(queues[i], make_gate(&gates[i]));
	for (size_t i = 0; i < N_QUEUES; i++) {
		sem_wait(&gates[i].entered);
		assert_string_equal(gates[i].thread_name, i % 2 ? "odd" : "even");
	}
	for (size_t i = 0; i < N_QUEUES; i++)
		finish(queues[i], &gates[i]);
}

/* Rule: a scheduled job runs while another queue blocks the only worker. */
TEST(work_queue_schedule__worker_blocks__still_due)
{
	struct work_queue *timer = work_queue_create("timer", WORK_BACKGROUND);
	struct step step;
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_BACKGROUND);
	work_queue_schedule(timer, make_step(&step, timer, 0, 'a'), 1);
	work_queue_wait(timer);
	assert_string_equal(trace, "a");
	work_queue_destroy(timer);
	finish(queue, &gate);
}

/* Rule: a delay holds back all jobs of its queue and none of another. It does
 * not hold up the end. */
TEST(work_queue_schedule__not_due__only_its_queue_waits)
{
	struct work_queue *paused = work_queue_create("paused", WORK_NORMAL);
	struct step steps[2];
	struct gate gate;

	work_queue_schedule(paused, make_step(&steps[0], paused, 1, 'a'), UINT_MAX);
	work_queue_add(paused, make_step(&steps[1], paused, 2, 'b'));
	finish(blocked_queue(&gate, WORK_NORMAL), &gate);
	assert_int_equal(work_queue_length(paused), 2);
	work_queue_destroy(paused);
}

/* Rule: background jobs have a low priority, and normal jobs never get it. */
TEST(work_queue_create__background__low_priority)
{
	const int nice = getpriority(PRIO_PROCESS, 0);
	struct work_queue *keeps_pool = work_queue_create("idle", WORK_NORMAL);
	struct gate gate;

	finish(blocked_queue(&gate, WORK_BACKGROUND), &gate);
	assert_true(gate.nice >= 10);
	finish(blocked_queue(&gate, WORK_NORMAL), &gate);
	assert_int_equal(gate.nice, nice);
	work_queue_destroy(keeps_pool);
}

static void
run_until_closed(void *arg)
{
	struct step *step = arg;

	while (!work_queue_is_closed(step->queue))
		sched_yield();
	work_queue_add(step->queue, &step->item);
	trace[strlen(trace)] = step->letter;
}

/* Rule: the end waits for the running job, which can tell that it must give up.
 * No other job starts, not even one that is added then. */
TEST(work_queue_destroy__job_runs__waits_for_it_alone)
{
	struct step steps[2];
	struct gate gate;

	struct work_queue *queue = blocked_queue(&gate, WORK_NORMAL);
	make_step(&steps[0], queue, 0, 'a')->run = run_until_closed;
	work_queue_add(queue, &steps[0].item);
	work_queue_add(queue, make_step(&steps[1], queue, 0, 'b'));
	sem_post(&gate.opened);
	/* the next job begins before the worker releases the mutex */
	while (work_queue_length(queue) > 2)
		sched_yield();
	work_queue_destroy(queue);
	assert_string_equal(trace, "a");
}

static int
limit_time(void **state)
{
	(void)state;
	(void)alarm(HANG_S);
	return 0;
}

TEST_MAIN(limit_time, NULL)
