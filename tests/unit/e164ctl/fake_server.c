/*
 * DNS server for tests.
 */
#include "fake_server.h"

#include "base/check.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <unistd.h>

/* A client. Its socket blocks, so TLS calls complete at once. */
struct caller {
	int fd;
	const struct tls_ops *ops;
	struct tls_session *session; /* NULL: TCP */
};

static size_t
read_some(const struct caller *caller, uint8_t *out, size_t len)
{
	size_t got = 0;

	if (caller->session == NULL) {
		ssize_t n = read(caller->fd, out, len);
		return n > 0 ? (size_t)n : 0;
	}
	return caller->ops->read(caller->session, out, len, &got) == TLS_DONE ?
	    got :
	    0;
}

static bool
read_all(const struct caller *caller, uint8_t *out, size_t len)
{
	while (len > 0) {
		size_t n = read_some(caller, out, len);
		if (n == 0)
			return false;
		out += n;
		len -= n;
	}
	return true;
}

static void
write_all(const struct caller *caller, const uint8_t *data, size_t len)
{
	while (len > 0) {
		size_t put = len;
		if (caller->session == NULL)
			require(write(caller->fd, data, len) == (ssize_t)len);
		else
			require(caller->ops->write(caller->session, data, len,
				    &put) == TLS_DONE);
		data += put;
		len -= put;
	}
}

static void
serve(struct fake_server *server, const struct caller *caller)
{
	static uint8_t in[NET_TCP_MAX];
	static uint8_t out[2 + NET_TCP_MAX];

	if (!read_all(caller, in, 2))
		return;
	size_t len = (size_t)in[0] << 8 | in[1];
	if (!read_all(caller, in, len))
		return;
	server->n_asked++;
	size_t n = server->answer(server->arg, in, len, out + 2);
	out[0] = (uint8_t)(n >> 8);
	out[1] = (uint8_t)n;
	for (unsigned i = 0; n > 0 && i <= server->n_more; i++)
		write_all(caller, out, 2 + n);
}

static void
serve_tls(struct fake_server *server, int fd)
{
	const struct tls_ops *ops = server->tls->ops;
	const struct caller caller = { fd, ops,
		ops->open(server->tls->context, fd, TLS_SERVER) };

	if (ops->handshake(caller.session) == TLS_DONE)
		serve(server, &caller);
	ops->close(caller.session);
}

static void *
server_main(void *arg)
{
	struct fake_server *server = arg;

	for (;;) {
		int fd = accept(server->fd, NULL, NULL);
		if (fd < 0)
			return NULL; /* shut down */
		if (server->tls != NULL)
			serve_tls(server, fd);
		else
			serve(server, &(struct caller){ .fd = fd });
		close(fd);
	}
}

void
fake_server_start(struct fake_server *server)
{
	struct sockaddr_in in4 = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };

	server->address = (struct net_address){ .len = sizeof in4 };
	server->fd = socket(AF_INET, SOCK_STREAM, 0);
	require(server->fd >= 0 &&
	    bind(server->fd, (const struct sockaddr *)&in4, sizeof in4) == 0 &&
	    listen(server->fd, 8) == 0);
	require(getsockname(server->fd,
		    (struct sockaddr *)&server->address.storage,
		    &server->address.len) == 0);
	net_address_format(server->text, sizeof server->text, &server->address);
	require(pthread_create(&server->thread, NULL, server_main, server) ==
	    0);
}

void
fake_server_stop(struct fake_server *server)
{
	shutdown(server->fd, SHUT_RDWR);
	pthread_join(server->thread, NULL);
	close(server->fd);
}
