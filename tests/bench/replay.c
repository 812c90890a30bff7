/*
 * replay: prepared HTTP requests in a closed loop.
 *
 *	replay PORT CONNECTIONS FILE
 *
 * FILE has the requests, each behind its length in two bytes. Each connection
 * has one request in flight, because HTTP clients do not pipeline. A connection
 * that the server closes is opened again. Prints one line of JSON; "good"
 * counts the answers with a status of 2xx.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { ANSWER_MAX = 16384, EVENTS = 64, TIMEOUT_MS = 10000 };

struct client {
	int fd;
	size_t len;
	char in[ANSWER_MAX + 1];
};

static struct sockaddr_in server = { .sin_family = AF_INET };
static int poller;
static const uint8_t *next, *end; /* the requests that are not sent yet */
static unsigned n_connections;

static double
now_s(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static void
read_requests(const char *path)
{
	FILE *in = fopen(path, "r");
	struct stat about;

	if (in == NULL || fstat(fileno(in), &about) != 0)
		err(1, "%s", path);
	uint8_t *bytes = malloc((size_t)about.st_size);
	next = bytes;
	end = bytes + fread(bytes, 1, (size_t)about.st_size, in);
	fclose(in);
}

static void
open_client(struct client *client)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = client };
	const int on = 1;

	client->fd = socket(AF_INET, SOCK_STREAM, 0);
	setsockopt(client->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	if (connect(client->fd, (struct sockaddr *)&server, sizeof server) != 0)
		err(1, "connect");
	epoll_ctl(poller, EPOLL_CTL_ADD, client->fd, &event);
	n_connections++;
}

/* @return false, with the connection closed, if no request is left. */
static bool
send_next(struct client *client)
{
	if (next == end) {
		close(client->fd);
		return false;
	}
	const uint8_t *from = next + 2;
	next += 2 + (next[0] << 8 | next[1]);
	client->len = 0;
	if (send(client->fd, from, (size_t)(next - from), MSG_NOSIGNAL) < 0)
		err(1, "send");
	return true;
}

/* @return whether the answer is complete. */
static bool
receive(struct client *client, bool *is_good, bool *is_last)
{
	const ssize_t n = recv(client->fd, client->in + client->len, ANSWER_MAX - client->len, 0);

	if (n <= 0)
		errx(1, "a connection ended without an answer");
	client->len += (size_t)n;
	client->in[client->len] = '\0';
	const char *body = strstr(client->in, "\r\n\r\n");
	const char *length = strstr(client->in, "Content-Length: ");
	*is_good = client->in[9] == '2';
	*is_last = strstr(client->in, "Connection: close") != NULL;
	return body != NULL && length != NULL &&
	    client->in + client->len >= body + 4 + atoi(length + 16);
}

int
main(int argc, char **argv)
{
	struct epoll_event events[EVENTS];
	unsigned n_busy = 0, n_answers = 0, n_good = 0;

	if (argc != 4)
		errx(2, "usage: replay PORT CONNECTIONS FILE");
	server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	server.sin_port = htons((uint16_t)atoi(argv[1]));
	read_requests(argv[3]);
	poller = epoll_create1(0);
	const double began = now_s();
	for (int i = atoi(argv[2]); i > 0; i--) {
		struct client *client = calloc(1, sizeof *client);
		open_client(client);
		n_busy += send_next(client);
	}
	while (n_busy > 0) {
		const int n = epoll_wait(poller, events, EVENTS, TIMEOUT_MS);
		if (n == 0)
			errx(1, "no answer in time");
		for (int i = 0; i < n; i++) {
			struct client *client = events[i].data.ptr;
			bool is_good, is_last = false;
			if (!receive(client, &is_good, &is_last))
				continue;
			n_answers++;
			n_good += is_good;
			if (is_last) {
				close(client->fd);
				open_client(client);
			}
			n_busy -= !send_next(client);
		}
	}
	printf("{\"per_s\": %.1f, \"answers\": %u, \"good\": %u, \"connections\": %u}\n",
	    n_answers / (now_s() - began), n_answers, n_good, n_connections);
	return 0;
}
