/*
 * Calls of the API (calls.h) to two whole registrars in this process. Whatever
 * the call and the caller, no assertion fails, and no answer is a 500.
 *
 * A registrar serves many inputs, because it takes long to start. So a failure
 * may depend on earlier ones. The file `calls` in the registrar's directory,
 * which a failure leaves behind in $TMPDIR, has them all as one input.
 */
#include "fuzz/fuzz.h"

#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/hasher.h"
#include "e164d/server.h"
#include "fuzz/calls.h"
#include "replica/setup/init.h"
#include "unit/temp_dir.h"

#include <sodium.h>

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>

enum {
	CHANGES_MAX = 150, /* then the next input gets a new registrar */
	ANSWER_CAP = 1 << 16,
	VALUE_CAP = 512,
	SILENCE_MS = 60000,
	FIRST_PORT = 1640, /* below those that other tests get */
};

static const char *const variables[] = { VARIABLES };

struct registry {
	const char *zone;
	const char *digits;
	struct temp_dir dir;
	char config[2 * TEMP_PATH_MAX];
	struct conf conf;
	pthread_t thread;
	struct sockaddr_in http;
	struct sockaddr_un control;
	FILE *calls; /* NULL: it does not run */
	unsigned n_changes;
	char credentials['z' + 1][2 * VALUE_CAP]; /* a field for each caller */
	char values[COUNT(variables)][VALUE_CAP];
};

static struct registry registries[] = {
	{ .zone = "e164.arpa", .digits = "" },
	{ .zone = "0.2.1.e164.arpa", .digits = "120" },
};

/* The first letter of a key's name is its caller. */
static const char *const keys[][2] = {
	{ "admin", "\"authority\"" },
	{ "reader", "\"reader\"" },
	{ "transfer", "\"transfer\"" },
	{ "c.1510", "\"carrier\",\"ocn\":\"1510\",\"scope\":\"all\"" },
	{ "d.5678", "\"carrier\",\"ocn\":\"5678\",\"scope\":\"all\"" },
	{ "l.1510", "\"carrier\",\"ocn\":\"1510\",\"scope\":\"read\"" },
};

static const char *const first_calls[] = {
	"o PATCH /v1/pools/+1201\t\t{\"digits\":\"11\",\"consent_hours\":1}",
	"o PATCH /v1/pools/+1202\t\t{\"digits\":\"5-15\"}",
	("c POST /v1/numbers\t\t{\"numbers\":[\"+1201556*\",\"+120255\"],"
	 "\"route\":\"sip:{number}@a.example\"}"),
	("c POST /v1/numbers\t\t{\"numbers\":[\"+12015550100..+12015550103\"],"
	 "\"pin\":\"tulip-49382177\","
	 "\"contact\":[\"a@b.example\"]}"),
	("n POST /v1/login\t\t{\"number\":\"+12015550100\","
	 "\"pin\":\"tulip-49382177\"}"),
};

/* --- what the linker replaces (--wrap) */

__typeof__(hasher_create) __wrap_hasher_create;
__typeof__(hasher_run) __wrap_hasher_run;
__typeof__(http_wait) __wrap_http_wait, __real_http_wait;
void __wrap_priority_lower(void);
void __wrap_serving_stop(void);

void
__wrap_priority_lower(void)
{
	/* on a busy machine, each call would wait for the store's writer */
}

void
__wrap_serving_stop(void)
{
	/* its signal would end the fuzzer */
}

/* Argon2id and long polls would only take time. */
struct hasher *
__wrap_hasher_create(void)
{
	return NULL;
}

enum status
__wrap_hasher_run(
    uint8_t out[PIN_HASH_LEN], struct hasher *hasher, const struct hasher_request *request)
{
	(void)hasher;
	crypto_generichash(out, PIN_HASH_LEN, request->input, sizeof request->input, request->salt,
	    sizeof request->salt);
	return OK;
}

void
__wrap_http_wait(struct http_call *call, uint64_t slot, unsigned timeout_ms)
{
	(void)timeout_ms;
	__real_http_wait(call, slot, 1);
}

/* --- the client */

/* @return the variable whose name a text begins with, or NULL. */
static const char *
find_value(const struct registry *registry, const char *text, size_t *len)
{
	for (size_t i = 0; i < COUNT(variables); i++) {
		*len = strlen(variables[i]);
		if (strncmp(text, variables[i], *len) == 0)
			return registry->values[i];
	}
	return NULL;
}

static void
learn_values(struct registry *registry, const char *answer)
{
	char name[32];

	for (size_t i = 0; i < COUNT(variables); i++) {
		snprintf(name, sizeof name, "\"%s\":", variables[i]);
		const char *at = strstr(answer, name);
		if (at != NULL)
			(void)sscanf(at + strlen(name), " \"%511[^\" \r]", registry->values[i]);
	}
}

