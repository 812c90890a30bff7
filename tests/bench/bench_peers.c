/*
 * Cost of the channel between registrars: a message of 300 bytes there and
 * back, beside a bare TCP connection between the same two threads, and how fast
 * a stream moves.
 */
#include "unit/cluster/peer_end.h"

#include "base/check.h"
#include "base/sys/log.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
	MESSAGE = 300, /* bytes */
	TURNS = 20000,
	PIECE = 64 * 1024, /* bytes of a frame of the stream */
	PIECES = 16384,
};

static double
now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec * 1e6 + (double)t.tv_nsec / 1e3;
}

static int
compare(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

static void
report(const char *what, double *us, size_t n)
{
	double sum = 0;

	for (size_t i = 0; i < n; i++)
		sum += us[i];
	qsort(us, n, sizeof *us, compare);
	printf("%-36s mean %5.1f us  p50 %5.1f us  p99 %6.1f us\n", what, sum / (double)n,
	    us[n / 2], us[n * 99 / 100]);
}

/* Answers what comes, waiting in poll as an event loop does. */
static void *
answer_plain(void *arg)
{
	int fd = *(int *)arg;
	uint8_t data[MESSAGE];
	struct pollfd ready = { .fd = fd, .events = POLLIN };

	while (poll(&ready, 1, -1) == 1 && recv(fd, data, sizeof data, MSG_WAITALL) == MESSAGE)
		if (send(fd, data, sizeof data, 0) != MESSAGE)
			break;
	return NULL;
}

static void
measure_plain(double *us)
{
	struct sockaddr_in where = { .sin_family = AF_INET,
		.sin_addr = { htonl(INADDR_LOOPBACK) } };
	socklen_t len = sizeof where;
	uint8_t data[MESSAGE] = { 0 };
	const int one = 1;
	pthread_t thread;

	int listener = socket(AF_INET, SOCK_STREAM, 0);
	int client = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(listener, (struct sockaddr *)&where, len) != 0 || listen(listener, 1) != 0 ||
	    getsockname(listener, (struct sockaddr *)&where, &len) != 0 ||
	    connect(client, (struct sockaddr *)&where, len) != 0)
		never("a connection");
	int server = accept(listener, NULL, NULL);
	setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
	setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
	pthread_create(&thread, NULL, answer_plain, &server);
	for (unsigned i = 0; i < TURNS; i++) {
		double begin = now_us();
		if (send(client, data, sizeof data, 0) != MESSAGE ||
		    recv(client, data, sizeof data, MSG_WAITALL) != MESSAGE)
			never("a turn");
		us[i] = now_us() - begin;
	}
	close(client);
	pthread_join(thread, NULL);
	close(server);
	close(listener);
}

/* From the moment when one thread sends until another has the echo; the peers'
 * thread in between is a third. */
static void
measure_peers(struct peer_end *ends, double *us)
{
	uint8_t data[MESSAGE] = { 0 };
	struct blob body = { data, sizeof data };

	ends[1].echoes = TURNS;
	for (unsigned i = 0; i < TURNS; i++) {
		double begin = now_us();
		if (peers_send(ends[0].peers, 2, PEER_PAXOS, body, PEER_IMPORTANT) != OK)
			never("a connection");
		peer_end_wait(&ends[0], &ends[0].n_received, i + 1);
		us[i] = now_us() - begin;
	}
}

/* The same between the two peers' threads alone. */
static void
measure_threads(struct peer_end *ends)
{
	uint8_t data[MESSAGE] = { 0 };

	ends[0].echoes = TURNS - 1;
	ends[1].echoes = TURNS;
	ends[0].n_received = 0;
	double begin = now_us();
	if (peers_send(ends[0].peers, 2, PEER_PAXOS, (struct blob){ data, sizeof data },
		PEER_IMPORTANT) != OK)
		never("a connection");
	peer_end_wait(&ends[0], &ends[0].n_received, TURNS);
	printf("%-36s mean %5.1f us\n", "receive to receive and back",
	    (now_us() - begin) / (double)TURNS);
}

static void
serve_much(struct peer_end *end, struct stream *stream, const struct peer_rpc *call)
{
	uint8_t *piece = calloc(1, PIECE);

	(void)end;
	(void)call;
	for (unsigned i = 0; i < PIECES; i++)
		if (stream_send(stream, PEER_NODES, (struct blob){ piece, PIECE }) != OK)
			never("a stream");
	if (stream_send(stream, PEER_END, (struct blob){ 0 }) != OK || stream_flush(stream) != OK)
		never("a stream");
	free(piece);
}

static void
measure_stream(void *arg, enum status status, struct stream *stream, const struct reason *reason)
{
	struct peer_end *end = arg;
	enum peer_frame type = PEER_NODES;
	struct blob body = { 0 };
	double bytes = 0;
	double begin = now_us();

	if (status != OK)
		never(reason->text);
	while (type != PEER_END) {
		if (stream_receive(stream, &type, &body) != OK)
			never("a stream");
		bytes += (double)body.len;
	}
	printf("%-36s %.0f MB/s\n", "stream, one thread each side", bytes / (now_us() - begin));
	pthread_mutex_lock(&end->mutex);
	end->n_served++;
	pthread_cond_broadcast(&end->changed);
	pthread_mutex_unlock(&end->mutex);
}

int
main(void)
{
	static double us[TURNS];
	struct peer_end ends[2];

	log_configure(LOG_FORMAT_TEXT, LOG_LEVEL_ERROR);
	measure_plain(us);
	report("bare TCP, 300 bytes there and back", us, TURNS);
	peer_ends_open(ends, 2);
	peer_ends_meet(ends, 2);
	measure_peers(ends, us);
	report("peers_send to receive and back", us, TURNS);
	measure_threads(ends);
	ends[1].serve = serve_much;
	if (peers_start_rpc(
		ends[0].peers, 2, PEER_PULL, (struct blob){ 0 }, measure_stream, &ends[0]) != OK)
		never("a call");
	peer_end_wait(&ends[0], &ends[0].n_served, 1);
	peer_ends_close(ends, 2);
	return 0;
}
