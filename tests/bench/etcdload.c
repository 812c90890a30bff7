/*
 * etcdload: create-if-absent at etcd in a closed loop, with latencies.
 *
 *	etcdload -p PORT [-s ADDRESS] [-W CONNECTIONS] [-l SECONDS] [-S SEED]
 *	         [-R RATE]
 *
 * Each connection has one transaction on its way: put a random key if it was
 * never there; the value is as long as the record of an allocated number. Over
 * etcd's JSON gateway, which costs it more than gRPC does. Prints one line of
 * JSON, like updload. -R sends RATE transactions a second, each on an idle
 * connection (an open loop).
 */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { CONNECTIONS = 1024, LATENCIES = 1 << 22, SPACE = 4096 };

static uint32_t *latency_us;

static uint64_t
now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

/* Base64 of 12 digits: 16 characters, no padding. */
static void
key_text(char out[17], uint64_t number)
{
	static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				     "abcdefghijklmnopqrstuvwxyz0123456789+/";
	char text[13];

	snprintf(text, sizeof text, "%012llu", (unsigned long long)(number % 1000000000000u));
	for (int i = 0, o = 0; i < 12; i += 3, o += 4) {
		unsigned bits =
		    (unsigned)text[i] << 16 | (unsigned)text[i + 1] << 8 | (unsigned)text[i + 2];
		for (int j = 0; j < 4; j++)
			out[o + j] = digits[bits >> (18 - 6 * j) & 63];
	}
	out[16] = '\0';
}

static void
ask(int fd, uint64_t number)
{
	char body[512], head[1024], key[17];

	key_text(key, number);
	int len = snprintf(body, sizeof body,
	    "{\"compare\":[{\"key\":\"%s\","
	    "\"target\":\"CREATE\",\"create_revision\":\"0\"}],\"success\":"
	    "[{\"requestPut\":{\"key\":\"%s\",\"value\":"
	    "\"b2NuPTE1MTAgc2lwOisxMjAxNTU1MDEyM0BzaXAuZXhhbXBsZS5uZXQ=\"}}]}",
	    key, key);
	int n = snprintf(head, sizeof head,
	    "POST /v3/kv/txn HTTP/1.1\r\n"
	    "Host: localhost\r\nContent-Length: %d\r\n\r\n%s",
	    len, body);
	if (write(fd, head, (size_t)n) != n) {
		perror("write");
		exit(1);
	}
}

static int
compare(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

int
main(int argc, char **argv)
{
	const char *address = "127.0.0.1";
	int port = 0, n = 1, c;
	double seconds = 5;
	double rate = 0;
	uint64_t seed = 1;

	while ((c = getopt(argc, argv, "s:p:W:l:S:R:")) != -1) {
		switch (c) {
		case 's':
			address = optarg;
			break;
		case 'p':
			port = atoi(optarg);
			break;
		case 'W':
			n = atoi(optarg);
			break;
		case 'l':
			seconds = atof(optarg);
			break;
		case 'S':
			seed = strtoull(optarg, NULL, 0);
			break;
		case 'R':
			rate = atof(optarg);
			break;
		default:
			return 2;
		}
	}
	if (port == 0 || n < 1 || n > CONNECTIONS)
		return 2;
	latency_us = malloc(LATENCIES * sizeof *latency_us);
	static struct pollfd fds[CONNECTIONS];
	static uint64_t sent_ns[CONNECTIONS]; /* 0: idle */
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	inet_pton(AF_INET, address, &to.sin_addr);
	seed = seed * 1000000007u + (uint64_t)time(NULL) * 40000000u;
	for (int i = 0; i < n; i++) {
		int one = 1;
		fds[i].fd = socket(AF_INET, SOCK_STREAM, 0);
		fds[i].events = POLLIN;
		if (connect(fds[i].fd, (struct sockaddr *)&to, sizeof to) != 0) {
			perror("connect");
			return 1;
		}
		setsockopt(fds[i].fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
	}
	uint64_t begun = now_ns();
	uint64_t end = begun + (uint64_t)(seconds * 1e9);
	size_t answers = 0;
	size_t created = 0;
	uint64_t due = begun;
	while (now_ns() < end) {
		const uint64_t now = now_ns();
		for (int i = 0; i < n && due <= now; i++) {
			if (sent_ns[i] != 0)
				continue;
			sent_ns[i] = now_ns();
			ask(fds[i].fd, seed++);
			due += rate > 0 ? (uint64_t)(1e9 / rate) : 0;
		}
		if (poll(fds, (nfds_t)n, due > now ? (int)((due - now + 999999) / 1000000) : 100) <=
		    0)
			continue;
		for (int i = 0; i < n; i++) {
			char in[SPACE];
			if (fds[i].revents == 0)
				continue;
			/* an answer is small and comes in one piece */
			ssize_t got = read(fds[i].fd, in, sizeof in - 1);
			if (got <= 0) {
				fprintf(stderr, "etcd hung up\n");
				return 1;
			}
			in[got] = '\0';
			if (answers < LATENCIES)
				latency_us[answers] = (uint32_t)((now_ns() - sent_ns[i]) / 1000);
			answers++;
			created += strstr(in, "\"succeeded\":true") != NULL;
			sent_ns[i] = 0;
		}
	}
	double spent = (double)(now_ns() - begun) / 1e9;
	size_t kept = answers < LATENCIES ? answers : LATENCIES;
	if (kept == 0)
		return 1;
	qsort(latency_us, kept, sizeof *latency_us, compare);
	printf(
	    "{\"answers\": %zu, \"done\": %zu, \"per_s\": %.0f, \"p50_us\": %u, \"p99_us\": %u}\n",
	    answers, created, (double)created / spent, latency_us[kept / 2],
	    latency_us[kept * 99 / 100]);
	return 0;
}