/* Write a part of a call, with the values of its variables. */
static void
expand(FILE *out, const struct registry *registry, const char *text, size_t len, bool is_body)
{
	const char *value;
	size_t n;

	for (size_t i = 0; i < len; i++) {
		if (text[i] == '$' && (value = find_value(registry, text + i + 1, &n)) != NULL) {
			fputs(value, out);
			i += n;
		} else if (is_body && text[i] == '%' && i + 2 < len) {
			const char hex[] = { text[i + 1], text[i + 2], '\0' };
			fputc((int)strtol(hex, NULL, 16), out);
			i += 2;
		} else if (!is_body && text[i] == '\t') {
			fputs("\r\n", out);
		} else {
			fputc(text[i], out);
		}
	}
}

static void
write_request(FILE *out, const struct registry *registry, int caller, const char *call)
{
	const struct http_route *route = call_route(call);
	const char *fields = call + strcspn(call, "\t");
	const char *body = strstr(call, "\t\t");
	const char *type = "application/json";
	char *bytes = NULL;
	size_t len = 0;

	expand(out, registry, call, (size_t)(fields - call), false);
	fprintf(out, " HTTP/1.1\r\n%sHost: localhost\r\nConnection: close",
	    registry->credentials[caller]);
	expand(
	    out, registry, fields, body != NULL ? (size_t)(body - fields) : strlen(fields), false);
	if (body == NULL) {
		fputs("\r\n\r\n", out);
		return;
	}
	if (route != NULL && route->body != NULL && strchr(route->body, '/') != NULL)
		type = route->body;
	FILE *content = open_memstream(&bytes, &len);
	expand(content, registry, body + 2, strlen(body + 2), true);
	fclose(content);
	fprintf(out, "\r\nContent-Type: %s\r\nContent-Length: %zu\r\n\r\n", type, len);
	fwrite(bytes, 1, len, out);
	free(bytes);
}

