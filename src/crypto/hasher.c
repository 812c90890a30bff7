/*
 * The child process that hashes. Both ends are the same program, so each
 * message is simply a struct.
 */
#include "crypto/hasher.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { SECOND_NS = 1000000000, WAKE_MS = 200 };

struct hasher {
	int fd; /* -1: the child has ended */
	pid_t child;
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

/* Rest for as long as the hash took. Containers have a quota of processor
 * time: if the child used it up, the whole container would be stopped for a
 * while. */
static void
rest(clock_t began)
{
	int64_t ns = (int64_t)(clock() - began) * (SECOND_NS / CLOCKS_PER_SEC);
	const struct timespec pause = { ns / SECOND_NS, ns % SECOND_NS };

	nanosleep(&pause, NULL);
}

static void
serve(int fd)
{
	struct hasher_order order;
	struct answer answer = { .status = OK };

	while (recv(fd, &order, sizeof order, 0) == sizeof order) {
		clock_t began = clock();
		answer.status = run_here(answer.hash, &order);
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

enum status
hasher_run(uint8_t out[PIN_HASH_LEN], struct hasher *hasher,
    const struct hasher_order *order)
{
	struct answer answer;
	ssize_t got = 0;

	if (hasher == NULL || hasher->fd < 0)
		return run_here(out, order);
	if (send(hasher->fd, order, sizeof *order, MSG_NOSIGNAL) > 0) {
		struct pollfd ready = { .fd = hasher->fd, .events = POLLIN };
		int n;
		/* a child that somebody has stopped would block all checks */
		while ((n = poll(&ready, 1, WAKE_MS)) == 0 ||
		    (n < 0 && errno == EINTR))
			(void)kill(hasher->child, SIGCONT);
		got = recv(hasher->fd, &answer, sizeof answer, MSG_DONTWAIT);
	}
	if (got != sizeof answer) {
		end_child(hasher);
		return run_here(out, order);
	}
	if (answer.status == OK)
		memcpy(out, answer.hash, sizeof answer.hash);
	sec_wipe(&answer, sizeof answer);
	return answer.status;
}
