/*
 * The child process that hashes. Both ends are the same program, so each
 * message is simply a struct.
 */
#include "sec/hasher.h"

#include "base/xalloc.h"
#include "sec/sec.h"

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sodium.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum {
	/* processor time in HASHER_PATIENCE_MS that shows progress */
	PROGRESS_MS = HASHER_PATIENCE_MS / 20,
	REST_MAX_NS = HASHER_PATIENCE_MS * 1000000 / 2,
	YIELD_US = 500, /* between two offers of the processor */
};

struct hasher {
	int fd; /* -1: the child has ended */
	pid_t child;
	bool is_late; /* it still works on an order that was given up */
};

struct answer {
	enum status status;
	uint8_t hash[PIN_HASH_LEN];
};

static enum status
run_here(uint8_t out[PIN_HASH_LEN], const struct hasher_order *order)
{
	int error = crypto_pwhash(out, PIN_HASH_LEN, (const char *)order->input,
	    sizeof order->input, order->salt, order->passes,
	    (size_t)order->memory_kib * 1024, crypto_pwhash_ALG_ARGON2ID13);

	return error == 0 ? OK : ERR_FULL;
}

static void
on_alarm(int signal)
{
	(void)signal;
	(void)sched_yield();
}

/* Offer the processor to others all the time. Linux since 6.6 may otherwise
 * leave it to this process until the next tick, milliseconds later, although
 * others wait. */
static void
set_yielding(bool is_on)
{
	const struct timeval pause = { .tv_usec = is_on ? YIELD_US : 0 };
	const struct itimerval timer = { pause, pause };

	(void)setitimer(ITIMER_REAL, &timer, NULL);
}

/* Rest for as long as the hash took. Containers have a quota of processor
 * time: if the child used it up, the whole container would be stopped for a
 * while. A rest that is too long would look like a child that makes no
 * progress. */
static void
rest(clock_t began)
{
	int64_t ns = (int64_t)(clock() - began) * (1000000000 / CLOCKS_PER_SEC);
	const struct timespec pause = {
		.tv_nsec = ns < REST_MAX_NS ? ns : REST_MAX_NS
	};

	nanosleep(&pause, NULL);
}

static void
serve(int fd)
{
	struct hasher_order order;
	struct answer answer = { .status = OK };
	const struct sigaction action = { .sa_handler = on_alarm,
		.sa_flags = SA_RESTART };

	(void)sigaction(SIGALRM, &action, NULL);
	/* Others need not even wait until it is interrupted, as they would with
	 * a low priority. If this fails, hashing works all the same. */
	(void)sched_setscheduler(0, SCHED_IDLE, &(struct sched_param){ 0 });
	while (recv(fd, &order, sizeof order, 0) == sizeof order) {
		clock_t began = clock();
		set_yielding(true);
		answer.status = run_here(answer.hash, &order);
		set_yielding(false);
		sec_wipe(&order, sizeof order);
		if (send(fd, &answer, sizeof answer, MSG_NOSIGNAL) < 0)
			break;
		sec_wipe(&answer, sizeof answer);
		rest(began);
	}
}

struct hasher *
hasher_create(void)
{
	struct hasher *hasher = xcalloc(1, sizeof *hasher);
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
		free(hasher);
		return NULL;
	}
	hasher->child = fork();
	if (hasher->child == 0) {
		close(ends[0]);
		serve(ends[1]);
		_exit(EXIT_SUCCESS);
	}
	close(ends[1]);
	hasher->fd = ends[0];
	if (hasher->child > 0)
		return hasher;
	close(hasher->fd);
	free(hasher);
	return NULL;
}

/* End the child, also in the middle of a hash. */
static void
end_child(struct hasher *hasher)
{
	if (hasher->fd < 0)
		return;
	close(hasher->fd);
	hasher->fd = -1;
	(void)kill(hasher->child, SIGKILL);
	(void)waitpid(hasher->child, NULL, 0);
}

void
hasher_destroy(struct hasher *hasher)
{
	if (hasher == NULL)
		return;
	end_child(hasher);
	free(hasher);
}

pid_t
hasher_process(const struct hasher *hasher)
{
	return hasher->child;
}

/* Processor time that the child has used. */
static int64_t
used_ms(const struct hasher *hasher)
{
	struct timespec spent = { 0 };
	clockid_t its;

	if (clock_getcpuclockid(hasher->child, &its) != 0 ||
	    clock_gettime(its, &spent) != 0)
		return 0;
	return (int64_t)spent.tv_sec * 1000 + spent.tv_nsec / 1000000;
}

/* Wait for the child while it makes progress. @return false: it makes none. */
static bool
wait_for_answer(const struct hasher *hasher)
{
	struct pollfd ready = { .fd = hasher->fd, .events = POLLIN };
	int64_t now_ms = used_ms(hasher);
	int64_t before_ms;

	do {
		before_ms = now_ms;
		if (poll(&ready, 1, HASHER_PATIENCE_MS) != 0)
			return true;
		now_ms = used_ms(hasher);
	} while (now_ms - before_ms >= PROGRESS_MS);
	return false;
}

/* Receive the answer to the last order. @return false: the child is late, or
 * has ended. */
static bool
take_answer(struct hasher *hasher, struct answer *answer)
{
	hasher->is_late = !wait_for_answer(hasher);
	if (hasher->is_late)
		return false;
	if (recv(hasher->fd, answer, sizeof *answer, 0) == sizeof *answer)
		return true;
	end_child(hasher);
	return false;
}

enum status
hasher_run(uint8_t out[PIN_HASH_LEN], struct hasher *hasher,
    const struct hasher_order *order)
{
	struct answer answer;

	if (hasher == NULL || hasher->fd < 0 ||
	    (hasher->is_late && !take_answer(hasher, &answer)))
		return run_here(out, order);
	/* if the child has ended, take_answer finds out */
	(void)!send(hasher->fd, order, sizeof *order, MSG_NOSIGNAL);
	if (!take_answer(hasher, &answer))
		return run_here(out, order);
	if (answer.status == OK)
		memcpy(out, answer.hash, sizeof answer.hash);
	sec_wipe(&answer, sizeof answer);
	return answer.status;
}