/* @return a connection, or -1. */
static int
connect_as(const struct registry *registry, int caller)
{
	const struct linger reset = { 1, 0 }; /* or the ports would run out */
	const struct sockaddr *address = (const void *)&registry->http;
	socklen_t len = sizeof registry->http;

	if (caller == 'o') {
		address = (const void *)&registry->control;
		len = sizeof registry->control;
	}
	const int fd = socket(address->sa_family, SOCK_STREAM, 0);
	(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
	if (connect(fd, address, len) == 0)
		return fd;
	close(fd);
	return -1;
}

/* Make a call. @return its status; 0: the library has closed the connection. */
static int
make_call(struct registry *registry, int caller, const char *call)
{
	static char answer[ANSWER_CAP];
	struct pollfd ready = { connect_as(registry, caller), POLLIN, 0 };
	char *request = NULL;
	size_t len = 0;
	ssize_t n;
	FILE *out = open_memstream(&request, &len);

	FUZZ_CHECK(ready.fd >= 0 && out != NULL);
	write_request(out, registry, caller, call);
	fclose(out);
	(void)send(ready.fd, request, len, MSG_NOSIGNAL);
	free(request);
	len = 0;
	do { /* a longer answer loses its client */
		FUZZ_CHECK(TEMP_FAILURE_RETRY(poll(&ready, 1, SILENCE_MS)) > 0);
		n = read(ready.fd, answer + len, sizeof answer - 1 - len);
		len += n > 0 ? (size_t)n : 0;
	} while (n > 0 && len < sizeof answer - 1);
	close(ready.fd);
	answer[len] = '\0';
	const int status = atoi(answer + strcspn(answer, " "));
	const char *body = strstr(answer, "\r\n\r\n");
	if (status == 500 || getenv("VERBOSE") != NULL)
		fprintf(stderr, "%d +%s %c %s\n\t%.400s\n", status, registry->digits, caller, call,
		    body != NULL ? body + 4 : "");
	FUZZ_CHECK(status != 500);
	if (status / 100 == 2)
		learn_values(registry, answer);
	return status;
}

/* --- the registrars */

static void *
serve(void *arg)
{
	struct registry *registry = arg;
	struct reason reason = { "" };
	bool must_restart;

	server_block_signals();
	if (server_run(&registry->conf, &(struct arguments){ .source.path = registry->config },
		&must_restart, &reason) == OK)
		return NULL;
	fprintf(stderr, "cannot start: %s\n", reason.text);
	abort();
}

/* Each process has a loopback address of its own. */
static void
configure(struct registry *registry)
{
	const unsigned pid = (unsigned)getpid();
	const int port = FIRST_PORT + 2 * (int)(registry - registries);
	char host[INET_ADDRSTRLEN];
	FILE *out = fopen(temp_dir_file(registry->config, &registry->dir, "e164d.yaml"), "w");

	FUZZ_CHECK(out != NULL);
	registry->http = (struct sockaddr_in){ .sin_family = AF_INET,
		.sin_port = htons((uint16_t)port),
		.sin_addr.s_addr = htonl(0x7f800000 | pid) };
	inet_ntop(AF_INET, &registry->http.sin_addr, host, sizeof host);
	registry->control.sun_family = AF_UNIX;
	snprintf(registry->control.sun_path, sizeof registry->control.sun_path, "%.100s/sock",
	    registry->dir.path);
	fprintf(out,
	    "registrar: r1\nstate: %s/state\nthreads: 1\nzone-max-size: 16M\n"
	    "store-cache-size: 1M\njournal-segment-size: 6M\nballast-size: 0\nlow-disk: 0\n"
	    "log:\n  level: error\n"
	    "proxy:\n  trusted: [127.0.0.1]\n  user-header: X-User\n"
	    "listen:\n  http: [%s@%d]\n  dns: [%s@%d]\n  control: %s\n",
	    registry->dir.path, host, port, host, port + 1, registry->control.sun_path);
	fclose(out);
	FUZZ_CHECK(conf_load(&registry->conf, &(struct conf_source){ .path = registry->config },
		       stderr) == OK);
	log_configure(registry->conf.log_format, registry->conf.log_level);
}

/* Make the keys, some numbers, and the subscriber's session. */
static void
populate(struct registry *registry)
{
	char text[VALUE_CAP];
	char base64[VALUE_CAP];
	size_t len;

	for (size_t i = 0; i < COUNT(keys); i++) {
		const char *name = keys[i][0];
		snprintf(text, sizeof text, "POST /v1/keys\t\t{\"name\":\"%s\",\"role\":%s}", name,
		    keys[i][1]);
		FUZZ_CHECK(make_call(registry, 'o', text) / 100 == 2);
		snprintf(
		    text, sizeof text, "%s:%.200s", name, find_value(registry, "secret", &len));
		snprintf(registry->credentials[(int)name[0]], 2 * VALUE_CAP,
		    "Authorization: Basic %s\r\n",
		    sodium_bin2base64(base64, sizeof base64, (uint8_t *)text, strlen(text),
			sodium_base64_VARIANT_ORIGINAL));
	}
	for (size_t i = 0; i < COUNT(first_calls); i++) {
		const char *call = first_calls[i];
		FUZZ_CHECK(make_call(registry, call[0], call + 2) / 100 == 2);
	}
	snprintf(text, sizeof text, "%s", find_value(registry, "token", &len));
	snprintf(registry->credentials['s'], 2 * VALUE_CAP, "Authorization: Bearer %s\r\n", text);
}

static void
start(struct registry *registry)
{
	struct init_options options = { .n_ns = 0 };
	struct reason reason = { "" };
	char path[2 * TEMP_PATH_MAX];
	int fd;

	temp_dir_make(&registry->dir);
	configure(registry);
	FUZZ_CHECK(dname_parse(&options.zone, registry->zone, strlen(registry->zone), NULL) == OK);
	FUZZ_CHECK(apex_set_digits(&options.zone, registry->digits) == OK);
	FUZZ_CHECK(init_cluster(&registry->conf, &options, &reason) == OK);
	FUZZ_CHECK(pthread_create(&registry->thread, NULL, serve, registry) == 0);
	while ((fd = connect_as(registry, 'o')) < 0)
		(void)poll(NULL, 0, 2);
	close(fd);
	populate(registry);
	registry->n_changes = 0;
	registry->calls = fopen(temp_dir_file(path, &registry->dir, "calls"), "w");
	FUZZ_CHECK(registry->calls != NULL);
}

static void
stop(struct registry *registry)
{
	if (registry->calls == NULL)
		return;
	pthread_kill(registry->thread, SIGTERM);
	pthread_join(registry->thread, NULL);
	fclose(registry->calls);
	registry->calls = NULL;
	temp_dir_remove(&registry->dir);
}

static void
stop_all(void)
{
	for (size_t i = 0; i < COUNT(registries); i++)
		stop(&registries[i]);
}

static void
call_as(int letter, const char *call)
{
	static bool has_started;
	struct registry *registry = &registries[isupper(letter) != 0];

	if (registry->calls == NULL) {
		FUZZ_CHECK(sec_init() == OK);
		start(registry);
	}
	/* after the libraries' handlers, so that it runs before them */
	if (!has_started)
		atexit(stop_all);
	has_started = true;
	fprintf(registry->calls, "%c %s\n", letter, call);
	fflush(registry->calls);
	const int status = make_call(registry, tolower(letter), call);
	/* a caller that is locked out also brings the next registrar closer */
	if ((status / 100 == 2 && call[0] != 'G') || status == 429 ||
	    (status == 401 && tolower(letter) != 'n'))
		registry->n_changes++;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	char *input = strndup(len > 0 ? (const char *)data : "", len);
	char *rest = input;

	for (size_t i = 0; i < COUNT(registries); i++) {
		if (registries[i].n_changes > CHANGES_MAX)
			stop(&registries[i]);
	}
	for (char *call; (call = strsep(&rest, "\n")) != NULL;) {
		const char *callers = strsep(&call, " ");
		/* the registrar would rightly wait for the rest of a body */
		if (call == NULL || strcasestr(call, "Content-Length") != NULL ||
		    strcasestr(call, "Transfer-Encoding") != NULL)
			continue;
		for (const char *letter = CALLERS; *letter != '\0'; letter++) {
			if (callers[0] == '*' || strchr(callers, *letter) != NULL)
				call_as(*letter, call);
		}
	}
	free(input);
	return 0;
}
