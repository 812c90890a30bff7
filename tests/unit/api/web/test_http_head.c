/* Heads of HTTP requests: what is read, and what is refused because another
 * program could understand it in another way. */
#include "api/web/http_head.h"

#include "unit/unit.h"

#include <string.h>

static struct http_head request;

static size_t
read_text(const char *text)
{
	return http_head_read(&request, text, strlen(text));
}

static void
http_head_read__usual_head__all_fields(void **state)
{
	static const char head[] =
	    "POST /dns-query?x=1 HTTP/1.1\r\n"
	    "Host: localhost:8080\r\n"
	    "Content-Type: application/dns-message; a=b\r\n"
	    "Content-Length:  33 \r\n"
	    "Accept-Encoding: br, gzip\r\n"
	    "X-Forwarded-Proto: http, https\r\n"
	    "\r\nbody";

	(void)state;
	assert_int_equal(read_text(head), sizeof head - 1 - 4);
	assert_int_equal(request.status, 0);
	assert_int_equal(request.method, REQUEST_POST);
	assert_string_equal(request.target, "/dns-query");
	assert_string_equal(request.target + request.query_at, "x=1");
	assert_string_equal(request.host, "localhost:8080");
	assert_string_equal(request.type, "application/dns-message");
	assert_string_equal(request.scheme, "https");
	assert_int_equal(request.body_len, 33);
	assert_true(request.accepts_gzip);
	assert_false(request.must_close);
}

/* A head that is cut off anywhere is waited for. */
static void
http_head_read__part_of_a_head__waits(void **state)
{
	static const char head[] = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

	(void)state;
	for (size_t len = 0; len < sizeof head - 1; len++)
		assert_int_equal(http_head_read(&request, head, len), 0);
	assert_int_equal(read_text(head), sizeof head - 1);
}

/* RFC 9112: request smuggling begins with these. */
static void
http_head_read__ambiguous__refused(void **state)
{
	static const struct {
		const char *head;
		unsigned status;
	} cases[] = {
		{ "GET / HTTP/1.1\nHost: a\n\n", 400 },
		{ "GET / HTTP/1.1\r\nHost : a\r\n\r\n", 400 },
		{ "GET / HTTP/1.1\r\nHost: a\r\n b\r\n\r\n", 400 },
		{ "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", 400 },
		{ "GET / HTTP/1.1\r\n\r\n", 400 },
		{ "GET  / HTTP/1.1\r\nHost: a\r\n\r\n", 400 },
		{ "GET / HTTP/2.0\r\nHost: a\r\n\r\n", 400 },
		{ "GET http://a/ HTTP/1.1\r\nHost: a\r\n\r\n", 400 },
		{ "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n"
		  "Content-Length: 3\r\n\r\n",
		    400 },
		{ "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: +3\r\n\r\n",
		    400 },
		{ "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0x3\r\n\r\n",
		    400 },
		{ "POST / HTTP/1.1\r\nHost: a\r\n"
		  "Transfer-Encoding: chunked\r\n\r\n",
		    411 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		assert_int_not_equal(read_text(cases[i].head), 0);
		assert_int_equal(request.status, cases[i].status);
	}
}

static void
http_head_read__long_head__refused(void **state)
{
	static char head[REQUEST_HEAD_MAX + 64] = "GET / HTTP/1.1\r\nA: ";

	(void)state;
	memset(head + strlen(head), 'a', REQUEST_HEAD_MAX - strlen(head));
	assert_int_not_equal(http_head_read(&request, head, REQUEST_HEAD_MAX),
	    0);
	assert_int_equal(request.status, 431);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(http_head_read__usual_head__all_fields),
		cmocka_unit_test(http_head_read__part_of_a_head__waits),
		cmocka_unit_test(http_head_read__ambiguous__refused),
		cmocka_unit_test(http_head_read__long_head__refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
