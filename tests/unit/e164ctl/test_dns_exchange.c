/*
 * A message and its answer, over TCP and TLS.
 */
#include "unit/unit.h"

#include "e164ctl/dns_exchange.h"
#include "fake_server.h"
#include "crypto/tls.h"
#include "unit/temp_dir.h"

#include <string.h>

enum {
	LIMIT_MS = 10000,
	SHORT_MS = 100, /* if no answer will come */
};

static struct tls server_tls;
static struct tls client_tls;
static uint8_t query[NET_TCP_MAX];
static uint8_t answer[NET_TCP_MAX];
static struct exchange_answer back; /* writes to `answer` */

static int
set_up(void **state)
{
	char path[2 * TEMP_PATH_MAX];
	struct reason reason = { "" };
	struct temp_dir dir;

	(void)state;
	for (size_t i = 0; i < sizeof query; i++)
		query[i] = (uint8_t)(i * 7);
	temp_dir_make(&dir);
	temp_dir_file(path, &dir, "tls.pem");
	assert_int_equal(tls_file_make(path, "r1", &reason), OK);
	assert_int_equal(tls_open(&server_tls, path, TLS_FOR_DNS, &reason), OK);
	temp_dir_remove(&dir);
	tls_open_client(&client_tls);
	back.bytes = answer;
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	tls_close(&client_tls);
	tls_close(&server_tls);
	return 0;
}

static size_t
echo(void *arg, const uint8_t *in, size_t len, uint8_t *out)
{
	(void)arg;
	memcpy(out, in, len);
	return len;
}

static size_t
hang_up(void *arg, const uint8_t *in, size_t len, uint8_t *out)
{
	(void)arg;
	(void)in;
	(void)len;
	(void)out;
	return 0;
}

/* Ask a server that runs, and end it. @param key that a client of TLS
 * expects. */
static enum status
ask_running(struct fake_server *server, struct hash key, unsigned limit_ms,
    struct reason *reason)
{
	const struct exchange_server to = { .address = server->address,
		.limit_ms = limit_ms,
		.tls = key.bytes[0] != 0 || key.bytes[1] != 0 ? &client_tls :
								NULL,
		.key = key };

	enum status status = exchange(&to, (struct blob){ query, sizeof query },
	    &back, reason);
	fake_server_stop(server);
	return status;
}

static enum status
ask_tcp(struct fake_server *server)
{
	struct reason reason = { "" };

	fake_server_start(server);
	return ask_running(server, (struct hash){ 0 }, LIMIT_MS, &reason);
}

static enum status
ask_tls(struct fake_server *server, struct hash key, unsigned limit_ms,
    struct reason *reason)
{
	fake_server_start(server);
	return ask_running(server, key, limit_ms, reason);
}

/* Messages have up to 65535 bytes. */
static void
exchange_tcp__largest_message__comes_back(void **state)
{
	struct fake_server server = { .answer = echo };

	(void)state;
	assert_int_equal(ask_tcp(&server), OK);
	assert_int_equal(back.len, sizeof query);
	assert_memory_equal(answer, query, sizeof query);
}

/* The server may have acted on the message, so this is not ERR_NOT_RUNNING. */
static void
exchange_tcp__server_hangs_up__timed_out(void **state)
{
	struct fake_server server = { .answer = hang_up };

	(void)state;
	assert_int_equal(ask_tcp(&server), ERR_TIMED_OUT);
	assert_int_equal(server.n_asked, 1);
}

static void
exchange_tcp__nobody_listens__not_running(void **state)
{
	struct fake_server server = { .answer = echo };
	struct reason reason = { "" };

	(void)state;
	fake_server_start(&server);
	const struct exchange_server gone = { .address = server.address,
		.limit_ms = LIMIT_MS };
	fake_server_stop(&server);
	assert_int_equal(exchange(&gone, (struct blob){ query, 1 }, &back,
			     &reason),
	    ERR_NOT_RUNNING);
}

