/*
 * turnload: the CPU time that several servers take for a query over UDP.
 *
 *	turnload QUERIES ROUNDS TURN_MS PORT:PID[,PID...] ...
 *
 * The speed of a shared machine changes from one second to the next, so long
 * runs after each other cannot be compared. Here the servers take short turns.
 * In each round every server has one, and is compared with the first server in
 * that round. QUERIES has lines "name NAPTR" or "name TXT". The servers listen
 * on 127.0.0.1; pin them to one CPU, and this program to another. Prints a line
 * of JSON for each server.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

enum {
	N_SOCKETS = 4,     /* for each server */
	WINDOW = 32,       /* outstanding queries on a socket */
	PIDS_MAX = 16,     /* processes of a server */
	HEAD_LEN = 12,     /* bytes of the header of a DNS message */
	NAME_CAP = 100,    /* bytes of a name as text, with NUL */
	ANSWER_CAP = 2048, /* bytes */
	LOST_MS = 200,     /* of silence: no more answers will come */
};

struct query {
	uint8_t len;
	uint8_t wire[HEAD_LEN + NAME_CAP + 5];
};

struct queries {
	struct query *rows;
	size_t n;
	size_t next;
};

struct server {
	long pids[PIDS_MAX];
	size_t n_pids;
	struct pollfd sockets[N_SOCKETS];
	double *query_us; /* in each round */
	uint64_t n_answers;
	uint64_t n_bytes;
	uint64_t n_odd; /* answers that are neither NOERROR nor NXDOMAIN */
	uint64_t n_lost;
};

static void *
must_have(void *memory)
{
	if (memory == NULL)
		err(1, "no memory");
	return memory;
}

static uint64_t
now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

static void
query_make(struct query *query, char *name, const char *type)
{
	uint8_t *at = query->wire + HEAD_LEN;

	*query = (struct query){ .wire[5] = 1 }; /* QDCOUNT */
	for (char *label = strtok(name, "."); label != NULL; label = strtok(NULL, ".")) {
		*at++ = (uint8_t)strlen(label);
		at = mempcpy(at, label, strlen(label));
	}
	const uint8_t end[] = { 0, 0, strcmp(type, "NAPTR") == 0 ? 35 : 16, 0, 1 };
	at = mempcpy(at, end, sizeof end);
	query->len = (uint8_t)(at - query->wire);
}

static struct queries
queries_load(const char *path)
{
	struct queries queries = { .n = 0 };
	char name[NAME_CAP];
	char type[16];
	size_t cap = 0;

	FILE *in = fopen(path, "r");
	if (in == NULL)
		err(1, "%s", path);
	while (fscanf(in, "%99s %15s", name, type) == 2) {
		if (queries.n == cap) {
			cap = 2 * cap + 1024;
			queries.rows = must_have(realloc(queries.rows, cap * sizeof *queries.rows));
		}
		query_make(&queries.rows[queries.n++], name, type);
	}
	fclose(in);
	if (queries.n == 0)
		errx(1, "%s has no queries", path);
	return queries;
}

/* @param text PORT:PID[,PID...] */
static void
server_init(struct server *server, char *text, size_t n_rounds)
{
	const struct sockaddr_in address = { .sin_family = AF_INET,
		.sin_port = htons((uint16_t)strtol(text, &text, 10)),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };

	while ((*text == ':' || *text == ',') && server->n_pids < PIDS_MAX)
		server->pids[server->n_pids++] = strtol(text + 1, &text, 10);
	if (*text != '\0' || server->n_pids == 0)
		errx(2, "a server is PORT:PID, with up to %d PIDs", PIDS_MAX);
	server->query_us = must_have(calloc(n_rounds, sizeof(double)));
	for (size_t i = 0; i < N_SOCKETS; i++) {
		int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
		if (fd < 0 || connect(fd, (const void *)&address, sizeof address) != 0)
			err(1, "socket");
		server->sockets[i] = (struct pollfd){ fd, POLLIN, 0 };
	}
}

/* CPU time of all threads of a server. */
static uint64_t
server_cpu_ns(const struct server *server)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < server->n_pids; i++) {
		struct timespec spent;
		clockid_t clock;
		if (clock_getcpuclockid((pid_t)server->pids[i], &clock) != 0 ||
		    clock_gettime(clock, &spent) != 0)
			errx(1, "process %ld has ended", server->pids[i]);
		sum += (uint64_t)spent.tv_sec * 1000000000 + (uint64_t)spent.tv_nsec;
	}
	return sum;
}

/* @return how many were sent. */
static int
send_queries(int fd, struct queries *queries, int n)
{
	struct mmsghdr messages[WINDOW];
	struct iovec data[WINDOW];

	for (int i = 0; i < n; i++) {
		struct query *query = &queries->rows[queries->next];
		queries->next = (queries->next + 1) % queries->n;
		data[i] = (struct iovec){ query->wire, query->len };
		messages[i].msg_hdr = (struct msghdr){ .msg_iov = &data[i], .msg_iovlen = 1 };
	}
	n = sendmmsg(fd, messages, (unsigned)n, 0);
	return n > 0 ? n : 0;
}

