/*
 * The Argon2id child process and its client. Both ends are the same program, so
 * each message is simply a struct.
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
#include <unistd.h>

enum { WAKE_MS = 200 };

struct hasher {
	int fd; /* the socket to the child, or -1 if the child has exited */
	pid_t child;
};

struct answer {
	enum status status;
	uint8_t hash[PIN_HASH_LEN];
};

static enum status
run_here(uint8_t out[PIN_HASH_LEN], const struct hasher_request *request)
{
	int error = crypto_pwhash(out, PIN_HASH_LEN, (const char *)request->input,
	    sizeof request->input, request->salt, request->passes,
	    (size_t)request->memory_kib * 1024, crypto_pwhash_ALG_ARGON2ID13);

	return error == 0 ? OK : ERR_FULL;
}

static void
serve(int fd)
{
	struct hasher_request request;
	struct answer answer = { .status = OK };

	while (recv(fd, &request, sizeof request, 0) == sizeof request) {
		answer.status = run_here(answer.hash, &request);
		sec_wipe(&request, sizeof request);
		if (send(fd, &answer, sizeof answer, MSG_NOSIGNAL) < 0)
			break;
		sec_wipe(&answer, sizeof answer);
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

/* Kill the child, even in the middle of a hash. */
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
hasher_run(uint8_t out[PIN_HASH_LEN], struct hasher *hasher, const struct hasher_request *request)
{
	struct answer answer;
	ssize_t got = 0;

	if (hasher == NULL || hasher->fd < 0)
		return run_here(out, request);
	if (send(hasher->fd, request, sizeof *request, MSG_NOSIGNAL) > 0) {
		struct pollfd ready = { .fd = hasher->fd, .events = POLLIN };
		int n;
		/* Keep resuming the child, because a stopped one would block all PIN checks. */
		while ((n = poll(&ready, 1, WAKE_MS)) == 0 || (n < 0 && errno == EINTR))
			(void)kill(hasher->child, SIGCONT);
		got = recv(hasher->fd, &answer, sizeof answer, MSG_DONTWAIT);
	}
	if (got != sizeof answer) {
		end_child(hasher);
		return run_here(out, request);
	}
	if (answer.status == OK)
		memcpy(out, answer.hash, sizeof answer.hash);
	sec_wipe(&answer, sizeof answer);
	return answer.status;
}
