/*
 * See web_scene.h. All sockets are local ones, so bytes arrive at once.
 */
#include "fuzz/web_scene.h"

#include "fuzz/fuzz.h"
#include "net/proxy.h"
#include "crypto/crypto.h"
#include "api/web/http_server.h"
#include "api/web/site.h"

#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

enum { TURNS = 4, PIECES_MAX = 4, BACKLOG = 128 };

static struct web web = { .names = { "localhost" }, .n_names = 1 };
static int registrar;
static uint8_t buffer[1 << 18];

static void
begin(void)
{
	struct net_address *address = &web.registrar.address;
	struct sockaddr *name = (struct sockaddr *)&address->storage;

	signal(SIGPIPE, SIG_IGN);
	FUZZ_CHECK(sec_init() == OK);
	site_prepare();
	TAILQ_INIT(&web.clients);
	web.base = event_base_new();
	/* Linux chooses a name for a socket that is bound to none. */
	name->sa_family = AF_UNIX;
	address->len = sizeof address->storage;
	registrar = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
	FUZZ_CHECK(bind(registrar, name, sizeof name->sa_family) == 0 &&
	    listen(registrar, BACKLOG) == 0 &&
	    getsockname(registrar, name, &address->len) == 0);
}

static void
echo(int fd)
{
	ssize_t len = recv(fd, buffer, sizeof buffer, MSG_DONTWAIT);

	if (len > 0) {
		size_t skip = proxy_header_len((struct blob){
		    buffer, (size_t)len });
		FUZZ_CHECK(skip > 0 && skip < (size_t)len);
		(void)send(fd, buffer + skip, (size_t)len - skip, MSG_DONTWAIT);
	}
	close(fd);
}

/* Let the server, the registrar and the client do what they can. */
static void
run(int client)
{
	int fd;

	for (unsigned i = 0; i < TURNS; i++) {
		event_base_loop(web.base, EVLOOP_NONBLOCK);
		while ((fd = accept(registrar, NULL, NULL)) >= 0)
			echo(fd);
		(void)recv(client, buffer, sizeof buffer, 0);
	}
}

void
web_scene_visit(struct blob first, struct blob data)
{
	const size_t piece = data.len / (1 + data.len % PIECES_MAX) + 1;
	struct net_address address;
	int ends[2];

	if (web.base == NULL)
		begin();
	FUZZ_CHECK(net_address_parse(&address, "127.0.0.1@1", NULL) == OK);
	FUZZ_CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) ==
	    0);
	http_server_accept(&web, ends[1], &address);
	if (first.len > 0)
		(void)send(ends[0], first.data, first.len, 0);
	for (size_t at = 0; at < data.len; at += piece) {
		size_t left = data.len - at;
		(void)send(ends[0], data.data + at, left < piece ? left : piece,
		    0);
		if (left <= piece && data.len % 3 == 0)
			shutdown(ends[0], SHUT_WR);
		run(ends[0]);
	}
	close(ends[0]);
	event_base_loop(web.base, EVLOOP_NONBLOCK);
	http_server_close(&web, false);
	event_base_loop(web.base, EVLOOP_NONBLOCK);
	FUZZ_CHECK(web.n_clients == 0 && web.body_bytes == 0);
}