/* @return how many have come. */
static int
receive_answers(int fd, struct server *server)
{
	static uint8_t answers[WINDOW][ANSWER_CAP];
	struct mmsghdr messages[WINDOW];
	struct iovec data[WINDOW];

	for (int i = 0; i < WINDOW; i++) {
		data[i] = (struct iovec){ answers[i], ANSWER_CAP };
		messages[i].msg_hdr = (struct msghdr){ .msg_iov = &data[i], .msg_iovlen = 1 };
	}
	int n = recvmmsg(fd, messages, WINDOW, 0, NULL);
	for (int i = 0; i < n; i++) {
		const int rcode = answers[i][3] & 15;
		server->n_answers++;
		server->n_bytes += messages[i].msg_len;
		server->n_odd += rcode != 0 && rcode != 3;
	}
	return n > 0 ? n : 0;
}

/* Keep the server busy, then wait for its last answers.
 * @return its CPU time for a query, in microseconds. */
static double
run_turn(struct server *server, struct queries *queries, uint64_t turn_ms)
{
	const uint64_t n_before = server->n_answers;
	const uint64_t before_ns = server_cpu_ns(server);
	const uint64_t end_ms = now_ms() + turn_ms;
	int n_open[N_SOCKETS] = { 0 };
	int n_all;

	do {
		const bool is_sending = now_ms() < end_ms;
		n_all = 0;
		for (size_t i = 0; i < N_SOCKETS; i++) {
			const int fd = server->sockets[i].fd;
			n_open[i] -= receive_answers(fd, server);
			if (n_open[i] < 0) /* late ones of the turn before */
				n_open[i] = 0;
			if (is_sending && n_open[i] <= WINDOW / 2)
				n_open[i] += send_queries(fd, queries, WINDOW - n_open[i]);
			n_all += n_open[i];
		}
	} while (n_all > 0 && poll(server->sockets, N_SOCKETS, LOST_MS) > 0);
	server->n_lost += (uint64_t)n_all;
	const uint64_t n = server->n_answers - n_before;
	return (double)(server_cpu_ns(server) - before_ns) / 1000 / (double)(n > 0 ? n : 1);
}

static int
compare_doubles(const void *a, const void *b)
{
	const double x = *(const double *)a;
	const double y = *(const double *)b;

	return (x > y) - (x < y);
}

/* Print the medians, and the quartiles of the ratio to the first server. */
static void
report(const struct server *server, const struct server *first, size_t n)
{
	double *times = must_have(calloc(n, sizeof *times));
	double *ratios = must_have(calloc(n, sizeof *ratios));

	if (server->n_answers == 0)
		errx(1, "process %ld has not answered", server->pids[0]);
	for (size_t i = 0; i < n; i++) {
		times[i] = server->query_us[i];
		ratios[i] = times[i] / first->query_us[i];
	}
	qsort(times, n, sizeof *times, compare_doubles);
	qsort(ratios, n, sizeof *ratios, compare_doubles);
	printf("{\"us\":%.3f,\"ratio\":%.3f,\"ratio_low\":%.3f,"
	       "\"ratio_high\":%.3f,\"answers\":%ju,\"mean_bytes\":%ju,"
	       "\"odd\":%ju,\"lost\":%ju}\n",
	    times[n / 2], ratios[n / 2], ratios[n / 4], ratios[n * 3 / 4],
	    (uintmax_t)server->n_answers, (uintmax_t)(server->n_bytes / server->n_answers),
	    (uintmax_t)server->n_odd, (uintmax_t)server->n_lost);
	free(times);
	free(ratios);
}

int
main(int argc, char **argv)
{
	if (argc < 5 || atoi(argv[2]) < 1 || atoi(argv[3]) < 1)
		errx(2, "usage: turnload QUERIES ROUNDS TURN_MS PORT:PID ...");
	struct queries queries = queries_load(argv[1]);
	const size_t n_rounds = (size_t)atoi(argv[2]);
	const uint64_t turn_ms = (uint64_t)atoi(argv[3]);
	const size_t n = (size_t)argc - 4;
	struct server *servers = must_have(calloc(n, sizeof *servers));

	for (size_t i = 0; i < n; i++) {
		server_init(&servers[i], argv[4 + i], n_rounds);
		(void)run_turn(&servers[i], &queries, turn_ms); /* warm up */
	}
	/* Every other round goes backwards, so that no server always finds the
	 * caches as the same other one has left them. */
	for (size_t round = 0; round < n_rounds; round++) {
		for (size_t i = 0; i < n; i++) {
			struct server *server = &servers[round % 2 == 0 ? i : n - 1 - i];
			server->query_us[round] = run_turn(server, &queries, turn_ms);
		}
	}
	for (size_t i = 0; i < n; i++)
		report(&servers[i], &servers[0], n_rounds);
	return 0;
}