static void
exchange_tls__largest_message__comes_back(void **state)
{
	struct fake_server server = { .answer = echo, .tls = &server_tls };
	struct reason reason = { "" };

	(void)state;
	memset(answer, 0, sizeof answer);
	assert_int_equal(ask_tls(&server, tls_own_key(&server_tls), LIMIT_MS,
			     &reason),
	    OK);
	assert_int_equal(back.len, sizeof query);
	assert_memory_equal(answer, query, sizeof query);
}

/* RFC 7858 4.2: a client ends the connection if the key is not the pinned one.
 * The error names both keys. */
static void
exchange_tls__another_key__nothing_is_sent(void **state)
{
	struct fake_server server = { .answer = echo, .tls = &server_tls };
	struct hash right = tls_own_key(&server_tls);
	struct hash wrong = right;
	struct reason reason = { "" };
	char pin[TLS_PIN_TEXT];

	(void)state;
	wrong.bytes[HASH_LEN - 1] ^= 1;
	assert_int_equal(ask_tls(&server, wrong, LIMIT_MS, &reason),
	    ERR_NOT_OURS);
	assert_int_equal(server.n_asked, 0);
	assert_non_null(strstr(reason.text, tls_pin_format(pin, &right)));
	assert_non_null(strstr(reason.text, tls_pin_format(pin, &wrong)));
}

/* A server without TLS takes the handshake for the beginning of a long message
 * and waits for the rest. The client gives up in time. */
static void
exchange_tls__server_without_tls__nothing_is_sent(void **state)
{
	struct fake_server server = { .answer = echo };
	struct reason reason = { "" };

	(void)state;
	assert_int_equal(ask_tls(&server, tls_own_key(&server_tls), SHORT_MS,
			     &reason),
	    ERR_NOT_OURS);
	assert_int_equal(server.n_asked, 0);
	assert_non_null(strstr(reason.text, "does not speak DNS over TLS"));
}

static void
exchange_tls__server_hangs_up__timed_out(void **state)
{
	struct fake_server server = { .answer = hang_up, .tls = &server_tls };
	struct reason reason = { "" };

	(void)state;
	assert_int_equal(ask_tls(&server, tls_own_key(&server_tls), LIMIT_MS,
			     &reason),
	    ERR_TIMED_OUT);
	assert_int_equal(server.n_asked, 1);
}

static bool
wants_three(void *arg)
{
	unsigned *n = arg;

	assert_int_equal(back.len, sizeof query);
	assert_memory_equal(answer, query, sizeof query);
	return ++*n < 3;
}

/* A transfer is received message by message, until the caller has enough. */
static void
exchange__several_messages__each_received(void **state)
{
	struct fake_server server = { .answer = echo, .n_more = 2 };
	struct reason reason = { "" };
	unsigned n = 0;

	(void)state;
	back.on_message = wants_three;
	back.arg = &n;
	assert_int_equal(ask_tcp(&server), OK);
	assert_int_equal(n, 3);
	n = 0;
	server.tls = &server_tls;
	assert_int_equal(ask_tls(&server, tls_own_key(&server_tls), LIMIT_MS,
			     &reason),
	    OK);
	assert_int_equal(n, 3);
	back.on_message = NULL;
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(exchange_tcp__largest_message__comes_back),
		cmocka_unit_test(exchange_tcp__server_hangs_up__timed_out),
		cmocka_unit_test(exchange_tcp__nobody_listens__not_running),
		cmocka_unit_test(exchange_tls__largest_message__comes_back),
		cmocka_unit_test(exchange_tls__another_key__nothing_is_sent),
		cmocka_unit_test(
		    exchange_tls__server_without_tls__nothing_is_sent),
		cmocka_unit_test(exchange_tls__server_hangs_up__timed_out),
		cmocka_unit_test(exchange__several_messages__each_received),
	};

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
