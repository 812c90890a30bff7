/*
 * net/sockets: TCP clients leave enough descriptors for everything else, and a descriptor that a
 * child process has inherited does not keep the server from listening.
 */
#include "unit/unit.h"

#include "net/sockets.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_inherited;

/* This replaces the C library's function. With `is_inherited`, a socket outlives the call, as it
 * does when a child process still has a descriptor of it. */
int
close(int fd)
{
	return is_inherited ? 0 : (int)syscall(SYS_close, fd);
}

/* Rule: a fork during the probe does not make the address look taken. The server forks whenever it
 * saves its zone. */
TEST(sockets_open__child_holds_the_probe__listens)
{
	const enum net_transport transports[] = { NET_UDP, NET_TCP };

	for (size_t i = 0; i < 2; i++) {
		struct net_address address;
		struct reason reason;
		int fd;

		assert_true(net_address_parse_host(&address, "127.0.0.1", 9));
		net_address_set_port(&address, 0);
		is_inherited = true;
		const enum status probed = sockets_probe(transports[i], &address, &reason);
		is_inherited = false;
		assert_int_equal(probed, OK);
		assert_int_equal(sockets_open(&fd, transports[i], &address, &reason), OK);
		assert_int_equal(sockets_probe(transports[i], &address, &reason), ERR_EXISTS);
		close(fd);
	}
}

static void
set_limit(rlim_t soft, rlim_t hard)
{
	const struct rlimit limit = { soft, hard };

	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
}

/* Rule: the soft limit is raised as far as needed. */
TEST(descriptors_for_clients__soft_limit_low__raised)
{
	struct rlimit limit;

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	if (limit.rlim_max < 4096)
		SKIP_TEST("needs 4096 open files: raise ulimit -Hn");
	set_limit(256, limit.rlim_max);
	assert_int_equal(descriptors_for_clients(1024, 1), 1024);
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	assert_true(limit.rlim_cur >= 1024 + 1024 + 600); /* with HTTP */
}

/* Rule: with a low hard limit there are fewer clients, not fewer files for the
 * state. This test stands last, because a hard limit cannot be raised again. */
TEST(descriptors_for_clients__hard_limit_low__fewer)
{
	set_limit(1024, 1024);
	assert_int_equal(descriptors_for_clients(1024, 1), 256);
	assert_int_equal(descriptors_for_clients(1024, 3), 85);
	set_limit(16, 16);
	assert_int_equal(descriptors_for_clients(1024, 3), 1);
}

TEST_MAIN(NULL, NULL)
